"""The parts of `quorate what-if` that all families share."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from itertools import groupby
from typing import Any

from quorate.checker.family import Loaded
from quorate.checker.faults import Detail, Step, Steps
from quorate.checker.notes import NoteKind
from quorate.errors import InputError
from quorate.families.kit.cluster import Cluster, Risk
from quorate.families.kit.names import StepError, bare
from quorate.families.kit.steps import (
    MOST_STEPS,
    PAUSE,
    SLOW_REBOOT,
    Undecided,
    UnknownStep,
    numbers_of,
    steps_until_now,
    with_halves,
    word_and_rest,
)
from quorate.report.text.what_if import WhatIf
from quorate.text import LISTED, abridged, enumerated, written

type Answer = Callable[[Steps], WhatIf]

MOST_FOR_NEXT_FAILURE = 16
"""The maximum number of nodes for `next_failure`, which runs one simulation per node."""
_AFTER_STEPS = "after these steps, "


def starting(
    loaded: Loaded[Any],
    cluster: Cluster,
    steps: Steps,
    answer: Answer,
    *,
    now: bool,
    detail: Detail,
    follows_reboots: bool = False,
) -> WhatIf:
    """Answer a what-if, starting from a healthy cluster or, with `now`, from its current state.

    `answer` simulates steps from a healthy cluster, and may raise `StepError` or `Undecided`.
    Unless `follows_reboots` is set, it receives each reboot as a shutdown and a start. With `now`,
    the steps that lead to the current state come first. Otherwise the result says how the current
    state differs.
    """
    if now and cluster.now is None:
        reason = (
            f"the files do not show which nodes are down; add {cluster.status_name}, or omit --now"
        )
        raise InputError(reason, loaded.source)
    first, own = steps_until_now(cluster), steps if follows_reboots else (*with_halves(steps),)

    def after(past: Steps) -> WhatIf:
        result = replace(_answered(loaded, answer, past + own), steps=steps)
        if result.find_next_failure and detail is Detail.FULL:
            sentence = result.find_next_failure()
            if not steps:
                sentence = sentence.removeprefix(_AFTER_STEPS)
            result = replace(result, next_failure=sentence, find_next_failure=None)
        if not result.reason and any(bare(word_and_rest(s.text)[0]) == "pause" for s in steps):
            result = replace(result, course=[*result.course, f"Note: {PAUSE}."])
        if result.reason or len(own) == len(steps):
            return result
        return replace(result, assumptions=[*result.assumptions, SLOW_REBOOT])

    if not now:
        result = after(())
        if not (first or (cluster.now and cluster.now.doubt)) or result.reason:
            return result
        shown = "; ".join(note.text for note in loaded.notes if note.kind is NoteKind.NOW)
        if not shown:
            return result
        line = (
            f"Now: {shown}. The steps start with all nodes up; --now starts from the current state."
        )
        return replace(result, course=[line, *result.course])
    if cluster.now and cluster.now.doubt:
        return WhatIf(loaded, steps, reason=cluster.now.doubt)
    result = after(first)
    if not first or result.reason:
        return result
    listed = enumerated([f'"{written(step.text)}"' for step in first])
    assumed = (
        f"members missing from the status output are down rather than isolated, as after {listed}"
    )
    return result.provided(assumed)


def _answered(loaded: Loaded[Any], answer: Answer, steps: Steps) -> WhatIf:
    try:
        return answer(steps)
    except (Undecided, UnknownStep) as error:
        return WhatIf(loaded, steps, reason=str(error))
    except StepError as error:
        raise InputError(str(error)) from None


def course_of(steps: Steps, titles: Sequence[str], effects: Sequence[str]) -> list[str]:
    """Return a line for the start and for each of the user's steps."""
    labels = ["Start:", *(f"{number}." for number in numbers_of(steps) if number)]
    return [" ".join(parts) for parts in zip(labels, titles, effects, strict=True)]


def losses_of(cluster: Cluster) -> dict[str, Risk]:
    """Return the single failures other than crashes, keyed by the words for what is lost."""
    losses = {written(site.name): Risk("", sites=(site.name,)) for site in cluster.sites}
    for link in cluster.all_links:
        losses[f"the link {written(link.name)}"] = Risk("", links=(link.name,))
    if cluster.witness:
        losses[f"the {cluster.witness_name}"] = Risk("", witness=True)
    return losses


