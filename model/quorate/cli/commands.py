"""The commands: each calls one function of `quorate.analysis`, and prints what it returns."""

import os
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from functools import wraps
from pathlib import Path
from typing import Any, NoReturn

import click
from click.shell_completion import get_completion_class

from quorate.analysis import check as checking
from quorate.analysis.audit import audit as audit_folder
from quorate.analysis.conformance import pytest_source
from quorate.analysis.examples import cluster_examples, spec_examples
from quorate.analysis.recheck import recheck as confirm_certificates
from quorate.analysis.reproduce import reproduce as play_trace
from quorate.analysis.review import ReviewReport, review_each
from quorate.analysis.show import show as show_trace
from quorate.analysis.verify import verify as verify_claims
from quorate.analysis.what_if import what_if as outcomes_of
from quorate.checker.installed import default_family, families
from quorate.checker.parallel.run import Limits
from quorate.checker.specs.explanation import SpecExplanation
from quorate.checker.specs.files import Settings
from quorate.cli.completion import ASKS_FOR_COMPLETION
from quorate.cli.spec_options import with_settings
from quorate.cli.streams import Printer, StatusLine, announce, complain
from quorate.cli.watch import watch
from quorate.drawing.layout import svg
from quorate.errors import InputError, Place, input_arguments
from quorate.report.files.writing import json_text, write
from quorate.report.formats import Formats
from quorate.report.formats.annotations import annotations
from quorate.report.formats.schema import results_schema
from quorate.report.formats.sequence import mermaid, shiviz
from quorate.report.html import audit as audit_text
from quorate.report.reports import Checked, CheckReport, Suite
from quorate.report.text import check as check_text
from quorate.report.text import questions
from quorate.report.text import specs as spec_text
from quorate.report.text import verify as verify_text
from quorate.report.text.changes import advice_lines, comparison_lines
from quorate.report.text.results import summary
from quorate.report.text.table import flowing
from quorate.system.traces import to_itf

Decorator = Callable[[Callable[..., Any]], Callable[..., Any]]

PATH = click.Path(path_type=Path)

LEAST_SECONDS, MOST_SECONDS = 0.1, 1_000_000.0
"""A solver counts milliseconds in 31 bits. This maximum is eleven days."""

SHELLS = ("bash", "zsh", "fish", "powershell")


def _path_option(*names: str, text: str, **more: Any) -> Decorator:
    return click.option(*names, type=PATH, help=text, **more)


def _bounded(_: click.Context, __: click.Parameter, value: float) -> float:
    # Not a FloatRange, because that accepts nan.
    if not LEAST_SECONDS <= value <= MOST_SECONDS:
        allowed = f"{LEAST_SECONDS:g} to {MOST_SECONDS:.0f}"
        raise click.BadParameter(f"{value:g} is not a valid time limit; use {allowed} seconds")
    return value


def with_limits(command: Callable[..., Any]) -> Callable[..., Any]:
    """Adds --seconds and --jobs, and passes them as `limits`, with --scheduler if there is one."""

    @click.option(
        "--seconds",
        type=float,
        metavar="S",
        callback=_bounded,
        default=60.0,
        show_default=True,
        help="Time limit for each query; what takes longer is UNKNOWN.",
    )
    @click.option(
        "--jobs", type=click.IntRange(min=1), help="Number of processes.  [default: one per core]"
    )
    @wraps(command)
    def run(seconds: float, jobs: int | None, scheduler: str | None = None, **rest: Any) -> Any:
        if jobs and scheduler:
            raise click.UsageError(
                "--jobs is for this machine, and --scheduler for others; use one"
            )
        limits = Limits(seconds, jobs) if jobs else Limits(seconds, scheduler=scheduler)
        return command(limits=limits, **rest)

    return run


def with_formats(command: Callable[..., Any]) -> Callable[..., Any]:
    """Adds --junit, --sarif and --markdown, and passes them as `formats`."""

    @_path_option("--junit", metavar="FILE", text="Also write the answers as JUnit XML.")
    @_path_option(
        "--sarif", metavar="FILE", text="Also write the answers as SARIF, for code hosts."
    )
    @_path_option("--markdown", metavar="FILE", text="Also write the answers as Markdown.")
    @wraps(command)
    def run(junit: Path | None, sarif: Path | None, markdown: Path | None, **rest: Any) -> Any:
        return command(formats=Formats(junit, sarif, markdown), **rest)

    return run


