"""The error for input that no family recognises.

Windows is the default family and gets all such input, so its readers' messages about cmdlets are
given only where something shows that the input is of Windows.
"""

import os
import re
from collections.abc import Iterable
from itertools import islice
from pathlib import Path

from quorate.checker.claim_files import claim_files_in
from quorate.errors import InputError
from quorate.families.deployment.recognition import all_below
from quorate.families.deployment.relevance import family_mentioned
from quorate.families.windows.readers.detect import (
    CLUSTER_WORDS,
    EXPORT_FORMATS,
    Format,
    format_of,
)
from quorate.families.windows.readers.exports.reading import kinds_in
from quorate.families.windows.readers.folder import EXPORT_SUFFIXES
from quorate.files.folder import peek
from quorate.files.source import EXPORT, LOOKED_AT, shown

_WINDOWS_FORMATS = frozenset(
    {Format.CLIXML, Format.CONVERTED_XML, Format.VALIDATION_REPORT, Format.CLUSTER_LOG}
    | {Format.EVENT_LOG, Format.DSC, Format.SQL_VIEW, Format.REGISTRY}
)
_WINDOWS = (
    r"(?im)^[ \t]*+(?:PS )?[A-Z]:\\[^>\n]{0,260}+>|^PS>|mscluster|wsfc|cluster\.exe|"
    r"FailoverClusters|File Share Witness|Cloud Witness|\b(?:Set|Add|New|Test)-Cluster|"
    r"\A\W{0,4}TYPE \w++\.|\A\s*+\{\s*+\"(?-i:Cluster|Nodes)\""
)
_PROPERTY = r"\b(?:Name|Node|NodeName|Resource|Group)\b"
"""As PowerShell spells it. Other programs also list things with a name, an id and a state."""

_CLUSTER_FILE = r"(?m)^[ \t]*+(?:nodes[ \t]*+=[ \t]*+\[|\[++[ \t]*+(?:quorum|nodes|witness)\b)"
_LINUX = (
    r"(?m)\b(?:corosync|[Pp]acemaker|pvecm|pvereport|ha-manager|crm_mon|crm_config|cibadmin)\b|"
    r"\b(?:pcs|crm) (?:-f|cluster|config|configure|constraint|property|resource|status|stonith)\b|"
    r"<cib\b|\b(?:ocf|stonith):|\(class=|\bstonith-enabled\b|^[ \t]*+(?:(?:totem|nodelist|quorum)"
    r"[ \t]*+\{|(?:Votequorum|Quorum|Membership) information|Corosync Nodes:|Cluster Summary:|"
    r"Stonith Devices:|primitive \S++ \S|node \d++: |SBD_[A-Z_]++=|(?:service )?(?:vm|ct): ?\d)"
)
_NAMED = frozenset({Format.JSON, Format.CSV, Format.XML})
_LOOKED_AT_IN_A_FOLDER = 200


def other_file(path: Path, text: str) -> InputError | None:
    """The error for a file with this text that could not be read; None if it shows a sign of
    Windows."""
    source = shown(path)
    if _shows_windows(source, text):
        return None
    file_format = format_of(source, text)
    if not text.strip():
        what = "this file is empty, so quorate does not recognise it"
    elif file_format is Format.ARCHIVE:
        what = "quorate does not recognise an archive until it is unpacked"
    elif file_format in {Format.PICTURE, Format.DOCUMENT, Format.WEB_PAGE, Format.SCRIPT}:
        what = f"this is {file_format.value}, which quorate does not recognise"
    elif "\0" in text:
        what = "quorate does not recognise this binary file"
    else:
        kind = file_format.name if file_format in _NAMED else "text"
        what = f"quorate does not recognise this {kind}"
    return _not_recognised(what, source)


def other_folder(folder: Path) -> InputError | None:
    """The error for a folder whose first files show no Windows cluster, like `other_file`. Returns
    None also if the folder exceeds the size limit, which its reader reports."""
    read = (p for p in folder.glob("*") if p.suffix.lower() in EXPORT_SUFFIXES and p.is_file())
    if sum(path.stat().st_size for path in read) > EXPORT.size:
        return None
    files = [*filter(os.path.isfile, islice(all_below(folder), _LOOKED_AT_IN_A_FOLDER))]
    if any(_shows_windows(shown(path), peek(path).head) for path in files):
        return None
    if family := family_mentioned(files):
        return InputError(
            f"these files mention {family}, but quorate found no configuration among them; run "
            f"quorate export-script {family} > export.sh, run that script on each deployed host, "
            "and check the folder of the collected exports",
            shown(folder),
        )
    if claim_files_in(folder):
        return InputError(
            "quorate found no cluster in this folder, and runs Python only on request; to check "
            "specs, name their files, or pass the folder to quorate verify",
            shown(folder),
        )
    return _not_recognised("quorate does not recognise the files in this folder", shown(folder))


def other_archive(path: Path, files: Iterable[tuple[str, str]]) -> InputError | None:
    """Return the error for a ZIP file, unless one of its files shows a sign of Windows."""
    if any(_shows_windows(source, text) for source, text in files):
        return None
    return InputError(
        "this ZIP file has no Windows cluster export at its top level; unpack it, and pass the "
        "folder or file that describes the cluster",
        shown(path),
    )


def _not_recognised(what: str, source: str) -> InputError:
    return InputError(
        f"{what}; it reads Pacemaker, Proxmox VE, corosync, Windows, Patroni, etcd and Sentinel "
        "configurations, and Python specs; quorate export-script FAMILY (pacemaker, proxmox, "
        "corosync, windows, patroni, etcd or sentinel) prints a script that collects the right "
        "files",
        source,
    )


def _shows_windows(source: str, text: str) -> bool:
    head = text[:LOOKED_AT]
    file_format = format_of(source, head)
    if file_format in _WINDOWS_FORMATS and (file_format is not Format.CLIXML or "<Objs" in head):
        return True
    if source.lower().endswith((".ps1", ".psm1")) or re.search(_CLUSTER_FILE, head):
        return True
    if re.search(_WINDOWS, head) or re.search(CLUSTER_WORDS, text):
        return True
    if file_format not in EXPORT_FORMATS or re.search(_LINUX, head):
        return False
    return bool(re.search(_PROPERTY, head) and kinds_in(head, source))
