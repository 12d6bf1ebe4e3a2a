"""Lets timers expire around `what-if` steps, which do not say how much time passes."""

from collections.abc import Callable, Collection, Mapping
from dataclasses import replace

from quorate.families.kit.spec import ClusterSpec
from quorate.report.text.what_if import WhatIf

PAUSE = "the time between the steps"


class Delays(ClusterSpec):
    """A mixin for `what-if`, which tries each step with every subset of the possible delays."""

    def possible_delays(self) -> list[str]:
        """Name the durations that can change the effect of the next step."""
        raise NotImplementedError

    def apply_step(self, change: Callable[[ClusterSpec], None], delays: Collection[str]) -> None:
        """Make a step's `change`, given the durations that outlast their timers."""
        raise NotImplementedError


def reworded(answer: WhatIf, phrases: Mapping[str, str]) -> WhatIf:
    """Replace the phrases in the proofs' assumptions that do not apply to the given steps."""
    if any(step.text.casefold().startswith("switchover") for step in answer.steps):
        phrases = {**phrases, "no operator intervenes": "no operator does anything else"}
    assumptions = answer.assumptions
    for old, new in phrases.items():
        assumptions = [text.replace(old, new) for text in assumptions]
    return replace(answer, assumptions=assumptions)
