"""Tests a compiled spec against the Python that it was compiled from.

`exploration` chooses the states and arguments, which `samples` generates. `agreement` runs a method
in CPython and states what the formulas must then say, and `expectations` evaluates those formulas.
"""
