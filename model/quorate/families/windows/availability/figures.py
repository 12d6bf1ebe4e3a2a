"""Estimates the availability of a cluster, for the terminal and for the page of a review."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import cached_property, partial
from typing import Any, get_args

from quorate.checker.family import Loaded
from quorate.checker.faults import Detail
from quorate.families.kit.partial_downtime import Fate, partial_downtime
from quorate.families.windows.availability.estimates import (
    Estimate,
    Shares,
    Strength,
    Variation,
    Varied,
    estimate,
    healthy_share,
    varied,
    ways_that_differ,
)
from quorate.families.windows.availability.fault_sets import FaultSets
from quorate.families.windows.availability.lost_claims import Lost, lost_claims
from quorate.families.windows.availability.site_pools import is_lower_bound
from quorate.families.windows.availability.text import (
    fault_tables,
    not_counted,
    one_thing,
    outages,
    rests_on,
    risks_in_words,
    shares,
)
from quorate.families.windows.config import Cluster, Failing
from quorate.families.windows.config.steps import CLUSTER_SERVICE
from quorate.families.windows.counting.situations import LostQuorum
from quorate.families.windows.counting.thresholds import Losses
from quorate.families.windows.readers import Imported, Touches
from quorate.report.html.pages import Picture
from quorate.report.text.availability import Outage, share_as_json
from quorate.report.text.results import some
from quorate.report.text.table import Table
from quorate.report.text.what_if import Simulator


def data(
    estimate: Estimate,
    changed: Sequence[tuple[Variation, Shares]],
    lost: Sequence[Lost],
    cluster: Cluster,
    not_counted: Sequence[str],
) -> dict[str, Any]:
    """The figures. Shares are strings, so that no digit is lost."""
    ways = ways_that_differ(estimate, changed)
    return {
        "strengths": [_strength(estimate, one) for one in (estimate.cluster, *estimate.groups)],
        "risks": [
            {
                "risk": name,
                "stops_cluster": groups is None,
                "hangs_on_a_choice": name in estimate.by_choice,
                "groups": list(groups or ()),
            }
            for name, groups in estimate.risks.items()
        ],
        "one_more_or_less": [
            {
                "change": variation.of.value,
                "at": variation.at,
                "shares": _shares({w: shares[w] for w in ways}),
                "loses": list(claims.refuted),
                "may_lose": list(claims.undecided),
            }
            for (variation, shares), claims in zip(changed, lost, strict=True)
        ],
        "assumed": [of.value for of in estimate.assumed],
        "exact": estimate.is_exact and not estimate.partial.faults and not is_lower_bound(cluster),
        "storage_pool": cluster.pool,
        "not_counted": list(not_counted),
        **estimate.partial.data(),
    }


def _strength(estimate: Estimate, strength: Strength) -> dict[str, Any]:
    return {
        "groups": list(strength.groups),
        "shares": [estimate.uptime(strength, w).to_json(w.value) for w in strength.available],
        "fault_sets": [_sets(way, fault_sets) for way, fault_sets in strength.faults.items()],
    }


def _shares(shares: Shares) -> list[dict[str, Any]]:
    return [share_as_json(way.value, share) for way, share in shares.items()]


def _sets(way: Losses, fault_sets: FaultSets) -> dict[str, Any]:
    return {
        "lost": way.value,
        "most_shared": fault_sets.shared,
        "every": fault_sets.every,
        "hangs_on_a_choice": fault_sets.hangs_on_a_choice,
        "in_any_order": fault_sets.in_any_order,
        "sets": [
            [
                {"of": p.of.value, "any": p.count, "among": list(p.names), "left": p.left}
                for p in fault_set.parts
            ]
            for fault_set in fault_sets.sets
        ],
        "certain": [fault_set.certain for fault_set in fault_sets.sets],
        "quorum_lost": [
            fault_set.lost.value if fault_set.lost is not None else None
            for fault_set in fault_sets.sets
        ],
    }


_TEXT = {"type": "string"}
_TEXTS = {"type": "array", "items": _TEXT}
_MINUTES = {"type": "number", "minimum": 0}
_NUMBER = {"type": "integer", "minimum": 0}


def _object(**properties: Any) -> dict[str, Any]:
    return {
        "type": "object",
        "properties": properties,
        "required": list(properties),
        "additionalProperties": False,
    }


def _array(of: dict[str, Any], description: str = "") -> dict[str, Any]:
    described = {"description": description} if description else {}
    return {"type": "array", "items": of, **described}


def schema() -> dict[str, Any]:
    """The JSON Schema (2020-12) of what `data` returns."""
    lost = {"enum": [way.value for way in Losses]}
    kinds = {"enum": [of.value for of in Failing]}
    share = _object(
        lost=lost,
        share={"type": "string", "pattern": r"^[01]\.\d+$"},
        minutes_a_year_without={**_MINUTES, "description": "Downtime plus unknown time."},
    )
    part = _object(of=kinds, any=_NUMBER, among=_TEXTS, left=_NUMBER)
    by_choice = {
        "type": "boolean",
        "description": "It may do no harm, by which node Windows lets give up its vote.",
    }
    sets = _object(
        lost=lost,
        most_shared={
            "type": ["integer", "null"],
            "description": "Of risks, sites, links and the witness so many were looked at together "
            "at most; null for all.",
        },
        every={"type": "boolean", "description": "Otherwise there are more sets with nodes."},
        hangs_on_a_choice=by_choice,
        in_any_order={
            "type": "boolean",
            "description": "Otherwise links are taken to fail together and before single nodes; in "
            "another order fewer faults may do.",
        },
        sets=_array(_array(part), "Sets of faults of which none can be left out, by size."),
        certain=_array(
            {"type": "boolean"},
            "Of each set whether it stops the cluster whatever Windows chooses; of groups it does.",
        ),
        quorum_lost=_array(
            {"enum": [None, *(lost_quorum.value for lost_quorum in LostQuorum)]},
            "Of each set, where there is a storage pool, which of the two quorums it takes.",
        ),
    )
    strength = _object(
        groups={**_TEXTS, "description": "Empty for the cluster itself."},
        shares=_array(share),
        fault_sets=_array(sets, "Of groups only those that leave the cluster running."),
    )
    risk = _object(
        risk=_TEXT,
        stops_cluster={"type": "boolean"},
        hangs_on_a_choice=by_choice,
        groups=_TEXTS,
    )
    change = _object(
        change={"enum": [varied.value for varied in Varied]},
        at={"type": ["string", "null"]},
        shares=_array(share),
    )
    # Not required, since the results of earlier releases lack them.
    change["properties"] |= {
        "loses": _array(_TEXT, "Claims that hold now and no longer after the change."),
        "may_lose": _array(_TEXT, "Claims for which that was not decided in time."),
    }
    share["properties"] |= {"minutes_a_year_down": _MINUTES, "minutes_a_year_unknown": _MINUTES}
    sets["properties"]["unknown"] = _array(
        {"type": "boolean"}, "Whether a set's effect is unknown."
    )
    fault = _object(
        step=_TEXT, minutes_a_year=_MINUTES, cluster={"enum": [*get_args(Fate)]}, groups=_TEXTS
    )
    figures = _object(
        strengths=_array(strength),
        risks=_array(risk, "Those that alone do harm."),
        one_more_or_less=_array(change),
        assumed=_array(kinds, "Of these an availability was assumed."),
        exact={"type": "boolean", "description": "Otherwise shares are at least so much."},
        storage_pool={
            "type": ["string", "null"],
            "description": "It has to run as well, and every node is assumed to have as many of "
            "its drives. All its volumes have to be online.",
        },
        not_counted=_array(_TEXT, "What takes a service down as well and is in no share."),
    )
    figures["properties"]["partial_faults"] = _array(
        fault, "Each partial fault that has a rate, with the groups that it may stop."
    )
    return figures


TAKEN_OVER = "comes-back-after-crash"
"""The claim that another node takes over."""


def open_takeovers(imported: Imported) -> tuple[str, ...]:
    """The groups for which an unmodelled setting leaves this open, in the order of the cluster.
    Texts that count the groups that are taken over must mention them."""
    names = set[str]()
    for unmodelled in imported.unmodelled:
        if unmodelled.touches is Touches.GROUPS and (
            not unmodelled.claims or TAKEN_OVER in unmodelled.claims
        ):
            names.update(unmodelled.about or imported.cluster.group_names)
    return tuple(name for name in imported.cluster.group_names if name in names)


@dataclass(frozen=True)
class Reliability:
    """The availability figures for a report. `risks` is a sentence about shared risks. `fault_sets`
    are the smallest sets of faults that stop the cluster or leave groups without a node. `shares`
    says how much of the time things run, `variations` what one thing more or less would change, and
    `chart` draws that. `rests_on` says what the figures are based on."""

    risks: str
    fault_sets: tuple[Table, ...]
    shares: Table
    variations: Table
    chart: Picture | None
    rests_on: tuple[str, ...]


@dataclass(frozen=True)
class Figures:
    """The availability figures of a cluster. They are computed on demand, and raise
    `TooManyTogetherError` if that would take too long. Partial faults are counted only with
    `loaded`, which `what-if` needs."""

    imported: Imported
    loaded: Loaded[Imported] | None = None
    with_variations: bool = True

    @cached_property
    def why_unknown(self) -> str | None:
        """Why there are no figures: an unmodelled setting affects votes, or what the cluster
        survives."""
        unmodelleds = (
            unmodelled for unmodelled in self.imported.unmodelled if unmodelled.leaves_survival_open
        )
        return next((unmodelled.reason for unmodelled in unmodelleds), None)

    @cached_property
    def estimate(self) -> Estimate:
        cluster, exposure = self.imported.cluster, self.imported.exposure
        found = estimate(cluster, exposure)
        if not (self.loaded and isinstance(self.loaded.family, Simulator)):
            return found
        faults = partial_downtime(
            exposure.fault_rates,
            cluster.node_names,
            {CLUSTER_SERVICE: cluster.node_names},
            cluster.group_names,
            healthy=healthy_share(cluster, exposure),
            what_if=partial(self.loaded.family.what_if, self.loaded, detail=Detail.OUTCOMES),
        )
        return replace(found, partial=faults)

    @cached_property
    def changed(self) -> Sequence[tuple[Variation, Shares]]:
        if not self.with_variations:
            return []
        return list(varied(self.imported.cluster, self.imported.exposure))

    @cached_property
    def lost(self) -> Sequence[Lost]:
        return lost_claims(self.imported, [variation for variation, _ in self.changed])

    def data(self) -> dict[str, Any]:
        """The figures for programs."""
        cluster = self.imported.cluster
        return data(
            self.estimate,
            self.changed,
            self.lost,
            cluster,
            not_counted(cluster, open_takeovers(self.imported)),
        )

    def outages(self) -> list[Outage]:
        return [*outages(self.estimate, self.imported.cluster)]

    def conditions(self) -> list[str]:
        """Return what the figures assume although an unmodelled setting leaves it open."""
        roles = open_takeovers(self.imported)
        return [f"another node can take over {some(roles)}"] if roles else []

    def text(self, chart: Picture | None = None) -> Reliability:
        """The figures for people."""
        imported, estimate, cluster = self.imported, self.estimate, self.imported.cluster
        return Reliability(
            risks=risks_in_words(estimate, cluster, imported.exposure, imported.requirements),
            fault_sets=(*fault_tables(estimate, cluster), *estimate.partial.tables()),
            shares=shares(estimate, cluster, open_takeovers(imported)),
            variations=one_thing(self.changed, estimate, self.lost),
            chart=chart,
            rests_on=tuple(rests_on(estimate, self.changed, cluster, imported.exposure)),
        )
