"""A setting is unknown until a table has it, and the tables have what Pacemaker itself lists."""

import subprocess
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest

from quorate.families.pacemaker.settings import CLUSTER_OPTIONS, XML, names_read
from tests.families.pacemaker.cib_text import read_cib
from tests.families.pacemaker.test_readers import XML as SHOP, crm

DAEMONS = [Path(folder, "pacemaker") for folder in ("/usr/lib", "/usr/libexec")]
SCHEMAS = Path("/usr/share/pacemaker")
RNG = "{http://relaxng.org/ns/structure/1.0}"


@pytest.mark.parametrize("daemon", ["schedulerd", "controld", "based"])
def test_every_option_that_a_daemon_lists_is_known(daemon):
    programs = [path for folder in DAEMONS for path in folder.glob(f"pacemaker-{daemon}")]
    if not programs:
        pytest.skip("needs Pacemaker")
    output = subprocess.run([programs[0], "metadata"], capture_output=True, check=True).stdout
    metadata = ET.fromstring(output)
    version = tuple(int(part) for part in metadata.get("version").split(".")[:3])
    entries = {
        p.get("name"): CLUSTER_OPTIONS.entry(p.get("name")) for p in metadata.iter("parameter")
    }
    assert entries
    assert [
        name for name, entry in entries.items() if not (entry and entry.exists_in(version))
    ] == []


def schema_paths(node, parent, file, seen):
    """Those of the elements and attributes below a node of a RELAX NG schema."""
    for child in node:
        tag, name = child.tag.removeprefix(RNG), child.get("name")
        if tag == "attribute":
            yield f"{parent}/@{name}"
        elif tag == "element":
            yield f"{parent}/{name}"
            if name not in {"bundle", "lifetime"}:
                yield from schema_paths(child, name, file, seen)
        elif tag == "externalRef":
            other = ET.parse(SCHEMAS / child.get("href")).getroot()
            yield from schema_paths(other.find(f"{RNG}start"), parent, other, seen)
        elif tag != "ref":
            yield from schema_paths(child, parent, file, seen)
        elif (parent, name) not in seen:
            seen.add((parent, name))
            included = [ET.parse(SCHEMAS / i.get("href")) for i in file.iter(f"{RNG}include")]
            for grammar in (file, *(tree.getroot() for tree in included)):
                for definition in grammar.findall(f".//{RNG}define[@name='{name}']"):
                    yield from schema_paths(definition, parent, grammar, seen)


@pytest.mark.parametrize(
    "part", ["options", "nodes", "resources", "constraints", "fencing", "tags"]
)
def test_every_element_and_attribute_of_the_newest_schema_is_known(part):
    files = [*SCHEMAS.glob(f"{part}-[0-9]*.rng")]
    if not files:
        pytest.skip("needs Pacemaker's schemas")
    newest = max(files, key=lambda path: [*map(int, path.stem.partition("-")[2].split("."))])
    schema = ET.parse(newest).getroot()
    paths = {*schema_paths(schema.find(f"{RNG}start"), "configuration", schema, set())}
    assert len(paths) > 3
    assert sorted(path for path in paths if not XML.entry(path)) == []


@pytest.mark.parametrize(
    ("line", "named", "resources"),
    [
        ("property later-option=SECRET", "cluster option later-option", ""),
        ("primitive s Dummy meta later=SECRET", "meta attribute later of s", "s"),
        ("primitive s Dummy op monitor interval=5 later=SECRET", "operation attribute later", "s"),
        (
            "primitive s Dummy op notify interval=0 op_meta later=1",
            "operation attribute later",
            "s",
        ),
        ('node 3: c attributes "#later"=SECRET', "node attribute", ""),
    ],
)
def test_an_unknown_setting_is_named_with_its_line_and_without_its_value(line, named, resources):
    (setting,) = crm(line).unmodelled
    assert named in setting.reason
    assert "SECRET" not in setting.reason
    assert (setting.resources, setting.place.line) == (tuple(resources.split()), 6)


@pytest.mark.parametrize(
    ("old", "new", "resources"),
    [
        ('type="postfix"', 'type="postfix" later="1"', ("mail",)),
        ('uname="east"', 'uname="east" later="1"', ()),
        ('<rsc_location id="home"', '<rsc_location later="1" id="home"', ("web",)),
        ("<constraints>", '<constraints><later id="x"/>', ()),
        ("<constraints>", "<later/><constraints>", ()),
    ],
)
def test_unknown_xml_is_named_with_its_resources(old, new, resources):
    (setting,) = read_cib(SHOP.replace(old, new, 1))[0].unmodelled
    assert "later in the" in setting.reason
    assert setting.resources == resources


def test_what_vendors_and_agents_add_is_harmless():
    config = crm(
        "node 3: c attributes hana_ha1_site=north lpa_ha1_lpt=30 pgsql-data-status=LATEST",
        "primitive s Dummy params anything=1 op monitor interval=5 OCF_CHECK_LEVEL=10 depth=0",
        "property SAPHanaSR: hana_ha1_site_srHook_north=PRIM hana_ha1_glob_topology=ScaleUp",
        "property mysql_replication: p_mysql_REPL_INFO=a pgsql_REPL_INFO=b",
        "property azure-events-az_globalPullState=IDLE concurrent-fencing=true",
        "op_defaults timeout=600 record-pending=true",
    )
    assert config.unmodelled == ()


@pytest.mark.parametrize(
    ("version", "delay"), [("1.1.19", 0), ("1.1.23", 9000), ("2.0.3", 0), ("2.0.4", 9000)]
)
def test_priority_fencing_delay_counts_only_where_it_exists(version, delay):
    config = crm(f"property dc-version={version} priority-fencing-delay=9")
    assert config.priority_fencing_delay == delay


@pytest.mark.parametrize(
    ("version", "name"), [("3.0.1", "stonith-enabled"), ("3.0.2", "fencing-enabled")]
)
def test_the_new_spelling_counts_from_3_0_2(version, name):
    config = crm(f"property dc-version={version} stonith-enabled=true fencing-enabled=false")
    assert config.option_name("stonith-enabled") == name
    assert config.stonith_enabled == (name == "stonith-enabled")


def test_the_values_of_agents_properties_are_not_read():
    assert {"stonith-enabled", "hana_*"} & {*names_read(CLUSTER_OPTIONS)} == {"stonith-enabled"}
