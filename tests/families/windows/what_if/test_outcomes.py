"""Who runs after given steps: documented scenarios, and a search without shortcuts."""

import random

import pytest

from quorate.engines.graph import Graph
from quorate.errors import InputError
from quorate.families.windows.config.steps import StepError, StepKind, read_steps
from quorate.families.windows.membership import Assumptions, Membership
from quorate.families.windows.membership.assumptions import CommittedBy
from quorate.families.windows.membership.model import situation
from quorate.families.windows.membership.rules.limits import settled
from quorate.families.windows.readers import parse_native
from quorate.system import ActionKind
from quorate.system.evaluate import evaluator
from tests.families.windows.what_if.clusters import answer, cluster_file, running
from tests.sweeping import TIMES

pytestmark = pytest.mark.slow

YES, NO, EITHER = {True}, {False}, {True, False}


@pytest.mark.parametrize(
    ("nodes", "witness", "row"),
    [
        ("AB", None, (EITHER, NO, NO)),
        ("AB", "share", (YES, NO, NO)),
        ("ABC", None, (YES, EITHER, NO)),
        ("ABC", "share", (YES, YES, NO)),
        ("ABCD", None, (YES, YES, EITHER)),
        ("ABCD", "share", (YES, YES, YES)),
        ("ABCDE", None, (YES, YES, YES)),
    ],
)
def test_crashes_end_as_in_the_published_table(nodes, witness, row):
    columns = ("crash A", "crash A; crash B", "crash A,B")
    text = cluster_file(nodes, witness)
    assert tuple({*map(bool, running(text, steps))} for steps in columns) == row


IN_TURN = "shutdown A; shutdown B; shutdown C"
PREFERS_WEST = 'preferred_site = "west"'

SCENARIOS = {
    "Q5, disk": (cluster_file("AB", "disk", "2008"), "crash B; crash A; start B", {"B"}),
    "Q5, share": (cluster_file("AB", "share", "2008"), "crash B; crash A; start B", {"B", ""}),
    "Q8": (cluster_file("ABC", None, "2008"), "crash A,B; start B", {"BC"}),
    "Q9, stop": (cluster_file("AB", None, "2008"), "stop A", {"AB"}),
    "Q9, shutdown": (cluster_file("AB", None, "2008"), "shutdown A", {""}),
    "Q9, then shutdown": (cluster_file("AB", None, "2008"), "stop A; shutdown A", {""}),
    "Q11": (cluster_file("ABCDE"), "split A,B,C D,E; crash A", {"BC"}),
    "Q11, three sides": (cluster_file("ABCDE"), "split A,B C D,E", {""}),
    "Q13": (cluster_file("ABC", "share"), "crash A; crash B; lose-witness", {""}),
    "Q14": (cluster_file("AB"), "shutdown A", {"B"}),
    "last down starts first": (cluster_file("ABC"), f"{IN_TURN}; start C", {"C"}),
    "first down wait": (cluster_file("ABC"), f"{IN_TURN}; start A,B", {""}),
    "static majority starts": (cluster_file("ABC", None, "2008"), f"{IN_TURN}; start A,B", {"AB"}),
    "old majority with the share": (
        cluster_file("ABCD", "share"),
        "crash C,D; lose-witness; crash A,B; repair-witness; start C,D",
        {""},
    ),
    "Q15": (cluster_file("ABC D"), "lose-site East; force D", {"D"}),
    "Q17": (cluster_file("ABC"), "crash A,B,C; start-prevented A,B,C", {""}),
    "Q17, joins": (cluster_file("ABC"), "crash A,B,C; force C; start-prevented A", {"AC"}),
    "P2": (cluster_file("AB C"), "split East West; force C", {"AB+C"}),
    "Q18": (cluster_file("AB C"), "split East West; force C; heal", {"ABC"}),
    "before Q18": (cluster_file("AB C", None, "2008"), "split A,B; force C; heal", {"AB+C"}),
    "P3": (
        cluster_file("AB C", "share", "2008", on='site = "East"'),
        "split A,B; lose-site East; force C; repair-witness; start A,B",
        {"AB+C"},
    ),
    "three clusters": (cluster_file("ABC"), "split A B C; force A; force B; force C", {"A+B+C"}),
    "P5": (cluster_file("AB CD", "share", on='site = "East"'), "lose-site East", {""}),
    "P5, split": (cluster_file("AB CD", "share", on='site = "West"'), "split A,B C,D", {"CD"}),
    "witness elsewhere": (cluster_file("AB CD", "cloud"), "split A,B C,D", {"AB", "CD"}),
    "P6": (cluster_file("AB", "share", on='on_node = "A"'), "shutdown A", {""}),
    "P6, service": (cluster_file("AB", "share", on='on_node = "A"'), "stop A", {"B"}),
    "P6, machine": (cluster_file("AB", "share", on='on_node = "A"'), "stop A; crash A", {""}),
    "P6, back": (cluster_file("AB", "share", on='on_node = "A"'), "crash A,B; start A", {"A"}),
    "P13": (cluster_file("AB", "disk-only", "2008"), "lose-witness", {""}),
    "P13, back": (cluster_file("AB", "disk-only", "2008"), "lose-witness; repair-witness", {"AB"}),
    "isolated": (cluster_file("AB", "disk"), "isolate A", {"A", "B"}),
    "isolated while stopped": (cluster_file("ABC"), "stop A; isolate A; start A", {"BC"}),
    "static halves": (cluster_file("AB CD", None, "2008"), "split East West", {""}),
    "tie": (cluster_file("AB CD"), "split East West", {"AB", "CD"}),
    "tie, lower priority": (
        cluster_file("AB CD", None, "2012 R2", quorum='lower_priority = "A"'),
        "split East West",
        {"CD"},
    ),
    "Q20": (cluster_file("AB CD", quorum=PREFERS_WEST), "split East West", {"CD"}),
    "Q20, witness lost": (
        cluster_file("AB CD", "share", quorum=PREFERS_WEST),
        "lose-witness; lose-site East",
        {"CD"},
    ),
    "Q20, witness works": (cluster_file("A B", "disk", quorum=PREFERS_WEST), "split A", {"A", "B"}),
    "Q20, within the site": (
        cluster_file("A BC", quorum=PREFERS_WEST),
        "crash A; crash B",
        {"C", ""},
    ),
    "Q20, contradicted": (
        cluster_file("AB CD", quorum=f'{PREFERS_WEST}\nlower_priority = "C"'),
        "split East West",
        {"AB", "CD"},
    ),
}


