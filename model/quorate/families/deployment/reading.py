"""Tracks a cluster's input files, and collects the reader's notes and conditions."""

import os
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from copy import copy
from dataclasses import replace
from functools import cache, cached_property, partial
from importlib import import_module
from itertools import islice
from pathlib import Path, PurePosixPath

from quorate.checker.candidates import is_document, is_inert
from quorate.checker.notes import Note, NoteKind, UnreadLine, unread_note
from quorate.errors import InputError, Place, input_arguments
from quorate.families.deployment.assembly import Assembly
from quorate.families.deployment.doubts import (
    ALL,
    DATA,
    SUBFOLDERS,
    SURVIVAL,
    WRITES,
    Claims,
    Doubts,
)
from quorate.families.deployment.export import HEADING, export_command
from quorate.families.deployment.hosts import TOP, Process
from quorate.families.deployment.recognition import (
    MOST_FILES,
    PASTED,
    STATUS_PAGES,
    DatabaseFiles,
    all_below,
    are_of_several_hosts,
    files_below,
    text_of,
)
from quorate.families.deployment.records import Deployment, Instance, Text, volume_at
from quorate.families.deployment.relevance import (
    HEALTH_COMMAND,
    TRIVIAL_COMMAND,
    is_named_as_status,
    is_overlay,
    matters_as_a_whole,
    may_be_status,
    terms_of_deployment,
)
from quorate.families.deployment.sources import LIMIT, Source, entry_points, source_of, sources
from quorate.families.deployment.values import NOT_YAML, Value
from quorate.families.kit.cluster import Cluster
from quorate.families.kit.databases.family import Database
from quorate.families.kit.health.recognition import may_be_output
from quorate.families.kit.machines import host_of
from quorate.families.kit.supplement import Table
from quorate.families.kit.terminal import outputs_in
from quorate.families.kit.unread_text import is_program, lines_in, lines_in_file, terms_of
from quorate.files.folder import read_text
from quorate.files.source import shown
from quorate.text import LISTED, abridged, enumerated

__all__ = ["ALL", "DATA", "SUBFOLDERS", "SURVIVAL", "WRITES", "Claims", "Reading", "Text"]

_MOST_SEARCHED = 10 * MOST_FILES
"""A repository may have this many files with the suffixes of configuration files."""
_COMMANDS = re.compile(r"(?:cat|etcdctl|patronictl|kubectl|docker|(?:redis|valkey)-cli) ")
_CONTINUED_QUERY = re.compile(
    r"(?m)^(?:\S{0,200}[#$] )(?:sudo |\w++=\S++ )*+(?:kubectl|docker exec|etcdctl|patronictl)\b"
    r"(?:.*\\\r?\n){1,20}+.*"
)
_BARE_COMMAND = re.compile(
    r"(?m)^(?=(?:sudo )?(?:ETCDCTL_\w++=\S++ )*+"
    r"(?:etcdctl|patronictl|kubectl|(?:redis|valkey)-cli) (?!version(?::| \d)))"
)
_FILTER = re.compile(r"(?:^|\| ?)(?:head|tail|awk|sed|cut|[jy]q|e?grep(?! -\w*v\w* \S*#))\b")
_WRITES_HERE_DOCUMENT = re.compile(r"(?m)^[ \t]*+(?:sudo )?(?:cat|tee) (?=[^;&\n]*<<\W*\w)[^;&\n]*")
"""A script may write the very settings that the reader has taken from it."""
_TEMPLATE = re.compile(r"\A#cloud-config|\{[{%]|<%|%\{")
_NOT_YAML_LINE = re.compile(r"(?m)^(?![\s#-]|[\w.-]++:\s).")


