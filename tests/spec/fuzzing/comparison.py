"""Compares quorate's verdicts on a spec with those of the reference."""

import re
from collections import defaultdict
from dataclasses import replace
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory
from unittest.mock import patch

import quorate as q
from quorate.checker.claim import Expectation
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.parallel.run import InProcessLimits
from quorate.checker.query import Query, QueryKind
from quorate.checker.selection import Selection
from quorate.checker.specs import python_checker
from quorate.checker.specs.files import Settings
from quorate.checker.specs.other_sizes import sizes_of
from quorate.inputs.loading import read_inputs
from tests.spec.fuzzing.reference.properties import verdicts
from tests.spec.fuzzing.reference.search import Graph
from tests.spec.fuzzing.reference.values import fingerprint

SMALL_SIZES = (1, 2, 3, 4)

_INTERNAL_FAULT = re.compile(r"bug in quorate|could not be replayed|\(in \S+, .*\.py:\d+\)")
"""Matches the reason for an UNKNOWN that replaces a wrong answer or an exception."""


def explore(source, size):
    """Search with the reference. A spec for any size may have infinitely many states."""
    if "q.ANY" in source:
        return Graph(source, size, most_calls=400, deep_calls=200)
    return Graph(source, size, most_calls=2000)


def _check_any_size(path):
    """Ask the prover directly, because a counterexample from a search would hide a wrong proof.

    Only a required property is also searched at other sizes, so `listed` alone stays required.
    """
    (loaded,) = read_inputs([path], None, Settings({}, {}), None).loaded
    batches = defaultdict(list)
    for claim in Selection.of(loaded).claims():
        if claim.scenario.is_for_any_size:
            expectation = Expectation.HOLDS if claim.name == "listed" else Expectation.OPEN
            query = Query(replace(claim, expectation=expectation), QueryKind.CLAIM)
            batches[claim.scenario].append(query)
    for queries in batches.values():
        # A property without a proof uses all of its time, so the limit is low.
        yield from decide_batch(queries, 0.3, certify=False)


def _check_fixed_size(path):
    """Generated specs are small, so half of them are made to rely on their slice at once."""
    runs = 0 if path.stat().st_size % 2 else python_checker.BEFORE_COMPILING
    with patch.object(python_checker, "BEFORE_COMPILING", runs):
        return q.check(path, limits=InProcessLimits(2)).results


class Comparison:
    """Checks the class `Generated` both ways. Raises `InputError` if quorate refuses it."""

    def __init__(self, source):
        self._graph = cache(lambda size: explore(source, size))
        self._expected = cache(lambda size: verdicts(self._graph(size)))
        is_general = "q.ANY" in source
        self._sizes = SMALL_SIZES if is_general else self._graph(1).namespace["Node"].sizes
        names = self._expected(self._sizes[0]).keys()
        with TemporaryDirectory() as folder:
            path = Path(folder, "generated.py")
            path.write_text(source, encoding="utf-8")
            results = _check_any_size(path) if is_general else _check_fixed_size(path)
            self.results = {
                result.claim.name: result
                for result in results
                if result.claim.name in names
                and result.claim.scenario.instance.spec.__name__ == "Generated"
            }
            self.mismatches = [
                f"{name} is {result.verdict_text}, but {objection}"
                for name, result in self.results.items()
                for objection in self._objections(name, result)
            ]
            if not is_general:
                self.mismatches += self._wrong_count(path)
        for name in names - self.results.keys():
            # quorate omits no-errors if the code shows that nothing can fail.
            if name != "no-errors" or self._refuting_sizes(name):
                self.mismatches.append(f"{name} has no result")

    def _refuting_sizes(self, name):
        return [size for size in self._sizes if not self._expected(size)[name].holds]

    def _objections(self, name, result):
        if result.is_undecided:
            if _INTERNAL_FAULT.search(reason := getattr(result.answer, "reason", "")):
                yield f"only because of a fault: {reason}"
        elif result.trace is None:
            if sizes := self._refuting_sizes(name):
                yield f"the reference refutes it at size {sizes[0]}"
        else:
            size = sizes_of(result.trace).get("Node", self._sizes[0])
            if size in self._sizes and len(result.trace) <= self._graph(size).horizon:
                holds, steps = self._expected(size)[name]
                if holds:
                    yield f"it holds in the reference at size {size}"
                elif result.answer.shortest and steps not in {None, len(result.trace)}:
                    yield f"the shortest counterexample has length {steps}"

    def _wrong_count(self, path):
        graph = self._graph(*self._sizes)
        is_decided = not any(result.is_undecided for result in self.results.values())
        # The reference keeps the variables that a process will never read again.
        if is_decided and not (graph.machine.has_failed or graph.states[0].processes):
            count = len(q.state_graph(path, name="Generated").states)
            unordered = {fingerprint(state, dict_order=False) for state in graph.states}
            if count not in {len(graph.states), len(unordered)}:
                yield f"the graph has {count} states, but the reference has {len(unordered)}"
