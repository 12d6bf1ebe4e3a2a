"""Draws one outcome of a what-if question, with a panel for each of the user's steps."""

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence, Set
from dataclasses import replace

from quorate.checker.model import Context
from quorate.drawing.figure import Headline
from quorate.drawing.looks import Look
from quorate.drawing.panels import Card
from quorate.families.kit.outcome_picture import event_of, qualified
from quorate.families.windows.config.steps import Faulty
from quorate.families.windows.membership.explanation.conclusion import conclude
from quorate.families.windows.membership.explanation.event_text import caption
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.picture.diagram import Step, told
from quorate.families.windows.membership.picture.headline import split_title, trigger, why_quorum
from quorate.families.windows.membership.picture.roles import primaries
from quorate.families.windows.membership.picture.states import States
from quorate.families.windows.membership.simulation.script import UNNUMBERED, Script
from quorate.families.windows.what_if.failed_resources import resource_failures
from quorate.families.windows.what_if.outcomes import History, Outcomes
from quorate.families.windows.what_if.roles import Roles
from quorate.report.text.what_if import Service, WhatIf
from quorate.system import Trace
from quorate.text import LISTED, abridged, enumerated, written

_TOLD = {
    ActionLabel.CRASH,
    ActionLabel.SITE_FAILURE,
    ActionLabel.PARTITION,
    ActionLabel.LINK_FAILURE,
    ActionLabel.WITNESS_FAILURE,
    ActionLabel.FORCE,
}
"""A step that is one of these events reads better as a sentence than as the user's command."""
_MOST_ROLES = 3
_LOOKS = {False: Look.WRONG, None: Look.WAITING, True: Look.ACTIVE}
_HARMS = {False: ("{} cannot run", "offline"), None: ("{} may not run", "may be offline")}
_UNKNOWN = "it is unknown whether {} can run", "unknown"


def picture(outcomes: Outcomes, placement: Roles, answer: WhatIf, index: int) -> str:
    """Draw a shortest trace to the outcome that has this `placement`."""
    script, running, histories = outcomes.script, placement.running, placement.histories
    roles, violations = answer.outcomes[index].services, answer.outcomes[index].violations
    last = outcomes.ends[running][0]
    trace = script.runs.trace(last)
    run = script.explanation(trace, Context("what-if", ""))
    states, end = States(run, None), conclude(run)
    roles = sorted(roles if running else (), key=lambda role: [*_LOOKS].index(role.runs))
    cards = [Card("Data", ("at risk",), Look.WRONG)] if violations else []
    cards += dict.fromkeys(_failed_parts(placement))
    notes = [run.names.sentence(violation.text) for violation in violations]
    harms = [("data is at risk", note) for note in notes]
    if len(running) == 1 and run.end.running <= script.faulty[-1].isolated:
        cause = f"Quorum stays with {run.names.listed(run.end.running)}, which is isolated."
        harms.append(("clients cannot reach it", cause))
        roles = [replace(r, text="unreachable", runs=False) if r.runs else r for r in roles]
    if running and False in (pool := outcomes.volumes_online(running)):
        harm = f"a volume {'may be' if True in pool else 'is'} offline"
        lost = "may have lost" if True in pool else "lost"
        harms.append((harm, f"The storage pool {lost} the drives of too many nodes."))
        cards.append(Card("Storage pool", (harm,), Look.WRONG))
    if len(running) == 1 and not harms and roles and not (worst := roles[0]).runs:
        harm, state = _UNKNOWN if worst.doubt else _HARMS[worst.runs]
        names = [written(r.name) for r in roles if r.runs is worst.runs]
        subject = "The state of " if worst.runs is None and not worst.nodes else ""
        cause = f"{subject}{written(worst.name)} is {worst.text}."
        harms.append((harm.format(enumerated(abridged(names, 2))), cause))
        states = replace(states, role=next(iter(run.cluster.groups_named([worst.name])), None))
        roles = [replace(r, text=state) if r.runs is worst.runs else r for r in roles]
    outages = {bool(history.outages) for history in histories}
    title, why = "The cluster stays up", why_quorum(run, end)
    if True in outages:
        title = f"The cluster is up after {'a possible' if False in outages else 'an'} outage"
    if not running:
        subject = f"{trigger(run)}, the" if run.start.partitions else "The"
        title = f"{subject} cluster {'goes' if answer.certain else 'can go'} down"
    elif len(running) > 1:
        title = split_title(run, end)
    elif harms:
        harm, why = harms[0]
        title, notes = f"{title}, but {harm}", notes[1:]
    if states.shows_votes and any(m.situation.votes != run.start.votes for m in run.moments):
        notes.append(
            "Dynamic quorum adjusts the total of the votes, but only on a side with quorum."
        )
    if not answer.certain:
        example = enumerated(answer.outcomes[index].data["example"])
        notes.append(f"This is one possible outcome{example and ', for example if '}{example}.")
    title, why, footnotes = qualified(answer, index, title, why, notes)
    headline = Headline(title, why, notes=footnotes, is_harmful=len(running) != 1 or bool(harms))
    steps = _with_role(_steps(script, trace, states, histories), placement, states)
    return told(states, headline, steps, [*cards, *_role_cards(roles)]).source()


