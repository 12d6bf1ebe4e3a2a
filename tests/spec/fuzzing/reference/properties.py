"""Decides a spec's properties on its state graph."""

from functools import cache, partial
from typing import NamedTuple

from . import language
from .search import Machine, arguments_of, methods_of
from .values import fingerprint


class Verdict(NamedTuple):
    """Whether a property holds in the graph, and the length of its shortest counterexample."""

    holds: bool
    steps: int | None = None


def verdicts(graph):
    """Return the verdict of each property, by the name that quorate reports."""
    language.SIZE.set(graph.size)
    found = {"no_errors": Verdict(not graph.machine.has_failed)}
    for method in methods_of(graph.machine.spec, *_DECIDERS):
        found[method.__name__] = _DECIDERS[method.role](graph, method)
        if method.role == "refines":
            found[f"{method.__name__}_at_start"] = _refines_at_start(graph, method)
    return {name.replace("_", "-"): verdict for name, verdict in found.items()}


def _shortest(lengths):
    steps = min(lengths, default=None)
    return Verdict(steps is None, steps)


def _always(graph, method):
    rows = zip(graph.depths, *graph.columns(method), strict=True)
    return _shortest(depth for depth, *truths in rows if not all(truths))


def _each_step(graph, method):
    states, choices = graph.states, arguments_of(method)
    return _shortest(
        graph.depths[source] + 1
        for source, target in graph.transitions()
        if not all(method(states[source], states[target], *arguments) for arguments in choices)
    )


_abstract_key = partial(fingerprint, dict_order=False)


def _refines_at_start(graph, mapping):
    abstract = Machine(mapping.abstract)
    allowed = set(map(_abstract_key, abstract.initial_states()))
    starts = graph.states[: graph.depths.count(0)]
    return Verdict({_abstract_key(abstract.state(mapping(state))) for state in starts} <= allowed)


def _refines(graph, mapping):
    abstract = Machine(mapping.abstract)
    images = [abstract.state(mapping(state)) for state in graph.states]
    keys = list(map(_abstract_key, images))

    @cache
    def allowed_after(key):
        steps = abstract.successors(images[keys.index(key)])
        return {key, *(_abstract_key(state) for _, state in steps)}

    return _shortest(
        graph.depths[source] + 1
        for source, target in graph.transitions()
        if keys[target] not in allowed_after(keys[source])
    )


def _leads_to(graph, method):
    for column in set(map(tuple, graph.columns(method))):
        unmet = {number for number, (_, goal) in enumerate(column) if not goal}
        triggered = {number for number in unmet if column[number][0]}
        if _has_fair_loop(graph, _reachable(graph, triggered, unmet, faults=True), unmet):
            return Verdict(False)
    return Verdict(True)


def _eventually(graph, method):
    for column in set(map(tuple, graph.columns(method))):
        unmet = {number for number, goal in enumerate(column) if not goal}
        starts = {number for number in unmet if graph.depths[number] == 0}
        if _has_fair_loop(graph, _reachable(graph, starts, unmet, faults=True), unmet):
            return Verdict(False)
    return Verdict(True)


def _eventually_always(graph, method):
    numbers = set(range(len(graph.states)))
    for column in set(map(tuple, graph.columns(method))):
        if _has_fair_loop(graph, numbers, {number for number in numbers if not column[number]}):
            return Verdict(False)
    return Verdict(True)


def _reachable(graph, starts, within, *, faults):
    queue, reached = list(starts), set(starts)
    for source in queue:
        for step, target in graph.edges[source]:
            is_allowed = target in within and (faults or step.method.role != "fault")
            if is_allowed and target not in reached:
                reached.add(target)
                queue.append(target)
    return reached


def _assumptions(graph, source, targets=None):
    """Return the fairness assumptions that the steps from a state satisfy, strength first."""
    found, declared = set(), vars(graph.machine.spec).values()
    groups = [value for value in declared if isinstance(value, language.FairGroup)]
    for (method, arguments, _), target in graph.edges[source]:
        if method.role == "fault" or (targets is not None and target not in targets):
            continue
        for group in groups:
            if target != source and (method in group.actions or not group.actions):
                named = dict(zip(method.__annotations__, arguments, strict=True))
                found.add((*group, named.get(group.per)))
        if method.fair:
            members = [value for value in arguments if isinstance(value, language.Sort)]
            found.add((method.fair, method, *(arguments if method.each else members)))
    return found


def _has_fair_loop(graph, within, through):
    """Whether a fair execution without faults stays `within` and keeps visiting `through`."""
    reachable = {number: _reachable(graph, [number], within, faults=False) for number in within}
    components = {
        frozenset(other for other in reachable[number] if number in reachable[other])
        for number in within & through
    }
    for component in components:
        taken = set().union(*(_assumptions(graph, number, component) for number in component))
        owed = {number: _assumptions(graph, number) - taken for number in component}
        if set.intersection(*owed.values()):
            continue
        rest = {number for number in component if all(fair == "weak" for fair, *_ in owed[number])}
        if rest == component or _has_fair_loop(graph, rest, through):
            return True
    return False


_DECIDERS = {
    "always": _always,
    "each_step": _each_step,
    "refines": _refines,
    "leads_to": _leads_to,
    "eventually": _eventually,
    "eventually_always": _eventually_always,
}
