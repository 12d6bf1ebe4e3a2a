"""Fence devices and SBD: their settings, what follows from them, the specs and their claims."""
