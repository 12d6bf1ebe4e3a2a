"""Prints the changes after which every claim holds."""

import json
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, assert_never

import click

from quorate.asking.advised import Advice
from quorate.asking.searching import Search, looked_after
from quorate.drawing.grammar import capital, number_of
from quorate.drawing.names import escaped
from quorate.importers import read_cluster
from quorate.importers.commands import ByHand, Command, Step
from quorate.inquiry.run import Limits
from quorate.telling.noted import warnings
from quorate.telling.report import ALL_AS_EXPECTED, NOT_AS_EXPECTED, UNDECIDED
from quorate.telling.runs import listed
from quorate.telling.steps import heading, typed
from quorate.telling.verdicts import not_compared
from quorate.telling.wrapping import flowing


def advise_about(file: Path, beside: Path | None, limits: Limits, *, as_json: bool) -> int:
    """The exit code: 1 if something fails and nothing repairs all of it; 3 if another promise was
    not decided; else 0. Raises `InputError` if the input cannot be used."""
    search = Search(looked_after(read_cluster(file, beside)), limits)
    advice = search.advice()
    forgotten = search.forgotten(advice)
    if as_json:
        click.echo(json.dumps(_data(search, advice, forgotten), indent=2, ensure_ascii=False))
    else:
        if warned := [*warnings(search.imported)]:
            click.echo("\n".join([*warned, ""]))
        for line in _lines(search, advice, forgotten):
            click.echo(line if isinstance(line, _Typed) else flowing(line))
    if search.not_helped(advice):
        return NOT_AS_EXPECTED
    return ALL_AS_EXPECTED if search.is_decided else UNDECIDED


class _Typed(str):
    """A line that is copied into a file or a shell, and so is never wrapped: the rest of a remark
    would be a command."""

    __slots__ = ()


def _lines(search: Search, advice: Sequence[Advice], forgotten: Advice | None) -> Iterator[str]:
    name = escaped(search.imported.cluster.name)
    for reason, titles in search.undecided.items():
        named, why = listed(titles), capital(escaped(reason))
        # A change for what fails may settle these as well.
        so = "these claims are" if search.failing else "no change was looked for, because this is"
        yield f"{name}: {so} not decided: {named}. {why}."
    if not search.failing:
        decided = " that was decided" if search.undecided else ""
        so = "" if forgotten is not None else ", so there is nothing to change"
        yield f"{name}: no claim{decided} fails{so}."
        yield from _forgotten_lines(forgotten)
        return
    failing = listed(sorted(search.failing))
    if not advice:
        tried = search.tried(search.failing)
        nothing = "No change was found that helps and makes no other claim fail."
        yield f"{name}: these claims fail: {failing}. {nothing} {tried}"
        yield from _forgotten_lines(forgotten)
        return
    first, left = advice[0], search.not_helped(advice)
    size = number_of(len(first.change.decisions), "decision")
    if first.put_together:
        # What helps with most of each matter was looked for alone: all of it may take less.
        yield f"{name}: these claims fail: {failing}."
        if left:
            yield f"For {listed(left)}, no change was found that helps. {search.tried(left)}"
        yield f"After {size}, everything {'else ' if left else ''}that is promised holds:"
    else:
        yield (
            f"{name}: these claims fail: {failing}. The smallest change after which everything "
            f"that is promised holds is {size}:"
        )
    for number, one in enumerate(advice, 1):
        yield ""
        yield f"{number}. {capital(listed(one.change.decisions))}."
        if one.others:
            others = "; ".join(map(listed, one.others))
            yield f"   The same works with other nodes: {others}."
        yield from _verdict_lines(one.verdicts)
        if one.not_compared:
            yield f"   {not_compared(one.not_compared)}"
        if one.still_refuted:
            yield (
                f"   still refuted after this change, but not promised: {listed(one.still_refuted)}"
            )
        yield from _change_lines(one)
    yield from _forgotten_lines(forgotten)


def _change_lines(one: Advice) -> Iterator[str]:
    """How it is made: in the cluster file, and on the cluster itself."""
    yield from (_Typed(f"   {line}") for line in one.patch.splitlines())
    shell = one.steps.shell
    yield f"   {heading(one.steps)}:"
    yield from (_Typed(f"      {line}") for line in typed(one.steps.make, shell))
    yield "   To undo it:"
    yield from (_Typed(f"      {line}") for line in typed(one.steps.undo, shell))


def _forgotten_lines(forgotten: Advice | None) -> Iterator[str]:
    """Dependencies that no claim needs."""
    if forgotten is None:
        return
    yield ""
    yield (
        "Probably forgotten: nothing depends on these disks, so no claim covers the data on them:"
    )
    decisions = capital(listed(forgotten.change.decisions))
    yield f"   {decisions}. It was proved that everything that holds now also holds then."
    yield from _verdict_lines(forgotten.verdicts)
    yield from _change_lines(forgotten)


def _verdict_lines(verdicts: Mapping[str, tuple[str | None, str | None]]) -> Iterator[str]:
    """The verdicts that change. Claims that are asked only about one of the two clusters are
    counted."""
    asked_more = [title for title, (before, _) in verdicts.items() if before is None]
    asked_no_more = [title for title, (_, after) in verdicts.items() if after is None]
    for title, (before, after) in verdicts.items():
        if before is not None and after is not None:
            yield f"   {escaped(title)}: {before} -> {after}"
    if asked_more:
        yield f"   {number_of(len(asked_more), 'more claim')} checked, all as expected"
    if asked_no_more:
        titles = listed(asked_no_more)
        yield f"   no longer checked: {titles}"


def _data(search: Search, advice: Sequence[Advice], forgotten: Advice | None) -> Mapping[str, Any]:
    return {
        "cluster": search.imported.cluster.name,
        "failing": sorted(search.failing),
        "undecided": [title for titles in search.undecided.values() for title in titles],
        "advice": [*map(_change, advice)],
        "forgotten": None if forgotten is None else _change(forgotten),
    }


def _change(one: Advice) -> Mapping[str, Any]:
    return {
        "decisions": list(one.change.decisions),
        "repaired": sorted(one.repaired),
        "still_refuted": list(one.still_refuted),
        "same_with_other_nodes": [list(decisions) for decisions in one.others],
        "verdicts": {
            title: {"before": before, "after": after}
            for title, (before, after) in one.verdicts.items()
        },
        "not_compared": list(one.not_compared),
        "patch": one.patch,
        "shell": one.steps.shell.value,
        "make": [*map(_step, one.steps.make)],
        "undo": [*map(_step, one.steps.undo)],
    }


def _step(step: Step) -> Mapping[str, str]:
    match step:
        case Command(text):
            return {"command": text}
        case ByHand(text):
            return {"by_hand": text}
        case _:
            assert_never(step)
