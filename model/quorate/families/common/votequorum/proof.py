"""Lemmas that make the usual proofs quick, and rules that are broken on purpose."""

import quorate as q
from quorate.families.common.votequorum.spec import Membership, Node, Survival, Votequorum


class MembershipLemmas(Membership):
    @q.lemma
    def only_running_nodes_take_part(self) -> bool:
        return self.quorate | self.undecided() <= self.running

    @q.lemma
    def members_agree_on_their_ring(self, node: Node) -> bool:
        ring = self.ring[node]
        if node not in self.running:
            return not ring
        return node in ring and (
            node in self.gathering
            or (not ring & self.gathering and all(self.ring[n] == ring for n in ring))
        )

    @q.lemma
    def quorate_nodes_have_the_votes(self, node: Node) -> bool:
        return node not in self.active() or self.suffices(node, self.ring[node])


class SurvivalLemmas(Survival):
    @q.lemma
    def all_run_at_first(self) -> bool:
        return self.turn > 0 or self.main == self.running == self.quorate == self.steady == set(
            Node
        )


class StaysQuorate(Votequorum):
    def suffices(self, node: Node, members: set[Node]) -> bool:
        return node in self.quorate or super().suffices(node, members)


class NeedsEveryVote(Votequorum):
    def suffices(self, node: Node, members: set[Node]) -> bool:
        return self.total_votes(node, members) >= self.most_votes
