"""The committed hints for the costliest queries. Each hint is checked before it counts."""

from pathlib import Path
from zipfile import ZipFile, ZipInfo

from proofs.runner.quick import OF_ENGINES
from quorate.checker.deciding.hints import Hint
from quorate.report.reports import VerifyReport

ARCHIVE = Path(__file__).with_name("hints.zip")
MOST_HINTS = 200


def unpack(folder: Path) -> None:
    """Add the hints that the folder lacks. The folder's own hints fit any local edits better."""
    with ZipFile(ARCHIVE) as archive:
        missing = [name for name in archive.namelist() if not (folder / name).exists()]
        archive.extractall(folder, missing)


def pack(folder: Path, report: VerifyReport) -> None:
    """Replace the archive with the hints of the queries that took longest in the report."""
    claim_files = report.loaded.config.files
    hints = [
        Hint(folder, result.query).file
        for result in sorted(report.results, key=lambda result: -result.seconds)
        if claim_files[result.claim].resolve() != OF_ENGINES
    ]
    costliest = [file for file in dict.fromkeys(hints) if file.exists()][:MOST_HINTS]
    with ZipFile(ARCHIVE, "w") as archive:
        for file in sorted(costliest):
            archive.writestr(ZipInfo(file.name), file.read_bytes())
