"""Makes one cluster of the servers and sentinels that have files, and of those that these know."""

import os
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import product
from pathlib import Path

from quorate.checker.notes import NoteKind
from quorate.errors import InputError, Place, input_arguments
from quorate.families.deployment.hosts import TOP, Process, host_names, is_loopback, remote
from quorate.families.deployment.reading import ALL, DATA, SUBFOLDERS, SURVIVAL, WRITES, Reading
from quorate.families.deployment.values import Value, commonest_first
from quorate.families.kit.cluster import Host
from quorate.families.kit.machines import host_of, same_machine
from quorate.families.kit.runs import named
from quorate.families.kit.timers import Timer
from quorate.families.sentinel.config import (
    Connection,
    Endpoint,
    Monitor,
    Persistence,
    SentinelCluster,
    Server,
)
from quorate.families.sentinel.readers.access import Access, is_forwarded
from quorate.families.sentinel.readers.defects import report
from quorate.families.sentinel.readers.setups import Directive, Setup, read_setups
from quorate.families.sentinel.readers.status import Status, entries_in
from quorate.families.sentinel.settings import AGREEMENT
from quorate.families.sentinel.timers import FAILOVER_TIMEOUT, REPLICATION_TIMERS
from quorate.files.source import shown as shown_path

_SERVER_SETTINGS = {
    "priority": ("replica-priority",),
    "min_replicas": ("min-replicas-to-write", "min-replicas-max-lag"),
    "max_lag": ("min-replicas-max-lag", "min-replicas-to-write"),
    "persistence": ("appendonly", "save"),
}
_SENTINEL_SETTINGS = {
    "quorum": ("sentinel.monitor",),
    "down_after": ("sentinel.down-after-milliseconds", "sentinel.monitor"),
}
"""The directive behind each field that a fix may change, and the one beside which it belongs."""


@dataclass(frozen=True, order=True)
class _Id:
    """What tells one process from another."""

    host: str
    port: int


def read_cluster(reading: Reading, wanted: str | None) -> SentinelCluster:
    """Read the cluster of one master. If there are several, `wanted` selects it."""
    setups = read_setups(reading)
    groups = sorted({d[0].text for setup in setups for d in setup.every("sentinel.monitor")})
    if not groups:
        raise reading.incomplete("no sentinel monitors a master here; add each sentinel.conf")
    if groups[1:] and wanted not in groups:
        remedy = 'choose one with name = "..." in a settings file (--with)'
        raise InputError(f"the sentinels monitor {named(groups)}; {remedy}", reading.place)
    return _Group(reading, setups, wanted if wanted and groups[1:] else groups[0]).cluster()


