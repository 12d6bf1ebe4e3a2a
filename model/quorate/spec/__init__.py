"""Specifications in plain Python: the language, its interpreter and its compiler."""
