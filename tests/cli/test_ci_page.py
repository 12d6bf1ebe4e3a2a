"""Does what docs/ci.md tells build servers to do: each command runs in a shell that stops at the
first failure, in a fresh checkout. Only what needs the network is left out."""

import os
import re
import shlex
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from tests.cli.running import posix_only

yaml = pytest.importorskip("yaml", reason="pyyaml is not installed")

pytestmark = posix_only

REPOSITORY = Path(__file__).parents[2]

INSTALL = 'python -m pip install "quorate @ git+https://github.com/your/mirror-of-quorate"'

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


@pytest.mark.slow
def test_the_workflow_for_github_fails_and_leaves_what_it_uploads(checkout):
    steps = recommended("GitHub")["jobs"]["quorate"]["steps"]
    install, check = (step["run"] for step in steps if "run" in step)
    assert install == INSTALL
    summary = checkout / "summary.md"
    run = done(check, checkout, GITHUB_ACTIONS="true", GITHUB_STEP_SUMMARY=str(summary))
    assert run.returncode == 1
    assert "::error file=clusters/pair.toml" in run.stderr
    assert "survives-crash(1)" in summary.read_text(encoding="utf-8")
    uploads = [step["with"] for step in steps if step.get("if") == "always()"]
    uploaded = [one.get("path") or one["sarif_file"] for one in uploads]
    assert uploaded == ["quorate.sarif", "pictures"]
    assert all((checkout / name).exists() for name in uploaded)


@pytest.mark.slow
def test_the_job_for_gitlab_fails_and_leaves_what_it_keeps(checkout):
    job = recommended("GitLab")["quorate"]
    install, check = job["script"]
    assert install == INSTALL
    assert done(check, checkout).returncode == 1
    kept = job["artifacts"]
    assert kept["when"] == "always"
    assert all((checkout / name).exists() for name in (*kept["paths"], kept["reports"]["junit"]))


@pytest.mark.slow
def test_the_hook_looks_at_the_clusters_that_were_changed(checkout):
    """pre-commit appends the changed files that match to the command of the hook."""
    [repository] = recommended("pre-commit")["repos"]
    [chosen] = repository["hooks"]
    [hook] = yaml.safe_load((REPOSITORY / ".pre-commit-hooks.yaml").read_text(encoding="utf-8"))
    assert chosen["id"] == hook["id"]
    changed = ["README.md", "clusters/pair.toml", "pyproject.toml"]
    files = [file for file in changed if re.search(chosen["files"], file)]
    assert files == ["clusters/pair.toml"]
    run = done(f"{hook['entry']} {shlex.join(files)}", checkout)
    assert run.returncode == 1
    assert "survives-crash(1)" in run.stdout
    assert "no-split-brain" not in run.stdout
