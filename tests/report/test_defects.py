"""A certain defect is a failure with its line and its remedy, in every command and format."""

import json
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest

import quorate as api
from benchmarks.databases import written
from tests.cli.running import quorate
from tests.cli.test_pytest_plugin import PLUGIN
from tests.families.corosync.editing import conf

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

pytest_plugins = ("pytester",)

REMEDY = "has an invalid value; use knet, udpu or udp"


@pytest.fixture(autouse=True)
def _clusters(pytester):
    for name, transport in (("good", "knet"), ("bad", "knit")):
        written(pytester.path / name, {"corosync.conf": conf(totem=f"transport: {transport}")})


def test_check_reports_one_failure_and_no_proof():
    done = quorate("check", "bad", "--junit", "j", "--sarif", "s", "--markdown", "m")
    assert done.returncode == 1
    assert "FAIL: 1 failure" in done.stdout
    assert "proved" not in done.stdout
    assert "corosync.conf:4" in done.stdout
    assert "knit" not in done.stdout
    for text, caveats in ((done.stdout, 0), (Path("m").read_text("utf-8"), 1)):
        assert (text.count(REMEDY), text.count("were not validated")) == (1, caveats)
    [failure] = ET.parse("j").iter("failure")
    assert REMEDY in failure.get("message")
    alerts = json.loads(Path("s").read_text("utf-8"))["runs"][0]["results"]
    [error] = (alert for alert in alerts if alert["level"] == "error")
    assert REMEDY in error["message"]["text"]


@pytest.mark.parametrize("command", ["advise bad", "compare good bad", "audit bad -o out"])
def test_other_commands_fail_too(command):
    done = quorate(*command.split())
    assert done.returncode == 1
    assert REMEDY in done.stdout


def test_the_review_shows_the_defect():
    assert quorate("review", "bad", "-o", "out").returncode == 1
    [page] = Path("out").glob("*.html")
    assert REMEDY in page.read_text("utf-8")


def test_pytest_has_a_failing_test(pytester):
    tested = pytester.runpytest_inprocess(*PLUGIN, "bad", "-k", "rejected")
    assert tested.parseoutcomes()["failed"] == 1
    assert REMEDY in tested.stdout.str()


def test_an_accepted_defect_is_a_condition():
    Path("a.toml").write_text('[[accept]]\nnote = "rejected-value"\nreason = "A fork."', "utf-8")
    [report] = api.check("bad", supplement="a.toml").reports
    assert report.exit_code == 0
    assert "rejected-value" in report.conditions.values()
