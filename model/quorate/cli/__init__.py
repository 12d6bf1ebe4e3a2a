"""The command line: it reads, prints, measures time and exits.

`--help` imports only click. The commands, and with them the solver, are imported when one runs.
"""

from functools import partial
from importlib import import_module
from typing import Any

import click

from quorate.cli import completion as powershell  # noqa: F401 - click knows it from then on
from quorate.cli.errors import exit_code, unseen_by_click
from quorate.version import __version__

COMMANDS = {
    "advise": "List changes of the cluster in FILE after which no promise fails.",
    "availability": "Estimate how much of the time a cluster runs, and what stops it.",
    "audit": "Check every cluster below DIRECTORY, and list the worst first.",
    "check": "Check the cluster, specs or claims in each FILE.",
    "compare": "Compare the verdicts about two clusters.",
    "completion": "Print the completion script of SHELL.",
    "convert": "Convert the Windows export in FILE to a cluster file that you can edit.",
    "export": "Write SPEC as TLA+ or AIGER, for other model checkers.",
    "export-script": "Print a script that exports the configuration of a cluster.",
    "graph": "Count the reachable states of SPEC, or draw them.",
    "init": "Write the example NAME, a spec or the configuration of a cluster, to edit and check.",
    "recheck": "Confirm every certificate in DIRECTORY and below it.",
    "replay": "Check that SPEC allows the steps in the LOG of a program.",
    "reproduce": "Play TRACE on the real programs (Linux, as root).",
    "review": "Write a page for the design review of the cluster in each FILE.",
    "schema": "Print a JSON Schema, for editors and programs.",
    "show": "Replay TRACE and explain it.",
    "simulate": "Print random runs of SPEC, and check its safety properties on them.",
    "verify": "Check the specs and claims in PATH, with their mutants and covers.",
    "what-if": "Show every outcome of some steps, such as crashes, for the cluster in FILE.",
}
"""The commands, in the order of the help."""

_MODULES = {
    "check_command": ("check",),
    "cluster_commands": ("advise", "availability", "compare", "convert", "what-if"),
    "page_commands": ("audit", "review"),
    "proof_commands": ("recheck", "verify"),
    "setup_commands": ("completion", "export-script", "init", "schema"),
    "spec_commands": ("export", "graph", "replay", "simulate"),
    "trace_commands": ("reproduce", "show"),
}
"""Where the commands are. Each calls one function of `analysis`, and prints what it returns."""


class _Group(click.Group):
    """Loads a command when it runs. `exit_code` decides the exit code, whatever happens."""

    def list_commands(self, ctx: click.Context) -> list[str]:
        return list(COMMANDS)

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        if cmd_name not in COMMANDS:
            return None
        module = next(module for module, names in _MODULES.items() if cmd_name in names)
        name = cmd_name.replace("-", "_")
        command: click.Command = getattr(import_module(f"quorate.cli.{module}"), name)
        return command

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        with formatter.section("Commands"):
            formatter.write_dl(list(COMMANDS.items()))

    def make_context(self, *args: Any, **extra: Any) -> click.Context:
        with unseen_by_click():
            return super().make_context(*args, **extra)

    def invoke(self, ctx: click.Context) -> Any:
        with unseen_by_click():
            return super().invoke(ctx)

    def main(self, *args: Any, standalone_mode: bool = True, **extra: Any) -> Any:
        work = partial(super().main, *args, standalone_mode=False, **extra)
        if not standalone_mode:
            return work()
        raise SystemExit(exit_code(work))


@click.group(cls=_Group, context_settings={"help_option_names": ["-h", "--help"]})
@click.version_option(__version__, package_name="quorate", message="quorate %(version)s")
def main() -> None:
    """Proves that a distributed system cannot go wrong, or draws a run in which it does.

    Checks protocols written in Python (specs), and the configurations of Windows, corosync, Proxmox
    VE, Pacemaker, etcd, Patroni and Redis Sentinel clusters. Start with quorate check FILE; quorate
    init lists example clusters.

    \b
    Exit codes: 0 everything is as expected, 1 something is not, 2 the input cannot
    be used or the output cannot be written, 3 something could not be decided,
    4 a claim is about something that never happens.
    """
