"""Plays a trace line on the real programs."""

import os
from collections.abc import Callable

from quorate.analysis.check import AnyPath
from quorate.analysis.show import line_of
from quorate.checker.family import family_of
from quorate.checker.trace_lines import Families, Replayed
from quorate.errors import InputError
from quorate.report.text.reproduction import Reproducer, Reproduction
from quorate.system.traces import from_line

_ONLY_QUORUM = (
    "only a run about corosync's quorum can be played on real programs; use quorate show for this"
    " one"
)


def reproduce(trace: AnyPath, *, progress: Callable[[str], None] = lambda _: None) -> Reproduction:
    """`trace` is a trace line, a file that contains one, or `-` for the standard input. Raises
    `QuorateError` if the line cannot be used, or the programs cannot run on this machine."""
    line = line_of(os.fspath(trace))
    if isinstance(data := from_line(line), dict) and "own" in data:
        raise InputError(_ONLY_QUORUM)
    run = Replayed(line, Families())
    family = family_of(run.scenario)
    if not isinstance(family, Reproducer):
        raise InputError(_ONLY_QUORUM)
    if run.objection:
        raise InputError("today's rules do not allow this run; check the cluster again for a new one")
    return family.reproduce(run, progress)
