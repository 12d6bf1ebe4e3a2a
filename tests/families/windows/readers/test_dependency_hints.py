"""If a dependency is written differently from Windows, the error shows the right form with the
user's names."""

import pytest

from quorate.errors import InputError
from quorate.families.windows.readers import parse_native

FILE = """nodes = ["N1", "N2", "N3"]

[quorum]
mode = "node-majority"

[[groups]]
name = "Files"

[[groups.resources]]
name = "FS IP"
kind = "IP Address"

[[groups.resources]]
name = "Cluster Disk 1"
kind = "Physical Disk"

[[groups.resources]]
name = "Bread and Butter"

[[groups.resources]]
name = "FS Name"
kind = "Network Name"
depends_on = """


@pytest.mark.parametrize(
    ("written", "right"),
    [
        ('"FS IP"', "[FS IP]"),
        ('"fs ip"', "[FS IP]"),
        ('"IP"', "[FS IP]"),
        ('"(FS IP)"', "([FS IP])"),
        ('"[FS IP"', "[FS IP]"),
        ("\"'FS IP'\"", "[FS IP]"),
        ("FS IP", "[FS IP]"),
        ("[FS IP]", "[FS IP]"),
        ("“FS IP”", "[FS IP]"),
        ("[FS IP] or [Cluster Disk 1]", "[FS IP] or [Cluster Disk 1]"),
        ('"FS IP and Cluster Disk 1"', "[FS IP] and [Cluster Disk 1]"),
        ('"FS IP, Cluster Disk 1"', "[FS IP] and [Cluster Disk 1]"),
        ('"[FS IP] & [Cluster Disk 1]"', "[FS IP] and [Cluster Disk 1]"),
        ('"[FS IP] || [Cluster Disk 1]"', "[FS IP] or [Cluster Disk 1]"),
        ('"Bread and Butter"', "[Bread and Butter]"),
        ('"FS IP and (Cluster Disk 1 or Bread and Butter)"', None),
    ],
)
def test_the_right_form_of_a_dependency_is_suggested_once(written, right):
    with pytest.raises(InputError) as caught:
        parse_native(FILE + written, "files.toml")
    right = right or "[FS IP] and ([Cluster Disk 1] or [Bread and Butter])"
    assert caught.value.place.key == "groups[0].resources[3].depends_on"
    assert f'write depends_on = "{right}"' in caught.value.reason
    assert not caught.value.others
    assert parse_native(f'{FILE}"{right}"', "files.toml").cluster.groups


@pytest.mark.parametrize(
    ("written", "expected"),
    [
        ('"[IP]"', "'IP' is not a resource of group 'Files'; did you mean 'FS IP'?"),
        ('"FS IP or Cluster Disk 1 and Bread and Butter"', "put names in [brackets]"),
        ('"[FS IP] and [FS IP]"', "[FS IP] is named twice"),
    ],
)
def test_an_unclear_dependency_gets_no_suggestion(written, expected):
    with pytest.raises(InputError, match="depends_on") as caught:
        parse_native(FILE + written, "files.toml")
    assert expected in caught.value.reason
    assert "write depends_on" not in caught.value.reason


@pytest.mark.parametrize(
    ("written", "expected"),
    [
        ("FS Names", "'FS Names' is not a resource of this group; declare it here and write"),
        ("[FS Names]", "'FS Names' is not a resource of group 'Files'; declare it, or remove it"),
        ("FS Name", "'FS Name' depends on itself; remove that dependency"),
        ("[FS Name]", "'FS Name' depends on itself; remove that dependency"),
    ],
)
def test_no_suggestion_makes_a_resource_depend_on_itself(written, expected):
    alone = FILE[: FILE.index("[[groups.resources]]")] + FILE[FILE.rindex("[[groups.resources]]") :]
    with pytest.raises(InputError) as caught:
        parse_native(f'{alone}"{written}"', "files.toml")
    assert expected in caught.value.reason
    assert not caught.value.others
