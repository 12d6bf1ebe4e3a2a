"""Console text as it is pasted into tickets and forums is the cluster that printed it, or a
message."""

import textwrap

import pytest

from quorate.errors import InputError
from quorate.families.windows.config import WitnessKind
from quorate.families.windows.readers import NoteKind, Touches
from quorate.families.windows.readers.exports.reading import read_export
from tests.families.windows.readers.printed import cluster_exe, table


def typed(command, output="", prompt="PS C:\\> "):
    return f"{prompt}{command}\n{output}"


def nodes(*names, state="Up"):
    return table(["Name", "State", "Type"], [[name, state, "Node"] for name in names])


def quorum(resource="", cluster="LAB"):
    return table(["Cluster", "QuorumResource"], [[cluster, resource]])


def weights(*votes):
    return table(["Name", "NodeWeight"], list(zip(NAMES, votes, strict=True)))


def resources(*rows):
    heads = ["Name", "State", "OwnerGroup", "ResourceType"]
    return table(heads, [[name, "Online", group, type_] for name, group, type_ in rows])


def read(*texts):
    return read_export([(f"{n}.txt", text) for n, text in enumerate(texts)], "files")


def refusal(*texts):
    with pytest.raises(InputError) as refused:
        read(*texts)
    return str(refused.value)


def warnings(imported):
    return [note.text for note in imported.notes if note.kind is NoteKind.WARNING]


def votes(imported):
    return [node.votes for node in imported.cluster.nodes]


NAMES = ("ASH", "BEECH", "CEDAR")
NODES = typed("Get-ClusterNode", nodes(*NAMES))
QUORUM = typed("Get-ClusterQuorum", quorum("File Share Witness"))
BOTH = NODES + QUORUM
GROUPS = typed(
    "Get-ClusterGroup",
    table(
        ["Name", "OwnerNode", "State"],
        [["Cluster Group", "ASH", "Online"], ["Web", "ASH", "Online"]],
    ),
)
ROWS = [("Web address", "Web", "IP Address"), ("Web disk", "Web", "Physical Disk")]


def assert_is_lab(imported):
    assert imported.cluster.node_names == NAMES
    assert imported.cluster.witness.kind is WitnessKind.FILE_SHARE
    assert imported.unmodelled == ()


ADAPTERS = table(["Name", "Status", "LinkSpeed"], [["NIC1", "Up", "10 Gbps"]])
LIKE_NODES = table(["Name", "Id", "State"], [["X1", "7", "Up"], ["X2", "8", "Up"]])
MACHINES = table(["Name", "State"], [["VM1", "Running"], ["VM2", "Paused"]])
FOREIGN = [
    typed("Get-ClusterNode | % { Get-NetAdapter -CimSession $_.Name }", ADAPTERS),
    typed("Get-ClusterNode | ForEach-Object {\n>> Get-Thing $_\n>> }", LIKE_NODES),
    typed("Get-ClusterNode |%{Get-VM -ComputerName $_} | ft Name,State", MACHINES),
    typed("Get-VM -ComputerName (Get-ClusterNode).Name | ft Name, State", MACHINES),
    typed("Invoke-Command (Get-ClusterNode) { Get-Thing }", LIKE_NODES),
    typed("foreach ($n in Get-ClusterNode) { Get-Thing $n }", LIKE_NODES),
    typed("Get-ClusterNode | Get-ClusterNetwork | ft Name,Id,State", LIKE_NODES),
    typed("Get-ClusterNode | select @{n='Name';e={$_.Model}}, Id, State", LIKE_NODES),
    typed("Get-Service", table(["Status", "Name"], [["Running", "ClusSvc"]])),
    typed("Get-DscThing", table(["NodeName", "Result"], [["X1", "ok"]])),
    typed("Get-AzResource", table(["Name", "ResourceType"], [["X1", "vault"]])),
    NODES + ADAPTERS,
    NODES + table(["Name", "State"], [["Net1", "Up"]]),
    "Nodes\n" + ADAPTERS,
    "I ran Get-ClusterNode and then Get-VM:\n" + MACHINES,
    table(["Name", "Id", "State"], [["Net1", "5e1f0c2a-77aa-4b1c-9d3e-0a1b2c3d4e5f", "Up"]]),
    typed("Get-ClusterNode", "Get-ClusterNode : The cluster service is not running.\n"),
]


