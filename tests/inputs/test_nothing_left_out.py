"""A file that no reader has taken is named, and requirements or a failure in it prevent a pass."""

import pytest

import quorate as api
from quorate.inputs.changed import read_changed
from quorate.inputs.loading import read_inputs
from quorate.report.coverage import coverage_exit_code
from tests.cli.running import posix_only, quorate
from tests.inputs.test_repositories import TWO_CRASHES, add

COROSYNC = "corosync-three-nodes.conf"
LISTED = '[[clusters]]\nname = "prod"\nfiles = ["prod/corosync.conf"]\n'
BUILD = """\
#!/bin/bash
pcs cluster setup web n1 n2 n3
pcs stonith create fence fence_xvm pcmk_host_list="n1 n2 n3"
pcs resource create address IPaddr2 ip=192.0.2.10
"""


@pytest.fixture
def root(tmp_path):
    add(COROSYNC, tmp_path / "prod" / "corosync.conf")
    (tmp_path / ".gitignore").write_text("exports/\n*.json\n")
    return tmp_path


def gaps(root):
    return [gap.path.relative_to(root).as_posix() for gap in read_inputs([root]).gaps]


def doubts(*paths):
    [loaded] = read_inputs(paths).loaded
    return {doubt.note.id for doubt in loaded.doubts if doubt.prevents_proof}


@pytest.mark.parametrize(
    ("example", "path"),
    [
        (COROSYNC, ".infra/corosync.conf"),
        (COROSYNC, ".infra/.old/dr/corosync.conf"),
        (COROSYNC, "exports/corosync.conf"),
        ("etcd-three-zones", ".etcd"),
        ("patroni-synchronous", "exports/db"),
        ("three.toml", ".sql.toml"),
        ("export.json", "sql.json"),
    ],
)
def test_a_hidden_or_ignored_cluster_is_named(root, example, path):
    add(example, root / path)
    assert gaps(root) == [path]
    (root / "quorate.toml").write_text(LISTED)
    assert coverage_exit_code(read_inputs([root]).gaps) == 3
    (root / "quorate.toml").write_text(f'{LISTED}[[clusters]]\nname = "b"\nfiles = ["{path}"]\n')
    assert gaps(root) == []


@pytest.mark.parametrize("folder", [".git", ".venv", ".quorate/base", ".a/node_modules"])
def test_the_folders_of_tools_stay_quiet(root, folder):
    add(COROSYNC, root / folder / "corosync.conf")
    (root / ".env").write_text("ETCD_NAME=one\n")
    assert gaps(root) == []


def test_a_changed_file_of_a_hidden_cluster_is_named(root, monkeypatch):
    add("etcd-three-zones", root / ".etcd")
    monkeypatch.chdir(root)
    assert [gap.path.name for gap in read_changed([root / ".etcd/cp1/etcd.yml"]).gaps] == [".etcd"]


@pytest.mark.parametrize(("key", "code"), [("", 3), ("allow_unlisted = true\n", 0)])
def test_an_unlisted_cluster_stops_the_check_unless_it_is_allowed(root, key, code):
    add(COROSYNC, root / "dr" / "corosync.conf")
    (root / "quorate.toml").write_text(key + LISTED)
    assert coverage_exit_code(read_inputs([root]).gaps) == code


@pytest.mark.parametrize("name", ["settings.toml", "corosync.with.toml.txt", "goals.txt"])
@pytest.mark.parametrize("example", [COROSYNC, "pacemaker-drbd.crm", "export.json"])
def test_a_settings_file_under_another_name_prevents_a_pass(tmp_path, example, name):
    cluster = add(example, tmp_path / "prod" / example)
    (settings := cluster.with_name(name)).write_text(TWO_CRASHES)
    # Beside a file that is named, only TOML files are opened.
    for path in (tmp_path, cluster.parent, *[cluster] * (".toml" in name)):
        assert "unused-supplement" in doubts(path), path
    assert api.load(cluster, settings).supplement == str(settings)
    assert not doubts(cluster, settings)


