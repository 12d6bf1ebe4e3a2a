"""Judges the change between two revisions, for `compare` and for the search for fixes."""
