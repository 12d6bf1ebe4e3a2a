"""Reports a defect as a failure if it is certain, and otherwise as a doubt."""

import re

from quorate.errors import Place
from quorate.families.deployment.reading import ALL, SURVIVAL, Reading

_VARIABLE = re.compile(
    r"\$[{(]|(?:^|[ >#])\$\w|\{[{%]|<%|<[\w -]+>|[%@{]\w+[%@}]|\b_*[A-Z]+_[A-Z_]"
)
"""This is narrower than `has_placeholder`, because valid ACL rules contain <, % and __."""


def has_variable(*words: str) -> bool:
    """Whether a template engine or a script may still replace a part of these words."""
    return bool(_VARIABLE.search(" ".join(word[:200] for word in words)))


def shows_all_settings(reading: Reading) -> bool:
    """Whether no missing file and no unknown part of a deployment can override the directives."""
    is_deployed = bool(reading.instances("redis", "sentinel"))
    doubts = (own for own in reading.unmodelled if own.claims == ALL)
    return not any(is_deployed or own.cause != "setting" for own in doubts)


def report(
    reading: Reading, place: Place, problem: str, remedy: str, *, id: str, is_certain: bool = True
) -> None:
    """Report an obstacle, which is not certain if unseen settings may override its directive."""
    claims = SURVIVAL if id in {"masterauth", "denied-command"} else ALL
    is_certain = is_certain and shows_all_settings(reading)
    reading.obstacle(place, problem, remedy, id=id, is_certain=is_certain, claims=claims)
