"""What users stored with a release opens in every later one.

`testdata/releases/COMMIT/` was made by that commit and is never rewritten. Its README says what is
in it.
"""

import json
import os
import re
import shutil
import sys
import zipfile
from functools import reduce
from itertools import product, takewhile
from operator import getitem
from pathlib import Path
from xml.etree import ElementTree

import jsonschema
import pytest

from quorate.checker.installed import families
from tests.cli.running import quorate, refused
from tests.sweeping import more, swept

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

RELEASES = Path(__file__).parent / "testdata" / "releases"
ALL = (
    *("7511d6a", "462b617b", "7ad01d74", "7ca1039f", "cc4b7204"),
    *("8c3f4235", "7d83de83", "30e3528a", "c5de439d", "4711981a"),
)
FIRST, SECOND, THIRD, FOURTH, FIFTH, SIXTH, SEVENTH, EIGHTH, NINTH, TENTH = ALL


def stored(release, folder):
    with zipfile.ZipFile(RELEASES / release / "stored.zip") as archive:
        return [name for name in archive.namelist() if name.startswith(f"{folder}/")]


@pytest.fixture
def files(request, tmp_path, monkeypatch):
    """Unpacks the files of a release, by default the second, into the working directory."""
    release = getattr(request, "param", SECOND)
    with zipfile.ZipFile(RELEASES / release / "stored.zip") as archive:
        archive.extractall(tmp_path)
    if release == SECOND:
        # Stored traces and certificates need this claim file, which used names that are gone.
        shutil.copy(RELEASES.parents[1] / "families" / "lease.py", tmp_path)
    monkeypatch.chdir(tmp_path)
    return tmp_path


def read_json(path):
    return json.loads(Path(path).read_text(encoding="utf-8"))


REMOVED_KEYS = {"same_with_other_nodes", "not_compared"}
"""These lists of `advise` were always empty."""


def keys(data, path=""):
    """The path of every key, except the names of a model's variables."""
    if isinstance(data, list):
        return {key for item in data for key in keys(item, path)}
    if not isinstance(data, dict) or path.endswith((".initial", ".state", ".inputs")):
        return set()
    names = data.keys() - REMOVED_KEYS
    return {key for one in names for key in (f"{path}.{one}", *keys(data[one], f"{path}.{one}"))}


@pytest.mark.parametrize(
    ("command", "code"),
    [
        (
            "check pair.toml --property no-split-brain --property survives-crash(1) "
            "--property right-owner",
            1,
        ),
        ("verify lease.py", 1),
        ("availability cluster.toml", 0),
        ("advise cluster.toml", 0),
        # The release passed this change, although a requirement begins to fail.
        ("compare fleet/single.toml cluster.toml", 1),
        ("recheck lease-certificates", 0),
        ("show lines/survives-crash-1.txt", 0),
    ],
)
@pytest.mark.usefixtures("without_fixes")
def test_json_has_the_released_keys_and_exit_code(files, command, code):
    run = quorate(*command.split(), "--json")
    assert run.returncode == code, run.stderr
    released = keys(read_json(files / "results" / f"{command.split()[0]}.json"))
    assert released
    assert not released - keys(json.loads(run.stdout))


def schema_keys(schema, root, path="", seen=()):
    """The path of every key that a JSON Schema describes, and of every constant."""
    if not isinstance(schema, dict):
        return
    if (reference := schema.get("$ref")) and reference not in seen:
        target = root
        for part in reference.split("/")[1:]:
            target = target[part]
        yield from schema_keys(target, root, path, (*seen, reference))
    yield from (f"{path}={value}" for value in schema.get("enum", ()))
    if "const" in schema:
        yield f"{path}={schema['const']}"
    for name, inner in schema.get("properties", {}).items():
        yield f"{path}.{name}"
        yield from schema_keys(inner, root, f"{path}.{name}", seen)
    nested = [schema.get(word) for word in ("items", "additionalProperties", "then", "else")]
    nested += [inner for word in ("oneOf", "anyOf", "allOf") for inner in schema.get(word, ())]
    for inner in nested:
        yield from schema_keys(inner, root, path, seen)


