"""Puts a cluster together from its CIB, corosync.conf and the settings of SBD."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from quorate.checker.note_types import doubts_of
from quorate.checker.notes import Note, NoteKind
from quorate.errors import InputError, Place
from quorate.families.corosync.config import Cluster, Node
from quorate.families.corosync.forms import copies_on_nodes, is_node_folder
from quorate.families.corosync.note_types import NOTES as COROSYNC_NOTES
from quorate.families.corosync.readers import conf_file
from quorate.families.corosync.readers.addresses import Addresses
from quorate.families.corosync.readers.files import with_settings
from quorate.families.corosync.readers.health import with_present_faults
from quorate.families.corosync.settings import default
from quorate.families.kit.cluster import Now
from quorate.families.kit.supplement import KEYS, Table
from quorate.families.kit.value_types import AddNote
from quorate.families.pacemaker.agents import address_of
from quorate.families.pacemaker.config import Config, UnmodelledForResources
from quorate.families.pacemaker.fencing.config import Doubt, Sbd
from quorate.families.pacemaker.fencing.rules import Fencing
from quorate.families.pacemaker.note_types import NOTES
from quorate.families.pacemaker.property_types import PROPERTIES
from quorate.families.pacemaker.readers.cib import Cib
from quorate.families.pacemaker.readers.convert import cluster_options, convert
from quorate.families.pacemaker.readers.crm import parse_crm
from quorate.families.pacemaker.readers.elements import Element, parse_xml
from quorate.families.pacemaker.readers.health import (
    cluster_health,
    component_users,
    configured_storage,
    other_status_health,
    replication_health,
    resource_health,
)
from quorate.families.pacemaker.readers.limits import extreme_times
from quorate.families.pacemaker.readers.nodes import CibNode, read_nodes
from quorate.families.pacemaker.readers.pasted import PCS_PARTS, Part, Parts
from quorate.families.pacemaker.readers.pcs import parse_pcs, parse_pcs_parts
from quorate.families.pacemaker.readers.replication import with_drbd_files
from quorate.families.pacemaker.readers.sbd import read_sbd
from quorate.families.pacemaker.readers.scripts.build import Build
from quorate.families.pacemaker.readers.status import (
    Status,
    add_status,
    lists_resources,
    parse_status,
    status_gaps,
)
from quorate.families.pacemaker.readers.timers import with_measurements
from quorate.families.pacemaker.readers.validation import violations
from quorate.families.pacemaker.recognition import (
    Form,
    cibs_in,
    form_of,
    forms_of,
    in_numbered_order,
    scripts_in,
    statuses_in,
)
from quorate.files.folder import read_text
from quorate.files.source import Limit, shown
from quorate.text import enumerated, written
lazy from quorate.families.pacemaker.readers.scripts.reading import read_scripts
lazy from quorate.families.pacemaker.readers.scripts.result import built_cib, built_corosync

_MOST_NOTES = 100
_ALL = "add the output of cibadmin --query, crm configure show or pcs config"
_ONLY_COMMANDS = (
    "these pcs or crm commands change an existing cluster; supply only the output of "
    "pcs config, pcs cluster cib or crm configure show"
)
_NOT_SIMULATED = ("storage-not-ready", "fence-device-stopped")
_IN_REPORTS = (
    "etc/corosync/corosync.conf",
    "etc/sysconfig/sbd",
    "etc/default/sbd",
    "sos_commands/corosync/corosync-quorumtool_-s",
)
_LIMIT = Limit(16 * 1024 * 1024, "keep only one cluster's configuration, or export it again")


def read_files(paths: Sequence[Path], supplement: Path | None = None) -> tuple[Config, list[Note]]:
    """The first path may be a folder. Raises `InputError`."""
    first, *others = paths
    name = first.resolve().parent.name if first.stem in {"cib", "-"} else first.stem
    notes: list[Note] = []
    if first.is_dir():
        name = first.resolve().name
        first, others, notes = _in_folder(first)
    parts, scripts = Parts(), []
    for path in (first, *others):
        text, source, form = read_text(path, _LIMIT), shown(path), form_of(path)
        if form == "commands":
            scripts.append((source, text))
        else:
            parts.add(text, source, form)
    if scripts and (parts.cibs or parts.pcs_parts or parts.statuses):
        raise InputError(_ONLY_COMMANDS, scripts[0][0])
    build = read_scripts(scripts) if scripts else None
    config, more = cluster_of(parts, shown(first), name, supplement, build)
    return config, notes + more


def _in_folder(folder: Path) -> tuple[Path, list[Path], list[Note]]:
    """The best CIB, and of the other files those that are nearest to it."""
    cibs = cibs_in(folder)
    scripts: list[Path] = []
    if not cibs and (cibs := scripts_in(folder))[1:] and (scripts := in_numbered_order(cibs)):
        cibs = scripts[:1]
    elif cibs[1:] and form_of(cibs[0]) == "commands":
        names = enumerated([written(path.name) for path in cibs[:5]])
        reason = f"this folder has several build scripts ({names}); list them in the order they run"
        raise InputError(reason, shown(folder))
    if not cibs:
        raise InputError("this folder contains no CIB; specify the files to check", shown(folder))
    first, notes = cibs[0], []
    if rivals := [path.name for path in cibs[1:] if path.parent == first.parent]:
        if first.name != "cib.xml" and forms_of(cibs)[cibs[1]] == forms_of(cibs)[first]:
            reason = (
                "this folder contains several CIBs; specify the files of one cluster, or use "
                "quorate audit"
            )
            raise InputError(reason, shown(folder))
        text = (
            "quorate read this file and skipped "
            f"{enumerated([written(name) for name in rivals[:5]])}"
        )
        notes.append(Note(NoteKind.DEFAULTED, Place.of(first), text, id="several-files"))
    chosen: dict[Form, list[Path]] = {}
    for candidates in (
        sorted(first.parent.iterdir()),
        sorted(folder.iterdir()),
        [folder / name for name in _IN_REPORTS],
        *([*sorted(folder.glob(f"*/{name}"))][:1] for name in ("corosync.conf", "sbd")),
    ):
        forms = forms_of(path for path in candidates if path.is_file())
        for form in ("corosync", "votes", "sbd", "status"):
            if paths := [path for path in forms if forms[path] == form]:
                usual = [path for path in paths if path.name == "corosync.conf"]
                chosen.setdefault(form, usual or paths)
    nearest = [path for paths in chosen.values() for path in paths]
    nearest += [path for path in _copies(folder, [first, *nearest]) if path not in nearest]
    # The model starts from the last status, so the nearest one comes last.
    others = [path for path in _health_files(folder, first.parent) if path not in (first, *nearest)]
    return first, [*scripts[1:], *_drbd_files(folder), *others, *nearest], notes


def _drbd_files(folder: Path) -> list[Path]:
    """DRBD's files, except those in the subfolder of another cluster."""
    patterns = ("*.res", "*.conf", "*/*.res", "*/*common.conf", "*/drbd.d/*", "*/etc/drbd.d/*")
    forms = forms_of(path for pattern in patterns for path in sorted(folder.glob(pattern)))
    paths = [path for path, form in forms.items() if form == "drbd"]
    return [path for path in paths if path.parent == folder or not cibs_in(path.parent)]


