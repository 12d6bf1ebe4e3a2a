"""The interface between quorate and a family: a kind of cluster with its own configuration files.

A family that is installed under the entry point group `quorate.families` gets every command.
"""

from collections.abc import Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from typing import Any, Literal, Protocol

from quorate.checker.claim import Acceptance, Claim
from quorate.checker.interruptions import NO_TRIGGERS, Interruption, Tolerance
from quorate.checker.model import Mutant, Scenario, Subject, SymmetryClass
from quorate.checker.note_types import RENAMED_NOTES, Doubt, NoteType, doubts_of
from quorate.checker.notes import Note, NoteKind, unread_note
from quorate.checker.property_types import PropertyTypes
from quorate.checker.qualifiers import Qualifier, qualifiers, why_unproved
from quorate.checker.snapshot import Snapshot
from quorate.checker.takeovers import Objectives, Takeover
from quorate.errors import InputError, Place, input_arguments
from quorate.files.folder import peek
from quorate.system import Trace
lazy from quorate.checker.procedure import Procedure

HEAD = 16 * 1024
"""A family recognises a file by its name and this many characters."""


@dataclass(frozen=True)
class Loaded[C: Subject]:
    """A configuration that a `family` has read from the file or folder `source`.

    `supplement` is the settings file, if any, and `others` are further inputs for the same cluster.
    `notes` record what the reader did not understand, assumed or doubts.
    """

    family: Family[C]
    config: C
    source: str
    notes: tuple[Note, ...] = ()
    supplement: str | None = None
    others: tuple[str, ...] = ()
    files_read: frozenset[Path] = field(default=frozenset(), kw_only=True, compare=False)
    """The files that the reader opened, if the cluster was found by a search or is listed."""
    listed_as: str = field(default="", kw_only=True)
    """The name in quorate.toml, if that file lists the cluster."""
    is_baseline: bool = field(default=False, kw_only=True)
    """Whether quorate.toml lets the check fail, so that only a change for the worse counts."""
    snapshot: Snapshot | None = field(default=None, kw_only=True, compare=False, repr=False)
    """What the input shows about the cluster's state, if it consists only of statuses."""
    unhealthy_state: Snapshot | None = field(default=None, kw_only=True, compare=False, repr=False)
    """The state that the verdict names, if the statuses show a fault or are unclear."""

    @property
    def state_prevents_pass(self) -> bool:
        """Whether the state rules out a pass. With a configuration, only an outage does so here,
        because the reader's notes say which proofs a lesser fault affects."""
        return bool(self.unhealthy_state and (self.snapshot or self.unhealthy_state.outages))

    @property
    def arguments(self) -> str:
        """The command-line arguments that load this configuration again, for use in hints."""
        *before, last = self.source, *self.others
        paths = (input_arguments(path, None) for path in before)
        return " ".join((*paths, input_arguments(last, self.supplement)))

    def notes_as_accepted(self) -> list[Note]:
        """The notes, each with the reason for which the user's file accepts it, if any."""
        entries = self.family.acceptances(self.config)
        notes = []
        for note in self.notes:
            matching = [entry for entry in entries if self.accepts(entry, note)]
            known = {fingerprint for entry in matching for fingerprint in entry.lines}
            others = [line for line in note.lines if line.fingerprint not in known]
            if matching and others and all(entry.lines for entry in matching):
                notes.append(unread_note(others))
            else:
                notes.append(replace(note, accepted=matching[-1].reason) if matching else note)
        return notes

    def accepts(self, entry: Acceptance, note: Note) -> bool:
        """Whether an `[[accept]]` entry covers a note, by its current or its former id."""
        if not (entry.note and note.can_be_accepted):
            return False
        if entry.lines and not any(line.fingerprint in entry.lines for line in note.lines):
            return False
        return entry.note == note.id or (self.family.name, entry.note, note.id) in RENAMED_NOTES

    @cached_property
    def doubts(self) -> tuple[Doubt, ...]:
        """The notes that make proofs conditional or UNKNOWN."""
        family = self.family
        return tuple(doubts_of(self.notes_as_accepted(), family.note_types, family.property_types))

    @property
    def defects(self) -> list[Note]:
        """The notes about certain defects, which fail the check because nobody accepted them."""
        return [doubt.note for doubt in self.doubts if doubt.is_failure]

    def qualifiers(self, claim: Claim) -> tuple[Qualifier, ...]:
        """Return everything that limits a proof of a claim about this configuration."""
        doubts = (doubt for doubt in self.doubts if doubt.affects(claim))
        return qualifiers(claim, doubts, self.family.why_unknown(self.config, claim))

    @property
    def conditions(self) -> list[str]:
        """The conditions of all doubts, for an answer that is not about a single property."""
        return [*dict.fromkeys(doubt.condition for doubt in self.doubts)]

    @property
    def why_survival_is_unknown(self) -> str | None:
        """The note, if any, that leaves open whether the cluster keeps running after a fault.

        Notes about the present state do not count, because a simulation states where it starts.
        """
        doubts = (doubt for doubt in self.doubts if doubt.note.kind is not NoteKind.NOW)
        return why_unproved(Qualifier.of(d) for d in doubts if d.affects_property("survives-crash"))


