"""Reads pasted terminals and pvereport: each output stands for a file of /etc/pve."""

import json
import re
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from pathlib import Path

from quorate.errors import Place
from quorate.families.corosync.readers import files as reading
from quorate.families.corosync.readers.files import (
    DIAGNOSTICS,
    SHOWS_ADDRESSES,
    Texts,
    is_one_program,
    outputs_of,
)
from quorate.families.kit.health.forms import SHOWS_FILE
from quorate.families.kit.settings import Version
from quorate.families.kit.terminal import Output
from quorate.families.proxmox.config import MOST_GUESTS, UNLISTED, Guest
from quorate.families.proxmox.readers.ha_status import HaStatus
from quorate.families.proxmox.readers.layout import FILES, GUEST_FOLDERS, HA_FILES, SDN_FILES
from quorate.families.proxmox.readers.mounts import MountTable
from quorate.families.proxmox.readers.storage import JobStatus
from quorate.families.proxmox.readers.syntax import File, Section
from quorate.families.proxmox.readers.times import times_in
from quorate.families.proxmox.settings import RULE_TYPES, exists
from quorate.families.proxmox.value_types import NODE, items
from quorate.files.folder import read_text
from quorate.files.source import shown

_FILE_OF = {
    "ha-manager config": "resources.cfg",
    "ha-manager groupconfig": "groups.cfg",
    "pvesm status": "storage-list",
    "ceph osd tree": "ceph-osds.txt",
    "ceph osd df tree": "ceph-osds.txt",
    "ceph osd pool ls detail": "ceph-pools.txt",
    "ceph osd dump": "ceph-pools.txt",
    "pveceph pool ls": "ceph-pools.txt",
    "pveceph lspools": "ceph-pools.txt",
    "ceph osd crush rule dump": "ceph-rules.txt",
    "ceph mon dump": "ceph-monitors.txt",
}
_BARE = {
    r"Name +Type +Status .*(?:\n\S++ ++\w++ ++\w++ ++[0-9].*)*+": "pvesm status",
    r"JobID +Enabled .*(?:\n[0-9]++-[0-9]++ .*)*+": "pvesr status",
    r"pve-manager/.*|proxmox-ve: .*(?:\n[\w.+-]++: .*)*+": "pveversion",
}
"""The form of each output that is recognised without a prompt, and its command."""
_NUMBER = r"(?P<number>[1-9][0-9]{0,8})"
_GUEST = re.compile(
    rf"(?P<tool>qm|pct) config {_NUMBER}(?: --current(?: [01])?)?|{SHOWS_FILE}(?:/etc/pve/|\./)?"
    rf"(?:nodes/(?P<node>{NODE})/|local/)?(?P<folder>qemu-server|lxc)/(?P<name>[1-9][0-9]{{0,8}})\.conf"
)
_PATHS = {
    **{f"{folder}{name}": name for name in FILES for folder in ("", "./")},
    **{f"/etc/pve/{name}": name for name in FILES if name not in HA_FILES},
    **{f"{folder}ha/{name}": name for name in HA_FILES for folder in ("", "./", "/etc/pve/")},
    **{f"{folder}sdn/{name}": name for name in SDN_FILES for folder in ("", "./", "/etc/pve/")},
    "/etc/ceph/ceph.conf": "ceph.conf",
}
_RULES = re.compile(r"ha-manager rules (?:list|config)(?: --output-format[ =](?:text|json\S*))?")
_MOUNTS = re.compile(rf"{SHOWS_FILE}/(?:etc/fstab|proc/mounts)|findmnt(?: --ascii)?")
_VERSION = re.compile(r"(?m)^pve-manager(?:/|: )([0-9]{1,2})\.([0-9]{1,2})")
_OF_CEPH = re.compile(r"ceph (?!versions)|pveceph ")
_LEFT_OUT = re.compile(r"(?i)[\[(<]? ?(?:\.{3,}|…|snip(?:ped)?) ?[\])>]?|--More--.*|\^C")
_OTHER_FILE = re.compile(
    rf"{SHOWS_FILE}/(?:proc/(?:cpuinfo|meminfo|cmdline|version|pressure)|etc/(?:apt|network|multipath|fstab)"
    r"|etc/pve/(?:firewall|sdn|mapping|priv|jobs\.cfg|user\.cfg|vzdump|local/host\.fw))\S*"
)
_WITHOUT_BEARING = re.compile(
    r"(?:hostname|lscpu|pvs|lvs|vgs|z?arcstat|pvesubscription get|apt-mark showhold|qm list"
    r"|pct list|proxmox-boot-tool status|zfs list"
    r"|ceph (?:versions|config dump)"
    r"|iptables-save|lsblk|pveversion|pvereport)$"
    r"|(?:date|top|df|findmnt|ip|lsblk|lspci|ls|iptables-save|dmidecode|pveversion) -"
    r"|iscsiadm -m node$|multipath -v3|head /proc/pressure|apt-cache policy|pvesh get /version\b"
)
_COMMANDS = re.compile(
    rf"{reading.COMMANDS.pattern}|{_WITHOUT_BEARING.pattern}|ethtool \S+$|iscsiadm -m "
    r"|(?:ha-manager|qm|pct|pvecm|pvesm|pvesr|pveceph) [a-z-]+(?: |$)"
    r"|ceph (?:osd |mon |df|device ls)"
    r"|pvesh (?:get|ls|set|create|delete) /|cat [\w./-]+\.(?:cfg|conf)$"
)
_OF_REPORT = re.compile(r"(?m)^[ \t]*+(?:==== .*====|# output '.*file\(s\)|Process .*OK)[ \t]*$")
_STATUS_LINE = re.compile(r"(?m)^(?:quorum (?:OK|No)|(?:master|lrm|service) \S+ \(|fencing \w).*")
_DATE = re.compile(r"date(?: -u| --utc)?(?: -R| -I\w*| --(?:iso|rfc)\S*| ['\"]?\+.*)?")
_CLOCK_LINE = re.compile(r"(?m)^(?:(?:Date:|master|lrm) .*|[0-9]++-[0-9]++(?:[ \t]++\S++){3})")
"""In pvecm status, in ha-manager status, and in pvesr status up to the column LastSync."""
_NO_FILE = re.compile(
    r"\w+: /etc/pve/(?:(?:ha|sdn)/\w+\.cfg|(?:replication|datacenter)\.cfg|ceph\.conf"
    r"|ha/manager_status|sdn/\.running-config): "
    r"No such file or directory|cannot index groups: ha groups have been migrated to rules"
)


