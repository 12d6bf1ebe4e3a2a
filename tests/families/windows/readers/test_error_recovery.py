"""A single reading finds all mistakes of a file, each with its line, its key and the right form."""

import pathlib
import re

import pytest
from hypothesis import given, strategies as st

from quorate.errors import InputError
from quorate.families.kit.toml import corrected_toml
from quorate.families.windows.readers import parse_native
from quorate.families.windows.readers.keys import KEY_NAMES
from quorate.inputs.loading import read_inputs

GOOD = r"""name = "Plant 3"
version = "2019"
nodes = ["HV1", "HV2"]

[quorum]
mode = "node-and-file-share-majority"

[witness]
name = '\\nas01\witness'
reached_by = ["HV1", "HV2"]

[[groups]]
name = "SQL"
preferred_owners = ["HV1", "HV2"]
failback = "immediate"

[[groups.resources]]
name = "Disk S"
kind = "disk"

[[groups.resources]]
name = "SQL Server"
kind = "SQL Server"
depends_on = "[Disk S]"
writes_to = ["Disk S"]
restart_threshold = 3
"""

MISTAKES = {
    'name = "Plant 3"': ("name = Plant 3", 'text needs quotes; write name = "Plant 3"'),
    'version = "2019"': ('version = "2019x"', "did you mean '2019'"),
    r"name = '\\nas01\witness'": (r'name = "\\nas01\witness"', r"write name = '\\nas01\witness'"),
    'mode = "node-and': ('mod = "node-and', "did you mean 'mode'?"),
    'reached_by = ["HV1", "HV2"]': ('reached_by = ["HV1", "HV3"]', "'HV3' is not a node"),
    'name = "SQL"\n': ("name = “SQL”\n", 'text needs straight quotes; write name = "SQL"'),
    'preferred_owners = ["HV1", "HV2"]': (
        'prefered_owners = ["HV1", "HV2"]',
        "did you mean 'preferred_owners'?",
    ),
    'failback = "immediate"': ('failback = "immediate', 'write failback = "immediate"'),
    'kind = "disk"': ('kind: "disk"', 'write kind = "disk"'),
    'kind = "SQL Server"': ('kind = "SQL Sever"', "did you mean 'SQL Server'?"),
    'depends_on = "[Disk S]"': ('depends_on = "[Disk T]"', "'Disk T'"),
    "restart_threshold = 3": ("restart_threshold = 30", "30 is out of range"),
}
"""Pieces of the file, what people write instead, and the error that they get."""


def refused(text: str) -> list[InputError]:
    with pytest.raises(InputError) as caught:
        parse_native(text, "plant.toml")
    return [caught.value, *caught.value.others]


def test_the_file_without_mistakes_is_read():
    assert parse_native(GOOD, "plant.toml").cluster.name == "Plant 3"


@pytest.mark.slow
@given(st.sets(st.sampled_from(sorted(MISTAKES)), min_size=1))
def test_each_mistake_is_reported_exactly_once(made):
    text = GOOD
    for piece in made:
        assert text.count(piece) == 1
        text = text.replace(piece, MISTAKES[piece][0])
    errors = refused(text)
    actual = {error.place.line: error.reason for error in errors}
    assert len(actual) == len(errors)
    expected = {GOOD[: GOOD.index(piece)].count("\n") + 1: MISTAKES[piece][1] for piece in made}
    assert actual.keys() == expected.keys()
    assert all(expected[line] in reason for line, reason in actual.items())


@pytest.mark.parametrize(
    ("written", "expected"),
    [
        ("x = True", "write x = true"),
        ("x = yes", "write x = true"),
        ("x = 2012 R2", 'write x = "2012 R2"'),
        ("x = 05", "write x = 5"),
        ("x = 'it's'", 'write x = "it\'s"'),
        ('x = "a",', 'write x = "a"'),
        ('x = "a”', 'write x = "a"'),
        ("x =", "a value is missing here"),
        ("x = HV 1 # the old one", 'write x = "HV 1"'),
        ("x = [{ name = HV1 }]", 'write name = "HV1"'),
        ('x = ["a" "b"]', "a comma between two elements or a closing bracket is missing"),
        ("failover threshold = 2", "write failover_threshold = 2"),
        ("x = 'a\ny = 2", "write x = 'a'"),
        ('x = a"', 'write x = "a"'),
        ("x = [\n1]\nx = [\n2,\n]", "the key 'x' is given twice"),
        ("x = [1]\n[[x]]", "'x' is given twice, with = and with this header"),
        ("x = 1\nx = 2", "the key 'x' is given twice"),
        ("x = { a = 1, a = 2 }", "the key 'a' is given twice in this line"),
        ("[quorum", "write [quorum]"),
        ("[groups\n", "write [[groups]]"),
        ("[quorum]\na = 1\n[quorum]", "the table [quorum] occurs twice"),
        ("[groups]\na = 1\n[groups]", "write [[groups]] above each entry"),
        ('x = "a" b', "correct this line"),
    ],
)
def test_a_toml_syntax_error_shows_the_right_form(written, expected):
    try:
        _, _, errors = corrected_toml(written, "plant.toml", {"x", *KEY_NAMES})
    except InputError as error:
        errors = (error,)
    assert expected in errors[0].reason


