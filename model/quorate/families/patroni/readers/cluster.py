"""Makes one cluster of the members' files, the outputs of patronictl, and etcd."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import fields, replace
from pathlib import PurePosixPath

from quorate.checker.notes import NoteKind
from quorate.errors import InputError, Place
from quorate.families.deployment.hosts import Process, is_loopback, remote
from quorate.families.deployment.reading import ALL, DATA, SURVIVAL, WRITES, Reading
from quorate.families.deployment.values import Value, commonest_first, port_of
from quorate.families.etcd.readers.cluster import check_forcing, placed, read_members
from quorate.families.kit.cluster import Host, Now
from quorate.families.kit.origin import shortened
from quorate.families.kit.runs import named
from quorate.families.kit.timers import Timer
from quorate.families.patroni.config import (
    ADJUSTS_SINCE,
    KNOWS_QUORUM,
    Dynamic,
    Member,
    PatroniCluster,
)
from quorate.families.patroni.note_types import MEMBERS_WITH_FILES
from quorate.families.patroni.readers.connections import check_connections
from quorate.families.patroni.readers.dcs import read_other_store
from quorate.families.patroni.readers.dynamic import (
    asks_for_synchronous,
    dynamic_of,
    read_dynamic,
    skips_restart,
)
from quorate.families.patroni.readers.postgresql import (
    Server,
    compare_servers,
    not_streaming,
    read_servers,
)
from quorate.families.patroni.readers.setups import Setup, leaves, read_setups
from quorate.families.patroni.readers.status import Status, read_status
from quorate.families.patroni.readers.store import check_store, contacts, etcd_from_contacts
from quorate.families.patroni.readers.versions import Versions
from quorate.families.patroni.settings import DURABLE, DYNAMIC, LOCAL
from quorate.families.patroni.timers import (
    ARCHIVE_DELAY,
    SENDER_TIMEOUT,
    STREAMING_DELAY,
    fires_early,
)

_MIB = 1024 * 1024
_ANY = -(2**31)
_NEED_QUORUM = ("no-lost-write", *(f"no-dual-activity-after-{f}" for f in ("freeze", "kill")))


def read_cluster(reading: Reading) -> PatroniCluster:
    setups, shown = read_setups(reading)
    versions = Versions(reading)
    status = _status(reading, versions)
    as_written = [*shown, *(setup.settings for setup in setups.values())]
    shown = [versions.in_effect(DYNAMIC, output) for output in shown]
    setups = {
        name: replace(setup, settings=versions.in_effect(LOCAL, setup.settings))
        for name, setup in setups.items()
    }
    files = [setup.settings for setup in setups.values()]
    running, dynamic = read_dynamic(reading, shown, files, status)
    shows_quorum = status and any(row.role == "Quorum Standby" for row in status.rows)
    if dynamic.synchronous_mode == "quorum" and not (shows_quorum or versions.oldest):
        reading.condition(_NEED_QUORUM, KNOWS_QUORUM)
    scope = _scope(files, status)
    if status:
        setups = _as_listed(reading, setups, status)
    elif not setups:
        raise reading.incomplete(
            "no Patroni member was found here; add patronictl list and each patroni.yml"
        )
    elif not reading.instances("patroni"):
        _note_no_list(reading, setups)
    reading.assembly.is_local = _are_local([*setups.values()])
    dcs = read_other_store(reading, [*setups.values()], dynamic)
    etcd = dcs.voters if dcs else read_members(reading, lambda: etcd_from_contacts(reading, files))
    processes = [
        *(s.process for s in setups.values()),
        *(found.process for found in etcd if found.process),
        *(dcs.agents if dcs else ()),
    ]
    hosts = reading.assembly.hosts()
    nodes = _nodes(reading, setups, hosts)
    voters = {
        hosts[found.process]
        for found in etcd
        if found.process and found.member.is_known and not found.member.is_learner
    }
    servers = read_servers(reading, setups, running, dynamic)
    members = {}
    for name, setup in setups.items():
        host = nodes[name]
        member = _member(reading, host, servers[name], dynamic)
        if dcs:
            members[host] = dcs.connected(member, setup, hosts)
        else:
            members[host] = replace(member, contacts=contacts(reading, setup, hosts, voters))
    first = [] if reading.instances("patroni") else [file["bootstrap.dcs"] for file in files]
    cluster = PatroniCluster(
        scope or reading.name,
        tuple(map(Host, sorted({hosts[process] for process in processes} | {*members}))),
        placed(etcd, hosts),
        tuple(members[host] for host in sorted(members)),
        dynamic,
        dynamic.synchronous_mode != "off" or asks_for_synchronous(as_written),
        scope=scope,
        dcs=dcs.name if dcs else "etcd",
        bootstrap_keys=tuple(
            key
            for key, text in dynamic.texts().items()
            if any(own[key] and dynamic_of(own).texts()[key] == text for own in first)
        ),
        timers_place=running["ttl"].place,
        skips_restart=skips_restart(running),
        version=versions.oldest,
        sender_timeouts=tuple(map(_sender_timeout, servers.values())),
        standby_delays={
            nodes[name]: (*_standby_delays(reading, servers[name]),) for name in setups
        },
    )
    settings = _setting_places(running, {nodes[name]: servers[name] for name in setups})
    cluster = replace(cluster, places=_places(cluster, running, files) | dict(settings))
    cluster = _with_timers(reading, _with_watchdogs(reading, cluster), running)
    check_forcing(reading, etcd)
    _check_assumptions(reading, cluster, running, status)
    _check_watchdog_devices(reading, cluster, {nodes[name]: setups[name] for name in setups})
    _note_unseen(reading, cluster, [name for name in setups if not setups[name].is_whole])
    if not dcs:
        has_leader = status is not None and any(row.role == "Leader" for row in status.rows)
        check_store(reading, [*setups.values()], etcd, hosts, has_leader=has_leader)
    check_connections(reading, [*servers.values()], dynamic, has_run=status is not None)
    compare_servers(reading, servers, has_run=status is not None)
    down = _stopped(reading, servers, status, nodes)
    if not reading.instances("patroni"):
        reading.join_unconfirmed()
    return _with_roles(reading, cluster, status, nodes, down) if status else cluster


def _with_timers(reading: Reading, cluster: PatroniCluster, running: Value) -> PatroniCluster:
    timers = {
        key: running[key] for key in ("ttl", "loop_wait", "retry_timeout", "primary_race_backoff")
    }
    timers["primary_start_timeout"] = (
        running["primary_start_timeout"] or running["master_start_timeout"]
    )
    seconds = {key: max(0, v.data) for key, v in timers.items() if isinstance(v.data, int)}
    # A deployment without bootstrap.dcs creates its cluster with the defaults.
    is_shown = running or reading.instances("patroni")
    return replace(
        cluster,
        start_timeout=seconds.get("primary_start_timeout", cluster.start_timeout),
        race_backoff=seconds.get("primary_race_backoff", 0),
        timer_places={key: timers[key].place for key in seconds},
        unread_timers=tuple(
            key for key in timers if key not in seconds and (timers[key] or not is_shown)
        ),
    )


def _sender_timeout(server: Server) -> Timer:
    value = server.parameter(SENDER_TIMEOUT.setting)
    if not value:
        return SENDER_TIMEOUT.of(SENDER_TIMEOUT.default, None)
    return SENDER_TIMEOUT.of(value.data if isinstance(value.data, int | float) else 0, value.place)


def _standby_delays(reading: Reading, server: Server) -> Iterator[Timer]:
    """Yield how long a query may hold up replay, now or after the next reload (T14)."""
    for timer in (STREAMING_DELAY, ARCHIVE_DELAY):
        name = timer.setting
        in_files = server.altered.get(name) or server.settings.get(f"postgresql.parameters.{name}")
        current = server.state["pg_settings"][name] or in_files or server.configured.get(name)
        rivals = (own.get(name) for files in server.copies.values() if files[1:] for own in files)
        limits = []
        for value in filter(None, (in_files, current, *rivals)):
            if isinstance(value.data, int) and value.data >= 0:
                limits.append(timer.of(value.data, value.place))
                continue
            cause = f"with {name}=-1," if value.data == -1 else f"{name} is not a number, so"
            reason = f"{cause} a query on a replica may block its promotion indefinitely"
            reading.unknown(SURVIVAL, value.place, f"{reason}; set a limit, such as 30s")
        yield max(limits, key=lambda limit: limit.value, default=timer.of(timer.default, None))


def _stopped(
    reading: Reading, servers: Mapping[str, Server], status: Status | None, nodes: Mapping[str, str]
) -> list[str]:
    """Return the nodes on which replication does not run, and note the lines that show it."""
    rows = status.rows if status else ()
    places = not_streaming(servers) | {row.name: row.place for row in rows if not row.runs}
    down = [nodes[name] for name in sorted(places)]
    for name in sorted(places):
        text = f"replication is not running on {named(down)}; repair it, and save the status again"
        what = f"{named(down)} will stream again"
        reading.note(NoteKind.NOW, places[name], text, id="members-down", condition=what)
    return down


def _scope(files: Sequence[Value], status: Status | None) -> str:
    scopes = {status.scope if status else "", *(file["scope"].text for file in files)} - {""}
    if len(scopes) > 1:
        scope = next(file["scope"] for file in files if file["scope"].text)
        other = status.scope if status and status.scope not in {"", scope.text} else ""
        where = "patronictl list" if other else "another patroni.yml"
        reason = (
            f"scope is {shortened(scope.text)} here, but "
            f"{shortened(other or min(scopes - {scope.text}))} in {where}; "
            "correct it, or supply the files of only one cluster"
        )
        raise InputError(reason, scope.place)
    return min(scopes, default="")


def _places(cluster: PatroniCluster, running: Value, files: Sequence[Value]) -> dict[str, Place]:
    """Return the settings to blame for a failure, under the keys of `kit.databases.places`."""
    dynamic, members = cluster.dynamic, cluster.members
    mode, strict = running["synchronous_mode"], running["synchronous_mode_strict"]
    obstacles = [running["pause"]] if dynamic.pause else []
    if sum(not (member.nofailover or member.nosync) for member in members) < 2:
        barring = {"nofailover": "true", "nosync": "true", "failover_priority": "0"}
        tags = (entry for file in files for entry in file["tags"].entries.items())
        obstacles += (tag for key, tag in tags if str(tag.data).lower() == barring.get(key))
    if dynamic.synchronous_mode_strict and len(members) <= dynamic.synchronous_node_count + 1:
        obstacles.append(strict)
    commits = (own["postgresql.parameters.synchronous_commit"] for own in (*files, running))
    weak = (own for own in commits if own.data in ("off", "local"))
    suspects = {
        "failover": obstacles,
        "no-lost-write": [mode] if dynamic.synchronous_mode == "off" else [*weak, strict or mode],
        "no-dual-activity": [running["pause" if dynamic.pause else "ttl"]],
        "no-dual-activity-": [file["watchdog"] for file in files if file],
    }
    return {key: values[0].place for key, values in suspects.items() if values}


def _setting_places(running: Value, servers: Mapping[str, Server]) -> Iterator[tuple[str, Place]]:
    """Yield the place of each setting that a fix may change, or else of a related setting."""
    for key in (field.name for field in fields(Dynamic)):
        related = running["synchronous_mode" if key.startswith("synchronous") else "ttl"]
        yield f"dynamic.{key}", (running[key] or related).place
    for host, server in servers.items():
        own = server.own
        settings = {
            "nofailover": own["tags.nofailover"] or own["tags.failover_priority"],
            "nosync": own["tags.nosync"] or own["tags.sync_priority"],
            "rewinds": server.setting("postgresql.use_pg_rewind"),
            "safety_margin": own["watchdog.safety_margin"],
            "synchronous_commit": server.parameter("synchronous_commit"),
        }
        yield from ((f"{host}.{name}", value.place) for name, value in settings.items())


def _with_watchdogs(reading: Reading, cluster: PatroniCluster) -> PatroniCluster:
    """Add the kind of each watchdog, which only the settings file can show (W4)."""
    settings = reading.settings
    hardware = {
        row.text("name").casefold()
        for row in (settings.rows("nodes", *cluster.node_keys) if settings else ())
        if row.name("watchdog", ("hardware", "software"), "kinds of watchdog") == "hardware"
    }
    members = (
        replace(m, has_hardware_watchdog=m.host.casefold() in hardware) for m in cluster.members
    )
    return replace(cluster, members=tuple(members))


def _copied_address(setup: Setup, neighbours: Sequence[Setup]) -> tuple[str, Place] | None:
    """Return the setting and the line with which a member advertises another member's endpoint."""
    for key in ("restapi.connect_address", "postgresql.connect_address"):
        own = setup.settings[key]
        others = (other.settings[key].text for other in neighbours if other is not setup)
        if own.is_literal and remote([own.text]) and own.text in others:
            return key, own.place
    return None


