"""The rules in conftest.py and in_parts.py, which make sure that CI runs every test function."""

from subprocess import CompletedProcess
from xml.etree import ElementTree

import pytest

from tests import conftest, in_parts

pytest_plugins = ["pytester"]


@pytest.fixture
def run(pytester):
    class Rules:
        pytest_pycollect_makeitem = staticmethod(conftest.pytest_pycollect_makeitem)
        pytest_runtest_makereport = staticmethod(conftest.pytest_runtest_makereport)
        pytest_make_collect_report = staticmethod(conftest.pytest_make_collect_report)

    def outcomes(source, *arguments):
        pytester.makeini("[pytest]\nmarkers = swept")
        pytester.makepyfile(test_it=f"import pytest\nfrom tests.sweeping import *\n{source}")
        return pytester.runpytest_inprocess(*arguments, plugins=[Rules()]).parseoutcomes()

    return outcomes


@pytest.mark.parametrize("mark", ["swept", "pytest.mark.parametrize('n', more([1, 2]))"])
def test_a_function_with_only_swept_cases_is_rejected(run, mark):
    assert run(f"@{mark}\ndef test(n): pass", "-m", "not swept") == {"errors": 1}


def test_a_swept_case_can_be_selected_by_its_id(run):
    source = "@pytest.mark.parametrize('n', one_in(2, [1, 2]))\ndef test(n): pass"
    assert run(source, "test_it.py::test[2]") == {"passed": 1}


@pytest.mark.parametrize(
    ("ci", "source", "outcome"),
    [
        ("", "def test(): pytest.skip('no dot')", "skipped"),
        ("true", "def test(): pytest.skip('no dot')", "failed"),
        ("true", "@pytest.mark.skip('no dot')\ndef test(): pass", "errors"),
        ("true", "pytest.importorskip('absent_module')", "errors"),
        ("true", "def test(): pytest.skip('needs QUORATE_TLC')", "skipped"),
        ("true", "def test(): pytest.xfail()", "xfailed"),
    ],
)
def test_an_unexpected_skip_fails_in_ci(run, monkeypatch, ci, source, outcome):
    monkeypatch.setenv("CI", ci)
    assert run(source) == {outcome: 1}


@pytest.mark.parametrize(("codes", "expected"), [((0, 5), 0), ((1, 5), 1), ((5, 5), 1)])
def test_a_part_may_select_no_test_but_the_whole_run_may_not(
    tmp_path, monkeypatch, codes, expected
):
    def run_part(files, _options):
        code = int(files[0].name)
        cases = "" if code == pytest.ExitCode.NO_TESTS_COLLECTED else "<testcase/>"
        return CompletedProcess([], code, ""), [ElementTree.XML(f"<testsuite>{cases}</testsuite>")]

    monkeypatch.setattr(in_parts, "parts", lambda: [[in_parts.TESTS / str(code)] for code in codes])
    monkeypatch.setattr(in_parts, "run_part", run_part)
    assert in_parts.main(tmp_path / "report.xml") == expected
