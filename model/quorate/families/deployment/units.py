"""Judges what systemctl shows about the services of a database cluster."""

import re

from quorate.errors import Place
from quorate.families.deployment.reading import SURVIVAL, Reading
from quorate.families.kit.health.forms import SHOWS_SERVICES, UNIT_STATES
from quorate.families.kit.health.recognition import plain_lines
from quorate.families.kit.health.symptoms import service_states

_DAEMON = "etcd|patroni|redis|valkey|sentinel|consul|zookeeper|kubelet|docker|k[03]s|rke2|^$"
"""Any other unit may be inactive, as that of PostgreSQL is if Patroni starts the server."""
_LOGGED = re.compile(r"\S.{0,40}? \d\d:\d\d:\d\d \S++ (?!systemd\[1\]: Start)\S+\[\d++\]:")
_SYNCED = r"\w++ <-> REPLICA sync: (?:Finished with success|Partial Resynchronization accepted)"
"""A pager may cut off the rest of this long line."""
_HEALTHY_TEXT = (
    r"Ready(?: to accept connections)?|[Rr]unning"
    rf"|{_SYNCED}(?:\. Ready to accept connections(?: in read-write mode)?)?\.?"
)
_NEVER_SYNCED = re.compile(r'Status: ".*Waiting for \w++ <-> REPLICA sync')  # Sentinel's rule R12
_KNOWN_LINE = re.compile(
    r"(?:Loaded|Drop-In|Active|Invocation|TriggeredBy|Docs|Process|Main PID|IP|IO|Tasks"
    r"|Memory|CPU|CGroup|Hint|Notice): |(?:[^\s#] )?\S+\.(?:service|target)\b|Unit \S++ could not"
    rf'|Status: "(?:{_HEALTHY_TEXT})"$|Status: "{_SYNCED}.*[>…]$'
    rf"|(?:{UNIT_STATES})$"
    r"|[├└│|`]|https?://\S++$|man:|lines \d|Warning: (?:[Jj]ournal|some journal)"
    r"|# (?:sudo )?systemctl status [^;&]++$|\S.{0,40}? \d\d:\d\d:\d\d \S++ \S+\[\d++\]:"
)


def check_units(reading: Reading) -> None:
    """Report each unit that is not healthy."""
    for text in reading.take("unit status"):
        is_chained = re.search("[;&]", text.command.replace("2>&1", ""))
        if text.command and (is_chained or not re.fullmatch(SHOWS_SERVICES, text.command)):
            reading.put_back(text)
            continue
        lines = plain_lines(text.text)
        for unit, state, offset in service_states(text.command.partition(" |")[0], lines):
            is_idle = offset is not None and re.search(r"\((?:exited|frozen)", lines[offset])
            daemon = re.search(_DAEMON, unit)
            is_running = state == "active" and not is_idle
            if not is_running and (daemon or state not in {"active", "inactive"}):
                place = Place(text.source, text.command_line if offset is None else offset + 1)
                name = (daemon and daemon[0]) or "a service"
                reading.unhealthy(
                    place, f"systemctl does not show {name} as running; check its log"
                )
        if strange := [offset for offset, line in lines.items() if not _KNOWN_LINE.match(line)]:
            place = Place(text.source, strange[0] + 1)
            if _NEVER_SYNCED.match(lines[strange[0]]):
                problem = "a replica still waits for its first sync; check its link to the master"
                reading.unhealthy(place, problem)
            else:
                reading.unknown_status(place, "systemctl status")
        if any(map(_LOGGED.match, lines.values())):
            reading.condition(SURVIVAL, "the log in systemctl status shows no lasting fault")
        for offset, line in lines.items():
            if re.match("Loaded: [^l]", line) and re.search(_DAEMON, lines.get(offset - 1, line)):
                problem = "systemd cannot start this service again; unmask or repair its unit"
                reading.unhealthy(Place(text.source, offset + 1), problem)
            if re.search(rf"(?:{_DAEMON})[\w@-]{{,200}}+\.service; disabled", line):
                problem = "a disabled service does not start after a reboot; enable it"
                reading.unhealthy(Place(text.source, offset + 1), problem, id="disabled-service")
