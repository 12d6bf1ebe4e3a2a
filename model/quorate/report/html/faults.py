"""Asks `what-if` for the single faults of a cluster, and for their ordered pairs."""

import enum
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, partial
from itertools import permutations
from math import inf
from time import process_time
from typing import Any, Literal, TypeAlias

from quorate.checker.family import Loaded
from quorate.checker.layout import Layout
from quorate.errors import InputError
from quorate.report.html.map_work import work_per_answer
from quorate.report.html.topology import Host, Wire, connections, hosts_of, wires_of
from quorate.report.text.what_if import FinalStep, Simulator, WhatIf, WhatIfOutcome
from quorate.text import written
from quorate.workers.pool import NoResult, map_unordered

MOST_NODES_IN_PAIRS = 8
"""Of more nodes, pairs have only `ALIKE` of those that share their site, votes and roles."""
ALIKE = 2
NODES_IN_TRIPLES = (4, 5)
"""Clusters of these sizes may survive two crashes, so the map also stores three in a row."""
MOST_FURTHER = 1000
"""Answers besides those for the single faults of typical parts."""
MOST_SECONDS = 20.0
"""The CPU time limit for one answer."""
PARTIAL_WORK = 5
"""The work of a partial fault, as a multiple of that of any other."""
OVERRUN = 3
"""A survey is stopped once its CPU time exceeds its budget by this factor, in case the estimate of
the work is far too low."""


@dataclass(frozen=True)
class Fault:
    """What the reader does to the `part` of this `kind`: the `step` of `what-if`, and what that
    takes down or cuts off by its own words. What follows from it is for `what-if` to say."""

    kind: Literal["node", "site", "link", "connection", "witness"]
    part: str
    action: str
    step: str
    title: str
    takes_down: frozenset[str] = frozenset()
    cuts_off: frozenset[str] = frozenset()
    takes_witness: bool = False
    is_partial: bool = False
    """Partial faults have many more outcomes to explore, so the map does not combine them."""
    freezes: frozenset[str] = frozenset()
    undoes: "Fault | None" = None

    @property
    def target(self) -> str:
        """The key of the part in the diagram."""
        return f"{self.kind} {self.part}"

    @property
    def alone(self) -> "Faults":
        """The shortest sequence that ends with this step."""
        return (self.undoes, self) if self.undoes else (self,)


Faults: TypeAlias = tuple[Fault, ...]


class Fate(enum.Enum):
    """The effect of faults on the cluster, worst first. Each value is a template for the page."""

    SPLIT_BRAIN = "split brain"
    STOPS = "cluster is down"
    CUT_OFF = "cluster is up only on an isolated node"
    LOST_WRITE = "a write can be lost"
    DUAL_ACTIVITY = "a {service} can be active twice"
    BRIEF_SPLIT_BRAIN = "temporary split brain"
    ROLE_FAILS = "a {service} fails"
    UNKNOWN = "unknown"
    ROLE_MAY_FAIL = "a {service} may fail"
    RUNS = "cluster is up"

    @property
    def rank(self) -> int:
        return list(Fate).index(self)


_VIOLATIONS = {
    "lost-write": Fate.LOST_WRITE,
    "dual-activity": Fate.DUAL_ACTIVITY,
    "split-brain": Fate.BRIEF_SPLIT_BRAIN,
}


def fate_of(outcome: WhatIfOutcome, faults: Faults) -> Fate:
    if len(outcome.running) > 1:
        return Fate.SPLIT_BRAIN
    if not outcome.running:
        return Fate.STOPS
    isolated = {node for fault in faults if fault.kind == "node" for node in fault.cuts_off}
    if isolated.issuperset(outcome.running[0]):
        return Fate.CUT_OFF
    if fates := [_VIOLATIONS.get(v.kind, Fate.ROLE_FAILS) for v in outcome.violations]:
        return min(fates, key=lambda fate: fate.rank)
    runs = {service.runs for service in outcome.services}
    if False in runs:
        return Fate.ROLE_FAILS
    return Fate.ROLE_MAY_FAIL if None in runs else Fate.RUNS


