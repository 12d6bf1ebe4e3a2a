"""Processes that inherit nothing build the queries again, and answer only those that were
asked."""

import pytest

from quorate.checker.claim_files import ClaimFiles
from quorate.checker.parallel.run import Limits, run
from quorate.system import Unknown
from quorate.workers.processes import CHOSEN_BY, StartMethod, start_method
from tests.checker.parallel.troubles import claim_file


@pytest.mark.slow
def test_queries_that_changed_meanwhile_are_not_answered(tmp_path, monkeypatch):
    monkeypatch.setenv(CHOSEN_BY, "spawn")
    source = ClaimFiles(claim_file(tmp_path, "SOUND"))
    queries = source.queries()
    claim_file(tmp_path, "named('another', one_writes)")
    for result in run(queries, Limits(20.0, 1), certify=False, source=source):
        assert isinstance(result.answer, Unknown)
        assert "changed" in result.answer.reason


@pytest.mark.slow
def test_queries_that_cannot_be_made_again_are_not_answered(tmp_path, monkeypatch):
    monkeypatch.setenv(CHOSEN_BY, "spawn")
    source = ClaimFiles(claim_file(tmp_path, "SOUND"))
    queries = source.queries()
    claim_file(tmp_path, "1 / 0")
    for result in run(queries, Limits(20.0, 1), certify=False, source=source):
        assert isinstance(result.answer, Unknown)
        assert "division by zero" in result.answer.reason


def test_what_a_claim_file_prints_is_not_printed_by_each_process(tmp_path, capfd):
    file = claim_file(tmp_path, "SOUND")
    file.write_text(file.read_text(encoding="utf-8") + "print('loaded')\n", encoding="utf-8")
    assert ClaimFiles(file).queries()
    assert capfd.readouterr().out == ""


def test_the_start_method_is_chosen_in_one_place(monkeypatch):
    monkeypatch.setenv(CHOSEN_BY, "spawn")
    assert start_method() is StartMethod.SPAWN
    monkeypatch.setenv(CHOSEN_BY, "clone")
    with pytest.raises(Exception, match="there is no start method 'clone' here; use"):
        start_method()


def test_macos_does_not_fork_of_itself(monkeypatch):
    monkeypatch.delenv(CHOSEN_BY, raising=False)
    monkeypatch.setattr("sys.platform", "darwin")
    assert start_method() is StartMethod.SPAWN
