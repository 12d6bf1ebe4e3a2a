"""Specs with their sizes and constants."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any

from quorate.families.corosync import model
from quorate.families.corosync.cluster import Cluster
from quorate.spec.instance import SpecInstance


@dataclass(frozen=True)
class Problem:
    """Specs with their sizes and constants, on corosync's spec if there is a `cluster`. Resources
    are numbered in it, so it is also the symmetry class of a scenario."""

    specs: tuple[Any, ...]
    sizes: Mapping[str, Sequence[str]] = field(compare=False)
    constants: Mapping[str, Any] = field(compare=False)
    cluster: Cluster | None = None
    text: str = field(init=False, repr=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "text", json.dumps([self.sizes, self.constants], default=sorted))


@lru_cache(maxsize=256)
def instance_of(problem: Problem) -> SpecInstance:
    sizes, constants = problem.sizes, problem.constants
    if problem.cluster is None:
        return SpecInstance(problem.specs[0], sizes, constants)
    return model.instance_of(problem.cluster, *problem.specs, sizes=sizes, constants=constants)
