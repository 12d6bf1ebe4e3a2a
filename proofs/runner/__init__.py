"""Runs `make verify` and `make verify-all`."""
