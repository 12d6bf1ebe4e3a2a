"""After `quorate init ci`, `make verify` passes, and the next change for the worse fails."""

import json
import re
import shutil
import subprocess
import tomllib
from contextlib import chdir
from pathlib import Path

import pytest
import yaml

from benchmarks.databases import written
from benchmarks.pods import etcd_manifest
from benchmarks.repositories import corosync_conf, etcd_compose
from quorate.inputs.loading import read_inputs
from tests.analysis.changes.test_existing_repositories import RELEASE
from tests.analysis.changes.test_gate import commit, git, make
from tests.cli.running import posix_only, quorate, refused
from tests.inputs.test_project_file import OPERATOR, ROOT, TWO_CRASHES
from tests.inputs.test_repositories import add

pytestmark = [pytest.mark.slow, posix_only, pytest.mark.usefixtures("asked_once", "without_fixes")]

LAB = {"lab/corosync.conf": corosync_conf("lab")}


@pytest.fixture(autouse=True)
def repository(tmp_path, monkeypatch):
    (tmp_path / "my app").mkdir()
    monkeypatch.chdir(tmp_path / "my app")
    git("init", "--quiet", "--initial-branch", "trunk")
    monkeypatch.setattr("quorate.cli.setup_commands.pinned_source", lambda: None)


def adopt(files):
    written(Path(), files)
    commit([])
    run = quorate("init", "ci")
    assert run.returncode == 0, run.stderr
    assert_gate_passes(*run.stdout.splitlines()[-1].split()[1:])
    assert {name: Path(name).read_text() for name in files} == files
    assert not [gap for gap in read_inputs(["."]).gaps if gap.is_unlisted]
    return run.stdout


def gate(*arguments):
    """Run make, but its quorate commands in this process, which has most of their answers."""
    run = make(*arguments, "QUORATE=@echo")
    assert run.returncode == 0, run.stderr
    lines = (line.split() for line in run.stdout.splitlines())
    return [quorate(*words) for words in lines if words[0] in {"check", "compare"}]


def assert_gate_passes(*arguments):
    check, compare = gate(*arguments)
    assert (check.returncode, compare.returncode) == (0, 0), (check, compare)


def test_the_gate_passes_and_then_stops_a_failing_cluster_from_getting_worse(golden):
    files = {
        **LAB,
        "lab.with.toml": TWO_CRASHES,
        "wiki/db.yaml": OPERATOR,
        "cache/release.yaml": RELEASE,
        ".gitattributes": "lab export-ignore\n",
        "Makefile": "all:\n\t@echo built\n",
    }
    golden(adopt(files) + Path("quorate.toml").read_text())
    assert make().stdout == "built\n"
    commit([])
    git("switch", "--quiet", "--create", "change")
    pair = re.sub(r"  node \{\n    nodeid: 3[^}]*\}\n", "", corosync_conf("lab"))
    Path("lab/corosync.conf").write_text(pair)
    run = make("verify")
    assert (run.returncode != 0, "FAIL: 1 worse" in run.stdout) == (True, True)


@pytest.mark.parametrize(
    "makefile", ["verify: lint\n", "lint verify:\n", "ALL = a verify\n$(ALL):\n"]
)
def test_a_target_named_verify_is_left_alone(makefile):
    assert adopt({**LAB, "Makefile": makefile}).endswith("\nmake -f quorate.mk verify\n")
    assert not Path("GNUmakefile").exists()


def test_nothing_is_written_twice_or_without_a_cluster():
    assert "found no cluster" in refused(quorate("init", "ci"))
    assert [path.name for path in Path().iterdir()] == [".git"]
    adopt(LAB)
    assert "quorate.toml: this file already exists" in refused(quorate("init", "ci"))


def test_each_compose_file_is_listed_by_itself():
    other = etcd_compose().replace(":v3.5.0", ":v3.6.0")
    adopt({"compose.yml": etcd_compose(), "compose.prod.yml": other, "app/a.yml": "a: 1\n"})
    entries = tomllib.loads(Path("quorate.toml").read_text())["clusters"]
    assert sorted(entry["files"] for entry in entries) == [["compose.prod.yml"], ["compose.yml"]]


