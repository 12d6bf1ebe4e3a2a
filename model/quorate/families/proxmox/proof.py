"""Lemmas that make the usual proofs quick, and rules that are broken on purpose."""

import quorate as q
from quorate.families.corosync.proof import Majority
from quorate.families.corosync.spec import Node
from quorate.families.proxmox import spec
from quorate.families.proxmox.spec import Guest


class OneManager(Majority, spec.AnyFaults):
    """For clusters whose votes rule out two quorate rings. That is proved along with the claim."""

    def with_quorum(self) -> set[Node]:
        return self.primary & self.quorate

    def managed(self) -> set[Node]:
        return set(self.primary) if self.is_calm() else set()

    def runs_once(self) -> bool:
        return self.no_split_brain() and super().runs_once()

    @q.lemma
    def a_running_guest_is_watched(self, guest: Guest, node: Node) -> bool:
        is_home = self.located[guest] == node and self.status[guest] == "placed"
        return node not in self.runs[guest] or (is_home and node in self.watched)


class AfterFaults(spec.Faults):
    """Lemmas that hold if the faults only take nodes down, and leave quorum. Otherwise they are
    dropped."""

    @q.lemma
    def a_crash_leaves_all_quorate(self) -> bool:
        return self.last != "crash" or self.quorate == self.running

    @q.lemma
    def watched_nodes_run(self) -> bool:
        return self.watched <= self.running and self.quorate <= self.running


class InOneRing(spec.Recovery):
    @q.lemma
    def there_is_one_ring(self, node: Node) -> bool:
        ring = self.running if node in self.running else set()
        is_whole = self.main == self.running and self.quorate == self.running
        return is_whole and self.ring[node] == ring and self.watched <= self.running

    @q.lemma
    def a_guest_runs_where_it_is(self, guest: Guest, node: Node) -> bool:
        is_home = self.located[guest] == node and self.status[guest] == "placed"
        return node not in self.runs[guest] or (is_home and node in self.main)


class AfterCrashes(InOneRing):
    @q.lemma
    def each_fault_takes_one_node(self) -> bool:
        return len(set(Node) - self.running) <= self.turn

    @q.lemma
    def no_start_fails(self, guest: Guest) -> bool:
        is_active = self.status[guest] in {"placed", "recovery"}
        return is_active and self.located[guest] in self.disks[guest]


class OneRing(InOneRing, spec.Placement):
    @q.lemma
    def rivals_are_on_different_nodes(self, a: Guest, b: Guest) -> bool:
        return a == b or not {a, b} <= self.asked or self.located[a] != self.located[b]


class NoWatchdog(spec.Guests):
    def lock_expires(self, node: Node) -> bool:
        return True


class NoRecovery(spec.Guests):
    """The HA manager recovers nothing."""

    def is_lost(self, guest: Guest) -> bool:
        return False
