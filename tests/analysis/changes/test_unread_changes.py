"""A change passes only if quorate understood every changed part that can affect a cluster."""

import re
from pathlib import Path

import pytest

import quorate as api
from benchmarks.databases import written
from benchmarks.pods import etcd_manifest
from benchmarks.repositories import corosync_conf, etcd_compose
from quorate.analysis.changes.harmless_changes import reading
from quorate.analysis.examples import cluster_examples, files_of
from quorate.families.kit.settings import recording_lookups
from quorate.report.formats.annotations import annotations
from quorate.report.formats.junit import junit_text
from quorate.report.text.summary import verdict
from tests.analysis.changes.test_existing_repositories import UNKNOWN_ETCD
from tests.inputs.test_project_file import ADDRESS, SETUP
from tests.sweeping import one_in

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once", "without_fixes")]

LENIENT = "allow_unlisted = true\n"
ARGO = """\
apiVersion: argoproj.io/v1alpha1
kind: Application
spec:
  source:
    chart: redis
    helm:
      parameters: [{name: sentinel.enabled, value: "true"}]
"""


@pytest.fixture(autouse=True)
def _in_temporary_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def example(name):
    return files_of(
        cluster_examples()[name], f"lab{Path(cluster_examples()[name].file_name).suffix}"
    )


def listing(path):
    return f'[[clusters]]\nname = "lab"\nfiles = ["{path}"]\n'


def compared(base, changes):
    """Compare two repositories, whose cluster is the file or folder of the first path."""
    base = {"quorate.toml": LENIENT + listing(Path(next(iter(base))).parts[0]), **base}
    return api.compare(written(Path("base"), base), written(Path("head"), base | changes))


NO_SETTING = "|".join(
    (
        r"root@|\+ Cluster|ID  CLASS",  # prompts and headings
        r'[ -]\d .* (?:root|ssd) |\[(?:global|mon)| +"type": 1',  # Ceph's names and labels
        r"apiVersion| {6}spec| +(?:accessModes|resources|requests)",  # API versions and capacity
        r" +publishNotReady",  # It is read only for pods that need a quorum to be ready.
    )
)


def lines_of_examples():
    """Yield the example, file and index of each distinct line that begins with a setting."""
    seen = set()
    for name in cluster_examples():
        for path, text in example(name).items():
            for index, line in enumerate(text.split("\n")):
                if line not in seen and re.match(rf"(?!{NO_SETTING})[^#]*[A-Za-z]", line):
                    seen.add(line)
                    yield name, str(path), index


def one_line_of_each_format():
    """In CI, one line represents the others that have the same syntax."""
    formats = {}
    for name, path, index in lines_of_examples():
        formats.setdefault(Path(path).suffix, []).append((name, path, index))
    return [row for rows in formats.values() for row in one_in(len(rows), rows)]


@pytest.mark.parametrize(("name", "path", "index"), one_line_of_each_format())
def test_same_requires_that_a_reader_understood_the_line(name, path, index):
    """The line gets a word that no program knows, and the change replaces it with another."""
    files = {str(path): text for path, text in example(name).items()}

    def with_word(word):
        lines = files[path].split("\n")
        lines[index] = re.sub("[A-Za-z]+", word, lines[index], count=1)
        return files | {path: "\n".join(lines)}

    if compared(with_word("zork"), with_word("quux")).exit_code:
        return
    top = Path(next(iter(files))).parts[0]
    original = api.load(written(Path("original"), files) / top)
    with recording_lookups() as lookups:
        changed = api.load(Path("head", top))
    is_harmless = any("quux" in one.name and one.outcome == "harmless" for one in lookups)
    is_doubted = any(note.is_reason for note in changed.notes)
    assert is_harmless or (reading(changed) != reading(original) and not is_doubted)


def sentinel_hosts(more):
    files = {}
    for number in (1, 2, 3):
        replica = "replicaof 192.0.2.1 6379\n" if number > 1 else ""
        settings = more if isinstance(more, str) else more[number - 1]
        files[f"kv/r{number}/redis.conf"] = (
            f"bind 192.0.2.{number}\n{replica}{settings}\ninclude /etc/redis/more.conf\n"
        )
        files[f"kv/r{number}/sentinel.conf"] = "sentinel monitor kv 192.0.2.1 6379 2\n"
    return files


def etcd_with(flags="", keys=""):
    text = UNKNOWN_ETCD.replace("--name", f"{flags} --name")
    return {"compose.yml": text.replace("    image", f"    {keys}\n    image")}


