"""The base class of the database families, and the wording of their shared properties."""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field, replace
from importlib import resources
from typing import Any, ClassVar, Self

from quorate.checker.claim import Claim, Expectation, Topic
from quorate.checker.data_loss import DataAnswer, DataLoss
from quorate.checker.family import Chapter, Edit, Loaded
from quorate.checker.faults import Steps
from quorate.checker.layout import Placed
from quorate.checker.property_types import fault_kind
from quorate.checker.takeovers import Takeover
from quorate.checker.trace_lines import Replayed
from quorate.checker.waits import Wait
from quorate.errors import Place
from quorate.families.kit.cluster import Cluster, Host, Nodes, Site
from quorate.families.kit.databases.explanation import violations
from quorate.families.kit.databases.partial_claims import (
    partial_claims,
    property_names,
    risk_in_words,
)
from quorate.families.kit.databases.places import changed_places, member_places, place_of
from quorate.families.kit.databases.servers import Servers
from quorate.families.kit.databases.takeovers import with_placements
from quorate.families.kit.fix_places import best_place
from quorate.families.kit.incident import Incident
from quorate.families.kit.narration import Diagnosis
from quorate.families.kit.partial.faults import WritesAndFaults
from quorate.families.kit.partial.names import base_and_fault
from quorate.families.kit.partial.problem import counted_kind, partial_kinds
from quorate.families.kit.placement import drains, volatile
from quorate.families.kit.placement.spec import Drains
from quorate.families.kit.placement.wording import hosts_in_words
from quorate.families.kit.promises import Faults
from quorate.families.kit.runs import Look, Style
from quorate.families.kit.scenario import SpecProblem
from quorate.families.kit.simulation import WaitAndLoss
from quorate.families.kit.spec_family import ClusterScenario, Shown, SpecFamily
from quorate.families.kit.steps import read_steps
from quorate.families.kit.stored import optional
from quorate.report.text.notes import NOT_VALIDATED
from quorate.report.text.reproduction import Reproduction
from quorate.report.text.what_if import Violation
from quorate.spec.instance import summary
from quorate.text import number_of, written
lazy from quorate.families.kit.databases.reproduction import play
lazy from quorate.families.kit.placement import advice


def _never_writes(_claim: Claim) -> str:
    return "the cluster cannot acknowledge any write"


EVERY_COPY = DataAnswer(DataLoss.ALL, "every node that stores the data is down")
NO_FORMULA = Wait(unknown="quorate has no formula for a partial partition or a stalled disk")
SUPERVISOR = Wait(unknown="the files do not show how soon the process is restarted")
_REFUTED_BY_PLACEMENT = ({("crash",)}, {("isolation",)})
"""The kinds of fault whose repetition the placement of the hosts can refute by itself."""
_WORDS: Mapping[str, Mapping[str, Any]] = {
    "no_split_brain": {"why": "two leaders would make conflicting decisions"},
    "no_dual_activity": {
        "sentence": "two servers never accept writes at once",
        "topic": Topic(
            "Does only one server accept writes at a time?",
            "Only one server",
            "accepts writes at a time",
        ),
        "why": "one server's writes are later discarded",
        "violation": "two servers accept writes",
    },
    "no_lost_write": {
        "topic": Topic(
            "Is every acknowledged write preserved?", "Every acknowledged write", "is preserved"
        ),
        "why": "a client was told that its write is safe",
        "violation": "an acknowledged write is lost",
        "cover": "has_write_and_fault",
        "why_never": _never_writes,
    },
    "comes_back_after_crash": {
        "why": "otherwise writes fail until an operator intervenes",
        "violation": "no other server takes over",
        "cover": "has_lost_first",
        "faults": Faults((("crash",),)),
        "once_settled": True,
    },
}


