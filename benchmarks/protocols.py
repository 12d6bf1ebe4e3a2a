"""The specs that peers.py measures, with their sizes."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from benchmarks.timing import ROOT
from quorate.analysis.specs.spec_input import instance_of
from quorate.checker.claim_files import load_specs
from quorate.checker.specs.files import SpecScenario

SPECS = ROOT / "proofs" / "specs"
OWN_SPECS = ROOT / "benchmarks" / "specs"


@dataclass(frozen=True)
class Protocol:
    """A spec for quorate, and the name of its module for TLC, whose .cfg has the same sizes."""

    file: Path
    module: str
    sizes: Mapping[str, int] = field(default_factory=dict)
    constants: Mapping[str, int] = field(default_factory=dict)

    @property
    def label(self) -> str:
        return ", ".join(f"{name}={n}" for name, n in {**self.sizes, **self.constants}.items())

    @property
    def properties(self) -> list[str]:
        """The properties in TLC's configuration, by their names in quorate."""
        text = (OWN_SPECS / f"{self.module}.cfg").read_text(encoding="utf-8")
        lines = re.findall(r"^(?:INVARIANT|PROPERT)\w* (.*)", text, re.MULTILINE)
        return [re.sub(r"\B(?=[A-Z])", "-", name).lower() for name in " ".join(lines).split()]

    def arguments(self, folder: Path) -> list[str]:
        """Return the arguments that give `quorate check` TLC's work, on a copy in `folder`."""
        asked = (f"--property={name}" for name in self.properties)
        return [str(without_variant(self.file, folder)), *asked, *self.settings]

    @property
    def settings(self) -> list[str]:
        sizes = (f"--size={name}={n}" for name, n in self.sizes.items())
        return [*sizes, *(f"--const={name}={n}" for name, n in self.constants.items())]

    def for_tlc(self) -> dict[str, bytes]:
        names = (f"{self.module}.tla", f"{self.module}.cfg")
        return {name: (OWN_SPECS / name).read_bytes() for name in names}


def without_variant(file: Path, folder: Path) -> Path:
    """Copy a spec into the folder, without the broken variant at the end of its file."""
    healthy = re.split(r"\nclass .*violates=", file.read_text(encoding="utf-8"))[0]
    (copy := folder / file.name).write_text(healthy, encoding="utf-8")
    return copy


PROTOCOLS = (
    Protocol(SPECS / "raft_log.py", "RaftLog", {"Server": 3}),
    Protocol(SPECS / "bakery.py", "Bakery", {"Customer": 2}, {"visits": 6}),
    Protocol(
        OWN_SPECS / "go_back_n.py", "GoBackN", {}, {"messages": 8, "window": 3, "capacity": 4}
    ),
    Protocol(OWN_SPECS / "snapshot.py", "Snapshot", {"Bank": 3}, {"coins": 5, "capacity": 2}),
    Protocol(SPECS / "paxos.py", "Paxos", {"Acceptor": 3, "Ballot": 3, "Value": 2}),
    Protocol(SPECS / "raft_election.py", "RaftElection", {"Node": 3, "Term": 4}),
    Protocol(SPECS / "chain.py", "Chain", {"Server": 9, "Update": 3}),
    Protocol(SPECS / "primary_backup.py", "PrimaryBackup", {"Server": 4, "View": 5, "Write": 2}),
)

CLASSICS = (
    Protocol(OWN_SPECS / "lamport_mutex.py", "LamportMutex", {"Proc": 3}, {"max_clock": 6}),
    Protocol(OWN_SPECS / "paxos_commit.py", "PaxosCommit", {"RM": 2, "Acceptor": 3}),
    Protocol(OWN_SPECS / "dijkstra_ring.py", "DijkstraRing"),
    Protocol(OWN_SPECS / "crdt.py", "Crdt", {"Node": 3}, {"limit": 3}),
)
"""Protocols with a network, with a set of messages, with liveness, and with whole-state steps."""

SIMULATED = [
    protocol
    for protocol in (*PROTOCOLS, *CLASSICS)
    if (OWN_SPECS / f"{protocol.module}.qnt").exists()
]
"""The protocols that are also written in Quint, with the same sizes."""

LARGE_SNAPSHOTS = (
    ("--const=coins=6", "--const=capacity=3"),
    ("--const=coins=7", "--const=capacity=4"),
)
"""About six million and twenty million states."""


def is_compiled(file: Path) -> bool:
    """Only then can the specs of the file be exported."""
    instances = (instance_of(spec, None, None, None) for spec in load_specs(file))
    return not any(SpecScenario(instance).not_compiled for instance in instances)


def compiled_examples() -> list[Path]:
    """Without the spec of Windows, which has too many states to count them, and the bakery and the
    watchdog, whose unbounded numbers do not fit in a circuit."""
    left_out = ("bakery", "watchdog", "windows_2008")
    files = sorted(SPECS.glob("*.py"))
    return [file for file in files if file.stem not in left_out and is_compiled(file)]