@pytest.mark.slow
@pytest.mark.parametrize("foreign", FOREIGN)
def test_rows_of_other_commands_are_no_nodes(foreign):
    assert_is_lab(read(BOTH + foreign))
    assert_is_lab(read(foreign + BOTH))


@pytest.mark.parametrize(
    "command",
    [
        "Get-ClusterNode ASH, BEECH",
        "Get-ClusterNode -Name 'ASH','BEECH'",
        "Get-ClusterNode \u2013Name *H",
        "Get-ClusterNode $wanted",
        "Get-ClusterNode | ? State -eq Up",
        "Get-ClusterNode | Where-Object {$_.State -eq 'Up'} | ft -a",
        "Get-ClusterNode |\n>> where State -eq Up",
        "Get-ClusterNode\n | where State -eq Up",
        "Get-ClusterNode".ljust(68) + "| Wh\nere-Object State -eq Up",
        "Get-ClusterNode | select -First 2",
        "(Get-ClusterNode)[0..1]",
        "(Get-ClusterNode).Where({$_.State -eq 'Up'})",
        "Get-ClusterGroup Web | Get-ClusterNode",
        "$up = Get-ClusterNode | ? State -eq Up\nPS C:\\> $up",
        "icm ASH { Get-ClusterNode | ? State -eq Up }",
    ],
)
def test_some_nodes_are_not_taken_for_all(command):
    some = typed(command, nodes("ASH", "BEECH"))
    assert "Get-ClusterNode" in refusal(some + QUORUM)
    assert_is_lab(read(some + BOTH))


@pytest.mark.parametrize("mark", ["...", "[...]", "<snip>", "(output truncated)"])
def test_nodes_that_somebody_left_out_are_missed(mark):
    assert "only some of the nodes" in refusal(f"{NODES.rstrip()}\n{mark}\n{QUORUM}")


def test_nodes_of_a_list_that_is_cut_or_interrupted_are_not_lost(golden):
    first = typed("Get-ClusterNode | fl Name,State", "\nName  : ASH\nState : Up\n\n")
    golden(refusal(QUORUM + first + "Name  : BEECH\n"))
    golden(refusal(QUORUM + first + "and\nName  : BEECH\nState : Up\n"))


def test_two_nodes_with_one_id_are_refused(golden):
    rows = [["ASH", "1", "Up"], ["OAK", "1", "Up"]]
    golden(refusal(table(["Name", "Id", "State"], rows) + QUORUM))


def test_nodes_that_may_be_of_another_cluster_are_refused_and_a_part_gets_a_warning(golden):
    other = typed("Get-ClusterQuorum -Cluster far", quorum("Cloud Witness", "far"))
    golden(refusal(NODES + other))
    assert not warnings(read(NODES + other + typed("Get-Cluster", table(["Name"], [["far"]]))))
    golden(warnings(read(nodes("ASH") + QUORUM))[0])
    assert warnings(read(typed("Get-ClusterNode", nodes("ASH")) + QUORUM)) == []


def test_a_disk_without_the_type_of_the_quorum_is_assumed_not_to_decide_alone():
    imported = read(NODES + typed("Get-ClusterQuorum", quorum("Cluster Disk 3")))
    assert imported.cluster.witness.kind is WitnessKind.DISK
    assert any(n.kind is NoteKind.ASSUMED and "DiskOnly" in n.text for n in imported.notes)


