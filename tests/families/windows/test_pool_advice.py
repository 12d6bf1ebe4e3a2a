"""Advice for Storage Spaces Direct."""

import pytest

from tests.cli import running

pytestmark = pytest.mark.usefixtures("asked_once")


@pytest.mark.slow
def test_a_witness_also_fixes_the_patching_of_two_nodes(tmp_path):
    script = "New-Cluster LAB -Node N1,N2 -NoStorage\nEnable-ClusterS2D\n"
    (path := tmp_path / "a.ps1").write_text(script, encoding="utf-8")
    run = running.quorate("advise", path)
    assert "survives-reboot" in run.stdout
    assert "No fix was found" not in run.stdout
    assert run.returncode == 0
