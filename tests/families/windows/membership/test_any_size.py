"""The model of any size has every run of the model of one cluster."""

from dataclasses import replace

import pytest
import z3

from quorate.families.windows.config import Cluster, Node, Site, WindowsVersion
from quorate.families.windows.membership import Assumptions, Membership
from quorate.families.windows.membership.any_size import AnySizeMembership
from quorate.families.windows.membership.claims.any_size import (
    AnySizeScenario,
    examples,
    split_brain_of_any_size,
)
from quorate.system import expanded
from quorate.system.connectives import replaced
from quorate.system.first_order.grounding import ground
from tests.sweeping import more

pytestmark = pytest.mark.slow

EXAMPLES = {example.name: example for example in examples()}


def uneven(example: Cluster, votes: str, **settings) -> Cluster:
    """Like the example, with other nodes. The last one is not connected to the witness."""
    names = "ABCD"[: len(votes)]
    nodes = tuple(
        Node(n, int(v), site="X" if n < "C" else "Y") for n, v in zip(names, votes, strict=True)
    )
    witness = example.witness
    if witness is not None:
        site = None if witness.on_node else "Y"
        witness = replace(witness, reached_by=tuple(names[:-1]), site=site)
    return replace(example, nodes=nodes, witness=witness, sites=(Site("X"), Site("Y")), **settings)


@pytest.mark.parametrize(
    ("name", "votes", "settings"),
    [
        ("dynamic-file-share-on-a-node", "111", {"preferred_site": "X"}),
        ("static-disk", "101", {}),
        *more([(name, votes, {}) for name in EXAMPLES for votes in ("1110", "100")]),
        (
            "dynamic-no-witness",
            "110",
            {"version": WindowsVersion.WINDOWS_2012_R2, "lower_priority": "B"},
        ),
    ],
)
def test_the_start_and_every_step_of_a_cluster_are_those_of_the_model_of_any_size(
    name, votes, settings
):
    model = Membership(uneven(EXAMPLES[name], votes, **settings))
    system, state = model.system, model.state
    abstract = AnySizeScenario(EXAMPLES[name]).model().first_order
    grounding = ground(abstract, {"Node": state.names})
    grounded = grounding.system

    # Which term of the cluster each grounded variable stands for.
    constants = {
        key: getattr(state.constants, key)
        for key in ("may_vote", "cabled", "host", "loses_first", "lose_last")
    }
    same = {}
    for symbol in abstract.variables:
        if symbol.name in constants:
            value = constants[symbol.name]
            terms = [state.sets.nothing if value is None else value]
        else:
            terms = state.reach if symbol.name == "reach" else [system.variable[symbol.name].term]
        same |= dict(zip(grounding.variables(symbol), terms, strict=True))
    pairs = [(variable.term, term) for variable, term in same.items()]

    def is_valid(given, goal):
        solver = z3.Solver()
        solver.add(expanded(system.definitions, z3.And(*given)), z3.Not(goal))
        return solver.check() == z3.unsat

    def meaning(term, inputs=()):
        return replaced(expanded(grounded.definitions, term), [*pairs, *inputs])

    assert is_valid(system.full_initial, meaning(z3.And(*grounded.full_initial)))

    def is_taken(transition, given, action):
        """The transition has a step with these inputs and the effect of the action."""
        inputs, further = [], []
        for parameter in transition.parameters:
            (variable,) = grounding.variables(parameter)
            if parameter.name in given:
                inputs.append((variable.term, given[parameter.name]))
            else:
                further.append(variable.term)
        step = grounded.action[transition.name]
        after = [(system.variable[key].term, value) for key, value in action.updates.items()]
        effects = [
            meaning(step.updates.get(variable.name, variable.term), inputs)
            == expanded(system.definitions, replaced(term, after))
            for variable, term in same.items()
        ]
        taken = z3.And(meaning(z3.And(*step.full_guard), inputs), *effects)
        return z3.Exists(further, taken) if further else taken

    domains = [v.domain for v in system.variables if v.domain is not None]
    for action in system.actions:
        given = {variable.name: variable.term for variable in action.inputs}
        for site in (site for site in state.constants.sites if site.name == action.about):
            given["side"] = site.nodes
        cases = [t for t in abstract.actions if t.name.partition(":")[0] == action.label.value]
        goal = z3.Or(*(is_taken(case, given, action) for case in cases))
        assert is_valid([*domains, *action.full_guard], goal), action.name


def test_the_model_does_not_depend_on_the_nodes_of_its_example():
    example = EXAMPLES["dynamic-no-witness"]
    first, second = (
        AnySizeScenario(cluster).model().first_order
        for cluster in (example, uneven(example, "1101", preferred_site="X"))
    )
    assert first == second


def test_a_claim_says_which_clusters_it_covers(golden):
    claim = split_brain_of_any_size(EXAMPLES["2012-file-share-on-a-node"])
    golden(claim.sentence)
    assumed = list(claim.scenario.sentences())
    golden(assumed)
    assert len(EXAMPLES) == 15


@pytest.mark.parametrize(
    ("cluster", "assumptions", "reason"),
    [
        (
            replace(EXAMPLES["static-no-witness"], nodes=(Node("A"),), sites=()),
            Assumptions(),
            "two",
        ),
        (EXAMPLES["static-no-witness"], Assumptions(force=True), "usual assumptions"),
    ],
)
def test_a_model_that_would_lack_steps_is_refused(cluster, assumptions, reason):
    with pytest.raises(ValueError, match=reason):
        AnySizeMembership(cluster, assumptions)