@pytest.mark.parametrize(
    ("files", "what"),
    [
        (FIRST, "cluster"),
        (SECOND, "cluster"),
        (FIFTH, "cluster"),
        (SIXTH, "cluster"),
        (SEVENTH, "cluster"),
        *product((EIGHTH, NINTH, TENTH), ("cluster", "settings", "project")),
        *((release, "results") for release in ALL[1:]),
    ],
    indirect=["files"],
)
def test_the_schema_has_every_released_key_and_value(files, what):
    released = read_json(files / "results" / f"schema-{what}.json")
    current = json.loads(quorate("schema", what).stdout)
    released_keys = set(schema_keys(released, released))
    assert len(released_keys) > (10 if what == "project" else 50)
    lost = released_keys - set(schema_keys(current, current))
    # Any property can be required, so the schema accepts these names without listing them.
    for key in [key for key in lost if key.startswith(".survives.properties=")]:
        required = current["properties"]["survives"]["properties"]["properties"]
        jsonschema.validate([key.partition("=")[2]], required)
        lost.remove(key)
    assert not lost


# Stored files


@pytest.mark.parametrize("command", ["check", "verify", "audit", "availability"])
def test_stored_results_satisfy_todays_schema(files, command):
    schema = json.loads(quorate("schema", "results").stdout)
    jsonschema.Draft202012Validator(schema).validate(read_json(files / f"results/{command}.json"))


@pytest.mark.usefixtures("files")
@pytest.mark.parametrize("line", stored(SECOND, "lines"))
def test_a_stored_trace_line_is_shown(line):
    claims = ["--claims", "lease.py"] if "one-client" in line else []
    run = quorate("show", line, *claims)
    assert run.returncode == 0, run.stderr
    assert re.search(r"^ *1\. ", run.stdout, re.MULTILINE)


@pytest.mark.usefixtures("files")
@pytest.mark.parametrize(
    ("arguments", "count"), [("certificates", 2), ("lease-certificates --against lease.py", 1)]
)
def test_stored_certificates_are_confirmed(arguments, count):
    run = quorate("recheck", *arguments.split(), "--json")
    assert run.returncode == 0, run.stdout + run.stderr
    assert len({result["claim"] for result in json.loads(run.stdout)}) == count


def test_a_cover_keeps_its_released_title_in_certificates_and_is_chosen_by_both_titles(files):
    promise = 'survives.in_order = [{ faults = ["planned-stop", "planned-stop"] }]'
    text = f'version = "2008"\nnodes = ["A", "B", "C"]\nquorum.mode = "node-majority"\n{promise}\n'
    (files / "never.toml").write_text(text, encoding="utf-8")
    claim = "survives-planned-stop-then-planned-stop"
    for title in (f"{claim}, cover", f"{claim}, premise"):
        assert quorate("check", "never.toml", "--property", title, "-o", "out").returncode == 4
    run = quorate("recheck", "out", "--against", "never.toml", "--complete", "--json")
    gaps = {result["claim"]: result["gap"] for result in json.loads(run.stdout)}
    assert (gaps[f"{claim}, premise"], gaps[claim]) == (None, "never happens")
    assert f"CONFIRMED  {claim} NEVER HAPPENS" in quorate("recheck", "out").stdout


@pytest.mark.usefixtures("files")
def test_a_stored_proof_about_reboots_as_crashes_is_not_one_about_todays_reboots():
    run = quorate("recheck", "reboot-certificates", "--jobs", 1)
    assert run.returncode == 0, run.stdout + run.stderr
    assert run.stdout.startswith("CONFIRMED FOR OTHER RULES  survives-reboot  ")
    against = quorate("recheck", "reboot-certificates", "--against", "reboot.toml", "--jobs", 1)
    assert (against.returncode, "prove it again" in against.stdout) == (1, True)


@pytest.mark.usefixtures("files")
def test_a_stored_supplement_is_read_with_its_export():
    run = quorate("convert", "export", "--with", "export.more.toml")
    assert run.returncode == 0, run.stderr
    assert re.search(r'^writes_to = .*"Mounted volume L"', run.stdout, re.MULTILINE)
    assert 'site = "Mainz"' in run.stdout


def test_an_audit_into_a_stored_folder_rewrites_it_and_exits_with_4(files):
    released = keys(read_json(files / "audit" / "audit.json"))
    run = quorate("audit", "fleet", "-o", "audit", "--json")
    assert run.returncode == 4, run.stdout + run.stderr
    assert json.loads(run.stdout) == read_json(files / "audit" / "audit.json")
    assert released - keys(json.loads(run.stdout)) == {".claims.in_names_of"}
    assert "Single" in (files / "audit" / "index.html").read_text(encoding="utf-8")


# The third and later releases