@pytest.mark.parametrize("name", ["etcd/.quorate.toml", "etcd/a.with.yaml", "etcd.toml"])
def test_requirements_in_an_unusual_place_prevent_a_pass(tmp_path, name):
    cluster = add("etcd-three-zones", tmp_path / "etcd")
    (tmp_path / name).write_text(TWO_CRASHES)
    assert doubts(cluster) or coverage_exit_code(read_inputs([cluster]).gaps)


def test_the_settings_of_a_folder_prevent_a_pass_of_one_of_its_files(root):
    (root / "prod" / "haproxy.cfg").write_text("backend a\n")
    (root / "prod.with.toml").write_text(TWO_CRASHES)
    assert doubts(root / "prod" / "corosync.conf") == {"unused-supplement"}


@pytest.mark.parametrize("name", [".quorate.toml", "corosync.with.yaml"])
def test_a_hidden_or_yaml_settings_file_counts_against_a_named_file(root, name):
    (root / "prod" / name).write_text(TWO_CRASHES)
    assert doubts(root / "prod" / "corosync.conf") == {"unused-supplement"}


def test_a_settings_file_with_the_name_of_one_of_two_clusters_counts_against_it(tmp_path):
    other, named = add("export.json", tmp_path / "a.json"), add(COROSYNC, tmp_path / "prod.conf")
    (tmp_path / "prod.toml").write_text(TWO_CRASHES)
    assert (doubts(other), doubts(named)) == (set(), {"unused-supplement"})


@pytest.mark.parametrize("name", ["sql.with.toml", "settings.toml"])
def test_a_settings_file_beside_a_cluster_file_counts_unless_an_export_has_it(tmp_path, name):
    cluster = add("availability-group.toml", tmp_path / "sql.toml")
    (tmp_path / "sql.md").write_text("The cluster of the shop.\n")
    add(COROSYNC, tmp_path / "web" / "corosync.conf")
    (tmp_path / name).write_text(TWO_CRASHES)
    [note] = (note for note in api.load(cluster).notes if note.id == "unused-supplement")
    assert note.text.endswith("move its lines into the cluster file")
    add("export.json", tmp_path / "sql.json")
    assert not doubts(cluster)


@posix_only
@pytest.mark.parametrize("name", ["prod.with.toml", "prod/a.with.toml", "prod/settings.toml"])
def test_a_link_to_a_file_keeps_the_settings_of_its_target(root, name):
    (root / name).write_text(TWO_CRASHES)
    target, link = root / "prod" / "corosync.conf", root / "links" / "link.conf"
    link.parent.mkdir()
    link.symlink_to(target)
    assert api.load(link).supplement or doubts(link)
    assert api.load(link).supplement == api.load(target).supplement
    assert doubts(link) == doubts(target)


def test_a_status_beside_a_windows_build_script_prevents_a_pass(tmp_path):
    (tmp_path / "build.ps1").write_text("New-Cluster -Name sql -Node a, b, c -NoStorage\n")
    status = tmp_path / "transcript.txt"
    status.write_text("PS C:> Get-Service ClusSvc\n\nStopped  ClusSvc  Cluster Service\n")
    assert doubts(tmp_path) == {"not-read"}
    status.write_text("PS C:> Get-ClusterNode\n\nName State\n---- -----\na    Down\n")
    assert read_inputs([tmp_path]).unreadable


def test_a_transcript_counts_whatever_its_name(tmp_path):
    cluster = add("etcd-three-zones", tmp_path / "etcd")
    (cluster / "cp1.example.com").write_text("$ systemctl is-active etcd\nfailed\n")
    assert doubts(cluster)


def test_a_second_settings_file_is_not_dropped(tmp_path):
    cluster = add("etcd-three-zones", tmp_path / "etcd")
    (cluster / "etcd.with.toml").write_text("survives.crash = 1\n")
    (cluster / "more.toml").write_text(TWO_CRASHES)
    assert doubts(cluster) == {"unused-supplement"}


def test_requirements_elsewhere_in_a_repository_stop_the_check(root):
    add("three.toml", root / "sql" / "sql.toml")
    (root / "web").mkdir()
    (root / "web" / "hugo.toml").write_text("[sites]\n")
    assert gaps(root) == []
    (root / "web" / "prod.toml").write_text(TWO_CRASHES)
    assert coverage_exit_code(read_inputs([root]).gaps) == 3


