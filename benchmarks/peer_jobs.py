"""What peers.py measures of quorate's parts. Each job runs in a process of its own, so that it can
be ended at a limit, and prints its answer and its CPU seconds without the start of Python.

    python -m benchmarks.peer_jobs JOB SECONDS ARGUMENT...
"""

import os
import sys
import time
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from pathlib import Path

from quorate.analysis.specs.spec_input import instance_of
from quorate.checker.claim import Claim
from quorate.checker.deciding.any_size import AnySizeModel, AnySizeProver
from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.strategies import decide
from quorate.checker.specs.model import SpecModel
from quorate.engines import ic3, integers
from quorate.engines.circuit import Circuit, aiger
from quorate.engines.contract import Remaining, Searcher
from quorate.engines.inference.atoms import conjuncts
from quorate.families.windows.claims import claims_about
from quorate.families.windows.readers import read_cluster
from quorate.spec.language import Role
from quorate.system import Always, Lemma, Proved, Refuted, System, Unknown, Verdict
from quorate.system.first_order.vmt import read_vmt
from quorate.system.transforms.cone import cone

PROVED, REFUTED, UNDECIDED = "proved", "refuted", "unknown"


def windows_claims(file: str | Path) -> dict[str, Claim]:
    loaded = read_cluster(Path(file))
    return {claim.title: claim for claim in claims_about(loaded.cluster, loaded.requirements)}


def circuit(file: str, size: str) -> tuple[System, Always, tuple[Lemma, ...]]:
    """The first invariant of a spec, or no-split-brain of a cluster file, without written lemmas.
    What is known is only that variables stay within their sorts."""
    if file.endswith(".py"):
        sizes = {sort: int(n) for sort, n in (pair.split("=") for pair in size.split())}
        model = SpecModel(instance_of(file, None, sizes, None))
        system = model.system
        claim = model.property_of(model.instance.with_role(Role.ALWAYS)[0].name)
    else:
        split_brain = windows_claims(file)["no-split-brain"]
        membership = split_brain.scenario.model()
        system, claim = membership.system, split_brain.make_property(membership)
    assert isinstance(claim, Always)
    system = replace(system, lemmas=())
    part = cone(system, claim, system.offered)
    return part.system, part.claim, part.system.offered


def as_aiger(file: str, size: str) -> bytes:
    system, claim, known = circuit(file, size)
    gates = Circuit(system)
    assumed = gates.conjunction(lemma.formula for lemma in known)
    return aiger(gates, gates.signal(claim.formula) ^ 1, assumed, named=False)


def _word(verdict: Verdict) -> str:
    return {Proved: PROVED, Refuted: REFUTED}.get(type(verdict), UNDECIDED)


def _engine(search: Searcher, file: str, size: str) -> Callable[[Remaining], str]:
    system, claim, known = circuit(file, size)
    return lambda remaining: _word(search(system, claim, 0, remaining, known))


def _without_lemmas(file: str, title: str) -> Callable[[Remaining], str]:
    claim = windows_claims(file)[title]
    model = claim.scenario.model()
    system, asked = replace(model.system, lemmas=()), claim.make_property(model)
    return lambda remaining: _word(decide(Checker(system, remaining), asked, claim.depth_bound))


def _any_size(file: str, *, is_whole: bool = True) -> Callable[[Remaining], str]:
    problem = read_vmt(Path(file).read_text(encoding="utf-8"), Path(file).stem, file)
    claims = [
        claim if is_whole else replace(claim, formula=conjuncts(claim.formula)[0])
        for claim in problem.properties
    ]
    model = AnySizeModel(problem.system, {claim.name: claim for claim in claims})

    def prove(remaining: Remaining) -> str:
        verdicts = map(AnySizeProver(model, remaining).prove, claims)
        return UNDECIDED if any(isinstance(verdict, Unknown) for verdict in verdicts) else PROVED

    return prove


JOBS: dict[str, Callable[..., Callable[[Remaining], str]]] = {
    "ic3": partial(_engine, ic3.search),
    "spacer": partial(_engine, integers.spacer),
    "without-lemmas": _without_lemmas,
    "any-size": _any_size,
    "first-conjunct": partial(_any_size, is_whole=False),
}
"""Each reads its problem, and returns what is timed."""


def _cpu_seconds() -> float:
    used = os.times()
    return time.process_time() + used.children_user + used.children_system


if __name__ == "__main__":
    solve, start = JOBS[sys.argv[1]](*sys.argv[3:]), _cpu_seconds()
    print(solve(lambda: start + float(sys.argv[2]) - _cpu_seconds()), _cpu_seconds() - start)
