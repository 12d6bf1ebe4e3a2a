"""A long search relies on the spec's slice, and its proof on the comparison with CPython."""

import pytest

import quorate as q
from quorate.checker.parallel.run import InProcessLimits
from quorate.checker.specs import python_checker, translations
from quorate.evidence.translation.exploration import NotCompared
from quorate.spec.compiler.lists import Lists

pytestmark = pytest.mark.slow

SPEC = """\
import quorate as q

class Node(q.Sort):
    sizes = (3,)

class Logs(q.Spec):
    log: dict[Node, list[int]] = q.each([])

    @q.action
    def write(self, node: Node, entry: bool):
        q.require(len(self.log[node]) < 3)
        self.log[node].append(int(entry))

    @q.action
    def drop(self, node: Node):
        q.require(self.log[node])
        self.log[node].pop(0)
        {more}

    @q.always
    def short(self, node: Node):
        return len(self.log[node]) <= 3
"""
ALL_STATES, UP_TO_SYMMETRY = 15**3, 15 * 16 * 17 // 6


@pytest.fixture
def checked(tmp_path, monkeypatch):
    monkeypatch.setattr(python_checker, "BEFORE_COMPILING", 0)

    def checked(more=""):
        path = tmp_path / "logs.py"
        path.write_text(SPEC.format(more=more), encoding="utf-8")
        return q.check(path, claims="short", limits=InProcessLimits(60)).results[0]

    return checked


def test_a_spec_that_compiles_whole_is_searched_with_symmetry(checked):
    proof = checked().answer
    assert (proof.states, proof.symmetry, proof.relies_on_compiler) == (UP_TO_SYMMETRY, True, True)


def test_a_short_search_needs_no_compiler(checked, monkeypatch):
    monkeypatch.setattr(python_checker, "BEFORE_COMPILING", 10**6)
    proof = checked().answer
    assert (proof.states, proof.relies_on_compiler) == (ALL_STATES, False)


def test_code_that_is_not_compiled_rules_out_symmetry(checked):
    proof = checked("q.require(f'{node}')").answer
    assert (proof.states, proof.symmetry, proof.relies_on_compiler) == (ALL_STATES, False, True)


def test_the_other_methods_are_still_tried_in_other_orders(checked):
    late_pick = "if all(map(len, self.log.values())): self.log[next(iter(set(Node)))].clear()"
    assert "q.choose" in checked(late_pick).reason


def test_a_wrong_translation_is_reported_and_replaced_by_the_plain_search(checked, monkeypatch):
    monkeypatch.setattr(Lists, "pop", lambda lists, target, index: lists.item(target, index))
    result = checked()
    assert "PYTHON DISAGREES" in result.disagreement
    assert (result.answer.states, result.answer.relies_on_compiler) == (ALL_STATES, False)


def test_a_translation_that_cannot_be_compared_is_not_used(checked, monkeypatch):
    monkeypatch.setattr(translations, "objection_to", lambda *_, **__: NotCompared("drop", ""))
    result = checked()
    assert (result.answer.states, result.disagreement) == (ALL_STATES, "")
