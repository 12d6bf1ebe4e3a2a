"""Runs a cluster of real corosync daemons on this machine.

Each node, corosync-qnetd and the switch between them is a shell in anonymous namespaces of its own,
with no route out. The shell is the first process of its PID namespace and dies with this process.
The kernel then ends the daemons and frees their network and their files, so no ending of quorate
leaves anything behind. Only numbers and fixed words reach a shell or a configuration. Programs that
build on corosync run on the same machines.
"""

import os
import platform
import re
import selectors
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, replace
from itertools import pairwise
from pathlib import Path
from typing import TypeAlias

from quorate.errors import QuorateError
from quorate.families.corosync.cluster import Cluster, Device, Node
from quorate.families.corosync.conf_file import conf_text
from quorate.families.corosync.model import Standing
from quorate.families.kit.cluster import Nodes
from quorate.text import enumerated, escaped

Reports: TypeAlias = Mapping[str, Standing]
Link: TypeAlias = tuple[Nodes, Nodes]
"""Packets pass from the first nodes to the second."""

NEVER = 86_400.0
"""A last_man_standing_window, in seconds, that does not end during a run."""

_PACKAGES = {
    "corosync": "corosync",
    "corosync-quorumtool": "corosync",
    "ip": "iproute2",
    "nft": "nftables",
    "unshare": "util-linux",
    "setpriv": "util-linux",
    "mount": "mount",
}
_DEVICE_PACKAGES = {
    "corosync-qdevice": "corosync-qdevice",
    "corosync-qdevice-tool": "corosync-qdevice",
    "corosync-qnetd": "corosync-qnetd",
    "corosync-qnetd-tool": "corosync-qnetd",
}

_NETWORK, _QNETD = "192.0.2.", 254
"""These addresses are reserved for documentation."""
_TOKEN, _CONSENSUS, _DEVICE_TIMEOUT, _LONGEST_WAIT, _GRACE = 0.5, 1.0, 2.0, 25.0, 3.0
"""In seconds, at a patience of 1."""
_LONGEST_COMMAND = 120
_MERGE_DETECTION = 0.45
"""A ring announces itself to other nodes within this time."""
_DONE = "quorate: exit status "


class DaemonError(QuorateError):
    """This machine cannot run the daemons."""


def _path() -> str:
    folders = (*os.get_exec_path(), "/usr/sbin", "/sbin")
    return os.pathsep.join(filter(os.path.isabs, folders))


def why_unavailable(*, with_device: bool, more: Mapping[str, str] | None = None) -> str:
    """A sentence without its full stop; empty if the daemons can run. `more` has further programs,
    with their packages."""
    if platform.system() != "Linux":
        return "the corosync daemons run only on Linux; use quorate show, or a Linux machine"
    if sys.platform != "win32" and os.geteuid():
        return "only root can make network namespaces for the daemons; run this with sudo"
    needed = {**_PACKAGES, **(_DEVICE_PACKAGES if with_device else {}), **(more or {})}
    if absent := [program for program in needed if not shutil.which(program, path=_path())]:
        packages = enumerated([*dict.fromkeys(map(needed.__getitem__, absent))])
        return f"{enumerated(absent)} cannot be found; install {packages}"
    try:
        with _switch():
            return ""
    except DaemonError as error:
        return str(error)


class _Machine:
    def __init__(self, process: "subprocess.Popen[bytes]") -> None:
        self.process = process

    def run(self, command: str, *, check: bool = True) -> str:
        """The output of a command of the shell."""
        assert self.process.stdin
        assert self.process.stdout
        with suppress(BrokenPipeError):
            self.process.stdin.write(f"{{ {command}\n}} </dev/null; echo {_DONE}$?\n".encode())
        output = ""
        while _DONE not in output or not output.endswith("\n"):
            with selectors.DefaultSelector() as selector:
                selector.register(self.process.stdout, selectors.EVENT_READ)
                if not selector.select(_LONGEST_COMMAND):
                    raise DaemonError("a daemon does not respond; try again with less load")
            if not (chunk := os.read(self.process.stdout.fileno(), 1 << 16)):
                break
            output += chunk.decode(errors="replace")
        output, _, status = output.partition(_DONE)
        if not status or (check and status.split()[0] != "0"):
            reason = escaped(output.strip().partition("\n")[0]) or "a shell has ended"
            raise DaemonError(
                f"the namespaces for the daemons cannot be set up ({reason}); use a machine or a "
                "container that allows namespaces, bridges and nftables"
            )
        return output


