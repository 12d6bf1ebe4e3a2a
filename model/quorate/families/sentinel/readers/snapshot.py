"""Says what INFO, ROLE and the SENTINEL commands show without a configuration."""

import re
from collections.abc import Mapping, Sequence
from pathlib import Path

from quorate.checker.snapshot import Snapshot, clause
from quorate.errors import Place
from quorate.families.deployment.snapshot import StatusReading
from quorate.families.sentinel.readers.health import check_fields
from quorate.families.sentinel.readers.setups import Directive
from quorate.families.sentinel.readers.status import ONLINE, Status, entries_in
from quorate.families.sentinel.recognition import SentinelFiles
from quorate.text import number_of, written

_MASTER = re.compile(
    r"name=([^,]++),status=(ok|sdown|odown),address=[^,]++,slaves=(\d{1,9}),sentinels=(\d{1,9})"
)


def snapshot_of(paths: Sequence[Path]) -> Snapshot:
    reading = StatusReading(SentinelFiles(), paths, "Redis Sentinel")
    snapshot, status = reading.snapshot, Status(reading, "")
    status.applied_to([])
    for fields, _, _ in status.infos:
        check_fields(reading, fields)
        for _, name, value in fields:
            _add_field(reading, name, value.text, value.place)
    entries = {}
    for text in status.take("sentinel output"):
        for entry, place in entries_in(reading, text):
            address, flags = f"{entry['ip']}:{entry['port']}", {*entry["flags"].split(",")}
            entries[address] = entry
            if "o_down" in flags:
                snapshot.outages.append(f"the master of {written(entry['name'])} is down")
            if flags & {"s_down", "disconnected"}:
                snapshot.add_fault([address], "unreachable", are_missing=True)
            key = "known-replica" if "slave" in flags else ""
            status.check_entry(Directive(key, (), place), entry)
    if reachable := [address for address in entries if address not in snapshot.missing]:
        snapshot.facts.append(clause(reachable, "reachable"))
    for count, is_ok, _ in status.usable:
        verb, clauses = ("can", snapshot.facts) if is_ok else ("cannot", snapshot.faults)
        clauses.append(f"{number_of(count, 'usable sentinel')} {verb} authorise a failover")
    if reading.take("no connection"):
        snapshot.faults.append("a server or sentinel refuses connections")
    if not _count_members(snapshot, [*entries.values()], [count for count, *_ in status.usable]):
        snapshot.omissions.append("the output does not cover every replica and sentinel")
    return reading.judged()


def _add_field(reading: StatusReading, name: str, text: str, place: Place) -> None:
    snapshot = reading.snapshot
    if re.fullmatch(r"slave\d+", name) and not ONLINE.fullmatch(text):
        addresses = re.findall(r"\bip=([\w.:-]++)", text) or [name]
        snapshot.add_fault(addresses, "not keeping up with the master", are_missing=True)
    elif name == "connected_slaves" and re.fullmatch(r"[1-9]\d{0,8}", text):
        snapshot.facts.append(f"a server has {number_of(int(text), 'connected replica')}")
    elif (name, text) == ("sentinel_masters", "0"):
        snapshot.faults.append("a sentinel monitors no master")
    elif master := _MASTER.fullmatch(text):
        subject = f"the master of {written(master[1])}"
        if master[2] == "odown":
            snapshot.outages.append(f"{subject} is down")
        elif master[2] == "sdown":
            snapshot.faults.append(f"a sentinel cannot reach {subject}")
        else:
            replicas = number_of(int(master[3]), "known replica")
            sentinels = number_of(int(master[4]), "known sentinel")
            clauses = snapshot.facts if int(master[3]) else snapshot.faults
            clauses.append(f"{subject} is up, with {replicas} and {sentinels}")
    elif re.fullmatch(r"master\d+", name):
        reading.unknown_status(place, "INFO")


def _count_members(
    snapshot: Snapshot, entries: Sequence[Mapping[str, str]], usable: Sequence[int]
) -> bool:
    """Count the votes, and return whether the entries show all that their only master has."""
    masters = [entry for entry in entries if "quorum" in entry]
    keys = ("quorum", "num-other-sentinels", "num-slaves")
    numbers = [master.get(key, "") for master in masters for key in keys]
    if len(masters) != 1 or not all(re.fullmatch("[0-9]{1,9}", number) for number in numbers):
        return False
    quorum, others, replicas = map(int, numbers)
    if not replicas:
        snapshot.faults.append("no replica can take over")
    peers = [entry["flags"] for entry in entries if "sentinel" in entry["flags"]]
    reachable = sum(not re.search("s_down|disconnected", flags) for flags in peers)
    counts = [*usable, 1 + reachable] if len(peers) == others else usable
    if not counts:
        return False
    votes, needed = min(counts), max(quorum, (others + 1) // 2 + 1)
    snapshot.spare_votes = votes - needed
    if votes <= others or votes < needed:
        snapshot.faults.append(f"a failover needs {needed} of {others + 1} votes, and has {votes}")
    return sum("slave" in entry["flags"] for entry in entries) == replicas
