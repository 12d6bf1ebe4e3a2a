"""Finds the other model checkers, and measures them and quorate as whole processes."""

import contextlib
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

import psutil

from benchmarks.peer_jobs import PROVED, REFUTED, UNDECIDED
from benchmarks.timing import ROOT
from quorate.engines import abc

_START_SECONDS = 3.0
"""A job may use this much beyond the limit, to start and to read its problem."""


@dataclass(frozen=True)
class Run:
    """CPU seconds are those of all processes, and memory is their largest sum."""

    answer: str
    cpu: float
    wall: float
    megabytes: float
    output: str

    @property
    def is_proved(self) -> bool:
        return self.answer == PROVED

    @property
    def states(self) -> int | None:
        """Of a search to the end, by TLC or by quorate."""
        pattern = r"(\d+) distinct states found, 0 states left|Searched all ([\d,]+) states"
        counts = re.findall(pattern, self.output)
        return int("".join(counts[-1]).replace(",", "")) if counts and self.is_proved else None

    @property
    def cells(self) -> tuple[str, ...]:
        return self.answer, f"{self.cpu:.2f}", f"{self.wall:.1f}", f"{self.megabytes:.0f}"


@dataclass(frozen=True)
class Bench:
    """Runs programs in `folder`, each for at most `limit` CPU seconds."""

    folder: Path
    limit: float

    def run(self, command: Sequence[str | Path], proof: str, refutation: str = r"\Z.") -> Run:
        """The answer depends on which pattern the output has. It is "failed" if there is neither,
        although the program ended by itself with an error."""
        if sys.platform == "win32":
            raise RuntimeError("the benchmarks need Linux or macOS")
        log, start, cpu, memory = self.folder / "output", time.perf_counter(), 0.0, 0.0
        environment = {**os.environ, "PYTHONPATH": f"{ROOT / 'model'}:{ROOT}"}
        with log.open("wb") as output:
            process = subprocess.Popen(
                command,
                cwd=self.folder,
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                process_group=0,
            )
        try:
            while not (ended := os.wait4(process.pid, os.WNOHANG))[0]:
                used, held = _usage(process.pid)
                cpu, memory = max(cpu, used), max(memory, held)
                if cpu > self.limit:
                    os.killpg(process.pid, signal.SIGKILL)
                time.sleep(0.05)
        finally:
            with contextlib.suppress(OSError):
                os.killpg(process.pid, signal.SIGKILL)
        _, status, usage = ended
        process.returncode = os.waitstatus_to_exitcode(status)
        cpu = max(cpu, usage.ru_utime + usage.ru_stime)
        text = log.read_text(encoding="utf-8", errors="replace")
        if cpu > self.limit:
            answer = UNDECIDED
        elif re.search(proof, text, re.MULTILINE):
            answer = PROVED
        elif re.search(refutation, text, re.MULTILINE):
            answer = REFUTED
        elif process.returncode in (0, 3):
            answer = UNDECIDED
        else:
            answer = "failed"
            print(f"{shlex.join(map(str, command))} failed:\n{text[-2000:]}", file=sys.stderr)
        return Run(answer, cpu, time.perf_counter() - start, memory / 1e6, text)

    def check(self, file: Path, sizes: Mapping[str, object], *options: str) -> Run:
        """With a limit of quorate's own that is so high that only the benchmark's counts."""
        sized = (f"--size={sort}={size}" for sort, size in sizes.items())
        return self.check_at_defaults(file, *sized, *options, f"--timeout={10 * self.limit:g}")

    def check_at_defaults(self, *arguments: str | Path) -> Run:
        return self.run([sys.executable, "-m", "quorate", "check", *arguments], "^PASS", "^FAIL")

    def job(self, name: str, *arguments: str | Path) -> Run:
        """One of peer_jobs.py. Its CPU seconds are those that it reports."""
        command = [sys.executable, "-m", "benchmarks.peer_jobs", name, str(self.limit), *arguments]
        longer = replace(self, limit=self.limit + _START_SECONDS)
        run = longer.run(command, f"^{PROVED} ", f"^{REFUTED} ")
        if reported := re.search(r"^\w+ ([\d.]+)$", run.output, re.MULTILINE):
            run = replace(run, cpu=float(reported[1]))
        return replace(run, answer=UNDECIDED) if run.is_proved and run.cpu > self.limit else run

    def tlc(self, files: Mapping[str, bytes], *options: str) -> Run:
        """`files` are a module and its configuration, by their names."""
        for name, content in files.items():
            (self.folder / name).write_bytes(content)
        java = ["java", "-XX:+UseParallelGC", "-cp", str(Path(os.environ["QUORATE_TLC"]).resolve())]
        module = next(name for name in files if name.endswith(".tla"))
        command = [*java, "tlc2.TLC", "-workers", "auto", *options, module]
        return self.run(command, "No error has been found", "^Error: .* violated")


def _usage(pid: int) -> tuple[float, float]:
    """The CPU seconds of a process and its descendants so far, and the bytes that they hold."""
    seconds = memory = 0.0
    with contextlib.suppress(psutil.Error):
        root = psutil.Process(pid)
        for process in (root, *root.children(recursive=True)):
            seconds += sum(process.cpu_times()[:4])
            memory += process.memory_info().rss
    return seconds, memory


def missing() -> dict[str, str]:
    """The peers that are not found, each with the remedy."""
    jar, mypyvy = os.environ.get("QUORATE_TLC", ""), os.environ.get("QUORATE_MYPYVY", "")
    peers = {
        "TLC": (
            Path(jar).is_file() and shutil.which("java"),
            "install Java and set QUORATE_TLC to tla2tools.jar",
        ),
        "mypyvy": (
            mypyvy.strip() and shutil.which(shlex.split(mypyvy)[0]),
            "set QUORATE_MYPYVY to the command that starts it",
        ),
        "Quint": (shutil.which("quint"), "put quint on the PATH"),
        "ABC": (abc.program(), "put berkeley-abc or abc on the PATH"),
        "ivybench": (ivybench_files(), "set QUORATE_IVYBENCH to a checkout"),
    }
    return {name: f"{name} is missing: {how}." for name, (has, how) in peers.items() if not has}


def ivybench_files() -> list[Path]:
    folder = os.environ.get("QUORATE_IVYBENCH")
    return sorted(Path(folder).resolve().glob("*/vmt/*.vmt")) if folder else []
