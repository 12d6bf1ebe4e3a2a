"""Asks `what-if` for the wait and the data loss after each single fault of a cluster."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import combinations
from typing import Any

from quorate.checker.data_loss import DataAnswer, DataLoss
from quorate.checker.family import Loaded
from quorate.checker.faults import TWO_SIDED, Detail, Step
from quorate.checker.layout import Layout
from quorate.checker.takeovers import Recovery, Takeover
from quorate.checker.waits import Wait
from quorate.errors import InputError
from quorate.families.kit import promises
from quorate.families.kit.cluster import Cluster
from quorate.report.faults import Answers, Fault, single_faults
from quorate.report.text.what_if import Simulator, WhatIf
from quorate.report.topology import hosts_of
from quorate.text import written

MOST_PARTITIONED = 7
"""More hosts can be divided in too many ways to simulate each."""

NO_TIMERS = Wait(unknown="quorate does not know the timers for this fault")
NO_DATA = {"": DataAnswer(DataLoss.UNKNOWN, "the files do not show where the data is")}


def takeovers(
    loaded: Loaded[Any],
    cluster: Cluster,
    layout: Layout,
    *,
    required_only: bool,
    shortcut: Callable[[Takeover], Takeover | None] = lambda _: None,
) -> Iterator[Takeover]:
    """Yield the answers for each fault. A `shortcut` may fill them in without asking `what-if`."""
    if not isinstance(loaded.family, Simulator):
        return
    doubts = WhatIf(loaded, ()).with_doubts()
    for takeover in _questions(cluster, layout):
        if required_only and takeover.recovery is Recovery.NOT_REQUIRED:
            continue
        if doubts.reason:
            yield answered(takeover, doubts)
        elif known := shortcut(takeover):
            yield replace(known, conditions=tuple(doubts.conditions))
        else:
            yield answered(takeover, _asked(loaded, takeover.fault, Detail.ESTIMATE))


def further_takeovers(loaded: Loaded[Any], layout: Layout, kind: str) -> Iterator[Takeover]:
    """Simulate each step of one kind in full, because these can also lose a write on the way."""
    if not isinstance(loaded.family, Simulator) or layout.caveat:
        return
    for fault in _faults_of_kind(layout, kind):
        quick, full = (
            _asked(loaded, fault, detail) for detail in (Detail.ESTIMATE, Detail.OUTCOMES)
        )
        both = replace(full, outcomes=[*quick.outcomes, *full.outcomes])
        yield answered(Takeover.of_step(fault), quick if quick.reason else both)


def _faults_of_kind(layout: Layout, kind: str) -> list[Step]:
    """Return the faults of a kind. The `kind` may also be a whole step that a user wrote."""
    if " " in kind:
        return [Step.from_text(kind)]
    hosts = {host.name: host.names for host in hosts_of(layout)}
    if kind not in TWO_SIDED:
        kind = "shutdown" if kind in {"reboot", "stop"} else kind
        return [*dict.fromkeys(f.single for f in single_faults(layout) if f.single.kind == kind)]
    if len(hosts) > MOST_PARTITIONED:
        return []
    pairs: Iterable[tuple[Iterable[str], Iterable[str]]] = combinations(([h] for h in hosts), 2)
    if kind == "partition":
        others = [*hosts][1:]
        sides = (side for size in range(1, len(hosts)) for side in combinations(others, size))
        pairs = ((side, {*hosts} - {*side}) for side in sides)
    faults = []
    for pair in pairs:
        ends = ([node for host in side for node in hosts[host]] for side in pair)
        faults.append(Step.of(kind, *ends).spelled(str(Step.of(kind, *pair))))
    return faults


def _asked(loaded: Loaded[Any], step: Step, detail: Detail) -> WhatIf:
    assert isinstance(loaded.family, Simulator)
    try:
        return loaded.family.what_if(loaded, (step,), detail=detail).with_doubts()
    except InputError as error:
        return WhatIf(loaded, (step,), reason=error.reason)


def storage_loss(name: str, users: Sequence[str]) -> Takeover:
    """Describe the loss of a storage outside the cluster, which stops its `users`."""
    fault, title = Step.of("lose-storage", [name]), f"Storage {written(name)} fails"
    loss = DataAnswer(DataLoss.UNKNOWN, "the files do not show whether the storage is replicated")
    takeover = Takeover(fault, title, Recovery.NOT_REQUIRED, Wait())
    return replace(takeover, outages=(*users,), losses=dict.fromkeys(users, loss))


def _questions(cluster: Cluster, layout: Layout) -> Iterator[Takeover]:
    """Yield a `Takeover` for each fault, without its answers."""
    faults = {f.step: f for f in single_faults(layout) if f.kind == "link" or not f.is_partial}
    for fault in faults.values():
        yield Takeover(fault.single, fault.title, _recovery(cluster, fault), NO_TIMERS)
    required = {promise.faults.risk for promise in promises.promised(cluster)}
    for risk in cluster.risks:
        recovery = Recovery.AUTOMATIC if risk.name in required else Recovery.NOT_REQUIRED
        yield Takeover(risk.fault, f"{written(risk.name)} fails", recovery, NO_TIMERS)


def _recovery(cluster: Cluster, fault: Fault) -> Recovery:
    kind, times = fault.single.kind, cluster.promises.times
    if kind == "lose-site" and fault.part not in cluster.promised_sites:
        return Recovery.MANUAL
    is_required = {
        "crash": times("crash"),
        "isolate": times("isolation"),
        "lose-witness": times("witness"),
        "lose-site": times("site") and promises.can_happen(cluster, "site"),
        "partition": times("partition"),
        "lose-link": cluster.promises.requires("survives-cut")
        or (times("partition") and not fault.is_partial),
    }
    return Recovery.AUTOMATIC if is_required.get(kind) else Recovery.NOT_REQUIRED


def with_simulated(estimated: Sequence[Takeover], answers: Answers) -> list[Takeover]:
    """Add the answers that `what-if` has given for single faults, to compare both with proofs."""
    by_step, simulated = {takeover.step: takeover for takeover in estimated}, []
    for faults, answer in answers.items():
        if len(faults) == 1 and isinstance(answer, WhatIf):
            [fault] = faults
            takeover = by_step.get(fault.step) or Takeover.of_step(fault.single)
            simulated.append(answered(takeover, answer))
    return [*estimated, *simulated]


def answered(takeover: Takeover, answer: WhatIf) -> Takeover:
    """Fill in the worst of all outcomes. What a family leaves out is unknown."""
    if answer.reason:
        unknown = {"": DataAnswer(DataLoss.UNKNOWN, answer.reason)}
        return replace(takeover, wait=Wait(unknown=answer.reason), losses=unknown)
    waits, losses = [], dict[str, DataAnswer]()
    outages: list[str] = []
    for outcome in answer.outcomes:
        outages += outcome.outages
        if "" not in outcome.outages:
            waits.append(outcome.wait or NO_TIMERS)
            waits += (Wait(unknown=service.doubt) for service in outcome.services if service.doubt)
        for name, loss in (outcome.losses or NO_DATA).items():
            losses[name] = DataAnswer.worst([losses.get(name, loss), loss])
    fatal = [outcome for outcome in answer.outcomes if "" in outcome.outages]
    return replace(
        takeover,
        is_split_brain=bool(fatal) and all(len(outcome.running) > 1 for outcome in fatal),
        wait=Wait.either(waits),
        outages=tuple(dict.fromkeys(outages)),
        losses=losses,
        conditions=tuple(answer.conditions),
    )