file_argument = click.argument("file", type=PATH, metavar="FILE")
files_argument = click.argument("files", nargs=-1, required=True, type=PATH, metavar="FILE...")
json_option = click.option("--json", "as_json", is_flag=True, help="Print JSON.")
quiet_option = click.option(
    "-q", "--quiet", is_flag=True, help="Print only what is not as expected."
)
scheduler_option = click.option(
    "--scheduler",
    metavar="ADDRESS",
    help="Use the workers of this Dask scheduler, such as tcp://127.0.0.1:8786.",
)
supplement_option = _path_option(
    "--with",
    "supplement",
    metavar="FILE",
    text="A file with what an export does not contain, as keys of the cluster file.",
)


def _finish(lines: Iterable[str], exit_code: int) -> NoReturn:
    for line in lines:
        click.echo(line)
    raise SystemExit(exit_code)


def _json(data: object) -> list[str]:
    return [json_text(data).removesuffix("\n")]


def _is_annotated() -> bool:
    return os.environ.get("GITHUB_ACTIONS") == "true"


def _publish(suites: Iterable[Suite], formats: Formats) -> list[InputError]:
    """Writes the files for other programs, and the annotations if quorate runs in GitHub Actions.
    Returns the errors of the files that could not be written."""
    if not (formats.wanted or _is_annotated()):
        return []
    every = list(suites)
    errors = formats.write(every)
    for line in annotations(every) if _is_annotated() else ():
        announce(line)
    return errors


@contextmanager
def _publishing_errors(formats: Formats) -> Iterator[None]:
    try:
        yield
    except InputError as error:
        for picture in error.pictures:
            click.echo(f"Picture: {Place.of(picture)}")
        _publish([Suite.of_error(error)], formats)
        raise


@click.command()
@files_argument
@_path_option(
    "-o", "--output", text="Folder for a picture of each refutation and for certificates."
)
@click.option(
    "--claim",
    "claims",
    multiple=True,
    help="Only the claim of this name, promised or not, or as -v prints it; repeatable.",
)
@click.option(
    "--watch",
    "watched",
    is_flag=True,
    help="Check again whenever a file is saved, until an interrupt; say first what changed.",
)
@supplement_option
@with_settings
@click.option("--mutants", is_flag=True, help="Name the guards of a spec that no property needs.")
@click.option("--lemmas", is_flag=True, help="Print the lemmas that were inferred for a spec.")
@with_limits
@scheduler_option
@with_formats
@json_option
@quiet_option
@click.option("-v", "--verbose", is_flag=True, help="Print every claim, with its verdict.")
def check(
    *,
    files: Sequence[Path],
    output: Path | None,
    claims: Sequence[str],
    watched: bool,
    supplement: Path | None,
    settings: Settings,
    mutants: bool,
    lemmas: bool,
    limits: Limits,
    formats: Formats,
    as_json: bool,
    quiet: bool,
    verbose: bool,
) -> None:
    """Check the cluster, specs or claims in each FILE.

    \b
    protocol     a Python file with specs or CLAIMS, or a .vmt file
    Windows      an export, or a cluster file (.toml)
    corosync     corosync.conf
    Proxmox VE   /etc/pve, or a copy of it
    Pacemaker    the CIB, together with corosync.conf

    Prints a line for each question or property, then each failure step by step. The last line
    begins with PASS, FAIL or UNDECIDED. Failures are drawn if you name a folder with -o.
    """
    inputs = [*files, *filter(None, [supplement])]
    if watched and as_json:
        raise click.UsageError("--watch prints what changed; use --json without it")
    if watched and Path("-") in inputs:
        raise click.UsageError("--watch cannot read the standard input again; name a file")
    if lemmas and any(file.suffix != ".py" for file in files):
        raise click.UsageError("--lemmas is for specs; name only Python files, or leave it out")
    is_published = formats.wanted or _is_annotated()
    detailed = verbose or bool(claims)
    plain = not (detailed or as_json or is_published or output)
    previous: dict[str, Checked] = {}

    def lines(checked: Checked) -> Iterator[str]:
        before = previous.get(checked.loaded.source) if watched else None
        previous[checked.loaded.source] = checked
        is_spec = spec_text.are_of_specs(checked.results)
        if is_spec:
            yield from spec_text.lines(
                checked.results, checked.notes, quiet=quiet, every_run=detailed, lemmas=lemmas
            )
        elif before is None:
            yield from (check_text.lines if detailed else questions.lines)(checked, quiet=quiet)
        else:
            yield from check_text.change_lines(before, checked)
        yield from check_text.file_lines(checked.written, output, quiet=quiet)
        yield from [summary(checked.results)] if detailed and not (quiet or is_spec) else ()
        yield from [""] if len(files) > 1 and not quiet else ()

    def run(decided: Callable[[int], object]) -> int:
        formats.ready(inputs)
        printer, clusters = Printer(leaves_files=output is not None or is_published), []
        status = StatusLine(shown=not (as_json or quiet)).write
        explain = as_json or is_published
        with _publishing_errors(formats):
            for checked in checking.check_each(
                files,
                claims,
                supplement,
                output,
                limits,
                status,
                explain=explain,
                plain=plain,
                settings=settings,
                mutants=mutants,
            ):
                clusters.append(checked)
                decided(CheckReport(clusters).exit_code)
                printer.lines(() if as_json else lines(checked))
        report = CheckReport(clusters)
        printer.lines(_json(report.to_json()) if as_json else ())
        errors = [*report.errors, *_publish(report.suites, formats)]
        # With errors the exit code is 2, which no verdict agrees with.
        if spec_text.are_of_specs(report.results):
            printer.lines(() if as_json or errors else [spec_text.verdict_line(report.results)])
        else:
            printer.lines(() if as_json or errors else [questions.verdict_line(report)])
        printer.end(errors)
        return report.exit_code

    raise SystemExit(watch(run, inputs) if watched else run(lambda _: None))


