"""Converts the scenarios of both models to the data in trace lines and certificates, and back."""

from collections.abc import Mapping
from dataclasses import asdict, replace
from functools import lru_cache
from typing import Any, assert_never

from quorate.checker.model import Scenario
from quorate.families.windows import groups, membership
from quorate.families.windows.config import Cluster, Group, Requirements
from quorate.families.windows.config.missing_dependencies import missing_dependencies
from quorate.families.windows.config.pool import FaultDomain, Resiliency
from quorate.families.windows.config.steps import read_steps
from quorate.families.windows.membership.assumptions import FAULTS, CommittedBy
from quorate.families.windows.membership.claims.steps import StepsScenario
from quorate.families.windows.membership.labels import Halt
from quorate.families.windows.readers import document, read_document
from quorate.families.windows.recovery.model import RecoveryScenario
from quorate.families.windows.required_steps import RoleInSteps
from quorate.families.windows.stored import with_stored_defaults


def encode(
    scenario: membership.MembershipScenario
    | groups.GroupsScenario
    | StepsScenario
    | RoleInSteps
    | RecoveryScenario,
) -> Mapping[str, Any]:
    """What differs from the defaults, under a key that names the model."""
    if isinstance(scenario, RecoveryScenario):
        return _recovery_data(scenario)
    if isinstance(scenario, RoleInSteps):
        whole = _cluster(scenario.subject, with_leases=True)
        return {**encode(scenario.of_quorum), **whole, "role": scenario.service}
    cluster = _without_modes(
        scenario.cluster, with_commits=isinstance(scenario, membership.MembershipScenario)
    )
    if isinstance(scenario, StepsScenario):
        promise = {"name": scenario.name, "steps": [*scenario.steps]}
        return {**_cluster(cluster, with_leases=False), "what_if": promise}
    if cluster.quarantine_threshold != Cluster.quarantine_threshold:
        # Only steps depend on the threshold, and certificates of earlier releases lack it.
        cluster = replace(cluster, quarantine_threshold=Cluster.quarantine_threshold)
    if isinstance(scenario, membership.MembershipScenario):
        return {
            **_cluster(cluster, with_leases=False),
            "assumptions": _membership_data(scenario.assumptions),
        }
    # There may be thousands of other groups, which the model does not contain.
    together = cluster.with_groups(cluster.groups_named(scenario.assumptions.groups))
    is_late = scenario.assumptions.detection.leaves_stale_nodes
    return {
        **_cluster(
            together,
            with_leases=is_late and any(map(cluster.leases, together.groups)),
            with_locks=is_late,
        ),
        "conditions": _groups_data(scenario.assumptions),
    }


def decode(data: Mapping[str, Any]) -> Scenario:
    cluster = read_document(with_stored_defaults(data["cluster"]), "the trace").cluster
    if "what_if" in data:
        scenario = StepsScenario(
            cluster, str(data["what_if"]["name"]), (*data["what_if"]["steps"],)
        )
        read_steps(scenario.steps, cluster)
        return RoleInSteps(cluster, str(data["role"]), scenario) if "role" in data else scenario
    if "recovery" in data:
        return _recovery_of(cluster, data["recovery"])
    if "conditions" in data:
        return groups.GroupsScenario(cluster, _groups_of(data["conditions"]))
    return membership.MembershipScenario(cluster, _membership_of(data["assumptions"]))


def _recovery_data(scenario: RecoveryScenario) -> Mapping[str, Any]:
    cluster = scenario.cluster
    roles = [role for group in scenario.involved for role in (group, *cluster.rivals(group))]
    names = {other.name for role in roles for other in replace(scenario, role=role.name).involved}
    kept = cluster.with_groups(cluster.groups_named(names))
    # A role that names no storage may be on any shared volume.
    storage = tuple(r for r in cluster.storage if r in kept.storage or r.name in cluster.volumes)
    return {
        **_cluster(replace(kept, storage=storage), with_leases=True),
        "recovery": {
            "role": scenario.role,
            "disasters": [*map(list, scenario.disasters)],
            "crashes": scenario.crashes,
            "drill": scenario.drill,
        },
    }


def _recovery_of(cluster: Cluster, data: Mapping[str, Any]) -> RecoveryScenario:
    scenario = RecoveryScenario(cluster, **{key: _frozen(value) for key, value in data.items()})
    sites = {site.name for site in cluster.sites}
    if scenario.role not in cluster.group_names or not all(
        map(sites.issuperset, scenario.disasters)
    ):
        raise ValueError("it names a role or a site that its cluster lacks")
    return scenario


@lru_cache(maxsize=64)
def _without_modes(cluster: Cluster, *, with_commits: bool) -> Cluster:
    """Drop what only the recovery model reads, so that old certificates still match an export."""
    has_instances = any(group.is_sql_instance for group in cluster.groups)

    def in_short(group: Group) -> Group:
        group = replace(group, is_basic=False, db_failover=None)
        if with_commits and group.required_secondaries:
            untimed = (replace(replica, session_timeout=None) for replica in group.replicas)
            return replace(group, replicas=tuple(untimed))
        # Without the hosts, a standalone primary that cannot fail over is taken for an instance.
        is_ambiguous = has_instances and len(group.automatic_failover_set) == 1
        keeps_hosts = not group.replicas or is_ambiguous or cluster.groups_named(group.hosted_by)
        hosts = group.hosted_by if keeps_hosts else ()
        return replace(group, hosted_by=hosts, replicas=(), required_secondaries=0)

    storage = (r if r.standby_sites else replace(r, replication=None) for r in cluster.storage)
    return replace(cluster, groups=tuple(map(in_short, cluster.groups)), storage=tuple(storage))


