"""simulate, graph and replay, and the examples of docs/protocols/spec-to-code.md."""

import json
import re
import shutil
from dataclasses import dataclass
from itertools import cycle
from typing import Annotated

import pytest

import quorate as q
from quorate.checker.claim_files import load_specs
from tests.cli.running import quorate, refused
from tests.spec_examples import FOLDER
from tests.sweeping import more

TWO_PHASE = FOLDER / "two_phase.py"
PAGE = (FOLDER.parents[1] / "docs" / "protocols/spec-to-code.md").read_text(encoding="utf-8")


class Node(q.Sort):
    sizes = (40,)


@dataclass(frozen=True)
class Offer:
    sender: Node
    amount: int


class Auction(q.Spec):
    """Its parameters have far too many values to list."""

    offers: set[Offer] = set()
    sold: bool = False

    @q.action
    def offer(self, node: Node, amount: int) -> None:
        self.offers.add(Offer(node, amount))

    @q.action
    def accept(self, offer: Offer, witnesses: set[Node]) -> None:
        q.require(offer in self.offers and q.majority(witnesses))
        self.sold = True

    @q.always
    def unsold(self) -> bool:
        return not self.sold


class Counter(q.Spec):
    count: Annotated[int, q.Range(0, 2)]

    @q.action
    def add(self) -> None:
        self.count += 1


@pytest.fixture
def log(tmp_path):
    def written(*lines):
        path = tmp_path / "run.jsonl"
        texts = (line if isinstance(line, str) else json.dumps(line) for line in lines)
        path.write_text("\n".join(texts), encoding="utf-8")
        return path

    return written


def step(action, state=None, **arguments):
    return {"action": action, "arguments": arguments, "state": state or {}}


@pytest.mark.slow
def test_the_same_seed_gives_the_same_runs():
    first, again, other = (
        quorate("simulate", TWO_PHASE, "--runs", 3, "--seed", n) for n in (1, 1, 2)
    )
    assert first.returncode == 0
    assert first.stdout == again.stdout != other.stdout.replace("seed 2", "seed 1")
    assert "Run 3 with seed 1" in first.stdout


def test_a_simulation_stops_at_a_violation_with_exit_code_1(golden):
    result = quorate("simulate", TWO_PHASE, "--spec", "Hasty", "--runs", 500, "-q")
    assert result.returncode == 1
    assert result.stdout.count("Start") == 1
    golden(result.stdout.splitlines()[-1])


def test_huge_parameters_are_sampled_from_the_state():
    assert q.simulate(Auction).violation.name == "unsold"


def test_a_value_outside_its_type_ends_a_simulation():
    assert q.simulate(Counter).violation.name == "no-errors"


SPECS, SUFFIXES = sorted(path.name for path in FOLDER.glob("*.py")), (".jsonl", ".json")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("file", "suffix"), [*zip(SPECS, cycle(SUFFIXES)), *more(zip(SPECS, cycle(SUFFIXES[::-1])))]
)
def test_a_simulated_run_is_allowed_as_a_log(file, suffix, tmp_path):
    spec = FOLDER / file
    name = load_specs(spec)[0].__name__
    path = tmp_path / f"run{suffix}"
    run = quorate("simulate", spec, "--spec", name, "--steps", 6, "-o", path, "--json")
    result = q.replay(spec, path, name=name)
    assert result.verdict == "allowed"
    assert result.steps == len(json.loads(run.stdout)["runs"][0]["steps"]) - 1


def test_two_phase_commit_has_288_states(golden):
    golden(quorate("graph", TWO_PHASE).stdout)


@pytest.mark.slow
def test_a_graph_marks_unsafe_states_and_is_refused_if_large(tmp_path):
    path = tmp_path / "graph.dot"
    assert "at most 300 states are drawn" in refused(
        quorate("graph", TWO_PHASE, "--size", "RM=4", "-o", path)
    )
    assert not path.exists()
    assert (
        quorate("graph", TWO_PHASE, "--spec", "Hasty", "--size", "RM=2", "-o", path).returncode == 1
    )
    assert "consistent FAILS" in path.read_text(encoding="utf-8")
    with pytest.raises(q.InputError, match=r"accept has more than 100,000 choices"):
        q.state_graph(Auction)


def test_replay_prints_what_the_docs_show(log, tmp_path):
    block = re.search(r"```console\n\$ (.*?)```", PAGE, re.S)[1]
    log(re.search(r"```json\n(.*?)```", PAGE, re.S)[1])
    shutil.copytree(FOLDER, tmp_path / "specs")
    command, shown = block.split("\n", 1)
    assert quorate(*command.split()[1:], cwd=tmp_path).stdout.replace("\\", "/").startswith(shown)


def test_a_refused_step_names_the_line_of_the_require_and_what_it_read(log):
    result = q.replay(TWO_PHASE, log(step("vote", r="a", yes=False), "", step("vote", r="a")))
    assert (result.verdict, result.steps, result.place.line, result.exit_code) == (
        "not allowed",
        1,
        3,
        1,
    )
    [reason] = result.reasons
    line = int(re.search(r"two_phase.py:(\d+)", reason)[1])
    assert '== "working"' in TWO_PHASE.read_text(encoding="utf-8").splitlines()[line - 1]
    assert reason.endswith("with rm[a] = 'aborted'.")


