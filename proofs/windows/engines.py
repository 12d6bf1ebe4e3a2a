"""Properties that need one of the specialised engines, which the other files do not exercise."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from types import SimpleNamespace

from quorate.checker.claim import Claim, Expectation, named
from quorate.checker.model import Model, Scenario, Subject
from quorate.families.windows.claims import claims_about
from quorate.families.windows.config import Cluster, Node, NodeMajority, WindowsVersion
from quorate.families.windows.membership.claims.catalogue import split_brain
from quorate.families.windows.readers import read_cluster


@dataclass(frozen=True)
class WithoutLemmas:
    """A scenario whose model offers no lemmas, so the engines must find the whole invariant."""

    original: Scenario
    label = ""

    @property
    def subject(self) -> Subject:
        return self.original.subject

    def sentences(self) -> Iterator[str]:
        return self.original.sentences()

    def model(self) -> Model:
        model = self.original.model()
        return SimpleNamespace(system=replace(model.system, lemmas=()), original=model)


def without_lemmas(claim: Claim) -> Claim:
    return Claim(
        name=f"{claim.name}-without-lemmas",
        sentence=claim.sentence,
        why=claim.why,
        violation=claim.violation,
        scenario=WithoutLemmas(claim.scenario),
        make_property=lambda model: claim.make_property(model.original),
        make_cover=None,
    )


def claim_of(name: str, file: str) -> Claim:
    imported = read_cluster(Path(__file__).parent / file)
    return named(claims_about(imported.cluster, imported.requirements), name)[0]


NODES = tuple(map(Node, "ABCDE"))
DYNAMIC = Cluster("five dynamic votes", NODES, NodeMajority(), version=WindowsVersion.WINDOWS_2022)

CLAIMS = (
    # Inference about sets: IC3 needs its lemmas to follow the votes of dynamic quorum.
    without_lemmas(split_brain(DYNAMIC)),
    # IC3 over counts: over bits, "at most eight nodes are down" takes thousands of clauses.
    without_lemmas(claim_of("survives-crash(8)", "../clusters/sixteen-disk.toml")),
    # Settling: the counterexample is far longer than the bound of the bounded search.
    replace(claim_of("can-be-drained", "one-subnet.toml"), expectation=Expectation.REFUTED),
)
