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
        """The volatile attributes that no crash was seen to change."""
        self._survivors: set[str] = set()
        """The volatile attributes that the inherited crash would have changed."""
        self._outlasts_restart: dict[str, bool] = {}
        """For each survivor, whether its old value was seen to matter after a restart."""
        self._can_restart, self._comes_back = False, not is_users(spec.restart)

    def observe(self, step: Step) -> None:
        walks, state = self._walks, step.after
        self._comes_back |= bool(step.before["down"] - state["down"])
        if self._comes_back and not self._unchanged:
            return
        crash = next(walks.steps(walks.action("crash"), state), None)
        state = crash.after if crash else state
        restarts = [*walks.steps(walks.action("restart"), state)] if state["down"] else []
        self._can_restart |= bool(restarts)
        self._comes_back |= any(state["down"] - restart.after["down"] for restart in restarts)
        if crash and crash.subjects("forgets"):
            self._unchanged.clear()
        elif crash:
            self._unchanged -= self._differences(crash.before, state)
            for node in self._nodes_of(crash):
                own_restarts = [step for step in restarts if node in self._nodes_of(step)]
                self._compare_with_reset(state, node, own_restarts)

    def _nodes_of(self, step: Step) -> set[Any]:
        """Return the nodes that a step takes down or brings up, or else those that it names."""
        sort = self._spec._crash_options["nodes"]
        named = {value for value in step.arguments.values() if isinstance(value, sort)}
        return step.before["down"] ^ step.after["down"] or named

    def _compare_with_reset(self, crashed: SpecState, node: Any, restarts: list[Step]) -> None:
        """Note what the inherited crash would have done differently, before and after a restart."""
        python = self._walks.python
        spec = python._object(crashed)
        with python._running("crash"):
            spec._forget(node)
        survivors = self._differences(crashed, vars(spec))
        self._survivors |= survivors
        for restart in restarts if survivors else ():
            if from_reset := self._walks.repeated(restart, vars(spec)):
                remaining = self._differences(restart.after, from_reset.after)
                for name in survivors:
                    self._outlasts_restart.setdefault(name, False)
                    self._outlasts_restart[name] |= name in remaining

    def _differences(self, first: SpecState, second: SpecState) -> set[str]:
        return {name for name in self._volatile if first[name] != second[name]}

    @property
    def _kept(self) -> set[str]:
        untouched = self._survivors & self._unchanged
        return {name for name in untouched if self._outlasts_restart.get(name, True)}

    @property
    def reset(self) -> list[str]:
        """What a crash resets, in words."""
        kept = self._kept
        resets_nothing = self._unchanged == self._volatile.keys()
        if kept and resets_nothing and all(self._outlasts_restart.values()):
            return []
        return [words for name, words in self._volatile.items() if name not in kept]

    def slips(self) -> Iterator[Slip]:
        reset = self.reset
        if kept := [words for words in self._volatile.values() if words not in reset]:
            problem = f"resets nothing, so a node keeps {enumerated(kept)}"
            if reset:
                problem = f"does not reset {enumerated(kept, 'or')}"
            text = f"this crash {problem}; call super().crash(node)"
            if self._kept & {*self._spec._volatile}:
                text += ", or list the dicts that should survive in durable"
            yield Slip(place_of(self._spec.crash), text, id="incomplete-override")
        if self._can_restart and not self._comes_back:
            text = "no node comes back up after this restart; call super().restart(node) first"
            yield Slip(place_of(self._spec.restart), text, id="incomplete-override")