@dataclass(frozen=True)
class Shell:
    """A shell in which suggested commands are run, with its comment prefix."""

    name: str = "shell"
    comment: str = "#"


@dataclass(frozen=True)
class Command:
    """A command to run verbatim, apart from placeholders in <brackets>."""

    text: str


@dataclass(frozen=True)
class ByHand:
    """An instruction for a manual step that has no command."""

    text: str


@dataclass(frozen=True)
class Snippet(ByHand):
    """One line to paste into a file, which reports show verbatim."""


@dataclass(frozen=True)
class SqlStatement(ByHand):
    """A statement to run in a database client, which a report's fix quotes."""

    server: str = ""


@dataclass(frozen=True)
class Commands:
    """The steps that make a change on the real cluster, in this order, and those that undo it."""

    shell: Shell = Shell()
    make: tuple[Command | ByHand, ...] = ()
    undo: tuple[Command | ByHand, ...] = ()


@dataclass(frozen=True)
class Edit[C: Subject]:
    """A changed configuration. `decision` is a phrase that starts with a verb."""

    config: C
    decision: str
    commands: Commands = Commands()
    only_for: tuple[str, ...] = field(default=(), kw_only=True)
    """If it names properties, the edit is tried only when one of them fails."""


class Waiver(str):
    """A remedy that accepts a failure instead of fixing it. Reports show real fixes first."""

    __slots__ = ()


class OnRequest(str):
    """The description of a skipped check that the user can request by its `name`."""

    name: str

    @classmethod
    def of(cls, what: str, name: str) -> OnRequest:
        text = cls(f"{what} (use --property {name})")
        text.name = name
        return text


@dataclass(frozen=True)
class Variant:
    """The `claims` about a configuration under the rules of other `versions`, which sentences call
    `title`. They are compared with the claims about the whole, whose `scope` follows "every
    verdict". `remark` says what was not compared."""

    title: str
    versions: tuple[str, ...]
    claims: tuple[Claim, ...]
    scope: str = ""
    remark: str = ""


@dataclass(frozen=True)
class Transient:
    """A violation that ends by itself within moments, in every cluster of its kind. `during` opens
    a sentence about one; `remark` is said once for all."""

    during: str
    remark: str


@dataclass(frozen=True)
class Avoidable:
    """A counterexample that the owner can rule out, and a sentence that says how."""

    trace: Trace
    remedy: str


@dataclass(frozen=True)
class Quotable:
    """The words of a family's files that a report may quote, separated by blanks.

    `settings` are the modelled settings and sections whose value is never a secret. `keywords` are
    the other fixed words of their lines. Case does not matter, `-` is the same as `_`, and `0`
    stands for any number.
    """

    settings: str = ""
    keywords: str = ""

    def __or__(self, other: Quotable) -> Quotable:
        return Quotable(f"{self.settings} {other.settings}", f"{self.keywords} {other.keywords}")


@dataclass(frozen=True)
class Chapter:
    """A part of the gallery. `shows` lists the values of `Claim.shown` that belong there."""

    title: str
    opening: str
    shows: tuple[Hashable, ...] = ()


