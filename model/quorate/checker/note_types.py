"""What each type of note means, and how it changes the verdicts.

Every family has a table of its note types by id. A note can therefore never report a doubt while
the affected properties pass as if there were none.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Literal

from quorate.checker.claim import Claim
from quorate.checker.notes import Note
from quorate.checker.property_types import PropertyTypes, is_covered

type Properties = tuple[str, ...]
"""Property names without their arguments, or patterns such as `survives-*`."""

EVERY_PROPERTY: Properties = ("*",)
AVAILABILITY: Properties = ("survives-*", "comes-back-*")
SITE_LOSS = ("survives-*site*", "survives-risk", "survives-cut", "survives-any-two-faults")

USE_EXPORT = "Check a full export of the running cluster (see `quorate export-script --help`)."
USE_KUBECTL_EXPORT = "Export the cluster with `quorate export-script KIND --via kubectl`."


@dataclass(frozen=True)
class NoEffect:
    """The note cannot change any verdict, for the given `reason`."""

    reason: str


@dataclass(frozen=True)
class InConfig:
    """The reader records the same fact in the configuration, which then decides the verdicts.

    The fact makes the `properties` fail, unknown or conditional wherever it matters to them.
    """

    outcome: Literal["fail", "unknown", "conditional"]
    properties: Properties


@dataclass(frozen=True)
class Conditional:
    """A proof of the `properties` holds only if `condition` does, which is a clause after "if"."""

    properties: Properties
    condition: str
    is_often_false: bool = False
    """Whether ordinary set-ups break the condition, so that a summary must name it first."""
    is_about_unread: bool = False
    """Whether the condition is about a part of the files that was not read."""


@dataclass(frozen=True)
class Undecided:
    """The `properties` are UNKNOWN unless they are refuted.

    A user who accepts the note vouches for `condition`, and the proofs become conditional.
    """

    properties: Properties
    condition: str


@dataclass(frozen=True)
class Defect(Undecided):
    """The files have a certain defect, so the check fails unless the user accepts the note.

    The model describes a cluster without the defect, so the `properties` are not proved. The
    note's text ends with the remedy.
    """

    condition: str = "the running cluster does not have this defect"


RENAMED_NOTES = {
    *((family, "blocked-start", "broken-deployment") for family in ("etcd", "patroni", "sentinel")),
    ("patroni", "early-automatic-watchdog", "early-given-watchdog"),
    ("patroni", "one-control-plane", "one-api-server"),
    ("patroni", "watchdog-device", "no-watchdog"),
    ("sentinel", "file-not-kept", "file-rewritten"),
    ("pacemaker", "cloned-mount", "used-twice"),
    ("pacemaker", "colocation-without-role", "address-on-standby"),
    ("pacemaker", "hana-without-address", "address-not-colocated"),
    ("pacemaker", "no-notify", "hidden-notify"),
    ("windows", "not-online", "resource-not-ready"),
    ("windows", "witness-like-dfs", "witness-probably-dfs"),
    ("windows", "witness-site", "witness-disk-site"),
    ("windows", "address-network", "address-in-one-subnet"),
    ("windows", "listener-subnets", "address-in-one-subnet"),
    ("windows", "script-address", "address-in-one-subnet"),
    ("windows", "primary-replica", "primary-not-automatic"),
    ("windows", "unused-group-script", "overridden-group-script"),
    ("windows", "output-not-read", "not-read"),
    ("windows", "unknown-lines", "not-read"),
    ("windows", "unknown-lines", "unrelated-output"),
}
"""A family, an id that stored `[[accept]]` entries name, and a note that once had this id."""


@dataclass(frozen=True)
class NoteType:
    """The `meaning` of the notes with one id, as a sentence for the manual, and their effect.

    The `remedy` may be empty if there is nothing to do except to confirm the effect's condition.
    """

    meaning: str
    effect: NoEffect | InConfig | Conditional | Undecided
    remedy: str = ""


@dataclass(frozen=True)
class Doubt:
    """A note that limits the proofs of some of its family's properties."""

    note: Note
    effect: Conditional | Undecided
    property_types: PropertyTypes | None = field(default=None, compare=False, repr=False)

    @property
    def condition(self) -> str:
        return self.note.condition or self.effect.condition

    @property
    def prevents_proof(self) -> bool:
        return isinstance(self.effect, Undecided) and not self.note.accepted

    @property
    def is_failure(self) -> bool:
        return isinstance(self.effect, Defect) and not self.note.accepted

    def affects(self, claim: Claim) -> bool:
        is_about = not (self.note.about and claim.about) or claim.about in self.note.about
        return is_about and self.affects_property(claim.name)

    def affects_property(self, name: str) -> bool:
        return is_covered(name, self.effect.properties, self.property_types)


def doubts_of(
    notes: Iterable[Note],
    types: Mapping[str, NoteType],
    property_types: PropertyTypes | None = None,
) -> Iterator[Doubt]:
    """The doubts that the notes raise. A plugin need not declare the types of its notes."""
    for note in notes:
        known = types.get(note.id) or COMMON_NOTES.get(note.id)
        if known and isinstance(known.effect, Conditional | Undecided):
            yield Doubt(note, known.effect, property_types)


