"""Listening to a process: its answers, and that it has ended."""

import multiprocessing
from multiprocessing.process import BaseProcess

import pytest

from quorate.workers.processes import heard, received, start_method


@pytest.fixture
def has_ended() -> BaseProcess:
    process = multiprocessing.get_context(start_method().value).Process(target=int)
    process.start()
    process.join()
    return process


def test_an_exit_is_noticed_while_the_pipe_is_still_open(has_ended):
    """This happens on Windows if a process ends before it took over its end."""
    ours, theirs = multiprocessing.Pipe()
    theirs.send("a last word")
    assert heard([(has_ended, ours)], 60.0) == [ours]
    assert received(has_ended, ours) == "a last word"
    assert heard([(has_ended, ours)], 60.0) == [ours]
    with pytest.raises(EOFError):
        received(has_ended, ours)
