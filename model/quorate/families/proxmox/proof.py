"""Lemmas that make the usual proofs quick, and rules that are broken on purpose."""

import quorate as q
from quorate.families.common.votequorum.proof import Majority
from quorate.families.common.votequorum.spec import Node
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


class OneRing(spec.Placement):
    @q.lemma
    def a_guest_runs_where_it_is(self, guest: Guest, node: Node) -> bool:
        is_home = self.located[guest] == node and self.status[guest] == "placed"
        return node not in self.runs[guest] or (is_home and node in self.main)


class NoWatchdog(spec.Guests):
    def lock_expires(self, node: Node) -> bool:
        return True


class NoRecovery(spec.Guests):
    def is_lost(self, guest: Guest) -> bool:
        return False
