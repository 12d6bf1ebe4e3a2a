"""Replaces the specs that `check` has read with ones whose constants meet a safe condition."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from typing import Any

from quorate.checker.claim_files import ClaimFiles
from quorate.checker.family import Loaded
from quorate.checker.specs.claims import claim_name
from quorate.checker.specs.conditions import Problem
from quorate.checker.specs.files import Settings, spec_claims, specs_of
from quorate.checker.specs.model import sliced
from quorate.errors import InputError
from quorate.spec.compiler.blockers import blockers
from quorate.spec.copied_defaults import refuse_copies
from quorate.spec.debugger import SAFETY
from quorate.spec.free_constants import FreeConstants
from quorate.spec.instance import SpecInstance, place_of
from quorate.spec.language import LIVENESS, Role, Spec
from quorate.spec.network import CAPACITY
from quorate.spec.types import IntType
from quorate.text import enumerated, escaped

_BOUNDS_OF_SEARCH = (CAPACITY, "max_crashes")


def with_conditions(
    loaded: Loaded[Any],
    solve_for: Sequence[str],
    selected: Sequence[str],
    seconds: float,
    progress: Callable[[str], object],
) -> Iterator[Loaded[Any]]:
    """Yield an input for each spec in a file that has all the constants in `solve_for`."""
    config = loaded.config
    specs = specs_of(config.files) if isinstance(config, ClaimFiles) else []
    specs = [spec for spec in specs if not spec.__violates__]
    if not specs:
        reason = "--solve-for needs a spec without violates=; name a Python file that has one"
        raise InputError(reason, loaded.source)
    texts = [solve_for] if isinstance(solve_for, str) else solve_for
    names = tuple(dict.fromkeys(name.strip() for text in texts for name in text.split(",")))
    solvable = _with_constants(specs, names, config.settings, loaded.source)
    skipped = [spec.__name__ for spec in specs if spec not in solvable]
    for spec in solvable:
        instance = config.settings.instance(spec)
        safety = {claim_name(method.name): method.name for method in instance.with_role(*SAFETY)}
        if not safety or not safety.keys() >= set(selected):
            remedy = f"select {enumerated([*safety], 'or')}" if safety else "add one with @q.always"
            raise InputError(f"--solve-for needs a safety property; {remedy}", place_of(spec))
        methods = [safety.pop(name) for name in dict.fromkeys(selected or safety)]
        refuse_copies(spec, names)
        _refuse_uncompiled(instance)
        progress(escaped(f"searching for safe values in {spec.__name__}"))
        free = FreeConstants(spec.__name__, names, unselected=[*safety], skipped_specs=skipped)
        if instance.with_role(Role.END, *LIVENESS):
            free = replace(free, remarks=["Liveness and deadlocks were not checked."])
        try:
            problem = Problem(spec, config.settings, free, methods, _integers(instance))
            settings = problem.solved(seconds)
        except InputError as error:
            reason = f"without a value for {enumerated(names)}, {error.reason}"
            raise InputError(reason, error.place) from None
        finally:
            progress("")
        claims = dict.fromkeys(spec_claims(spec, settings), config.path)
        yield replace(loaded, config=replace(config, loaded=claims, settings=settings))


def _refuse_uncompiled(instance: SpecInstance) -> None:
    if (slice_ := sliced(instance)) and not slice_.is_whole:
        cause, *_ = blockers(slice_)
        raise InputError(f"--solve-for cannot compile the spec: {cause.reason}", cause.place)


def _integers(instance: SpecInstance) -> list[str]:
    own = (a for a in instance.attributes if a.is_constant and a.name not in _BOUNDS_OF_SEARCH)
    return [attribute.name for attribute in own if isinstance(attribute.type, IntType)]


def _with_constants(
    specs: Sequence[type[Spec]], names: Sequence[str], settings: Settings, file: str
) -> list[type[Spec]]:
    integers = {spec: _integers(settings.instance(spec)) for spec in specs}
    known = [*dict.fromkeys(name for spec in specs for name in integers[spec])]
    for name in names:
        if name not in known:
            remedy = f"use {enumerated(known, 'or')}" if known else "declare one as q.Const[int]"
            raise InputError(
                f"{name!r} is not an integer constant that a spec declares; {remedy}", file
            )
        if name in settings.constants:
            raise InputError(f"{name} is in both --const and --solve-for; remove it from one", file)
    if solvable := [spec for spec in specs if set(names).issubset(integers[spec])]:
        return solvable
    raise InputError(f"no single spec has {enumerated(names)}; solve for them separately", file)