@pytest.mark.parametrize("name", SCENARIOS)
def test_a_documented_scenario_has_exactly_its_outcomes(name):
    text, steps, expected = SCENARIOS[name]
    assert running(text, steps) == expected


@pytest.mark.parametrize(
    ("text", "steps", "cause"),
    [
        (cluster_file("AB"), "crash A", "how dynamic quorum has assigned the votes"),
        (cluster_file("AB", "disk"), "isolate A", "which node holds the witness"),
        (cluster_file("AB", "share"), "split A B", "which node holds the witness"),
        (cluster_file("AB", "share"), "split A B; crash B", "which nodes still reach the witness"),
        (*SCENARIOS["Q5, share"][:2], "whether the configuration changes"),
    ],
)
def test_an_uncertain_answer_names_what_it_depends_on(text, steps, cause):
    result = answer(text, steps)
    assert any(question.startswith(cause) for question in result.depends_on)
    assert all(outcome.data["example"] for outcome in result.outcomes)


@pytest.mark.parametrize(
    ("text", "steps", "expected"),
    [
        (cluster_file("ABCDE"), "", {(3, False, None, True)}),
        (cluster_file("ABC"), "crash A", {(1, False, None, False)}),
        (cluster_file("AB", "disk"), "crash A", {(1, False, None, True), (0, True, None, True)}),
        (cluster_file("AB C"), "", {(2, False, None, True), (0, False, "East", True)}),
        (cluster_file("ABC"), "crash A,B,C; force A", {(1, False, None, True)}),
    ],
)
def test_the_smallest_further_failure_is_found(text, steps, expected):
    [outcome] = answer(text, steps).outcomes
    failures = outcome.data["next_failures"]
    assert {(len(f["nodes"]), f["witness"], f["site"], f["certain"]) for f in failures} == expected


@pytest.mark.parametrize(
    ("text", "steps", "reason"),
    [
        (cluster_file("ABC"), "crash A; force A", "a node that reaches a running cluster"),
        (cluster_file("AB C"), "split A,C B; force B; lose-site East", "two running clusters"),
        (
            cluster_file(
                "ABC", more='[[unmodelled]]\nsetting = "X"\ntouches = "survival"\nwhy = "y"'
            ),
            "crash A",
            "does not model X",
        ),
    ],
)
def test_what_is_not_modelled_is_unknown(text, steps, reason):
    result = answer(text, steps)
    assert (result.outcomes, result.exit_code) == ((), 3)
    assert reason in result.reason


ORDERED = '[[groups]]\nname = "R"\nresources = ["r"]\npreferred_owners = ["B", "D"]\n'
ONLY_A = '[[groups]]\nname = "R"\nresources = [{name = "r", possible_owners = ["A"]}]\n'


