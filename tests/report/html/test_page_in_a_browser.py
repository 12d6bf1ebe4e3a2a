"""The review page as its readers use it: in a browser, with a mouse, with a keyboard, on a phone,
on paper. The reviews contain ready values, so nothing is decided here."""

import os
import re
import shutil
from dataclasses import replace

import pytest

from quorate.checker.results import Outcome
from quorate.families.windows.membership.simulation.fault_simulator import Impact
from quorate.families.windows.review.matrix import Matrix, MatrixCell, MatrixRow, PairCell
from quorate.report.html.audit import AuditedClaim, AuditedCluster, FleetAudit, fleet_page
from quorate.report.html.review import page as page_of
from tests.cli.running import quorate
from tests.report.html.ready_review import HOSTILE, REVIEW, sections_with

pytestmark = pytest.mark.external

# The headless shell runs these tests in half the time of a whole browser.
BROWSERS = (
    "chromium-headless-shell",
    "chromium",
    "chromium-browser",
    "google-chrome",
    "chrome",
    "msedge",
)


@pytest.fixture(scope="module")
def browser():
    playwright = pytest.importorskip("playwright.sync_api", reason="playwright is not installed")
    program = next(filter(None, map(shutil.which, BROWSERS)), None)
    if program is None:
        pytest.skip(f"no browser on the PATH: {', '.join(BROWSERS)}")
    # Chromium refuses to run as root with its sandbox.
    options = ["--no-sandbox"] if getattr(os, "geteuid", lambda: 1)() == 0 else []
    with playwright.sync_playwright() as started:
        opened = started.chromium.launch(executable_path=program, args=options)
        yield opened
        opened.close()


@pytest.fixture(scope="module")
def address(tmp_path_factory):
    path = tmp_path_factory.mktemp("review") / "page.html"
    path.write_text(page_of(REVIEW), encoding="utf-8")
    return path.as_uri()


@pytest.fixture(scope="module")
def heard():
    """Errors in the browser, and its requests, of which there should be none."""
    return []


@pytest.fixture(scope="module")
def window(browser, heard):
    window = browser.new_page(viewport={"width": 1200, "height": 900})
    window.on("console", lambda message: heard.append(message.text))
    window.on("pageerror", lambda error: heard.append(str(error)))
    window.on("dialog", lambda dialog: (heard.append(dialog.message), dialog.dismiss()))
    window.on("request", lambda request: heard.append(request.url))
    return window


@pytest.fixture
def page(window, address, heard):
    """The page, just opened."""
    window.set_viewport_size({"width": 1200, "height": 900})
    window.emulate_media(color_scheme="light", media="screen")
    window.goto("about:blank")
    window.goto(address)
    heard.clear()
    return window


def steps(page, run):
    """The numbers of the visible moments."""
    shown = page.locator(f"#{run} .steps > li")
    return [number for number in range(shown.count()) if shown.nth(number).is_visible()]


def unfold(page):
    page.evaluate("document.querySelectorAll('details').forEach((one) => { one.open = true; })")


def press(page, run, name):
    page.locator(f"#{run}").get_by_role("button", name=name).click()


def click_without_moving(page, button, times):
    """Click the same point repeatedly. The button must stay there, apart from rounding."""
    button.scroll_into_view_if_needed()
    box = button.bounding_box()
    for _ in range(times):
        page.mouse.click(box["x"] + box["width"] / 2, box["y"] + box["height"] / 2)
        page.evaluate("new Promise(done => requestAnimationFrame(() => setTimeout(done)))")
        assert button.bounding_box() == pytest.approx(box, abs=2)


def test_a_name_runs_nothing_and_nothing_is_fetched_or_complained_of(window, address, heard):
    heard.clear()
    window.goto(address)
    assert window.title() == f"Review of {HOSTILE}"
    assert window.locator("h1").inner_text() == f"Review of {HOSTILE}"
    assert [one for one in heard if not one.startswith("data:image/svg+xml;")] == [address]


def test_a_run_is_stepped_through_by_hand(page, address):
    assert steps(page, "run-1") == [0, 1, 2]
    seen = []
    for button in ("Next", "Next", "Next", "Back", "Whole trace"):
        press(page, "run-1", button)
        seen.append((steps(page, "run-1"), page.url.removeprefix(address)))
    assert seen == [
        ([0], "#run-1-step-0"),
        ([1], "#run-1-step-1"),
        ([2], "#run-1-step-2"),
        ([1], "#run-1-step-1"),
        ([0, 1, 2], "#run-1"),
    ]
    assert steps(page, "run-2") == [0, 1, 2]


