"""Tests a compiled spec against the Python that it was compiled from.

`exploration` chooses the states and arguments, from random `samples` and from z3's `solutions`.
These include the `boundaries` of the comparisons of ints.
`agreement` runs a method in CPython and states what the formulas must then say, and `expectations`
evaluates those formulas. `backends` repeats a few comparisons on what the solvers get.
"""
