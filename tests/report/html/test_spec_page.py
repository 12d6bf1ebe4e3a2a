"""The page about a file of specs. Its explorer is walked in a browser, beside the interpreter."""

import json
import random
import re

import pytest

import quorate as q
from quorate.checker.claim_files import load_specs
from quorate.checker.results import Mark
from quorate.checker.specs import stored_states
from quorate.checker.specs.stored_states import StoredStates
from quorate.spec.debugger import Debugger
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import Interpreter
from quorate.spec.values import call, shown
from tests.cli.running import quorate, refused
from tests.report.html import test_page_in_a_browser
from tests.spec_examples import FOLDER, played, spec

pytestmark = pytest.mark.slow

browser = test_page_in_a_browser.browser

NAME = "</script><img src=x onerror=alert(1)>"
QUEUE = f'''
import quorate as q

class Queue(q.Spec):
    """{NAME}"""

    items: list[str] = []
    taken: int = 0

    @q.action
    def put(self) -> None:
        q.require(len(self.items) < 2)
        self.items.append("{NAME}")

    @q.action
    def take(self) -> None:
        self.items.pop(0)
        self.taken += 1

    @q.fault
    def lose(self) -> None:
        q.require(len(self.items) > 0)
        self.items.clear()

    @q.each_step
    def one_at_a_time(self, after: "Queue") -> bool:
        """Items leave one by one."""
        return len(self.items) - len(after.items) < 2
'''


def reviewed(path, folder):
    return q.review(path, output=folder, limits=q.Limits(seconds=30, processes=1)).reviews[0]


@pytest.fixture(scope="module")
def two_phase(tmp_path_factory):
    return reviewed(FOLDER / "two_phase.py", tmp_path_factory.mktemp("compiled"))


@pytest.fixture(scope="module")
def queue(tmp_path_factory):
    path = tmp_path_factory.mktemp("plain") / "queue_spec.py"
    path.write_text(QUEUE, encoding="utf-8")
    return reviewed(path, path.with_name("out"))


def test_each_class_has_its_verdicts_and_an_intended_violation_is_not_green(two_phase):
    assert two_phase.problems == []
    rows = [
        (s.name, p.name, p.verdict, p.mark) for s in two_phase.review.specs for p in s.properties
    ]
    assert rows == [
        ("TwoPhase", "consistent", "PROVED for any number of RM", Mark.PASS),
        ("TwoPhase", "all-commit", "REACHED for 3 and 7 RM", Mark.PASS),
        ("Hasty", "consistent", "REFUTED in 5 steps for 3 RM, as intended", Mark.NOTE),
    ]
    whole, broken = two_phase.review.specs
    assert "The page stores every reachable state: 288." in whole.explorer.scope
    assert "def consistent(self, a: RM, b: RM)" in whole.properties[0].code
    assert [run.explanation.fails for run in (*whole.runs, *broken.runs)] == [False, True]


def test_a_spec_that_fails_has_a_page_that_says_where_its_states_end(queue):
    assert (queue.review.mark, queue.problems) == (Mark.FAIL, [])
    assert re.match("The page stores (1,99.|2,000) states", queue.review.specs[0].explorer.scope[1])
    assert NAME not in queue.page.read_text(encoding="utf-8")


def test_the_command_takes_sizes_and_prints_what_check_prints(tmp_path):
    path = FOLDER / "two_phase.py"
    run = quorate("review", path, "-o", tmp_path, "--size", "RM=2", "--jobs", 1)
    assert run.returncode == 0
    assert "consistent  PROVED for 2 RM; other sizes were not checked" in run.stdout
    assert "TwoPhase with RM = {rm1, rm2}" in (tmp_path / "two-phase-py.html").read_text("utf-8")
    assert json.loads((tmp_path / "two-phase-py.json").read_text("utf-8"))[0]["findings"]
    assert "no sort 'X'" in refused(quorate("review", path, "-o", tmp_path, "--size", "X=2"))


def test_a_state_has_all_of_its_steps_or_none_and_runs_come_first(monkeypatch):
    monkeypatch.setattr(stored_states, "MOST_STATES", 30)
    calls = [("vote", "rm3", True), ("collect", "rm3"), ("decide", True)]
    instance, run = played(spec("two_phase", "Hasty"), *calls)
    stored = StoredStates(instance, [run])
    assert len(stored.steps) < len(stored.states) <= 30
    assert not stored.is_complete
    for number, steps in stored.steps.items():
        wanted = Interpreter(instance).steps(stored.states[number])
        assert [stored.states[step.target] for step in steps] == [step.state for step in wanted]
    number, *choices = stored.choices[0]
    for choice in choices:
        number = stored.steps[number][choice].target
    assert stored.states[number] == run.steps[-1].state