@pytest.mark.parametrize("width", [1200, 400])
def test_a_step_shows_its_part_of_the_picture(page, width):
    page.set_viewport_size({"width": width, "height": 900})
    press(page, "run-1", "Next")
    press(page, "run-1", "Next")
    frame = page.locator("#run-1 .frame").bounding_box()
    image = page.locator("#run-1 .frame img").bounding_box()
    assert frame["width"] == pytest.approx(image["width"] / 3, abs=3)
    assert frame["height"] == pytest.approx(image["height"] * 2 / 3, abs=3)
    assert frame["x"] - image["x"] == pytest.approx(image["width"] / 3, abs=3)
    assert frame["y"] - image["y"] == pytest.approx(image["height"] / 3, abs=3)


def test_the_whole_run_is_shown_as_it_is_downloaded(page):
    for media in ("screen", "print"):
        page.emulate_media(media=media)
        frame = page.locator("#run-1 .frame").bounding_box()
        image = page.locator("#run-1 .frame img").bounding_box()
        assert frame["height"] == pytest.approx(image["height"], abs=3), media


def test_two_faults_of_two_sites_fit_on_a_screen(page):
    """There are ten possible faults, and readers would miss a column outside of the screen."""
    pair = PairCell(MatrixCell(Impact.RUNS_ON), MatrixCell(Impact.MAY_STOP, "run-1"))
    rows = [
        MatrixRow(key, ("it fails",), "it fails", MatrixCell(Impact.RUNS_ON), (), (pair,) * 10)
        for key in "ABCDEFGHIJ"
    ]
    page.set_viewport_size({"width": 1280, "height": 900})
    page.set_content(
        page_of(replace(REVIEW, sections=sections_with(Matrix("nothing runs", tuple(rows)))))
    )
    table = page.get_by_role("region", name="Two faults")
    assert table.locator("thead th").count() == 11
    assert table.evaluate("(one) => one.scrollWidth <= one.clientWidth")


def test_what_repeats_goes_round(page):
    for _ in range(3):
        press(page, "run-2", "Next")
    press(page, "run-2", "Repeat from step 1")
    assert steps(page, "run-2") == [1]
    assert "Steps 1 to 2 repeat forever." in page.locator("#run-2").text_content()


def test_a_keyboard_is_enough(page):
    """From the top of the page to a step of a run, and to the next one."""
    for _ in range(60):
        page.keyboard.press("Tab")
        if page.evaluate("document.activeElement.closest('.run')?.id") == "run-1":
            break
    page.keyboard.press("Tab")
    assert page.evaluate("document.activeElement.textContent") == "Next"
    page.keyboard.press("Enter")
    page.keyboard.press("ArrowRight")
    assert steps(page, "run-1") == [1]
    assert "Step 1 of 2 Moment 1." in page.locator("#run-1 [role=status]").text_content()
    page.keyboard.press("ArrowLeft")
    page.keyboard.press("ArrowLeft")
    assert steps(page, "run-1") == [0, 1, 2]


def test_a_link_leads_to_a_step_also_where_it_is_folded_away(page, address):
    page.goto(f"{address}#run-3-step-1")
    page.wait_for_function("document.querySelector('#run-3-step-1[aria-current]')")
    assert steps(page, "run-3") == [1]
    assert page.locator("#run-3 h3").is_visible()
    page.locator(".answers a").first.click()
    page.wait_for_function("document.querySelector('#run-1').getBoundingClientRect().top < 5")


@pytest.mark.parametrize(("scheme", "rules"), [("light", None), ("dark", ["color-contrast"])])
def test_everybody_can_read_it(page, scheme, rules):
    """By the rules of axe: contrast, names, order, keyboard access."""
    axe = pytest.importorskip("axe_playwright_python.sync_playwright", reason="no axe-core")
    page.emulate_media(color_scheme=scheme)
    unfold(page)
    press(page, "run-1", "Next")
    found = axe.Axe().run(page, options={"runOnly": rules} if rules else None)
    assert found.violations_count == 0, found.generate_report()