class Reading(Doubts):
    """The state of reading one cluster's files.

    A reader takes the texts of each kind. Any text that is left, and matters, prevents all proofs.
    """

    def __init__(
        self, family: DatabaseFiles, paths: Sequence[Path], supplement: Path | None = None
    ) -> None:
        super().__init__(Place.of(paths[0]))
        self.selected: str = (supplement and Table.read(supplement).get("name", str)) or ""
        """The name in the settings file, which chooses one of several clusters."""
        paths = entry_points(paths[0]) or paths
        self._supplement = supplement
        self._real = cache(_real)
        self.family, self.programs = family.product, family.programs
        self._configurations = family.configurations
        self._kind_of, self._statuses = family.kind_of, {*family.statuses, "unit status"}
        self._folder = paths[0] if paths[0].is_dir() else None
        self._used: set[str] = set()
        """The names of the files that the deployment consists of."""
        self._deployed: Sequence[Instance] = ()
        self._unused: list[Text] = []
        self._needed: list[Text] = []
        """The texts that matter whatever they say, because the cluster uses them."""
        self._terms = terms_of(family.product)
        self._is_part = cache(partial(matters_as_a_whole, terms=self._terms))
        self.outline: Callable[[], tuple[Deployment, Reading]] | None = None
        self.outline_conditions: list[str] = []
        """What else must be true for the members to have been counted correctly."""
        self._unconfirmed: dict[str, str] = {}
        self.lacks_members = False
        """Whether the files show at most one member, as a template does."""
        files = [*paths]
        if paths[0].is_dir():
            root, files = paths[0].absolute(), [*islice(files_below(paths[0]), _MOST_SEARCHED + 1)]
        else:
            root = Path(os.path.commonpath([os.path.abspath(path.parent) for path in paths]))
        self._refuse_many(files, _MOST_SEARCHED)
        self._files = files
        self.name = Path(os.path.abspath(root)).name or "cluster"
        own = [p for p in files if family.reads(p) or not os.access(p, os.R_OK)]
        own = [path for path in own if not is_document(path) or path.name in STATUS_PAGES] or own
        self._refuse_many(own, MOST_FILES)
        self._left = [*_texts(family, path, home) for path, home in _homes(own, root).items()]
        every = all_below(paths[0]) if paths[0].is_dir() else paths
        others = (p for p in every if p not in own and (os.path.isdir(p) or not is_inert(p)))
        self._left += (Text("", "", path, TOP) for path in others)
        for source in sources():
            self._left = source.reclassified(self._left, family)
        self._scripts = [t for t in self._left if t.kind and is_program(t.path, t.text)]
        """A reader takes only the settings from these texts, and ignores their other commands."""
        self._has_manifests = any(text.kind == "kubernetes" for text in self._left)
        kinds = {"", *(source.kind for source in sources())}
        self.homes = {t.home.rpartition("/")[2] for t in self._left if t.kind not in kinds} - {TOP}
        """The names of the subfolders that have a host's own files."""

    def _refuse_many(self, files: Sequence[Path], most: int) -> None:
        if len(files) > most:
            remedy = "name the cluster's own files, or copy them to a separate folder"
            raise InputError(f"this folder has over {most} files; {remedy}", self.place)

    @cached_property
    def assembly(self) -> Assembly:
        """The processes of the cluster. The first use reads the deployment, if there is one."""
        given = {s: own for s in sources() if (own := [t for t in self._left if t.kind == s.kind])}
        if not (given and self.family):
            return Assembly(Deployment(), self)
        deploying = {
            source: [t.path for t in texts if source.deploys(self.family, t.path, t.text)]
            for source, texts in given.items()
        }
        self._refuse_alternatives(deploying)
        source = max(given, key=lambda own: bool(deploying[own]))
        self._used.update(text.path.name for text in given[source])
        for other in (other for other in given if deploying[source] and not deploying[other]):
            self._unused += self.take(other.kind)
        if self.family == "sentinel" and any(t.text.startswith(HEADING) for t in given[source]):
            self.condition(WRITES, "a restarted container keeps its latest role and settings")
        deployment: Deployment = import_module(source.reader).read(self.take(source.kind), self)
        self._deployed = deployment.instances
        self.name = deployment.name or self.name
        return Assembly(deployment, self)

    def _refuse_alternatives(self, deploying: Mapping[Source, Sequence[Path]]) -> None:
        choices = [
            own if choice == self._folder else source.companions(choice, paths)
            for source, paths in deploying.items()
            for choice in (source.alternatives(paths) if paths else ())
            for own in [[path for path in paths if path.parent == choice] or paths]
        ]
        if self._folder and len(choices) > 1:
            arguments = (" ".join(input_arguments(shown(p), None) for p in c) for c in choices)
            commands = abridged([f"quorate check {own}" for own in arguments], LISTED)
            reason = f"this folder has {len(choices)} deployments; run {enumerated(commands, 'or')}"
            raise InputError(reason, self.place)

    def mentions(self, pattern: str) -> bool:
        """Whether any input file matches the pattern, including scripts and templates."""
        folder = self._folder or self._files[0].parent
        used = (
            p
            for p in islice(all_below(folder), _MOST_SEARCHED)
            if self._folder or p.name in self._used
        )
        return any(re.search(pattern, text_of(path)) for path in (*self._files, *used))

    def offer_outline(self, make: Callable[[Reading], Deployment]) -> None:
        """Register how to list the instances without settings, in case those cannot be read."""
        before = copy(self)
        before._notes, before._conditions = [*self._notes], [*self._conditions]
        before._unmodelled = {**self._unmodelled}
        self.outline = lambda: (make(before), before)

    @property
    def settings(self) -> Table | None:
        return Table.read(self._supplement) if self._supplement else None

    @property
    def notes(self) -> Sequence[Note]:
        return self._notes

    @property
    def has_unclear_start(self) -> bool:
        """Whether a start command may change settings in a way that quorate cannot follow."""
        return any(own.cause == "set-at-startup" for own in self._unmodelled.values())

    def with_remedy(self, error: InputError) -> InputError:
        """Add the export command to a syntax error in a file that may only quote settings."""
        if error.reason != NOT_YAML or not error.place:
            return error
        path = Path(error.place.source)
        if path.suffix.lower() in PASTED or _TEMPLATE.search(text_of(path)):
            reason = (
                "this is not valid YAML, and the file looks like notes or a template; pass only "
                "the deployed configuration files"
            )
        elif self._folder:
            reason = NOT_YAML
        else:
            return error
        return InputError(self.incomplete(reason).reason, error.place)

    def set_aside(self, *programs: str) -> None:
        """Keep the configuration files that no deployed instance uses from counting as members."""
        for program in filter(self.instances, programs):
            self._unused += self.take(*self._configurations[program])

    def instances(self, *programs: str) -> list[Instance]:
        return [own for own in self.assembly.deployment.instances if own.program in programs]

    @property
    def unread(self) -> Sequence[Text]:
        return [text for text in self._left if self._matters_whole(text) or self._lines_in(text)]

    def _matters_whole(self, text: Text) -> bool:
        """Whether a text is a configuration or a status, so that each of its lines may matter."""
        # A plugin has no terms by which a text could be found harmless.
        if text.kind or text in self._needed or not self._terms:
            return True
        if text.command:
            return may_be_status(text.command) and not self._lines_in(text)
        if text.text:
            return False
        return self._is_status(text.path) or self._is_part(text.path)

    def _is_status(self, path: Path) -> bool:
        return may_be_output(path) and self._kind_of(text_of(path)) in self._statuses

    def _lines_in(self, text: Text) -> Sequence[UnreadLine]:
        terms = (*self._terms, terms_of_deployment(self._used))
        if not (text.text or text.command):
            return lines_in_file(text.path, terms)
        above = (text.command_line or 1) - 1
        return lines_in("\n" * above + text.command + text.text[above:], text.source, terms)

    def check_storage(self, directory: Value, claims: Claims = DATA) -> None:
        """Trust a path such as /var/run/etcd if the pods mount a persistent volume there."""
        pods = (own for own in self._deployed if own.unit.kind == "pod")
        volumes = [*filter(None, (volume_at(directory.text, own.volumes) for own in pods))]
        if not (volumes and all(volume.persists for volume in volumes)):
            super().check_storage(directory, claims)

    def note_invalid(self, settings: Value) -> None:
        """Report the values that `Value.parsed` found invalid."""
        for note in settings.problems():
            self.add_note(note)

    def obstacle(
        self,
        place: Place,
        problem: str,
        remedy: str,
        *,
        id: str,
        is_certain: bool,
        claims: Claims = SURVIVAL,
    ) -> None:
        """Report a defect, or leave the `claims` unknown if something unseen may make up for it."""
        if is_certain:
            self.defect(place, problem, remedy, id=id)
        else:
            self.unknown(claims, place, f"{problem}; {remedy}")

    def unconfirmed(self, condition: str, feature: str) -> str:
        """Return a condition, and record that it holds if the running cluster has the `feature`."""
        self._unconfirmed[condition] = feature
        return condition

    def join_unconfirmed(self) -> None:
        """State the `unconfirmed` conditions as one, because one export settles them all."""
        parts = self._unconfirmed
        if len(parts) < 2:
            return
        joined = (
            f"the running cluster has {enumerated([*parts.values()])} "
            f"(to confirm this, use quorate export-script {self.family})"
        )
        self._conditions = [
            replace(c, what=joined) if c.what in parts else c for c in self._conditions
        ]
        self._notes = [
            replace(n, condition=joined) if n.condition in parts else n for n in self._notes
        ]

    def take(self, *kinds: str) -> list[Text]:
        taken = [text for text in self._left if text.kind in kinds]
        self._left = [text for text in self._left if text.kind not in kinds]
        return taken

    def take_file(self, path: Path) -> Text:
        """Take a file that another file refers to."""
        real = self._real(path)
        self._left = [text for text in self._left if self._real(text.path) != real]
        self._unused = [text for text in self._unused if self._real(text.path) != real]
        self._used.add(path.name)
        return Text("", _read(path), path, "")

    def put_back(self, text: Text) -> None:
        """Count a text as unread, because the reader could not use it after all."""
        self._left.append(text)
        self._needed.append(text)

    def skip(self, unrelated: Iterable[Path], used: Iterable[Path]) -> None:
        """Drop the unrecognised files below `unrelated`, unless they are also below `used`."""
        skipped, kept = {*map(_real, unrelated)}, {*map(_real, used)}

        def is_skipped(path: Path) -> bool:
            nearest = next((p for p in (path, *path.parents) if p in skipped or p in kept), None)
            return nearest is not None and nearest not in kept

        self._left = [
            text for text in self._left if text.kind or not is_skipped(self._real(text.path))
        ]

    def incomplete(self, reason: str) -> InputError:
        """Return the error for files that show no cluster, with the command that collects one."""
        export = f"run the script from quorate export-script {self.family} on each host"
        if self._has_manifests:
            export += f" (for pods: {export_command(self.family, 'kubectl')})"
        return InputError(f"{reason}, or {export}", self.place)

    @property
    def processes(self) -> list[Process]:
        return self.assembly.processes

    def add(self, process: Process) -> Process:
        return self.assembly.add(process)

    def _note_unused(self) -> None:
        """Tell the rest of a repository from the unread files that can change its deployment."""
        instances = self.assembly.deployment.instances
        if not (instances and self._folder):
            self._left += self._unused
            return
        seen = {PurePosixPath(path).name for own in instances for path in own.files.paths()}
        units = {own.unit.name: own.unit.kind for own in instances}

        commands = [own.only_commands() for own in self._terms]

        def may_be_used(text: Text) -> bool:
            is_of_member = text.kind and text.home.rpartition("/")[2] in units
            is_mounted = not text.kind and text.path.name in seen - self._used
            # A container sees only its mounts, but any file may have been copied to a host.
            may_be_copied = "host" in units.values() and not is_named_as_status(text.path)
            is_output = text.path.suffix in PASTED - {""} and text.path.parent == self._folder
            # Files that lie deeper belong to an application or a role.
            is_output |= self._folder in text.path.parents[:2] and is_named_as_status(text.path)
            is_output |= self._is_status(text.path)
            is_other = not os.path.isfile(text.path) or lines_in_file(text.path, commands)
            return any((text.command, is_output, is_of_member, is_mounted, may_be_copied, is_other))

        unused = []
        for text in (*self._unused, *self.take("")):
            if is_overlay(text.path) or may_be_used(text) or not self._matters_whole(text):
                self._left.append(text)
            elif text.kind or not is_named_as_status(text.path):
                unused.append(shown(Path(os.path.relpath(text.path, self._folder))))
        if unused:
            names = enumerated(abridged([*dict.fromkeys(unused)], LISTED))
            said = f"the deployment does not use {names}"
            self.note(NoteKind.ASSUMED, self.place, said, id="unused-files")

    def finished[C: Cluster](self, config: C) -> tuple[C, list[Note]]:
        if self.family and isinstance(config, Database):
            config = self.assembly.placed(config, self.settings)
        self._note_unused()
        self._note_unread()
        conditions = tuple(dict.fromkeys(self._conditions))
        settings = tuple(self._unmodelled.values())
        return replace(config, unmodelled=settings, conditions=conditions), self._notes

    def _note_unread(self) -> None:
        unread, skipped = list[str](), list[str]()
        for text in self._left:
            place = str(Place(text.source, text.command_line))
            if self._matters_whole(text):
                unread.append(place)
            elif lines := self._lines_in(text):
                self.add_note(unread_note(lines))
            elif text.text:
                skipped.append(place)
        other_terms = [replace(own, settings=(), flags="(?!)") for own in self._terms]
        for script in (script for script in self._scripts if script not in self._left):
            rest = _WRITES_HERE_DOCUMENT.sub("", script.text)
            if lines := lines_in(rest, script.source, other_terms):
                self.add_note(unread_note(lines))
        if skipped:
            said = f"the output at {enumerated(abridged(skipped, LISTED))} was not read"
            self.note(NoteKind.UNSUPPORTED, self.place, said, id="unrelated-output")
        is_repository = self._folder and any(map(is_document, self._folder.iterdir()))
        if self.lacks_members and is_repository and self._left and not self._supplement:
            reason = "the files in this folder do not show the members of the cluster"
            raise self.incomplete(f"{reason}; {SUBFOLDERS}")
        if unread:
            said = (
                f"quorate did not read {enumerated(abridged([*dict.fromkeys(unread)], LISTED))}; "
                "remove whatever does not affect the cluster, or accept this note"
            )
            self.note(NoteKind.WARNING, self.place, said, id="not-read")


