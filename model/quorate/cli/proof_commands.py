"""The commands that test proofs: by their mutants and covers, and by their certificates."""

import sys
from pathlib import Path
from typing import Any

import click

from quorate.analysis.recheck import recheck as confirm_certificates
from quorate.analysis.verify import verify as verify_claims
from quorate.checker.specs.files import Settings
from quorate.cli.publishing import publish, publishing_errors, with_formats
from quorate.cli.shared import (
    PATH,
    finish,
    json_option,
    json_output,
    path_option,
    quiet_option,
    scheduler_option,
    supplement_option,
    with_limits,
    with_settings,
)
from quorate.cli.streams import Printer, ProgressLog, StatusLine, complain
from quorate.errors import InputError, Place
from quorate.report.formats import Formats
from quorate.report.text import specs as spec_text, verify as verify_text

_PROOFS = Path("proofs")


@click.command()
@click.argument("path", type=PATH, default=_PROOFS)
@path_option("-o", "--output", "gallery", text="Folder for the gallery of counterexamples.")
@click.option(
    "--all-diagrams",
    "all_pictures",
    is_flag=True,
    help="Draw every counterexample instead of one of each kind.",
)
@path_option("--certificates", text="Folder for proof certificates.")
@path_option("--table", metavar="FILE", text="Also write a table with a line for each query.")
@path_option("--hints", text="Folder for invariants and traces that speed up the next run.")
@with_settings
@with_limits
@scheduler_option
@with_formats
@json_option
@quiet_option
def verify(
    path: Path, formats: Formats, settings: Settings, *, as_json: bool, quiet: bool, **options: Any
) -> None:
    """Prove the properties in PATH, and test that the proofs are not vacuous.

    PATH is a Python file or a folder (default: proofs). In a folder, only the files with a spec or
    CLAIMS are run. For each property, quorate checks that it holds, that it is refuted when a rule
    of the model is deliberately broken (a mutant), and that the situation it describes is reachable
    (a cover). For a single spec file, quorate also lists the guards that no property needs.

    Every hint is checked again, so a stale or damaged hint only costs time.

    To check clusters, use "quorate check". In your own repository, "make verify" runs "quorate
    check" and "quorate compare", not this command.
    """
    formats.ready()
    with publishing_errors(formats):
        if path == _PROOFS and not path.exists():
            reason = (
                "there is no such folder; run `quorate check .` to check your clusters, or "
                "`quorate init` to start from an example"
            )
            raise InputError(reason, Place.of(path))
        shown = not (as_json or quiet)
        status = (ProgressLog() if shown and not sys.stderr.isatty() else StatusLine(shown)).write
        report = verify_claims(
            path, progress=status, sizes=settings.sizes, constants=settings.constants, **options
        )
    printer = Printer(leaves_files=formats.wanted)
    if as_json:
        printer.lines(json_output(report.to_json()))
    elif spec_text.are_of_specs(report.results):
        printer.lines(spec_text.lines(report.report, quiet=quiet))
    else:
        outputs = {name: options[name] for name in ("gallery", "certificates", "table")}
        files = [(name, path) for name, path in outputs.items() if path and not report.errors]
        printer.lines(verify_text.lines(report.results, quiet=quiet, files=files))
        printer.lines([] if quiet else [""])
    if not_run := [str(Place.of(file)) for file in report.loaded.config.not_run]:
        complain(f"not run, because no spec or CLAIMS was found there: {', '.join(not_run)}")
    for why in report.written.failed:
        complain(why)
    errors = [*report.errors, *publish([report.report], formats)]
    # With errors the exit code is 2, which no verdict agrees with.
    if not (as_json or errors or (quiet and not report.exit_code)):
        printer.lines([f"{report.report.verdict}."])
    printer.end(errors)
    raise SystemExit(report.exit_code)


@click.command()
@click.argument("directory", type=PATH)
@click.option(
    "--against",
    multiple=True,
    type=PATH,
    metavar="FILE",
    help="Accept only certificates that match this cluster, spec or folder. Can be repeated.",
)
@click.option(
    "--complete",
    is_flag=True,
    help="With --against: require a certificate for every property that should hold.",
)
@supplement_option
@with_settings
@with_limits
@json_option
@quiet_option
def recheck(
    directory: Path, settings: Settings, *, as_json: bool, quiet: bool, **options: Any
) -> None:
    """Independently confirm the proof certificates below DIRECTORY.

    The proof obligations are rebuilt from the transition system stored in each certificate. They
    are then checked by a fresh z3 instance, and by cvc5 if it is installed. The engines that found
    the proofs are not used.
    """
    report = confirm_certificates(
        directory, sizes=settings.sizes, constants=settings.constants, **options
    )
    finish(
        json_output(report.to_json()) if as_json else report.lines(quiet=quiet), report.exit_code
    )