@dataclass(frozen=True)
class ConfigFile:
    """A file, or a folder whose files describe one cluster together, its supplement, and `others`
    that are read with it. Of a folder, the files `inside` are read (by default those at its top),
    and its `subfolders` are not searched for more configurations."""

    path: Path
    supplement: Path | None = None
    others: tuple[Path, ...] = ()
    inside: tuple[Path, ...] = ()
    subfolders: tuple[Path, ...] = ()

    @property
    def paths(self) -> tuple[Path, ...]:
        return self.path, *self.others


@dataclass(frozen=True)
class Example:
    """A configuration to start from. `summary` describes it in one line. For a folder, `text` has
    the text of each file by its path there."""

    file_name: str
    summary: str
    text: str | Mapping[str, str]


class Recogniser(Protocol):
    """Detects which files belong to a family. Every command uses it, so it should load quickly."""

    def recognises(self, path: Path, head: bytes) -> bool:
        """Whether the file is in one of the family's formats. `head` is empty for a folder."""

    def together(self, paths: Sequence[Path]) -> Iterable[Sequence[Path]]:
        """Return the groups of paths that describe a single cluster.

        A family that is consulted earlier may take files that a later family also recognises.
        """
        return ()

    def find(self, folder: Path, files: Sequence[Path]) -> Iterable[ConfigFile]:
        """The configurations among the `files` of one folder in a repository."""
        return [ConfigFile(path) for path in files if self.recognises(path, head_of(path))]


class Reader[C: Subject](Protocol):
    """Parses files into a configuration, and provides example files."""

    name: str

    note_types: Mapping[str, NoteType] = {}
    """The meaning and the effect of the reader's notes, by their id."""

    def read(self, path: Path, supplement: Path | None) -> Loaded[C]:
        """Read a configuration from a file or folder.

        Raises `InputError`, with a location and a remedy, if the input cannot be used.
        """

    def read_together(self, paths: Sequence[Path], supplement: Path | None) -> Loaded[C]:
        """Read one configuration from several paths, as grouped by `together` or `find`."""
        raise InputError(f"the family {self.name!r} reads one file at a time", Place.of(paths[0]))

    def dump(self, config: C) -> str:
        """The configuration as the lines of a file, for the diffs of compare and advise."""

    def file_diff(self, before: C, after: C) -> tuple[str, str] | None:
        """Return the changed lines and a diff of the user's own file, if the family edits files."""
        return None

    def convert(self, loaded: Loaded[C]) -> str:
        """The file that `quorate convert` writes."""
        return self.dump(loaded.config)

    def config_schema(self) -> Mapping[str, Any]:
        """Return the JSON Schema of the file that `quorate convert` writes."""
        raise InputError(f"the family {self.name!r} has no schema")

    def export_script(self) -> str:
        """A script that collects the configuration on a node."""
        raise InputError(f"the family {self.name!r} has no export script")

    def container_export_script(self, via: Literal["compose", "kubectl"]) -> str:
        """Return a script that exports a whole cluster from its containers."""
        raise InputError(
            f"--via {via} does not apply to {self.name}; use it with etcd, patroni or sentinel"
        )

    def examples(self) -> Mapping[str, Example]:
        """The files that `quorate init` writes, by their name."""
        return {}


