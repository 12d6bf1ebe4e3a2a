"""quorate.toml says what every command checks, and its coverage never shrinks silently."""

import json
import re
import shutil
import tomllib
from pathlib import Path, PurePosixPath

import jsonschema
import pytest

import quorate as api
from benchmarks.databases import written
from benchmarks.repositories import corosync_conf, etcd_compose
from quorate.inputs.changed import read_changed
from quorate.inputs.loading import read_inputs
from quorate.inputs.project import Omission, Project
from tests.cli.running import quorate, refused
from tests.cli.test_pytest_plugin import PLUGIN

pytestmark = pytest.mark.usefixtures("asked_once", "without_fixes")
pytest_plugins = ("pytester",)

ROOT = Path(__file__).parents[2]
SETUP = (
    "#!/bin/sh\npcs cluster setup web w1 w2 w3 --start --enable\n"
    'pcs stonith create pdu fence_apc_snmp pcmk_host_map="w1:1;w2:2;w3:3" ip=192.0.2.9\n'
)
ADDRESS = "pcs resource create vip ocf:heartbeat:IPaddr2 ip=192.0.2.10 op monitor interval=10s\n"
OPERATOR = "apiVersion: postgresql.cnpg.io/v1\nkind: Cluster\nmetadata:\n  name: wiki\n"
TWO_CRASHES = "survives.crash = 2\n"
SPEC = """\
from pathlib import Path, PurePosixPath
import quorate as q

Path("ran").touch()

class Switch(q.Spec):
    is_on: bool = False

    @q.action
    def flip(self):
        self.is_on = not self.is_on

    @q.always
    def is_on_or_off(self):
        return self.is_on or not self.is_on
"""
RULED_SPEC = f"""from lib.rules import IS_ALLOWED
{SPEC}
    @q.always
    def is_allowed(self):
        return IS_ALLOWED or not self.is_on
"""


def entry(name, *files, more=""):
    return f'[[clusters]]\nname = "{name}"\nfiles = {json.dumps(files)}\n{more}\n'


LAB = entry("lab", "lab/corosync.conf")
BASELINE = entry("old", "old/corosync.conf", more='with = "old/needs.toml"\nbaseline = true')
SWITCH = 'allow_unlisted = true\n[[specs]]\nname = "switch"\nfiles = ["switch.py"]\n'
UNCHECKED = '[[unchecked]]\npath = "wiki"\nreason = "this operator is not supported"\n'


@pytest.fixture(autouse=True)
def repository(pytester, monkeypatch):
    files = {
        "lab/corosync.conf": corosync_conf("lab"),
        "old/corosync.conf": corosync_conf("old"),
        "old/needs.toml": TWO_CRASHES,
        "wiki/cluster.yaml": OPERATOR,
        "quorate.toml": LAB + BASELINE + UNCHECKED,
    }
    shutil.copytree(written(pytester.path / "head", files), pytester.path / "base")
    monkeypatch.chdir(pytester.path / "head")


def change(files):
    written(Path(), files)


def warnings_of(report):
    return [f.text for f in report.report.findings if f.mark.value == "warning"]


def unlisted():
    return [gap.place.source for gap in read_inputs(["."]).gaps if gap.is_unlisted]


@pytest.mark.slow
def test_a_baseline_is_shown_but_does_not_have_to_pass(golden):
    formats = ("--junit", "o.xml", "--sarif", "o.sarif", "--markdown", "o.md")
    run = quorate("check", *formats, "--annotate-failures", env={"GITHUB_ACTIONS": "true"})
    assert (run.returncode, run.stderr) == (0, "")
    golden(run.stdout)
    assert "### `old (old/corosync.conf)` BASELINE: 1 failure" in Path("o.md").read_text()
    assert 'failures="0" errors="0" skipped="1"' in Path("o.xml").read_text().splitlines()[1]
    results = json.loads(Path("o.sarif").read_text())["runs"][0]["results"]
    assert {result["level"] for result in results} <= {"warning", "note"}


@pytest.mark.slow
def test_every_command_follows_the_file(pytester):
    audit = api.audit(".", output="../audit")
    assert (audit.exit_code, [*audit.totals().items()]) == (0, [("BASELINE", 1), ("PASS", 1)])
    assert "Not checked: wiki" in Path("../audit/index.html").read_text(encoding="utf-8")
    review = api.review("quorate.toml", output="../review")
    assert (review.exit_code, len(review.clusters), len(review.gaps)) == (0, 2, 1)
    for argument in (".", "quorate.toml"):
        run = pytester.inline_run(*PLUGIN, "-k", "survives-crash", argument)
        [skipped] = run.listoutcomes()[1]
        assert (run.ret, "baseline" in skipped.wasxfail) == (0, True)


