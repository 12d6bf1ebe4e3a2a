"""Input that is unusual or cannot be used is read rightly, or gets a message with the cause."""

import pytest

from quorate.errors import InputError
from quorate.families.kit.supplement import Table
from quorate.families.windows.readers import NoteKind, document, parse_native, read_cluster
from quorate.families.windows.readers.discovery import configs_in
from tests.families.windows.readers.printed import table
from tests.families.windows.readers.test_pasted_text import (
    BOTH,
    NAMES,
    NODES,
    QUORUM,
    quorum,
    read,
    refusal,
    typed,
)

SHARE = '[quorum]\nmode = "node-and-file-share-majority"\n[witness]\nkind = "file-share"\n'
NATIVE = f'# A pair.\nnodes = ["A", "B"]\n{SHARE}'
WMI = "Get-CimInstance -Namespace root/MSCluster MSCluster_Cluster | Select Name, QuorumType, {}"


@pytest.fixture
def saved(tmp_path):
    def path_of(name, text):
        (tmp_path / name).write_bytes(text.encode("latin-1"))
        return tmp_path / name

    return path_of


def reason(function, *arguments):
    with pytest.raises(InputError) as refused:
        function(*arguments)
    assert not refused.value.others
    return refused.value.reason


def wmi(quorum_type, name, value):
    return typed(
        WMI.format(name), table(["Name", "QuorumType", name], [["LAB", quorum_type, value]])
    )


@pytest.mark.parametrize("column", ["SameSubnetDelay", "QuorumTypeValue"])
def test_the_quorum_type_of_wmi_has_to_fit_the_supplement(saved, column):
    supplement = saved("more.toml", SHARE)
    fitting = saved("a.txt", NODES + wmi("Node and File Share Majority", column, 2))
    assert read_cluster(fitting, supplement).unmodelled == ()
    other = saved("b.txt", NODES + wmi("Disk Only", column, 3))
    assert "contradicts the mode in the settings file" in reason(read_cluster, other, supplement)


def test_a_column_of_a_wmi_command_is_no_setting_but_a_sentence_is(saved):
    supplement = saved("more.toml", SHARE)
    assert not read_cluster(
        saved("a.txt", NODES + typed(WMI.format("Fqdn"))), supplement
    ).unmodelled
    assert read_cluster(saved("b.txt", NODES + "Our QuorumType: DiskOnly\n"), supplement).unmodelled


def test_dynamic_quorum_is_read_under_its_name_in_wmi():
    ours = read(BOTH + wmi("Majority", "DynamicQuorumEnabled", 0))
    assert document(ours.cluster, ours.requirements)["quorum"]["dynamic"] is False


def test_current_votes_count_the_witness_of_a_supplement(saved):
    export = saved(
        "a.txt", table(["Name", "NodeWeight", "DynamicWeight"], [["A", 1, 1], ["B", 1, 1]])
    )

    def kinds(supplement):
        return {note.kind for note in read_cluster(export, saved("more.toml", supplement)).notes}

    assert NoteKind.NOW not in kinds(SHARE)
    assert NoteKind.NOW in kinds('[quorum]\nmode = "node-majority"\n')


def test_output_of_dbatools_is_named(golden):
    text = typed("Get-DbaWsfcNode -ComputerName lab", "\nClusterName : LAB\nName        : ASH\n\n")
    golden(refusal(text + QUORUM))


def test_output_in_comments_is_named():
    def commented(text):
        return "".join(f"# {line}\n" for line in text.splitlines())

    assert "Get-ClusterNode is commented out" in refusal(commented(BOTH))
    assert "Get-ClusterQuorum is commented out" in refusal(NODES + commented(QUORUM))


@pytest.mark.parametrize(
    "text",
    [
        f'{NATIVE}[witness]\nkind = "cloud"\n',
        f'{NATIVE}[witness2]\nkind = "cloud"\n',
        NATIVE.replace("[witness]", '[[witness]]\nkind = "cloud"\n[[witness]]'),
    ],
)
def test_a_second_witness_in_a_cluster_file_is_named(text):
    with pytest.raises(InputError, match="a cluster has only one witness"):
        parse_native(text, "a.toml")


def test_a_second_witness_beside_an_export_is_named(saved):
    assert "only one witness" in refusal(BOTH + quorum("Cloud Witness"))
    supplement = saved("more.toml", '[witness]\nkind = "cloud"\n')
    assert "only one witness" in reason(read_cluster, saved("a.txt", BOTH), supplement)


@pytest.mark.parametrize("text", ["", " \n\t\r\n", "\r", "# later\n"])
def test_an_empty_supplement_is_told_to_be_left_out(saved, text):
    supplement = saved("more.toml", text)
    said = reason(Table.read, supplement)
    assert said == reason(read_cluster, saved("a.txt", BOTH), supplement)
    assert said.startswith("this file is empty")
    assert said.endswith("or remove it")


@pytest.mark.parametrize("name", ["a.toml", "a"])
def test_toml_with_cr_line_ends_is_read_and_with_only_some_is_told_so(saved, name):
    plain = read_cluster(saved(name, NATIVE)).cluster
    assert read_cluster(saved(name, NATIVE.replace("\n", "\r"))).cluster == plain
    path = saved(name, NATIVE.replace("\n", "\r", 1))
    assert "(CR) alone" in reason(read_cluster, path)
    assert "(CR) alone" in reason(Table.read, path)


def test_audit_finds_a_cluster_file_with_cr_line_ends(saved):
    path = saved("a.toml", NATIVE.replace("\n", "\r"))
    assert [config.path for config in configs_in(path.parent, [path])] == [path]


CSV = "Name,NodeWeight,QuorumType,QuorumResource\n" + "".join(
    f"{name},1,Majority,Cloud Witness\n" for name in NAMES
)


@pytest.mark.parametrize("text", [BOTH, CSV], ids=["transcript", "CSV"])
def test_an_export_with_cr_line_ends_is_the_same_cluster(saved, text):
    usual = read_cluster(saved("a.txt", text)).cluster
    assert read_cluster(saved("a.txt", text.replace("\n", "\r"))).cluster == usual


OTHERS = {
    "mail.txt": "Hello,\nplease look at our cluster.\n",
    "play.yml": "- hosts: all\n  tasks:\n    - name: ping\n",
    "setup.sh": "#!/bin/sh\nname=oak\necho $name\n",
    "pods.json": '{"items": [{"name": "web", "nodeName": "oak"}]}',
    "pom.xml": "<project><name/></project>",
    "people.csv": "name,id,state\nAda,1,Ohio\n",
    "empty": "",
    "all.tar.gz": "\x1f\x8b\x08\0\0\xff",
    "screen.png": "\x89PNG\r\n\x1a\n\0\0",
}


@pytest.mark.parametrize("name", OTHERS)
def test_a_file_without_a_sign_of_windows_and_its_folder_get_the_neutral_message(saved, name):
    path = saved(name, OTHERS[name])
    for said in (reason(read_cluster, path), reason(read_cluster, path.parent)):
        assert "not recognise" in said
        assert "export-script FAMILY" in said
        assert "Get-Cluster" not in said


def test_a_folder_with_a_sign_of_windows_keeps_the_exact_message(saved):
    saved("mail.txt", OTHERS["mail.txt"])
    assert "add the output of Get-ClusterQuorum" in reason(
        read_cluster, saved("a.txt", NODES).parent
    )
