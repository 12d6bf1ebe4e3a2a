"""`read_cluster` recognises formats by suffix and by their first words."""

import pytest

from quorate.errors import InputError
from quorate.families.windows.readers import read_cluster
from quorate.families.windows.readers.native import parse_native
from quorate.files.source import MOST_EXPORTED_BYTES
from tests.families.windows.readers.bad_files import MODE, THREE

LOG = "00000a1c.00000b20::2024/03/01-10:00:00.123 INFO  [QUORUM] Node 1: NodeWeight is 1\n"
MEMBERS = "member_name{0}member_type_desc{0}number_of_quorum_votes\nA{0}CLUSTER_NODE{0}1\n"
REPORT = "<html><head><title>Failover Cluster Validation Report</title></head></html>"
NOT_READ = [
    ("report.htm", REPORT, "a validation report"),
    ("report.mht", f"Content-Type: multipart/related;\n\n{REPORT}", "a validation report"),
    ("report.xml", '<?xml version="1.0"?><Report><Channel/></Report>', "a validation report"),
    ("bericht.htm", "<!DOCTYPE html><title>Prüfbericht</title>NodeWeight", "a web page"),
    ("A_cluster.log", LOG, "a cluster log"),
    ("B_cluster.log", f"[=== Cluster ===]\nName,DynamicQuorum\nC,1\n{LOG}", "a cluster log"),
    ("setup.ps1", "Configuration Pair {\n  Node $AllNodes.NodeName {}\n}", "a DSC configuration"),
    ("A.mof", "instance of DSC_Cluster as $ref\n{\n};", "a DSC configuration"),
    ("data.psd1", "@{\n  AllNodes = @()\n}", "a DSC configuration"),
    ("members.txt", MEMBERS.format("\t"), "the output of a SQL Server view"),
    ("members.csv", MEMBERS.format(","), "the output of a SQL Server view"),
    ("view.rpt", "quorum_type quorum_type_desc\n---- ----\n2", "the output of a SQL Server view"),
    ("metrics", 'windows_mscluster_node_weight{name="A"} 1\n', "a list of metrics"),
    ("nodes.xml", "<Objects><Object/></Objects>", "the output of ConvertTo-Xml"),
    ("pom.xml", "<project><NodeWeight/></project>", "XML that Export-Clixml did not write"),
    ("nodes.7z", "7z\0Get-ClusterNode.txt", "an archive"),
    ("export.ps1", "Get-ClusterNode", "a script"),
]


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16"])
@pytest.mark.parametrize(("name", "text", "what"), NOT_READ, ids=[row[0] for row in NOT_READ])
def test_what_is_not_read_is_named_and_points_to_the_script(tmp_path, name, text, what, encoding):
    path = tmp_path / name
    path.write_text(text, encoding=encoding)
    with pytest.raises(InputError) as caught:
        read_cluster(path)
    assert caught.value.reason.startswith(f"this is {what}, which quorate does not read; ")
    assert "quorate export-script" in caught.value.reason


@pytest.mark.slow
def test_a_cluster_log_past_the_size_limit_is_still_named(tmp_path):
    path = tmp_path / "cluster.log"
    with path.open("wb") as file:
        file.write(LOG.encode())
        file.truncate(MOST_EXPORTED_BYTES + 1)
    with pytest.raises(InputError, match="this is a cluster log"):
        read_cluster(path)


LIST = "\nName   : A\nId     : 1\nState  : Up\n"
TABLE = "\nName Id State\n---- -- -----\nA     1    Up\n"
EXPORTS = [
    ("cluster.json", b"{}", "does not recognise this JSON"),
    ("cluster.JSON", b"", "this file is empty"),
    ("export", '\ufeff \n{"Nodes": []}'.encode(), "this export lacks the nodes"),
    ("export", b'[{"Name": "A", "NodeWeight": 1}]', "lacks the quorum mode"),
    ("export.txt", LIST.encode(), "lacks the quorum mode"),
    ("remote.txt", f"[N1]: PS C:\\> Get-ClusterNode\n{TABLE}".encode(), "lacks the quorum mode"),
    ("dag.txt", f"[PS] C:\\>Get-ClusterNode\n{TABLE}".encode(), "lacks the quorum mode"),
    ("notes.md", ("As promised.\n" * 2000 + TABLE).encode(), "lacks the quorum mode"),
    ("quote.txt", f"{LOG}PS> Get-ClusterNode\n{TABLE}".encode(), "lacks the quorum mode"),
    ("pasted.json", f"PS> Get-ClusterNode\n{TABLE}".encode(), "lacks the quorum mode"),
    ("issue.md", f"<!-- a -->\nGet-ClusterNode\n{TABLE}".encode(), "lacks the quorum mode"),
    ("mail", b"Here is Get-ClusterNode.", "this export lacks the nodes"),
    ("export.log", TABLE.replace("\n", "\r\n").encode("utf-16"), "lacks the quorum mode"),
]


@pytest.mark.slow
@pytest.mark.parametrize(("name", "content", "reason"), EXPORTS)
def test_an_export_is_known_by_its_suffix_or_by_its_content(tmp_path, name, content, reason):
    path = tmp_path / name
    path.write_bytes(content)
    with pytest.raises(InputError, match=reason):
        read_cluster(path)


@pytest.mark.parametrize("name", ["three.toml", "three.TOML", "three", "three.cluster"])
def test_a_cluster_file_is_read_whatever_its_suffix(tmp_path, name):
    path = tmp_path / name
    path.write_text("# totem {\n" + THREE + MODE, encoding="utf-8")
    assert read_cluster(path).cluster.node_names == ("A", "B", "C")


def test_a_toml_file_is_native_whatever_is_in_it(tmp_path):
    path = tmp_path / "cluster.toml"
    path.write_text("<cib/>", encoding="utf-8")
    with pytest.raises(InputError, match="this is not TOML"):
        read_cluster(path)


def test_a_missing_file_of_another_format_is_missing_first(tmp_path):
    with pytest.raises(InputError, match="there is no such file"):
        read_cluster(tmp_path / "cib.xml")


def test_modelled_refuses_a_cluster_with_unmodelled_settings() -> None:
    plain = '[quorum]\nmode = "node-majority"\n[[nodes]]\nname = "A"\n'
    assert parse_native(plain, "cluster.toml").modelled.node_names == ("A",)
    addition = '[[unmodelled]]\nsetting = "Leases"\ntouches = "votes"\nwhy = "they end"\n'
    read = parse_native(plain + addition, "cluster.toml")
    assert read.cluster.node_names == ("A",)
    with pytest.raises(
        InputError, match=r"^cluster\.toml:5: .*quorate does not model Leases: they end"
    ):
        read.modelled  # noqa: B018 - asking refuses
