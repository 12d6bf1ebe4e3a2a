"""Checks what the map's diagram draws: where its lines end, its vote counts and its start state."""

import json
from dataclasses import replace
from functools import cache
from itertools import combinations
from pathlib import Path

import pytest

import quorate
from quorate.checker.faults import steps_in
from quorate.checker.layout import Layout, PlacedNode, PlacedWitness
from quorate.report.faults import present_state, single_faults
from quorate.report.findings import Report
from quorate.report.html.cluster_map import ClusterMap
from quorate.report.html.review import page as page_of
from quorate.report.html.survey import Survey
from quorate.report.text.what_if import WhatIf, WhatIfOutcome
from tests.report.html.ready_review import REVIEW
from tests.report.html.test_map_in_a_browser import opened, part
from tests.report.html.test_page_in_a_browser import browser

__all__ = ["browser", "opened"]

pytestmark = pytest.mark.external

ROOT = Path(__file__).parents[3]
STANDBY = ROOT / "proofs/databases/standby-in-same-site"
HYPER_V = ROOT / "docs/cluster.json"

TOUCHED_BOXES = """(paths) => paths.map((path) => [0, path.getTotalLength()].map((length) => {
  const { x, y } = path.getPointAtLength(length).matrixTransform(path.getScreenCTM());
  return [...document.querySelectorAll("[data-box]")].filter((box) => {
    const { left, right, top, bottom } = box.getBoundingClientRect();
    return Math.abs(Math.max(left - x, x - right, top - y, y - bottom)) < 1.5;
  }).map((box) => box.dataset.box).join();
}))"""


def example(name):
    return next(Path(quorate.__file__).parent.glob(f"families/*/examples/{name}*"))


@cache
def page_with(path, *steps):
    """Return a page whose map has only the answers for the prefixes of `steps`."""
    loaded = quorate.load(path)
    layout = loaded.family.layout(loaded.config)
    faults = {fault.step: fault for fault in single_faults(layout)}
    answers = {
        tuple(map(faults.get, steps[:n])): loaded.family.what_if(loaded, steps_in(steps[:n]))
        for n in range(len(steps) + 1)
    }
    return page_for(layout, answers, present_state(loaded))


def page_for(layout, answers, present=None):
    survey = Survey(layout, [*single_faults(layout)], answers, "")
    return page_of(
        replace(
            REVIEW,
            report=Report("", "", None, 0),
            map=ClusterMap(survey, None, "", [], "", present),
        )
    )


def ends(page, selector):
    """Return the boxes on whose borders each selected line begins and ends."""
    page.evaluate("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))")
    return page.eval_on_selector_all(f".wires {selector}", TOUCHED_BOXES)


def votes(page):
    return [" ".join(text.split()) for text in page.locator("#map-votes li").all_inner_texts()]


@pytest.mark.parametrize(
    ("width", "media"),
    [(1366, "screen"), (1920, "screen"), (375, "screen"), (1366, "print"), (375, "print")],
)
def test_links_end_at_their_own_boxes(opened, width, media):
    page = opened("", text=page_with(STANDBY))
    page.set_viewport_size({"width": width, "height": 768})
    if media == "print":
        page.evaluate("dispatchEvent(new Event('beforeprint'))")
        page.emulate_media(media=media)
    for one, other in (("North", "South"), ("North", "Cloud"), ("South", "Cloud")):
        assert ends(page, f'[data-wire="link {one} - {other}"]') == [
            [f"site {one}", f"site {other}"]
        ]
    assert ends(page, '[data-wire="connection db1 - vote"]') == [["node db1", "node vote"]]


def test_a_click_on_the_line_fails_the_link(opened):
    page = opened("", text=page_with(STANDBY))
    point = page.eval_on_selector(
        '[data-wire="link South - Cloud"]',
        """(path) => {
          const { x, y } = path.getPointAtLength(10).matrixTransform(path.getScreenCTM());
          return { x, y };
        }""",
    )
    page.mouse.click(point["x"], point["y"])
    assert page.inner_text("#map-faults") == "Link South - Cloud fails."


