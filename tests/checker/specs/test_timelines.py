import re
from dataclasses import replace
from typing import Annotated, Literal

import pytest

import quorate as q
from quorate.checker.model import Context
from quorate.checker.specs.explanation import explain
from quorate.spec.instance import SpecInstance
from quorate.spec.types import IntType
from tests.spec_examples import played


class Node(q.Sort):
    sizes = (3,)


class Lease(q.Spec):
    ttl: q.Const[int] = 30
    now: q.Clock = 0
    holders: set[Node] = set()
    age: dict[Node, int] = q.each(0)

    def leads(self, node):
        return node in self.holders and self.age[node] < self.ttl

    @q.action
    def tick(self, seconds: int):
        self.now += seconds
        for node in self.holders:
            self.age[node] += seconds

    @q.action
    def take(self, node: Node):
        self.holders.add(node)
        self.age[node] = 0

    @q.always
    def one_holder(self):
        return len(self.holders) <= 1

    @q.always
    def one_leader(self, a: Node, b: Node):
        return a == b or not (self.leads(a) and self.leads(b))

    @q.always
    def one_counted(self):
        leaders = [node for node in Node if self.leads(node)]
        return len(leaders) <= 1

    @q.always
    def young(self):
        return all(self.age[node] < 20 for node in Node)


class Unmarked(Lease):
    now: int = 0


class Failover(q.Spec):
    now: Annotated[q.Clock, q.Range(0, 99)] = 0
    lease: int = 0
    role: Literal["standby", "primary"] = "standby"

    @q.action
    def tick(self):
        self.now += 1

    @q.action
    def renew(self):
        """By the old primary."""
        self.now += 1
        self.lease = self.now + 20

    @q.action
    def promote(self):
        """By the standby."""
        self.role = "primary"

    @q.always
    def exclusive(self):
        return self.now >= self.lease or self.role != "primary"


TICK = ("tick", 1)
RACE = [*[TICK] * 5, ("take", "node1"), *[TICK] * 25, ("take", "node2")]
JUMPS = [("take", "node1"), ("tick", 40), ("take", "node3"), ("tick", 7), ("take", "node1")]
FAILOVER = [("renew",), *[("tick",)] * 9, ("promote",)]


def explained(spec, name, calls):
    return explain(*played(spec, *calls), Context(name, "it fails"))


def labels(picture, key):
    return re.findall(rf'^\t"?{key}\b[^\[]*\[label="(.*?)\\[nl]"', picture, re.MULTILINE)


@pytest.mark.parametrize(
    ("name", "causes", "verdict"),
    [
        ("one_holder", ["holders", "holders"], "Overlap violates"),
        ("one_leader", ["leads", "leads"], "Overlap violates"),
        ("one_counted", ["leads", "leads"], "Overlap violates"),
        ("young", ["age[node1] >= 20"], "Violates"),
    ],
)
def test_the_overlap_comes_from_the_property(name, causes, verdict):
    picture = explained(Lease, name, RACE).picture()
    assert labels(picture, "cause") == causes
    assert labels(picture, "verdict") == [f"{verdict} {name}"]
    assert labels(picture, "step") == ["6. take", "32. take"]
    assert labels(picture, "lane") == ["node1", "node2", "node3"]
    assert labels(picture, "constants") == ["ttl = 30"]


def test_a_condition_that_ends_during_a_jump_has_a_dashed_end():
    picture = explained(Lease, "one_leader", JUMPS).picture()
    assert labels(picture, "time") == ["0", "40", "47"]
    assert picture.count("filled,dashed") == 1


def test_docstrings_name_the_lanes_of_a_spec_without_a_sort():
    picture = explained(Failover, "exclusive", FAILOVER).picture()
    assert labels(picture, "lane") == ["old primary", "standby"]
    assert labels(picture, "cause") == ["now < lease", "role == 'primary'"]
    assert labels(picture, "step") == ["1. renew", "11. promote"]


class Lock(q.Spec):
    now: q.Clock = 0
    server: bool = True
    votes: dict[Node, set[Node]] = q.each(set())

    @q.action
    def tick(self):
        self.now += 1

    @q.action
    def log(self):
        """By the server."""

    @q.process
    def client(self, me: Node):
        self.votes[me].add(me)
        yield "acquired"
        yield "writing"

    @q.always
    def is_idle(self, node: Node):
        return not (self.server and q.at(self.client, node, "writing"))


def test_labels_name_the_steps_of_a_process_and_an_attribute_goes_into_the_lane_of_its_name():
    calls = [("client", "node1"), ("tick",), ("log",), ("client", "node1")]
    picture = explained(Lock, "is_idle", calls).picture()
    assert labels(picture, "step") == ["1. acquired", "4. writing", "3. log"]
    assert labels(picture, "cause") == ["at 'writing'", "server"]
    assert labels(picture, "state") == ["node1 in votes"]
    assert "system" not in labels(picture, "lane")


def test_a_loop_or_a_clock_that_goes_backwards_gets_no_timeline():
    race = explained(Lease, "one_holder", RACE)
    loop = replace(race, run=replace(race.run, loop_start=len(RACE)))
    backwards = explained(Lease, "one_holder", [("tick", -1), *RACE])
    assert not labels(loop.picture() + backwards.picture(), "time")


def test_the_terminal_folds_only_the_passing_of_time():
    assert re.findall(r"[\d-]+\. .*", explained(Lease, "one_holder", RACE).text()) == [
        "1-5. tick(seconds=1), 5 times",
        "6. take(node=node1)",
        "7-31. tick(seconds=1), 25 times",
        "32. take(node=node2)",
    ]


def test_a_step_between_ticks_is_shown_without_a_declared_clock():
    assert "6. take(node=node1)" in labels(
        explained(Unmarked, "one_holder", RACE).picture(), "step"
    )


def test_a_clock_is_an_int():
    assert SpecInstance(Lease).attributes == SpecInstance(Unmarked).attributes
    assert SpecInstance(Failover).attributes[0].type == IntType(0, 99)


@pytest.mark.parametrize(
    ("annotation", "reason"),
    [
        (q.Clock, "now is already this spec's clock"),
        (q.Const[q.Clock], "cannot be a constant"),
        (dict[Node, q.Clock], "write int here"),
    ],
)
def test_a_misused_clock_is_refused(annotation, reason):
    class Misused(Lease):
        other: annotation

    with pytest.raises(q.InputError, match=reason):
        played(Misused)