@click.command()
@click.argument("path", type=PATH, default=Path("proofs"))
@_path_option("-o", "--output", "gallery", text="Folder for the gallery of refutations.")
@click.option(
    "--all-pictures", is_flag=True, help="Draw every refutation, not only the best of each kind."
)
@_path_option("--certificates", text="Folder for the certificates of proofs.")
@_path_option("--table", metavar="FILE", text="Also write a table with a line for each query.")
@with_settings
@with_limits
@scheduler_option
@with_formats
@json_option
@quiet_option
def verify(
    path: Path, formats: Formats, settings: Settings, *, as_json: bool, quiet: bool, **options: Any
) -> None:
    """Check the specs and claims in PATH, with their mutants and covers.

    PATH is a Python file or a folder of them (default: proofs). Three things are asked about each
    claim: does it hold, is it refuted if a rule is broken on purpose (its mutants), and can the
    situation that it is about happen (its cover). For a single file of specs, the guards that no
    property needs are named.
    """
    formats.ready([path])
    with _publishing_errors(formats):
        status = StatusLine(shown=not (as_json or quiet)).write
        report = verify_claims(
            path, progress=status, sizes=settings.sizes, constants=settings.constants, **options
        )
    printer = Printer(leaves_files=formats.wanted)
    if as_json:
        printer.lines(_json(report.to_json()))
    elif spec_text.are_of_specs(report.results):
        printer.lines(spec_text.lines(report.results, report.notes, quiet=quiet))
        printer.lines(() if quiet or report.errors else [spec_text.verdict_line(report.results)])
    else:
        printer.lines(verify_text.lines(report.results, quiet=quiet))
    for why in report.written.failed:
        complain(why)
    printer.end([*report.errors, *_publish(report.suites, formats)])
    raise SystemExit(report.exit_code)


