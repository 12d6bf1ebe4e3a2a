"""Answers the questions that a team asks about its cluster first."""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from quorate.checker.query import ProofFound
from quorate.checker.results import Outcome, Result
from quorate.families.windows.config import Cluster, Group, OfflineAction, ResourceKind
from quorate.families.windows.names import STRICT, YIELDING, in_any_reading
from quorate.families.windows.review.matrix import Matrix
from quorate.report.html.answers import CLAIMS, Anchor, Answer, Link
from quorate.report.html.pages import claim_anchor
from quorate.report.text.results import some
from quorate.text import agreeing, capital, enumerated, escaped, written

ONE_FAULT = Link("one-fault", "Every fault")
TWO_FAULTS = Link("two-faults", "Every two faults")
SITES = Link("doubts", "How to check it")

SPLIT, FORCED = "no-split-brain", "no-split-brain-if-forced"
ORDER = frozenset({"acyclic", "online-needs-dependencies", "offline-in-reverse", "no-lost-write"})
TWICE = frozenset({"no-dual-activity", "vm-runs-once"})
ADDRESS = frozenset({"one-answers", "answers-from-owner", "one-owner"})
LOST = frozenset({"no-lost-write", "planned-keeps-memory"})
ONE_SITE = "survives-site(1)"


@dataclass(frozen=True)
class TeamQuestion:
    """A question that the claims with these `names` answer. `holds` is the verdict if all of them
    are proved, and `refuted` if one is refuted. The sentence comes from the claims that were asked.

    `left_out` says why the claims do not cover a group although the question does, or None if they
    do. A question that is `always` asked is answered even if no claim is about any group.
    """

    question: str
    names: Collection[str]
    holds: str
    refuted: str
    left_out: Callable[[Cluster, Group], tuple[str, str] | None] = lambda _, __: None
    always: bool = False


BY_HAND = ("starts only by hand", "start only by hand")
NOT_ASKED = ("is not asked to", "are not asked to")


def _not_after_failure(_: Cluster, group: Group) -> tuple[str, str] | None:
    if not (group.auto_start or group.promises.insists_on("failure")):
        return BY_HAND
    return None if group.promises.failure else NOT_ASKED


def _not_after_crash(_: Cluster, group: Group) -> tuple[str, str] | None:
    if not (group.auto_start or group.crashes_to_survive):
        return BY_HAND
    return None if group.promises.crash else NOT_ASKED


def _may_run_twice(cluster: Cluster, group: Group) -> tuple[str, str] | None:
    if not group.stateless or len(group.possible_owners(cluster.may_belong)) < 2:
        return None
    return "is stateless, so it may run twice", "are stateless, so they may run twice"


def _not_without_site(_: Cluster, group: Group) -> tuple[str, str] | None:
    return None if group.promises.site else NOT_ASKED


def _may_lose_data(_: Cluster, group: Group) -> tuple[str, str] | None:
    machines = group.of_kind(ResourceKind.VIRTUAL_MACHINE)
    if any(machine.offline_action is OfflineAction.TURN_OFF for machine in machines):
        return "is turned off without a shutdown", "are turned off without a shutdown"
    if group.disks - group.data:
        return (
            "has a disk, but the file does not say what writes to it",
            "have disks, but the file does not say what writes to them",
        )
    return None


_PROVED = {
    SPLIT: "two parts never run the cluster at the same time",
    "acyclic": "no dependencies form a circle",
    "online-needs-dependencies": "resources start after what they depend on",
    "offline-in-reverse": "resources stop before what they depend on",
    "no-lost-write": "no disk is taken offline before everything is written to it",
    "planned-keeps-memory": "a planned move keeps the memory of virtual machines",
    "no-dual-activity": "nothing that keeps data is active on two nodes",
    "vm-runs-once": "no virtual machine runs on two nodes",
    "one-owner": "no resource is active on two nodes",
    "one-answers": "no address is active on two nodes",
    "answers-from-owner": "only the owner answers under an address",
    "can-run-without-site": "a node that can run the group is left",
    "data-in-reach": "a copy of the data is left",
    "comes-back-after-failure": "the group comes back online",
    "not-left-failed": "no resource stays failed while another node is free",
    "comes-back-after-crash": "the group comes back after as many crashes as it should survive",
}
"""What a proof of each claim says, in short. Any other claim is quoted."""

