"""Compares `what-if` with real Patroni and real Sentinel, on random clusters and faults.

    python -m tests.oracles.databases patroni|sentinel AMOUNT [FIRST_SEED]

After each step, the hosts that acknowledge writes must be those of an outcome. Where Patroni is
synchronous, the last primary must also have every write that was acknowledged.
"""

import random
import sys
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from types import SimpleNamespace

from quorate.checker.family import Loaded
from quorate.checker.faults import steps_in
from quorate.checker.installed import family_named
from quorate.families.etcd.config import EtcdMember
from quorate.families.kit.cluster import Host
from quorate.families.kit.names import StepError
from quorate.families.kit.namespaces import why_unavailable
from quorate.families.kit.steps import read_steps
from quorate.families.patroni.config import Dynamic, Member, PatroniCluster
from quorate.families.sentinel.config import Monitor, SentinelCluster, Server
from quorate.spec.interpreter import SpecRun
from tests.oracles import retries

FIRST = "a"


def placement(draw):
    """The hosts, those with data, and those that vote."""
    names = "abcde"[: draw.choice([3, 3, 4, 4, 5])]
    data = names[: draw.randint(2, min(4, len(names)))]
    voting = sorted(draw.sample(names, min(len(names), draw.choice([1, 2, 3, 3, 3, 3, 3, 5, 5]))))
    return tuple(map(Host, sorted({*data, *voting}))), data, voting


def patroni(draw):
    hosts, data, voting = placement(draw)
    members = tuple(
        Member(name, nofailover=name != FIRST and draw.random() < 0.15, nosync=draw.random() < 0.15)
        for name in data
    )
    dynamic = Dynamic(
        draw.choice(["off", "on", "on", "quorum"]),
        synchronous_mode_strict=draw.random() < 0.4,
        synchronous_node_count=draw.choice([1, 1, 2]),
        failsafe_mode=draw.random() < 0.4,
    )
    etcd = tuple(EtcdMember(name, name) for name in voting)
    return PatroniCluster("random", hosts, etcd, members, dynamic, primary=FIRST)


def sentinel(draw):
    hosts, data, voting = placement(draw)
    least, lag = draw.choice([0, 0, 1]), draw.choice([2, 30])
    servers = tuple(Server(n, draw.choice([0, 50, 100, 100, 100]), least, lag, "log") for n in data)
    quorum, gone = draw.choice([1, 2, 2, 2, 3]), ("gone",) * draw.choice([0, 0, 0, 0, 1, 2])
    monitors = tuple(Monitor(name, quorum, gone=gone) for name in voting)
    return SentinelCluster("random", hosts, servers, monitors, FIRST)


def steps_for(config, draw):
    """Two; the first one often hits the primary."""
    steps = []
    while len(steps) < 2:
        one, other = draw.sample(config.names, 2)
        one = FIRST if other != FIRST and draw.random() < 0.5 else one
        faults = [f"crash {one}", f"crash {one}", f"crash {one},{other}", f"isolate {one}"]
        step = draw.choice([*faults, f"split {one},{other}", f"start {one}", "heal"])
        try:
            read_steps([*steps, step], config)
        except StepError:
            continue
        steps.append(step)
    return steps


@dataclass
class Case:
    """`allowed` has the possible writers at the start, and after each step."""

    family: object
    config: object
    steps: list
    allowed: list


def case_of(name, seed):
    """Most random clusters just stop, so three seeds of four draw until a failover is possible."""
    draw = random.Random(seed)
    while True:
        case = drawn_case(name, draw)
        if seed % 4 == 0 or any(writers - {FIRST} for step in case.allowed for writers in step):
            return case


def drawn_case(name, draw):
    family, config = family_named(name), {"patroni": patroni, "sentinel": sentinel}[name](draw)
    steps, allowed = steps_for(config, draw), []
    for count in range(len(steps) + 1):
        answer = family.what_if(Loaded(family, config, "random"), steps_in(steps[:count]))
        allowed.append({frozenset().union(*outcome.running) for outcome in answer.outcomes})
    return Case(family, config, steps, allowed)


def play(case):
    """What was seen, and the first difference if there is one."""
    seen, start = Counter(scenarios=1), SpecRun({"first": SimpleNamespace(name=FIRST)})
    with case.family.servers.running(case.config, start) as real:
        steps = [None, *read_steps(case.steps, case.config)]
        for step, allowed in zip(steps, case.allowed, strict=True):
            if step:
                real.change(step.after)
            writers = real.await_writers(allowed.__contains__, settled=step is not None)
            if writers not in allowed:
                expected = [*map(sorted, allowed)]
                return seen, f"after {step and step.text}: {sorted(writers)}, not in {expected}"
            if step:
                one = "same writer" if FIRST in writers else "other writer"
                seen[{0: "no writer", 1: one}.get(len(writers), "two writers")] += 1
                seen["certain"] += len(allowed) == 1
        if writers and getattr(case.config, "is_synchronous", False):
            seen["all writes kept"] += 1
            if lost := real.lost(min(writers), real.acknowledged(*real.hosts_with_data)):
                return seen, f"{lost} writes are lost"
    return seen, None


def compare_all(name, seeds, workers=4):
    """Totals, and the differences by seed. A scenario is repeated only if it did not start."""

    def settle(seed):
        seen, difference = retries.retried(f"{name}, seed {seed}", lambda _: play(cases[seed]))
        print(seed, cases[seed].steps, difference or "agrees", flush=True)
        return seen, difference

    cases, totals, differences = {seed: case_of(name, seed) for seed in seeds}, Counter(), {}
    with ThreadPoolExecutor(workers) as pool:
        for seed, (seen, difference) in zip(cases, pool.map(settle, cases), strict=True):
            totals.update(seen)
            if difference:
                differences[seed] = f"{difference}\n{cases[seed].family.dump(cases[seed].config)}"
    return totals, differences


if __name__ == "__main__":
    if reason := why_unavailable(family_named(sys.argv[1]).servers.programs):
        sys.exit(reason)
    amount, first = [*map(int, sys.argv[2:]), 0][:2]
    summary, failures = compare_all(sys.argv[1], range(first, first + amount))
    print(dict(summary), *(f"seed {seed}: {text}" for seed, text in failures.items()), sep="\n")
    print(retries.summary())
    sys.exit(bool(failures))
