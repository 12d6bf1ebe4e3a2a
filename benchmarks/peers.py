"""Runs quorate and the other model checkers that are installed on the same protocols.

    python -m benchmarks.peers [PART...] [--limit SECONDS] [--write]

QUORATE_TLC names tla2tools.jar, QUORATE_MYPYVY the command that starts mypyvy, and QUORATE_IVYBENCH
a checkout of ivybench. ABC is looked for on the PATH. Limits and ratios are in CPU seconds.
"""

import argparse
import compileall
import contextlib
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from importlib.metadata import version
from pathlib import Path
from platform import python_version
from statistics import geometric_mean

import psutil

import quorate as q
from benchmarks.clusters import groups_file, nodes_file, share_file
from benchmarks.peer_jobs import PROVED, REFUTED, UNDECIDED, as_aiger, windows_claims
from benchmarks.run import PAGE, ROOT, replaced
from quorate.analysis.spec_input import instance_of
from quorate.checker.claim import Expectation
from quorate.engines import abc
from quorate.system import Always, EachStep
from quorate.system.spec.interpreter import Interpreter
from quorate.system.spec.language import Role

SPECS = ROOT / "proofs" / "specs"
NOT_EXPORTED = {"windows_2008", "bakery", "outbox", "raft_log"}
EXAMPLES = [path for path in sorted(SPECS.glob("*.py")) if path.stem not in NOT_EXPORTED]
"""The ten protocols."""

_START_SECONDS = 3.0
"""A job may use this much beyond the limit, to start and to read its problem."""

_COST = ("answer", "CPU s", "wall s", "peak MB")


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
        """quorate's own limit is on wall time, so it is set high enough not to matter."""
        command = [sys.executable, "-m", "quorate", "check", str(file), *options]
        command += [f"--size={sort}={size}" for sort, size in sizes.items()]
        return self.run([*command, f"--seconds={10 * self.limit:g}"], "^PASS", "^FAIL")

    def job(self, name: str, *arguments: str | Path) -> Run:
        """One of peer_jobs.py. Its CPU seconds are those that it reports."""
        command = [sys.executable, "-m", "benchmarks.peer_jobs", name, str(self.limit), *arguments]
        longer = replace(self, limit=self.limit + _START_SECONDS)
        run = longer.run(command, f"^{PROVED} ", f"^{REFUTED} ")
        if reported := re.search(r"^\w+ ([\d.]+)$", run.output, re.MULTILINE):
            run = replace(run, cpu=float(reported[1]))
        return replace(run, answer=UNDECIDED) if run.is_proved and run.cpu > self.limit else run

    def tlc(self, file: Path, sizes: Mapping[str, int]) -> Run:
        files = q.export(file, sizes=sizes)
        for name, content in files.items():
            (self.folder / name).write_bytes(content)
        java = ["java", "-XX:+UseParallelGC", "-cp", str(Path(os.environ["QUORATE_TLC"]).resolve())]
        module = next(name for name in files if name.endswith(".tla"))
        command = [*java, "tlc2.TLC", "-workers", "auto", module]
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
        "ABC": (abc.program(), "put berkeley-abc or abc on the PATH"),
        "ivybench": (_ivybench(), "set QUORATE_IVYBENCH to a checkout"),
    }
    return {name: f"{name} is missing: {how}." for name, (has, how) in peers.items() if not has}


def _ivybench() -> list[Path]:
    folder = os.environ.get("QUORATE_IVYBENCH")
    return sorted(Path(folder).resolve().glob("*/vmt/*.vmt")) if folder else []


def _row(*cells: object) -> str:
    return f"| {' | '.join(map(str, cells))} |"


def _head(*cells: str) -> str:
    return f"{_row(*cells)}\n{_row(*['---'] * len(cells))}"


def _target(figure: str, target: str, *, is_met: bool) -> str:
    return f"- {figure}. Target: {target}; {'met' if is_met else '**quorate is behind**'}."


def examples(bench: Bench) -> Iterator[str]:
    yield _head("example", "written lemmas", "first sizes", *_COST[1:], "any size", *_COST[1:])
    small = general = 0
    for file in EXAMPLES:
        instance = instance_of(file, None, None, None)
        lemmas = len(instance.with_role(Role.LEMMA))
        first = {sort.__name__: sort.sizes[0] for sort in instance.sorts}
        free = {s.__name__: f"{s.sizes[0]},any" for s in instance.sorts if q.ANY in s.sizes}
        run, cells = bench.check(file, first), ("not asked", "", "", "")
        small += run.is_proved and not lemmas
        if free:
            both = bench.check(file, first | free)
            general += both.is_proved and not lemmas and both.cpu <= 10 and both.megabytes <= 1000
        yield _row(file.stem, lemmas, *run.cells, *(both.cells if free else cells))
    yield ""
    figure = f"{small} of {len(EXAMPLES)} are proved without lemmas at their first sizes"
    yield _target(figure, "9", is_met=small >= 9)
    figure = f"{general} are proved for any size, each within 10 CPU seconds and 1 GB"
    yield _target(figure, "7", is_met=general >= 7)


