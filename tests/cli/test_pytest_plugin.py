"""`pytest cluster.toml`: one test for each claim about the cluster."""

from importlib.metadata import entry_points

import pytest

from quorate.checker.installed import family_named
from tests.cli.small_inputs import COROSYNC

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once", "without_fixes")]

pytest_plugins = ("pytester",)

THREE = """\
version = "2008"
nodes = ["A", "B", "C"]

[quorum]
mode = "node-majority"

[survives]
crash = 2
any_two = false
"""

TWO = THREE.replace(', "C"', "").replace("crash = 2", "crash = 0")


INSTALLED = any(one.name == "quorate" for one in entry_points(group="pytest11"))
PLUGIN = () if INSTALLED else ("-p", "quorate.pytest_plugin")
"""pytest finds an installed plugin by itself; naming it again is an error."""


@pytest.fixture
def collected(pytester):
    """Runs pytest on files in their own folder."""

    def ran(*arguments, runner=pytester.runpytest_inprocess, **files):
        for name, text in files.items():
            (pytester.path / f"{name}.toml").write_text(text, encoding="utf-8")
        return runner(*PLUGIN, *arguments)

    return ran


def counted(result) -> tuple[int, ...]:
    """The numbers of failed, passed and skipped tests."""
    found = result.parseoutcomes()
    return tuple(found.get(outcome, 0) for outcome in ("failed", "passed", "skipped"))


def test_a_property_that_is_required_by_name_is_a_test(collected):
    text = TWO + 'properties = ["survives-freeze"]\n'
    assert counted(collected("two.toml", "-k", "survives-freeze", two=text)) == (1, 0, 0)


def test_a_claim_that_does_not_hold_fails_with_its_run_explained(collected):
    result = collected("three.toml", "-k", "survives-crash or no-split-brain", three=THREE)
    result.stdout.fnmatch_lines(
        [
            "*survives-crash(2)*",
            "property: the cluster runs without interruption through 2 node crashes*",
            "1. * crashes.*",
            'Replay: quorate show "quorate1:*',
        ]
    )
    assert counted(result) == (1, 2, 0)


def test_a_vacuous_requirement_fails_as_in_check(collected, pytester):
    """In a new process, the plugin has to import the families itself."""
    selected = ("-k", "planned-stop or minority")
    result = collected("two.toml", *selected, runner=pytester.runpytest_subprocess, two=TWO)
    assert counted(result) == (1, 1, 0)
    result.stdout.fnmatch_lines(["*the cluster refuses every planned stop*"])


def test_files_that_nobody_names_are_left_alone(collected, pytester):
    assert collected(three=THREE, pyproject="").ret == pytest.ExitCode.NO_TESTS_COLLECTED
    pytester.makeini("[pytest]\nquorate_files = thr*.toml\n")
    result = collected("--collect-only", "-q")
    result.stdout.fnmatch_lines(["three.toml::no-split-brain"])


def test_equal_file_names_outside_the_root_folder_have_different_ids(collected, pytester):
    for folder in "ab":
        (pytester.mkdir(folder) / "c.toml").write_text(THREE, encoding="utf-8")
    root = pytester.mkdir("root")
    result = collected("--collect-only", "-q", f"--rootdir={root}", "a/c.toml", "b/c.toml")
    result.stdout.fnmatch_lines(["*a/c.toml::no-split-brain", "*b/c.toml::no-split-brain"])


def test_what_cannot_be_read_is_one_sentence(collected):
    result = collected("bad.toml", bad="x = 1\n")
    assert result.ret == pytest.ExitCode.INTERRUPTED
    result.stdout.fnmatch_lines(["*bad.toml:1: x: unknown key 'x'*"])
    result.stdout.no_fnmatch_line("*Traceback*")


def test_an_accepted_finding_is_an_expected_failure_and_an_unmatched_one_a_warning(collected):
    entries = "".join(
        f'[[accept]]\nclaim = "{claim}"\nreason = "we know"\n'
        for claim in ("survives-crash(2)", "no-such-claim")
    )
    result = collected("three.toml", "-rx", "-k", "survives-crash", three=THREE + entries)
    assert (result.ret, result.parseoutcomes()["xfailed"]) == (0, 1)
    assert "accepted: we know" in result.stdout.str()
    assert "'no-such-claim' matches no finding" in result.stdout.str()


