"""Runs scripts in PowerShell, with a mock of the module FailoverClusters."""

import json
import os
import pathlib
import shutil
import subprocess

import pytest

from quorate.families.windows.readers.exports.reading import export_script

MODULES = pathlib.Path(__file__).parent / "testdata" / "powershell"


def run_powershell(folder, script, cluster=None):
    """The output of the script, which runs in `folder` beside `export.ps1`. The mock answers for
    `cluster`, which has the form of an export. A start takes a second, so tests share their runs.
    Mark them `external`.
    """
    program = shutil.which("pwsh")
    if program is None:
        pytest.skip("PowerShell 7 (pwsh) is not on the PATH")
    lines = ["$ErrorActionPreference = 'Stop'", script]
    if cluster is not None:
        (folder / "mock.json").write_text(json.dumps(cluster), encoding="utf-8")
        (folder / "export.ps1").write_text(export_script(), encoding="utf-8")
        lines.insert(1, "Import-Module FailoverClusters; Import-MockCluster mock.json")
    (folder / "test.ps1").write_text("\n".join(lines), encoding="utf-8-sig")
    finished = subprocess.run(
        [program, "-NoProfile", "-NonInteractive", "-File", "test.ps1"],
        cwd=folder,
        env={
            **os.environ,
            "PSModulePath": str(MODULES),
            "POWERSHELL_TELEMETRY_OPTOUT": "1",
            "POWERSHELL_UPDATECHECK": "Off",
        },
        capture_output=True,
        encoding="utf-8",
        timeout=300,
        check=False,
    )
    assert (finished.returncode, finished.stderr) == (0, "")
    return finished.stdout