def stored_commands(release):
    with zipfile.ZipFile(RELEASES / release / "stored.zip") as archive:
        return json.loads(archive.read("results/commands.json"))


# In CI, a quicker row covers each of these families and file formats.
SWEPT_COMMANDS = {
    THIRD: {"check-corosync", "check-pacemaker", "check-proxmox", "check-spec"},
    FOURTH: {"check-etcd", "check-patroni", "check-sentinel", "advise"},
    FIFTH: {"check-ansible", "check-faults", "check-kubernetes"},
    SIXTH: {"check-spec-crashes"},
    EIGHTH: {"check-objectives", "check-replicas", "check-spec-unbounded"},
}
SWEPT_CERTIFICATES = {
    FOURTH: {"family"},
    FIFTH: {"ansible", "compose", "faults", "kubernetes", "pcs", "powershell"},
    SIXTH: {"etcd", "hana"},
    SEVENTH: {"settings-file"},
    EIGHTH: {"spec-sliced"},
}


def rows(releases, names_of, swept_names):
    return [
        pytest.param(release, name, marks=swept if name in swept_names.get(release, ()) else ())
        for release in releases
        for name in names_of(release)
    ]


def stored_certificates(release):
    return sorted({path.split("/")[1] for path in stored(release, "certificates")})


of_third = pytest.mark.parametrize("files", [THIRD], indirect=True)


@pytest.fixture
def own_families(files, monkeypatch):
    """Installs the families that were written as the manual of the release says."""
    for plugin in files.glob("family/votes.py"):
        ported = plugin.read_text(encoding="utf-8").replace("quorate.system.spec", "quorate.spec")
        plugin.write_text(ported, encoding="utf-8")
    monkeypatch.syspath_prepend(files / "family")
    monkeypatch.setenv("PYTHONPATH", str(files / "family"), prepend=os.pathsep)
    for name in ("votes", "store", "ministore"):
        monkeypatch.delitem(sys.modules, name, raising=False)
    families.cache_clear()
    yield
    for name in ("votes", "store", "ministore"):
        sys.modules.pop(name, None)
    families.cache_clear()


# The release stated the assumptions behind these proofs only in notes.
CONDITIONAL = {
    "check-pacemaker": {
        "survives-crash(1)",
        "survives-isolation(1)",
        "no-dual-activity",
        "comes-back-after-crash",
    },
    "check-hana": {"survives-isolation(1)"},
}


def verdicts_in(results):
    findings = (finding for cluster in results for finding in cluster["findings"])
    return {(f["claim"], f["verdict"], f.get("accepted")) for f in findings if f["kind"] == "claim"}


@pytest.mark.usefixtures("own_families")
@pytest.mark.parametrize(
    ("files", "name"),
    rows(ALL[2:], stored_commands, SWEPT_COMMANDS),
    indirect=["files"],
)
def test_a_stored_command_has_its_keys_verdicts_and_exit_code(files, name, request):
    recorded = read_json("results/commands.json")[name]
    released = read_json(files / "results" / f"{name}.json")
    if not any(key.endswith(".fix") for key in keys(released)):
        request.getfixturevalue("without_fixes")
    if name in {"check-sentinel", "what-if-sentinel"}:
        # The release overlooked protected mode. Its results are right once that is switched off.
        assert quorate("what-if", "sentinel", "crash cache1").returncode == 3
        for path in files.glob("sentinel/*/*.conf"):
            path.write_text(path.read_text(encoding="utf-8") + "protected-mode no\n", "utf-8")
    command = ["--property" if word == "--claim" else word for word in recorded["command"]]
    if command[:2] == ["simulate", "specs/jobs.py"]:
        command += ["--runs", 50]  # A seed need not give the same run in another release.
    run = quorate(*command, "--json")
    assert run.returncode == recorded["exit_code"], run.stdout + run.stderr
    current = json.loads(run.stdout)
    # Which keys a step has depends on its action, and check may find another shortest run.
    assert not {key for key in keys(released) - keys(current) if ".steps." not in key}
    if name.startswith("check"):
        assert {
            (claim, "proved on condition" if claim in CONDITIONAL.get(name, ()) else verdict, why)
            for claim, verdict, why in verdicts_in(released)
        } <= verdicts_in(current)
        schema = json.loads(quorate("schema", "results").stdout)
        jsonschema.Draft202012Validator(schema).validate(released)


