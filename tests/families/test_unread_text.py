"""Unread text matters if it uses the family's terms, in `check` and in `compare` alike."""

import json
import re
import shutil
from contextlib import chdir
from itertools import product
from pathlib import Path

import pytest

import quorate as api
from benchmarks.databases import written
from quorate.analysis.examples import cluster_examples, files_of
from quorate.evidence.certificates.contents import Contents
from quorate.families import BUILT_IN
from quorate.families.kit.unread_text import MOST_LINES, lines_in, terms_of
from quorate.inputs.changed import read_changed
from quorate.inputs.loading import read_inputs
from quorate.inputs.search import Scan
from tests.cli.running import quorate

PROJECT = 'allow_unlisted = true\n[[clusters]]\nname = "lab"\nfiles = ["lab"]\n'
SUBNET = "(Get-Cluster).SameSubnetThreshold"
PATCH = "- uri:\n    url: http://db1:8008/config\n    method: {}\n"

# Each row has a file, the word that makes it matter, and the text as <HARMFUL|HARMLESS>.
TWINS = [
    ("windows", "a.ps1", "SameSubnetThreshold", f"{SUBNET} <=|-eq> 5"),
    ("windows", "a.ps1", "NodeWeight", "$n = Get-ClusterNode\n@{ NodeWeight = <0|$n.NodeWeight> }"),
    ("windows", "a.ps1", "Set-ClusterQuorum", "<|# >Set-ClusterQuorum -NoWitness"),
    ("windows", "a.ps1", "Set-ClusterOwnerNode", "Set-Cluster<OwnerNode|Log> -Size 9"),
    ("windows", "dsc.ps1", "ClusterQuorum", "<|Get->ClusterQuorum 'A'\n{\n}"),
    (
        "windows",
        "a.sql",
        "ALTER AVAILABILITY GROUP",
        "<|-- >ALTER AVAILABILITY GROUP a SET (b = 1)",
    ),
    ("windows", "a.txt", "SqlAG", "<SqlAG|SQLAG> Online"),
    ("windows", "<a.txt|a.sql>", "failover_mode_desc", "name, failover_mode_desc"),
    ("pacemaker", "a.sh", "pcs stonith", "pcs stonith <disable a|history>"),
    ("pacemaker", "a.sh", "pcs", "pcs -f a property <set|config> stonith-enabled<=0|>"),
    ("pacemaker", "a.sh", "pcs", "<pcs $action|dnf install pcs pacemaker>"),
    ("pacemaker", "a.sh", "crm_attribute", "crm_attribute -n a <-v 1|--query>"),
    ("pacemaker", "a.sh", "crm resource", """<sh -c|echo> "crm resource ban a" """),
    ("pacemaker", "a.py", "pcs node", 'run([\n  "pcs",\n  "<node|status>",\n  "standby",\n])'),
    ("pacemaker", "a.sls", "pcs property", "- name: <|Has >pcs property set a=1"),
    ("pacemaker", "a.yml", "no-quorum-policy", "- <name|msg>: no-quorum-policy\n  value: ignore"),
    ("pacemaker", "Makefile", "pcs stonith", "P = sudo pcs\na:\n\t$(P) stonith <delete a|status>"),
    ("patroni", "a.sh", "patronictl", 'CTL="patronictl -c a.yml"\n$CTL <pause|list>'),
    ("corosync", "a.sh", "corosync.conf", "cp <a |>/etc/corosync/corosync.conf<| /backup/>"),
    ("corosync", "a.sh", "FILE", "FILE=/etc/corosync/corosync.conf\n<sed -i s/1/2/|cat> $FILE"),
    ("corosync", "a.py", "corosync.conf", "open('/etc/corosync/corosync.conf'<, 'w'|>)"),
    ("corosync", "a.csv", "two_node", "<two_node|two-node design>,1"),
    (
        "corosync",
        ".github/workflows/a.yml",
        "corosync.conf",
        "<run: cp a|paths:> /etc/corosync/corosync.conf",
    ),
    ("pacemaker", "package.json", "pcs node", '{"a": "pcs <node standby|status>"}'),
    ("corosync", "a.sh", "pvecm", "pvecm <expected 1|status>"),
    ("proxmox", "a.tf", "proxmox_hagroup", '<resource|data> "proxmox_hagroup" "a" {}'),
    ("etcd", "a.yaml", "member remove", "command:\n  - etcdctl\n  - member\n  - <remove|list>"),
    ("etcd", "a.sh", "force-new-cluster", "etcd --<force-new-cluster|config-file /etc/etcd.yml>"),
    ("etcd", "Dockerfile", "unsafe-no-fsync", 'CMD ["etcd", "--<unsafe-no-fsync|version>"]'),
    ("windows", "a.sh", "new-cluster", "<pwsh -c |etcd --force->new-cluster"),
    ("sentinel", "a.service", "appendonly", "ExecStart=a /etc/redis.conf< --appendonly no|>"),
    ("sentinel", "a.service", "save", "ExecStart=redis-server a --<save ''|supervised systemd>"),
    ("sentinel", "a.sh", "dir", "<redis-server --dir /tmp|systemctl status redis-server --full>"),
    ("etcd", "a.sh", "data-dir", "exec etcd --<data-dir /tmp|version>"),
    ("etcd", "vars.yml", "etcd_election_timeout", "etcd_<election_timeout|cert_file>: 5"),
    ("etcd", "<a.txt|a.log>", "etcdserver:", "10:00:00 etcdserver: no leader"),
    ("patroni", "a.yml", "PATCH", PATCH.format("<PATCH|GET>")),
    ("patroni", "a.sh", "-XPATCH", "curl db1:8008/config <-XPATCH -d @a.json|>"),
    ("patroni", "a.sh", "edit-config", "patronictl -c /etc/patroni.yml <edit|show>-config"),
    ("patroni", "a.sh", "synchronous_mode", """<echo|grep> "synchronous_mode: no" <| - >| tee a"""),
    ("patroni", "a.service", "fsync", "ExecStart=postgres -c <fsync=off|/etc/patroni.yml>"),
    ("patroni", "a.sql", "ALTER SYSTEM SET", "ALTER SYSTEM SET <fsync|work_mem> = 0"),
    ("patroni", "a.py", "retry_timeout", "import <patroni|requests>\nretry_timeout = 5"),
    ("patroni", "a.py", "synchronous_commit", '<run(|>"""psql: set synchronous_commit = off"""'),
    ("patroni", "a.yml", "patronictl", "- run: >\n    patronictl\n    <pause|list>"),
    ("patroni", "a.yml", "patroni.yml", "- <dest: /etc/|include_tasks: >patroni.yml"),
    ("patroni", "a.json", "loop_wait", '[{"<command|description>": "Set loop_wait"}]'),
    ("patroni", "a.yml", "member add", "- <shell|summary>: >\n    etcdctl member add a"),
    ("sentinel", "a.sh", "config set", "redis-cli config set <save|loglevel> 1"),
    ("sentinel", "a.sh", "config set", "<redis-cli|redis-cli ping; npm> config set $1 $2"),
    ("sentinel", "values.yml", "downAfterMilliseconds", "<downAfterMilliseconds|redisPort>: 9"),
]


