"""Describes each state of a trace as a panel."""

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cached_property

from quorate.drawing.looks import Look
from quorate.drawing.panels import Card
from quorate.drawing.quorum import Panel, Votes
from quorate.families.windows.config import Group
from quorate.families.windows.membership.explanation.entries import Entry
from quorate.families.windows.membership.explanation.focus import (
    OF_STORAGE,
    versions_matter,
    votes_matter,
    votes_matter_to_role,
)
from quorate.families.windows.membership.explanation.run import Run
from quorate.families.windows.membership.explanation.steps import explain
from quorate.families.windows.membership.explanation.violations import Fact, Violation
from quorate.families.windows.membership.picture.roles import role_lines
from quorate.families.windows.membership.picture.site_plan import weight, witness_card
from quorate.families.windows.membership.picture.storage import with_storage
from quorate.families.windows.membership.role_needs import needs_under
from quorate.families.windows.membership.situation import Situation

_CULPRITS = {
    Violation.WRONG_HALF: "wrong site",
    Violation.MINORITY: "no quorum",
    Violation.STRANGERS: "same cluster",
    Violation.WITHOUT_DISK: "has no disk",
    Violation.APART: "unreachable",
    Violation.LEFT_OUT: "never joins",
    Violation.OUTDATED: "change lost",
    Violation.CHANGED_OUTDATED: "first change lost",
    Violation.NOT_GIVEN: "change lost",
    Violation.JOINED_OUTDATED: "old config",
    Violation.FORCE_OVERRULED: "does not prevail",
    Violation.FORCED_ON: "still forced",
    Violation.FORCED_LOST: "forced config lost",
    Violation.NO_EFFECT: "machine still up",
}
"""What the last panel says about the nodes that violate the property."""

RUNNING = "running"
_MOST_COUNTS = 4


