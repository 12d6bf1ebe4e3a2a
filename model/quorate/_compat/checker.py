"""The checker of earlier releases, which had a method for each strategy."""

from collections.abc import Sequence

from quorate.checker.deciding import checker
from quorate.checker.deciding.strategies import FIND_OUT, REACH, REFUTE, decide
from quorate.system import Property, Sometimes, Verdict


class Checker(checker.Checker):
    def decide(self, claim: Property, depth_bound: int, path: Sequence[str] = ()) -> Verdict:
        return decide(self, claim, depth_bound, path)

    def refute(self, claim: Property, depth_bound: int, path: Sequence[str] = ()) -> Verdict:
        return decide(self, claim, depth_bound, path, REFUTE)

    def find_out(self, claim: Property, depth_bound: int, path: Sequence[str] = ()) -> Verdict:
        return decide(self, claim, depth_bound, path, FIND_OUT)

    def reach(self, cover: Sometimes, path: Sequence[str], depth_bound: int) -> Verdict:
        return decide(self, cover.never, depth_bound, path, REACH)
