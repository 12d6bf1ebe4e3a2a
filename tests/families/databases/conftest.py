from itertools import count

import pytest

import quorate
from benchmarks.databases import written
from quorate.inputs.arguments import read_as_one


@pytest.fixture
def folder(tmp_path):
    """Writes files into a new folder, but not those whose text is None."""
    numbers = count()

    def write(files):
        given = {name: text for name, text in files.items() if text is not None}
        return written(tmp_path / f"cluster {next(numbers)}", given)

    return write


@pytest.fixture
def load(folder):
    return lambda files: read_as_one([folder(files)])


@pytest.fixture
def verdict(folder, asked_once, without_fixes):  # noqa: ARG001
    def decide(files, claim):
        path = folder(files)
        report = quorate.check(path, claims=[claim], supplement=next(path.glob("*.toml"), None))
        return next(result for result in report.results if result.title == claim)

    return decide