@dataclass(frozen=True)
class Database(Cluster):
    survival_question: ClassVar[str] = "Do writes resume after {}?"
    survival_answer: ClassVar[str] = "Writes resume after"
    node_fault: ClassVar[str] = "a node crashes or is isolated"
    node_keys: ClassVar[tuple[str, ...]] = ("name", "site", "machine", "persistent")

    placement: tuple[Placed, ...] = field(default=(), compare=False, repr=False, kw_only=True)
    lasting_data: Mapping[str, bool] = field(
        default_factory=dict, compare=False, repr=False, kw_only=True
    )
    """For each program with data, whether every copy outlasts its container or pod."""
    _: KW_ONLY
    is_outline: bool = optional(False)
    """Whether the settings are only a best case. The first of `unmodelled` says why."""
    failure_condition: str = optional("")
    """The condition on which the placement refutes survival although settings are unknown."""

    @property
    def programs(self) -> Mapping[str, Nodes]:
        """The nodes that run each program, which is named as in `Host.volatile`."""
        return {}

    def outline_in_words(self) -> str:
        counts = (number_of(len(n), f"{p} instance") for p, n in self.programs.items() if n)
        return f"{self.name}: {' and '.join(counts)} on {hosts_in_words(self)}; settings unknown"

    @property
    def partial_properties(self) -> tuple[str, ...]:
        if not self.fault_support.kinds:
            return ()
        # In a cluster of only etcd, every member of the majority accepts writes.
        one_writer = "no-split-brain" if {*self.programs} == {"etcd"} else "no-dual-activity"
        return tuple(property_names(self, (one_writer, "no-lost-write")))

    def with_new_host(self, site: str | None) -> tuple[Self, str]:
        """Return the cluster with one more host, and the host's name. The site may be new."""
        name = _unused("new-host", self.names)
        sites = self.sites
        if site and site not in [known.name for known in sites]:
            sites += (Site(site),)
        host, scheduling = Host(name, site=site), self.scheduling
        if scheduling and self.pods:
            lost = tuple(sorted({program for node in self.nodes for program in node.volatile}))
            host = replace(host, machine=None if self.unplaced else name, volatile=lost)
            scheduling = scheduling.scaled_up(self.pods, name)
        return replace(self, nodes=(*self.nodes, host), sites=sites, scheduling=scheduling), name

    def new_hosts(self) -> list[tuple[Self, str, str]]:
        """List the ways to add a host to an existing or new site, as (cluster, name, words)."""
        names = [site.name for site in self.sites]
        new = (
            "a new pod with the same scheduling rules and a node to run on"
            if self.unplaced
            else "a new host"
        )
        places: dict[str | None, str] = {None: new}
        if names:
            places = {name: f"{new} in {written(name)}" for name in names}
            places[_unused("new-site", names)] = f"{new} in a new site"
        return [(*self.with_new_host(site), words) for site, words in places.items()]


def _is_counted(config: Database, claim: Claim) -> bool:
    """Whether the placement may refute the claim despite the unknown settings."""
    is_uncertain = config.is_outline or bool(config.failure_condition)
    scenario = claim.scenario
    if not (is_uncertain and isinstance(scenario, ClusterScenario)):
        return False
    is_survival = isinstance(claim.shown, Shown) and claim.shown.method == "survives"
    return is_survival and {*scenario.faults.kinds} in _REFUTED_BY_PLACEMENT


def _unused(name: str, names: Sequence[str]) -> str:
    numbered = (f"{name}-{number}" for number in range(2, len(names) + 3))
    return next(new for new in (name, *numbered) if new not in names)


