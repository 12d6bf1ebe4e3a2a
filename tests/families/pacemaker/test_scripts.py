"""Build scripts and sessions from guides give the cluster that their commands would create."""

import re

import pytest

import quorate
from quorate.checker.comparison import by_title
from quorate.checker.deciding.solve import solve
from quorate.checker.parallel.run import Limits
from quorate.checker.selection import Selection
from quorate.errors import InputError
from quorate.families.pacemaker.family import Pacemaker

SETUP = "pcs cluster setup --start lab a b c\n"
BASE = f"""{SETUP}pcs stonith create pdu fence_apc_snmp ip=192.0.2.9 pcmk_host_map="a:1;b:2;c:3"
pcs resource create vip IPaddr2 ip=192.0.2.10
"""
BAN = "pcs constraint location vip avoids b"
CRM_BAN = "location location-vip-b--INFINITY vip -inf: b"
CONF = """totem {
version: 2
}
nodelist {
node {
name: a
nodeid: 1
}
node {
name: b
nodeid: 2
}
}
quorum {
provider: corosync_votequorum
}
"""


@pytest.fixture
def read(tmp_path):
    def config(text, name="build.sh"):
        (tmp_path / name).write_text(text, encoding="utf-8")
        return quorate.load(tmp_path / name).config

    return config


@pytest.mark.slow
@pytest.mark.parametrize(
    "text",
    [
        f"sudo /usr/sbin/{BAN} >/dev/null 2>&1 || exit 1",
        "pcs constraint location \\ \n  vip avoids 'b' # it's slow",
        'NODE=b; export PCS="sudo pcs"\n$PCS constraint location vip avoids "${NODE}"',
        f'ssh -o BatchMode=yes root@a "{BAN}"',
        f"ssh a -- {BAN}; crm cluster run 'drbdadm up data'",
        f"pcs resource move vip c; {BAN}; pcs resource clear vip",
        f"pcs status || exit; usage() {{ exit 0; }}; f() {{ return; }}; f; {BAN}",
        f'NODES=("$@"); {BAN} | tee log',
        f"systemctl stop corosync pacemaker; systemctl start pacemaker; {BAN}",
        f"pcs cluster stop b; ssh b pcs cluster start; {BAN}",
        f"ssh a <<EOF\n{BAN}\nEOF",
        f"until pcs status; do sleep 1; done\n{BAN}",
        f"{BAN}\n# pcs resource delete vip\necho pcs resource delete vip",
        f"{BAN}\ncat <<EOF\npcs resource delete vip\nEOF\nexit 0\npcs resource delete vip",
        "pcs cluster cib > f\npcs -f f constraint location vip avoids b\npcs cluster cib-push ./f",
        "pcs cluster cib f; cp f g\npcs -f f constraint location vip avoids b\n"
        "pcs cluster cib-push f diff-against=g",
        f"pcs cluster cib f\npcs resource delete vip\npcs cluster cib-push f --config\n{BAN}",
        f"crm configure {CRM_BAN}",
        f"crm <<'EOF'\nconfigure\n{CRM_BAN}\ncommit\nEOF",
        f"cat > more <<EOF\n{CRM_BAN}\nEOF\ncrm configure load update more",
        f"crm(live)configure# {CRM_BAN}\ncrm(live)configure# commit",
    ],
)
def test_ways_to_write_one_command(read, text):
    config = read(BASE + text)
    assert config == read(BASE + BAN)
    assert ([c.node for c in config.locations], config.unmodelled) == (["b"], ())


@pytest.mark.parametrize("prompt", ["# ", "[root@a ~]# ", "  $ sudo ", "a:~ # "])
def test_a_session_is_read_without_its_prose_and_output(read, prompt):
    output = f"Now let's check.\n{prompt}pcs status\nCluster Summary:\n  * Online: [ a ]\n"
    text = "".join(f"{prompt}{line}\n{output}" for line in (BASE + BAN).splitlines())
    assert read(text, "guide.txt") == read(BASE + BAN)


