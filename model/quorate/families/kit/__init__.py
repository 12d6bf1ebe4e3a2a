"""What is the same for every kind of cluster (docs/extending/families.md)."""
