"""Windows failover clusters as a family. The configuration is what the readers return."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cached_property, partial
from importlib import resources
from pathlib import Path
from typing import Any

from quorate.checker.advice import Advice, Request
from quorate.checker.claim import Acceptance, Claim
from quorate.checker.family import (
    Avoidable,
    Chapter,
    ConfigFile,
    Edit,
    Example,
    Family,
    Loaded,
    Transient,
    Variant,
)
from quorate.checker.faults import Detail, Steps
from quorate.checker.interruptions import Interruption, Tolerance
from quorate.checker.layout import ClusterState, Layout
from quorate.checker.model import Mutant, Scenario, SymmetryClass
from quorate.checker.notes import Note, NoteKind
from quorate.checker.procedure import Procedure
from quorate.checker.results import TEXT, object_schema
from quorate.checker.takeovers import Objectives, Takeover
from quorate.errors import InputError, Place
from quorate.families.kit.interruptions import with_short_detection
from quorate.families.kit.required_properties import missing_properties
from quorate.families.kit.timers import unusual_timers
from quorate.families.windows import membership, stored
from quorate.families.windows.claims import claims_under, optional_claims
from quorate.families.windows.config import Cluster, CycleError, bundles
from quorate.families.windows.config.requirements import AFTER_FREEZE
from quorate.families.windows.interruptions import tolerance
from quorate.families.windows.membership.claims.catalogue import (
    asked_by_name,
    claims_about_membership,
)
from quorate.families.windows.membership.claims.names import is_of_membership, is_of_roles
from quorate.families.windows.membership.claims.steps import StepsScenario, survives_promised_steps
from quorate.families.windows.membership.explanation.violations import (
    CHAPTERS as MEMBERSHIP_CHAPTERS,
)
from quorate.families.windows.note_types import NOTES
from quorate.families.windows.other_versions import other_rules
from quorate.families.windows.places import claim_places
from quorate.families.windows.property_types import PROPERTIES
from quorate.families.windows.quotable import QUOTABLE
from quorate.families.windows.readers import (
    Imported,
    Touches,
    json_schema,
    native_text,
    read_cluster,
)
from quorate.families.windows.readers.hosted_witness import is_on_what_runs
from quorate.families.windows.readers.native import parse_native
from quorate.families.windows.readers.unmodelled import NO_CLUSTER
from quorate.families.windows.readers.writing import comparable_text
from quorate.families.windows.symmetry import symmetry_class
from quorate.families.windows.timers import timer_values
from quorate.families.windows.topics import not_checked, remedies, with_topics
from quorate.families.windows.unmodelled import (
    Lacking,
    applicable_claims,
    lacking,
    left_out,
    only_site,
)
from quorate.families.windows.unpromised import promising
from quorate.families.windows.versions import votes_in_short
from quorate.families.windows.waits import dns_notes
from quorate.files.source import MOST_BYTES
from quorate.naming import slug
from quorate.report.text.results import FEW
from quorate.text import enumerated, escaped, number_of
lazy from quorate.families.kit.availability import rates_in_words
lazy from quorate.families.kit.takeovers import further_takeovers
lazy from quorate.families.windows import groups
lazy from quorate.families.windows.advice.decisions import Option
lazy from quorate.families.windows.advice.file_edits import doubts_of, file_diff
lazy from quorate.families.windows.advice.group_decisions import about_groups
lazy from quorate.families.windows.advice.objectives import objective_edits, ride_out_edits
lazy from quorate.families.windows.advice.places import place_of_fix
lazy from quorate.families.windows.advice.search import advise
lazy from quorate.families.windows.availability.figures import Figures, schema
lazy from quorate.families.windows.encoding import decode, encode
lazy from quorate.families.windows.groups import GroupsScenario
lazy from quorate.families.windows.groups.claims.names import OF_GROUPS
lazy from quorate.families.windows.groups.explanation.violations import CHAPTERS as GROUP_CHAPTERS
lazy from quorate.families.windows.groups.picture.dependency_graph import dependency_graph
lazy from quorate.families.windows.membership.avoidable import avoidable_outage
lazy from quorate.families.windows.procedure import procedure
lazy from quorate.families.windows.readers.discovery import configs_in, described_together
lazy from quorate.families.windows.readers.exports.reading import export_script
lazy from quorate.families.windows.recovery import model as recovery
lazy from quorate.families.windows.review.builder import WindowsReview
lazy from quorate.families.windows.review.layout import layout_of, states_of
lazy from quorate.families.windows.safeguards import safeguards, start_order
lazy from quorate.families.windows.takeovers import Takeovers
lazy from quorate.families.windows.what_if.answer import what_if
lazy from quorate.report.html.review import ReviewBuilder
lazy from quorate.report.text.availability import Availability
lazy from quorate.report.text.what_if import WhatIf

_UNKNOWN_MODE = "unknown quorum mode"
_UNNOTICED = Transient(
    "Before an isolated node stops",
    "In every such cluster, an isolated node keeps running its roles for a few seconds, until it "
    "detects the isolation. Meanwhile, clients may reach the roles there as well as on the node "
    "that takes over",
)


class Windows(Family[Imported]):
    caveat = (
        "The model follows Microsoft's documentation and has not been validated against a real "
        "cluster."
    )
    name = "windows"
    note_types = NOTES
    property_types = PROPERTIES
    quotable = QUOTABLE

    # Workers pickle the family, and cached chapters could not be unpickled.
    @property
    def chapters(self) -> Sequence[Chapter]:  # type: ignore[override]
        return (*MEMBERSHIP_CHAPTERS, *GROUP_CHAPTERS)

    @cached_property
    def review_builder(self) -> type[ReviewBuilder]:
        return WindowsReview

    def recognises(self, path: Path, head: bytes) -> bool:
        """Pasted output can begin with anything; the readers say what a file is instead."""
        return True

    def together(self, paths: Sequence[Path]) -> Iterable[Sequence[Path]]:
        if all(path.suffix == ".toml" for path in paths):
            return ()
        return described_together(paths)

    def read(self, path: Path, supplement: Path | None) -> Loaded[Imported]:
        return self.read_together([path], supplement)

    def read_together(self, paths: Sequence[Path], supplement: Path | None) -> Loaded[Imported]:
        path, *of_groups = paths
        try:
            loaded = self.loaded(read_cluster(path, supplement, of_groups))
        except InputError as refused:
            for error in (refused, *refused.others):
                if isinstance(error, CycleError):
                    draw = partial(dependency_graph, error.group, circle=error.cycle)
                    error.diagram = f"acyclic--{slug(error.group.name)}", draw
            raise
        unusual = self.timer_notes(loaded.config, Place(loaded.source))
        notes = (*loaded.notes, *unusual, *self._unchecked(loaded.config))
        return replace(loaded, notes=(*notes, *dns_notes(loaded.config)))

    def timer_notes(self, config: Imported, place: Place) -> Iterable[Note]:
        notes = unusual_timers(timer_values(config), place)
        return with_short_detection(notes, self, config, place)

    def objectives(self, config: Imported) -> Objectives:
        return config.objectives

    def takeovers(self, loaded: Loaded[Imported], *, required_only: bool) -> Iterable[Takeover]:
        return Takeovers(loaded).all(required_only=required_only)

    def required_steps(self, config: Imported) -> Iterable[str]:
        return [steps[0] for _, steps in config.requirements.what_if if len(steps) == 1]

    def further_takeovers(self, loaded: Loaded[Imported], kind: str) -> Iterable[Takeover]:
        if kind == "lose-link":
            return Takeovers(loaded).all(required_only=False, kind=kind)
        return further_takeovers(loaded, self.layout(loaded.config), kind)

    def left_out(self, config: Imported, claim: Claim) -> Iterable[str]:
        return left_out(config, claim)

    def why_timers_are_unknown(self, config: Imported) -> str | None:
        return next((row.reason for row in config.unmodelled if row.affects_membership), None)

    def tolerance(self, config: Imported, interruption: Interruption) -> Tolerance:
        return tolerance(config, interruption)

    def ride_out_edits(self, config: Imported, seconds: float) -> Iterable[Edit[Imported]]:
        return ride_out_edits(config, seconds)

    def objective_edits(self, config: Imported) -> Iterable[tuple[Edit[Imported], str]]:
        return objective_edits(config)

    def _unchecked(self, config: Imported) -> Iterator[Note]:
        """Raise `InputError` if the cluster lacks a required property.

        Earlier releases accepted `AFTER_FREEZE` for every cluster, so that only gets a warning.
        """
        for name, reason in missing_properties(self, config):
            index = config.requirements.properties.index(name)
            place = config.origin.place(("survives", "properties", index))
            if name != AFTER_FREEZE:
                raise InputError(reason, place)
            text = (
                f"{name} is required but cannot be checked, because no role has both data and a "
                "second possible owner; declare the roles' data, or remove the requirement"
            )
            yield Note(NoteKind.WARNING, place, text, id="unchecked-requirement")

    def loaded(self, imported: Imported) -> Loaded[Imported]:
        source = imported.origin.source
        return Loaded(self, imported, source, imported.notes, imported.beside, imported.others)

    def find(self, folder: Path, files: Sequence[Path]) -> Iterable[ConfigFile]:
        return configs_in(folder, files)

    def claims(self, config: Imported) -> Iterable[Claim]:
        return with_topics(config.cluster, applicable_claims(config))

    def claims_on_request(self, config: Imported) -> Iterable[Claim]:
        cluster, required = config.cluster, config.requirements
        others = (*only_site(cluster, required), *optional_claims(cluster, required))
        return with_topics(cluster, (*asked_by_name(cluster), *others))

    def promising(self, config: Imported, name: str) -> Imported | None:
        return promising(config, name)

    def required_properties(self, config: Imported) -> Sequence[str]:
        return config.requirements.properties

    def acceptances(self, config: Imported) -> Sequence[Acceptance]:
        return config.acceptances

    def remedies(self, config: Imported, claims: Sequence[Claim]) -> Iterable[str]:
        return remedies(config, claims)

    def not_checked(self, config: Imported) -> Iterable[str]:
        return not_checked(config)

    def claims_under(self, scenario: Scenario) -> Iterable[Claim]:
        return claims_under(scenario)

    def has_claim(self, name: str) -> bool:
        return is_of_membership(name) or is_of_roles(name) or name in OF_GROUPS

    def why_unknown(self, config: Imported, claim: Claim) -> str | None:
        setting = lacking(config).of(claim)
        if setting is not None and is_on_what_runs(setting):
            # The crash of the witness's host is checked, and its failure shares this report line.
            return (
                f"with {setting.setting}, {setting.why}. Until then, nothing that relies on the "
                "witness can be proved"
            )
        return _why_steps_are_unknown(claim) if setting is None else setting.reason

    def avoidable(self, claim: Claim) -> Avoidable | None:
        return avoidable_outage(claim)

    def safeguards(self, config: Imported) -> Mapping[str, bool]:
        return safeguards(config.cluster)

    def start_order(self, config: Imported) -> dict[str, list[str]]:
        return start_order(config.cluster)

    def variants(self, config: Imported) -> Iterator[Variant]:
        cluster = config.cluster
        remark = f"Role properties were checked for {cluster.version.title} only."
        for rules in other_rules(cluster):
            other = Lacking(rules.cluster, config.requirements, config.unmodelled)
            asked = rules.cluster, config.requirements
            claims = (*claims_about_membership(*asked), *survives_promised_steps(*asked))
            yield Variant(
                rules.title,
                tuple(version.value for version in rules.versions),
                with_topics(
                    cluster, (c for c in claims if not (other.of(c) or _why_steps_are_unknown(c)))
                ),
                "about votes",
                remark if cluster.groups else "",
            )

    def describe(self, config: Imported) -> str:
        cluster = config.cluster
        if any(setting.setting == NO_CLUSTER for setting in config.unmodelled):
            return (
                f"{escaped(cluster.name)}: SQL Server's availability groups, without their cluster"
            )
        nodes = number_of(len(cluster.nodes), "node")
        quorums = [f"{total // 2 + 1} of {number_of(total, 'vote')}" for total in cluster.totals]
        quorum = (
            "quorum is "
            f"{' or '.join(quorums)}{' while all nodes are up' if cluster.votes_change else ''}"
        )
        mode = f"{cluster.rule.title}, {quorum}" if config.is_witness_known else _UNKNOWN_MODE
        return f"{escaped(cluster.name)}: {nodes}, {mode}; {_votes(config)}"

    def dump(self, config: Imported) -> str:
        return comparable_text(config)

    def file_diff(self, before: Imported, after: Imported) -> tuple[str, str]:
        return file_diff(before, after)

    def convert(self, loaded: Loaded[Imported]) -> str:
        unread = (note for note in loaded.notes if note.id == "unused-supplement")
        notes = tuple(dict.fromkeys((*loaded.config.notes, *unread)))
        text = native_text(replace(loaded.config, notes=notes))
        if len(text.encode("utf-8")) > MOST_BYTES:
            raise InputError(
                f"as a cluster file this would be longer than {MOST_BYTES >> 20} MiB, which is "
                "too large to load; check the export directly",
                loaded.source,
            )
        return text

    def encode(self, scenario: Any) -> Mapping[str, Any]:
        return encode(scenario)

    def decode(self, data: Mapping[str, Any]) -> Scenario:
        return decode(data)

    def migrated_line(self, data: Mapping[str, Any]) -> tuple[Mapping[str, Any], str] | None:
        migrated = stored.translated(data)
        return (migrated, stored.NOTICE) if migrated else None

    def mutant(self, scenario: Scenario, name: str) -> Mutant:
        if isinstance(scenario, recovery.RecoveryScenario):
            return recovery.Mutant[name]
        is_of_groups = isinstance(scenario, groups.GroupsScenario)
        return groups.Mutant[name] if is_of_groups else membership.Mutant[name]

    def symmetry_class(self, claim: Claim) -> SymmetryClass | None:
        return symmetry_class(claim)

    def places(self, config: Imported, claims: Sequence[Claim]) -> Sequence[Place | None]:
        return claim_places(config, claims)

    def place_of_fix(self, config: Imported, edit: Edit[Imported], claim: Claim) -> Place | None:
        return place_of_fix(config, edit, claim)

    def transient(self, claim: Claim) -> Transient | None:
        if not claim.about:
            return None
        scenario = claim.scenario
        if not isinstance(scenario, GroupsScenario) or scenario.assumptions.freezes:
            return None
        return _UNNOTICED if scenario.assumptions.detection.leaves_stale_nodes else None

    def remarks(
        self, config: Imported, claims: Sequence[Claim], *, complete: bool
    ) -> Iterator[str]:
        cluster = config.cluster
        yield from _checked_together(cluster)
        skipped = (claim.name for claim in asked_by_name(cluster))
        if complete and (names := [n for n in skipped if n not in config.requirements.properties]):
            yield (
                f"Not checked with {len(cluster.nodes)} nodes, because they are slow or "
                f"redundant: {enumerated(names)}. To check one, use --property NAME, and --timeout "
                "to allow more time."
            )
        late = [
            *dict.fromkeys(c.name for c in claims if self.transient(c) or c.name == AFTER_FREEZE)
        ]
        if any(claim.name not in late and not claim.static for claim in claims):
            yield (
                f"All properties{f' (except {enumerated(late)})' if late else ''} assume that "
                "nodes detect a lost connection immediately. --json lists each property's "
                "assumptions."
            )

    def facts(self, config: Imported) -> Mapping[str, str]:
        cluster = config.cluster
        assumed = " (assumed)" if cluster.version_source.value == "assumed" else ""
        witness = cluster.witness.kind.title.removesuffix(" witness") if cluster.witness else "none"
        return {
            "nodes": str(len(cluster.nodes)),
            "witness": witness if config.is_witness_known else "unknown",
            "version": f"{cluster.version.value}{assumed}",
        }

    def json_keys(self, config: Imported) -> Mapping[str, Any]:
        cluster = config.cluster
        return {
            "version": {"asked_as": cluster.version.value, "source": cluster.version_source.value},
            "votes": _votes(config),
            "unmodelled": [{**row.row(), "where": str(row.place)} for row in config.unmodelled],
        }

    def json_schemas(self) -> Mapping[str, Any]:
        setting = {"type": "object", "required": ["setting", "touches", "where"]}
        return {
            "version": object_schema({"asked_as": TEXT, "source": {"enum": ["named", "assumed"]}}),
            "votes": TEXT,
            "unmodelled": {"type": "array", "items": setting},
            "reliability": schema(),
            "data_loss": {
                "type": "array",
                "items": {"type": "object", "required": ["fault", "roles"]},
            },
            "advice": {"type": "array", "items": {"type": "object", "required": ["decisions"]}},
        }

    def config_schema(self) -> Mapping[str, Any]:
        return json_schema()

    def export_script(self) -> str:
        return export_script()

    def examples(self) -> Mapping[str, Example]:
        """The first line of each file is a comment with its summary."""
        examples = {}
        for file in (resources.files("quorate.families.windows") / "examples").iterdir():
            text = file.read_text(encoding="utf-8")
            summary = text.partition("\n")[0].removeprefix("# ")
            examples[file.name.removesuffix(".toml")] = Example(file.name, summary, text)
        return examples

    def advise(self, request: Request) -> Advice:
        return advise(request)

    def notes_on(self, config: Imported, place: Place) -> Iterable[Note]:
        notes = doubts_of(config)
        if config.origin.is_cluster_file and any(group.replicas for group in config.cluster.groups):
            # Only the text of a cluster file gets the warnings about its replicas.
            notes = [*parse_native(comparable_text(config), place.source).notes]
        return [*notes, *self.timer_notes(config, place)]

    def service_edits(self, config: Imported, service: str) -> Iterable[Edit[Imported]]:
        for option in about_groups(Option(config.cluster), [service], config.exposure.risks):
            yield Edit(replace(config, cluster=option.cluster), option.texts[0])

    def what_if(
        self, loaded: Loaded[Any], steps: Steps, *, now: bool = False, detail: Detail = Detail.FULL
    ) -> WhatIf:
        if not loaded.config.is_witness_known and any("witness" in s.text.lower() for s in steps):
            reason = "the witness was not read; quorate check shows why"
            return WhatIf(loaded, steps, reason=reason)
        return what_if(loaded, steps, detail, now=now)

    def procedure(self, config: Imported) -> Procedure:
        return procedure(config.cluster)

    def what_if_work(self, config: Imported) -> float:
        """Estimates the CPU seconds of one answer, for the budget of the map."""
        nodes, groups = len(config.cluster.nodes), len(config.cluster.groups)
        return nodes * (3 + (nodes + groups) / 20) / 1000

    def layout(self, config: Imported) -> Layout:
        return layout_of(config)

    def states(self, explanation: object) -> Sequence[ClusterState]:
        return states_of(explanation)

    def availability(self, loaded: Loaded[Any]) -> Availability:
        return self._availability(loaded, with_variations=True)

    def availability_without_variations(self, loaded: Loaded[Any]) -> Availability:
        return self._availability(loaded, with_variations=False)

    def _availability(self, loaded: Loaded[Any], *, with_variations: bool) -> Availability:
        figures, cluster = Figures(loaded.config, loaded, with_variations), loaded.config.cluster
        nodes = number_of(len(cluster.nodes), "node")
        mode = cluster.rule.title if loaded.config.is_witness_known else _UNKNOWN_MODE
        heading = f"{cluster.name}: {nodes}, {mode}; {votes_in_short(cluster)}"
        if figures.why_unknown is not None:
            return Availability(loaded, heading, reason=figures.why_unknown)
        text, estimate, exposure = figures.text(), figures.estimate, loaded.config.exposure
        tables = (text.shares, *text.fault_sets, text.variations)
        return Availability(
            loaded,
            heading,
            tables,
            (text.risks, *text.rests_on),
            figures.data(),
            outages=figures.outages(),
            details=[text.variations],
            conditions=figures.conditions(),
            uptimes=[
                estimate.uptime(s, way)
                for s in (estimate.cluster, *estimate.groups)
                for way in s.available
            ],
            rates=[
                *rates_in_words(estimate.assumed, exposure.availabilities, exposure.fault_rates)
            ],
        )


def _why_steps_are_unknown(claim: Claim) -> str | None:
    return claim.scenario.why_unknown() if isinstance(claim.scenario, StepsScenario) else None


def _votes(config: Imported) -> str:
    """How votes are counted, or which setting keeps the model from saying anything about them."""
    for setting in config.unmodelled:
        if setting.touches is Touches.VOTES and not setting.claims:
            return f"votes are not checked, because quorate does not model {setting.setting}"
    return votes_in_short(config.cluster)


def _checked_together(cluster: Cluster) -> Iterator[str]:
    """Which groups were examined together, and that the others were not."""
    if len(cluster.groups) < FEW:
        return
    shared = [bundle for bundle in bundles(cluster.groups) if len(bundle) > 1]
    for bundle in shared:
        names = ", ".join(escaped(group.name) for group in bundle)
        yield f"Checked together, because they have anti-affinity or share a disk: {names}."
    rest = "All other roles" if shared else "The roles"
    if sum(map(len, shared)) < len(cluster.groups):
        yield f"{rest} were checked separately: they have no anti-affinity and share no disk."
    if any(cluster.start_conditions(group.name) for group in cluster.groups):
        yield "Each role that starts after others was checked together with them."
