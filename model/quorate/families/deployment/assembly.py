"""Joins a family's processes with the units of a deployment, and makes the cluster's nodes."""

import json
import posixpath
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import combinations, permutations
from pathlib import PurePosixPath

from quorate.checker.layout import Fact, Placed
from quorate.checker.notes import NoteKind
from quorate.errors import InputError, Place
from quorate.families.deployment.doubts import ALL, DATA, SUBFOLDERS, SURVIVAL, Doubts
from quorate.families.deployment.hosts import (
    POD,
    TOP,
    Process,
    host_names,
    is_pod,
    may_be_one_host,
    remote,
)
from quorate.families.deployment.records import (
    STAND_IN,
    Deployment,
    Instance,
    Unit,
    Volume,
    volume_at,
)
from quorate.families.deployment.storage import is_in_memory
from quorate.families.deployment.values import Value
from quorate.families.kit.cluster import MOST_NODES, Host, Site
from quorate.families.kit.databases.family import Database
from quorate.families.kit.machines import host_of, same_machine
from quorate.families.kit.runs import named
from quorate.families.kit.scheduling import Budget, Limit, Scheduling, Workload
from quorate.families.kit.supplement import Table

_MOST_PROCESSES = 6 * MOST_NODES
_WITH_DATA = ("etcd", "patroni", "redis")
_NO_DATA = re.compile(r"\.(?:conf|ya?ml|sh|acl|pem|crt|key)$|tmp$")
_MACHINE = 'machine = "HOST"'


@dataclass
class _Node:
    """What the input and the settings file say about one node."""

    name: str
    processes: Sequence[Process]
    unit: Unit | None
    machine: Value | None
    zone: Value | None
    persists: Value | None
    is_scheduled: bool
    storage: dict[str, Volume] = field(default_factory=dict)
    """The least durable storage of each program whose data is not on an ordinary disk."""

    @property
    def programs(self) -> list[str]:
        return sorted({process.kind for process in self.processes})

    def is_on(self, machine: str) -> bool:
        if self.machine:
            return same_machine(self.machine.text, machine)
        is_host = not self.unit or self.unit.kind == "host"
        has_address = any(process.is_at(machine) for process in self.processes)
        return is_host and (has_address or same_machine(self.name, machine))


def _places(nodes: Sequence[_Node]) -> Iterator[tuple[str, Place]]:
    """Yield where each program is declared, and where the fullest site and machine are assigned."""
    for process in reversed([process for node in nodes for process in node.processes]):
        if place := process.unit.place if process.unit else process.place:
            yield process.kind, place
    zones, machines = [n.zone for n in nodes if n.zone], [n.machine for n in nodes if n.machine]
    for key, values in (("site", zones), ("machine", machines)):
        names = [value.text for value in values]
        fullest = max(names, key=names.count, default="")
        shared = [value.place for value in values if value.text == fullest]
        if shared[1:] and shared[-1].line:
            yield key, shared[-1]


