"""Each broken rule makes a different system, or is refused if the rule does not apply. The tests of
the corpus show that each is refuted (tests/engines, tests/system/transforms/test_lassos)."""

import ast
from dataclasses import replace
from pathlib import Path

import pytest

from quorate.families.windows import membership
from quorate.families.windows.config import Cluster, WindowsVersion
from quorate.families.windows.membership import Assumptions, Membership, Mutant
from quorate.system import System
from tests.corpus.cases import DISK, ONLY, SHARE, cluster, only, run

pytestmark = pytest.mark.slow


def of_2012_r2(of: Cluster) -> Cluster:
    """The same cluster with dynamic quorum."""
    return replace(of, version=WindowsVersion.WINDOWS_2012_R2)


def of_2008(of: Cluster) -> Cluster:
    return replace(of, version=WindowsVersion.WINDOWS_2008)


APPLIES_TO = {
    Mutant.HALF_IS_ENOUGH: (cluster(2), run()),
    Mutant.VOTES_OF_THE_LIVING: (cluster(2), run()),
    Mutant.WITNESS_COUNTS_TWICE: (cluster(2, DISK), run()),
    Mutant.RUNS_WITHOUT_QUORUM: (cluster(2), run()),
    Mutant.COUNTS_NEIGHBOURS: (cluster(3), run()),
    Mutant.SHARE_TAG_IGNORED: (cluster(2, SHARE), run()),
    Mutant.DISK_COPY_IGNORED: (cluster(2, DISK), run()),
    Mutant.COMMITS_WITHOUT_MAJORITY: (cluster(3), run()),
    Mutant.ADJUSTS_BY_A_MINORITY: (of_2012_r2(cluster(3)), run()),
    Mutant.ADJUSTS_TO_A_MINORITY: (of_2012_r2(cluster(3)), run()),
    Mutant.JOINER_KEEPS_REPLICA: (cluster(3), run()),
    Mutant.STOPS_ON_ANY_LOSS: (cluster(3), run()),
    Mutant.JOINS_STRANGERS: (cluster(3), run()),
    Mutant.JOINS_WITHOUT_DISK: (cluster(2, ONLY), run()),
    Mutant.STOPS_WITHOUT_ASKING: (cluster(2), run()),
    Mutant.LEAVES_WITNESS: (cluster(2, DISK), run()),
    Mutant.FORCED_FOR_EVER: (cluster(2), run(force=True)),
    Mutant.CRASHES_IN_PASSING: (cluster(2), run()),
    Mutant.CRASHES_NOT_COUNTED: (cluster(2), run(faults=only(crash=1))),
    Mutant.FIRST_NEVER_CRASHES: (cluster(2), run()),
    Mutant.WITNESS_NOT_WRITTEN: (cluster(2, DISK), run()),
    Mutant.FORMS_AS_NEWEST: (cluster(2, SHARE), run()),
    Mutant.FORCED_OUTRANKS_NOBODY: (cluster(2), run(force=True)),
    Mutant.PREVENTED_FORM: (of_2012_r2(cluster(3)), run(force=True, prevents=True)),
    Mutant.NEVER_GIVES_WAY: (of_2012_r2(cluster(3)), run(force=True)),
    Mutant.NEVER_JOINS: (cluster(3), run()),
    Mutant.DOES_NOT_LISTEN: (cluster(2), run()),
}


def steps_of(system: System) -> dict[str, object]:
    """The text of each action."""
    return {
        action.name: (
            [part.sexpr() for part in action.guard],
            {name: term.sexpr() for name, term in action.updates.items()},
        )
        for action in system.actions
    }


@pytest.mark.parametrize("mutant", list(Mutant))
def test_a_mutant_changes_the_actions_and_nothing_else(mutant):
    model = Membership(*APPLIES_TO[mutant])
    mutated = mutant.mutate(model)
    assert steps_of(mutated.system) != steps_of(model.system)
    assert mutated.system.variables == model.system.variables
    assert (mutated.cluster, mutated.assumptions) == (model.cluster, model.assumptions)


NOT_THERE = [
    ("no witness to count", Mutant.WITNESS_COUNTS_TWICE, cluster(3), run()),
    ("no votes of neighbours", Mutant.COUNTS_NEIGHBOURS, cluster(3, ONLY), run()),
    ("no neighbours", Mutant.COUNTS_NEIGHBOURS, cluster(1), run()),
    ("no tag", Mutant.SHARE_TAG_IGNORED, cluster(2, DISK), run()),
    ("no copy", Mutant.DISK_COPY_IGNORED, cluster(2, SHARE), run()),
    ("nothing with a copy or a tag", Mutant.DISK_COPY_IGNORED, cluster(2), run()),
    ("nobody joins", Mutant.JOINER_KEEPS_REPLICA, cluster(3), run(restarts=False)),
    ("nobody commits", Mutant.COMMITS_WITHOUT_MAJORITY, cluster(3), run(commits=False)),
    ("nothing is lost", Mutant.STOPS_ON_ANY_LOSS, cluster(3), run(faults=only(), planned_stop=0)),
    ("contact is not asked for", Mutant.JOINS_WITHOUT_DISK, cluster(2, DISK), run()),
    ("nobody stops a node", Mutant.STOPS_WITHOUT_ASKING, cluster(2), run(planned_stop=0)),
    ("no witness to take", Mutant.LEAVES_WITNESS, cluster(2), run()),
    ("votes are static", Mutant.ADJUSTS_BY_A_MINORITY, cluster(3), run()),
    ("votes are static", Mutant.ADJUSTS_TO_A_MINORITY, cluster(3), run()),
    ("votes stay", Mutant.ADJUSTS_BY_A_MINORITY, of_2012_r2(cluster(3)), run(votes_follow=False)),
    ("nobody forces", Mutant.FORCED_FOR_EVER, cluster(2), run()),
    ("nobody forces, nobody is prevented", Mutant.PREVENTED_FORM, cluster(2), run()),
    ("2008 has no resiliency", Mutant.NEVER_GIVES_WAY, of_2008(cluster(2)), run(force=True)),
    ("nobody is forced", Mutant.FORCED_OUTRANKS_NOBODY, cluster(2), run()),
    ("nothing to write to", Mutant.WITNESS_NOT_WRITTEN, cluster(2), run()),
    ("nobody joins anyway", Mutant.NEVER_JOINS, cluster(3), run(restarts=False)),
    ("nobody forms at all", Mutant.FORMS_AS_NEWEST, cluster(2), run(restarts=False)),
    ("nobody crashes", Mutant.CRASHES_IN_PASSING, cluster(2), run(faults=only(link=None))),
    ("nobody forms", Mutant.DOES_NOT_LISTEN, cluster(2), run(restarts=False)),
]


@pytest.mark.parametrize(("mutant", "of", "assumed"), [row[1:] for row in NOT_THERE])
def test_a_rule_that_is_not_there_cannot_be_broken(mutant, of, assumed: Assumptions):
    with pytest.raises(ValueError, match=r"nothing|nobody|does not occur|not updated"):
        mutant.mutate(Membership(of, assumed))


def test_no_rule_imports_the_mutants():
    """The files of the model contain only the rules."""
    (folder,) = membership.__path__
    knowing = {
        file.name
        for file in (*Path(folder).glob("*.py"), *Path(folder).glob("rules/*.py"))
        for node in ast.walk(ast.parse(file.read_text(encoding="utf-8")))
        if isinstance(node, ast.ImportFrom)
        and node.module is not None
        and node.module.endswith(".mutants")
    }
    assert knowing == {"__init__.py"}
