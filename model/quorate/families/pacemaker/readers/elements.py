"""The elements of a CIB, and their XML. No message quotes the text, which may hold passwords."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from xml.parsers import expat

from quorate.errors import InputError, Place

MOST_ELEMENTS = 300_000
MOST_DEPTH = 40
_BROKEN_NAME = re.compile(r'\s(?:id|name|node|uname|target|type|attribute|devices)="[^"\n<]*+\n')
"""A copy from a terminal may have these. XML reads the break as a blank within the name."""


@dataclass(slots=True, eq=False)
class Element:
    tag: str
    attributes: dict[str, str] = field(default_factory=dict)
    line: int | None = None
    children: list[Element] = field(default_factory=list)
    source: str = ""
    """Its file, if that is not the one of the configuration."""

    @property
    def id(self) -> str:
        return self.get("id")

    def get(self, name: str, default: str = "") -> str:
        return self.attributes.get(name, default)

    def all(self, first: str, *path: str) -> list[Element]:
        """The descendants at this path of tags."""
        elements = [child for child in self.children if child.tag == first]
        for tag in path:
            elements = [c for element in elements for c in element.children if c.tag == tag]
        return elements

    def walk(self) -> Iterator[Element]:
        stack = [self]
        while stack:
            yield (element := stack.pop())
            stack += reversed(element.children)

    def add(self, tag: str, attributes: dict[str, str], line: int | None = None) -> Element:
        self.children.append(child := Element(tag, attributes, line or self.line, [], self.source))
        return child

    def add_pairs(self, pairs: Iterable[tuple[str, str]], line: int | None = None) -> None:
        for name, value in pairs:
            self.add("nvpair", {"name": name, "value": value}, line)

    def section(self, tag: str) -> Element:
        """The child with this tag, which is added if there is none."""
        return next((c for c in self.children if c.tag == tag), None) or self.add(tag, {})


def parse_xml(text: str, source: str, first_line: int = 1) -> Element:
    """The root element."""
    start = len(text) - len(text.lstrip())
    offset = first_line - 1 + text.count("\n", 0, start)
    parser, stack, count = expat.ParserCreate(), [Element("")], 0

    def refuse(reason: str) -> InputError:
        remedy = "save the output of cibadmin --query again"
        return InputError(f"{reason}; {remedy}", Place(source, offset + parser.CurrentLineNumber))

    def enter(tag: str, attributes: dict[str, str]) -> None:
        nonlocal count
        count += 1
        if len(stack) > MOST_DEPTH:
            raise refuse(
                f"elements are nested more than {MOST_DEPTH} deep, which is too deep for a CIB"
            )
        if count > MOST_ELEMENTS:
            raise refuse(f"quorate reads at most {MOST_ELEMENTS:,} elements")
        stack.append(stack[-1].add(tag, attributes, offset + parser.CurrentLineNumber))

    def declare(*_: object) -> None:
        raise refuse("a CIB must not contain a DOCTYPE or entities")

    if broken := _BROKEN_NAME.search(text):
        reason = "this name is broken across lines; save the output of cibadmin --query in a file"
        raise InputError(reason, Place(source, first_line + text.count("\n", 0, broken.end() - 1)))
    parser.StartElementHandler = enter
    parser.EndElementHandler = lambda _: stack.pop()
    parser.StartDoctypeDeclHandler = declare
    try:
        parser.Parse(text[start:], True)
    except expat.ExpatError as error:
        raise refuse(f"this XML is damaged ({expat.ErrorString(error.code)})") from None
    return stack[0].children[0]
