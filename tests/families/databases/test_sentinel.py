import pytest

import quorate
from benchmarks.databases import sentinel_files
from tests.families.databases.inputs import SENTINEL, added, conditions, notes, swapped, unknown

COUNTING = sentinel_files(3, "min-slaves-to-write 1")


def output(pairs):
    words = f"name shop {pairs} link-pending-commands 0".split()
    return {"output.txt": "".join(f'   {n}) "{word}"\n' for n, word in enumerate(words, 1))}


def rewritten(*numbers):
    """As sentinels leave their files, which know these sentinels. No file has its own address."""
    files = swapped(SENTINEL, "bind 192.0.2.", "# ")
    for own in (1, 2, 3):
        lines = [f"myid {own:040}", *(f"known-replica shop 192.0.2.{n} 6379" for n in (2, 3))]
        lines += (f"known-sentinel shop 192.0.2.{n} 26379 {n:040}" for n in numbers if n != own)
        files[f"h{own}/sentinel.conf"] += "".join(f"sentinel {line}\n" for line in lines)
    return files


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "claim", "outcome"),
    [
        (SENTINEL, "no-dual-activity", "open"),
        (COUNTING, "no-dual-activity", "as expected"),
        (
            added(COUNTING, "min-replicas-max-lag 28", "redis.conf"),
            "no-dual-activity",
            "not as expected",
        ),
        (
            added(COUNTING, "min-replicas-max-lag 0", "h3/redis.conf"),
            "no-dual-activity",
            "not as expected",
        ),
        (sentinel_files(5, "min-replicas-to-write 1"), "no-dual-activity", "not as expected"),
        (swapped(sentinel_files(2), "6379 2", "6379 1"), "no-dual-activity", "open"),
        (sentinel_files(2), "no-dual-activity", "as expected"),
        (COUNTING, "no-lost-write", "open"),
        (SENTINEL, "no-loss-on-restart", "as expected"),
        (sentinel_files(3, "appendonly no"), "no-loss-on-restart", "open"),
        (
            added(SENTINEL, 'appendonly no\nsave ""', "h2/redis.conf"),
            "no-loss-on-restart",
            "not as expected",
        ),
        (rewritten(1, 2, 3), "comes-back-after-crash", "as expected"),
        (rewritten(1, 2, 3, 8, 9), "comes-back-after-crash", "not as expected"),
    ],
)
def test_outcomes(verdict, files, claim, outcome):
    assert verdict(files, claim).outcome.value == outcome


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "steps", "writers"),
    [
        (SENTINEL, ["crash #1"], {"2", "3"}),
        (SENTINEL, ["crash #2,#3"], {"1"}),
        (SENTINEL, ["isolate #1"], {"12", "13"}),
        (SENTINEL, ["isolate #1", "heal"], {"2", "3"}),
        (rewritten(1, 2, 3, 8, 9), ["isolate #1", "heal"], {"1", "2", "3"}),
        (COUNTING, ["isolate #1"], {"2", "3"}),
        (COUNTING | {"h3/redis.conf": None}, ["crash #1"], {""}),
        (swapped(sentinel_files(2), "6379 2", "6379 1"), ["crash #1"], {""}),
        (swapped(SENTINEL, "6379 2", "6379 3"), ["crash #1"], {""}),
        (added(SENTINEL, "SLAVE-PRIORITY 0", "h2/redis.conf"), ["crash #1"], {"3"}),
        (added(SENTINEL, "replica-priority 10", "h2/redis.conf"), ["crash #1"], {"2"}),
        (
            SENTINEL | {"h1/more.conf": SENTINEL["h1/sentinel.conf"] + "port 26380"},
            ["crash #1"],
            {""},
        ),
    ],
)
def test_who_accepts_writes_after_the_steps(folder, files, steps, writers):
    answer = quorate.what_if(folder(files), [step.replace("#", "192.0.2.") for step in steps])
    assert {"".join(n[-1] for side in o.running for n in side) for o in answer.outcomes} == writers


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "reason"),
    [
        (sentinel_files(3, "active-replica yes"), "'active-replica' (redis.conf, line 4)"),
        (sentinel_files(3, "replica-read-only no"), "replica-read-only"),
        (sentinel_files(3, "include /etc/redis/more.conf"), "included file is missing"),
        (swapped(SENTINEL, "shop 192.0.2.1", "shop 127.0.0.1", "h1/sentinel.conf"), "loopback"),
        (swapped(SENTINEL, "shop 192.0.2.1", "shop 192.0.2.2", "h3/sentinel.conf"), "disagree"),
        (
            swapped(rewritten(1, 2, 3), "sentinel known-replica", "#"),
            "has not discovered the replica",
        ),
        (SENTINEL | output("ip 192.0.2.1 port 6379 flags master quorum 3"), "running quorum"),
        (rewritten(1, 2), "has not discovered all"),
        ({"sentinel.conf": SENTINEL["h1/sentinel.conf"]}, "never been used"),
        ({n.replace("/", "-"): t.partition("\n")[2] for n, t in SENTINEL.items()}, "on which host"),
    ],
)
def test_what_is_not_modelled_or_contradicted_is_unknown(load, files, reason):
    assert reason in unknown(load(files))


