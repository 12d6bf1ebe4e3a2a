"""The members of etcd, and their hosts."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any, ClassVar

from quorate.families.kit.databases.family import Database
from quorate.text import number_of


@dataclass(frozen=True)
class EtcdMember:
    """`host` is empty for one that was added and never started. `id` and `url` are for commands,
    and empty if the files do not say. It `is_known` unless they only hint at the members."""

    name: str
    host: str
    is_learner: bool = False
    forces_new_cluster: bool = False
    is_known: bool = field(default=True, compare=False, kw_only=True)
    id: str = field(default="", compare=False)
    url: str = field(default="", compare=False)


@dataclass(frozen=True)
class EtcdCluster(Database):
    status_name: ClassVar[str] = "the output of kubectl get nodes"

    etcd: tuple[EtcdMember, ...]

    @property
    def voters(self) -> list[EtcdMember]:
        return [member for member in self.etcd if not member.is_learner]

    @property
    def majority(self) -> int:
        return len(self.voters) // 2 + 1

    def vote_constants(self) -> dict[str, Any]:
        """Those of `spec.Majority`."""
        hosts = [voter.host for voter in self.voters]
        return {"all_votes": len(hosts), "votes": {name: hosts.count(name) for name in self.names}}

    def votes_in_words(self) -> str:
        if not any(voter.is_known for voter in self.voters):
            return "the members of etcd are unknown"
        return f"etcd needs {self.majority} of {number_of(len(self.voters), 'vote')}"

    def etcd_lines(self) -> Iterator[str]:
        for host in self.nodes:
            yield f"host {host.name}" + (f" in {host.site}" if host.site else "")
        for member in self.etcd:
            role = "learner" if member.is_learner else "voter"
            where = f"on {member.host}" if member.host else "not started"
            forced = ", force-new-cluster" if member.forces_new_cluster else ""
            yield f"etcd {member.name}: {role}, {where}{forced}"