def _copies(folder: Path, configurations: Sequence[Path]) -> list[Path]:
    """Each node's own corosync.conf, and the SBD settings in the subfolder with its name."""
    copies = [p for p, form in forms_of(copies_on_nodes(folder)).items() if form == "corosync"]
    for place in ("", "sysconfig/", "etc/sysconfig/", "etc/default/"):
        for path in sorted(folder.glob(f"*/{place}sbd")):
            node = path.relative_to(folder).parts[0]
            if path.is_file() and any(is_node_folder(node, p) for p in (*configurations, *copies)):
                copies.append(path)
    return copies


def _health_files(folder: Path, cib_folder: Path) -> list[Path]:
    """The saved health commands, also in the folders of single nodes and in an sos report."""
    in_report = (folder / "sos_commands" / name for name in ("corosync", "drbd"))
    forms = forms_of(path for place in in_report for path in sorted(place.glob("*")))
    saved = (path for place in dict.fromkeys((cib_folder, folder)) for path in statuses_in(place))
    return [*dict.fromkeys((*saved, *(p for p in forms if forms[p] in {"health", "status"})))]


def cluster_of(
    parts: Parts, source: str, name: str, supplement: Path | None, build: Build | None = None
) -> tuple[Config, list[Note]]:
    if build is None:
        cib, quorum, is_whole, statuses = _cib(parts, source)
    else:
        rows = Table.read(supplement).rows("nodes", *Cluster.node_keys) if supplement else ()
        cib = built_cib(build, parts, [row.text("name") for row in rows], source)
        quorum, is_whole, statuses = build.corosync, not cib.unmodelled, _Statuses(None, [])
    options, nodes, votes = cluster_options(cib), read_nodes(cib), parts.votes
    name = options.text("cluster-name") or name or "cluster"
    values = dict(quorum)
    if has_votes := bool(votes.confs or votes.statuses):
        corosync, notes = votes.cluster(Path(source))
        place = votes.confs[0][1] if votes.confs else "the output of corosync-quorumtool"
        values = dict(conf_file.parse(votes.confs[0][0].text, place).values) if votes.confs else {}
        corosync = replace(corosync, name=values.get("totem.cluster_name") or name)
        corosync = _with_names(cib, corosync, nodes, place)
    else:
        corosync, remarks = _usual_corosync(cib, nodes, name, quorum, build)
        corosync, notes = votes.with_unread(corosync)
        notes = [*notes, *remarks]
    if build:
        corosync, has_votes = built_corosync(build, corosync), has_votes or bool(build.nodes)
    if votes.unread:
        cib.unmodelled[
            UnmodelledForResources(corosync.unmodelled[-1].reason, place=votes.unread[0][0])
        ] = None
    if settings := supplement and Table.read(supplement).only(*KEYS, "measured"):
        corosync, more = with_settings(corosync, settings, PROPERTIES)
        notes += more
    if (states := cib.root.all("status", "node_state")) and corosync.now is None:
        corosync = replace(corosync, now=_present_state(cib, corosync, nodes))
    sbd_notes: list[Note] = []
    config = replace(
        convert(cib, options, nodes, corosync, "\n".join(h.output.text for h in votes.health)),
        sbd=_sbd(parts.sbd, sbd_notes.append, build, len(corosync.nodes)),
        physical_volumes=build.physical_volumes if build else {},
        is_whole=is_whole,
        has_corosync_conf=has_votes,
        sync_timeout=int(
            values.get("quorum.device.sync_timeout", default("quorum.device.sync_timeout"))
        ),
    )
    config = with_drbd_files(config, parts.drbd)
    config = with_measurements(config, settings.table("measured")) if settings else config
    if states:
        config = _with_idle(cib, config, nodes, statuses.modelled)
    cib.notes |= dict.fromkeys(extreme_times(cib, options))
    if not is_whole:  # A part of the configuration cannot show that a setting is absent.
        cib.notes = {note: None for note in cib.notes if not note.id.endswith("-notify")}
    cib.notes |= dict.fromkeys(replication_health(cib, config, nodes))
    for status in statuses.others:
        cib.notes |= dict.fromkeys([*other_status_health(cib, config, status)])
    notes += (
        faults := votes.health_notes(corosync, component_users(config), configured_storage(config))
    )
    faults += (note for note in cib.notes if note.id in _NOT_SIMULATED)
    config = replace(config, corosync=with_present_faults(corosync, faults))
    notes += _taken_addresses(config, votes.addresses, Place(source))
    if Fencing(config).uses_sbd:
        notes += dict.fromkeys(sbd_notes)
    said = {note.text for note in (*notes, *cib.notes)}
    reasons = {setting.reason: setting.place or Place(source) for setting in config.unmodelled}
    notes += [
        Note(NoteKind.UNSUPPORTED, place, reason, is_reason=True, id="not-modelled")
        for reason, place in reasons.items()
        if reason not in said
    ][:_MOST_NOTES]
    own = [*cib.notes]
    # A note that limits a proof is never left out.
    doubts = doubts_of(own[_MOST_NOTES:], COROSYNC_NOTES | NOTES)
    return config, [*notes, *own[:_MOST_NOTES], *(doubt.note for doubt in doubts)]


