"""Gives a draft properties that are barely true or barely false.

A random property usually fails at once, which tests little. These are derived from the values that
the reference observes, so that one missing or extra step changes a verdict.
"""

import re
from dataclasses import replace

from hypothesis import assume

from tests.spec.fuzzing.comparison import explore
from tests.spec.fuzzing.drafts import function, method
from tests.spec.fuzzing.reference.properties import verdicts

_FEWEST_STATES = 4
_MOST_VALUES = 12


class Claims:
    """Adds properties about those `views`, or integer expressions, whose value changes."""

    def __init__(self, draft, views, size, *, is_finite=True):
        self._draft = draft
        readers = [function(f"view{index}", f"return {view}") for index, view in enumerate(views)]
        self.graph = explore(replace(draft, methods=[*draft.methods, *readers]).source(), size)
        assume(len(self.graph.states) >= _FEWEST_STATES)
        assume(self.graph.is_complete or not is_finite)
        self.views = [
            view
            for view in dict.fromkeys(views)
            if any(len(set(column)) > 1 for column in self._columns(view))
        ]
        assume(self.views)

    def _columns(self, view):
        exec(function("view", f"return {view}"), self.graph.namespace)
        return self.graph.columns(self.graph.namespace["view"])

    def _values(self, view):
        """List the values of a view in the order of their first appearance."""
        rows = zip(*self._columns(view), strict=True)
        return list(dict.fromkeys(value for row in rows for value in row))

    def _changes(self, view):
        columns = self._columns(view)
        pairs = (
            (column[source], column[target])
            for source, target in self.graph.transitions()
            for column in columns
        )
        return [(before, after) for before, after in dict.fromkeys(pairs) if before != after]

    def list_values(self, view):
        values = tuple(self._values(view)[:_MOST_VALUES])
        self._draft.add("always", "listed", f"return {view} in {values}")

    def exclude_last_value(self, view):
        self._draft.add("always", "excluded", f"return {view} != {self._values(view)[-1]}")

    def exclude_last_change(self, view):
        if changes := self._changes(view):
            pair = f"({view}, {view.replace('self.', 'after.')})"
            self._draft.add("each_step", "skipped", f"return {pair} != {changes[-1]}")

    def add_safety(self):
        pair = f"({self.views[0]}, {self.views[-1]})"
        self.list_values(pair)
        self.exclude_last_value(pair)
        self.exclude_last_change(self.views[0])

    def add_liveness(self, pick):
        """Draw several properties, and keep one that holds and one that fails."""
        candidates = {}
        for name in (f"live{index}" for index in range(6)):
            trigger, goal = (
                f"{view} {pick('==', '!=')} {pick(*self._values(view))}"
                for view in (pick(*self.views), pick(*self.views))
            )
            candidates[name] = pick(
                method("leads_to", name, f"return True, {goal}"),
                method("leads_to", name, f"return {trigger}, {goal}"),
                method("eventually", name, f"return {goal}"),
                method("eventually_always", name, f"return {goal}"),
            )
        trial = replace(self._draft, methods=[*self._draft.methods, *candidates.values()])
        expected = verdicts(explore(trial.source(), self.graph.size))
        by_verdict = {expected[name].holds: text for name, text in candidates.items()}
        self._draft.methods += by_verdict.values()

    def add_refinement(self, pick):
        """Refine a spec that allows the observed changes of a number, or all but the last."""
        term = re.sub(r"\b([nmk])\b", r"each_\1", self.views[0])
        total = f"sum({term} for each_n in Node for each_m in Node for each_k in (0, 1))"
        changes = self._changes(total)[: pick(None, -1)]
        self._draft.abstract_specs.append(
            "class Table(q.Spec):\n"
            f"    total: int = {self._values(total)[pick(0, 0, -1)]}\n\n"
            "    @q.action\n"
            "    def move(self):\n"
            f"        self.total = q.choose([new for old, new in {changes} if old == self.total])"
        )
        self._draft.add("refines(Table)", "follows_table", f"return {{'total': {total}}}")
