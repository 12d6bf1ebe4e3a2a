"""`quorate.check` takes a spec class."""

import linecache
import sys
from types import ModuleType

import pytest

import quorate as q

pytestmark = [pytest.mark.slow, pytest.mark.spawn]

SOURCE = """\
import quorate as q
LIMIT = 2
class Node(q.Sort):
    sizes = (2,)
class Queue(q.Spec):
    seen: list[Node] = []
    tickets: dict[Node, int] = {node: 1 for node in Node}
    @q.action
    def join(self, node: Node) -> None:
        q.require(self.seen.count(node) < self.tickets[node])
        self.seen.append(node)
    @q.always
    def short(self) -> bool:
        return len(self.seen) <= LIMIT
"""


@pytest.fixture
def module(monkeypatch):
    monkeypatch.setitem(sys.modules, "in_memory", ModuleType("in_memory"))
    return sys.modules["in_memory"]


def test_a_local_class_is_checked_as_it_is_now():
    limit = 2

    class Node(q.Sort):
        sizes = (2,)

    class Group(q.Spec):
        spare: q.Const[int] = 0
        members: set[Node] = set()

        @q.action
        def join(self, node: Node) -> None:
            self.members.add(node)

        @q.always
        def small(self) -> bool:
            return len(self.members) <= limit + self.spare

    assert q.check(Group).exit_code == 0
    assert q.check(Group, sizes={"Node": 3}).exit_code == 1
    assert q.check(Group, sizes={"Node": 3}, constants={"spare": 1}).exit_code == 0
    limit = 1
    report = q.check(Group)
    assert report.exit_code == 1
    with pytest.warns(UserWarning, match="test its exit_code"):
        assert report


def test_a_leads_to_that_raises_an_error_is_not_blamed_on_quorate():
    class Shares(q.Spec):
        holders: int = 2

        @q.action
        def leave(self) -> None:
            q.require(self.holders > 0)
            self.holders -= 1

        @q.leads_to
        def is_paid(self) -> tuple[bool, bool]:
            return 6 // self.holders > 0, self.holders >= 0

    results = {result.title: result for result in q.check(Shares).results}
    assert results["no-errors"].verdict == "refuted"
    assert "ZeroDivisionError" in results["is-paid"].reason


def test_each_version_of_a_notebook_cell_is_checked(module, monkeypatch):
    versions = []
    for name, text in (("<cell 1>", SOURCE), ("<cell 2>", "\n" + SOURCE.replace(": 1", ": 2"))):
        monkeypatch.setitem(linecache.cache, name, (len(text), None, text.splitlines(True), name))
        exec(compile(text, name, "exec"), vars(module))
        versions.append(q.check(module.Queue).exit_code)
    module.LIMIT = 4
    assert [*versions, q.check(module.Queue).exit_code] == [0, 1, 0]


@pytest.mark.parametrize("edit", [("<= LIMIT", "<= 100"), (": 1", ": 10")])
def test_a_class_whose_file_has_changed_is_refused(module, tmp_path, edit):
    file = tmp_path / "spec.py"
    exec(compile(SOURCE, str(file), "exec"), vars(module))
    file.write_text(SOURCE.replace(*edit))
    with pytest.raises(q.InputError, match="has changed since it was imported"):
        q.check(module.Queue)


@pytest.mark.parametrize("wrong", [int, q.Spec()])
def test_other_objects_are_refused(wrong):
    with pytest.raises(q.InputError, match="spec"):
        q.check(wrong)


def test_a_replaced_process_is_checked_again():
    class Counter(q.Spec):
        count: int = 0

        @q.process
        def run(self):
            yield
            self.count = 1

        @q.always
        def small(self) -> bool:
            return self.count < 2

    def run(self):
        yield
        self.count = 2

    assert q.check(Counter).exit_code == 0
    Counter.run = q.process(run)
    assert q.check(Counter).exit_code == 1