@pytest.mark.slow
@pytest.mark.parametrize(
    "text",
    [
        "for n in a b; do pcs node standby $n; done",
        f"if true; then {BAN}; fi",
        f"[ -f x ] && {BAN}",
        f"pcs status || {BAN}",
        f"later() {{ {BAN}; }}",
        f"case $1 in x) {BAN};; esac",
        f"result=$({BAN})",
        "N=b; if true; then N=c; fi; pcs node standby $N",
        "pcs resource meta vip priority=<number>",
        "pcs resource relocate run",
        "pcs resource move vip b",
        "pcs resource create vip IPaddr2 password=hunter2",
        "pcs constraint order vip then missing",
        "pcs -f other property set maintenance-mode=true",
        "pcs cluster cib-push other",
        "pcs cluster stop b",
        "pcs $ARGUMENTS",
        "crm configure edit",
        "crm configure primitive x Dummy; crm configure clone c x; crm resource meta x set a 1",
        "crm configure node a attributes standby=off; crm node standby a",
        "crm configure < more",
        f"crm(live)configure# {CRM_BAN}",
        "cibadmin --replace --xml-file x",
        "echo b | xargs pcs node standby",
        f"echo {BAN} | sh",
        "source more",
        *(f"{leave}; {BAN}" for leave in ("[ -f x ] || exit 0", "if x; then exit; fi", "return")),
        f"finish() {{ exit 0; }}; finish; {BAN}",
        f"{BAN} &",
        f"pcs resource && {BAN}",
        f"ssh other {BAN}",
        'pcs() { echo "$@"; }',
        "f() { N=c; }; N=b; f; pcs node standby $N",
        "P=echo; f() { $P node standby b; }; P=pcs; f",
        *(
            f"N=1; {change}; pcs resource meta vip priority=$N"
            for change in ("let N=N+1", "((N++))", "IFS= read -r N", "echo | N=2")
        ),
        "ssh b systemctl disable --now corosync",
        "systemctl stop corosync-qdevice",
        "pcs qdevice destroy net",
        "pcs stonith fence b --off",
        "ssh $B pcs cluster stop; ssh $A pcs cluster start",
        "pcs cluster stop $B; pcs cluster start $A",
        "ssh b pcs cluster stop; ssh a pcs cluster start",
        "pcs cluster stop b; if x; then pcs cluster start b; fi",
        "cp conf/* /etc/corosync/",
        "cd /etc/sysconfig; sed -i s/1/0/ sbd",
        "C=${1:-/etc/corosync/corosync.conf}; sed -i s/1/0/ $C",
        "ssh b cat new > /etc/corosync/corosync.conf",
        *("python3 more.py", "ansible-playbook more.yml", "/opt/more", "timeout 5 bash more"),
        "echo pcs node standby b >> /etc/rc.local",
        "sed -i s/1/0/ /etc/corosync/corosync.conf",
        "echo SBD_PACEMAKER=no >> /etc/sysconfig/sbd",
    ],
)
def test_a_doubtful_command_is_reported_with_its_line(read, text):
    config = read(BASE + text)
    assert any("the command at line 4 " in s.reason for s in config.unmodelled)
    scope = ("vip",) if re.search(r"avoids b(?! \| sh)|(meta|move) vip", text) else ()
    assert {s.resources for s in config.unmodelled} == {scope}
    assert "hunter2" not in repr(config)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "verdict"),
    [
        ("", "proved"),
        ("pcs property set stonith-enabled=false", "refuted"),
        ("[ -f x ] && pcs property set stonith-enabled=false", "unknown"),
        ("pcs property set stonith-enabled=false; ./fencing.sh", "unknown"),
    ],
)
def test_verdicts(read, text, verdict):
    title = "no-dual-activity of vip"
    results = solve(Selection(Pacemaker(), read(BASE + text), (title,)), Limits(processes=1))
    assert by_title(results)[title].verdict == verdict


def test_statements_without_a_prompt_are_not_mistaken_for_output(read):
    text = "".join(f"# {line}\n" for line in (BASE + "crm configure").splitlines())
    assert "line 5 " in read(text + CRM_BAN, "guide.txt").unmodelled[0].reason


def test_a_password_may_be_unknown(read):
    assert not read(BASE + 'pcs stonith update pdu password="$(cat secret)"').unmodelled


@pytest.mark.parametrize(
    ("option", "is_read"), [("ping_timeout=1", False), ("link_priority=1", True)]
)
def test_the_ping_timers_of_a_link_are_not_dropped(read, option, is_read):
    script = BASE.replace(" a b c\n", f" a b c transport knet link {option}\n")
    assert bool(read(script).unmodelled) != is_read