SPEC = """\
import quorate as q


class Node(q.Sort):
    pass


class Counter({base}):
    n: int = 0

    @q.action
    def count(self):
        self.n = 1

    @q.always
    def stays_zero(self):
        return self.n == 0
"""


@pytest.mark.parametrize(
    "text",
    [
        SPEC.format(base="q.Crashes, nodes=Node, max_crashes=1, shared=['n']").replace(
            "count(self):", "count(self, node: Node):\n        q.require(node not in self.down)"
        ),
        SPEC.format(base="\n    q.Spec,\n"),
        SPEC.format(base="q.Spec") + "def test_own(): pass\n",
        "from base import Counter\nclass Derived(Counter): pass\n",
        "from base import *\nclass A(Counter):\n @q.action\n def test_and_set(self): self.n = 2\n",
        "import quorate, base\nMade = type('Made', (base.Counter,), {'__module__': __name__})\n",
    ],
    ids=["mixin", "wrapped", "with a test", "imported base", "test_and_set", "factory"],
)
@pytest.mark.parametrize("arguments", [["my_spec.py"], ["-o", "quorate_files=my_*.py"]])
def test_every_spec_that_check_finds_is_collected(pytester, text, arguments):
    pytester.makepyfile(
        base=SPEC.format(base="q.Spec"), my_spec=text, my_helper="class A(int): ..."
    )
    _, _, failed = pytester.inline_run(*PLUGIN, *arguments).listoutcomes()
    assert {one.nodeid.partition("[")[0] for one in failed} == {"my_spec.py::stays-zero"}


@pytest.mark.parametrize("name", ["setup", "lock_test"])
def test_a_spec_on_the_command_line_may_have_any_file_name(pytester, name):
    derived = "from base import Counter\nclass Derived(Counter): pass\n"
    pytester.makepyfile(base=SPEC.format(base="q.Spec"), **{name: derived})
    assert pytester.inline_run(*PLUGIN, f"{name}.py").countoutcomes()[2] == 1


@pytest.mark.parametrize("arguments", [["lab"], ["lab/build.ps1"], ["-o", "quorate_files=*.ps1"]])
@pytest.mark.usefixtures("without_fixes")
def test_a_build_script_is_collected(pytester, arguments):
    script = "New-Cluster -Name Lab -Node A, B\nSet-ClusterQuorum -NodeMajority\n"
    (pytester.mkdir("lab") / "build.ps1").write_text(script, encoding="utf-8")
    pytester.inline_run(*PLUGIN, *arguments, "-k", "survives-crash").assertoutcome(failed=1)


def test_a_module_of_another_program_is_left_alone(pytester):
    text = '">>> 1\\n1"\nfrom . import __name__ as _\nCLAIMS = ["sub"]\nclass E(Exception): pass\n'
    (pytester.mkpydir("app") / "tokens.py").write_text(text, encoding="utf-8")
    pytester.inline_run(*PLUGIN, "--doctest-modules", "app/tokens.py").assertoutcome(passed=1)


def test_a_size_fails_if_the_smaller_size_that_refutes_it_is_deselected(pytester):
    text = SPEC.format(base="q.Spec").replace("pass", "sizes = (2, q.ANY)")
    pytester.makepyfile(my_spec=text.replace("count(self)", "count(self, node: Node)"))
    pytester.inline_run(*PLUGIN, "my_spec.py", "-k", "zero and any").assertoutcome(failed=1)


def test_a_spec_in_a_test_module_is_a_fixture(pytester):
    pytester.makepyfile(test_own=SPEC.format(base="q.Spec") + "def test_own(): pass\n")
    pytester.inline_run(*PLUGIN, "test_own.py").assertoutcome(passed=1)


CRM = "node 1: oak\nnode 2: elm\nprimitive web Dummy \\\n  op monitor interval=10s\n"


