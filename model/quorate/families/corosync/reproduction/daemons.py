"""Runs a cluster of real corosync daemons in namespaces. Programs that build on corosync run on the
same machines."""

import re
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace
from itertools import pairwise
from pathlib import Path

from quorate.families.corosync.config import Cluster, Device, Node
from quorate.families.corosync.model import Standing
from quorate.families.corosync.readers.conf_file import conf_text
from quorate.families.kit import namespaces
from quorate.families.kit.cluster import Nodes
from quorate.families.kit.namespaces import (
    NETWORK,
    DaemonError as DaemonError,  # noqa: PLC0414
    Network,
    NotSettled,
)
from quorate.text import escaped

type Reports = Mapping[str, Standing]
type Link = tuple[Nodes, Nodes]
"""Packets pass from the first nodes to the second."""

NEVER = 86_400.0
"""A last_man_standing_window, in seconds, that does not end during a run."""

_PACKAGES = {"corosync": "corosync", "corosync-quorumtool": "corosync"}
_DEVICE_PACKAGES = {
    "corosync-qdevice": "corosync-qdevice",
    "corosync-qdevice-tool": "corosync-qdevice",
    "corosync-qnetd": "corosync-qnetd",
    "corosync-qnetd-tool": "corosync-qnetd",
}

_QNETD = 254
_TOKEN, _CONSENSUS, _DEVICE_TIMEOUT, _LONGEST_WAIT, _GRACE = 0.5, 1.0, 2.0, 25.0, 3.0
"""In seconds, at a patience of 1."""
_MERGE_DETECTION = 0.45
"""A ring announces itself to other nodes within this time."""


def why_unavailable(*, with_device: bool, more: Mapping[str, str] | None = None) -> str:
    """A sentence without its full stop; empty if the daemons can run. `more` has further programs,
    with their packages."""
    programs = {**_PACKAGES, **(_DEVICE_PACKAGES if with_device else {}), **(more or {})}
    return namespaces.why_unavailable(programs)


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
    text = conf_text(plain, loopback=True).replace("127.0.0.", NETWORK)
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

    def __init__(self, cluster: Cluster, network: Network, patience: float, window: float) -> None:
        self.cluster, self.patience, self.window = cluster, patience, window
        self.layout = Layout(frozenset())
        self._network = network
        self._numbers = {name: number for number, name in enumerate(cluster.names, 1)}
        self._without_qdevice: set[str] = set()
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
        self._on(layout.paused - before.paused, "kill -STOP $corosync $qdevice")
        stages = self._stages(before, layout)
        self._connect(stages[0][0], layout.clients)
        if not cleanly:
            self._on(gone, stop.format("KILL"))
        self._on(before.paused & layout.awake, "kill -CONT $corosync $qdevice")
        for (_, seconds), (links, _) in pairwise(stages):
            time.sleep(seconds)
            self._connect(links, layout.clients)
        self._on(started, "corosync -f -c /run/corosync.conf >/run/log 2>&1 & corosync=$!")
        self._wait(self.has_rings)
        self._formed_at = time.monotonic()
        if self.cluster.device:
            self._on(started, "corosync-qdevice -f >/run/qdevice.log 2>&1 & qdevice=$!")

    def kill_qdevice(self, node: str) -> None:
        self._without_qdevice.add(node)
        self._on([node], "kill -KILL $qdevice")

    def cut(self, ends: Nodes) -> None:
        """Drop the packets between two nodes, without waiting for new rings."""
        groups = (ring - {end} for ring in self.layout.rings for end in ends)
        self._connect(((group, group) for group in groups), self.layout.clients)

    def unstable_nodes(self) -> Nodes:
        """Return the nodes that still form several rings long after a change should have ended."""
        seconds = 5 * (_TOKEN + _CONSENSUS) * self.patience
        time.sleep(seconds)
        counts = {name: len(self.rings_of(name)) for name in self.layout.awake}
        time.sleep(seconds)
        return frozenset(name for name in counts if len(self.rings_of(name)) > counts[name] + 1)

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
        """The node's /run folder, which can be watched without starting a process."""
        return self._network.machines[self._numbers[node]].folder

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
            if not self.has_rings():
                raise NotSettled("corosync does not settle into the expected partitions")
            # A QDevice that never answers is a result, which must be compared.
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
            raise NotSettled(f"corosync exited ({reason})", "quorate needs corosync 3.1 or later")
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
        asked = self.layout.awake - self._without_qdevice
        states = {n: self._ask(n, "timeout 10 corosync-qdevice-tool -s") for n in asked}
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
        ring = self._named(re.findall(rf"(?m)^ *(\d+) .*{re.escape(NETWORK)}", text))
        total, expected, quorum = (
            int(fields[field]) for field in ("Total votes", "Expected votes", "Quorum")
        )
        own = sum(member.votes for member in self.cluster.nodes if member.name in ring)
        return Standing(ring, fields["Quorate"] == "Yes", total, expected, quorum, total - own)

    def _connect(self, links: Iterable[Link], clients: Nodes) -> None:
        def numbers(nodes: Nodes) -> list[int]:
            return [self._numbers[name] for name in nodes]

        pairs = [(numbers(senders), numbers(others)) for senders, others in links]
        self._network.connect([*pairs, (numbers(clients), [_QNETD]), ([_QNETD], numbers(clients))])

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
    setup = (
        "mkdir /run/corosync-qdevice /run/corosync-qnetd && "
        f"cat >/run/corosync.conf <<'END'\n{configuration(cluster, patience, window)}END"
    )
    with ExitStack() as stack:
        network = Network(stack, setup, privileges)
        for number in range(1, len(cluster.nodes) + 1):
            network.add(number)
        if cluster.device:
            network.add(_QNETD)
            network.machines[_QNETD].run("corosync-qnetd -f -4 -s off >/run/log 2>&1 &")
        yield Daemons(cluster, network, patience, window)
