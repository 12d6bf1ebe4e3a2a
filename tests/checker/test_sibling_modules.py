"""A spec gets the current modules of its own folder."""

import sys

import pytest

import quorate
from tests.cli.running import in_a_process

pytestmark = pytest.mark.slow

SPEC = """\
import quorate as q
{imports}

class Climb(q.Spec):
    height: int = 0

    @q.action
    def climb(self):
        q.require(self.height < LIMIT)
        self.height += 1

    @q.always
    def low(self):
        return self.height <= 3
"""
LAYOUTS = {
    "module": ("from limits import LIMIT", "limits.py"),
    "indirect": ("from common import LIMIT", "limits.py"),
    "package": ("import parts.limits\nLIMIT = parts.limits.LIMIT", "parts/limits.py"),
}


@pytest.fixture(autouse=True)
def _forget_modules():
    yield
    for name in ("limits", "common", "parts", "parts.limits"):
        sys.modules.pop(name, None)


def write(folder, layout, limit):
    imports, module = LAYOUTS[layout]
    (folder / module).parent.mkdir(parents=True, exist_ok=True)
    (folder / module).write_text(f"LIMIT = {limit}\n")
    (folder / "common.py").write_text("from limits import LIMIT\n")
    (folder / "spec.py").write_text(SPEC.format(imports=imports))
    return folder / "spec.py"


def exit_code(*files):
    return quorate.check(*files, limits=quorate.Limits(processes=1)).exit_code


@pytest.mark.parametrize("layout", LAYOUTS)
@pytest.mark.parametrize("second", ["other", "first/inner"])
def test_two_folders_keep_their_own_modules(layout, second, tmp_path):
    safe, unsafe = write(tmp_path / second, layout, 3), write(tmp_path / "first", layout, 5)
    assert [exit_code(safe), exit_code(unsafe), exit_code(safe)] == [0, 1, 0]


def test_an_edited_module_is_read_again(tmp_path):
    assert exit_code(write(tmp_path, "indirect", 3)) == 0
    assert exit_code(write(tmp_path, "indirect", 10)) == 1


def test_an_action_cannot_import_the_module_of_another_folder(tmp_path):
    files = write(tmp_path / "first", "module", 3), write(tmp_path / "other", "module", 5)
    for file in files:
        guard = "q.require("
        file.write_text(file.read_text().replace(guard, f"from limits import LIMIT; {guard}"))
    # A forked worker refuses the import. A spawned one has only the right module, and refutes.
    assert [*map(exit_code, files)] in ([0, 3], [0, 1])


@pytest.mark.parametrize("neighbour", ["parts/notes.txt", "parts.py"])
def test_a_namesake_beside_the_spec_does_not_hide_a_package(neighbour, tmp_path, monkeypatch):
    spec = write(tmp_path / "source", "package", 3)
    (tmp_path / "source" / "parts" / "__init__.py").touch()
    monkeypatch.syspath_prepend(tmp_path / "source")
    (tmp_path / neighbour).parent.mkdir(exist_ok=True)
    (tmp_path / neighbour).touch()
    assert exit_code(spec.rename(tmp_path / "spec.py")) == 0


@pytest.mark.parametrize("method", ["spawn", *(["fork"] if sys.platform == "linux" else [])])
def test_workers_and_the_current_folder_do_not_mix_up_modules(method, tmp_path):
    files = write(tmp_path, "module", 3), write(tmp_path / "other", "module", 5)
    run = in_a_process("check", *files, cwd=tmp_path, env={"QUORATE_START_METHOD": method})
    assert run.returncode == 1
    assert run.stdout.index("low  PROVED") < run.stdout.index("low  REFUTED")
