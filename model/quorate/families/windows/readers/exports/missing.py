"""Lists everything that an incomplete export lacks, so that one more export is enough."""

from collections.abc import Collection

from quorate.errors import InputError
from quorate.families.windows.readers.exports.kinds import Kind
from quorate.text import enumerated

REQUIRED = {Kind.NODE: "the nodes", Kind.QUORUM: "the quorum mode"}
"""The listings without which nothing can be checked, and what each provides."""

_FOR_ROLES = (Kind.GROUP, Kind.RESOURCE, Kind.DEPENDENCY, Kind.OWNERS, Kind.PARAMETER)


def incomplete_export(present: Collection[Kind], source: str) -> InputError:
    """The error for an export that has only these listings, and lacks a required one."""
    missing = [kind for kind in REQUIRED if kind not in present]
    reason = (
        f"this export lacks {enumerated([REQUIRED[kind] for kind in missing])}; "
        "run the script that "
        "quorate export-script prints, or add the output of "
        f"{enumerated([kind.value for kind in missing])}"
    )
    if Kind.QUORUM in missing:
        reason += " (a settings file, passed with --with, can also give the mode in [quorum])"
    if optional := [kind.value for kind in _FOR_ROLES if kind not in present]:
        reason += f"; to check the roles fully, also add {enumerated(optional)}"
    return InputError(reason, source)
