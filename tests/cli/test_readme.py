"""The protocol tutorial shows what the commands print. `--rewrite` updates it."""

import re
import shlex
import shutil
from pathlib import Path

import pytest

from tests.cli.running import quorate
from tests.cli.test_guides import fitted

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

ROOT = Path(__file__).parents[2]


def test_the_spec_tutorial_finds_the_bug_and_proves_the_repair(tmp_path, rewrite, monkeypatch):
    # On a slow machine, the other properties need more than the time that a failure leaves them.
    monkeypatch.setattr("quorate.checker.deciding.clock.AFTER_FAILURE", 20.0)
    page, spec = ROOT / "docs" / "protocols/tutorial.md", tmp_path / "checkout.py"
    codes = []

    def run(block):
        lines = block["text"].splitlines()
        if block["kind"] == "python":
            spec.write_text(block["text"], encoding="utf-8")
        elif block["kind"] == "diff":
            source = spec.read_text(encoding="utf-8")
            old = "".join(f"{line[1:]}\n" for line in lines if line[0] != "+")
            new = "".join(f"{line[1:]}\n" for line in lines if line[0] != "-")
            assert source.count(old) == 1
            spec.write_text(source.replace(old, new), encoding="utf-8")
        else:
            finished = quorate(*shlex.split(lines[0])[2:], cwd=tmp_path)
            codes.append(finished.returncode)
            text = finished.stdout.replace("out\\", "out/")
            if "..." in lines:
                text = re.sub(r"\n\n.*\n\n", "\n...\n", text, flags=re.DOTALL)
            return f"```console\n{lines[0]}\n{fitted(text)}```"
        return block[0]

    shown = page.read_text(encoding="utf-8")
    printed = re.sub(r"```(?P<kind>\w+)\n(?P<text>.*?)```", run, shown, flags=re.DOTALL)
    assert codes == [1, 0, 1, 1, 0]
    if rewrite:
        page.write_text(printed, encoding="utf-8")
        shutil.copy(next(tmp_path.glob("out/*.svg")), page.with_name("checkout.svg"))
    else:
        assert printed == shown