def _real(path: Path) -> Path:
    """Like `Path.resolve`, but a loop of links is no error."""
    return Path(os.path.realpath(path))


def _read(path: Path) -> str:
    source = source_of(text_of(path))
    return read_text(path, source.limit if source else LIMIT)


def _homes(files: Sequence[Path], root: Path, prefix: str = "") -> dict[Path, str]:
    """Map each file to its outermost subfolder that holds the files of only one host."""
    below: dict[str, list[Path]] = {}
    for path in files:
        *folders, _ = Path(os.path.relpath(path, root)).parts
        below.setdefault(folders[0] if folders else TOP, []).append(path)
    homes: dict[Path, str] = {}
    for name, paths in below.items():
        is_address = not isinstance(host_of(name), str)
        if name != TOP and not is_address and are_of_several_hosts(paths):
            homes |= _homes(paths, root / name, f"{prefix}{name}/")
        else:
            homes |= dict.fromkeys(paths, TOP if name == TOP else prefix + name)
    return homes


def _with_prompts(text: str) -> str:
    """Mark the commands that were copied without a prompt, or typed by a nameless user."""
    if text.startswith("#!"):
        return text
    text = _CONTINUED_QUERY.sub(_on_one_line, text.replace("I have no name!@", "nobody@"))
    return _BARE_COMMAND.sub("$ ", text)


