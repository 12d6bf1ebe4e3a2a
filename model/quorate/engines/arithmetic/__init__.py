"""Finds lemmas about timers and quorum sizes, and the values of constants that are safe."""
