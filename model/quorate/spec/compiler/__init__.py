"""Compiles the syntax tree of a spec to a first-order system.

`system` puts the result together. It runs each method on symbolic `values`: `statements`,
`expressions` and `comprehensions` walk the tree, `library` has Python's operators, `functions` its
built-in functions, `methods` and `lists` the methods of collections, `execution` the variables and
the path, and `loops` the loops without order. `type_rules` says which types are supported, and
`layout` maps values to symbols. `processes` compiles the steps of generators, `process_state` lays
out their variables, and `inference` finds the variables' types.

If part of a spec is refused, `slicing` compiles the rest. `omissions` records what is left out,
`effects` finds what that code may change, and `blockers` lists the causes for the user.
"""

from quorate.spec.compiler.source import NotCompiled as NotCompiled
from quorate.spec.compiler.system import (
    CompiledSpec as CompiledSpec,
    ErrorCheck as ErrorCheck,
    Property as Property,
    Reachable as Reachable,
    Requirement as Requirement,
    Response as Response,
    compile_spec as compile_spec,
)
