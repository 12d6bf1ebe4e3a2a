"""Compares the endpoints' reports with the member list, to find the members that run (E11)."""

from collections.abc import Sequence
from itertools import pairwise

from quorate.families.deployment.reading import ALL, SURVIVAL, Reading
from quorate.families.deployment.values import port_of
from quorate.families.etcd.readers.listeners import number
from quorate.families.etcd.readers.options import Setup
from quorate.families.etcd.readers.outputs import Listed
from quorate.families.etcd.readers.reports import AGAIN, Report
from quorate.families.kit.machines import same_machine
from quorate.families.kit.runs import named

_MOST_BEHIND = 5000
"""A member that has this many entries left to apply refuses requests (E19)."""
_REVISIONS_IN_FLIGHT = 20
"""A member does not read its revision and its applied index at the same instant."""
_DEFAULT_QUOTA, _NEARLY_FULL = 2 * 2**30, 0.95


def read_health(
    reading: Reading, reports: Sequence[Report], members: Sequence[Listed]
) -> dict[Listed, Report]:
    """Return a report about each voter that has any, preferably one that shows its version."""
    health: dict[Listed, Report] = {}
    _check_one_cluster(reading, reports, members)
    _check_revisions(reading, reports)
    _check_progress(reading, [r for r in reports if r.is_running and r["IS LEARNER"] != "true"])
    for report in sorted(reports, key=lambda report: not report.version):
        member = _member_of(report, members)
        if member is None:
            if not report.is_running:
                reason = f"an unhealthy endpoint matches no single etcd member; {AGAIN}"
                reading.unknown(SURVIVAL, report.place, reason)
        elif member.is_learner:
            continue  # A learner refuses the request with which etcdctl tests it.
        elif report["IS LEARNER"] == "true":
            problem = f"{named([member.name])} reports that it is a learner, which has no vote"
            reading.unhealthy(report.place, f"{problem}; save etcdctl member list again")
        elif health.setdefault(member, report).is_running != report.is_running:
            reason = f"the health reports disagree about {named([member.name])}"
            reading.unknown(SURVIVAL, report.place, reason)
    if health and not any(report.is_running for report in health.values()):
        reason = "no etcd endpoint is healthy, so etcd is down or etcdctl lacks its TLS options"
        reading.unknown(SURVIVAL, reports[0].place, reason)
        return {}
    # etcdctl prints failures on stderr, so a saved report may lack just the dead members.
    silent = [m.name for m in members if m.name and not m.is_learner and m not in health]
    if health and silent:
        reading.condition(SURVIVAL, f"etcd runs on {named(silent)}, which the health report omits")
    return health


def _check_one_cluster(
    reading: Reading, reports: Sequence[Report], members: Sequence[Listed]
) -> None:
    """Members that have formed separate clusters are all healthy, but have their own leaders."""
    known = {member.id for member in members} - {""}
    statuses = [report for report in reports if report["IS LEADER"]]
    leaders = [*{r["ID"]: r for r in statuses if r["IS LEADER"] == "true"}.values()]
    strangers = [r for r in statuses if known and r["ID"] not in {"", *known}]
    signs = {
        "an ID that is not in the member list": strangers,
        "several leaders": leaders[1:] or _dissenters(reports, "LEADER"),
        "several cluster IDs": _dissenters(reports, "CLUSTER ID"),
    }
    if what := next(filter(signs.get, signs), ""):
        reason = (
            f"etcdctl endpoint status shows {what}, so the members may have formed separate "
            "clusters; compare etcdctl member list on each host"
        )
        reading.unknown(ALL, signs[what][0].place, reason)
    # A single row may be that of a follower.
    if not leaders and len({(report["ID"], report["ENDPOINT"]) for report in statuses}) > 1:
        reason = "etcdctl endpoint status shows no leader; run it again with --cluster"
        reading.unknown(SURVIVAL, statuses[0].place, reason)


def _dissenters(reports: Sequence[Report], title: str) -> list[Report]:
    """The reports whose value in a column differs from the first. 0 stands for no value."""
    having = [report for report in reports if report[title] not in {"", "0"}]
    return [report for report in having if report[title] != having[0][title]]


def _check_revisions(reading: Reading, reports: Sequence[Report]) -> None:
    """Each applied entry adds at most one revision, whenever the members were asked (E19)."""
    positions = {}
    for report in reports:
        index, revision = report.number("RAFT APPLIED INDEX"), report.number("REVISION")
        if index is not None and revision is not None:
            positions[index, revision] = report.place
    for earlier, later in pairwise(sorted(positions)):
        entries, revisions = later[0] - earlier[0], later[1] - earlier[1]
        slack = min(entries + 2, _REVISIONS_IN_FLIGHT)  # A quiet cluster has little in flight.
        if not -slack <= revisions <= entries + slack:
            problem = (
                f"two etcd members are {abs(revisions):,} revisions apart, which their applied "
                "indexes do not explain, so their data has diverged; compare etcdctl endpoint "
                "hashkv --cluster, and replace the member that differs"
            )
            reading.unhealthy(positions[earlier], problem, id="corrupt-member")


def check_quota(reading: Reading, report: Report, setup: Setup | None) -> None:
    """One member that reaches its quota stops the writes of the whole cluster (E19)."""
    option, size = "quota-backend-bytes", report.size("DB SIZE")
    shown = report.size("QUOTA") or (number(setup, option) if setup else 0)
    quota = shown or _DEFAULT_QUOTA
    if quota < 0 or size < _NEARLY_FULL * quota or report.has_alarm:
        return
    if size > quota and not shown and not (setup and setup.is_certain(option)):
        # Without an alarm, the quota must have been raised.
        reading.condition(SURVIVAL, f"etcd's database is well below its {option}")
        return
    limit = "its quota" if shown else "the default quota"
    problem = f"an etcd database has {size / quota:.1%} of {limit}, at which all writes stop"
    reading.unhealthy(report.place, f"{problem}; compact and defragment it, or raise {option}")


def _check_progress(reading: Reading, reports: Sequence[Report]) -> None:
    """Compare each member with the leader, unless they were asked at different times."""
    leaders = [report for report in reports if report["IS LEADER"] == "true"]
    for report in reports:
        beside = (other for other in leaders if other.place.source == report.place.source)
        line = report.place.line or 0
        leader = min(beside, key=lambda other: abs((other.place.line or 0) - line), default=report)
        indexes = (report.number("RAFT APPLIED INDEX"), report.number("RAFT INDEX"))
        reached = min((index for index in indexes if index is not None), default=0)
        # A leader that is far behind its followers has been cut off from them.
        distance = abs((leader.number("RAFT INDEX") or reached) - reached)
        if report["RAFT TERM"] != leader["RAFT TERM"] and report["RAFT TERM"]:
            problem = "an etcd member is in a different Raft term than the leader"
            reading.unhealthy(report.place, f"{problem}; check its links to the others")
        elif report["RAFT INDEX"] and distance > _MOST_BEHIND:
            problem = f"an etcd member is over {_MOST_BEHIND:,} log entries behind"
            reading.unhealthy(report.place, f"{problem}; check its disk and its links")


def _member_of(report: Report, members: Sequence[Listed]) -> Listed | None:
    url = report["ENDPOINT"]
    found = [member for member in members if member.id and member.id == report["ID"]] or [
        m for m in members if any(same_machine(url, address) for address in (*m.urls, m.name))
    ]
    if len(found) > 1:
        found = [member for member in found if port_of(url) in map(port_of, member.urls)]
    return found[0] if len(found) == 1 else None
