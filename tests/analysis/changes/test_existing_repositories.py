"""Without quorate.toml, the gate judges only the change, and no cluster leaves it silently."""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

import quorate as api
from benchmarks.databases import written
from benchmarks.pods import etcd_manifest, patroni_manifest
from benchmarks.repositories import corosync_conf, etcd_compose, with_sources
from quorate.checker.candidates import has_cluster_word
from quorate.checker.family import ConfigFile
from quorate.families.deployment.kubernetes.profiles.unsupported import UNSUPPORTED
from quorate.families.deployment.recognition import MOST_FILES
from quorate.inputs.changed import read_changed
from quorate.inputs.footprint import cluster_contents, relevant_paths
from quorate.inputs.found import Found
from quorate.inputs.loading import read_inputs
from quorate.inputs.search import Scan
from tests.cli.running import posix_only, quorate
from tests.inputs.test_project_file import (
    ADDRESS,
    OPERATOR,
    SETUP,
    TWO_CRASHES,
    warnings_of,
)
from tests.inputs.test_repositories import add

pytestmark = pytest.mark.usefixtures("asked_once", "without_fixes")

RELEASE = """\
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: cache
spec:
  chart:
    spec:
      chart: redis
  values:
    sentinel:
      enabled: true
"""
SITES = """\
sites = ["A", "B"]
nodes = [
    { name = "lab1", site = "A" },
    { name = "lab2", site = "A" },
    { name = "lab3", site = "B" },
]
"""
GROUP = """\
version = "2022"
nodes = ["S1", "S2"]
quorum.mode = "node-and-cloud-majority"
witness.name = "blob"
[[groups]]
name = "Sales"
automatic_failover_set = ["S1", "S2"]
resources = [{ name = "Sales", kind = "SQL Server Availability Group" }]
"""
AUTOSCALER = """\
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: scaler}
spec: {scaleTargetRef: {kind: StatefulSet, name: db}, minReplicas: OLD, maxReplicas: 3}
"""
UNKNOWN_ETCD = etcd_compose().replace("etcd --name", "etcd --no-such-flag=1 --name")
WEB = "  site:\n    image: nginx:1.26\n    environment: [ETCD=a:2379]\n    depends_on: [a]\n"


@pytest.fixture(autouse=True)
def _in_temporary_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def compared(base, changes, removed=()):
    """Compare two repositories, both of which also have the clusters core and lab."""
    base = {f"{name}/corosync.conf": corosync_conf(name) for name in ("core", "lab")} | base
    written(Path("base"), base)
    written(Path("head"), {k: v for k, v in (base | changes).items() if k not in removed})
    return api.compare("base", "head")


def failures_of(report):
    return [(f.text, str(f.place)) for f in report.report.findings if f.mark.value == "fail"]


@pytest.mark.slow
@pytest.mark.parametrize(("edit", "code"), [("", 0), ("# A comment.\n", 0), ("spec: {}\n", 2)])
def test_an_unreadable_file_fails_only_if_the_change_touches_it(edit, code):
    report = compared({"wiki/db.yaml": OPERATOR}, {"wiki/db.yaml": OPERATOR + edit})
    gaps = [gap.place.source for gap in report.gaps]
    assert (report.exit_code, gaps) == (code, [] if code else ["head/wiki/db.yaml"])


@posix_only
def test_a_pipe_is_never_opened():
    add("etcd-three-zones", Path("repo/etcd"))
    os.mkfifo("repo/requests")
    assert len(read_inputs(["repo"]).loaded) == 1


@pytest.mark.slow
@posix_only
def test_an_old_broken_link_does_not_fail():
    compared({}, {})
    Path("head/gone").symlink_to("nowhere")
    assert api.compare("base", "head").exit_code == 2
    Path("base/gone").symlink_to("nowhere")
    assert api.compare("base", "head").exit_code == 0


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "new", "code"),
    [
        ("nginx:1.26", "nginx:1.27", 0),
        ("  site:", "  queue:\n    image: rabbitmq\n  site:", 0),
        ("--no-such-flag=1", "--no-such-flag=2", 3),
    ],
)
def test_another_service_is_not_part_of_an_unknown_cluster(old, new, code):
    text = UNKNOWN_ETCD + WEB
    report = compared({"kv/compose.yml": text}, {"kv/compose.yml": text.replace(old, new)})
    assert report.exit_code == code