def patroni_with(more):
    files = example("patroni-synchronous").items()
    return {
        p: f"{text}citus:\n  group: 1\n{more}" if "patroni.yml" in str(p) else text
        for p, text in files
    }


UNKNOWN_SCRIPT = SETUP + ADDRESS + "./tune.sh\n"
UNKNOWN_COROSYNC = corosync_conf("lab").replace("quorum {", "quorum {\n  zork: 1")
POWERSHELL = "New-Cluster -Name A -Node a,b,c -NoStorage\nNew-SqlAvailabilityGroup -Name G\n"
PROXY = "  proxy:\n    image: haproxy:<2|3>\n    labels: [etcd]\n"

# Each <OLD|NEW> is one edit.
EDITS = [
    (0, sentinel_hosts("requirepass <one|two>\nmasterauth <one|two>")),
    (0, sentinel_hosts("loglevel <notice|debug>")),
    (0, sentinel_hosts("<|slowlog-max-len 5>")),
    (3, sentinel_hosts(["masterauth <one|two>", "masterauth one", "masterauth one"])),
    (3, sentinel_hosts("include /etc/<one|two>.conf")),
    (3, sentinel_hosts("") | {"kv/haproxy.cfg": "backend redis\n  timeout server <1|2>s\n"}),
    (0, etcd_with("--log-level=<info|debug>")),
    (0, etcd_with("<|--snapshot-count 5000>")),
    (0, etcd_with(keys="environment:\n      - ETCD_LOG_LEVEL=<info|debug>")),
    (3, etcd_with("--snapshot-count=<1|2> --zork=<1|2>")),
    (0, etcd_with(keys="logging:\n      driver: <local|journald>")),
    (3, etcd_with(keys="environment: [ALLOW_EMPTY_PASSWORD=<yes|no>]")),
    (0, {"compose.yml": UNKNOWN_ETCD + PROXY}),
    (0, patroni_with("<|log:\n  level: DEBUG\n>")),
    (3, patroni_with("  level: <INFO|DEBUG>\nlog:\n  level: <INFO|DEBUG>\n")),
    (3, {"a.ps1": POWERSHELL + "$r = New-SqlAvailabilityReplica -FailoverMode <Automatic|Manual>"}),
    (0, {"a.ps1": f'<|Write-Host "Starting"\n>{POWERSHELL}'}),
    (0, {"corosync.conf": UNKNOWN_COROSYNC + "<|logging {\n  debug: on\n}\n>"}),
    (0, {"web.sh": UNKNOWN_SCRIPT + "<|pcs property set pe-error-series-max=5\n>"}),
    (3, {"web.sh": UNKNOWN_SCRIPT.replace("tune", "<tune|detune>")}),
    (3, {"web.sh": SETUP + ADDRESS + "<|tune-cluster --fencing off\n>"}),
    (0, {"web.sh": SETUP + ADDRESS + "tune-cluster\n<|mkdir /srv/www\n>"}),
    (0, {"web.sh": f"pcs host auth a b -u hacluster -p <one|two>\n{UNKNOWN_SCRIPT}"}),
    (0, {"web.sh": f'echo "<Building|Creating> the cluster"\n{UNKNOWN_SCRIPT}'}),
    (3, {"web.sh": UNKNOWN_SCRIPT, "tune.sh": ". ./more.env\n", "more.env": "FENCE=<yes|no>\n"}),
    (3, {"web.sh": f"{SETUP}{ADDRESS}cp a.res /etc/drbd.d/\n", "a.res": "protocol <C|A>;\n"}),
    (3, {"web.sh": SETUP + ADDRESS + "<open-ports 5405\n|>"}),
    (3, {"a.yaml": etcd_manifest(), "kustomization.yaml": "resources: [<a.yaml|>]\n"}),
    (0, {"a.yaml": etcd_manifest(), "kustomization.yaml": "resources: [a.yaml<|, b.yaml>]\n"}),
]


def edited(files):
    base, head = (
        {path: re.sub(r"<([^|>]*)\|([^>]*)>", side, text) for path, text in files.items()}
        for side in (r"\1", r"\2")
    )
    assert base != head
    return compared(base, head)


@pytest.mark.parametrize(("code", "files"), EDITS)
def test_only_a_harmless_change_passes_beside_an_unread_part(code, files):
    assert edited(files).exit_code == code


def test_accepting_an_unread_part_does_not_accept_changes_to_it():
    accept = '[[accept]]\nnote = "script-roles"\nreason = "reviewed"\n'
    script = POWERSHELL + "$r = New-SqlAvailabilityReplica -FailoverMode <Automatic|Manual>"
    [finding] = edited({"a.ps1": script, "a.with.toml": accept}).report.findings
    assert (finding.mark.value, str(finding.place)) == ("unknown", "head/a.ps1:3")