def _failed_parts(placement: Roles) -> Iterator[Card]:
    """Yield a card for the failed storage, and for each failed resource and its dependents."""
    lost = placement.script.faulty[-1].lost_arrays
    if arrays := sorted(f"{name} in {site}" if site else name for name, site in lost):
        yield Card(enumerated(abridged([*map(written, arrays)], 2)), ("failed",), Look.DOWN)
    for failure in resource_failures(placement):
        yield Card(written(failure.resource.name), ("failed",), Look.DOWN)
        order = [f"{number}. {written(name)}" for number, name in enumerate(failure.dependents, 1)]
        if order:
            yield Card("Stopped with it", (*abridged(order, LISTED),), Look.WAITING)


def _steps(
    script: Script, trace: Trace, states: States, histories: Collection[History]
) -> list[Step]:
    """Return the start and the user's steps, each of which includes the cluster's reactions."""
    moments, index, moment = {-1: 0}, -1, 0
    for before, transition in zip(trace.states, trace.steps, strict=False):
        if transition.state[script.position.name] != before[script.position.name]:
            index = script.step_at(before)
        moment += transition.action not in UNNUMBERED
        moments[index] = moment
    steps = [Step(0, caption(states.run, states.entries[0]), moments[-1], _marks(script.faulty[0]))]
    for index, step in enumerate(script.steps):
        previous = steps[-1].moment
        moment = moments.get(index, previous)
        entries = states.entries[previous + 1 : moment + 1]
        faults = [entry for entry in entries if entry.event and entry.event.label in _TOLD]
        refused = {
            not history.move_at(index, step.move.role) if step.move else index in history.refused
            for history in histories
        }
        if True in refused:
            text = f"{written(step.text)} ({'may be ' if False in refused else ''}refused)"
        elif len(faults) == 1:
            text = caption(states.run, faults[0])
        else:
            text = event_of(step.text, "witness").removesuffix(".")
        steps.append(Step(step.number, text, moment, _marks(step.after)))
    return steps


def _with_role(steps: Sequence[Step], placement: Roles, states: States) -> Sequence[Step]:
    """Add the failed storage and the primary replica to each step, if a role is followed."""
    if (role := states.role) is None:
        return steps
    usual, marked = [*primaries(states.run, role)], []
    for count, (step, faulty) in enumerate(zip(steps, placement.script.faulty, strict=True)):
        owners = {state.node for state in placement.states_after(role, count)}
        primary = usual[step.moment]
        if primary not in owners:
            primary = owners.pop() if role.has_replicas and len(owners) == 1 else ""
        marked.append(replace(step, primary=primary, lost_arrays=faulty.lost_arrays))
    return marked


def _marks(faulty: Faulty) -> list[tuple[Set[str], str, Look]]:
    return [
        (faulty.paused, "paused", Look.WAITING),
        (faulty.stalled, "disk stalled", Look.WAITING),
        (faulty.isolated, "runs isolated", Look.WRONG),
    ]


def _role_cards(roles: Sequence[Service]) -> Iterator[Card]:
    """Yield a card for the roles with the same fate."""
    alike = defaultdict[tuple[str, Look], list[str]](list)
    for role in roles:
        alike[role.text, _LOOKS[role.runs]].append(written(role.name))
    fates = [*alike.items()]
    for (text, look), names in fates[:_MOST_ROLES]:
        yield Card(enumerated(abridged(names, _MOST_ROLES)), (text,), look)
    if rest := [name for _, names in fates[_MOST_ROLES:] for name in names]:
        (_, look), _ = fates[_MOST_ROLES]
        yield Card(enumerated(abridged(rest, 1)), ("see the report",), look)