def test_a_phone_is_wide_enough(page):
    page.set_viewport_size({"width": 400, "height": 800})
    unfold(page)
    assert page.evaluate("document.documentElement.scrollWidth") <= 400
    assert page.locator(".plan img").bounding_box()["width"] <= 400
    assert page.locator(".run .frame img").first.bounding_box()["width"] > 400


def test_paper_has_the_whole_run_and_no_buttons(page):
    press(page, "run-1", "Next")
    assert page.pdf(format="A4").startswith(b"%PDF")
    page.emulate_media(media="print")
    assert steps(page, "run-1") == [0, 1, 2]
    assert not page.locator("#run-1 .controls").is_visible()
    # What A4 has between its margins of 15 mm; Letter has more.
    page.set_viewport_size({"width": 680, "height": 900})
    assert page.evaluate("document.documentElement.scrollWidth") <= 680


def test_without_a_script_it_is_read_as_it_stands(browser, address):
    page = browser.new_context(java_script_enabled=False).new_page()
    page.goto(address)
    assert steps(page, "run-1") == [0, 1, 2]
    assert page.locator("button").count() == 0
    assert page.locator("#run-1 img").is_visible()


THREE_NODES = """\
version = "2008"
nodes = ["A", "B", "C"]
quorum.mode = "node-majority"
survives.crash = 2
groups = [{ name = "Files", resources = [{ name = "F:", kind = "disk" }] }]
"""


@pytest.mark.usefixtures("asked_once")
def test_three_nodes_and_one_group_print_on_six_pages(page, tmp_path):
    (tmp_path / "c.toml").write_text(THREE_NODES, encoding="utf-8")
    assert quorate("review", tmp_path / "c.toml", "-o", tmp_path / "out").returncode == 1
    [path] = (tmp_path / "out").glob("*.html")
    page.goto(path.as_uri())
    page.emulate_media(media="print")
    assert 1 < len(re.findall(rb"/Type\s*/Page\b", page.pdf(format="A4"))) <= 6


@pytest.fixture(scope="module")
def fleet(tmp_path_factory):
    failure = AuditedClaim("c", "it runs", "REFUTED", Outcome.NOT_AS_EXPECTED, problem=HOSTILE)
    clusters = (
        AuditedCluster("x", "North", "", (), (failure,), facts={"nodes": "3"}),
        AuditedCluster("y", "East", "", (), (), facts={"nodes": "16"}),
        AuditedCluster("z", "West", "", (), (), facts={"nodes": "2"}),
    )
    path = tmp_path_factory.mktemp("audit") / "index.html"
    path.write_text(fleet_page(FleetAudit("1", HOSTILE, clusters, 0)), encoding="utf-8")
    return path.as_uri()


def listed(page):
    return page.locator("tbody tr:visible a").all_inner_texts()


def test_an_audit_is_sorted_and_filtered(page, fleet, heard):
    page.goto(fleet)
    for column, names in (
        ("nodes", ["West", "North", "East"]),
        ("nodes", ["East", "North", "West"]),
        ("result", ["North", "East", "West"]),
    ):
        page.get_by_role("button", name=column).click()
        assert listed(page) == names
    page.get_by_label("Result").select_option("PASS")
    assert listed(page) == ["East", "West"]
    page.get_by_label("Filter").fill("wes 2")
    assert listed(page) == ["West"]
    assert page.get_by_role("status").inner_text() == "1 of 3 shown"
    assert heard == [fleet]


def test_an_audit_without_a_script_lists_every_cluster(browser, fleet):
    page = browser.new_context(java_script_enabled=False).new_page()
    page.goto(fleet)
    assert listed(page) == ["North", "East", "West"]
    assert page.locator("button, input").count() == 0
    assert page.locator("tbody td").nth(3).inner_text() == HOSTILE


def downloaded(page):
    """Click the first visible download link, and return the file's name and text."""
    assert page.locator("a[download]").count() == page.locator("figure img").count()
    with page.expect_download() as started:
        page.get_by_role("link", name="Download this diagram").first.click()
    return started.value.suggested_filename, started.value.path().read_text("utf-8")


def test_a_diagram_can_be_downloaded(page):
    name, text = downloaded(page)
    run = REVIEW.runs[0]
    assert (name, text) == (f"{run.result.claim.file_name}.svg", run.picture.svg)
