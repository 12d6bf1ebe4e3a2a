"""The questions that a family answers in a review, in addition to the findings of `check`."""

from collections.abc import Callable
from dataclasses import dataclass

from quorate.checker.results import Mark, Outcome, Result


@dataclass(frozen=True)
class Link:
    """A place on the page, and the text of the link to it."""

    anchor: str
    text: str


@dataclass(frozen=True)
class Answer:
    """The answer to one question, as a `verdict` of a few words and one short `sentence`.

    The page folds the sentences in `more`. An answer `is_note` if it calls for no action although
    the news is not good.
    """

    question: str
    verdict: str
    outcome: Outcome
    sentence: str
    link: Link | None
    more: tuple[str, ...] = ()
    is_note: bool = False

    @property
    def mark(self) -> Mark:
        """The colour of the card. Only the findings of `check` are labelled and counted."""
        if self.outcome is Outcome.AS_EXPECTED:
            return Mark.PASS
        return Mark.NOTE if self.is_note else Mark.WARNING


Anchor = Callable[[Result], str | None]
"""Where the page shows the counterexample of a result; None if it does not."""
