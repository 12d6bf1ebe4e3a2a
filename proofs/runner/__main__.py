"""Checks the claims in proofs/ as `quorate verify` does, and sums the results up by subject."""

import gc
import sys
from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from pathlib import Path

import click

from proofs.runner import hints, summary
from proofs.runner.quick import gallery_names, quick_claims
from quorate.analysis.check import file_labels
from quorate.analysis.verify import verify
from quorate.checker.parallel.run import Limits
from quorate.cli.errors import exit_code
from quorate.cli.publishing import publish
from quorate.cli.streams import Printer, ProgressLog, StatusLine, complain
from quorate.report.files.gallery import PAGE, write_gallery
from quorate.report.files.pictures import picture_name
from quorate.report.formats import Formats
from quorate.report.reports import VerifyReport
from quorate.report.text import verify as verify_text

BUILD = Path("build")
GALLERY, HINTS = BUILD / "gallery", BUILD / "hints"

SECONDS = 240
"""The slowest proofs take a third of the default time limit, which a busy machine could exceed."""

SELECTIONS = {
    "verify": quick_claims,
    "verify-rest": lambda files: files.keys() - quick_claims(files),
    "verify-all": None,
    "hints": None,
}
"""The claims that each make target checks. None stands for all of them."""


@click.command()
@click.argument("target", type=click.Choice([*SELECTIONS]))
@click.option("--certificates", type=Path, help="Folder for proof certificates.")
def main(target: str, certificates: Path | None) -> int:
    if target != "hints":
        hints.unpack(HINTS)
    table = BUILD / f"{target}.txt"
    report = verify(
        "proofs",
        select=SELECTIONS[target],
        gallery=GALLERY if target == "verify-all" else None,
        certificates=certificates,
        table=table,
        hints=HINTS,
        limits=Limits(SECONDS, render=target == "verify"),
        progress=(StatusLine() if sys.stderr.isatty() else ProgressLog()).write,
    )
    if target == "verify":
        draw_gallery(report)
    if target == "hints" and report.exit_code == 0:
        hints.pack(HINTS, report)
    for reason in report.written.failed:
        complain(reason)
    errors = publish([report.report], Formats(junit=table.with_suffix(".xml"), command="verify"))
    printer = Printer(leaves_files=True)
    printer.lines(last_screen(report, target, table))
    printer.end([*report.errors, *errors])
    return report.exit_code


def draw_gallery(report: VerifyReport) -> None:
    """Draw the diagrams that `make verify-all` chose, and any unexpected counterexample."""
    [label_of] = file_labels([report.loaded])
    refuted = {
        picture_name(result.query, label_of): result
        for result in report.results
        if result.counterexample is not None
    }
    unexpected = [name for name, result in refuted.items() if not result.as_expected]
    names = dict.fromkeys([*gallery_names(), *unexpected])
    shown = [refuted[name] for name in names if name in refuted]
    write_gallery(shown, GALLERY, label_of, report.written, every=True)


def last_screen(report: VerifyReport, target: str, table: Path) -> Iterator[str]:
    results = report.results
    yield from verify_text.lines(results, quiet=True)
    yield from summary.lines(results)
    expected = sum(result.as_expected is True for result in results)
    tally = f"{expected} of {len(results)} claims, mutants and covers have the expected result"
    yield f"{replace(report.report, tally=tally).verdict}."
    if report.errors:
        return
    if report.written.drawn:
        yield f"Gallery of {len(report.written.drawn)} counterexamples: {GALLERY / PAGE}"
    yield f"Table of all results: {table}"
    if target == "verify":
        certificates = "" if report.written.proofs else "certificates, "
        yield f"Left for make verify-all: {certificates}other clusters and most protocols."


if __name__ == "__main__":
    gc.set_threshold(200_000, 10, 20)  # The quorate command collects garbage this rarely too.
    code = exit_code(partial(main, standalone_mode=False))
    gc.freeze()
    sys.exit(code)
