"""Every bad file gets one sentence with a place, always as `InputError`."""

import pathlib
import tomllib

import pytest

from quorate.errors import InputError, Place
from quorate.families.kit.toml import MOST_DOTS
from quorate.families.windows.config import CycleError
from quorate.families.windows.readers import parse_native, read_cluster, read_document
from quorate.files.source import LOOKED_AT, MOST_BYTES
from tests.families.windows.readers.bad_files import BAD_FILES, MODE, THREE
from tests.families.windows.readers.bad_groups import BAD_GROUPS, DISK, GROUP, RESOURCE


def refused(text: str) -> InputError:
    with pytest.raises(InputError) as caught:
        parse_native(text, "bad.toml")
    assert "\n" not in str(caught.value)
    assert len(str(caught.value)) < 600
    return caught.value


@pytest.mark.parametrize("bad", BAD_FILES + BAD_GROUPS, ids=lambda bad: bad.title)
def test_a_file_that_is_no_cluster_is_refused_with_its_line_and_its_key_path(bad):
    error = refused(bad.text)
    assert error.place == Place("bad.toml", bad.line, bad.key)
    assert bad.reason in error.reason


@pytest.mark.parametrize("bad", BAD_FILES + BAD_GROUPS, ids=lambda bad: bad.title)
def test_a_document_that_is_no_cluster_is_refused_with_its_key_path(bad):
    with pytest.raises(InputError) as caught:
        read_document(tomllib.loads(bad.text), "a trace")
    assert caught.value.place == Place("a trace", None, bad.key)
    assert bad.reason in caught.value.reason


def test_a_place_is_printed_as_compilers_print_it(golden):
    error = refused("\n" + THREE + MODE + "[survives]\ncrash = 65")
    golden(str(error))


def test_lines_are_counted_with_windows_line_ends():
    error = refused(f"{THREE}\n{MODE}votes = 1".replace("\n", "\r\n"))
    assert error.where == "bad.toml:5: quorum.votes"


def test_a_cycle_is_refused_with_its_members_and_its_file():
    text = GROUP + RESOURCE + 'depends_on = "[d]"\n' + DISK + 'depends_on = "[r]"'
    with pytest.raises(CycleError) as caught:
        parse_native(text, "bad.toml")
    assert caught.value.where == "bad.toml:8: groups[0].resources[0].depends_on"
    assert caught.value.group.name == "g"
    assert caught.value.cycle in (("r", "d", "r"), ("d", "r", "d"))


def test_a_huge_number_of_votes_is_refused_without_printing_it(golden):
    error = refused(MODE + '[[nodes]]\nname = "A"\nvotes = 0x' + "f" * 9000)
    golden(str(error))


NOT_TOML = [
    ("an open text", 'name = "x\n' + MODE, "bad.toml:1: name", 'write name = "x"'),
    ("no value", "\n\nname =\n", "bad.toml:3: name", "a value is missing here"),
    ("a word", THREE + MODE + "hello", "bad.toml:4", "Expected '=' after a key"),
    ("a key twice", THREE + THREE, "bad.toml:2: nodes", "'nodes' is given twice"),
    ("a table twice", MODE + MODE, "bad.toml:3", "[quorum] occurs twice"),
    ("a number of its own", "name = 01", "bad.toml:1: name", "write name = 1"),
    ("a day that never was", "name = 2008-02-30", "bad.toml:1: name", "Invalid date"),
    ("a NUL", 'name = "\0"', "bad.toml:1: name", "Illegal character '\\x00'"),
    ("an array that never ends", "nodes = [\n'A',\n", "bad.toml:2", "correct the end of the file"),
    ("a text that never ends", 'name = """\n\n', "bad.toml:1: name", "correct the end of the file"),
    (
        "a path in double quotes",
        'name = "\\\\fs\\witness"',
        "bad.toml:1: name",
        r"text with backslashes needs single quotes; write name = '\\fs\witness'",
    ),
    (
        "an unpaired Unicode surrogate, escaped",
        'name = "\\ud800"',
        "bad.toml:1: name",
        "not a Unicode scalar",
    ),
    (
        "an unpaired Unicode surrogate",
        'name = "\ud800"',
        "bad.toml:1",
        "an unpaired Unicode surrogate",
    ),
    ("JSON", '{"nodes": []}', "bad.toml:1", "Invalid statement"),
    ("nothing", "", "bad.toml", "this file is empty; write at least a [quorum] table"),
    ("only a comment", "# later\n\n", "bad.toml", "this file is empty"),
    ("deep arrays", "nodes = " + "[" * 50_000, "bad.toml", "nested too deeply"),
    ("deep tables", "nodes = " + "{a=" * 50_000, "bad.toml", "nested too deeply"),
    ("an endless dotted key", THREE + "a" + ".a" * 500_000 + "=1", "bad.toml:2", "dots are"),
    ("an endless header", "[a" + " . 'a'" * 500_000 + "]", "bad.toml:1", "dots are"),
    ("quotes that never close", '\\"' * 500_000 + "." * 200, "bad.toml:1", "correct this line"),
    ("an endless number", "name = " + "9" * 5000, "bad.toml", "far too many digits"),
]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "where", "reason"), [case[1:] for case in NOT_TOML], ids=[case[0] for case in NOT_TOML]
)
def test_a_text_that_is_not_toml_is_refused_with_its_line(text, where, reason):
    error = refused(text)
    assert error.where == where
    assert reason in error.reason