WEB, STORE = {"web.sh": SETUP + ADDRESS}, {"compose.yml": etcd_compose()}
DRAIN = "drain:\n\tpcs node standby a\n"
NEW_FILES = [
    (3, WEB, "ops/a.sh", "pcs property set stonith-enabled=false # see the status\n"),
    (3, WEB, "ops/a.yml", "- hosts: all\n  tasks:\n    - command: pcs node standby a\n"),
    (3, WEB, "tuning.crm", "property stonith-enabled=false\n"),
    (0, WEB, "ops/a.sh", "pcs status --full\ncrm configure show\n"),
    (3, WEB, "cron.d/a", "# After pcs cluster setup\n0 2 * * * root pcs resource disable config\n"),
    (0, WEB, "ops/a.yml", "- name: Has pcs cluster setup worked?\n  command: pcs constraint\n"),
    (3, STORE, "job.yaml", "command:\n  - etcdctl\n  - member\n  - remove\n"),
    (0, WEB, "ops/a.ps1", "Set-ClusterQuorum -NoWitness\n"),
    (0, WEB, "other/corosync.conf", corosync_conf("other")),
    (3, STORE, "a/b/c/shrink.sh", "etcdctl \\\n  member remove 1\n"),
    (0, STORE, "a/b/c/backup.sh", "etcdctl snapshot save a.db\n"),
    (3, WEB, "Makefile", "tune:\n\tpcs property set stonith-enabled=false\n"),
    (0, WEB | {"Makefile": DRAIN}, "Makefile", f"{DRAIN}docs:\n\tmkdocs build\n"),
    (3, WEB, "ops/tune.py", 'run(["pcs", "property", "set", "stonith-enabled=false"])\n'),
    (3, STORE, ".github/workflows/a.yml", "steps:\n  - run: etcdctl member remove 1\n"),
    (0, STORE, "docs/notes.md", "etcdctl member remove 1\n"),
    (3, {"a.yaml": etcd_manifest()}, "kustomization.yaml", "resources: [a.yaml]\nreplicas: []\n"),
]


@pytest.mark.parametrize(("code", "base", "path", "text"), NEW_FILES, ids=range(len(NEW_FILES)))
def test_a_new_file_that_acts_on_a_cluster_is_never_the_same(code, base, path, text):
    report = compared(base, {path: text})
    statuses = [cluster.status.value for cluster in report.clusters]
    assert (report.exit_code, statuses) == (code, ["unknown" if code else "same"])
    with Path("head/quorate.toml").open("a") as file:
        file.write(f'[[unchecked]]\npath = "{path}"\nreason = "reviewed"\n')
    assert api.compare("base", "head").exit_code == 0


@pytest.mark.parametrize("entries", ["", listing("corosync.conf")])
@pytest.mark.parametrize(("key", "code"), [(LENIENT, 0), ("", 3)])
def test_an_unlisted_cluster_stops_the_gate_unless_the_project_allows_it(entries, key, code):
    base = {"corosync.conf": corosync_conf("lab"), "quorate.toml": key + entries}
    change, check = compared(base, {"apps/cache.yaml": ARGO}), api.check("head")
    assert (change.exit_code, check.exit_code) == (code, code)
    for reports in ([change.report], check.reports):
        assert verdict(reports).startswith("UNKNOWN" if code else "PASS")
        assert ("<error " in junit_text(reports)) == bool(code)


PROXIED = {
    "db/compose.yml": etcd_compose().replace(
        "services:\n", "services:\n  lb:\n    image: nginx\n    volumes: [../lb/a.conf:/etc/a:ro]\n"
    )
}


