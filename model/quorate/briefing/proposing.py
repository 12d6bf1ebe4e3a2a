"""Proposes changes for a review: what `quorate advise` finds in the time that a review has."""

from collections import Counter
from collections.abc import Sequence
from time import monotonic

from quorate.asking.advised import Advice
from quorate.asking.searching import Search, looked_after
from quorate.briefing.answers import CLAIMS
from quorate.drawing.grammar import capital, number_of
from quorate.importers import Imported
from quorate.inquiry.finding import Finding
from quorate.inquiry.run import Limits
from quorate.results import Outcome, ReportedFinding
from quorate.review import Answer, Link, Proposal, ProposedChange, beside
from quorate.telling.runs import listed
from quorate.telling.steps import heading, typed

FEW = 5
"""Up to this many nodes, and without groups, changes of two decisions are tried for everything that
fails. In larger clusters one decision is tried for everything, and two for each group alone."""

SECONDS = 45.0
"""The search may delay the page by at most this. The page then has the best change so far."""

FORGOTTEN = (
    "Nothing depends on that disk, so no claim speaks of what is on it: the dependency was "
    "probably forgotten."
)

CHANGES = Link("changes", "Before and after")
RUNS = Link("runs", "How it goes wrong")


def proposal(imported: Imported, found: Sequence[Finding], limits: Limits) -> Proposal | None:
    """The smallest changes after which everything holds that fails now, or as much of it as could
    be repaired in time. Also dependencies that were probably forgotten. None if there is
    neither."""
    few = len(imported.cluster.nodes) <= FEW and not imported.cluster.groups
    search = Search(looked_after(imported), limits, found, 2 if few else 1, monotonic() + SECONDS)
    advice = search.advice()
    forgotten = search.forgotten(advice)
    if not search.failing and forgotten is None:
        return None
    left = search.not_helped(advice)
    helpless = tuple(title for title in left if title not in search.not_finished)
    return Proposal(
        tuple(sorted(search.failing)),
        tuple(map(_proposed, advice)),
        helpless,
        tuple(title for title in left if title in search.not_finished),
        f"quorate advise {imported.arguments}",
        None if forgotten is None else _proposed(forgotten),
        search.tried(helpless) if helpless else "",
    )


def not_searched(imported: Imported, found: Sequence[Finding]) -> Proposal | None:
    """The failing claims, without a search for a change. None if nothing fails."""
    failing = sorted(f.question.claim.title for f in found if f.as_expected is False)
    command = f"quorate advise {imported.arguments}"
    return Proposal(tuple(failing), (), (), tuple(failing), command) if failing else None


def _proposed(advice: Advice) -> ProposedChange:
    return ProposedChange(
        capital(listed(advice.change.decisions)),
        tuple(map(listed, advice.others)),
        tuple(
            (title, before, after)
            for title, (before, after) in advice.verdicts.items()
            if before is not None and after is not None
        ),
        tuple(beside(advice.patch.splitlines())),
        advice.put_together,
        advice.still_refuted,
        advice.not_compared,
        heading(advice.steps),
        typed(advice.steps.make, advice.steps.shell),
        typed(advice.steps.undo, advice.steps.shell),
    )


def answer_of(proposed: Proposal | None, found: Sequence[ReportedFinding]) -> Answer:
    """The answer for the top of the page. `found` are the findings for all claims."""
    question = "What would you change?"
    if proposed is None:
        return _of_nothing(question, found)
    if not proposed.failing and proposed.forgotten is not None:
        otherwise = _of_nothing(question, found)
        more = (otherwise.sentence, *otherwise.more)
        decision = proposed.forgotten.decision
        return Answer(question, decision, Outcome.OPEN, FORGOTTEN, CHANGES, more)
    failing, left = len(proposed.failing), len(proposed.not_helped) + len(proposed.not_finished)
    early = f"The search ended early. To search to the end: {proposed.command}"
    if not proposed.changes:
        more = (proposed.tried,) if proposed.tried else ()
        if proposed.not_finished:
            verdict = "Nothing was found in time"
            return Answer(question, verdict, Outcome.NOT_AS_EXPECTED, early, CHANGES, more)
        fails = "the claim that fails" if failing == 1 else f"any of the {failing} claims that fail"
        sentence = f"None of the changes that were tried helps with {fails} and breaks no other."
        verdict = "No change was found"
        return Answer(question, verdict, Outcome.NOT_AS_EXPECTED, sentence, CHANGES, more)
    first = proposed.changes[0]
    if left:
        sentence = f"With this change, {failing - left} of the {failing} claims that fail now hold."
        if proposed.not_finished:
            sentence = f"{sentence} {early}"
            return Answer(question, first.decision, Outcome.NOT_AS_EXPECTED, sentence, CHANGES)
        rest = (f"For the {'other' if left == 1 else 'others'} no change was found.",)
        return Answer(question, first.decision, Outcome.NOT_AS_EXPECTED, sentence, CHANGES, rest)
    sentence = "With this change, every claim that fails now is proved to hold."
    return Answer(question, first.decision, Outcome.OPEN, sentence, CHANGES)


def _of_nothing(question: str, reports: Sequence[ReportedFinding]) -> Answer:
    """The answer if nothing fails that should hold."""
    found = Counter(one.outcome for one in reports)
    if undecided := found[Outcome.UNDECIDED]:
        reasons = Counter(one.reason for one in reports if one.outcome is Outcome.UNDECIDED)
        [(reason, _)] = reasons.most_common(1)
        known = f"No claim is known to fail, but {undecided} could not be decided."
        why = (f"{capital(reason)}.",) if reason else ()
        return Answer(question, "Not decided", Outcome.UNDECIDED, known, CLAIMS, why)
    sentence = "Every claim that should hold does."
    if news := found[Outcome.OPEN]:
        those = f"{number_of(news, 'other')} that nobody promised {'is' if news == 1 else 'are'}"
        accept = (f"{capital(those)} refuted: decide whether you accept this.",)
        return Answer(question, "Nothing has to change", Outcome.OPEN, sentence, RUNS, accept)
    return Answer(question, "Nothing", Outcome.AS_EXPECTED, sentence, None)
