"""A pytest plugin that saves the clusters that tests build, as inputs for `make compare`.

Load it with `-p tests.saved_inputs`. Each distinct input gets a folder in build/compare/inputs/,
with its `files` and an `arguments.json`.
"""

import hashlib
import json
import os
from contextlib import suppress
from dataclasses import dataclass
from functools import wraps
from itertools import islice
from pathlib import Path

import pytest

from quorate.checker.deciding import solve
from quorate.families.kit.family import ClusterFamily
from quorate.families.windows import readers
from quorate.inputs import arguments as naming, loading

ROOT = Path(__file__).resolve().parents[1]
SAVED = ROOT / "build" / "compare" / "inputs"
MOST_FILES, MOST_BYTES = 100, 200_000
MOST_PER_TEST = 8
"""A test with random or mangled inputs would otherwise outnumber all others."""


@dataclass
class Recorder:
    """Saves the arguments of the outermost reader that the current `test` calls."""

    test: str = ""
    count: int = 0
    is_reading: bool = False

    def watch(self, owner, name, *, first=0):
        """Wrap a function whose arguments from `first` on are paths and a settings file."""
        read = getattr(owner, name)

        @wraps(read)
        def watched(*arguments, **keywords):
            if self.is_reading or self.count >= MOST_PER_TEST or len(arguments) <= first:
                return read(*arguments, **keywords)
            paths, supplement, *_ = *arguments[first:], keywords.get("supplement")
            # Tests of bad input also pass things that are not readable paths.
            with suppress(OSError, TypeError, ValueError):
                several = [paths] if isinstance(paths, str | os.PathLike) else paths
                self.count += save(several, supplement, self.test)
            self.is_reading = True
            try:
                return read(*arguments, **keywords)
            finally:
                self.is_reading = False

        setattr(owner, name, watched)


def save(paths, supplement, test):
    """Copy the folder that has all paths, since files refer to others. Return whether it is new."""
    given = [Path(path).resolve() for path in (*paths, *filter(None, [supplement]))]
    if any(path.suffix in {".py", ".vmt"} or path.is_relative_to(ROOT) for path in given):
        return False
    folder = Path(os.path.commonpath([path if path.is_dir() else path.parent for path in given]))
    entries = [*islice(folder.rglob("*"), MOST_FILES + 1)]
    files = sorted(path for path in entries if path.is_file())
    if len(entries) > MOST_FILES or sum(path.stat().st_size for path in files) > MOST_BYTES:
        return False
    contents = {path.relative_to(folder).as_posix(): path.read_bytes() for path in files}
    names = [path.relative_to(folder).as_posix() for path in given]
    arguments = {"paths": names[: len(paths)], "supplement": names[-1] if supplement else None}
    target = SAVED / hashlib.sha256(repr((arguments, contents)).encode()).hexdigest()[:12]
    if target.exists() or not contents:
        return False
    for name, content in contents.items():
        (target / "files" / name).parent.mkdir(parents=True, exist_ok=True)
        (target / "files" / name).write_bytes(content)
    (target / "arguments.json").write_text(json.dumps({**arguments, "test": test}), "utf-8")
    return True


# The readers are wrapped on import, before any test module imports them by name.
RECORDER = Recorder()
for module, function in (
    (loading, "read_inputs"),
    (naming, "read_as_one"),
    (readers, "read_cluster"),
):
    RECORDER.watch(module, function)
RECORDER.watch(ClusterFamily, "read_together", first=1)


def pytest_addoption(parser):
    parser.addoption(
        "--without-solver", action="store_true", help="skip a test once it checks a property"
    )


def pytest_configure(config):
    if config.getoption("--without-solver"):
        solve.run = lambda *_, **__: pytest.skip("the input has been saved")


def pytest_runtest_setup(item):
    RECORDER.test, RECORDER.count = item.nodeid, 0