@click.command()
@files_argument
@_path_option(
    "-o",
    "--output",
    required=True,
    text="Folder for the pages, the pictures, the certificates and the answers as data.",
)
@supplement_option
@with_limits
@scheduler_option
def review(files: Sequence[Path], output: Path, supplement: Path | None, limits: Limits) -> None:
    """Write a page for the design review of the cluster in each FILE.

    The page opens from disk and needs no network. It starts with the result and the answers. Then
    it shows how the cluster fails, what to change, the configuration as it was read, what the
    cluster survives, and what all of this assumes.
    """
    printer, reviews = Printer(leaves_files=True), []
    for reviewed in review_each(files, output, supplement, limits, StatusLine().write):
        reviews.append(reviewed)
        for problem in reviewed.problems:
            complain(problem)
        if reviewed.review is None:
            printer.lines(check_text.lines(reviewed.checked))
            continue
        answers = (
            f"{answer.mark.value}: {answer.question} {answer.verdict}. {answer.sentence}"
            for answer in reviewed.review.answers
        )
        printer.lines(map(flowing, (reviewed.review.description, "", *answers, "")))
        printer.lines([f"Page: {Place.of(reviewed.page)}"] if reviewed.page else ())
        printer.lines([f"{reviewed.review.mark.name}: {reviewed.review.why}"])
    report = ReviewReport.of(reviews)
    printer.end(report.errors)
    raise SystemExit(report.exit_code)


@click.command()
@files_argument
@supplement_option
@with_limits
@json_option
def advise(
    files: Sequence[Path], supplement: Path | None, limits: Limits, *, as_json: bool
) -> None:
    """List changes of the cluster in FILE after which no promise fails.

    Tries changes to the quorum and to what the cluster runs, such as a witness or more nodes. Every
    option is proved, and comes with a diff and with the commands that make and undo it on the
    cluster. Several files may describe the one cluster.
    """
    advice = checking.advise(*files, supplement=supplement, limits=limits)
    _finish(_json(advice.to_json()) if as_json else advice_lines(advice), advice.exit_code)


@click.command()
@click.argument("before", type=PATH, metavar="BEFORE")
@click.argument("after", type=PATH, metavar="AFTER")
@with_limits
@json_option
def compare(before: Path, after: Path, limits: Limits, *, as_json: bool) -> None:
    """Compare the verdicts about two clusters.

    BEFORE and AFTER are each a file or folder that check reads. Also shows the lines of the
    configuration that differ. The exit code is 1 if a claim that is as expected before is not, or
    is unknown, after.
    """
    comparison = checking.compare(before, after, limits=limits)
    text = map(flowing, comparison_lines(comparison))
    _finish(_json(comparison.to_json()) if as_json else text, comparison.exit_code)


@click.command()
@click.argument("folder", type=PATH, metavar="DIRECTORY")
@_path_option(
    "-o",
    "--output",
    required=True,
    text="Folder for a page about all clusters and one about each; results in it are reused.",
)
@with_limits
@scheduler_option
@json_option
@quiet_option
def audit(folder: Path, output: Path, limits: Limits, *, as_json: bool, quiet: bool) -> None:
    """Check every cluster below DIRECTORY, and list the worst first.

    Files that describe no cluster are skipped. If a cluster cannot be read, the others are still
    checked. After an interrupt, the same command continues where it stopped.
    """
    status = StatusLine(shown=not (as_json or quiet)).write
    report = audit_folder(folder, output=output, limits=limits, progress=status)
    page = [] if quiet else [f"Page: {Place.of(output / 'index.html')}"]
    text = [*audit_text.lines(report, quiet=quiet), *page]
    _finish(_json(report.to_json()) if as_json else text, report.exit_code)


@click.command()
@click.argument("directory", type=PATH)
@click.option(
    "--against",
    multiple=True,
    type=PATH,
    metavar="FILE",
    help="Accept only claims that FILE makes: a cluster, spec, claim file or folder; repeatable.",
)
@click.option(
    "--complete",
    is_flag=True,
    help="With --against: demand a certificate for every claim that should hold.",
)
@supplement_option
@with_settings
@with_limits
@json_option
@quiet_option
def recheck(
    directory: Path, settings: Settings, *, as_json: bool, quiet: bool, **options: Any
) -> None:
    """Confirm every certificate in DIRECTORY and below it.

    Everything that has to be proved is rebuilt from the text of the system in the certificate. Each
    obligation is then decided from its file in a fresh z3, and in cvc5 if that is installed. No
    engine of quorate takes part.
    """
    report = confirm_certificates(
        directory, sizes=settings.sizes, constants=settings.constants, **options
    )
    _finish(_json(report.to_json()) if as_json else report.lines(quiet=quiet), report.exit_code)