def _have_own_ports(setups: Sequence[Setup]) -> bool:
    return len({port_of(setup.endpoint) or "5432" for setup in setups}) == len(setups)


def _are_local(setups: Sequence[Setup]) -> bool:
    """Whether several members run on different ports of the loopback address."""
    are_loopback = all(is_loopback(s.endpoint) and not s.process.addresses for s in setups)
    return len(setups) > 1 and are_loopback and _have_own_ports(setups)


def _nodes(
    reading: Reading, setups: Mapping[str, Setup], hosts: Mapping[Process, str]
) -> dict[str, str]:
    """Return the node of each member. Members that share a host get a node each."""
    nodes = {}
    for name, setup in setups.items():
        host = nodes[name] = hosts[setup.process]
        there = [other for other in setups.values() if hosts[other.process] == host]
        if setup is there[0]:
            continue
        is_certain = reading.assembly.is_local or all(s.process.addresses for s in there)
        if copied := _copied_address(setup, there):
            reading.repeated_address(*copied)
        elif not (is_certain and _have_own_ports(there)):
            reason = (
                f"several PostgreSQL instances seem to run on {named([host])}; give each its own "
                "address or port in postgresql.connect_address"
            )
            reading.unknown(ALL, setup.settings.place, reason)
        own = [p for p in hosts if (p.kind, p.name) == ("patroni", name)]
        nodes[name] = reading.assembly.split(host, name, own)
    return nodes