def test_a_cluster_that_becomes_a_template_fails():
    report = compared({"web.sh": SETUP}, {"web.sh.j2": SETUP}, removed=["web.sh"])
    assert (report.exit_code, failures_of(report)[0][1]) == (2, "head/web.sh.j2")


def test_a_retired_cluster_passes_with_a_warning():
    note = {"lab/RETIRED.txt": "The corosync cluster was retired.\n"}
    report = compared({}, note, removed=["lab/corosync.conf"])
    assert report.report.verdict == "PASS: 1 removed, 1 same, 1 warning"


@pytest.mark.slow
def test_a_replaced_cluster_is_compared_with_its_predecessor():
    two_links = corosync_conf("old").replace("ring0_addr: 192.0.2.", "ring1_addr: 192.0.2.1")
    for n in (1, 2, 3):
        two_links = two_links.replace(f"old{n}\n", f"old{n}\n    ring0_addr: 192.0.2.{n}\n")
    files = {"old/corosync.conf": two_links}, {"new/corosync.conf": corosync_conf("new")}
    report = compared(*files, removed=["old/corosync.conf"])
    assert report.exit_code == 0
    assert [text for text in warnings_of(report) if "no longer has a second corosync link" in text]


@pytest.mark.slow
@pytest.mark.parametrize(("waits", "code"), [(0, 1), (1, 0)])
def test_wait_for_all_is_a_safeguard_of_two_nodes(waits, code):
    pair = re.sub(r"  node \{[^}]*pair3[^}]*\}\n", "", corosync_conf("pair"))
    pair = pair.replace("votequorum\n", "votequorum\n  two_node: 1\n")
    changed = pair.replace("two_node: 1", f"two_node: 1\n  wait_for_all: {waits}")
    report = compared({"pair/corosync.conf": pair}, {"pair/corosync.conf": changed})
    assert report.exit_code == code
    assert ("no longer has wait_for_all" in str(failures_of(report))) == bool(code)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "text", "is_listed"),
    [
        ("release.yaml", RELEASE, True),
        ("release.yaml", RELEASE.replace("redis", "etcd").replace("sentinel", "tls"), True),
        ("release.yaml", RELEASE.replace("sentinel", "metrics"), False),
        ("release.yaml", RELEASE.replace("redis", "prometheus-redis-exporter"), False),
        ("main.tf", 'resource "helm_release" "kv" {\n  chart = "etcd"\n}\n', True),
        ("values.yaml", "sentinel:\n  enabled: true\n", True),
        ("patroni.yml.j2", "scope: {{ name }}\nrestapi:\n  listen: {{ address }}\n", True),
        ("nginx.conf.j2", "proxy_pass http://etcd:2379;\n", False),
        ("a/b/c/saved.txt", "a:2379 is unhealthy: failed to commit proposal: timed out\n", True),
        ("members.yaml", "- Cluster: shop\n  Member: db1\n  Host: db1\n  Role: Leader\n", True),
        ("pcs.txt", "Cluster Summary:\n  * Current DC: NONE\n", True),
    ],
)
def test_a_file_that_looks_like_a_cluster_is_listed_as_not_checked(name, text, is_listed):
    report = compared({}, {f"other/{name}": text})
    expected = [f"head/other/{name}"] if is_listed else []
    assert [gap.place.source for gap in read_inputs(["head"]).gaps] == expected
    assert (report.exit_code, len(warnings_of(report))) == (0, len(expected))


@pytest.mark.slow
def test_a_wider_acceptance_gets_a_warning():
    accept = '[[accept]]\nproperty = "survives-site(1)"\nreason = "known"\n'
    narrow, wide = SITES + accept + 'fault = "lose-site A"\n', SITES + accept
    report = compared({"lab.with.toml": narrow}, {"lab.with.toml": wide})
    [warning] = warnings_of(report)
    assert warning.endswith("now covers a failure of survives-site(1) after any fault.")
    assert not warnings_of(api.compare("head", "base"))