def sides(text):
    return [re.sub(r"<([^<|>]*)\|([^>]*)>", side, text) for side in (r"\1", r"\2")]


@pytest.mark.parametrize(("family", "name", "word", "text"), TWINS)
def test_only_the_harmful_twin_matters(family, name, word, text):
    harmful, harmless = (
        [line.word for line in lines_in(own, file, terms_of(family))]
        for file, own in zip(sides(name), sides(text), strict=True)
    )
    assert (harmful, harmless) == ([word], [])


@pytest.mark.parametrize(
    "verdict",
    [
        "PASS: 4 of 5 checks are proved.",
        "FAIL: 2 failures. Add -v for the assumptions.",
        "UNDECIDED: A file was not read (1 of 5 questions).",
        f"FAIL: If {'a node crashes and then ' * 10}writes stop (1 of 5 checks failed).",
        "FAIL=0  # failed health checks",
        "PASS=approved",
    ],
)
def test_a_saved_report_is_a_document_but_a_script_that_resembles_one_is_not(verdict):
    text = f"{verdict}\nredis-cli config set appendonly no\n"
    assert bool(lines_in(text, "out.txt", terms_of("sentinel"))) == ("=" in verdict)


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("a.txt", "root@oak:~# {}"),
        ("a.txt", "[root@oak ~]# {}"),
        ("a.txt", "$ {}"),
        ("a.txt", "PS C:\\> {}"),
        ("a.txt", "C:\\>{}"),
        *(
            ("a.txt", f"{prompt} quorate check .\n{prompt} {{}}")
            for prompt in ("oak@mac ops %", "+", "\u276f", "\u279c  ops git:(main)")
        ),
        ("a.sh", "{}"),
        ("a", "#!/bin/sh\n{}"),
        ("a.py", "import quorate\nos.system('{}')"),
    ],
)
def test_a_report_does_not_hide_a_command_in_a_session_or_script(name, text):
    text = text.format("redis-cli config set appendonly no") + "\nPASS: 3 checks proved.\n"
    assert [line.word for line in lines_in(text, name, terms_of("sentinel"))] == ["config set"]


