"""The commands that write examples, scripts and schemas."""

import os
from pathlib import Path
from typing import Literal

import click
from click.shell_completion import get_completion_class

from quorate.analysis.examples import cluster_examples, files_of, repository_example, spec_examples
from quorate.checker.installed import default_family, families
from quorate.cli.completion import ASKS_FOR_COMPLETION
from quorate.cli.shared import (
    finish,
    path_option,
)
from quorate.errors import InputError, Place, input_arguments
from quorate.report.files.writing import json_text, write
from quorate.report.formats.schema import results_schema

SHELLS = ("bash", "zsh", "fish", "powershell")
_FAILS = "Fails: "
"""The summary of an example that shows a mistake begins with this."""


@click.command()
@click.argument("name", required=False)
@path_option("-o", "--output", text="The file or folder to write.  [default: named after NAME]")
def init(name: str | None, output: Path | None) -> None:
    """Write an example cluster, repository or spec that you can edit and check.

    Without NAME, the command lists the examples. It never replaces an existing file.
    """
    specs, clusters = spec_examples(), cluster_examples()
    examples = {"repository": repository_example(), **specs, **clusters}
    if name is None:
        width, lines = max(map(len, examples)), []
        failing = [key for key in clusters if clusters[key].summary.startswith(_FAILS)]
        groups = {
            "Clusters": [key for key in clusters if key not in failing],
            "Clusters that fail": failing,
            "Continuous integration": ["repository"],
            "Protocols": [*specs],
        }
        for heading, keys in groups.items():
            listed = (f"  {k:{width}}  {examples[k].summary.removeprefix(_FAILS)}" for k in keys)
            lines += [heading, *listed, ""]
        finish([*lines, "To write one of them: quorate init NAME"], 0)
    if name not in examples:
        raise InputError(f"there is no example {name!r}; use one of {', '.join(examples)}")
    path = output or Path(examples[name].file_name)
    if name in specs and path.suffix != ".py":
        raise InputError("a spec is a Python file; end its name with .py", Place.of(path))
    if os.path.lexists(path):
        raise InputError("this file already exists; name another one with -o", Place.of(path))
    for file, text in files_of(examples[name], str(path)).items():
        write(Path(file), text)
    if name == "repository":
        commit = ["git init -b main", "git add .", 'git commit -m "Add the clusters"']
        commands = [f"cd {input_arguments(str(path), None)}", *commit, "make verify"]
        finish([f"Wrote {Place.of(path)}. To check it, run:", *commands], 0)
    is_design = name in clusters and not examples[name].summary.startswith(_FAILS)
    advice = "Edit it to match your cluster, then run:" if is_design else "To check it, run:"
    click.echo(f"Wrote {Place.of(path)}. {advice}")
    click.echo(f"quorate check {input_arguments(str(path), None)}")


@click.command()
@click.argument("kind", required=False)
@click.option(
    "--via",
    type=click.Choice(["compose", "kubectl"]),
    help="Export a whole etcd, Patroni or Sentinel cluster from its containers.",
)
def export_script(kind: str | None, via: Literal["compose", "kubectl"] | None = None) -> None:
    """Print a script that exports a cluster's configuration.

    KIND is windows (the default), corosync, proxmox, pacemaker, etcd, patroni, sentinel, or the
    name of an installed plugin. Save the script and run it on the cluster; the instructions are at
    the top of the script. It only writes the export, and does not change the cluster.
    """
    if kind is not None and kind not in families():
        raise InputError(f"there is no script for {kind!r}; use one of {', '.join(families())}")
    family = families()[kind] if kind else default_family()
    click.echo(family.container_export_script(via) if via else family.export_script(), nl=False)


@click.command()
@click.argument("what", type=click.Choice(["cluster", "results"]), default="cluster")
@click.option("--json", is_flag=True, expose_value=False, help="No effect: the output is JSON.")
def schema(what: str) -> None:
    """Print the JSON Schema of cluster files or of results.

    Choose cluster (the default) for the Windows cluster file, or results for the output of --json.
    """
    document = results_schema() if what == "results" else default_family().config_schema()
    click.echo(json_text(document), nl=False)


@click.command()
@click.argument("shell", type=click.Choice(SHELLS))
@click.pass_context
def completion(context: click.Context, shell: str) -> None:
    """Print the tab completion script for SHELL.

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