class Assembly:
    """The processes of one cluster, whichever input shows them, and where they run."""

    def __init__(self, deployment: Deployment, doubts: Doubts) -> None:
        self.deployment, self._doubts = deployment, doubts
        self.processes: list[Process] = []
        self.is_local = False
        """Whether the members find each other on the loopback address of a single machine."""
        self.are_pods = False
        """Whether the settings show that the members run in Kubernetes."""
        self._units = [*dict.fromkeys((*(i.unit for i in deployment.instances), *deployment.units))]
        self._index: dict[str, list[tuple[str, Unit]]] = {}
        for unit in self._units:
            for address in (unit.name, *unit.addresses):
                self._index.setdefault(_first_label(address), []).append((address, unit))
        self._hosts: dict[Process, str] = {}
        self._machines: dict[str, Value] = {}
        self._data_paths: dict[tuple[Unit | None, str], list[str]] = {}
        self._shared_paths: set[PurePosixPath] = set()

    # Processes

    def add(self, process: Process) -> Process:
        """Register a process that a host's file or a saved output shows."""
        if len(self.processes) == _MOST_PROCESSES:
            reason = (
                f"these files name over {_MOST_PROCESSES} processes; give the files of one cluster"
            )
            raise InputError(reason, self._doubts.place)
        if not process.unit and (pod := self._pod_of(process)):
            own = (address for address in process.addresses if self._units_at(address))
            process = replace(process, unit=pod, addresses=remote([*own, pod.name, *pod.addresses]))
        self.processes.append(process)
        return process

    def start(self, instance: Instance, name: str = "", addresses: Sequence[str] = ()) -> Process:
        """Register an instance, with the name and the addresses in its configuration."""
        unit = instance.unit
        # A pod may advertise a Service that leads to its peers as well.
        every = remote([unit.name, *unit.addresses, *(() if unit.kind == "pod" else addresses)])
        if STAND_IN.search(name):
            name = ""
            if instance.program == "etcd" and len(self.deployment.instances) > 1:
                # etcd looks itself up in initial-cluster by its name.
                reason = "a start script computes the name of an etcd member; write out the name"
                self._doubts.unknown(ALL, instance.place, reason)
        name, machine = name or unit.name, self._node_of_pinned(unit)
        return self.add(
            Process(instance.program, every, name, unit.name, machine, unit, instance.place)
        )

    def _node_of_pinned(self, unit: Unit) -> str:
        """The containers on one machine make one node, unless a node cannot hold them all."""
        if unit.kind != "container" or not unit.machine:
            return ""
        programs = Counter(
            i.program
            for i in self.deployment.instances
            if i.unit.machine and i.unit.machine.text == unit.machine.text and i.program != "etcd"
        )
        return unit.machine.text if max(programs.values(), default=0) <= 1 else ""

    def _units_at(self, address: str) -> set[Unit]:
        known = self._index.get(_first_label(address), ())
        return {unit for own, unit in known if same_machine(own, address)}

    def _pod_of(self, process: Process) -> Unit | None:
        """Return the one pod that fits every known name and address of the process."""
        names = (process.name, process.home.rpartition("/")[2], *process.addresses)
        matches = [*filter(None, map(self._units_at, names))]
        # Containers without instances come from an export, whose folders describe their programs.
        kinds = {"pod"} if self.deployment.instances else {"pod", "container"}
        pods = [u for u in set.intersection(*matches or [set()]) if u.kind in kinds]
        return pods[0] if len(pods) == 1 else None

    def forwarded(self, address: str, port: int) -> tuple[Unit, int] | None:
        """Return the unit and the port behind an outside endpoint, such as a published port."""
        if not remote([address]) or self._units_at(address):
            return None
        # A bare name that no unit has is more likely a mistake than the name of the machine.
        may_be_machine = "." in address or ":" in address
        found = {
            (unit, forward.target)
            for unit in self._units
            for forward in unit.forwards
            if forward.port == port
            and (same_machine(forward.address, address) if forward.address else may_be_machine)
        }
        if len(found) != 1:
            return None
        [(unit, target)] = found
        if not any(same_machine(forward.address, address) for forward in unit.forwards):
            what = f"{named(remote([address]))} is the machine that publishes the ports"
            self._doubts.condition(ALL, what)
        return unit, target

    def hosts(self) -> dict[Process, str]:
        """Return the node of each process, once all processes have been registered."""
        self._hosts = host_names(self.processes)
        if self.is_local:
            local = [process for process in self.processes if not process.addresses]
            self._hosts |= dict.fromkeys(local, self._hosts[local[0]])
        self._note_shared_addresses()
        return dict(self._hosts)

    def _note_shared_addresses(self) -> None:
        """Explain why the crash of one etcd container stops others as well."""
        members: dict[str, list[Unit]] = {}
        for process, host in self._hosts.items():
            unit = process.unit
            if unit and not unit.machine and self._instances_in(unit, "etcd"):
                members.setdefault(host, []).append(unit)
        for host, units in members.items():
            if len(names := [*dict.fromkeys(unit.name for unit in units)]) > 1:
                text = (
                    f"{named(names)} have an address or a member name in common, so they count as "
                    f"one host, called {named([host])}, and crash together; if they do not, give "
                    "each its own name and advertised URLs"
                )
                self._doubts.note(NoteKind.WARNING, units[0].place, text, id="shared-address")

    def split(self, host: str, name: str, processes: Sequence[Process]) -> str:
        """Give a further database instance on a host a node of its own, and return its name."""
        addresses = (a for p, own in self._hosts.items() if own == host for a in p.addresses)
        machine = Value(next(addresses, "localhost"), processes[0].place or self._doubts.place)
        while name.casefold() in map(str.casefold, self._hosts.values()):
            name += "-2"
        self._machines[name] = self._machines.setdefault(host, machine)
        self._hosts |= dict.fromkeys(processes, name)
        return name

    # Storage

    def stores(self, process: Process, path: str) -> None:
        """Record a data directory or file, and check that the process alone can write to it."""
        if not (process.unit and path):
            return
        instances = self._instances_in(process.unit, process.kind)
        directories = (instance.directory for instance in instances[:1])
        own = PurePosixPath(posixpath.normpath(posixpath.join(*directories, path)))
        self._data_paths.setdefault((process.unit, process.kind), []).append(str(own))
        if not (volume := volume_at(str(own), self._volumes(process.unit, process.kind))):
            return
        shared = volume.shared_as / own.relative_to(volume.path)
        is_shared = volume.shared_as and shared in self._shared_paths
        if not volume.is_writable or (is_shared and not re.search("[${]", path)):
            problem = "shared with another member" if volume.is_writable else "read-only"
            reason = f"the data directory of {named([process.unit.name])} is {problem}"
            self._doubts.unknown(ALL, volume.place, reason)
        self._shared_paths.add(shared)

    def _instances_in(self, unit: Unit, program: str) -> list[Instance]:
        return [i for i in self.deployment.instances if i.unit is unit and i.program == program]

    def _volumes(self, unit: Unit, program: str) -> list[Volume]:
        return [*(v for i in self._instances_in(unit, program) for v in i.volumes), *unit.volumes]

    def _storage(self, node: _Node, program: str) -> Volume | None:
        unit = node.unit
        has_tmpfs = unit and any(volume.persists is False for volume in unit.volumes)
        may_forget = program == "sentinel" and unit and (unit.kind == "pod" or has_tmpfs)
        if program not in _WITH_DATA and not may_forget:
            return None
        if node.persists:
            return Volume("/", node.persists.place, node.persists.data)
        units = dict.fromkeys(p.unit for p in node.processes if p.unit and p.kind == program)
        used = [volume for unit in units for volume in self._data_volumes(unit, program)]
        return min(used, key=_durability, default=None)

    def _data_volumes(self, unit: Unit, program: str) -> Iterator[Volume]:
        volumes, instances = self._volumes(unit, program), self._instances_in(unit, program)
        if program == "sentinel" and instances:
            yield from (_volume_of_file(instance, volumes) for instance in instances)
            return
        # An export does not list a container's volumes.
        has_own_files = unit.kind == "pod" or (unit.kind == "container" and instances)
        for path in self._data_paths.get((unit, program), [""]):
            is_absolute = path.startswith("/")
            if volume := volume_at(path if is_absolute else "/", volumes):
                yield volume
                # A part of the directory, such as its log, may have a volume of its own.
                inner = (own for own in volumes if own.path.startswith(f"{path}/") and is_absolute)
                yield from filter(_may_hold_data, inner)
            elif not has_own_files:
                continue
            elif not (volumes or instances):
                yield Volume("/", unit.place, None)
            else:
                yield from self._assumed_volumes(unit, program, path)

    def _assumed_volumes(self, unit: Unit, program: str, path: str) -> list[Volume]:
        """Return the storage of a data path that is not known to be on any volume."""
        writable = [own for own in self._volumes(unit, program) if _may_hold_data(own)]
        lasting = [volume for volume in writable if volume.persists is not False]
        if not lasting or (path.startswith("/") and "$" not in path):
            return [Volume("/", unit.place, persists=False, description="no persistent volume")]
        # etcd's images differ in their working directory, and none is meant for the data.
        is_misplaced = program == "etcd" and "$" not in path
        if unit.kind == "container" and (is_misplaced or lasting != writable):
            return [Volume("/", unit.place, None)]
        self._doubts.condition(DATA, f"each {unit.kind} keeps its data on its persistent volume")
        return lasting

    # Nodes

    def placed[D: Database](self, config: D, settings: Table | None) -> D:
        """Add machines, zones, storage and scheduling rules, and report the missing facts."""
        rows = settings.rows("nodes", *config.node_keys) if settings else ()
        given = {row.name("name", config.names, "nodes"): row for row in rows}
        nodes = [self._node(host, given.get(host.name)) for host in config.nodes]
        self._share_facts(nodes)
        self._check_machines(nodes)
        self._check_zones(nodes)
        self._check_storage(nodes)
        zones = {n.zone.text for n in nodes if n.zone and n.unit and n.zone is n.unit.zone}
        zones -= {site.name for site in config.sites}
        with_data = (p for node in nodes for p in node.programs if p in _WITH_DATA)
        return replace(
            config,
            nodes=tuple(self._host(node, nodes) for node in nodes),
            sites=(*config.sites, *map(Site, sorted(zones))),
            scheduling=self._scheduling(nodes),
            placement=tuple(row for node in nodes for row in self._rows(node)),
            lasting_data={program: _lasts(program, nodes) for program in with_data},
            places={**dict(_places(nodes)), **config.places},
        )

    def _node(self, host: Host, row: Table | None) -> _Node:
        def given(key: str, kind: type) -> Value | None:
            if row is None or key not in row.values:
                return None
            return Value(row.text(key) if kind is str else row.get(key, kind), row.place(key))

        processes = [process for process, name in self._hosts.items() if name == host.name]
        unit = next((process.unit for process in processes if process.unit), None)
        machine = given("machine", str) or (unit and unit.machine) or self._machines.get(host.name)
        zone = given("site", str) or (unit and unit.zone) or Value(host.site, self._doubts.place)
        rules = self.deployment.scheduling
        is_scheduled = bool(rules and unit and unit.name in rules.unplaced and not machine)
        persists = given("persistent", bool)
        return _Node(host.name, processes, unit, machine, zone, persists, is_scheduled)

    def _share_facts(self, nodes: Sequence[_Node]) -> None:
        """Make the nodes of one machine agree on its name and its zone."""
        for own, other in permutations(nodes, 2):
            shared = self._machines.get(own.name)
            if shared and own.machine is shared is self._machines.get(other.name):
                own.machine = other.machine
        for own, guest in permutations(nodes, 2):
            if guest.machine and own.is_on(guest.machine.text):
                own.machine = replace(own.machine or guest.machine, data=guest.machine.text)
        for one, other in combinations(nodes, 2):
            if one.machine and other.machine and one.machine.text == other.machine.text:
                if one.zone and other.zone and one.zone.text.lower() != other.zone.text.lower():
                    reason = f"{named([one.name, other.name])} share a machine; give both one site"
                    raise InputError(reason, other.zone.place)
                one.zone, other.zone = one.zone or other.zone, other.zone or one.zone

    def _host(self, node: _Node, nodes: Sequence[_Node]) -> Host:
        machine = node.machine.text if node.machine else None
        is_alone = sum(bool(n.machine and n.machine.text == machine) for n in nodes) == 1
        return Host(
            node.name,
            site=node.zone.text if node.zone else None,
            machine=None if is_alone and machine == node.name else machine,
            volatile=tuple(p for p, own in node.storage.items() if own.persists is False),
        )

    def _check_machines(self, nodes: Sequence[_Node]) -> None:
        doubts = self._doubts
        for one, other in combinations(nodes, 2):
            is_settled = (one.machine and other.machine) or (one.unit and other.unit)
            if not is_settled and may_be_one_host(one.processes, other.processes):
                both, lines = named([one.name, other.name]), _lines([one, other], _MACHINE)
                reason = f"the files do not show whether {both} are the same host; {SUBFOLDERS}"
                doubts.missing(SURVIVAL, doubts.place, f"{reason}, or {lines}")
                break
        self._check_folders(nodes)
        pods = [n for n in nodes if not (n.machine or n.is_scheduled) and self._may_be_pod(n)]
        programs = {program for node in pods for program in node.programs}
        text = (
            "are pods, and quorate does not know which of them share a node; add the output of "
            f"kubectl get pods -o wide, or {_lines(pods, _MACHINE)}"
        )
        if programs - {"etcd"}:
            doubts.note(NoteKind.WARNING, doubts.place, f"the members {text}", id="members-in-pods")
        if "etcd" in programs:
            doubts.condition(SURVIVAL, "each pod runs on a Kubernetes node of its own")
            if self._units or any(POD.search(a) for p in self.processes for a in p.addresses):
                text = f"the etcd members {text}"
                doubts.note(NoteKind.WARNING, doubts.place, text, id="etcd-in-pods")

    def _check_folders(self, nodes: Sequence[_Node]) -> None:
        """State a condition if one of several host folders has members with different addresses."""
        found = [(p, n) for n in nodes for p in n.processes if p.home not in {"", TOP}]
        for (one, first), (other, second) in combinations(found, 2):
            is_open = first is not second and not (first.machine and second.machine)
            has_siblings = any(p.kind == one.kind and p.home != one.home for p, _ in found)
            if is_open and has_siblings and (one.kind, one.home) == (other.kind, other.home):
                what = f"the members in the folder {named([one.home])} run on separate machines"
                self._doubts.condition(SURVIVAL, what)

    def _may_be_pod(self, node: _Node) -> bool:
        if node.unit and node.unit.kind == "pod":
            return True
        addresses = [address for process in node.processes for address in process.addresses]
        if self.are_pods or any(map(is_pod, addresses)):
            return True
        # Several pods have the address of a host if they use its network.
        if any(len(self._units_at(a)) > 1 for a in addresses if not isinstance(host_of(a), str)):
            return False
        in_pods = {p.kind for p in self.processes if p.unit and p.unit.kind == "pod"}
        has_pods = any(unit.kind == "pod" for unit in self._units)
        return has_pods and (not in_pods or not in_pods.isdisjoint(node.programs))

    def _check_zones(self, nodes: Sequence[_Node]) -> None:
        missing = [node for node in nodes if not (node.zone or node.is_scheduled)]
        if missing and any(node.unit and node.unit.zone for node in nodes):
            names, lines = named([n.name for n in missing]), _lines(missing, 'site = "ZONE"')
            reason = f"the files do not show the zone of {names}; {lines}"
            self._doubts.missing(("survives-site",), self._doubts.place, reason)

    def _check_storage(self, nodes: Sequence[_Node]) -> None:
        for node in nodes:
            node.storage = {p: own for p in node.programs if (own := self._storage(node, p))}
            for volume in (own for own in node.storage.values() if own.is_anonymous):
                text = "the data is on anonymous volumes, which docker compose down abandons"
                self._doubts.note(NoteKind.ASSUMED, volume.place, text, id="anonymous-volume")
        if missing := [n for n in nodes if any(v.persists is None for v in n.storage.values())]:
            names, lines = named([n.name for n in missing]), _lines(missing, "persistent = true")
            reason = f"the files do not show whether the data of {names} persists; if so, {lines}"
            self._doubts.missing(DATA, self._doubts.place, reason)

    def _scheduling(self, nodes: Sequence[_Node]) -> Scheduling | None:
        """Restate the deployment's rules for the nodes of the cluster."""
        if not (rules := self.deployment.scheduling):
            return None
        names = {p.unit.name: node.name for node in nodes for p in node.processes if p.unit}
        unplaced = tuple(node.name for node in nodes if node.is_scheduled)

        def renamed[R: (Limit, Budget, Workload)](rule: R) -> R:
            own = dict.fromkeys(names[unit] for unit in rule.nodes if unit in names)
            return replace(rule, nodes=tuple(own))

        def budget(rule: Budget) -> Budget:
            # The pods outside the cluster count towards the budget while they are up.
            own = renamed(rule)
            others = len(rule.nodes) - len(own.nodes)
            return replace(own, min_available=max(rule.min_available - others, 0))

        if not names:
            return None
        return replace(
            rules,
            unplaced=unplaced,
            limits=tuple(own for own in map(renamed, rules.limits) if {*own.nodes} & {*unplaced}),
            budgets=rules.budgets and tuple(b for b in map(budget, rules.budgets) if b.nodes),
            workloads=tuple(own for own in map(renamed, rules.workloads) if own.nodes),
        )

    def _rows(self, node: _Node) -> Iterator[Placed]:
        if node.machine:
            machine = Fact(node.machine.text, node.machine.place)
        elif node.is_scheduled:
            machine = Fact("any allowed", node.unit.place if node.unit else None)
        else:
            machine = Fact("unknown" if self._may_be_pod(node) else "its own")
        zone = Fact(node.zone.text, node.zone.place) if node.zone else None
        for program in node.programs:
            storage = Fact("persistent") if program in _WITH_DATA else None
            if volume := node.storage.get(program):
                word = {True: "persistent", False: "volatile", None: "unknown"}[volume.persists]
                storage = Fact(": ".join(filter(None, (word, volume.description))), volume.place)
            own = [p for p in node.processes if p.kind == program]
            # A process may have several files, and may also be mentioned in others.
            configured = {
                p.name or p: p.place
                for p in reversed(own)
                if p.home and (p.name or program == "sentinel")
            }
            places = [*reversed(configured.values())] or [
                next((p.place for p in own if p.place), None)
            ]
            for place in places:
                yield Placed(node.name, Fact(program, place), machine, zone, storage)