def test_the_map_opens_with_the_standby_in_the_files(opened):
    page = opened("", text=page_with(STANDBY, "lose-site North"))
    assert "sync standby" in part(page, "node db3").inner_text()
    assert ends(page, ".synchronous") == [["node db1", "node db3"]]
    assert ends(page, ".asynchronous") == [["node db1", "node db2"]]
    assert page.inner_text("#map-hypothesis") == ""
    page.locator("#map-steps button").last.click()
    assert ends(page, ".synchronous") == [["node db1", "node db2"]]
    assert page.inner_text("#map-hypothesis").startswith("Hypothetical: db2 ")
    part(page, "site North").click()
    assert "no node is accepting writes" in page.inner_text("#map-summary")
    assert page.inner_text("#map-hypothesis").startswith("Hypothetical: db2 ")


def test_the_map_opens_with_the_owner_in_the_files(opened, tmp_path):
    export = json.loads(HYPER_V.read_text(encoding="utf-8"))
    export["Nodes"][0]["State"] = "Down"
    for group in export["Groups"]:
        group["OwnerNode"] = "HV02"
    path = tmp_path / "cluster.json"
    path.write_text(json.dumps(export), encoding="utf-8")
    page = opened("", text=page_with(path))
    assert page.inner_text("#map-faults") == "The state in the files."
    assert part(page, "node HV01").inner_text().split() == ["HV01", "down"]
    assert part(page, "node HV02").inner_text().split()[-1] == "APP01"
    page.get_by_label("Show the hypothetical healthy start").check()
    page.reload()
    assert "has quorum" in part(page, "node HV01").inner_text()


@pytest.mark.parametrize(("path", "step"), [(STANDBY, "lose-site North"), (HYPER_V, "crash HV01")])
def test_the_worst_outcome_is_the_first(opened, path, step):
    loaded = quorate.load(path)
    outcomes = loaded.family.what_if(loaded, steps_in([step])).outcomes
    worst, best = sorted(outcomes, key=lambda outcome: bool(outcome.running))
    page = opened("", f"?fault={step}", page_with(path, step))
    assert page.inner_text("#map-summary") == f"Outcome 1 of 2: {worst.summary}."
    page.locator("#map-steps button").last.click()
    assert page.inner_text("#map-summary") == f"Outcome 2 of 2: {best.summary}."


def test_the_kill_menu_and_the_other_actions_exclude_each_other(opened):
    page = opened("", text=page_with(STANDBY))
    page.select_option("#map-kill", "kill patroni")
    part(page, "node db1").click()
    page.get_by_role("radio", name="fail").check()
    part(page, "node db2").click()
    assert page.inner_text("#map-faults") == "The patroni process on db1 dies. Then: db2 crashes."
    assert page.input_value("#map-kill") == ""


@pytest.mark.parametrize(
    ("path", "step", "expected"),
    [
        (
            HYPER_V,
            "isolate HV02",
            ["A HV01: no quorum 0 of 1 vote, 1 needed", "B HV02: quorum 1 of 1 vote, 1 needed"],
        ),
        (
            STANDBY,
            "split North",
            [
                "A db1 and db2: no quorum 1 of 3 etcd votes, 2 needed",
                "B db3 and vote: quorum 2 of 3 etcd votes, 2 needed",
            ],
        ),
        (
            example("proxmox-pair"),
            "crash pve1",
            ["pve2: quorum 2 of 3 votes (1 from the QDevice), 2 needed"],
        ),
        (
            example("sentinel-three-hosts"),
            "crash cache1",
            ["cache2 and cache3: quorum 2 of 3 sentinels, 2 needed"],
        ),
    ],
)
def test_each_partition_has_its_vote_count(opened, path, step, expected):
    assert votes(opened("", f"?fault={step}", page_with(path, step))) == expected


