"""Estimates a cluster's availability, and finds its minimal cut sets.

No rule is repeated here: each set of faults is one question to the family's `what_if`.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from fractions import Fraction
from functools import cached_property, partial
from itertools import combinations
from math import comb, prod
from typing import Any

from quorate.checker.family import Loaded
from quorate.checker.faults import Detail
from quorate.checker.layout import Mappable
from quorate.families.kit.cluster import (
    Availability as GivenAvailability,
    Cluster,
    Failing,
    Rates,
    Risk,
)
from quorate.families.kit.partial_downtime import Fate, fate_of, is_up, partial_downtime
from quorate.families.kit.placement.wording import open_placement
from quorate.report.text.availability import (
    UPTIME_HEADER,
    Availability,
    Outage,
    Uptime,
    minutes,
    uptime_cells,
)
from quorate.report.text.table import Table
from quorate.report.text.what_if import Simulator, WhatIf
from quorate.text import abridged, enumerated, number_of, written

MOST_WORK = 3000
"""The limit on what-if queries multiplied by nodes and services, which bounds the run time."""
MOST_SETS = 5000
_MOST_ROWS, _NAMED = 12, 3
_AT_ONCE = "all at once"
_NOT_COUNTED = (
    "storage outside the nodes",
    "the client network",
    "network partitions within a site",
    "software faults",
    "the time that a failover, a restart or a repair takes",
)


@dataclass(frozen=True)
class _Part:
    """A component that can fail.

    `given` is the user's availability figure in per cent, and `takes` is what fails with the
    component.
    """

    of: Failing
    name: str
    words: str
    takes: Risk
    given: Decimal | None

    @cached_property
    def share(self) -> Fraction:
        return Fraction(self.of.assumed if self.given is None else self.given) / 100


type _Faults = tuple[_Part, ...]


@dataclass(frozen=True)
class _Case:
    """One combination of `faults`, which is present for this `share` of the time.

    `fates` has the outcome for the cluster, followed by the outcome for each service.
    """

    faults: _Faults
    share: Fraction
    fates: tuple[Fate, ...]


@dataclass(frozen=True)
class _Strength:
    """The availability of the cluster, or of `services` with identical outcomes.

    `sets` are the minimal fault sets that may cause an outage.
    """

    services: Sequence[str]
    uptime: Uptime
    sets: Sequence[tuple[_Faults, Fate]]


def availability(loaded: Loaded[Any], cluster: Cluster) -> Availability:
    heading = f"{cluster.name}: {number_of(cluster.machine_count, 'node')}"
    heading += f" and a {cluster.witness_name}" if cluster.witness else ""
    family = loaded.family
    if not isinstance(family, Simulator):
        return Availability(loaded, heading, reason=f"what-if is not supported for {family.name}")
    if why := _why_placement_is_needed(cluster):
        remedy = "add the output of kubectl get pods,nodes -o yaml, or place the pods with --with"
        if cluster.scheduling and cluster.scheduling.scheduler == "Swarm":
            remedy = "constrain each service to a node"
        return Availability(loaded, heading, reason=f"{why}; {remedy}")
    healthy = family.what_if(loaded, ())
    if healthy.reason:
        return Availability(loaded, heading, reason=healthy.reason)
    figures = _Figures(family, loaded, cluster, healthy)
    if reason := figures.why_unknown():
        return Availability(loaded, heading, reason=reason)
    tables, remarks = [*figures.tables()], [*figures.remarks()]
    outages = [
        Outage(len(faults), f"losing {_in_words(faults)}", _named(strength.services))
        for strength in figures.strengths
        for faults, fate in strength.sets
        if fate != "unknown"
    ]
    outages += figures.partial.outages()
    if figures.left_out:
        outages.append(Outage(0, "the configuration alone", _named(figures.left_out)))
    answer = Availability(loaded, heading, tables, remarks, figures.data(), outages=outages)
    # A service that may be down without a fault has no figure, so the others would mislead.
    uptimes = [] if figures.left_out else [strength.uptime for strength in figures.strengths]
    return replace(
        answer,
        conditions=healthy.conditions,
        gaps=[*figures.gaps()],
        uptimes=uptimes,
        rates=[*rates_in_words(figures.assumed, cluster.availabilities, cluster.fault_rates)],
    )


def rates_in_words(
    assumed: Sequence[Failing], given: Sequence[GivenAvailability], partial_faults: Rates
) -> Iterator[str]:
    nouns = {of: of.value for of in Failing} | {
        Failing.RISK: "failure domain",
        Failing.PATH: "path to the witness",
        Failing.LINK: "site link",
    }
    yield from (f"{nouns[of]} {of.assumed} %" for of in assumed)
    for one in given:
        part = f"{nouns[one.of]} {written(one.name)}" if one.name else nouns[one.of]
        yield f"{part} {one.percent} % from the files"
    if partial_faults:
        yield "partial faults at the rates in the files"


def _why_placement_is_needed(cluster: Cluster) -> str:
    clause = open_placement(cluster)
    if cluster.in_any_zone and (cluster.sites or cluster.risks):
        clause = clause or "the files do not show each pod's zone"
    return clause and f"the estimate depends on the placement, and {clause}"


def _parts(cluster: Cluster) -> Iterator[_Part]:
    given = {(one.of, one.name): one.percent for one in cluster.availabilities}

    def part(of: Failing, name: str, words: str, takes: Risk) -> _Part:
        return _Part(of, name, words, takes, given.get((of, name), given.get((of, None))))

    for name, host in {host.machine or host.name: host for host in cluster.nodes}.items():
        nodes = tuple(sorted(cluster.on_machine_of(host.name)))
        # A machine has the lowest figure that is given for any of its nodes.
        if figures := [given[Failing.NODE, n] for n in nodes if (Failing.NODE, n) in given]:
            given[Failing.NODE, name] = min(figures)
        yield part(Failing.NODE, name, written(name), Risk("", nodes=nodes))
    if witness := cluster.witness:
        words = f"the {cluster.witness_name}"
        yield part(Failing.WITNESS, cluster.witness_name, words, Risk("", witness=True))
        for name in cluster.names if witness.reached_by is None else witness.reached_by:
            path = f"the path from {written(name)} to {words}"
            yield part(Failing.PATH, name, path, Risk("", paths=(name,)))
    for name in (link.name for link in cluster.all_links):
        yield part(Failing.LINK, name, f"the link {written(name)}", Risk("", links=(name,)))
    for name in (site.name for site in cluster.sites):
        yield part(Failing.SITE, name, f"the site {written(name)}", Risk("", sites=(name,)))
    yield from (part(Failing.RISK, risk.name, written(risk.name), risk) for risk in cluster.risks)


def _together(cluster: Cluster, faults: _Faults) -> Risk:
    """Combine faults into one normalised `Risk`, so that equivalent sets share a query."""
    risks, witness = [fault.takes for fault in faults], cluster.witness
    sites = {site for risk in risks for site in risk.sites}
    down = cluster.nodes_in(*sites).union(*(risk.nodes for risk in risks))
    is_lost = any(risk.witness for risk in risks)
    is_lost |= bool(witness and not witness.on_node and witness.site in sites)
    paths = set() if is_lost else {node for risk in risks for node in risk.paths} - down
    links = {link for risk in risks for link in risk.links}
    # A site takes more with it than its nodes, such as their fence devices.
    lost = sorted(filter(cluster.nodes_in, sites))
    return Risk("", (*sorted(down),), (*lost,), (*sorted(links),), (*sorted(paths),), is_lost)


def _fates(answer: WhatIf, services: Sequence[str]) -> tuple[Fate, ...]:
    """Return the outcomes for the cluster and each service. Split brain counts as an outage."""
    if answer.reason:
        unknown: Fate = "unknown"
        return (unknown,) * (1 + len(services))
    runs = [{s.name: s.runs for s in outcome.services} for outcome in answer.outcomes]
    own = fate_of({*map(is_up, answer.outcomes)})
    return own, *(fate_of({one[name] for one in runs}) for name in services)


def _in_words(faults: _Faults) -> str:
    return enumerated([fault.words for fault in faults])


def _named(services: Sequence[str]) -> str:
    return enumerated(abridged([*map(written, services)], _NAMED)) if services else "the cluster"


class _Figures:
    """Tries no fault, each single one, each pair and so on, as far as the limits allow."""

    def __init__(
        self, family: Simulator, loaded: Loaded[Any], cluster: Cluster, healthy: WhatIf
    ) -> None:
        self.cluster, self.healthy, self.parts = cluster, healthy, [*_parts(cluster)]
        every = [service.name for service in healthy.outcomes[0].services]
        fates = dict(zip(every, _fates(healthy, every)[1:], strict=True))
        if healthy.outcomes[0].states:
            # Such a cluster is its only service.
            every = []
        self.services = [name for name in every if fates[name] == "runs"]
        self.left_out = [name for name in every if fates[name] != "runs"]
        self.cases: list[_Case] = []
        self.reasons: list[str] = []
        known = {_together(cluster, ()): _fates(healthy, self.services)}
        most = MOST_WORK // (len(cluster.nodes) + len(every))
        for size in range(len(self.parts) + 1):
            if size > 1 and len(self.cases) + comb(len(self.parts), size) > MOST_SETS:
                break
            risks = {some: _together(cluster, some) for some in combinations(self.parts, size)}
            if size > 1 and len({*known, *risks.values()}) > most:
                break
            for faults, risk in risks.items():
                if risk not in known:
                    step = replace(risk, name=f"the loss of {_in_words(faults)}").fault
                    answer = family.what_if(loaded, (step,), detail=Detail.OUTCOMES)
                    known[risk] = _fates(answer, self.services)
                    self.reasons += filter(None, [answer.reason])
                share = prod(1 - p.share if p in faults else p.share for p in self.parts)
                self.cases.append(_Case(faults, Fraction(share), known[risk]))
        self.partial = partial_downtime(
            cluster.fault_rates,
            [*dict.fromkeys(host.machine or host.name for host in cluster.nodes)],
            family.layout(loaded.config).programs if isinstance(family, Mappable) else {},
            self.services,
            healthy=self.cases[0].share,
            what_if=partial(family.what_if, loaded, detail=Detail.OUTCOMES),
        )

    def why_unknown(self) -> str | None:
        """Return the reason if no single crash has a known outcome, which makes figures useless."""
        crashes = self.cases[1 : 1 + self.cluster.machine_count]
        return self.reasons[0] if all(case.fates[0] == "unknown" for case in crashes) else None

    @property
    def most_tried(self) -> int | None:
        """The size of the largest sets that were tried; None if all were."""
        size = len(self.cases[-1].faults)
        return None if size == len(self.parts) else size

    @cached_property
    def strengths(self) -> Sequence[_Strength]:
        alike: dict[tuple[Fate, ...], list[str]] = {}
        for index, name in enumerate(self.services, 1):
            alike.setdefault(tuple(case.fates[index] for case in self.cases), []).append(name)
        own = self._strength([], [case.fates[0] for case in self.cases])
        return [own, *(self._strength(names, fates) for fates, names in alike.items())]

    def _strength(self, services: Sequence[str], fates: Sequence[Fate]) -> _Strength:
        least, most = Fraction(0), Fraction(1)
        sets: list[tuple[_Faults, Fate]] = []
        for case, fate in zip(self.cases, fates, strict=True):
            if fate == "runs":
                least += case.share
                continue
            if fate != "unknown":
                most -= case.share
            # A set that is not sure to stop it does not hide a larger one that is.
            hiding = (
                faults for faults, other in sets if other in {"stops", fate} or fate == "unknown"
            )
            is_own = not services or case.fates[0] not in {"stops", fate}
            if is_own and not any({*faults} <= {*case.faults} for faults in hiding):
                sets.append((case.faults, fate))
        return _Strength(services, self.partial.applied(Uptime(least, most), services), sets)

    def tables(self) -> Iterator[Table]:
        own, *others = self.strengths
        cells = uptime_cells([strength.uptime for strength in self.strengths])
        yield Table(
            "Estimated availability (excluding failover time and software faults)",
            ("Service", *UPTIME_HEADER[: len(cells[0])]),
            tuple((_named(s.services), *row) for s, row in zip(self.strengths, cells, strict=True)),
            f"NOT COUNTED, so the real availability is lower: {enumerated(_NOT_COUNTED)}.",
        )
        rows = [(_in_words(faults), fate, str(len(faults))) for faults, fate in own.sets]
        header = ("Simultaneous failures", "Cluster", "Faults")
        if known := [row for row in rows if row[1] != "unknown"]:
            yield Table("What can stop the cluster", header, *self._shown(known))
        if unknown := [row for row in rows if row[1] == "unknown"]:
            yield Table("Failures whose effect is unknown", header, *self._shown(unknown))
        stranded = [
            (_in_words(faults), _named(strength.services), fate, str(len(faults)))
            for strength in others
            for faults, fate in strength.sets
        ]
        if stranded:
            yield Table(
                "What can stop a service, while the cluster may keep running",
                ("Simultaneous failures", "Services", "Effect", "Faults"),
                *self._shown(sorted(stranded, key=lambda row: int(row[-1]))),
            )
        yield from self.partial.tables()

    @staticmethod
    def _shown(rows: Sequence[tuple[str, ...]]) -> tuple[tuple[tuple[str, ...], ...], str]:
        more = len(rows) - _MOST_ROWS
        below = (
            f"--json lists {more} more combinations, none with fewer faults." if more > 0 else ""
        )
        return tuple(rows[:_MOST_ROWS]), below

    def gaps(self) -> Iterator[str]:
        if (size := self.most_tried) is not None:
            rest = 1 - sum(case.share for case in self.cases)
            harmless = "" if self.strengths[0].sets else " None of them stops the cluster."
            yield (
                f"Only combinations of up to {number_of(size, 'fault')} were tried.{harmless} "
                f"Larger combinations count as unknown time: {minutes(Fraction(1 - rest))} "
                "minutes a year."
            )
        if self.reasons:
            yield (
                "The time with an unknown outcome counts as neither uptime nor downtime. The first "
                f"case is {self.reasons[0]}."
            )
        if self.left_out:
            yield f"Omitted as possibly down even without a fault: {_named(self.left_out)}."
        if self.cluster.in_any_zone:
            yield "Each pod has a node of its own. The loss of a zone is not counted."

    def remarks(self) -> Iterator[str]:
        cluster = self.cluster
        yield (
            "Each combination of faults is applied simultaneously to a healthy cluster, and "
            "evaluated with what-if. The cluster counts as up if exactly one partition is "
            "running, or if a Pacemaker cluster splits but no resource can run twice. A possible "
            "outage counts as downtime."
        )
        yield from self.gaps()
        yield from self.partial.remarks()
        if not (cluster.in_any_zone or cluster.risks):
            which = "no failure domains" if cluster.sites else "neither sites nor failure domains"
            yield (
                f"The files declare {which}; declare racks, switches and power feeds in a "
                "settings file (--with)."
            )
        kinds = {
            Failing.WITNESS: f"the {cluster.witness_name}",
            Failing.RISK: "each failure domain",
            Failing.PATH: f"each path to the {cluster.witness_name}",
        }
        texts = [f"{kinds.get(of, f'each {of.value}')} {of.assumed} %" for of in self.assumed]
        if texts:
            yield (
                f"ASSUMED availability: {enumerated(texts)}. These are round numbers, not "
                "measurements; give your own in a settings file (--with)."
            )
        if self.healthy.assumptions:
            yield f"Assumed by what-if: {'; '.join(self.healthy.assumptions)}."

    @property
    def assumed(self) -> list[Failing]:
        return [*dict.fromkeys(part.of for part in self.parts if part.given is None)]

    def data(self) -> dict[str, Any]:
        """Return the figures as JSON, in the same schema as for Windows."""
        return {
            "strengths": [*map(self._strength_data, self.strengths)],
            "risks": [*self._risks_data()],
            "one_more_or_less": [],
            "assumed": [of.value for of in self.assumed],
            "exact": not any(strength.uptime.unknown for strength in self.strengths),
            "storage_pool": None,
            "not_counted": [*_NOT_COUNTED],
            **self.partial.data(),
        }

    def _strength_data(self, strength: _Strength) -> dict[str, Any]:
        sets = {
            "lost": _AT_ONCE,
            "most_shared": self.most_tried,
            "every": self.most_tried is None,
            "hangs_on_a_choice": any(fate == "may stop" for _, fate in strength.sets),
            "in_any_order": False,
            "sets": [
                [
                    {"of": part.of.value, "any": 1, "among": [part.name], "left": 1}
                    for part in faults
                ]
                for faults, _ in strength.sets
            ],
            "certain": [fate == "stops" for _, fate in strength.sets],
            "unknown": [fate == "unknown" for _, fate in strength.sets],
            "quorum_lost": [None] * len(strength.sets),
        }
        shares = [strength.uptime.to_json(_AT_ONCE)]
        return {"groups": [*strength.services], "shares": shares, "fault_sets": [sets]}

    def _risks_data(self) -> Iterator[dict[str, Any]]:
        for case in self.cases:
            if [part.of for part in case.faults] == [Failing.RISK] and {*case.fates} != {"runs"}:
                own, *others = case.fates
                lost = (n for n, fate in zip(self.services, others, strict=True) if fate != "runs")
                yield {
                    "risk": case.faults[0].name,
                    "stops_cluster": own != "runs",
                    "hangs_on_a_choice": own in {"may stop", "unknown"},
                    "groups": [*lost] if own == "runs" else [],
                }
