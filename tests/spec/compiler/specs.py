"""One spec with attributes of many types, into which tests put an action and a property."""

import re
import textwrap

from quorate.spec.instance import SpecInstance
from quorate.spec.types import (
    DictType,
    IntType,
    ListType,
    RecordType,
    SetType,
    TupleType,
    UnionType,
    parts,
    values_of,
)
from tests.spec.compiler.agreement import module_of

HEAD = """
import dataclasses, enum, itertools
from dataclasses import dataclass, replace
from collections import deque
from typing import Annotated, Literal, NamedTuple
import quorate as q

class Node(q.Sort):
    sizes = (2,)

class Round(q.OrderedSort):
    sizes = (3,)

Small = Annotated[int, q.Range(-1, 2)]
Phase = Literal["idle", "busy", "done"]
LIMIT, ENDS, COSTS = 2, {"idle", "done"}, {"idle": 0, "busy": 2}

class Color(enum.Enum):
    RED = 1
    BLUE = 2

    def other(self):
        return Color.BLUE if self is Color.RED else Color.RED

@dataclass(frozen=True)
class Ping:
    src: Node
    urgent: bool = False

    def reply(self):
        return Pong(self.src, None)

@dataclass(frozen=True)
class Pong:
    src: Node
    round: Round | None

@dataclass(frozen=True, order=True)
class Stamp:
    round: Round
    count: Small

class Vote(NamedTuple):
    round: Round
    count: Small = 0

    def raised(self):
        return self._replace(count=self.count + 1)

class Note(NamedTuple):
    src: Node
    text: str

Log = Annotated[list[Small], q.Length(2)]

def clamp(x, low=-1, *, high=2):
    if x < low:
        return low
    return min(x, high)

def put(items, item):
    items.add(item)

def endless(x):
    return endless(x)

class Base(q.Spec):
    def double(self, x):
        return 2 * x

class Tested(Base):
    def double(self, x):
        return super().double(x) - 1

    @property
    def is_idle(self):
        return self.phase == "idle"

    def has_peer(self, items, node):
        for other in items:
            if other != node:
                return True
        return False
"""

_RECORDS = """
@dataclass
class Cell:
    val: int = 0
    peers: set[Node] = dataclasses.field(default_factory=set)
    past: list[int] = dataclasses.field(default_factory=list)

    def bump(self, by=1):
        self.val += by
        return self.val

    @property
    def grown(self):
        self.past.append(0)
        return self.past

@dataclass
class Job:
    done: bool = False
    cost: Small = 0

@dataclass
class Chore(Job):
    pass

@dataclass
class Desk:
    job: Job = dataclasses.field(default_factory=Job)
    next: Job | None = None

class Point(NamedTuple):
    x: int
    y: int

"""
EXTENDED_HEAD = HEAD.replace("class Base", _RECORDS + "class Base")

