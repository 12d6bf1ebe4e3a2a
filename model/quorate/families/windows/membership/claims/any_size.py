"""No split brain, in clusters of any number of nodes."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from itertools import islice, product
from typing import Self, assert_never

from quorate.checker.claim import Claim
from quorate.checker.deciding.any_size import AnySizeModel
from quorate.checker.specs.claims import PropertyOf
from quorate.families.windows.config import (
    QUORUM_RULES,
    Cluster,
    DynamicVotes,
    Node,
    QuorumRule,
    Site,
    StaticVotes,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.membership.any_size import AnySizeMembership
from quorate.families.windows.membership.assumptions import Assumptions
from quorate.families.windows.membership.claims.catalogue import split_brain
from quorate.families.windows.membership.claims.properties import no_split_brain
from quorate.families.windows.versions import assumed_of_votes
from quorate.system.counting.abstract_sets import Meaning, first_order
from quorate.system.first_order.terms import Invariant


def examples() -> Iterator[Cluster]:
    """A cluster of two nodes for each quorum mode, each way in which votes change, and each place
    of a file share: on a node or not. The model of any size depends on nothing else."""
    ways = [
        ("static", WindowsVersion.WINDOWS_2025, False),
        ("2012", WindowsVersion.WINDOWS_2012, True),
        ("dynamic", WindowsVersion.WINDOWS_2025, True),
    ]
    for (votes, version, is_dynamic), mode, host in product(ways, QUORUM_RULES, (None, "A")):
        kind = mode.witness_kind
        if (
            (host is None or kind is WitnessKind.FILE_SHARE)
            and (mode.nodes_vote or not is_dynamic)
            and (kind is not WitnessKind.CLOUD or version is not WindowsVersion.WINDOWS_2012)
        ):
            name = f"{votes}-{_witness_in_name(mode)}{'-on-a-node' if host else ''}"
            yield Cluster(
                name,
                (Node("A", site="X"), Node("B", site="Y")),
                mode,
                None if kind is None else Witness("witness", kind, ("A", "B"), on_node=host),
                sites=(Site("X"), Site("Y")),
                version=version,
                dynamic_quorum=is_dynamic,
            )


def _witness_in_name(mode: QuorumRule) -> str:
    if not mode.nodes_vote:
        return mode.mode
    return "no-witness" if mode.witness_kind is None else mode.witness_kind.value


@dataclass(frozen=True)
class AnySizeScenario:
    """All clusters that are like `example` (`AnySizeState`), under the usual assumptions."""

    example: Cluster
    label = "membership"

    @property
    def subject(self) -> Self:
        return self

    @property
    def name(self) -> str:
        return f"any-size-{self.example.name}"

    @property
    def clusters(self) -> str:
        """Which clusters these are, after "a cluster of any number of nodes"."""
        witness = self.example.witness
        place = ""
        if witness is not None and witness.kind is WitnessKind.FILE_SHARE:
            place = f", its share on {'no' if witness.on_node is None else 'a'} node,"
        return f"with {self.example.rule.title}{place} and {self._votes}"

    @property
    def _votes(self) -> str:
        match self.example.vote_changes:
            case StaticVotes():
                return "static votes"
            case DynamicVotes(keeps_odd=keeps_odd):
                later = " R2 or later" if keeps_odd else ""
                return f"the dynamic quorum of Windows Server 2012{later}"
            case other:
                assert_never(other)

    def sentences(self) -> Iterator[str]:
        example, witness = self.example, self.example.witness
        yield f"the cluster has any finite number of nodes, {self.clusters}"
        if example.rule.nodes_vote:
            yield "each node has one vote or none, and at least one node has a vote"
        yield "any set of nodes may be a site" + (
            ", with or without the witness" if witness else ""
        )
        if witness is not None:
            yield "any nodes are connected to the witness, but at least one"
        if witness is not None and witness.on_node is not None:
            yield (
                "the witness is on any one node: it fails with that machine, and only nodes that "
                "reach the machine reach it"
            )
            example = replace(example, witness=replace(witness, on_node=None))
        # The first sentence names the version of the example.
        yield from islice(assumed_of_votes(example), 1, None)
        if isinstance(example.vote_changes, DynamicVotes) and example.vote_changes.keeps_odd:
            yield "LowerQuorumPriorityNodeId and PreferredSite have any values, or none"
        yield from Assumptions().sentences(example)

    def model(self) -> AnySizeModel:
        return in_first_order(AnySizeMembership(self.example))


def in_first_order(model: AnySizeMembership) -> AnySizeModel:
    """The system of the model, which may be a mutant, with the property `no-split-brain`."""
    claimed = no_split_brain(model)
    formula = Meaning(model.system.variables).of(claimed.formula)
    properties = {claimed.name: Invariant(claimed.name, formula)}
    return AnySizeModel(first_order(model.system), properties, has_all_lemmas=True)


def split_brain_of_any_size(example: Cluster) -> Claim:
    """`split_brain` for all clusters that are like one of the `examples`."""
    claim, scenario = split_brain(example), AnySizeScenario(example)
    return Claim(
        name=claim.name,
        sentence=f"in a cluster of any number of nodes {scenario.clusters}, {claim.sentence}",
        why=claim.why,
        violation=claim.violation,
        scenario=scenario,
        make_property=PropertyOf(claim.name),
        make_cover=None,
        sources=claim.sources,
    )