def test_a_part_of_the_repository_is_read_by_its_entries():
    for argument in ("old", "old/corosync.conf", "old/needs.toml"):
        [loaded] = read_inputs([argument]).loaded
        assert (loaded.listed_as, Path(loaded.supplement).name) == ("old", "needs.toml")
    assert len(read_inputs(["old/corosync.conf", "old/needs.toml"]).loaded) == 1


@pytest.mark.slow
def test_the_hook_reads_the_clusters_of_the_changed_files():
    def names(*paths):
        return [loaded.listed_as for loaded in read_changed([*map(Path, paths)]).all_loaded()]

    assert names("README.md", "wiki/cluster.yaml") == []
    assert names("README.md", "old/needs.toml") == ["old"]
    assert names("quorate.toml") == ["lab", "old"]


def test_scripts_run_in_the_listed_order():
    change({"web/setup.sh": SETUP, "web/address.sh": ADDRESS})
    change({"quorate.toml": entry("web", "web/setup.sh", "web/address.sh")})
    [loaded] = read_inputs(["."]).loaded
    assert [resource.name for resource in loaded.config.resources] == ["pdu", "vip"]


@pytest.mark.slow
@pytest.mark.parametrize("text", [None, "totem {\n"])
def test_a_listed_cluster_that_cannot_be_read_fails_even_if_it_is_unchanged(text):
    for folder in ("lab", "../base/lab"):
        shutil.rmtree(folder)
        written(Path(folder), {"corosync.conf": text} if text else {})
    assert [*map(str, read_inputs(["."]).unreadable)] == ["lab/corosync.conf"]
    assert api.compare("../base", ".").exit_code == 2


def test_a_template_that_is_not_rendered_in_the_base_is_unknown():
    shutil.rmtree("../base/lab")
    assert api.compare("../base", ".").exit_code == 3


@pytest.mark.slow
def test_the_name_pairs_a_cluster_whose_files_and_nodes_are_all_new():
    shutil.rmtree("lab")
    pair = re.sub(r"  node \{\n    nodeid: 3[^}]*\}\n", "", corosync_conf("new"))
    change({"b/new.conf": pair, "quorate.toml": entry("lab", "b/new.conf") + BASELINE + UNCHECKED})
    report = api.compare("../base", ".")
    assert [(c.listed_as, c.status.value) for c in report.clusters] == [
        ("lab", "worse"),
        ("old", "same"),
    ]


def test_an_unchanged_cluster_is_not_solved(monkeypatch):
    monkeypatch.setattr("quorate.analysis.changes.revision.solve", None)
    change({"lab/corosync.conf": f"# Reviewed in May.\n{corosync_conf('lab')}", "lab/README": "."})
    report = api.compare("../base", ".")
    assert report.report.verdict == "PASS: 2 same (1 baseline among them)"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "warning"),
    [
        ({"quorate.toml": BASELINE + UNCHECKED}, "lab: The change removes this cluster"),
        ({"quorate.toml": f'exclude = ["lib"]\n{LAB}{BASELINE}{UNCHECKED}'}, "excludes lib from"),
        ({"quorate.toml": f"{LAB}baseline = true\n{BASELINE}{UNCHECKED}"}, "makes lab a baseline"),
        ({"quorate.toml": LAB + BASELINE + UNCHECKED * 2}, None),
        (
            {"quorate.toml": LAB + BASELINE + UNCHECKED + UNCHECKED.replace("wiki", "k8s")},
            "leaves k8s unchecked",
        ),
        ({"kv/compose.yml": etcd_compose()}, "kv/compose.yml is not checked"),
        ({"wiki/cluster.yaml": OPERATOR + "spec:\n  instances: 1\n"}, "edits wiki/cluster.yaml"),
        ({"wiki/cluster.yaml": OPERATOR + "# A comment.\n", "app/web.yaml": "a: 1\n"}, None),
    ],
    ids=range(8),
)
def test_less_coverage_gets_a_warning_with_an_annotation(files, warning):
    change(files)
    for project in (Path("quorate.toml"), Path("../base/quorate.toml")):
        project.write_text(f"allow_unlisted = true\n{project.read_text()}")
    run = quorate("compare", "../base", ".", env={"GITHUB_ACTIONS": "true"})
    annotations = [line for line in run.stderr.splitlines() if line.startswith("::")]
    assert (run.returncode, bool(annotations)) == (0, bool(warning))
    assert not warning or [a for a in annotations if a.startswith("::warning") and warning in a]


def test_adoption_removes_no_cluster_that_it_leaves_unchecked():
    Path("../base/quorate.toml").unlink()
    change({"quorate.toml": LAB + UNCHECKED + UNCHECKED.replace("wiki", "old")})
    assert api.compare("../base", ".").report.verdict == "PASS: 1 same, 2 warnings"