@pytest.mark.usefixtures("own_families")
@pytest.mark.parametrize(
    ("files", "line"),
    [(release, line) for release in ALL[2:] for line in stored(release, "lines")],
    indirect=["files"],
)
def test_a_line_of_a_spec_or_family_is_replayed_whole(files, line):
    claims = ["--claims", files / "specs"] if line.startswith("lines/spec-") else []
    run = quorate("show", line, *claims)
    assert run.returncode == 0, run.stderr
    assert "every step is valid" in run.stdout
    assert "The current model does not allow" not in run.stdout


@of_third
@pytest.mark.usefixtures("own_families")
@pytest.mark.parametrize(
    ("folder", "against"),
    [
        ("corosync", "corosync/corosync.conf --with corosync/with.toml"),
        ("proxmox", "proxmox --with proxmox.with.toml"),
        ("pacemaker", "pacemaker/early-mount.crm --with pacemaker/with.toml"),
        ("spec", "specs/lock_server.py"),
        ("family", "family/three.votes"),
    ],
)
def test_certificates_of_the_third_release_are_confirmed_for_their_files(folder, against):
    run = quorate("recheck", f"certificates/{folder}", "--against", *against.split(), "--json")
    assert run.returncode == 0, run.stdout + run.stderr
    assert json.loads(run.stdout)


@of_third
def test_a_certificate_of_the_third_release_is_rejected_for_a_changed_cluster(files):
    path = files / "pacemaker" / "early-mount.crm"
    text = path.read_text(encoding="utf-8")
    path.write_text(text.replace("enabled=true", "enabled=false"), encoding="utf-8")
    against = ("--against", path, "--with", "pacemaker/with.toml")
    run = quorate("recheck", "certificates/pacemaker", *against)
    assert (run.returncode, "stonith_enabled was true and is false" in run.stdout) == (1, True)


@pytest.mark.usefixtures("own_families")
@pytest.mark.parametrize(
    ("files", "name"),
    rows(ALL[3:], stored_certificates, SWEPT_CERTIFICATES),
    indirect=["files"],
)
def test_certificates_of_later_releases_are_confirmed_for_their_files(files, name):
    _, *arguments = read_json("results/commands.json")[f"check-{name}"]["command"]
    against = takewhile(lambda word: word != "--property", arguments)
    run = quorate("recheck", files / "certificates" / name, "--against", *against, "--json")
    assert run.returncode == 0, run.stdout + run.stderr
    assert json.loads(run.stdout)


def alerts(results):
    """Leaves out primaryLocationLineHash, which releases before the eighth did not write."""
    every = ((r["ruleId"], *pair) for r in results for pair in r["partialFingerprints"].items())
    return {alert for alert in every if alert[1] != "primaryLocationLineHash"}


@pytest.mark.parametrize(
    ("files", "name"),
    [
        *((SIXTH, name) for name in ("windows", "corosync", "spec", "unreadable")),
        *more([(SIXTH, "pacemaker"), (SIXTH, "etcd")]),
        *((SEVENTH, name) for name in ("accepted-fault", "other-fault", "compare")),
        *((EIGHTH, name) for name in ("project", "settings-objectives")),
        *((NINTH, name) for name in ("ride-out", "settings-ride-out", "spec-clock", "spec-solved")),
        *((TENTH, name) for name in ("sql-script", "unread-lines", "sticky")),
    ],
    indirect=["files"],
)
@pytest.mark.usefixtures("without_fixes")
def test_junit_names_and_sarif_fingerprints_are_kept(files, name):
    """CI services track a test's history and an alert's dismissal by these identifiers."""
    released = read_json(files / "results" / "reports.json")[name]
    run = quorate(*released["command"], "--junit", "out.xml", "--sarif", "out.sarif")
    assert run.returncode == released["exit_code"], run.stdout + run.stderr
    assert set(map(tuple, released["junit"])) <= {
        (suite.get("name"), case.get("classname"), case.get("name"))
        for suite in ElementTree.parse("out.xml").iter("testsuite")
        for case in suite.iter("testcase")
    }
    current = read_json("out.sarif")["runs"][0]["results"]
    errors = alerts(result for result in released["sarif"] if result["level"] == "error")
    assert errors <= alerts(result for result in current if result["level"] == "error")
    assert all(result["partialFingerprints"] for result in current)
    assert alerts(current) <= alerts(released["sarif"])
    # An accepted finding no longer raises an alert.
    accepted = {"project": "survives-site(1)", "unread-lines": "note-warning"}.get(name)
    assert accepted not in [result["ruleId"] for result in current]
    for result in (result for result in released["sarif"] if result["ruleId"] != accepted):
        if "primaryLocationLineHash" in result["partialFingerprints"]:
            assert result["partialFingerprints"] in [one["partialFingerprints"] for one in current]