def _status(reading: Reading, versions: Versions) -> Status | None:
    def essence(status: Status) -> object:
        tags = [_tags(r.tags) for r in status.rows]
        return [(row.name, row.role, row.runs) for row in status.rows], tags, status.is_paused

    lists = commonest_first(
        (read_status(reading, f) for f in reading.take("patroni list")), essence
    )
    for other in lists[1:]:
        if essence(other) != essence(lists[0]):
            reason = f"this list differs from {lists[0].place.source}; keep the latest"
            raise InputError(reason, other.place)
    if not lists:
        return None
    rows = (replace(row, tags=versions.in_effect(LOCAL, row.tags, "tags")) for row in lists[0].rows)
    return replace(lists[0], rows=tuple(rows))


def _as_listed(reading: Reading, setups: Mapping[str, Setup], status: Status) -> dict[str, Setup]:
    """The list says who is a member, and with which tags it runs."""
    listed = {}
    for row in status.rows:
        addresses = remote([row.address])
        if own := setups.get(row.name):
            reading.add(replace(own.process, addresses=(*own.process.addresses, *addresses)))
            both = (own.settings["tags"], row.tags)
            if own.is_whole and len({(_tags(t), bool(t["replicatefrom"].data)) for t in both}) > 1:
                text = (
                    f"the running tags of {named([row.name])} differ from its patroni.yml until "
                    "Patroni is reloaded"
                )
                reading.unknown(SURVIVAL, own.settings["tags"].place, text)
        else:
            process = Process(
                "patroni", addresses and remote([*addresses, row.name]), row.name, place=row.place
            )
            own = Setup(Value(None, row.place), reading.add(process), is_whole=False)
        reading.look_up(LOCAL, row.tags.leaves("tags"))
        listed[row.name] = replace(
            own, settings=own.settings.with_value("tags", row.tags), listed_at=row.address
        )
        if row.role == "Standby Leader":
            reason = "a standby cluster accepts no writes, and must be promoted manually"
            reading.unknown(WRITES, row.place, f"{reason}; check the cluster that it follows")
    if missing := sorted(setups.keys() - listed.keys()):
        text = (
            f"the cluster is checked without {named(missing)}, which patronictl list does not show"
        )
        reading.note(NoteKind.WARNING, status.place, text, id="no-member")
        reading.condition(WRITES, f"the cluster is not joined by {named(missing)}")
    return listed


