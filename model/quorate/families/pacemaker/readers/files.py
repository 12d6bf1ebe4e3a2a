"""Puts a cluster together from its CIB, corosync.conf and the settings of SBD."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from quorate.checker.family import HEAD
from quorate.checker.files import exported_text, read_bytes, read_text, shown
from quorate.checker.notes import Note, NoteKind
from quorate.errors import InputError, Place
from quorate.families.common.votequorum import conf_file
from quorate.families.common.votequorum.cluster import Cluster, Node
from quorate.families.common.votequorum.reading import read_cluster
from quorate.families.common.votequorum.supplement import KEYS, Table, supplemented
from quorate.families.pacemaker.config import Config
from quorate.families.pacemaker.readers.cib import Cib
from quorate.families.pacemaker.readers.convert import cluster_options, convert
from quorate.families.pacemaker.readers.crm import parse_crm
from quorate.families.pacemaker.readers.elements import MOST_BYTES, Element, parse_xml
from quorate.families.pacemaker.readers.forms import CIB_FORMS, Form, cibs_in, form_of, forms_of
from quorate.families.pacemaker.readers.nodes import CibNode, read_nodes
from quorate.families.pacemaker.readers.pcs import parse_pcs
from quorate.families.pacemaker.readers.sbd import read_sbd
from quorate.text import enumerated, written

_MOST_NOTES = 100
_IN_REPORTS = (
    "etc/corosync/corosync.conf",
    "etc/sysconfig/sbd",
    "etc/default/sbd",
    "sos_commands/corosync/corosync-quorumtool_-s",
)


def read_files(paths: Sequence[Path], supplement: Path | None = None) -> tuple[Config, list[Note]]:
    """The first path is a form of the CIB, or a folder. Raises `InputError`."""
    first, *others = paths
    name = first.resolve().parent.name if first.stem in {"cib", "-"} else first.stem
    notes: list[Note] = []
    if first.is_dir():
        name = first.resolve().name
        first, others, notes = _in_folder(first)
    content, source = read_bytes(first, MOST_BYTES), shown(first)
    form = form_of(Path(), content[:HEAD]) or form_of(first, b"")
    if form not in CIB_FORMS:
        what = "the output of cibadmin --query, crm configure show or pcs config"
        raise InputError(f"this is no CIB; name it together with one file that has {what}", source)
    config, more = read_cib(
        exported_text(content, source), form, source, name, others=others, supplement=supplement
    )
    return config, notes + more


def _in_folder(folder: Path) -> tuple[Path, list[Path], list[Note]]:
    """The best CIB, and of the other files those that are nearest to it."""
    cibs = cibs_in(folder)
    if not cibs:
        raise InputError("this folder holds no CIB; name the files", shown(folder))
    first, notes = cibs[0], []
    if rivals := [path.name for path in cibs[1:] if path.parent == first.parent]:
        if first.name != "cib.xml" and forms_of(cibs)[cibs[1]] == forms_of(cibs)[first]:
            reason = "this folder holds several CIBs; name the files of one, or use quorate audit"
            raise InputError(reason, shown(folder))
        text = f"this file is read, and not {enumerated([written(name) for name in rivals[:5]])}"
        notes.append(Note(NoteKind.DEFAULTED, Place.of(first), text))
    chosen: dict[Form, list[Path]] = {}
    for candidates in (
        sorted(first.parent.iterdir()),
        sorted(folder.iterdir()),
        [folder / name for name in _IN_REPORTS],
        *([*sorted(folder.glob(f"*/{name}"))][:1] for name in ("corosync.conf", "sbd")),
    ):
        forms = forms_of(candidates)
        for form in ("corosync", "votes", "sbd"):
            if paths := [path for path in forms if forms[path] == form]:
                usual = [path for path in paths if path.name == "corosync.conf"]
                chosen.setdefault(form, usual or paths)
    return first, [path for paths in chosen.values() for path in paths], notes


def read_cib(
    text: str,
    form: Form = "xml",
    source: str = "cib.xml",
    name: str = "cluster",
    *,
    others: Sequence[Path] = (),
    supplement: Path | None = None,
) -> tuple[Config, list[Note]]:
    """`name` is for a cluster that has none. Raises `InputError`."""
    quorum: Mapping[str, str] = {}
    if form == "pcs":
        root, quorum = parse_pcs(text, source)
    else:
        root = parse_crm(text, source) if form == "crm" else parse_xml(text, source)
    cib = Cib(root, source)
    if form == "pcs":
        what = "the text of pcs config may lack node attributes such as standby, and fail counts"
        cib.note(NoteKind.ASSUMED, root, f"{what}; cibadmin --query has them")
    if form == "crm" and not cib.configuration.all("crm_config"):
        what = "this text has no property statement, so it may be cut short"
        cib.note(NoteKind.ASSUMED, root, f"{what}; it is taken for the whole configuration")
    options, nodes, forms = cluster_options(cib), read_nodes(cib), forms_of(others)
    name = options.text("cluster-name") or name or "cluster"
    confs = [path for path in forms if forms[path] == "corosync"]
    if confs[1:]:
        raise InputError("this is a second corosync.conf; name only one", shown(confs[1]))
    if votes := [*confs, *(path for path in forms if forms[path] == "votes")]:
        corosync, notes = read_cluster(votes)
        values = conf_file.parse(read_text(confs[0]), shown(confs[0])).values if confs else {}
        corosync = replace(corosync, name=values.get("totem.cluster_name") or name)
        corosync = _with_names(cib, corosync, nodes, shown(votes[0]))
    else:
        corosync, notes, values = _usual_corosync(cib, nodes, name, quorum), [], dict(quorum)
    if supplement:
        corosync, more = supplemented(corosync, Table.read(supplement).only(*KEYS))
        notes += more
    sbd = read_sbd([(shown(path), read_text(path)) for path in forms if forms[path] == "sbd"])
    config = replace(
        convert(cib, options, nodes, corosync),
        sbd=sbd,
        has_corosync_conf=bool(votes),
        sync_timeout=int(values.get("quorum.device.sync_timeout", 30_000)),
    )
    reasons = {setting.reason: setting.place or Place(source) for setting in config.unmodelled}
    notes += [
        Note(NoteKind.UNSUPPORTED, place, reason, is_reason=True)
        for reason, place in reasons.items()
    ][:_MOST_NOTES]
    return config, [*notes, *[*cib.notes][:_MOST_NOTES]]


def _with_names(cib: Cib, corosync: Cluster, nodes: list[CibNode], source: str) -> Cluster:
    """The cluster with the names that Pacemaker uses. A node that corosync knows only by its
    address is found by its id. Adds to `nodes` those that have never joined."""
    members = [node for node in nodes if node.kind == "cluster"]
    by_name = {node.name.lower(): node for node in members}
    names = {name.lower() for name in corosync.names}
    unnamed = [node for node in members if node.name.lower() not in names]
    renamed = []
    for own in corosync.nodes:
        is_address = re.fullmatch(r"[0-9.]+|.*:.*", own.name) is not None
        host = own.name.lower().partition(".")[0]
        fitting = (
            node
            for node in unnamed
            if (node.element.id == str(own.id) and is_address)
            or node.name.lower().partition(".")[0] == host
            or (node.element.id == str(own.id) and host.startswith(node.name.lower()))
        )
        node = by_name.get(own.name.lower()) or next(fitting, None)
        unnamed = [other for other in unnamed if other is not node]
        if node is None:
            nodes.append(node := CibNode(own.name, Element("node", {"id": str(own.id)})))
        renamed.append(replace(own, name=node.name))
    if unnamed and len(members) - len(unnamed) < len(renamed):
        what = f"the node {written(unnamed[0].name)} is not in {source}"
        raise cib.error(f"{what}; give the files of one cluster", unnamed[0].element)
    for node in unnamed:
        cib.leave_out(f"the node {written(node.name)}, which corosync does not list", node.element)
    return replace(corosync, nodes=tuple(renamed))


def _usual_corosync(
    cib: Cib, nodes: list[CibNode], name: str, quorum: Mapping[str, str]
) -> Cluster:
    """What pcs and crmsh set up, with the `quorum` options that pcs config shows."""
    members = [node for node in nodes if node.kind == "cluster"]
    if not members:
        raise InputError("this configuration lists no node; add corosync.conf", cib.source)
    ids = [node.element.id for node in members]
    has_ids = len(set(ids)) == len(ids) and all(re.fullmatch(r"[1-9][0-9]{0,8}", i) for i in ids)
    if not has_ids:
        members.sort(key=lambda node: node.name)
    numbers = [int(i) for i in ids] if has_ids else range(1, len(ids) + 1)
    has_tie_breaker = (
        "quorum.device.model" in quorum or quorum.get("quorum.auto_tie_breaker") == "1"
    )
    values = {"quorum.provider": "corosync_votequorum", **quorum}
    values |= {"quorum.two_node": "1"} if len(members) == 2 and not has_tie_breaker else {}
    lines = ["nodelist {", *(f"node {{\nname: n{n}\nnodeid: {n}\n}}" for n in numbers), "}"]
    for path, value in values.items():
        *sections, key = path.split(".")
        lines += [*(f"{s} {{" for s in sections), f"{key}: {value}", *"}" * len(sections)]
    try:
        cluster, _ = conf_file.read_conf("\n".join(lines), cib.source, name)
    except InputError as error:
        raise InputError(error.reason, cib.source) from None
    named = sorted(zip(numbers, members, strict=True), key=lambda pair: pair[0])
    return replace(cluster, nodes=tuple(Node(node.name, n) for n, node in named), places={})
