"""Findings in sentences: the run that was found, how to replay it, and why something is unknown."""

from collections.abc import Iterable, Iterator, Sequence

from quorate.drawing.grammar import number_of
from quorate.drawing.names import enumerated, escaped
from quorate.inquiry.claim import Claim
from quorate.inquiry.finding import Finding, NeverHappens
from quorate.telling.attempts import Failed, attempted
from quorate.telling.verdicts import verdict_text, why
from quorate.telling.wrapping import flowing

NAMED = 3
"""If more questions than this have the same reason, only this many are named."""


def story_lines(finding: Finding) -> Iterator[str]:
    """The run that refutes a claim, if there is one. If it cannot be explained, the lines say why;
    the verdict stands."""
    if finding.counterexample is None:
        return
    yield ""
    text = attempted(lambda: _text(finding))
    if isinstance(text, Failed):
        yield flowing(f"{escaped(finding.question.title)}: {verdict_text(finding)}")
        yield flowing(f"This run cannot be explained: {text.why}")
        # Accounts end with an empty line too.
        yield ""
    else:
        yield flowing(text)


def replay_lines(finding: Finding) -> Iterator[str]:
    """How to replay the run that refutes a claim, if there is one."""
    if finding.counterexample is None:
        return
    from quorate.inquiry.line import trace_line  # noqa: PLC0415
    from quorate.telling.archive import Families  # noqa: PLC0415 - only runs need it

    line = attempted(lambda: trace_line(finding, Families()))
    if isinstance(line, Failed):
        yield flowing(f"The run cannot be written as a line: {line.why}")
    else:
        # Quoted, so that it can be pasted even if a mail has wrapped it.
        yield f'Replay: quorate show "{line}"'


def shown_by(finding: Finding, others: Sequence[Finding]) -> list[Finding]:
    """The findings in `others` whose runs also refute the claim of this one."""
    claim = finding.question.claim
    return [
        other
        for other in others
        if finding.counterexample is not None
        and other.counterexample is not None
        and _says_part_of(other.question.claim, claim)
    ]


def _says_part_of(one: Claim, claim: Claim) -> bool:
    """Whatever refutes `one` also refutes `claim`."""
    part = one.name in claim.shown_by and one.about == claim.about
    mirrored = bool(claim.mirrors) and (one.name, one.about) == (claim.name, claim.mirrors)
    return (part or mirrored) and one.circumstances == claim.circumstances


def also_lines(finding: Finding, others: Sequence[Finding]) -> Iterator[str]:
    """Which other claims this run refutes as well."""
    refuted = [other for other in others if finding in shown_by(other, [finding])]
    if refuted:
        titles = listed(other.question.title for other in refuted)
        yield flowing(f"This run also refutes {titles}.")


def _text(finding: Finding) -> str:
    from quorate.explaining.because import account_of  # noqa: PLC0415 - only runs need it

    account = account_of(finding)
    if account is None:
        raise ValueError("there is no run to tell")
    return str(account.text())


def reason_lines(findings: Sequence[Finding]) -> Iterator[str]:
    """Why questions were not decided, or never arise. Those with the same reason share a line."""
    alike: dict[tuple[str, str], list[str]] = {}
    for finding in findings:
        if finding.as_expected is None or isinstance(finding.answer, NeverHappens):
            question = finding.question
            same = escaped(question.claim.subject.name), escaped(why(finding) or "")
            alike.setdefault(same, []).append(escaped(question.title))
    for (subject, reason), titles in alike.items():
        named = titles[:NAMED] if len(titles) > NAMED + 1 else titles
        others = len(titles) - len(named)
        listed = enumerated([*named, *([number_of(others, "other")] if others else [])])
        yield flowing(f"{subject}, {listed}: {reason}")


def listed(names: Iterable[str]) -> str:
    """ "A, B and C", each on one line."""
    return enumerated([escaped(name) for name in names])
