"""`q.Network`: what can arrive, and how runs are shown."""

from dataclasses import dataclass
from typing import Literal, NamedTuple

import pytest

import quorate as q
from quorate.checker.model import Context
from quorate.checker.specs.explanation import explain
from quorate.checker.specs.python_checker import Exhausted, PythonChecker
from quorate.checker.specs.python_model import PythonModel
from quorate.spec.diagrams.events import events
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import Interpreter
from tests.spec_examples import played


@dataclass(frozen=True)
class Letter:
    text: Literal["a", "b"]
    sender: Literal["ann", "bob"] = "ann"
    receiver = "cy"


class Post(q.Network, messages=Letter):
    written: bool = False
    read: str = ""

    def letters(self):
        return [Letter("a"), Letter("b")]

    @q.action
    def write(self) -> None:
        q.require(not self.written)
        self.written = True
        for letter in self.letters():
            self.send(letter)

    @q.action
    def open(self, letter: Letter) -> None:
        q.require(len(self.read) < 3)
        self.receive(letter)
        self.read += letter.text


def post(*letters, **options):
    methods = {"letters": lambda _: letters} if letters else {}
    return type("Variant", (Post,), methods, **options)


def read_in_the_end(spec):
    states = Interpreter(SpecInstance(spec)).reachable()
    return {state["read"] for state in states if state["written"] and not state["network"]}


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ({}, "ab ba"),
        ({"loses": True}, "ab ba a b -"),
        ({"repeats": True}, "ab ba aab aba baa abb bab bba"),
        ({"ordered": True}, "ab"),
        ({"ordered": True, "loses": True}, "ab a b -"),
        ({"ordered": True, "repeats": True, "capacity": 3}, "ab aab abb"),
    ],
)
def test_a_and_b_arrive_as_the_options_allow(options, expected):
    assert {text or "-" for text in read_in_the_end(post(**options))} == set(expected.split())


def test_two_senders_have_no_common_order():
    assert read_in_the_end(post(Letter("a"), Letter("b", "bob"), ordered=True)) == {"ab", "ba"}


@pytest.mark.parametrize("ordered", [False, True])
def test_equal_messages_all_arrive_and_need_their_capacity(ordered):
    three = [Letter("a")] * 3
    assert read_in_the_end(post(*three, ordered=ordered, capacity=3)) == {"aaa"}
    assert read_in_the_end(post(*three, ordered=ordered)) == set()


def test_a_network_that_repeats_has_room_for_any_number_of_copies():
    assert "aaa" in read_in_the_end(post(*[Letter("a")] * 3, repeats=True))


class Put(NamedTuple):
    number: int
    sender = "client"
    receiver = "server"


class Get(NamedTuple):
    number: int
    sender = "client"
    receiver = "server"


class Numbers(q.Network, messages=Put | Get, loses=True):
    asked: bool = False
    got: list[str] = []

    @q.action
    def ask(self) -> None:
        q.require(not self.asked)
        self.asked = True
        self.send(Put(1000))
        self.send(Get(1000))

    @q.action
    def put(self, put: Put) -> None:
        self.receive(put)
        self.got.append("put")

    @q.action
    def get(self) -> None:
        self.receive(Get(1000))
        self.got.append("get")

    @q.always
    def each_once(self) -> bool:
        return len(self.got) == len(set(self.got)) and len(self.got + self.in_flight()) <= 2

    @q.always
    def not_both(self) -> bool:
        return len(self.got) < 2


@pytest.mark.parametrize("ordered", [False, True])
def test_equal_named_tuples_with_a_large_int_are_delivered_and_kept_apart(ordered):
    model = PythonModel(SpecInstance(type("Variant", (Numbers,), {}, ordered=ordered)))
    checker = PythonChecker(model, ["each_once", "not_both", "no-errors"], [])
    checker.search(lambda: 60)
    assert not model.tried
    assert isinstance(checker.verdict("each_once"), Exhausted)
    assert isinstance(checker.verdict("no-errors"), Exhausted)
    assert len(checker.verdict("not_both").trace) == 3


@pytest.mark.parametrize("ordered", [False, True])
def test_a_chart_has_the_repeated_and_the_lost_message_in_the_lane_of_the_network(ordered):
    a, b = ({"text": text, "sender": "ann"} for text in "ab")
    spec = post(loses=True, repeats=True, ordered=ordered, capacity=3)
    run = played(spec, ("write",), ("repeat", a), ("open", a), ("lose", a), ("open", b))
    steps = events(*run)
    assert [step.lane for step in steps] == ["ann", "network", "cy", "network", "cy"]
    assert [list(step.received.values()) for step in steps] == [[], [1], [2], [2], [1]]
    explanation = explain(*run, Context("x", "it fails"))
    assert "\n     loses Letter(text='a', sender='ann')\n" in explanation.text()
    assert explanation.picture().count("dir=forward") == 4


@dataclass(frozen=True)
class Bare:
    pass


@pytest.mark.parametrize(
    ("base", "members", "options", "reason"),
    [
        (q.Network, {}, {"messages": str}, "takes frozen dataclasses or named tuples"),
        (q.Network, {"step": q.action(lambda _: None)}, {}, "write messages="),
        (q.Network, {}, {"messages": Bare, "ordered": True}, "Bare has no sender"),
        (Post, {}, {"capacity": 0}, "at least 1"),
        (Post, {"receive": lambda _: None}, {}, "receive is reserved by q.Network"),
        (Numbers, {}, {"loses": False}, "cannot remove a fault"),
    ],
)
def test_a_wrong_declaration_is_refused(base, members, options, reason):
    with pytest.raises(TypeError, match=reason):
        type("Wrong", (base,), members, **options)
