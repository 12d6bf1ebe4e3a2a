"""Helps readers to word their notes."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from quorate.checker.notes import Note, NoteKind
from quorate.errors import Place
from quorate.families.windows.config import Attribute, Element, Item
from quorate.files.decoding import WINDOWS_1252
from quorate.files.source import SourceFile

_NAMED = 4


@dataclass(frozen=True)
class Remark:
    """One sentence about one element of a cluster, whatever file it comes from. The importer adds
    the place, which makes it a note."""

    kind: NoteKind
    element: Element
    text: str
    id: str
    about: tuple[str, ...] = ()
    subjects: tuple[str, ...] = ()

    def at(self, place: Place) -> Note:
        return Note(
            self.kind, place, self.text, id=self.id, about=self.about, subjects=self.subjects
        )


def first_few(names: Sequence[str]) -> str:
    """The first four names in quotation marks, and how many more there are."""
    return few_of([*map(quoted, names)])


def few_of(texts: Sequence[str], between: str = ", ") -> str:
    """The first four texts, and how many more there are."""
    more = f" and {len(texts) - _NAMED} more" if len(texts) > _NAMED else ""
    return between.join(texts[:_NAMED]) + more


def quoted(name: str) -> str:
    """A name on one line. Backslashes, as in the path of a share, are not doubled."""
    return repr(name).replace("\\\\", "\\")


def gathered(
    kind: NoteKind, sentence: str, items: Sequence[tuple[Element, str]], *, id: str
) -> Iterator[Remark]:
    """One remark about everything in `items`, which has elements and names; none if it is empty.
    The remark belongs to the first element and names the first few."""
    if items:
        elements, names = zip(*items, strict=True)
        text = f"{sentence}: {first_few(names)}"
        yield Remark(kind, elements[0], text, id=id, about=groups_of(elements), subjects=names)


def groups_of(elements: Iterable[Element]) -> tuple[str, ...]:
    """The names of the groups that contain these elements."""
    items = (element[0] for element in elements if isinstance(element[0], Item))
    return tuple(dict.fromkeys(item.name for item in items if item.of is Attribute.GROUPS))


def encoding_notes(file: SourceFile) -> Iterator[Note]:
    """A note if the code page of a file was guessed."""
    if file.encoding == WINDOWS_1252:
        yield Note(
            NoteKind.ASSUMED,
            Place(file.source),
            f"{quoted(file.source)} is not UTF-8 and is read as Windows-1252; if names look wrong, "
            "save it as UTF-8",
            id="encoding",
        )
