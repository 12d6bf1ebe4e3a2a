"""Applies the `pcs constraint` commands to a CIB, with the ids that pcs would choose."""

import re
from itertools import takewhile

from quorate.families.pacemaker.readers.crm import parse_rule
from quorate.families.pacemaker.readers.elements import Element
from quorate.families.pacemaker.readers.scripts.draft import (
    CONSTRAINTS,
    RESOURCES,
    Draft,
    Unread,
    named_in,
    pairs,
)
from quorate.families.pacemaker.readers.scripts.pcs_resources import clauses
from quorate.families.pacemaker.value_types import TRUTH

_ROLE = r"(?:((?i:master|slave|promoted|unpromoted|started|stopped)) )?"
_ACTION = r"(?:(start|stop|promote|demote) )?"
_SCORE = r"[+-]?(?:INFINITY|\d+)"


def change_constraints(cib: Draft, words: list[str]) -> None:
    match words:
        case ["remove" | "delete", *names] | ["location", "remove" | "delete", *names]:
            for name in names:
                cib.delete(cib.find(name, *CONSTRAINTS))
        case ["colocation" | "order" as kind, "remove" | "delete", *names] if names:
            _remove(cib, kind, names)
        case ["colocation" | "order" | "ticket" as kind, "set", *_]:
            _sets(cib, kind, words[1:])
        case ["location", "add", name, resource, node, score, *rest]:
            values = {"id": name, "node": node, "score": score.removeprefix("score=")}
            _location(cib, resource, values | pairs(rest))
        case ["location", resource, "prefers" | "avoids" as verb, *nodes]:
            for word in nodes:
                node, score = word.partition("=")[0], word.partition("=")[2] or "INFINITY"
                score = f"-{score}".removeprefix("--") if verb == "avoids" else score
                _location(cib, resource, {"node": node, "score": score})
        case ["location", resource, "rule", *rest]:
            _rule(cib, resource, rest)
        case ["colocation", "add", *rest]:
            pattern = rf"{_ROLE}(\S+) (?:with )?{_ROLE}(\S+)(?: ({_SCORE}))?"
            values = _matched(pattern, "rsc-role rsc with-rsc-role with-rsc score", rest)
            values.setdefault("score", "INFINITY")
            name = "colocation-{rsc}-{with-rsc}-{score}".format_map(values)
            _add(cib, Element("rsc_colocation", values), name)
        case ["order", *rest]:
            pattern = rf"{_ACTION}(\S+) then {_ACTION}(\S+)"
            values = {"first-action": "start", "then-action": "start"}
            values |= _matched(pattern, "first-action first then-action then", rest)
            if values.get("kind", "").islower() or values.get("kind", "").isupper():
                raise Unread("has a kind other than Mandatory, Optional or Serialize")
            strength = values.get("kind") or values.get("score", "mandatory")
            name = f"order-{values['first']}-{values['then']}-{strength}"
            _add(cib, Element("rsc_order", values), name)
        case ["ticket", "add", *rest]:
            values = _matched(rf"(\S+) {_ROLE}(\S+)", "ticket rsc-role rsc", rest)
            _add(cib, Element("rsc_ticket", values), "ticket-{ticket}-{rsc}".format_map(values))
        case _:
            raise Unread


def _matched(pattern: str, keys: str, words: list[str]) -> dict[str, str]:
    match = re.fullmatch(pattern, " ".join(word for word in words if "=" not in word))
    if not match:
        raise Unread
    values = {key: text for key, text in zip(keys.split(), match.groups(), strict=True) if text}
    return values | pairs(word for word in words if "=" in word)


def _add(cib: Draft, constraint: Element, name: str) -> None:
    for resource in named_in(constraint):
        cib.find(resource, *RESOURCES, "tag")
    for part in constraint.walk():
        if not re.fullmatch(_SCORE, part.get("score", "0")):
            raise Unread("has a score that pcs rejects")
        for key in ("symmetrical", "sequential"):
            if part.get(key).lower() in TRUTH.keys() - {"true", "false"}:
                raise Unread(f"sets {key} to a value other than true or false")
        for key in part.attributes.keys() & {"role", "rsc-role", "with-rsc-role", "kind"}:
            part.attributes[key] = part.get(key).capitalize()
    name, taken = re.sub(r"[^\w.-]", "", name), {e.id for e in cib.section("constraints").children}
    names = (name, *(f"{name}-{number + 1}" for number in range(len(taken))))
    constraint.attributes.setdefault("id", next(free for free in names if free not in taken))
    cib.add("constraints", constraint)


def _remove(cib: Draft, kind: str, names: list[str]) -> None:
    for constraint in cib.section("constraints").all(f"rsc_{kind}"):
        own = set(named_in(constraint))
        if own & set(names) if kind == "order" else own == set(names):
            if constraint.children:
                raise Unread("changes a resource set")
            cib.delete(constraint)


def _subject(word: str) -> dict[str, str]:
    if word.startswith("regexp%"):
        return {"rsc-pattern": word.removeprefix("regexp%")}
    return {"rsc": word.removeprefix("resource%")}


def _location(cib: Draft, resource: str, values: dict[str, str]) -> None:
    """pcs replaces an earlier constraint for the same resource and node."""
    same = _subject(resource) | {"node": values["node"]}
    for old in cib.section("constraints").all("rsc_location"):
        if same.items() <= old.attributes.items() or old.id == values.get("id"):
            cib.delete(old)
    name = f"location-{resource.rpartition('%')[2]}-{values['node']}-{values['score']}"
    _add(cib, Element("rsc_location", same | values), name)


def _rule(cib: Draft, resource: str, words: list[str]) -> None:
    leading = [*takewhile(re.compile(r"[\w-]+=").match, words)]
    options, constraint = pairs(leading), Element("rsc_location", _subject(resource))
    for key in options.keys() & {"constraint-id", "resource-discovery"}:
        constraint.attributes[key.removeprefix("constraint-")] = options.pop(key)
    text = " ".join(words[len(leading) :])
    if "(" in text:
        raise Unread("has a rule with parentheses")
    # The expressions of crmsh differ only in where they put the type.
    rule = parse_rule(re.sub(r" (\w+) (string|integer|number|version) ", r" \2:\1 ", text))
    if "score-attribute" in options:
        del rule.attributes["score"]
    rule.attributes |= options
    constraint.children.append(rule)
    _add(cib, constraint, f"location-{resource}")


def _sets(cib: Draft, kind: str, words: list[str]) -> None:
    constraint = Element(f"rsc_{kind}", {"score": "INFINITY"} if kind == "colocation" else {})
    for keyword, rest in clauses(words, "set", "setoptions")[1:]:
        if keyword == "setoptions":
            constraint.attributes |= pairs(rest)
        else:
            part = constraint.add("resource_set", pairs(word for word in rest if "=" in word))
            part.children += (Element("resource_ref", {"id": w}) for w in rest if "=" not in w)
    initials = "".join(name[0] + name[-1] for name in named_in(constraint)[:3])
    _add(cib, constraint, f"{kind}_set_{initials}")