def fingerprints(text):
    return [line.fingerprint for line in lines_in(text, "a.yml", terms_of("patroni"))]


def test_a_fingerprint_covers_the_entries_around_its_line_but_not_its_position():
    task = PATCH.format("PATCH") + "    body: {ttl: 30}\n"
    assert fingerprints(task) == fingerprints(f"# Tuning\n- ping:\n{task}- ping:\n")
    assert fingerprints(task) != fingerprints(task.replace("30", "3000"))
    assert fingerprints(task) != fingerprints(task.replace("db1", "db2"))


@pytest.mark.parametrize(
    ("family", "text"),
    [
        ("windows", "ALTER AVAILABILITY GROUP a\nSET (b = {})\nGO\n"),
        ("windows", "ClusterQuorum 'A'\n{{\n  Type = {}\n}}\n"),
        ("pacemaker", "crm configure <<EOF\ndelete a{}\nEOF\n"),
    ],
)
def test_a_fingerprint_covers_a_statement_of_several_lines(family, text):
    texts = text.format(1), text.format(1) + "date\n", text.format(2)
    first, longer, edited = (lines_in(own, "a.sh", terms_of(family)) for own in texts)
    assert first == longer != edited


@pytest.mark.slow
@pytest.mark.parametrize("family", BUILT_IN)
def test_no_export_script_matters(family):
    ways = [("--via", "kubectl"), ("--via", "compose")] if family == "etcd" else []
    every = [terms for name in BUILT_IN for terms in terms_of(name)]
    for options in ((), *ways):
        script = quorate("export-script", family, *options).stdout
        assert script
        assert not lines_in(script, "export.sh", every)


def test_a_file_with_many_lines_has_one_fingerprint_for_all_of_them():
    text = "synchronous_mode: on\n" * (MOST_LINES + 5)
    assert len(fingerprints(text)) == 1
    assert fingerprints(text) != fingerprints(f"{text}loop_wait: 1\n")


CHANGES = {
    "windows": ("tune.yml", "- win_shell: Remove-ClusterNode {}"),
    "pacemaker": ("tune.py", "os.system('pcs node standby {}')"),
    "proxmox": ("tune.sh", "ha-manager remove {}"),
    "corosync": ("tune.yml", "- command: corosync-quorumtool -e {}"),
    "etcd": ("Makefile", "\tetcdctl member remove {}"),
    "patroni": ("notes.txt", "We turned synchronous_mode off on day {}."),
    "sentinel": ("tune.sh", "redis-cli replicaof {} 6379"),
}
SETTINGS = {
    "windows": "SameSubnetThreshold",
    "pacemaker": "no-quorum-policy",
    "proxmox": "shutdown_policy",
    "corosync": "two_node",
    "etcd": "election_timeout",
    "patroni": "patroni_loop_wait",
    "sentinel": "down_after_milliseconds",
}
EXAMPLES = {
    "windows": "availability-group",
    "pacemaker": "pacemaker-drbd",
    "proxmox": "proxmox-ceph",
    "corosync": "corosync-three-nodes",
    "etcd": "etcd-three-zones",
    "patroni": "patroni-synchronous",
    "sentinel": "sentinel-three-hosts",
}