def _as_section(rule: dict[str, object]) -> str:
    derived = {"type", "rule", "digest", "order", "errors", "comment"}
    lines = [f"{rule['type']}: {rule['rule']}"]
    lines += (f"\t{key} {value}" for key, value in rule.items() if key not in derived)
    return "\n".join(lines) + "\n\n"


def _pause(last_run: datetime, next_sync: str, duration: str) -> timedelta:
    seconds = re.match("[0-9]{1,12}", duration)
    next_run = next(times_in(next_sync), last_run)
    return max(next_run - last_run, timedelta(seconds=int(seconds[0]) if seconds else 0))


@dataclass
class Shown:
    """What the texts show. `files` are by their names. `guests` has the file of each, and its node
    if the command names it. `jobs_of` are the nodes whose `jobs` are listed; "" stands for all.
    `ruled` has the guests of the rules that ha-manager lists as enabled, and is None without such a
    list. `ceph_status` is the place of an output about Ceph. `listed` has the guests of qm list and
    pct list."""

    corosync: Texts = field(default_factory=Texts)
    files: dict[str, File] = field(default_factory=dict)
    guests: dict[str, tuple[str, File]] = field(default_factory=dict)
    ha_statuses: dict[tuple[str, str], HaStatus] = field(default_factory=dict)
    """The last output of ha-manager status, by file and node."""
    jobs: dict[str, Section] = field(default_factory=dict)
    jobs_of: set[str] = field(default_factory=set)
    job_statuses: dict[str, JobStatus] = field(default_factory=dict)
    version: Version = ()
    ruled: dict[str, Place] | None = None
    ceph_status: Place | None = None
    storage_statuses: dict[tuple[str, str], File] = field(default_factory=dict)
    """The output of pvesm status, by file and node."""
    listed: dict[str, Guest] = field(default_factory=dict)
    mounts: list[MountTable] = field(default_factory=list)
    interfaces: dict[str, str] = field(default_factory=dict)
    """The text of /etc/network/interfaces and its included files, by node."""
    times: list[tuple[str, str, datetime]] = field(default_factory=list)
    """The times that the outputs show to have passed, each with its file and node."""

    @property
    def replica_ages(self) -> dict[str, timedelta]:
        """By job, the age that its replica has at least reached, or reaches before the next run."""
        ages = {}
        for node, status in self.job_statuses.items():
            own = status.place.source, "" if node.startswith("?") else node
            for name, last_run in status.last_runs.items():
                # Another output may have been saved later, or in another time zone.
                spans = (
                    time - last_run - timedelta(days=0 if (source, host) == own else 1)
                    for source, host, time in self.times
                )
                ages[name] = max([status.pauses[name], *spans])
        return ages

    @property
    def has_no_rules(self) -> bool:
        """Whether this version of Proxmox VE has only HA groups."""
        return not exists(RULE_TYPES, "node-affinity", self.version)

    @property
    def ha_status(self) -> HaStatus | None:
        return next(reversed(self.ha_statuses.values()), None)

    @property
    def services(self) -> dict[str, tuple[str, str, Place]] | None:
        return self.ha_status.services if self.ha_status else None

    def add_file(self, path: Path) -> None:
        source, host = shown(path), ""
        text = read_text(path).replace("\r", "\n")
        outputs = [*outputs_of(_OF_REPORT.sub("", text), source, _COMMANDS)]
        for output in outputs or [reading.EMPTY_FILE]:
            if output.command == "hostname":
                host = output.text.strip()
            host = (output.host or host).partition(".")[0]
            count = len(self.corosync.statuses)
            self._add(replace(output, host=host), source)
            for status in self.corosync.statuses[count:]:
                if host and status.local:
                    self.corosync.names.setdefault(status.local, host)

    def _add(self, output: Output, source: str) -> None:
        command = re.sub(r" 2> ?(?:/dev/null|&1)$", "", output.command)
        bare = (own for form, own in _BARE.items() if re.fullmatch(form, output.text.strip()))
        command = command or next(bare, "")
        text = "" if _NO_FILE.fullmatch(output.text.strip()) else output.text
        file = File(source, text, output.line, is_pasted=True)
        path = re.fullmatch(rf"{SHOWS_FILE}(\S+)", command)
        clocks = [text] if _DATE.fullmatch(command) else _CLOCK_LINE.findall(text)
        if latest := max(times_in("\n".join(clocks)), default=None):
            is_local = not command.startswith(("date -u", "date --utc"))
            self.times.append((source, output.host if is_local else "UTC", latest))
        if name := _FILE_OF.get(command) or (path and _PATHS.get(path[1])):
            self._add_whole(name, file, output.host)
        elif command in {"qm list", "pct list"}:
            self._add_list(file, output.host, "vm" if command == "qm list" else "ct")
        elif _RULES.fullmatch(command):
            self._add_rules(file)
        elif guest := _GUEST.fullmatch(command):
            kind = GUEST_FOLDERS.get(guest["folder"]) or ("vm" if guest["tool"] == "qm" else "ct")
            if text.strip() and not text.lstrip().startswith("Configuration file"):
                name = f"{kind}:{guest['number'] or guest['name']}"
                self.guests[name] = guest["node"] or output.host, file
        elif command in {"pvesr list", "pvesr status"} and text.lstrip().startswith("JobID"):
            status = self._add_jobs(file)
            if command == "pvesr status":
                self.job_statuses[output.host or f"?{source}:{file.first}"] = status
            self.jobs_of.add("" if command == "pvesr list" else output.host or "?")
        elif command in {"ha-manager status", ""} and _STATUS_LINE.search(text):
            self.ha_statuses[source, output.host] = HaStatus.from_output(file)
            self.corosync.add(replace(output, command="", text=_STATUS_LINE.sub("", text)), source)
        elif _MOUNTS.fullmatch(command):
            self.mounts.append(MountTable(file, output.host, is_live="fstab" not in command))
        else:
            self._add_other(command, output, source)

    def _add_other(self, command: str, output: Output, source: str) -> None:
        text = output.text
        if re.fullmatch(rf"{SHOWS_FILE}/etc/network/interfaces", command):
            self.interfaces[output.host] = text
        elif "/etc/network/interfaces.d/" in command and output.host in self.interfaces:
            self.interfaces[output.host] += f"\n{text}"
        is_skipped = _OTHER_FILE.fullmatch(command) or _WITHOUT_BEARING.match(command)
        is_read = SHOWS_ADDRESSES.match(command) or DIAGNOSTICS.match(command)
        if _OF_CEPH.match(command):
            self.ceph_status = Place(source, output.line)
        if command.startswith("pveversion") and (version := _VERSION.search(text)):
            self.version = int(version[1]), int(version[2])
        if is_read or not (is_skipped and is_one_program(command)):
            self.corosync.add(output, source)
        elif command != "hostname":
            self.corosync.skip(replace(output, command=command), source)

    def _add_whole(self, name: str, file: File, node: str) -> None:
        self.files[name] = file
        if name == "storage-list":
            self.storage_statuses[file.source, node] = file
        for place, line in file.lines():
            if _LEFT_OUT.fullmatch(line.strip()):
                self.corosync.unread.append((place, "the omitted text"))

    def _add_list(self, file: File, node: str, kind: str) -> None:
        """Read only the names from a guest list, since they may be the names of servers."""
        for _, line in file.lines():
            words = line.split()
            if words[1:] and re.fullmatch(_NUMBER, words[0]) and len(self.listed) < MOST_GUESTS:
                guest = f"{kind}:{words[0]}"
                self.listed[guest] = Guest(guest, node, words[1 if kind == "vm" else -1])

    def _add_rules(self, file: File) -> None:
        """Read a listing of HA rules. As JSON, the list has all of rules.cfg. The table of config
        has the guests of each rule, and that of list only names. What cannot be read here leaves
        rules.cfg missing."""
        with suppress(ValueError, KeyError, TypeError, AttributeError, RecursionError):
            text = "".join(map(_as_section, json.loads(file.text)))
            self.files["rules.cfg"] = replace(file, text=text)
            return
        head, ruled = list[str](), dict[str, Place]()
        for place, line in file.lines():
            cells = [cell.strip() for cell in re.split(r"[│|]", line)]
            if not re.search(r"\w", line):
                continue
            if not head and {"enabled", "resources"} <= {*cells}:
                head = cells
                continue
            row = dict(zip(head, cells, strict=True)) if len(head) == len(cells) else {}
            guests = items(row.get("resources", "?"))
            is_whole = all(re.fullmatch(r"(?:vm|ct):[0-9]+", guest) for guest in guests)
            if not is_whole or (guests and row["enabled"] not in {"0", "1"}):
                self.ruled = {UNLISTED: place}
                return
            if row["enabled"] == "1":
                ruled |= dict.fromkeys(guests, place)
        self.ruled = ruled

    def _add_jobs(self, file: File) -> JobStatus:
        status = JobStatus(Place(file.source, file.first), {})
        for place, line in file.lines():
            values = dict[str, object]()
            match line.split():
                case [name, "Yes" | "No" as enabled, target, last_sync, *rest]:
                    is_fine = rest[2:] in (["0", "OK"], ["0", "SYNCING"])
                    if is_fine and (last_run := next(times_in(last_sync), None)):
                        status.last_runs[name] = last_run
                        status.pauses[name] = _pause(last_run, *rest[:2])
                    status.jobs[name] = name in status.last_runs and enabled == "Yes", place
                    if name in self.jobs and "schedule" in self.jobs[name].values:
                        continue  # pvesr list has also shown the schedule.
                case [name, target, *schedule, _, "yes" | "no" as enabled]:
                    values["schedule"] = " ".join(schedule)
                case _:
                    continue
            values["target"] = target.removeprefix("local/")
            values["disable"] = enabled.lower() == "no"
            self.jobs[name] = Section("local", name, place, values)
        return status

    def name_members(self) -> bool:
        """Give the members the names that ha-manager status lists. Without corosync.conf and pvecm
        nodes, a status has only addresses. Returns True if only one assignment is possible, or if
        the votes are the same in each."""
        texts = self.corosync
        if texts.confs or not texts.statuses:
            return True
        agents = self.ha_status.agents if self.ha_status else {}
        members = texts.statuses[0].members
        for node in members:
            if node.name in agents:
                texts.names[node.id] = node.name
        unnamed = [node for node in members if node.id not in texts.names]
        taken = set(texts.names.values())
        free = [name for name in agents if name not in taken]
        free.sort(key=lambda name: not agents[name])
        texts.names |= {node.id: name for node, name in zip(unnamed, free, strict=False)}
        return len({node.votes for node in unnamed}) <= 1 and len(free) >= len(unnamed)