def test_ids_give_the_addresses_that_the_files_lack(load):
    loaded = load(rewritten(1, 2, 3))
    assert (loaded.config, loaded.notes) == (load(SENTINEL).config, ())


def test_remembered_sentinels_are_named_and_can_be_forgotten(load, golden):
    loaded = load(rewritten(1, 2, 3, 8, 9))
    assert "192.0.2.8 and 192.0.2.9" in notes(loaded)["remembered"]
    edit = next(loaded.family.edits(loaded.config))
    golden(edit.commands.make[0].text)
    assert edit.config.sentinels == load(SENTINEL).config.sentinels


def test_one_file_gives_all_sentinels_on_a_condition_unless_an_output_shows_them_down(load, golden):
    files = {"sentinel.conf": rewritten(1, 2, 3, 9)["h1/sentinel.conf"]}
    golden(conditions(load(files)))
    sentinels = load(
        files | output("ip 192.0.2.9 port 26379 flags s_down,sentinel")
    ).config.sentinels
    assert [sentinel.gone for sentinel in sentinels] == [("192.0.2.9",)] * 3


def test_an_included_file_counts_where_it_is_included(load):
    files = added(SENTINEL, "include /etc/redis/more.conf", "h2/redis.conf")
    loaded = load(files | {"h2/more.conf": "appendonly no\n"})
    assert [server.persistence for server in loaded.config.servers] == ["log", "snapshots", "log"]
    assert [*notes(loaded)] == ["members-differ"]


def test_of_several_masters_the_supplement_chooses_one(folder):
    files = added(SENTINEL, "sentinel monitor jobs 192.0.2.2 6380 3", "sentinel.conf")
    path = folder(files | {"with.toml": 'name = "shop"'})
    with pytest.raises(quorate.InputError, match="monitor jobs and shop"):
        quorate.load(path)
    assert {s.quorum for s in quorate.load(path, path / "with.toml").config.sentinels} == {2}


@pytest.mark.parametrize("second", ["sentinel-2.conf", "second/sentinel.conf"])
def test_a_folder_may_be_named_after_the_address_of_its_host(load, second):
    files = swapped(sentinel_files(2), "bind 192.0.2.", "# ")
    files[f"h1/{second}"] = files["h1/sentinel.conf"] + "port 26380"
    loaded = load({f"192.0.2.{name[1:]}": text for name, text in files.items()})
    assert [sentinel.host[-1] for sentinel in loaded.config.sentinels] == ["1", "1", "2"]
    assert (loaded.config.master, loaded.notes) == ("192.0.2.1", ())