@pytest.mark.slow
def test_a_deleted_settings_file_is_reported_where_it_was():
    report = compared({"lab.with.toml": SITES}, {}, removed=["lab.with.toml"])
    assert {place for _, place in failures_of(report)} == {"head/lab.with.toml"}


@pytest.mark.slow
def test_a_removed_monitor_is_a_removed_safeguard():
    script = SETUP + ADDRESS
    report = compared({"web.sh": script}, {"web.sh": script.replace("10s", "10s enabled=false")})
    [(text, place)] = failures_of(report)
    assert ("monitor operation" in text, place) == (True, "head/web.sh:4")


@pytest.mark.slow
def test_a_renamed_role_passes_without_a_warning():
    report = compared({"db.toml": GROUP}, {"db.toml": GROUP.replace("Sales", "Billing")})
    assert report.report.verdict == "PASS: 3 same"


@pytest.mark.slow
def test_renamed_nodes_are_not_blamed_for_a_split_brain():
    def hosts(names, more):
        files = {}
        for name in names:
            replica = "" if name == names[0] else f"replicaof {names[0]} 6379\n"
            files[f"kv/{name}/redis.conf"] = f"{replica}protected-mode no\nappendonly yes\n{more}"
            files[f"kv/{name}/sentinel.conf"] = (
                f"sentinel resolve-hostnames yes\nsentinel monitor kv {names[0]} 6379 2\n"
            )
        return files

    old = hosts(["r1", "r2", "r3"], "min-replicas-to-write 1\n")
    failures = failures_of(compared(old, hosts(["s1", "s2", "s3"], ""), removed=old))
    assert failures[0][0].endswith("If s1 is isolated, a split brain is now possible.")
    for file, _, line in (place.partition(":") for _, place in failures):
        assert Path(file).read_text().splitlines()[int(line) - 1] == "appendonly yes"


def test_numbered_scripts_run_in_order():
    files = {"web/9-cluster.sh": SETUP, "web/10-address.sh": ADDRESS}
    written(Path("repo"), {**files, "lab/corosync.conf": corosync_conf("lab")})
    inputs = read_inputs(["repo"])
    assert [resource.name for resource in inputs.all_loaded()[1].config.resources] == ["pdu", "vip"]
    assert not inputs.gaps
    Path("repo/web/10-address.sh").rename("repo/web/address.sh")
    assert read_inputs(["repo"]).unreadable


def test_a_settings_file_is_read_whichever_of_the_two_files_is_named():
    export = add("export.json", Path("hv/cluster.json"))
    settings = Path("hv/cluster.with.toml")
    settings.write_text(TWO_CRASHES)
    for inputs in (read_inputs([export]), read_inputs([settings]), read_changed([settings])):
        assert [Path(loaded.supplement) for loaded in inputs.loaded] == [settings]


@pytest.mark.parametrize("is_in_git", [False, True])
def test_the_search_skips_what_git_ignores_unless_git_tracks_it(is_in_git):
    names = ("lab", "build/copy", "forced")
    written(Path("repo"), {f"{name}/corosync.conf": corosync_conf(name[0]) for name in names})
    written(Path("repo"), {".gitignore": "build/\nforced/\n"})
    for command in ("init --quiet", "add --force forced") if is_in_git else ():
        subprocess.run(["git", "-C", "repo", *command.split()], check=True)
    found = [one.path.parent.name for one in Scan(Path("repo")).clusters]
    assert found == (["forced", "lab"] if is_in_git else ["lab"])
    assert len(Scan(Path("repo/build")).clusters) == 1


def test_no_family_is_asked_about_an_application():
    tree = Scan(with_sources(Path("repo"), 100)).tree
    assert {path.name for path in tree.sizes} == {"repo", "clusters", "lab", "web"}