@pytest.mark.parametrize(
    ("nodes", "role", "steps", "owners", "online"),
    [
        ("ABCD", ORDERED, "crash A", ["B"], True),
        ("ABCD", ORDERED, "crash B", ["D"], True),
        ("ABCD", ORDERED, "crash B; start B; crash D", ["A"], True),
        ("ABCD", ORDERED, "crash B; start B; shutdown D", ["AB"], True),
        ("ABCD", ORDERED + 'failback = "immediate"', "crash B; start B", ["B"], True),
        ("ABCD", ORDERED + "auto_start = false", "crash B", ["D"], False),
        ("AB CD", ORDERED, "crash B", ["AD"], True),
        ("ABC D", ORDERED, "split East West; force D", ["B", "D"], True),
        ("ABCD", ONLY_A, "crash A", [], False),
        ("ABCD", ONLY_A, "crash A; start A", ["A"], True),
    ],
)
def test_a_role_is_on_the_nodes_that_may_take_it(nodes, role, steps, owners, online):
    [outcome] = answer(cluster_file(nodes, more=role), steps).outcomes
    [location] = outcome.data["roles"]
    assert ([*map("".join, location["owners"])], location["online"]) == (owners, online)


def unrestricted(cluster, steps):
    """The outcomes if the cluster takes its actions in every order and with all inputs."""
    forces = any(step.kind is StepKind.FORCE for step in steps)
    model = Membership(cluster, Assumptions(force=forces, committed_by=CommittedBy.ALL))
    graph, actions = Graph(model.system), model.system.action
    has_settled = evaluator([*settled(model.state)], model.definitions)
    own = [action for action in actions.values() if action.kind is ActionKind.CLUSTER]

    def after(state, action, **inputs):
        return [s for _, s in graph.steps_by(action, state, {"remember": False, **inputs})]

    def settle(waiting):
        seen, done = set(), []
        while waiting:
            if (key := graph.pack(state := waiting.pop())) not in seen:
                seen.add(key)
                following = {action.name: after(state, action) for action in own}
                waiting += [state for states in following.values() for state in states]
                is_busy = any(following.get(name) for name in ("form", "join", "give way"))
                is_calm = all(has_settled(state)) or not following.get("adjust votes")
                done += [state] if is_calm and not is_busy and has_settled(state)[0] else []
        return done

    states = settle([*graph.initial()])
    for step in steps:
        nodes = [1 << cluster.node_names.index(name) for name in step.nodes]
        everything = {"side": (1 << len(cluster.nodes)) - 1}
        for name, inputs in {
            "crash": [("crash", {"node": node}) for node in nodes],
            "start": [("restart", {"side": sum(nodes)})],
            "force": [("restart", {"side": sum(nodes)}), ("force", {"node": sum(nodes)})],
            "split": [("partition", {"side": sum(nodes)})],
            "lose-witness": [("witness failure", {})],
            "repair-witness": [("witness return", {})],
            "heal": [("heal", everything), *(("path return", {"side": 1 << n}) for n in range(4))],
        }[step.kind.value]:
            if name in actions and inputs.get("side", 0) <= everything["side"]:
                states = [
                    s for state in states for s in after(state, actions[name], **inputs) or [state]
                ]
        states = settle(states)
    ends = (situation(model, state).partitions for state in states)
    return {"+".join(sorted("".join(sorted(nodes)) for nodes in end)) for end in ends}


@pytest.mark.parametrize("seed", range(8 * TIMES))
def test_random_steps_have_the_outcomes_of_the_unrestricted_model(seed):
    pick = random.Random(seed)
    nodes, version = pick.choice(["AB", "ABC", "ABCD"]), pick.choice(["2008", "2012", "2022"])
    text = cluster_file(nodes, pick.choice([None, "share", "disk"]), version)
    cluster, texts = parse_native(text, "cluster.toml").cluster, []
    may_force = len(nodes) < 4 and seed % 2
    while len(texts) < 5:
        some = ",".join(pick.sample(nodes, pick.randint(1, len(nodes))))
        options = [f"{word} {some}" for word in ("crash", "crash", "start", "start", "split")]
        options += ["lose-witness", "repair-witness", "heal", *[f"force {some}"] * may_force]
        try:
            steps = read_steps([*texts, step := pick.choice(options)], cluster)
        except StepError:
            continue
        texts.append(step)
    if (reason := answer(text, "; ".join(texts)).reason) is not None:
        assert "forcing quorum on a node" in reason or "two running clusters" in reason
    elif any(step.kind is StepKind.FORCE for step in steps) and cluster.witness is not None:
        assert running(text, "; ".join(texts)) >= unrestricted(cluster, steps)
    else:
        assert running(text, "; ".join(texts)) == unrestricted(cluster, steps)


@pytest.mark.parametrize("first", ["lose-link East - West", "isolate B"])
def test_a_node_that_is_alone_can_still_be_cut_off_from_the_witness(first):
    text = cluster_file("A B", "share", on='site = "East"')
    assert running(text, first) == {"A"}
    assert running(text, f"{first}; isolate A") == {""}
    assert running(text, f"{first}; isolate A; heal") == {"AB"}
    with pytest.raises(InputError, match="cuts no connection"):
        answer(text, f"{first}; isolate B")