@dataclass(frozen=True)
class States:
    """The states of a trace, which ends with the violation `fact` if it is a counterexample.

    If the trace ends with a `role` offline in a running cluster, the nodes show their part in it.
    """

    run: Run
    fact: Fact | None
    role: Group | None = None

    @cached_property
    def entries(self) -> tuple[Entry, ...]:
        return explain(self.run)

    def panel(self, step: int) -> Panel:
        entry, fact = self.entries[step], self.fact if step == self.run.steps else None
        panel = Panel(
            {node: self._node(entry, node, fact) for node in self.run.cluster.node_names},
            entry.after.links,
            self._witness(entry.after, fact),
            entry.after.witness_paths,
            self._folded([*self._votes(entry)]) if self.shows_votes else (),
            [*self._failed_sites(step)],
            [Card(fact.lost, ("offline",), Look.WRONG)] if fact and fact.lost else [],
        )
        if self.fact and self.fact.kind in OF_STORAGE:
            return with_storage(panel, self.run, self.fact, step)
        has_witness_failed = not all(moment.situation.witness_up for moment in self.run.moments)
        if self.role and not (self.shows_votes or has_witness_failed):
            return replace(panel, witness=None, witness_paths=())
        return panel

    @cached_property
    def shows_votes(self) -> bool:
        return votes_matter_to_role(self.run) if self.role else votes_matter(self.run, self.fact)

    def _node(self, entry: Entry, node: str, fact: Fact | None) -> Card:
        now, names = entry.after, self.run.names
        state, look = [RUNNING], Look.ACTIVE
        if node not in now.up:
            state, look = [now.why_down(node)], Look.DOWN
        elif (partition := now.partition_of(node)) is None:
            state, look = [self._why_outside(entry, node)], self._outside_look(entry)
        elif len(now.partitions) > 1:
            number = names.by_order(now.partitions).index(partition) + 1
            state, look = [f"cluster {number}"], Look.WRONG
        details = [*self._details(now, node)]
        if fact and fact.kind in _CULPRITS:
            culprits = fact.sets if fact.kind is Violation.STRANGERS else fact.sets[:1]
            if any(node in nodes for nodes in culprits):
                details, look = [_CULPRITS[fact.kind]], Look.WRONG
        if not self.shows_votes:
            return Card(names.node(node), (*state, *details), look)
        # The weight has to come from the same vote table as the count below the node.
        has_stopped = node in entry.before.running & now.up
        counts_itself = node in now.running or has_stopped or now.copies
        votes = now.votes_of(node) if counts_itself else now.votes.nodes[node]
        if votes != 1 and self.run.cluster.rule.nodes_vote:
            is_removed = not votes and self.run.cluster.votes.nodes[node]
            state.append("vote removed" if is_removed else weight(votes))
        elif now.votes.total == now.votes.nodes[node] == 1 and len(now.partitions) < 2:
            state.append("the only vote")
        return Card(names.node(node), (*state, *details), look)

    def _why_outside(self, entry: Entry, node: str) -> str:
        if node in entry.after.quarantined:
            return "quarantined"
        for earlier in reversed(self.entries[: entry.number + 1]):
            if node in earlier.before.running:
                return "stopped"
            if node not in earlier.before.up:
                break
        return "up, not joined"

    def _outside_look(self, entry: Entry) -> Look:
        is_outage = entry.number == self.run.steps and not entry.after.partitions
        return Look.WRONG if is_outage else Look.WAITING

    def _details(self, now: Situation, node: str) -> Iterator[str]:
        """Yield what matters about a node only for this kind of violation."""
        cluster, kind = self.run.cluster, self.fact.kind if self.fact else None
        if role := self.role:
            yield from role_lines(cluster, role, node)
            if self.fact and now is self.run.end and node in now.running & {*cluster.can_run(role)}:
                needs = needs_under(cluster, role, self.run.assumptions, self.run.lost_sites)
                if any(need.storage and now.running.isdisjoint(need.nodes) for need in needs):
                    yield "storage unreachable"
        elif kind in OF_STORAGE:
            yield "drives online" if node in now.running else "drives lost"
        elif kind is Violation.FORCED_LOST:
            if any(map(now.is_overruled, cluster.node_names)):
                yield "old config" if now.is_overruled(node) else "forced config"
            if node in now.prevented & now.up:
                yield "prevent quorum"
        elif self._shows_versions(now):
            yield "latest config" if node in now.current else "old config"

    @cached_property
    def _versions_matter(self) -> bool:
        return versions_matter(self.run, self.fact)

    def _shows_versions(self, now: Situation) -> bool:
        cluster = self.run.cluster
        is_witness_old = cluster.witness is not None and not now.witness_current
        return self._versions_matter and (is_witness_old or len(now.current) < len(cluster.nodes))

    def _witness(self, now: Situation, fact: Fact | None) -> Card | None:
        names, witness = self.run.names, self.run.cluster.witness
        if witness is None:
            return None
        state, look = ["down"], Look.DOWN
        if now.witness_up and now.holder is None:
            state, look = ["not held"], Look.IDLE
        elif now.witness_up and now.holder is not None:
            state, look = [f"held by {names.node(now.holder)}"], Look.ACTIVE
        if not now.votes.witness:
            state.append("no vote")
        elif not any(now.votes.nodes.values()):
            state.append("the only vote")
        if self._shows_versions(now):
            memory = "config" if witness.kind.keeps_configuration else "version tag"
            state.append(f"{'latest' if now.witness_current else 'old'} {memory}")
        if fact and fact.kind in {Violation.WITNESS_LEFT, Violation.WITNESS_DIFFERS}:
            look = Look.WRONG
        return witness_card(names, witness, state, look)

    def _votes(self, entry: Entry) -> Iterator[Votes]:
        """Count each partition. Nodes that stop in this step show the votes that stopped them."""
        now, outside = entry.after, self._outside_look(entry)
        stopped = [part for part in entry.parts if part.stops]
        for part in stopped:
            tally, verdict = part.tally, "no quorum"
            if tally.enough:
                verdict = "but its config is too old" if part.outdated else "stops anyway"
            yield Votes(
                tally.members, tally.votes + tally.witness_votes, tally.total, verdict, outside
            )
        for count in now.vote_counts():
            votes = Votes(count.nodes, count.present, count.total, "quorum")
            is_enough = count.present >= count.needed
            if not count.has_quorum:
                can_join = any(
                    all(now.reaches(node, member) for node in count.nodes for member in partition)
                    for partition in now.partitions
                )
                if not (can_join or any(count.nodes & part.members for part in stopped)):
                    verdict = "not started" if is_enough else "no quorum"
                    yield replace(votes, verdict=verdict, look=outside)
            elif now.forced[now.partitions.index(count.nodes)]:
                look = Look.WRONG if len(now.partitions) > 1 else Look.WAITING
                yield replace(votes, verdict="forced to run", look=look)
            else:
                yield votes if is_enough else replace(votes, verdict="runs anyway", look=Look.WRONG)

    def _folded(self, counts: list[Votes]) -> list[Votes]:
        """Name the owner of each count, and merge the equal counts of many single nodes."""
        named, singles = [], defaultdict[Votes, frozenset[str]](frozenset)
        for votes in counts:
            if len(counts) > _MOST_COUNTS and len(votes.nodes) == 1:
                singles[replace(votes, nodes=frozenset())] |= votes.nodes
            elif len(votes.nodes) == len(self.run.cluster.nodes):
                named.append(votes)
            else:
                named.append(replace(votes, owner=_side(self.run, votes.nodes)))
        for votes, nodes in singles.items():
            each = "each of " if len(nodes) > 1 else ""
            named.append(replace(votes, nodes=nodes, owner=each + self.run.names.listed(nodes)))
        return named

    def _failed_sites(self, step: int) -> Iterator[str]:
        """Yield the sites that have failed, and in which nothing has come back since."""
        cluster, moments = self.run.cluster, self.run.moments[: step + 1]
        for index, moment in enumerate(moments):
            if moment.event and (site := moment.event.site):
                since = [later.situation for later in moments[index:]]
                has_witness = cluster.site_of_witness == site and any(s.witness_up for s in since)
                if not has_witness and all(s.up.isdisjoint(cluster.nodes_in(site)) for s in since):
                    yield self.run.names.site(site)


def _side(run: Run, nodes: frozenset[str]) -> str:
    """Name some nodes after their site if they are several and make up all of it."""
    for site in run.cluster.sites:
        if len(nodes) > 1 and nodes == frozenset(run.cluster.nodes_in(site.name)):
            return run.names.site(site.name)
    return run.names.by_sites(nodes)