class ClaimSource[C: Subject](Protocol):
    """Provides the claims to check for a configuration, and the candidate fixes."""

    property_types: PropertyTypes | None = None
    """The type of each property, by its name. Without a table, types are inferred from names."""

    def claims(self, config: C) -> Iterable[Claim]:
        """Every claim that applies, the most important first."""

    def claims_on_request(self, config: C) -> Iterable[Claim]:
        """Return the claims that are checked only when the user names them."""
        return ()

    def why_unknown(self, config: C, claim: Claim) -> str | None:
        """Return why the claim must stay UNKNOWN, if an unmodelled setting may affect it."""
        return None

    def promising(self, config: C, name: str) -> C | None:
        """Return the configuration with the named claim's requirement enabled, for `--property`."""
        return None

    def required_properties(self, config: C) -> Sequence[str]:
        """Return the names in `survives.properties`. `Selection` adds and requires their claims."""
        return ()

    def acceptances(self, config: C) -> Sequence[Acceptance]:
        """Return the `[[accept]]` entries in the user's file."""
        return ()

    def avoidable(self, claim: Claim) -> Avoidable | None:
        """Return a counterexample that a better design of the same shape would not have.

        This is asked once a claim with a `limit` is refuted, and turns the limit into a warning.
        """
        return None

    def safeguards(self, config: C) -> Mapping[str, bool]:
        """Return the protections that no property covers, each with whether it is switched on.

        `compare` fails if one is switched off. Each key completes "The cluster no longer has ...".
        Leave a protection out if the files do not show it.
        """
        return {}

    def start_order(self, config: C) -> Mapping[str, Sequence[str]]:
        """Return every step, such as "the start of web", with the steps that it has to wait for.

        `compare` fails if two steps remain, but one no longer waits for the other.
        """
        return {}

    def variants(self, config: C) -> Iterable[Variant]:
        """Other versions of the program, if the file does not say which one runs."""
        return ()

    def edits(self, config: C) -> Iterable[Edit[C]]:
        """Return the candidate fixes for `advise`, each of which makes a single change."""
        return ()

    def precautions(self, config: C) -> Iterable[tuple[Edit[C], str]]:
        """Return candidate fixes for warnings, each with its reason.

        If no check fails, `advise` offers the first that removes a warning and makes nothing worse.
        """
        return ()

    def notes_on(self, config: C, place: Place) -> Iterable[Note]:
        """Return the notes that follow from a configuration alone, which a fix can remove."""
        return self.timer_notes(config, place)

    def service_edits(self, config: C, service: str) -> Iterable[Edit[C]]:
        """Return changes to one service, to find out which of its warnings share a cause."""
        return ()

    def timer_notes(self, config: C, place: Place) -> Iterable[Note]:
        """Return warnings about timers that do not fit together. `advise` never adds one."""
        return ()

    def symmetry_class(self, claim: Claim) -> SymmetryClass | None:
        """A key that is equal only for claims about the same system and property, apart from
        names. A run decides one claim for all that have it, even in other configurations."""
        return None


class Storage[C: Subject](ClaimSource[C], Protocol):
    """Keeps scenarios in trace lines and certificates, and finds their claims again."""

    def encode(self, scenario: Any) -> Mapping[str, Any]:
        """A scenario as JSON values, for trace lines and certificates."""

    def decode(self, data: Mapping[str, Any]) -> Scenario:
        """Rebuild a scenario from the output of `encode`.

        Raises `InputError`, `KeyError`, `TypeError`, `ValueError` or `AttributeError` for invalid
        data.
        """

    def migrated_line(self, data: Mapping[str, Any]) -> tuple[Mapping[str, Any], str] | None:
        """Return a trace line of an older format in the current one, with a notice for the user."""
        return None

    def claims_under(self, scenario: Scenario) -> Iterable[Claim]:
        """Return the claims for a scenario, to validate stored traces and certificates.

        The result may also include claims for other scenarios.
        """
        config: Any = scenario.subject
        return (*self.claims(config), *self.claims_on_request(config))

    def has_claim(self, name: str) -> bool:
        """Whether any configuration has a claim of this name, without its arguments. No certificate
        of another claim may then bear it."""
        return False

    def mutant(self, scenario: Scenario, name: str) -> Mutant:
        """The mutant that a trace line names. Raises `KeyError` if there is none."""
        # A mutant includes the faults of its scenario, so this scenario's own must win.
        claims = sorted(self.claims_under(scenario), key=lambda claim: claim.scenario == scenario)
        return {mutant.name: mutant for claim in claims for mutant in claim.mutants}[name]