def test_too_much_other_text_is_refused(monkeypatch, golden):
    monkeypatch.setattr("quorate.families.windows.readers.exports.text.MOST_UNREAD", 10)
    golden(refusal("Hello there\n" * 12 + BOTH))


def test_too_many_commands_are_refused(monkeypatch, golden):
    monkeypatch.setattr(
        "quorate.families.windows.readers.exports.text.MOST_COMMANDS_AND_TABLES", 10
    )
    golden(refusal(typed("dir") * 12 + BOTH))


@pytest.mark.parametrize(
    "other",
    [
        '{"Cluster": "LAB", "QuorumResource": null}',
        '{"Cluster": "FAR", "QuorumResource": {"Name": "File Share Witness"}}',
        '[{"Name": "ASH", "NodeWeight": 1}, {"Name": "BEECH", "NodeWeight": 1}]',
        '"Cluster","QuorumResource"\n"LAB",""\n',
    ],
)
def test_a_file_of_another_format_that_differs_is_refused(other):
    assert "from one cluster, taken at the same time" in refusal(BOTH, other)
    assert "from one cluster, taken at the same time" in refusal(other, BOTH)


def test_an_owner_that_is_not_among_the_nodes_is_refused(golden):
    golden(refusal(BOTH + GROUPS.replace("ASH", "OAK")))


CONTRADICTIONS = {
    "no witness": (BOTH, typed("Get-ClusterQuorum", quorum())),
    "no witness in a list": (BOTH, "Cluster        : LAB\nQuorumResource :\n"),
    "an empty column": (BOTH, "QuorumResource\n--------------\n\n"),
    "fewer nodes": (BOTH, typed("Get-ClusterNode", nodes("ASH", "BEECH"))),
    "one node": (BOTH, typed("Get-ClusterNode", nodes("ASH"))),
    "other nodes without commands": (nodes(*NAMES) + quorum(), nodes("OAK", "ELM")),
    "a vote": (BOTH + weights(1, 1, 1), typed("(Get-ClusterNode ash).NodeWeight", "0\n")),
    "-Cluster": (
        typed("Get-ClusterNode -Cluster one", nodes(*NAMES)),
        typed("Get-ClusterQuorum -Cluster two", "QuorumResource : Cloud Witness\n"),
    ),
    "-Cluster and a column": (typed("Get-ClusterNode -Cluster one", nodes(*NAMES)), QUORUM),
    "a pipeline": (typed("Get-Cluster one | Get-ClusterNode", nodes(*NAMES)), QUORUM),
    "a variable": (typed("$c = 'one'; Get-ClusterNode -Cluster $c", nodes(*NAMES)), QUORUM),
    "a session": (NODES, typed("Get-ClusterQuorum", quorum(), "[OAK]: PS C:\\> ")),
    "Get-Cluster": (BOTH, typed("Get-Cluster", table(["Name"], [["OTHER"]]))),
    "owners": (
        BOTH + GROUPS + table(["ClusterObject", "OwnerNodes"], [["Web", "{ASH}"]]),
        table(["ClusterObject", "OwnerNodes"], [["Web", "{}"]]),
    ),
}


@pytest.mark.parametrize(("first", "second"), CONTRADICTIONS.values(), ids=CONTRADICTIONS)
def test_two_moments_or_clusters_are_refused_with_both_places(first, second):
    for texts in ([first + second], [f"{second}\n{first}"], [first, second], [second, first]):
        message = refusal(*texts)
        assert "from one cluster, taken at the same time" in message
        assert message.count(".txt:") == 2


@pytest.mark.parametrize("target", ["lab", "LAB.example.test", "beech", "10.1.2.3", "."])
def test_a_cluster_is_reached_by_its_name_a_node_or_an_address(target):
    assert_is_lab(read(typed(f"Get-ClusterNode -Cluster {target}", nodes(*NAMES)) + QUORUM))


