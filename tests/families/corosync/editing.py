"""Generates corosync.conf files, and follows advice on them by its printed words."""

import re
from itertools import product

from quorate.families.corosync.family import Corosync

_NODE = r"node \{\n[^}]*\}\n"
_DEVICE = r"device \{\n[^}]*\}\n\}\n"
_WITHOUT_EDIT = (
    "Apply the|Stop corosync|Install|Log in|Make sure|Wait until|pcs cluster (sync|reload)"
)


def node(number, links, name=""):
    rings = "".join(f"ring{link}_addr: 127.0.{link}.{number}\n" for link in links)
    return f"node {{\nname: {name or f'n{number}'}\nnodeid: {number}\nquorum_votes: 1\n{rings}}}\n"


def device(options="", algorithm="ffsplit", host="127.0.9.9"):
    net = f"net {{\nhost: {host}\nalgorithm: {algorithm}\n}}\n"
    return f"device {{\nmodel: net\nvotes: 1\n{options}\n{net}}}\n"


def interface(link, **settings):
    lines = "".join(f"knet_{key}: {value}\n" for key, value in settings.items())
    return f"interface {{\nlinknumber: {link}\n{lines}}}\n"


def conf(nodes=3, totem="", quorum="", links=(0,)):
    rows = "".join(node(number + 1, links) for number in range(nodes))
    return (
        f"totem {{\nversion: 2\ncluster_name: lab\n{totem}\n}}\nnodelist {{\n{rows}}}\n"
        f"quorum {{\nprovider: corosync_votequorum\n{quorum}\n}}\n"
    )


def load(folder, text):
    (folder / "corosync.conf").write_text(text, encoding="utf-8")
    return Corosync().read(folder / "corosync.conf", None)


def warnings(loaded):
    """Return the ids of the warnings, and of the other notes that limit a proof."""
    limiting = [doubt.note for doubt in loaded.doubts]
    return {note.id for note in loaded.notes if note.is_warning or note in limiting}


def starting_files():
    networks = [("", (0,)), ("", (1,)), ("", (0, 1))]
    networks += [(f"transport: {name}", (0,)) for name in ("udp", "udpu")]
    quorums = [
        *((n, "") for n in (2, 3, 4)),
        (2, "two_node: 1"),
        (3, "expected_votes: 2"),
        (4, "last_man_standing: 1"),
        (4, "auto_tie_breaker: 1"),
        (3, device()),
        (2, device(algorithm="lms")),
        (2, device("timeout: 2000\nsync_timeout: 4000", host="127.0.0.1")),
    ]
    for (totem, links), (nodes, quorum) in product(networks, quorums):
        yield conf(nodes, totem, quorum, links)
    yield conf().replace("provider: corosync_votequorum", "")
    yield conf().replace("quorum_votes: 1", "quorum_votes: 2", 1)


def advised(folder):
    """Yield each starting file as it is read, with one of its edits and the edited text."""
    for text in starting_files():
        before = load(folder, text)
        precautions = (edit for edit, _ in before.family.precautions(before.config))
        for edit in (*before.family.edits(before.config), *precautions):
            changed = text
            for step in edit.commands.make:
                changed = followed(changed, step.text)
            yield before, edit, changed


def followed(text, step):
    if step.startswith("pcs") and " add " in step:
        text = text.replace("two_node: 1\n", "")
    if found := re.search(r"add (.*) to the quorum section", step):
        text = text.replace("quorum {\n", f"quorum {{\n{found[1]}\n")
    elif found := re.search(r"remove (\w+: \d+)", step):
        text = text.replace(found[1], "")
    elif found := re.search(r"set auto_tie_breaker_node to (\w+)", step):
        text += f"quorum {{\nauto_tie_breaker_node: {found[1]}\n}}\n"
    elif found := re.search(r"(?:set|votes: 1 and) (\w+)(?::| of every node to| to) (\w+)", step):
        text = re.sub(f"{found[1]}: .*", f"{found[1]}: {found[2]}", text)
    elif found := re.search(r"give every node a ring(\d)_addr", step):
        text = re.sub(r"nodeid: (\d+)\n", rf"\g<0>ring{found[1]}_addr: 127.0.{found[1]}.\1\n", text)
    elif re.search("device (add|setup)", step):
        options = "\n".join(map(": ".join, re.findall(r"(\w*timeout)=(\d+)", step)))
        text = text.replace("quorum {\n", f"quorum {{\n{device(options)}")
    elif step.endswith("device remove"):
        text = re.sub(_DEVICE, "", text)
    elif re.match("pcs cluster node add|pvecm add", step):
        rows = re.findall(_NODE, text)
        links = re.findall(r"ring(\d)", rows[0])[: step.count("<address") or 1]
        text = text.replace(rows[-1], rows[-1] + node(len(rows) + 1, links, "new-node-1"))
    else:
        assert re.match(_WITHOUT_EDIT, step), step
    return text
