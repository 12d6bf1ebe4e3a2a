"""Reads the times in a CIB or settings file that affect only how long a takeover waits."""

from collections.abc import Iterator
from dataclasses import replace

from quorate.checker.takeovers import takeover_seconds
from quorate.errors import InputError, Place
from quorate.families.kit.supplement import Table
from quorate.families.pacemaker.config import MEASURED_FENCING, Config
from quorate.families.pacemaker.readers.cib import Cib, Options, Setting
from quorate.families.pacemaker.value_types import TRUE, milliseconds
from quorate.text import written

_TRANSITION_DELAYS = ("transition-delay", "crmd-transition-delay")
TIMING_OPTIONS = ("concurrent-fencing",)


def of_operations(cib: Cib, attribute: str) -> Iterator[tuple[str, Setting]]:
    """Yield every value of the attribute with the name of its operation, or with "default"."""
    for owner in (e for e in cib.configuration.walk() if e.tag in {"op", "op_defaults"}):
        action = owner.get("name", "default")
        if attribute in owner.attributes:
            yield action, Setting(owner.get(attribute), owner)
        for block in cib.children(owner, "meta_attributes"):
            for pair in cib.children(block, "nvpair"):
                if pair.get("name") == attribute:
                    yield action, Setting(pair.get("value"), pair)


def operation_timeouts(cib: Cib) -> Iterator[tuple[str, int, Place]]:
    for action, setting in of_operations(cib, "timeout"):
        if timeout := milliseconds(setting.value):
            yield written(action), timeout, cib.place(setting.element)


def unbounded_delay(cib: Cib, options: Options) -> str:
    """Describe a delay that a takeover incurs an unknown number of times, if there is one (T4)."""
    delays = [(name, options.settings.get(name)) for name in _TRANSITION_DELAYS]
    delays += (
        ("start-delay", setting)
        for action, setting in of_operations(cib, "start-delay")
        if action not in {"monitor", "status"}
    )
    for name, setting in delays:
        if setting and (setting.doubt or milliseconds(setting.value) != 0):
            return f"{name} is set, and quorate does not know how often a takeover waits for it"
    if any(e.tag == "primitive" and e.get("type") == "Delay" for e in cib.configuration.walk()):
        return "quorate does not read how long a Delay resource waits"
    return ""


def fences_concurrently(options: Options) -> bool:
    """Whether concurrent-fencing is certainly on. Its default depends on the build (T3)."""
    setting = options.settings.get("concurrent-fencing")
    return bool(setting and not setting.doubt and setting.value.lower() in TRUE)


def with_measurements(config: Config, table: Table) -> Config:
    """Add the table [measured] of a settings file, or raise `InputError`."""
    if not replace(table, tolerated=()).only("fencing").values:
        return config
    place = table.place("fencing")
    time = round(1000 * takeover_seconds(table.values["fencing"], place))
    if not time:
        raise InputError("fencing cannot take 0 s; write the longest time that you measured", place)
    return replace(config, measured_fencing=time, places={**config.places, MEASURED_FENCING: place})