def _present_state(cib: Cib, corosync: Cluster, nodes: Sequence[CibNode]) -> Now:
    """Return the nodes that are down, with a note on each one that the status omits."""
    states = cib.root.all("status", "node_state")
    seen = {word for state in states for word in (state.id, state.get("uname")) if word}
    offline = {n.name for n in nodes if n.is_offline or seen.isdisjoint((n.element.id, n.name))}
    for node in nodes:
        if node.name in offline and node.name in corosync.names and not node.is_offline:
            text = f"the status lacks {written(node.name)}; check again when it has joined"
            cib.note(NoteKind.NOW, node.element, text, id="node-down")
    return Now(tuple(name for name in corosync.names if name in offline))


def _with_idle(cib: Cib, config: Config, nodes: list[CibNode], status: Status | None) -> Config:
    """Record the resources that should run and do not."""
    idle = [*resource_health(config, nodes, Place(cib.source), status)] if config.is_whole else []
    # A cluster that is not ready has its own note, which explains any stopped resources.
    if all(note.kind is not NoteKind.NOW for note in cib.notes):
        cib.notes |= dict.fromkeys(idle)
    return replace(config, idle=frozenset(name for note in idle for name in note.about))


def _taken_addresses(config: Config, known: Addresses, file: Place) -> Iterator[Note]:
    """Yield a note for each virtual address that is a node's own (rule P13)."""
    for name, member in config.primitive.items():
        address = address_of(member)
        if address and (node := known.permanent_owner(address, config.corosync)):
            text = (
                f"the virtual address of {written(name)} is {written(node)}'s own address, which "
                "that node loses when the resource stops there; use an unused address"
            )
            place = member.place or file
            yield Note(NoteKind.WARNING, place, text, id="address-of-node")


