"""The claims of a VMT file: each property at small sizes, and then for any finite size."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from typing import Any

from quorate.checker.claim import Claim
from quorate.checker.deciding.any_size import AnySizeModel
from quorate.checker.deciding.inferred import LemmaFinder, OneSize
from quorate.checker.deciding.portfolio import Engines
from quorate.checker.model import Model
from quorate.checker.specs.claims import PropertyOf
from quorate.checker.specs.files import (
    MOST_MEMBERS,
    Settings,
    SpecSubject,
    paired_sizes,
    sizes_in_words,
)
from quorate.errors import InputError
from quorate.files.folder import read_text
from quorate.files.source import shown
from quorate.spec.language import ANY, Size
from quorate.system import Always, System
from quorate.system.first_order.grounding import Grounding, ground
from quorate.system.first_order.vmt import Problem, read_vmt


@dataclass(frozen=True, eq=False)
class VmtModel:
    """A problem of one size."""

    problem: Problem
    sizes: Mapping[str, int]

    @cached_property
    def grounding(self) -> Grounding:
        names = {sort: [f"{sort}{n}" for n in range(size)] for sort, size in self.sizes.items()}
        return ground(self.problem.system, names, [p.formula for p in self.problem.properties])

    @property
    def system(self) -> System:
        return self.grounding.system

    def engines(self, default: Engines) -> Engines:
        properties = {claim.name: claim for claim in self.problem.properties}
        finder = LemmaFinder(self.problem.system, properties)
        return OneSize(finder, self.grounding).engines(default)

    def property_of(self, name: str) -> Always:
        [claim] = (claim for claim in self.problem.properties if claim.name == name)
        return Always(name, self.grounding.formula(claim.formula))


@dataclass(frozen=True)
class VmtScenario:
    path: Path
    sizes: tuple[tuple[str, int | Size], ...]
    problem: Problem = field(compare=False, repr=False)
    label: str = "vmt"

    @property
    def subject(self) -> SpecSubject:
        name = ", ".join(filter(None, (self.problem.system.name, self._sizes_in_words)))
        return SpecSubject(name, (self.path, self.sizes))

    @property
    def _sizes_in_words(self) -> str:
        return sizes_in_words(dict(self.sizes)).replace("any number", "any finite number", 1)

    def question(self, name: str) -> str:
        return f"Does {name} hold{f' for {self._sizes_in_words}' if self.sizes else ''}?"

    def sentences(self) -> Iterator[str]:
        if self.sizes:
            yield f"there are {self._sizes_in_words}"

    def model(self) -> Model:
        problem = self.problem
        fixed = {name: size for name, size in self.sizes if isinstance(size, int)}
        if len(fixed) == len(self.sizes):
            return VmtModel(problem, fixed)
        return AnySizeModel(
            problem.system, {claim.name: claim for claim in problem.properties}, fixed
        )


def vmt_claims(path: Path, settings: Settings) -> list[Claim]:
    """The claims for the properties in a VMT file. Raises `InputError` for bad input."""
    problem = read_vmt(read_text(path), path.stem, shown(path))
    first, *others = (VmtScenario(path, run, problem) for run in _runs(problem, settings, path))
    claims = [
        Claim(
            claim.name,
            f"{claim.name} holds in every reachable state",
            "",
            f"{claim.name} does not hold",
            first,
            PropertyOf(claim.name),
            None,
            topic=first.question(claim.name),
        )
        for claim in problem.properties
    ]
    later = (
        replace(c, scenario=other, unless_refuted=c, topic=other.question(c.name))
        for other in others
        for c in claims
    )
    return [*claims, *later]


def _runs(
    problem: Problem, settings: Settings, path: Path
) -> list[tuple[tuple[str, int | Size], ...]]:
    """The sizes are paired as those of a spec are."""
    for name in (*settings.constants, *(settings.sizes.keys() - problem.sizes.keys())):
        known = ", ".join(problem.sizes) or "none"
        reason = f"{name!r} cannot be set; a VMT file has only sizes, and its sorts are: {known}"
        raise InputError(reason, shown(path))
    listed: dict[str, Any] = {}
    for name, usual in problem.sizes.items():
        given = settings.sizes.get(name, (usual, ANY))
        listed[name] = given if isinstance(given, tuple | list) else [given]
        if not all(n is ANY or (type(n) is int and 1 <= n <= MOST_MEMBERS) for n in listed[name]):
            reason = f"{name} can have 1 to {MOST_MEMBERS} members; write --size {name}=3,any"
            raise InputError(reason, shown(path))
    return [tuple(run.items()) for run in paired_sizes(listed, problem.sizes)]