_NARROWER = {
    "planned-keeps-memory": "Can a planned move lose the memory of a virtual machine?",
    "vm-runs-once": "Can two nodes run the same virtual machine at the same time?",
    "acyclic": "Do resources depend on each other in a circle?",
}
"""The question if only this claim is asked, which leaves the rest of the usual one unanswered."""

_REFUTED = {ONE_SITE: "the loss of a site can stop the whole cluster"}

OF_GROUPS = (
    TeamQuestion(
        "Is anything started or stopped in the wrong order?",
        ORDER,
        "No",
        "Yes",
    ),
    TeamQuestion(
        "Can two nodes use the same data, or run the same virtual machine, at the same time?",
        TWICE,
        "No",
        "Yes",
        _may_run_twice,
    ),
    TeamQuestion(
        "Can two nodes own one group, or answer under one address, at the same time?",
        ADDRESS,
        "No",
        "For seconds",
    ),
    TeamQuestion(
        "Can a planned move or stop lose data?",
        LOST,
        "No",
        "Yes",
        _may_lose_data,
    ),
)

WITHOUT_SITE = TeamQuestion(
    "Can every group still run if a site is lost?",
    {"can-run-without-site", "data-in-reach"},
    "Yes",
    "Not every group",
    _not_without_site,
)


def _in_both_readings(names: Collection[str]) -> frozenset[str]:
    """The names, and those of the same claims under one reading of affinity rules."""
    return frozenset(f"{name}{reading}" for name in names for reading in ("", STRICT, YIELDING))


AFTER_FAILURE = TeamQuestion(
    "Does every group come back by itself after a resource fails?",
    _in_both_readings({"comes-back-after-failure", "not-left-failed"}),
    "Yes",
    "Not always",
    _not_after_failure,
    always=True,
)


def of_the_cluster(
    results: Sequence[Result],
    matrix: Matrix | None,
    anchor: Anchor,
    unasked: str = "",
) -> Iterator[Answer]:
    """The first questions of a team, in this order. `unasked` says why nothing is known about
    the loss of a site, and is empty if something is."""
    yield _split(results, anchor)
    if matrix is not None:
        stopped = _stopped(matrix)
        yield _without_sites(stopped) if unasked else stopped
    if unasked:
        question, text = "Does it survive the loss of a site?", f"{capital(unasked)}."
        yield Answer(question, "Not checked", Outcome.UNDECIDED, text, SITES)


def of_its_groups(cluster: Cluster, results: Sequence[Result], anchor: Anchor) -> Iterator[Answer]:
    """The first questions of a team about groups. Nothing if there are none."""
    without_site = _without_site(results)
    if cluster.sites_not_promised:
        excepted = f"a site other than {some(cluster.sites_not_promised)}"
        question = without_site.question.replace("a site", excepted)
        without_site = replace(without_site, question=question)
    if cluster.groups:
        for asked in (*OF_GROUPS, without_site, AFTER_FAILURE, _after_crash(cluster)):
            yield from _asked(asked, results, anchor, cluster)


def _without_site(results: Sequence[Result]) -> TeamQuestion:
    """No group runs if the cluster stops, whichever nodes are left to it."""
    refuted = {result.claim.name for result in results if result.counterexample is not None}
    if ONE_SITE not in refuted or not refuted.isdisjoint(WITHOUT_SITE.names):
        return WITHOUT_SITE
    return TeamQuestion(WITHOUT_SITE.question, {ONE_SITE}, WITHOUT_SITE.holds, "No")


def _after_crash(cluster: Cluster) -> TeamQuestion:
    numbered = {f"comes-back-after-crash({group.promises.crash})" for group in cluster.groups}
    return TeamQuestion(
        "Does every group come back by itself after a crash?",
        _in_both_readings(numbered | {"comes-back-after-crash"}),
        "Yes",
        "Not always",
        _not_after_crash,
        always=True,
    )


