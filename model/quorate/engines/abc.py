"""The command `pdr` of ABC, an implementation of IC3 in C, if it is on the PATH."""

import math
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterator, Sequence
from pathlib import Path

from quorate.engines.aig import Signal
from quorate.engines.circuit import Circuit, aiger
from quorate.engines.contract import Remaining
from quorate.errors import UnsupportedTermError
from quorate.system import Always, Lemma, Proved, Refuted, System, Trace, Unknown, Verdict

ENGINE = "abc"

_SCRIPT = "read_aiger model.aig; dc2; pdr -d -I invariant.pla -T {seconds}; write_cex -n run.txt"


def program() -> str | None:
    return shutil.which("berkeley-abc") or shutil.which("abc")


def search(
    system: System,
    claim: Always,
    depth_bound: int,  # noqa: ARG001 - runs of all lengths are searched
    remaining_seconds: Remaining,
    known: Sequence[Lemma] = (),
) -> Verdict:
    """Searches for a counterexample or a proof with ABC. See `Searcher`."""
    executable = program()
    if executable is None:
        return Unknown("ABC is not on the PATH", ENGINE)
    try:
        circuit = Circuit(system)
        assumed = circuit.conjunction(lemma.formula for lemma in known)
        model = aiger(circuit, circuit.signal(claim.formula) ^ 1, assumed, named=False)
    except UnsupportedTermError as error:
        return Unknown(str(error), ENGINE)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "model.aig").write_bytes(model)
        script = _SCRIPT.format(seconds=math.ceil(max(1, remaining_seconds())))
        output = subprocess.run(
            [executable, "-s", "-c", script],
            cwd=folder,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            check=False,
        ).stdout
        if b"Property proved" in output:
            cubes = _cubes(circuit, (folder / "invariant.pla").read_text("ascii"))
            return Proved(circuit.lemmas(cubes, claim.formula, known, ENGINE), ENGINE)
        if b"was asserted" in output:
            trace = _trace(circuit, (folder / "run.txt").read_text("ascii"))
            return Refuted(trace, ENGINE, shortest=False)
    return Unknown("ABC found no answer", ENGINE)


def _cubes(circuit: Circuit, table: str) -> Iterator[list[Signal]]:
    """The cubes that the invariant excludes. The table has a column for some of the latches of the
    AIGER file, and a row for each cube."""
    latches, fixed = list(circuit.next), circuit.fixed
    header = "".join(re.findall(r"^\.ilb(.*)", table, re.MULTILINE))
    columns = [int(number) for number in re.findall(r"\d+", header)]
    for row in re.findall(r"^([01-]+) 1\s*$", table, re.MULTILINE):
        values = {n: value == "1" for n, value in zip(columns, row, strict=True) if value != "-"}
        has_started = values.pop(len(latches), True)
        if has_started:
            yield [latches[n] ^ (value == (latches[n] in fixed)) for n, value in values.items()]


def _trace(circuit: Circuit, text: str) -> Trace:
    """ABC writes a line such as `pi3@2=1` for each input in each step, and one more step in which
    the output is true."""
    fixed, latches = circuit.fixed, list(circuit.next)
    signals = [*circuit.inputs, *latches]
    steps: dict[int, set[Signal]] = {}
    for number, step, value in re.findall(r"pi(\d+)@(\d+)=([01])", text):
        steps.setdefault(int(step), set()).update([signals[int(number)]] * int(value))
    inputs = [steps[step] for step in sorted(steps)][:-1]
    if len(fixed) == len(latches):
        return circuit.trace(fixed, inputs)
    for number, step_inputs in enumerate(inputs):
        loaded = {latch: int(latch in step_inputs) for latch in latches}
        if circuit.aig.simulate([circuit.initial], loaded)[0] & 1:
            return circuit.trace(step_inputs, inputs[number + 1 :])
    raise ValueError("ABC's counterexample has no initial state")