def test_of_two_states_the_last_is_used_with_a_warning():
    imported = read(BOTH + typed("Get-ClusterNode CEDAR", nodes("CEDAR", state="Down")))
    assert "'CEDAR' is down" in [note.text for note in imported.notes]
    assert "taken at different times" in warnings(imported)[0]


@pytest.mark.parametrize(
    "text",
    [
        typed("(Get-ClusterNode CEDAR).NodeWeight = 0"),
        typed("$n = Get-ClusterNode CEDAR") + typed("$n.NodeWeight=0"),
        typed("Get-ClusterNode CEDAR | % { $_.NodeWeight = 0 }"),
        typed("(Get-Cluster).DynamicQuorum = 0"),
        typed("Set-ClusterQuorum -CloudWitness -AccountName a -AccessKey secret | Out-Null"),
        typed("$null = Set-ClusterQuorum -NoWitness"),
        typed("Remove-ClusterNode CEDAR -Force"),
        typed("Add-ClusterNode OAK"),
        typed("cluster node CEDAR /prop NodeWeight=0", prompt="C:\\>"),
        typed("cluster.exe node CEDAR /evict", prompt="C:\\>"),
        typed("(Get-ClusterNode).NodeWeight", "1\n1\n0\n"),
        typed("Get-ClusterNode | ft NodeWeight", table(["NodeWeight"], [[1], [1], [0]])),
        typed("Get-ClusterNode | ? NodeWeight -eq 0", nodes("CEDAR")),
        typed("Get-ClusterNode | % { $_.Name + ' ' + $_.NodeWeight }", "ASH 1\nCEDAR 0\n"),
        "We then ran Set-ClusterQuorum -NoWitness as well.\n",
        "By the way, the NodeWeight of CEDAR is 0.\n",
        "DynamicQuorum: 0\n",
        table(["Name", "Vote"], [["CEDAR", 0]]),
        table(["Name", "DynamicWeight"], [["ASH", 1], ["BEECH", 1], ["CEDAR", 0]]),
        weights(1, 1, 1) + "Later we set the NodeWeight of CEDAR to 0.\n",
        weights(1, 1, 1) + typed("(Get-ClusterNode).NodeWeight", "1\n1\n0\n"),
        "member_name\tnumber_of_quorum_votes\nCEDAR\t0\n",
    ],
)
def test_a_change_or_a_value_that_is_not_read_makes_votes_unknown(text):
    [unknown] = read(BOTH + text).unmodelled
    assert unknown.touches is Touches.VOTES
    assert unknown.place.line > BOTH.count("\n")
    assert "secret" not in unknown.reason


def test_a_change_is_known_only_from_a_listing_after_it_that_shows_it():
    change = typed("(Get-ClusterNode CEDAR).NodeWeight = 0")
    after = read(BOTH + change + typed("Get-ClusterNode | ft Name,NodeWeight", weights(1, 1, 0)))
    assert (votes(after), after.unmodelled) == ([1, 1, 0], ())
    assert read(change + BOTH).unmodelled
    assert read(BOTH + weights(1, 1, 1) + change).unmodelled
    assert read(change, BOTH + weights(1, 1, 1)).unmodelled
    assert_is_lab(read(typed("Set-ClusterQuorum -FileShareWitness x | Out-Null") + BOTH))
    assert_is_lab(read(BOTH + typed("Remove-ClusterNode CEDAR -WhatIf")))


@pytest.mark.parametrize(
    "text",
    [
        typed("(Get-Cluster).DynamicQuorum", "0\n"),
        typed("(get-cluster -Name lab).dynamicquorum", "\n0\nIs that bad?\n"),
        typed("Get-Cluster | select -ExpandProperty DynamicQuorum", "0\n"),
        typed("Get-Cluster | % DynamicQuorum", "0\n"),
        typed("$c = Get-Cluster") + typed("$c.DynamicQuorum", "0\n"),
        typed("Get-Cluster | ft DynamicQuorum", table(["DynamicQuorum"], [[0]])),
        typed("Get-Cluster | fl *quorum*", "\nDynamicQuorum : 0\nFixQuorum     : 0\n"),
        "    DynamicQuorum : 0\n",
    ],
)
def test_dynamic_quorum_alone_is_read(text):
    imported = read(BOTH + text)
    assert_is_lab(imported)
    assert imported.cluster.dynamic_quorum is False


