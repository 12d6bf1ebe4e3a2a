"""No proof comes from a text that is filtered, cut or out of date, or from files that contradict
what it assumes. Each input has a sound twin."""

import pytest

import quorate
from quorate.checker.notes import NoteKind
from quorate.errors import InputError
from tests.families.pacemaker.test_pasted import CONF, CRM, PCS, STATUS, terminal

NODES = "node 1: oak\nnode 2: elm\nnode 3: ash\nprimitive vip IPaddr2\n"
WAITING = f"{NODES}property cib-bootstrap-options: have-watchdog=true stonith-watchdog-timeout=10\n"
SBD = "SBD_WATCHDOG_TIMEOUT=5\n"
XML = """\
<cib><configuration><crm_config/>
<nodes><node id="1" uname="oak"/><node id="2" uname="elm"/><node id="3" uname="ash"/></nodes>
<resources><primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2"/>
<primitive id="power" class="stonith" type="fence_xvm"/></resources>
<constraints>
{}
</constraints></configuration></cib>
"""


@pytest.fixture
def load(tmp_path):
    def loaded(text, *others):
        paths = [tmp_path / f"{number}.txt" for number in range(len(others) + 1)]
        for path, content in zip(paths, (text, *others), strict=True):
            path.write_text(content, encoding="utf-8")
        family = quorate.load(paths[0]).family
        return family.read_together(paths, None)

    return loaded


def why_not_proved(loaded, name="comes-back-after-crash"):
    family, config = loaded.family, loaded.config
    claim = next(claim for claim in family.claims(config) if claim.name == name)
    return family.why_unknown(config, claim) or claim.doubt


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "is_whole"),
    [
        ("cat cluster.crm", True),
        ("crm -D plain conf show", True),
        ("ssh root@elm sudo crm configure show", True),
        ("crm configure show | tee cluster.crm", True),
        ("date; crm configure show", True),
        ("grep -v location cluster.crm", False),
        ("head -n 10 cluster.crm", False),
        ("sed /order/d cluster.crm", False),
        ("crm conf show vip power", False),
        ("crm -D plain configure show type:primitive", False),
        ("ssh elm crm configure show related:vip", False),
    ],
)
def test_a_configuration_is_whole_only_after_a_command_that_shows_all(load, command, is_whole):
    assert bool(why_not_proved(load(terminal((command, CRM))))) != is_whole


def test_a_filter_counts_if_it_was_copied_without_its_prompt(load):
    assert why_not_proved(load(f"crm configure show | grep -v order\n{CRM}"))
    assert not why_not_proved(load(f"crm configure show\n{CRM}"))


@pytest.mark.slow
@pytest.mark.parametrize("mark", ["...", "[...]", "\u2026", "(...)", "# ...", "[snip]", "--More--"])
@pytest.mark.parametrize(
    "text",
    [
        XML,
        CRM.replace("alert mail", "\t{}\nalert mail"),
        PCS.replace("vgname=archive\n", "vgname=archive\n        {}\n"),
    ],
    ids=["xml", "crm", "pcs"],
)
def test_a_mark_for_lines_that_were_left_out_makes_claims_unknown(load, text, mark):
    assert "left out" in why_not_proved(load(text.format(mark)))
    assert not why_not_proved(load(text.format("")))


def test_xml_that_is_broken_within_a_name_is_refused(load):
    ban = '<rsc_location id="ban" rsc="vip" score="-INFINITY"\nnode="{}"/>'
    assert load(XML.format(ban.format("elm"))).config.locations
    with pytest.raises(InputError, match="broken across lines"):
        load(XML.format(ban.format("e\nlm")))


@pytest.mark.slow
@pytest.mark.parametrize(
    "commands",
    [
        [("pcs node standby elm ash", ""), ("pcs config", PCS)],
        [("crm node standby elm reboot", ""), ("crm configure show", CRM)],
        [("pcs stonith sbd disable", ""), ("pcs config", PCS)],
        [
            ("cat corosync.conf", CONF),
            ("pcs quorum update wait_for_all=1", ""),
            ("pcs config", PCS),
        ],
        [("pcs config", PCS), ("pcs resource ban vip elm; pcs status", STATUS)],
        [("pcs config", PCS), ("pcs status && pcs resource ban vip elm", STATUS)],
        [("pcs config; pcs resource ban vip elm", PCS)],
        [("pcs config", PCS), ("ls; pcs resource ban vip elm", "notes\n")],
        [("crm configure show", CRM), ("crm maintenance on", "")],
        [("pcs config", PCS), ("systemctl disable sbd", "")],
    ],
    ids=lambda commands: "; ".join(command for command, _ in commands),
)
@pytest.mark.parametrize("prompt", ["# ", "oak:~ # "])
def test_a_change_that_the_configuration_does_not_show(load, commands, prompt):
    if prompt == "# " and commands[-1][0].startswith("ls"):
        prompt = "$ "
    assert "did not read" in why_not_proved(load(terminal(*commands, prompt=prompt)))


