"""The scheduler recovers resources from each kind of outage, and obeys its constraints."""

from dataclasses import dataclass, replace
from pathlib import Path

from quorate.families.kit.mutants import proved
from quorate.families.kit.scenario import ScenarioModel
from quorate.families.pacemaker import spec
from quorate.families.pacemaker.family import Pacemaker
from quorate.families.pacemaker.spec import Host, Unit

HERE = Path(__file__).parent
FAMILY = Pacemaker()
# Without its ban, the mount would be merged with its volume, and no mutant could separate them.
STORAGE = FAMILY.read(HERE / "mount-on-volume.crm", None).config
ANNEX = FAMILY.read(HERE / "shop-in-annex.crm", HERE / "shop-in-annex.with.toml").config
FOLLOWER = FAMILY.read(HERE / "address-with-primary.crm", None).config

RECOVERY = (
    "comes-back-after-site",
    "comes-back-after-risk",
    "comes-back-after-link",
    "comes-back-after-partition",
    "moves-after-failure",
)


class IgnoresStickiness(spec.Failback):
    """The scheduler ignores stickiness."""

    def is_best(self, host: Host, among: set[Host]) -> bool:
        return host in among and all(self.score[host] >= self.score[other] for other in among)


class IgnoresFiniteScores(spec.Following):
    """The scheduler ignores a finite colocation score."""

    def worth(self, host: Host, primary: Host) -> int:
        return self.with_stickiness[host] if host == self.owner else self.score[host]


class IgnoresColocation(spec.Scheduling):
    """The scheduler ignores colocation."""

    def open_to(self, unit: Unit, plan: dict[Unit, set[Host]]) -> set[Host]:
        return self.allowed[unit] - self.lost


@dataclass(frozen=True)
class OrdersBothWays:
    """Changes the constraints instead of the spec, because a diagram names those in the cycle."""

    name = "ORDERS_BOTH_WAYS"
    sentence = "each order constraint also applies in reverse"

    def mutate(self, model: ScenarioModel) -> ScenarioModel:
        config = model.scenario.subject
        reversals = tuple(
            replace(order, id=f"{order.id}-reversed", first=order.then, then=order.first)
            for order in config.orders
        )
        cyclic = replace(config, orders=(*config.orders, *reversals))
        return replace(model.scenario, subject=cyclic).model()


CLAIMS = (
    *(proved(FAMILY.claims(ANNEX), name) for name in RECOVERY),
    proved(FAMILY.claims(ANNEX), "stays-after-failover", IgnoresStickiness),
    proved(FAMILY.claims(FOLLOWER), "follows-after-takeover", IgnoresFiniteScores),
    proved(FAMILY.claims(STORAGE), "runs-with-dependencies", IgnoresColocation),
    proved(FAMILY.claims(STORAGE), "acyclic").with_mutants(OrdersBothWays()),
)