of_seventh = pytest.mark.parametrize("files", [SEVENTH], indirect=True)


def fault_scopes(results):
    return {
        (finding["verdict"], finding.get("fault"), *finding.get("except_faults", ()))
        for cluster in results
        for finding in cluster["findings"]
        if finding["kind"] == "claim"
    }


@of_seventh
@pytest.mark.parametrize("name", ["check-cluster-file", "check-settings-file"])
@pytest.mark.usefixtures("without_fixes")
def test_a_stored_acceptance_still_covers_only_its_fault(files, name):
    run = quorate(*read_json("results/commands.json")[name]["command"], "--json")
    assert (
        fault_scopes(json.loads(run.stdout))
        == fault_scopes(read_json(files / "results" / f"{name}.json"))
        == {("refuted", "lose-site East"), ("proved on condition", None, "lose-site East")}
    )


@of_seventh
@pytest.mark.parametrize(
    ("option", "result", "code"), [("", "simulate-driver", 0), ("--bug", "simulate-driver-bug", 1)]
)
def test_a_stored_driver_gets_the_same_requests(files, option, result, code):
    def requests(path):
        return [json.loads(line) for line in path.read_text(encoding="utf-8").splitlines()]

    driver = f'"{sys.executable}" -S drivers/mail.py {option}'
    run = quorate(
        "simulate", "specs/mail.py", "--runs=2", "--steps=2", "--driver", driver, "--json"
    )
    assert run.returncode == code, run.stdout + run.stderr
    assert not keys(read_json(files / "results" / f"{result}.json")) - keys(json.loads(run.stdout))
    # The spec has only one run, so the requests do not depend on how steps are drawn.
    released, current = (
        requests(files / "drivers/requests.jsonl"),
        requests(files / "requests.jsonl"),
    )
    assert all(request in released for request in current)
    assert all(request in current for request in released)


of_eighth = pytest.mark.parametrize("files", [EIGHTH], indirect=True)


@of_eighth
def test_a_stored_project_file_covers_the_same_clusters_and_specs(files):
    run = quorate("check", files / "project" / "quorate.toml", "--json")
    covered = {result["listed_as"]: result["baseline"] for result in json.loads(run.stdout)}
    assert covered == {"web": False, "legacy": True, "switch": False}
    assert "another team checks it" in run.stderr


@of_eighth
@pytest.mark.parametrize(
    ("name", "claim"), [("unbounded", "receipts-are-right"), ("sliced", "one-holder")]
)
def test_a_stored_proof_for_any_size_is_confirmed_without_its_spec(files, name, claim):
    run = quorate("recheck", files / "certificates" / f"spec-{name}", "--json")
    proofs = [result for result in json.loads(run.stdout) if "any number" in result["cluster"]]
    assert claim in {proof["claim"] for proof in proofs if proof["obligations"]}
    assert not [proof for proof in proofs if proof["not_confirmed"] or proof["objections"]]


@pytest.mark.parametrize("files", [NINTH], indirect=True)
@pytest.mark.parametrize(
    ("name", "path", "answer"),
    [
        ("check-ride-out", (0, "ride_out", "least_seconds"), 19),
        ("check-settings-ride-out", (0, "ride_out", "least_seconds"), 3.65),
        ("what-if-brief", ("interruption", "reaction"), "none"),
        ("what-if-long", ("interruption", "reaction"), "certain"),
        ("check-spec-solved", (0, "safe_if"), "hold < ttl and hold >= 1"),
    ],
)
@pytest.mark.usefixtures("without_fixes")
def test_a_stored_answer_about_timers_is_given_again(files, name, path, answer):
    run = quorate(*read_json("results/commands.json")[name]["command"], "--json")
    for results in (read_json(files / "results" / f"{name}.json"), json.loads(run.stdout)):
        assert reduce(getitem, path, results) == answer


def stored_outputs():
    with zipfile.ZipFile(RELEASES / TENTH / "stored.zip") as archive:
        return json.loads(archive.read("outputs/commands.json"))


# The release left no mark in these files, so they cannot be told from those of a user.
UNMARKED = re.compile(
    r"outputs/((check|check-spec|verify|compare)\.md|simulate\.|graph\.|tla/|aig)"
)


