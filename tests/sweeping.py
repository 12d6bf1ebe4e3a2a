"""What `make sweep` tests in addition to CI: more random examples, and rows of tables that
others represent.

CI draws the same examples every time (see conftest.py); the sweep draws new ones.
"""

import os
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

import pytest
from hypothesis import settings

TIMES = int(os.environ.get("QUORATE_SWEEP", "1"))
"""`make sweep` uses this many times as many random examples as CI."""

swept = pytest.mark.swept
"""Marks a case that runs only in `make sweep`. Each function must keep an unmarked case."""


def examples(usual: int, **more: Any) -> Callable[..., Any]:
    """The settings of a test with this number of random examples, and with more of them in `make
    sweep`."""
    own = settings(max_examples=usual * TIMES, **more)
    return lambda test: pytest.mark.drawn(own(test))


def more(rows: Iterable[Any]) -> list[Any]:
    """The rows as parameters that are tested only in `make sweep`."""
    return [pytest.param(*_values(row), marks=swept) for row in rows]


def one_in(every: int, rows: Sequence[Any]) -> list[Any]:
    """The rows as parameters. In CI, the first of each `every` rows represents the
    others."""
    return [
        pytest.param(*_values(row), marks=() if place % every == 0 else swept)
        for place, row in enumerate(rows)
    ]


def except_for(rows: Mapping[str, Any], *names: str) -> list[Any]:
    """The rows as parameters, with their keys as ids. The named ones run only in `make sweep`."""
    assert rows.keys() >= {*names}
    return [
        pytest.param(*_values(row), id=name, marks=swept if name in names else ())
        for name, row in rows.items()
    ]


def _values(row: Any) -> tuple[Any, ...]:
    return row if isinstance(row, tuple) else (row,)
