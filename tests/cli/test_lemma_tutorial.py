"""The tutorial on lemmas shows what the commands print. `--rewrite` updates it."""

import re
import shlex
import shutil
from pathlib import Path

import pytest

from tests.cli.running import quorate
from tests.cli.test_guides import fitted

PAGE = Path(__file__).parents[2] / "docs" / "protocols" / "lemmas.md"


@pytest.mark.slow
def test_two_failing_steps_lead_to_a_proof(tmp_path, rewrite):
    parts, codes = [], []

    def run(block):
        if block["kind"] == "python":
            parts.append(block["text"])
            (tmp_path / "shipping.py").write_text("\n".join(parts), encoding="utf-8")
            return block[0]
        command, *lines = block["text"].splitlines()
        finished = quorate(*shlex.split(command)[2:], cwd=tmp_path)
        codes.append(finished.returncode)
        text = finished.stdout
        if "..." in lines:
            # The depth that the bounded search reports depends on the machine.
            step = re.search(r"Counterexample to induction.*in that state\.\n", text, re.DOTALL)
            assert step, text
            text = f"...\n{step[0]}...\n"
        return f"```console\n{command}\n{fitted(text)}```"

    text = PAGE.read_text(encoding="utf-8")
    printed = re.sub(r"```(?P<kind>\w+)\n(?P<text>.*?)```", run, text, flags=re.DOTALL)
    assert codes == [3, 3, 0]
    [picture] = (tmp_path / "out").glob("is-prefix--*any-number*--induction.svg")
    assert "possibly unreachable" in picture.read_text(encoding="utf-8")
    if rewrite:
        PAGE.write_text(printed, encoding="utf-8")
        shutil.copy(picture, PAGE.with_name("shipping.svg"))
    assert printed == PAGE.read_text(encoding="utf-8")
