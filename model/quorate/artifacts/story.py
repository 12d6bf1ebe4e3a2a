"""Chooses the refutations for the gallery, and puts them in order."""

from collections import Counter
from collections.abc import Hashable, Iterator, Sequence

from quorate.inquiry.finding import Finding
from quorate.inquiry.seam import Subject
from quorate.values import dataclass
from quorate.windows.groups.violations import Violation as OfGroup
from quorate.windows.membership.violations import Violation as OfCluster

MOST = 64
"""Nobody looks through more pictures than this."""


@dataclass(frozen=True)
class Section:
    """A part of the gallery. `shows` lists the kinds of violation that belong there, in order."""

    title: str
    opening: str
    shows: tuple[Hashable, ...] = ()


STORY = (
    Section(
        "Two clusters at once",
        "A part of the cluster needs more than half of the votes to run. So two parts cannot run "
        "at once, unless votes are counted wrongly or quorum is forced.",
        (
            OfCluster.SPLIT,
            OfCluster.WRONG_HALF,
            OfCluster.MINORITY,
            OfCluster.STRANGERS,
            OfCluster.WITHOUT_DISK,
        ),
    ),
    Section(
        "Nothing runs any more",
        "The cluster stops although it should survive the fault.",
        (
            OfCluster.STOPPED,
            OfCluster.RUNS_ON,
            OfCluster.STOPPED_BY_PLAN,
            OfCluster.NEVER_RUNS,
            OfCluster.LEFT_OUT,
        ),
    ),
    Section(
        "A change that is lost",
        "Every node stores the configuration. An island that runs with an old one undoes later "
        "changes.",
        (
            OfCluster.OUTDATED,
            OfCluster.CHANGED_OUTDATED,
            OfCluster.NOT_GIVEN,
            OfCluster.JOINED_OUTDATED,
        ),
    ),
    Section(
        "Force and the witness",
        "An operator can overrule the votes, and the witness adds one.",
        (
            OfCluster.FORCE_OVERRULED,
            OfCluster.FORCED_ON,
            OfCluster.FORCED_LOST,
            OfCluster.NEVER_GIVES_WAY,
            OfCluster.WITNESS_LEFT,
            OfCluster.WITNESS_DIFFERS,
            OfCluster.NO_EFFECT,
        ),
    ),
    Section(
        "Active on two nodes",
        "One side may already start a group while the other has not stopped it yet.",
        (
            OfGroup.DATA_TWICE,
            OfGroup.ANSWERS_TWICE,
            OfGroup.ANSWERS_ELSEWHERE,
            OfGroup.MACHINE_TWICE,
            OfGroup.TWICE,
            OfGroup.STALE_FORGOTTEN,
        ),
    ),
    Section(
        "Not served again",
        "After a failure, a group should come back on some node, and clients should find it.",
        (
            OfGroup.NOT_SERVED,
            OfGroup.NOT_ONLINE,
            OfGroup.PENDING,
            OfGroup.LEFT_FAILED,
            OfGroup.NOT_FAILED_OVER,
            OfGroup.DATA_OUT_OF_REACH,
            OfGroup.NO_OWNER_LEFT,
        ),
    ),
    Section(
        "Order, data and memory",
        "A resource should start after those that it needs and stop before them, without losing "
        "data.",
        (
            OfGroup.LOST_WRITE,
            OfGroup.UNSUPPORTED,
            OfGroup.TAKEN_AWAY,
            OfGroup.OUT_OF_TURN,
            OfGroup.CIRCLE,
            OfGroup.NO_FILES,
            OfGroup.MEMORY_LOST,
            OfGroup.SAVED_LOST,
        ),
    ),
    Section(
        "Where a group goes",
        "A group should go to the next node in its list, or where it was sent, and later back "
        "home.",
        (
            OfGroup.WRONG_NEXT,
            OfGroup.ASTRAY,
            OfGroup.WRONG_OWNER,
            OfGroup.BESIDE_RIVAL,
            OfGroup.WITH_RIVAL,
            OfGroup.DRAINED_KEEPS,
            OfGroup.PAUSED_TAKES,
            OfGroup.NOT_GONE_BACK,
            OfGroup.WRONG_FAILBACK,
        ),
    ),
    Section(
        "What is counted and remembered",
        "The cluster should count failures and failovers correctly, and remember what was ordered.",
        (
            OfGroup.PING_PONG,
            OfGroup.TOO_MANY_FAILOVERS,
            OfGroup.NO_CAUSE,
            OfGroup.TRIED_TOO_OFTEN,
            OfGroup.COUNTED_WRONGLY,
            OfGroup.COMMAND_FORGOTTEN,
            OfGroup.STARTED_UNTOLD,
            OfGroup.PAUSE_FORGOTTEN,
            OfGroup.RETURN_FORGOTTEN,
            OfGroup.CALLED_WRONGLY,
        ),
    ),
)
OTHERS = Section("Others", "Claims about other kinds of systems, or without a usual violation.")


def best(refuted: Sequence[Finding]) -> list[Finding]:
    """One refutation for each kind of violation, in the order of the gallery. Prefers a run in
    which the rules are as they are. If there is room, adds the best run in which a rule is broken
    on purpose."""
    real = _one_of_each([one for one in refuted if one.question.deviation is None])
    twins = _one_of_each([one for one in refuted if one.question.deviation is not None])
    told = [kind for section in STORY for kind in section.shows]
    every = {**twins, **real}
    # Kinds that the story mentions come first, because they have a place in it.
    first = [every[kind] for kind in every if kind in told]
    second = [twins[kind] for kind in told if kind in real and kind in twins]
    others = [every[kind] for kind in every if kind not in told]
    chosen = [*first, *second, *others][:MOST]
    return [finding for _, found in story(chosen) for finding in found]


def _one_of_each(found: Sequence[Finding]) -> dict[Hashable, Finding]:
    """The best refutation for each kind of violation. If several are equally good, takes one from a
    cluster that is shown less often."""
    kinds: dict[Hashable, list[Finding]] = {}
    for finding in found:
        kinds.setdefault(_kind(finding), []).append(finding)
    chosen: dict[Hashable, Finding] = {}
    shown: Counter[Subject] = Counter()
    for kind, several in kinds.items():
        chosen[kind] = min(several, key=lambda f: (*_rank(f), shown[f.question.claim.subject]))
        shown[chosen[kind].question.claim.subject] += 1
    return chosen


def story(drawn: Sequence[Finding]) -> Iterator[tuple[Section, list[Finding]]]:
    """The sections and their pictures, without empty sections."""
    told = {kind for section in STORY for kind in section.shows}
    for section in STORY:
        place = {kind: number for number, kind in enumerate(section.shows)}
        found = [one for one in drawn if _kind(one) in place]
        if found:
            yield section, sorted(found, key=lambda one: place[_kind(one)])
    others = [one for one in drawn if _kind(one) not in told]
    if others:
        yield OTHERS, others


def _kind(finding: Finding) -> Hashable:
    """The kind of violation. If the claim does not name one, the claim itself is the kind."""
    claim = finding.question.claim
    shown = claim.shown
    return shown if isinstance(shown, Hashable) and shown is not None else claim.name


def _rank(finding: Finding) -> tuple[bool, int]:
    """Short runs without special assumptions are best."""
    return bool(finding.question.claim.assuming), len(finding.counterexample or ())