def _note_no_list(reading: Reading, setups: Mapping[str, Setup]) -> None:
    remedy = "add the output of patronictl list"
    if len(setups) == 1:
        reading.lacks_members = True
        reading.missing(
            WRITES, reading.place, f"one patroni.yml does not show the other members; {remedy}"
        )
    else:
        text = f"the only members are {named([*setups])}; to confirm this, {remedy}"
        what = reading.unconfirmed(MEMBERS_WITH_FILES, "exactly these Patroni members")
        reading.note(NoteKind.ASSUMED, reading.place, text, id="members-from-files", condition=what)


def _tags(tags: Value) -> tuple[bool, bool, int]:
    """Return nofailover, nosync and sync_priority."""

    def is_set(tag: str, priority: str) -> bool:
        return bool(tags[tag].data) if tags[tag] else tags[priority].number(1, _ANY) <= 0

    nosync = is_set("nosync", "sync_priority")
    priority = 1 if nosync else tags["sync_priority"].number(1, _ANY)
    return is_set("nofailover", "failover_priority"), nosync, priority


def _log_directories(own: Value) -> dict[str, Value]:
    logs = []
    for option in (*own["bootstrap.initdb"].items, *own["postgresql.basebackup"].items):
        if isinstance(option.data, dict):
            logs.append(option["waldir"])
        elif isinstance(option.data, str) and option.data.startswith("waldir="):
            logs.append(replace(option, data=option.data.removeprefix("waldir=")))
    return {log.text: log for log in logs}