ATTRIBUTES = {
    "flag": "bool = False",
    "x": "Small = 0",
    "y": "Small = 0",
    "maybe": "Small | None = None",
    "phase": 'Phase = "idle"',
    "level": "Literal[0, 2] = 0",
    "color": "Color = Color.RED",
    "owner": "Node | None = None",
    "round": "Round",
    "a": "set[Node] = set()",
    "b": "set[Node] = set()",
    "frozen": "frozenset[Node] = frozenset()",
    "rounds": "set[Round] = set()",
    "numbers": "set[Small] = set()",
    "pairs": "set[tuple[Node, Node]] = set()",
    "net": "set[Ping | Pong] = set()",
    "last": "Ping | Pong | None = None",
    "stamp": "Stamp",
    "count": "dict[Node, Small] = q.each(0)",
    "role": 'dict[Node, Phase] = q.each("idle")',
    "vote": "dict[Node, Node] = {}",
    "score": "dict[Node, Small] = {}",
    "log": "dict[Small, Phase] = {}",
    "peers": "dict[Node, set[Node]] = q.each(set())",
    "inbox": "dict[Node, set[Node]] = {}",
    "table": "dict[Node, dict[Node, Small]] = q.each({})",
    "group": "set[Node] | None = None",
    "rings": "set[tuple[Node, frozenset[Node]]] = set()",
    "seen": "dict[frozenset[Node], Small] = {}",
    "items": "Annotated[list[Small], q.Length(3)] = [1]",
    "other": "Log = []",
    "logs": "dict[Node, Log] = q.each([])",
    "spare": "dict[Node, Log] = {}",
    "queue": "Annotated[deque[Ping | Pong], q.Length(2)] = deque()",
    "line": "Annotated[list[Node], q.Length(2)] | None = None",
    "ballot": "Vote",
    "votes": "set[Vote] = set()",
    "word": 'str = "a"',
    "notes": "set[Note] = set()",
    "mode": 'q.Const[Phase] = "busy"',
    "weight": 'q.Const[dict[Node, int]] = {"node1": 1, "node2": 2}',
    "voters": 'q.Const[set[Node]] = {"node2"}',
    "quorums": 'q.Const[set[frozenset[Node]]] = {frozenset({"node1"})}',
}
_EXTENDED_ATTRIBUTES = {
    "xs": "list[int] = [1, 0]",
    "ys": "list[int] = []",
    "row": "tuple[int, ...] = (1,)",
    "rows": "list[tuple[int, ...]] = [(), (1, 2)]",
    "waiting": "deque[Node] = deque()",
    "mail": "list[Ping | Pong] = []",
    "holes": "list[Small | None] = [None]",
    "points": "list[Point] = [Point(0, 1)]",
    "lists": "dict[Node, list[int]] = q.each([])",
    "batches": "dict[int, list[int]] = {1: [2]}",
    "backup": "list[int] | None = None",
    "total": "int = 0",
    "ids": "set[int] = {1}",
    "tagged": "set[tuple[Node, int | None]] = set()",
    "slots": "dict[int, Node] = {}",
    "everywhere": "dict[int, bool] = q.each(False)",
    "cell": "Cell = Cell(1, past=[2])",
    "cells": "dict[Node, Cell] = q.each(Cell())",
    "job": "Job | None = None",
    "jobs": "dict[int, Job] = {0: Job(True)}",
    "backlog": "list[Job] = []",
    "desk": "Desk = Desk()",
}
PARAMETERS = {"n": "Node", "m": "Node", "r": "Round", "yes": "bool", "chosen": "set[Node]"}


def text_of(body, result="True", decorator="q.action", head=HEAD):
    """It has only the attributes and parameters that it uses."""
    used = set(re.findall(r"self\.(\w+)", f"{body} {result}".replace("is_idle", "phase")))

    def parameters(text):
        words = set(re.findall(r"\w+", text))
        return "".join(f", {name}: {type_}" for name, type_ in PARAMETERS.items() if name in words)

    attributes = ATTRIBUTES | _EXTENDED_ATTRIBUTES
    members = [
        *(f"{name}: {declared}" for name, declared in attributes.items() if name in used),
        "@q.always",
        f"def holds(self{parameters(result)}) -> bool:",
        f"    return {result}",
        f"@{decorator}",
        f"def step(self{parameters(body)}) -> None:",
        textwrap.indent(body, "    "),
    ]
    return head + textwrap.indent("\n".join(members), "    ") + "\n"


def instance_of(text, **options):
    return SpecInstance(module_of(text)["Tested"], **options)


def random_state(agreement, random):
    """A dict that the compiler has found to keep every key gets every key."""
    members, finite = agreement.instance.members, agreement.compiled._compiler.constants.finite
    symbols = {symbol.name for symbol in agreement.compiled.system.variables}

    def value(type_, name, depth=0):
        match type_:
            case IntType(None, None):
                return random.randint(-1, 2)
            case SetType(item, False) if IntType() in parts(item):
                return {value(item, name) for _ in range(random.randint(0, 3))}
            case DictType(IntType(None, None) as key, item):
                return {k: value(item, name, depth + 1) for k in value(SetType(key, False), name)}
            case SetType(item, frozen):
                share = random.choice((0.2, 0.6))
                items = (v for v in values_of(item, members) if random.random() < share)
                return (frozenset if frozen else set)(items)
            case DictType(key, item):
                share = 0.7 if f"{name}.has{depth or ''}" in symbols else 1
                keys = (k for k in values_of(key, members) if random.random() < share)
                return {k: value(item, name, depth + 1) for k in keys}
            case ListType(cls, item, longest):
                return cls(value(item, name) for _ in range(random.randint(0, longest or 3)))
            case UnionType(options):
                return value(random.choice(options), name, depth)
            case RecordType(record, fields):
                return record(*(value(field, name) for _, field in fields))
            case TupleType(items):
                return tuple(value(item, name) for item in items)
        return random.choice([*values_of(type_, members)])

    return {
        a.name: agreement.interpreter.start(a) if a.is_constant else value(finite(a.type), a.name)
        for a in agreement.instance.attributes
    }
