"""A run of a model beside what the real programs did."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Protocol, runtime_checkable

from quorate.checker.trace_lines import Replayed
from quorate.errors import ALL_AS_EXPECTED, NOT_AS_EXPECTED
from quorate.text import escaped


@dataclass(frozen=True)
class Comparison:
    """What the model and the programs say of some `nodes`, as phrases and as JSON values."""

    nodes: tuple[str, ...]
    label: str
    model: str
    real: str
    model_values: Mapping[str, Any]
    real_values: Mapping[str, Any] | None


@dataclass(frozen=True)
class PlayedStep:
    """A step without `comparisons` happens together with the next one."""

    text: str
    comparisons: tuple[Comparison, ...] = ()


@dataclass(frozen=True)
class Reproduction:
    """`steps` begin with the start, and end with the first at which the programs went another way,
    unless the run `is_reproduced`. `conclusion` has sentences."""

    title: str
    steps: tuple[PlayedStep, ...]
    is_reproduced: bool
    conclusion: tuple[str, ...]

    @property
    def exit_code(self) -> int:
        return ALL_AS_EXPECTED if self.is_reproduced else NOT_AS_EXPECTED

    def lines(self) -> Iterator[str]:
        yield from (escaped(self.title), "")
        for number, step in enumerate(self.steps):
            yield escaped(f"{number}. {step.text}" if number else f"Start: {step.text}")
            for row in step.comparisons:
                yield escaped(f"   {row.label}")
                yield escaped(f"      model: {row.model}")
                mark = "" if row.real == row.model else "  <- differs"
                yield escaped(f"      real:  {row.real}{mark}")
        yield ""
        verdict = "REPRODUCED" if self.is_reproduced else "NOT REPRODUCED"
        yield escaped(f"{verdict}: {' '.join(self.conclusion)}")

    def to_json(self) -> dict[str, Any]:
        return {
            "title": self.title,
            "reproduced": self.is_reproduced,
            "steps": [
                {
                    "number": number,
                    "text": step.text,
                    "nodes": {
                        node: {"model": row.model_values, "real": row.real_values}
                        for row in step.comparisons
                        for node in row.nodes
                    },
                }
                for number, step in enumerate(self.steps)
            ],
            "conclusion": [*self.conclusion],
        }


@runtime_checkable
class Reproducer(Protocol):
    """A family that answers `quorate reproduce`."""

    def reproduce(self, run: Replayed, progress: Callable[[str], None]) -> Reproduction:
        """Raises `QuorateError` if the programs cannot run here. The run is untrusted input."""
