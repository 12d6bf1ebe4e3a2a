"""Tells a counterexample or a what-if outcome in a few panels."""

from collections.abc import Collection, Sequence, Set
from dataclasses import dataclass, replace

from quorate.drawing.dot import Drawing
from quorate.drawing.figure import Headline, figure
from quorate.drawing.looks import Look
from quorate.drawing.panels import Caption, Card, arranged
from quorate.drawing.quorum import Panel, Scene, Site
from quorate.families.windows.membership.explanation.conclusion import conclude
from quorate.families.windows.membership.explanation.event_text import caption, faults_in_words
from quorate.families.windows.membership.explanation.run import Run
from quorate.families.windows.membership.explanation.violations import Violation, violated
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.picture.headline import headline
from quorate.families.windows.membership.picture.roles import primaries, with_copies
from quorate.families.windows.membership.picture.site_plan import scene_of
from quorate.families.windows.membership.picture.states import RUNNING, States
from quorate.text import written

_MOST_PANELS = 6
_ROUTINE = {ActionLabel.ADJUST_VOTES, ActionLabel.CATCH_UP, ActionLabel.RESTART, ActionLabel.HEAL}


@dataclass(frozen=True)
class Step:
    """A step with its `number` in the report, and the index of the `moment` that it leads to."""

    number: int
    text: str
    moment: int
    marks: Sequence[tuple[Set[str], str, Look]] = ()
    """The conditions of nodes that the trace does not record, such as being paused."""
    primary: str = ""
    """The node with the primary replica, if the diagram follows an availability group."""
    lost_arrays: Collection[tuple[str, str | None]] = ()


def diagram(run: Run) -> Drawing:
    """Draw a counterexample."""
    end = conclude(run)
    states = States(run, violated(run, end))
    steps = [Step(entry.number, caption(run, entry), entry.number) for entry in states.entries]
    if states.fact and states.fact.kind is Violation.ROLE_OFFLINE:
        [role] = run.cluster.groups_named([run.context.about])
        states = replace(states, role=role)
        steps = [replace(s, primary=n) for s, n in zip(steps, primaries(run, role), strict=True)]
    for entry in states.entries:
        if entry.against_rules:
            step = steps[entry.number]
            steps[entry.number] = replace(step, text=f"{step.text} (the broken rule applies)")
    return told(states, headline(run, end, states.fact), steps)


def told(
    states: States, text: Headline, steps: Sequence[Step], services: Sequence[Card] = ()
) -> Drawing:
    """Draw the steps, of which the first is the start. The last panel gets the `services`."""
    stretches = _folded(states, steps)
    captions = [_caption(states.run, stretch) for stretch in stretches]
    *panels, last = (_panel(states, stretch[-1]) for stretch in stretches)
    scene = scene_of(states.run.names, [*panels, replace(last, services=services or last.services)])
    scene = _with_failure_domain(states.run, scene)
    description = [
        f"{title.number} {title.text}. {scene.description(panel)}"
        for title, panel in zip(captions, scene.panels, strict=True)
    ]
    body = arranged([*zip(captions, scene.blocks(), strict=True)])
    return figure(replace(text, description=description), body)


def _with_failure_domain(run: Run, scene: Scene) -> Scene:
    """Frame the nodes that a failure domain takes down, or label them if sites have the frames."""
    # The trace may end before the last of these crashes.
    faults = dict[ActionLabel, set[str]]()
    for label, targets in zip(run.assumptions.in_order, run.assumptions.whom, strict=False):
        faults.setdefault(label, set()).update(targets[0])
    lost = faults.get(ActionLabel.CRASH, set())
    if not (run.risk and lost):
        return scene
    name = written(run.risk)

    def labelled(panel: Panel) -> Panel:
        cards = dict(panel.nodes)
        for node in lost:
            cards[node] = replace(cards[node], state=(*cards[node].state, f"on {name}"))
        return replace(panel, nodes=cards)

    if run.cluster.sites:
        return replace(scene, panels=[*map(labelled, scene.panels)])
    [whole], (*earlier, last) = scene.sites, scene.panels
    holds_witness = whole.has_witness and (
        ActionLabel.WITNESS_FAILURE in faults or not run.end.witness_up
    )
    frames = (
        Site(name, tuple(node for node in whole.nodes if node in lost), holds_witness),
        Site(
            "",
            tuple(node for node in whole.nodes if node not in lost),
            whole.has_witness and not holds_witness,
        ),
    )
    sites = [frame for frame in frames if frame.nodes or frame.has_witness]
    return replace(scene, sites=sites, panels=[*earlier, replace(last, failed_sites=[name])])


