"""The commands that run one spec, or write it for other tools."""

import os
from collections.abc import Callable
from functools import partial, wraps
from pathlib import Path
from typing import Any

import click

from quorate.analysis.specs import drive as driving, simulate as running
from quorate.analysis.specs.export import export as exported
from quorate.analysis.specs.replay import replay as replayed
from quorate.analysis.specs.spec_input import instance_of
from quorate.analysis.specs.split_simulation import Form, Share, SplitSimulation
from quorate.checker.specs.explanation import SpecExplanation
from quorate.checker.specs.files import Settings
from quorate.checker.specs.logs import json_lines
from quorate.cli.shared import PATH, json_option, with_settings
from quorate.drawing.layout import svg
from quorate.errors import InputError, Place, input_arguments
from quorate.files.folder import require_input
from quorate.files.outputs import AIGER, DOT, ITF, LOG, SVG, TLA, json_text
from quorate.files.writing import refuse_unwritable_file, write
from quorate.report.files.itf_folder import earlier_traces, write_traces
from quorate.text import shell_word


def _log(run: SpecExplanation) -> str:
    return json_lines(run.run)


_TRACE_FILES: dict[str, tuple[Form, Callable[[Any], str]]] = {
    ".jsonl": (_log, str),
    ".json": (SpecExplanation.itf, json_text),
    ".svg": (SpecExplanation.picture, svg),
}
"""For each suffix, the form of a run, and the function that turns it into the file's text."""
_OUTPUTS = {".jsonl": LOG, ".json": ITF, ".svg": SVG, ".dot": DOT}
_PROBABLY_MEANT = {
    "export": "to export a running cluster, use quorate export-script, and to turn an export into "
    "a cluster file, use quorate convert",
    "replay": "to replay a counterexample, use quorate show TRACE",
    "simulate": "to simulate faults in a cluster, use quorate what-if FILE STEP",
    "graph": "to draw a cluster, use quorate review FILE",
}
"""What to suggest if a command is given something other than a spec."""


def _spec_file(context: click.Context, _: click.Parameter, path: Path | None) -> Path | None:
    if path and path.suffix.lower() != ".py":
        command = str(context.command.name)
        reason = f"{command} needs the Python file of a spec; {_PROBABLY_MEANT[command]}"
        if not os.path.exists(path):
            raise InputError(reason)  # The argument may be a trace line, which is too long to show.
        raise InputError(reason, Place.of(path))
    return path and require_input(path)


def with_spec(command: Callable[..., Any]) -> Callable[..., Any]:
    """Adds SPEC, --spec, --size and --const, as the arguments of the functions in `analysis`."""

    @click.argument("spec", type=PATH, callback=_spec_file)
    @click.option(
        "--spec", "name", metavar="CLASS", help="The spec to use if the file has several."
    )
    @with_settings
    @wraps(command)
    def run(settings: Settings, **rest: Any) -> Any:
        return command(sizes=settings.sizes, constants=settings.constants, **rest)

    return run


def _output_option(
    *suffixes: str, text: str, takes_folder: bool = False
) -> Callable[[Callable[..., Any]], Any]:
    def checked(_: click.Context, __: click.Parameter, given: str | None) -> Path | None:
        if given is None:
            return None
        path = Path(given)
        is_folder = path.is_dir() or not path.suffix or given.endswith(("/", os.sep))
        if path.suffix in suffixes:
            refuse_unwritable_file(path, _OUTPUTS[path.suffix])
        elif takes_folder and given and is_folder:
            earlier_traces(path)
        else:
            folder = ", or a folder" if takes_folder else ""
            raise click.BadParameter(f"name a file that ends in {' or '.join(suffixes)}{folder}")
        return path

    metavar = "PATH" if takes_folder else "FILE"
    return click.option(
        "-o", "--output", type=click.Path(), metavar=metavar, callback=checked, help=text
    )


