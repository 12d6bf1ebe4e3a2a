"""Assembles generated methods into the source of a spec."""

import re
from dataclasses import dataclass, field
from textwrap import indent

from tests.spec.fuzzing.grammar import ATTRIBUTES, DEFINITIONS, METHODS, attributes_in, used

_PARAMETERS = {"after": "Self", "n": "Node", "m": "Node", "k": "Small", "request": "Request"}


def function(name, body, parameters=None):
    """By default, the parameters are the variables that the body uses."""
    if parameters is None:
        parameters = [name for name in _PARAMETERS if re.search(rf"\b{name}\b", body)]
    signature = ", ".join(["self", *(f"{name}: {_PARAMETERS[name]}" for name in parameters)])
    return f"def {name}({signature}):\n{indent(body, '    ')}"


def method(decorator, name, body, parameters=None):
    return f"@q.{decorator}\n{function(name, body, parameters)}"


def spec_class(name, bases, attributes, methods):
    declarations = "\n".join(f"{name}: {ATTRIBUTES[name]}" for name in attributes)
    members = [declarations, *used(METHODS, "\n".join(methods)).values(), *methods]
    return f"class {name}({', '.join(bases)}):\n" + indent("\n\n".join(members), "    ")


@dataclass
class Draft:
    """A spec under construction. `bases` has the options of each library class."""

    sizes: str = "2"
    sort: str = "Sort"
    bases: dict[str, dict] = field(default_factory=dict)
    methods: list[str] = field(default_factory=list)
    abstract_specs: list[str] = field(default_factory=list)

    @property
    def attributes(self):
        return sorted(attributes_in("\n".join(self.methods)))

    def add(self, *parts):
        self.methods.append(method(*parts))

    def source(self):
        bases = dict(self.bases)
        if "self.invoke" in "".join(self.methods):
            bases["History"] = {"sequential": "Register"}
        options = {name: value for base in bases.values() for name, value in base.items()}
        if "Crashes" in bases:
            owned = [name for name in self.attributes if ATTRIBUTES[name].startswith("dict[Node")]
            options["durable"] = [name for name in owned if name in options["durable"]]
            options["shared"] = [name for name in self.attributes if name not in owned]
        arguments = [f"q.{name}" for name in bases or ["Spec"]]
        arguments += [f"{name}={value}" for name, value in options.items()]
        generated = spec_class("Generated", arguments, self.attributes, self.methods)
        specs = "\n\n".join([*self.abstract_specs, generated])
        definitions = used(DEFINITIONS, specs).values()
        imports = [text for text in definitions if text.startswith(("import", "from"))]
        parts = [
            "\n".join([*imports, "import quorate as q"]),
            f"class Node(q.{self.sort}):\n    sizes = ({self.sizes},)",
            *(text for text in definitions if text not in imports),
            specs,
        ]
        return "\n\n".join(parts) + "\n"
