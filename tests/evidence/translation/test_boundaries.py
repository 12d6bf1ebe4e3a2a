"""The comparison with CPython notices a comparison or a majority that is only slightly wrong."""

import pytest

from quorate.evidence.translation.agreement import Disagreement
from quorate.evidence.translation.exploration import NotCompared, compare
from tests.evidence.translation.examples import for_any_size, translations
from tests.evidence.translation.planted import NEAR_MISSES, source
from tests.spec.compiler.agreement import module_of

pytestmark = pytest.mark.slow

BREAK = "self.is_broken = True"
INTS = "x: int = 0; y: int = 0; z: int = 0"
TIMES = "now: int = 0; at: dict[Node, int] = q.each(0); up: set[Node] = set()"
LOG = "x: int = 0; log: list[int] = []"
DEEP = "self.z == 123_456"
LEASE = "self.y <= self.x <= self.y + 3600"
HELPER = f"{TIMES}\n    def is_fresh(self, n): return 0 <= self.now - self.at[n] <= 86_400"


def behind(guard, state=INTS, **options):
    return source(f"q.require({guard})\n{BREAK}", state, **options)


# The last link of each chain is the one that is mistranslated.
CHAINS = {
    "a guard": behind(LEASE),
    "a deep guard": behind(f"{DEEP} and {LEASE}"),
    "an alternative": behind(f"self.z != 77 or {LEASE} or self.y < 5000"),
    "a negation": behind(f"not ({LEASE}) and {DEEP}"),
    "a branch": source(f"if {DEEP} and {LEASE}:\n    {BREAK}", INTS),
    "an assignment": source(f"self.is_broken = {LEASE}", INTS),
    "an assertion": source(f"assert {LEASE}", INTS),
    "an argument": behind("self.y <= k <= 3 * self.x + 10**12", parameters="k: int"),
    "an optional int": behind(
        "self.y is not None and self.y <= self.x <= self.y + 3600",
        "x: int = 0; y: int | None = None",
    ),
    "all": behind("self.up and all(900 <= self.now <= self.at[n] + 3600 for n in self.up)", TIMES),
    "any": behind("any(self.at[n] <= self.now <= self.at[n] + 3600 for n in self.up)", TIMES),
    "a helper in a count": behind("q.majority({n for n in Node if self.is_fresh(n)})", HELPER),
    "a loop": source("for n in Node:\n    if self.is_fresh(n):\n        self.up.add(n)", HELPER),
    "a list": behind("any(item <= self.x <= item + 3600 for item in self.log)", LOG),
    "a large count": behind("1 <= len(self.up) <= 11", TIMES),
    "a process": source(f"yield\nq.require({LEASE})\nyield\n{BREAK}", INTS, role="process"),
    "a slice": behind(
        "self.load > 0.7 and self.y <= self.x <= self.y + 30_000", f"{INTS}; load: float = 0.0"
    ),
    "a guard of init": behind(LEASE, "x: q.Const[int]; y: q.Const[int]", role="init"),
    "a value of init": source(f"self.is_broken = {LEASE}", "x: int; y: int", role="init"),
    "always": source(f"return not ({DEEP} and {LEASE})", INTS, role="always"),
    "a property with many arguments": source(
        "return len({a, b, c}) < 3 or a not in self.up or b in self.up or c in self.up or not ("
        "self.at[b] < self.at[c] and self.at[a] <= self.now <= self.at[a] + 3600)",
        TIMES,
        role="always",
        parameters="a: Node, b: Node, c: Node",
    ),
    "sometimes": source(f"return {LEASE}", INTS, role="sometimes"),
    "each_step": source(
        "return self.y <= after.x <= self.y + 3600", INTS, role="each_step", parameters="after"
    ),
    "a goal": source(f"return {LEASE}", INTS, role="eventually"),
}

VOTES = f"{INTS}; votes: set[Node] = set()"
WEIGHTS = f"{VOTES}; weight: dict[Node, int] = q.each(1)"
WEIGHTED = "q.majority(self.votes, self.weight)"
MAJORITIES = {
    "a guard": behind(WEIGHTED, WEIGHTS),
    "a deep guard": behind(f"{DEEP} and {WEIGHTED} and self.x == self.y + 999", WEIGHTS),
    "a deep branch": source(f"if {DEEP} and {WEIGHTED}:\n    {BREAK}", WEIGHTS),
    "a deep property": source(f"return not ({DEEP} and {WEIGHTED})", WEIGHTS, role="always"),
    "constant weights": behind(
        f"{DEEP} and {WEIGHTED}", f"{VOTES}; weight: q.Const[dict[Node, int]]"
    ),
    "positive weights": behind(
        f"{DEEP} and all(self.weight[n] >= 1 for n in Node) and {WEIGHTED}", WEIGHTS
    ),
    "a casting vote": behind(
        f"{DEEP} and q.majority(self.votes, {{n: 2 if n == self.chair else 1 for n in Node}})",
        f"{VOTES}; chair: Node | None = None",
    ),
    "computed voters": behind(
        f"{DEEP} and q.majority({{n for n in Node if self.acked[n] == self.x + 500}}, self.weight)",
        f"{WEIGHTS}; acked: dict[Node, int] = q.each(0)",
    ),
}
UNWEIGHTED = behind(f"{DEEP} and q.majority(self.votes) and len(self.votes) > 1", VOTES)

CASES = {
    **{
        f"{bug} in {place}": (bug, text)
        for bug in ("a strict chain", "a loose chain")
        for place, text in CHAINS.items()
        # A proof still holds if a slice has more steps, or a system has more initial states.
        if bug == "a strict chain" or place not in ("a slice", "a guard of init")
    },
    **{
        f"{bug} in {place}": (bug, text)
        for bug in ("ignored weights", "a winning tie", "a larger majority")
        for place, text in MAJORITIES.items()
    },
    "a winning tie without weights": ("a winning tie", UNWEIGHTED),
    "a larger majority without weights": ("a larger majority", UNWEIGHTED),
}


@pytest.mark.parametrize("case", CASES)
def test_a_near_miss_is_found(case, monkeypatch):
    bug, text = CASES[case]
    NEAR_MISSES[bug](monkeypatch)
    with pytest.raises(Disagreement):
        compare(for_any_size(module_of(text)["Tested"]))


@pytest.mark.parametrize(
    "text",
    [
        pytest.param(text, id=place)
        for place, text in (*CHAINS.items(), *MAJORITIES.items(), ("no weights", UNWEIGHTED))
    ],
)
def test_a_correct_translation_passes(text):
    for compiled in translations(module_of(text)["Tested"]):
        compare(compiled)


@pytest.mark.parametrize("ttl", [30, 3000, 30_000, 86_400_000])
@pytest.mark.parametrize(
    "guard",
    [
        "self.x - self.y >= self.ttl * 1.1",
        "self.x >= self.y + self.ttl / 0.3",
        "self.ttl * 1.1 <= self.x - self.y <= self.ttl * 1.2",
        f"{DEEP} and self.x >= self.y and self.x - self.y >= self.ttl * 1.5",
        "self.clock >= self.ttl * 1.1",
    ],
)
def test_a_margin_on_a_timer_is_compared(guard, ttl):
    state = f"{INTS}; clock: float = 0.0; ttl: q.Const[int] = {ttl}"
    compare(for_any_size(module_of(behind(guard, state))["Tested"]))


def test_a_power_gets_no_huge_multiple():
    text = behind("f'{3**self.x % 7}' == 'never' and self.y < 4_000_000_000")
    with pytest.raises(NotCompared):
        compare(for_any_size(module_of(text)["Tested"]))
