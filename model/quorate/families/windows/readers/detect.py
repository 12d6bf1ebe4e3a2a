"""Detects the format of a file from its suffix and its first lines."""

import enum
import pathlib
import re

from quorate.errors import InputError
from quorate.files.folder import peek
from quorate.files.source import LOOKED_AT


class Format(enum.Enum):
    """The known formats, also those that are not read. The values are used in messages."""

    NATIVE = "a cluster file"
    JSON = "JSON"
    CSV = "CSV"
    CLIXML = "the output of Export-Clixml"
    TEXT = "text"
    VALIDATION_REPORT = "a validation report"
    CLUSTER_LOG = "a cluster log"
    EVENT_LOG = "an event log"
    DSC = "a DSC configuration"
    SQL_VIEW = "the output of a SQL Server view"
    METRICS = "a list of metrics"
    SCRIPT = "a script"
    REGISTRY = "a registry export"
    CONVERTED_XML = "the output of ConvertTo-Xml"
    XML = "XML that Export-Clixml did not write"
    WEB_PAGE = "a web page"
    DOCUMENT = "a document or a spreadsheet"
    ARCHIVE = "an archive"
    PICTURE = "an image"


EXPORT_FORMATS = frozenset({Format.JSON, Format.CSV, Format.CLIXML, Format.TEXT})

CLUSTER_WORDS = (
    r"(?i)\b(?:Get-Cluster\w*|ClusterFunctionalLevel|DynamicQuorum|QuorumResource|QuorumType|"
    r"NodeWeight|OwnerGroup|OwnerNodes)\b"
)
"""Words by which even a damaged export is recognised."""

REPLICA_QUERY = r"(?is)\A(?=.*?\breplica_server_name\b).*?\bfailover_mode"

# The patterns are compiled when they are needed, because the suffix .toml usually decides.
_COMMENTS = r"\A(?:[ \t\r]*(?:#[^\n]*)?\n)*[ \t]*"
_LISTING = r"(?m)^[ \t]*(?:[A-Za-z]\w*[ \t]+:(?:[ \t\r]|$)|-{2,}[- \t\r]*$)"
_BY_MAGIC = (
    (r"\A(?:%PDF-|\{\\rtf|PK\x03\x04[\s\S]*\[Content_Types\]\.xml)", Format.DOCUMENT),
    (r"\APK\x03\x04", Format.ARCHIVE),
    (r"\AElfFile\x00", Format.EVENT_LOG),
    (r"\A\s*(?:#< CLIXML\s*)?(?:<\?xml[^>]*>\s*)?(?:<Objs\b|<!DOCTYPE Objs\b)", Format.CLIXML),
    (r'\A\s*"?(?:#TYPE |sep=.)', Format.CSV),
)
_MARKUP = r"(?i)\A\s*<(?:[?!]|html\b|cib\b|\w[^<>]*+>\s*<|\w[^<>]*/>)|\A[^<]*multipart/related"
_OF_MARKUP = (
    (r"(?i)Validation\s+Report|<Report\b[^<]*<(?:Channel|Title)\b", Format.VALIDATION_REPORT),
    (r"<Objects>\s*<Object\b", Format.CONVERTED_XML),
    (r"<Event xmlns=", Format.EVENT_LOG),
    (r"(?i)<html\b|DOCTYPE html|<table\b|multipart/related", Format.WEB_PAGE),
    (r"<Objs\b", Format.CLIXML),
)
_BY_CONTENT = (
    (r'\A\s*(?:\{\s*(?:["}]|\Z)|\[[\s\[]*(?:\{\s*["}]|\]|\Z))', Format.JSON),
    (
        r"(?m)^[ \t]*(?:nodes[ \t]*=[ \t]*\[|\[\[?[ \t]*(?:quorum|nodes)[ \t]*\]\]?[ \t\r]*$)",
        Format.NATIVE,
    ),
    (r"(?i)[0-9a-f]{8}\.[0-9a-f]{8}::\d{4}/\d\d/\d\d-|\[=== Cluster", Format.CLUSTER_LOG),
    (r"(?i)Failover Cluster Validation Report|Validate Quorum Config", Format.VALIDATION_REPORT),
    (
        r"(?im)Import-DscResource|^[ \t]*Configuration[ \t]+[\w'\"-]+\s*\{|\bAllNodes\s*=|"
        r"^instance of (?:MSFT|DSC|OMI)_|FailoverClusterDsc|xFailOverCluster",
        Format.DSC,
    ),
    (r"(?i)dm_hadr_|dm_os_cluster_|number_of_quorum_votes|quorum_type_desc", Format.SQL_VIEW),
    (
        r"(?m)^# (?:HELP|TYPE) [^\W_]+_\w+ |^\w{0,20}mscluster_\w+[{ ]|^\"?\(PDH-[CT]SV",
        Format.METRICS,
    ),
    (r"\A(?:Windows Registry Editor|REGEDIT4)", Format.REGISTRY),
    (r"(?im)^param[ \t]*\(", Format.SCRIPT),
    (
        r'\A\s*(?:"[\w ]+"([^\w\s"]|\t)"[\w ]+"(?:\1"[\w ]*")*|\w+([,;\t|])\w+(?:\2\w*)*)\r?\n',
        Format.CSV,
    ),
    (rf"{_COMMENTS}(?:[a-z_.]+[ \t]*=|\[\[?[a-z_.]+\]\]?[ \t\r]*\n)", Format.NATIVE),
)
_BY_SUFFIX = {
    Format.JSON: ".json",
    Format.CSV: ".csv .tsv",
    Format.CLIXML: ".xml .clixml",
    Format.WEB_PAGE: ".htm .html .mht .mhtml",
    Format.SCRIPT: ".ps1 .psm1 .cmd .bat .sql",
    Format.DOCUMENT: ".xlsx .xlsm .xls .ods .docx .doc .odt .pdf .msg",
    Format.ARCHIVE: ".zip .7z .cab .gz .tgz .tar .rar",
    Format.PICTURE: ".png .jpg .jpeg .gif .bmp",
}
"""For files whose content does not tell."""


