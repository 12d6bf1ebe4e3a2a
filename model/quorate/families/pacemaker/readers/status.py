"""Turns the text of `pcs status`, `crm status` and `crm_mon` into the status of a CIB. It knows the
layouts of Pacemaker 1.1 to 3.0."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from quorate.errors import InputError, Place
from quorate.families.kit.health.forms import FENCING_SUCCEEDED
from quorate.families.pacemaker.config import UnmodelledForResources
from quorate.families.pacemaker.readers.elements import MOST_ELEMENTS, Element
from quorate.families.pacemaker.value_types import FALSE, TRUE
from quorate.text import written

_LONGEST_LINE = 5000
_ONLY_NODES = "Cluster Status:"
"""The first line of `pcs cluster status`, which lists no resources."""
_HEADINGS = {
    "node attributes": "attributes",
    "migration summary": "counts",
    "failed resource actions": "failures",
    "failed actions": "failures",
    **dict.fromkeys(("cluster summary", "node list", "active resources"), ""),
    **dict.fromkeys(("full list of resources", "inactive resources"), ""),
    "tickets": "tickets",
    "daemon status": "daemons",
    "failed fencing actions": "fencing",
    "pcsd status": "pcsd",
    "operations": "operations",
    "fencing history": "history",
    "warnings": "warnings",
    "pending fencing actions": "pending",
    "negative location constraints": "bans",
}
_NODES = re.compile(r"(Online|OFFLINE|Standby[ \w]*+|Maintenance): \[(.*)\]")
_NODE = re.compile(r"Node:? ([^\s:]++)(?: \(\w++\))?:(.*)")
_MEMBER = re.compile(
    r"(?:online|maintenance|standby(?: \(?with [\w() ]++)?)(?:, feature set <?[\d.]++)?:?"
)
_PRIMITIVE = re.compile(r"([\w.-]++)(?::\d++)?\s++\((\w++):++([\w./@:-]++)(?:, \w++)*+\):\s*+(.*)")
_ACTIVE = re.compile(r"(?:FAILED )?(Started|Master|Promoted|Slave|Unpromoted|FAILED)s?:? (.*)")
_HEALTHY_PLACE = re.compile(
    r"(?:\[[\w.@ -]*+\]|[\w.@-]++)?"
    r"(?: ?\((?:(?:unmanaged|maintenance|blocked|disabled|locked|Monitoring|target-role:\w++)"
    r"(?:, )?)++\))*+"
)
"""What may follow an active role. `_unexplained_marks` compares the marks with the settings."""
_CLONE = re.compile(r"(?:Clone|Master/Slave) Set: \S++ \[(\S+)\].*")
_FAILURES = (
    re.compile(
        r"(?P<resource>\S+?)_(?P<operation>start|stop|monitor|promote|demote|notify|reload|"
        r"migrate_to|migrate_from)_(?P<interval>\d++) on (?P<node>\S++) '[^']*+' \((?P<code>\d++)\)"
    ),
    re.compile(
        r"(?P<resource>\S++) (?P<interval>\S+-interval )?(?P<operation>[\w-]++) on (?P<node>\S++) "
        r"(?:returned '(?P<result>[^']*+)'|could not be executed(?P<lacks> \(Not installed)?)"
    ),
)
_CODES = {
    **dict.fromkeys(("error", "error occurred", "unknown error"), 1),
    "invalid parameter": 2,
    **dict.fromkeys(("unimplemented feature", "unimplemented"), 3),
    "insufficient privileges": 4,
    "not installed": 5,
    "not running": 7,
    **dict.fromkeys(("promoted (failed)", "master (failed)", "failed in promoted role"), 9),
}
_TICKET = re.compile(r"([^\s:]++):?\s++(granted|revoked)( \[standby\])?.*")
_FAILED_FENCING = re.compile(r"\w++(?: off| on)? of (\S++) .*")
_WARNING = (
    r"(?i:warning: )?(?:(?i:no stonith devices and stonith-enabled)"
    r"|Following (?:stonith|resources) |Run 'pcs constraint "
    r"|corosync and pacemaker node names do not match).*"
)
_STOPPED = r"Stopped(?: \([\w ,]++\))?: \[.*\]"
_IN_SUMMARY = (
    r"Cluster name:.*|Cluster Status:|Last (?:updated|change):.*|Current DC: .*|=++",
    r"Stack: [\w ]++(?:\((?:Pacemaker is running|with plugin)\))?",
    r"Status of pacemakerd: 'Pacemaker is running'.*",
    r"\d++ (?i:nodes?(?: and \d++ resources?)?|resources?(?: instances?)?) configured"
    r"(?:[,:] \d++ (?:expected votes|resources? DISABLED.*)"
    r"| \(\d++ DISABLED(?:, 0 BLOCKED.*)?\))?\.?",
    r"Resource management is DISABLED \*++|The cluster will (?:not attempt|keep all) .*",
    r"Resource Group: .*|Resources:|(?i:no (?:active |inactive )?resources)",
    _STOPPED,
    # Remote nodes and bundles are not modelled, which the configuration already shows.
    r"(?:Remote|Guest|Container)(?:Online|OFFLINE): .*",
    r"Replica\[\d++\]|\S++ \([\d.]++\)\s++\(ocf:.*",
    r"(?:Container bundle|Docker container|Podman container)(?: set)?: .*",
    _WARNING,
)
_HARMLESS = {
    "": "|".join(_IN_SUMMARY),
    "daemons": r"(?:corosync|pacemaker|pacemaker_remote|pcsd|sbd): \w++/\w++",
    # Only pcs needs pcsd.
    "pcsd": r"\S+(?: \(\S+\))?: (?:Online|Offline|Unable to authenticate)",
    "operations": r"\w*Node:? .*|\S+: migration-threshold=.*|\(-?\d++\) \w++(?::.*)?",
    "history": FENCING_SUCCEEDED,
    "fencing": FENCING_SUCCEEDED,
    "bans": r"\S++\s++prevents .*",
}
"""By section, the lines that show no fault, or only one that another line or the CIB also shows."""
_MARK = re.compile(r"[(, ](unmanaged|maintenance|blocked|disabled)[,)]")
_NOT_CONFIGURED = 6
"""The gravest result, which also stands for one that is not known."""


@dataclass
class Status:
    """The parsed status of a Pacemaker cluster. `states` has a node_state for each node, `agents` a
    primitive for each that is shown with its agent, and `failed` the resource and the element of
    each failed action. `unread` has the lines about nodes or failures that were not understood.
    `marks` has words such as unmanaged by their resource. `source` is the file that is being
    read."""

    source: str
    version: str = ""
    states: dict[str, Element] = field(default_factory=dict)
    agents: dict[str, Element] = field(default_factory=dict)
    failed: list[tuple[str, Element]] = field(default_factory=list)
    unread: list[Place] = field(default_factory=list)
    marks: dict[str, str] = field(default_factory=dict)
    tickets: dict[str, bool] = field(default_factory=dict)
    failed_fencing: dict[str, Place] = field(default_factory=dict)
    stopped_sbd: Place | None = None
    sections: set[str] = field(default_factory=set)
    is_unmanaged: bool = False
    lists_resources: bool = True
    has_quorate_dc: bool = False
    dc_line: int | None = None
    problems: dict[str, Place] = field(default_factory=dict)
    """What a healthy status would show instead of each of these lines."""
    roles: list[tuple[str, str]] = field(default_factory=list)
    """Each line about a resource, as its name and words such as "Started oak"."""
    clones: set[str] = field(default_factory=set)
    """The primitives and groups that are cloned."""
    _histories: dict[tuple[str, str], Element] = field(default_factory=dict)

    def state(self, node: str, line: int) -> Element:
        if node not in self.states:
            attributes = {"uname": node, "in_ccm": "true", "crmd": "online"}
            self.states[node] = Element("node_state", attributes, line, source=self.source)
        return self.states[node]

    def resource(self, name: str) -> Element:
        """Return a stand-in for the configuration of a primitive that the status lists."""
        primitive = self.agents[name]
        if name in self.clones:
            return Element("clone", {"id": f"{name}-clone"}, primitive.line, children=[primitive])
        return primitive

    def set_attribute(self, node: str, name: str, value: str, line: int) -> None:
        attributes = self.state(node, line).section("transient_attributes")
        pair = Element("nvpair", {"name": name, "value": value}, line, source=self.source)
        attributes.section("instance_attributes").children.append(pair)

    def add_operation(self, node: str, resource: str, line: int, **values: str) -> Element:
        if (node, resource) not in self._histories:
            resources = self.state(node, line).section("lrm").section("lrm_resources")
            self._histories[node, resource] = resources.add("lrm_resource", {"id": resource})
        operation = Element("lrm_rsc_op", values, line, source=self.source)
        self._histories[node, resource].children.append(operation)
        return operation


def lists_resources(text: str) -> bool:
    return _ONLY_NODES not in text


def parse_status(texts: Sequence[tuple[str, str]]) -> Status:
    """Each text comes after the name of its source. The commands differ in their sections, so each
    section is read from the last text that has it."""
    latest: dict[str, tuple[str, list[tuple[int, str]]]] = {}
    for source, text in texts:
        sections = _sections(text, source)
        # Every command shows the failed actions, if there are any.
        latest.pop("failures", None)
        latest |= {name: (source, lines) for name, lines in sections.items()}
    status = Status(texts[-1][0], sections=set(latest))
    for name, (status.source, lines) in latest.items():
        if not name:
            _read_summary(status, lines)
            if not status.has_quorate_dc:
                place = Place(status.source, status.dc_line or (lines[0][0] if lines else None))
                status.problems["a DC in a partition with quorum"] = place
        elif name in {"attributes", "counts"}:
            _read_by_node(status, name, lines)
        else:
            for number, line in lines:
                _read_line(status, name, line, number)
    return status


def _sections(text: str, source: str) -> dict[str, list[tuple[int, str]]]:
    sections: dict[str, list[tuple[int, str]]] = {"": []}
    lines = sections[""]
    for number, line in _lines(text, source):
        if (heading := line.removesuffix(":").lower()) in _HEADINGS:
            lines = sections.setdefault(_HEADINGS[heading], [])
        elif lines is sections.get("warnings") and not re.fullmatch(_WARNING, line):
            # Before Pacemaker 2.0.3, the summary follows without a heading.
            lines = sections[""]
        if heading not in _HEADINGS or not _HEADINGS[heading]:
            lines.append((number, line))
    return sections


def _read_by_node(status: Status, section: str, lines: list[tuple[int, str]]) -> None:
    node, has_begun = "", False
    for number, line in lines:
        if match := _NODE.fullmatch(line):
            node = match[1]
        elif re.match(r"\w+Node", line):
            node = ""
        elif node in status.states:
            _read_attribute(status, section, node, line, number)
        elif not has_begun:
            status.unread.append(Place(status.source, number))
        has_begun = True


def _read_line(status: Status, section: str, line: str, number: int) -> None:
    place = Place(status.source, number)
    if section == "failures":
        _read_failure(status, line, number)
    elif section == "tickets" and (match := _TICKET.fullmatch(line)):
        status.tickets[match[1]] = match[2] == "granted" and not match[3]
    elif section == "daemons" and re.match(r"sbd: (?!active)", line):
        status.stopped_sbd = place
    elif section == "daemons" and (match := re.match(r"(corosync|pacemaker): (?!active)", line)):
        status.problems[f"that {match[1]} is active"] = place
    elif section == "pending":
        status.problems["that all fencing has completed"] = place
    elif section == "warnings" or re.fullmatch(_HARMLESS.get(section, ""), line):
        return
    elif section in {"fencing", "history"} and (match := _FAILED_FENCING.match(line)):
        status.failed_fencing[match[1]] = place
    else:
        status.unread.append(place)


def _read_summary(status: Status, lines: list[tuple[int, str]]) -> None:
    """The version, the nodes and the resources."""
    node, child = "", ""
    for number, line in lines:
        if line.removesuffix(":").lower() in _HEADINGS:
            node = ""
        elif match := _NODE.fullmatch(line):
            node = match[1]
            _read_node(status, node, match[2], number)
        elif match := _NODES.fullmatch(line):
            for name in re.sub(r"\(\w++\)", "", match[2]).split():
                _read_node(status, name, match[1], number)
        elif match := _PRIMITIVE.fullmatch(line):
            _read_primitive(status, match, node, number)
        elif match := _CLONE.fullmatch(line):
            child = match[1]
            status.clones.add(child)
        elif match := re.fullmatch(r"Current DC: .*\(version (\S+?)\).*|Version: (\d\S*)", line):
            status.version = match[1] or match[2]
        elif child and (_ACTIVE.fullmatch(line) or re.fullmatch(_STOPPED, line)):
            _read_role(status, child, line, "", number)
        elif re.match(r"\w+Node ", line):
            node = ""
        elif not re.fullmatch(_HARMLESS[""], line):
            status.unread.append(Place(status.source, number))
        if line.startswith("Current DC:"):
            status.has_quorate_dc = "partition with quorum" in line
            status.dc_line = number
        status.lists_resources &= line != _ONLY_NODES
        status.is_unmanaged |= "Resource management is DISABLED" in line


def _lines(text: str, source: str) -> Iterator[tuple[int, str]]:
    for number, line in enumerate(text.splitlines(), 1):
        if len(line) > _LONGEST_LINE or number > MOST_ELEMENTS:
            reason = "this is too long for pcs status; supply the output of cibadmin --query"
            raise InputError(reason, Place(source, number))
        if (content := line.strip().lstrip("*+").strip()) and not content.startswith("```"):
            yield number, content


def _read_node(status: Status, node: str, words: str, line: int) -> None:
    state, words = status.state(node, line), words.lower()
    if re.search("offline|pending", words):
        state.attributes["crmd"] = "offline"
    elif not _MEMBER.fullmatch(words.strip()):
        status.problems[f"{written(node)} as a healthy member"] = Place(status.source, line)
    for mode in ("standby", "maintenance"):
        if mode in words:
            status.set_attribute(node, mode, "on", line)


def _read_attribute(status: Status, section: str, node: str, line: str, number: int) -> None:
    name, _, rest = line.partition(":" if section == "attributes" else ": ")
    if section == "attributes" and ":" in line and " " not in name.strip():
        # After the value, crm_mon may say that connectivity is lost.
        status.set_attribute(node, name.strip(), re.split(r"\s+: ", rest.strip())[0], number)
    elif count := re.search(r"fail-count=(\w+)", rest):
        # Each instance of a clone is listed with the count of all.
        status.set_attribute(node, f"fail-count-{name.partition(':')[0]}", count[1], number)
    elif "migration-threshold=" not in rest or "last-failure=" not in rest:
        status.unread.append(Place(status.source, number))


def _read_primitive(status: Status, match: re.Match[str], node: str, line: int) -> None:
    name, kind, agent, words = match.groups()
    if "ORPHANED" in words and "FAILED" not in words:
        return
    provider, _, type_ = agent.rpartition(":") if kind == "ocf" else ("", "", agent)
    attributes = {"id": name, "class": kind, "provider": provider, "type": type_}
    if name in status.agents and status.clones:
        status.clones.add(name)  # The members of a cloned group are listed for each instance.
    status.agents.setdefault(name, Element("primitive", attributes, line, source=status.source))
    if mark := _MARK.search(words):
        status.marks[name] = mark[1]
    _read_role(status, name, f"{words} ", node, line)


def _read_role(status: Status, name: str, words: str, node: str, line: int) -> None:
    """Record where a resource is active. In a list grouped by node, `words` names no node."""
    status.roles.append((name, words.strip()))
    if match := _ACTIVE.fullmatch(words):
        if words.startswith("FAILED"):
            status.problems[f"that {written(name)} has recovered"] = Place(status.source, line)
        elif not _HEALTHY_PLACE.fullmatch(" ".join(match[2].split())):
            expected = f"that {written(name)} is running without a problem"
            status.problems[expected] = Place(status.source, line)
        operation = "promote" if match[1] in {"Master", "Promoted"} else "start"
        for where in [word for word in match[2].split() if word in status.states] or [node]:
            if where in status.states:
                status.add_operation(where, name, line, operation=operation)


def _read_failure(status: Status, line: str, number: int) -> None:
    match = next(filter(None, (pattern.match(line) for pattern in _FAILURES)), None)
    if match is None:
        # Pacemaker 1 and 2.0 go on with the times in a second line.
        if not re.match(r"last-rc-change=|queued=", line):
            status.unread.append(Place(status.source, number))
        return
    parts = match.groupdict()
    result = "not installed" if parts.get("lacks") else (parts.get("result") or "error").lower()
    values = {
        "operation": "monitor" if parts["operation"] == "probe" else parts["operation"],
        "interval": "0" if parts["interval"] in {None, "0"} else "1",
        "rc-code": parts.get("code") or str(_CODES.get(result, _NOT_CONFIGURED)),
        "on_node": parts["node"],
        # The list of resources says what runs now, so this and the recovery come before that.
        "call-id": "-1",
    }
    node, resource = parts["node"], parts["resource"]
    if node in status.states:
        status.failed.append((resource, status.add_operation(node, resource, number, **values)))
        if parts["operation"] != "stop":
            status.add_operation(node, resource, number, operation="stop", **{"call-id": "-1"})


def add_status(root: Element, status: Status) -> Iterator[UnmodelledForResources]:
    """Gives the CIB this status. Yields what that leaves unknown."""
    configuration = root.section("configuration")
    _add_nodes(configuration.section("nodes"), status)
    options = _values(configuration.all("crm_config"))
    if status.version and "dc-version" not in options:
        block = configuration.section("crm_config").add("cluster_property_set", {})
        block.add_pairs([("dc-version", status.version)])
    for state in status.states.values():
        state.attributes["has-attributes"] = str("attributes" in status.sections).lower()
    root.section("status").children += status.states.values()
    for name in {ticket.get("ticket") for ticket in configuration.all("constraints", "rsc_ticket")}:
        granted = str(status.tickets.get(name, "tickets" not in status.sections)).lower()
        root.section("status").section("tickets").add(
            "ticket_state", {"id": name, "granted": granted}
        )

    yield from status_gaps(configuration, status)
    stops = {*TRUE} & {
        options.get(name, "").lower() for name in ("maintenance-mode", "stop-all-resources")
    }
    if status.is_unmanaged and not stops:
        reason = (
            "maintenance-mode is on in the status but not in the configuration; save both again"
        )
        yield UnmodelledForResources(reason, repairs_nothing=True, place=Place(status.source))
    yield from _unexplained_marks(configuration, status)
    yield from _missing_resources(configuration, status)
    if "counts" not in status.sections:
        yield from _uncounted_failures(configuration, status)


def status_gaps(configuration: Element, status: Status) -> Iterator[UnmodelledForResources]:
    """Yield the lines that were not understood, and the faults of fencing."""
    # An error message in place of the status already has its note.
    for place in status.unread[:1] if status.states else ():
        reason = "quorate cannot read a line of the status; supply the output of cibadmin --query"
        yield UnmodelledForResources(reason, repairs_nothing=True, place=place)
    for node in sorted(status.failed_fencing.keys() & status.states.keys())[:1]:
        reason = (
            f"the status shows that fencing {written(node)} has failed; once fencing works, clear "
            "the failure with stonith_admin --cleanup --history"
        )
        yield UnmodelledForResources(
            reason, (), "placement", True, place=status.failed_fencing[node]
        )
    has_watchdog = _values(configuration.all("crm_config")).get("have-watchdog", "").lower() in TRUE
    has_disk = any(element.get("type").endswith("sbd") for element in configuration.walk())
    if status.stopped_sbd and (has_disk or has_watchdog):
        reason = "the status shows that SBD is not running"
        yield UnmodelledForResources(reason, repairs_nothing=True, place=status.stopped_sbd)


def _values(owners: list[Element]) -> dict[str, str]:
    pairs = (element for owner in owners for element in owner.walk() if element.tag == "nvpair")
    return {pair.get("name"): pair.get("value") for pair in pairs}


def _add_nodes(nodes: Element, status: Status) -> None:
    """A status shows the attributes of the configuration too, and those stay permanent."""
    known = {node.get("uname") or node.id: node for node in nodes.all("node")}
    for name, state in status.states.items():
        if known and name not in known:
            reason = f"the configuration has no node {written(name)}; supply files from one cluster"
            raise InputError(reason, Place(status.source, state.line))
        node = known.get(name) or nodes.add("node", {"uname": name})
        state.attributes["id"], permanent = node.id or name, _values([node])
        for block in state.all("transient_attributes", "instance_attributes"):
            block.children = [
                pair
                for pair in block.children
                if permanent.get(pair.get("name")) != pair.get("value")
            ]
            # A node that is offline has no other attributes than permanent ones.
            if state.get("crmd") == "offline":
                modes = (p for p in block.children if p.get("name") in {"standby", "maintenance"})
                node.add("instance_attributes", {"score": "INFINITY"}).children += modes


def _place(element: Element) -> Place:
    return Place(element.source, element.line)


def _unexplained_marks(configuration: Element, status: Status) -> Iterator[UnmodelledForResources]:
    """The configuration is older or newer than the status."""

    def explained_by(owners: list[Element]) -> set[str]:
        marks = set[str]()
        for pair in (element for owner in owners for element in owner.walk()):
            name, value = pair.get("name"), pair.get("value").lower()
            if name == "target-role" and value != "started":
                marks.add("disabled")
            elif (name.startswith("is-managed") and value in FALSE) or (
                name.startswith("maintenance") and value in TRUE
            ):
                marks |= {"unmanaged", "maintenance", "blocked"}
        return marks

    shared = [section for section in configuration.children if section.tag != "resources"]
    everywhere = explained_by([*shared, *status.states.values()])
    failed = {resource for resource, _ in status.failed}
    for top in configuration.section("resources").children:
        explained = everywhere | explained_by([top])
        for name in sorted({e.id for e in top.walk() if e.id in status.marks} - failed):
            if (mark := status.marks[name]) not in explained:
                what = f"{written(name)} is {mark} in the status and not in the configuration"
                reason, place = f"{what}; save both again", _place(status.agents[name])
                yield UnmodelledForResources(reason, (top.id,), repairs_nothing=True, place=place)


def _missing_resources(configuration: Element, status: Status) -> Iterator[UnmodelledForResources]:
    resources = [*configuration.section("resources").walk()]
    names = {element.id for element in resources}
    bundles = tuple(element.id for element in resources if element.tag == "bundle")
    for name, element in status.agents.items():
        if name not in names and not name.startswith(bundles):
            what = f"{written(name)} is in the status but not in the configuration"
            reason = f"{what}; supply the whole output of pcs config or crm configure show"
            yield UnmodelledForResources(reason, place=_place(element))
            return


def _uncounted_failures(configuration: Element, status: Status) -> Iterator[UnmodelledForResources]:
    """Infer missing fail counts, or report them as unknown. By default a failed start counts as
    INFINITY. Other counts matter only beside a threshold."""
    names = _values([configuration])
    for resource, element in status.failed:
        operation, node = element.get("operation"), element.get("on_node")
        if operation == "start" and "start-failure-is-fatal" not in names:
            status.set_attribute(node, f"fail-count-{resource}", "INFINITY", element.line or 1)
        elif operation == "start" or "migration-threshold" in names:
            what = f"the fail count of {written(resource)} on {written(node)} is missing"
            reason = f"{what}; add the output of crm_mon -1rfA"
            yield UnmodelledForResources(
                reason, (resource,), repairs_nothing=True, place=_place(element)
            )
