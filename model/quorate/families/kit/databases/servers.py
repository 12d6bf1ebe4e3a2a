"""Real servers in namespaces, each with a client that writes numbered entries.

They are judged by the writes that they acknowledge, and not by the roles that they report.
"""

import re
import time
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import ExitStack, contextmanager
from typing import ClassVar, Self

from quorate.families.kit.cluster import Cluster, Nodes
from quorate.families.kit.namespaces import NETWORK, Machine, Network, NotSettled
from quorate.families.kit.situation import Situation
from quorate.spec.interpreter import SpecRun, SpecStep
from quorate.text import escaped

_LONGEST_START = 180.0
_WINDOW = 1.5
"""Seconds within which a server that accepts writes acknowledges two."""
_CLIENT = """(
    entry=$(cat /run/entry 2>/dev/null || echo {first})
    while entry=$((entry + 1)); do
        echo $entry >/run/entry
        if {write}; then echo $entry >>/run/acknowledged; fi
        sleep 0.3
    done
) >/dev/null 2>&1 &"""
"""The client's shell loop, which never cancels a pending write."""


class Servers[C: Cluster]:
    """The real servers of a cluster, addressed by host name.

    A `run` of the spec chooses the initial leader, and steers the choices that the programs are
    free to make.
    """

    title: ClassVar[str]
    programs: ClassVar[Mapping[str, str]]
    """The required programs, each with the package that provides it."""
    write: ClassVar[str]
    """A command that writes $entry to the host's server, and fails unless that is acknowledged."""
    read: ClassVar[str]
    """A command that prints all entries."""
    replica_connections: ClassVar[str] = "true"
    """A command that prints the ADDRESS:PORT from which each replica is connected."""
    unplayable: ClassVar[Mapping[str, str]] = {}
    """The spec's actions that cannot be played, each with a noun phrase for what it needs."""
    settling_seconds: ClassVar[float]
    limits: ClassVar[str]
    """A sentence about the behaviour that cannot be forced on the real servers."""

    def __init__(self, config: C, network: Network, run: SpecRun) -> None:
        self.config, self._network, self.model_run = config, network, run
        self.numbers = {name: number for number, name in enumerate(config.names, 1)}
        self.situation = Situation.healthy(config)
        self.waiting: dict[str, str] = {}
        """The entry that was sent to each host during its latest freeze."""
        self._pids: dict[tuple[str, str], list[int]] = {}
        self._thaws = 0

    @property
    def hosts_with_data(self) -> Collection[str]:
        raise NotImplementedError

    def boot(self) -> None:
        """Starts everything, and waits until the cluster is whole."""
        raise NotImplementedError

    def start(self, host: str) -> None:
        """Restart all processes of a host."""
        raise NotImplementedError

    def start_program(self, host: str, program: str) -> None:
        """Restart a program that was killed, as a supervisor would."""
        raise NotImplementedError

    def launch(self, host: str, program: str, command: str) -> None:
        """Start a process of the program in the background."""
        pid = int(self.run(host, f"{command} >>/run/log 2>&1 & echo $!").split()[-1])
        self._pids.setdefault((program, host), []).append(pid)

    def kill_program(self, host: str, program: str) -> None:
        for pid in self._pids.pop((program, host), ()):
            self.run(host, f"kill -KILL {pid}; wait {pid}")

    def promotions(self) -> int:
        """Count the failovers so far. Only a family whose failovers can repeat needs this."""
        return 0

    def differences(self) -> Iterator[str]:
        """Yield a sentence for each part of the cluster that is missing under partial faults."""
        yield from ()

    def take(self, step: SpecStep) -> None:
        """Perform a step other than the kit's faults. Most steps need no action."""

    @classmethod
    @contextmanager
    def running(cls, config: C, run: SpecRun) -> Iterator[Self]:
        with ExitStack() as stack:
            network = Network(stack, "chmod 1777 /run && : >/run/acknowledged")
            servers = cls(config, network, run)
            for number in servers.numbers.values():
                network.add(number)
            servers.change(servers.situation)
            servers.boot()
            for host in servers.hosts_with_data:
                servers._start_client(host)
            yield servers

    def address(self, host: str) -> str:
        return f"{NETWORK}{self.numbers[host]}"

    def run(self, host: str, command: str) -> str:
        return self._machine(host).run(command, check=False)

    def put(self, host: str, name: str, text: str) -> None:
        """Writes a file into the host's /run."""
        path = self._machine(host).folder / name
        path.write_text(text, encoding="utf-8")
        path.chmod(0o644)

    def until(self, host: str, command: str, wanted: str) -> None:
        """Waits until the command prints this as a line."""
        deadline = time.monotonic() + _LONGEST_START
        while wanted not in map(str.strip, self.run(host, command).splitlines()):
            if time.monotonic() > deadline:
                last = escaped(self.run(host, "tail -n 1 /run/log").strip()[-200:])
                raise NotSettled(f"{self.title} did not start ({last})")
            time.sleep(0.5)

    def change(self, after: Situation) -> None:
        """Apply the node and network state to the machines.

        A host that crashes loses its link first, so that nobody hears its connections close. A
        frozen host has no link either, because its kernel would still acknowledge packets.
        """
        before, self.situation = self.situation, after
        thawing = (before.frozen - after.frozen) & after.running
        for host in after.frozen - before.frozen:
            self._machine(host).signal_all("STOP")
        for host in thawing.intersection(self.hosts_with_data):
            self._send_waiting_write(host)
        self._network.connect(
            ([self.numbers[a]], [self.numbers[b] for b in side - after.frozen - after.cut_from(a)])
            for side in after.partitions
            for a in side - after.frozen
        )
        for host in thawing:
            self._machine(host).signal_all("CONT")
        for host in before.running - after.running:
            self._machine(host).signal_all("KILL")
            self._pids = {key: pids for key, pids in self._pids.items() if key[1] != host}
        for host in after.running - before.running:
            self.start(host)
            if host in self.hosts_with_data:
                self._start_client(host)
        for program, host in after.killed - before.killed:
            self.kill_program(host, program)
        for program, host in before.killed - after.killed:
            if host in after.running:
                self.start_program(host, program)

    def _machine(self, host: str) -> Machine:
        return self._network.machines[self.numbers[host]]

    def _send_waiting_write(self, host: str) -> None:
        """Connect to a frozen server from a new process, which the freeze does not affect."""
        self._thaws += 1
        entry = self.waiting[host] = str(self._thaws)
        write = f"entry={entry}; {self.write} && echo $entry >>/run/acknowledged"
        self.run(host, f"({write}) >/dev/null 2>&1 & sleep 0.5")

    def woke_writing(self) -> Nodes:
        """Return the hosts that have acknowledged the write that waited for their thaw."""
        return frozenset(h for h, entry in self.waiting.items() if entry in self.acknowledged(h))

    def delay_replication(self, primary: str, replicas: Collection[str]) -> bool:
        """Let the primary acknowledge some writes that these replicas do not receive.

        Only the current replication connections are blocked, so a replica can connect again. Return
        whether there was such a connection.
        """
        connections = re.findall(r"([\d.]+):(\d+)", self.run(primary, self.replica_connections))
        rules = "".join(
            f"; add rule lag out ip daddr {address} tcp dport {port} drop"
            for address, port in connections
            if address in map(self.address, replicas)
        )
        chain = "add table lag; add chain lag out { type filter hook output priority 0; }"
        if rules:
            self._machine(primary).run(f"nft '{chain}{rules}'")
            # On a busy machine, the client may need more than one window for its writes.
            for _ in range(4):
                if primary in self.writers():
                    break
        return bool(rules)

    def writers(self) -> Nodes:
        """The hosts whose servers acknowledge writes at the same time."""
        before = {host: self.acknowledged(host) for host in self.hosts_with_data}
        time.sleep(_WINDOW)
        return frozenset(host for host in before if len(self.acknowledged(host) - before[host]) > 1)

    def await_writers(self, is_expected: Callable[[Nodes], bool], *, settled: bool) -> Nodes:
        """Wait for the expected writers, and return the writers seen last.

        With `settled`, first allow the programs the time that they need to settle.
        """
        started = time.monotonic()
        while True:
            writers, share = self.writers(), (time.monotonic() - started) / self.settling_seconds
            if share > 3 or (is_expected(writers) and (share > 1 or not settled)):
                return writers

    def acknowledged(self, *hosts: str) -> set[str]:
        # Each command also makes the shell reap orphans, which Patroni waits for.
        return {*self.run(host, "cat /run/acknowledged").split() for host in hosts}

    def lost(self, host: str, entries: set[str]) -> int:
        """Count the entries that the host's server lacks, or return 0 if it does not answer."""
        *own, last = self.run(host, f"{self.read} && echo end || echo failed").split()
        return len(entries - set(own)) if last == "end" else 0

    def _start_client(self, host: str) -> None:
        self.run(host, _CLIENT.format(first=self.numbers[host] * 1_000_000, write=self.write))

    def preference(self, host: str, action: str) -> int:
        """Rank a host higher the earlier the trace names it in this action, or 0 if never."""
        chosen = [s.arguments["node"].name for s in self.model_run.steps if s.action == action]
        return len(chosen) - chosen.index(host) if host in chosen else 0
