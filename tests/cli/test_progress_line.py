"""The progress line says how much is done and what it is waiting for."""

import pytest
from _pytest.capture import CaptureIO

from quorate.analysis.check import check
from quorate.checker.deciding.solve import solve
from quorate.checker.parallel.run import Limits
from quorate.checker.progress import Progress
from quorate.checker.query import queries_about
from quorate.checker.results import Result
from quorate.cli import streams
from quorate.cli.streams import StatusLine
from quorate.families.windows.config import Requirements
from quorate.families.windows.membership.claims.catalogue import split_brain
from quorate.system import Unknown
from tests import handmade
from tests.cli.test_specs import COUNTER, HEAD
from tests.corpus.cases import cluster

QUERIES = queries_about(split_brain(cluster(2)), thorough=False)


@pytest.fixture
def terminal(monkeypatch):
    monkeypatch.setattr(CaptureIO, "isatty", lambda _: True)
    monkeypatch.setattr("quorate.checker.progress.PATIENCE", 0.0)
    monkeypatch.setenv("COLUMNS", "200")


def test_it_names_what_is_asked(monkeypatch):
    monkeypatch.setattr("quorate.checker.progress.monotonic", lambda: 12.3)
    lines = []
    progress = Progress(lines.append, total=7, done=1, started=0.0)
    progress.waiting(QUERIES)
    progress.waiting(QUERIES[:1])
    said = "1 of 7 queries, 12 s, waiting for no-split-brain and 1 more"
    assert lines[0] == said
    assert lines[1].endswith("waiting for no-split-brain")


def test_a_label_stays_while_nested_queries_are_counted(monkeypatch):
    monkeypatch.setattr("quorate.checker.progress.monotonic", lambda: 2.0)
    lines = []
    progress = Progress(lines.append, total=2, started=0.0)
    with progress.doing("searching"), progress.doing():
        progress.waiting(QUERIES[1:])
    counted = "searching: 0 of 2 queries, 2 s, waiting for no-split-brain"
    assert lines == ["searching", "searching", counted, "searching", ""]


@pytest.mark.usefixtures("terminal")
def test_it_is_shown_before_the_first_answer_and_cleared_in_the_end(capsys, monkeypatch):
    watcher = Progress(StatusLine().write, total=2)
    watcher.waiting(QUERIES)
    assert "0 of 2 queries, 0 s, waiting for no-split-brain" in capsys.readouterr().err
    results = [Result(query, Unknown("", ""), 0.0, {}) for query in QUERIES[::-1]]
    monkeypatch.setattr("quorate.checker.deciding.solve.run", lambda *_, **__: results)
    chosen = handmade.selection(cluster(2), Requirements(), ("no-split-brain",))
    assert [result.query for result in solve(chosen, Limits(), watcher)] == list(QUERIES)
    assert capsys.readouterr().err.endswith(" \r")


@pytest.mark.usefixtures("terminal")
def test_a_shorter_line_leaves_nothing_of_a_longer_one(capsys):
    watcher = Progress(StatusLine().write, total=2)
    watcher.waiting(QUERIES)
    longer = len(capsys.readouterr().err)
    assert longer > 0
    watcher.waiting(QUERIES[:1])
    assert len(capsys.readouterr().err) == longer


@pytest.mark.usefixtures("terminal")
def test_it_says_what_else_is_done_and_nothing_of_it_stays(capsys):
    watcher = Progress(StatusLine().write, total=2)
    with watcher.doing("drawing"):
        assert capsys.readouterr().err == "\rdrawing"
    assert capsys.readouterr().err == f"\r{' ' * len('drawing')}\r"


@pytest.mark.usefixtures("terminal")
def test_it_is_no_wider_than_the_terminal(capsys, monkeypatch):
    monkeypatch.setenv("COLUMNS", "30")
    Progress(StatusLine().write, total=2).waiting(QUERIES)
    assert 0 < len(capsys.readouterr().err.lstrip("\r")) < 30


@pytest.mark.parametrize("shown", [True, False])
def test_no_progress_is_written_without_a_terminal(capsys, monkeypatch, shown):
    monkeypatch.setattr("quorate.checker.progress.PATIENCE", 0.0)
    Progress(StatusLine(shown).write, total=2).waiting(QUERIES)
    assert capsys.readouterr().err == ""


@pytest.mark.slow
def test_it_names_the_engines_that_run_in_a_worker(tmp_path, monkeypatch):
    monkeypatch.setattr("quorate.checker.progress.PATIENCE", 0.0)
    (tmp_path / "spec.py").write_text(HEAD + COUNTER, encoding="utf-8")
    lines = []
    check(tmp_path / "spec.py", limits=Limits(processes=1), progress=lines.append)
    assert any(line.endswith("waiting for is-small (counterexample search)") for line in lines)


def test_a_log_gets_a_line_per_interval_and_then_one_per_phase(capsys, monkeypatch):
    now = [0]
    monkeypatch.setattr(streams, "monotonic", lambda: now[0])
    monkeypatch.setattr(streams, "LOG_INTERVAL", 15)
    log = streams.ProgressLog()
    for seconds, text in {0: "", 1: "a", 15: "b", 29: "c", 30: "d", 31: "", 32: "drawing"}.items():
        now[0] = seconds
        log.write(text)
    assert capsys.readouterr().err == "quorate: b\nquorate: d\nquorate: drawing\n"
