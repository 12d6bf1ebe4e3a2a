"""Recognises probes that wait for a quorum, and reports members that may never start (K14)."""

import re
from collections.abc import Collection

from quorate.checker.notes import NoteKind
from quorate.errors import Place
from quorate.families.deployment.doubts import Doubts

_NEEDS_ETCD_QUORUM = re.compile(
    r"etcdctl(?! (?:--)?version)|:2379/|/readyz|has_leader|/health(?!\S*serializ)"
)
_LOCAL = re.compile(r"\b(?:nc|pgrep|pidof|true|version|livez|metrics|exit 0)\b|/dev/tcp/")


def awaited_program(probe: str, programs: Collection[str]) -> str:
    """Return the program whose quorum a probe's command or URL may need, or an empty string.

    A new etcd member answers nothing on its client port until it has a quorum, and Patroni starts
    PostgreSQL only after that.
    """
    if "ckquorum" in probe.lower():
        return "sentinel"
    is_local = not probe or (_LOCAL.search(probe) and not _NEEDS_ETCD_QUORUM.search(probe))
    return "etcd" if {"etcd", "patroni"} & {*programs} and not is_local else ""


def note_blocked_start(
    doubts: Doubts, place: Place, text: str, *, is_certain: bool = False
) -> None:
    """Report why a member may not start, in a `text` that ends with the remedy.

    Unlike in `Reading.obstacle`, a doubt is also a note, so that users can accept it.
    """
    if is_certain:
        doubts.note(NoteKind.WARNING, place, text, id="broken-deployment")
    else:
        doubts.note(NoteKind.WARNING, place, text, id="blocked-start")