@pytest.mark.parametrize("example", ["etcd-three-zones", "proxmox-pair"])
def test_the_new_files_do_not_disturb_a_cluster_at_the_root(example, tmp_path):
    shutil.copytree(add(example, tmp_path / example), ".", dirs_exist_ok=True)
    [before] = read_inputs(["."]).loaded
    adopt({"Makefile": "all:\n"})
    inputs = read_inputs(["."])
    assert [[note.id for note in one.notes] for one in (before, *inputs.loaded)] == [
        [note.id for note in before.notes]
    ] * 2
    assert not inputs.gaps


@pytest.mark.external
@pytest.mark.skipif(not shutil.which("helm"), reason="needs Helm")
def test_the_manual_renders_a_chart_in_both_revisions():
    manifest = etcd_manifest(3).replace("replicas: 3", "replicas: {{ .Values.replicas }}")
    chart = {
        "charts/cache/Chart.yaml": "apiVersion: v2\nname: cache\nversion: 1.0.0\n",
        "charts/cache/values.yaml": "replicas: 3\n",
        "charts/cache/templates/pods.yaml": manifest,
    }
    assert "must be rendered first" in adopt({**chart, ".gitignore": "build/\n"})
    [render] = re.findall(r"(?s)```make\n(.*?)```", (ROOT / "docs/ci.md").read_text("utf-8"))
    Path("Makefile").write_text(Path("Makefile").read_text().replace("\nrender:\n", f"\n{render}"))
    listing = '[[clusters]]\nname = "cache"\nfiles = ["build/rendered/cache.yaml"]\nbaseline = true'
    Path("quorate.toml").write_text(f'exclude = ["charts"]\n{listing}\n')
    commit([])
    assert "PASS: 1 same" in gate("verify")[1].stdout
    Path("charts/cache/values.yaml").write_text("replicas: 2\n")
    assert "FAIL: 1 worse" in gate("verify")[1].stdout


@pytest.mark.external
@pytest.mark.skipif(not shutil.which("actionlint"), reason="needs actionlint")
def test_the_action_is_valid_and_runs_the_gate():
    adopt(LAB)
    action = (ROOT / "action.yml").read_text(encoding="utf-8")
    steps = yaml.safe_load(action)["runs"]["steps"]
    uses = {"uses": "./.github/quorate", "with": {"base": "trunk"}}
    # actionlint checks an action's steps only if they are part of a workflow.
    inputs = {name: {"type": "string"} for name in yaml.safe_load(action)["inputs"]}
    jobs = {"gate": {"runs-on": "ubuntu-latest", "steps": [uses, *steps]}}
    workflow = yaml.safe_dump({"on": {"workflow_call": {"inputs": inputs}}, "jobs": jobs})
    written(Path(".github"), {"quorate/action.yml": action, "workflows/action.yml": workflow})
    assert subprocess.run(["actionlint"], check=False).returncode == 0
    [makefile] = re.findall(r"GITHUB_ACTION_PATH/(\S+)\}", action)
    shutil.copy(ROOT / makefile, "../Makefile")
    assert "PASS: 1 same" in gate("-f", "../Makefile", "verify", "BASE=trunk")[1].stdout


def test_a_compose_file_at_the_root_is_listed_instead_of_the_root():
    web = "  web:\n    build: .\n"
    adopt({"compose.yml": etcd_compose() + web, "Dockerfile": "FROM python:3.12\n"})
    assert 'files = ["compose.yml"]' in Path("quorate.toml").read_text()


def test_init_names_an_ignored_file_that_the_result_depends_on():
    compose = etcd_compose().replace("v3.5.0", "${TAG}")
    output = adopt({"compose.yml": compose, ".env": "TAG=v3.5.0\n", ".gitignore": ".env\n"})
    assert "Git ignores .env, so the result will differ in CI." in output


def test_a_submodule_is_excluded():
    written(Path("shared"), {"corosync.conf": corosync_conf("shared")})
    git("-C", "shared", "init", "--quiet")
    git("-C", "shared", "commit", "--quiet", "--allow-empty", "--message", "Start")
    adopt(LAB)
    project = tomllib.loads(Path("quorate.toml").read_text())
    assert (project["exclude"], len(project["clusters"])) == (["shared"], 1)