def _member(reading: Reading, host: str, server: Server, dynamic: Dynamic) -> Member:
    own = server.own
    reading.check_storage(own["postgresql.data_dir"])
    for path, log in _log_directories(own).items():
        reading.check_storage(log)
        reading.assembly.stores(server.setup.process, path)
    commit = server.setting("postgresql.parameters.synchronous_commit")
    reported = server.state["pg_settings.synchronous_commit"]
    is_overridden = bool(reported) and (reported.text in DURABLE) != (commit.text in DURABLE)
    # Only ALTER SYSTEM keeps the next reload from applying the lower level.
    if is_overridden and reported.text in DURABLE and "synchronous_commit" not in server.altered:
        reason = "the next reload may apply this lower synchronous_commit; remove it"
        reading.possible_flaw(commit.place, reason)
    elif is_overridden and reported.text in DURABLE:
        reading.condition(WRITES, "the lower synchronous_commit in Patroni's files never applies")
    commit = reported or commit
    configured = server.configured.get("synchronous_commit")
    is_altered = configured is not None and ".auto." in configured.place.source
    chosen = commit.text
    if configured and is_altered and not reported and dynamic.synchronous_mode == "off":
        # ALTER SYSTEM wins, so advice to turn on synchronous_mode must also undo a lower level.
        chosen = chosen if configured.text in DURABLE else configured.text
    level = chosen if chosen in {"off", "local"} else "on"
    if commit.text not in {"", *DURABLE, "local"}:
        is_valid = commit.text in {"off", "remote_write"}
        reason = "with this synchronous_commit, a commit may not be on disk when a host crashes"
        reading.unknown(DATA if is_valid else WRITES, commit.place, reason)
    if dynamic.synchronous_mode == "off":
        if (names := server.parameter("synchronous_standby_names")).text:
            reason = "quorate does not model synchronous_standby_names that are set manually"
            reading.unknown(SURVIVAL, names.place, reason)
    elif own["tags.replicatefrom"].data:
        reason = "quorate does not model cascading replicas in synchronous mode"
        reading.unknown(SURVIVAL, own["tags.replicatefrom"].place, reason)
    sender_timeout = server.parameter("wal_sender_timeout")
    if sender_timeout.data == 0 and dynamic.synchronous_mode != "off":
        reason = "with wal_sender_timeout 0, the primary may wait forever for a silent standby"
        reading.unknown(("survives-cut", "survives-stalled-disk"), sender_timeout.place, reason)
    has_watchdog = own["watchdog.mode"].text == "required"
    margin = int(LOCAL.default_values("watchdog.safety_margin")[0])
    is_automatic = own["watchdog.mode"].text in {"", "automatic"}
    if has_watchdog or isinstance(own["watchdog.safety_margin"].data, int):
        margin = own["watchdog.safety_margin"].number(margin, _ANY)
    repairs = ("use_pg_rewind", "remove_data_directory_on_diverged_timelines")
    return Member(
        host,
        *_tags(own["tags"]),
        synchronous_commit=level,
        rewinds=any(server.setting(f"postgresql.{key}").data for key in repairs),
        safety_margin=margin if has_watchdog else None,
        automatic_margin=margin if is_automatic else None,
        has_own_commit="postgresql.parameters.synchronous_commit" in dict(leaves(own)),
        has_own_rewind=bool(own["postgresql.use_pg_rewind"]),
        has_altered_commit=is_overridden or is_altered,
    )