def format_of(name: str, text: str) -> Format:
    """The format of the file with this name and this beginning.

    The content decides, except for the suffix .toml. A transcript can begin with anything and quote
    anything, so it is known by its listings, and it is also what remains.
    """
    suffix = pathlib.PurePath(name).suffix.lower()
    if suffix == ".toml":
        return Format.NATIVE
    text = text[:LOOKED_AT]
    if detected := _first(_BY_MAGIC, text):
        return detected
    named = next((key for key, known in _BY_SUFFIX.items() if suffix in known.split()), None)
    is_transcript = re.search(_LISTING, text) and re.search(CLUSTER_WORDS, text)
    if is_transcript and named not in {Format.CLIXML, Format.WEB_PAGE, Format.SCRIPT}:
        return Format.TEXT
    if re.search(_MARKUP, text):
        return _first(_OF_MARKUP, text) or Format.XML
    # Other views of SQL Server are not read, but the query of the replicas may join them.
    is_query = re.search(REPLICA_QUERY, text) is not None
    signs = tuple(sign for sign in _BY_CONTENT if not (is_query and sign[1] is Format.SQL_VIEW))
    detected = _first(signs, text)
    if detected is Format.NATIVE and named is not None:
        return named
    return detected or named or Format.TEXT


def is_zip_file(path: pathlib.Path) -> bool:
    """Whether a file is a ZIP archive. The suffix tells it from an Office document."""
    return path.suffix.lower() == ".zip" and peek(path).head.startswith("PK")


def _first(patterns: tuple[tuple[str, Format], ...], text: str) -> Format | None:
    return next(
        (file_format for pattern, file_format in patterns if re.search(pattern, text)), None
    )


def not_read(file_format: Format, source: str) -> InputError:
    """The error for a file in a format that is not read."""
    other = {
        Format.SCRIPT: "pass a PowerShell script that calls New-Cluster, or ",
        Format.ARCHIVE: "unpack it and pass the folder, or ",
        Format.DOCUMENT: "save it as CSV or as text, or ",
    }
    return InputError(
        f"this is {file_format.value}, which quorate does not read; "
        f"{other.get(file_format, '')}run the script that quorate export-script prints on a node, "
        "and check the file that it writes",
        source,
    )