def two_phase(bench: Bench) -> Iterator[str]:
    yield _head("managers", "checker", *_COST)
    file, absent, notes = SPECS / "two_phase.py", missing(), []
    updr = [*shlex.split(os.environ.get("QUORATE_MYPYVY", "")), "updr"]
    updr.append(str(ROOT / "benchmarks" / "two_phase.pyv"))
    peers: tuple[tuple[str, str, str, Callable[[], Run]], ...] = (
        ("7", "7", "TLC", lambda: bench.tlc(file, {"RM": 7})),
        ("any", "3,any", "mypyvy", lambda: bench.run(updr, "frame is safe and inductive")),
    )
    for managers, sizes, peer, run_peer in peers:
        ours = bench.check(file, {"RM": sizes})
        yield _row(managers, "quorate", *ours.cells)
        if peer in absent:
            notes.append(f"- {absent[peer]}")
            continue
        theirs = run_peer()
        yield _row(managers, peer, *theirs.cells)
        ratio = ours.cpu / theirs.cpu
        figure = f"quorate takes {ratio:.2f} of the CPU time of {peer}"
        figure += f", and {ours.wall / theirs.wall:.2f} of its wall time"
        is_met = ours.is_proved and ratio <= 0.1
        notes.append(
            _target(figure, "0.1", is_met=is_met)
            if theirs.is_proved
            else f"- There is no ratio, since {peer} found no proof."
        )
    yield from ("", *notes)


def raft(bench: Bench) -> Iterator[str]:
    yield _head("nodes", "terms", *_COST)
    sizes = {"Node": 5, "Term": 3}
    run = bench.check(SPECS / "raft_election.py", sizes, "--claim=one-leader-in-a-term")
    yield from (_row(*sizes.values(), *run.cells), "")
    figure = f"One leader in a term: {run.answer} after {run.cpu:.1f} CPU seconds"
    yield _target(figure, "a proof within 60", is_met=run.is_proved and run.cpu <= 60)


def _circuits(folder: Path) -> Iterator[tuple[str, Path, str]]:
    yield from ((file.stem, file, "") for file in EXAMPLES)
    for name, size in (("two_phase", "RM=7"), ("two_phase", "RM=12"), ("toy_consensus", "Node=7")):
        yield f"{name}, {size}", SPECS / f"{name}.py", size
    for nodes, windows in ((5, "2008"), (3, "2022")):
        yield f"no-split-brain, {nodes} nodes, {windows}", nodes_file(folder, nodes, windows), ""


def engines(bench: Bench) -> Iterator[str]:
    yield _head("circuit", "IC3 CPU s", "pdr CPU s", "ratio", "Spacer CPU s")
    program, ratios, only_abc, proofs = abc.program(), [], [], dict[str, int]()
    for name, file, size in _circuits(bench.folder):
        runs = {"IC3": bench.job("ic3", file, size)}
        if program is not None:
            (bench.folder / "model.aig").write_bytes(as_aiger(str(file), size))
            command = [program, "-s", "-c", "read_aiger model.aig; pdr"]
            runs["pdr"] = bench.run(command, "Property proved", "was asserted")
        runs["Spacer"] = bench.job("spacer", file, size)
        cells = {e: f"{r.cpu:.2f}" if r.is_proved else r.answer for e, r in runs.items()}
        proofs = {engine: proofs.get(engine, 0) + run.is_proved for engine, run in runs.items()}
        if "pdr" in runs and runs["pdr"].is_proved:
            if runs["IC3"].is_proved:
                ratios.append(runs["IC3"].cpu / runs["pdr"].cpu)
                cells["ratio"] = f"{ratios[-1]:.1f}"
            else:
                only_abc.append(name)
        yield _row(name, *(cells.get(column, "") for column in ("IC3", "pdr", "ratio", "Spacer")))
    yield f"\n- Proofs: {', '.join(f'{n} by {engine}' for engine, n in proofs.items())}."
    if program is None:
        yield f"- {missing()['ABC']}"
    if only_abc:
        yield f"- **quorate is behind** where only pdr finds a proof: {'; '.join(only_abc)}."
    if ratios:
        mean = geometric_mean(ratios)
        figure = f"The geometric mean of the {len(ratios)} ratios is {mean:.1f}"
        yield _target(figure, "2", is_met=mean <= 2)