def test_replication_follows_a_failover(opened):
    page = opened("", "?fault=isolate db1", page_with(STANDBY, "isolate db1"))
    assert ends(page, ".stream") == [["node db3", "node db2"]]
    assert ends(page, ".broken") == [["node db1", f"node {n}"] for n in ("db2", "db3", "vote")]


def test_a_thaw_shows_its_transient_violation(opened):
    text = page_with(example("sentinel-three-hosts"), "freeze cache1", "thaw cache1")
    page = opened("", text=text)
    page.get_by_role("radio", name="freeze").check()
    part(page, "node cache1").click()
    assert "frozen" in part(page, "node cache1").inner_text()
    page.get_by_role("button", name="Then thaw cache1").click()
    assert "a write can be lost" in page.inner_text("#map-verdict strong").lower()
    assert page.inner_text("#map-troubled").startswith("Violation: ")
    part(page, "node cache1").click()
    assert page.inner_text("#map-faults") == "No fault."


@pytest.mark.parametrize(
    ("count", "sites"), [(2, ""), (5, ""), (4, "ab"), (5, "abc"), (64, ""), (64, "ab")]
)
@pytest.mark.parametrize(("width", "height"), [(1366, 768), (1920, 1080)])
@pytest.mark.sampled
def test_the_diagram_fits_the_first_screen_and_covers_no_button(
    opened, count, sites, width, height
):
    nodes = [PlacedNode(f"n{n}", sites[n % len(sites)] if sites else None) for n in range(count)]
    links = {a + b: (a, b) for a in sites for b in sites if a < b}
    witness = PlacedWitness("witness", sites[-1:] or None)
    layout = Layout(nodes, [*sites], links, witness, partial_faults=["cut"])
    healthy = WhatIf(None, (), [WhatIfOutcome([[node.name for node in nodes]], "")])
    page = opened("", text=page_for(layout, {(): healthy}))
    page.set_viewport_size({"width": width, "height": height})
    assert all(map(all, ends(page, "[data-wire]")))
    box = page.locator(".drawing").bounding_box()
    assert box["y"] + box["height"] <= height
    page.set_viewport_size({"width": width, "height": 2 * height})
    assert page.locator(".drawing").bounding_box() == box
    page.get_by_role("radio").last.check()
    assert box["width"] > 0.6 * width
    covered = """(buttons) => buttons.filter((button) => {
      const { x, y, width, height } = button.getBoundingClientRect();
      return !button.contains(document.elementFromPoint(x + width / 2, y + height / 2));
    }).map((button) => button.dataset.part)"""
    assert page.eval_on_selector_all("[data-part]", covered) == []


@pytest.mark.parametrize("count", [3, 4, 5])
@pytest.mark.sampled
def test_on_a_phone_the_scissors_are_apart_and_all_actions_are_visible(opened, count):
    names = [f"n{n}" for n in range(count)]
    layout = Layout([*map(PlacedNode, names)], partial_faults=["cut", "freeze", "stall-disk"])
    page = opened("", text=page_for(layout, {(): WhatIf(None, (), [WhatIfOutcome([names], "")])}))
    page.set_viewport_size({"width": 390, "height": 844})
    assert all(map(all, ends(page, "[data-wire]")))
    assert page.locator(".handle:visible").count() == 0
    page.get_by_role("radio", name="disconnect").check()
    scissors = [button.bounding_box() for button in page.locator(".handle").all()]
    for one, other in combinations(scissors, 2):
        assert max(abs(one[axis] - other[axis]) for axis in "xy") >= one["width"]
    assert page.locator("#map fieldset").evaluate("one => one.scrollWidth <= one.clientWidth")
    part(page, "connection n0 - n1").click()
    assert page.inner_text("#map-faults") == "All links between n0 and n1 fail."
