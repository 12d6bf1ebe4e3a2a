"""One site for all nodes says as little as no site, and a settings file may refine it."""

from pathlib import Path

import pytest

from quorate.errors import InputError
from quorate.families.windows.readers.scripts.reading import read_script
from quorate.files.source import SourceFile
from tests.families.windows.readers.default_clusters import (
    NODES,
    add_group,
    default_export,
    read,
    settings_file,
)

HALVES = dict(zip(NODES, ["East", "East", "West", "West"], strict=True))
ROWS = ", ".join(f'{{ name = "{node}", site = "{site}" }}' for node, site in HALVES.items())
SITES = f'sites = ["East", "West"]\nnodes = [{ROWS}]'


def in_site(site, name="2019", *, has_racks=False):
    """An export whose halves are in two racks, or else in two subnets."""
    export = default_export(name)
    export["Cluster"]["PreferredSite"] = site
    for node in export["Nodes"]:
        node["FaultDomain"] = [f"Site:{site}", f"Rack:{HALVES[node['Name']] if has_racks else ''}"]
    if not has_racks:
        export["NetworkInterfaces"] = [{"Node": node, "Network": HALVES[node]} for node in NODES]
    return export


def suggested(imported, note_id):
    [note] = [note for note in imported.notes if note.id == note_id]
    return "\n".join(note.supplement)


@pytest.mark.parametrize("settings", ["", SITES], ids=["alone", "refined"])
@pytest.mark.parametrize("has_racks", [False, True])
@pytest.mark.parametrize("site", ["Default-First-Site-Name", "East"])
def test_a_common_site_is_read_like_no_site_even_if_it_is_preferred(site, has_racks, settings):
    actual, blank = (read(in_site(name, has_racks=has_racks), settings) for name in (site, ""))
    assert (actual.cluster, actual.notes, actual.unmodelled) == (blank.cluster, blank.notes, ())


def test_a_settings_file_can_refer_to_the_common_site_and_the_warning_stays():
    imported = read(in_site("Town"), 'witness.site = "Town"')
    assert imported.cluster.nodes_in("Town") == tuple(NODES)
    assert suggested(imported, "sites-not-checked")


def test_a_preferred_site_without_nodes_in_windows_breaks_no_tie():
    export = in_site("Town")
    export["Cluster"]["PreferredSite"] = "East"
    imported = read(export, SITES)
    assert imported.cluster == read(in_site(""), SITES).cluster
    assert "unknown-preferred-site" in {note.id for note in imported.notes}


def test_two_exported_sites_cannot_be_changed():
    export = in_site("Town")
    export["Nodes"][0]["FaultDomain"] = ["Site:Village"]
    with pytest.raises(InputError, match="already sets"):
        read(export, SITES)


def test_the_enclosures_of_a_pool_may_be_lost_with_a_site_of_the_settings_file():
    export = in_site("Town")
    export["Cluster"]["S2DEnabled"] = 0
    add_group(export, "Pool group", "ClusterStoragePool", {"P": "Storage Pool"})
    assert [doubt.setting for doubt in read(export, SITES).unmodelled] == ["the storage pool P"]


@pytest.mark.parametrize("awareness", ["StorageRack", "StorageScaleUnit"])
def test_the_suggested_settings_check_the_racks_of_an_export(awareness):
    export = in_site("Town", "2025-s2d", has_racks=True)
    export["VirtualDisks"][0] |= {"PhysicalDiskRedundancy": 3, "FaultDomainAwareness": awareness}
    cluster = read(export, suggested(read(export), "racks-not-checked")).cluster
    assert {node.name: node.site for node in cluster.nodes} == HALVES
    assert cluster.campus == (awareness == "StorageRack")


TOPOLOGY = """<Topology><Site Name="Town">
    <Rack Name="East"><Node Name="ASH1"/><Node Name="ASH2"/></Rack>
    <Rack Name="West"><Node Name="ash3"/><Node Name="ASH4"/></Rack>
</Site></Topology>"""
LAYOUTS = {
    "here-string": f'Set-ClusterFaultDomain -XML @"\n{TOPOLOGY}\n"@',
    "variable": f"$xml = '{TOPOLOGY}'; Set-ClusterFaultDomainXML -XML $xml",
    "cmdlets": """New-ClusterFaultDomain -Name Town -Type Site
        New-ClusterFaultDomain -Name East -Type Rack -Parent Town
        New-ClusterFaultDomain -Name West -Type Rack -Parent Town
        Set-ClusterFaultDomain ASH1,ASH2 -Parent East
        Set-ClusterFaultDomain ASH3,ASH4 -Parent West""",
}


def built(commands, settings=""):
    script = "\n".join([f"New-Cluster GROVE -Node {','.join(NODES)} -NoStorage", *commands])
    return read_script(SourceFile.of(Path("build.ps1"), script.encode()), settings_file(settings))


@pytest.mark.parametrize("layout", LAYOUTS)
@pytest.mark.parametrize("are_racks_first", [True, False])
def test_a_script_builds_a_campus_cluster_if_the_racks_precede_the_pool(layout, are_racks_first):
    commands = ["Enable-ClusterS2D", "New-Volume -FriendlyName V -NumberOfDataCopies 4"]
    commands.insert(0 if are_racks_first else 1, LAYOUTS[layout])
    imported = built(commands, suggested(built(commands), "racks-not-checked"))
    assert {node.name: node.site for node in imported.cluster.nodes} == HALVES
    assert (imported.cluster.campus, imported.unmodelled) == (are_racks_first, ())


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("East", "$rack"),
        ("ASH4", "OAK"),
        ("ASH4", "ASH1"),
        ("Rack", "Room"),
        ("</Site>", ""),
        ("<Topology>", "<!DOCTYPE Topology><Topology>"),
        ("Set-", "New-ClusterFaultDomain -Name Old -Type Site; Set-"),
    ],
)
def test_a_topology_that_is_not_understood_is_unknown(old, new):
    [doubt] = built([LAYOUTS["here-string"].replace(old, new)]).unmodelled
    assert doubt.leaves_survival_open
