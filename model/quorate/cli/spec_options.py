"""The options that choose the sizes and constants of a spec."""

from collections.abc import Callable, Sequence
from functools import wraps
from typing import Any

import click

from quorate.checker.specs.files import Settings


def with_settings(command: Callable[..., Any]) -> Callable[..., Any]:
    """Adds --size and --const, and passes them as `settings`."""

    @click.option(
        "--size",
        "sizes",
        multiple=True,
        metavar="SORT=N",
        help="The members of a sort of a spec, as in Node=5 or Node=3,any; repeatable.",
    )
    @click.option(
        "--const",
        "constants",
        multiple=True,
        metavar="NAME=VALUE",
        help="The value of a constant of a spec, as a Python literal; repeatable.",
    )
    @wraps(command)
    def run(sizes: Sequence[str], constants: Sequence[str], **rest: Any) -> Any:
        return command(settings=Settings.parse(sizes, constants), **rest)

    return run