@pytest.fixture(autouse=True)
def _in_temporary_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def folder_of(family, top="."):
    """Write an example into a folder of its own, and return that folder."""
    example = cluster_examples()[EXAMPLES[family]]
    suffix = Path(example.file_name).suffix
    written(Path(top), files_of(example, f"lab/{family}{suffix}" if suffix else "lab"))
    return Path(top, "lab")


def open_lines(*arguments):
    [loaded] = read_inputs(*arguments).loaded
    doubts = (doubt for doubt in loaded.doubts if doubt.prevents_proof)
    return [line.place.line for doubt in doubts for line in doubt.note.lines]


@pytest.mark.slow
@pytest.mark.parametrize("family", BUILT_IN)
def test_a_line_in_the_own_folder_prevents_proofs_until_it_is_accepted(family):
    folder, (name, line) = folder_of(family), CHANGES[family]
    written(folder, {"Vagrantfile": "config.vm.box = 'a'\n", "todo.txt": "Ask before a restart.\n"})
    written(folder, {"report.htm": line})
    [loaded] = read_inputs([folder]).loaded
    assert not [doubt for doubt in loaded.doubts if doubt.prevents_proof]

    written(folder, {name: f"\n{line.format(1)}\n"})
    assert open_lines([folder]) == [2]
    [of_hook] = read_changed([folder / name]).loaded
    for loaded in (of_hook, api.load(folder)):
        assert any(doubt.note.lines for doubt in loaded.doubts)

    [note] = (note for note in read_inputs([folder]).loaded[0].notes if note.lines)
    keys = "\n".join(re.findall(r'note = "\S+"|lines = \[.*\]', note.text))
    settings = next(folder.glob("*.toml"), folder / f"{family}.with.toml")
    with settings.open("a") as file:
        file.write(f'\n[[accept]]\n{keys}\nreason = "reviewed"\n')
    assert open_lines([folder]) == []

    written(folder, {name: f"\n{line.format(1)}\n{line.format(2)}\n"})
    assert open_lines([folder]) == [3]
    if family != "windows":
        assert open_lines([folder], settings) == [3]


@pytest.mark.parametrize("name", ["build.yml", "certificates/tune.yml"])
def test_neither_a_setup_command_nor_certificates_hide_a_line_in_the_own_folder(name):
    tasks = "- command: pcs cluster setup lab a b\n- command: corosync-quorumtool -e 1\n"
    folder = folder_of("corosync")
    written(folder, {name: tasks, "certificates/contents.json": Contents().text()})
    assert 2 in open_lines([folder])


@pytest.mark.slow
@pytest.mark.parametrize("family", BUILT_IN)
def test_a_setting_is_noticed_in_any_kind_of_file(family):
    """A reader may open a file only to find out that it is not one of its own."""
    folder = folder_of(family)
    for suffix in (".json", ".csv", ".xml", ".yml", ".txt", ".conf", ".ini", ".ps1", ""):
        file = folder / f"tuning{suffix}"
        file.write_text(f'{{\n "for": "{family} cluster",\n "{SETTINGS[family]}": 1\n}}\n')
        [loaded] = read_inputs([folder]).loaded
        assert any(doubt.prevents_proof for doubt in loaded.doubts), suffix
        file.unlink()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("example", "place", "command"),
    [
        ("corosync-split-brain", "lab/corosync.conf", "review lab -o lab/out"),
        ("corosync-split-brain", "lab/corosync.conf", "audit lab -o out"),
        ("corosync-split-brain", "lab/corosync.conf", "advise lab"),
        ("corosync-split-brain", "lab/corosync.conf", "advise lab --json"),
        ("corosync-split-brain", "lab/corosync.conf", "compare lab lab"),
        ("etcd-kubernetes", "lab/etcd.yaml", "availability lab"),
        ("patroni-synchronous", "lab", "check lab -o lab/out --property no-split-brain"),
    ],
)
def test_output_may_be_saved_in_the_folder_of_its_cluster(example, place, command):
    written(Path(), files_of(cluster_examples()[example], place))
    run = quorate(*command.split())
    assert run.returncode in {0, 1}
    suffix = ".json" if "--json" in command else ".txt"
    written(Path("lab"), {example + suffix: run.stdout})
    assert open_lines([Path("lab")]) == []
    assert len(Scan(Path("lab")).clusters) == 1