@pytest.mark.parametrize(
    ("code", "files"),
    [
        (3, {"web/build.sh": SETUP + ADDRESS, "web/exports": "/srv <a|b>(rw)\n"}),
        (3, {"web/build.sh": SETUP + ADDRESS, "web/hooks/fence.py": "WAIT = <1|2>\n"}),
        (3, {"web/build.sh": SETUP + ADDRESS, "web/.env": "FENCE=<yes|no>\n"}),
        (3, {"web.sh": SETUP + ADDRESS, "haproxy.cfg": "server <a|b>\n"}),
        (3, PROXIED | {"lb/a.conf": "server <a|b>;\n"}),
        (0, PROXIED | {"lb/b.conf": "server <a|b>;\n"}),
        (0, PROXIED | {"db/haproxy.cfg": "# <A|B>\nserver a\n"}),
        (3, PROXIED | {"db/notify": "#!/bin/<sh|false>\ntrue\n"}),
        (0, PROXIED | {"db/pgbouncer.ini": "; <A|B>\npool_size = 5\n"}),
        (0, PROXIED | {"db/keepalived.conf": "! <A|B>\nglobal_defs {}\n"}),
        (0, PROXIED | {"db/init.sql": "-- <A|B>\nSELECT 1;\n"}),
        (3, PROXIED | {"db/init.sql": "SELECT * FROM\n#<a|b>;\n"}),
        (0, PROXIED | {"db/README.md": "<A|B>\n"}),
        (0, PROXIED | {"db/NOTES.txt": "<A|B>\n"}),
        (0, PROXIED | {"db/local.cfg": "<A|B>\n", ".gitignore": "local.cfg\n"}),
        (0, {"web.sh": SETUP + ADDRESS, "app/a.cfg": "<a|b>\n", "setup.py": "<a|b>\n"}),
    ],
    ids=range(16),
)
def test_a_change_to_an_unread_file_of_a_cluster_needs_no_words_to_stop_the_gate(code, files):
    report, name = edited(files), [*files][-1]
    assert report.exit_code == code
    if code:
        assert [str(finding.place) for finding in report.report.findings] == [f"head/{name}"]
        Path("head", name).unlink()
        assert api.compare("base", "head").exit_code == 3
        project = Path("head/quorate.toml")
        project.write_text(f'exclude = ["{name}"]\n{project.read_text()}')
        assert api.compare("base", "head").exit_code == 0


def test_no_cluster_is_no_pass():
    base = {"apps/cache.yaml": ARGO, "quorate.toml": '[[unchecked]]\npath = "apps"\nreason = "a"'}
    change, check = compared(base, {}), api.check("head")
    assert (change.exit_code, check.exit_code) == (0, 0)
    for reports in ([change.report], check.reports):
        assert verdict(reports).startswith("NOTHING CHECKED: ")
        [annotation] = annotations(reports, only_failures=True)
        assert annotation.startswith("::warning ")


def test_removing_an_unread_script_is_unknown():
    compared(WEB | {"ops/a.sh": "pcs property set stonith-enabled=true\n"}, {})
    Path("head/ops/a.sh").unlink()
    assert api.compare("base", "head").exit_code == 3


def test_new_names_do_not_hide_a_lost_order():
    created = (f"pcs resource create {name}<1|2> ocf:heartbeat:Dummy" for name in "vw")
    assert edited(ordered(*created, "<order v1 then w1|>")).exit_code == 3


RESOURCES = "".join(f"pcs resource create {name} ocf:heartbeat:Dummy\n" for name in "xyz")
ROLE = """\
version = "2022"
nodes = ["A", "B", "C"]
quorum.mode = "node-majority"
[[groups]]
name = "App"
resources = [{ name = "x" }, { name = "y" }, { name = "z", depends_on = "%s" }]
"""


def ordered(*orders):
    commands = "\n".join(orders).replace("order", "pcs constraint order")
    return {"web.sh": f"{SETUP}{RESOURCES}{commands}\n"}


ORDERS = [
    (1, ordered("order x then z", "<order y then z|>")),
    (1, ordered("order x then z <|kind=Optional>")),
    (0, ordered("order x then y", "order y then z", "<order x then z|>")),
    (0, ordered("<order x then y|pcs resource group add both x y>")),
    (0, ordered("order x then y", "<|pcs resource delete x>")),
    (1, {"a.toml": ROLE % "[x] <and|or> [y]"}),
    (0, {"a.toml": ROLE % "[x]<| and [y]>"}),
    (1, ordered("order x then y", "order y then x", "<order x then z|>")),
    (0, ordered("order x then y", "<order y then x|>")),
    (1, ordered("pcs resource create <v|w> ocf:heartbeat:Dummy", "<order x then v|>")),
]


@pytest.mark.parametrize(("code", "files"), ORDERS)
def test_a_start_order_must_stay_while_both_resources_do(code, files):
    report = edited(files)
    texts = [finding.text for finding in report.report.findings]
    assert (report.exit_code, sum("no longer waits" in text for text in texts)) == (code, code)


@pytest.mark.parametrize("chart", ["bitnami", "redis-ha"])
def test_the_logic_of_a_start_script_is_recorded_as_unread(chart):
    folder = Path(__file__).parents[2] / f"testdata/deployments/minimal-{chart}-chart"
    with recording_lookups() as lookups:
        api.load(folder / "manifest.yaml")
    assert any(one.outcome == "skipped" and "\n" in one.value for one in lookups)
