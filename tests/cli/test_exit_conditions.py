"""However a command ends, it says one sentence, its exit code is not that of a verdict, and no
traceback or process is left."""

import os
import shlex
import signal
import subprocess
import sys
from pathlib import Path
from time import monotonic, sleep

import pytest

from tests.cli.running import CLUSTERS, in_a_process, posix_only, quorate, refused, sentence
from tests.sweeping import more

pytestmark = pytest.mark.slow

SMALL = CLUSTERS / "two-nodes-share.toml"
LARGE = CLUSTERS / "sixty-four.toml"
QUORATE = f"{shlex.quote(sys.executable)} -m quorate"
CHECK = f"check {shlex.quote(str(SMALL))} --property no-split-brain"
ALONE = """\
version = "2008"
nodes = ["A"]
quorum.mode = "node-majority"
survives = { crash = 0, isolation = 0, any_two = false }
"""
"""Of one node a page is soon made."""


def shell(command: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        ["bash", "-c", command], capture_output=True, text=True, timeout=120, check=False
    )


@posix_only
@pytest.mark.parametrize(
    "command", ["schema", "--help", *more(["--version", "check --help"]), CHECK]
)
def test_a_full_device_is_one_sentence(command: str) -> None:
    run = shell(f"{QUORATE} {command} > /dev/full")
    assert run.returncode == 2
    assert sentence(run.stderr) == "the output cannot be written: No space left on device"


@posix_only
@pytest.mark.parametrize("command", ["schema", "--help", CHECK])
def test_a_closed_pipe_ends_the_command_without_a_message(command: str) -> None:
    run = shell(f"{QUORATE} {command} | true; exit ${{PIPESTATUS[0]}}")
    assert (run.returncode, run.stderr) == (2, "")


@posix_only
@pytest.mark.parametrize(
    ("command", "file"),
    [
        ("check alone.toml --junit found.xml", "found.xml"),
        ("review alone.toml -o out", "out/*.html"),
    ],
)
@pytest.mark.spawn
def test_files_are_written_although_the_pipe_is_closed(
    tmp_path: Path, command: str, file: str
) -> None:
    (tmp_path / "alone.toml").write_text(ALONE, encoding="utf-8")
    run = shell(f"cd '{tmp_path}' && {QUORATE} {command} | true; exit ${{PIPESTATUS[0]}}")
    assert (run.returncode, run.stderr) == (2, "")
    assert list(tmp_path.glob(file))


@posix_only
@pytest.mark.parametrize("command", ["schema", "--help", CHECK])
def test_a_closed_output_is_refused_before_the_work(command: str) -> None:
    run = shell(f"{QUORATE} {command} >&-")
    assert run.returncode == 2
    assert "the standard output is closed" in sentence(run.stderr)


@posix_only
@pytest.mark.parametrize("closed", ["2>&-", "2>/dev/full", "<&-", "<&- 2>&-"])
def test_other_streams_are_not_needed(closed: str) -> None:
    run = shell(f"{QUORATE} {CHECK} {closed}")
    assert run.returncode == 0
    assert "PROVED" in run.stdout


@posix_only
def test_a_line_is_not_read_from_a_closed_input() -> None:
    run = shell(f"{QUORATE} show - <&-")
    assert run.returncode == 2
    assert sentence(run.stderr)


@pytest.mark.parametrize("encoding", ["cp1252", "ascii", "latin-1:strict"])
@pytest.mark.sampled
def test_output_is_utf_8_whatever_the_code_page(tmp_path: Path, encoding: str) -> None:
    file = tmp_path / "rocket.toml"
    file.write_text(
        'name = "🚀 Köln"\nversion = "2008"\nnodes = ["東京", "B", "C"]\n'
        'quorum.mode = "node-majority"\n',
        "utf-8",
    )
    run = in_a_process(
        "check", file, "--property", "no-split-brain", env={"PYTHONIOENCODING": encoding}
    )
    assert run.returncode == 0, run.stderr
    assert run.stdout.startswith("🚀 Köln: 3 nodes")


@pytest.mark.parametrize("seconds", ["nan", "inf", "-inf", "1e300", "0", "-1", "soon"])
def test_a_time_that_cannot_be_waited_for_is_refused(seconds: str) -> None:
    run = quorate("check", SMALL, f"--timeout={seconds}")
    assert run.returncode == 2
    assert run.stdout == ""
    assert "Invalid value for '--timeout'" in run.stderr


@pytest.mark.parametrize("command", ["check", "verify"])
@pytest.mark.parametrize("where", ["file", "below a file"])
def test_a_folder_that_cannot_be_written_in_is_found_before_the_work(
    tmp_path: Path, command: str, where: str
) -> None:
    (tmp_path / "taken").write_text("", encoding="utf-8")
    out = tmp_path / "taken" if where == "file" else tmp_path / "taken" / "out"
    started = monotonic()
    said = refused(quorate(command, LARGE if command == "check" else "proofs", "-o", out))
    assert said.startswith(str(out))
    assert monotonic() - started < 20.0