def _sbd(parts: Sequence[Part], add_note: AddNote, build: Build | None, nodes: int) -> Sbd | None:
    """A filter may have dropped the setting that counts."""
    whole = [part for part in parts if part.is_whole]
    if any("SBD_" in part.output.text for part in whole):
        parts = [part for part in parts if part.is_whole or "SBD_" not in part.output.text]
    texts = [(part.source, part.output.in_place) for part in parts]
    created_at = build.sbd_place if build and build.sbd_headers else None
    sbd = read_sbd(texts, add_note, [part.output.host for part in parts], nodes, created_at)
    if sbd and (filtered := [part for part in parts if not part.is_whole]):
        reason = "a command shows only some SBD settings; supply its whole output, or use cat"
        return replace(sbd, doubts=(*sbd.doubts, Doubt(reason, place=filtered[0].place)))
    return sbd


class _Statuses(NamedTuple):
    """The text status from which the model starts, and the others, which must only show health."""

    modelled: Status | None
    others: list[Status]


def _others(parts: Sequence[Part], modelled: Sequence[Part]) -> list[Status]:
    """A later status replaces an earlier one only if both are from the same file and node."""
    latest = {(p.source, p.output.host, lists_resources(p.output.text)): p for p in parts}
    others = (part for part in latest.values() if part not in modelled[-1:])
    return [parse_status([(part.source, part.output.in_place)]) for part in others]


def _cib(parts: Parts, source: str) -> tuple[Cib, Mapping[str, str], bool, _Statuses]:
    """The CIB with what the texts lack of it, the quorum options that pcs config shows, whether
    the configuration is whole, and the statuses."""
    best, quorum = parts.best_cib(), dict[str, str]()
    full = [p for p in parts.statuses if best is None or lists_resources(p.output.text)]
    texts = [(part.source, part.output.in_place) for part in full]
    status = parse_status(texts) if texts else None
    if best is None:
        source = next((part.source for part in parts.pcs_parts.values()), source)
        root, missing = _from_pieces(parts, status, source)
    else:
        source, text = best.source, best.output.in_place
        if best.form == "pcs":
            root, quorum = parse_pcs(text, source)
        else:
            root = parse_crm(text, source) if best.form == "crm" else parse_xml(text, source)
        missing = (
            "" if best.is_whole else f"this command shows only part of the configuration; {_ALL}"
        )
    if root.tag == "configuration":
        root = Element("cib", children=[root])
    has_own = bool(root.all("status", "node_state"))
    gaps = [*add_status(root, status)] if status and root.tag == "cib" and not has_own else []
    cib = Cib(root, source)
    statuses = _Statuses(
        None if has_own else status, _others(parts.statuses, [] if has_own else full)
    )
    gaps += (gap for other in statuses.others for gap in status_gaps(cib.configuration, other))
    cib.notes |= dict.fromkeys(cluster_health(cib, statuses.modelled))
    if violation := next(violations(cib), None):
        element, what = violation
        cib.note(NoteKind.WARNING, element, f"Pacemaker rejects {what}", id="rejected-config")
    if missing:
        gaps = [UnmodelledForResources(missing, place=cib.place(root))]
    for place in parts.cuts[:1]:
        gaps.append(
            UnmodelledForResources(
                "lines were left out of this text; supply the complete output", place=place
            )
        )
    cib.unmodelled |= dict.fromkeys(gaps)
    form = best.form if best else "pcs"
    if status and has_own:
        text = "the results are based on the CIB's own status; this one must only show health"
        cib.notes[Note(NoteKind.DEFAULTED, parts.statuses[0].place, text, id="second-status")] = (
            None
        )
    if (
        form == "pcs"
        and not missing
        and not (status and {"attributes", "counts"} <= status.sections)
    ):
        lacks = (
            "node attributes and fail counts"
            if status
            else "standby, node attributes and fail counts"
        )
        text = f"the output of pcs config may omit {lacks}; cibadmin --query includes them"
        cib.note(NoteKind.ASSUMED, root, text, id="pcs-config-only")
    if form == "crm" and not any(
        e.line for e in cib.configuration.all("crm_config", "cluster_property_set")
    ):
        what = "this text has no property statement, so it may be truncated"
        cib.note(
            NoteKind.ASSUMED,
            root,
            f"{what}; quorate assumes that it is the whole configuration",
            id="maybe-cut-short",
        )
    return cib, quorum, not (missing or parts.cuts), statuses