@click.command()
@with_spec
@click.option("--seed", type=int, default=0, show_default=True, help="The random seed.")
@click.option(
    "--runs",
    type=click.IntRange(1, 100_000_000),
    help=f"The number of traces. The default is 1, or {driving.RUNS} with a driver.",
)
@click.option(
    "--steps",
    type=click.IntRange(0, 100_000),
    help=f"The maximum length of a trace. The default is 20, or {driving.STEPS} with a driver.",
)
@click.option(
    "--jobs",
    type=click.IntRange(1, 1024),
    default=1,
    show_default=True,
    help="Divide the runs among this many processes, each with its own seed. "
    "A failure prints the command that repeats it in one process.",
)
@click.option(
    "--driver",
    metavar="COMMAND",
    help="Test a program: send it each step as a line of JSON, and compare the state in its reply.",
)
@click.option(
    "--driver-timeout",
    type=click.FloatRange(0, min_open=True),
    metavar="SECONDS",
    default=driving.SECONDS,
    show_default=True,
    help="How long to wait for each reply.",
)
@_output_option(
    *_TRACE_FILES,
    text="Write the last trace as a log (.jsonl), ITF (.json) or a diagram (.svg), "
    "or write every trace to a folder as ITF.",
    takes_folder=True,
)
@json_option
@click.option("-q", "--quiet", is_flag=True, help="Omit the passing traces, except from JSON.")
def simulate(
    *,
    jobs: int,
    driver: str | None,
    driver_timeout: float,
    output: Path | None,
    as_json: bool,
    quiet: bool,
    **options: Any,
) -> None:
    """Print random traces of SPEC, and check its safety properties on them.

    The command stops at the first violation or error. It also prints how often
    each action ran and each sometimes property held. A successful simulation is not a proof.

    A breakpoint() in an action stops in the debugger.

    Like graph, replay and export, the command uses the spec's first size. You can name the members,
    as in --size Node=a,b,c.
    """
    options = {name: value for name, value in options.items() if value is not None}
    if jobs > 1:
        if driver is not None:
            raise InputError("a driver tests one program at a time; leave out --jobs")
        raise SystemExit(_simulate_split(jobs, output, as_json=as_json, quiet=quiet, **options))
    result: running.Simulation | driving.ProgramTest
    if driver is None:
        is_folder = output is not None and output.suffix not in _TRACE_FILES
        on_pass = None if quiet or as_json else lambda run: click.echo(f"{run.text()}\n")
        result = running.simulate(**options, keep_runs=as_json or is_folder, on_pass=on_pass)
        quiet = True  # The passing runs have been printed as they ended.
    else:
        result = driving.drive(command=driver, seconds=driver_timeout, **options)
    for line in [json_text(result.to_json()).rstrip()] if as_json else result.lines(quiet=quiet):
        click.echo(line)
    if output and output.suffix in _TRACE_FILES:
        form, as_text = _TRACE_FILES[output.suffix]
        write(output, as_text(form(result.last)), _OUTPUTS[output.suffix])
    elif output:
        write_traces(output, (run.itf() for run in result.each_run()))
    raise SystemExit(result.exit_code)


def _simulate_split(
    jobs: int, output: Path | None, *, as_json: bool, quiet: bool, **options: Any
) -> int:
    """Simulate in several processes, and return the exit code."""
    spec, name = options["spec"], options.get("name")
    form, as_text = _TRACE_FILES.get(output.suffix if output else "", (None, str))
    forms: list[Form] = [SpecExplanation.data] if as_json else []
    if output and not form:
        forms.append(SpecExplanation.itf)
    result = SplitSimulation(
        partial(instance_of, spec, name, options["sizes"], options["constants"]),
        Share(options["seed"], options.get("runs", 1), options.get("steps", running.STEPS)),
        jobs,
        command=f"quorate simulate {_spec_arguments()}",
        forms=forms,
        last_forms=[form] if form else [],
        on_pass=None if quiet or as_json else lambda text: click.echo(f"{text}\n"),
    )
    for line in [json_text(result.to_json()).rstrip()] if as_json else result.lines():
        click.echo(line)
    if output and form:
        write(output, as_text(result.last[form]), _OUTPUTS[output.suffix])
    elif output:
        write_traces(output, (run[SpecExplanation.itf] for run in result.runs))
    return result.exit_code


def _spec_arguments() -> str:
    """Return the arguments of `with_spec` as the user gave them, quoted for a shell."""
    given = click.get_current_context().params
    words = [input_arguments(str(given["spec"]), None)]
    words += [f"--spec {shell_word(given['name'])}"] if given["name"] else []
    words += [f"--size {shell_word(size)}" for size in given["sizes"]]
    words += [f"--const {shell_word(constant)}" for constant in given["constants"]]
    return " ".join(words)


@click.command()
@with_spec
@_output_option(
    ".svg", ".dot", text=f"Draw the graph, if it has at most {running.MOST_DRAWN} states."
)
@json_option
def graph(*, output: Path | None, as_json: bool, **options: Any) -> None:
    """Count the reachable states of SPEC, or draw them.

    The command counts up to 100,000 states. A diagram marks the states that violate an invariant.
    """
    result = running.state_graph(
        **options, most=running.MOST_DRAWN if output else running.MOST_COUNTED
    )
    click.echo(json_text(result.to_json()).rstrip() if as_json else result.summary())
    if output:
        picture = svg(result.picture()) if output.suffix == ".svg" else result.picture()
        write(output, picture, _OUTPUTS[output.suffix])
    raise SystemExit(result.exit_code)


@click.command()
@with_spec
@click.argument("log", type=PATH)
@json_option
def replay(*, as_json: bool, **options: Any) -> None:
    """Check that a program's LOG is a behaviour that SPEC allows.

    LOG is in the Informal Trace Format (ITF), or in JSON Lines with the keys action, arguments and
    state. If a line omits some of these, quorate searches for values that fit.

    To replay a counterexample from a report, use "quorate show".
    """
    result = replayed(**options)
    click.echo(json_text(result.to_json()).rstrip() if as_json else "\n".join(result.lines()))
    raise SystemExit(result.exit_code)


@click.command()
@with_spec
@click.option(
    "--to",
    type=click.Choice(["tla", "aiger"]),
    default="tla",
    show_default=True,
    help="The format.",
)
@click.option("-o", "--output", type=PATH, required=True, help="Folder for the files.")
def export(output: Path, to: str, **options: Any) -> None:
    """Write SPEC as TLA+ or AIGER, for other model checkers.

    To export a cluster's configuration, use "quorate export-script".
    """
    files = exported(to=to, **options)
    kind = TLA if to == "tla" else AIGER
    for name in files:
        refuse_unwritable_file(output / name, kind)
    for name, content in files.items():
        write(output / name, content, kind)
        click.echo(Place.of(output / name))