COMMON_NOTES = {
    "unused-acceptance": NoteType(
        "An `[[accept]]` entry matches no finding or note.",
        NoEffect("the entry hides nothing"),
        "Correct the name in the entry, or delete the entry.",
    ),
    "unused-supplement": NoteType(
        "A settings file was found next to the input, but was not read.",
        Undecided(EVERY_PROPERTY, "the unread settings file does not apply to this cluster"),
        "Name the file after its cluster, as in `corosync.with.toml`, or pass it with `--with`.",
    ),
    "unread-key": NoteType(
        "A key in the settings file has no meaning in its table.",
        NoEffect("the key requires nothing, and describes no component"),
        "Remove the key, or move it to where the message says.",
    ),
    "unchecked-requirement": NoteType(
        "`[survives]` has a requirement that no property of this cluster checks.",
        Undecided(EVERY_PROPERTY, "the unchecked requirement is met"),
        "Change or remove the requirement, as the message suggests.",
    ),
    "empty-site": NoteType(
        "The settings file declares a site that has neither a node nor the witness.",
        Undecided(("survives-*site*", "comes-back-after-site*"), "the site is meant to be empty"),
        "Set `site` on the nodes or the witness in that site, or remove the site.",
    ),
    "not-read": NoteType(
        "A file, a folder or the output of a command was not read, and may affect the cluster.",
        Undecided(EVERY_PROPERTY, "the unread files do not affect the cluster"),
        "Supply the input in a supported form, remove it, or accept the `lines` that it names.",
    ),
    "unrelated-output": NoteType(
        "A file or a part of the input was skipped as unrelated.",
        NoEffect("nothing suggests that it contains cluster settings"),
    ),
    "other-cluster": NoteType(
        "The folder also contains another kind of cluster, which was not checked.",
        Undecided(EVERY_PROPERTY, "the other cluster in the folder is checked separately"),
        "Put each cluster in its own folder, and check both.",
    ),
    "empty-file": NoteType(
        "A status or configuration file is empty or has only an error message, as it does after a "
        "command has failed.",
        Undecided(EVERY_PROPERTY, "the empty file does not belong to this cluster's export"),
        "Run the command again and check its errors, or remove the file.",
    ),
    "incomplete-spec": NoteType(
        "A spec lacks a property or an initial state, has an `@q.end` method with parameters, "
        "never reaches a value, or lets a fault stop its clock.",
        NoEffect("the spec is checked as it is written"),
        "Change the spec as the message suggests.",
    ),
    "unfinished-call": NoteType(
        "In a `q.History` spec, a call never returns, or a client finishes with a pending call.",
        NoEffect("the spec is checked as it is written"),
        "Call `respond` when the operation completes, or `abandon` if the client gives up.",
    ),
    "no-step-between-calls": NoteType(
        "In a `q.History` spec, one step both ends a client's call and starts its next call.",
        NoEffect("the spec is checked as it is written"),
        "Add a `yield` after `respond`, or call `invoke` in another action.",
    ),
    "active-while-down": NoteType(
        "In a `q.Crashes` spec, a step receives or sends for a node that is down, or a fair step "
        "reads its state, without testing whether it is down.",
        NoEffect("the spec is checked as it is written"),
        "Guard the step with `q.require(node not in self.down)`.",
    ),
    "incomplete-override": NoteType(
        "In a `q.Crashes` spec, an overridden `crash` keeps volatile state, or an overridden "
        "`restart` leaves the node down.",
        NoEffect("the spec is checked as it is written"),
        "Call the inherited method through `super()`.",
    ),
    "unneeded-guard": NoteType(
        "No property of a spec needs this guard, or quorate could not decide whether one does.",
        NoEffect("the spec is checked with the guard in place"),
        "Add the property that the guard protects, or remove the guard.",
    ),
    "not-modelled": NoteType(
        "quorate does not model this setting.",
        InConfig("unknown", EVERY_PROPERTY),
        "Remove the setting if you do not need it. Otherwise, test its effect yourself.",
    ),
    "rejected-value": NoteType(
        "The real program rejects the value of a setting that the model uses.",
        Defect(EVERY_PROPERTY, "the installed version ignores the invalid value"),
        "Use one of the values that the message lists.",
    ),
    "fallback-value": NoteType(
        "A setting has an invalid value, and the real program uses another value instead.",
        NoEffect("the model uses the same value as the program"),
        "Use one of the values that the message lists.",
    ),
    "members-differ": NoteType(
        "The members have different values for a setting that is not meant to be per member.",
        NoEffect("the model uses each member's own value, or does not depend on the setting"),
        "Use one value on all members, or accept the note if the difference is intended.",
    ),
    "members-conflict": NoteType(
        "The members differ in a setting that the proofs assume to be the same everywhere.",
        Undecided(EVERY_PROPERTY, "the running members agree on the settings that differ here"),
        "Use one value on all members, and collect their files again.",
    ),
    "unusual-timer": NoteType(
        "A timer differs from its default by a factor of 100 or more.",
        NoEffect("the models have no clocks, and the estimated waits use the value as written"),
        "Check the timer's unit. If the value is intended, accept the note.",
    ),
    "short-detection": NoteType(
        "A timer detects a fault in less than half of its default time, so a brief interruption "
        "can cause a needless failover.",
        NoEffect("the models have no clocks, and allow a failover after any interruption"),
        "Raise the timer, or state what is long enough as `ride_out` under `[objectives]`.",
    ),
    "no-site": NoteType(
        "The cluster has sites, but a node or the witness is not assigned to any of them.",
        Conditional(
            (*SITE_LOSS, "comes-back-after-site*"),
            "anything without a site is outside all listed sites",
        ),
        "Give each node and the witness a `site` in the settings file.",
    ),
}
