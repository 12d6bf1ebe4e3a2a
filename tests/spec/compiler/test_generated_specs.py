"""Random specs mean the same compiled and interpreted."""

import re
import textwrap
from random import Random

import pytest
from hypothesis import given, note, reject, strategies as st

from quorate.errors import InputError
from tests.spec.compiler.agreement import Agreement
from tests.spec.compiler.specs import instance_of, random_state, text_of
from tests.sweeping import examples

# For each kind of text, its leaves and its compound forms. In a form, <kind> is more text, and
# <kind+> is text in which the variable @ is a node.
GRAMMAR = {
    "bool": (
        "self.flag; yes; True; self.is_idle; self.owner is None; self.last is None",
        "(not <any>); (<bool> and <bool>); (<bool> or <bool>); (<bool> if <any> else <bool>);"
        "(<int> < <int>); (<int> <= <int> < <int>); (<int> == <int>); (<node> == <node>);"
        "(<node?> != <node?>); (<node?> in <set>); (<node> not in <dict>); (<set> <= <set>);"
        "(<set> == <set>); (<set> > <set>); (<phase> == <phase>); (<phase> in ENDS);"
        "(<message> in self.net); (self.last == <message>); isinstance(self.last, Ping);"
        "all(<any+> for @ in <set>); any(<any+> for @ in <set> if <any+>); bool(<any>);"
        "q.majority(<set>); <set>.isdisjoint(<set>); (<dict> == <dict>); (<int> in self.numbers);"
        "((<node>, <node>) in self.pairs); self.has_peer(<set>, <node>); (<int?> == <int?>);"
        "((<int>, <round>) < (<int>, <round>)); (<round> >= <round>); (<int> in <dict>.values())",
    ),
    "any": ("<bool>", "<bool>; <bool>; <bool>; <int>; <set>; <node?>; <int?>; <dict>; self.net"),
    "int": (
        "0; 1; 2; -1; self.x; self.y; self.level; i",
        "(<int> + <int>); (<int> - <int>); (<int> * <int>); (<int> // <int>); (<int> % <int>);"
        "abs(<int>); int(<bool>); len(<set>); len(<dict>); len(self.net); self.count[<node>];"
        "<dict>.get(<node?>, <int>); <dict>[<node>]; sum(<int+> for @ in <set>); max(<int>, <int>);"
        "sum(<bool+> for @ in <set>); min((<int+> for @ in <set>), default=<int>); clamp(<int>);"
        "(<int> if <any> else <int>); (<int?> or <int>); sum(<dict>.values()); self.double(<int>);"
        "len({<int+> for @ in <set>}); self.weight[<node>]; (self.maybe + 1); COSTS[<phase>];"
        "len({<int>, <int>} | self.numbers); sum(k for k in range(<int>)); max(self.numbers)",
    ),
    "int?": ("None; self.maybe; self.x", "<int>; <dict>.get(<node>); (<any> and None or <int>)"),
    "node": (
        "n; m",
        "n; m; (<node> if <any> else <node>); self.vote[<node>]; (<node?> or <node>);"
        "<message>.src; self.last.src; self.vote.get(<node>, <node>)",
    ),
    "node?": ("self.owner; n", "<node>; self.vote.get(<node>); (<node> if <any> else None)"),
    "round": (
        "r; self.round",
        "max(<round>, <round>); min(self.rounds, default=<round>); max(Round);"
        "max((p.round for p in self.net if isinstance(p, Pong) and p.round), default=<round>)",
    ),
    "phase": (
        '"idle"; "done"; self.phase; self.mode',
        "self.role[<node>]; (<phase> if <any> else <phase>); self.log.get(<int>, <phase>)",
    ),
    "message": (
        "Ping(n); Pong(m, None)",
        "Ping(<node>, <bool>); Pong(<node>, <round>); (<message> if <any> else <message>);"
        "replace(<message>, src=<node>); (self.last or <message>)",
    ),
    "place": (
        "self.a; self.b; s",
        "self.a; s; self.peers[<node>]; self.inbox[<node>]; self.inbox.setdefault(<node>, set());"
        "(<place> if <any> else <place>); self.group; self.inbox.get(<node>, <place>)",
    ),
    "set": ("<place>; <new>", "<place>; <new>; <new>; self.voters; self.frozen"),
    "new": (
        "set(); set(Node); {n}; set(self.a)",
        "set(<set>); {<node>, <node>}; set(<set> | <set>); set(<set> & <set>); set(<set> - <set>);"
        "set(<set> ^ <set>); {@ for @ in <set> if <any+>}; {<node+> for @ in <set>}; set(<dict>);"
        "{p.src for p in self.net}; {u for u, v in self.pairs if v == <node>};"
        "set(self.vote.values()); {u for @ in <set> for u in <set+>}",
    ),
    "cells": ("self.score; self.count", "self.score; self.count; self.table[<node>]"),
    "dict": (
        "<cells>",
        "<cells>; <cells>; {<node>: <int>, <node>: <int>}; {@: <int+> for @ in <set>};"
        "(<dict> | <dict>)",
    ),
    "simple": (
        "self.flag = <bool>; self.x = clamp(<int>); self.y = <int>; self.y += <int>; i += <int>;"
        "i = <int>; self.maybe = <int?>; self.phase = <phase>; self.owner = <node?>;"
        "self.role[<node>] = <phase>; <cells>[<node>] = clamp(<int>); <cells>[<node>] -= 1;"
        "self.vote[<node>] = <node>; del self.vote[<node>]; i = self.score.pop(<node>, 0);"
        "<place>.add(<node>); <place>.add(<node>); <place>.discard(<node?>); put(<place>, <node>);"
        "<place>.remove(<node>); <place>.clear(); self.a |= <set>; s -= <set>; s = <place>;"
        "self.peers[<node>] &= <set>; self.b ^= <set>; self.a = <new>; self.peers[<node>] = <new>;"
        "self.inbox[<node>] = <new>; s = <new>; s = self.inbox.pop(<node>, set()); self.b = s;"
        "self.net.add(<message>); self.net.discard(<message>); self.last = <message>;"
        "self.x, self.y = self.y, self.x; self.score = dict(<dict>); self.score.update(<dict>);"
        "self.log[<int>] = <phase>; self.numbers.add(<int>); self.pairs.add((<node>, <node>));"
        "self.round = <round>; self.group = <new> if <any> else None; self.table[<node>].clear();"
        "q.require(<any>); assert <any>",
        "",
    ),
    "loop": (
        "for @ in <set>:<block+>; for @ in Node:\n    if <any+>:\n        <simple+>\n    <simple+>;"
        "for @ in <new>:\n    if <any+>:\n        <simple+>\n    else:\n        <simple+>;"
        "for @, _ in self.pairs:\n    <simple+>; for @ in <dict>:\n    <simple+>;"
        "for @ in self.vote.values():\n    <simple+>;"
        "for p in self.net:\n    @ = p.src\n    <simple+>",
        "",
    ),
    "statement": (
        "<simple>",
        "<simple>; <simple>; if <any>:<block>; if <any>:<block>\nelse:<block>;"
        "if <any>:<block>\n    return; for @ in <set>:<block+>; for @ in Node:<block+>;"
        "for @ in (<node>, <node>):<block+>\n    if <any+>:\n        break;"
        "for @ in <set>:\n    if <any+>:\n        continue<block+>;"
        "for @ in <set>:\n    if <any+>:\n        self.flag = True\n        break;"
        "for @, k in <dict>.items():\n    self.y += k<block+>; for @, _ in self.pairs:<block+>;"
        "for p in self.net:\n    @ = p.src<block+>; for k in Round:\n    self.round = k<block>;"
        "match self.last:\n    case Ping(@, True) | Pong(@, None):\n        <simple+>"
        "\n    case None if <any>:\n        <simple>",
    ),
}


