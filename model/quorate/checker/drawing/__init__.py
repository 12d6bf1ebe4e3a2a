"""Shapes with exact places, as DOT source, and the pictures of runs of specs."""
