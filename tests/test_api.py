"""The functions of `quorate`, called as docs/reference/api.md describes them."""

import json
import re
import runpy
from pathlib import Path

import pytest

import quorate
from quorate.spec import language

pytestmark = pytest.mark.usefixtures("asked_once")

DOCS = Path(__file__).parents[1] / "docs"
PAGE = (DOCS / "reference/api.md").read_text(encoding="utf-8")
LEASE = Path(__file__).parent / "families" / "lease.py"
SURVIVES = "survives-crash(1)"
PAIR = """name = "Pair"
version = "2008"
nodes = [{ name = "A" }, { name = "B" }]
quorum = { mode = "node-majority" }
survives = { crash = 1 }
"""


@pytest.fixture
def silent(capfd):
    yield
    assert capfd.readouterr() == ("", "")


@pytest.fixture
def pair(tmp_path, silent):  # noqa: ARG001 - asserts after the test
    path = tmp_path / "clusters" / "pair.toml"
    path.parent.mkdir()
    path.write_text(PAIR, encoding="utf-8")
    return path


def as_json(report):
    return json.loads(json.dumps(report.to_json()))


@pytest.mark.slow
@pytest.mark.parametrize("example", re.findall(r"```python\n(.*?)```", PAGE, re.S), ids=["1", "2"])
def test_example_of_the_docs_runs(example, tmp_path, monkeypatch):
    monkeypatch.chdir(DOCS)
    (tmp_path / "example.py").write_text(example, encoding="utf-8")
    assert "result" in runpy.run_path(str(tmp_path / "example.py"), run_name="__main__")


def test_every_name_exists_and_is_documented():
    of_specs = {*vars(language), "Network", "at", "choose", "enabled", "local", "refines"}
    of_specs |= {"Crashes", "History"}
    exported = re.findall(r" as (\w+)", Path(quorate.__file__).read_text("utf-8"))
    assert "check" in exported
    for name in set(exported) - {"QuorateError", "__version__", *of_specs}:
        assert callable(getattr(quorate, name))
        assert re.search(rf"`{name}\(|quorate\.{name}\b", PAGE)
    assert issubclass(quorate.InputError, quorate.QuorateError)


@pytest.mark.parametrize("kind", [str, Path])
@pytest.mark.usefixtures("without_fixes")
def test_check_returns_verdicts_and_runs(pair, kind):
    report = quorate.check(kind(pair), claims=["no-split-brain", SURVIVES])
    proved, refuted = report.results
    assert (proved.title, proved.verdict, proved.run) == ("no-split-brain", "proved", None)
    assert proved.outcome is quorate.Outcome.AS_EXPECTED
    assert (refuted.title, refuted.verdict) == (SURVIVES, "refuted")
    assert refuted.outcome is quorate.Outcome.NOT_AS_EXPECTED
    assert refuted.run.text.startswith(f"{SURVIVES}: REFUTED")
    assert refuted.run.line.startswith("quorate1:")
    assert refuted.run.picture().startswith(f'graph "{SURVIVES}')
    assert (report.exit_code, as_json(report)[0]["cluster"]) == (1, "Pair")


@pytest.mark.slow
def test_recheck_confirms_what_check_wrote(pair, tmp_path):
    output = str(tmp_path / "out")
    assert quorate.check(pair, claims="no-split-brain", output=output).exit_code == 0
    report = quorate.recheck(output, against=str(pair))
    assert {(result.claim, result.is_confirmed) for result in report.results} == {
        ("no-split-brain", True)
    }
    assert (report.exit_code, len(as_json(report))) == (0, len(report.results))


@pytest.mark.usefixtures("silent")
def test_verify_also_returns_mutants_and_covers():
    report = quorate.verify(str(LEASE), limits=quorate.Limits(seconds=30, processes=1))
    verdicts = sorted(result["verdict"] for result in as_json(report))
    assert (report.exit_code, verdicts) == (1, ["proved", *2 * ["reached"], *2 * ["refuted"]])


@pytest.mark.slow
@pytest.mark.usefixtures("silent")
def test_review_returns_its_page(tmp_path):
    report = quorate.review(str(LEASE), output=str(tmp_path))
    assert "Review of Lock server" in report.reviews[0].page.read_text(encoding="utf-8")
    assert (report.exit_code, as_json(report)[0]["cluster"]) == (1, "Lock server")


@pytest.mark.slow
def test_advise_repairs_a_pair_with_a_witness(pair):
    advice = quorate.advise(str(pair))
    assert SURVIVES in advice.failing
    assert "witness" in advice.repairs[0].patch
    assert (advice.exit_code, as_json(advice)["failing"]) == (0, list(advice.failing))


@pytest.mark.usefixtures("silent")
def test_compare_finds_no_difference_between_a_file_and_itself():
    comparison = quorate.compare(LEASE, str(LEASE))
    assert comparison.verdicts["one-client-writes"] == ("PROVED", "PROVED")
    assert (comparison.exit_code, as_json(comparison)["differing"]) == (0, [])


@pytest.mark.slow
def test_audit_lists_the_clusters_of_a_folder(pair, tmp_path):
    report = quorate.audit(str(pair.parent), output=str(tmp_path / "out"))
    assert [cluster.name for cluster in report.clusters] == ["Pair"]
    assert (report.exit_code, as_json(report)[0]["standing"]) == (1, "not as expected")


def test_load_and_availability_read_a_cluster(pair):
    loaded, figures = quorate.load(str(pair)), quorate.availability(str(pair))
    assert (loaded.family.name, loaded.config.name) == ("windows", "Pair")
    assert (figures.exit_code, figures.reason) == (0, None)
    assert as_json(figures)["reliability"]


@pytest.mark.usefixtures("silent")
@pytest.mark.parametrize(
    "call",
    [
        *(getattr(quorate, name) for name in ("check", "verify", "advise", "recheck")),
        quorate.load,
        quorate.availability,
        lambda path: quorate.compare(path, path),
        lambda path: quorate.review(path, output="out"),
        lambda path: quorate.audit(path, output="out"),
    ],
)
def test_missing_file_raises_input_error_with_its_place(call, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with pytest.raises(quorate.InputError) as raised:
        call("missing.toml")
    assert raised.value.place.source == "missing.toml"


def test_unknown_claim_and_no_file_raise_input_error(pair):
    with pytest.raises(quorate.InputError, match="there is no property 'nonsense'"):
        quorate.check(pair, claims=["nonsense"])
    with pytest.raises(quorate.InputError, match="name a file"):
        quorate.check()