def _from_pieces(parts: Parts, status: Status | None, source: str) -> tuple[Element, str]:
    """Assemble a CIB when no single output has all of it. Also says what is missing, if any."""
    texts = {heading: part.output.in_place for heading, part in parts.pcs_parts.items()}
    root = parse_pcs_parts(texts, source)
    resources = root.section("configuration").section("resources")
    if status and "Resources" not in texts:
        known = {element.id for element in resources.walk()}
        resources.children += (status.resource(name) for name in status.agents if name not in known)
    if not resources.children:
        if parts.changes:
            raise InputError(_ONLY_COMMANDS, next(iter(parts.changes)))
        raise InputError(f"this input has no Pacemaker resources; {_ALL}", source)
    lacking = [command for heading, (command, _) in PCS_PARTS.items() if heading not in texts]
    if not lacking:
        return root, ""
    if not texts:
        return root, f"status output does not include the configuration; {_ALL}"
    return (
        root,
        f"the output of {enumerated(lacking)} is missing; add it, or supply the output of pcs "
        "config",
    )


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
        raise cib.error(f"{what}; supply files from one cluster", unnamed[0].element)
    for node in unnamed:
        cib.leave_out(f"the node {written(node.name)}, which corosync does not list", node.element)
    new = dict(zip(corosync.names, (node.name for node in renamed), strict=True))
    now = corosync.now and replace(corosync.now, down=tuple(new[n] for n in corosync.now.down))
    return replace(corosync, nodes=tuple(renamed), now=now)


def _usual_corosync(
    cib: Cib, nodes: list[CibNode], name: str, quorum: Mapping[str, str], build: Build | None
) -> tuple[Cluster, list[Note]]:
    """Return what pcs and crmsh set up with these `quorum` options.

    A `build` that creates the cluster also shows its links, and gets the notes of corosync.conf.
    """
    members = [node for node in nodes if node.kind == "cluster"]
    if not members:
        raise InputError(
            "this configuration lists no node; add corosync.conf or pcs status", cib.source
        )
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
    setup = build.setup if build else None
    named = [
        Node(node.name, n, addresses=tuple(build.links_of(node.name)) if build and setup else ())
        for n, node in sorted(zip(numbers, members, strict=True), key=lambda pair: pair[0])
    ]
    lines = ["nodelist {"]
    for node in named:
        own = node.name if re.fullmatch(r"[\w.-]+", node.name) else f"n{node.id}"
        rings = (f"ring{n}_addr: {address}" for n, address in enumerate(node.addresses))
        lines += ["node {", f"name: {own}", f"nodeid: {node.id}", *rings, "}"]
    lines.append("}")
    for path, value in values.items():
        *sections, key = path.split(".")
        lines += [*(f"{s} {{" for s in sections), f"{key}: {value}", *"}" * len(sections)]
    try:
        cluster, notes = conf_file.read_conf("\n".join(lines), cib.source, name)
    except InputError as error:
        raise InputError(error.reason, cib.source) from None
    notes = [replace(note, place=setup) for note in notes] if setup else []
    timers = (path for path in quorum if re.search("token|consensus|timeout", path))
    places = dict.fromkeys(timers, Place(cib.source))
    return replace(cluster, nodes=tuple(named), places=places), notes
