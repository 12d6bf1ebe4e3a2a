"""Finds and reads the files of one corosync cluster. Each may be a pasted terminal."""

import os
import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import takewhile
from pathlib import Path

from quorate.checker.notes import Note, NoteKind
from quorate.checker.property_types import PropertyTypes
from quorate.errors import InputError, Place
from quorate.families.corosync.config import Cluster, UnmodelledOption
from quorate.families.corosync.forms import (
    copies_on_nodes,
    is_conf,
    is_status,
    shows_state,
    texts_in,
)
from quorate.families.corosync.property_types import PROPERTIES
from quorate.families.corosync.readers.addresses import Addresses
from quorate.families.corosync.readers.conf_file import parse, qdevice_on, read_conf
from quorate.families.corosync.readers.copies import member_settings
from quorate.families.corosync.readers.health import Users, health_notes, with_present_faults
from quorate.families.corosync.readers.interfaces import Interfaces
from quorate.families.corosync.readers.status import (
    Status,
    cluster_of,
    differences,
    members_in,
    now_of,
    read_status,
    strange_line,
)
from quorate.families.corosync.settings import AGREEMENT
from quorate.families.corosync.what_if.steps import read_steps
from quorate.families.kit.agreement import member_names
from quorate.families.kit.health.configured import Configured
from quorate.families.kit.health.forms import SHOWS_FILE
from quorate.families.kit.health.recognition import (
    INTERFACES_SIGN,
    UNMISTAKABLE_COMMANDS,
    has_any_status,
    has_line,
    plain_text,
    resembles_status,
)
from quorate.families.kit.health.symptoms import HealthOutput
from quorate.families.kit.settings import Version
from quorate.families.kit.terminal import Output, outputs_in, without_ssh
from quorate.files.folder import read_text
from quorate.files.source import shown
from quorate.text import enumerated, written
lazy from quorate.families.corosync.saved_statuses import saved_statuses
lazy from quorate.families.kit.supplement import KEYS, Table, supplemented

MOST_OUTPUTS = 20_000
EMPTY_FILE = Output("", "", 1, "")

_MIXED = "the status without a prompt that follows the output"
_CONF = re.compile(
    rf"(?:{SHOWS_FILE}\S*corosync\.conf|pcs cluster corosync|crm corosync show)(?: 2>\S+)?"
)
SHOWS_ADDRESSES = re.compile(
    rf"(?:ip(?: -\S+)* a(?:ddr|ddress)?|{SHOWS_FILE}/etc/(?:hosts|network/interfaces\S*))(?: |$)"
)
_MEMBERS = re.compile(r"pvecm nodes|corosync-quorumtool -l|pcs status corosync")
DIAGNOSTICS = re.compile(
    r"(?:journalctl|dmesg|ethtool|ip(?: -\S+)* link|iscsiadm -m session|lvs|pvs|vgs"
    r"|pvesh get /cluster/resources|ceph (?:df|osd df|device ls))(?: |$)"
)
"""Commands that may show a fault, but whose output has no healthy form."""
_WITHOUT_BEARING = re.compile(
    r"(?:cd|ls|ll|pwd|clear|exit|logout|hostname|date|uptime|uname|whoami|df|free|top"
    r"|lscpu|lsblk|lspci|lsusb|dmidecode|findmnt|pveversion|corosync -v"
    r"|ip(?: -\S+)* (?:r|route)"
    rf"|{SHOWS_FILE}/etc/(?:hostname|os-release|fstab|network/\S+))(?: |$)"
    r"|(?:ssh(?: -[pil] \S+| -[AXt])* \S+|su(?: -l?)?(?: \w+)?)$"
)
_VERSION = re.compile(
    r"(?m)^(?:Corosync Cluster Engine, version '|corosync(?:: |-))(\d)\.(\d{1,2})\.(\d{1,2})"
)
"""In the output of corosync -v, pveversion -v or rpm -q."""
_ERRORS_ELSEWHERE = re.compile(r" 2> ?(?:/dev/null|&1)")
_COMMENT = re.compile(r"(?m)^[ \t]*+#.*")
_QUOTED = re.compile(r"'[^']*+'|\"[^\"]*+\"")
_FILTER = r"(?:e?grep|head|tail|sed|awk|cut|diff|sort|wc|column)\b"
_PAGER = r"(?:less|more|cat)\b"
_ONE_PROGRAM = re.compile(rf"[^|;&<>`]*+(?:\| ?(?:{_FILTER}|{_PAGER})[^|;&<>`]*+)*+")
_DROPS_COMMENTS = re.compile(
    r"e?grep(?: -[EP])? -[EP]?v[EP]? (['\"]?)(?:\^|\\s\*|[#$|()]|\\\|)++\1(?= |$)"
)
COMMANDS = re.compile(
    r"(?:pvecm (?:status|nodes)|corosync-\w+tool|corosync -v|pcs (?:quorum|cluster|status|config)"
    rf"|crm corosync)\b|{SHOWS_FILE}(?:/|\S*corosync\.conf)|{SHOWS_ADDRESSES.pattern}"
    r"|(?:sed -i|echo|rm|cp|mv|e?grep|head|tail) .*/etc/(?:pve|corosync)/"
    rf"|{UNMISTAKABLE_COMMANDS}"
)
"""Those that are taken for commands even after a bare #."""
_COMMAND_WORDS = frozenset(
    re.findall(
        r"[a-z][a-z_-]+", f"{COMMANDS.pattern} {DIAGNOSTICS.pattern} {_WITHOUT_BEARING.pattern}"
    )
) | {"qm", "pct", "ha-manager", "pvesm", "pvesr", "set", "property", "constraint", "maintenance"}
"""The words that a message may repeat. Taking them from the patterns keeps the two in step."""


