"""The runner of benchmarks/peers.py, with small programs in the place of model checkers."""

import sys

import pytest

from benchmarks import peers
from benchmarks.peer_runs import Bench, Run
from benchmarks.timing import PAGE, replaced

pytestmark = pytest.mark.skipif(sys.platform == "win32", reason="benchmarks need Linux or macOS")


@pytest.mark.parametrize(
    ("program", "answer"),
    [
        ("print('safe')", "proved"),
        ("print('broken'); exit(1)", "refuted"),
        ("print('no idea')", "unknown"),
        ("exit(2)", "failed"),
    ],
)
def test_the_answer_is_read_from_output_and_exit_code(tmp_path, program, answer):
    run = Bench(tmp_path, 10).run([sys.executable, "-c", program], "^safe", "^broken")
    assert run.answer == answer


@pytest.mark.slow
def test_a_program_whose_child_passes_the_limit_is_ended_and_unknown(tmp_path):
    program = "import os\nprint('safe', flush=True)\nif os.fork(): os.wait()\nwhile True: pass"
    run = Bench(tmp_path, 0.2).run([sys.executable, "-c", program], "^safe")
    assert run.answer == "unknown"
    assert run.cpu > 0.2


def test_a_part_without_its_peer_says_what_to_install(monkeypatch, capsys):
    for name in ("QUORATE_TLC", "QUORATE_IVYBENCH"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setattr(peers.compileall, "compile_dir", lambda *_, **__: True)
    monkeypatch.setattr(sys, "argv", ["peers", "states", "ivybench"])
    peers.main()
    printed = capsys.readouterr().out
    assert "TLC is missing: install Java and set QUORATE_TLC" in printed
    assert "ivybench is missing: set QUORATE_IVYBENCH" in printed


def test_the_page_has_a_place_for_each_part():
    page = PAGE.read_text(encoding="utf-8")
    assert all("figures" in replaced(page, f"peers: {part}", "figures") for part in peers.PARTS)


@pytest.mark.parametrize(
    ("theirs", "expected"),
    [
        (
            1234,
            [
                "- The geometric mean of the 1 CPU ratios is 0.25.",
                "- The geometric mean of the 1 wall ratios is 0.50.",
            ],
        ),
        (1235, ["- raft_log has no ratio, since **the numbers of states differ**."]),
    ],
)
def test_a_protocol_has_a_ratio_only_if_the_states_are_equal(
    theirs, expected, tmp_path, monkeypatch
):
    ours = Run("proved", 1, 1, 1, "Searched all 1,234 states for 3 Server.")
    tlc = Run("proved", 4, 2, 1, f"{theirs} distinct states found, 0 states left on queue.")
    monkeypatch.setattr(peers, "PROTOCOLS", peers.PROTOCOLS[:1])
    monkeypatch.setattr(Bench, "check_at_defaults", lambda *_: ours)
    monkeypatch.setattr(Bench, "tlc", lambda *_: tlc)
    assert [*peers.protocols(Bench(tmp_path, 1))][2:] == ["", *expected]