def loss_step(what: str, risk: Risk) -> Step:
    return replace(risk, name=f"the loss of {what}").fault


def leaving_no_node(service: str, crashes: str, stops: Mapping[str, bool | None]) -> str:
    """Describe the further failures that can stop a cluster without separate services.

    `crashes` lists the nodes that it needs. `stops` says whether each of `losses_of` can stop it,
    with None for unknown.
    """
    failures = [f"a crash of {crashes}"] if crashes else []
    if fatal := [what for what in stops if stops[what]]:
        failures.append(f"the loss of {enumerated(fatal, 'or')}")
    sentence = f"some node is {service} after any single further crash"
    if failures:
        sentence = f"{_AFTER_STEPS}{', or '.join(failures)} can leave no node {service}"
    if unknown := [what for what in stops if stops[what] is None]:
        sentence += f"; the effect of the loss of {enumerated(unknown, 'or')} is unknown"
    return sentence


def next_failure(cluster: Cluster, steps: Steps, answer: Answer, service: str = "resource") -> str:
    """Describe which single further failure can stop the cluster or a running service.

    The candidates are a crash and the loss of a site, a link or the witness. `service` is the
    family's word for a service.
    """
    before = answer(steps)
    if not all(len(outcome.running) == 1 for outcome in before.outcomes):
        return ""
    if len(cluster.nodes) > MOST_FOR_NEXT_FAILURE or max([0, *numbers_of(steps)]) >= MOST_STEPS:
        limits = f"{MOST_FOR_NEXT_FAILURE} nodes and {MOST_STEPS - 1} steps"
        return f"further failures are tried only for up to {limits}"
    faults = {("a crash of", written(n)): Risk("", nodes=(n,)) for n in cluster.names}
    faults |= {("the loss of", what): risk for what, risk in losses_of(cluster).items()}
    stops, harms, unknown = [], [], []
    sure, harmed = _sure_to_run(before), set[str]()
    for fault, risk in faults.items():
        after = _answered(
            before.loaded, answer, (*steps, replace(risk, name=" ".join(fault)).fault)
        )
        if after.reason:
            unknown.append(fault)
        elif not all(outcome.running for outcome in after.outcomes):
            stops.append(fault)
        elif lost := {*sure} - {*_sure_to_run(after)}:
            harms.append(fault)
            harmed |= lost
    names = enumerated(abridged([written(name) for name in sure if name in harmed], LISTED), "or")
    clauses = [
        sentence.replace("{}", _either(some), 1)
        for some, sentence in (
            (stops, "{} can stop the cluster"),
            (harms, f"{{}} may stop {names}"),
            (unknown, "the effect of {} is unknown"),
        )
        if some
    ]
    services = [one for outcome in before.outcomes for one in outcome.services]
    doubtful = {
        written(s.name): None for s in services if s.runs is not False and s.name not in sure
    }
    doubt = doubtful and f"on {enumerated(abridged([*doubtful], LISTED))} is unknown"
    if clauses:
        return f"{_AFTER_STEPS}{'; '.join(clauses)}" + (f"; the effect {doubt}" if doubt else "")
    parts = {
        "site": cluster.sites,
        "link": cluster.all_links,
        cluster.witness_name: cluster.witness,
    }
    kinds = ["node", *(kind for kind in parts if parts[kind])]
    loss = f"after the loss of any single further {enumerated(kinds, 'or')}"
    if not sure:
        return f"the cluster stays up {loss}" + (f"; the effect {doubt}" if doubt else "")
    if doubt:
        return f"{loss}, the effect {doubt}; every other running {service} stays up or recovers"
    return f"every running {service} stays up or recovers {loss}"


def _sure_to_run(answer: WhatIf) -> list[str]:
    services = [service for outcome in answer.outcomes for service in outcome.services]
    doubtful = {service.name for service in services if not service.runs}
    return [*dict.fromkeys(s.name for s in services if s.name not in doubtful)]


def _either(faults: Sequence[tuple[str, str]]) -> str:
    groups = groupby(faults, key=lambda fault: fault[0])
    return ", or ".join(f"{how} {enumerated([n for _, n in same], 'or')}" for how, same in groups)