@pytest.mark.slow
@pytest.mark.parametrize("text", [None, "[[clusters]\n"])
def test_a_change_may_add_or_repair_the_file(text):
    Path("../base/quorate.toml").unlink()
    written(Path("../base"), {"quorate.toml": text} if text else {})
    report = api.compare("../base", ".")
    assert [change.status.value for change in report.clusters] == ["same", "same"]
    assert len(warnings_of(report)) == 2


@pytest.mark.slow
@pytest.mark.parametrize(
    "files",
    [
        {"new/corosync.conf": corosync_conf("new")},
        {"new/corosync.conf.j2": corosync_conf("{{ name }}")},
        {"lab/sites.with.toml": TWO_CRASHES},
        {"lab/status.txt": "Votequorum information\nQuorate: No\n"},
        {"tools/address.sh": ADDRESS},
        {"tools/fence": "#!/bin/sh\npcs --force property set stonith-enabled=false\n"},
        {"tools/drain.bash": "crm_attribute --node lab1 --name standby --update on\n"},
        {"saved/crm_mon.xml": '<crm_mon version="2.1.5">\n</crm_mon>\n'},
        {"saved/health.txt": "http://a:2379 is unhealthy: failed to commit proposal\n"},
    ],
    ids=lambda files: next(iter(files)),
)
def test_a_file_that_looks_like_a_cluster_is_listed_or_excluded(files):
    assert unlisted() == []
    change(files)
    assert unlisted() == [*files]
    pattern = f"**/{Path(*files).name}"
    change({"quorate.toml": f'exclude = ["{pattern}"]\n{LAB}{BASELINE}{UNCHECKED}'})
    assert unlisted() == []


@pytest.mark.parametrize(
    ("arguments", "runs"),
    [([], False), (["."], False), (["quorate.toml"], True), ([".", "--run-specs"], True)],
)
@pytest.mark.slow
def test_a_listed_spec_runs_only_on_request(arguments, runs):
    change({"switch.py": SPEC, "other.py": "raise SystemExit(9)", "quorate.toml": SWITCH})
    run = quorate("check", *arguments, "-v")
    assert (run.returncode, Path("ran").exists()) == (0, runs), run.stderr
    assert ("switch.py: a spec runs only if" in run.stdout) != runs


MISTAKES = [
    ('exlude = ["a"]\n' + LAB, 1, "did you mean 'exclude'?"),
    ('exclude = "vendor"\n' + LAB, 1, "write an array here"),
    (LAB + 'baseline = "yes"\n', 5, "write true or false here"),
    (LAB + "availability = 99\n", 5, "there is no key 'availability'"),
    ('[[clusters]]\nfiles = ["a"]\n', 1, "name is missing"),
    ('[[clusters]]\nname = "a"\n', 1, "this entry has no files"),
    ('[[clusters]]\nname = "a"\nfiles = [1]\n', 3, "write a path here"),
    ('[[unchecked]]\npath = "a"\n', 1, "reason is missing"),
]
BEYOND_THE_SCHEMA = [
    (LAB + LAB, 5, "this name is given twice"),
    (entry("a", "../other/corosync.conf"), 3, "this path leaves the repository"),
    (entry("a", "C:/clusters"), 3, "this path leaves the repository"),
    (entry("a", "lab\\corosync.conf"), 3, "separate folders with /"),
    (entry("a", "a.py", "b.py"), 3, "a spec is checked alone"),
    (entry("a", "lab", "lab.with.toml"), 3, "this is a settings file"),
    ("[[clusters]]\nname = lab\n", 2, "text needs quotes"),
]


@pytest.mark.slow
@pytest.mark.parametrize(("text", "line", "words"), MISTAKES + BEYOND_THE_SCHEMA, ids=range(15))
def test_a_mistake_gets_one_sentence_with_its_line(text, line, words):
    change({"quorate.toml": text})
    assert re.match(rf"quorate.toml:{line}: .*{re.escape(words)}", refused(quorate("check")))


def test_the_schema_agrees_with_the_reader_and_the_manual():
    validator = jsonschema.Draft202012Validator(json.loads(quorate("schema", "project").stdout))
    page = (ROOT / "docs/ci.md").read_text(encoding="utf-8")
    [example] = re.findall(r"(?s)```toml\n(.*?)```", page)
    change({"quorate.toml": example})
    validator.validate(tomllib.loads(example))
    assert [e.name for e in Project.read(Path("quorate.toml")).entries] == ["web", "cache", "lease"]
    assert not [text for text, _, _ in MISTAKES if validator.is_valid(tomllib.loads(text))]


