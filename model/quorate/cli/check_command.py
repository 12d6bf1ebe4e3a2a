"""The command `check`. It is alone here, so that it does not wait for the imports of others."""

import sys
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory

import click

from quorate.analysis.check import check_inputs, read_for_check
from quorate.checker.parallel.run import Limits
from quorate.checker.specs.files import Settings
from quorate.cli.diagrams import diagram_option, print_diagram, suggest_diagram
from quorate.cli.publishing import is_annotated, publish, publishing_errors, with_formats
from quorate.cli.shared import (
    PATH,
    json_option,
    json_output,
    path_option,
    quiet_option,
    run_specs_option,
    scheduler_option,
    supplement_option,
    with_limits,
    with_settings,
)
from quorate.cli.streams import Preview, Printer, StatusLine, complain, complain_about
from quorate.cli.watch import watch
from quorate.inputs.changed import read_changed, without_programs
from quorate.inputs.loading import Inputs
from quorate.inputs.paths import project_file_for
from quorate.report.files.diagram import diagram_file
from quorate.report.formats import Formats
from quorate.report.reports import Checked, CheckReport
from quorate.report.text import check as check_text, specs as spec_text, summary


def _refuse_conflicts(files: Sequence[Path], *, watched: bool, as_json: bool, lemmas: bool) -> None:
    if watched and as_json:
        raise click.UsageError("--watch cannot be combined with --json; remove one of them")
    if watched and Path("-") in files:
        raise click.UsageError("--watch cannot read the standard input again; name a file")
    if lemmas and any(file.suffix != ".py" for file in files):
        raise click.UsageError("--lemmas only applies to specs; give Python files, or remove it")


def _default_files() -> list[Path]:
    if file := project_file_for(Path()):
        return [file.parent]
    raise click.UsageError("there is no quorate.toml here; name a file or folder to check")


def _lines(
    checked: Checked,
    before: Checked | None,
    read: Inputs,
    output: Path | None,
    *,
    quiet: bool,
    detailed: bool,
    lemmas: bool,
) -> Iterator[str]:
    """Yield one cluster's report, or what has changed since the check `before` it."""
    is_spec = spec_text.are_of_specs(checked.results)
    is_brief = quiet or (read.has_repository and not (detailed or is_spec))
    if is_spec:
        yield from spec_text.lines(checked.report, quiet=quiet, every_run=detailed, lemmas=lemmas)
    elif before is not None:
        yield from check_text.change_lines(before, checked)
    elif detailed:
        yield from check_text.lines(checked, quiet=quiet)
    else:
        yield from summary.lines(checked.report, quiet=is_brief)
    named = () if is_spec or before else summary.diagrams(checked.report, verbose=detailed)
    yield from check_text.file_lines(checked.written, output, quiet=is_brief, named=named)
    if len(read.loaded) > 1 and not is_brief:
        yield ""


def _conclude(
    report: CheckReport,
    read: Inputs,
    printer: Printer,
    formats: Formats,
    *,
    as_json: bool,
    quiet: bool,
    detailed: bool,
    annotate_failures: bool,
) -> None:
    """Print and publish what follows the reports about the single clusters."""
    if as_json:
        printer.lines(json_output(report.to_json()))
    elif read.has_repository and not quiet:
        printer.lines(summary.cluster_lines(report.reports))
    coverage = summary.coverage_lines(report.reports, verbose=detailed)
    if as_json:
        for line in coverage:
            complain(line)
    else:
        printer.lines(coverage)
    print_diagram(report.diagram, printer, is_data=as_json)
    errors = [*report.errors, *publish(report.reports, formats, only_failures=annotate_failures)]
    # With errors the exit code is 2, which no verdict agrees with.
    if not (as_json or errors):
        printer.lines([summary.verdict_line(report.reports, quiet=quiet, detailed=detailed)])
    printer.end(errors)