@pytest.mark.slow
def test_a_compose_file_is_found_above_more_manifests_than_a_reader_takes():
    manifest = "apiVersion: v1\nkind: ConfigMap\n"
    files = {f"app/{number}.yaml": manifest for number in range(MOST_FILES + 1)}
    compose = etcd_compose().replace("    image", "    env_file: a/etcd.env\n    image", 1)
    written(Path("repo"), {**files, "compose.yml": compose, "a/etcd.env": ""})
    assert [Path(one.source).name for one in read_inputs(["repo"]).all_loaded()] == ["compose.yml"]


@pytest.mark.slow
def test_a_database_is_found_at_the_end_of_a_long_manifest():
    filler = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n" + f"#{' ' * 999}\n" * 1100
    written(Path("repo"), {"all.yaml": f"{filler}---\n{etcd_manifest()}"})
    assert [one.family for one in Scan(Path("repo")).clusters] == ["etcd"]


@pytest.mark.slow
def test_an_application_does_not_put_the_only_cluster_in_doubt():
    add("etcd-three-zones", Path("repo/etcd"))
    written(Path("repo"), {"app/config.yml": "port: 80\n", "TODO.txt": "Buy milk.\n"})
    [loaded] = read_inputs(["repo"]).loaded
    assert (Path(loaded.source), loaded.doubts) == (Path("repo/etcd"), api.load("repo/etcd").doubts)
    written(Path("repo"), {"tools/grow.sh": "etcdctl member add d\n"})
    assert "not-read" in [note.id for note in read_inputs(["repo"]).loaded[0].notes]


@pytest.mark.parametrize(("group", "kind"), UNSUPPORTED)
def test_the_search_overlooks_no_operator(group, kind):
    file = written(Path(), {"a.yaml": f"apiVersion: {group}/v1\nkind: {kind}\n"}) / "a.yaml"
    assert has_cluster_word(file)


@pytest.mark.slow
def test_sarif_alerts_on_one_line_and_the_two_commands_stay_apart():
    export = add("export.json", Path("cluster.json"))
    Path("cluster.with.toml").write_text("survives.crash = 2\nsurvives.isolation = 2\n")
    runs = []
    for command, *paths in (("check", export), ("compare", export, export)):
        quorate(command, *paths, "--sarif", "out.sarif")
        runs += json.loads(Path("out.sarif").read_text())["runs"]
    hashes = [r["partialFingerprints"]["primaryLocationLineHash"] for r in runs[0]["results"]]
    assert len({*hashes}) == len(hashes) > 1
    assert [run["automationDetails"]["id"] for run in runs] == [
        "quorate-check/",
        "quorate-compare/",
    ]


def test_an_empty_base_is_still_an_error():
    compared({}, {})
    shutil.rmtree("base")
    Path("base").mkdir()
    assert quorate("compare", "base", "head").returncode == 2


def with_start_script(mount):
    return UNKNOWN_ETCD.replace("    image", f"    {mount}\n    image", 1)


@pytest.mark.slow
@pytest.mark.parametrize(
    "files",
    [
        {"compose.yml": with_start_script('volumes: ["./conf/start.sh:/start.sh"]')},
        {"compose.yml": with_start_script("volumes: ['${PWD}/conf/start.sh:/start.sh']")},
        {"compose.yml": with_start_script("volumes: ['${CONF:-./conf}/start.sh:/start.sh']")},
        {"compose.yml": with_start_script("volumes: [{source: ./conf, target: /c, type: bind}]")},
        {"compose.yml": with_start_script("build: ."), "Dockerfile": "COPY conf/start.sh /\n"},
        {
            "compose.yml": UNKNOWN_ETCD,
            "compose.override.yml": "services:\n  a:\n    volumes: [./conf/start.sh:/start.sh]\n",
        },
    ],
    ids=range(6),
)
def test_a_script_that_a_container_may_run_is_part_of_its_cluster(files):
    written(Path(), {**files, "conf/start.sh": 'exec "$@"\n', "web/index.json": "{}"})
    found = Found.of("etcd", ConfigFile(Path("compose.yml")))
    paths = {path.as_posix() for path in relevant_paths(found)}
    assert paths == {*files, "conf/start.sh"}


