"""A Python file runs only if the user names it as a spec, lists it as one, or asks for specs."""

from pathlib import Path

import pytest

from quorate.analysis.examples import cluster_examples, files_of
from quorate.checker.claim_files import ClaimFiles
from quorate.checker.claim_syntax import can_define_claims
from tests.cli.running import quorate, refused
from tests.cli.small_inputs import FILES

LAMP = FILES["lamp.py"]
LEAVES_A_MARK = "\nopen(__file__ + '.ran', 'w').close()\n"

SCRIPTS = {
    "plain": "import sys",
    "migration": "from django.db import migrations\nclass M(migrations.Migration): pass",
    "words": "# Is the cluster quorate? See class Lamp(q.Spec).\nquorate = 'import quorate'",
    "other claims": "CLAIMS = ('sub', 'exp')",
    "other spec": "from openapi import Spec\nclass Api(Spec): pass",
    "user of the API": "import quorate\nclass Failed(Exception): pass\nquorate.check('a.conf')",
    "sorts for specs": "import quorate as q\nclass Node(q.Sort): pass",
    "local base": "from tasks import Task\nclass Cleanup(Task): pass",
    "python 2": "print 'done'",
}
SPECS = {
    "usual": LAMP,
    "imported name": "from quorate import Spec\nclass A(Spec): pass",
    "renamed": "from quorate import Spec as Base\nclass A(Base): pass",
    "star": "from quorate import *\nclass A(Spec): pass",
    "variant": "from lamp import Lamp\nclass A(Lamp): pass",
    "variant by module": "import lamp\nclass A(lamp.Lamp): pass",
    "variant of a variant": "from variant import Variant\nclass A(Variant): pass",
    "library's base": "import quorate as q, lib\nclass A(lib.B):\n @q.always\n def p(self): pass",
    "claims": "from quorate.checker.claim import Claim\nCLAIMS: tuple[Claim, ...] = ()",
    "imported claims": "from lamp import CLAIMS",
    "folders": "CLAIM_FOLDERS = ('more',)",
    "mistake": "import quorate as q\nclass A(q.Spec)",
}


@pytest.fixture
def folder(tmp_path, monkeypatch):
    three_nodes = cluster_examples()["corosync-three-nodes"]
    for name, text in files_of(three_nodes, str(tmp_path / "corosync.conf")).items():
        Path(name).write_text(text, encoding="utf-8")
    (tmp_path / "tools").mkdir()
    (tmp_path / "tools" / "cleanup.py").write_text(LEAVES_A_MARK, encoding="utf-8")
    (tmp_path / "tools" / "lamp.py").write_text(LAMP + LEAVES_A_MARK, encoding="utf-8")
    monkeypatch.chdir(tmp_path)
    return tmp_path


def ran():
    return {path.name.removesuffix(".ran") for path in Path().rglob("*.ran")}


@pytest.mark.parametrize("name", [*SCRIPTS, *SPECS])
def test_the_syntax_tree_tells_a_spec_from_a_script(tmp_path, name):
    files = {
        "lamp.py": LAMP,
        "variant.py": "from lamp import Lamp\nclass Variant(Lamp): pass",
        "tasks.py": "import file, quorate\nclass Task: pass",
        "file.py": (SCRIPTS | SPECS)[name],
    }
    for file, text in files.items():
        (tmp_path / file).write_text(text, encoding="utf-8")
    assert can_define_claims(tmp_path / "file.py") == (name in SPECS)


CHANGED = ("check", "--changed", "corosync.conf", "tools/cleanup.py", "tools/lamp.py")


@pytest.mark.slow
@pytest.mark.usefixtures("asked_once", "without_fixes")
@pytest.mark.parametrize("options", [(), ("--with", "sites.toml")])
def test_changed_files_are_not_run_and_their_cluster_is_checked(folder, options):
    if options:
        (folder / "sites.toml").write_text("survives.crash = 1\n", encoding="utf-8")
    run = quorate(*CHANGED, *options)
    assert (run.returncode, ran()) == (0, set()), run.stdout + run.stderr
    assert "no split brain" in run.stdout
    assert "--run-specs" in run.stdout


@pytest.mark.slow
@pytest.mark.usefixtures("folder", "asked_once", "without_fixes")
def test_run_specs_runs_the_changed_specs_but_no_script():
    run = quorate(*CHANGED, "tools/deleted.py", "--run-specs")
    assert ("works" in run.stdout, ran()) == (True, {"lamp.py"}), run.stdout + run.stderr
    assert "cleanup.py (no spec was found" in run.stdout


@pytest.mark.slow
@pytest.mark.usefixtures("folder", "asked_once")
def test_a_folder_runs_its_specs_and_names_the_other_files():
    run = quorate("verify", "tools", "--certificates", "proofs")
    assert (run.returncode, ran()) == (0, {"lamp.py"}), run.stdout + run.stderr
    assert "not run" in run.stderr
    assert "cleanup.py" in run.stderr
    assert quorate("recheck", "proofs", "--against", "tools").returncode == 0
    assert ran() == {"lamp.py"}


def test_a_folder_of_scripts_is_refused(folder):
    (folder / "tools" / "lamp.py").unlink()
    assert "contains no claim files" in refused(quorate("verify", "tools"))
    assert "quorate verify" not in refused(quorate("check", "tools"))
    assert ran() == set()


@pytest.mark.usefixtures("folder")
@pytest.mark.parametrize("command", ["availability", "convert", "what-if"])
def test_a_command_for_clusters_runs_no_python(command):
    assert "needs a cluster's files" in refused(quorate(command, "tools/cleanup.py"))
    assert ran() == set()


@pytest.mark.slow
def test_every_python_file_among_the_proofs_is_run():
    assert ClaimFiles(Path(__file__).parents[2] / "proofs").not_run == []
