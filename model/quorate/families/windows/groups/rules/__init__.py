"""What a cluster does with its groups. Start with `spec.py`."""
