"""Changes of a cluster of Patroni, with their commands."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from shlex import quote
from typing import Any

from quorate.checker.family import ByHand, Command, Commands, Edit
from quorate.families.etcd.advice import member_edits, objective_edits as election_edits
from quorate.families.kit.interruptions import least_sufficient
from quorate.families.patroni.config import KNOWS_QUORUM, SHORTEST_TTL, Member, PatroniCluster
from quorate.families.patroni.dcs_advice import dcs_edits
from quorate.families.patroni.interruptions import tolerance
from quorate.families.patroni.settings import DYNAMIC
from quorate.families.patroni.timers import SENDER_TIMEOUT, early_watchdogs
from quorate.text import enumerated, written

type _Edit = Edit[PatroniCluster]

_SPARE_SECONDS = 5
"""The time that Patroni's defaults leave between the last DCS retry and the watchdog (T1)."""
_LONGEST_TTL = 3000
_TIMER_LADDER = (
    (120, 20, 30),
    (60, 10, 20),
    (45, 10, 10),
    (30, 10, 10),
    (25, 5, 10),
    (20, 5, 7),
    (20, 2, 7),
)
"""Values of ttl, loop_wait and retry_timeout, down to Patroni's shortest ttl."""


def edits(config: PatroniCluster) -> Iterator[_Edit]:
    """Yield candidate fixes, with changed settings before new hosts."""
    if not all(member.rewinds for member in config.members):
        yield _rewinding(config)
    yield from _settings(config)
    if not all(member.waits for member in config.members):
        yield _waiting(config)
    if config.promises.requires("no-dual-activity-after-kill") and config.unguarded:
        yield from _watchdog(config, is_hardware=False)
    if config.promises.requires("no-dual-activity-after-freeze"):
        yield from _watchdog(config, is_hardware=True)
    for member in config.members:
        for tag in ("nofailover", "nosync"):
            if getattr(member, tag):
                yield _untagged(config, member, tag)
    for host in config.names:
        if all(member.host != host for member in config.members):
            yield _added(config, host, written(host))
    yield from _etcd_edits(config) if config.dcs == "etcd" else dcs_edits(config)
    for larger, host, where in config.new_hosts():
        yield _added(larger, host, where)


def objective_edits(config: PatroniCluster) -> Iterator[tuple[_Edit, str]]:
    dynamic = config.dynamic
    latency = "Each commit waits for a standby, and commits pause while a lost standby is replaced."
    if dynamic.synchronous_mode == "off":
        yield setting(config, "synchronous_mode", "on"), latency
    elif _has_setting(config, "synchronous_node_count"):
        for count in range(dynamic.synchronous_node_count + 1, len(config.members)):
            cost = f"Each commit waits for the slowest of {count} standbys."
            yield setting(config, "synchronous_node_count", count), cost
    if not all(member.waits for member in config.members):
        yield _waiting(config), latency
    yield from _shorter_timers(config)
    if config.race_backoff:
        changed = replace(config, race_backoff=0)
        edit = _edited(changed, "--set", "primary_race_backoff", config.race_backoff, 0)
        yield edit, "A primary whose Patroni is briefly unresponsive is replaced sooner."
    if config.dcs == "Kubernetes" and dynamic.synchronous_mode != "off":
        yield from _shorter_sender_timeouts(config)
    yield from election_edits(config)


def _shorter_timers(config: PatroniCluster) -> Iterator[tuple[_Edit, str]]:
    """Lower ttl together with the timers that have to fit into it (P3, T1)."""
    old = config.dynamic
    ladder = (
        replace(
            old,
            ttl=min(ttl, config.effective.ttl),
            loop_wait=min(loop, old.loop_wait),
            retry_timeout=min(retry, old.retry_timeout),
        )
        for ttl, loop, retry in _TIMER_LADDER
    )
    for new in dict.fromkeys(ladder):
        changed = replace(config, dynamic=new)
        if new != old and new == new.adjusted and not early_watchdogs(changed):
            cost = (
                f"A primary can lose its role if it stalls for {new.ttl - new.loop_wait} s, or "
                f"cannot reach the DCS for {new.retry_timeout} s."
            )
            yield _timer_edit(config, changed), cost