class DatabaseFamily[D: Database](SpecFamily[D]):
    """A family whose service is to accept writes.

    Its spec has the fault `write`, and `lacking()` for the nodes on which a loss shows.
    """

    caveat = NOT_VALIDATED
    servers: ClassVar[type[Servers[Any]]]
    """The class that runs the real programs for `reproduce`."""
    stores_data: ClassVar[str] = ""
    """The program that holds the data, unless the spec itself models an empty restart."""
    diagnosed: ClassVar[tuple[str, ...]] = ("survives", "comes_back_after_crash", "no_lost_write")
    """The spec's properties that `diagnosis` explains. Others get their claim's `violation`."""

    service = "accepting writes"
    survival = "writes resume after {faults}"
    style = Style(
        {Look.ACTIVE: "accepts writes", Look.WAITING: "cannot write", Look.IDLE: "standby"}
    )

    def usual(self, config: D, method: str, *, is_promised: bool = True, **parts: Any) -> Claim:
        """Build a claim with the wording that the databases share.

        Unless `is_promised` is set, a refutation only produces a warning.
        """
        expectation = Expectation.HOLDS if is_promised else Expectation.OPEN
        words = _WORDS.get(parts.get("name", method).replace("-", "_"), {})
        if method == "no_lost_write" and self._volatile_copies(config):
            sentence = summary(getattr(self.spec, method))
            parts |= {"sentence": sentence, "shown_along": ("write", "delete_pods")}
        return self.claim(config, method, **{**words, "expectation": expectation, **parts})

    def claim(self, config: D, method: str, **parts: Any) -> Claim:
        """Build a claim with the conditions of its partial faults, whether counted or in steps."""
        faults = parts.get("faults") or Faults()
        conditions = self.partial_conditions(config, method, faults)
        parts["conditions"] = [*parts.get("conditions", ()), *conditions]
        claim = super().claim(config, method, **parts)
        if not counted_kind(faults):
            # A partial fault replaces no pod.
            claim = volatile.qualified(claim, config, self.property_types)
        if _is_counted(config, claim) and not config.is_outline:
            return replace(claim, doubt=super().why_unknown(config, claim) or claim.doubt)
        return claim

    def partial_conditions(self, config: D, method: str, faults: Faults) -> Iterator[str]:
        """Yield the conditions that partial faults put on a proof of the spec's `method`."""
        if "kill" in partial_kinds(config, faults):
            yield from volatile.restart_conditions(config)

    def claims(self, config: D) -> Iterator[Claim]:
        for claim in super().claims(config):
            # Whether an outline settles is unknown, which must not hide a fix of its placement.
            yield replace(claim, provided=None) if config.is_outline else claim
        yield from drains.drain_claims(self, config)
        yield from self._default_partial_claims(config)

    def claims_on_request(self, config: D) -> Iterator[Claim]:
        yield from super().claims_on_request(config)
        reported = {claim.name for claim in self._default_partial_claims(config)}
        claims = self._partial_claims(config, config.partial_properties)
        yield from (claim for claim in claims if claim.name not in reported)

    def partial_parts(self, config: D, name: str) -> Mapping[str, Any] | None:
        """Return keywords for the `claim` of one of `Cluster.partial_properties`.

        None means that the family does not model the property.
        """
        return {}

    def partial_remedies(self, config: D) -> Iterable[tuple[str, Edit[D]]]:
        """Return the `Cluster.partial_properties` that a setting would help, each with its edit.

        These properties are reported by default, and `advise` verifies and proposes the edits.
        """
        return ()

    def _partial_claims(self, config: D, names: Collection[str]) -> Iterator[Claim]:
        for name in config.partial_properties:
            if name in names:
                parts = self.partial_parts(config, name)
                if parts is not None or config.promises.requires(name):
                    yield from partial_claims(self, config, name, parts or {})

    def _default_partial_claims(self, config: D) -> Iterator[Claim]:
        required = {name for name in config.partial_properties if config.promises.requires(name)}
        yield from self._partial_claims(config, required)
        counts = dict(config.promises.partial)
        helped = {name for name, _ in self.partial_remedies(config)} - required
        wanted = {name for name in helped if counts.get(base_and_fault(name)[1]) != 0}
        for claim in self._partial_claims(config, wanted):
            if claim.name in wanted and not self.why_unknown(config, claim):
                yield claim

    def _partial_problem(
        self, config: D, faults: Faults, present: Mapping[str, Any]
    ) -> SpecProblem:
        problem = super()._partial_problem(config, faults, present)
        if not counted_kind(faults):
            return problem
        return SpecProblem((WritesAndFaults, *problem.specs), problem.sizes, problem.constants)

    def _watcher(self) -> Callable[[Any], Sequence[Violation]] | None:
        return violations if hasattr(self.spec, "has_write") else None

    def takeovers(self, loaded: Loaded[D], *, required_only: bool) -> Iterable[Takeover]:
        takeovers = super().takeovers(loaded, required_only=required_only)
        if not loaded.config.unplaced:
            return takeovers
        return with_placements(self, loaded, takeovers, required_only=required_only)

    def _estimate(self, loaded: Loaded[D], incident: Incident) -> WaitAndLoss:
        """Add the doubts about `no-lost-write` if the fault hits a node that accepted writes."""
        wait, answer = super()._estimate(loaded, incident)
        hit = incident.served - (incident.serving - incident.step.nodes)
        doubt = next(self._data_doubts(loaded, hit), "") if hit else ""
        if doubt and answer and answer.loss is DataLoss.NONE:
            answer = DataAnswer(DataLoss.UNKNOWN, doubt)
        return wait, answer

    def _data_doubts(self, loaded: Loaded[D], hit: Nodes) -> Iterator[str]:
        yield from self._unmodelled_losses(loaded.config)
        if hit & loaded.config.volatile(self.stores_data):
            yield "a member without a persistent volume may rejoin without its data"
        for doubt in loaded.doubts:
            if doubt.prevents_proof and doubt.affects_property("no-lost-write"):
                yield doubt.note.text

    def safeguards(self, config: D) -> Mapping[str, bool]:
        lasting = config.lasting_data.items()
        return {f"all data of {program} on persistent volumes": is_on for program, is_on in lasting}

    def _volatile_copies(self, config: D) -> Nodes:
        """Return the nodes that store the data if none of them has a persistent volume."""
        copies = config.programs.get(self.stores_data, frozenset())
        return copies if copies <= config.volatile(self.stores_data) else frozenset()

    def _problem(self, config: D, faults: Faults, present: Mapping[str, Any]) -> SpecProblem:
        problem = super()._problem(config, faults, present)
        if not (faults.are_any and (copies := self._volatile_copies(config))):
            return problem
        constants = {**problem.constants, "copies": set(copies)}
        return SpecProblem((volatile.LosesEveryCopy, *problem.specs), problem.sizes, constants)

    def _assumed_by_trace(self, config: D, assuming: str) -> str:
        """Keep the conditions about the files. The others only rule out further counterexamples."""
        clauses = (condition.what for condition in config.conditions)
        return ", and that ".join(clause for clause in clauses if clause in assuming)

    def _explained(self, config: D, rules: Any, method: str) -> Diagnosis | None:
        if method == "drain_can_finish":
            return drains.blocked_drain(config, rules)
        if (
            method == "no_lost_write"
            and isinstance(rules, volatile.LosesEveryCopy)
            and rules.is_erased
        ):
            return volatile.erased(rules)
        found = self.diagnosis(config, rules, method) if method in self.diagnosed else None
        if found and config.failure_condition and method == "survives":
            return replace(
                found, consequence=f"{found.consequence}, assuming that {config.failure_condition}"
            )
        if found and isinstance(rules, Drains):
            return drains.with_budgets(config, found, rules)
        return found

    def why_unknown(self, config: D, claim: Claim) -> str | None:
        steps = claim.scenario.faults.steps if isinstance(claim.scenario, ClusterScenario) else ()
        if _is_counted(config, claim):
            config = replace(config, unmodelled=config.unmodelled[1:] if config.is_outline else ())
        reason = super().why_unknown(config, claim)
        if (
            claim.name in config.partial_properties
            and self.partial_parts(config, claim.name) is None
        ):
            return reason or "quorate does not model this property for this configuration"
        taken = read_steps(steps, config)
        if any(step.drained for step in taken):
            return 'a required scenario cannot drain a database host; write "switchover NODE"'
        return reason or volatile.why_unknown(config, taken)

    def _why_unsimulated(self, config: D, steps: Steps) -> str | None:
        reason = volatile.why_unknown(config, read_steps(steps, config))
        return reason or super()._why_unsimulated(config, steps)

    def edits(self, config: D) -> Iterable[Edit[D]]:
        yield from super().edits(config)
        yield from advice.placement_edits(config, config.programs.values())
        remedies = self.partial_remedies(config)
        yield from (edit for name, edit in remedies if config.promises.requires(name))

    def precautions(self, config: D) -> Iterator[tuple[Edit[D], str]]:
        for edit in advice.budget_edits(config, config.programs.values()):
            yield edit, "node drains can evict several pods at once"
        for name, edit in self.partial_remedies(config):
            yield edit, risk_in_words(name)

    def places(self, config: D, claims: Sequence[Claim]) -> Sequence[Place | None]:
        return [
            place_of(config, config.programs, claim.name, self.property_types) for claim in claims
        ]

    def place_of_fix(self, config: D, edit: Edit[D], claim: Claim) -> Place | None:
        old, new = config.programs, edit.config.programs
        if old == new:
            changed = changed_places(config, edit.config, config.placement)
        else:
            is_of_sites = fault_kind(claim.name, self.property_types) == "lose-site"
            changed = member_places(config, config.placement, old, new, is_of_sites=is_of_sites)
        return best_place(
            changed, place_of(config, config.programs, claim.name, self.property_types)
        )

    def placement(self, config: D) -> Sequence[Placed]:
        return config.placement

    def reproduce(self, run: Replayed, progress: Callable[[str], None]) -> Reproduction:
        return play(run, self.servers, progress)


def chapter(family: str, title: str, opening: str, *more: str) -> Chapter:
    """Return a gallery chapter with a diagram for each shared property and for `more`."""
    return Chapter(title, opening, tuple(Shown(family, m) for m in ("survives", *_WORDS, *more)))


def script(package: str, name: str, **parts: str) -> str:
    """A file of the package, with each of the `parts` in place of @NAME@."""
    text = (resources.files(package) / name).read_text(encoding="utf-8")
    for key, part in parts.items():
        text = text.replace(f"@{key.upper()}@", part)
    return text