@contextmanager
def _machine(*descriptors: int, privileges: str = "") -> Iterator[_Machine]:
    # Like corosync on a real node, the daemons go before other work, or they would lose the token.
    command = (
        f"setpriv --pdeathsig KILL {privileges} unshare --net --ipc --uts --mount "
        "--propagation private --pid --fork --mount-proc --kill-child nice -n -10 sh"
    )
    with subprocess.Popen(
        command.split(),
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        bufsize=0,
        cwd="/",
        env={"PATH": _path(), "LC_ALL": "C"},
        pass_fds=descriptors,
        start_new_session=True,
    ) as process:
        try:
            machine = _Machine(process)
            machine.run(
                "ulimit -c 0 && mount -n -t tmpfs none /run && mount -n -t tmpfs none /dev/shm && "
                "mkdir /run/corosync-qdevice /run/corosync-qnetd && ip link set lo up"
            )
            yield machine
        except BaseException:
            # The shell may be busy. Otherwise it exits at the end of its input.
            process.kill()
            raise


@contextmanager
def _switch() -> Iterator[_Machine]:
    with _machine() as switch:
        switch.run(
            "ip link add name switch up type bridge && nft 'add table bridge quorate; "
            "add chain bridge quorate links { type filter hook forward priority 0; policy drop; }'"
        )
        yield switch


class _Network:
    """Machines on one switch, by their numbers. Each has the `configuration` of corosync."""

    def __init__(self, stack: ExitStack, configuration: str, privileges: str) -> None:
        self.switch = stack.enter_context(_switch())
        self.machines: dict[int, _Machine] = {}
        self._stack, self._configuration, self._privileges = stack, configuration, privileges
        self._namespace = os.open(f"/proc/{self.switch.process.pid}/ns/net", os.O_RDONLY)
        stack.callback(os.close, self._namespace)

    def add(self, number: int) -> None:
        machine = self._stack.enter_context(_machine(self._namespace, privileges=self._privileges))
        machine.run(
            f"ip link add name eth0 up type veth peer name port{number} netns "
            f"/proc/self/fd/{self._namespace} && ip address add {_NETWORK}{number}/24 dev eth0 "
            f"&& cat >/run/corosync.conf <<'END'\n{self._configuration}END"
        )
        self.switch.run(f"ip link set port{number} master switch up")
        self.machines[number] = machine

    def remove(self, number: int) -> None:
        self.switch.run(f"ip link delete port{number}")
        process = self.machines.pop(number).process
        process.kill()
        process.wait()


def configuration(cluster: Cluster, patience: float = 1, window: float = NEVER) -> str:
    """corosync.conf with the votes and options of the cluster, and none of its text. The nodes
    are numbered from 1, in the order of their ids."""
    numbers = {str(node.id): str(number) for number, node in enumerate(cluster.nodes, 1)}

    def chooser(word: object) -> str:
        nobody = str(len(numbers) + 1)
        return {**numbers, "lowest": "lowest", "highest": "highest"}.get(str(word), nobody)

    # As it is written, even where corosync then switches it off.
    listed = replace(cluster, wait_for_all=True, device=None).tie_breaker
    device = cluster.device and Device(
        "lms" if cluster.device.algorithm == "lms" else "ffsplit",
        cluster.device.votes,
        chooser(cluster.device.tie_breaker),
        cluster.device.keeps_active,
        cluster.device.has_host,
    )
    plain = replace(
        cluster,
        name="quorate",
        nodes=tuple(Node(f"n{n}", n, node.votes) for n, node in enumerate(cluster.nodes, 1)),
        auto_tie_breaker=bool(listed),
        auto_tie_breaker_node=" ".join(
            map(chooser, [listed] if isinstance(listed, str) else dict.fromkeys(listed))
        ),
        device=device,
    )
    sections = {
        # With knet, links flap at so short a token.
        "totem": f"transport: udpu\ntoken: {_TOKEN * patience * 1000:.0f}\ntoken_coefficient: 0\n"
        f"consensus: {_CONSENSUS * patience * 1000:.0f}",
        "quorum": f"last_man_standing_window: {window * 1000:.0f}",
        "device": f"timeout: {_DEVICE_TIMEOUT * patience * 1000:.0f}",
        "net": "tls: off",
    }
    text = conf_text(plain, loopback=True).replace("127.0.0.", _NETWORK)
    for section, settings in sections.items():
        text = text.replace(f"{section} {{\n", f"{section} {{\n{settings}\n")
    return (
        f"{text}system {{\nsched_rr: no\nmove_to_root_cgroup: no\nstate_dir: /run\n}}\n"
        "resources {\nwatchdog_device: off\n}\n"
        "logging {\nto_stderr: yes\nto_syslog: no\nblackbox: off\n}\n"
    )