@pytest.mark.slow
@pytest.mark.parametrize(
    "status",
    [
        ("pcs node attribute", "Node Attributes:\n elm: standby=on\n"),
        ("pcs status nodes", "Pacemaker Nodes:\n Standby: elm ash\n"),
        ("pcs status | grep -i node", "  * Node elm: standby\n"),
        ("drbdadm status", "r0 role:Primary\n  peer-disk:Inconsistent\n"),
    ],
    ids=lambda status: status[0],
)
@pytest.mark.parametrize("prompt", ["# ", "oak:~ # "])
def test_a_state_that_the_configuration_does_not_show(load, status, prompt):
    loaded = load(terminal(("pcs config", PCS), status, prompt=prompt))
    doubts = [doubt for doubt in loaded.doubts if doubt.prevents_proof]
    assert [doubt.affects_property("comes-back-after-crash") for doubt in doubts] == [True]


@pytest.mark.parametrize(
    "commands",
    [
        [("pcs resource clear vip", ""), ("pcs config", PCS)],
        [("pcs resource clear vip && pcs config", PCS)],
        [("crm node online elm", ""), ("crm configure show", CRM)],
        [("pcs config", PCS), ("date; pcs status", STATUS)],
        [("pcs config", PCS), ("pcs status nodes", "Pacemaker Nodes:\n Online: oak\n Standby:\n")],
        [("pcs config", PCS), ("drbdadm status", "r0 role:Primary\n  peer-disk:UpToDate\n")],
    ],
    ids=lambda commands: "; ".join(command for command, _ in commands),
)
def test_a_change_that_the_configuration_shows_and_a_healthy_state(load, commands):
    assert not why_not_proved(load(terminal(*commands)))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "output", "is_whole"),
    [
        ("cat /etc/sysconfig/sbd", SBD, True),
        ("grep -v '^#' /etc/sysconfig/sbd", SBD, True),
        ('egrep -v "(^#|^$)" /etc/sysconfig/sbd', SBD, True),
        ("cat /etc/sysconfig/sbd | grep -v ^# | grep -v '^$'", SBD, True),
        ("grep ^SBD /etc/sysconfig/sbd", SBD, True),
        ("grep TIMEOUT /etc/sysconfig/sbd", SBD, False),
        ("grep -v OPTS /etc/sysconfig/sbd", SBD, False),
        ("cat /etc/sysconfig/sbd | head -3", SBD, False),
        ("tail /etc/sysconfig/sbd", SBD, False),
        ("cat /etc/sysconfig/sbd", f"{SBD}[...]\n", False),
        ("cat /etc/sysconfig/sbd", "cat: /etc/sysconfig/sbd: Permission denied\n", False),
        ("sbd -d /dev/sdb dump", "==Dumping header on disk /dev/sdb\nsbd failed; please\n", False),
    ],
)
def test_the_settings_of_sbd_count_only_if_they_are_whole(load, command, output, is_whole):
    loaded = load(terminal(("crm configure show", WAITING), (command, output)))
    assert bool(why_not_proved(loaded, "no-dual-activity")) != is_whole


def test_the_files_of_sbd_from_two_nodes_must_agree(load):
    assert not why_not_proved(load(WAITING, SBD, f"{SBD}SBD_OPTS=\n"))
    loaded = load(WAITING, SBD, f"{SBD}SBD_DEVICE=/dev/sdb\n")
    assert "members-conflict" in {note.id for note in loaded.notes}


ATTRIBUTES = "Node Attributes:\n" + "".join(
    f"  * Node: {node}:\n    * pingd\t: {value}\n"
    for node, value in (("oak", 100), ("elm", 0), ("ash", 0))
)
COUNTS = "Migration Summary:\n  * Node: ash:\n    * vip: migration-threshold=3 fail-count=3\n"


def test_each_section_comes_from_the_last_status_that_has_it(load):
    standby = STATUS.replace("Online: [ oak elm ash ]", "Node ash: standby\n* Online: [ oak elm ]")
    rule = "location online vip rule -inf: pingd lte 0\n"
    config = load(CRM + rule, STATUS + ATTRIBUTES, STATUS + COUNTS, standby).config
    assert {c.node for c in config.locations if c.now} == {"elm", "ash"}
    assert config.primitive["vip"].fail_counts == (("ash", 3),)
    assert [node.name for node in config.nodes if node.standby] == ["ash"]
    assert not any(node.standby for node in load(CRM, standby, STATUS).config.nodes)


