"""The transcripts in the manual show what the commands print. `make golden` updates them.

A page's commands run one after another in an empty folder, so they work outside the checkout. Only
some have the demo's files. The output of `init` is not shown, and an output that ends in
"..." keeps its number of lines.
"""

import re
import shlex
import shutil
from pathlib import Path

import pytest

from quorate.report.text.table import wrapped
from tests.cli.running import quorate

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

ROOT = Path(__file__).parents[2]
TRANSCRIPT = re.compile(r"(?ms)^\$ quorate (?P<command>[^\n]*)\n(?P<output>.*?)(?=^\$ |^```)")
PAGES = [ROOT / "README.md", *ROOT.glob("docs/*.md"), *ROOT.glob("docs/guides/*.md")]
WITH_DEMO = [ROOT / "README.md", ROOT / "docs/reviews.md", ROOT / "docs/takeover.md"]
COLUMNS = 88
"""The width of a code block on the site."""

FAILING = {
    "corosync-split-brain": "two_node: 1",
    "etcd-two-zones": "zone-a",
    "pacemaker-late-fencing": "property cib-bootstrap-options",
    "patroni-same-site": "synchronous_mode",
    "proxmox-one-replica": "vm: 101",
    "sentinel-no-persistence": 'save ""',
    "sql-no-witness": 'depends_on = "[SQL Network Name] and [Data disk]"',
}
"""Each failing example, with text from the line that its last failure should point at."""


def fitted(output):
    """Wrap the output as a terminal would, including the paragraph that is wrapped in a pipe."""
    joined = re.sub(
        r"(?m)^proved .*(\n {10}.*)*", lambda m: m[0].replace("\n" + 9 * " ", ""), output
    )
    # Advised commands are indented by six, and must stay whole so that they can be copied.
    lines = (
        own if re.match(r" {6}\S", own) else wrapped(own, COLUMNS) for own in joined.splitlines()
    )
    return "".join(f"{line}\n" for line in lines)


def assert_names_the_line(checked, folder, expected):
    places = re.findall(r"--> ([^:\n]+):(\d+)", checked.stdout)
    assert (checked.returncode, len(places)) == (1, checked.stdout.count("\n  Fix: "))
    file, number = places[-1]
    assert expected in (folder / file).read_text(encoding="utf-8").splitlines()[int(number) - 1]


def test_every_failing_example_is_checked_in_a_guide():
    manual = "".join(page.read_text(encoding="utf-8") for page in PAGES)
    assert {*FAILING} <= {*re.findall(r"(?m)^\$ quorate check ([\w-]+)", manual)}


@pytest.mark.parametrize(
    "page",
    [page for page in sorted(PAGES) if TRANSCRIPT.search(page.read_text(encoding="utf-8"))],
    ids=lambda page: page.relative_to(ROOT).as_posix(),
)
def test_a_page_shows_what_its_commands_print(page, tmp_path, rewrite):
    shutil.copy(ROOT / "docs/two-rooms.toml", tmp_path)
    shutil.copy(ROOT / "proofs/clusters/small/recovery-site.toml", tmp_path)
    codes = []
    if page in WITH_DEMO:
        shutil.copytree(ROOT / "proofs" / "demo", tmp_path, dirs_exist_ok=True)

    def run(block):
        arguments = shlex.split(block["command"])
        finished = quorate(*arguments, cwd=tmp_path)
        assert finished.stderr == ""
        codes.append(finished.returncode)
        if arguments[0] == "check" and (expected := FAILING.get(Path(arguments[1]).stem)):
            assert_names_the_line(finished, tmp_path, expected)
        lines = [] if arguments[0] == "init" else fitted(finished.stdout).splitlines(keepends=True)
        if block["output"].endswith("...\n"):
            lines[block["output"].count("\n") - 1 :] = ["...\n"]
        output = "".join(line.replace("\\", "/") if "-->" in line else line for line in lines)
        return f"$ quorate {block['command']}\n{output}"

    shown = page.read_text(encoding="utf-8")
    printed = TRANSCRIPT.sub(run, shown)
    if page.parent.name == "guides" and page.stem != "deployments":
        assert 1 in codes, "a guide shows a failure"
    if rewrite:
        page.write_text(printed, encoding="utf-8")
    else:
        assert printed == shown