def test_quorum_follows_the_commands(read):
    two = "pcs cluster setup lab b addr=192.0.2.2 a\n"
    assert (read(two).names, read(two).corosync.two_node) == (("b", "a"), True)
    diskless = read(two + "pcs stonith sbd enable").corosync
    assert (diskless.two_node, diskless.auto_tie_breaker) == (False, True)
    cluster = read(two + "pcs quorum device add model net host=192.0.2.2 algorithm=lms").corosync
    assert (cluster.two_node, cluster.device.algorithm) == (False, "lms")
    assert cluster.device.on_node == "b"


def test_crm_cluster_init_and_join(read):
    text = "a:~ # crm cluster init -y {}\nb:~ # crm cluster join -y -c a\n"
    assert not read(text.format(""), "guide.txt").stonith_enabled
    config = read(text.format("-s /dev/sdb"), "guide.txt")
    assert (config.names, config.stonith_enabled, config.unmodelled) == (("a", "b"), True, ())
    assert config.sbd.paths == ("/dev/sdb",)


def test_nodes_come_from_other_files(read, tmp_path):
    script = "pcs resource create vip IPaddr2 ip=192.0.2.10\n"
    assert read(f"cat >/etc/corosync/corosync.conf <<E\n{CONF}E\n{script}").names == ("a", "b")
    with pytest.raises(InputError, match=r"corosync\.conf.*--with"):
        read(script)
    (settings := tmp_path / "build.with.toml").write_text('nodes = ["x", "y"]', encoding="utf-8")
    assert quorate.load(tmp_path).config.names == ("x", "y")
    settings.unlink()
    (tmp_path / "corosync.conf").write_text(CONF, encoding="utf-8")
    config = quorate.load(tmp_path).config
    assert (config.names, config.corosync.two_node) == (("a", "b"), False)
    assert "add the commands that set up its fencing" in config.unmodelled[0].reason


@pytest.mark.parametrize("text", ["pcs resource meta vip 'a=b", "crm <<EOF\nconfigure"])
def test_a_truncated_script_is_refused(read, text):
    with pytest.raises(InputError, match="does not end"):
        read(BASE + text)


def test_the_branch_that_sets_up_the_cluster_is_taken(read):
    assert read(f"if [ $(hostname) = a ]; then\n{BASE}fi") == read(BASE)
    assert read(f"[ $(hostname) = a ] || exit 0\n{BASE}") == read(BASE)
    for rest in (f"else {BAN}; fi", f"exit 0; fi; {BAN}", f"if y; then {BAN}; fi; fi"):
        assert "line 5 " in read(f"if x; then\n{BASE}{rest}").unmodelled[0].reason


def test_unknown_nodes_are_refused(read):
    with pytest.raises(InputError, match="write out the names"):
        read('pcs cluster setup lab "$@"')


def test_a_file_that_is_installed_and_then_edited_is_only_a_template(read, tmp_path):
    (tmp_path / "corosync.conf").write_text(CONF, encoding="utf-8")
    script = "cp corosync.conf /etc/corosync/\n" + BASE.removeprefix(SETUP)
    read(SETUP.replace(" c\n", "\n") + script)
    assert not quorate.load(tmp_path).config.corosync.unmodelled
    read(SETUP.replace(" c\n", "\n") + script + "sed -i s/1/0/ /etc/corosync/corosync.conf")
    assert "line 5 " in quorate.load(tmp_path).config.corosync.unmodelled[0].reason


WEB = "pcs resource create web apache configfile=$FILE\n"


@pytest.mark.parametrize(
    ("text", "scope"),
    [
        (WEB, ("web",)),
        (WEB + "pcs constraint colocation add web with vip", ("vip", "web")),
        (WEB + "pcs resource group add app vip web", ("app",)),
        (
            "pcs resource create x Filesystem device=$D; pcs resource create y Filesystem device=d",
            ("x", "y"),
        ),
        (WEB + "pcs property set priority-fencing-delay=15", ()),
        (WEB + "pcs resource utilization web cpu=1", ()),
        (WEB + "pcs resource delete web", ()),
        ("pcs resource create web apache --group $GROUP", ()),
        ("pcs constraint location pdu avoids $NODE", ()),
    ],
)
def test_a_doubt_covers_the_resources_that_it_can_affect(read, text, scope):
    assert [s.resources for s in read(BASE + text).unmodelled if "line 4" in s.reason] == [scope]


@pytest.mark.slow
def test_an_unrelated_resource_stays_decided(read):
    titles = ("no-dual-activity of vip", "no-dual-activity of web")
    results = by_title(solve(Selection(Pacemaker(), read(BASE + WEB), titles), Limits(processes=1)))
    assert [results[title].verdict for title in titles] == ["proved", "unknown"]