@lru_cache(maxsize=64)
def _cluster(cluster: Cluster, *, with_leases: bool, with_locks: bool = False) -> Mapping[str, Any]:
    """Cached, because all claims about a cluster need it. Leases and heartbeats are left out unless
    the model reads them, so that certificates of releases without them still match their files."""
    if any(r.declared_type for group in cluster.groups for r in group.resources):
        roles = (_without_unneeded_types(group, with_locks=with_locks) for group in cluster.groups)
        cluster = replace(cluster, groups=tuple(roles))
    data = document(cluster, Requirements())
    data.pop("pool_per_site", None)
    if cluster.storage_pool and cluster.storage_pool.is_per_site:
        data["pool_per_site"] = True
    for disk in data.get("virtual_disks", ()):
        # In stored data, only four copies are spread across racks by default.
        has_four = disk["resiliency"] == Resiliency.FOUR_WAY_MIRROR.value
        if disk.get("fault_domain") == FaultDomain.NODE.value and not has_four:
            del disk["fault_domain"]
    if not with_leases:
        data.pop("heartbeats", None)
        for group in data.get("groups", ()):
            group["resources"] = [_without_lease(row) for row in group["resources"]]
    return {"cluster": data}


def _without_unneeded_types(group: Group, *, with_locks: bool) -> Group:
    """Drop the SQL Server types unless a claim needs them, so that old certificates still match."""
    plain = replace(group, resources=tuple(replace(r, declared_type=None) for r in group.resources))
    if with_locks and any(r.declared_type and {*r.writes_to} - group.disks for r in group.locking):
        return group
    missing = missing_dependencies(group, required=False)
    return group if missing and missing != missing_dependencies(plain, required=False) else plain


def _without_lease(row: str | dict[str, Any]) -> str | dict[str, Any]:
    if isinstance(row, str):
        return row
    rest = {key: value for key, value in row.items() if key != "lease_timeout"}
    return rest if len(rest) > 1 else str(row["name"])


def _membership_data(assumptions: membership.Assumptions) -> dict[str, Any]:
    usual, own = asdict(membership.Assumptions()), asdict(assumptions)
    changed = {key: value for key, value in own.items() if value != usual[key]}
    if "faults" in changed:
        budgets = own["faults"].items()
        changed["faults"] = {kind: limit for kind, limit in budgets if limit is not None}
    if "in_order" in changed:
        changed["in_order"] = [FAULTS[fault].budget for fault in assumptions.in_order]
    if "committed_by" in changed:
        changed["committed_by"] = assumptions.committed_by.name
    if assumptions.halt is not None:
        changed["halt"] = assumptions.halt.value
    return changed


def _membership_of(data: Mapping[str, Any]) -> membership.Assumptions:
    values: dict[str, Any] = {key: _frozen(value) for key, value in data.items()}
    faults = membership.Faults(**values.pop("faults", {}))
    if "in_order" in values:
        faults_by_name = {kind.budget: fault for fault, kind in FAULTS.items()}
        values["in_order"] = tuple(faults_by_name[name] for name in values["in_order"])
    if "committed_by" in values:
        values["committed_by"] = CommittedBy[values["committed_by"]]
    if "halt" in values:
        values["halt"] = Halt(values["halt"])
    return membership.Assumptions(**values, faults=faults)


def _frozen(value: Any) -> Any:
    """Converts lists to tuples, also inside other lists."""
    return tuple(map(_frozen, value)) if isinstance(value, list) else value


def _groups_data(assumptions: groups.Assumptions) -> dict[str, Any]:
    data: dict[str, Any] = {"groups": list(assumptions.groups)}
    if assumptions.detection is not groups.Detection.INSTANT:
        data["detection"] = assumptions.detection.value
    if not assumptions.operator:
        data["operator"] = False
    if not assumptions.reservation:
        data["reservation"] = False
    if assumptions.strict:
        data["strict"] = True
    if assumptions.freezes:
        data["freezes"] = True
    if assumptions.anywhere:
        data["anywhere"] = True
    match assumptions.incident:
        case None:
            pass
        case groups.Crashes(most=most):
            data["crashes"] = most
        case groups.OneFailure():
            data["incident"] = "failure"
        case groups.OneDrain():
            data["incident"] = "drain"
        case _:
            assert_never(assumptions.incident)
    return data


def _groups_of(data: Mapping[str, Any]) -> groups.Assumptions:
    values = dict(data)
    detection = groups.Detection(values.pop("detection", groups.Detection.INSTANT.value))
    names = tuple(str(name) for name in values.pop("groups"))
    incident = _incident_of(values.pop("crashes", None), values.pop("incident", None))
    return groups.Assumptions(groups=names, detection=detection, incident=incident, **values)


def _incident_of(crashes: Any, named: Any) -> groups.Incident | None:
    """Decode a stored incident. Raises `ValueError` if the data names no known incident."""
    match crashes, named:
        case None, None:
            return None
        case int(), None:
            return groups.Crashes(crashes)
        case None, "failure":
            return groups.OneFailure()
        case None, "drain":
            return groups.OneDrain()
        case _:
            raise ValueError(f"{named!r} is not a known incident")
