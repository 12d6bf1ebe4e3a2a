"""The fixes that the Windows guide teaches make a failing cluster pass."""

import json
import re
from pathlib import Path

import pytest

from tests.cli.running import quorate
from tests.real_powershell import run_powershell

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once", "without_fixes")]

DOCS = Path(__file__).parents[2] / "docs"


@pytest.mark.external
def test_an_export_passes_once_powershell_adds_a_witness(tmp_path):
    script = r"""./export.ps1 -Path before.json
        Set-ClusterQuorum -FileShareWitness '\\fs01\witness'
        ./export.ps1"""
    run_powershell(tmp_path, script, json.loads((DOCS / "cluster.json").read_bytes()))
    before = quorate("check", "before.json", cwd=tmp_path)
    assert before.returncode == 1
    assert "[survives-crash(1)]" in before.stdout
    assert quorate("what-if", "before.json", "shutdown HV01", cwd=tmp_path).returncode == 0
    assert quorate("check", "cluster.json", cwd=tmp_path).returncode == 0


def test_the_failing_example_passes_after_the_edits_in_the_guide(tmp_path):
    guide = (DOCS / "guides/windows.md").read_text(encoding="utf-8")
    blocks = re.findall(r"(?s)```toml\n(.*?)```", guide)
    *_, witness, dependency = (block for block in blocks if "in_order" not in block)
    quorate("init", "sql-no-witness", cwd=tmp_path)
    file = tmp_path / "sql-no-witness.toml"
    text = file.read_text(encoding="utf-8").replace('[quorum]\nmode = "node-majority"\n', witness)
    file.write_text(re.sub(r"depends_on.*Data disk.*\n", dependency, text), encoding="utf-8")
    assert quorate("check", file).returncode == 0
