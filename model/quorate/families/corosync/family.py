"""corosync clusters as a family, and the base of the families whose clusters run on corosync.

Such a family reads its `Cluster` with `reading.Texts`, and has `claims.quorum_claims` among its
claims. These are stored as claims of the family corosync. Its spec derives from `spec.Membership`
(every fault and repair), `spec.Survival` (counted faults) or `spec.Votequorum` (no actions), and
`model.QuorumProblem` adds the classes and constants of the cluster's options.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from importlib import resources
from itertools import chain, product
from pathlib import Path
from typing import Any, ClassVar

from quorate.checker.claim import Claim
from quorate.checker.family import Chapter, Edit, Loaded, OnRequest
from quorate.checker.faults import Detail, Step, Steps, step_kind
from quorate.checker.interruptions import Interruption, Tolerance
from quorate.checker.layout import Layout, PlacedNode
from quorate.checker.model import Scenario, Subject
from quorate.checker.notes import Note
from quorate.checker.procedure import CatchUp, Procedure
from quorate.checker.property_types import fault_kind
from quorate.checker.takeovers import Takeover
from quorate.errors import Place
from quorate.families.corosync import claims as quorum
from quorate.families.corosync.config import Cluster
from quorate.families.corosync.fix_places import changed_places
from quorate.families.corosync.interruptions import tolerance
from quorate.families.corosync.note_types import NOTES
from quorate.families.corosync.partial import claims as partial
from quorate.families.corosync.partial.config import Failover
from quorate.families.corosync.property_types import PROPERTIES
from quorate.families.corosync.quotable import QUOTABLE
from quorate.families.corosync.readers import conf_file
from quorate.families.corosync.readers.files import files_in, read_cluster
from quorate.families.corosync.recognition import CorosyncFiles
from quorate.families.corosync.service_claims import ServiceScenario
from quorate.families.corosync.settings import export_program
from quorate.families.corosync.timers import TIMERS, timer_values
from quorate.families.corosync.waits import MembershipChange, keeps_quorum_without, takeover_wait
from quorate.families.kit import stored
from quorate.families.kit.family import ClusterFamily
from quorate.families.kit.fix_places import best_place
from quorate.families.kit.promises import Faults, Promise, promised
from quorate.families.kit.service_outcomes import service_claim
from quorate.families.kit.takeovers import NO_DATA, answered, takeovers
from quorate.families.kit.timers import Timer
from quorate.report.text.notes import NOT_VALIDATED
from quorate.report.text.what_if import WhatIf
from quorate.text import LISTED, abridged, enumerated, written
lazy from quorate.checker.trace_lines import Replayed
lazy from quorate.families.corosync.advice import quorum_edits, ride_out_edits, shorter_timers
lazy from quorate.families.corosync.reproduction.partial import play
lazy from quorate.families.corosync.reproduction.playback import prepared
lazy from quorate.families.corosync.what_if.answer import what_if
lazy from quorate.families.kit.supplement import Table
lazy from quorate.report.text.reproduction import Reproduction

_RECOVERY = "comes-back-after-crash"
_MOST_SIMULATED = 8
_TOO_LARGE = "a check simulates the faults of this large cluster only if an objective needs them"
_PICTURES = (
    "no quorum",
    "two_node",
    "last_man_standing",
    "auto_tie_breaker",
    "lms",
    "operator",
    "partial fault",
)


class QuorumFamily[C: Subject](ClusterFamily[C]):
    caveat = NOT_VALIDATED
    service_scenario: ClassVar[type[ServiceScenario]]
    service_noun = "service"
    watchdog_setup = ""
    """The instruction that `advise` gives for switching to a hardware watchdog."""

    def cluster_of(self, config: C) -> Cluster:
        assert isinstance(config, Cluster)
        return config

    def timer_notes(self, config: C, place: Place) -> Iterable[Note]:
        for rule in TIMERS:
            yield from rule.notes(self.cluster_of(config), place)
        yield from super().timer_notes(config, place)

    def timer_values(self, config: C) -> Iterable[Timer]:
        return timer_values(self.cluster_of(config))

    def takeovers(self, loaded: Loaded[C], *, required_only: bool) -> Iterable[Takeover]:
        config, cluster = loaded.config, self.cluster_of(loaded.config)

        def shortcut(takeover: Takeover) -> Takeover | None:
            if not (node := nodes.get(takeover.fault)):
                return None
            known = None
            if keeps_quorum_without(cluster, node):
                known = self.certain_takeover(config, replace(takeover, losses=NO_DATA), node)
            if (
                known
                or cluster.objectives.are_about_faults
                or not required_only
                or len(cluster.nodes) <= _MOST_SIMULATED
            ):
                return known
            return answered(takeover, WhatIf(loaded, (), reason=_TOO_LARGE))

        nodes = {
            Step.of(kind, [node]): node for kind in ("crash", "isolate") for node in cluster.names
        }
        layout = super().layout(config)
        yield from takeovers(
            loaded, cluster, layout, required_only=required_only, shortcut=shortcut
        )
        if not required_only:
            yield from self.storage_losses(config)

    def certain_takeover(self, config: C, takeover: Takeover, node: str) -> Takeover | None:
        """Answer for the loss of a node that quorum can spare, if everything certainly recovers."""
        return None

    def storage_losses(self, config: C) -> Iterable[Takeover]:
        return ()

    def services(self, config: C) -> Sequence[str]:
        """Name the resources or guests that should be running."""
        return ()

    def service_claims(self, config: C, known: Iterable[Claim]) -> Iterator[Claim]:
        """Yield the claims that each service survives each required sequence, unless `known`."""
        services, titles = self.services(config), {claim.title for claim in known}
        skipped = self._exempt(config)
        for promise, service in product(self._sequences(config), services):
            name = promise.recovery_name
            if service not in skipped and f"{name} of {service}" not in titles:
                scenario = self.service_scenario(config, service, promise.faults)
                yield service_claim(scenario, name, promise.what, self.service_noun)

    def _exempt(self, config: C) -> list[str]:
        """Return the services that one crash can stop, and for which the user accepts that."""
        entries = (entry for entry in self.acceptances(config) if entry.claim == _RECOVERY)
        groups = {entry.group.casefold() for entry in entries if not entry.fault}
        if not (groups and self._sequences(config)):
            return []
        stopped = self.service_scenario(config, "", Faults((("crash",),))).simulated.stops
        return [name for name in stopped if groups & {"", name.casefold()}]

    def _sequences(self, config: C) -> list[Promise]:
        return [promise for promise in promised(self.cluster_of(config)) if promise.recovery_name]

    def decode(self, data: Mapping[str, Any]) -> Scenario:
        if "service" in data[self.name]:
            return stored.read(self.name, self.service_scenario, data)
        return super().decode(data)

    def claims_on_request(self, config: C) -> Iterable[Claim]:
        own = quorum.claims_on_request(self.cluster_of(config))
        return (*own, *self.partial_claims(config, on_request=True))

    def failover(self, config: C) -> Failover | None:
        """Describe how services leave a frozen node, if the family runs any."""
        return None

    def why_partial_is_unknown(self, config: C, name: str) -> str | None:
        has_services = not isinstance(config, Cluster)
        return partial.why_undecidable(self.cluster_of(config), name, has_services=has_services)

    def partial_claims(self, config: C, *, on_request: bool = False) -> Iterator[Claim]:
        """Yield the claims about partial faults that are required or that a setting would satisfy.

        With `on_request`, yield the other claims that can be decided instead.
        """
        cluster, failover = self.cluster_of(config), self.failover(config)
        helped = {name for name, _, _ in partial.remedies(cluster, failover, "")}
        unwanted = {step_kind(fault) for fault, times in cluster.promises.partial if not times}
        helped = {name for name in helped if fault_kind(name, PROPERTIES) not in unwanted}
        for name in cluster.partial_properties:
            is_required = cluster.promises.requires(name)
            is_wanted = on_request != (is_required or name in helped)
            if is_wanted and (is_required or not self.why_partial_is_unknown(config, name)):
                claim = partial.partial_claim(cluster, name, failover)
                # No file shows the kind of a watchdog, so every such cluster would get the warning.
                is_usual = name == partial.AFTER_FREEZE and not cluster.hardware_watchdogs
                yield replace(claim, is_generic=is_usual and not (is_required or on_request))

    def safeguards(self, config: C) -> dict[str, bool]:
        cluster = self.cluster_of(config)
        links = cluster.link_count
        safeguards = {"a second corosync link": links > 1} if links else {}
        if cluster.is_two_node:
            # no-split-brain fails either way, so no property shows the loss.
            name = "wait_for_all, which keeps a node that starts alone from being quorate"
            safeguards[name] = cluster.waits_for_all
        return safeguards

    def not_checked(self, config: C) -> Iterable[str]:
        yield from super().not_checked(config)
        if exempt := self._exempt(config):
            names = enumerated(abridged([*map(written, exempt)], LISTED))
            yield f"{names} after the required sequences of faults, because {_RECOVERY} is accepted"
        accepted = {entry.claim for entry in self.cluster_of(config).accepted}
        for claim in self.partial_claims(config):
            if claim.is_generic and claim.name not in accepted:
                yield OnRequest.of("a frozen node with a software watchdog", claim.name)

    def _partial_remedies(self, config: C) -> Iterator[tuple[str, Edit[C], str]]:
        cluster, failover = self.cluster_of(config), self.failover(config)
        for name, edit, why in partial.remedies(cluster, failover, self.watchdog_setup):
            yield (
                name,
                Edit(self.with_cluster(config, edit.config), edit.decision, edit.commands),
                why,
            )

    def partial_edits(self, config: C) -> Iterator[Edit[C]]:
        """Yield the settings for the required properties about partial faults."""
        promises = self.cluster_of(config).promises
        if promises.partial or promises.properties:
            yield from (
                e for name, e, _ in self._partial_remedies(config) if promises.requires(name)
            )

    def precautions(self, config: C) -> Iterable[tuple[Edit[C], str]]:
        return [(edit, why) for _, edit, why in self._partial_remedies(config)]

    def promising(self, config: C, name: str) -> C | None:
        cluster = self.cluster_of(config)
        if name not in cluster.partial_properties:
            name = name.partition(" of ")[0].replace("comes-back-after-", "survives-")
            return super().promising(config, name)
        promises = replace(cluster.promises, properties=(*cluster.promises.properties, name))
        return self.with_cluster(config, replace(cluster, promises=promises))

    def remedies(self, config: C, claims: Sequence[Claim]) -> Iterable[str]:
        return quorum.remedies(self.cluster_of(config), claims)

    def layout(self, config: C) -> Layout:
        nodes = [PlacedNode(n.name, n.site, n.votes) for n in self.cluster_of(config).nodes]
        return replace(super().layout(config), nodes=nodes, service_noun=self.service_noun)


class Corosync(CorosyncFiles, QuorumFamily[Cluster]):
    name = "corosync"
    note_types = NOTES
    property_types = PROPERTIES
    quotable = QUOTABLE
    scenario_type = quorum.QuorumScenario
    chapters = (
        Chapter(
            "corosync",
            "Each node counts votes for itself, and some options let two partitions be quorate "
            "at once.",
            tuple(f"corosync: {kind}" for kind in _PICTURES),
        ),
    )

    def read(self, path: Path, supplement: Path | None) -> Loaded[Cluster]:
        return self.read_together(files_in(path) if path.is_dir() else [path], supplement)

    def read_files(
        self, paths: Sequence[Path], supplement: Path | None
    ) -> tuple[Cluster, list[Note]]:
        return read_cluster(paths, Table.read(supplement) if supplement else None)

    def claims(self, config: Cluster) -> Iterable[Claim]:
        return (*quorum.quorum_claims(config), *self.partial_claims(config))

    def claims_under(self, scenario: Scenario) -> Iterable[Claim]:
        if isinstance(scenario, partial.PartialScenario):
            return [scenario.claim()]
        return super().claims_under(scenario)

    def decode(self, data: Mapping[str, Any]) -> Scenario:
        if "fault" in data[self.name]:
            return partial.PartialScenario.from_json(data)
        return super().decode(data)

    def why_unknown(self, config: Cluster, claim: Claim) -> str | None:
        if claim.name in config.partial_properties:
            return self.why_partial_is_unknown(config, claim.name)
        return quorum.why_unknown(config, claim)

    def remedies(self, config: Cluster, claims: Sequence[Claim]) -> Iterable[str]:
        if config.is_two_node and any(claim.name == "no-split-brain" for claim in claims):
            yield (
                "To check the fencing, add the CIB: run the script from quorate export-script "
                "pacemaker, and check its folder."
            )
        yield from super().remedies(config, claims)

    def places(self, config: Cluster, claims: Sequence[Claim]) -> Sequence[Place | None]:
        return [quorum.place_of(config, claim) for claim in claims]

    def place_of_fix(self, config: Cluster, edit: Edit[Cluster], claim: Claim) -> Place | None:
        return best_place(changed_places(config, edit.config), quorum.place_of(config, claim))

    def describe(self, config: Cluster) -> str:
        return config.description

    def dump(self, config: Cluster) -> str:
        return conf_file.dump(config)

    def edits(self, config: Cluster) -> Iterable[Edit[Cluster]]:
        return chain(self.partial_edits(config), super().edits(config), quorum_edits(config))

    def certain_takeover(self, config: Cluster, takeover: Takeover, node: str) -> Takeover:
        return replace(
            takeover,
            wait=takeover_wait(config, MembershipChange(takeover.fault.kind, frozenset({node}))),
        )

    def tolerance(self, config: Cluster, interruption: Interruption) -> Tolerance:
        return tolerance(config)

    def ride_out_edits(self, config: Cluster, seconds: float) -> Iterable[Edit[Cluster]]:
        return ride_out_edits(config, seconds)

    def procedure(self, config: Cluster) -> Procedure:
        return Procedure([CatchUp("the node is a member again", "corosync-quorumtool -s")])

    def objective_edits(self, config: Cluster) -> Iterable[tuple[Edit[Cluster], str]]:
        return shorter_timers(config)

    def what_if(
        self, loaded: Loaded[Any], steps: Steps, *, now: bool = False, detail: Detail = Detail.FULL
    ) -> WhatIf:
        return what_if(loaded, loaded.config, steps, detail, now=now)

    def reproduce(self, run: Replayed, progress: Callable[[str], None]) -> Reproduction:
        if isinstance(run.scenario, partial.PartialScenario):
            return play(run, run.scenario, progress)
        return prepared(run)(progress)

    def export_script(self) -> str:
        script = (resources.files(__package__) / "export.sh").read_text(encoding="utf-8")
        return script.replace("COROSYNC_PROGRAM", export_program())