def test_the_settings_of_a_neighbour_do_not_count_against_a_named_file(tmp_path):
    add("export.json", tmp_path / "export.json")
    (tmp_path / "sites.toml").write_text(TWO_CRASHES)
    assert not doubts(add(COROSYNC, tmp_path / "corosync.conf"))


@pytest.mark.parametrize(
    ("example", "unit"),
    [
        ("etcd-three-zones", "etcd"),
        ("patroni-synchronous", "patroni"),
        ("sentinel-three-hosts", "redis-sentinel"),
    ],
)
@pytest.mark.parametrize(
    ("text", "is_healthy"),
    [
        ("root@a:~# systemctl is-active {}\nfailed\nroot@a:~# ", False),
        ("root@a:~# systemctl is-active {}\nactive\nroot@a:~# ", True),
        ("[me@a ~]$ sudo systemctl is-active {}\ninactive\n", False),
        ("$ date\nMon May 4\n$ systemctl is-active {}\nactive\n$ exit\n", True),
        ("\x1b[?2004h\x1b]0;a\x07me@a:~$ systemctl is-active {}\r\n\x1b[?2004l\rfailed\r\n", False),
        ("\x1b[?2004h\x1b]0;a\x07me@a:~$ systemctl is-active {}\r\n\x1b[?2004l\ractive\r\n", True),
        ("$ systemctl is-failed {}\nfailed\n", False),
        ("$ systemctl --failed\n  {}.service loaded failed failed A store\n", False),
        ("$ systemctl start {0}\nJob for {0}.service failed because of an error.\n", False),
        ("$ docker ps -a\nNAMES  STATUS\n{}  Exited (1) 2 hours ago\n", False),
    ],
)
def test_a_transcript_with_a_failed_unit_prevents_a_pass(tmp_path, example, unit, text, is_healthy):
    cluster = add(example, tmp_path / example)
    (cluster / "terminal.txt").write_text(text.format(unit))
    assert bool(doubts(cluster)) != is_healthy


@pytest.mark.parametrize(
    ("name", "text"),
    [
        *((name, BUILD) for name in ("cluster.bash", "cluster", "cluster.ksh", "cluster.txt")),
        ("build.txt", "New-Cluster -Name sql -Node a, b, c -NoStorage\n"),
    ],
)
def test_a_build_script_is_read_in_its_folder(root, name, text):
    (root / "web").mkdir()
    (script := root / "web" / name).write_text(text)
    alone = api.load(script).config
    assert api.load(script.parent).family.dump(alone) == api.load(script).family.dump(alone)
    assert len(read_inputs([root]).all_loaded()) == 2


@pytest.mark.slow
def test_init_ci_gates_a_build_script_and_names_a_hidden_cluster(root):
    add(COROSYNC, root / ".dr" / "corosync.conf")
    (root / "web").mkdir()
    (root / "web" / "cluster.bash").write_text(BUILD)
    quorate("init", "ci", cwd=root)
    project = (root / "quorate.toml").read_text()
    assert 'files = ["web/cluster.bash"]' in project
    assert 'path = ".dr/corosync.conf"' in project
    assert quorate("check", cwd=root).returncode == 0


def test_a_cluster_file_is_named_when_its_folder_has_a_settings_file(tmp_path):
    file = add("availability-group.toml", tmp_path / "lab" / "cluster.toml")
    (tmp_path / "lab.with.toml").write_text(TWO_CRASHES)
    with pytest.raises(api.InputError, match="put its settings into this cluster file") as caught:
        read_inputs([file.parent])
    assert caught.value.where == str(file)


def test_the_heading_of_a_putty_log_is_no_unread_text(root):
    heading = f"{'=~' * 11}= PuTTY log 2026.10.01 10:00:00 {'=~' * 11}=\n"
    prompt = "[root@oak ~]# cat /etc/corosync/corosync.conf\n"
    configuration = (root / "prod" / "corosync.conf").read_text()
    (root / "putty.log").write_text(heading + prompt + configuration)
    assert not doubts(root / "putty.log")
