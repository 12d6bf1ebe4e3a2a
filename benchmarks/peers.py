"""Runs quorate and the other model checkers that are installed on the same protocols.

    python -m benchmarks.peers [PART...] [--limit SECONDS] [--write]

QUORATE_TLC names tla2tools.jar, QUORATE_MYPYVY the command that starts mypyvy, and QUORATE_IVYBENCH
a checkout of ivybench. ABC and Quint must be on the PATH. Limits are in CPU seconds.
"""

import argparse
import compileall
import os
import shlex
import sys
import tempfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from importlib.metadata import version
from pathlib import Path
from platform import python_version
from statistics import geometric_mean

import psutil

import quorate as q
from benchmarks.clusters import groups_file, nodes_file, share_file
from benchmarks.peer_jobs import PROVED, as_aiger, windows_claims
from benchmarks.peer_runs import Bench, Run, ivybench_files, missing
from benchmarks.protocols import (
    CLASSICS,
    LARGE_SNAPSHOTS,
    OWN_SPECS,
    PROTOCOLS,
    SIMULATED,
    SPECS,
    Protocol,
    compiled_examples,
    without_variant,
)
from benchmarks.simulators import in_quint, in_quorate, in_tlc
from benchmarks.timing import PAGE, ROOT, replaced
from quorate.analysis.specs.spec_input import instance_of
from quorate.checker.claim import Expectation
from quorate.engines import abc
from quorate.spec.interpreter import Interpreter
from quorate.spec.language import Role
from quorate.system import Always, EachStep

_COST = ("answer", "CPU s", "wall s", "peak MB")

_LONG = 5
"""The large searches get so many times the limit."""


def _row(*cells: object) -> str:
    return f"| {' | '.join(map(str, cells))} |"


def _head(*cells: str) -> str:
    return f"{_row(*cells)}\n{_row(*['---'] * len(cells))}"


def _states(run: Run) -> str:
    return f"{run.states:,}" if run.states else ""


def _mean(ratios: Sequence[float], what: str = "ratios") -> Iterator[str]:
    if ratios:
        yield f"- The geometric mean of the {len(ratios)} {what} is {geometric_mean(ratios):.2f}."


def examples(bench: Bench) -> Iterator[str]:
    yield _head("example", "written lemmas", "first sizes", *_COST[1:], "any size", *_COST[1:])
    files, small, general = compiled_examples(), 0, 0
    for file in files:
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
    yield f"- {small} of {len(files)} are proved without lemmas at their first sizes."
    yield f"- {general} are proved for any size without lemmas, in at most 10 CPU s and 1 GB."


def unbounded(bench: Bench) -> Iterator[str]:
    yield _head("example", "written lemmas", *_COST)
    for name in ("queue_lock", "log_shipping", "fenced_ledger", "raft_log_matching"):
        file = SPECS / f"{name}.py"
        lemmas = instance_of(file, None, None, None).with_role(Role.LEMMA)
        yield _row(name, len(lemmas), *bench.check_at_defaults(file).cells)


def protocols(bench: Bench) -> Iterator[str]:
    return _beside_tlc(bench, PROTOCOLS)


def classics(bench: Bench) -> Iterator[str]:
    return _beside_tlc(bench, CLASSICS)


def _beside_tlc(bench: Bench, measured: Sequence[Protocol]) -> Iterator[str]:
    columns = ("CPU s", "CPU ratio", "wall s", "wall ratio", "peak MB")
    yield _head("protocol", "sizes", "states", "quorate's proof", *columns)
    cpu, wall, notes = [], [], []
    for protocol in measured:
        ours = bench.check_at_defaults(*protocol.arguments(bench.folder))
        theirs = bench.tlc(protocol.for_tlc())
        name, proof, ratios = protocol.file.stem, "", ("", "")
        if ours.is_proved:
            proof = "invariants" if ours.states is None else f"{ours.states:,} states"
        if ours.states and theirs.states and ours.states != theirs.states:
            notes.append(f"- {name} has no ratio, since **the numbers of states differ**.")
        elif ours.is_proved and theirs.is_proved:
            cpu.append(ours.cpu / theirs.cpu)
            wall.append(ours.wall / theirs.wall)
            ratios = f"{cpu[-1]:.2f}", f"{wall[-1]:.2f}"
        costs = (
            " / ".join(f"{run.cpu:.1f}" if run.is_proved else run.answer for run in (ours, theirs)),
            ratios[0],
            f"{ours.wall:.1f} / {theirs.wall:.1f}",
            ratios[1],
            f"{ours.megabytes:.0f} / {theirs.megabytes:.0f}",
        )
        yield _row(name, protocol.label, _states(theirs), proof, *costs)
    yield from ("", *notes, *_mean(cpu, "CPU ratios"), *_mean(wall, "wall ratios"))


