"""Reproduces a counterexample on the real cluster software."""

import os
from collections.abc import Callable

from quorate.analysis.show import line_of
from quorate.checker.installed import families
from quorate.checker.trace_lines import Families, Replayed
from quorate.errors import InputError
from quorate.inputs.paths import AnyPath
from quorate.report.text.reproduction import Reproducer, Reproduction
from quorate.system.traces import from_line


def reproduce(trace: AnyPath, *, progress: Callable[[str], None] = lambda _: None) -> Reproduction:
    """Reproduce a counterexample on the real cluster software.

    `trace` is a trace line, a file that contains one, or `-` for standard input. Raises
    `QuorateError` if the trace cannot be used or the software cannot run on this machine.
    """
    line = line_of(os.fspath(trace))
    data = from_line(line)
    name = data.get("family") if isinstance(data, dict) and "own" not in data else None
    if not isinstance(family := families().get(str(name)), Reproducer):
        raise InputError(
            "only corosync quorum, Pacemaker fencing and database traces can be reproduced on "
            "real programs; use quorate show for this trace"
        )
    run = Replayed(line, Families())
    if run.why_outdated:
        raise InputError("the current model does not allow this trace; check the cluster again")
    return family.reproduce(run, progress)
