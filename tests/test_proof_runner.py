"""The folders, parts and summary of `make verify`, and the source that its pages quote."""

import re
from collections import namedtuple
from dataclasses import replace
from pathlib import Path

import pytest

import quorate
from proofs.runner import hints, summary
from proofs.runner.gallery import with_stored_trace
from proofs.runner.limits import GIVEN_UP, MOST_PER_FAMILY, SHORT, Schedule
from proofs.runner.quick import PROOFS, node_count
from quorate.analysis.show import show
from quorate.checker.claim import Expectation, named
from quorate.checker.claim_files import claims_with_files, load_claims, queries_of
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.deciding.portfolio import followed
from quorate.checker.parallel.executor import GivenQueries, Work
from quorate.checker.query import NeverHappens, ProofFound, Query, QueryKind
from quorate.checker.results import TIMED_OUT, Result
from quorate.errors import InputError
from quorate.families.windows.config import Cluster, Node, NodeMajority
from quorate.families.windows.membership.claims.catalogue import split_brain_needs_force
from quorate.report.text.verify import failure_lines
from quorate.system import Refuted, Trace, Unknown

ROOT = PROOFS.parent
WINDOWS = ROOT / "model/quorate/families/windows"
CLAIM_FILE = """
from quorate.families.windows.config import Cluster, Node, NodeMajority
from quorate.families.windows.membership.claims.catalogue import {claim}

CLAIMS = ({claim}(Cluster("three", tuple(map(Node, "ABC")), NodeMajority())),)
"""
PROVED, REFUTED = ProofFound((), "induction"), Refuted(Trace({}, ()), "search", shortest=True)


