"""Turns the text of `pcs config` into the elements of a CIB. It knows the layouts of pcs 0.9 to
0.12. No message quotes the text, which may hold passwords."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from itertools import pairwise, takewhile

from quorate.errors import InputError, Place
from quorate.families.pacemaker.readers.elements import MOST_DEPTH, MOST_ELEMENTS, Element

_LONGEST_LINE = 20_000
_PAIR = re.compile(r'(?<!\S)("[^"]*+"|[^\s="]++)=("(?:[^"\\]++|\\.)*+"(?!\S)|\S*+)')
_ID = re.compile(r"\(id: ?([^\s()]++)\)")
_DETAIL = re.compile(r"\(([\w-]++)[:=] ?([^()]*+)\)")
_LABEL = re.compile(r"[A-Z][A-Za-z ]*+(?: \(\w++\))?:(?: |$)")
_RESOURCES = {
    "Resource": "primitive",
    "Group": "group",
    "Clone": "clone",
    "Master": "master",
    "Bundle": "bundle",
}
_BLOCKS = {
    "Attributes": "instance_attributes",
    "Meta Attrs": "meta_attributes",
    "Meta Attributes": "meta_attributes",
    "Utilization": "utilization",
}
_CONSTRAINTS = {
    "Location": "rsc_location",
    "Ordering": "rsc_order",
    "Order": "rsc_order",
    "Colocation": "rsc_colocation",
    "Ticket": "rsc_ticket",
}
HEADING = re.compile(
    r"(Cluster Name|Corosync Nodes|Pacemaker Nodes|Resources|Stonith Devices|Fencing Levels|Alerts"
    r"|(?:Location|Ordering|Order|Colocation|Ticket)(?: Set)? Constraints|Resources Defaults|Tags"
    r"|Operations Defaults|Cluster Properties|Node Attributes|Quorum|UID/GID):"
)
_SKIPPED = {"Cluster Name", "Corosync Nodes", "Pacemaker Nodes", "Alerts", "UID/GID", "Tags"}
"""Below these headings, any text would pass for what belongs there."""
_UNKNOWN_LINE = (
    "quorate does not know this line of pcs config; supply the output of cibadmin --query"
)


@dataclass(slots=True)
class _Line:
    """A line of pcs output, with the lines that are indented below it."""

    text: str
    number: int
    indent: int
    below: list[_Line] = field(default_factory=list)
    width: int = 0
    """That of the terminal, as far as the lines that pcs wraps show it."""

    @property
    def label(self) -> str:
        """What precedes the colon, without a remark such as (expired)."""
        return self.text.partition(":")[0].partition(" (")[0]

    @property
    def rest(self) -> str:
        return self.text.partition(":")[2].strip()

    def walk(self) -> Iterator[_Line]:
        for line in self.below:
            yield line
            yield from line.walk()

    @property
    def whole(self) -> str:
        """The line's text joined with everything below it, since pcs wraps long lines."""
        return _joined(self.text, *(line.text for line in self.walk()))

    @property
    def pair(self) -> str:
        """The unwrapped text of one NAME=VALUE pair, like `whole`. pcs also breaks a word that is
        longer than the line. A value with a blank is quoted, and a line that is broken within a
        word is the longest."""
        lines = [self, *self.walk()]
        if '"' not in self.text:
            return "".join(line.text for line in lines)
        width = self.width or max(line.indent + len(line.text) for line in lines)
        texts = [self.text]
        for above, line in pairwise(lines):
            word = texts[-1].rpartition(" ")[2] + line.text.partition(" ")[0]
            if above.indent + len(above.text) == width and line.indent + len(word) > width:
                texts[-1] += line.text
            else:
                texts.append(line.text)
        return _joined(*texts)


def _joined(*lines: str) -> str:
    """Join wrapped lines. In a terminal, pcs breaks lines at blanks, and after a hyphen between
    letters."""
    return re.sub(r"(?<=[^\W\d]-)\n(?=[^\W\d])", "", "\n".join(lines)).replace("\n", " ")


def parse_pcs(text: str, source: str) -> tuple[Element, dict[str, str]]:
    """The CIB, and the quorum options by their paths in corosync.conf."""
    reader = _Reader(source)
    sections = _sections(text, source)
    for section in sections:
        reader.section(section)
    if not any(section.label == "Cluster Properties" for section in sections):
        # pcs prints them after the constraints, and every cluster that has run has some.
        reason = "this text has no Cluster Properties; supply the whole output of pcs config"
        raise InputError(reason, source)
    return reader.root, reader.quorum