def ride_out_edits(config: PatroniCluster, seconds: float) -> Iterator[_Edit]:
    """Set retry_timeout, and the shortest ttl with room for it and the watchdog (P3, T1)."""

    def edit(loop: int, retry: int) -> _Edit:
        def with_ttl(ttl: int) -> PatroniCluster:
            timers = replace(config.dynamic, ttl=ttl, loop_wait=loop, retry_timeout=retry)
            return replace(config, dynamic=timers)

        ttls = range(max(SHORTEST_TTL, loop + 2 * retry), _LONGEST_TTL)
        fitting = (changed for changed in map(with_ttl, ttls) if not early_watchdogs(changed))
        return _timer_edit(config, next(fitting, config))

    loop_wait, (*_, least_retry) = config.effective.loop_wait, _TIMER_LADDER[-1]
    retries = range(least_retry, _LONGEST_TTL // 3)
    for loop in (loop_wait, *(value for value in (5, 2, 1) if value < loop_wait)):
        yield from least_sufficient(retries, partial(edit, loop), tolerance, seconds)


def _timer_edit(config: PatroniCluster, changed: PatroniCluster) -> _Edit:
    old, new = config.dynamic.texts(), changed.dynamic.texts()
    keys = [key for key in new if new[key] != old[key]]
    values = enumerated([f"{key} to {new[key]}" for key in keys])
    commands = Commands(make=(*_steps(changed, keys),), undo=(*_steps(config, keys),))
    return Edit(changed, f"set {values}", commands)


def _shorter_sender_timeouts(config: PatroniCluster) -> Iterator[tuple[_Edit, str]]:
    old = int(max((timer.value for timer in config.sender_timeouts), default=0))
    for seconds in (60, 30, 15):
        if 1000 * seconds < old:
            changed = replace(config, sender_timeouts=(SENDER_TIMEOUT.of(1000 * seconds, None),))
            edit = _edited(changed, "--pg", SENDER_TIMEOUT.setting, old, 1000 * seconds)
            if any(timer.place for timer in config.sender_timeouts):
                local = ByHand("make the same change on each member that sets the value locally")
                make, undo = (*edit.commands.make, local), (*edit.commands.undo, local)
                edit = replace(edit, commands=Commands(make=make, undo=undo))
            yield edit, f"A replica that is silent for {seconds} s has to reconnect."


def _edited(changed: PatroniCluster, flag: str, key: str, old: int, new: int) -> _Edit:
    make, undo = (_patronictl(changed, "edit-config", flag, f"{key}={n}") for n in (new, old))
    return Edit(changed, f"set {key} to {new}", Commands(make=(make,), undo=(undo,)))


def _etcd_edits(config: PatroniCluster) -> Iterator[_Edit]:
    """Yield etcd's changes. A member starts only through the etcd hosts that it lists (P8)."""
    update = ByHand("list the current etcd members in every patroni.yml")
    for edit in member_edits(config):
        if edit.config.programs["etcd"] <= {voter.host for voter in config.voters}:
            yield edit
        else:
            make, undo = edit.commands.make, edit.commands.undo
            yield replace(edit, commands=Commands(make=(*make, update), undo=(*undo, update)))


def freeze_remedies(config: PatroniCluster) -> Iterator[_Edit]:
    """Yield the changes that keep a thawed primary from accepting writes beside its successor."""
    successors = [m for m in config.members if not m.nofailover]
    if config.is_synchronous or config.dynamic.pause or len(successors) < 2:
        return
    if not all(map(config.guards_freeze, config.members)):
        if all(member.waits for member in config.members):
            yield setting(config, "synchronous_mode", "on")
        yield from _watchdog(config, is_hardware=True)


def _watchdog(config: PatroniCluster, *, is_hardware: bool) -> Iterator[_Edit]:
    """Require a watchdog, unless the members are pods."""
    if config.pods:
        return
    members, make, undo = [], list[Command | ByHand](), list[Command | ByHand]()
    for old in config.members:
        has_hardware = old.has_hardware_watchdog or is_hardware
        members.append(
            replace(
                old, safety_margin=-1, automatic_margin=None, has_hardware_watchdog=has_hardware
            )
        )
        if old.safety_margin != -1:
            change = "set watchdog.mode to required and watchdog.safety_margin to -1"
            make += _in_file(config, old, change)
            undo += _in_file(config, old, "restore the watchdog section")
    kind = "hardware watchdog" if is_hardware else "watchdog"
    device = f"give each member a {kind} device that Patroni's user can open"
    if is_hardware:
        device += (
            ' and that keeps running while the host is frozen, and set watchdog = "hardware" for '
            "each node in the settings file"
        )
    edit = Edit(
        replace(config, members=tuple(members)),
        f"require a {kind} with safety_margin -1 on every member",
        Commands(make=(ByHand(device), *make), undo=tuple(undo)),
    )
    yield _with_enough_ttl(edit)


def needs_longer_ttl(config: PatroniCluster) -> bool:
    """Return whether a longer ttl helps the watchdogs. ZooKeeper may not grant one (D5)."""
    return config.dcs != "ZooKeeper" and bool(early_watchdogs(config))


def longer_ttl(config: PatroniCluster) -> _Edit:
    """Raise ttl until every watchdog outlasts Patroni's DCS retries (T1)."""
    own = config.dynamic
    needed = max(own.unfed_seconds, own.adjusted.unfed_seconds) + _SPARE_SECONDS
    margins = (n for m in config.members for n in (m.safety_margin, m.automatic_margin))
    ttls = (2 * needed if n == -1 else needed + n for n in margins if n is not None)
    return setting(config, "ttl", max(own.demotion_seconds, *ttls))


def _with_enough_ttl(edit: _Edit) -> _Edit:
    """Raise ttl before an edit that would otherwise leave a watchdog too little time."""
    if not needs_longer_ttl(edit.config):
        return edit
    first = longer_ttl(edit.config)
    make = (*first.commands.make, *edit.commands.make)
    undo = (*edit.commands.undo, *first.commands.undo)
    return Edit(
        first.config, f"{edit.decision}, and {first.decision}", Commands(make=make, undo=undo)
    )


def _patronictl(config: PatroniCluster, verb: str, *words: str) -> Command:
    scope = quote(config.scope) if config.scope else "<scope>"
    return Command(" ".join(("patronictl", verb, scope, *map(quote, words))))


def setting(config: PatroniCluster, key: str, value: Any) -> _Edit:
    changed = replace(config, dynamic=replace(config.dynamic, **{key: value}))
    if key == "synchronous_mode":
        conditions = tuple(own for own in config.conditions if own.what != KNOWS_QUORUM)
        changed = replace(changed, conditions=conditions)
    commands = Commands(make=(*_steps(changed, [key]),), undo=(*_steps(config, [key]),))
    return Edit(changed, f"set {key} to {changed.dynamic.texts()[key]}", commands)


def _steps(config: PatroniCluster, keys: Sequence[str]) -> Iterator[Command | ByHand]:
    """Yield the steps that give these settings the values that they have in `config`."""
    texts = config.dynamic.texts()
    options = (word for key in keys for word in ("--set", f"{key}={texts[key]}"))
    yield _patronictl(config, "edit-config", *options)
    for key in keys:
        if key in config.bootstrap_keys:
            yield ByHand(f"set bootstrap.dcs.{key} to {texts[key]} in every patroni.yml")


def _settings(config: PatroniCluster) -> Iterator[_Edit]:
    dynamic = config.dynamic
    if dynamic.pause:
        yield Edit(
            replace(config, dynamic=replace(dynamic, pause=False)),
            "turn off maintenance mode",
            Commands(make=(_patronictl(config, "resume"),), undo=(_patronictl(config, "pause"),)),
        )
    if dynamic.synchronous_mode != "on":
        yield setting(config, "synchronous_mode", "on")
    if dynamic.synchronous_mode != "off":
        most = len(config.members) if _has_setting(config, "synchronous_node_count") else 0
        for count in range(dynamic.synchronous_node_count + 1, most):
            yield setting(config, "synchronous_node_count", count)
        if dynamic.synchronous_mode_strict:
            edit = setting(config, "synchronous_mode_strict", False)
            yield replace(
                edit,
                decision=f"{edit.decision}, at the risk that a write is stored on only one host",
            )
    if not dynamic.failsafe_mode:
        if _has_setting(config, "failsafe_mode"):
            yield _with_enough_ttl(setting(config, "failsafe_mode", True))
    elif needs_longer_ttl(config):
        yield longer_ttl(config)


def _has_setting(config: PatroniCluster, key: str) -> bool:
    entry = DYNAMIC.entry(key)
    return entry is not None and entry.exists_in(config.version)


def _rewinding(config: PatroniCluster) -> _Edit:
    def steps(value: str) -> Iterator[Command | ByHand]:
        lacking = [member for member in config.members if not member.rewinds]
        if not all(member.has_own_rewind for member in lacking):
            yield _patronictl(config, "edit-config", "--set", f"postgresql.use_pg_rewind={value}")
        for member in (member for member in lacking if member.has_own_rewind):
            yield from _in_file(config, member, f"set postgresql.use_pg_rewind to {value}")

    members = tuple(replace(member, rewinds=True) for member in config.members)
    commands = Commands(make=tuple(steps("true")), undo=tuple(steps("false")))
    return Edit(replace(config, members=members), "set use_pg_rewind to true", commands)


def _waiting(config: PatroniCluster) -> _Edit:
    def steps(member: Member, value: str) -> tuple[Command | ByHand, ...]:
        if member.has_altered_commit:
            statement = f"ALTER SYSTEM SET synchronous_commit = {value}"
            return (ByHand(f"run {statement} on {written(member.host)}, and reload PostgreSQL"),)
        if member.has_own_commit:
            return _in_file(config, member, f"set synchronous_commit to {value}")
        return (_patronictl(config, "edit-config", "--pg", f"synchronous_commit={value}"),)

    local_committers = [member for member in config.members if not member.waits]
    members = (m if m.waits else replace(m, synchronous_commit="on") for m in config.members)
    make = dict.fromkeys(step for member in local_committers for step in steps(member, "on"))
    undo = dict.fromkeys(step for m in local_committers for step in steps(m, m.synchronous_commit))
    commands = Commands(make=tuple(make), undo=tuple(undo))
    return Edit(replace(config, members=tuple(members)), "set synchronous_commit to on", commands)


def _in_file(config: PatroniCluster, member: Member, change: str) -> tuple[ByHand, Command]:
    by_hand = ByHand(f"{change} in the patroni.yml of {written(member.host)}")
    return by_hand, _patronictl(config, "reload", member.host)


def _untagged(config: PatroniCluster, member: Member, tag: str) -> _Edit:
    change: dict[str, Any] = {tag: False}
    members = tuple(replace(m, **change) if m == member else m for m in config.members)
    make, undo = (_in_file(config, member, f"set tags.{tag} to {v}") for v in ("false", "true"))
    decision = f"remove the {tag} tag from {written(member.host)}"
    return Edit(replace(config, members=members), decision, Commands(make=make, undo=undo))


def _added(config: PatroniCluster, host: str, where: str) -> _Edit:
    model = config.members[0]
    new = replace(model, host=host, nofailover=False, nosync=False, sync_priority=1)
    new = replace(new, is_raft_voter=False)
    how = f"with the settings of {written(model.host)}, its own name and addresses, and no tags"
    if config.dcs == "Raft":
        how += " (omit raft.self_addr, and list all voters in raft.partner_addrs)"
    return Edit(
        replace(config, members=tuple(sorted((*config.members, new), key=lambda m: m.host))),
        f"add a PostgreSQL instance on {where}",
        Commands(
            make=(ByHand(f"start Patroni on {where}, {how}"), _patronictl(config, "list")),
            undo=(ByHand("stop the new Patroni member while it is a replica"),),
        ),
    )