def _check_assumptions(
    reading: Reading, cluster: PatroniCluster, running: Value, status: Status | None
) -> None:
    watchdogs = {member.host: cluster.watchdog_seconds(member) for member in cluster.members}
    if late := [h for h, s in watchdogs.items() if s is not None and s < cluster.dynamic.loop_wait]:
        reason = (
            f"the required watchdog would fire within loop_wait, so {named(late)} cannot become "
            "the leader"
        )
        place, remedy = (
            cluster.places[f"{late[0]}.safety_margin"],
            "raise ttl or lower safety_margin",
        )
        is_certain = bool(running) and cluster.dynamic == cluster.dynamic.adjusted
        reading.obstacle(
            place, reason, remedy, id="cannot-lead", is_certain=is_certain, claims=WRITES
        )
    own = cluster.dynamic
    margins = {n for m in cluster.members for n in (m.safety_margin, m.automatic_margin)}
    is_early = any(own.watchdog_seconds(n) <= own.unfed_seconds for n in margins if n is not None)
    if own.failsafe_mode and is_early and own != own.adjusted and not cluster.version:
        reading.condition(SURVIVAL, "Patroni is 3.2.0 or later, which adjusts invalid timers")
    if own != own.adjusted and () < cluster.version < ADJUSTS_SINCE:
        reason = "before 3.2.0, Patroni does not adjust invalid timers; raise ttl"
        reading.possible_flaw(running["ttl"].place, reason)
    usual = int(DYNAMIC.default_values("maximum_lag_on_failover")[0])
    most = running["maximum_lag_on_failover"].number(usual, _ANY)
    if most < 0:
        reason = (
            "with a negative maximum_lag_on_failover, even a replica without lag cannot take over; "
            "use a positive number of bytes"
        )
        reading.unknown(SURVIVAL, running["maximum_lag_on_failover"].place, reason)
    elif most < usual:
        reading.condition(
            SURVIVAL, f"replicas lag by at most {most} bytes (maximum_lag_on_failover)"
        )
    if status and (behind := [row for row in status.rows if row.lag * _MIB > max(most, 0)]):
        reason = (
            "replicas lag by more than maximum_lag_on_failover, "
            f"and cannot take over: {named([row.name for row in behind])}; "
            "if the lag was brief, save patronictl list again"
        )
        reading.unhealthy(behind[0].place, reason)
    if running and not all(member.rewinds for member in cluster.members):
        text = "without use_pg_rewind, a member that was ahead of a new primary cannot follow it"
        reading.note(NoteKind.DOUBTFUL, running.place, text, id="no-rewind")