def _on_one_line(command: re.Match[str]) -> str:
    """Join the lines of a continued command, and keep the numbers of the lines below it."""
    return re.sub(r"\\\r?\n>?", " ", command[0]) + "\n" * command[0].count("\n")


def _is_one_document(text: str) -> bool:
    """Whether piped YAML has commands only in its comments and its embedded scripts."""
    starts_as_yaml = text.startswith(("---", "apiVersion:", "kind:", "name:", "services:"))
    return starts_as_yaml and not _NOT_YAML_LINE.search(text) and bool(source_of(text))


def _texts(family: DatabaseFiles, path: Path, home: str) -> Iterator[Text]:
    text = _read(path)
    if path.suffix.lower() not in PASTED or _is_one_document(text):
        yield Text(family.kind_of(text), text, path, home)
        return
    for output in outputs_in(_with_prompts(text), _COMMANDS):
        kind = family.kind_of(output.text)
        if kind and _FILTER.search(output.command):
            reason = (
                "this output was filtered, so settings may be missing; save the complete output"
            )
            raise InputError(reason, Place(shown(path), output.line - 1))
        if not output.text.strip() and re.search(r"\betcdctl .*\balarm list$", output.command):
            continue  # Without an alarm, this command prints nothing.
        should_report = output.text.strip() or HEALTH_COMMAND.match(output.command)
        changes = lines_in(output.command, "command.sh", terms_of(family.product))
        if kind or changes or (should_report and not TRIVIAL_COMMAND.match(output.command)):
            own = TOP if output.command.startswith(("ssh", "docker", "kubectl")) else output.host
            yield Text(
                kind, output.in_place, path, own or home, output.line - 1 or None, output.command
            )