def simulation(bench: Bench) -> Iterator[str]:
    peers = {n: own for n, own in (("TLC", in_tlc), ("Quint", in_quint)) if n not in missing()}
    yield _head("protocol", "simulator", "steps", "wall s", "steps per second", "ratio")
    ratios: dict[str, list[float]] = {name: [] for name in peers}
    for protocol in SIMULATED:
        our_steps, ours = in_quorate(bench, protocol)
        speed = our_steps / ours.wall
        yield _row(
            protocol.file.stem, "quorate", f"{our_steps:,}", f"{ours.wall:.1f}", f"{speed:,.0f}", ""
        )
        for name, simulator in peers.items():
            steps, run = simulator(bench, protocol)
            ratios[name].append(steps / run.wall / speed)
            cells = f"{steps:,}", f"{run.wall:.1f}", f"{steps / run.wall:,.0f}"
            yield _row("", name, *cells, f"{ratios[name][-1]:.2f}")
    yield ""
    for name, own in ratios.items():
        yield from _mean(own, f"ratios to {name}")


def bugs(bench: Bench) -> Iterator[str]:
    yield _head("spec", *_COST)
    for name, *options in (
        ("raft_membership",),
        ("empty_heartbeat", "--const=bug=True"),
        ("lease_transfer", "--const=bug=True"),
    ):
        yield _row(name, *bench.check_at_defaults(OWN_SPECS / f"{name}.py", *options).cells)


def memory(bench: Bench) -> Iterator[str]:
    yield _head("states", *_COST)
    for constants in LARGE_SNAPSHOTS:
        run = bench.check(OWN_SPECS / "snapshot.py", {}, *constants)
        yield _row(_states(run), *run.cells)


def misses(bench: Bench) -> Iterator[str]:
    yield _head("search", "states", *_COST)
    ours = bench.check(OWN_SPECS / "redo_log.py", {})
    plain = bench.run([sys.executable, "-m", "benchmarks.plain_search"], "^Searched all")
    yield _row("quorate", _states(ours), *ours.cells)
    yield _row("plain", _states(plain), *plain.cells)
    if ours.states and ours.states == plain.states:
        yield f"\n- quorate takes {ours.cpu / plain.cpu:.1f} times as long as the plain search."


def two_phase(bench: Bench) -> Iterator[str]:
    yield _head("managers", "checker", *_COST)
    file, absent, notes = without_variant(SPECS / "two_phase.py", bench.folder), missing(), []
    updr = [*shlex.split(os.environ.get("QUORATE_MYPYVY", "")), "updr"]
    updr.append(str(ROOT / "benchmarks" / "two_phase.pyv"))
    peers: tuple[tuple[str, str, str, Callable[[], Run]], ...] = (
        ("7", "7", "TLC", lambda: bench.tlc(q.export(file, sizes={"RM": 7}))),
        ("any", "3,any", "mypyvy", lambda: bench.run(updr, "frame is safe and inductive")),
    )
    for managers, sizes, peer, run_peer in peers:
        ours = bench.check(file, {"RM": sizes}, "--property=consistent")
        yield _row(managers, "quorate", *ours.cells)
        if peer in absent:
            notes.append(f"- {absent[peer]}")
            continue
        theirs = run_peer()
        yield _row(managers, peer, *theirs.cells)
        ratio = ours.cpu / theirs.cpu
        figure = f"quorate takes {ratio:.2f} of the CPU time of {peer}"
        figure += f", and {ours.wall / theirs.wall:.2f} of its wall time"
        if ours.is_proved and theirs.is_proved:
            notes.append(f"- {figure}.")
        else:
            notes.append(f"- There is no ratio, since quorate or {peer} found no proof.")
    yield from ("", *notes)


