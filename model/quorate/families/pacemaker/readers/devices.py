"""Converts the fence devices of a CIB."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from quorate.checker.notes import NoteKind
from quorate.errors import Place
from quorate.families.corosync.cluster import Cluster
from quorate.families.kit.machines import is_named_after, same_machine
from quorate.families.pacemaker.fencing.config import RECOVERY, WRONG_MACHINE, Doubt, FenceDevice
from quorate.families.pacemaker.fencing.settings import (
    ADDRESSES,
    AGENT_PARAMETERS,
    AGENTS,
    DELAY_BY_NODE_SINCE,
    FENCER_PARAMETERS,
    PARAMETERS_READ,
    QUALIFIERS,
    TIMEOUT_UNITS_SINCE,
    Agent,
    Kind,
    agent_of,
    is_masked,
    parameter_name,
)
from quorate.families.pacemaker.readers.cib import TRUTH, Cib, Options, Setting, milliseconds
from quorate.families.pacemaker.readers.elements import Element
from quorate.families.pacemaker.readers.nodes import BANS_ALL_NODES, BANS_NODE, CibNode
from quorate.text import written

_FENCER_NAMES = [name for name, _ in FENCER_PARAMETERS.names()]
_USUAL_PORTS = {"22", "23", "80", "161", "443", "623"}
_MANAGEMENT_DOMAIN = re.compile(r"\..*(?:ipmi|bmc|ilo|drac|imm|lom|mgmt|mgt|manage|oob)", re.I)
"""Boards are often named after their node, in a domain of their own."""
_RESETTING = {"fence_gce", "fence_sbd", "fence_heuristics_ping"}
"""For these, method=cycle is the default and waits for the result."""


@dataclass(frozen=True)
class _Location:
    """Without a `host`, `kind` is the agent. Otherwise it is the port and the bridged target."""

    host: str
    kind: tuple[str, ...]
    qualifiers: tuple[str, ...]
    is_board: bool = False

    def may_be(self, other: "_Location") -> bool:
        """For two of one kind. A qualifier that is not set has a default, which may be any."""
        pairs = zip(self.qualifiers, other.qualifiers, strict=True)
        is_same = self.host == other.host or same_machine(self.host, other.host)
        return is_same and all(one == two or not (one and two) for one, two in pairs)


@dataclass
class DeviceReader:
    """`cluster` has the cluster options. `read` collects the devices, and `located` gives them."""

    cib: Cib
    nodes: Sequence[CibNode]
    cluster: Options
    _devices: list[tuple[FenceDevice, _Location | None]] = field(default_factory=list)

    def read(
        self, element: Element, agent: str, settings: dict[str, Setting], meta: Options
    ) -> None:
        device = _Device(self.cib, element, agent, [node.name for node in self.nodes], settings)
        is_off = self.cluster.text("stonith-action").lower() in {"off", "poweroff"}
        unfences = meta.text("provides").lower() == "unfencing"
        read = device.read(is_off=is_off, unfences=unfences)
        self._devices.append((replace(read, failed_on=self._failed_on(read)), device.location()))

    def _failed_on(self, device: FenceDevice) -> tuple[str, ...]:
        codes = {n.name: {f.code for f in n.failures.get(device.name, ())} for n in self.nodes}
        if any(BANS_ALL_NODES in own for own in codes.values()):
            return tuple(codes)
        return tuple(node for node, own in codes.items() if own.intersection(BANS_NODE))

    def located(self, corosync: Cluster) -> tuple[FenceDevice, ...]:
        """By their names, with what their addresses say. The addresses themselves are dropped."""
        devices, firsts = [], dict[tuple[str, ...], list[tuple[str, _Location]]]()

        def rank(pair: tuple[FenceDevice, _Location | None]) -> tuple[int, str]:
            """One that leaves more open comes later, or it would join two that differ."""
            return pair[1].qualifiers.count("") if pair[1] else 0, pair[0].name

        for device, location in sorted(self._devices, key=rank):
            # Large clusters have hundreds of devices for remote nodes.
            if location is None or not {*(device.hosts or corosync.names)} & {*corosync.names}:
                devices.append(device)
                continue
            host, earlier = location.host, firsts.setdefault(location.kind, [])
            self.cib.spend(4 * (len(earlier) + len(corosync.nodes)))
            same = (name for name, other in earlier if other.may_be(location))
            if not (same_as := next(same, "")):
                earlier.append((device.name, location))
            node = corosync.node_at(host) or ""
            is_its_own = device.hosts is None or node in device.hosts
            if is_its_own and _MANAGEMENT_DOMAIN.search(host) and host.lower() != node.lower():
                node = ""
            named = tuple(
                n for n in corosync.names if location.is_board and is_named_after(host, n)
            )
            devices.append(replace(device, same_as=same_as, on_node=node, named_after=named))
        return tuple(sorted(devices, key=lambda device: device.name))


class _Device:
    """The parameters of one device. `options` has only those that may be read and shown."""

    def __init__(
        self,
        cib: Cib,
        element: Element,
        agent: str,
        nodes: Sequence[str],
        settings: Mapping[str, Setting],
    ) -> None:
        self.cib, self.element, self.type, self.nodes = cib, element, agent, nodes
        self.agent: Agent = agent_of(agent)
        self.name = written(element.id)
        self.doubts: list[Doubt] = []
        if agent not in AGENTS:
            reason = f"quorate does not know the fence agent {written(agent)} of {self.name}"
            self.doubts.append(Doubt(reason, place=cib.place(element)))
        self.options = Options(cib, dict(self._known(settings)), element.id, (element.id,))

    def _known(self, settings: Mapping[str, Setting]) -> Iterator[tuple[str, Setting]]:
        for key, setting in sorted(settings.items()):
            name, place = parameter_name(key), self.cib.place(setting.element)
            table = FENCER_PARAMETERS if name.startswith("pcmk") else AGENT_PARAMETERS
            entry = table.entry(name)
            if entry and not entry.exists_in(self.cib.version):
                text = f"this version of Pacemaker ignores {name} of {self.name}"
                self.cib.note(NoteKind.DOUBTFUL, setting.element, text, id="ignored-setting")
                continue
            if entry is None:
                reason = f"quorate does not know the parameter {written(key)} of {self.name}"
                self.doubts.append(Doubt(reason, table.unknown, place=place))
                self.cib.check_spelling({key: setting}, _FENCER_NAMES)
            elif concerns := table.touched(name, "" if setting.doubt else setting.value.strip()):
                value = f"={written(setting.value)}" if name in PARAMETERS_READ else ""
                reason = f"quorate does not model {name}{value} of {self.name}"
                self.doubts.append(Doubt(reason, concerns, place=place))
            if name in PARAMETERS_READ:
                yield name, setting

    def _first(self, names: Sequence[str]) -> str:
        """The value of the first of these parameters that has one."""
        return next(filter(None, map(self.options.text, names)), "")

    def _place(self, name: str) -> Place:
        return self.cib.place(self.options.settings[name].element)

    def read(self, *, is_off: bool, unfences: bool) -> FenceDevice:
        options, kind, hosts = self.options, self.agent.kind, self._hosts()
        targets = [node for node in self.nodes if hosts is None or node in hosts]
        most = max(0, options.time("pcmk_delay_max", 0)) // 1000 * 1000
        bases = {node: min(self._base_delay(node), most or 2**62) for node in targets}
        own = self._sleep("delay")
        is_off = is_off or kind is Kind.FABRIC
        timeout_name = "pcmk_off_timeout" if is_off else "pcmk_reboot_timeout"
        reboots = not is_off and options.text("pcmk_reboot_action", "reboot").lower() == "reboot"
        cycles = options.text("method").lower() == "cycle" and self.type not in _RESETTING
        disks = re.findall(r"[^\s,;]+", self._first(("devices", "sbd_device")))
        plug, plugs = self._plugs(targets)
        is_tunnel = options.text("ipport") not in {"", *_USUAL_PORTS}
        if same_machine(self._first(ADDRESSES), "localhost") and not is_tunnel:
            reason = f"the address of {self.name} is localhost, and so differs from node to node"
            self.doubts.append(Doubt(reason, RECOVERY, place=self.cib.place(self.element)))
        # The rules compare each plug for each target with those for all other nodes.
        commas = plug.count(",") * len(targets) + sum(text.count(",") for _, text in plugs)
        self.cib.spend((len(targets) + commas) * len(self.nodes) * 10)
        return FenceDevice(
            self.element.id,
            hosts,
            tuple((node, base + own) for node, base in bases.items() if base + own > 0),
            max(0, most - min(bases.values(), default=0)),
            self._timeout(timeout_name),
            timeout_name=timeout_name,
            off_timeout=self._timeout("pcmk_off_timeout"),
            max_delay=most,
            own_delay=own,
            power_wait=self._sleep("power_wait"),
            plug=plug,
            plugs=plugs,
            cycles=cycles and reboots,
            unfences=unfences,
            disks=tuple(disks) if kind is Kind.DISK else (),
            doubts=tuple(self.doubts),
            written={
                name: setting.value
                for name, setting in options.settings.items()
                if name.startswith("pcmk") or name == "delay"
            },
            place=self.cib.place(self.element),
        )

    def location(self) -> _Location | None:
        """None if the file does not say where the device is."""
        values = {name: self.options.text(name).lower() for name in QUALIFIERS}
        port, target = values.pop("ipport"), values.pop("target")
        kind = ("" if port in _USUAL_PORTS else port, target)
        host = self._first(("plug", "port") if self._takes_address() else ADDRESSES)
        is_board = self.agent.kind is Kind.BOARD
        if not self.agent.has_address or not (host or is_board):
            return _Location("", (self.type, *kind), tuple(values.values()))
        if not host or is_masked(host):
            return None
        return _Location(host, kind, tuple(values.values()), is_board and not self.agent.selectors)

    def _takes_address(self) -> bool:
        """Whether a board gets its address where other devices get a plug."""
        argument = self.options.text("pcmk_host_argument")
        is_filled_in = argument in ADDRESSES and not self._first(ADDRESSES)
        is_alias = TRUTH.get(self.options.text("port_as_ip").lower(), False)
        return self.agent.kind is Kind.BOARD and (is_filled_in or is_alias)

    def _own_hosts(self) -> dict[str, str]:
        """The machines in the list of a plugin, each with its plug if the list is a map."""
        words = _words(self._first(self.agent.host_lists))
        entries = (re.split("[:=]", word, maxsplit=1) for word in words)
        return {self._spelt(entry[0]): entry[-1] for entry in entries}

    def _spelt(self, name: str) -> str:
        self.cib.spend(1)
        return next((node for node in self.nodes if node.lower() == name.lower()), name)

    def _hosts(self) -> tuple[str, ...] | None:
        options = self.options
        options.expect("pcmk_host_check", "static-list", "dynamic-list", "status", "none")
        is_listed = bool({"pcmk_host_list", "pcmk_host_map"} & options.settings.keys())
        check = options.text("pcmk_host_check", "static-list" if is_listed else "dynamic-list")
        if check.lower() == "static-list":
            names = [*_words(options.text("pcmk_host_list")), *_host_map(options)]
            return tuple(dict.fromkeys(map(self._spelt, names)))
        # A plugin answers the fencer's question with its own list.
        if check.lower() == "dynamic-list" and (own := self._own_hosts()):
            return tuple(own)
        return None

    def _plugs(self, targets: Sequence[str]) -> tuple[str, tuple[tuple[str, str], ...]]:
        """F9: the fixed plug, and those of single nodes."""
        options = self.options
        if self.agent.host_lists:
            return "", self._plugs_of_plugin(targets)
        takes_address = self._takes_address()
        selectors = ("plug", "port") if takes_address else self.agent.selectors
        if not selectors:
            return "", ()
        separator = options.text("plug_separator") or ","
        fixed = self._first(selectors)
        if fixed and fixed.lower() != "dynamic":
            return fixed.replace(separator, ","), ()
        self._check_argument(selectors, is_dynamic=bool(fixed))
        mapped = {self._spelt(name): plug for name, plug in _host_map(options).items()}
        is_blank = any(name in options.settings for name in selectors) and not fixed
        if is_blank or any(mapped.get(node) == "" for node in targets):
            reason = f"the agent of {self.name} may get an empty plug"
            self.doubts.append(Doubt(reason, RECOVERY, place=self.cib.place(self.element)))
        if takes_address:
            mapped = {node: mapped.get(node, node) for node in targets}
            for node in (node for node in targets if same_machine(mapped[node], node)):
                if not _MANAGEMENT_DOMAIN.search(mapped[node]):
                    reason = f"the address of {self.name} is that of the node {written(node)}"
                    self.doubts.append(Doubt(reason, RECOVERY, place=self.cib.place(self.element)))
        plugs = ((node, mapped.get(node, "").replace(separator, ",")) for node in targets)
        return "", tuple((node, plug) for node, plug in plugs if plug and not is_masked(plug))

    def _plugs_of_plugin(self, targets: Sequence[str]) -> tuple[tuple[str, str], ...]:
        own, kind = self._own_hosts(), self.agent.kind
        for node in targets:
            self.cib.spend(len(own))
            if own and not any(same_machine(node, host) for host in own):
                reason = f"the device {self.name} names other machines than {written(node)}"
                concerns = WRONG_MACHINE if kind is Kind.BOARD else RECOVERY
                self.doubts.append(Doubt(reason, concerns, place=self.cib.place(self.element)))
        if kind is not Kind.SWITCH:
            return ()
        return tuple((node, own[node]) for node in targets if own.get(node, node) != node)

    def _check_argument(self, selectors: Sequence[str], *, is_dynamic: bool) -> None:
        """The fencer must put the target where the agent looks for it."""
        argument = self.options.text("pcmk_host_argument")
        if is_dynamic:
            reason = f"Pacemaker may pass the plug dynamic of {self.name} as it is written"
            self.doubts.append(Doubt(reason, RECOVERY, place=self.cib.place(self.element)))
        elif argument and argument not in selectors and not self._takes_address():
            reason = f"quorate does not model pcmk_host_argument={written(argument)} of {self.name}"
            self.doubts.append(Doubt(reason, place=self._place("pcmk_host_argument")))

    def _sleep(self, name: str) -> int:
        """Plugins have no such parameter, and agents take only a number."""
        if self.agent.host_lists or not (text := self.options.text(name)):
            return 0
        if not re.fullmatch(r"[0-9]{1,12}", text):
            reason = (
                f"the agent of {self.name} may refuse {name}={written(text)}: it takes a number"
            )
            self.doubts.append(Doubt(reason, RECOVERY, place=self._place(name)))
        return max(0, milliseconds(text) or 0)

    def _timeout(self, name: str) -> int | None:
        timeout = self.options.time(name, None)
        if timeout is None or self.cib.version >= TIMEOUT_UNITS_SINCE:
            return timeout
        # Earlier versions take the number for seconds, whatever follows it.
        text = self.options.text(name)
        number = re.match(r"[0-9]+", text)
        in_seconds = 1000 * int(number[0]) if number else None
        if in_seconds == timeout:
            return timeout
        reason = f"before Pacemaker 2.1.8, {name}={written(text)} of {self.name} loses its unit"
        if (doubt := Doubt(reason, RECOVERY, place=self._place(name))) not in self.doubts:
            self.doubts.append(doubt)
        return in_seconds if self.cib.version else timeout

    def _base_delay(self, node: str) -> int:
        options = self.options
        text = options.text("pcmk_delay_base")
        if ":" not in text:
            return max(0, options.time("pcmk_delay_base", 0)) // 1000 * 1000
        if () < self.cib.version < DELAY_BY_NODE_SINCE:
            note = (
                f"before Pacemaker 2.1.2, pcmk_delay_base takes no nodes: {self.name} has no delay"
            )
            self.cib.note(
                NoteKind.WARNING,
                options.settings["pcmk_delay_base"].element,
                note,
                id="ignored-delay",
            )
            return 0
        self.cib.spend(len(text))
        entries = [entry.partition(":") for entry in re.findall(r"[^;\s]+", text)]
        # Some versions take the first entry that the node's name begins with.
        for name, _, value in entries:
            if name and node.lower().startswith(name.lower()):
                delay = milliseconds(value)
                if delay is None or len(name) < len(node):
                    options.leave_out("pcmk_delay_base")
                return max(0, delay or 0) // 1000 * 1000
        return 0


def _words(text: str) -> list[str]:
    return re.findall(r"[^\s,;]+", text)


def _host_map(options: Options) -> dict[str, str]:
    """Of two entries for one name, the last counts."""
    plugs = {}
    for entry in re.split(r"[; \t]", re.sub(r"\\.", "_", options.text("pcmk_host_map"))):
        # Of a:1,b:2 the fencer takes "1,b" for the name, as here.
        *names, plug = re.split("[:=]", entry)
        if name := next(filter(None, reversed(names)), ""):
            plugs[name] = plug
    return plugs