@click.command()
@click.argument("trace")
@click.option(
    "--text", "form", flag_value="text", default=True, help="Numbered sentences (default)."
)
@click.option("--svg", "form", flag_value="svg", help="The picture.")
@click.option("--dot", "form", flag_value="dot", help="The picture's source.")
@click.option("--mermaid", "form", flag_value="mermaid", help="A sequence diagram of Mermaid.")
@click.option("--shiviz", "form", flag_value="shiviz", help="A log for ShiViz.")
@click.option("--json", "form", flag_value="json", help="The explanation and the states as JSON.")
@click.option("--itf", "form", flag_value="itf", help="The states in the Informal Trace Format.")
@click.option("--claims", type=PATH, help="The spec, claim file or folder that the run comes from.")
@click.option(
    "--pytest",
    "driver",
    metavar="MODULE:CLASS",
    help="A test that plays a run of a spec on this driver.",
)
def show(trace: str, form: str, claims: Path | None, driver: str | None) -> None:
    """Replay TRACE and explain it.

    TRACE is a line that starts with quorate1: as reports print it, a file that contains one, or -
    for the standard input. Every step is replayed before anything is shown. A run that today's
    rules no longer allow is shown with a sentence that says so.
    """
    shown = show_trace(trace, claims)
    replayed, explanation = shown.replayed, shown.explanation
    if form != "text" and replayed.objection:
        complain(replayed.objection)
    forms: dict[str, Callable[[], str]] = {
        "svg": lambda: svg(explanation.picture()),
        "dot": explanation.picture,
        "mermaid": lambda: mermaid(shown.outline, replayed.title),
        "shiviz": lambda: shiviz(shown.outline),
        "json": lambda: json_text(shown.to_json()),
        "itf": lambda: json_text(to_itf(replayed.system, replayed.trace)),
    }
    if isinstance(explanation, SpecExplanation):
        forms["itf"] = lambda: json_text(explanation.itf())
    if driver is None:
        click.echo(forms.get(form, shown.text)(), nl=False)
    elif isinstance(explanation, SpecExplanation) and claims:
        click.echo(pytest_source(explanation, claims, driver), nl=False)
    else:
        raise InputError("only a run of your own spec becomes a test; leave out --pytest")


@click.command()
@click.argument("trace")
@json_option
def reproduce(trace: str, as_json: bool) -> None:
    """Play TRACE on real corosync or Pacemaker daemons (Linux, as root).

    TRACE is given as for show, and must be about corosync's quorum or Pacemaker's fencing. The
    daemons run in namespaces of their own, without a route out; no cluster of yours is contacted,
    and no agent of yours is run. What they report is shown beside the model. The exit code is 1 if
    they go another way.
    """
    played = play_trace(trace, progress=StatusLine(shown=not as_json).write)
    _finish(_json(played.to_json()) if as_json else map(flowing, played.lines()), played.exit_code)


@click.command()
@file_argument
@click.argument("steps", nargs=-1, metavar="STEP...")
@click.option("--now", is_flag=True, help="Start from the state in a Windows export.")
@_path_option("-o", "--output", text="Folder for a picture of each outcome.")
@supplement_option
@json_option
def what_if(file: Path, steps: Sequence[str], *, as_json: bool, **options: Any) -> None:
    """Show every outcome of some steps, such as crashes, for the cluster in FILE.

    Each STEP is one argument, so put it in quotation marks. The cluster settles after each. The
    answer ends with the smallest further failure that would stop the cluster.

    \b
    "crash A"  "crash A,B"  "shutdown A"  "stop A"  "start A,B"  "force A"
    "start-prevented A"  "isolate A"  "split A,B C,D"  "lose-site S"
    lose-witness  repair-witness  heal

    start-prevented is for Windows only. Proxmox VE also has "reboot A", "maintenance A" and
    "end-maintenance A".
    """
    answer = outcomes_of(file, steps, **options)
    printer = Printer(leaves_files=options["output"] is not None)
    printer.lines(_json(answer.to_json()) if as_json else answer.lines())
    for why in answer.written.failed:
        complain(why)
    printer.end([answer.written.error] if answer.written.error else [])
    raise SystemExit(answer.exit_code)


@click.command()
@file_argument
@supplement_option
@json_option
def availability(file: Path, supplement: Path | None, *, as_json: bool) -> None:
    """Estimate how much of the time a Windows cluster runs, and what stops it.

    The figures follow exactly from how reliable each part is, and from the risks that parts share,
    as the file says them. Values that the file does not give are assumed, and marked.
    """
    figures = checking.availability(file, supplement=supplement)
    _finish(_json(figures.to_json()) if as_json else figures.lines(), figures.exit_code)


