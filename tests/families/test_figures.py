"""Every figure in a healthy status is judged, or declared irrelevant in figures.py.

A figure counts as judged if an extreme value changes what the reader makes of the status.
"""

import re
from dataclasses import replace

import pytest

import quorate
from quorate.errors import InputError
from quorate.families.etcd.readers import reports
from quorate.families.kit.health.configured import Configured
from quorate.families.kit.health.forms import FORMS
from quorate.families.kit.health.symptoms import HealthOutput
from quorate.families.kit.terminal import Output
from quorate.families.patroni.readers import status as patroni_status
from quorate.families.patroni.recognition import PatroniFiles
from quorate.families.proxmox.readers import pasted
from quorate.families.sentinel.readers import health as redis_health
from quorate.families.sentinel.recognition import SentinelFiles
from tests.families.figures import IRRELEVANT, unjudged
from tests.families.health_outputs import SAMPLES
from tests.families.status_samples import CEPH, ENDPOINTS, JOBS, MASTER_ADDRESS, STATUSES, UNIT
from tests.sweeping import more

SIMILAR = [s for s in STATUSES if s.command.endswith(("2 -p 6379 info", "sentinels shop"))]
CASES = [*(status for status in STATUSES if status not in SIMILAR), *more(SIMILAR)]
PAIR = Configured(cluster_name="lab", nodes=2, links=1, votes={1: 1, 2: 1}, ceph_monitors=3)


def symptoms(command, text, form=None):
    output = HealthOutput.of(Output(command, "a", 2, text), "saved.txt")
    return [*replace(output, form=form or output.form).symptoms(PAIR)]


@pytest.mark.parametrize("sample", SAMPLES, ids=lambda sample: sample.command)
def test_each_figure_of_a_health_command_is_judged_or_declared(sample):
    assert not unjudged(sample.command, sample.text, lambda text: symptoms(sample.command, text))


@pytest.mark.slow
@pytest.mark.parametrize("status", CASES, ids=lambda status: status.command)
def test_each_figure_of_a_product_status_is_judged_or_declared(tmp_path, status):
    def read(text):
        try:
            loaded = quorate.load(status.save(tmp_path, text))
        except InputError as error:
            return error.reason
        return loaded.config, loaded.notes

    config, notes = read(status.text)
    assert not config.unmodelled
    assert not [note for note in notes if note.kind.name in {"NOW", "WARNING", "UNSUPPORTED"}]
    assert not unjudged(status.command, status.text, read)


@pytest.mark.slow
@pytest.mark.parametrize("form", FORMS, ids=lambda form: form.shows)
def test_each_number_in_a_form_occurs_in_a_sample(form):
    samples = [s for s in SAMPLES if re.fullmatch(form.command, s.command.partition(" |")[0])]
    pattern, unused = "|".join(form.lines), []
    for number in re.finditer(r"\\d\+\+?", pattern):
        before, after = pattern[: number.start()], pattern[number.end() :]
        without = replace(form, lines=(f"{before}(?!){after}",))
        if all(
            symptoms(s.command, s.text, without) == symptoms(s.command, s.text) for s in samples
        ):
            unused.append(before[-30:] + number[0] + after[:20])
    assert not unused


def test_each_status_and_field_of_the_readers_occurs_in_a_sample():
    for family in (PatroniFiles(), SentinelFiles()):
        kinds = {family.kind_of(status.text) for status in STATUSES}
        # The first shows only settings, and the second is never healthy.
        assert {*family.statuses} - kinds <= {"postgresql state", "no connection"}
    everything = "".join(f"{status.command}\n{status.text}" for status in STATUSES)
    names = (
        *reports._COLUMNS,
        *reports._HEALTH_COLUMNS,
        *patroni_status._HEALTHY_CELLS,
        *redis_health._ENTRY_FIELDS,
        *pasted._BARE.values(),
    )
    without_figures = {"Group", "Tags", "notification-script", "client-reconfig-script"}
    assert {name for name in names if name not in everything} <= without_figures


def test_a_figure_that_needs_only_to_be_well_formed_is_found():
    def is_healthy(text):
        return bool(re.fullmatch(r"lag: \d+\nerrors: 0", text))

    assert unjudged("new-tool", "lag: 3\nerrors: 0", is_healthy) == ["lag: <3>"]


def test_each_declaration_is_in_use():
    for command, declarations in IRRELEVANT.items():
        texts = [s.text for s in (*SAMPLES, *STATUSES) if re.search(command, s.command)]
        for pattern in declarations.values():
            assert any(re.search(pattern, text, re.MULTILINE) for text in texts), pattern


@pytest.mark.slow
@pytest.mark.parametrize(
    ("schedule", "date", "is_stale"),
    [
        ("*/10", "Tue Mar  3 11:04:00 AM CET 2026", False),
        ("*/10", "Tue 03 Mar 2026 11:04:00 PM CET", True),
        ("10:00", "Wed Mar  4 09:00:00 UTC 2026", False),
        ("mon..fri 10:00", "2026-03-08T10:00:00+01:00", False),
        ("mon..fri 10:00", "Wed  3 Jun 10:00:00 BST 2026", True),
    ],
)
def test_a_replica_may_be_as_old_as_its_schedule_allows(tmp_path, schedule, date, is_stale):
    cluster = JOBS.cluster.sub(r"schedule .*", f"schedule {schedule}")
    folder = replace(JOBS, cluster=cluster).save(tmp_path, f"{JOBS.text}$ date\n{date}")
    assert any("is stale" in note.text for note in quorate.load(folder).notes) == is_stale


@pytest.mark.slow
@pytest.mark.parametrize(
    ("status", "edits", "note_ids"),
    [
        (ENDPOINTS, {'"revision":1': '"revision":901'}, ["corrupt-member"]),
        (ENDPOINTS, {'"revision":1': '"revision":901', 'dIndex":900000': 'dIndex":900009'}, []),
        (ENDPOINTS, {"20480": "2143289344"}, ["unhealthy-status"]),
        (ENDPOINTS, {"20480": "1500000000"}, []),
        (UNIT, {"active (running)": "inactive (dead)"}, ["unhealthy-status"]),
        (UNIT, {"Main PID": "Error"}, ["unhealthy-status"]),
        (UNIT, {"Loaded: loaded": "Loaded: masked"}, ["unhealthy-status"]),
        (UNIT, {"Main PID": 'Status: "Redis is loading..."\nMain PID'}, ["unhealthy-status"]),
        (UNIT, {"Main PID": 'Status: "Ready to accept connections"\nMain PID'}, []),
        (UNIT, {"running": "exited"}, ["unhealthy-status"]),
        (UNIT, {"active (running)": "activating (auto-restart)"}, ["unhealthy-status"]),
        (MASTER_ADDRESS, {"2.1": "2.2"}, ["not-ready"]),
        (MASTER_ADDRESS, {MASTER_ADDRESS.text: "(nil)"}, ["not-read"]),
    ],
)
def test_only_a_sick_database_status_gets_a_note(tmp_path, status, edits, note_ids):
    text = status.text
    for old, new in edits.items():
        text = text.replace(old, new, 1)
    assert [note.id for note in quorate.load(status.save(tmp_path, text)).notes] == note_ids


def test_an_osd_that_leaves_its_node_without_data_is_located(tmp_path):
    folder = CEPH.sub(r"(osd\.2 +up +)1.00000", r"\g<1>0").save(tmp_path)
    place = quorate.load(folder).config.places["unused-osd"]
    assert (place.key, place.line) == ("osd.2", 8)