def _check_watchdog_devices(
    reading: Reading, cluster: PatroniCluster, setups: Mapping[str, Setup]
) -> None:
    """Compare each member's watchdog with the devices that its container can open (W1, K19)."""
    assumed = []
    for member in cluster.members:
        watchdog, unit = setups[member.host].settings["watchdog"], setups[member.host].process.unit
        path = PurePosixPath(watchdog["device"].text or "/dev/watchdog")
        devices = unit.devices if unit and "$" not in str(path) else None
        is_given = any(map(path.is_relative_to, devices or ()))
        if member.safety_margin is None:
            if (is_given or member.has_hardware_watchdog) and fires_early(cluster, member):
                text = "the watchdog resets a primary before failsafe mode helps; raise ttl"
                reading.note(NoteKind.WARNING, watchdog.place, text, id="early-given-watchdog")
        elif devices is not None and not is_given and not member.nofailover:
            problem = "a member requires a watchdog that its container lacks, so it can never lead"
            remedy = f"add {named([str(path)])} to the service's devices, or change watchdog.mode"
            reading.defect(watchdog["mode"].place, problem, remedy, id="no-watchdog")
        else:
            assumed.append(member.host)
    if assumed:
        text = (
            f"the watchdog can be opened on {named(assumed)}; otherwise the member never becomes "
            "the leader"
        )
        reading.note(NoteKind.ASSUMED, reading.place, text, id="watchdog-device")


def _note_unseen(reading: Reading, cluster: PatroniCluster, names: Sequence[str]) -> None:
    if names:
        text = f"the patroni.yml of {named(names)} (not supplied) uses the default settings"
        reading.note(NoteKind.ASSUMED, reading.place, text, id="unseen-file")
        reading.condition(SURVIVAL, f"the patroni.yml of {named(names)} allows a failover")
        if cluster.is_synchronous:
            what = f"the patroni.yml of {named(names)} does not lower synchronous_commit"
            reading.condition((*DATA, "no-dual-activity"), what)


def _with_roles(
    reading: Reading,
    cluster: PatroniCluster,
    status: Status,
    hosts: Mapping[str, str],
    down: Sequence[str],
) -> PatroniCluster:
    primary = next((hosts[row.name] for row in status.rows if row.role == "Leader"), "")
    doubt = "" if primary else "patronictl list shows no leader"
    if doubt:
        what = "the cluster gets a leader again"
        reading.note(NoteKind.NOW, status.place, doubt, id="members-down", condition=what)
    standbys = tuple(hosts[row.name] for row in status.rows if row.is_standby)
    return replace(cluster, primary=primary, standbys=standbys, now=Now(tuple(down), doubt=doubt))
