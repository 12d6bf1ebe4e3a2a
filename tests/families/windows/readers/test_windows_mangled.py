"""Valid exports with random damage: the reader returns a cluster or one sentence, in a time that
depends on their size."""

import json
import pathlib
from pathlib import Path

import pytest
from hypothesis import given, strategies as st

from quorate.errors import InputError
from quorate.families.windows.readers import Imported, native_text, parse_native, read_cluster
from quorate.families.windows.readers.exports import gathering
from quorate.families.windows.readers.exports.reading import read_export
from quorate.files.source import EXPORT, MOST_EXPORTED_BYTES, SourceFile
from tests.sweeping import examples

FOLDER = pathlib.Path(__file__).parents[3] / "testdata" / "windows"
FILES = [
    (path.name, SourceFile.of(Path(path.name), path.read_bytes()).text(EXPORT))
    for path in sorted(FOLDER.iterdir())
    if path.suffix in {".json", ".txt", ".log"} and path.stat().st_size < 30_000
]
JSON = [json.loads(text) for name, text in FILES if name.endswith(".json")]
TOKENS = ["{", "}", "[", "]", ":", ",", '"', "\n\n", "...", "…", " : ", "-----", "null", "true"]
TOKENS += [
    "1e999",
    "-1",
    "4294967295",
    "Name",
    "[Cluster Disk 1]",
    " or ",
    " and ",
    "(",
    "{}",
    "\t",
]
TOKENS += [
    "\0",
    "\ud800",
    "é",
    "(0x1)",
    "Listing dependencies for 'SQL Server':",
    "Get-ClusterNode",
]

anything = st.recursive(
    st.sampled_from([None, True, 0, -1, 4294967295, 2.5, "", "Up", "N1", "[x]", "{a, b}", "..."]),
    lambda inner: (
        st.lists(inner, max_size=3)
        | st.dictionaries(
            st.sampled_from(["Name", "Value", "value", "Count", "x"]), inner, max_size=3
        )
    ),
    max_leaves=5,
)


def answer(name: str, text: str) -> Imported | InputError:
    """The cluster, or the sentence that rejects the text."""
    try:
        read = read_export([(name, text)], name)
    except InputError as error:
        message = str(error)
        assert message.startswith(name)
        assert "\n" not in message
        assert len(message) < 900
        return error
    again = parse_native(native_text(read), "copy.toml")
    assert again.cluster == read.cluster
    assert again.unmodelled == read.unmodelled
    return read


@st.composite
def texts(draw: st.DrawFn) -> tuple[str, str]:
    """A file in which some of the text was removed, doubled, moved or replaced."""
    name, text = draw(st.sampled_from(FILES))
    for _ in range(draw(st.integers(1, 4))):
        at, to = (draw(st.integers(0, max(0, len(text) - 1))) for _ in range(2))
        width = draw(st.sampled_from([0, 1, 2, 40, 400]))
        match draw(st.sampled_from(["drop", "double", "token", "cut"])):
            case "drop":
                text = text[:at] + text[at + width :]
            case "double":
                text = text[:to] + text[at : at + width] + text[to:]
            case "token":
                text = text[:at] + draw(st.sampled_from(TOKENS)) + text[at + width :]
            case _:
                text = text[:at]
    return name, text


@st.composite
def documents(draw: st.DrawFn) -> str:
    """A JSON export in which some values were replaced by others."""
    document = json.loads(json.dumps(draw(st.sampled_from(JSON))))
    for _ in range(draw(st.integers(1, 3))):
        inside = document
        while True:
            keys = list(inside) if isinstance(inside, dict) else range(len(inside))
            if not keys:
                break
            key = draw(st.sampled_from(keys))
            if isinstance(inside[key], dict | list) and inside[key] and draw(st.integers(0, 9)):
                inside = inside[key]
                continue
            match draw(st.sampled_from(["replace", "drop", "wrap"])):
                case "replace":
                    inside[key] = draw(anything)
                case "drop":
                    del inside[key]
                case _:
                    inside[key] = [inside[key]]
            break
    return json.dumps(document)


@pytest.mark.slow
@examples(50)
@given(texts())
def test_mangled_text_is_read_or_refused_in_one_sentence(file):
    answer(*file)


