"""Settings of a cluster that no model reads and that could change answers.

Claims that such a setting may affect are not asked. A proof would be about a cluster without the
setting, and readers would take it for one about their own. This module names the affected claims
only by kind; `windows.unmodelled` finds out which ones they are.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import assert_never

from quorate.checker.notes import Note, NoteKind
from quorate.errors import Place
from quorate.families.kit.names import rejected
from quorate.families.kit.origin import Origin
from quorate.families.windows.config import Cluster
from quorate.families.windows.config.names import nearest
from quorate.families.windows.membership.claims.names import (
    OF_MEMBERSHIP,
    SURVIVES,
    is_of_membership,
    is_of_roles,
)
from quorate.families.windows.readers.checked import Table
from quorate.families.windows.readers.key import RefusedKeyError, Touches
lazy from quorate.families.windows.groups.claims.names import OF_GROUPS

UNLOCATED_DATABASES = "the location of SQL Server's databases"

NO_CLUSTER = "a cluster that was not supplied"
"""Only SQL Server's own script or query was read."""

NO_DEPENDENCIES = "dependencies between resources"
UNREAD_LOGS = "the content of the cluster logs"
"""These two gaps are usual in a diagnostic capture. `what-if` answers under an assumption."""


@dataclass(frozen=True)
class Unmodelled:
    """A setting that no model reads.

    `setting` is its name and value as the vendor writes them. `why` is half a sentence about what
    it does. It affects claims of the kind that it `touches`: only those with these names if there
    are `claims`, and only those about these groups if `about` names some. `place` is where it was
    read. Converted files store `setting` and readers use it as a key, so it must not be reworded.
    """

    setting: str
    touches: Touches
    why: str
    about: tuple[str, ...] = ()
    claims: tuple[str, ...] = ()
    place: Place = field(default=Place(""), compare=False)

    @property
    def reason(self) -> str:
        """Why a claim that it affects is not asked."""
        if self.setting == NO_CLUSTER:
            return f"not checked, because SQL Server's files do not show the quorum; {self.why}"
        return f"not checked, because quorate does not model {self.setting}: {self.why}"

    @property
    def affects_membership(self) -> bool:
        """Whether nobody can say who runs after given steps."""
        named = any(map(is_of_membership, self.claims))
        return self.touches is not Touches.GROUPS and (named or not self.claims)

    @property
    def leaves_survival_open(self) -> bool:
        """Whether nobody can say what the cluster survives."""
        named = any(name.startswith(SURVIVES) for name in self.claims)
        return self.touches is not Touches.GROUPS and (named or not self.claims)

    @property
    def note(self) -> Note:
        return Note(
            NoteKind.UNSUPPORTED,
            self.place,
            f"quorate does not model {self.setting}: {self.why}; the affected properties are "
            "UNKNOWN",
            is_reason=True,
            id="not-modelled",
        )

    def row(self) -> Table:
        """The row in the native format."""
        lists = {"about": list(self.about), "claims": list(self.claims)}
        return {
            "setting": self.setting,
            "touches": self.touches.value,
            **{name: values for name, values in lists.items() if values},
            "why": self.why,
        }


def unmodelled(rows: Sequence[Table], cluster: Cluster, origin: Origin) -> Iterator[Unmodelled]:
    """The settings in the checked rows of a document. Raises `RefusedKeyError` for an unknown
    group or claim, and for keys that exclude each other: such a row would affect nothing."""
    groups = {group.name.casefold(): group.name for group in cluster.groups}
    places = origin.places([("unmodelled", index) for index in range(len(rows))])
    for index, (row, place) in enumerate(zip(rows, places, strict=True)):
        about = row["about"] or ()
        for number, name in enumerate(about):
            if name.casefold() not in groups:
                raise RefusedKeyError(
                    ("unmodelled", index, "about", number),
                    f"{rejected(name, groups)} is not a group of this cluster; name one, or remove "
                    "the key to mean all groups",
                )
        touches = Touches(row["touches"])
        if about and touches in {Touches.MEMBERSHIP, Touches.SURVIVAL}:
            raise RefusedKeyError(
                ("unmodelled", index, "about"),
                f"properties about {touches.value} do not apply to individual groups; remove this "
                "key",
            )
        yield Unmodelled(
            row["setting"],
            touches,
            row["why"],
            tuple(groups[name.casefold()] for name in about),
            tuple(_claims(row["claims"] or (), Touches.GROUPS if about else touches, index)),
            place,
        )


def _claims(names: Sequence[str], touches: Touches, row: int) -> Iterator[str]:
    """The names without arguments, since a setting affects a claim whatever these are."""
    for number, written in enumerate(names):
        name = written.casefold().partition("(")[0].strip()
        if _is_among(name, touches):
            yield name
            continue
        if _is_among(name, Touches.VOTES):
            wrong = (
                f"{written!r} is not a property about {touches.value}; put it in a separate entry"
            )
        elif meant := nearest(name, (*OF_MEMBERSHIP, *_of_groups())):
            wrong = f"there is no property {written!r}; did you mean {meant!r}?"
        else:
            wrong = f"there is no property {written!r}; use a name that quorate check prints"
        raise RefusedKeyError(("unmodelled", row, "claims", number), wrong)


def _of_groups() -> Sequence[str]:
    return OF_GROUPS


def _is_among(name: str, touches: Touches) -> bool:
    match touches:
        case Touches.VOTES:
            return is_of_membership(name) or is_of_roles(name) or name in _of_groups()
        case Touches.MEMBERSHIP:
            return is_of_membership(name)
        case Touches.SURVIVAL:
            return is_of_membership(name) and name.startswith(SURVIVES)
        case Touches.GROUPS:
            return is_of_roles(name) or name in _of_groups()
        case _:
            assert_never(touches)
