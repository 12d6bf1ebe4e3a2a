"""The family of docs/extending/families.md with a patched spec, which must not share answers."""

import pytest

import quorate as q
from quorate.families.kit.spec import Node
from tests.families.kit.test_spec_family import page

__all__ = ["page"]


@pytest.mark.slow
@pytest.mark.usefixtures("without_fixes")
def test_what_if_is_unknown_for_a_cluster_that_may_never_settle(page, monkeypatch, golden):
    class Restless(page.Failover):
        @q.action
        def hand_over(self, node: Node) -> None:
            q.require(node in self.up and self.up != set(Node))
            self.newest = node

    monkeypatch.setattr(page.MiniStore, "spec", Restless)
    golden(q.what_if("safe.ministore", "crash ash").reason)
    report = q.check("safe.ministore", claims=["settles", "survives-crash(1)"])
    verdicts = {result.title: result.verdict for result in report.results if result.is_claim}
    assert verdicts["settles"] == "refuted"
    assert verdicts["survives-crash(1)"] != "proved"


def test_a_spec_with_a_name_of_the_faults_or_without_a_given_constant_is_refused(page, monkeypatch):
    class Clashing(page.Failover):
        def restart(self) -> None:
            pass

    loaded = q.load("safe.ministore")
    monkeypatch.setattr(page.MiniStore, "constants", lambda *_: {"min_replica": 1})
    with pytest.raises(q.InputError, match="Failover has no constant min_replica"):
        [*loaded.family.claims(loaded.config)]
    monkeypatch.setattr(page.MiniStore, "spec", Clashing)
    with pytest.raises(q.InputError, match="restart is a name of the kit's faults"):
        [*loaded.family.claims(loaded.config)]