@click.command()
@click.argument("files", nargs=-1, type=PATH, metavar="[FILE]...")
@path_option("-o", "--output", text="Folder for counterexample diagrams and proof certificates.")
@diagram_option("the first failure, or the selected property,")
@click.option(
    "--property",
    "claims",
    multiple=True,
    metavar="NAME",
    help="Check only this property (-v lists the names). Can be repeated.",
)
@click.option(
    "--watch",
    "watched",
    is_flag=True,
    help="Check again whenever a file is saved, and show which results changed.",
)
@click.option(
    "--changed",
    is_flag=True,
    help="Check the clusters below the current folder that the FILEs belong to, as in a Git hook.",
)
@run_specs_option
@supplement_option
@with_settings
@click.option(
    "--solve-for",
    multiple=True,
    metavar="NAME,...",
    help="Find and prove a condition under which these integer constants of a spec are safe.",
)
@click.option("--mutants", is_flag=True, help="List the guards of a spec that no property needs.")
@click.option("--lemmas", is_flag=True, help="Print the lemmas that were inferred for a spec.")
@click.option("--no-fixes", is_flag=True, help="Report failures without searching for a fix.")
@with_limits
@scheduler_option
@with_formats
@click.option(
    "--annotate-failures",
    is_flag=True,
    help="In GitHub Actions, annotate only the clusters that do not pass.",
)
@json_option
@quiet_option
@click.option("-v", "--verbose", is_flag=True, help="Add every verdict, note and assumption.")
def check(
    *,
    files: Sequence[Path],
    output: Path | None,
    diagram: Path | None,
    claims: Sequence[str],
    watched: bool,
    changed: bool,
    run_specs: bool,
    annotate_failures: bool,
    supplement: Path | None,
    settings: Settings,
    solve_for: Sequence[str],
    mutants: bool,
    lemmas: bool,
    no_fixes: bool,
    limits: Limits,
    formats: Formats,
    as_json: bool,
    quiet: bool,
    verbose: bool,
) -> None:
    """Check a cluster's configuration or a protocol spec.

    \b
    FILE can be:
    Windows      an export, a build script (.ps1) or a cluster file (.toml)
    corosync     corosync.conf
    Proxmox VE   /etc/pve, or a copy of it
    Pacemaker    the CIB with corosync.conf, or a pcs or crm build script
    databases    a folder with the files of Patroni, etcd or Sentinel
    deployments  their Compose file, Kubernetes manifests or Ansible inventory
    protocols    a Python file with specs or CLAIMS, or a .vmt file
    repository   a folder with many clusters, or its quorate.toml (the default)

    The report shows each failure with a counterexample, and then what was proved. Its last
    line begins with PASS, FAIL or UNKNOWN, or with BASELINE if quorate.toml requires no cluster to
    pass. Add --diagram FILE to draw the first failure, or -o FOLDER to draw every counterexample.
    """
    files = files or _default_files()
    inputs = [*files, *filter(None, [supplement])]
    _refuse_conflicts(inputs, watched=watched, as_json=as_json, lemmas=lemmas)
    suggest_diagram(output)
    detailed = verbose or bool(claims)
    plain = not (detailed or as_json or formats.junit or formats.sarif or output)
    previous: dict[str, Checked] = {}

    def lines(checked: Checked, read: Inputs) -> Iterator[str]:
        before = previous.get(checked.loaded.source) if watched else None
        previous[checked.loaded.source] = checked
        return _lines(checked, before, read, output, quiet=quiet, detailed=detailed, lemmas=lemmas)

    def run(decided: Callable[[int], object]) -> int:
        formats.ready()
        printer = Printer(leaves_files=bool(output or diagram or formats.wanted) or is_annotated())
        preview = Preview()
        status = StatusLine(shown=not (as_json or quiet)).write

        def show_failures(so_far: CheckReport) -> None:
            if sys.stdout.isatty() and sys.stderr.isatty() and not (as_json or quiet):
                decided(so_far.exit_code)
                preview.show(summary.headlines(so_far.clusters[-1].report))

        def show_cluster(so_far: CheckReport) -> None:
            preview.erase()
            decided(so_far.exit_code)
            if not as_json:
                printer.lines(lines(so_far.clusters[-1], read))

        with publishing_errors(formats, as_json=as_json), diagram_file(diagram) as file:
            if changed and not (supplement or settings):
                read = read_changed(files, run_specs=run_specs)
            elif changed:
                named, read = without_programs(files, run_specs=run_specs)
                if named:
                    read += read_for_check(named, supplement, settings, output)
            else:
                read = read_for_check(files, supplement, settings, output, run_specs=run_specs)
            complain_about(*read.unreadable.values())
            report = check_inputs(
                read,
                claims,
                output,
                limits,
                status,
                diagram=file,
                explain=as_json,
                plain=plain,
                mutants=mutants,
                fixes=not no_fixes,
                solve_for=solve_for,
                before_fix=show_failures,
                after_cluster=show_cluster,
            )
        _conclude(
            report,
            read,
            printer,
            formats,
            as_json=as_json,
            quiet=quiet,
            detailed=detailed,
            annotate_failures=annotate_failures,
        )
        return report.exit_code

    if not watched:
        raise SystemExit(run(lambda _: None))
    with TemporaryDirectory(prefix="quorate-hints-", ignore_cleanup_errors=True) as hints:
        limits = replace(limits, hints=Path(hints))
        outputs = output, diagram, formats.junit, formats.sarif, formats.markdown
        raise SystemExit(watch(run, inputs, [*filter(None, outputs)]))
