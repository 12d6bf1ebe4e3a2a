"""A compiler bug that a test can place anywhere in a spec, by calling `bug()` there."""

import textwrap

from quorate.spec.compiler import values
from quorate.spec.compiler.statements import Statements

SPEC = """
from dataclasses import dataclass
from typing import Annotated
import quorate as q

class Node(q.Sort):
    sizes = (2, q.ANY)

@dataclass(frozen=True)
class Data:
    term: int
    index: int
    sender: Node
    receiver: Node

def bug():
    return True

class Tested({bases}):
    is_broken: bool = False
    {state}

    @q.action
    def idle(self, n: Node):
        pass

    @q.{role}
    def tested(self{parameters}):
{body}

    @q.always
    def is_sound(self):
        return not self.is_broken
"""


def source(body, state="", *, role="action", parameters="", bases="q.Spec"):
    body, parameters = textwrap.indent(body, " " * 8), parameters and f", {parameters}"
    return SPEC.format(bases=bases, state=state, role=role, parameters=parameters, body=body)


def plant(monkeypatch):
    """Compile `bug()` as False, although it returns True."""
    call = Statements.call

    def mistranslated(self, function, arguments, named):
        if getattr(function, "__name__", "") == "bug":
            return values.plain(False)
        return call(self, function, arguments, named)

    monkeypatch.setattr(Statements, "call", mistranslated)