@pytest.mark.parametrize(
    ("line", "is_revoked"),
    [("granted", False), ("revoked", True), ("granted [standby]", True)],
)
def test_the_tickets_of_a_status(load, line, is_revoked):
    status = f"{STATUS}\nTickets:\n  * site:\t{line} last-granted='Mon Jan  1 10:00:00 2024'\n"
    config = load(f"{CRM}rsc_ticket needs site: vip\n", status).config
    assert [ticket.is_revoked for ticket in config.tickets] == [is_revoked]


@pytest.mark.parametrize(
    "line",
    [
        "  Promoted vip loss-policy=stop ticket=site (id:needs)",
        "  Promoted resource 'vip' depends on ticket 'site' (id: needs)\n    loss-policy=stop",
    ],
)
def test_a_ticket_in_pcs_config(load, line):
    config = load(PCS.replace("Ordering Constraints:", f"Ticket Constraints:\n{line}")).config
    assert [(t.id, t.name, t.resource) for t in config.tickets] == [("needs", "site", "vip")]


def test_pcs_breaks_a_quoted_value_at_a_blank_if_the_line_is_not_full(load):
    hosts = (
        "oak.storage.of.the.archive.example.org\n          elm.storage.of.the.archive.example.org"
    )
    text = PCS.replace("oak elm ash oak.storage.example.org elm.storage.example.org", hosts)
    assert load(text).config.devices[0].hosts[:2] == tuple(hosts.split())


@pytest.mark.parametrize("state", ["active/enabled", "inactive/disabled", "failed/enabled"])
def test_sbd_must_run_by_the_status(load, state):
    status = STATUS.replace("  * power\t(stonith:fence_wti):\t Started oak\n", "")
    loaded = load(WAITING, SBD, f"{status}\nDaemon Status:\n  sbd: {state}\n")
    assert bool(why_not_proved(loaded, "no-dual-activity")) != state.startswith("active")


@pytest.mark.parametrize("mark", ["(unmanaged)", "(blocked)", "(disabled)", "(maintenance)"])
def test_a_state_of_a_resource_that_the_configuration_does_not_explain(load, mark):
    assert "save both again" in why_not_proved(load(CRM, STATUS.replace("d elm", f"d elm {mark}")))


@pytest.mark.parametrize(
    ("failures", "is_known"),
    [
        (["power_monitor_0 on elm 'not installed' (5)"], True),
        ([f"power_monitor_60000 on {n} 'error' (1)" for n in ("oak", "elm", "ash")], True),
        ([f"power_monitor_0 on {n} 'not installed' (5)" for n in ("elm", "ash")], False),
        (["power_monitor_0 on elm 'not configured' (6)"], False),
    ],
)
def test_a_device_that_cannot_run_has_no_fail_count(load, failures, is_known):
    lines = "".join(f"  * {line}: call=5\n" for line in failures)
    loaded = load(CRM, f"{STATUS}\nFailed Resource Actions:\n{lines}")
    assert ("has failed" in why_not_proved(loaded)) != is_known


@pytest.mark.parametrize(
    ("line", "is_known"),
    [
        ("reboot of elm failed: delegate=oak, last-failed='2024-01-01 10:00:00'", False),
        ("reboot of elm failed: delegate=oak (a later attempt succeeded)", True),
    ],
)
def test_fencing_that_has_failed_by_the_status(load, line, is_known):
    loaded = load(CRM, f"{STATUS}\nFailed Fencing Actions:\n  * {line}\n")
    assert bool(why_not_proved(loaded)) != is_known


@pytest.mark.parametrize(
    ("rule", "is_known"),
    [("pingd lte 0", False), ("not_defined pingd", False), ("pingd lt 0", True)],
)
def test_a_rule_that_may_ban_the_only_device(load, rule, is_known):
    loaded = load(f"{CRM}location online power rule -inf: {rule}\n", STATUS + ATTRIBUTES)
    assert ("may ban power" in why_not_proved(loaded)) != is_known


def devices(agent, *parameters):
    return NODES + "".join(
        f"primitive f-{node} stonith:{agent} params login=u pcmk_host_list={node} {own}\n"
        for node, own in zip(("oak", "elm", "ash"), parameters, strict=True)
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("agent", "one", "same", "other"),
    [
        ("fence_aws", "plug=i-1 region=eu-west-1", "plug=i-1", "plug=i-2"),
        ("fence_gce", "plug=vm1 zone=B", "port=vm1 zone=b", "port=vm1 zone=c"),
        ("fence_ipmilan", "ip=192.0.2.1", "ip=192.000.002.001", "ip=192.000.002.002"),
        ("fence_ipmilan", "ip=oak-ipmi", "ip=oak-ilo.example.org", "ip=elm-ilo.oak.org"),
        ("fence_redfish", "ip=b1", "ip=b1 systems_uri=/Systems/1", "ip=b2 systems_uri=/Systems/1"),
        ("fence_apc", "ip=pdu plug=1 switch=1", "ip=pdu plug=1", "ip=pdu plug=1 switch=2"),
        ("fence_virsh", "ip=kvm plug=one", "ip=kvm plug=vm_ash", "ip=kvm plug=ash-side-elm"),
    ],
)
def test_other_spellings_of_a_wrong_machine(load, agent, one, same, other):
    third = "ip=far plug=9"
    assert why_not_proved(load(devices(agent, one, same, third)), "no-dual-activity")
    assert not why_not_proved(load(devices(agent, one, other, third)), "no-dual-activity")


