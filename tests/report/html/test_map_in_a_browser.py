"""Clicks through the map of each family, and compares it with what-if."""

import math
import re
from dataclasses import replace
from pathlib import Path

import pytest

import quorate
from quorate.checker.failures import Parts
from quorate.checker.layout import ClusterState, PartState
from quorate.checker.results import Mark
from quorate.drawing.looks import Look
from quorate.report.html.replays import FixResult, Replay
from quorate.report.html.review import MAP_SECONDS, page as page_of
from tests.report.html.mapped import EXAMPLES, WITNESS_IN_EAST, reviewed, what_if
from tests.report.html.test_page_in_a_browser import browser, click_without_moving
from tests.sweeping import more, one_in

__all__ = ["browser"]

pytestmark = [pytest.mark.external, pytest.mark.usefixtures("asked_once")]


@pytest.fixture
def opened(browser, tmp_path):
    window, errors = browser.new_page(viewport={"width": 1200, "height": 800}), []
    window.on("pageerror", lambda error: errors.append(str(error)))
    window.on("console", lambda message: errors.append(message.text))

    def open_page(name, address="", text=None):
        path = tmp_path / "page.html"
        path.write_text(text or reviewed(name)[1], encoding="utf-8")
        window.goto("about:blank")
        window.goto(path.as_uri() + address)
        return window

    yield open_page
    window.close()
    assert errors == []


def part(page, name):
    return page.locator(f'.view:not([hidden]) [data-part="{name}"]')


def click(page, fault):
    if fault.undoes:
        page.click("#map-thaw")
        return
    if fault.action.startswith("kill "):
        page.select_option("#map-kill", fault.action)
    else:
        action = "disconnect" if fault.kind == "connection" else fault.action
        page.get_by_role("radio", name=action, exact=True).check()
    part(page, fault.target).click()


def with_quorum(page):
    states = page.eval_on_selector_all(
        '.view:not([hidden]) [data-part^="node "]',
        "all => all.map((one) => [one.dataset.part, one.querySelector('.state').textContent])",
    )
    # In a database, these are the nodes that accept writes.
    runs = re.compile(r"has quorum|^commits|^primary(?!, commits blocked)|^master(?!, refuses)")
    return {name.removeprefix("node ") for name, text in states if runs.search(text)}