@given(st.text(alphabet="ab=[]{}\"'“”\\#:;, .\n\t05", max_size=40))
def test_any_text_gives_a_document_or_one_line_errors(text):
    try:
        corrected, _, errors = corrected_toml(text, "plant.toml")
    except InputError as error:
        errors, corrected = (error, *error.others), text
    assert all("\n" not in str(error) and len(str(error)) < 400 for error in errors)
    assert corrected.count("\n") == text.count("\n")


def test_follow_up_errors_are_not_reported():
    followed = GOOD.replace('kind = "disk"', "kind = 5").replace("[quorum]", "[quorums]")
    assert [error.place.key for error in refused(followed)] == [
        "quorums",
        "groups[0].resources[0].kind",
    ]


def test_mistakes_in_several_files_are_reported_together(tmp_path: pathlib.Path):
    for name, slip in (
        ("a", "failback = 1"),
        ("b", 'failbak = "never"'),
        ("c", 'failback = "never"'),
    ):
        text = re.sub("failback = .*", slip, GOOD)
        (tmp_path / f"{name}.toml").write_text(text, encoding="utf-8")
    with pytest.raises(InputError) as caught:
        read_inputs(sorted(tmp_path.iterdir()))
    places = [error.place for error in (caught.value, *caught.value.others)]
    assert [pathlib.Path(place.source).stem for place in places] == ["a", "b"]
    assert [place.line for place in places] == [15, 15]


@pytest.mark.parametrize(
    ("right", "wrong"),
    [
        ('nodes = ["HV1", "HV2"]', 'nodes = "HV1, HV2"'),
        ('reached_by = ["HV1", "HV2"]', 'reached_by = "HV1; HV2"'),
        ("restart_threshold = 3", 'restart_threshold = "3"'),
    ],
)
def test_a_value_of_the_wrong_type_gets_a_corrected_form(right, wrong):
    text = GOOD.replace(right, wrong).replace('failback = "immediate"', 'failback = "sometimes"')
    first, second = sorted(refused(text), key=lambda error: "sometimes" in error.reason)
    assert f"write {right}" in first.reason
    assert "sometimes" in second.reason


def test_a_text_in_place_of_a_table_gets_the_table_form():
    witness = GOOD[GOOD.index("[witness]") : GOOD.index("[[groups]]")]
    text = "witness = 'nas01'\n" + GOOD.replace(witness, "").replace("[quorum]\nmode", "quorum")
    reasons = [error.reason for error in refused(text)]
    assert any('write [witness] with name = "nas01" in it' in reason for reason in reasons)
    expected = 'write [quorum] with mode = "node-and-file-share-majority" in it'
    assert any(expected in reason for reason in reasons)


@pytest.mark.parametrize(
    ("right", "wrong", "expected"),
    [
        (
            "mode =",
            "xyzzy =",
            ["unknown key 'xyzzy'", "this key is missing; write for example mo"],
        ),
        ("mode =", "QuorumType =", ["unknown key 'QuorumType'; did you mean 'mode'?"]),
        ("mode =", "# mode =", ["this key is missing; write for example mode"]),
        ("[quorum]\nmode =", "# ", ["this key is missing; write for example [quorum]"]),
        ("nodes =", "# nodes =", ["this key is missing; write for example nodes"]),
        ('name = "SQL"\n', "\n", ["this key is missing; write for example name"]),
        ('mode = "node-and-file-share-', 'mode = "xyzzy-', ["did you mean 'node-majority'?"]),
    ],
)
def test_a_key_that_is_missing_hides_no_other_mistake(right, wrong, expected):
    assert GOOD.count(right) == 1
    text = GOOD.replace("reached_by", "reach").replace("restart_threshold = 3", "restart = 3")
    reasons = [error.reason for error in refused(text.replace(right, wrong))]
    others = ["unknown key 'reach'", "this must be text, not a whole number"]
    assert len(reasons) == len(expected) + len(others)
    assert all(any(part in reason for reason in reasons) for part in [*expected, *others])
