"""Finds the directives with which a process does not start, or cannot keep its links (V12)."""

import re
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from itertools import chain
from typing import NamedTuple

from quorate.errors import Place
from quorate.families.deployment.reading import SURVIVAL, Reading
from quorate.families.sentinel.readers.commands import commands_of, is_known_rule
from quorate.families.sentinel.readers.defects import has_variable, report
from quorate.families.sentinel.readers.releases import first_versions, is_directive
from quorate.families.sentinel.readers.setups import Directive, Setup
from quorate.families.sentinel.readers.versions import VersionNeeds
from quorate.families.sentinel.settings import ABOUT_A_MASTER, ARGUMENTS, LISTS, SETTINGS
from quorate.families.sentinel.value_types import SIZE, buffer_limits

TLS_PROTOCOLS = frozenset({"tlsv1", "tlsv1.1", "tlsv1.2", "tlsv1.3"})

_SWITCHES = (
    "daemonize syslog-enabled rdbcompression rdbchecksum stop-writes-on-bgsave-error activedefrag "
    "repl-diskless-sync repl-disable-tcp-nodelay replica-serve-stale-data aof-use-rdb-preamble "
    "replica-lazy-flush replica-ignore-maxmemory replica-announced rdb-del-sync-files dynamic-hz "
    "rdb-save-incremental-fsync aof-load-truncated aof-rewrite-incremental-fsync activerehashing "
    "aof-timestamp-enabled lazyfree-lazy-eviction lazyfree-lazy-expire lazyfree-lazy-server-del "
    "lazyfree-lazy-user-del lazyfree-lazy-user-flush jemalloc-bg-thread disable-thp "
    "always-show-logo set-proc-title crash-log-enabled latency-tracking"
)
_COUNTS = (
    "timeout tcp-keepalive tcp-backlog hz repl-backlog-ttl repl-diskless-sync-delay io-threads "
    "auto-aof-rewrite-percentage maxmemory-samples acllog-max-len lfu-log-factor lfu-decay-time "
    "list-compress-depth lua-time-limit busy-reply-threshold slowlog-max-len shutdown-timeout "
    "latency-monitor-threshold active-expire-effort"
)
_SIZES = (
    "repl-backlog-size auto-aof-rewrite-min-size proto-max-bulk-len "
    "client-query-buffer-limit hll-sparse-max-bytes stream-node-max-bytes"
)
_VALUES = {
    "loglevel": ("debug|verbose|notice|warning|nothing", "debug, verbose, notice or warning"),
    "supervised": ("upstart|systemd|auto|no", "upstart, systemd, auto or no"),
    "databases": (r"[1-9]\d*", "a positive number"),
    "repl-diskless-load": (
        "disabled|on-empty-db|swapdb|flush.*",
        "disabled, on-empty-db or swapdb",
    ),
    "slowlog-log-slower-than": (r"-?\d+", "a whole number"),
    **dict.fromkeys(_SIZES.split(), (r"\d+[kmg]?b?", SIZE.accepted)),
    **dict.fromkeys(
        ("dbfilename", "appendfilename", "appenddirname"), ("[^/]*", "a name without a directory")
    ),
    **dict.fromkeys(_COUNTS.split(), (r"\d+", "a whole number")),
    **dict.fromkeys(_SWITCHES.split(), ("yes|no", "yes or no")),
}
"""The values of some directives that the model ignores."""


class _Mistake(NamedTuple):
    place: Place
    problem: str
    remedy: str
    is_certain: bool = True


def check_startup(reading: Reading, setup: Setup, needs: VersionNeeds) -> None:
    """No reason repeats an argument, since a mistyped line may have a password anywhere."""
    for place, mistake, remedy, is_certain in chain(
        _mistakes(setup), _release_mistakes(setup), _tls_mistakes(setup), _command_mistakes(setup)
    ):
        problem = f"{mistake}, so the process does not start"
        report(reading, place, problem, remedy, id="redis-startup", is_certain=is_certain)
    if any(setup.every("loadmodule")):
        reading.condition(SURVIVAL, "Redis finds the modules that it loads", is_prescribed=True)
    monitored = set()
    for directive in setup.directives:
        if directive.name == "sentinel.monitor":
            monitored.add(directive[0].text)
        elif directive.name in ABOUT_A_MASTER and directive[0].text not in monitored:
            problem = "sentinel monitor must come first"
            needs.at_least((6, 2), setup, directive.place, problem, "move this line below it")