# The page's script is the same for all families, and test_map.py checks the data of each.
@pytest.mark.parametrize("name", one_in(6, EXAMPLES))
def test_clicks_show_what_what_if_answers(opened, name):
    page, (done, _) = opened(name), reviewed(name)
    assert page.locator(".view").first.bounding_box()["y"] < 600
    stored = done.review.map.as_it_is.answers
    pairs = [faults for faults in stored if faults[1:] and not isinstance(stored[faults], str)]
    for faults in (
        *(faults for faults in stored if len(faults) == 1),
        *pairs[:: max(9, len(pairs) // 3)],
    ):
        page.click("#map-reset")
        for fault in faults:
            click(page, fault)
        answer, shown = what_if(done, [fault.step for fault in faults]), []
        for _ in answer.outcomes:
            summary = page.inner_text("#map-summary").partition(": ")[2]
            shown.append((summary, sorted(with_quorum(page))))
            if not answer.certain:
                page.locator("#map-steps button").last.click(force=True)
        assert sorted(shown) == sorted(
            (f"{outcome.summary}.", sorted(node for nodes in outcome.running for node in nodes))
            for outcome in answer.outcomes
        )


def test_the_keyboard_chooses_a_fault_and_the_address_keeps_it(opened):
    page = opened("rooms")
    marked_up = "<i>elm</i>'&"
    part(page, f"node {marked_up}").focus()
    page.keyboard.press("Enter")
    page.get_by_role("switch").check()
    page = opened("rooms", "?" + page.url.partition("?")[2])
    assert marked_up in page.inner_text("[role=status] #map-faults")
    assert part(page, f"node {marked_up}").get_attribute("aria-pressed") == "true"
    assert with_quorum(page) == {"ash"}
    page.get_by_role("switch").uncheck()
    assert page.inner_text("#map-verdict strong") == "Cluster is down."
    part(page, f"node {marked_up}").click()
    assert page.inner_text("#map-faults") == "No fault."


def test_three_faults_get_the_command_and_no_guess(opened):
    page = opened("corosync-qdevice")
    for button in page.locator(".view:not([hidden]) .part").all():
        button.click()
    assert page.inner_text("#map-verdict strong") == "Not precomputed."
    assert page.inner_text("#map-command").endswith('"lose-witness"')
    assert with_quorum(page) == set()


def test_a_failing_review_opens_on_its_counterexample_and_is_never_green(opened):
    page = opened("rooms")
    assert page.inner_text(".outcome.fail #map-summary") == page.inner_text("header .headline")
    assert page.locator(".view:not([hidden]) [data-look=down]").count() == 1
    page.get_by_role("button", name="Show the healthy cluster").click()
    page.reload()
    assert page.inner_text(".outcome.note #map-verdict strong") == "Cluster is up."


def test_the_fix_keeps_the_fault_and_shows_it_being_survived(opened, tmp_path, monkeypatch):
    monkeypatch.setattr("quorate.report.html.review.MAP_SECONDS", MAP_SECONDS)
    monkeypatch.setattr("quorate.report.html.survey.MOST_FURTHER", 0)
    monkeypatch.setattr("quorate.report.html.survey.PARTIAL_WORK", math.inf)
    (path := tmp_path / "east.toml").write_text(WITNESS_IN_EAST, encoding="utf-8")
    [checked] = quorate.check(path, claims=["survives-site(1)"]).clusters
    builder = checked.loaded.family.review_builder(checked, checked.advice, str, 600, Parts([]))
    page = opened("", text=page_of(builder.review()))
    assert page.title().endswith("east.toml)")
    assert part(page, "site East").get_attribute("data-action") == "fail"
    assert "Web offline" in part(page, "node HV3").inner_text()
    assert "2 of 5 votes" in page.inner_text("#map-votes")
    page.get_by_role("switch").check()
    page.reload()
    assert page.inner_text("#map-faults") == "Site East fails."
    assert page.inner_text(".outcome.pass #map-verdict strong") == "The cluster stays up."
    assert part(page, "site East").get_attribute("data-action") == "fail"
    assert with_quorum(page) == {"HV3", "HV4"}
    page.get_by_role("switch").uncheck()
    page.locator("#map-steps button").first.click()
    assert page.inner_text("#map-faults") == "Start."
    assert part(page, "site East").get_attribute("data-action") == ""


def test_a_loss_of_data_does_not_look_healthy(opened):
    review = reviewed("sql-no-witness")[0].review
    [loss] = (own for own in review.map.replays if own.title == "no-lost-write of SQL")
    page = opened("sql-no-witness", f"?play={loss.anchor}")
    damaged = page.inner_text(".view:not([hidden]) [data-look=wrong]")
    assert "SQL Server: data lost" in damaged
    assert "Log disk: offline" in damaged
    assert "1 of 1 vote" in page.inner_text("#map-votes")
    assert page.locator("#map-trace li").all_inner_texts() == [text for text, _ in loss.steps[1:]]
    maintenance = page.inner_text("[aria-labelledby=maintenance]")
    assert "recent writes of SQL can be lost" in maintenance
    assert page.locator(".findings .pass", has_text="can be patched").count() == 0
    page.get_by_role("switch").check()
    assert page.inner_text(".outcome.pass #map-faults") == "SQL1 is drained."

    # Quorum survives the drain even with a fix that does nothing for the data.
    [result] = (own for own in review.results if own.title == loss.title)
    useless = replace(review.advice.repairs[0], repaired=frozenset())
    fix_result = FixResult.of(result, useless, review.report, loss.faults)
    assert fix_result.mark is Mark.FAIL
    cluster_map = replace(review.map, replays=[replace(loss, fix_result=fix_result)])
    page = opened("", f"?play={loss.anchor}&repaired", page_of(replace(review, map=cluster_map)))
    assert page.inner_text(".outcome.fail #map-verdict strong") == "Not fixed."


def test_a_failure_that_the_map_cannot_draw_is_still_shown_first(opened):
    review = reviewed("rooms")[0].review
    cluster_map = replace(review.map, replays=[Replay("run-1", "", (), "The disk stops first.")])
    page = opened("rooms", text=page_of(replace(review, map=cluster_map)))
    assert page.inner_text(".outcome.fail #map-summary") == "The disk stops first."


def test_every_suggested_fault_can_be_shown(opened):
    for number in range(2):
        page = opened("corosync-qdevice", "?fault=lose-witness")
        assert page.locator("#map-next button").count() == 2
        page.locator("#map-next button").nth(number).click()
        assert page.inner_text("#map-verdict strong") == "Cluster is down."
        assert page.is_visible("#map-scope")


def test_a_counterexample_plays_on_the_map(opened):
    page = opened("rooms", "?play=")
    page.locator("#run-1").get_by_role("link", name="Play it on the map").click()
    page.wait_for_function("() => document.getElementById('map-replay').value")
    assert page.inner_text("#map-faults") == "Start."
    assert page.locator(".view:not([hidden]) [data-look=down]").count() == 0
    page.locator("#map-steps button").last.click()
    assert page.locator(".view:not([hidden]) [data-look=down]").count() == 1


@pytest.mark.parametrize("address", ["?fault=nothing&at=-3", "?play=constructor&at=99", "?at=x"])
def test_a_foreign_address_shows_the_healthy_cluster(opened, address):
    assert opened("rooms", address).inner_text("#map-faults") == "No fault."


def test_the_map_fits_a_phone_and_is_a_table_on_paper(opened):
    page = opened("availability-group")
    page.set_viewport_size({"width": 360, "height": 700})
    assert page.evaluate("document.documentElement.scrollWidth") <= 360
    assert not page.is_visible("#faults table")
    page.emulate_media(media="print")
    page.evaluate("dispatchEvent(new Event('beforeprint'))")
    assert page.is_visible("#faults table")
    assert not page.is_visible(".tools")


def test_paper_has_the_cluster_as_it_is_whatever_was_chosen(opened):
    healthy = opened("rooms", "?play=").inner_text(".drawing")
    page = opened("rooms", "?fault=crash+ash&repaired=yes")
    chosen = page.inner_text(".drawing")
    page.evaluate("dispatchEvent(new Event('beforeprint'))")
    assert page.inner_text(".drawing") == healthy != chosen
    page.evaluate("dispatchEvent(new Event('afterprint'))")
    assert page.inner_text(".drawing") == chosen


def test_a_phone_has_the_map_and_its_verdict_in_the_first_screen(opened):
    page = opened("corosync-qdevice")
    page.set_viewport_size({"width": 375, "height": 667})
    view = page.locator(".view").first.bounding_box()
    assert page.inner_text("#map-brief") == "Cluster is up. No fault."
    assert page.locator("#map-brief").bounding_box()["y"] < view["y"]
    assert view["y"] + view["height"] < min(667, page.locator(".outcome").bounding_box()["y"])


def test_a_node_without_quorum_is_amber(opened):
    page = opened("rooms", "?fault=isolate+ash")
    assert part(page, "node ash").get_attribute("data-look") == "waiting"


def test_the_cause_has_a_dark_mark_of_its_own(opened):
    review = reviewed("rooms")[0].review
    state = ClusterState({"ash": PartState(Look.ACTIVE, "online", cause="<b>a ban")})
    cluster_map = replace(review.map, replays=[Replay("run", "", [("", state)])])
    page = opened("rooms", "?play=run", page_of(replace(review, map=cluster_map)))
    mark = page.locator(".cause:visible")
    assert mark.inner_text() == "cause: <b>a ban"
    assert mark.evaluate("one => getComputedStyle(one).backgroundColor") == "rgb(140, 16, 64)"
    page.click("#map-reset")
    assert mark.count() == 0


def test_a_volume_fails_with_the_site_that_holds_it(opened, tmp_path):
    path = Path(quorate.__file__).parent / "families/windows/examples/stretched-cluster.toml"
    first, second, *_ = quorate.load(path).config.cluster.storage[0].sites
    [review] = quorate.review(path, output=tmp_path / "review").reviews
    page = opened("", f"?fault=lose-site+{first}", review.page.read_text("utf-8"))
    for site, look in ((first, "down"), (second, "")):
        copies = page.locator(f'.view:not([hidden]) [data-box="site {site}"] .storage li').all()
        assert {copy.get_attribute("data-look") for copy in copies} == {look}


def stretched(opened, *parts):
    page = opened("stretched-cluster")
    for name in parts:
        part(page, name).click()
    return page


def test_a_second_fault_that_must_not_come_too_soon_is_not_a_plain_success(opened):
    page = stretched(opened, "site East")
    assert "The cloud witness fails" in page.locator("#map-next button").all_inner_texts()
    part(page, "witness ").click()
    assert page.inner_text(".outcome.warning #map-verdict").splitlines() == [
        "Cluster is up, but timing matters.",
        (
            "The cluster stops if the second fault happens before the votes are adjusted. "
            "Otherwise, the same nodes always keep quorum, but role placement can vary."
        ),
    ]
    row = page.locator("#faults tr", has=page.get_by_text("Site East fails", exact=True))
    assert "The cloud witness fails (timing)." in row.text_content()


def test_the_faults_outlast_a_link_to_another_section_and_a_reload(opened):
    page = stretched(opened, "site East", "node HV3")
    page.get_by_role("link", name="Waits and data loss").click()
    page.reload()
    assert page.url.endswith("?fault=lose-site+East&fault=crash+HV3#takeovers")
    assert page.inner_text("#map-faults") == "Site East fails. Then: HV3 crashes."


def test_the_map_follows_the_history(opened):
    page = stretched(opened)
    page.get_by_role("link", name="Show on the map").click()
    played = page.inner_text("#map-faults")
    page.go_back()
    assert page.url.endswith("page.html")
    assert page.inner_text("#map-faults") == "No fault." != played
    page.go_forward()
    assert page.inner_text("#map-faults") == played


def test_a_link_moves_the_page_and_the_focus_to_the_map_every_time(opened):
    page = stretched(opened)
    page.click("#faults summary")
    for name in ("Show on the map", "Show on the map", "HV4 is isolated"):
        link = page.get_by_role("link", name=name, exact=True)
        link.evaluate("one => one.scrollIntoView()")
        link.press("Enter")
        assert page.locator("#map").bounding_box()["y"] == pytest.approx(0, abs=1)
        assert page.evaluate("document.activeElement.id") == "map"
    assert page.inner_text("#map-faults") == "HV4 is isolated."


def test_each_counterexample_in_the_menu_names_its_faults(opened):
    page = stretched(opened)
    entries = page.locator("#map-replay option").all_inner_texts()
    assert len({*entries}) == len(entries)
    page.select_option("#map-replay", label="HV3 crashes. Then: Site East fails. [runs-on]")
    assert page.inner_text("#map-summary").startswith("If HV3 crashes and site East fails")
    page.set_viewport_size({"width": 390, "height": 844})
    assert page.evaluate("document.documentElement.scrollWidth") <= 390


@pytest.mark.parametrize(
    "name", ["stretched-cluster", "etcd-three-zones", *more(["patroni-same-site"])]
)
def test_a_fault_that_cannot_follow_is_not_offered_and_leaves_the_drawing(opened, name):
    page, stored = opened(name), reviewed(name)[0].review.map.as_it_is.answers
    refused = [faults for faults, answer in stored.items() if isinstance(answer, str)]
    kinds = {tuple((one.kind, one.action) for one in faults): faults for faults in refused}
    assert kinds
    for first, second in kinds.values():
        page.click("#map-reset")
        click(page, first)
        page.get_by_role("radio", name=second.action, exact=True).check()
        before = page.url, page.inner_text("#map .stage")
        assert part(page, second.target).is_disabled()
        part(page, second.target).click(force=True)
        assert (page.url, page.inner_text("#map .stage")) == before


def test_what_is_down_cannot_fail_in_a_sequence_that_is_not_stored(opened):
    page = stretched(opened, "site East", "witness ")
    for action in ("fail", "freeze"):
        page.get_by_role("radio", name=action).check()
        assert part(page, "node HV1").is_disabled()
        assert part(page, "node HV3").is_enabled()
    assert part(page, "connection HV1 - HV3").is_disabled()
    page = opened("stretched-cluster", "?fault=lose-site+East&fault=crash+HV1")
    assert page.inner_text("#map-faults") == "Site East fails."


def test_the_headline_says_that_its_standby_is_not_the_one_in_the_files(opened):
    page = opened("patroni-same-site")
    for headline in ("header .headline", "#map-summary"):
        assert page.inner_text(headline).endswith(
            "db3 cannot be promoted, because it is not a synchronous standby in this possible "
            "state, although the files show it as one."
        )


@pytest.mark.parametrize("width", [1280, 390])
def test_the_buttons_stay_under_the_mouse(opened, width):
    page = opened("patroni-same-site")
    page.set_viewport_size({"width": width, "height": 844})
    page.get_by_role("link", name="Play it on the map").first.click()
    click_without_moving(page, page.locator("#map-steps button").last, 4)
    assert page.inner_text("#map-faults") == "Step 4 of 4."


@pytest.mark.parametrize(
    ("name", "parts"),
    [
        ("stretched-cluster", ("site East", "node HV3")),
        ("patroni-same-site", ("node db2", "node db1")),
    ],
)
def test_two_faults_have_the_wait_and_the_data_of_the_second(opened, name, parts):
    page = opened(name)
    page.click("#map-reset")
    for one in parts:
        part(page, one).click()
    lines = page.locator("#map-lines li").all_inner_texts()
    assert lines[0].startswith("Wait: ")
    assert any(line.startswith("Data") for line in lines)
