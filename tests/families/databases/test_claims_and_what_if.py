"""The real programs are compared with `what-if`. This carries that over to the claims."""

import random
from dataclasses import replace
from itertools import combinations

import pytest

from quorate import Limits
from quorate.checker.deciding.solve import solve
from quorate.checker.family import Loaded
from quorate.checker.faults import steps_in
from quorate.checker.installed import family_named
from quorate.checker.selection import Selection
from tests.oracles import databases
from tests.sweeping import one_in


@pytest.mark.slow
@pytest.mark.usefixtures("asked_once")
@pytest.mark.parametrize("seed", one_in(10, range(1, 11)))
@pytest.mark.parametrize(("name", "role"), [("patroni", "primary"), ("sentinel", "master")])
def test_a_claim_is_refuted_just_if_some_start_and_step_can_stop_the_writes(name, role, seed):
    family, config = family_named(name), getattr(databases, name)(random.Random(seed))
    starts = [replace(config, **{role: host}) for host in config.constants()["possible_firsts"]]
    sides = [
        s for size in range(1, len(config.names)) for s in combinations(config.names[1:], size)
    ]
    steps = {
        "survives-crash(1)": [f"crash {host}" for host in config.names],
        "survives-partition(1)": [f"split {','.join(side)}" for side in sides],
    }
    results = solve(Selection(family, config, (*steps, "settles")), Limits())
    verdicts = {result.title: result.verdict for result in results}
    for claim, own in steps.items():
        answers = (
            family.what_if(Loaded(family, c, ""), steps_in([s])) for c in starts for s in own
        )
        survives = all(outcome.running for answer in answers for outcome in answer.outcomes)
        assert verdicts[claim] == ("proved" if survives else "refuted")