def raft(bench: Bench) -> Iterator[str]:
    yield _head("nodes", "terms", "broken variant", *_COST)
    whole = SPECS / "raft_election.py"
    healthy = without_variant(whole, bench.folder)
    for nodes, file in ((5, healthy), ("any", healthy), (5, whole)):
        run = bench.check(file, {"Node": nodes, "Term": 3}, "--property=one-leader-in-a-term")
        yield _row(nodes, 3, "included" if file == whole else "left out", *run.cells)


def _circuits(folder: Path) -> Iterator[tuple[str, Path, str]]:
    yield from ((file.stem, file, "") for file in compiled_examples())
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
    yield from _mean(ratios)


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
    yield f"- {proved} of {len(runs)} are proved ({100 * proved // len(runs)} %)."
    yield from _share(bench, runs)


def ivybench(bench: Bench) -> Iterator[str]:
    files = {f"{path.parts[-3]}/{path.stem}": path for path in ivybench_files()}
    runs = {name: _with_progress(name, bench.job("any-size", file)) for name, file in files.items()}
    proved = sum(run.is_proved for run in runs.values())
    yield f"- {proved} of {len(runs)} are proved for any finite size."
    yield from _share(bench, runs)
    unproved = (name for name, run in runs.items() if not run.is_proved)
    safe = [name for name in unproved if bench.job("first-conjunct", files[name]).is_proved]
    yield f"- {proved + len(safe)} are proved if the first conjunct of a property is enough."


def paxos(bench: Bench) -> Iterator[str]:
    yield _head("variant", "for any size", "CPU s", "broken twin", "CPU s")
    for file in sorted(OWN_SPECS.glob("paxos_variants/*/*.py")):
        correct, twin = (
            bench.check_at_defaults(file, "--timeout=25", "--jobs=1", f"--const=bug={bug}")
            for bug in (False, True)
        )
        yield _row(f"{file.parent.name}/{file.stem}", *correct.cells[:2], *twin.cells[:2])


def states(bench: Bench) -> Iterator[str]:
    yield _head("example", "quorate", "TLC")
    files, equal = compiled_examples(), 0
    for file in files:
        sizes = {sort.__name__: 2 for sort in instance_of(file, None, None, None).sorts}
        ours = sum(1 for _ in Interpreter(instance_of(file, None, sizes, None)).reachable())
        run = bench.tlc(q.export(file, sizes=sizes))
        equal += ours == run.states
        yield _row(file.stem, ours, run.states or run.answer)
    yield from ("", f"- The counts are equal for {equal} of {len(files)}.")


PARTS: Mapping[str, tuple[Callable[[Bench], Iterator[str]], str]] = {
    "protocols": (protocols, "TLC"),
    "classics": (classics, "TLC"),
    "simulation": (simulation, ""),
    "misses": (misses, ""),
    "bugs": (bugs, ""),
    "memory": (memory, ""),
    "examples": (examples, ""),
    "unbounded": (unbounded, ""),
    "two-phase": (two_phase, ""),
    "raft": (raft, ""),
    "engines": (engines, ""),
    "windows": (windows, ""),
    "ivybench": (ivybench, "ivybench"),
    "paxos": (paxos, ""),
    "states": (states, "TLC"),
}
"""Each with the peer without which it has nothing to show."""


def _method(limit: float, load: float) -> str:
    return (
        f"{os.cpu_count()} cores at a load average of {load:.0f}, {sys.platform}, Python "
        f"{python_version()}, z3 {version('z3-solver')}. One run each, limited to {limit:g} CPU "
        "seconds."
    )


def main() -> None:
    parser = argparse.ArgumentParser(description="Measure quorate beside other model checkers.")
    parser.add_argument("parts", nargs="*", metavar="PART", help=f"of {', '.join(PARTS)}")
    parser.add_argument("--limit", type=float, default=60, help="the CPU seconds of each run")
    parser.add_argument("--write", action="store_true", help="into benchmarks/README.md")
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
        is_long = part in (protocols, classics, simulation, bugs, memory)
        text, limit = "", options.limit * (_LONG if is_long else 1)
        with tempfile.TemporaryDirectory() as folder:
            for line in part(Bench(Path(folder), limit)):
                print(line, flush=True)
                text += f"{line}\n"
        method = f"\n{_method(limit, psutil.getloadavg()[1])}\n"
        print(method, flush=True)
        if options.write:
            page = replaced(PAGE.read_text(encoding="utf-8"), f"peers: {name}", text + method)
            PAGE.write_text(page, encoding="utf-8")


if __name__ == "__main__":
    main()
