"""Finds code that claims share with the rules that they judge."""

import sys
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from types import CodeType, FrameType
from typing import Any

from quorate.checker.claim import Claim
from quorate.checker.deciding.portfolio import proved, searched
from quorate.checker.model import Scenario
from quorate.engines import bmc, induction
from quorate.system import Proved, Refuted


@dataclass(frozen=True)
class Room:
    """A model and its claims.

    `on_purpose` says which functions may be shared. `untrusted` are endings of file names. Claims
    may call the functions in these files, and whatever these call is ignored: if it is wrong, a
    proof fails or a claim is rejected. `built` are the attributes of a model that its system is
    made with.
    """

    on_purpose: Callable[[CodeType], bool]
    untrusted: tuple[str, ...]
    built: tuple[str, ...]

    def strangers(self, called: Iterable[CodeType]) -> set[str]:
        """The names of the functions that are not shared on purpose."""
        return {code.co_qualname for code in called if not self.on_purpose(code)}

    def shared(self, claims: Iterable[Claim]) -> list[str]:
        """The functions that both the claims, with their covers, and the rules of their systems
        call."""
        found, systems = set[str](), dict[Scenario, tuple[Any, set[CodeType]]]()
        for claim in claims:
            if claim.scenario not in systems:
                model = claim.scenario.model()
                with watched() as rules:
                    _ = model.system
                systems[claim.scenario] = model, rules
            model, rules = systems[claim.scenario]
            again = self._unasked(model)
            with watched(self.untrusted) as judges:
                claim.make_property(again)
                claim.make_cover(again)
            found |= {f"{claim.name}: {name}" for name in self.strangers(rules & judges)}
        return sorted(found)

    def _unasked(self, model: Any) -> Any:
        """The model with its system, but without anything else that it has cached."""
        again = replace(model)
        for name in self.built:
            again.__dict__[name] = getattr(model, name)
        return again


@contextmanager
def watched(untrusted: tuple[str, ...] = ()) -> Iterator[set[CodeType]]:
    """The functions of quorate that are called, except for those that `untrusted` ones call."""
    called = set[CodeType]()
    outermost: FrameType | None = None

    # Unlike a profile function, a trace function is spared most returns and all calls of C code.
    def on_call(frame: FrameType, *_: object) -> Any:
        nonlocal outermost
        if outermost is not None:
            return None
        if "quorate" in frame.f_code.co_filename:
            called.add(frame.f_code)
        if not frame.f_code.co_filename.endswith(untrusted):
            return None
        outermost, frame.f_trace_lines = frame, False
        return on_return

    def on_return(frame: FrameType, event: str, _: object) -> Any:
        nonlocal outermost
        if event == "return" and frame is outermost:
            outermost = None
        return on_return

    before = sys.gettrace()
    sys.settrace(on_call)
    try:
        yield called
    finally:
        sys.settrace(before)


def hour() -> float:
    return 3600.0


def is_proved(claim: Claim) -> bool:
    model = claim.scenario.model()
    known = induction.inductive(model.system, model.system.offered, hour)
    asked = claim.make_property(model)
    return isinstance(proved(induction.prove, model.system, asked, known, hour), Proved)


def is_refuted(claim: Claim, depth_bound: int) -> bool:
    model = claim.scenario.model()
    asked = claim.make_property(model)
    return isinstance(searched(bmc.find_shortest, model.system, asked, depth_bound, hour), Refuted)
