"""The commands that answer further questions about a cluster, or convert its file."""

from collections.abc import Sequence
from pathlib import Path
from typing import Any

import click

from quorate.analysis.advise import advise as advice_for
from quorate.analysis.availability import availability as estimate_availability
from quorate.analysis.compare import compare as compare_clusters
from quorate.analysis.designs import compare_designs
from quorate.analysis.maintenance import maintenance as plan_maintenance
from quorate.analysis.what_if import what_if as outcomes_of
from quorate.checker.parallel.run import Limits
from quorate.cli.diagrams import diagram_option, print_diagram, suggest_diagram
from quorate.cli.publishing import is_annotated, publish, publishing_errors, with_formats
from quorate.cli.shared import (
    PATH,
    file_argument,
    files_argument,
    finish,
    json_option,
    json_output,
    path_option,
    run_specs_option,
    supplement_option,
    with_limits,
)
from quorate.cli.streams import Printer, StatusLine, complain
from quorate.errors import InputError
from quorate.families.kit.steps import STEP_KINDS
from quorate.files.outputs import ANY_FILE, NEW_FILE
from quorate.files.writing import refuse_unwritable_file, write
from quorate.inputs.loading import read_cluster
from quorate.report.formats import Formats
from quorate.report.text.changes import advice_lines, comparison_lines, design_lines


@click.command()
@files_argument
@supplement_option
@with_limits
@json_option
def advise(
    files: Sequence[Path], supplement: Path | None, limits: Limits, *, as_json: bool
) -> None:
    """Suggest verified fixes for failed checks.

    quorate tries changes such as adding a witness or a node, and checks the cluster again with each
    one. Every suggestion comes with the commands that apply and undo the change.
    You can give several files that together describe one cluster.

    The exit code is 1 if a failure has no fix, and otherwise 3 if a requirement is UNKNOWN. It is 0
    if a suggestion fixes all failures, even though the unchanged cluster fails.
    """
    status = StatusLine(shown=not as_json).write
    advice = advice_for(*files, supplement=supplement, limits=limits, progress=status)
    finish(json_output(advice.to_json()) if as_json else advice_lines(advice), advice.exit_code)


@click.command()
@click.argument("before", type=PATH, metavar="BEFORE")
@click.argument("after", type=PATH, metavar="AFTER")
@click.argument("others", type=PATH, nargs=-1, metavar="[OTHER]...")
@path_option("-o", "--output", metavar="FILE", text="Also write the table as one HTML page.")
@run_specs_option
@with_limits
@with_formats
@json_option
@click.option("-v", "--verbose", is_flag=True, help="Add the verdicts and settings that differ.")
def compare(
    before: Path,
    after: Path,
    others: Sequence[Path],
    formats: Formats,
    *,
    as_json: bool,
    verbose: bool,
    run_specs: bool,
    **options: Any,
) -> None:
    """Show what a change makes worse or better, or set designs side by side.

    BEFORE and AFTER can be anything that check accepts. The clusters of two folders are paired by
    their names in quorate.toml, or else by their paths, names and nodes.

    The exit code is 1 if a single fault that was survived now causes an outage, even an accepted
    one, or if a property that passed now fails or is unknown, even if it is no longer required.
    A new defect or a removed safeguard also gives 1, and a change with an unknown effect gives 3.

    Two to six clusters get a table of faults against designs. Three or more have no BEFORE, so
    the exit code is 0.
    """
    status = StatusLine(shown=not as_json).write
    if others:
        if formats.wanted:
            raise InputError(
                "--junit, --sarif and --markdown report a change; name two inputs, or use -o"
            )
        paths = before, after, *others
        table = compare_designs(*paths, progress=status, plain=not as_json, **options)
        finish(json_output(table.to_json()) if as_json else design_lines(table), table.exit_code)
    formats.ready()
    with publishing_errors(formats):
        comparison = compare_clusters(
            before, after, progress=status, run_specs=run_specs, **options
        )
    printer = Printer(leaves_files=formats.wanted or is_annotated())
    lines = comparison_lines(comparison, verbose=verbose)
    printer.lines(json_output(comparison.to_json()) if as_json else lines)
    printer.end(publish([comparison.report], formats))
    raise SystemExit(comparison.exit_code)


_verbose_option = click.option("-v", "--verbose", is_flag=True, help="Add every assumption.")


def _step_words(_context: click.Context, _parameter: click.Parameter, start: str) -> list[str]:
    return [kind for kind in STEP_KINDS if kind.startswith(start)]