@pytest.fixture
def folder(tmp_path):
    files = {
        "folders.py": 'CLAIM_FOLDERS = ("listed",)',
        "own.py": CLAIM_FILE.format(claim="split_brain"),
        "listed/more.py": CLAIM_FILE.format(claim="minority_rule"),
        "unlisted/tool.py": "raise SystemExit",
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
    return tmp_path


def test_only_listed_subfolders_are_run(folder):
    files = {claim.name: file.name for claim, file in claims_with_files(folder).items()}
    assert files == {"no-split-brain": "own.py", "no-minority-rule": "more.py"}


@pytest.mark.parametrize("names", ["listed", (), (1,), ("absent",), (".",), ("..",), ("own.py",)])
def test_a_wrong_list_of_folders_is_refused(folder, names):
    (folder / "folders.py").write_text(f"CLAIM_FOLDERS = {names!r}")
    with pytest.raises(InputError, match=r"folders\.py.*CLAIM_FOLDERS"):
        claims_with_files(folder)


@pytest.mark.slow
@pytest.mark.spawn
def test_two_parts_write_all_certificates(folder):
    certificates = folder / "certificates"
    for index, name in enumerate(["no-split-brain", "no-minority-rule"]):
        report = quorate.verify(
            folder, certificates=certificates, select=lambda files, at=index: [[*files][at]]
        )
        assert ({result.claim.name for result in report.results}, report.exit_code) == ({name}, 0)
    assert quorate.recheck(certificates, against=[folder], complete=True).exit_code == 0


@pytest.mark.slow
def test_a_trace_of_a_claim_files_own_mutant_is_replayed():
    file = PROOFS / "proxmox" / "placement.py"
    report = quorate.verify(file, select=lambda claims: named(claims, "stays-on-its-nodes"))
    [run] = (result.run for result in report.results if result.query.mutant)
    assert show(run.line, claims=file).explanation.conclusion == run.conclusion
    with pytest.raises(InputError, match="--claims"):
        show(run.line)


def test_a_single_file_cannot_pass_without_the_folders_that_it_lists(folder):
    with pytest.raises(InputError, match="verify the folder"):
        claims_with_files(folder / "folders.py")


def test_an_empty_selection_does_not_pass(folder):
    with pytest.raises(InputError, match="no property is selected"):
        quorate.verify(folder, select=lambda _: ())


def expected_results(file):
    return [
        Result(query, REFUTED if query.expectation is Expectation.REFUTED else PROVED, 0.0, {})
        for query in queries_of(load_claims(PROOFS / file))
    ]


def cells(results, title):
    lines = "\n".join(summary.lines(results)).splitlines()
    [line] = (line for line in lines if line.startswith(title))
    return re.split("  +", line)[1:]


def test_the_summary_names_only_the_sizes_that_were_proved():
    results = expected_results("split_brain.py")
    assert cells(results, "Split brain")[1] == "2-5, 16, 64"
    without_four = [result for result in results if node_count(result.claim) != 4]
    assert cells(without_four, "Split brain")[1] == "2-3, 5, 16, 64"


def test_a_statement_needs_all_of_its_properties():
    results = expected_results("ordering.py")
    assert cells(results, "Dependency order") == ["no cycle, and no lost write", "2-4", "1 of 1"]
    only_cycles = [result for result in results if result.claim.name == "acyclic"]
    assert cells(only_cycles, "Dependency order")[0] == "not in this run"


def test_any_unexpected_result_withdraws_the_statement():
    results = [r for r in expected_results("ordering.py") if r.claim.name == "no-lost-write"]
    for index, result in enumerate(results):
        for answer in (PROVED, REFUTED, Unknown("timed out", ""), NeverHappens("", (), "")):
            if answer is not result.answer:
                changed = [*results[:index], replace(result, answer=answer), *results[index + 1 :]]
                assert cells(changed, "Dependency order")[0].startswith(("FAILED", "UNKNOWN"))


def test_the_committed_hints_are_small_and_replace_no_newer_hint(tmp_path):
    assert hints.ARCHIVE.stat().st_size < 1_000_000
    hints.unpack(tmp_path)
    newer = next(tmp_path.iterdir())
    newer.write_text("newer")
    hints.unpack(tmp_path)
    assert newer.read_text() == "newer"


def code_lines(text):
    """Return the code without its indentation, comments and one-line docstrings."""
    lines = (line.partition("  # ")[0].strip() for line in text.splitlines())
    return "\n".join(line for line in lines if not line.startswith('"""'))


@pytest.mark.parametrize(
    ("page", "sources"),
    [
        ("README.md", [PROOFS / "specs/windows_2008.py"]),
        ("docs/concepts.md", [*WINDOWS.glob("*/claims/properties.py")]),
    ],
)
def test_a_page_quotes_the_real_source(page, sources):
    source = "".join(code_lines(file.read_text("utf-8")) for file in sources)
    blocks = re.findall(r"(?s)```python\n(.*?)```", (ROOT / page).read_text("utf-8"))
    assert blocks
    for excerpt in "\n".join(blocks).split("\n\n"):
        assert code_lines(excerpt) in source


@pytest.mark.parametrize("name", ["split_brain.py", "ordering.py", "failover.py"])
def test_a_claim_file_points_to_rules_that_exist(name):
    text = (PROOFS / name).read_text("utf-8")
    [(package, table)] = re.findall(r'(?s)These files are in (\S+):\n\n(.*?)\n(?:\n|""")', text)
    for file, functions in re.findall(r"(\S+\.py)(?: \((.*?)\))?", table):
        source = Path(ROOT, package, file).read_text("utf-8")
        assert all(f"def {function}(" in source for function in re.findall(r"`(\w+)`", functions))


def scheduled(answers):
    """Run a `Schedule`. `answers` has a function of the time limit for each query's title.

    Return the queries asked with their limits, the titles announced, and the results by title.
    """
    queries = [
        Query(SimpleClaim(title, SimpleScenario(title.split()[0])), QueryKind.CLAIM)
        for title in answers
    ]
    asked, announced = [], []

    def ask(work):
        for query in (queries[place] for place in work.asked):
            asked.append((query.title, work.seconds))
            yield Result(query, answers[query.title](work.seconds), 1.0, {})

    schedule = Schedule(20, lambda result: announced.append((result.title, len(asked))))
    work = Work(queries, range(len(queries)), 240, False, GivenQueries(queries))
    results = {result.title: result for result in schedule.results(work, ask)}
    assert results.keys() == answers.keys()
    return asked, announced, results


SimpleScenario = namedtuple("SimpleScenario", "family")


class SimpleClaim(namedtuple("SimpleClaim", "title scenario")):
    expectation, is_warning = Expectation.HOLDS, False

    @property
    def name(self):
        return self.title.partition(" of ")[0]


def needs(seconds, answer):
    return lambda limit: answer if limit >= seconds else Unknown(TIMED_OUT, "")


def test_a_failure_is_announced_at_once_and_shortens_the_limit_of_its_family():
    asked, announced, results = scheduled(
        {"etcd 1": needs(1, REFUTED), "corosync": needs(9, PROVED), "etcd 2": needs(9, PROVED)}
    )
    assert asked == [("etcd 1", 20), ("etcd 2", SHORT), ("corosync", 20)]
    assert announced == [("etcd 1", 1), ("etcd 2", 3)]
    assert results["etcd 2"].reason.endswith(GIVEN_UP)
    assert "--timeout" not in results["etcd 2"].reason


def test_without_a_failure_a_slow_query_gets_the_full_limit():
    asked, announced, results = scheduled({"etcd 1": needs(99, PROVED), "etcd 2": needs(9, PROVED)})
    assert asked == [("etcd 1", 20), ("etcd 2", SHORT), ("etcd 1", 240), ("etcd 2", 240)]
    assert not announced
    assert all(result.as_expected for result in results.values())


def test_the_proof_of_a_claim_that_never_happens_is_no_failure(monkeypatch):
    monkeypatch.setattr(SimpleClaim, "expectation", Expectation.NEVER_HAPPENS)
    asked, announced, _ = scheduled({"etcd 1": needs(1, PROVED), "etcd 2": needs(9, PROVED)})
    assert asked == [("etcd 1", 20), ("etcd 2", 20)]
    assert not announced


def test_a_property_that_times_out_after_a_failure_is_not_tried_on_further_clusters():
    slow = {f"etcd live of {cluster}": needs(9, PROVED) for cluster in "AB"}
    asked, announced, results = scheduled(
        {"etcd 1": needs(1, REFUTED), **slow, "etcd 2": needs(1, PROVED)}
    )
    assert [title for title, _ in asked] == ["etcd 1", "etcd live of A", "etcd 2"]
    assert [title for title, _ in announced] == ["etcd 1", "etcd live of A"]
    assert results["etcd live of B"].reason.endswith(GIVEN_UP)


def test_a_failed_family_has_a_total_limit():
    others = {f"etcd {number}": needs(1, PROVED) for number in range(999)}
    asked, _, _ = scheduled({"etcd": needs(1, REFUTED), **others, "corosync": needs(1, PROVED)})
    assert len(asked) == MOST_PER_FAMILY + 2
    assert asked[-1] == ("corosync", 20)


def test_a_late_failure_spares_the_other_slow_queries():
    asked, announced, _ = scheduled({"etcd 1": needs(99, REFUTED), "etcd 2": needs(999, PROVED)})
    assert asked == [("etcd 1", 20), ("etcd 2", SHORT), ("etcd 1", 240)]
    assert [title for title, _ in announced] == ["etcd 1", "etcd 2"]


@pytest.mark.slow
def test_each_failed_property_is_named_once_with_refuted_properties_first():
    results = [r for r in expected_results("split_brain.py") if r.is_claim]
    forced = next(result for result in results if result.claim.name == "no-split-brain-if-forced")
    [trace] = (r.answer for r in decide_batch([forced.query], 60, certify=False))
    unforced = [result for result in results if result.claim.name == "no-split-brain"]
    false_claim = replace(forced.claim, expectation=Expectation.HOLDS)
    lines = [
        *failure_lines(
            [
                *(replace(result, answer=Unknown(TIMED_OUT, "")) for result in unforced),
                replace(forced, answer=PROVED),
                Result(replace(forced.query, claim=false_claim), trace, 0.0, {}),
            ]
        )
    ]
    assert lines[0] == f"Refuted: no-split-brain-if-forced, on {forced.claim.subject.name}"
    assert "Split brain is possible" in lines[1]
    assert lines[2:] == ["Unknown: no-split-brain"]


@pytest.mark.slow
def test_a_stored_trace_stays_while_it_replays_and_none_is_shorter():
    cluster = Cluster("four", tuple(map(Node, "ABCD")), NodeMajority())
    query = Query(split_brain_needs_force(cluster), QueryKind.CLAIM)

    def along(*path):
        claim, model = query.claim, query.model()
        answer = followed(model.system, claim.make_property(model), path, lambda: 60.0)
        return Result(query, answer, 0.0, {})

    [short] = decide_batch([query], 60, certify=False)
    actions = [step.action for step in short.trace.steps]
    long = along("crash", *actions)
    assert len(long.trace) > len(short.trace)
    assert with_stored_trace(long, short.trace_line()).trace_line() == short.trace_line()
    assert with_stored_trace(short, long.trace_line()) is short
    harmless = replace(short, answer=replace(short.answer, trace=Trace(short.trace.initial)))
    assert with_stored_trace(long, harmless.trace_line()) is long
