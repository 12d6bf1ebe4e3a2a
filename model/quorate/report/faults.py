"""Lists the single faults of a cluster, and asks `what-if` for their effects."""

import enum
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import combinations
from math import inf
from typing import Any, Literal

from quorate.checker.family import Loaded
from quorate.checker.faults import Detail, Step
from quorate.checker.layout import Layout, PlacedNode
from quorate.errors import InputError
from quorate.report.topology import connections, hosts_of
from quorate.text import written
from quorate.workers.pool import NoResult, map_within
lazy from quorate.report.text.what_if import Simulator, WhatIf, WhatIfOutcome

LOSES_PATH = "an isolated node also loses its path to the {}"

MOST_SECONDS = 20.0
"""The CPU time limit for one answer."""


@dataclass(frozen=True)
class Fault:
    """A `single` fault, as an `action` on the `part` of this `kind` in the diagram.

    The other fields are what it takes down or cuts off directly. What follows from that is for
    `what-if` to say.
    """

    kind: Literal["node", "site", "link", "connection", "witness"]
    part: str
    action: str
    single: Step
    title: str
    takes_down: frozenset[str] = frozenset()
    cuts_off: frozenset[str] = frozenset()
    takes_witness: bool = False
    is_partial: bool = False
    """Partial faults have many more outcomes to explore, so the map does not combine them."""
    freezes: frozenset[str] = frozenset()
    undoes: Fault | None = None

    @property
    def step(self) -> str:
        return self.single.text

    @property
    def target(self) -> str:
        """The key of the part in the diagram."""
        return f"{self.kind} {self.part}"

    @property
    def alone(self) -> Faults:
        """The shortest sequence that ends with this step."""
        return (self.undoes, self) if self.undoes else (self,)


type Faults = tuple[Fault, ...]
type Answers = Mapping[Faults, WhatIf | str]
"""A text in place of an answer says why the faults cannot happen."""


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


def fates_of(outcome: WhatIfOutcome, faults: Faults) -> set[Fate]:
    """Return every harm in an outcome."""
    isolated = {node for fault in faults if fault.kind == "node" for node in fault.cuts_off}
    runs = {outcome.has_storage, *(service.runs for service in outcome.services)}
    applies = {
        Fate.SPLIT_BRAIN: len(outcome.running) > 1,
        Fate.STOPS: not outcome.running,
        Fate.CUT_OFF: len(outcome.running) == 1 and isolated.issuperset(outcome.running[0]),
        Fate.ROLE_FAILS: False in runs,
        Fate.ROLE_MAY_FAIL: None in runs,
    }
    violations = {_VIOLATIONS.get(v.kind, Fate.ROLE_FAILS) for v in outcome.violations}
    return violations | {fate for fate in applies if applies[fate]}


def fate_of(outcome: WhatIfOutcome, faults: Faults) -> Fate:
    """Return the worst harm in an outcome."""
    return min(fates_of(outcome, faults), key=lambda fate: fate.rank, default=Fate.RUNS)


def isolation_in(answer: WhatIf) -> Faults:
    """Return the only fault in the user's own steps that affects the fate of an outcome."""
    nodes = frozenset(answer.isolated)
    return (Fault("node", "", "isolate", Step.of("isolate", nodes), "", cuts_off=nodes),)


def worst_first(answer: WhatIf, faults: Faults) -> list[int]:
    """Return the indexes of the outcomes. Among equally bad ones, the hypothetical come last."""
    ranks = [
        (fate_of(o, faults).rank, not o.violations, not o.is_degraded, bool(o.hypothesis))
        for o in answer.outcomes
    ]
    return sorted(range(len(ranks)), key=ranks.__getitem__)


def single_faults(layout: Layout) -> Iterator[Fault]:
    witness, names = layout.witness, [node.name for node in layout.nodes]
    for site in layout.sites:
        nodes, called = frozenset(layout.nodes_in(site)), f"Site {written(site)}"
        has_witness = witness is not None and witness.site == site
        if nodes or has_witness:
            loss, title = Step.of("lose-site", [site]), f"{called} fails"
            yield Fault("site", site, "fail", loss, title, nodes, takes_witness=has_witness)
        # In a split, a name that a node has too would mean the node.
        if 0 < len(nodes) < len(names) and site.casefold() not in map(str.casefold, names):
            split = Step.of("partition", nodes, {*names} - nodes).spelled(f"split {site}")
            yield Fault("site", site, "isolate", split, f"{called} is isolated", cuts_off=nodes)
    # A third site bridges a failed link, which leaves a partial partition.
    is_bridged = sum(bool(layout.nodes_in(site)) for site in layout.sites) > 2
    for link in layout.links:
        loss, title = Step.of("lose-link", [link]), f"Link {written(link)} fails"
        yield Fault("link", link, "fail", loss, title, is_partial=is_bridged)
    if witness is not None:
        loss, title = Step("lose-witness"), f"The {witness.name} fails"
        yield Fault("witness", "", "fail", loss, title, takes_witness=True)
    for node in layout.nodes:
        yield from _faults_of_node(layout, node)
    if "cut" in layout.partial_faults:
        for name, one, other in connections(layout):
            cut = Step.of("disconnect", one.names, other.names)
            cut = cut.spelled(f"disconnect {one.name} {other.name}")
            title = f"All links between {written(one.name)} and {written(other.name)} fail"
            yield Fault("connection", name, "fail", cut, title, is_partial=True)


