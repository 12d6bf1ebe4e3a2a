"""Traces: runs as values, as JSON, in the Informal Trace Format, and as one line of text."""

import base64
import binascii
import contextlib
import json
import re
import zlib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from quorate.errors import EvidenceError
from quorate.system.systems import State, System
from quorate.system.variables import Bits, Boolean, Enumeration, Single, Value, Variable


@dataclass(frozen=True)
class Step:
    """One action with the inputs it was taken with, and the state after it."""

    action: str
    inputs: Mapping[str, Value]
    state: State


@dataclass(frozen=True)
class Trace:
    """An initial state and the steps from it.

    For a run that continues for ever, `loop_start` is the number of the state that equals the last
    one (0 is the initial state); None for a finite run.
    """

    initial: State
    steps: tuple[Step, ...] = ()
    loop_start: int | None = None

    def __len__(self) -> int:
        """The number of steps."""
        return len(self.steps)

    def renamed(self, names: Mapping[str, str]) -> Trace:
        """Return the trace with new names for some variables, inputs and actions."""

        def own(values: State) -> State:
            return {names.get(name, name): value for name, value in values.items()}

        steps = (
            Step(names.get(step.action, step.action), own(step.inputs), own(step.state))
            for step in self.steps
        )
        return Trace(own(self.initial), tuple(steps), self.loop_start)

    @property
    def states(self) -> Iterator[State]:
        yield self.initial
        for step in self.steps:
            yield step.state

    @property
    def final(self) -> State:
        return self.steps[-1].state if self.steps else self.initial

    def to_json(self) -> dict[str, Any]:
        return {
            "initial": dict(self.initial),
            "steps": [
                {"action": step.action, "inputs": dict(step.inputs), "state": dict(step.state)}
                for step in self.steps
            ],
            "loop_start": self.loop_start,
        }

    @classmethod
    def from_json(cls, data: Any) -> Trace:
        """Read a trace from the output of `to_json`. Raises `EvidenceError` for invalid data."""
        try:
            steps = tuple(
                Step(str(step["action"]), _values(step["inputs"]), _values(step["state"]))
                for step in data["steps"]
            )
            loop_start = data.get("loop_start")
            if loop_start is not None and not (
                type(loop_start) is int and 0 <= loop_start <= len(steps)
            ):
                raise EvidenceError("the trace's loop starts outside the trace")
            return cls(_values(data["initial"]), steps, loop_start)
        except (KeyError, TypeError, ValueError, AttributeError, OverflowError) as error:
            raise EvidenceError(f"this is not a trace: {error!r}") from error


def _values(data: Any) -> dict[str, Value]:
    values: dict[str, Value] = {}
    for name, value in data.items():
        if not isinstance(value, int):
            raise EvidenceError(f"the value of {name!r} in the trace is {value!r}, not a number")
        values[str(name)] = value
    return values


def to_itf(system: System, trace: Trace) -> dict[str, Any]:
    """The trace as ITF JSON: sets as sets of names, and each state with the action that led to
    it."""
    states = [_state(system, trace.initial, 0, "init")]
    for number, step in enumerate(trace.steps, 1):
        states.append(_state(system, step.state, number, step.action))
    data: dict[str, Any] = {
        "#meta": {"format": "ITF", "description": f"a run of {system.name}"},
        "vars": ["action", *(variable.name for variable in system.variables)],
        "states": states,
    }
    if trace.loop_start is not None:
        data["loop"] = trace.loop_start
    return data


def _state(system: System, state: State, number: int, action: str) -> Mapping[str, Any]:
    values = {variable.name: _value(variable, state) for variable in system.variables}
    return {"#meta": {"index": number}, "action": action, **values}


def _value(variable: Variable, state: State) -> Any:
    value = state[variable.name]
    match variable.sort:
        case Boolean():
            return bool(value)
        case Enumeration(names):
            return names[value]
        case Bits(names) | Single(names):
            return {"#set": [name for bit, name in enumerate(names) if value >> bit & 1]}
    return {"#bigint": str(value)}


LINE_PREFIX = "quorate1:"

MOST_MEGABYTES = 4
"""The size limit for a trace line's data. Parsed JSON takes 30 times as much memory."""

_MOST_BYTES = MOST_MEGABYTES * 1024 * 1024


def to_line(data: Any) -> str:
    """Any JSON value as one line of printable ASCII without spaces."""
    packed = zlib.compress(json.dumps(data, separators=(",", ":"), sort_keys=True).encode(), 9)
    return LINE_PREFIX + base64.urlsafe_b64encode(packed).decode().rstrip("=")


_OTHER = re.compile(r"[^A-Za-z0-9_-]")


def line_in(text: str) -> str | None:
    """The first trace line in a text, without what a mail may have added, such as line breaks and
    quotation marks; None if there is none. The line itself says where it ends. If it is damaged,
    the result is as long as possible."""
    _, prefix, rest = text.partition(LINE_PREFIX)
    if not prefix:
        return None
    body = _OTHER.sub("", rest[: 2 * _MOST_BYTES])
    packed = base64.urlsafe_b64decode(body + "A" * (-len(body) % 4))
    unpacker = zlib.decompressobj()
    with contextlib.suppress(zlib.error):
        unpacker.decompress(packed, _MOST_BYTES)
    read = len(packed) - len(unpacker.unused_data) if unpacker.eof else len(packed)
    return prefix + body[: -(-read * 4 // 3)]


def from_line(line: str) -> Any:
    """The inverse of `to_line`. Raises `EvidenceError` for anything else."""
    text = line.strip()
    if not text.startswith(LINE_PREFIX):
        raise EvidenceError(f"a trace line starts with {LINE_PREFIX!r}")
    body = text.removeprefix(LINE_PREFIX)
    try:
        packed = base64.urlsafe_b64decode(_OTHER.sub("", body))
        unpacker = zlib.decompressobj()
        raw = unpacker.decompress(packed, _MOST_BYTES)
        if not unpacker.eof and len(raw) == _MOST_BYTES:
            raise EvidenceError(
                f"the trace line is far too large: quorate accepts {MOST_MEGABYTES} MB of data; "
                "use a line that quorate printed"
            )
        if not unpacker.eof:
            raise EvidenceError("the trace line is truncated; copy the whole line")
        return json.loads(raw)
    except (binascii.Error, zlib.error, ValueError, RecursionError) as error:
        raise EvidenceError("the trace line is damaged; copy the whole line") from error
