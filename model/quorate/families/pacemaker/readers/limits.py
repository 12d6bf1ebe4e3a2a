"""Finds the times that the model ignores, but that are extreme enough to stop a failover (T9)."""

from collections.abc import Iterator
from math import inf

from quorate.checker.notes import Note, NoteKind
from quorate.families.pacemaker.fencing.settings import QUERY_TIMEOUTS, parameter_name
from quorate.families.pacemaker.readers.cib import Cib, Options, Setting
from quorate.families.pacemaker.readers.timers import of_operations
from quorate.families.pacemaker.value_types import milliseconds

_DELAY = (0, 300)
_OPTIONS: dict[str, tuple[float, float]] = {
    "cluster-delay": (2, inf),
    "election-timeout": (5, inf),
    "join-integration-timeout": (5, inf),
    "join-finalization-timeout": (5, inf),
    "node-pending-timeout": (30, inf),
    "shutdown-escalation": (30, inf),
    "dc-deadtime": (0, 600),
    "transition-delay": _DELAY,
    "crmd-transition-delay": _DELAY,
    "crmd-integration-timeout": (5, inf),
    "crmd-finalization-timeout": (5, inf),
    "default-action-timeout": (3, inf),
}
"""The shortest and longest time in seconds that is taken to do no harm."""


def extreme_times(cib: Cib, options: Options) -> Iterator[Note]:
    for name, setting, (shortest, longest) in _times(cib, options):
        # Zero selects a default or switches a timer off, and an earlier export hides the value.
        seconds = (milliseconds(setting.value.strip()) or 0) / 1000
        if 0 < seconds < shortest:
            effect = f"a step of a failover can time out; raise it to at least {shortest} s"
        elif seconds > longest:
            effect = "a failover can wait that long; lower it"
        else:
            continue
        text, place = f"{name} is {seconds:g} s, so {effect}", cib.place(setting.element)
        yield Note(NoteKind.WARNING, place, text, id="extreme-time", subjects=(name,))


def _times(cib: Cib, options: Options) -> Iterator[tuple[str, Setting, tuple[float, float]]]:
    yield from (
        (name, s, _OPTIONS[name]) for name, s in options.settings.items() if name in _OPTIONS
    )
    for attribute, limits in (("timeout", (3, inf)), ("start-delay", _DELAY)):
        for action, setting in of_operations(cib, attribute):
            if action in {"start", "stop", "promote", "demote", "default"}:
                yield f"the {action} {attribute}", setting, limits
            elif (action, attribute) == ("monitor", "start-delay"):
                yield "the monitor start-delay", setting, (0, 900)
    for device in (one for one in cib.configuration.walk() if one.get("class") == "stonith"):
        for pair in device.all("instance_attributes", "nvpair"):
            if (name := parameter_name(pair.get("name"))) in QUERY_TIMEOUTS:
                yield name, Setting(pair.get("value"), pair), (3, inf)
            elif name == "stonith_status_sleep":
                yield name, Setting(pair.get("value"), pair), (0, 59)
