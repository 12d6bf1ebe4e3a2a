"""Lets `check` report on a status from which no model can be built."""

from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import PurePath
from typing import Any

from quorate.checker.claim import Claim
from quorate.checker.family import Family, Loaded
from quorate.checker.snapshot import Snapshot


@dataclass(frozen=True)
class _Unseen:
    """A configuration of which nothing is known."""

    name: str


class _StatusOnly(Family[Any]):
    name = "status"

    def claims(self, config: _Unseen) -> Iterable[Claim]:
        return ()

    def describe(self, config: _Unseen) -> str:
        return f"{config.name}: a status without its configuration"


# It has no claims and reads no file, so it never stores or recognises anything.
STATUS_ONLY: Family[Any] = _StatusOnly()  # type: ignore[abstract]


def description_of(loaded: Loaded[Any]) -> str:
    """Describe an input. The model of a status has assumed settings, which are not facts."""
    return (STATUS_ONLY if loaded.snapshot else loaded.family).describe(loaded.config)


def status_only(snapshot: Snapshot, source: str) -> Loaded[Any]:
    name = PurePath(source).name or "cluster"
    return Loaded(STATUS_ONLY, _Unseen(name), source, snapshot=snapshot)