@pytest.mark.parametrize("files", [TENTH], indirect=True)
@pytest.mark.parametrize("name", sorted(stored_outputs().keys() - {"convert"}))
@pytest.mark.usefixtures("without_fixes")
def test_the_output_of_the_last_release_is_replaced_if_it_is_marked(files, name):
    recorded = stored_outputs()[name]
    if unmarked := [*filter(UNMARKED.match, recorded["files"])]:
        assert "quorate did not write this file" in refused(quorate(*recorded["command"]))
    for path in unmarked:
        (files / path).unlink()
    run = quorate(*recorded["command"])
    assert run.returncode == recorded["exit_code"], run.stdout + run.stderr


# The first release

of_first = pytest.mark.parametrize("files", [FIRST], indirect=True)


@of_first
def test_cluster_files_of_the_first_release_are_read(files):
    for path in (*files.glob("proofs/clusters/*.toml"), files / "weighted.toml"):
        run = quorate("convert", path)
        assert run.returncode == 0, run.stderr


@pytest.mark.parametrize(
    ("lines", "warning", "converted"),
    [
        ('nodes = [{ name = "A", votes = 2 }, "B"]', "assumes static votes", "dynamic = false"),
        (
            'sites = ["Ulm", "Kiel"]\nnodes = [{ name = "A", site = "Ulm" }]',
            "the site 'Kiel' is empty",
            'sites = ["Ulm"]',
        ),
    ],
)
def test_what_only_the_first_release_allowed_is_read_with_a_warning_if_no_version_is_named(
    tmp_path, lines, warning, converted
):
    path = tmp_path / "cluster.toml"
    path.write_text(f'{lines}\nquorum.mode = "node-majority"\n', encoding="utf-8")
    run = quorate("convert", path)
    assert (run.returncode, warning in run.stdout, converted in run.stdout) == (0, True, True)
    path.write_text(f'version = "2022"\n{path.read_text(encoding="utf-8")}', encoding="utf-8")
    refused(quorate("convert", path))


@of_first
@pytest.mark.parametrize("line", stored(FIRST, "lines"))
def test_a_line_of_the_first_release_is_replayed_whole(files, line):
    run = quorate("show", files / line)
    assert run.returncode == 0, run.stderr
    assert "modelled only Windows Server 2008" in run.stdout
    # Today this mutant has another claim.
    is_outdated = line.endswith("no-partition-in-time-mutant.txt")
    assert ("The current model does not allow" in run.stdout) == is_outdated
    assert f"every step is {'possible' if is_outdated else 'valid'}" in run.stdout


@of_first
def test_certificates_of_format_1_are_confirmed_for_no_cluster(files):
    run = quorate("recheck", files / "certificates", "--quiet")
    assert run.returncode == 0, run.stdout + run.stderr
    assert run.stdout.startswith("CONFIRMED FOR NO CLUSTER  no-split-brain  ")
    assert "cannot be tied to a cluster" in run.stdout
    against = quorate("recheck", "certificates", "--against", "proofs/clusters/two-nodes.toml")
    assert (against.returncode, "prove the property again" in against.stdout) == (1, True)


WRITES = '(set-option :regular-output-channel "victim")'


@of_first
@pytest.mark.parametrize(
    ("script", "reason"),
    [
        ("(assert true)\n(check-sat)\n", "sat, not unsat"),
        (f"{WRITES}\n(assert false)\n(check-sat)\n", "not a proof obligation"),
        (
            f"(assert #| | ( | |# false) {WRITES} (assert #| | ) | |# false)(check-sat)",
            "not a proof obligation",
        ),
        (f"; \r{WRITES}\n(assert false)\n(check-sat)\n", "not a proof obligation"),
        ('(assert true)\n(check-sat)\n(echo "unsat")\n', "not a proof obligation"),
        (None, "missing"),
    ],
)
def test_a_forged_obligation_of_format_1_is_not_confirmed_or_executed(files, script, reason):
    path = next(files.glob("certificates/**/implication-*.smt2"))
    path.unlink()
    if script is not None:
        path.write_bytes(script.encode())
    run = quorate("recheck", "certificates", "--jobs", 1)
    assert (run.returncode, reason in run.stdout) == (1, True), run.stdout
    assert not (files / "victim").exists()


def test_a_stored_pool_still_spans_both_sites():
    run = quorate("show", str(RELEASES / SIXTH / "single-pool-trace.txt"))
    assert "every step is valid, and the trace violates the property" in run.stdout
    assert "three-way-mirror volume tolerates 2" in run.stdout