def parse_pcs_parts(texts: Mapping[str, str], source: str) -> Element:
    """Build a CIB from the output of commands such as `pcs resource config`. Each text is keyed by
    its heading in `pcs config`."""
    reader = _Reader(source)
    for heading, text in texts.items():
        for section in _sections(text, source, heading):
            reader.section(section)
    return reader.root


def _sections(text: str, source: str, heading: str = "") -> list[_Line]:
    """Split pcs output into sections. `heading` applies to the lines before the first heading."""
    stack = [_Line("", 0, -2)]
    if heading:
        stack.append(_Line(f"{heading}:", 1, -1))
        stack[0].below.append(stack[1])
    margin, seen = 0, set[str]()
    for number, written in enumerate(text.splitlines(), 1):
        content, place = written.strip(), Place(source, number)
        if len(written) > _LONGEST_LINE or number > MOST_ELEMENTS or len(stack) > MOST_DEPTH:
            raise InputError(
                "this is too long for pcs config; supply the output of cibadmin --query", place
            )
        indent = len(written.expandtabs()) - len(written.expandtabs().lstrip())
        # A copy from a page may indent all lines but the first.
        is_early = len(seen) < 2 and not heading
        if (match := HEADING.match(content)) and (indent <= margin or is_early):
            if match[0] in seen:
                raise InputError(
                    "this heading appears twice; supply the output of pcs config only once", place
                )
            seen.add(match[0])
            margin, indent = indent, -1
        elif not content or (indent <= margin and re.match(r"(?:Warning: .*|#.*)$", content)):
            continue
        elif indent <= margin and _PAIR.match(content) and (block := _open_block(stack)):
            # pcs drops the indentation of a word that fits the terminal only without it.
            indent = block.indent + 2
        elif indent <= margin and not heading and stack[1:] and stack[1].label in _SKIPPED:
            raise InputError(_UNKNOWN_LINE, place)
        while stack[-1].indent >= indent:
            stack.pop()
        stack[-1].below.append(line := _Line(content, number, indent))
        stack.append(line)
    wrapped = [
        *section.walk()
        for section in stack[0].below
        if section.label in {"Resources", "Stonith Devices"}
    ]
    width = max(
        (line.indent + len(line.text) for line in wrapped if line.indent > margin), default=0
    )
    for line in wrapped:
        line.width = width
    return stack[0].below


def _open_block(stack: list[_Line]) -> _Line | None:
    """A set of attributes that has each on a line of its own."""
    return next((line for line in stack if line.label in _BLOCKS and "=" not in line.rest), None)


def _pairs(text: str) -> list[tuple[str, str]]:
    def unquoted(word: str) -> str:
        is_quoted = len(word) > 1 and word[0] == word[-1] == '"'
        return word[1:-1].replace('\\"', '"') if is_quoted else word

    return [(unquoted(name), unquoted(value)) for name, value in _PAIR.findall(text)]