@posix_only
@pytest.mark.parametrize("name", ["SIGINT", "SIGTERM", "SIGHUP", "SIGKILL"])
@pytest.mark.spawn
def test_a_signal_ends_the_work_with_every_process_of_it(tmp_path: Path, name: str) -> None:
    number = signal.Signals[name]
    with subprocess.Popen(
        [sys.executable, "-m", "quorate", "check", str(LARGE), "-o", str(tmp_path / "out")],
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
        start_new_session=True,
        preexec_fn=default_signals,  # noqa: PLW1509 - it takes no lock
    ) as run:
        try:
            deadline = monotonic() + 60.0
            while not of_session(run.pid) - {run.pid}:
                assert monotonic() < deadline
                sleep(0.05)
            sleep(0.5)
            run.send_signal(number)
            ended = monotonic()
            run.wait(timeout=30)
            while of_session(run.pid):
                assert monotonic() - ended < 2.0
                sleep(0.01)
            out, said = run.communicate(timeout=30)
        finally:
            # A process that is left would fail whichever test runs when it is collected.
            run.kill()
    assert out == ""
    if name == "SIGKILL":
        assert run.returncode == -number
        assert said == ""
    else:
        assert run.returncode == 128 + number, said
        ending = "interrupted" if name == "SIGINT" else f"ended by {name}"
        assert sentence(said) == ending
    assert not list(tmp_path.rglob("*.part"))


def default_signals() -> None:
    """Under `nohup` or in a background job, a child would inherit that signals are ignored."""
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.SIG_DFL)


def of_session(number: int) -> set[int]:
    """The processes of a session that have not ended."""
    listed = subprocess.run(
        ["ps", "-A", "-o", "pid=,sess=,stat="], capture_output=True, text=True, check=True
    )
    rows = [line.split() for line in listed.stdout.splitlines()]
    return {
        int(process)
        for process, session, state in rows
        if session.isdigit() and int(session) == number and not state.startswith("Z")
    }


@posix_only
def test_a_hangup_that_is_ignored_ends_nothing() -> None:
    run = shell(f"trap '' HUP; {QUORATE} {CHECK} > /dev/null & sleep 1; kill -HUP $!; wait $!")
    assert run.returncode == 0, run.stderr


def test_what_is_to_be_done_at_the_end_is_done() -> None:
    script = (
        "import atexit, click, sys\n"
        "from quorate import __main__ as started, cli\n"
        "def ask(**_):\n"
        "    atexit.register(print, 'at the end')\n"
        "    sys.stdout.write('an answer, ')\n"
        "    raise SystemExit(3)\n"
        "cli.main.main = ask\n"
        "started.program()\n"
    )
    run = subprocess.run(
        [sys.executable, "-c", script], capture_output=True, text=True, check=False
    )
    assert (run.returncode, run.stdout) == (3, "an answer, at the end\n"), run.stderr


def test_an_internal_error_is_one_sentence_with_its_place() -> None:
    script = (
        "def broken(*_): raise RuntimeError('unheard\\nof')\n"
        "from quorate.families.windows import readers\n"
        "readers.read_cluster = broken\n"
        "from quorate.cli import main\n"
        f"main(['check', {str(SMALL)!r}])\n"
    )
    run = subprocess.run(
        [sys.executable, "-c", script],
        capture_output=True,
        text=True,
        check=False,
        env=dict(os.environ),
    )
    assert run.returncode == 2
    said = sentence(run.stderr)
    assert f"{SMALL}: this is a bug in quorate, please report it: RuntimeError: unheard of" in said


@pytest.mark.spawn
def test_a_cluster_that_is_too_large_for_its_time_ends_as_unknown(tmp_path: Path) -> None:
    nodes = ", ".join(f'"N{i}"' for i in range(600))
    file = tmp_path / "vast.toml"
    file.write_text(f'version = "2008"\nnodes = [{nodes}]\n[quorum]\nmode = "node-majority"\n')
    run = quorate("check", file, "--property", "no-split-brain", "--timeout", "0.5")
    assert run.returncode == 3, run.stdout + run.stderr
    assert "UNKNOWN" in run.stdout
    assert "PROVED" not in run.stdout
    # Whoever notices first says so: who asks, who builds or who judges.
    reasons = (
        "timed out after 0.5 seconds",
        "could not be built within 0.5 seconds",
        "the search for a proof or a counterexample timed out",
    )
    assert "--timeout" in run.stdout
    assert any(reason in run.stdout for reason in reasons)


@posix_only
def test_a_signal_within_a_call_of_c_is_not_taken_for_a_bug() -> None:
    program = """
import ctypes, signal
from quorate.cli.errors import exit_code

class Interrupted:
    from_param = staticmethod(signal.raise_signal)

function = ctypes.CDLL(None).abs
function.argtypes = [Interrupted]
raise SystemExit(exit_code(lambda: function(signal.SIGTERM)))
"""
    command = [sys.executable, "-c", program]
    run = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert (run.returncode, "ended by SIGTERM" in run.stderr) == (128 + signal.SIGTERM, True)


def test_a_missing_module_is_not_called_a_bug(tmp_path):
    (spec := tmp_path / "spec.py").write_text("import quorate\nimport no_such_module\n")
    run = quorate("check", spec)
    assert run.returncode == 2
    assert "No module named 'no_such_module'" in run.stderr
    assert "bug in quorate" not in run.stderr