def _split(results: Sequence[Result], anchor: Anchor) -> Answer:
    [answer] = _asked(
        TeamQuestion("Can it split its brain?", {SPLIT}, "No", "Yes"), results, anchor
    )
    if answer.verdict != "No" or any(
        r.claim.name == FORCED and r.verdict == "proved" for r in results
    ):
        return answer
    sentence = f"{answer.sentence.removesuffix('.')}, unless an operator forces quorum."
    return replace(answer, sentence=sentence)


def _without_sites(answer: Answer) -> Answer:
    """The answer about a cluster that might be stopped by the loss of a site, which was not
    examined."""
    outcome = Outcome.OPEN if answer.outcome is Outcome.AS_EXPECTED else answer.outcome
    return replace(answer, verdict=f"{answer.verdict}, sites not counted", outcome=outcome)


def _stopped(matrix: Matrix) -> Answer:
    question = "What is the smallest thing that stops it?"
    smallest = matrix.smallest
    if smallest is None:
        if not matrix.decided:
            so_far = "No such fault is known, but not all pairs of faults were decided."
            return Answer(question, "Not decided", Outcome.UNDECIDED, so_far, TWO_FAULTS)
        sentence = "It keeps running after any two faults that were checked."
        outcome = Outcome.AS_EXPECTED
        if matrix.may_run_cut_off:
            sentence = "But after two, only a node that is cut off may still run."
            outcome = Outcome.OPEN
        return Answer(question, "More than two faults", outcome, sentence, TWO_FAULTS)
    example = f"{capital(smallest.happens)}."
    if smallest.has_others:
        example = f"For example, {smallest.happens}."
    if smallest.faults == 1:
        return Answer(question, "One fault", Outcome.OPEN, example, ONE_FAULT)
    if not matrix.alone_is_decided:
        more = ("Some single faults were not decided.",)
        return Answer(question, "Two faults at most", Outcome.UNDECIDED, example, TWO_FAULTS, more)
    verdict = "Two faults at once" if smallest.at_once else "Two faults"
    return Answer(question, verdict, Outcome.OPEN, example, TWO_FAULTS, is_note=True)


def _asked(
    asked: TeamQuestion,
    results: Sequence[Result],
    anchor: Anchor,
    cluster: Cluster | None = None,
) -> Iterator[Answer]:
    """The answer. Nothing if no such claim is made about the cluster and no group is left out."""
    relevant = [result for result in results if result.claim.name in asked.names]
    excepted = _excepted(asked, cluster)
    if len(names := {result.claim.name for result in relevant}) == 1 and not excepted:
        asked = replace(asked, question=_NARROWER.get(names.pop(), asked.question))
    refuted = [result for result in relevant if result.counterexample is not None]
    unknown = [result for result in relevant if result.is_undecided]
    # The proof of a claim about something that never happens says nothing.
    proved = [result for result in relevant if isinstance(result.answer, ProofFound)]
    if refuted:
        yield _refuted(asked, refuted, anchor, _sentences(excepted))
    elif unknown or (relevant and not proved):
        unknown = unknown or relevant
        text = f"It is not known for {_about(unknown)}."
        reasons = dict.fromkeys(f"{capital(r.reason)}." for r in unknown if r.reason)
        more = (*reasons, *_sentences(excepted))
        yield Answer(
            asked.question, "Not decided", Outcome.UNDECIDED, text, CLAIMS, more, tuple(unknown)
        )
    elif proved:
        proof = claim_anchor(results.index(proved[0]))
        yield _held(asked, proved, proof, excepted, len(cluster.groups) if cluster else 0)
    elif excepted and asked.always:
        first, *others = _sentences(excepted)
        yield Answer(asked.question, "Not checked", Outcome.OPEN, first, CLAIMS, tuple(others))


