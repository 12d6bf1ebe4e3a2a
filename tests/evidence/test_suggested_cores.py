"""A core from another system saves the search for laws, but is never taken on trust."""

import pytest

from quorate.errors import EvidenceError
from quorate.evidence import first_order
from quorate.evidence.cores import Core, SuggestedCores
from tests.evidence.elections import election


def check(system, claim, suggested):
    checker = first_order.AnySizeChecker(system, suggested=suggested)
    return checker.check(claim, system.lemmas, lambda: 60)


def test_a_second_checker_only_confirms_the_cores_of_the_first(monkeypatch):
    suggested = SuggestedCores()
    proof = check(*election(), suggested)
    monkeypatch.delattr(first_order, "_settled")
    assert check(*election(), suggested) == proof


@pytest.mark.slow
def test_a_wrong_suggestion_proves_nothing(monkeypatch):
    monkeypatch.setattr(SuggestedCores, "of", lambda *_: [Core((), ())])
    with pytest.raises(EvidenceError, match="fails for"):
        check(*election(or_half=True), SuggestedCores())
