"""Finds the values of a `Literal` or an `Enum` that no state of a spec has."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import lru_cache
from typing import Any

from quorate.checker.claim import Expectation
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.query import Query, QueryKind
from quorate.checker.results import MODEL, Result
from quorate.checker.specs.claims import spec_claim
from quorate.checker.specs.clock_end import compiled_part
from quorate.checker.specs.files import SpecScenario
from quorate.checker.specs.model import SpecModel
from quorate.checker.specs.python_model import PythonModel
from quorate.errors import InputError
from quorate.spec import types
from quorate.spec.comparisons import compared_with
from quorate.spec.compiler import Reachable
from quorate.spec.debugger import states_of
from quorate.spec.free_constants import method_from
from quorate.spec.instance import SpecInstance
from quorate.spec.language import sometimes
from quorate.system.first_order import terms as fo
from quorate.system.first_order.solver import Solver, Unsatisfiable
from quorate.system.first_order.translation import UntranslatableError

_SECONDS, _METHOD = 5.0, "has_the_value"


def unreached_values(results: Sequence[Result]) -> Iterator[tuple[str, Any, Result]]:
    """Yield each such value, between an attribute that could hold it and the search's result."""
    scenario, model = results[0].claim.scenario, results[0].query.model()
    assert isinstance(scenario, SpecScenario)
    attributes = [a for a in scenario.instance.declared if not a.is_constant]
    kinds = {p: None for a in attributes for p in types.parts(a.type) if type(p) is types.EnumType}
    if not (kinds and isinstance(model, SpecModel | PythonModel)):
        return
    # The traces in which the actions happen show most values, at no further cost.
    traces = (r.trace for r in results if r.claim.scenario == scenario and r.trace is not None)
    states = [state for trace in traces for state in states_of(model.run(trace))]
    for kind in kinds if states else ():
        holders = [a.name for a in attributes if kind in types.parts(a.type)]
        for value in kind.values:
            for names in _expected_in(scenario.instance.spec, holders, value):
                if value in types.within([state[name] for state in states for name in names]):
                    continue
                if result := _failed_search(scenario.instance, names, kind, value):
                    yield names[0], value, result


def _expected_in(spec: type, holders: Sequence[str], value: Any) -> list[tuple[str, ...]]:
    """Return groups of attributes, in each of which one should have the value.

    An alias may serve attributes that need only some of its values. So an attribute must have the
    value itself only if the spec compares it with that value."""
    if len(holders) == 1:
        return [tuple(holders)]
    compared = [names.intersection(holders) for names in compared_with(spec, value)]
    return [(name,) for name in holders if {name} in compared] or [tuple(holders)]


@lru_cache(maxsize=64)
def _failed_search(
    instance: SpecInstance, names: tuple[str, ...], kind: types.EnumType, value: Any
) -> Result | None:
    """Decide a generated `sometimes` method, which says that one of the `names` has the value."""
    scope = {"VALUE": value}
    attributes = (a for a in instance.declared if a.name in names)
    test = " or ".join(t for a in attributes for t in _tests(f"self.{a.name}", a.type, kind, scope))
    method = sometimes(method_from(_METHOD, f"return {test}", scope))
    spec = type(instance.spec.__name__, (instance.spec,), {_METHOD: method})
    scenario = SpecScenario(replace(instance, spec=spec))
    if _is_forbidden(scenario.instance):
        return None
    query = Query(spec_claim(scenario, _METHOD, expectation=Expectation.OPEN), QueryKind.CLAIM)
    result = next(decide_batch([query], _SECONDS, certify=False))
    return result if result.trace is None and result.answer.engine != MODEL else None


def _tests(item: str, type_: types.Type, kind: types.Type, scope: dict[str, Any]) -> Iterator[str]:
    """Yield a Python condition for each place within the `item` that can hold the value."""
    inner = f"item{len(item)}"
    match type_ if kind in types.parts(type_) else None:
        case types.EnumType():
            yield f"{item} == VALUE"
        case types.UnionType(options):
            tests = (test for option in options for test in _tests(item, option, kind, scope))
            yield from (f"{item} is not None and {test}" for test in tests)
        case types.RecordType(record, fields) | types.OtherType(record, _, (), fields):
            scope[name := f"Record{len(scope)}"] = record
            tests = (t for f, own in fields for t in _tests(f"{item}.{f}", own, kind, scope))
            yield from (f"isinstance({item}, {name}) and {test}" for test in tests)
        case types.SetType(part) | types.ListType(item=part):
            yield from (f"any({t} for {inner} in {item})" for t in _tests(inner, part, kind, scope))
        case types.DictType(keys, values):
            yield from _tests(item, types.SetType(keys), kind, scope)
            yield from _tests(f"{item}.values()", types.SetType(values), kind, scope)
        case types.TupleType(items):
            yield from (
                t for n, p in enumerate(items) for t in _tests(f"{item}[{n}]", p, kind, scope)
            )
        case types.OtherType():
            yield "True"  # Nothing is known about this container, so it may have the value.


def _is_forbidden(instance: SpecInstance) -> bool:
    """Whether the invariants rule out the value by themselves, as they do for "corrupt"."""
    with suppress(InputError, UntranslatableError):
        spec = compiled_part(instance)
        if isinstance(has_value := spec.properties.get(_METHOD), Reachable):
            invariants = (p.formula for p in spec.properties.values() if type(p) is fo.Invariant)
            solver = Solver(spec.system.sorts, SpecModel(instance).sizes)
            answer = solver.check([has_value.formula, *invariants], 1.0)
            return isinstance(answer, Unsatisfiable)
    return False
