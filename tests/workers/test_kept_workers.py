"""Workers that one pool takes over from another."""

import multiprocessing
import os
from functools import partial

import pytest

from quorate.workers import pool
from quorate.workers.pool import keeping_workers, map_unordered
from quorate.workers.processes import CHOSEN_BY

SEEN = []


@pytest.fixture(params=["fork", "spawn"], autouse=True)
def method(request, monkeypatch):
    if request.param not in multiprocessing.get_all_start_methods():
        pytest.skip("this platform cannot fork")
    monkeypatch.setenv(CHOSEN_BY, request.param)
    return request.param


def look(configuration, _task):
    """Return the worker's pid, and which parts it has seen before as the very same objects."""
    known = [any(part is seen for seen in SEEN) for part in configuration]
    SEEN.extend(configuration)
    return os.getpid(), known, [*map(repr, configuration)]


def ask(*configuration):
    [(_, answer)] = map_unordered(partial(look, configuration), [None], 1)
    return answer


def children():
    return {process.pid: process for process in multiprocessing.active_children()}


def test_each_part_of_a_configuration_reaches_a_worker_once():
    roles, witness = tuple(map(str, range(100_000))), ("share",)
    with keeping_workers():
        pid, known, _ = ask(roles)
        assert known == [False]
        assert ask(roles, witness) == (pid, [True, False], [repr(roles), repr(witness)])
        assert ask(witness, roles) == (pid, [True, True], [repr(witness), repr(roles)])


def test_a_new_object_is_not_mistaken_for_a_freed_one():
    with keeping_workers():
        for number in range(50):
            assert ask([number])[1:] == ([False], [f"[{number}]"])


def test_workers_end_with_the_outermost_context_even_after_an_interrupt():
    pids = []

    def interrupted():
        with keeping_workers():
            with keeping_workers():
                pids.append(ask()[0])
            assert pids[0] in children()
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        interrupted()
    assert pids[0] not in children()
    assert ask()[0] not in children()


def test_the_death_of_an_idle_worker_loses_no_task():
    with keeping_workers():
        pid = ask()[0]
        children()[pid].kill()
        assert ask()[0] != pid


def test_a_worker_is_not_kept_beyond_its_lifetime(monkeypatch):
    monkeypatch.setattr(pool, "LIFETIME", 0.0)
    with keeping_workers():
        assert ask()[0] not in children()


def refuse_in(pid):
    if os.getpid() == pid:
        raise ImportError


class UnreadableIn:
    def __init__(self, pid):
        self.pid = pid

    def __reduce__(self):
        return refuse_in, (self.pid,)


def test_a_new_worker_takes_the_setup_that_a_kept_one_cannot(method):
    with keeping_workers():
        pid = ask()[0]
        assert ask(UnreadableIn(pid))[0] != pid
        if method == "fork":
            assert ask(lambda: None)[0] not in children()