@pytest.fixture
def linux(pytester):
    """Collects in this process, beside a Pacemaker cluster in `pair` and a Proxmox one in `pve`."""
    files = {"pair/corosync.conf": COROSYNC, "pair/cluster.crm": CRM, "pair/notes.md": "quorum"}
    folder = family_named("proxmox").examples()["proxmox-pair"].text
    for name, text in (files | {f"pve/{name}": text for name, text in folder.items()}).items():
        (pytester.path / name).parent.mkdir(parents=True, exist_ok=True)
        (pytester.path / name).write_text(text, encoding="utf-8")

    def items(*arguments):
        return pytester.inline_genitems(*PLUGIN, *arguments)[0]

    return items


@pytest.mark.parametrize(
    ("arguments", "family", "name"),
    [
        ("pair/corosync.conf", "corosync", "pair/corosync.conf"),
        ("pair/corosync.conf pair/cluster.crm", "pacemaker", "pair/cluster.crm"),
        ("pair", "pacemaker", "pair/cluster.crm"),
        ("-o quorate_files=*.crm", "pacemaker", "pair/cluster.crm"),
        ("-o quorate_files=c*.c* pair", "pacemaker", "pair/cluster.crm"),
        ("pve", "proxmox", "pve"),
        ("-o quorate_files=pve", "proxmox", "pve"),
        ("-o quorate_files=resources.cfg", "proxmox", "pve"),
        ("pve/storage.cfg pve/corosync.conf pve/ha pve/nodes", "proxmox", "pve/corosync.conf"),
    ],
)
def test_a_linux_cluster_has_one_test_for_each_claim(linux, arguments, family, name):
    items = linux(*arguments.split())
    loaded = items[0].parent.loaded
    assert loaded.family.name == family
    claims = loaded.family.claims(loaded.config)
    assert [item.nodeid for item in items] == [f"{name}::{claim.title}" for claim in claims]


def test_linux_files_beside_tests_are_not_collected(linux, pytester):
    pytester.makepyfile(**{"pair/test_own": "def test_own(): pass"})
    for arguments in ([], ["."], ["pair"]):
        assert [item.name for item in linux(*arguments)] == ["test_own"]
    assert linux("pair/notes.md") == []


@pytest.mark.usefixtures("linux")
def test_two_files_are_checked_together_with_the_supplement_beside_them(collected, pytester):
    accept = '[[accept]]\nclaim = "no-split-brain"\nreason = "we know"\n'
    (pytester.path / "pair/cluster.with.toml").write_text(accept, encoding="utf-8")
    result = collected("pair/corosync.conf", "pair/cluster.crm", "-k", "no-split-brain")
    assert counted(result) == (0, 1, 0)
    assert "'no-split-brain' matches no finding" in result.stdout.str()


@pytest.mark.usefixtures("linux")
def test_selecting_an_optional_property_does_not_require_it(pytester):
    pytester.inline_run(*PLUGIN, "pve", "-k", "after-freeze").assertoutcome(passed=1)


def test_an_ordinary_project_does_not_import_the_families(pytester):
    pytester.makepyfile(
        test_own="import sys\ndef test(): assert 'quorate.families' not in sys.modules"
    )
    pytester.makefile(".txt", **{"docs/usage": ">>> 1\n1\n"})
    pytester.makefile(".md", **{"empty/notes": "Nothing."})
    pytester.makefile(".conf", corosync=COROSYNC)
    result = pytester.runpytest_subprocess(*PLUGIN, "test_own.py", "empty", "docs/usage.txt")
    assert counted(result) == (0, 2, 0)


@pytest.mark.parametrize(("nodes", "outcome"), [("A", "failed"), ("AB", "xfailed")])
def test_a_property_fails_unless_each_fatal_fault_is_accepted(collected, nodes, outcome):
    entries = (
        f'[[accept]]\nclaim = "survives-crash(1)"\nfault = "crash {node}"\nreason = "we know"\n'
        for node in nodes
    )
    text = TWO.replace("crash = 0", "crash = 1") + "".join(entries)
    collected("two.toml", "-k", "survives-crash", two=text).assert_outcomes(**{outcome: 1})