def test_a_cluster_file_may_still_have_this_name():
    change({"quorate.toml": 'nodes = ["A", "B", "C"]\nquorum.mode = "node-majority"\n'})
    assert [loaded.family.name for loaded in read_inputs(["quorate.toml"]).loaded] == ["windows"]


def test_a_file_without_entries_only_narrows_the_search():
    change({"quorate.toml": 'exclude = ["old"]\n' + UNCHECKED})
    inputs = read_inputs(["."])
    assert [Path(loaded.source).parts[0] for loaded in inputs.all_loaded()] == ["lab"]
    assert [gap.place.source for gap in inputs.gaps] == ["wiki", "old"]
    assert api.compare("../base", ".").exit_code == 0


def test_the_last_cluster_can_be_retired():
    for folder in ("lab", "old", "wiki"):
        shutil.rmtree(folder)
    change({"quorate.toml": "# Nothing is left.\n"})
    assert quorate("check").stdout.startswith("NOTHING CHECKED: there was no cluster to check")
    assert api.compare("../base", ".").report.verdict == "NOTHING CHECKED: 2 removed, 2 warnings"


@pytest.mark.slow
def test_a_search_from_above_does_not_pass_over_the_file(monkeypatch):
    monkeypatch.chdir("..")
    assert {place.source for place in read_inputs(["."]).unreadable} >= {"head/quorate.toml"}
    [loaded] = read_changed([Path("head/old/needs.toml")]).loaded
    assert loaded.is_baseline


@pytest.mark.slow
def test_two_subfolders_are_compared_by_the_files_above_them():
    files = {"ha/web/setup.sh": SETUP, "ha/web/address.sh": ADDRESS, "ha/specs/a.py": SPEC}
    files["quorate.toml"] = entry("web", *[*files][:2]) + entry("spec", "ha/specs/a.py")
    written(Path("../base"), files)
    change(files | {"ha/web/address.sh": ADDRESS + "pcs property set stonith-enabled=false\n"})
    assert api.compare("../base/ha", "ha").exit_code == 1
    assert api.compare("../base/ha/specs", "ha/specs").exit_code == 0


@pytest.mark.slow
@pytest.mark.parametrize("text", ["replicaCount: 1\n", None])
def test_any_edit_of_an_unchecked_folder_gets_a_warning(text):
    written(Path("../base"), {"wiki/values.yaml": "replicaCount: 3\n"})
    change({"wiki/values.yaml": text} if text else {})
    [warning] = warnings_of(api.compare("../base", "."))
    assert warning.startswith("The change edits wiki/values.yaml, which is not checked")


def test_a_name_in_a_compose_file_hides_no_folder():
    compose = etcd_compose().replace("    image", "    networks:\n      - lab\n    image")
    change({"compose.yml": compose, "quorate.toml": entry("kv", "compose.yml")})
    assert "lab/corosync.conf" in unlisted()


@pytest.mark.slow
def test_a_status_that_the_listed_folder_reads_is_not_called_unchecked():
    change({"lab/status.txt": "Votequorum information\nQuorate: No\n"})
    change({"quorate.toml": entry("lab", "lab") + BASELINE + UNCHECKED})
    assert unlisted() == []
    Path("lab/status.txt").unlink()
    change({"lab/a/b/c/d/status.txt": "Votequorum information\nQuorate: No\n"})
    assert unlisted() == ["lab/a/b/c/d/status.txt"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "code", "warning"),
    [
        ({"lib/rules.py": "IS_ALLOWED = False\n"}, 1, None),
        ({"switch.py": RULED_SPEC.partition("    @q.always\n    def is_allowed")[0]}, 0, "longer"),
    ],
    ids=["helper", "property"],
)
def test_a_baseline_spec_cannot_lose_a_property_silently(files, code, warning):
    listing = f"{SWITCH}baseline = true\n"
    base = {"switch.py": RULED_SPEC, "lib/rules.py": "IS_ALLOWED = True\n", "quorate.toml": listing}
    written(Path("../base"), base)
    change(base | files)
    report = api.compare("../base", ".", run_specs=True)
    assert report.exit_code == code
    assert not warning or [text for text in warnings_of(report) if warning in text]


@pytest.mark.slow
def test_annotations_have_paths_from_the_top_of_the_checkout():
    change({"new/corosync.conf": corosync_conf("new")})
    environment = {"GITHUB_ACTIONS": "true", "GITHUB_WORKSPACE": str(Path.cwd().parent)}
    run = quorate("compare", "../base", ".", env=environment)
    assert run.stderr.startswith("::warning file=head/new/corosync.conf,")


@pytest.mark.parametrize(("path", "matches"), [("a/b", True), ("a/x/y/b", True), ("a/xb", False)])
def test_two_stars_stand_for_any_number_of_folders(path, matches):
    assert Omission("a/**/b", "").matches(PurePosixPath(path)) is matches