@pytest.fixture
def window(browser):
    """It fails the test if the browser complains, or fetches anything."""
    window, heard = browser.new_page(viewport={"width": 380, "height": 800}), []
    window.on("console", lambda message: heard.append(message.text))
    window.on("pageerror", lambda error: heard.append(str(error)))
    window.on("dialog", lambda dialog: (heard.append(dialog.message), dialog.dismiss()))
    window.on("request", lambda request: heard.append(request.url))
    yield window
    window.close()
    assert [one for one in heard if not one.startswith(("data:image/svg+xml;", "file:"))] == []


def state_in(explorer):
    return explorer.locator(".state tr").evaluate_all(
        """(rows) => Object.fromEntries(rows.map((row) => [row.cells[0].textContent,
            [...row.querySelectorAll("span, mark")].map((item) => item.textContent)]))"""
    )


@pytest.mark.external
@pytest.mark.parametrize("index", [0, 1])
def test_the_explorer_offers_and_shows_what_the_interpreter_does(window, two_phase, index):
    python = Debugger(SpecInstance(load_specs(FOLDER / "two_phase.py")[index]))
    window.goto(two_phase.page.as_uri())
    explorer, chance = window.locator(".explorer").nth(index), random.Random(index)
    for _ in range(3):
        explorer.get_by_role("button", name="Start again").click()
        (state,) = python.initial_states()
        for _ in range(10):
            assert state_in(explorer) == {
                **{f"rm[{rm.name}]": [repr(value)] for rm, value in state["rm"].items()},
                "tm": [repr(state["tm"])],
                **{name: sorted(map(shown, state[name])) for name in ("sent", "heard")},
            }
            is_marked = bool(explorer.locator("[role=status] .violated").text_content())
            assert is_marked == bool(python.unsafe([state]))
            steps, buttons = [*python.steps(state)], explorer.locator(".next button")
            assert buttons.all_text_contents() == [call(s.action, s.arguments) for s in steps]
            if steps:
                choice = chance.randrange(len(steps))
                buttons.nth(choice).click()
                state = steps[choice].state


@pytest.mark.external
def test_a_run_is_followed_by_keyboard_and_the_address_keeps_it(window, two_phase):
    window.goto(two_phase.page.as_uri())
    window.locator("#spec-2-run-1").get_by_role("link", name="Step through").press("Enter")
    explorer = window.locator("#spec-2-explorer")
    explorer.locator(".forward:focus").wait_for()
    for _ in range(5):
        window.keyboard.press("Enter")
    window.reload()
    assert explorer.locator(".place").text_content().startswith("After step 5: learn(")
    assert "Violated: consistent(a=" in explorer.get_by_role("status").text_content()
    assert explorer.locator(".state mark").all_text_contents() == ["'committed'"]
    assert window.evaluate("document.documentElement.scrollWidth") <= 380


@pytest.mark.external
def test_errors_faults_and_names_in_plain_python(window, queue):
    window.goto(queue.page.as_uri())
    explorer = window.locator(".explorer")
    assert "take() fails: take raises IndexError" in explorer.locator(".next").text_content()
    explorer.get_by_role("button", name="put()").press("Enter")
    window.keyboard.press("Enter")
    assert state_in(explorer) == {"items": [repr(NAME)] * 2, "taken": ["0"]}
    explorer.get_by_role("button", name="Fault: lose()").click()
    assert "Violated: one_at_a_time() is false." in explorer.get_by_role("status").text_content()


@pytest.mark.external
def test_the_end_of_the_stored_states_is_not_told_as_a_deadlock(window, queue):
    window.goto(f"{queue.page.as_uri()}#spec-1-explorer/0{'.0.1' * 1000}/2000")
    assert "not stored in the page" in window.locator(".none").text_content()
    window.goto(f"{queue.page.as_uri()}#spec-1-explorer/9.9/9")
    window.get_by_text("At the start").wait_for()


def test_the_headline_says_in_words_what_fails(queue, two_phase):
    assert queue.review.why.startswith("Violated: “Items leave one by one” — one-at-a-time of")
    assert "Violated" not in two_phase.review.why


@pytest.mark.external
def test_a_diagram_can_be_downloaded(window, queue):
    window.goto(queue.page.as_uri())
    _, text = test_page_in_a_browser.downloaded(window)
    assert text in [path.read_text("utf-8") for path in queue.checked.written.drawn]


@pytest.mark.external
@pytest.mark.parametrize("width", [1280, 390])
def test_the_buttons_stay_under_the_mouse(window, two_phase, width):
    window.set_viewport_size({"width": width, "height": 800})
    window.goto(two_phase.page.as_uri())
    window.locator("#spec-2-run-1").get_by_role("link", name="Step through").click()
    explorer = window.locator("#spec-2-explorer")
    explorer.locator(".forward:focus").wait_for()
    test_page_in_a_browser.click_without_moving(window, explorer.locator(".forward"), 5)
    assert explorer.locator(".place").text_content().startswith("After step 5")