class _Group:
    """The processes around the master of this `name`."""

    def __init__(self, reading: Reading, setups: Sequence[Setup], name: str) -> None:
        self.reading, self.name = reading, name
        self.status = Status(reading, name)
        setups = self.status.applied_to(setups)
        self.sentinels = [setup for setup in setups if setup.every("sentinel.monitor", name)]
        # The file of a process that is down may predate a failover.
        self.current = [setup for setup in self.sentinels if not setup.is_down] or self.sentinels
        self.servers = [setup for setup in setups if not setup.is_sentinel]
        self.assembly = reading.assembly
        self.assembly.is_local = self._are_local()
        self.processes = {setup: self._process(setup) for setup in (*self.servers, *self.sentinels)}
        for setup in self.servers:
            for path in setup.data_files:
                self.assembly.stores(self.processes[setup], path)
        self.setting_places: dict[str, Place] = {}
        self.mentioned: dict[tuple[str, ...], Process] = {}
        self.chained: set[_Id] = set()
        self.flags = dict(self._outputs())
        sources = (server.source for server in self.servers if server.source)
        for directive in (*self._known("monitor"), *self._known("known-replica"), *sources):
            self._mention("redis", directive)
        for directive in self._known("known-sentinel"):
            self._mention("sentinel", directive)
        if not (self.assembly.is_local or any(p.addresses for p in self.assembly.processes)):
            reason = (
                "every address is a loopback address or a variable, and a single machine cannot "
                "survive a crash"
            )
            raise reading.incomplete(f"{reason}; give the addresses of the hosts")
        self._place_the_rest()
        self.hosts = self.assembly.hosts()

    def _known(self, key: str, *sentinels: Setup) -> list[Directive]:
        """The directives with this key that these sentinels know, or by default any sentinel. All
        are assumed to know what a saved output shows."""
        own = [d for s in sentinels or self.current for d in s.every(f"sentinel.{key}", self.name)]
        return own + [directive for directive in self.flags if directive.name == key]

    def _outputs(self) -> Iterator[tuple[Directive, Mapping[str, str]]]:
        for file in self.status.take("sentinel output"):
            for entry, place in entries_in(self.reading, file):
                flags = entry["flags"].split(",")
                key = "known-sentinel" if "sentinel" in flags else "known-replica"
                if "quorum" in entry:
                    key = "monitor" if entry["name"] == self.name else ""
                yield Directive(key, (entry["ip"], entry["port"]), place), entry

    # Where the processes are

    def _are_local(self) -> bool:
        """Whether several servers or several sentinels use different ports of one loopback."""
        setups = (*self.servers, *self.sentinels)
        masters = [setup.value("sentinel.monitor", self.name).text for setup in self.sentinels]
        has_address = any(setup.instance or remote(setup.addresses) for setup in setups)
        have_own_ports = len({setup.port for setup in setups}) == len(setups)
        are_loopback = all(map(is_loopback, masters)) and not has_address
        return max(len(self.servers), len(self.sentinels)) > 1 and are_loopback and have_own_ports

    def _target(self, directive: Directive) -> tuple[str, int]:
        """The address and port in a directive, or those to which that endpoint is forwarded."""
        address, port = directive[0].text, directive[1].number(0)
        behind = self.assembly.forwarded(address, port)
        return (behind[0].name, behind[1]) if behind else (address, port)

    def _process(self, setup: Setup) -> Process:
        """A sentinel's file lacks its own address, which the others have beside its id."""
        kind, addresses = "sentinel" if setup.is_sentinel else "redis", setup.addresses
        known = (d for s in self.sentinels for d in s.every("sentinel.known-sentinel", self.name))
        addresses += (
            d[0].text for d in known if d[2] and d[2].text == setup.value("sentinel.myid").text
        )
        if setup.instance:
            addresses = setup.bound if is_forwarded(self.reading, setup) else addresses
            return self.assembly.start(setup.instance, addresses=addresses)
        own = remote(addresses) or remote(self._named_like(setup.home))
        return self.reading.add(Process(kind, own, home=setup.home, place=setup.place))

    def _named_like(self, home: str) -> Iterator[str]:
        """The addresses in the sentinels' files after which this folder is named."""
        for setup, key in product(self.sentinels, ("monitor", "known-replica", "known-sentinel")):
            for directive in setup.every(f"sentinel.{key}", self.name):
                if same_machine(home.rpartition("/")[2], directive[0].text):
                    yield directive[0].text

    def _mention(self, kind: str, directive: Directive) -> None:
        addresses = remote([self._target(directive)[0]])
        if not (addresses or (self.assembly.is_local and is_loopback(directive[0].text))):
            reason = (
                "this is a variable or a loopback address, so it does not identify another host"
            )
            self.reading.unknown(ALL, directive.place, reason)
        if directive.arguments[:2] not in self.mentioned:
            self.mentioned[directive.arguments[:2]] = self.reading.add(
                Process(kind, addresses, place=directive.place)
            )

    def _place_the_rest(self) -> None:
        """A server without an address is the only one of its role that has no file yet. A single
        sentinel is taken to be beside the only server that has none."""
        masters = [server for server in self.servers if not server.source]
        replicas = [server for server in self.servers if server.source]
        servers = [*self._known("monitor"), *self._known("known-replica")]
        others = [self.mentioned[d.arguments[:2]] for d in self._known("known-sentinel")]
        self._place(masters, self._known("monitor"), [self.processes[s] for s in self.servers])
        self._place(
            replicas, self._known("known-replica"), [self.processes[s] for s in self.servers]
        )
        if (
            others
            and not self.sentinels[1:]
            and (host := self._place(self.sentinels, servers, others))
        ):
            self.reading.condition(SURVIVAL, f"this sentinel.conf belongs to {named([host])}")

    def _place(
        self, setups: Sequence[Setup], among: Sequence[Directive], taken: Sequence[Process]
    ) -> str:
        hosts = host_names(self.assembly.processes)
        addressed = {hosts[process] for process in hosts if process.addresses}
        unplaced = [s for s in setups if hosts[self.processes[s]] not in addressed]
        free = {hosts[self.mentioned[d.arguments[:2]]] for d in among} - {hosts[p] for p in taken}
        if len(unplaced) != 1 or len(free) != 1:
            return ""
        old, [host] = self.processes[unplaced[0]], free
        addresses = remote(a for p in hosts if hosts[p] == host for a in p.addresses)
        new = self.processes[unplaced[0]] = replace(old, addresses=addresses)
        self.assembly.processes[self.assembly.processes.index(old)] = new
        return host

    def _id(self, of: Setup | Directive) -> _Id:
        if isinstance(of, Setup):
            port = of.listening_port if is_forwarded(self.reading, of) else of.port
            return _Id(self.hosts[self.processes[of]], port)
        return _Id(self.hosts[self.mentioned[of.arguments[:2]]], self._target(of)[1])

    def _endpoint(self, own: _Id) -> Endpoint:
        addresses = (a for p, host in self.hosts.items() if host == own.host for a in p.addresses)
        return Endpoint(
            next(addresses, "127.0.0.1" if self.assembly.is_local else ""),
            own.port,
            self.sentinels[0].uses_tls,
            says_slave=any(() < setup.version < (5,) for setup in self.servers),
        )

    def _by_id(self, setups: Sequence[Setup]) -> dict[_Id, Setup]:
        found: dict[_Id, Setup] = {}
        for setup in setups:
            own = self._id(setup)
            is_loose = setup.home == TOP and setups[1:] and not self._endpoint(own).address
            first = found.setdefault(own, setup)
            if first is not setup and (copy := self._with_copied_address()):
                setting = "sentinel announce-ip" if copy.is_sentinel else "replica-announce-ip"
                self.reading.repeated_address(setting, copy.announced("ip").place)
            elif first is not setup and remote(setup.bound) and not setup.instance:
                if first.essence != setup.essence or not TOP != first.home == setup.home:
                    reason = "two files have the same address and port"
                    remedy = self._narrower(first, setup) or "keep the one in use, or correct bind"
                    self.reading.unknown(ALL, setup.place, f"{reason}; {remedy}")
            elif first is not setup or is_loose:
                reason = "the files do not show on which host each process runs"
                remedy = self._narrower(first, setup) or SUBFOLDERS
                self.reading.missing(ALL, setup.place, f"{reason}; {remedy}")
        return found

    def _with_copied_address(self) -> Setup | None:
        """Return a process that announces the endpoint of one in another host's subfolder."""
        homes: dict[tuple[str, int], str] = {}
        for setup in (*self.sentinels, *self.servers):
            address = setup.announced("ip").text
            is_on_host = remote([address]) and setup.home != TOP and not setup.instance
            if is_on_host and homes.setdefault((address, setup.port), setup.home) != setup.home:
                return setup
        return None

    def _narrower(self, *conflicting: Setup) -> str:
        """Suggest the subfolder that has the cluster, if a conflicting file lies outside it."""
        members = (*self.sentinels, *(server for server in self.servers if server.source))
        folders = [Path(setup.place.source).parent for setup in members]
        if any(s.instance for s in members) or len({own.anchor for own in folders}) > 1:
            return ""
        folder = Path(os.path.commonpath(folders))
        inside = [s for s in self.servers if Path(s.place.source).is_relative_to(folder)]
        outside = [s for s in conflicting if not s.is_sentinel and s not in inside]
        if not outside or all(server.source for server in inside):
            return ""
        command = f"quorate check {input_arguments(shown_path(folder), None)}"
        return f"if {named([outside[0].place.source])} is not in use, run {command}"

    # Which of them run

    def _running(self, key: str, given: Mapping[_Id, Setup], *certain: _Id) -> list[_Id]:
        """V3. If several have files, one without is taken to be gone."""
        known = {self._id(d): d for d in self._known(key)}
        flags = [(self._id(d), entry["flags"]) for d, entry in self.flags.items() if d.name == key]
        down = {own for own, words in flags if "s_down" in words or "disconnected" in words}
        unseen = known.keys() - {*given, *certain, *dict(flags)}
        down |= {own for own, setup in given.items() if setup.is_down}
        kind = key.removeprefix("known-")
        usable = {count for count, _, _ in self.status.usable}
        if kind == "sentinel" and usable == {len({*known, *given} - down)}:
            unseen = set()
        if len(given) > 1:
            if any(not self._endpoint(own).address for own in given) and unseen:
                reason = (
                    f"the files do not show which {kind} has which address; add bind to the copies"
                )
                self.reading.missing(ALL, self.reading.place, reason)
            down |= unseen
        elif unseen:
            self.reading.condition(
                SURVIVAL, f"a {kind} runs on each of {named(sorted(o.host for o in unseen))}"
            )
        if down := down - {*certain}:
            alive = {own.host for own in {*known, *given, *certain} - down}
            hosts = named(sorted(f"{o.host}:{o.port}" if o.host in alive else o.host for o in down))
            text = (
                f"known {kind}s that are down or whose files were not supplied are treated as "
                f"permanently down: {hosts}"
            )
            place = (known.get(min(down)) or given[min(down)]).place
            self.reading.note(NoteKind.WARNING, place, text, id="remembered")
            self.reading.condition(
                ("no-dual-activity", "no-lost-write"), f"no {kind} runs on {hosts} again"
            )
        return sorted({*known, *given} - down | {*certain})

    def _monitors(self) -> Iterator[Monitor]:
        given, reading = self._by_id(self.sentinels), self.reading
        running = self._running("known-sentinel", given)
        first = self.current[0]
        ids = [
            setup.value("sentinel.myid") for setup in self.sentinels if setup.value("sentinel.myid")
        ]
        if len({value.text for value in ids}) < len(ids):
            report(
                reading,
                commonest_first(ids, lambda value: value.text)[1].place,
                "two sentinels have the same myid, so they ignore each other",
                "stop one of them, and remove this line from its file",
                id="redis-link",
                is_certain=len(given) == len(self.sentinels),
            )
        if len(running) == 1 and not (ids or first.instance):
            reading.lacks_members = True
            reason = (
                "this sentinel.conf has never been used, so it does not list the other sentinels"
            )
            reading.missing(ALL, first.place, f"{reason}; {SUBFOLDERS}")
        for setup in self.sentinels:
            if setup.is_mounted_alone:
                text = (
                    "a sentinel cannot save its votes and its master in a file that is mounted by "
                    "itself; mount the file's directory instead"
                )
                reading.note(NoteKind.WARNING, setup.place, text, id="file-not-kept")
            elif not setup.is_kept:
                text = "a sentinel forgets its votes and its master whenever its container starts"
                reading.note(NoteKind.ASSUMED, setup.place, text, id="file-rewritten")
        for own in running:
            setup = given.get(own, first)
            known = {self._id(d) for d in self._known("known-sentinel", setup)}
            has_run = setup.value("sentinel.myid") or setup.every(
                "sentinel.known-sentinel", self.name
            )
            if has_run and {*running} - {*known, self._id(setup)}:
                reason = (
                    "this sentinel has not discovered all the others, so the sentinels disagree "
                    "about the majority"
                )
                reading.unknown(ALL, setup.place, reason)
            self._record_places(own.host, setup, _SENTINEL_SETTINGS, self.name)
            for directive in self._known("known-sentinel", setup):
                if self._id(directive) not in running:
                    self.setting_places[f"{own.host}.gone"] = directive.place
            down_after = setup.every("sentinel.down-after-milliseconds", self.name)
            yield Monitor(
                own.host,
                setup.number("sentinel.monitor", self.name),
                setup.number("sentinel.down-after-milliseconds", self.name),
                tuple(
                    gone.host
                    for gone in sorted((known if has_run else {*known, *given}) - {*running})
                ),
                self._endpoint(own),
                has_file=own in given,
                down_after_place=down_after[-1].place if down_after else None,
            )

    def _other_timers(self) -> Iterator[Timer]:
        for setup in self.sentinels:
            if (line := setup.last("sentinel.failover-timeout", self.name)).parsed:
                yield FAILOVER_TIMEOUT.of(line.parsed, line.place)
        for setup, timer in product(self.servers, REPLICATION_TIMERS):
            if (line := setup.last(timer.setting)).parsed:
                yield timer.of(line.parsed, line.place)

    def _members(self, master: _Id) -> dict[_Id, Setup]:
        """The servers with files that are of this master. Sentinels do not find a replica of a
        replica, or one that follows another master."""
        known, members = {master, *map(self._id, self._known("known-replica"))}, {}
        given = self._by_id(self.servers)
        sources = {own: self._id(s.source) if s.source else own for own, s in given.items()}
        replicas = (known | {own for own in given if sources[own] == master}) - {master}
        for own, setup in given.items():
            source = sources[own]
            if own not in known and source in replicas:
                self._note_chain(setup, source, given.get(master), len(replicas))
                if own in self.chained:
                    members[own] = setup
                continue
            if own not in known and source != master:
                if master not in given and not setup.source:
                    reason = "the sentinels do not monitor the address and port of this master"
                    self.reading.unknown(ALL, setup.place, reason)
                text = (
                    f"the server on {named([own.host])} does not follow the monitored master, "
                    "and is left out"
                )
                self.reading.note(NoteKind.WARNING, setup.place, text, id="no-member")
                continue
            if source != master and setup.is_kept and not setup.is_down:
                reason = (
                    "this file and the sentinels disagree about the master; copy all files "
                    "again, or run CONFIG REWRITE on the server"
                )
                self.reading.unknown(WRITES, setup.last("replicaof").place, reason)
            members[own] = setup
        return members

    def _note_chain(self, setup: Setup, source: _Id, master: Setup | None, replicas: int) -> None:
        """Report a replica of a replica (R11). It is a defect if the master needs that replica.

        The model has no chains, so it then describes the cluster with the defect corrected.
        """
        own, place, limits = self._id(setup), setup.last("replicaof").place, master or setup
        follower, relay = named([own.host]), named([source.host])
        problem = f"{follower} follows the replica {relay}"
        remedy = f"point replicaof on {follower} at the master"
        needed = limits.number("min-replicas-max-lag") and limits.number("min-replicas-to-write")
        if needed < replicas:
            text = f"{problem}, so the sentinels cannot promote it, and it is left out; {remedy}"
            self.reading.note(NoteKind.WARNING, place, text, id="no-member")
            return
        self.chained.add(own)
        harm = f"writes stop if {relay} crashes" if needed == replicas else "all writes are refused"
        problem += f" and does not count for the master's min-replicas-to-write, so {harm}"
        report(self.reading, place, problem, remedy, id="chained-replica")

    def _nodes(
        self, running: Sequence[_Id], master: _Id, given: Mapping[_Id, Setup]
    ) -> dict[_Id, str]:
        """Return the node of each server. Servers that share a host get a node each."""
        known = {self._id(d): self.mentioned[d.arguments[:2]] for d in self._known("known-replica")}
        nodes = {master: master.host}
        for own in (own for own in running if own != master):
            if own.host not in nodes.values():
                nodes[own] = own.host
                continue
            process = self.processes[given[own]] if own in given else known[own]
            if not (own in known or process.addresses or self.assembly.is_local):
                reason = "the files do not show whether several servers share a host; add bind"
                self.reading.missing(ALL, given[own].place, f"{reason}, or {SUBFOLDERS}")
            nodes[own] = self.assembly.split(own.host, f"{own.host}-{own.port}", [process])
        return nodes

    def _servers(self, master: _Id, given: Mapping[_Id, Setup]) -> Iterator[Server]:
        running, reading = self._running("known-replica", given, master), self.reading
        has_run = any(setup.value("sentinel.myid") or setup.instance for setup in self.sentinels)
        if len(running) == 1 and not has_run:
            if self.assembly.is_local:
                # No further replica would let the cluster survive the loss of its only machine.
                reason = "the files show no replica; add the redis.conf of each server"
                reading.unknown((*DATA, "no-dual-activity"), reading.place, reason)
            else:
                reading.missing(WRITES, reading.place, f"the files show no replica; {SUBFOLDERS}")
        for setup in self.current:
            known = {master, *map(self._id, self._known("known-replica", setup))}
            if setup.value("sentinel.myid") and (
                strangers := sorted({*running} - known - self.chained)
            ):
                reason = (
                    "this sentinel has not discovered the replica on "
                    f"{named([s.host for s in strangers])}"
                )
                reading.unknown(SURVIVAL, setup.place, reason)
        if master not in given and self.sentinels[0].instance:
            reading.unknown(
                ALL,
                self._known("monitor")[0].place,
                "no service has the monitored address and port; name the service",
            )
        nodes = self._nodes(running, master, given)
        if unseen := [own.host for own in running if own not in given]:
            like = f"the settings of {named([min(given).host])}" if given else "the defaults"
            reading.guess(f"the redis.conf of {named(unseen)} has {like}")
        model = given[min(given)] if given else Setup([], reading.place, "")
        shown = {
            self._id(d): Value(e.get("slave-priority"), d.place)
            for d, e in self.flags.items()
            if d.name
        }
        for own in running:
            setup = given.get(own, model)
            source = self._id(setup.source) if setup.source else own
            if not setup.is_kept and source not in running:
                reading.unknown(
                    WRITES,
                    setup.place,
                    "after a restart, this server replicates from a server that no longer exists",
                )
            reading.check_storage(setup.value("dir"))
            if own in given:
                self._record_places(nodes[own], setup, _SERVER_SETTINGS)
            yield Server(
                nodes[own],
                shown[own].number(0) if shown.get(own) else setup.number("replica-priority"),
                setup.number("min-replicas-to-write"),
                setup.number("min-replicas-max-lag"),
                _persistence(setup),
                "" if setup.is_kept or source not in running else nodes[source],
                self._endpoint(own),
            )

    def cluster(self) -> SentinelCluster:
        first, *others = commonest_first(self._known("monitor"), self._id)
        master = self._id(first)
        for other in (other for other in others if self._id(other) != master):
            reason = (
                "the sentinels disagree about the master "
                f"({named([master.host, str(host_of(other[0].text))], 'or')})"
            )
            self.reading.unknown(
                ALL, other.place, f"{reason}; copy the files from the same cluster at the same time"
            )
        members = self._members(master)
        servers, monitors = tuple(self._servers(master, members)), tuple(self._monitors())
        if not monitors:
            raise InputError(
                "all sentinels are shown as down; save the output again", self.reading.place
            )
        self._note_single_sentinel(servers, monitors)
        is_working = self._is_seen_working(len(servers) - 1, len(monitors))
        access = Access(
            self.reading, [*members.values()], self.sentinels, self.name, is_seen_working=is_working
        )
        access.check()
        self._compare(access.servers)
        self._compare(self.sentinels)
        names = sorted({server.host for server in servers} | {monitor.host for monitor in monitors})
        cluster = SentinelCluster(
            self.name,
            tuple(map(Host, names)),
            servers,
            monitors,
            master.host,
            self.name,
            self._connection(),
        )
        self._compare_with_outputs(cluster)
        self.status.compare_votes(len(monitors))
        known = max(map(cluster.known_to, monitors))
        self.status.compare_infos(access.setups, len(servers) - 1, known)
        if master in members and members[master].is_down:
            self.status.not_ready(members[master].place, "the master is down")
        return replace(
            cluster,
            other_timers=(*self._other_timers(),),
            places=self._places(cluster, [*members.values()]) | self.setting_places,
        )

    def _compare(self, setups: Sequence[Setup]) -> None:
        ids = [*map(self._id, setups)]
        share_hosts = len({own.host for own in ids}) < len(ids)
        names = (f"{own.host}:{own.port}" if share_hosts else own.host for own in ids)
        pairs = zip(setups, names, strict=True)
        self.reading.compare(AGREEMENT, [setup.compared(name, self.name) for setup, name in pairs])

    def _note_single_sentinel(self, servers: Sequence[Server], monitors: Sequence[Monitor]) -> None:
        """Warn about a sentinel whose loss no check notices, because no server is lost with it."""
        is_apart = all(server.host != monitors[0].host for server in servers)
        if is_apart and not (monitors[1:] or monitors[0].gone or self.reading.lacks_members):
            text = (
                "there is only one sentinel, so no failover is possible while it is down; run "
                "three sentinels on separate hosts, with a quorum of 2"
            )
            place = self._known("monitor")[0].place
            self.reading.note(NoteKind.WARNING, place, text, id="one-sentinel")

    def _record_places(
        self, host: str, setup: Setup, settings: Mapping[str, Sequence[str]], *group: str
    ) -> None:
        for name, keys in settings.items():
            written = (setup.last(key, *group).place for key in keys if setup.every(key, *group))
            self.setting_places[f"{host}.{name}"] = next(written, setup.place)

    def _places(self, cluster: SentinelCluster, servers: Sequence[Setup]) -> dict[str, Place]:
        """Return the settings to blame for a failure, under the keys of `kit.databases.places`."""
        monitors = self._known("monitor")
        limits = [setup.last("min-replicas-to-write") for setup in servers]
        barred = [d for s in servers if (d := s.last("replica-priority")).parsed == 0]
        obstacles = barred if len(barred) >= len(cluster.servers) - 1 else []
        if min(map(cluster.votes_needed, cluster.sentinels)) >= len(cluster.sentinels):
            obstacles += monitors
        obstacles += (d for d in limits if (d.parsed or 0) >= max(1, len(cluster.servers) - 1))
        saves = (setup.last("save") for setup in servers if not setup.is_yes("appendonly"))
        weakest = sorted(limits, key=lambda limit: limit.parsed or 0)
        suspects = {
            "sentinel": [] if self.sentinels[0].instance else monitors,
            "failover": obstacles,
            "no-dual-activity": weakest,
            "no-lost-write": weakest,
            "no-loss-on-restart": sorted(saves, key=lambda save: save.parsed is not False),
        }
        return {key: directives[0].place for key, directives in suspects.items() if directives}

    def _connection(self) -> Connection:
        setup, options = self.sentinels[0], ("resolve-hostnames", "announce-hostnames")
        logins = ("auth-user", "auth-pass")
        return Connection(
            tuple(key for key in logins if setup.value(f"sentinel.{key}", self.name).text),
            tuple(key for key in options if setup.is_yes(f"sentinel.{key}")),
            renames_commands=bool(setup.every("sentinel.rename-command", self.name)),
        )

    def _is_seen_working(self, replicas: int, sentinels: int) -> bool:
        """Whether the status shows that every sentinel is usable and every replica is linked."""
        linked = {self._id(d) for d, e in self.flags.items() if e.get("master-link-status") == "ok"}
        return len(linked) >= replicas and {n for n, _, _ in self.status.usable} == {sentinels}

    def _compare_with_outputs(self, cluster: SentinelCluster) -> None:
        monitors, replicas = cluster.sentinels, {*map(self._id, self._known("known-replica"))}
        written = {
            "quorum": {monitor.quorum for monitor in monitors},
            "down-after-milliseconds": {monitor.down_after for monitor in monitors},
            "num-other-sentinels": {cluster.known_to(monitor) - 1 for monitor in monitors},
            "num-slaves": {max(len(cluster.servers) - 1, len(replicas))},
        }
        for directive, entry in self.flags.items():
            keys = [
                key for key in written if key in entry and entry[key] not in map(str, written[key])
            ]
            if keys and directive.name == "monitor":
                reason = f"the running {keys[0]} differs from the files; copy the files again"
                self.reading.unknown(ALL, directive.place, reason)
            if directive.name:
                self.status.check_entry(directive, entry)
        others = {"replica": len(cluster.servers) - 1, "sentinel": len(monitors) - 1}
        for kind, count in others.items():
            listed = {self._id(d): d.place for d in self.flags if d.name == f"known-{kind}"}
            if 0 < len(listed) < count:
                text = f"the saved status lists only {len(listed)} of {count} {kind}s"
                self.status.not_ready(listed[min(listed)], text)


def _persistence(setup: Setup) -> Persistence:
    """R4. A mistyped appendonly is already a failure, and must not cause a second one."""
    if setup.is_yes("appendonly") or "appendonly" in setup.rejected:
        is_flushed = setup.last("appendfsync").parsed == "always"
        return (
            "flushed log" if is_flushed and not setup.is_yes("no-appendfsync-on-rewrite") else "log"
        )
    return "none" if setup.last("save").parsed is False else "snapshots"