def generated(random, kind, depth, nodes=()):
    if kind == "block":
        lines = (generated(random, "statement", depth, nodes) for _ in range(random.choice((1, 2))))
        return "\n" + textwrap.indent("\n".join(lines), "    ")
    if kind == "node" and nodes and random.random() < 0.7:
        return random.choice(nodes)
    leaves, forms = GRAMMAR[kind]
    is_compound = forms and depth > 0 and random.random() < 0.7
    form = random.choice((forms if is_compound else leaves).split(";")).strip(" ")
    variable = f"v{len(nodes)}"

    def expanded(found):
        inner = (*nodes, variable) if found[2] else nodes
        return generated(random, found[1], depth - bool(is_compound), inner)

    return re.sub(r"<([a-z?]+)(\+?)>", expanded, form.replace("@", variable))


def spec_text(random, is_one_loop):
    kinds = ["loop"] if is_one_loop else ["statement"] * random.randint(1, 3)
    steps = [generated(random, kind, 2 - is_one_loop) for kind in kinds]
    body = "\n".join(steps)
    if re.search(r"\bi\b", body):
        body = f"i = 1\n{body}\nself.x = clamp(i)"
    if re.search(r"\bs\b", body):
        body = f"s = {random.choice(('self.a', 'self.peers[n]', '{m}'))}\n{body}"
        body += random.choice(("", "\nself.frozen = frozenset(s)"))
    result = re.sub(r"\bi\b", "1", generated(random, "bool", 0 if is_one_loop else 3))
    return text_of(body, re.sub(r"\bs\b", "self.b", result).replace("setdefault", "get"))


def check(text, random, nodes):
    can_stop_early = re.search(
        r"\b(all|any)\(|has_peer\(self|^ +for ", text.split("@q.always")[1], re.M
    )
    agreement = Agreement(instance_of(text, sizes={"Node": nodes}), exact=not can_stop_early)
    for _ in range(6):
        agreement.check(random_state(agreement, random))


@pytest.mark.slow
@examples(12)
@given(st.integers(0, 2**32), st.booleans())
def test_compiled_steps_errors_and_properties_equal_the_interpreted_ones(seed, is_one_loop):
    random = Random(seed)
    text = spec_text(random, is_one_loop)
    note(text)
    try:
        check(text, random, 3 if is_one_loop else 2)
    except InputError:
        reject()