@dataclass(frozen=True)
class Layout:
    """The nodes that reach each other, and those that reach corosync-qnetd. `paused` nodes are
    stopped by a signal, so that they form no ring yet. All others are down."""

    rings: frozenset[Nodes]
    clients: Nodes = frozenset()
    paused: Nodes = frozenset()

    @property
    def awake(self) -> Nodes:
        return frozenset[str]().union(*self.rings)


class Daemons:
    """Nodes go by their names in the cluster. `patience` stretches every timer and wait."""

    def __init__(self, cluster: Cluster, network: _Network, patience: float, window: float) -> None:
        self.cluster, self.patience, self.window = cluster, patience, window
        self.layout = Layout(frozenset())
        self._network = network
        self._numbers = {name: number for number, name in enumerate(cluster.names, 1)}
        self._formed_at = time.monotonic()

    def boot(self) -> None:
        """All nodes run in one ring, and nobody reaches corosync-qnetd yet."""
        self.change(Layout(frozenset(frozenset({name}) for name in self.cluster.names)))
        self.change(Layout(frozenset({frozenset(self.cluster.names)})))

    def change(self, layout: Layout, *, cleanly: bool = False) -> None:
        """Makes all changes at once, and waits for the rings. Nodes crash as if they lost power,
        unless they stop `cleanly`."""
        before, self.layout = self.layout, layout
        gone = (before.awake | before.paused) - layout.awake - layout.paused
        started = layout.awake - before.awake - before.paused
        stop = "kill -{} $qdevice $corosync; wait; rm -rf /dev/shm/qb-*"
        if cleanly:
            self._on(gone, stop.format("TERM"))
        self._on(layout.paused - before.paused, "kill -STOP $corosync")
        stages = self._stages(before, layout)
        self._connect(stages[0][0], layout.clients)
        if not cleanly:
            self._on(gone, stop.format("KILL"))
        self._on(before.paused & layout.awake, "kill -CONT $corosync")
        for (_, seconds), (links, _) in pairwise(stages):
            time.sleep(seconds)
            self._connect(links, layout.clients)
        self._on(started, "corosync -f -c /run/corosync.conf >/run/log 2>&1 & corosync=$!")
        self._wait(self.has_rings)
        self._formed_at = time.monotonic()
        if self.cluster.device:
            self._on(started, "corosync-qdevice -f >/run/qdevice.log 2>&1 & qdevice=$!")

    def cut_power(self, node: str) -> None:
        """Ends all that runs on the node, without waiting for new rings. Its files are lost."""
        self._network.remove(self._numbers[node])
        self._network.add(self._numbers[node])
        rings = frozenset(filter(None, (ring - {node} for ring in self.layout.rings)))
        self.layout = Layout(rings, self.layout.clients - {node}, self.layout.paused - {node})

    def run(self, node: str, command: str) -> str:
        """The output of a command of the node's shell. Raises `DaemonError` if it fails."""
        return self._network.machines[self._numbers[node]].run(command)

    def folder(self, node: str) -> Path:
        """Its /run, which can be watched without starting a process."""
        return Path(f"/proc/{self._network.machines[self._numbers[node]].process.pid}/root/run")

    def _stages(self, before: Layout, after: Layout) -> list[tuple[list[Link], float]]:
        """Links, and how long they last, with which totem most likely forms each ring at once.
        Left to itself, it often forms smaller rings on the way."""
        old = {name: ring for ring in before.rings for name in ring}
        old |= {name: self.rings_of(name)[-1][1] for name in before.paused}
        whole = [(ring, ring) for ring in after.rings]
        parts = {ring: {old.get(name, ring) for name in ring} for ring in after.rings}
        if any(len(parts[r]) > 1 and not all(p <= r for p in parts[r]) for r in after.rings):
            # A node believes no stranger that a member of its old ring has failed. So they meet,
            # and are then kept apart until each has given up on the missing nodes by itself.
            apart = [(ring & part, ring & part) for ring in after.rings for part in parts[ring]]
            meeting, giving_up = 1.4 * _TOKEN * self.patience, 1.05 * _CONSENSUS * self.patience
            return [(whole, meeting), (apart, giving_up), (whole, 0)]
        first, second = list[Link](), list[Link]()
        for ring in after.rings:
            # Of three rings, two would agree before the third is heard. So all hear of the first,
            # then of each other, and only then does the first hear them.
            leader = old.get(min(ring), ring) & ring if len(parts[ring]) > 2 else ring
            first += [(leader, ring), *((part & ring, part & ring) for part in parts[ring])]
            second += [(leader, ring), (ring - leader, ring - leader)]
        if any(len(joining) > 2 for joining in parts.values()):
            return [(first, _MERGE_DETECTION), (second, 0.15 * self.patience), (whole, 0)]
        return [(whole, 0)]

    def form_anew(self, ring: Nodes) -> None:
        """The ring loses its token, but no member."""
        node = min(ring)
        count = len(self.rings_of(node))
        pause = 1.4 * _TOKEN * self.patience
        self._on([node], f"kill -STOP $corosync; sleep {pause:.2f}; kill -CONT $corosync")
        self._wait(lambda: len(self.rings_of(node)) > count and self.has_rings(), _GRACE)
        self._formed_at = time.monotonic()

    def set_expected(self, node: str, votes: int) -> None:
        self._on([node], f"timeout 10 corosync-quorumtool -e {votes:d}")

    def end_window(self) -> None:
        """Waits until every last_man_standing_window that is running has ended."""
        time.sleep(max(0, self._formed_at + self.window + 0.1 - time.monotonic()))

    def observe(self, is_expected: Callable[[Reports], object]) -> Reports:
        """What the nodes report once all have their ring and the answer of corosync-qnetd, and
        nothing changes any more. Reports that are not expected get some more time to change."""
        last: list[Reports] = [{}]

        def is_stable() -> bool:
            if not self._has_clients():
                return False
            last.append(self._reports())
            rings = {name: ring for ring in self.layout.rings for name in ring}
            return last[-1] == last[-2] and rings == {n: s.ring for n, s in last[-1].items()}

        if not self._wait(is_stable):
            return self._reports()
        # By then, a last_man_standing_window might have ended.
        if not is_expected(last[-1]) and self.window == NEVER:
            self._wait(lambda: is_stable() and bool(is_expected(last[-1])), _GRACE)
        return last[-1]

    def rings_of(self, node: str) -> list[tuple[int, Nodes]]:
        """The sequence number and the members of each ring since the node started."""
        log = self._ask(node, "kill -0 $corosync; cat /run/log")
        if "No such process" in log.partition("\n")[0]:
            reason = escaped(log.strip().rpartition("\n")[2])
            raise DaemonError(f"corosync has ended ({reason}); quorate needs corosync 3.1 or later")
        rings, members = [], frozenset[str]()
        line = r"membership \(\w+\.(\w+)\) was formed. Members(?: joined:([ \d]*))?(?: ?left:(.*))?"
        for sequence, joined, left in re.findall(line, log):
            members = (members - self._named(left.split())) | self._named(joined.split())
            rings.append((int(sequence, 16), members))
        return rings

    def has_rings(self) -> bool:
        for ring in self.layout.rings:
            latest = {(self.rings_of(name) or [(0, frozenset())])[-1] for name in ring}
            if len(latest) > 1 or latest.pop()[1] != ring:
                return False
        return True

    def _has_clients(self) -> bool:
        """Both ends of each connection to corosync-qnetd have noticed whether it exists."""
        if self.cluster.device is None or self.cluster.why_no_device_vote:
            return True
        listing = self._network.machines[_QNETD].run(
            "timeout 10 corosync-qnetd-tool -l", check=False
        )
        answered = re.findall(r"(?s)Node ID (\d+):.*?Vote:\s*(.*?)\n", listing)
        if self._named(number for number, _ in answered) != self.layout.clients:
            return False
        states = {n: self._ask(n, "timeout 10 corosync-qdevice-tool -s") for n in self.layout.awake}
        return all("ACK" in vote for _, vote in answered) and all(
            "State:" in state and ("Connected" in state) == (name in self.layout.clients)
            for name, state in states.items()
        )

    def _reports(self) -> Reports:
        awake = self.layout.awake
        reports = {name: self._report(name) for name in self.cluster.names if name in awake}
        return {name: report for name, report in reports.items() if report}

    def _report(self, node: str) -> Standing | None:
        text = self._ask(node, "timeout 10 corosync-quorumtool -s -i")
        fields = dict(re.findall(r"(?m)^(\w[\w ]*):[ \t]+(\w+)", text))
        if "Quorum" not in fields:
            return None
        ring = self._named(re.findall(rf"(?m)^ *(\d+) .*{re.escape(_NETWORK)}", text))
        total, expected, quorum = (
            int(fields[field]) for field in ("Total votes", "Expected votes", "Quorum")
        )
        own = sum(member.votes for member in self.cluster.nodes if member.name in ring)
        return Standing(ring, fields["Quorate"] == "Yes", total, expected, quorum, total - own)

    def _connect(self, links: Iterable[Link], clients: Nodes) -> None:
        """The switch drops packets. corosync would react differently to a link that goes down."""

        def addresses(nodes: Collection[str]) -> str:
            return f"{{ {', '.join(f'{_NETWORK}{self._numbers[name]}' for name in nodes)} }}"

        pairs = [(addresses(senders), addresses(others)) for senders, others in links if senders]
        if clients:
            ends = addresses(clients), f"{_NETWORK}{_QNETD}"
            pairs += [ends, ends[::-1]]
        rules = ["ether type arp", *(f"ip saddr {one} ip daddr {other}" for one, other in pairs)]
        added = "; ".join(f"add rule bridge quorate links {rule} accept" for rule in rules)
        self._network.switch.run(f"nft 'flush chain bridge quorate links; {added}'")

    def _named(self, numbers: Iterable[str]) -> Nodes:
        return frozenset(self.cluster.names[int(number) - 1] for number in numbers)

    def _ask(self, node: str, command: str) -> str:
        return self._network.machines[self._numbers[node]].run(command, check=False)

    def _on(self, nodes: Iterable[str], command: str) -> None:
        for node in nodes:
            self._ask(node, command)

    def _wait(self, condition: Callable[[], bool], seconds: float = _LONGEST_WAIT) -> bool:
        deadline = time.monotonic() + seconds * self.patience
        while not condition():
            if time.monotonic() > deadline:
                return False
            time.sleep(0.15)
        return True


@contextmanager
def daemons(
    cluster: Cluster, patience: float = 1, window: float = NEVER, privileges: str = ""
) -> Iterator[Daemons]:
    """The machines of the cluster. No node runs yet. `window` is last_man_standing_window, and
    `privileges` are options of setpriv for all that runs on the machines."""
    with ExitStack() as stack:
        network = _Network(stack, configuration(cluster, patience, window), privileges)
        for number in range(1, len(cluster.nodes) + 1):
            network.add(number)
        if cluster.device:
            network.add(_QNETD)
            network.machines[_QNETD].run("corosync-qnetd -f -4 -s off >/run/log 2>&1 &")
        yield Daemons(cluster, network, patience, window)