def double_crashes(layout: Layout) -> Iterator[Fault]:
    for one, other in combinations(hosts_of(layout), 2):
        both, nodes = f"{one.name},{other.name}", one.names | other.names
        title = f"{written(one.name)} and {written(other.name)} crash"
        crash = Step.of("crash", nodes).spelled(f"crash {both}")
        yield Fault("node", both, "fail", crash, title, nodes)


def _faults_of_node(layout: Layout, node: PlacedNode) -> Iterator[Fault]:
    """A fault hits the whole machine, whichever of its nodes the reader picks."""
    name, host = node.name, node.machine or node.name
    nodes = frozenset(other.name for other in layout.nodes if (other.machine or other.name) == host)
    called = written(host)

    def fault(kind: str, action: str, title: str, **effects: Any) -> Fault:
        single = Step.of(kind, nodes).spelled(f"{kind} {host}")
        return Fault("node", name, action, single, title, **effects)

    has_witness = layout.witness is not None and layout.witness.on_node == name
    stopped = {"takes_down": nodes, "takes_witness": has_witness}
    yield fault("crash", "fail", f"{called} crashes", **stopped)
    yield fault("shutdown", "shut down", f"{called} is shut down", **stopped)
    if len(layout.nodes) > 1:
        yield fault("isolate", "isolate", f"{called} is isolated", cuts_off=nodes)
    if "freeze" in layout.partial_faults:
        freeze = fault("freeze", "freeze", f"{called} freezes", is_partial=True, freezes=nodes)
        yield freeze
        yield fault("thaw", "thaw", f"{called} thaws", is_partial=True, undoes=freeze)
    if "stall-disk" in layout.partial_faults:
        yield fault("stall-disk", "stall disk", f"The disk of {called} stalls", is_partial=True)
    for program, hosts in layout.programs.items():
        if name in hosts and "kill" in layout.partial_faults:
            kill = Step.of("kill", [program], [name])
            title = f"The {program} process on {written(name)} dies"
            yield Fault("node", name, f"kill {program}", kill, title, is_partial=True)


def present_state(loaded: Loaded[Any]) -> WhatIf | None:
    """Return the state that the files record, or None if they record none or it is unknown."""
    [answer] = map_within(partial(_asked, loaded, now=True), [()], 1, MOST_SECONDS, inf).values()
    return answer if isinstance(answer, WhatIf) and answer.outcomes else None


def answers_to(
    loaded: Loaded[Any], asked: Sequence[Faults], processes: int, cpu_seconds: float
) -> dict[Faults, WhatIf | str]:
    """Returns the answers that are found within `cpu_seconds`, in the order of `asked`."""
    found = map_within(partial(_asked, loaded), asked, processes, MOST_SECONDS, cpu_seconds)
    return {faults: _whole(loaded, answer) for faults, answer in found.items()}


def _whole(loaded: Loaded[Any], answer: WhatIf | str | NoResult) -> WhatIf | str:
    if isinstance(answer, NoResult):
        return WhatIf(loaded, (), reason=answer.reason)
    return answer if isinstance(answer, str) else replace(answer, loaded=loaded)


def _asked(loaded: Loaded[Any], faults: Faults, *, now: bool = False) -> WhatIf | str:
    """Runs in a worker, and drops what the map does not need or the parent already has."""
    assert isinstance(loaded.family, Simulator)
    try:
        steps = tuple(fault.single for fault in faults)
        answer = loaded.family.what_if(loaded, steps, now=now, detail=Detail.OUTCOMES)
    except InputError as impossible:
        return str(impossible)
    answer = answer.with_doubts(now=now)
    outcomes = [replace(outcome, picture=None, data={}) for outcome in answer.outcomes]
    return replace(
        answer, loaded=replace(loaded, config=None), outcomes=outcomes, find_next_failure=None
    )
