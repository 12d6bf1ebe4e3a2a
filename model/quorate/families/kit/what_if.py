"""What the answers of `quorate what-if` share."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import Any, TypeAlias

from quorate.checker.family import Loaded
from quorate.checker.notes import NoteKind
from quorate.errors import InputError
from quorate.families.kit.cluster import Cluster
from quorate.families.kit.steps import steps_until_now
from quorate.report.text.what_if import WhatIf
from quorate.text import enumerated, written

Answer: TypeAlias = Callable[[Sequence[str]], WhatIf]


def starting(
    loaded: Loaded[Any], cluster: Cluster, texts: Sequence[str], answer: Answer, *, now: bool
) -> WhatIf:
    """`answer` follows steps from a healthy cluster. With `now`, it gets those first that lead to
    what the status shows. Without, the result says where the status differs."""
    if now and cluster.now is None:
        reason = (
            f"no status says which nodes are down; add {cluster.status_name}, or leave out --now"
        )
        raise InputError(reason, loaded.source)
    first = steps_until_now(cluster)
    if not now:
        result = answer(texts)
        if not first or result.reason:
            return result
        shown = "; ".join(note.text for note in loaded.notes if note.kind is NoteKind.NOW)
        line = f"Now: {shown}. The steps start with all nodes up; --now starts from the status."
        return replace(result, course=[line, *result.course])
    if cluster.now and cluster.now.doubt:
        return WhatIf(loaded, texts, reason=cluster.now.doubt)
    result = answer([*first, *texts])
    if not first:
        return result
    result = replace(result, steps=result.steps[len(first) :])
    if result.reason:
        return result
    steps = enumerated([f'"{written(step)}"' for step in first])
    assumed = f"what the status lacks is down, and not just cut off, as after {steps}"
    return replace(result, assumptions=[assumed, *result.assumptions])


def course_of(titles: Sequence[str], effects: Sequence[str]) -> list[str]:
    """A line for the start, and for each of the user's steps."""
    labels = ["Start:", *(f"{number}." for number in range(1, len(titles)))]
    return [" ".join(parts) for parts in zip(labels, titles, effects, strict=True)]