def files_in(folder: Path) -> list[Path]:
    """corosync.conf, and the saved status of nodes; or else the pasted texts."""
    if not os.access(folder, os.R_OK):
        raise InputError("this folder cannot be read; check its permissions", shown(folder))
    conf = folder / "corosync.conf"
    texts = [conf] if conf.exists() else texts_in(folder) or [conf]
    return [*dict.fromkeys((*texts, *copies_on_nodes(folder), *saved_statuses(folder)))]


def outputs_of(text: str, source: str, commands: re.Pattern[str]) -> Iterator[Output]:
    """The command outputs in a text. Raises `InputError` if there are too many."""
    for count, output in enumerate(outputs_in(text, commands)):
        if count == MOST_OUTPUTS:
            reason = f"quorate reads the output of at most {MOST_OUTPUTS} commands; leave some out"
            raise InputError(reason, Place(source, output.line))
        yield without_ssh(output)


def named(command: str) -> str:
    """The first words of a command, as far as they are known. Any other may be a password."""

    def is_known(word: str) -> bool:
        return word in _COMMAND_WORDS or bool(re.fullmatch(r"/etc/[a-z./-]{1,40}", word))

    return " ".join(takewhile(is_known, command.split()[:3]))


def _unread(command: str) -> str:
    if not command:
        return "the text"
    if not is_one_program(command):
        return "the chained commands"
    return f"the command {named(command)}".rstrip()


def is_one_program(command: str) -> bool:
    """Whether a command runs only one program, apart from output filters, and writes no file."""
    return bool(_ONE_PROGRAM.fullmatch(_QUOTED.sub("", _ERRORS_ELSEWHERE.sub("", command))))


def _shows_all(command: str) -> bool:
    """No filter has left out more than comments and empty lines."""
    command = _DROPS_COMMENTS.sub("cat", command)
    return is_one_program(command) and not re.search(rf"(?:^|[ |'\"]){_FILTER}(?: |$)", command)