def _lasts(program: str, nodes: Iterable[_Node]) -> bool:
    volumes = (node.storage[program] for node in nodes if program in node.storage)
    return all(volume.persists and not volume.is_anonymous for volume in volumes)


def _durability(volume: Volume) -> tuple[int, bool]:
    return (False, None, True).index(volume.persists), not volume.is_anonymous


def _may_hold_data(volume: Volume) -> bool:
    """Configuration files, certificates, sockets and temporary files are mounted as well."""
    return volume.is_writable and not (_NO_DATA.search(volume.path) or is_in_memory(volume.path))


def _volume_of_file(instance: Instance, volumes: Sequence[Volume]) -> Volume:
    """Return the storage of the configuration file in which a pod's sentinel keeps its state."""
    paths = [word.text for word in instance.arguments if not word.text.startswith("-")]
    volume = volume_at(str(PurePosixPath(instance.directory, paths[0])), volumes) if paths else None
    return volume or Volume("/", instance.place, persists=False, description="written at startup")


def _lines(nodes: Iterable[_Node], setting: str) -> str:
    """Say which line of a settings file supplies a missing fact."""
    rows = (f"{{name = {json.dumps(n.name, ensure_ascii=False)}, {setting}}}" for n in nodes)
    return f"put this line in a settings file (--with): nodes = [{', '.join(rows)}]"


def _first_label(address: str) -> str:
    host = host_of(address)
    return host.partition(".")[0] if isinstance(host, str) else str(host)
