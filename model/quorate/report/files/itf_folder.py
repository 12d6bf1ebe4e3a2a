"""Writes a folder of ITF traces, and replaces those of an earlier simulation.

JSON has no comments, so the seal of a trace is a digest in its `#meta` object.
"""

import json
import re
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from quorate.errors import InputError
from quorate.naming import digest
from quorate.report.files.writing import json_text, refuse_unwritable, remove, write

_NAME = re.compile(r"run-[0-9]{6}\.itf\.json")
_SEAL = "quorate-digest"


def earlier_traces(folder: Path) -> list[Path]:
    """List the traces to replace. Raises `InputError` if a file of the user has such a name."""
    refuse_unwritable(folder)
    paths = sorted(path for path in folder.glob("run-*") if _NAME.fullmatch(path.name))
    for path in paths:
        if not _is_sealed(path):
            reason = "quorate did not write this file, or it has been edited since"
            raise InputError(f"{reason}; move it or choose another output folder", str(path))
    return paths


def write_traces(folder: Path, traces: Iterable[dict[str, Any]]) -> None:
    for path in earlier_traces(folder):
        remove(path)
    for number, trace in enumerate(traces, 1):
        meta = {**trace["#meta"], _SEAL: digest(json.dumps(trace))}
        write(folder / f"run-{number:06}.itf.json", json_text({**trace, "#meta": meta}))


def _is_sealed(path: Path) -> bool:
    try:
        trace = json.loads(path.read_bytes())
        seal = trace["#meta"].pop(_SEAL)
    except (OSError, ValueError, LookupError, TypeError, AttributeError):
        return False
    return bool(seal == digest(json.dumps(trace)))