def _panel(states: States, step: Step) -> Panel:
    panel = states.panel(step.moment)
    cards = dict(panel.nodes)
    for nodes, word, look in step.marks:
        for node in states.entries[step.moment].after.running & nodes:
            card = cards[node]
            state = (word, *(line for line in card.state if line != RUNNING))
            worst = card.look if card.look is Look.WRONG else look
            cards[node] = replace(card, state=state, look=worst)
    if states.role:
        panel = with_copies(panel, states.run, states.role, step.lost_arrays)
        if step.primary:
            card = cards[step.primary]
            state = (f"primary of {written(states.role.name)}", *card.state)
            cards[step.primary] = replace(card, state=tuple(s for s in state if s != RUNNING))
    return replace(panel, nodes=cards)


def _folded(states: States, steps: Sequence[Step]) -> list[list[Step]]:
    """Divide the steps among the panels. The start, the last step and a loop's start stay apart."""
    run = states.run
    if run.risk and run.steps:
        return [[steps[0]], [*steps[1:]]]
    stretches = [[steps[0]]]
    for step in steps[1:]:
        event = run.moments[step.moment].event
        # A what-if step includes the cluster's reactions, so it may end with an adjustment too.
        is_one_event = step.moment == stretches[-1][-1].moment + 1
        is_adjustment = is_one_event and event and event.label is ActionLabel.ADJUST_VOTES
        if is_adjustment and not states.shows_votes and stretches[1:]:
            stretches[-1].append(step)
        else:
            stretches.append([step])

    lasting = _lasting_faults(run, steps)

    def loss(index: int) -> tuple[bool, bool, int, bool]:
        hidden = stretches[index][-1].moment
        event, length = run.moments[hidden].event, len(stretches[index] + stretches[index + 1])
        is_notable = not (event and event.label in _ROUTINE)
        return hidden == run.loop_start, stretches[index][-1] in lasting, length, is_notable

    while len(stretches) > _MOST_PANELS:
        index = min(range(1, len(stretches) - 2), key=loss)
        stretches[index] += stretches.pop(index + 1)
    return stretches


def _lasting_faults(run: Run, steps: Sequence[Step]) -> list[Step]:
    """Return the steps that take something down for the rest of the trace."""
    faults, works_later = [], set[object]()
    for step, following in reversed([*zip(steps, [*steps[1:], None], strict=True)]):
        now = run.moments[step.moment].situation
        working = {*now.up, *now.links, *([run.cluster.witness] if now.witness_up else [])}
        if following and working - works_later:
            faults.append(following)
        works_later |= working
    return faults


def _caption(run: Run, steps: Sequence[Step]) -> Caption:
    first, last = steps[0], steps[-1]
    texts = [step.text for step in steps]
    if len(texts) > 3:
        texts = [f"{last.text}, after {len(texts) - 1} other steps"]
    text = "; ".join(texts)
    if run.risk and len(steps) > 1:
        text = faults_in_words(run)
    elif run.risk and not run.steps:
        text = f"{written(run.risk)} fails, which does not affect quorum"
    elif first.number:
        text = run.names.sentence(text).removesuffix(".")
    if run.loop_start is not None and last.moment == run.steps:
        repeated = range(run.loop_start + 1, run.steps + 1)
        if len(repeated) > 1:
            text += f"; steps {repeated[0]} to {run.steps} repeat forever"
        else:
            text += "; this repeats forever" if repeated else "; it stays like this forever"
    return Caption(range(first.number, last.number + 1), text)