def _refuted(
    asked: TeamQuestion, refuted: Sequence[Result], anchor: Anchor, more: tuple[str, ...]
) -> Answer:
    """Says what the first run violates, and counts the other groups."""
    failing = [result for result in refuted if result.outcome is Outcome.NOT_AS_EXPECTED]
    shown = failing or refuted
    place = next(filter(None, map(anchor, shown)), None)
    link = Link(place, "How it happens") if place is not None else None
    outcome = Outcome.NOT_AS_EXPECTED if failing else Outcome.OPEN
    claim, is_brief = shown[0].claim, asked.names is ADDRESS
    if is_brief:
        text = f"Until a node that was cut off notices it: {_about(shown)}."
    else:
        others = [result for result in shown if result.claim.about != claim.about]
        likewise = f"; likewise {_about(others)}" if others else ""
        text = f"{capital(escaped(_REFUTED.get(claim.name, claim.violation)))}{likewise}."
    results = tuple(refuted)
    return Answer(asked.question, asked.refuted, outcome, text, link, more, results, is_brief)


Excepted = Mapping[tuple[str, str], Sequence[str]]
"""Groups that a question leaves out, by why."""


def _excepted(asked: TeamQuestion, cluster: Cluster | None) -> Excepted:
    excepted: dict[tuple[str, str], list[str]] = {}
    if cluster is None:
        return excepted
    for group in cluster.groups:
        if (why := asked.left_out(cluster, group)) is not None:
            excepted.setdefault(why, []).append(written(group.name))
    return excepted


def _sentences(excepted: Excepted) -> tuple[str, ...]:
    return tuple(f"{some(names)} {agreeing(names, *why)}." for why, names in excepted.items())


def _held(
    asked: TeamQuestion, results: Sequence[Result], proof: str, excepted: Excepted, total: int
) -> Answer:
    """What was proved, with its conditions and the groups that it does not cover."""
    link, verdict = Link(proof, "What was proved"), asked.holds
    clauses, assumed = _proved(results, total), _assumed(results)
    text = f"{clauses[0]}{', under an assumption' if assumed else ''}."
    more = (*(f"{clause}." for clause in clauses[1:]), *assumed)
    if conditions := dict.fromkeys(result.condition for result in results if result.condition):
        text, verdict = (
            "That condition was not proved.",
            f"{verdict}, if {enumerated([*conditions])}",
        )
    if not excepted:
        outcome = Outcome.OPEN if conditions else Outcome.AS_EXPECTED
        return Answer(asked.question, verdict, outcome, text, link, more, tuple(results))
    first, *others = _sentences(excepted)
    left = {name for names in excepted.values() for name in names}
    held = {written(result.claim.about) for result in results} - left
    verdict = f"{verdict}, for {len(held)} of {total} groups"
    return Answer(
        asked.question, verdict, Outcome.OPEN, first, link, (*others, text, *more), tuple(results)
    )


def _proved(results: Sequence[Result], total: int) -> list[str]:
    """A sentence for each claim. It names the groups unless it was proved of all `total`."""
    by_text: dict[str, list[Result]] = {}
    for result in sorted(results, key=lambda result: result.claim.name == "acyclic"):
        name = in_any_reading(result.claim.name).partition("(")[0]
        by_text.setdefault(_PROVED.get(name) or escaped(result.sentence), []).append(result)
    return [
        capital(text)
        + (f" ({_about(same)})" if len({result.claim.about for result in same}) < total else "")
        for text, same in by_text.items()
    ]


def _assumed(results: Sequence[Result]) -> tuple[str, ...]:
    """The assumptions of the proofs. Leaves out claims about one reading of affinity rules: their
    assumption is not one of the others."""
    usual = [result for result in results if in_any_reading(result.claim.name) == result.claim.name]
    conditions = dict.fromkeys(result.claim.assuming for result in usual if result.claim.assuming)
    return tuple(f"This assumes that {condition}." for condition in conditions)


def _about(results: Sequence[Result]) -> str:
    """The groups that the results are about; the first few are named. Claims that are about no
    group are named themselves."""
    return some(
        list(dict.fromkeys(written(result.claim.about) or result.title for result in results))
    )
