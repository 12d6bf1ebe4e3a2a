"""The order in which a worker takes tasks."""

from quorate.workers.pool import Pool


def echo():
    return lambda task, send: send(task)


def has_same_letter(last, task):
    return last[0] == task[0]


def test_a_worker_goes_on_with_related_tasks_and_then_with_the_first():
    done = []
    with Pool(echo, ["a1", "b1", "c1", "a2", "b2"], 1, 60, has_same_letter) as pool:
        while pool.waiting or pool.running:
            pool.fill()
            done += [message for _, message in pool.step()]
    assert done == ["a1", "a2", "b1", "b2", "c1"]
