"""A supplement adds what an export cannot say, and never replaces what it says."""

import json
import pathlib
from dataclasses import replace

import pytest

from quorate.errors import InputError
from quorate.families.windows.config import Node, Site, StartCondition, WindowsVersion
from quorate.families.windows.readers import native_text, parse_native, read_cluster
from quorate.families.windows.readers.keys import KEYS
from tests.families.windows.readers.test_json_exports import EXPORT, changed

FOLDER = pathlib.Path(__file__).parents[3] / "testdata" / "windows"
MOUNTED = FOLDER / "mounted-volume"


def read(tmp_path, supplement: str, export=EXPORT):
    (tmp_path / "cluster.json").write_text(json.dumps(export), encoding="utf-8")
    (tmp_path / "more.toml").write_text(supplement, encoding="utf-8")
    return read_cluster(tmp_path / "cluster.json", tmp_path / "more.toml")


def test_it_adds_sites_data_and_promises():
    alone = read_cluster(MOUNTED)
    more = read_cluster(MOUNTED, FOLDER / "mounted-volume.more.toml")
    [group] = alone.cluster.groups
    *others, server = group.resources
    assert more.cluster == replace(
        alone.cluster,
        nodes=(Node("SQLN1", site="Mainz"), *alone.cluster.nodes[1:]),
        sites=(Site("Mainz"),),
        groups=(
            replace(
                group,
                resources=(*others, replace(server, writes_to=("Disk S", "Mounted volume L"))),
            ),
        ),
    )
    assert more.requirements == replace(more.requirements, crash=1, site=0, any_two=False)
    assert more.unmodelled == alone.unmodelled


def test_values_of_a_supplement_have_their_own_lines():
    more = read_cluster(MOUNTED, FOLDER / "mounted-volume.more.toml")
    places = {note.text[:30]: note.where for note in more.notes}
    assert places["these resources keep data on a"] == (
        f"{FOLDER / 'mounted-volume.more.toml'}:18: groups[0].resources[0].writes_to"
    )


def test_the_arguments_name_export_and_supplement():
    alone, more = MOUNTED, FOLDER / "mounted-volume.more.toml"
    assert read_cluster(alone).arguments == f'"{alone}"'
    assert read_cluster(alone, more).arguments == f'"{alone}" --with "{more}"'


SAID = {
    'name = "x"': "1: name: the export already sets this value, at ",
    '[quorum]\nmode = "node-majority"': "2: quorum.mode: the export already sets this value",
    '[[nodes]]\nname = "n1"\nvotes = 0': "3: nodes[0].votes: the export already sets this value",
    '[witness]\nkind = "disk"': "2: witness.kind: the export already sets this value",
    "[failover]\nenforced_anti_affinity = true": "2: failover.enforced_anti_affinity: the export",
    '[[groups]]\nname = "FS"\nfailover_threshold = 1': "3: groups[0].failover_threshold: the",
    '[[groups]]\nname = "FS"\n[[groups.resources]]\nname = "Disk F"\ndepends_on = ""': (
        "5: groups[0].resources[0].depends_on: the export already sets this value"
    ),
    'version = "2019"': "1: version: the export already sets this value",
    "[quorum]\ndynamic = true": "2: quorum.dynamic: the export already sets this value",
    'nodes = ["N9"]': "1: nodes[0]: 'N9' is not one of the nodes of the export",
    "[[nodes]]\nvotes = 1": "1: nodes[0]: this entry has no name",
    "nodes = 1": "1: nodes: this must be an array of tables, not a whole number",
    "colour = 1": "1: colour: unknown key 'colour'",
    '[[nodes]]\nname = "N1"\ncolour = 1': "3: nodes[0].colour: unknown key 'colour'",
    '[[nodes]]\nname = "N2"\nsite = "Bonn"': "3: nodes[0].site: node 'N2' is in site 'Bonn'",
    "[survives]\ncrash = 65": "2: survives.crash: 65 is out of range",
    "[export]\ndynamic_quorum = false": "1: export: unknown key 'export'",
    "[survives": "1: this is not TOML",
}


@pytest.mark.slow
@pytest.mark.parametrize(("text", "expected"), SAID.items())
def test_an_invalid_supplement_is_refused_with_its_line(tmp_path, text, expected):
    with pytest.raises(InputError) as refused:
        read(tmp_path, text)
    assert str(refused.value).startswith(f"{tmp_path / 'more.toml'}:{expected}"), refused.value