@pytest.mark.slow
def test_certificates_are_no_statuses():
    folder = folder_of("pacemaker")
    [before] = read_inputs([folder]).loaded
    assert quorate("check", folder, "--property", "no-dual-activity", "-o", folder).returncode == 0
    [after] = read_inputs([folder]).loaded
    assert after.files_read == before.files_read


@pytest.mark.slow
@pytest.mark.usefixtures("asked_once")
@pytest.mark.parametrize("family", ["windows", "pacemaker", "etcd"])
def test_removing_a_script_stops_the_gate_of_an_only_cluster(family):
    name, line = CHANGES[family]
    for side in ("base", "head"):
        folder_of(family, side)
    written(Path("base"), {f"ops/{name}": line.format(1)})
    assert api.compare("base", "head").exit_code == 3


@pytest.mark.slow
@pytest.mark.usefixtures("asked_once")
@pytest.mark.parametrize(("project", "name"), [*product(["", PROJECT], ["a.sh", "a/b/c/a.py"])])
def test_a_line_elsewhere_stops_the_gate_until_it_is_accepted(project, name):
    path = f"ops/{name}"
    for side in ("base", "head"):
        written(folder_of("etcd", side).parent, {"quorate.toml": project} if project else {})
    first = "etcdctl member list\netcdctl member remove 1\n"
    written(Path("head"), {path: first})
    [finding] = api.compare("base", "head").report.findings
    assert (finding.mark.value, str(finding.place)) == ("unknown", f"head/{path}:2")
    assert '"member remove"' in finding.text

    [lines] = re.findall(r"lines = \[.*\]", finding.text)
    entry = f'[[unchecked]]\npath = "{path}"\n{lines}\nreason = "reviewed"\n'
    written(Path("head"), {"quorate.toml": project + entry})
    assert api.compare("base", "head").exit_code == 0

    written(Path("base"), {"quorate.toml": project + entry, path: first})
    written(Path("head"), {path: f"date\n{first}"})
    assert api.compare("base", "head").exit_code == 0
    written(Path("head"), {path: f"{first}etcdctl member remove 2\n"})
    report = api.compare("base", "head")
    assert (report.exit_code, str(report.report.findings[0].place)) == (3, f"head/{path}:3")


@pytest.mark.slow
@pytest.mark.usefixtures("asked_once")
@pytest.mark.parametrize(
    "name",
    ["ops/a.py", "ops/Makefile", "package.json", ".github/workflows/a.yml", ".gitlab/ci/a.yml"],
)
def test_in_a_file_with_other_jobs_only_the_lines_that_matter_stop_the_gate(name):
    first, second = (f"etcdctl member add {host}\n" for host in "ab")
    for side in ("base", "head"):
        written(folder_of("etcd", side).parent, {"quorate.toml": PROJECT, name: first + second})
    for text, code in ((f"date\n{first}{second}", 0), (first, 3), ("date\n", 3)):
        written(Path("head"), {name: text})
        assert api.compare("base", "head").exit_code == code
    [finding] = api.compare("base", "head").report.findings
    [lines] = re.findall(r"lines = \[.*\]", finding.text)
    entry = f'[[unchecked]]\npath = "{name}"\n{lines}\nreason = "reviewed"\n'
    written(Path("head"), {"quorate.toml": PROJECT + entry})
    assert api.compare("base", "head").exit_code == 0
    written(Path("head"), {"quorate.toml": PROJECT})
    Path("head", name).unlink()
    assert api.compare("base", "head").exit_code == 3