@pytest.mark.parametrize(
    ("name", "text"),
    [
        (
            "compose.yml",
            UNKNOWN_ETCD + "  job:\n    image: curl\n    command: curl a:2379/v3/OLD\n",
        ),
        ("kv.yaml", etcd_manifest() + AUTOSCALER),
    ],
    ids=["job", "autoscaler"],
)
def test_what_acts_on_a_cluster_is_part_of_it(name, text):
    old, new = (
        api.load(written(Path(side), {name: text.replace("OLD", value)}) / name)
        for side, value in (("base", "3"), ("head", "1"))
    )
    assert cluster_contents(old) != cluster_contents(new)


def test_a_plain_postgresql_server_does_not_put_etcd_in_doubt():
    file = written(Path(), {"a.yml": etcd_compose() + "  db:\n    image: postgres:16\n"}) / "a.yml"
    assert "skipped-service" not in [note.id for note in api.load(file).notes]


def test_a_service_that_removes_a_member_over_http_is_a_doubt():
    job = "  job:\n    image: curl\n    command: curl etcd:2379/v3/cluster/member/remove\n"
    file = written(Path(), {"a.yml": etcd_compose() + job}) / "a.yml"
    assert "skipped-service" in [note.id for note in api.load(file).notes]


@pytest.mark.slow
@pytest.mark.parametrize("name", ["kustomization.yaml", "prod/kustomization.yaml"])
def test_a_kustomization_that_changes_a_cluster_is_listed_as_not_checked(name):
    plain = "resources: [kv.yaml]\n"
    base = {"k8s/kv.yaml": etcd_manifest(), "k8s/kustomization.yaml": plain}
    text = (
        plain if "/" not in name else "resources: [..]\n"
    ) + "replicas: [{name: kv, count: 1}]\n"
    report = compared(base, {f"k8s/{name}": text})
    assert [gap.place.source for gap in report.gaps] == [f"head/k8s/{name}"]
    assert (report.exit_code, read_inputs(["base"]).gaps) == (3, [])


@pytest.mark.slow
def test_a_manifest_is_read_with_its_budget_although_the_folder_has_another_cluster():
    budget = (
        "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: budget}\n"
        "spec: {maxUnavailable: 3, selector: {matchLabels: {app: db}}}\n"
    )
    other = re.sub(r"\bdb\b", "pg", patroni_manifest())
    files = {"kv.yaml": etcd_manifest(), "budget.yaml": budget, "pg.yaml": other}
    first, *_ = read_inputs([written(Path("k8s"), files)]).loaded
    assert [Path(file).name for file in (first.source, *first.others)] == ["kv.yaml", "budget.yaml"]


@pytest.mark.parametrize("name", ["corosync-192.0.2.1", "site.a"])
def test_an_odd_suffix_hides_no_cluster(name):
    written(Path(), {f"saved/{name}": corosync_conf("lab")})
    assert len(Scan(Path()).clusters) == 1


def test_a_status_with_an_odd_suffix_is_not_dropped():
    status = "a:2379 is unhealthy: failed to commit proposal: timed out\n"
    [loaded] = read_inputs(
        [written(Path("kv"), {"compose.yml": etcd_compose(), "a.status": status})]
    ).loaded
    assert "not-read" in [note.id for note in loaded.notes]


@pytest.mark.slow
def test_an_archive_does_not_hide_a_tracked_cluster_behind_gitignore():
    compared({".gitignore": "lab/\n"}, {})
    for command in ("init --quiet", "add --force lab"):
        subprocess.run(["git", "-C", "head", *command.split()], check=True)
    assert api.compare("base", "head").report.verdict == "PASS: 2 same"


@pytest.mark.slow
def test_a_property_that_disappears_with_its_constraints_gets_a_warning():
    script = SETUP + ADDRESS + "pcs resource create site ocf:heartbeat:apache\n"
    constraints = (
        "pcs constraint order vip then site\npcs constraint colocation add site with vip\n"
    )
    report = compared({"web.sh": script + constraints}, {"web.sh": script})
    assert [text for text in warnings_of(report) if "is no longer checked" in text]
