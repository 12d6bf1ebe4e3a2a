"""What follows if a program's files do not outlast its pod (K5).

How an empty member rejoins depends on its start script, so the specs do not model that. They model
the certain loss, when every copy is volatile. In other cases a proof is withheld.
"""

from collections.abc import Collection, Sequence
from dataclasses import replace

import quorate as q
from quorate.checker.claim import Claim, SideCondition
from quorate.checker.property_types import PropertyTypes, is_covered
from quorate.families.kit.cluster import Cluster
from quorate.families.kit.narration import Diagnosis
from quorate.families.kit.runs import named
from quorate.families.kit.scenario import listed
from quorate.families.kit.spec import ClusterSpec, Node
from quorate.families.kit.steps import TakenStep
from quorate.text import agreeing

_ELECTIONS = ("no-split-brain", "no-dual-activity")
_FORGOTTEN = {
    "etcd": ("its log and its vote", (*_ELECTIONS, "no-lost-write", "survives-drain")),
    "patroni": ("its data", ("no-lost-write",)),
}
_SENTINELS = (
    "no sentinel's pod is replaced during a failover or a network partition (its file is volatile, "
    "so it forgets its vote and the current master)"
)


class LosesEveryCopy(ClusterSpec):
    """A mixin for a database whose `copies` are all volatile."""

    copies: q.Const[set[Node]]

    has_write: set[Node] = set()
    is_erased: bool = False

    @q.fault
    def delete_pods(self) -> None:
        """Every pod or container that stores the data is deleted, together with its files."""
        q.require(self.has_write and self.copies <= self.up)
        self.halt(self.copies)
        self.is_erased = True

    @q.always
    def no_lost_write(self) -> bool:
        return not self.is_erased and super().no_lost_write()  # type: ignore[misc]


def erased(rules: LosesEveryCopy) -> Diagnosis:
    replaced = agreeing(rules.copies, "is replaced", "are replaced at the same time")
    sentence = (
        f"If {listed(rules.copies)} {replaced}, all data can be lost: no copy is on a persistent "
        "volume."
    )
    return Diagnosis([sentence], rules.copies, dict.fromkeys(rules.copies, "volatile storage"))


def qualified(claim: Claim, cluster: Cluster, types: PropertyTypes | None) -> Claim:
    """Add the doubt or condition that volatile storage puts on a proof."""
    for program, (what, names) in _FORGOTTEN.items():
        nodes = sorted(cluster.volatile(program))
        if nodes and is_covered(claim.name, names, types):
            doubt = (
                f"there is no persistent volume for {named(nodes)}, and "
                f"quorate does not model a member that returns without {what}"
            )
            return replace(claim, doubt=claim.doubt or doubt)
    if cluster.volatile("sentinel") and is_covered(claim.name, _ELECTIONS, types):
        own = claim.provided.clauses if claim.provided else ()
        return replace(claim, provided=SideCondition.all_of((*own, _SENTINELS)))
    return claim


def why_unknown(cluster: Cluster, steps: Sequence[TakenStep]) -> str | None:
    """Return a reason if the steps start a node whose state would be missing."""
    started = {node for step in steps if step.kind == "start" for node in step.nodes}
    if reason := why_rejoining_is_unknown(cluster, started):
        return reason
    # A setting does not record its node, so any node that starts may be the empty one.
    if started and (erasing := [s.reason for s in cluster.unmodelled if s.erases_data]):
        return f"{erasing[0]}; a member that restarts without its files may be unable to rejoin"
    return None


def restart_conditions(cluster: Cluster) -> list[str]:
    """Return the conditions of a proof in which a killed program can restart."""
    nodes = named([host.name for host in cluster.nodes if host.volatile])
    kept = f"a restarted program still has its files (there is no persistent volume for {nodes})"
    return [kept] if nodes else []


def why_rejoining_is_unknown(cluster: Cluster, started: Collection[str]) -> str | None:
    if empty := [host.name for host in cluster.nodes if host.volatile and host.name in started]:
        return (
            f"there is no persistent volume for {named(empty)}, and quorate "
            "does not model how a member rejoins without its files"
        )
    return None