@click.command()
@file_argument
@_path_option("-o", "--output", text="The file to write.  [default: standard output]")
@supplement_option
@click.option("--replace", is_flag=True, help="Replace the file if it exists.")
def convert(file: Path, output: Path | None, supplement: Path | None, *, replace: bool) -> None:
    """Convert the Windows export in FILE to a cluster file that you can edit.

    The notes about the original are in it as comments. Settings that an export does not contain are
    lines for you to fill in.
    """
    if file.suffix.lower() == ".py":
        raise InputError("a claim file cannot be converted; name an export", Place.of(file))
    loaded = checking.load(file, supplement)
    text = loaded.family.convert(loaded)
    if output is None:
        click.echo(text, nl=False)
    elif output.exists() and not replace:
        reason = "this file already exists; name another one, or use --replace"
        raise InputError(reason, Place.of(output))
    else:
        write(output, text)


@click.command()
@click.argument("name", required=False)
@_path_option("-o", "--output", text="The file or folder to write.  [default: named after NAME]")
def init(name: str | None, output: Path | None) -> None:
    """Write the example NAME, a spec or the configuration of a cluster, to edit and check.

    Without NAME, list the examples. An existing file is never replaced.
    """
    specs, clusters = spec_examples(), cluster_examples()
    examples = {**specs, **clusters}
    if name is None:
        width, lines = max(map(len, examples)), []
        for heading, group in (("Protocols", specs), ("Clusters", clusters)):
            listed = (f"  {key:{width}}  {example.summary}" for key, example in group.items())
            lines += [heading, *listed, ""]
        _finish([*lines, "To write one of them: quorate init NAME"], 0)
    if name not in examples:
        raise InputError(f"there is no example {name!r}; use one of {', '.join(examples)}")
    path = output or Path(examples[name].file_name)
    if name in specs and path.suffix != ".py":
        raise InputError("a spec is a Python file; end its name with .py", Place.of(path))
    if os.path.lexists(path):
        raise InputError("this file already exists; name another one with -o", Place.of(path))
    text = examples[name].text
    for inside, content in ({"": text} if isinstance(text, str) else text).items():
        write(path / inside, content)
    advice = "To check it, run:" if name in specs else "Edit it to match your cluster, then run:"
    click.echo(f"Wrote {Place.of(path)}. {advice}")
    click.echo(f"quorate check {input_arguments(str(path), None)}")


@click.command()
@click.argument("kind", required=False)
def export_script(kind: str | None) -> None:
    """Print a script that exports the configuration of a cluster.

    KIND is windows (the default), corosync, proxmox, pacemaker, or another installed family. Save
    the script, and run it on a node of the cluster, as its first lines say. It writes the export
    and changes nothing.
    """
    if kind is not None and kind not in families():
        raise InputError(f"there is no script for {kind!r}; use one of {', '.join(families())}")
    click.echo((families()[kind] if kind else default_family()).export_script(), nl=False)


@click.command()
@click.argument("what", type=click.Choice(["cluster", "results"]), default="cluster")
@click.option("--json", is_flag=True, expose_value=False, help="Print JSON, as without it.")
def schema(what: str) -> None:
    """Print a JSON Schema, for editors and programs.

    WHAT is cluster for the Windows cluster file (the default), or results for what commands print
    with --json.
    """
    document = results_schema() if what == "results" else default_family().config_schema()
    click.echo(json_text(document), nl=False)


@click.command()
@click.argument("shell", type=click.Choice(SHELLS))
@click.pass_context
def completion(context: click.Context, shell: str) -> None:
    """Print the completion script of SHELL.

    \b
    bash:        eval "$(quorate completion bash)"
    zsh:         eval "$(quorate completion zsh)"
    fish:        quorate completion fish | source
    PowerShell:  quorate completion powershell | Out-String | Invoke-Expression
    """
    script = get_completion_class(shell)
    if script is None:
        raise click.UsageError(f"there is no completion for {shell}")
    click.echo(script(context.find_root().command, {}, "quorate", ASKS_FOR_COMPLETION).source())