def without_version(export):
    export["Cluster"].pop("DynamicQuorum")
    export["Cluster"].pop("ClusterFunctionalLevel")
    export.pop("Quorum")


def test_a_supplement_may_give_what_the_export_omits(tmp_path):
    export = changed(without_version)
    with pytest.raises(InputError, match="lacks the quorum mode"):
        read(tmp_path, "[survives]\ncrash = 0", export)
    with pytest.raises(InputError, match="lacks the quorum mode"):
        read(tmp_path, "[quorum]\ndynamic = true", export)
    text = 'version = "2012"\n[quorum]\nmode = "node-majority"\ndynamic = false'
    imported = read(tmp_path, text, export)
    assert (imported.cluster.rule.mode, imported.cluster.votes_change) == ("node-majority", False)
    assert imported.cluster.version is WindowsVersion.WINDOWS_2012
    assert imported.unmodelled == ()
    assert not [note for note in imported.notes if "DynamicQuorum" in note.text]
    on = read(tmp_path, text.replace("\ndynamic = false", ""), export)
    assert on.cluster.votes_change
    assert (
        len([note for note in on.notes if "DynamicQuorum is not in the export" in note.text]) == 1
    )


def test_a_supplement_to_a_cluster_file_is_refused(tmp_path):
    (tmp_path / "cluster.toml").write_text('nodes = ["A"]', encoding="utf-8")
    (tmp_path / "more.toml").write_text("[survives]\ncrash = 0", encoding="utf-8")
    with pytest.raises(InputError, match="put its settings into this cluster file"):
        read_cluster(tmp_path / "cluster.toml", tmp_path / "more.toml")


def test_suggested_lines_are_valid_when_uncommented():
    """Uncomments each commented line of a converted export."""
    read_ = read_cluster(FOLDER / "file-server.txt")
    text = native_text(replace(read_, notes=()))
    assert text.count("# writes_to = ") == 1
    filled = text.replace("\n# ", "\n").replace("...", "Mainz", 1).replace("...", "Bonn", 1)
    filled = filled.replace("...", "Bonn").replace("crash = 1", "crash = 2")
    filled = filled.replace(
        'nodes = ["FS1", "FS2"]', 'nodes = [{ name = "FS1", site = "Mainz" }, "FS2"]'
    )
    again = parse_native(filled.replace("Settings that", "# Settings that"), "filled.toml")
    [group] = read_.cluster.groups
    *others, server = group.resources
    server = replace(server, writes_to=("Cluster Disk 2",))
    assert again.cluster == replace(
        read_.cluster,
        nodes=(Node("FS1", site="Mainz"), Node("FS2")),
        sites=(Site("Mainz"), Site("Bonn")),
        witness=replace(read_.cluster.witness, site="Bonn"),
        fencing=True,
        groups=(replace(group, resources=(*others, server)),),
    )
    assert again.requirements.crash == 2


def test_every_key_can_come_from_an_export_or_a_supplement():
    """A new key that is neither an array of rows nor a value would have a new shape, and
    supplements would need a way to add it."""
    rows = {key.path for key in KEYS if key.shape.value == "an array of tables"}
    assert rows == {
        "sites",
        "nodes",
        "survives.in_order",
        "survives.what_if",
        "accept",
        "notes",
        "groups",
        "groups[].replicas",
        "groups[].resources",
        "group_sets",
        "storage",
        "unmodelled",
        "links",
        "risks",
        "virtual_disks",
    }


def test_a_supplement_may_give_the_trigger_of_a_group_set(tmp_path, golden):
    """For an export that an older version of the script made."""

    def ordered(export):
        export["Groups"].append({"Name": "App", "GroupType": "GenericService"})
        service = {"Name": "service", "ResourceType": "Generic Service", "OwnerGroup": "App"}
        export["Resources"].append(service)
        export["GroupSets"] = [
            {"Name": "first", "GroupNames": ["FS"], "ProviderNames": []},
            {"Name": "then", "GroupNames": ["App"], "ProviderNames": ["first"]},
        ]

    export = changed(ordered)
    lacks = [unmodelled.setting for unmodelled in read(tmp_path, "[survives]", export).unmodelled]
    golden(lacks)
    text = '[[group_sets]]\nname = "FIRST"\ntrigger = "online"'
    imported = read(tmp_path, text, export)
    assert not [
        unmodelled for unmodelled in imported.unmodelled if "group set" in unmodelled.setting
    ]
    assert imported.cluster.start_conditions("App") == (StartCondition(("FS",), 1),)