def _mistakes(setup: Setup) -> Iterator[_Mistake]:
    groups = {directive[0].text for directive in setup.every("sentinel.monitor")}
    for directive in (d for d in setup.directives if SETTINGS.entry(d.name) and not d.is_rejected):
        name, place, text = directive.name, directive.place, " ".join(directive.arguments)
        is_plain = not has_variable(text)
        if _has_surplus(directive):
            problem = "a directive has wrong arguments or a comment on its line"
            remedy = "put comments on their own lines, and quote a value that has spaces"
            yield _Mistake(place, problem, remedy, is_plain and name != "loadmodule")
        elif name in _VALUES and "$" not in text:
            pattern, accepted = _VALUES[name]
            if not re.fullmatch(pattern, text.lower()):
                yield _Mistake(place, f"{name} has an invalid value", f"use {accepted}", is_plain)
        elif directive.parsed is None and "$" not in text:
            yield _Mistake(place, "a directive has a placeholder", "fill it in", is_certain=False)
        elif name in ABOUT_A_MASTER and directive[0].text not in groups:
            problem = "a directive names a master that its file does not monitor"
            is_certain = not has_variable(directive[0].text, *groups)
            yield _Mistake(place, problem, "use the name from sentinel monitor", is_certain)
        elif name.startswith("sentinel.") and not groups:
            # The file may also belong to a sentinel that monitors nothing yet.
            problem = "a server's configuration file has a sentinel directive"
            is_server = bool(setup.source or setup.every("appendonly"))
            yield _Mistake(place, problem, "move it to sentinel.conf", is_server)
    for name, what in (("sentinel.monitor", "master"), ("user", "user")):
        if max(Counter(d[0].text for d in setup.every(name)).values(), default=0) > 1:
            place, is_certain = setup.last(name).place, name != "user" or setup.version >= (7,)
            yield _Mistake(place, f"a {what} is declared twice", "remove one line", is_certain)


def _release_mistakes(setup: Setup) -> Iterator[_Mistake]:
    """Find the directives that only other releases have (V30)."""
    release, written = setup.release, [d for d in setup.directives if is_directive(d.spelling)]
    if release is None:
        redis, valkey = (
            [d for d in written if d.spelling not in first_versions(other)]
            for other in ("Valkey", "Redis")
        )
        if redis and valkey:
            problem = f"only Redis has {redis[0].spelling}, and only Valkey {valkey[0].spelling}"
            yield _Mistake(valkey[0].place, problem, "remove one of them", is_certain=False)
        return
    for directive in (d for d in written if not release.accepts(d.spelling)):
        problem = f"{release} has no directive {directive.spelling.replace('.', ' ')}"
        spellings = (directive.name, directive.name.replace("replica", "slave"))
        other = next(filter(release.accepts, spellings), "").replace(".", " ")
        yield _Mistake(directive.place, problem, f"write {other}" if other else "remove the line")
    for directive in written:
        if release.lacks_value(line := " ".join((directive.name, *directive.arguments)).lower()):
            yield _Mistake(directive.place, f"{release} has no {line}", "use another value")


def _tls_mistakes(setup: Setup) -> Iterator[_Mistake]:
    if setup.uses_tls or setup.number("tls-port"):
        place = setup.last("tls-replication" if setup.uses_tls else "tls-port").place
        if not (setup.get("tls-cert-file") and setup.get("tls-key-file")):
            yield _Mistake(place, "TLS lacks tls-cert-file or tls-key-file", "set both")
        has_authority = setup.get("tls-ca-cert-file") or setup.get("tls-ca-cert-dir")
        if not has_authority and (setup.uses_tls or setup.get("tls-auth-clients") != "no"):
            yield _Mistake(place, "TLS lacks tls-ca-cert-file", "set it")
        line = setup.last("tls-protocols")
        if {*line.parsed.lower().split()} - TLS_PROTOCOLS:
            problem, is_plain = "tls-protocols has an invalid value", not has_variable(line.parsed)
            yield _Mistake(line.place, problem, "use TLSv1.2 or TLSv1.3", is_plain)


