"""The runner of benchmarks/peers.py, with small programs in the place of model checkers."""

import sys

import pytest

from benchmarks import peers
from benchmarks.run import PAGE, replaced

pytestmark = pytest.mark.skipif(sys.platform == "win32", reason="benchmarks need Linux or macOS")


@pytest.mark.parametrize(
    ("program", "answer"),
    [
        ("print('safe')", "proved"),
        ("print('broken'); exit(1)", "refuted"),
        ("print('no idea')", "undecided"),
        ("exit(2)", "failed"),
    ],
)
def test_the_answer_is_read_from_output_and_exit_code(tmp_path, program, answer):
    run = peers.Bench(tmp_path, 10).run([sys.executable, "-c", program], "^safe", "^broken")
    assert run.answer == answer


def test_a_program_whose_child_passes_the_limit_is_ended_and_undecided(tmp_path):
    program = "import os\nprint('safe', flush=True)\nif os.fork(): os.wait()\nwhile True: pass"
    run = peers.Bench(tmp_path, 0.2).run([sys.executable, "-c", program], "^safe")
    assert run.answer == "undecided"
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


def test_the_page_has_a_place_for_each_part_and_there_are_ten_examples():
    page = PAGE.read_text(encoding="utf-8")
    assert all("figures" in replaced(page, f"peers: {part}", "figures") for part in peers.PARTS)
    assert len(peers.EXAMPLES) == 10
