"""How the system and the scenario in a certificate differ from those of today."""

import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import lru_cache
from itertools import zip_longest
from typing import Any

from quorate.evidence.certificates.making import Certificate
from quorate.evidence.certificates.manifest import Manifest
from quorate.evidence.certificates.systems import StoredSystem
from quorate.evidence.certificates.texts import json_object
from quorate.system import Bits, Single, System
from quorate.text import abridged, enumerated

_ORDER_OF_GUARDS = "the order of guards"
_MOST_PARTS_NAMED = 4


@dataclass(frozen=True)
class RuleComparison:
    """The result of comparing a certificate with the current rules. `objections` reject the
    certificate, and `remarks` are shown below it. `differences` names the parts in which today's
    rules differ from its own: empty if none, None if that is unknown."""

    objections: tuple[str, ...] = ()
    remarks: tuple[str, ...] = ()
    differences: str | None = None
    renewed: Certificate | None = None
    """The proof that the certificate's lemmas give under the current rules, if those differ."""


def may_be_of_other_rules(manifest: Manifest, stored: StoredSystem, today: StoredSystem) -> bool:
    """Whether changed rules can explain that two systems differ. They do not change the name of a
    system, or the nodes, resources and fault counts that a variable ranges over."""
    if manifest.is_of_this_build:
        return rule_differences(stored, today) == _ORDER_OF_GUARDS
    then, now = _members(stored.system), _members(today.system)
    same_members = all(then[name] == now[name] for name in then.keys() & now.keys())
    return same_members and stored.system.name == today.system.name


def _members(system: System) -> Mapping[str, frozenset[str]]:
    sorts = {variable.name: variable.sort for variable in system.variables}
    return {
        n: frozenset(sort.names) for n, sort in sorts.items() if isinstance(sort, Bits | Single)
    }


def rule_differences(stored: StoredSystem, today: StoredSystem) -> str:
    """The parts in which the texts of two systems differ, in words; empty if they are equal."""
    return "" if stored.text == today.text else _text_differences(stored.text, today.text)


@lru_cache(maxsize=1)
def _text_differences(stored: str, today: str) -> str:
    then, now = dict(_parts(stored)), dict(_parts(today))
    names = [name for name in then | now if then.get(name) != now.get(name)]
    return enumerated(abridged(names, _MOST_PARTS_NAMED)) or _ORDER_OF_GUARDS


def _parts(text: str) -> Iterator[tuple[str, Any]]:
    system = json_object(text)
    for action in system.pop("actions"):
        yield f"the action {action['name']!r}", {**action, "guard": sorted(action["guard"])}
    yield from ((f"the {key}", value) for key, value in system.items())


def first_difference(then: object, now: object, key: str = "") -> str:
    """The first place in which two JSON values differ."""
    inside: dict[str, tuple[object, object]] = {}
    if isinstance(then, dict) and isinstance(now, dict):
        inside = {f"{key}.{name}": (then.get(name), now.get(name)) for name in then | now}
    elif isinstance(then, list) and isinstance(now, list):
        inside = {f"{key}[{place}]": pair for place, pair in enumerate(zip_longest(then, now))}
    for place, (old, new) in inside.items():
        if old != new:
            return first_difference(old, new, place)
    was, is_ = ("absent" if old is None else json.dumps(old) for old in (then, now))
    return f"{key.lstrip('.')} was {was} and is {is_}"