def single_faults(layout: Layout) -> Iterator[Fault]:
    witness, names = layout.witness, [node.name for node in layout.nodes]
    for site in layout.sites:
        nodes, called = frozenset(layout.nodes_in(site)), f"Site {written(site)}"
        has_witness = witness is not None and witness.site == site
        if nodes or has_witness:
            step, title = f"lose-site {site}", f"{called} fails"
            yield Fault("site", site, "fail", step, title, nodes, takes_witness=has_witness)
        # In a split, a name that a node has too would mean the node.
        if 0 < len(nodes) < len(names) and site.casefold() not in map(str.casefold, names):
            step, title = f"split {site}", f"{called} is isolated"
            yield Fault("site", site, "isolate", step, title, cuts_off=nodes)
    # A third site bridges a failed link, which leaves a partial partition.
    is_bridged = sum(bool(layout.nodes_in(site)) for site in layout.sites) > 2
    for link in layout.links:
        step, title = f"lose-link {link}", f"Link {written(link)} fails"
        yield Fault("link", link, "fail", step, title, is_partial=is_bridged)
    if witness is not None:
        title = f"The {witness.name} fails"
        yield Fault("witness", "", "fail", "lose-witness", title, takes_witness=True)
    for placed in layout.nodes:
        # A fault hits the whole machine, whichever of its nodes the reader picks.
        name, target = placed.name, placed.machine or placed.name
        node = frozenset(n.name for n in layout.nodes if (n.machine or n.name) == target)
        called = written(target)
        is_host = witness is not None and witness.on_node == name
        for action, word, verb in _STOPS:
            step, title = f"{word} {target}", f"{called} {verb}"
            yield Fault("node", name, action, step, title, node, takes_witness=is_host)
        if len(names) > 1:
            step, title = f"isolate {target}", f"{called} is isolated"
            yield Fault("node", name, "isolate", step, title, cuts_off=node)
        yield from _partial_faults(layout, name, target, node)
    if "cut" in layout.partial_faults:
        for name, one, other in connections(layout):
            step = f"disconnect {one.name} {other.name}"
            title = f"All links between {written(one.name)} and {written(other.name)} fail"
            yield Fault("connection", name, "fail", step, title, is_partial=True)


def _partial_faults(layout: Layout, node: str, host: str, nodes: frozenset[str]) -> Iterator[Fault]:
    """Yield the partial faults of a `node`, which is one of the `nodes` on its `host`."""
    fault, called = partial(Fault, "node", node, is_partial=True), written(host)
    if "freeze" in layout.partial_faults:
        yield (freeze := fault("freeze", f"freeze {host}", f"{called} freezes", freezes=nodes))
        yield fault("thaw", f"thaw {host}", f"{called} thaws", undoes=freeze)
    if "stall-disk" in layout.partial_faults:
        yield fault("stall disk", f"stall-disk {host}", f"The disk of {called} stalls")
    for program, hosts in layout.programs.items():
        if node in hosts and "kill" in layout.partial_faults:
            title = f"The {program} process on {written(node)} dies"
            yield fault(f"kill {program}", f"kill {program} on {node}", title)


_STOPS = (
    ("fail", "crash", "crashes"),
    ("shut down", "shutdown", "is shut down"),
)


@dataclass(frozen=True)
class Survey:
    """The `answers` that were found, with that of no fault. A text says why faults cannot happen
    in this order. `left_out` says which were not asked; it is empty if all were."""

    layout: Layout
    faults: Sequence[Fault]
    answers: Mapping[Faults, WhatIf | str]
    left_out: str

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


def present_state(loaded: Loaded[Any]) -> WhatIf | None:
    """Return the state that the files record, or None if they record none or it is unknown."""
    [(_, answer)] = map_unordered(partial(_asked, loaded, now=True), [()], 1, MOST_SECONDS)
    return answer if isinstance(answer, WhatIf) and answer.outcomes else None


def _rarity(faults: Faults) -> int:
    return sum(fault.action != "fail" for fault in faults)


def answers_to(
    loaded: Loaded[Any], asked: Sequence[Faults], processes: int, cpu_seconds: float
) -> dict[Faults, WhatIf | str]:
    """Returns the answers that are found within `cpu_seconds`, in the order of `asked`."""
    found: dict[int, WhatIf | str] = {}
    for index, result in map_unordered(partial(_timed, loaded), asked, processes, MOST_SECONDS):
        if isinstance(result, NoResult):
            found[index] = WhatIf(loaded, (), reason=result.reason)
            used = min(result.seconds, MOST_SECONDS)
        else:
            answer, used = result
            found[index] = answer if isinstance(answer, str) else replace(answer, loaded=loaded)
        cpu_seconds -= used
        if cpu_seconds < 0:
            break
    return {asked[index]: found[index] for index in sorted(found)}


def _timed(loaded: Loaded[Any], faults: Faults) -> tuple[WhatIf | str, float]:
    start = process_time()
    return _asked(loaded, faults), process_time() - start


def steps_of(faults: Faults) -> list[str]:
    """Return the steps, without the search for a next failure that the map might not show."""
    return [FinalStep(fault.step) for fault in faults]


def _asked(loaded: Loaded[Any], faults: Faults, *, now: bool = False) -> WhatIf | str:
    """Runs in a worker, and drops what the map does not need or the parent already has."""
    assert isinstance(loaded.family, Simulator)
    try:
        answer = loaded.family.what_if(loaded, steps_of(faults), now=now)
    except InputError as impossible:
        return str(impossible)
    answer = answer.with_doubts(now=now)
    outcomes = [replace(outcome, picture=None, data={}) for outcome in answer.outcomes]
    return replace(
        answer, loaded=replace(loaded, config=None), outcomes=outcomes, find_next_failure=None
    )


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
