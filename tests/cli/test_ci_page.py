"""Does what docs/ci.md tells build servers to do: each step runs in a shell that stops at the first
failure, in a fresh checkout. Only what needs the network is left out."""

import os
import re
import shlex
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from tests.cli.running import posix_only, quorate

yaml = pytest.importorskip("yaml", reason="pyyaml is not installed")

pytestmark = [posix_only, pytest.mark.usefixtures("asked_once", "without_fixes")]

REPOSITORY = Path(__file__).parents[2]

INSTALL = 'python -m pip install "quorate @ ${QUORATE_SOURCE:?Set it to git+URL@COMMIT}"'

PAIR = """\
name = "Pair"
version = "2008"
nodes = ["A", "B"]
quorum.mode = "node-majority"
survives.crash = 1
"""


def recommended(title: str) -> Any:
    """The file shown in the section with that title."""
    page = (REPOSITORY / "docs" / "ci.md").read_text(encoding="utf-8")
    [text] = re.findall(rf"^## {title}\n+```yaml\n(.*?)^```", page, re.DOTALL | re.MULTILINE)
    return yaml.safe_load(text)


@pytest.fixture
def checkout(tmp_path):
    """A folder with a cluster that does not survive what its file promises."""
    (tmp_path / "clusters").mkdir()
    (tmp_path / "clusters" / "pair.toml").write_text(PAIR, encoding="utf-8")
    return tmp_path


def done(command: str, folder: Path, **env: str) -> subprocess.CompletedProcess[str]:
    path = os.pathsep.join([str(Path(sys.executable).parent), os.environ["PATH"]])
    return subprocess.run(
        ["bash", "-eo", "pipefail", "-c", command],
        cwd=folder,
        env={**os.environ, "PATH": path, **env},
        capture_output=True,
        text=True,
        encoding="utf-8",
        timeout=300,
        check=False,
    )


def gate(command: str, folder: Path, **env: str) -> list[subprocess.CompletedProcess[str]]:
    """Run make, but its quorate commands in this process, where the tests share their answers."""
    printed = done(command, folder, QUORATE="@echo", MAKEFLAGS="--no-print-directory", **env)
    assert printed.returncode == 0, printed.stderr
    return [quorate(*line.split(), cwd=folder, env=env) for line in printed.stdout.splitlines()]


@pytest.fixture
def changed(tmp_path):
    """The example repository, with the change that the page makes."""
    commands = quorate("init", "repository", cwd=tmp_path).stdout.split("\n", 1)[1]
    commands = commands.removesuffix("make verify\n")
    identity = {f"GIT_{a}_{b}": "test" for a in ("AUTHOR", "COMMITTER") for b in ("NAME", "EMAIL")}
    assert done(commands, tmp_path, **identity).returncode == 0
    file = tmp_path / "repository/clusters/postgres/show-config.yml"
    file.write_text(file.read_text().replace("synchronous_mode: true", "synchronous_mode: false"))
    return tmp_path / "repository"


@pytest.mark.slow
def test_the_workflow_for_github_annotates_the_line_and_writes_a_summary(changed):
    workflow = yaml.safe_load((changed / ".github/workflows/verify.yml").read_text())
    steps = workflow["jobs"]["quorate"]["steps"]
    _, verify, summarise = (step["run"] for step in steps if "run" in step)
    _, run = gate(verify, changed, GITHUB_ACTIONS="true", BASE="main")
    assert run.returncode != 0
    assert "::error file=clusters/postgres/show-config.yml,line=7" in run.stderr
    done(summarise, changed, GITHUB_STEP_SUMMARY="summary.md")
    assert re.findall(r"(?m)^## (\w+)", (changed / "summary.md").read_text()) == ["FAIL", "FAIL"]


@pytest.mark.slow
def test_the_job_for_gitlab_prints_what_the_page_shows(changed):
    install, verify = recommended("GitLab")["quorate"]["script"]
    assert install == INSTALL
    _, run = gate(verify, changed, CI_MERGE_REQUEST_DIFF_BASE_SHA="HEAD")
    page = (REPOSITORY / "docs" / "ci.md").read_text(encoding="utf-8")
    [shown] = re.findall(r"```text\n(.*?)```", page, re.DOTALL)
    assert run.returncode != 0
    assert all(part in run.stdout for part in shown.split("...\n")), run.stdout


@pytest.mark.slow
def test_the_hook_looks_at_the_clusters_that_were_changed(checkout):
    """pre-commit appends the changed files that match to the command of the hook."""
    [repository] = recommended("pre-commit")["repos"]
    [chosen] = repository["hooks"]
    [hook] = yaml.safe_load((REPOSITORY / ".pre-commit-hooks.yaml").read_text(encoding="utf-8"))
    assert chosen["id"] == hook["id"]
    changed = ["README.md", "clusters/pair.toml", "pyproject.toml", "setup.py"]
    files = [file for file in changed if re.search(hook["files"], file)]
    assert files == changed[:-1]
    program, *options = shlex.split(hook["entry"])
    run = quorate(*options, *files, cwd=checkout)
    assert (program, run.returncode) == ("quorate", 1)
    assert "survives-crash(1)" in run.stdout
    assert "no-split-brain" not in run.stdout
