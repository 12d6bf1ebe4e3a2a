"""corosync's quorum, for every family whose clusters run on it.

This module only recognises files, and imports nothing. Import the others inside your methods, so
that other kinds of files do not wait for them. families/corosync/family.py uses all of this:

- `reading.read_cluster(paths, Table.read(supplement), other_keys)` gives a `cluster.Cluster` and
  notes; `reading.Texts` does so for the parts of a pasted terminal. Keep the cluster in your
  configuration. `supplement.Table` reads your own keys. `common.stored` stores frozen dataclasses.
- `claims.quorum_claims(cluster)` are no-split-brain and the survives-... claims. They are stored as
  those of the family corosync, so you need not encode them. Pass `why_unknown`, `promising`,
  `acceptances`, `remedies` and `not_checked` on to the functions of these names in `claims`.
- To ask only which rings can be quorate, use `model.Simulation` in Python. In a spec of your own,
  a ring is quorate with `cluster.quorum` votes if `model.has_plain_votes(cluster)`.
- To extend the spec, derive a class from `spec.Membership` (every fault and repair, ring by ring;
  `active()` are the quorate nodes, `gathering` those that have not noticed yet), from
  `spec.Survival` (counted faults, each in one step), or from `spec.Votequorum` (no actions: call
  `halt`, `regroup` and `count` from yours). `model.instance_of(cluster, YourSpec, constants=...)`
  adds the classes and constants of the cluster's options, and `model.standings` reads a state.
- `edits.quorum_edits(cluster, tool)` are the changes for advise, `what_if.what_if` answers what-if
  from the steps of `steps.read_steps`, and `explanation.counted` words the vote arithmetic.
"""

import os
import re
from contextlib import suppress
from pathlib import Path

from quorate.checker.family import head_of

_SECTION = rb"(?m)^[ \t]*+(?:totem|nodelist|quorum)[ \t:]*+\{"
_STATUS = rb"(?m)^[ \t]*+(?:Votequorum information|Quorum provider:[ \t]++corosync_|Nodeid +Votes )"
_TERMINAL = rb"(?m)^[ \t]*+(?:\[?[\w.-]++@[\w.-]++[: ].{0,200}?[#$] |[#$] [a-z]|==== )"
_MOST_PASTED = 4 * 1024 * 1024


def with_rest(path: Path, head: bytes) -> bytes:
    """All of a pasted terminal, in which the telling command may come late. Of another file, only
    its `head`. A CR counts as the end of a line."""
    head = head.replace(b"\r", b"\n")
    if path.suffix.lower() in {"", ".txt", ".log", ".out"} and re.search(_TERMINAL, head):
        with suppress(OSError), path.open("rb") as file:
            return file.read(_MOST_PASTED).replace(b"\r", b"\n")
    return head


def is_conf(path: Path, head: bytes) -> bool:
    """A file with the name or the sections of corosync.conf."""
    is_other = path.suffix.lower() in {".toml", ".json", ".xml", ".csv", ".md", ".py", ".sh"}
    has_section = not is_other and re.search(_SECTION, head.replace(b"\r", b"\n"))
    return path.name == "corosync.conf" or bool(has_section)


def is_status(head: bytes) -> bool:
    """The output of corosync-quorumtool or pvecm status. PowerShell saves it as UTF-16."""
    return bool(re.search(_STATUS, head.replace(b"\0", b"").replace(b"\r", b"\n")))


def texts_in(folder: Path) -> list[Path]:
    """The files of a folder without those that are hidden or are supplements."""
    try:
        entries = sorted(folder.iterdir())
    except OSError:
        return []
    return [p for p in entries if p.name[0] != "." and p.suffix != ".toml" and os.path.isfile(p)]


def shows_votes(path: Path) -> bool:
    """The file has corosync.conf or a status."""
    head = with_rest(path, head_of(path))
    return is_conf(path, head) or is_status(head)
