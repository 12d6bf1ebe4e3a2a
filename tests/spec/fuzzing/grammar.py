"""Draws Python code from the files in grammars/.

A file lists the `forms` of each kind of code. In a form, <kind> stands for more code, and <kind+>
for code in which the variable @ is a node. `n` and `m` are nodes, and `k` is -1, 0 or 1. A spec
gets only the `attributes`, `methods` and top-level `definitions` that it uses.
"""

import re
import tomllib
from collections import defaultdict
from functools import cache
from pathlib import Path

from hypothesis import strategies as st

GRAMMARS = {
    path.stem: defaultdict(dict, tomllib.loads(path.read_text(encoding="utf-8")))
    for path in sorted(Path(__file__).with_name("grammars").glob("*.toml"))
}
ATTRIBUTES, METHODS, DEFINITIONS = (
    {name: text for grammar in GRAMMARS.values() for name, text in grammar[table].items()}
    for table in ("attributes", "methods", "definitions")
)

_HOLE = re.compile(r"<([a-z]+)(\+?)>")
_STATE_WEIGHT = 4
"""A spec can use few of the forms that need an attribute, so each is drawn more often."""


def used(table, code):
    """Return the entries of a table that the code names, directly or through other entries."""
    names = set()
    while new := (table.keys() - names).intersection(re.findall(r"\w+", code)):
        names |= new
        code = "\n".join(table[name] for name in new)
    return {name: text for name, text in table.items() if name in names}


@cache
def attributes_in(code):
    code = "\n".join([code, *used(METHODS, code).values()])
    return ATTRIBUTES.keys() & re.findall(r"[.'](\w+)", code)


def _nesting(form):
    """Rank a form by its holes. A node needs no other code, so it counts least."""
    return max((1 if kind == "node" else 2 for kind, _ in _HOLE.findall(form)), default=0)


class Grammar:
    """The forms in the named files that need only the given attributes."""

    def __init__(self, draw, names, attributes):
        self.draw, self._forms = draw, defaultdict(list)
        for name in names:
            for kind, forms in GRAMMARS[name]["forms"].items():
                for form in forms:
                    if attributes_in(form) <= set(attributes):
                        is_favoured = "self." in form and kind in {"do", "int", "bool", "set"}
                        self._forms[kind] += [form] * (_STATE_WEIGHT if is_favoured else 1)
        # Hypothesis shrinks towards the first form.
        for forms in self._forms.values():
            forms.sort(key=_nesting)

    def pick(self, *options):
        return self.draw(st.sampled_from(options))

    def view(self):
        """Draw an integer expression that reads the state."""
        forms = [*self._forms["int"], *(f"int({form})" for form in self._forms["bool"])]
        forms += [f"len({form})" for form in self._forms["set"]]
        forms += [f"sum({form})" for form in self._forms["seq"]]
        return self.expand(self.pick(*(form for form in forms if "self." in form)), 0)

    def expand(self, form, depth=2, variables=()):
        """Fill the holes in a form. Below `depth`, only the simplest forms are used."""
        variable = f"v{len(variables)}"

        def fill(hole):
            kind, binds = hole.groups()
            code = self._code(kind, depth, (*variables, variable) if binds else variables)
            return code.replace("\n", "\n" + re.match(" *", hole.string)[0])

        return "\n".join(_HOLE.sub(fill, line) for line in form.replace("@", variable).split("\n"))

    def _code(self, kind, depth, variables):
        forms = self._forms[kind]
        if kind == "node":
            forms = [*variables * 2 * _STATE_WEIGHT, *forms]
        if depth <= 0:
            limit = 0 if kind == "node" else 1
            forms = [form for form in forms if _nesting(form) <= limit] or forms[:1]
        form = self.pick(*forms)
        return self.expand(form, depth if _HOLE.fullmatch(form) else depth - 1, variables)