@dataclass
class Texts:
    """Collects what files and pasted terminals say about corosync. `names` are those of the nodes
    by their ids, for a status that has only addresses."""

    confs: list[tuple[Output, str]] = field(default_factory=list)
    statuses: list[Status] = field(default_factory=list)
    names: dict[int, str] = field(default_factory=dict)
    unread: list[tuple[Place, str]] = field(default_factory=list)
    skipped: list[tuple[Place, str]] = field(default_factory=list)
    addresses: Addresses = field(default_factory=Addresses)
    version: Version = ()
    health: list[HealthOutput] = field(default_factory=list)
    interfaces: list[Interfaces] = field(default_factory=list)
    diagnostics: list[tuple[Place, str]] = field(default_factory=list)

    def add_file(self, path: Path) -> None:
        """A text without a command is corosync.conf, unless it is a status."""
        text, source = read_text(path), shown(path)
        outputs = [*outputs_of(text, source, COMMANDS)]
        has_commands = any(output.command for output in outputs)
        is_only_conf = not has_commands or path.suffix == ".conf"
        is_saved_status = shows_state(path) or resembles_status(path)
        if is_saved_status and not is_conf(path, text):
            is_only_conf, outputs = False, outputs or [EMPTY_FILE]
        has_conf = any(_CONF.fullmatch(output.command) for output in outputs)
        if is_only_conf and not has_conf and not is_status(text):
            is_one = len(outputs) == 1
            self.confs.append((outputs[0] if is_one else Output("", "", 1, text), source))
            return
        for output in outputs:
            self.add(output, source)

    def add(self, output: Output, source: str) -> None:
        """Any output that the caller does not read itself."""
        command, content = output.command, output.text
        place = Place(source, output.line - bool(command))
        if _CONF.fullmatch(command) or (is_conf(Path(), content) and not is_status(content)):
            self.confs.append((output, source))
            if not _shows_all(command):
                self.unread.append((place, "the filtered output or side effects of the command"))
        elif _MEMBERS.fullmatch(command):
            self.names |= {node.id: node.name for node in members_in(output.text)}
            self.add_health(output, source)
        elif is_status(content):
            self.statuses.append(read_status(output.in_place, source))
            if line := strange_line(output.text):
                self.unread.append((Place(source, output.line + line - 1), "the text"))
            elif not is_one_program(command):
                self.unread.append((place, "the filtered output or side effects of the command"))
        elif SHOWS_ADDRESSES.match(command) and is_one_program(command):
            if "/etc/hosts" in command:
                self.addresses.add_hosts(output.text)
            else:
                self._add_interfaces(output, source)
        elif self.add_health(output, source):
            return
        elif not command and has_line(INTERFACES_SIGN, plain_text(output.text)):
            self._add_interfaces(output, source)
        elif DIAGNOSTICS.match(command) and is_one_program(command):
            self.diagnostics.append((place, f"the output of {named(command)}"))
        elif _WITHOUT_BEARING.match(command) and is_one_program(command):
            self.skip(output, source)
        elif output == EMPTY_FILE:
            self.unread.append((place, "the empty file"))
        elif command or output.text.strip():
            self.unread.append((place, _unread(command)))

    def _add_interfaces(self, output: Output, source: str) -> None:
        self.addresses.add_interfaces(output.text, output.host)
        interfaces = Interfaces(output, source)
        self.interfaces.append(interfaces)
        if has_any_status(plain_text(output.text)):
            self.unread.append((Place(source, output.line), _MIXED))
        elif not (interfaces.is_understood or "/etc/" in output.command):
            self.diagnostics.append((Place(source, max(1, output.line - 1)), "the output of ip"))

    def add_health(self, output: Output, source: str) -> bool:
        """Keep the output of a health command. Returns False for any other output."""
        health = HealthOutput.of(output, source) if is_one_program(output.command) else None
        if health:
            self.health.append(health)
            if place := health.log_place:
                self.diagnostics.append((place, "the log in systemctl status"))
            if health.hides_other_status:
                self.unread.append((Place(source, output.line), _MIXED))
        return health is not None

    def health_notes(
        self, cluster: Cluster, users: Users, storage: Configured | None = None
    ) -> list[Note]:
        """Return a note for each output that is not healthy. `users` need not have the QDevice."""
        numbered = cluster.nodes if len(self._numbers("nodeid")) >= len(cluster.nodes) else ()
        configured = replace(
            storage or Configured(),
            cluster_name=cluster.name if "totem.cluster_name" in cluster.places else "",
            nodes=len(cluster.nodes),
            links=min(len(node.addresses) for node in cluster.nodes) if self.confs else 0,
            votes={node.id: node.votes for node in numbered},
            addresses={node.id: node.addresses for node in numbered},
            config_versions=self._numbers("config_version")[-1:],
        )
        symptoms = [s for output in self.health for s in output.symptoms(configured)]
        symptoms += (s for one in self.interfaces for s in one.symptoms(cluster, self.addresses))
        notes = [*health_notes(symptoms, {"qdevice": (), **users} if cluster.device else users)]
        places = (one.doubtful_place(cluster, self.addresses) for one in self.interfaces)
        if place := next(filter(None, places), None):
            text = "this interface is down, and is assumed to carry no corosync link"
            notes.append(Note(NoteKind.ASSUMED, place, text, id="log-not-read"))
        if place := next(filter(None, (output.disabled_place for output in self.health)), None):
            text = "this cluster service does not start at boot; enable it with systemctl"
            notes.append(Note(NoteKind.ASSUMED, place, text, id="disabled-at-boot"))
        return notes

    def _numbers(self, key: str) -> list[str]:
        """The numbers that corosync.conf states for a key, as opposed to derived ones."""
        text = self.confs[0][0].text if self.confs else ""
        return re.findall(rf"(?m)^[ \t]*+{key}: *0*(\d+)\b", text)

    def skip(self, output: Output, source: str) -> None:
        """Record as skipped the output of a read-only command, unless it shows the version."""
        if has_any_status(plain_text(output.text)):
            self.unread.append((Place(source, output.line), _MIXED))
        elif version := _VERSION.search(output.text):
            self.version = tuple(map(int, version.groups()))
        elif output.text.strip():
            program = named(output.command) or output.command.partition(" ")[0] or "a command"
            self.skipped.append((Place(source, max(1, output.line - 1)), program))

    def cluster(
        self,
        first: Path,
        supplement: Table | None = None,
        other_keys: Sequence[str] = (),
        property_types: PropertyTypes = PROPERTIES,
    ) -> tuple[Cluster, list[Note]]:
        """A cluster without a name is called after the `first` file. Raises `InputError`."""
        is_plain_name = first.name == "corosync.conf"
        name = (first.resolve().parent.name if is_plain_name else first.stem) or "cluster"
        compared = self.statuses
        if self.confs:
            cluster, notes = self._configured(name)
        elif self.statuses:
            status, *compared = self.statuses
            cluster, notes = cluster_of(status, name, self.names)
        else:
            reason = (
                "the input has no quorum configuration; add the output of cat "
                "/etc/corosync/corosync.conf"
            )
            raise InputError(reason, shown(first))
        for status in compared:
            notes += differences(status, cluster)
            if (own := status.config_version) and {*self._numbers("config_version")} - {own}:
                text = "Config Version differs from corosync.conf; save both again"
                place = status.places["Config Version"]
                notes.append(Note(NoteKind.WARNING, place, text, id="status-differs"))
        device = cluster.device
        node = device and not device.on_node and self.addresses.node_at(device.host, cluster)
        if device and node:
            cluster = replace(cluster, device=replace(device, on_node=node))
            text = qdevice_on(f"node {written(node)}")
            notes.append(
                Note(
                    NoteKind.WARNING,
                    cluster.places["quorum.device.net.host"],
                    text,
                    id="qdevice-on-node",
                )
            )
        cluster = replace(cluster, now=now_of(self.statuses, cluster))
        cluster, more = self.with_unread(cluster)
        notes += more
        if supplement is not None:
            cluster, more = with_settings(
                cluster, supplement.only(*KEYS, *other_keys), property_types
            )
            notes += more
        return cluster, [*dict.fromkeys(notes)]

    def with_unread(self, cluster: Cluster) -> tuple[Cluster, list[Note]]:
        """Makes claims UNKNOWN for what was not read, and says what was skipped."""
        notes = []
        for place, what in self.unread[:3]:
            reason = (
                f"quorate did not read {what} at line {place.line}; remove it if it does not "
                "affect the cluster, or use quorate export-script"
            )
            cluster = replace(cluster, unmodelled=(*cluster.unmodelled, UnmodelledOption(reason)))
            notes.append(
                Note(NoteKind.UNSUPPORTED, place, reason, is_reason=True, id="not-modelled")
            )
        if self.skipped:
            commands = [*dict.fromkeys(command for _, command in self.skipped)]
            if commands[4:]:
                commands[3:] = [f"{len(commands) - 3} more commands"]
            text = f"the output of {enumerated(commands)} was skipped, which affects no result"
            notes.append(Note(NoteKind.DEFAULTED, self.skipped[0][0], text, id="output-not-read"))
        for place, what in self.diagnostics[:1]:
            text = f"quorate does not judge {what}, and assumes it shows no fault"
            notes.append(Note(NoteKind.ASSUMED, place, text, id="log-not-read"))
        return cluster, notes

    def _configured(self, name: str) -> tuple[Cluster, list[Note]]:
        """Read the commonest copy of corosync.conf, and compare the other copies with it."""

        def words(output: Output) -> tuple[str, ...]:
            return tuple(_COMMENT.sub("", output.text).split())

        counts = Counter(words(output) for output, _ in self.confs)
        self.confs.sort(key=lambda conf: (not _shows_all(conf[0].command), -counts[words(conf[0])]))
        cluster, notes = self._read_copy(*self.confs[0], name)
        # A filtered copy already prevents all proofs.
        copies = [(output, source) for output, source in self.confs if _shows_all(output.command)]
        if len(counts) == 1:
            return cluster, notes
        places = [
            Place(source, output.line if output.command else None) for output, source in copies
        ]
        hosts = member_names([output.host for output, _ in copies], places)
        members = []
        for (output, source), host, place in zip(copies, hosts, places, strict=True):
            own, remarks = self._read_copy(output, source, name)
            said = {note.text for note in notes}
            notes += (n for n in remarks if n.kind is NoteKind.WARNING and n.text not in said)
            settings = parse(output.in_place, source, self.version)
            members.append(member_settings(host, place, settings, own))
        return cluster, [*AGREEMENT.notes(members), *notes]

    def _read_copy(self, output: Output, source: str, name: str) -> tuple[Cluster, list[Note]]:
        # Earlier export scripts replaced the version, like every comment, with a bare #.
        comments = {line.strip() for line in output.in_place.split("\n") if "#" in line}
        cluster, notes = read_conf(
            output.in_place, source, name, needs_version=comments != {"#"}, version=self.version
        )
        if not _shows_all(output.command):
            # The filter may have removed what seems to be missing, and already prevents proofs.
            notes = [note for note in notes if note.id != "rejected-config"]
        return cluster, notes