def test_bare_values_belong_to_what_the_command_names():
    imported = read(
        typed("(Get-ClusterNode cedar).NodeWeight", "0\n")
        + typed("(Get-ClusterNode).Name", "ASH\nBEECH\nCEDAR\n")
        + typed("(Get-ClusterQuorum).QuorumResource.Name", "File Share Witness\n")
    )
    assert imported.cluster.node_names == NAMES
    assert votes(imported) == [1, 1, 0]
    assert imported.cluster.witness.kind is WitnessKind.FILE_SHARE


def test_the_type_of_the_quorum_alone_does_not_mean_that_there_is_no_witness(golden):
    majority = typed("(Get-ClusterQuorum).QuorumType", "Majority\n")
    golden(refusal(NODES + majority))
    assert_is_lab(read(NODES + majority + QUORUM))


PROMPTS = ["[ash]: PS C:\\Users\\a b> ", "[PS] C:\\Windows>", "PS> ", "PS /home/a> ", "C:\\>"]
PROMPTS += ["", "> ", "admin@ash ~ \u276f ", "PS Microsoft.PowerShell.Core\\FileSystem::\\\\s\\x> "]


@pytest.mark.parametrize("prompt", PROMPTS)
def test_a_command_is_found_after_any_prompt(prompt):
    names = table(["Name", "State"], [[name, "Up"] for name in NAMES])
    assert_is_lab(read(typed("Get-ClusterNode | ft Name, State", names, prompt) + QUORUM))
    assert "only some" in refusal(typed("Get-ClusterNode | ? Id", names, prompt) + QUORUM)


def each_line(change):
    return "\n".join(map(change, BOTH.split("\n")))


FORMS = {
    "fences": f"Nodes\n```ps\n{NODES.strip()}\n```\nQuorum\n~~~\n{QUORUM.strip()}\n~~~\n---",
    "ticket": f"{{code}}{NODES.strip()}{{code}}\n<pre>{QUORUM.strip()}</pre>",
    "quoted": each_line(lambda line: f"> {line}"),
    "quoted twice": each_line(lambda line: f">> {line}"),
    "indented": textwrap.indent(BOTH, "    "),
    "no empty lines": BOTH.replace("\n\n", "\n").replace("\n\n", "\n"),
    "empty lines between": BOTH.replace("\n", "\n\n"),
    "blanks removed": each_line(lambda line: " ".join(line.split())),
    "long dashes": each_line(lambda line: " ".join(line.split()).replace("---", "\u2014")),
    "prose below": f"{NODES.strip()}\nAll of them are up.\n{QUORUM.strip()}\nWhat do you think?",
    "one word below": f"{NODES.strip()}\nOK\n{QUORUM}",
    "a remark in a table": BOTH.replace("\nCEDAR", "\nand the new one:\nCEDAR"),
    "an arrow": BOTH.replace("Node\nCEDAR", "Node   <-- this one\nCEDAR"),
    "two commands": typed("Get-ClusterNode; Get-ClusterQuorum", nodes(*NAMES))
    + quorum("File Share Witness"),
    "bars": "| Name | State | Type |\n|---|---|---|\n"
    + "".join(f"| {name} | Up | Node |\n" for name in NAMES)
    + QUORUM,
    "a witness with its path": BOTH.replace("Witness", "Witness (\\\\hub.example.test\\LAB)"),
    "all votes": BOTH + typed("(Get-ClusterNode).NodeWeight", "1\n1\n1\n"),
    "no preferred site": typed("(Get-Cluster).PreferredSite") + BOTH,
    "a few properties": BOTH + typed("Get-Cluster | fl *subnet*", "\nSameSubnetDelay : 1000\n"),
}


