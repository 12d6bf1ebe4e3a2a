"""Checks that a spec's own `crash` and `restart` still reset a node and bring it back up."""

from collections.abc import Iterator
from typing import Any

from quorate.spec.crashes import Crashes
from quorate.spec.instance import place_of
from quorate.spec.interpreter import SpecState
from quorate.spec.processes import PC
from quorate.spec.reading import is_users
from quorate.spec.slips.walks import ObservedWalks, Observer, Slip, Step
from quorate.text import enumerated


class OverrideObserver(Observer):
    """Tries the overridden methods in the states of a walk.

    An override need not call `super()`. It may reset the state itself, or leave that to `restart`,
    and another action may bring the node up.
    """

    def __init__(self, walks: ObservedWalks, spec: type[Crashes]) -> None:
        self._walks, self._spec = walks, spec
        self._volatile = {name: name for name in spec._volatile}
        self._volatile |= {name + PC: f"the process {name}" for name in spec._node_processes}
        self._unchanged = {*self._volatile} if is_users(spec.crash) else set[str]()
        """The volatile attributes that neither a crash nor a restart was seen to change."""
        self._survivors: set[str] = set()
        """The volatile attributes that the inherited crash would have changed."""
        self._can_restart, self._comes_back = False, not is_users(spec.restart)

    def observe(self, step: Step) -> None:
        walks, state = self._walks, step.after
        self._comes_back |= bool(step.before["down"] - state["down"])
        if self._comes_back and not self._unchanged:
            return
        if crash := next(walks.steps(walks.action("crash"), state), None):
            state = crash.after
            self._note_changes(crash)
            for node in crash.arguments.values():
                if isinstance(node, self._spec._crash_options["nodes"]):
                    self._survivors |= self._resettable(state, node)
        for restart in walks.steps(walks.action("restart"), state) if state["down"] else ():
            self._can_restart = True
            self._comes_back |= bool(state["down"] - restart.after["down"])
            self._note_changes(restart)

    def _note_changes(self, step: Step) -> None:
        self._unchanged = {
            name
            for name in self._unchanged
            if step.before[name] == step.after[name] and not step.subjects("forgets")
        }

    def _resettable(self, state: SpecState, node: Any) -> set[str]:
        python = self._walks.python
        spec = python._object(state)
        with python._running("crash"):
            spec._forget(node)
        return {name for name in self._volatile if vars(spec)[name] != state[name]}

    @property
    def reset(self) -> list[str]:
        """What a crash resets, in words."""
        kept = self._survivors & self._unchanged
        if kept and self._unchanged == self._volatile.keys():
            return []
        return [words for name, words in self._volatile.items() if name not in kept]

    def slips(self) -> Iterator[Slip]:
        reset = self.reset
        if kept := [words for words in self._volatile.values() if words not in reset]:
            problem = f"resets nothing, so a node keeps {enumerated(kept)}"
            if reset:
                problem = f"does not reset {enumerated(kept, 'or')}"
            text = f"this crash {problem}; call super().crash(node)"
            if self._survivors & self._unchanged & {*self._spec._volatile}:
                text += ", or list the dicts that should survive in durable"
            yield Slip(place_of(self._spec.crash), text, id="incomplete-override")
        if self._can_restart and not self._comes_back:
            text = "no node comes back up after this restart; call super().restart(node) first"
            yield Slip(place_of(self._spec.restart), text, id="incomplete-override")
