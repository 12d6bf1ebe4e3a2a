"""Writes a spec in the languages of other model checkers."""

from collections.abc import Mapping
from typing import Any

from quorate.analysis.specs.spec_input import Sizes, SpecSource, instance_of
from quorate.checker.specs.model import SpecModel
from quorate.engines.circuit import Circuit, aiger
from quorate.errors import InputError, UnsupportedTermError
from quorate.spec.compiler import NotCompiled
from quorate.spec.debugger import SAFETY
from quorate.spec.instance import place_of
from quorate.spec.tla import tla
from quorate.system import Always, EachStep


def export(
    spec: SpecSource,
    *,
    to: str = "tla",
    name: str | None = None,
    sizes: Sizes | None = None,
    constants: Mapping[str, Any] | None = None,
) -> dict[str, bytes]:
    """Export a spec for TLC ("tla") or a hardware model checker ("aiger").

    Returns the contents of each generated file, keyed by file name.
    """
    if to not in ("tla", "aiger"):
        raise InputError(f"there is no format {to!r}; use tla or aiger")
    model = SpecModel(instance_of(spec, name, sizes, constants))
    try:
        compiled = model.compiled
        if to == "tla" and compiled.uncompiled:
            raise next(iter(compiled.uncompiled.values()))
    except NotCompiled as refusal:
        reason = f"this spec cannot be exported, because {refusal.reason}"
        raise InputError(reason, refusal.place) from None
    if to == "tla":
        return {file: text.encode() for file, text in tla(compiled).items()}
    return {f"{model.instance.spec.__name__}.aig": _aiger(model)}


def _aiger(model: SpecModel) -> bytes:
    """The spec as an AIGER circuit, whose output is true where a safety property fails, or can fail
    in the next step."""
    spec, system = model.instance.spec, model.system
    violated = [name.replace("-", "_") for name in spec.__violates__]
    names = [
        m.name for m in model.instance.with_role(*SAFETY) if m.name in violated or not violated
    ]
    if not names:
        raise InputError("AIGER needs a safety property; mark one with @q.always", place_of(spec))
    claims = [model.property_of(name) for name in names]
    try:
        circuit = Circuit(system)
        guards = dict(zip(system.action, circuit.guards, strict=True))
        good = [circuit.signal(claim.formula) for claim in claims if isinstance(claim, Always)]
        good += [
            circuit.aig.either(guards[action] ^ 1, circuit.signal(formula))
            for claim in claims
            if isinstance(claim, EachStep)
            for action, formula in claim.formulas.items()
        ]
    except UnsupportedTermError as error:
        reason = (
            f"the spec cannot be converted to a finite circuit ({error}); bound each int with "
            "q.Range"
        )
        raise InputError(reason, place_of(spec)) from None
    return aiger(circuit, circuit.aig.all(good) ^ 1)