def test_a_status_alone_gets_no_note_on_what_the_configuration_lacks(load, golden):
    status = STATUS.replace("  * power\t(stonith:fence_wti):\t Started oak\n", "")
    for text in (status, STATUS):
        notes = [note.text for note in load(text).notes if note.kind is not NoteKind.UNSUPPORTED]
        assert not [note for note in notes if "corosync.conf" not in note]
    golden(load(NODES).notes[0].text)


def test_the_password_of_a_share_is_not_kept(load):
    for share in ("//me:made/up@nas/data", "me:madeup@nas:/data"):
        config = load(f"{CRM}primitive files Filesystem params device={share}\n").config
        assert "made" not in repr(config)


@pytest.mark.parametrize(
    ("parameters", "is_known"),
    [
        ('ip=pdu pcmk_host_map="oak:1;elm:2;ash:3"', True),
        ('ip=pdu pcmk_host_map="oak: 1; elm: 2; ash: 3"', False),
        ('ip=pdu pcmk_host_map="oak:1;elm:2;ash:3" plug=""', False),
        ('ip=localhost pcmk_host_map="oak:1;elm:2;ash:3"', False),
    ],
)
def test_a_device_that_gets_no_plug_or_calls_its_own_node(load, parameters, is_known):
    loaded = load(f"{NODES}primitive power stonith:fence_virsh params login=u {parameters}\n")
    assert bool(why_not_proved(loaded)) != is_known


@pytest.mark.parametrize(("device", "is_known"), [("/dev/watchdog1", True), ("/dev/zero", False)])
def test_a_watchdog_that_is_none(load, device, is_known):
    loaded = load(WAITING, f"SBD_WATCHDOG_DEV={device}\n")
    assert bool(why_not_proved(loaded, "no-dual-activity")) != is_known


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lines", "condition"),
    [
        ("\nclone pings ping", ""),
        (" params name=pingd\nclone pings ping\nlocation own pings -inf: ash", ""),
        ("\nclone pings ping\nlocation own pings -inf: elm", "pingd gets set on elm"),
        ("\nclone pings ping meta clone-max=1", "pingd gets set on elm"),
        ("", "pingd gets set on elm"),
        (" params name=gateway\nclone pings ping", "something other than a ping resource"),
    ],
)
def test_a_rule_on_pingd_needs_ping_on_each_node(load, lines, condition):
    rule = "location online vip rule -inf: not_defined pingd"
    loaded = load(f"{CRM}{rule}\nprimitive ping ocf:pacemaker:ping{lines}\n")
    claims = loaded.family.claims(loaded.config)
    claim = next(claim for claim in claims if claim.sentence.endswith("vip runs again"))
    assert claim.provided.what.startswith(condition) if condition else not claim.provided


@pytest.mark.parametrize(("value", "is_banned"), [(0, True), (1, False)])
def test_a_node_that_is_offline_keeps_its_permanent_attributes(load, value, is_banned):
    text = CRM.replace("2: elm", f"2: elm attributes fit={value}")
    status = STATUS.replace("[ oak elm ash ]", "[ oak ash ]\n* OFFLINE: [ elm ]")
    status += "Node Attributes:\n  * Node: oak:\n    * fit : 1\n"
    config = load(f"{text}location unfit vip rule -inf: fit eq 0\n", status).config
    assert any(c.node == "elm" and c.applies for c in config.locations) == is_banned


@pytest.mark.parametrize(
    "status",
    [
        STATUS.replace("Online: [ oak elm ash ]", "Node ash:\nstandby\n* Online: [ oak elm ]"),
        STATUS + COUNTS.replace(" fail-count", "\nfail-count"),
        STATUS + COUNTS.replace("Migration Summary:\n", ""),
    ],
)
def test_a_status_whose_lines_are_broken_or_lack_their_heading(load, status):
    assert "cannot read a line" in why_not_proved(load(CRM, status))


@pytest.mark.slow
@pytest.mark.parametrize(
    "text",
    [
        terminal(("crm configure show", CRM)) * 101,
        CRM + terminal(("; ".join(f"ls {n}" for n in range(200)), "")) * 101,
    ],
    ids=["configurations", "commands"],
)
def test_too_many_are_refused(load, text):
    with pytest.raises(InputError, match=r"quorate reads at most \d+"):
        load(text)