@pytest.mark.slow
@pytest.mark.usefixtures("asked_once")
@pytest.mark.parametrize(("command", "code"), [("show-config", 0), ("pause", 3)])
def test_a_playbook_that_only_runs_commands_is_no_deployment(command, code):
    for side in ("base", "head"):
        written(folder_of("patroni", side).parent, {"quorate.toml": PROJECT})
    tasks = f"    - name: Ask patroni\n      command: patronictl {command}\n"
    written(Path("head"), {"ops/a.yml": f"- hosts: db\n  tasks:\n{tasks}"})
    assert api.compare("base", "head").exit_code == code


@pytest.mark.slow
@pytest.mark.usefixtures("asked_once")
def test_a_new_gate_accepts_only_the_lines_that_exist():
    written(folder_of("etcd", "base").parent, {"ops/a.sh": "etcdctl member remove 1\n"})
    with chdir("base"):
        assert quorate("init", "ci").returncode == 0
    shutil.copytree("base", "head")
    with Path("head/ops/a.sh").open("a") as file:
        file.write("etcdctl member remove 2\n")
    assert (api.check("base").exit_code, api.compare("base", "head").exit_code) == (0, 3)


@pytest.mark.slow
def test_lines_that_a_new_gate_accepts_do_not_make_a_baseline():
    with chdir(written(folder_of("etcd"), {"cp1/a.service": "ExecStop=etcdctl member remove 1\n"})):
        assert quorate("init", "ci").returncode == 0
        project = Path("quorate.toml").read_text()
    assert "lines = " in project
    assert "baseline" not in project


@pytest.mark.slow
@pytest.mark.usefixtures("asked_once")
def test_json_has_the_paths_that_were_not_read():
    written(folder_of("etcd"), {"todo.txt": "Ask before a restart.\n"})
    written(Path(), {"quorate.toml": PROJECT, "ops/a.sh": "etcdctl member remove 1\n"})
    [cluster] = json.loads(quorate("check", ".", "--json").stdout)
    [gap] = cluster["not_checked"]
    assert (cluster["not_read"], gap["path"]) == (["todo.txt"], "ops/a.sh")
    assert [(line["line"], line["word"]) for line in gap["lines"]] == [(1, "member remove")]


PASTE = """\
PS C:\\> Get-ClusterNode

Name State Type
---- ----- ----
SQL1 Up    Node
SQL2 Up    Node

PS C:\\> Get-ClusterQuorum

Cluster QuorumResource
------- --------------
SQLC    File Share Witness

"""


COMMANDS = {
    "windows": "Set-ClusterQuorum -NoWitness",
    "pacemaker": "pcs node standby a",
    "proxmox": "ha-manager remove vm:1",
    "corosync": "corosync-quorumtool -e 1",
    "etcd": "etcdctl member remove 1",
    "patroni": "patronictl pause",
    "sentinel": "redis-cli replicaof a 6379",
}
CARRIERS = {
    "site.yml": "- hosts: all\n  tasks:\n  - shell: %s",
    "a.py": "os.system('%s')",
    "a.txt": "%s",
    "a.xml": "<run>%s</run>",
    "a.csv": "step,run\n1,%s",
    "a.service": "[Service]\nExecStart=%s",
    "package.json": '{"scripts": {"a": "%s"}}',
    ".gitlab-ci.yml": "job:\n  script:\n    - %s",
    "Makefile": "a:\n\t%s",
}
OTHER_FORMS = [
    ("windows", {"build.ps1": "New-Cluster LAB -Node A,B,C -NoStorage\n"}),
    ("windows", {"paste.txt": PASTE}),
    ("pacemaker", {"build.sh": "pcs cluster setup lab a b c\npcs property set stonith-enabled=0"}),
]