def _command_mistakes(setup: Setup) -> Iterator[_Mistake]:
    """Find unknown commands and ACL categories, which an image's modules may still add (V29)."""
    original = commands_of(setup)
    current, gone = {*original}, set[str]()
    program = "Sentinel" if setup.is_sentinel else "Redis"
    remedy = "correct the name, unless a module or another version provides it"
    for line in setup.every("rename-command"):
        old, new = line[0].text.lower(), line[1].text.lower()
        if old in gone:
            yield _Mistake(line.place, "a command is renamed twice", "remove this line")
        elif old not in current:
            problem = f"rename-command names a command that {program} seems to lack"
            yield _Mistake(line.place, problem, remedy, is_certain=False)
        current.add(new)
        gone = (gone | {old}) - {new}
    for line in setup.every("user"):
        for number, text in enumerate(map(str.lower, line.arguments[1:]), 1):
            rules = text.strip("()").split() if text.startswith("(") else [text.rstrip(")")]
            if any(r.startswith(("+", "-")) and not is_known_rule(r, original) for r in rules):
                problem = (
                    f"this user's rule {number} names a command or category that {program} "
                    "seems to lack"
                )
                yield _Mistake(line.place, problem, remedy, is_certain=False)
                break


def _has_surplus(directive: Directive) -> bool:
    name, arguments = directive.name, directive.arguments
    return "#" in arguments if name in LISTS else len(arguments) > ARGUMENTS.get(name, 1)


def check_limits(reading: Reading, setup: Setup, group: str, connections: int) -> None:
    """Doubt the limits that the cluster's own `connections` and messages can exhaust (V28)."""
    bounds = {
        "maxclients": connections,
        "maxmemory": 2 * 2**20,
        "repl-timeout": setup.number("repl-ping-replica-period"),
        "sentinel.failover-timeout": 999,
        "sentinel.down-after-milliseconds": 99,
    }
    for name, bound in bounds.items():
        line = setup.last(name, group) if name in ABOUT_A_MASTER else setup.last(name)
        if line.parsed and line.parsed <= bound:
            reason = f"{name.replace('.', ' ')} is so low that writes or failovers may fail"
            remedy = f"raise it well above {bound}"
            if line.meant:
                remedy = f"write {line.meant}, because it is read as {line.parsed} ms"
            elif name == "sentinel.down-after-milliseconds":
                remedy = "set it to 2000 or more"
            reading.unknown(SURVIVAL, line.place, f"{reason}; {remedy}")
    syncs = setup.value("sentinel.parallel-syncs", group)
    if re.fullmatch(r"0+|-[0-9]+", syncs.text):  # R10
        reason = "parallel-syncs lets no replica follow a new master until failover-timeout"
        reading.unknown(SURVIVAL, syncs.place, f"{reason}; set it to 1")
    epochs = [setup.value(f"sentinel.{kind}-epoch", group) for kind in ("leader", "config")]
    epochs.append(setup.value("sentinel.current-epoch"))
    with suppress(ValueError):
        voted, *reached = (int(epoch.text or 0) for epoch in epochs)
        if not voted <= max(reached) < 2**62:
            reason = "this sentinel's epochs may keep it from voting; remove the epoch lines"
            reading.unknown(SURVIVAL, next(e.place for e in epochs if e.text), reason)
    with suppress(ValueError):  # A template hides the sizes.
        name = "client-output-buffer-limit"
        limits = buffer_limits(setup.joined(name)).values()
        if any(0 < size < 10**6 for limit in limits for size in limit[:2]):
            reason = f"{name} is so low that replicas or sentinels may be disconnected"
            reading.unknown(SURVIVAL, setup.last(name).place, f"{reason}; raise it well above 1mb")