def test_a_wrong_state_names_the_attribute(log, golden):
    result = q.replay(TWO_PHASE, log(step("vote", {"rm[a]": "committed"}, r="a", yes=True)))
    golden(result.reasons[0])
    start = q.replay(TWO_PHASE, log({"state": {"tm": "aborted"}}))
    golden(start.reasons)


def test_what_a_line_leaves_out_is_settled_by_later_lines(log):
    lines = [step("vote"), {"state": {"tm": "init"}}, {"state": {"heard": ["b"]}}]
    result = q.replay(TWO_PHASE, log(*lines), sizes={"RM": ["a", "b"]})
    assert result.verdict == "allowed"
    assert q.replay(TWO_PHASE, log(step("vote"), {"state": {"heard": ["a", "b"]}})).steps == 1


def test_a_silent_member_counts_if_the_size_is_given(log):
    path = log(step("vote", r="a", yes=True), step("collect"), step("decide", commit=True))
    assert q.replay(TWO_PHASE, path).verdict == "allowed"
    assert q.replay(TWO_PHASE, path, sizes={"RM": 2}).verdict == "not allowed"


@pytest.mark.slow
def test_a_property_fails_only_if_it_does_in_every_reading(log):
    def verdict(yes):
        lines = [step("vote", r="a", yes=True), step("vote", r="b", **yes), step("collect", r="a")]
        lines += [step("decide", commit=True), step("learn", r="a")]
        result = q.replay(TWO_PHASE, log(*lines), name="Hasty")
        return result.verdict, result.exit_code

    assert verdict({"yes": False}) == ("violated", 1)
    assert verdict({"yes": True}) == ("allowed", 0)
    assert verdict({}) == ("unknown", 3)


def test_a_log_does_not_pass_if_a_property_cannot_be_checked(log):
    class Bids(q.Spec):
        bids: set[int] = set()

        @q.action
        def bid(self, amount: int) -> None:
            self.bids.add(amount)

        @q.always
        def is_positive(self, amount: int) -> bool:
            return amount > 0 or amount not in self.bids

    result = q.replay(Bids, log(step("bid", amount=-7)))
    assert (result.verdict, result.steps) == ("unknown", 1)
    assert "is_positive has more than 200,000 choices" in result.reasons[0]


def test_an_unbounded_argument_that_is_left_out_is_undecided(log):
    result = q.replay(Auction, log(step("offer", node="a", amount=7), step("offer", node="a")))
    assert (result.verdict, result.steps, result.exit_code) == ("unknown", 1, 3)


def test_a_free_start_is_searched_for_and_an_error_is_no_step(log):
    assert q.replay(Counter, log(step("add"), step("add"))).run.initial == {"count": 0}
    assert "outside its type" in q.replay(Counter, log(*[step("add")] * 3)).reasons[0]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("", "the log has no steps"),
        ('{"action": "vote"', "run.jsonl:1: this is not JSON"),
        ("[1]", "not a JSON object"),
        ("[" * 100_000, "too deeply nested"),
        ('{"action": "vote", "action": "learn"}', "the same key twice"),
        ({"time": 3}, 'names no "action"'),
        ({"action": ["vote"]}, "is not a known action; use one of vote, collect"),
        ({"action": "vote", "args": {}}, 'rename it to "arguments"'),
        ({"action": "vote", "r": "a"}, 'move it into "arguments"'),
        (step("vote", node="a"), "'node' is not a known parameter of vote; use one of r, yes"),
        (step("vote", yes=1), "expected true or false"),
        (step("vote", r=None), "the name of a member of RM"),
        (step("vote", {"tm": "done"}), "expected one of 'init'"),
        (step("vote", {"tm[a]": "init"}), "tm is not a dict"),
        ({"state": {"sent": list(range(257))}}, "more than 256 members of RM"),
        ('{"vars": [], "states": [3]}', "states[0]: this is not a JSON object"),
    ],
    ids=range(16),
)
def test_a_bad_log_is_refused_in_one_sentence(log, line, expected):
    assert expected in refused(quorate("replay", TWO_PHASE, log(line)))


@pytest.mark.parametrize(
    ("option", "expected"),
    [
        ("--spec=Nobody", "choose TwoPhase or Hasty"),
        ("--size=RM=any", "give a size"),
        ("--size=RM=a,a", "distinct names"),
        ("--size=Node=2", "there is no sort 'Node'"),
    ],
)
def test_a_bad_option_is_refused_in_one_sentence(option, expected):
    assert expected in refused(quorate("simulate", TWO_PHASE, option))


@pytest.mark.parametrize(
    ("arguments", "meant"),
    [
        (("export", "cluster.toml"), "export-script"),
        (("replay", "quorate1:" + "A" * 5000), "show"),
        (("show", "spec.py"), "replay"),
        (("verify",), "check"),
    ],
)
def test_a_mistaken_command_names_the_right_one(tmp_path, arguments, meant):
    (tmp_path / "spec.py").touch()
    assert re.search(f"(use |run `)quorate {meant}[ ,]", refused(quorate(*arguments, cwd=tmp_path)))
