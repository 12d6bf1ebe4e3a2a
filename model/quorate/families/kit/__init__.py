"""What is the same for every kind of cluster (docs/families.md)."""