class Reporter[C: Subject](Protocol):
    """Provides the family-specific text and data in reports."""

    chapters: Sequence[Chapter] = ()

    caveat: str = ""
    """A sentence about the model that belongs beside every result."""

    quotable: Quotable = Quotable()
    """The words that are known to be safe in a line that a report quotes."""

    def describe(self, config: C) -> str:
        """Describe the configuration in one line that begins with its name."""

    def remedies(self, config: C, claims: Sequence[Claim]) -> Iterable[str]:
        """Return sentences that explain how to fix the refuted claims of one check."""
        return ()

    def not_checked(self, config: C) -> Iterable[str]:
        """Return the default checks that are disabled, each with the setting responsible."""
        return ()

    def wording(self, config: C, text: str) -> str:
        """Rewrite a sentence in the product's own terms, for the default `check` report."""
        return text

    def places(self, config: C, claims: Sequence[Claim]) -> Sequence[Place | None]:
        """For each claim, the line of the file that it is about."""
        return [None] * len(claims)

    def place_of_fix(self, config: C, edit: Edit[Any], claim: Claim) -> Place | None:
        """Return the line that an edit changes to repair the claim, or where its addition belongs.

        If there is none, reports show the claim's own place.
        """
        return None

    def remarks(self, config: C, claims: Sequence[Claim], *, complete: bool) -> Iterable[str]:
        """Sentences below the verdicts of these claims; `complete` unless the user chose them."""
        return ()

    def transient(self, claim: Claim) -> Transient | None:
        return None

    def facts(self, config: C) -> Mapping[str, str]:
        """A few short values by their names, as columns in the list of an audit."""
        return {}

    def json_keys(self, config: C) -> Mapping[str, Any]:
        """More keys for the JSON of `check`."""
        return {}

    def json_schemas(self) -> Mapping[str, Any]:
        """Return the JSON Schema of each key in `json_keys`."""
        return {}


class TakeoverSource[C: Subject](Protocol):
    """Estimates the wait and the data loss after each single fault."""

    def objectives(self, config: C) -> Objectives:
        return Objectives()

    def takeovers(self, loaded: Loaded[C], *, required_only: bool) -> Iterable[Takeover]:
        """Return the answers for each single fault, or for those that need a recovery.

        Every `check` asks for the latter, so they have to be quick.
        """
        return ()

    def procedure(self, config: C) -> Procedure:
        """Return how a node is drained for maintenance, and what to wait for after its return."""
        return Procedure()

    def tolerance(self, config: C, interruption: Interruption) -> Tolerance:
        """Return the timers that react to an interruption in a healthy cluster."""
        return NO_TRIGGERS

    def why_timers_are_unknown(self, config: C) -> str | None:
        """Return an unmodelled setting that may replace the timers in `tolerance`, if any."""
        return None

    def required_steps(self, config: C) -> Iterable[str]:
        """Return the step of each required `what_if` scenario that has only one."""
        return ()

    def further_takeovers(self, loaded: Loaded[C], kind: str) -> Iterable[Takeover]:
        """Return the answers for required faults that `takeovers` lacks.

        `kind` is a step such as "freeze db1", or "freeze" for every target. Without an answer, the
        objectives are unknown.
        """
        return ()

    def left_out(self, config: C, claim: Claim) -> Iterable[str]:
        """Name what can stop the claim's service in this cluster, although the claim omits it.

        This is asked if an outcome contradicts a proof. With no answer, that is reported as a bug.
        """
        return ()

    def ride_out_edits(self, config: C, seconds: float) -> Iterable[Edit[C]]:
        """Return changes to the shortest supported timers that ride out an isolation this long.

        List first the change that lowers no timer.
        """
        return ()

    def objective_edits(self, config: C) -> Iterable[tuple[Edit[C], str]]:
        """Return changes that shorten a wait or protect data, each with a sentence on its cost.

        List the mildest first, with a few values for each timer. `advise` combines and checks them.
        """
        return ()


class Family[C: Subject](
    Recogniser, Reader[C], Storage[C], Reporter[C], TakeoverSource[C], Protocol
):
    """Support for one kind of cluster: its file formats, claims and report text.

    `C` is the configuration: frozen, hashable, picklable, and with a `name`.

    Derive from this class and write the `REQUIRED` methods; the others have defaults. The scenarios
    of the claims have an attribute `family` with the family's name, so that trace lines and
    certificates can store them.
    """


REQUIRED = ("recognises", "read", "claims", "describe", "dump", "encode", "decode")


def head_of(path: Path) -> bytes:
    """Return the beginning of a file's text in UTF-8, or nothing for a folder."""
    return peek(path).head[:HEAD].encode()
