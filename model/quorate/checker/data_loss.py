"""What a fault does to a service's data."""

import enum
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from quorate.text import LISTED, abridged, enumerated, escaped, written


class DataLoss(enum.Enum):
    """The four answers, from the best to the worst. The values are used in JSON.

    An unknown answer may turn out to be any other, so only the loss of every copy is worse.
    """

    NONE = "none"
    RECENT_WRITES = "recent-writes"
    UNKNOWN = "unknown"
    ALL = "all"

    @property
    def rank(self) -> int:
        return [*DataLoss].index(self)

    @property
    def text(self) -> str:
        return _TEXTS[self]


_TEXTS = {
    DataLoss.NONE: "no data is lost",
    DataLoss.RECENT_WRITES: "recent writes may be lost",
    DataLoss.UNKNOWN: "unknown",
    DataLoss.ALL: "no copy survives",
}


@dataclass(frozen=True)
class DataAnswer:
    """What is lost if the failed parts never come back. `why` is a clause to follow "because"."""

    loss: DataLoss = DataLoss.NONE
    why: str = ""

    @classmethod
    def worst(cls, answers: Iterable[DataAnswer]) -> DataAnswer:
        return max(answers, key=lambda answer: answer.loss.rank, default=cls())

    @property
    def text(self) -> str:
        return f"{self.loss.text}, because {self.why}" if self.why else self.loss.text

    def to_json(self) -> dict[str, Any]:
        return {"loss": self.loss.value, "why": self.why or None}


def in_the_end(after_steps: Sequence[Mapping[str, DataAnswer]]) -> dict[str, DataAnswer]:
    """Return the answers after the last step. Writes that an earlier failover lost stay lost."""
    answers = dict(after_steps[-1])
    for earlier in after_steps[:-1]:
        for name, answer in earlier.items():
            if answer.loss is DataLoss.RECENT_WRITES:
                answers[name] = DataAnswer.worst([answers.get(name, answer), answer])
    return answers


def in_words(answers: Mapping[str, DataAnswer]) -> Iterator[tuple[str, str]]:
    """Yield the services that lose the same, or "" for all, with their answer, worst first."""
    for loss in reversed(DataLoss):
        if alike := {name: answer for name, answer in answers.items() if answer.loss is loss}:
            first, *others = dict.fromkeys(alike.values())
            services = enumerated(abridged([*map(written, alike)], LISTED))
            text = f"{loss.text}; for example, {first.why}" if others else first.text
            yield "" if len(alike) == len(answers) else services, escaped(text)