def test_a_subfolder_gets_its_workflow_at_the_top_and_renders_each_revision_itself():
    written(Path("infra"), LAB)
    commit([])
    assert quorate("init", "ci", "-o", "infra").returncode == 0
    assert "run: make -C infra/ verify" in Path(".github/workflows/quorate-infra.yml").read_text()
    with chdir("infra"):
        assert_gate_passes("verify")
    render = '\nrender:\n\techo "$(PWD)" > where\n'
    makefile = Path("infra/Makefile")
    makefile.write_text(makefile.read_text().replace("\nrender:\n", render))
    commit([])
    assert "PASS: 1 same" in make("-C", "infra", "compare").stdout
    assert Path("infra/.quorate/base/where").read_text().endswith("/infra/.quorate/base\n")


MAKEFILES = [
    "help:\n\t@echo '[$(MAKEFILE_LIST)]' $(MAKELEVEL)\n",
    "help:\n\t@echo help\n.PHONY: Makefile\n%: Makefile\n\t@echo built $@\n",
    "-include *.mk\nall:\n\t@$(MAKE) check\ncheck:\n\t@echo $(MAKEFILE_LIST)\n",
    "NO_TARGET = 1\n",
    "$(error set TOKEN first)\n",
]


@pytest.mark.parametrize("makefile", MAKEFILES)
def test_make_behaves_as_before(makefile):
    def behaviour():
        runs = (make(*goals) for goals in ([], ["check"], ["--always-make"]))
        return [(run.returncode, run.stdout, run.stderr) for run in runs]

    Path("Makefile").write_text(makefile)
    before = behaviour()
    assert adopt(LAB).endswith("\nmake verify\n")
    assert behaviour() == before


def test_the_targets_delete_only_their_own_files():
    adopt({**LAB, ".quorate/base/plan.md": "mine", ".quorate/check.md": "mine"})
    output = Path(".quorate-1")
    (output / "notes.md").write_text("mine")
    assert make("prepare").returncode == 0
    assert [path.name for path in output.glob("*.md")] == ["notes.md"]
    (output / "created").rename(output / "base/mine")
    assert "would replace .quorate-1/base" in make("verify").stderr
    (output / "created").touch()
    git("add", "--force", output / "base")
    assert "would replace .quorate-1/base/mine" in make("verify").stderr
    assert (output / "base/mine").exists()


@pytest.mark.parametrize(
    ("compose", "script"),
    [("d/compose.yml", "a/b/grow.sh"), ("a.yml", "tools/grow.sh"), ("a.yml", "grow.sh")],
)
def test_a_stray_script_does_not_make_the_root_a_cluster(compose, script):
    adopt({compose: etcd_compose(), script: "etcdctl member add $1\n", "app/a.yml": "workers: 2\n"})
    project = tomllib.loads(Path("quorate.toml").read_text())
    assert [entry["files"] for entry in project["clusters"]] == [[compose.partition("/")[0]]]
    assert [entry["path"] for entry in project["unchecked"]] == [script]
    Path("app/a.yml").write_text("workers: 3\n")
    assert_gate_passes("verify")


def test_a_path_that_cannot_be_listed_is_declared_unchecked():
    adopt({**LAB, "a\\b\n/corosync.conf": corosync_conf("other")})
    assert 'path = "a?b?/corosync.conf"' in Path("quorate.toml").read_text()


@pytest.mark.parametrize("folder", [" a", "a'b", "${{ a }}", "-a"])
def test_a_folder_that_a_workflow_would_misread_is_refused(folder):
    written(Path(folder), LAB)
    assert "cannot name this folder" in refused(quorate("init", "ci", cwd=Path(folder)))


def test_each_folder_has_its_own_sarif_category():
    written(Path(), LAB)
    for folder, category in ((Path(), "quorate-check/"), (Path("lab"), "quorate-check/lab/")):
        quorate("check", ".", "--sarif", "out.sarif", cwd=folder)
        [run] = json.loads((folder / "out.sarif").read_text())["runs"]
        assert run["automationDetails"]["id"] == category


def test_the_root_is_never_declared_unchecked():
    adopt({"README.md": "", "etcd.conf": "ETCD_NAME=x\n", "e.sh": "etcdctl member add x\n"})
    project = tomllib.loads(Path("quorate.toml").read_text())
    assert "allow_unlisted" not in project
    assert "." not in [entry["path"] for entry in project["unchecked"]]
