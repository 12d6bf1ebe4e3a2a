"""The data answer is about the recovery that would follow."""

import pytest

import quorate
from quorate.checker.data_loss import DataAnswer, DataLoss
from tests.families.windows.recovery.designs import (
    ASYNCHRONOUS,
    DRILL,
    LOCAL,
    SYNCHRONOUS,
    checked,
    cluster,
    group,
    instance,
    machine,
    outcome,
    saved,
)
from tests.families.windows.what_if.clusters import answer

NONE, RECENT, UNKNOWN = DataLoss.NONE, DataLoss.RECENT_WRITES, DataLoss.UNKNOWN
PAIR, SPLIT = {"M1": "auto", "M2": "auto"}, "split Main DR"


def voting(*roles, **keys):
    return cluster(*roles, manual=False, **keys)


CASES = {
    "replica": (voting(group(**PAIR, D1="async")), SPLIT, RECENT),
    "synchronous replica": (voting(group(**PAIR, D1="async", D2="sync")), SPLIT, NONE),
    "no replica": (voting(group(**PAIR)), SPLIT, NONE),
    "no mode": (voting(group(**PAIR, D1="")), SPLIT, UNKNOWN),
    "unlisted": (voting(group(f"automatic_failover_set = {[*PAIR]}")), SPLIT, UNKNOWN),
    "shutdown": (voting(group(M1="sync", D1="async")), "shutdown M1", RECENT),
    "isolation": (voting(group(M1="sync", D1="async")), "isolate M1", RECENT),
    "disk": (voting(instance(), Data=ASYNCHRONOUS), SPLIT, RECENT),
    "synchronous disk": (voting(instance(), Data=SYNCHRONOUS), SPLIT, NONE),
    "no owner": (voting(instance(owners="M1 M2"), Data=ASYNCHRONOUS), SPLIT, NONE),
    "last owner": (voting(instance(owners="M1 D1"), Data=ASYNCHRONOUS), "crash M1", RECENT),
    "volume": (voting(machine(), top='volumes = ["Data"]', Data=ASYNCHRONOUS), SPLIT, RECENT),
    "instance": (voting(instance(), group(SQL="sync", D1="async"), Data=LOCAL), SPLIT, RECENT),
    "no votes": (cluster(group(**PAIR, D1="async")), SPLIT, NONE),
}


def data_of(result):
    return DataAnswer.worst(result.losses.values())


@pytest.mark.slow
@pytest.mark.parametrize(("text", "step", "loss"), CASES.values(), ids=CASES)
def test_only_a_forced_failover_loses_writes(text, step, loss):
    for result in answer(text, step).outcomes:
        expected = NONE if "M1" in result.running[0] else loss
        assert data_of(result).loss is expected
        assert ("forced" in data_of(result).why) == (expected is not NONE)


@pytest.mark.slow
@pytest.mark.parametrize("name", [*CASES])
def test_the_estimate_agrees_with_what_if(name):
    text, _, loss = CASES[name]
    loaded = answer(text, "").loaded
    takeovers = [*loaded.family.takeovers(loaded, required_only=False)]
    assert loss in {takeover.data.loss for takeover in takeovers}
    for takeover in takeovers:
        worst = DataAnswer.worst(map(data_of, answer(text, takeover.step).outcomes))
        assert takeover.data == worst, takeover.step


def two_stores(kind, data, log, top=""):
    writes = ', writes_to = ["Data", "Log"]'
    if kind == "Virtual Machine":
        top = f'volumes = ["Data", "Log"]\n{top}'
        resources = f'{{ name = "S", kind = "{kind}"{writes} }}'
    else:
        resources = (
            '{ name = "Data", kind = "disk" }, { name = "Log", kind = "disk" }, '
            f'{{ name = "S", kind = "{kind}", depends_on = "[Data] and [Log]" }}'
        )
    return cluster(
        f'[[groups]]\nname = "R"\nresources = [{resources}]', top=top, Data=data, Log=log
    )


def is_warned(path):
    return any(note.id == "mixed-replication" for note in quorate.load(path).notes)


@pytest.mark.slow
@pytest.mark.usefixtures("asked_once", "without_fixes")
@pytest.mark.parametrize("kind", ["SQL Server", "Virtual Machine"])
@pytest.mark.parametrize("data", [SYNCHRONOUS, ASYNCHRONOUS], ids=["sync", "async"])
@pytest.mark.parametrize("log", [SYNCHRONOUS, ASYNCHRONOUS], ids=["sync", "async"])
def test_mixed_replication_is_not_proved_recoverable(tmp_path, kind, data, log):
    path, is_mixed = saved(tmp_path, two_stores(kind, data, log)), data != log
    [drill] = (result for result in checked(path, DRILL).results if result.is_claim)
    assert is_warned(path) == is_mixed
    assert (drill.mark.name == "PASS") != is_mixed
    loss = UNKNOWN if is_mixed else NONE if data == SYNCHRONOUS else RECENT
    for steps in (["lose-site Main"], ["lose-site Main", "force D1", "move R to D1"]):
        assert outcome(path, *steps)["data"]["loss"] == loss.value
    for step in ("crash M1", "lose-site DR", "move R to D1"):
        assert outcome(path, step)["data"]["loss"] == NONE.value


@pytest.mark.parametrize("kind", ["SQL Server", "Generic Service", "Generic Application"])
@pytest.mark.parametrize("named", [[], ["Data"], ["Log"], ["Data", "Log"]], ids=str)
def test_naming_fewer_disks_does_not_hide_mixed_replication(tmp_path, kind, named):
    text = two_stores(kind, SYNCHRONOUS, ASYNCHRONOUS)
    assert is_warned(saved(tmp_path, text.replace('[Log]"', f'[Log]", writes_to = {named}')))


def test_unrelated_data_may_use_different_modes(tmp_path):
    roles = instance(), instance("Other", "Log")
    assert not is_warned(saved(tmp_path, cluster(*roles, Data=SYNCHRONOUS, Log=ASYNCHRONOUS)))
    assert not is_warned(saved(tmp_path, two_stores("file-share", SYNCHRONOUS, ASYNCHRONOUS)))
    accepted = '[[accept]]\nnote = "mixed-replication"\nreason = "Log holds only backups."'
    path = saved(tmp_path, two_stores("SQL Server", SYNCHRONOUS, ASYNCHRONOUS, accepted))
    assert outcome(path, "lose-site Main")["data"]["loss"] == RECENT.value
