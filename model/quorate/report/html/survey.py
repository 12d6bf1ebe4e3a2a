"""Chooses the faults and pairs of faults whose effects the map of a review stores."""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from itertools import permutations
from math import inf
from typing import Any

from quorate.checker.family import Loaded
from quorate.checker.layout import Layout
from quorate.report.faults import MOST_SECONDS, Fault, Faults, answers_to, single_faults
from quorate.report.html.map_work import work_per_answer
from quorate.report.text.what_if import WhatIf
from quorate.report.topology import Host, Wire, hosts_of, wires_of

MOST_NODES_IN_PAIRS = 8
"""Of more nodes, pairs have only `ALIKE` of those that share their site, votes and roles."""
ALIKE = 2
NODES_IN_TRIPLES = (4, 5)
"""Clusters of these sizes may survive two crashes, so the map also stores three in a row."""
MOST_FURTHER = 1000
"""Answers besides those for the single faults of typical parts."""
PARTIAL_WORK = 5
"""The work of a partial fault, as a multiple of that of any other."""
OVERRUN = 3
"""A survey is stopped once its CPU time exceeds its budget by this factor, in case the estimate of
the work is far too low."""


@dataclass(frozen=True)
class Survey:
    """The `answers` that were found, with that of no fault. A text says why faults cannot happen
    in this order. `left_out` says which were not asked; it is empty if all were. The answers let
    the cluster settle between two faults, and `timing` warns of pairs for which that matters."""

    layout: Layout
    faults: Sequence[Fault]
    answers: Mapping[Faults, WhatIf | str]
    left_out: str
    timing: Mapping[Faults, str] = field(default_factory=dict)

    @cached_property
    def hosts(self) -> list[Host]:
        return hosts_of(self.layout)

    @cached_property
    def wires(self) -> list[Wire]:
        return [*wires_of(self.layout)]


def survey(loaded: Loaded[Any], layout: Layout, seconds: float, processes: int) -> Survey:
    """Asks as many questions as fit into a budget, which is in `seconds` of estimated work.

    The single faults of typical parts may take twice the `seconds`. Their partial faults may
    take the `seconds`, and so may all other questions.
    """
    answers, faults = answers_to(loaded, [()], processes, inf), [*single_faults(layout)]
    work = min(work_per_answer(loaded, len(layout.nodes), answers[()]), MOST_SECONDS)
    nodes = _typical_nodes(layout, answers[()])
    plain = [fault for fault in faults if not fault.is_partial]
    typical = [fault for fault in plain if fault.kind != "node" or fault.part in nodes]
    pairs = [(a, b) for a, b in permutations(typical, 2) if a.target != b.target]
    others = [fault.alone for fault in plain if fault not in typical]
    costly = sorted(
        (f for f in faults if f.is_partial and (f.kind != "node" or f.part in nodes)),
        key=lambda fault: (fault.kind == "node", fault.action.startswith("kill")),
    )
    crashes = [fault for fault in typical if fault.kind == "node" and fault.action == "fail"]
    triples = permutations(crashes, 3) if len(layout.nodes) in NODES_IN_TRIPLES else ()
    further = [*sorted([*pairs, *others], key=_rarity), *triples]
    # Readers try crashes first, so these get the budget first.
    asked = [
        *sorted((fault.alone for fault in typical), key=_rarity)[: int(2 * seconds / work)],
        *further[: min(int(seconds / work), MOST_FURTHER)],
        *(fault.alone for fault in costly[: int(seconds / work / PARTIAL_WORK)]),
    ]
    answers |= answers_to(loaded, asked, processes, max(OVERRUN * 3 * seconds, MOST_SECONDS))
    sizes = Counter(sum(not fault.undoes for fault in faults) for faults in answers)
    left_out = [*filter(None, [layout.caveat])]
    if len(nodes) < len(layout.nodes):
        left_out.append(
            f"Nodes are grouped by site, vote count and whether they host {layout.service_noun}s. "
            f"Fault pairs cover only the first {ALIKE} nodes of each group."
        )
    if sizes[1] + sizes[2] < len(faults) + len(pairs):
        stored = f"{sizes[1]} of {len(faults)} single faults and {sizes[2]} of {len(pairs)} pairs"
        left_out.append(f"To limit build time and size, this page includes {stored}.")
    if len(answers) <= len(asked):
        left_out.append(
            "The map reached its CPU time limit, so rebuilding it may include different faults."
        )
    return Survey(layout, faults, answers, " ".join(left_out))


def _rarity(faults: Faults) -> int:
    return sum(fault.action != "fail" for fault in faults)


def _typical_nodes(layout: Layout, healthy: WhatIf | str) -> set[str]:
    """A few nodes of each kind, or all nodes of a small cluster. Nothing is concluded about the
    others, since a tie-breaker can tell any two nodes apart."""
    if len(layout.nodes) <= MOST_NODES_IN_PAIRS:
        return {node.name for node in layout.nodes}
    outcomes = healthy.outcomes if isinstance(healthy, WhatIf) else ()
    services = [service for outcome in outcomes for service in outcome.services]
    with_roles = {name for service in services for name in service.nodes}
    host = layout.witness and layout.witness.on_node
    classes: dict[object, list[str]] = {}
    for node in layout.nodes:
        key = node.site, node.votes, node.name in with_roles, node.name == host
        classes.setdefault(key, []).append(node.name)
    return {name for names in classes.values() for name in names[:ALIKE]}
