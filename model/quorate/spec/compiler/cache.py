"""Shares compiled methods between instances of a spec that differ only in constants and names.

The scenarios of one cluster are such instances, and few methods read the constants that differ.
A wrong hit would prove another system, so every input of the compiler is part of the lookup.
"""

from collections import defaultdict, deque
from collections.abc import Hashable, Mapping
from dataclasses import dataclass
from functools import lru_cache
from typing import Any

from quorate.errors import Place
from quorate.spec.instance import SpecInstance
from quorate.spec.reading import is_built_in
from quorate.system.first_order.terms import Domain, Scalar

MOST_TABLES = 16
MOST_VARIANTS = 4
"""How many compilations of one method a table keeps."""


@dataclass(frozen=True)
class CompiledMethod:
    """The `result` of compiling a method, which is valid wherever the `constants` that it read are
    the same. The other fields are the effects that compiling it had on the compiler."""

    result: Any
    constants: Mapping[str, Hashable]
    requirements: tuple[tuple[Place, str], ...]
    names_members: bool
    partial: frozenset[str]
    spelt: Mapping[tuple[Domain, Scalar], str]


type MethodTable = defaultdict[Hashable, deque[CompiledMethod]]


def method_table(instance: SpecInstance, settings: Hashable) -> MethodTable:
    """Returns the methods that were compiled for the same class, types, sizes and `settings`.

    Only quorate's own specs share a table. A user's program may change a global variable or a class
    between two compilations, which the lookup would not notice.
    """
    if not is_built_in(instance.spec):
        return _new_table()
    types = tuple(attribute.type for attribute in instance.attributes)
    sizes = tuple((sort, len(members)) for sort, members in instance.members.items())
    key: tuple[object, ...] = (instance.spec, types, instance.methods, sizes, settings)
    return _shared_table(key)


def _new_table() -> MethodTable:
    return defaultdict(lambda: deque(maxlen=MOST_VARIANTS))


@lru_cache(maxsize=MOST_TABLES)
def _shared_table(_key: Hashable) -> MethodTable:
    return _new_table()