@click.command()
@file_argument
@click.argument("steps", nargs=-1, metavar="STEP...", shell_complete=_step_words)
@click.option("--now", is_flag=True, help="Start from the cluster state recorded in FILE.")
@path_option("-o", "--output", text="Folder for a diagram of each outcome.")
@diagram_option("the worst outcome")
@supplement_option
@json_option
@_verbose_option
def what_if(
    file: Path, steps: Sequence[str], *, as_json: bool, verbose: bool, **options: Any
) -> None:
    """Show every possible outcome of a sequence of failures or maintenance steps.

    Each STEP is one argument, so put it in quotation marks. The cluster is allowed to settle after
    each step. The output begins with the outcome, and names the next failure that would stop the
    cluster.

    \b
    "crash A"  "crash A,B"  "shutdown A"  "stop A"  "start A,B"  "restart A"
    "standby A"  "end-standby A"  "fail RESOURCE"  "force A"  "start-prevented A"
    "isolate A"  "partition A,B C,D"  "lose-site S"  "lose-link L"  "repair-link L"
    "freeze A"  "thaw A"  "stall-disk A"  "repair-disk A"  "disconnect A B"
    "kill PROGRAM on A [for good]"  "start PROGRAM on A"  "switchover [B]"
    "move ROLE [to B]"  "force-move ROLE to B"  lose-witness  repair-witness  heal
    "lose-storage SITE"  "lose-storage DISK [in SITE]"

    Add a duration to ask whether the cluster rides out a brief fault, as in "isolate A for 25s".
    This also works for partition, disconnect, lose-link and freeze.

    You can also write reboot for restart, split for partition, drain or pause for standby, and
    resume for end-standby. Except on Pacemaker, maintenance also means standby. Only Windows has
    start-prevented, lose-storage, move and force-move, which can lose an availability group's data.
    A switchover moves a database's leader, or the only Windows role. For a paused virtual machine,
    use freeze.
    """
    suggest_diagram(options["output"])
    answer = outcomes_of(file, steps, **options)
    printer = Printer(leaves_files=options["output"] is not None)
    printer.lines(json_output(answer.to_json()) if as_json else answer.lines(verbose=verbose))
    print_diagram(answer.diagram, printer, is_data=as_json)
    for why in answer.written.failed:
        complain(why)
    printer.end(answer.errors)
    raise SystemExit(answer.exit_code)


@click.command()
@files_argument
@click.option("--now", is_flag=True, help="Start from the cluster state recorded in FILE.")
@supplement_option
@with_limits
@json_option
@click.option("-v", "--verbose", is_flag=True, help="Add the what-if steps for each node.")
def maintenance(files: Sequence[Path], *, as_json: bool, verbose: bool, **options: Any) -> None:
    """Show what taking each node out costs, and what could go wrong meanwhile.

    quorate drains each node and shuts it down, tries every single fault that the cluster otherwise
    survives, and brings the node back. It also says what to wait for before the next node.

    The exit code is 1 if taking out a node by itself stops a service or loses data, and 3 if that
    is unknown. Being exposed to a further fault does not change it.
    """
    plan = plan_maintenance(*files, **options)
    finish(json_output(plan.to_json()) if as_json else plan.lines(verbose=verbose), plan.exit_code)


@click.command()
@files_argument
@supplement_option
@json_option
@_verbose_option
def availability(
    files: Sequence[Path], supplement: Path | None, *, as_json: bool, verbose: bool
) -> None:
    """Estimate a cluster's downtime and find its single points of failure.

    The estimate is based on the availability of each component and on the failure domains that
    components share. Set these in FILE or in a settings file (--with); missing values get defaults,
    which -v lists. You can give several files that together describe one
    cluster.
    """
    figures = estimate_availability(*files, supplement=supplement)
    finish(
        json_output(figures.to_json()) if as_json else figures.lines(verbose=verbose),
        figures.exit_code,
    )


@click.command()
@files_argument
@path_option("-o", "--output", text="The file to write.  [default: standard output]")
@supplement_option
@click.option("--replace", is_flag=True, help="Replace the file if it exists.")
def convert(
    files: Sequence[Path], output: Path | None, supplement: Path | None, *, replace: bool
) -> None:
    """Convert a Windows export to a cluster file that you can edit.

    Warnings and notes about the export become comments. Settings that an export cannot contain are
    added as lines for you to fill in. You can also give a build script, and SQL Server's files
    about availability groups.
    """
    kind = ANY_FILE if replace else NEW_FILE
    if output is not None:
        refuse_unwritable_file(output, kind)
    loaded = read_cluster(files, supplement, "convert")
    text = loaded.family.convert(loaded)
    if output is None:
        click.echo(text, nl=False)
    else:
        write(output, text, kind)