@pytest.mark.slow
@examples(50)
@given(documents())
def test_strange_values_are_read_or_refused_in_one_sentence(text):
    answer("strange.json", text)


MANY = 50_000
HOSTILE = {
    "deep lists": "[" * MANY,
    "deep objects": '{"a":' * MANY,
    "a deep group": '{"Name":"g","GroupType":1,"Resources":[' + "[" * 500 + "]" * 500 + "]}",
    "many empty objects": "[" + ",".join(["{}"] * MANY) + "]",
    "many nodes": json.dumps([{"Name": f"n{n}", "NodeWeight": 1} for n in range(20_000)]),
    "a node many times": json.dumps([{"Name": "n", "NodeWeight": 1}] * 20_000),
    "a long name": json.dumps([{"Name": "n" * MANY, "NodeWeight": "x"}]),
    "a long line": "Name : " + "x " * MANY,
    "many lines": "Name : x\n" * MANY,
    "many wrapped lines": "Name : x\n" + "       y\n" * 20_000,
    "a row that goes on": "Name State\n---- -----\na    b\n" + "c\n" * MANY,
    "half a pair": '{"Name": "\\ud800", "NodeWeight": 1}',
    "many values": "[" + "0," * 3_000_000 + "0]",
    "more lines than there are": "\n" * 3_000_001,
    "properties of its own": json.dumps(
        [{"Name": "n", "NodeWeight": 1, f"p{n}": 1} for n in range(20_000)]
    ),
    "domains in domains": json.dumps(
        [{"Name": f"d{n}", "Type": "Rack", "ParentName": f"d{n + 1}"} for n in range(20_000)]
    ),
    "many dashes": "a\n" + "- " * MANY,
    "many colons": ": " * MANY,
    "many blanks": "Name" + " " * MANY,
    "a table of blanks": "Name State\n---- -----\n" + (" " * 200 + "\n") * 10_000,
    "many tables": "Name State\n---- -----\n" * 50_000,
    "brackets": json.dumps(
        {
            "Nodes": [{"Name": "n", "NodeWeight": 1}],
            "Quorum": {"QuorumType": "NodeMajority", "QuorumResource": None},
            "Groups": [{"Name": "g", "GroupType": 107}],
            "Resources": [
                {
                    "Name": "r",
                    "OwnerGroup": "g",
                    "ResourceType": "x",
                    "DependencyExpression": "(" * MANY,
                }
            ],
        }
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize("text", HOSTILE.values(), ids=HOSTILE)
def test_hostile_text_is_refused_in_one_sentence(text):
    assert isinstance(answer("hostile", text), InputError)


def test_more_objects_than_any_cluster_has_are_refused(monkeypatch, golden):
    monkeypatch.setattr(gathering, "MOST_RECORDS", 10)
    error = answer("many.json", json.dumps([{"Name": "n", "NodeWeight": 1}] * 11))
    golden(str(error))


@pytest.mark.slow
def test_what_is_longer_than_an_export_is_not_read(tmp_path):
    path = tmp_path / "long.json"
    with path.open("wb") as file:
        file.truncate(MOST_EXPORTED_BYTES + 1)
    with pytest.raises(InputError, match="longer than 64 MiB"):
        read_cluster(path)


@pytest.mark.slow
def test_the_size_limit_applies_to_all_files_of_a_folder_together(tmp_path):
    for name in ("one.json", "two.json"):
        with (tmp_path / name).open("wb") as file:
            file.write(b"[]")
            file.write(b" " * (MOST_EXPORTED_BYTES // 2))
    with pytest.raises(InputError, match="this export is longer than 64 MiB"):
        read_cluster(tmp_path)


@pytest.mark.parametrize(
    ("content", "expected"),
    [
        (b"\xff\xfe{\x00", "this is not valid JSON"),
        (b"\xff\xfe{", "this text is damaged"),
        (b"{\x81", "save it again as UTF-8"),
        (b"", "this file is empty"),
    ],
)
def test_bytes_that_are_no_text_are_refused(tmp_path, content, expected):
    path = tmp_path / "bad.json"
    path.write_bytes(content)
    with pytest.raises(InputError, match=expected):
        read_cluster(path)


def test_an_empty_folder_is_refused(tmp_path):
    with pytest.raises(InputError, match="does not recognise the files in this folder"):
        read_cluster(tmp_path)
