"""Measures the review pages of large clusters: their size, and how they load and scroll.

    python -m benchmarks.pages [--keep FOLDER] [--write]

The exit code is 1 if a page exceeds a limit.
"""

import argparse
import shutil
import sys
import tempfile
import time
from pathlib import Path
from statistics import median
from typing import Any

from playwright.sync_api import Browser, sync_playwright

from benchmarks.clusters import share_file
from benchmarks.proxmox import proxmox_folder
from benchmarks.timing import machine, quorate, timed, write_figures

MOST_MEGABYTES, MOST_SECONDS, MOST_TASK_MILLISECONDS = 3.0, 2.0, 50
BROWSERS = ("chromium", "chromium-browser", "chromium-headless-shell", "google-chrome")

_PAINTED = "new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))"


def seconds_to_open(browser: Browser, page: Path) -> float:
    """Opens the page in a new tab, and returns the wall time until the map's verdict is painted."""
    with browser.new_page(viewport={"width": 1200, "height": 1000}) as tab:
        start = time.perf_counter()
        tab.goto(page.resolve().as_uri())
        tab.wait_for_selector("#map-verdict strong:not(:empty)")
        tab.evaluate(_PAINTED)
        seconds = time.perf_counter() - start
        tab.screenshot(path=page.with_suffix(".png"))
    return seconds


def longest_scroll_task(browser: Browser, page: Path) -> float:
    """Scrolls to the end, and returns the longest task of the page's main thread in CPU ms."""
    events, ended = list[dict[str, Any]](), list[object]()
    with browser.new_page(viewport={"width": 1200, "height": 1000}) as tab:
        tab.goto(page.resolve().as_uri())
        tab.evaluate(_PAINTED)
        tracing = browser.new_browser_cdp_session()
        tracing.on("Tracing.dataCollected", lambda some: events.extend(some["value"]))
        tracing.on("Tracing.tracingComplete", ended.append)
        categories = {"includedCategories": ["toplevel", "devtools.timeline"]}
        tracing.send("Tracing.start", {"traceConfig": categories, "transferMode": "ReportEvents"})
        for _ in range(0, tab.evaluate("document.documentElement.scrollHeight"), 800):
            tab.mouse.wheel(0, 800)
            tab.evaluate(_PAINTED)
        tracing.send("Tracing.end")
        while not ended:
            tab.wait_for_timeout(50)
    named = (event for event in events if event["name"] == "thread_name")
    main_threads = {(e["pid"], e["tid"]) for e in named if e["args"]["name"] == "CrRendererMain"}
    tasks = [event for event in events if (event["pid"], event["tid"]) in main_threads]
    return float(max(task.get("tdur", 0) for task in tasks)) / 1000


def table(folder: Path, browser: Browser) -> tuple[str, bool]:
    """Reviews the clusters in `folder`. Returns the table and whether the limits are met."""
    clusters = {
        "Windows, 64 nodes and a file share": share_file(folder, 64, "2022"),
        "Proxmox VE, 8 nodes, 500 guests": proxmox_folder(folder, 8, 500),
    }
    text, within_limits = machine(1), True
    text += "| cluster | `review` CPU s | peak MB | page MB | opens in s | longest task ms |\n"
    text += "| --- |" + " ---: |" * 5 + "\n"
    for about, cluster in clusters.items():
        print(f"Reviewing: {about}", file=sys.stderr)
        output = folder / f"{cluster.stem}-review"
        cost = timed(quorate("review", cluster, "-o", output))
        [page] = output.glob("*.html")
        megabytes = page.stat().st_size / 1e6
        seconds = median(seconds_to_open(browser, page) for _ in range(3))
        task = median(longest_scroll_task(browser, page) for _ in range(3))
        within_limits &= megabytes <= MOST_MEGABYTES and seconds <= MOST_SECONDS
        within_limits &= task <= MOST_TASK_MILLISECONDS
        text += f"| {about} | {cost.cpu:.1f} | {cost.megabytes:.0f} "
        text += f"| {megabytes:.2f} | {seconds:.2f} | {task:.0f} |\n"
    return text, within_limits


def main() -> None:
    parser = argparse.ArgumentParser(description="Measure the review pages of large clusters.")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="keep pages and screenshots")
    parser.add_argument("--write", action="store_true", help="update benchmarks/README.md")
    options = parser.parse_args()
    program = next(filter(None, map(shutil.which, BROWSERS)), None)
    if program is None:
        parser.error(f"install Chromium; none of these is on the PATH: {', '.join(BROWSERS)}")
    with tempfile.TemporaryDirectory() as scratch, sync_playwright() as playwright:
        folder = options.keep or Path(scratch)
        folder.mkdir(parents=True, exist_ok=True)
        text, within_limits = table(folder, playwright.chromium.launch(executable_path=program))
    print(text, end="")
    if options.write:
        write_figures("pages", text)
    if not within_limits:
        sys.exit("A page is too large, opens too slowly or does not scroll smoothly.")


if __name__ == "__main__":
    main()
