"""The sequences of faults under [survives], as steps that resources and guests have to survive."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from itertools import combinations
from typing import Any

from quorate.checker.faults import Step, Steps, steps_in
from quorate.families.kit import stored
from quorate.families.kit.cluster import Cluster, Risk
from quorate.families.kit.family import ClusterFamily
from quorate.families.kit.promises import Faults
from quorate.families.kit.service_outcomes import SimulatedScenario

_OF_NODES = {"crash": "crash", "reboot": "shutdown", "planned-stop": "stop", "isolation": "isolate"}
_QDEVICE_SIDES = (
    "quorate does not check each service after a sequence of faults with a network partition that "
    "can also cut a side off from the QDevice; require particular steps with what_if"
)


@dataclass(frozen=True)
class ServiceScenario(SimulatedScenario):
    """The sequences that the `faults` allow. A subclass declares the type of its `subject`."""

    faults: Faults

    @property
    def _cluster(self) -> Cluster:
        family = self.loaded.family
        assert isinstance(family, ClusterFamily)
        return family.cluster_of(self.subject)

    def choices(self, earlier: Steps) -> Iterator[Step]:
        cluster, turn = self._cluster, len(earlier)
        yield from steps_in(self.faults.steps[turn : turn + 1])
        for kind in self.faults.kinds[turn] if turn < len(self.faults.kinds) else ():
            if not (self.faults.different and earlier and earlier[-1] in _steps_of(cluster, kind)):
                yield from _steps_of(cluster, kind)

    @property
    def has_given_steps(self) -> bool:
        return bool(self.faults.steps)

    @property
    def doubt(self) -> str:
        return (
            _QDEVICE_SIDES if self._cluster.witness and ("partition",) in self.faults.kinds else ""
        )

    def to_json(self) -> Mapping[str, Any]:
        return stored.stored(self.family, self)


def _steps_of(cluster: Cluster, kind: str) -> Iterator[Step]:
    names = cluster.names
    if kind in _OF_NODES:
        yield from (Step.of(_OF_NODES[kind], [name]) for name in names)
    elif kind == "site":
        yield from (Step.of("lose-site", [site]) for site in cluster.promised_sites)
    elif kind == "witness":
        yield Step("lose-witness")
    elif kind == "path":
        yield from (Risk(f"{name} loses the QDevice", paths=(name,)).fault for name in names)
    else:
        sides = (side for size in range(1, len(names)) for side in combinations(names[1:], size))
        yield from (Step.of("partition", side) for side in sides)
