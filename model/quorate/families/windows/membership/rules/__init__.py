"""What nodes, networks, witnesses and operators do. Start with `spec.py`."""