@pytest.mark.parametrize("text", FORMS.values(), ids=FORMS)
def test_a_pasted_form_is_the_same_cluster(text):
    assert_is_lab(read(text))


@pytest.mark.parametrize("row", ["CEDAR Up", "CEDAR Asleep   Node", "CEDAR  U"])
def test_a_damaged_row_of_a_node_is_refused(row):
    assert refusal(BOTH.replace("CEDAR Up    Node", row)).startswith("0.txt:7: ")


def test_a_witness_whose_name_has_the_path_of_a_node_is_on_that_node():
    text = BOTH.replace("Witness", "Witness (\\\\beech.example.test\\LAB)")
    assert read(text).cluster.witness.on_node == "BEECH"


def test_the_path_of_the_witness_is_read_without_a_listing_of_resources():
    path = table(["Name", "Value"], [["SharePath", "\\\\beech\\w"]])
    command = "Get-ClusterResource 'File Share Witness' | Get-ClusterParameter | ft Name,Value"
    assert read(BOTH + typed(command, path)).cluster.witness.on_node == "BEECH"


def test_wide_letters_take_two_cells():
    groups = table(["Name", "OwnerNode", "State"], [["業務 グループ", "ASH", "Online"]])
    rows = [
        ("業務 アドレス", "業務 グループ", "IP Address"),
        ("B", "業務 グループ", "Network Name"),
    ]
    [group] = read(BOTH + groups + resources(*rows)).cluster.groups
    assert group.name == "業務 グループ"
    assert [resource.name for resource in group.resources] == ["業務 アドレス", "B"]


def test_long_names_push_the_cells_of_cluster_exe():
    long = "The group of the web servers"
    rows = [("Address for the Web 10.0.0.1", "Web"), ("A service with a long name", long)]
    text = cluster_exe(
        "Listing status for all available resource groups:",
        [(name, "ASH", "Partially Online") for name in ("Web", long)],
        ["Group", "Node", "Status"],
        [20, 15, 6],
    ) + cluster_exe(
        "Listing status for all available resources:",
        [(*row, "ASH", "Online") for row in rows],
        ["Resource", "Group", "Node", "Status"],
        [20, 20, 15, 6],
    )
    groups = read(BOTH + text).cluster.groups
    assert [(r.name, group.name) for group in groups for r in group.resources] == rows


INCOMPLETE = {
    "no groups": typed("Get-ClusterResource", resources(*ROWS)),
    "no OwnerGroup": GROUPS
    + typed("Get-ClusterResource | ft Name,State", table(["Name", "State"], [["R", "Online"]])),
    "a filter": GROUPS + typed("Get-ClusterResource | ? State -eq Online", resources(*ROWS)),
    "a name": GROUPS + typed("Get-ClusterResource 'Web address'", resources(ROWS[0])),
    "a cut name": GROUPS + resources(*ROWS, ("Web serv...", "Web", "Generic Service")),
    "a cut group": GROUPS + resources(*ROWS, ("Server", "W...", "Generic Service")),
    "a damaged row": GROUPS + resources(*ROWS).rstrip() + "\nServer      Onl\n",
}


@pytest.mark.parametrize("text", INCOMPLETE.values(), ids=INCOMPLETE)
def test_groups_that_are_listed_in_part_are_left_out_with_a_warning(text):
    imported = read(BOTH + text)
    assert_is_lab(imported)
    assert imported.cluster.groups == ()
    assert warnings(imported)[0].startswith("these resources are not checked, because their roles")


def test_all_resources_of_one_group_are_enough_for_that_group():
    text = typed("Get-ClusterGroup Web | Get-ClusterResource", resources(*ROWS))
    assert read(BOTH + GROUPS + text).cluster.group_names == ("Web",)
