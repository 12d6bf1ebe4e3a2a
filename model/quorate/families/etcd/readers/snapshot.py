"""Says what etcdctl's member list and endpoint reports show without a configuration."""

import re
from collections.abc import Sequence
from pathlib import Path

from quorate.checker.snapshot import Snapshot, clause, margin_clause
from quorate.errors import InputError
from quorate.families.deployment.snapshot import StatusReading
from quorate.families.etcd.readers.health import check_quota, read_health
from quorate.families.etcd.readers.outputs import Listed, member_list
from quorate.families.etcd.readers.reports import Report, read_reports
from quorate.families.etcd.recognition import EtcdFiles
from quorate.families.kit.machines import host_of
from quorate.text import number_of

_ASKS_ALL = re.compile(r"(?!.*2> ?[^&]).* --cluster(?:=true)?(?: .*)?")
"""etcdctl reports a dead member only on stderr."""


def snapshot_of(paths: Sequence[Path]) -> Snapshot:
    reading = StatusReading(EtcdFiles(), paths, "etcd")
    add_etcd(reading)
    return reading.judged()


def add_etcd(reading: StatusReading) -> None:
    snapshot = reading.snapshot
    asks_all = any(_ASKS_ALL.fullmatch(text.command) for text in reading.unread if text.kind)
    reports = read_reports(reading)
    lists = [{one.id: one for one in member_list(text)} for text in reading.take("member list")]
    listed = lists[-1] if lists else {}
    if any(other.keys() != listed.keys() for other in lists):
        raise InputError("the member lists differ; save them again", reading.place)
    members = [*listed.values()] or _endpoints(reports)
    health = read_health(reading, reports, members)
    may_all_vote = not snapshot.faults  # A member that lags or dissents is no spare vote.
    for report in reports:
        check_quota(reading, report, None)
    voters = [member for member in members if not member.is_learner]
    running = [member.name for member, report in health.items() if report.is_running]
    failed = [member.name for member, report in health.items() if not report.is_running]
    is_complete = len(health) == len(voters) > 0 and bool(listed or asks_all)
    if asks_all and {report["IS LEADER"] for report in reports} - {""} == {"false"}:
        snapshot.doubts.append("etcdctl endpoint status shows no leader")
    if reports and not any(report.is_running for report in reports):
        failed = [report["ENDPOINT"] for report in reports]
        if any("no leader" in report.error for report in reports):
            snapshot.outages.append("etcd reports that it has no leader")
        elif asks_all or len({*failed}) > 1:
            snapshot.outages.append("no etcd endpoint serves this client")
    snapshot.add_fault(failed, "failing etcdctl's check", are_missing=True)
    unstarted = (member.id for member in voters if member.client_urls == "")
    snapshot.add_fault(unstarted, "not started", are_missing=True)
    if running:
        snapshot.facts.append(clause(sorted(running), "running etcd"))
    spare_votes = len(running) - (len(voters) // 2 + 1)
    if listed and not reports:
        snapshot.facts.append(f"the member list has {number_of(len(voters), 'voter')}")
        snapshot.omissions.append("a member list does not show which members are running")
    elif not is_complete:
        snapshot.omissions.append("the output may cover only some of the etcd members")
    elif listed or all(member.is_learner is not None for member in members):
        snapshot.spare_votes = spare_votes if may_all_vote else None
    elif len({host_of(member.name) for member in members}) < len(members):
        snapshot.facts.append("endpoints on the same host may belong to one member")
    elif spare_votes >= 0 and not reading.unmodelled:
        snapshot.facts.append(f"{margin_clause(spare_votes)} if each URL is a separate voter")


def _endpoints(reports: Sequence[Report]) -> list[Listed]:
    """Return the members that the reports show. One member may have several endpoints."""
    ids = {report["ENDPOINT"]: report["ID"] for report in reports if report["ID"]}
    members: dict[str, Listed] = {}
    for report in sorted(reports, key=lambda report: not report["ID"]):
        url = report["ENDPOINT"]
        is_learner = report["IS LEARNER"] == "true" if report["ID"] else None
        is_learner = "not supported for learner" in report.error or is_learner
        members.setdefault(ids.get(url, url), Listed(report["ID"], url, (url,), is_learner))
    return [*members.values()]
