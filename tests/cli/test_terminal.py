"""Colour and progress appear on a terminal only."""

import io
import re

import pytest

from tests.cli import running
from tests.cli.running import quorate
from tests.cli.small_inputs import COROSYNC

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("without_fixes")]


class Terminal(io.TextIOWrapper):
    def isatty(self):
        return True


@pytest.fixture
def terminal(monkeypatch):
    monkeypatch.setattr(running, "_stream", lambda _="": Terminal(io.BytesIO(), encoding="utf-8"))
    monkeypatch.setattr("quorate.checker.progress.PATIENCE", 0.0)
    monkeypatch.setenv("TERM", "xterm")
    monkeypatch.delenv("NO_COLOR", raising=False)


@pytest.fixture
def conf(tmp_path):
    """The cluster's name is a mark."""
    text = re.sub(r"cluster_name: \w+", "cluster_name: fail", COROSYNC)
    (path := tmp_path / "corosync.conf").write_text(text, encoding="utf-8")
    return path


@pytest.mark.usefixtures("terminal")
def test_only_the_marks_are_coloured_and_no_file_is(conf, tmp_path):
    said = quorate("check", conf, "--jobs", 1, "--markdown", tmp_path / "m").stdout
    assert said.startswith("fail: corosync")
    painted = set(re.findall(r"\x1b\[([\d;]+)m(\w+)\x1b\[0m", said))
    assert painted == {("1;31", "fail"), ("1;31", "FAIL")}
    markdown = (tmp_path / "m").read_text(encoding="utf-8")
    assert markdown.startswith("## FAIL: 1 failure")
    assert "\x1b" not in markdown


@pytest.mark.usefixtures("terminal")
@pytest.mark.parametrize("env", [{"NO_COLOR": "1"}, {"TERM": "dumb"}])
def test_colour_can_be_switched_off(conf, env):
    assert "\x1b" not in quorate("check", conf, "--jobs", 1, env=env).stdout


def test_a_pipe_gets_no_colour(conf):
    assert "x1b" not in ascii(quorate("check", conf, "--jobs", 1).stdout)


@pytest.mark.usefixtures("terminal")
@pytest.mark.parametrize(("command", "files"), [("advise", 1), ("compare", 2)])
def test_advise_and_compare_show_progress_and_clear_it(conf, command, files):
    said = quorate(command, *[conf] * files, "--jobs", 1).stderr
    assert re.search(r"\d+ of \d+ queries, \d+ s, waiting for ", said)
    assert not said.splitlines()[-1].strip()