@pytest.mark.slow
@pytest.mark.parametrize(("family", "files"), [*((name, {}) for name in BUILT_IN), *OTHER_FORMS])
def test_a_command_is_noticed_beside_any_form_of_a_cluster(family, files):
    folder = written(Path("lab"), files) if files else folder_of(family)
    assert open_lines([folder]) == []
    for name, text in CARRIERS.items():
        (folder / name).write_text(text % COMMANDS[family] + "\n")
        assert open_lines([folder]), name
        (folder / name).unlink()


@pytest.mark.parametrize(
    ("family", "name", "text"),
    [
        ("etcd", "start.sh", "#!/bin/sh\netcd --name cp1 --initial-cluster-state new &\n"),
        ("etcd", "cp1/etcd.service", "ExecStart=/bin/etcd --config-file etcd.yml\nExecStop="),
        ("patroni", "db1/patroni.service", "ExecStart=/bin/patroni patroni.yml\nExecStop="),
    ],
)
def test_a_start_command_does_not_hide_the_other_commands_of_its_file(family, name, text):
    folder = written(folder_of(family), {name: f"{text}date\n"})
    assert open_lines([folder]) == []
    for command in (COMMANDS[family], f"sed -i s/1/2/ /etc/{family}.yml"):
        written(folder, {name: f"{text}{command}\n"})
        assert open_lines([folder]) == [text.count("\n") + 1]


def test_a_script_may_write_the_settings_that_are_read_from_it():
    script = (
        "#!/bin/sh\ncat > /etc/default/etcd <<EOF\nETCD_NAME=a\n"
        "ETCD_INITIAL_ADVERTISE_PEER_URLS=http://a:2380\n"
        "ETCD_INITIAL_CLUSTER=a=http://a:2380,b=http://b:2380,c=http://c:2380\nEOF\n"
    )
    written(Path(), {"a.sh": script, "b.sh": f"{script}etcdctl member remove 1 <<< y\n"})
    assert (open_lines(["a.sh"]), open_lines(["b.sh"])) == ([], [7])


@pytest.mark.parametrize(
    ("more", "note_id"),
    [
        ("name failover_mode_desc\n---- ------------------\nSQL2 MANUAL\n", "not-read"),
        ("PS C:\\> Set-SqlAvailabilityReplica -FailoverMode Manual\n", "not-read"),
        ("The witness is new.\n", "unknown-lines"),
        ("Thanks for any help.\n", "unrelated-output"),
    ],
)
def test_the_skipped_lines_of_a_windows_transcript_follow_the_rule(more, note_id):
    accept = '[[accept]]\nnote = "unknown-lines"\nreason = "as in an earlier release"\n'
    written(Path(), {"a.txt": PASTE + more, "b.toml": accept})
    doubts = {doubt.note.id for doubt in api.load("a.txt").doubts}
    assert (note_id in doubts) == (note_id != "unrelated-output")
    notes = api.load("a.txt", "b.toml").notes_as_accepted()
    assert [bool(note.accepted) for note in notes if note.id == note_id] == [True]


@pytest.mark.parametrize(
    ("table", "is_status"),
    [
        ("Name State Type\n---- ----- ----\nSQL2 Down  Node\n", True),
        ("Name OwnerNode State\n---- --------- -----\nAG1  SQL2      Failed\n", True),
        ("Name State   Uptime\n---- -----   ------\nVM1  Running 00:10\n", False),
    ],
)
def test_a_listing_without_its_prompt_is_not_passed_over_beside_a_design(table, is_status):
    folder = folder_of("windows")
    written(folder, {"status.txt": table})
    assert bool(read_inputs([folder]).unreadable) == is_status


@pytest.mark.parametrize(
    "keys", ['note = "not-read"\nlines = [4]', 'claim = "a"\nlines = ["3fa9c1"]']
)
@pytest.mark.parametrize("family", ["windows", "corosync"])
def test_lines_are_the_fingerprints_of_a_note(family, keys):
    folder = folder_of(family)
    with next(folder.glob("*.toml"), folder / f"{family}.with.toml").open("a") as file:
        file.write(f'\n[[accept]]\n{keys}\nreason = "reviewed"\n')
    with pytest.raises(api.InputError, match="lines"):
        read_inputs([folder])