def _share(bench: Bench, runs: Mapping[str, Run]) -> Iterator[str]:
    """Only those without a proof are named."""
    proofs = [run for run in runs.values() if run.is_proved]
    if proofs:
        seconds, megabytes = max(r.cpu for r in proofs), max(r.megabytes for r in proofs)
        yield f"- The proofs take at most {seconds:.1f} CPU seconds and {megabytes:.0f} MB."
    for answer in sorted({run.answer for run in runs.values()} - {PROVED}):
        names = ", ".join(name for name, run in runs.items() if run.answer == answer)
        yield f"- {answer.capitalize()} within {bench.limit:g} CPU seconds: {names}."


def _with_progress(name: str, run: Run) -> Run:
    print(_row(name, *run.cells), file=sys.stderr, flush=True)
    return run


def windows(bench: Bench) -> Iterator[str]:
    runs = {}
    for year, file in (
        ("2008", groups_file(bench.folder, 9, 1, 4, "2008")),
        ("2022", share_file(bench.folder, 9, "2022")),
    ):
        for title, claim in windows_claims(file).items():
            holds = claim.expectation is Expectation.HOLDS and not claim.static
            if holds and isinstance(claim.make_property(claim.scenario.model()), Always | EachStep):
                name = f"{title} ({year})"
                runs[name] = _with_progress(name, bench.job("without-lemmas", file, title))
    proved = sum(run.is_proved for run in runs.values())
    figure = f"{proved} of {len(runs)} are proved ({100 * proved // len(runs)} %)"
    yield _target(figure, "90 %, each within 60 s", is_met=proved >= 0.9 * len(runs))
    yield from _share(bench, runs)


def ivybench(bench: Bench) -> Iterator[str]:
    files = {f"{path.parts[-3]}/{path.stem}": path for path in _ivybench()}
    runs = {name: _with_progress(name, bench.job("any-size", file)) for name, file in files.items()}
    proved = sum(run.is_proved for run in runs.values())
    figure = f"{proved} of {len(runs)} are proved for any finite size"
    yield _target(figure, "35, each within 60 s", is_met=proved >= 35)
    yield from _share(bench, runs)


def states(bench: Bench) -> Iterator[str]:
    yield _head("example", "quorate", "TLC")
    equal = 0
    for file in EXAMPLES:
        sizes = {sort.__name__: 2 for sort in instance_of(file, None, None, None).sorts}
        ours = sum(1 for _ in Interpreter(instance_of(file, None, sizes, None)).reachable())
        run = bench.tlc(file, sizes)
        counts = re.findall(r"(\d+) distinct states found, 0 states left", run.output)
        theirs = counts[-1] if run.is_proved else run.answer
        equal += str(ours) == theirs
        yield _row(file.stem, ours, theirs)
    figure = f"The counts are equal for {equal} of {len(EXAMPLES)}"
    yield from ("", _target(figure, "all", is_met=equal == len(EXAMPLES)))


PARTS: Mapping[str, tuple[Callable[[Bench], Iterator[str]], str]] = {
    "examples": (examples, ""),
    "two-phase": (two_phase, ""),
    "raft": (raft, ""),
    "engines": (engines, ""),
    "windows": (windows, ""),
    "ivybench": (ivybench, "ivybench"),
    "states": (states, "TLC"),
}
"""Each with the peer without which it has nothing to show."""


def _method(limit: float, load: float) -> str:
    return (
        f"{os.cpu_count()} cores at a load average of {load:.0f}, {sys.platform}, Python "
        f"{python_version()}, z3 {version('z3-solver')}. One run each, of at most {limit:g} CPU "
        "seconds."
    )


def main() -> None:
    parser = argparse.ArgumentParser(description="Measure quorate beside other model checkers.")
    parser.add_argument("parts", nargs="*", metavar="PART", help=f"of {', '.join(PARTS)}")
    parser.add_argument("--limit", type=float, default=60, help="the CPU seconds of each run")
    parser.add_argument("--write", action="store_true", help="into docs/benchmarks.md")
    options = parser.parse_args()
    if unknown := [name for name in options.parts if name not in PARTS]:
        parser.error(f"there is no part {unknown[0]!r}; choose from {', '.join(PARTS)}")
    if not 0 < options.limit <= 3600:
        parser.error("--limit must be above 0 and at most 3600")
    compileall.compile_dir(ROOT / "model", quiet=1)
    for name in options.parts or PARTS:
        part, peer = PARTS[name]
        print(f"## {name}\n", flush=True)
        if peer in missing():
            print(f"{missing()[peer]}\n")
            continue
        text = ""
        with tempfile.TemporaryDirectory() as folder:
            for line in part(Bench(Path(folder), options.limit)):
                print(line, flush=True)
                text += f"{line}\n"
        method = f"\n{_method(options.limit, psutil.getloadavg()[1])}\n"
        print(method, flush=True)
        if options.write:
            page = replaced(PAGE.read_text(encoding="utf-8"), f"peers: {name}", text + method)
            PAGE.write_text(page, encoding="utf-8")


if __name__ == "__main__":
    main()
