"""The other accepted forms mean what the manual says, and output keeps the user's spelling."""

import tomllib
from pathlib import Path

import pytest
from jsonschema import Draft202012Validator

import quorate
from quorate.analysis.schemas import SCHEMAS
from quorate.errors import InputError
from quorate.families.corosync.config import Cluster as CorosyncCluster
from quorate.families.kit.cluster import DEFAULT_PROMISES, PARTIAL_PROMISES
from quorate.families.kit.supplement import KEYS, Table
from quorate.families.patroni.config import PatroniCluster
from quorate.families.windows.advice.file_edits import file_diff
from quorate.families.windows.readers import parse_native
from quorate.families.windows.readers.discovery import configs_in

ROOT = Path(__file__).parents[4]
FILE = ROOT / "tests/testdata/designs/natural-forms.toml"
TEXT = FILE.read_text(encoding="utf-8")


def read(old="", new=""):
    assert old in TEXT
    return parse_native(TEXT.replace(old, new), "a.toml")


def test_a_file_with_every_alias_is_found_and_read():
    imported = read()
    cluster = imported.cluster
    assert (cluster.version.value, cluster.witness.name) == ("2022", r"\\dc01\witness")
    assert [*cluster.groups[0].disks] == ["Disk"]
    assert (imported.acceptances[0].group, imported.exposure.risks[0].name) == ("Files", "Rack")
    assert [config.path for config in configs_in(FILE.parent, [FILE])] == [FILE]


WINDOW = "\nfailback_window = { start = 1, end = 2 }"


@pytest.mark.parametrize(
    ("old", "natural", "documented"),
    [
        ("true", "true", '"immediate"'),
        ("true", "false", '"never"'),
        ("true", f"true{WINDOW}", f'"window"{WINDOW}'),
        ('["Name", "Disk"]', '["name", "[Disk]"]', '"[Name] and [Disk]"'),
        ('["Name", "Disk"]', '["[Name] or [IP]", "Disk"]', '"([Name] or [IP]) and [Disk]"'),
        ('["Name", "Disk"]', "[]", '""'),
    ],
)
def test_a_natural_value_means_the_documented_one(old, natural, documented):
    assert read(old, natural).cluster == read(old, documented).cluster
    for kind in ("cluster", "settings"):
        Draft202012Validator(SCHEMAS[kind]()).validate(tomllib.loads(TEXT.replace(old, natural)))


@pytest.mark.parametrize(
    ("old", "new", "line", "key", "reason"),
    [
        ("roles.resources", "groups.resources", 19, "groups", "'roles' and 'groups' are two"),
        ('"IP Address"', '"IP Address"\nkind = "disk"', 26, "roles[0].resources[1].kind", "two"),
        ('"IP Address"', "1", 25, "roles[0].resources[1].type", 'type = "disk"'),
        ('["IP"]', '["IP", 1]', 30, "roles[0].resources[2].depends_on", "array of names"),
        ("[[roles", "[[rolls", 14, "rolls", "did you mean 'roles'?"),
        ("failback = true", "subnet = 1", 17, "roles[0].subnet", "[[roles.resources]]"),
        ("2022", "2021", 1, "version", "not a valid value"),
        ("[quorum]", '[sites]\nHQ = ["FS1"]\n[quorum]', 7, "sites", 'site = "East"'),
    ],
)
def test_a_mistake_is_one_error_in_the_spelling_of_the_file(old, new, line, key, reason):
    with pytest.raises(InputError) as caught:
        read(old, new)
    error = caught.value
    assert (error.place.line, error.place.key, [*error.others]) == (line, key, [])
    assert reason in error.reason
    validator = Draft202012Validator(SCHEMAS["cluster"]())
    assert not validator.is_valid(tomllib.loads(TEXT.replace(old, new)))


@pytest.mark.parametrize(
    ("old", "new"), [('["Name", "Disk"]', '["Name"]'), ("dc01", "dc02"), ("file-share", "cloud")]
)
def test_a_fix_keeps_the_forms_of_the_file(old, new):
    _, diff = file_diff(read(old, new), read())
    added = [line[1:] for line in diff.splitlines()[2:] if line.startswith("+")]
    assert added == [line for line in TEXT.splitlines() if old in line]


def test_the_settings_of_an_export_accept_roles(tmp_path):
    settings, export = tmp_path / "a.with.toml", ROOT / "docs/cluster.json"
    settings.write_text('[[roles]]\nname = "APP01"\nstateless = true\n', "utf-8")
    stateless = quorate.load(export, settings).config
    assert stateless.origin.place(("groups", 0, "stateless")).key == "roles[0].stateless"
    settings.write_text('[[roles]]\nname = "APP01"\n', "utf-8")
    _, diff = file_diff(quorate.load(export, settings).config, stateless)
    assert diff.endswith(' [[roles]]\n name = "APP01"\n+stateless = true\n')


def test_linux_settings_accept_role(tmp_path):
    (tmp_path / "a.toml").write_text('[[accept]]\nrole = "vm:101"\n', "utf-8")
    [row] = Table.read(tmp_path / "a.toml").rows("accept", "group")
    assert (row.text("group"), row.place("group").key) == ("vm:101", "accept[0].role")


def test_the_settings_schema_has_the_keys_of_the_other_families():
    keys = SCHEMAS["settings"]()["properties"]
    node = keys["nodes"]["items"]
    assert keys.keys() >= {*KEYS}
    assert node["properties"].keys() >= {*CorosyncCluster.node_keys, *PatroniCluster.node_keys}
    assert keys["survives"]["properties"].keys() >= {*DEFAULT_PROMISES, *PARTIAL_PROMISES}