def with_settings(
    cluster: Cluster, table: Table, property_types: PropertyTypes
) -> tuple[Cluster, list[Note]]:
    """Apply a settings file, including the kind of watchdog that each node has."""
    cluster, notes = supplemented(cluster, table, read_steps, property_types)
    hardware = {
        row.name("name", cluster.names, "nodes")
        for row in table.rows("nodes", *cluster.node_keys)
        if row.name("watchdog", ("hardware", "software"), "kinds of watchdog") == "hardware"
    }
    witness = table.table("witness")
    places = {f"witness.{key}": witness.place(key) for key in witness.values}
    for row in table.rows("nodes", *cluster.node_keys):
        places[f"watchdog.{row.name('name', cluster.names, 'nodes')}"] = row.place("watchdog")
    cluster = replace(cluster, places={**cluster.places, **places})
    return replace(cluster, hardware_watchdogs=tuple(sorted(filter(None, hardware)))), [*notes]


def read_cluster(
    paths: Sequence[Path], supplement: Table | None = None, other_keys: Sequence[str] = ()
) -> tuple[Cluster, list[Note]]:
    """The paths have corosync.conf or a status, and statuses to compare with it. `other_keys` are
    those of the supplement that the caller reads. Raises `InputError`."""
    texts = Texts()
    for path in paths:
        texts.add_file(path)
    cluster, notes = texts.cluster(paths[0], supplement, other_keys)
    faults = texts.health_notes(cluster, {})
    return with_present_faults(cluster, faults), [*notes, *faults]