def test_dots_are_only_counted_in_keys():
    dots = "." * (MOST_DOTS + 1)
    names = ", ".join(f'"hv{i}.example.com"' for i in range(MOST_DOTS))
    imported = parse_native(f"name = '{dots}' # {dots}\nnodes = [{names}]\n{MODE}", "good.toml")
    assert imported.cluster.name == dots


SITE = 'sites = ["München"]\n'
NOT_A_FILE = [
    ("half of UTF-16", 'name = "x"'.encode("utf-16")[:-1], ":1", "this text is damaged"),
    ("UTF-16 appended", b"#" * 600 + "a = 1\r\n".encode("utf-16-le"), "", "different encodings"),
    ("ASCII appended", "#".encode("utf-16") + b"ab\r\n", "", "different encodings"),
    ("ANSI appended", SITE.encode() + SITE.encode("cp1252"), "", "different encodings"),
    ("a program", b"\x7fELF\x02\x00\x00", "", "this is a binary file"),
    ("half a letter", 'name = "ö'.encode() + b"\xc3", ":1", "this text is damaged"),
    ("Japanese ANSI", '#\nname = "東京、"'.encode("cp932"), ":2", "save it again as UTF-8"),
    ("only a byte order mark", b"\xef\xbb\xbf", "", "this file is empty"),
    ("an empty file", b"", "", "this file is empty"),
]


@pytest.mark.parametrize(
    ("content", "line", "reason"),
    [case[1:] for case in NOT_A_FILE],
    ids=[case[0] for case in NOT_A_FILE],
)
def test_a_file_that_is_not_text_is_refused_with_its_path(tmp_path, content, line, reason):
    path = tmp_path / "bad.toml"
    path.write_bytes(content)
    with pytest.raises(InputError) as caught:
        read_cluster(path)
    assert caught.value.where == f"{path}{line}"
    assert reason in caught.value.reason


def test_a_file_that_is_too_long_is_refused_before_it_is_read_whole(tmp_path, monkeypatch):
    path = tmp_path / "long.toml"
    with path.open("wb") as file:
        file.truncate(50_000_000)
    taken = []
    original = pathlib.Path.open

    def counting(self, *arguments):
        file = original(self, *arguments)
        read = file.read
        file_read = lambda size=-1: taken.append(size) or read(size)  # noqa: E731
        monkeypatch.setattr(file, "read", file_read, raising=False)
        return file

    monkeypatch.setattr(pathlib.Path, "open", counting)
    with pytest.raises(InputError, match="longer than 4 MiB"):
        read_cluster(path)
    assert taken == [LOOKED_AT + 1]  # This much is read to detect the format.


def test_a_file_of_the_greatest_length_is_read(tmp_path):
    path = tmp_path / "full.toml"
    content = (THREE + MODE).encode()
    path.write_bytes(content + b"#" * (MOST_BYTES - len(content)))
    assert len(read_cluster(path).cluster.nodes) == 3
    path.write_bytes(content + b"#" * (MOST_BYTES - len(content) + 1))
    with pytest.raises(InputError, match="longer than 4 MiB"):
        read_cluster(path)


def test_paths_that_lead_nowhere_are_refused(tmp_path):
    for path, reason in (
        (tmp_path / "missing.toml", "there is no such file"),
        (tmp_path / ("x" * 5000), "this path cannot be read|there is no such file"),
        (pathlib.Path("nul\0byte.toml"), "this path cannot be read"),
    ):
        with pytest.raises(InputError, match=reason) as caught:
            read_cluster(path)
        assert caught.value.where == str(path)


def test_a_file_that_may_not_be_read_is_refused(tmp_path, monkeypatch):
    def forbidden(*_):
        raise PermissionError(13, "Permission denied")

    path = tmp_path / "secret.toml"
    path.write_text(THREE + MODE)
    monkeypatch.setattr(pathlib.Path, "open", forbidden)
    with pytest.raises(InputError, match="permission denied; check the file's permissions"):
        read_cluster(path)


def test_a_path_that_is_no_text_can_still_be_printed():
    with pytest.raises(InputError) as caught:
        read_cluster(pathlib.Path("no-\udcff-text.toml"))
    assert caught.value.where.encode() == b"no-\\udcff-text.toml"
