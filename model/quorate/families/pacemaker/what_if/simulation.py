"""Runs the placement spec in Python for `what-if`, without merging any units."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import lru_cache
from itertools import combinations, islice

from quorate.families.kit.scenario import ask
from quorate.families.kit.steps import Undecided
from quorate.families.pacemaker import spec
from quorate.families.pacemaker.config import Config
from quorate.families.pacemaker.cut import Cut, cut_for
from quorate.families.pacemaker.placement import scheduler_of
from quorate.families.pacemaker.units import Key
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import Interpreter, SpecState

Placed = Mapping[Key, frozenset[str]]

MOST_PLACEMENTS = 5000


@lru_cache(maxsize=256)
def _model(config: Config, goals: tuple[Key, ...]) -> tuple[Cut, SpecInstance, SpecState]:
    """Building the instance takes longer than placing its units."""
    cut = cut_for(scheduler_of(config), goals, merge=False)
    whole = spec.LimitedPlacement if cut.is_limited else spec.Placement
    instance = SpecInstance(whole, cut.sizes, cut.constants)
    return cut, instance, next(Interpreter(instance).initial_states())


def placements(
    config: Config, goals: Sequence[Key], lost: Collection[str], seen: Placed | None = None
) -> list[Placed]:
    """Every choice of nodes for the goals and all that they depend on, in a partition that may act
    and has fenced the `lost` nodes. With `seen`, only those under which exactly that runs, and only
    the first. The goals must be modelled (`Scheduler.why_unknown`). Unmanaged resources are placed
    as others are."""
    scheduler = scheduler_of(config)
    cut, instance, start = _model(config, (*goals,))
    units = {key: instance.member(spec.Unit, name) for key, name in cut.unit.items()}
    hosts = {node: instance.member(spec.Host, name) for name, node in cut.nodes.items()}
    order: list[Key] = []
    while len(order) < len(units):
        waiting = [key for key in units if key not in order]
        primaries = {k: {*scheduler.units[k].follows, *scheduler.units[k].avoids} for k in waiting}
        order += [key for key in waiting if primaries[key] <= {*order}] or waiting

    def choices(rules: spec.Placement, plan: dict[spec.Unit, set[spec.Host]]) -> Iterator[Placed]:
        if len(plan) == len(order):
            placed = {k: frozenset(cut.nodes[host.name] for host in plan[units[k]]) for k in order}
            # A unit that a goal avoids may be held back by one that is not placed here.
            active = running(config, {**seen, **placed}) if seen else {}
            if seen is None or all(seen[key] == active[key] for key in order):
                yield placed
            return
        key = order[len(plan)]
        free = sorted(rules.open_to(units[key], plan), key=lambda host: host.index)
        instances = scheduler.units[key].instances
        # A clone with enough instances takes every certain node, which rules out most subsets.
        is_everywhere = instances >= len(free) and not cut.is_limited
        taken = {host for host in free if is_everywhere and host in rules.certain[units[key]]}
        optional = [host for host in free if host not in taken]
        sizes = range(min(len(optional), instances), -1, -1)
        subsets = (taken.union(more) for size in sizes for more in combinations(optional, size))
        for chosen in [{hosts[node] for node in seen[key]}] if seen and seen[key] else subsets:
            if rules.fits(units[key], longer := {**plan, units[key]: chosen}):
                yield from choices(rules, longer)

    def search(rules: spec.Placement) -> list[Placed]:
        rules.lost = {hosts[node] for node in lost}
        return [*islice(choices(rules, {}), 1 if seen else MOST_PLACEMENTS + 1)]

    outcomes: list[Placed] = ask(instance, start, search)
    if len(outcomes) > MOST_PLACEMENTS:
        raise Undecided("there are too many possible placements to simulate")
    return outcomes


def running(config: Config, placed: Placed) -> Placed:
    """Return the placement without the units whose requirements have no node."""
    required = scheduler_of(config).required
    return {
        key: nodes if all(placed.get(other, True) for other in required([key])) else frozenset()
        for key, nodes in placed.items()
    }
