"""Finds the members of etcd: in a member list, or else in the options of their first start."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from quorate.checker.notes import NoteKind
from quorate.errors import InputError, Place
from quorate.families.etcd.config import EtcdCluster, EtcdMember
from quorate.families.etcd.known import SETTINGS
from quorate.families.etcd.outputs import Listed, kubernetes_nodes, member_list
from quorate.families.kit.cluster import Host, Now, Site
from quorate.families.kit.databases.compose import Service, note_services, services_of
from quorate.families.kit.databases.hosts import Process, remote
from quorate.families.kit.databases.reading import ALL, SURVIVAL, Reading, Text
from quorate.families.kit.databases.values import (
    Value,
    from_environment,
    from_yaml,
    lines_of,
    words_of,
)
from quorate.families.kit.runs import named

ADD_THE_LIST = "add the output of etcdctl member list"
_URLS = ("initial-advertise-peer-urls", "advertise-client-urls", "listen-peer-urls")
_COMMAND = re.compile(r"ExecStart=|(?:exec )?(?:\S*/)?etcd\s")


@dataclass(frozen=True)
class _Setup:
    """The `options` of one process, or a part of them."""

    options: Value
    process: Process
    is_manifest: bool = False

    @property
    def first_members(self) -> list[Listed]:
        urls: dict[str, list[str]] = {}
        value = self.options["initial-cluster"]
        for entry in filter(None, map(str.strip, value.text.split(","))):
            name, _, url = entry.partition("=")
            if not (name and url) or "$" in entry:
                return []
            urls.setdefault(name, []).append(url)
        return [Listed("", name, tuple(urls[name]), is_learner=False) for name in sorted(urls)]

    @property
    def forces(self) -> bool:
        return self.options["force-new-cluster"].text.lower() not in {"", "false", "f", "0"}


def _flags(words: Sequence[Value]) -> dict[str, Value]:
    """A flag without a value is true."""
    flags: dict[str, Value] = {}
    open_flag = ""
    for word in words:
        if word.text.startswith("-"):
            name, sign, text = word.text.lstrip("-").partition("=")
            flags[name], open_flag = (
                replace(word, data=text if sign else True),
                "" if sign else name,
            )
        elif open_flag:
            # Go ends its flags at a word after one that takes none, and leaves that one true.
            if open_flag != "force-new-cluster":
                flags[open_flag] = word
            open_flag = ""
    return flags


def _after_etcd(words: Sequence[Value]) -> Sequence[Value]:
    """Its arguments, also where a shell or docker runs it."""
    if len(words) > 2 and words[1].text == "-c":
        words = words_of(words[2])
    starts = (
        n
        for n, word in enumerate(words)
        if re.fullmatch(r"(ExecStart=)?([^-]\S*/|/)?etcd", word.text)
    )
    return words[next(starts, 0) + 1 :]


def _from_variables(variables: Mapping[str, Value]) -> dict[str, Value]:
    options = {
        name.removeprefix("ETCD_").lower().replace("_", "-"): value
        for name, value in variables.items()
        if name.startswith("ETCD_") and value.text
    }
    # Debian's unit passes these on.
    return options | (_flags(words_of(more)) if (more := variables.get("DAEMON_ARGS")) else {})


def _options_in(file: Text) -> Value:
    if file.kind == "etcd yaml":
        return from_yaml(file.text, file.source)
    if file.kind == "etcd manifest":
        options: dict[str, Value] = {}
        for container in from_yaml(file.text, file.source)["spec.containers"].items:
            words = [*container["command"].items, *container["args"].items]
            if words and words[0].text.endswith("etcd"):
                variables = {row["name"].text: row["value"] for row in container["env"].items}
                options = _from_variables(variables) | _flags(words)
    else:
        options = _from_variables(from_environment(file.text, file.source))
        for line in lines_of(file.text, file.source, joined=True):
            if _COMMAND.match(line.text):
                flags = _flags(_after_etcd(words_of(line))).items()
                # Red Hat's unit repeats some variables as flags.
                options |= {k: v for k, v in flags if not re.match(r"\$\{?ETCD_", v.text)}
    return Value(options, Place(file.source))


def _addresses(options: Value) -> tuple[str, ...]:
    return remote(url for key in _URLS for url in options[key].text.split(","))


def _setups(reading: Reading, services: Sequence[Service]) -> Iterator[_Setup]:
    for service in (service for service in services if service.program == "etcd"):
        if {"grpc-proxy", "gateway"} & {word.text for word in service.words[:2]}:
            continue
        options = Value(_from_variables(service.variables) | _flags(service.words), service.place)
        if file := service.file(options["config-file"].text):
            options = from_yaml(file.text, file.source)
        yield _Setup(options, service.process("etcd", options["name"].text, _addresses(options)))
    for file in reading.take("etcd manifest", "etcd yaml", "etcd environment"):
        options = _options_in(file)
        name = "" if re.search("[$%]", options["name"].text) else options["name"].text
        process = reading.add(Process("etcd", _addresses(options), name, file.home))
        yield _Setup(options, process, file.kind == "etcd manifest")


def _listed(reading: Reading) -> list[Listed]:
    files = reading.take("member list")
    lists = [*map(member_list, files)]
    for file, members in zip(files, lists, strict=True):
        if members != lists[0]:
            reason = (
                f"this member list differs from {files[0].source}; "
                "keep those of one cluster and time"
            )
            raise InputError(reason, file.source)
        if any(member.is_learner is None for member in members):
            reading.condition(
                SURVIVAL, "no member of etcd is a learner, which this list does not show"
            )
    return lists[0] if lists else []


def _guessed(
    reading: Reading, setups: Sequence[_Setup], *, is_compose: bool
) -> tuple[list[Listed], bool]:
    """And whether that is a fair guess (E3)."""
    having = [setup for setup in setups if setup.options["initial-cluster"]]
    longest = max((setup.first_members for setup in having), key=len, default=[])
    place = having[0].options["initial-cluster"].place if having else setups[0].options.place
    if not longest:
        is_single = is_compose and not (having or setups[1:] or setups[0].options["config-file"])
        if not is_single:
            reading.unknown(
                ALL, place, f"the files do not name the members of etcd; {ADD_THE_LIST}"
            )
        own = {setup.process.name or "default": setup.process.addresses for setup in setups}
        return [Listed("", name, own[name], is_learner=False) for name in own], is_single
    tokens = {setup.options["initial-cluster-token"].text or "etcd-cluster" for setup in having}
    differ = len(tokens) > 1 or any(setup.first_members != longest for setup in having)
    others = {setup.process.name for setup in setups} - {"", *(member.name for member in longest)}
    if differ or others or any(s.is_manifest or s.options["config-file"] for s in having):
        reason = f"initial-cluster shows only how etcd was first started; {ADD_THE_LIST}"
        reading.unknown(ALL, place, reason)
        return longest, False
    if any(setup.options["initial-cluster-state"].text == "existing" for setup in setups):
        what = f"all members in initial-cluster vote, and no others ({ADD_THE_LIST})"
        reading.condition(SURVIVAL, what)
    else:
        text = f"the members of etcd are still those of initial-cluster; to be sure, {ADD_THE_LIST}"
        reading.note(NoteKind.ASSUMED, place, text, id="initial-cluster")
    return longest, True


def read_members(
    reading: Reading, services: Sequence[Service]
) -> list[tuple[EtcdMember, Process | None]]:
    """Without their hosts, and with the processes of those that run."""
    setups, is_compose = [*_setups(reading, services)], any(s.program == "etcd" for s in services)
    for setup in setups:
        reading.look_up(SETTINGS, setup.options.leaves())
    listed, is_known = _listed(reading), True
    if setups and not listed:
        listed, is_known = _guessed(reading, setups, is_compose=is_compose)
    members: list[tuple[EtcdMember, Process | None]] = []
    used: list[_Setup] = []
    for row in listed:
        addresses = remote(row.urls)
        own = [s for s in setups if row.name and s.process.name == row.name]
        own = own or [s for s in setups if any(map(s.process.is_at, addresses))]
        used += own
        url = re.sub("//.*@", "//", row.urls[0]) if row.urls else ""
        forces = any(setup.forces for setup in own)
        member = EtcdMember(
            row.name or row.id, "", bool(row.is_learner), forces, row.id, url, is_known=is_known
        )
        addresses += tuple(address for setup in own for address in setup.process.addresses)
        if addresses and not is_compose and [r.name for r in listed].count(row.name) == 1:
            addresses += remote([row.name])
        if is_compose and not own and not row.id:
            reason = f"no service runs {named([row.name])} of initial-cluster; {ADD_THE_LIST}"
            reading.unknown(SURVIVAL, reading.place, reason)
        if row.client_urls and addresses and listed[1:] and _are_local(row.client_urls):
            reason = f"{named([row.name])} advertises the loopback, so other hosts do not find it"
            reading.unknown(SURVIVAL, reading.place, reason)
        has_run = row.name and row.client_urls != ""
        members.append(
            (member, reading.add(Process("etcd", addresses, row.name)) if has_run else None)
        )
    for setup in setups:
        if setup.forces and setup not in used:
            reason = (
                "force-new-cluster is set, and the file does not say for which member; remove it"
            )
            reading.unknown(ALL, setup.options["force-new-cluster"].place, reason)
        elif setup.process.name and setup not in used:
            text = f"{named([setup.process.name])} has a file, but is not a member of etcd"
            reading.note(NoteKind.WARNING, setup.options.place, text, id="no-member")
        _check_clients(reading, setup)
    return members


def _check_clients(reading: Reading, setup: _Setup) -> None:
    """Clients learn where the other members are from what these advertise (P8)."""
    for key in (*_URLS, "listen-client-urls"):
        is_alone = len(setup.first_members) == 1 or not setup.process.addresses
        if _are_local(setup.options[key].text) and not is_alone:
            reason = f"with this {key}, other hosts do not reach the member"
            reading.unknown(SURVIVAL, setup.options[key].place, reason)


def _are_local(urls: str) -> bool:
    return all(re.search(r"//(localhost|127\.|\[::1\])", url) for url in urls.split(","))


def placed(
    members: Sequence[tuple[EtcdMember, Process | None]], hosts: Mapping[Process, str]
) -> tuple[EtcdMember, ...]:
    return tuple(
        replace(m, host=hosts[p]) if p else replace(m, forces_new_cluster=False) for m, p in members
    )


def read_cluster(reading: Reading) -> EtcdCluster:
    services = services_of(reading)
    members = read_members(reading, services)
    running = [process for _, process in members if process]
    if not running:
        raise InputError(f"no member of etcd was found here; {ADD_THE_LIST}", reading.place)
    note_services(services, reading)
    hosts = reading.hosts(running)
    nodes = tuple(Host(name) for name in sorted({hosts[process] for process in running}))
    cluster = EtcdCluster(reading.name, nodes, placed(members, hosts))
    for file in reading.take("kubernetes nodes"):
        cluster = _with_zones(cluster, file, {p: hosts[p] for p in running}, reading)
    return cluster


def _with_zones(
    cluster: EtcdCluster, file: Text, hosts: Mapping[Process, str], reading: Reading
) -> EtcdCluster:
    place, rows = Place(file.source), [*kubernetes_nodes(file)]
    own = {
        host: row
        for row in rows
        for process, host in hosts.items()
        # k3s adds a random suffix to the name of the node.
        if re.sub("-[0-9a-f]{8}$", "", process.name) == row.name
        or any(map(process.is_at, remote([row.name, row.address])))
    }
    zones = {host.name: host.site for host in cluster.nodes if host.site}
    zones |= {host: row.zone for host, row in own.items() if row.zone}
    if missing := [name for name in cluster.names if name not in zones]:
        text = (
            f"there is no zone for {named(missing)}; add -o wide -L topology.kubernetes.io/zone, "
            "or give all sites with --with"
        )
        reading.note(NoteKind.WARNING, place, text, id="no-zone")
        zones = {}
    elif len({*zones.values()}) == 1:
        text = "all members are in one zone, whose loss nothing survives"
        reading.note(NoteKind.WARNING, place, text, id="one-zone")
    if others := [row.name for row in rows if row.is_control_plane and row not in own.values()]:
        text = f"{named(others)} of the control plane: no member of etcd, so not checked"
        reading.note(NoteKind.WARNING, place, text, id="no-member")
    if down := [host for host, row in own.items() if not row.is_ready]:
        reading.note(NoteKind.NOW, place, f"not ready: {named(down)}", id="members-down")
    return replace(
        cluster,
        nodes=tuple(Host(name, site=zones.get(name)) for name in cluster.names),
        sites=tuple(map(Site, sorted({*zones.values()}))),
        now=Now(tuple(down)),
    )