class _Reader:
    def __init__(self, source: str) -> None:
        self.source, self.root, self.quorum = source, Element("cib"), dict[str, str]()
        self.configuration = self.root.add("configuration", {})
        self.nodes: dict[str, Element] = {}

    def error(self, line: _Line) -> InputError:
        return InputError(_UNKNOWN_LINE, Place(self.source, line.number))

    def match(self, pattern: str, line: _Line, text: str | None = None) -> re.Match[str]:
        if match := re.fullmatch(pattern, line.text if text is None else text):
            return match
        raise self.error(line)

    def add(self, section: str, tag: str, line: _Line, **attributes: str) -> Element:
        return self.configuration.section(section).add(tag, attributes, line.number)

    def node(self, name: str, line: _Line) -> Element:
        if name not in self.nodes:
            self.nodes[name] = self.add("nodes", "node", line, uname=name)
        return self.nodes[name]

    def section(self, section: _Line) -> None:
        lines = [line for line in section.below if not re.fullmatch(r"No \w+ \w+", line.text)]
        match section.label:
            case "Cluster Name" if section.rest:
                block = self.add("crm_config", "cluster_property_set", section, score="-1")
                block.add_pairs([("cluster-name", section.rest)])
            case "Corosync Nodes" | "Pacemaker Nodes":
                for name in section.whole.partition(":")[2].split():
                    self.node(name, section)
            case "Resources" | "Stonith Devices":
                # pcs 0.11.5 lists a cloned fence device under both headings.
                resources = self.configuration.section("resources")
                known = {element.id for element in resources.walk()}
                for line in lines:
                    if line.rest.partition(" ")[0] not in known:
                        self.resource(resources, line)
            case "Fencing Levels":
                self.levels(section)
            case "Resources Defaults" | "Operations Defaults":
                tag = "rsc_defaults" if section.label[0] == "R" else "op_defaults"
                for line in lines:
                    if line.label in _BLOCKS:
                        self.block(self.configuration.section(tag), line)
                    else:
                        self.properties(self.add(tag, "meta_attributes", line), [line])
            case "Cluster Properties":
                block = self.add("crm_config", "cluster_property_set", section)
                self.properties(block, lines)
            case "Node Attributes":
                for line in lines:
                    node = self.node(line.label, line)
                    node.add("instance_attributes", {}, line.number).add_pairs(_pairs(line.whole))
            case "Tags":
                for line in lines:
                    name, *members = line.whole.split()
                    tag_element = self.add("tags", "tag", line, id=name)
                    tag_element.children = [Element("obj_ref", {"id": m}) for m in members]
            case "Quorum":
                self.quorum_options(section, "quorum")
            case label if label.endswith("Constraints"):
                for line in lines:
                    self.constraint(_CONSTRAINTS[label.split()[0]], line)
            case label if label not in _SKIPPED:
                raise self.error(section)

    def properties(self, block: Element, lines: list[_Line]) -> None:
        for line in lines:
            if line.label == "Rule":
                self.rule(block, line)
            elif match := re.fullmatch(r"([^\s=:]+):(?: (.*))?", line.text):
                block.add_pairs([(match[1], match[2] or "")], line.number)
            else:
                block.add_pairs(_pairs(self.match(r"[^\s=]+=.*", line, line.pair)[0]), line.number)

    def quorum_options(self, section: _Line, path: str) -> None:
        paths = {
            "Options": "quorum",
            "Device": "quorum.device",
            "Model": "quorum.device.net",
            "Heuristics": "quorum.device.heuristics",
        }
        for line in section.below:
            if line.label in paths:
                self.quorum |= {"quorum.device.model": line.rest} if line.label == "Model" else {}
                self.quorum_options(line, paths[line.label])
            elif not line.label.startswith("exec_"):
                self.quorum[f"{path}.{self.match(r'([a-z_]+): [^{}]*', line)[1]}"] = line.rest

    def resource(self, parent: Element, line: _Line) -> None:
        if line.label not in _RESOURCES:
            raise self.error(line)
        # A line that is wrapped goes on below, without a label.
        wrapped = [*takewhile(lambda below: not _LABEL.match(below.text), line.below)]
        text = _joined(line.rest, *(below.whole for below in wrapped))
        match = self.match(r"(\S+)(?: \((.*)\))?", line, text)
        attributes = {**dict(_pairs(match[2] or "")), "id": match[1]}
        element = parent.add(_RESOURCES[line.label], attributes, line.number)
        for below in line.below[len(wrapped) :]:
            if below.label in _RESOURCES:
                self.resource(element, below)
            elif below.label in _BLOCKS:
                self.block(element, below)
            elif below.label == "Operations":
                self.operations(element.add("operations", {}), below)
            elif below.label != "Description" and element.tag != "bundle":
                raise self.error(below)

    def block(self, owner: Element, line: _Line) -> None:
        """The first line has the values, or else the id and the score of the set."""
        block = owner.add(_BLOCKS[line.label], {}, line.number)
        if re.match(r"[^\s=]+=", line.rest):
            block.add_pairs(_pairs(line.whole))
            return
        # The id of the set may go on in the next lines, which are indented more than the values.
        margin = min((below.indent for below in line.below), default=0)
        wrapped = [*takewhile(lambda own: own.indent > margin or "=" not in own.text, line.below)]
        wrapped = [below for below in wrapped if not _LABEL.match(below.text)]
        block.attributes |= dict(_pairs(_joined(line.rest, *(below.whole for below in wrapped))))
        for below in line.below[len(wrapped) :]:
            if below.label == "Rule":
                self.rule(block, below)
            elif below.label != "Secret Attributes":
                text = self.match(r'"?[^=]+=.*', below, below.pair)[0]
                block.add_pairs(_pairs(text), below.number)

    def operations(self, operations: Element, line: _Line) -> None:
        lines = [_Line(line.rest, line.number, 0), *line.walk()] if line.rest else line.below
        for own in lines:
            name = self.match(r"([\w-]+):?(?: .*)?", own)[1]
            attributes = dict(_pairs(own.text if line.rest else own.whole))
            operations.add("op", {**attributes, "name": name}, own.number)

    def levels(self, section: _Line) -> None:
        target: dict[str, str] = {}
        for line in section.walk():
            if match := re.fullmatch(r"(?:Target|Node)(?: \((\w+)\))?: (.*)", line.text):
                name, is_attribute, value = match[2].partition("=")
                if match[1] == "regexp":
                    target = {"target-pattern": match[2]}
                elif is_attribute:
                    target = {"target-attribute": name, "target-value": value}
                else:
                    target = {"target": name}
            else:
                match = self.match(r"Level (\d+)(?: -|:) (.*)", line)
                level = {**target, "index": match[1], "devices": match[2]}
                self.add("fencing-topology", "fencing-level", line, **level)

    def new_constraint(self, tag: str, line: _Line, text: str = "") -> Element:
        ids = [f"line-{line.number}", *_ID.findall(text or line.whole)]
        return self.add("constraints", tag, line, id=ids[-1])

    def constraint(self, tag: str, line: _Line) -> None:
        if line.label == "Resource Sets":
            for below in line.below:
                self.sets_on_one_line(tag, below)
        elif line.label == "Set Constraint":
            element = self.add("constraints", tag, line, id=line.rest or f"line-{line.number}")
            self.details(element, line.below)
        elif re.match(r"(?:\w+ )?resource (?:pattern )?'", line.text):
            self.sentence(tag, line)
        elif tag == "rsc_location":
            key = {"Resource": "rsc", "Resource pattern": "rsc-pattern"}.get(line.label)
            if key is None:
                raise self.error(line)
            for below in line.below:
                self.location({key: line.rest}, below)
        else:
            self.plain(tag, line)

    def sentence(self, tag: str, line: _Line) -> None:
        """A constraint as pcs 0.11.6 and later print it."""
        wrapped = [*takewhile(lambda own: not re.match(r"[\w-]+=|\w+:$", own.text), line.below)]
        text, below = _joined(line.text, *(w.whole for w in wrapped)), line.below[len(wrapped) :]
        element = self.new_constraint(tag, line, text)
        text = _ID.sub("", text).strip()
        name = r"(?:(\w+) )?resource '([^']+)'"
        if tag == "rsc_location":
            choice = r"(?: (prefers|avoids) node '([^']+)' with score (\S+))?"
            match = self.match(rf"(?:(\w+) )?resource( pattern)? '(.+?)'{choice}", line, text)
            values = {"role": match[1], "rsc-pattern" if match[2] else "rsc": match[3]}
            if match[4]:
                sign = "-" if match[4] == "avoids" else ""
                values |= {"node": match[5], "score": sign + match[6]}
        else:
            pattern, keys = {
                "rsc_order": (f"{name} then {name}", "first-action first then-action then"),
                "rsc_colocation": (f"{name} with {name}", "rsc-role rsc with-rsc-role with-rsc"),
                "rsc_ticket": (f"{name} depends on ticket '(.*)'", "rsc-role rsc ticket"),
            }[tag]
            values = dict(zip(keys.split(), self.match(pattern, line, text).groups(), strict=True))
        element.attributes |= {key: value for key, value in values.items() if value}
        self.details(element, below)

    def details(self, element: Element, lines: list[_Line]) -> None:
        for line in lines:
            if line.label == "Rules":
                for below in line.below:
                    self.rule(element, below)
            elif line.label == "Lifetime":
                element.add("lifetime", {})
            elif line.label == "Resource Set":
                self.details(element.add("resource_set", {}, line.number), line.below)
            elif line.label == "Resources":
                for name in re.findall("'([^']+)'", line.whole):
                    element.add("resource_ref", {"id": name})
            else:
                element.attributes |= dict(_pairs(self.match(r"[\w-]+=.*", line, line.whole)[0]))

    def location(self, resource: dict[str, str], line: _Line) -> None:
        if line.label in {"Enabled on", "Disabled on"} and not line.rest:
            for below in line.below:
                self.location(resource, below)
            return
        if line.label not in {"Enabled on", "Disabled on", "Node", "Constraint"}:
            raise self.error(line)
        element = self.new_constraint("rsc_location", line)
        name = self.match(r"(\S+).*", line, line.rest)[1]
        element.attributes["id" if line.label == "Constraint" else "node"] = name
        element.attributes |= resource | dict(_DETAIL.findall(line.rest))
        for below in line.below:
            self.rule(element, below)

    def plain(self, tag: str, line: _Line) -> None:
        element = self.new_constraint(tag, line)
        head, text = line.whole.partition(" (")[0], line.whole
        if tag == "rsc_ticket":
            match = self.match(r"(?:(\w+) )?([^\s=]+) (\S+=.*)", line, head)
            element.attributes |= {"rsc": match[2], **dict(_pairs(match[3]))}
            element.attributes |= {"rsc-role": match[1]} if match[1] else {}
        elif tag == "rsc_colocation":
            match = self.match(r"(\S+) with (\S+)", line, head)
            element.attributes |= {"rsc": match[1], "with-rsc": match[2]}
        else:
            match = self.match(r"(?:(\w+) )?(\S+) then (?:(\w+) )?(\S+)", line, head)
            values = zip(
                ("first-action", "first", "then-action", "then"), match.groups(), strict=True
            )
            element.attributes |= {key: value for key, value in values if value}
            element.attributes |= {"symmetrical": "false"} if "(non-symmetrical)" in text else {}
        for key, value in _DETAIL.findall(text):
            element.attributes |= dict(_pairs(value)) if key == "Options" else {key: value}

    def sets_on_one_line(self, tag: str, line: _Line) -> None:
        sets, _, options = line.whole.partition(" setoptions")
        element = self.new_constraint(tag, line)
        element.attributes |= dict(_pairs(options))
        self.match("set .*", line)
        for text in re.split(r"(?:^| )set ", _ID.sub("", sets))[1:]:
            part = element.add("resource_set", dict(_pairs(text)))
            part.children = [
                Element("resource_ref", {"id": w}) for w in text.split() if "=" not in w
            ]

    def rule(self, parent: Element, line: _Line) -> None:
        if line.label != "Rule":
            raise self.error(line)
        rule = parent.add("rule", dict(_pairs(line.text)), line.number)
        for below in line.below:
            if below.label == "Rule":
                self.rule(rule, below)
            elif below.label == "Expression":
                self.expression(rule, below)
            else:
                rule.attributes |= dict(_pairs(self.match(r"[\w-]+=.*|\(id:.*", below)[0]))

    def expression(self, rule: Element, line: _Line) -> None:
        text = _ID.sub("", line.whole).partition(":")[2].strip()
        comparison = r"(\S+) (lt|gt|lte|gte|eq|ne) (?:(string|integer|number|version) )?(.*)"
        if match := re.fullmatch(r"date (lt|gt) (.*)", text):
            key = "end" if match[1] == "lt" else "start"
            rule.add("date_expression", {"operation": match[1], key: match[2].strip('"')})
        elif match := re.fullmatch(r"date in_range (?:(.+?) to )?((?:(?!duration).)+)", text):
            times = {"start": (match[1] or "").strip('"'), "end": match[2].strip('"')}
            given = {key: time for key, time in times.items() if time}
            rule.add("date_expression", {"operation": "in_range", **given})
        elif not text or re.match(r"date |date-spec |Date Spec", text):
            rule.add("date_expression", {})
        elif match := re.fullmatch(r"(defined|not_defined) (\S+)", text):
            rule.add("expression", {"operation": match[1], "attribute": match[2]})
        elif match := re.fullmatch(comparison, text):
            values = {"attribute": match[1], "operation": match[2], "value": match[4].strip('"')}
            rule.add("expression", values | ({"type": match[3]} if match[3] else {}))
        elif match := re.fullmatch(r"resource ([^:]*):([^:]*):(.*)", text):
            parts = zip(("class", "provider", "type"), match.groups(), strict=True)
            rule.add("rsc_expression", {key: value for key, value in parts if value})
        else:
            match = self.match(r"op (\S+)(.*)", line, text)
            rule.add("op_expression", {"name": match[1], **dict(_pairs(match[2]))})
