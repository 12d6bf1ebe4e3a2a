"""The command line: it reads, prints, measures time and exits.

`--help` imports only click. The commands, and with them the solver, are imported when one runs.
"""

from functools import partial
from importlib import import_module
from typing import Any

import click

from quorate.cli import completion as powershell  # noqa: F401 - click knows it from then on
from quorate.cli.errors import exit_code, unseen_by_click
from quorate.files.folder import sharing_files
from quorate.version import __version__

GROUPS = {
    "Getting started": {
        "init": "Write an example cluster, repository or spec that you can edit and check.",
        "export-script": "Print a script that exports a cluster's configuration.",
        "check": "Check a cluster's configuration or a protocol spec.",
        "explain": "Explain a property, note or rule that a report names.",
    },
    "Clusters": {
        "advise": "Suggest verified fixes for failed checks.",
        "what-if": "Show every possible outcome of a sequence of failures or maintenance steps.",
        "maintenance": "Show what taking each node out costs, and what could go wrong meanwhile.",
        "review": "Write an HTML page for the design review of a cluster or spec.",
        "availability": "Estimate a cluster's downtime and find its single points of failure.",
        "compare": "Show what a change makes worse or better, or set designs side by side.",
        "audit": "Check every cluster below DIRECTORY, and list the worst first.",
        "convert": "Convert a Windows export to a cluster file that you can edit.",
    },
    "Protocols": {
        "simulate": "Print random traces of SPEC, and check its safety properties on them.",
        "graph": "Count the reachable states of SPEC, or draw them.",
        "replay": "Check that a program's LOG is a behaviour that SPEC allows.",
        "export": "Write SPEC as TLA+ or AIGER, for other model checkers.",
    },
    "Advanced": {
        "show": "Replay a counterexample and explain it.",
        "reproduce": "Reproduce a counterexample on the real programs (Linux, as root).",
        "verify": "Prove the properties in PATH, and test that the proofs are not vacuous.",
        "recheck": "Independently confirm the proof certificates below DIRECTORY.",
        "schema": "Print the JSON Schema of cluster files or of results.",
        "completion": "Print the tab completion script for SHELL.",
    },
}
"""The commands by task, in the order of the help."""

COMMANDS = {name: summary for group in GROUPS.values() for name, summary in group.items()}

_MODULES = {
    "check_command": ("check",),
    "cluster_commands": ("advise", "availability", "compare", "convert", "maintenance", "what-if"),
    "explain_command": ("explain",),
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
        width = max(map(len, COMMANDS))
        for title, group in GROUPS.items():
            with formatter.section(title):
                formatter.write_dl([(name.ljust(width), text) for name, text in group.items()])

    def make_context(self, *args: Any, **extra: Any) -> click.Context:
        with unseen_by_click():
            return super().make_context(*args, **extra)

    def invoke(self, ctx: click.Context) -> Any:
        with unseen_by_click(), sharing_files():
            return super().invoke(ctx)

    def main(self, *args: Any, standalone_mode: bool = True, **extra: Any) -> Any:
        work = partial(super().main, *args, standalone_mode=False, **extra)
        if not standalone_mode:
            return work()
        raise SystemExit(exit_code(work))


@click.group(cls=_Group, context_settings={"help_option_names": ["-h", "--help"]})
@click.version_option(__version__, package_name="quorate", message="quorate %(version)s")
def main() -> None:
    """A model checker for high-availability clusters and distributed protocols.

    quorate proves properties such as "no split brain", or shows a counterexample. It checks Windows
    Server, corosync, Proxmox VE, Pacemaker, etcd, Patroni and Redis Sentinel clusters, and
    protocols written in Python (specs). Start with "quorate check FILE", or run "quorate init" to
    list the examples.

    \b
    Exit codes:
      0  all required checks passed
      1  a check failed
      2  the input is invalid, or the output cannot be written
      3  a result is unknown
      4  a property is vacuous: the situation it describes is unreachable
    """
