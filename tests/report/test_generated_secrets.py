"""A marker in any comment or rejected value stays out of messages, and patches still apply."""

import random
import re
import shutil
import subprocess

import pytest

import quorate
from quorate.errors import InputError
from quorate.families.kit.names import rejected
from quorate.families.windows.advice.answers import changed_to
from quorate.families.windows.advice.file_edits import edited_file, file_diff
from quorate.families.windows.readers import parse_native
from quorate.text import without_credentials
from tests.cli import running
from tests.families.edited import FAMILIES, example
from tests.families.windows.advice.advising import one_decision_away
from tests.sweeping import TIMES, one_in, swept

MARKER = "Zebra7x"
CREDENTIALS = (
    f"https://ci:{MARKER}@example.com/a",
    f"https:/ci:a@{MARKER}/b@example.com",
    f"https://{MARKER}@example.com",
    f"https://ci:{MARKER * 10}@example.com",
    f"https://example.com/a?v=1&sig={MARKER}",
    f"ci:{MARKER}@example.com",
    f"Server=F2;Password={MARKER}",
)
EXAMPLES = sorted(path.name for path in FAMILIES.glob("*/examples/*"))
CLUSTER_FILES = [name for name in EXAMPLES if name.endswith(".toml")]
PAIR = 'name = "C"\nversion = "2022"\nnodes = ["N1", "N2"]\nquorum.mode = "node-majority"\n'


def messages(path):
    try:
        notes = quorate.load(path).notes
    except InputError as error:
        return "\n".join(map(str, (error, *error.others)))
    return "\n".join(f"{note.place} {note.text} {note.condition}" for note in notes)


@pytest.mark.slow
@pytest.mark.parametrize("name", EXAMPLES)
def test_no_message_repeats_credentials_in_place_of_a_value(tmp_path, name):
    path, chance = example(name).save(tmp_path), random.Random(name)
    values = [
        (tmp_path / file, value)
        for file, text in sorted(example(name).files().items())
        for value in re.finditer(r'(?<=")\w[^"\n]*(?=")|(?<=[ =])\w[\w.:/-]*', text)
    ]
    for file, value in chance.choices(values, k=10 * TIMES):
        text, secret = value.string, chance.choice(CREDENTIALS)
        file.write_text(text[: value.start()] + secret + text[value.end() :], "utf-8")
        assert MARKER.lower() not in messages(path).lower()
        file.write_text(text, "utf-8")


@pytest.mark.slow
@pytest.mark.parametrize("name", one_in(8, CLUSTER_FILES))
def test_no_error_repeats_a_comment_or_a_bare_password(tmp_path, name):
    path = example(name).save(tmp_path)
    text = path.read_text("utf-8").replace("\n", f" # {MARKER}\n")
    mistakes = {
        r'"(?= #)': "",
        r'"(?=[,\]])': "\u201d",
        " =": ":",
        r'(?<!name)(?<!type) = ("[^"]*"|\w+)': f' = "{MARKER}"',
    }
    for pattern, mistake in mistakes.items():
        for match in re.finditer(pattern, text):
            path.write_text(text[: match.start()] + mistake + text[match.end() :], "utf-8")
            assert MARKER not in messages(path)


@pytest.mark.parametrize("value", ["F3", "Bergen", "Data disk", "SQL-Nod-2", "10.0.3.0/24"])
def test_a_mistyped_name_is_shown(value):
    assert rejected(value, ["SQL-Node-2"]) == repr(value)


@pytest.mark.parametrize(
    "text", ["systemd:pg@15", "etcd:3.5@sha256:ab", "a=http://a:2380,b=http://b:2380", "root@a:~#"]
)
def test_a_text_without_credentials_is_unchanged(text):
    assert without_credentials(text) == text


@pytest.mark.slow
@pytest.mark.parametrize("newline", ["\n", "\r\n"], ids=["LF", "CRLF"])
@pytest.mark.parametrize("name", one_in(8, CLUSTER_FILES))
def test_a_patch_has_no_comment_and_applies(tmp_path, name, newline):
    path, chance = example(name).save(tmp_path), random.Random(name + newline)
    plain, applied = re.sub(" *#.*", "", path.read_text("utf-8")), 0
    clusters = [*one_decision_away(parse_native(plain, name).cluster).values()]
    ends = [f" # {MARKER}\n", f"\n# {MARKER}\n", *"\n" * 5]
    for cluster in chance.choices(clusters, k=8 * TIMES):
        text = "".join(line + chance.choice(ends) for line in plain.splitlines())
        before = parse_native(text.replace("\n", newline), name)
        after = changed_to(before, cluster)
        lines, diff = file_diff(before, after)
        assert lines
        assert MARKER not in lines + diff
        if not diff:
            continue
        _, old, new = edited_file(before, after)
        assert new.count(MARKER) == old.count(MARKER)
        git = ["git", "apply", "-p0", *re.findall("--unidiff-zero", diff)]
        for command in (git, ["patch", "-p0", "--binary", "--fuzz=0"]):
            if shutil.which(command[0]):
                path.write_bytes(old.encode())
                subprocess.run(command, input=diff.encode(), cwd=tmp_path, check=True)
                assert path.read_bytes() == new.encode(), diff
                applied += 1
    assert applied


@pytest.mark.slow
@pytest.mark.usefixtures("asked_once")
@pytest.mark.parametrize(
    ("name", "text"),
    [
        pytest.param("c.toml", PAIR.replace("\n", f" # {MARKER}\n"), marks=swept),
        ("c.toml", PAIR.replace("node-majority", CREDENTIALS[0])),
        ("quorate.toml", f'[[clusters]]\nname = "a"\nfiles = ["{CREDENTIALS[0]}"]'),
    ],
    ids=["comment", "value", "path"],
)
def test_no_format_repeats_the_marker(tmp_path, monkeypatch, name, text):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "in").mkdir()
    (tmp_path / "in" / name).write_text(text, "utf-8")
    for command in (
        "check in --junit r.xml --sarif r.sarif --markdown r.md",
        "check in --json",
        f"check {CREDENTIALS[0]} --json",
        "advise in",
        "review in -o review",
        "audit in -o audit",
        "init ci",
    ):
        run = running.quorate(*command.split(), env={"GITHUB_ACTIONS": "true"})
        assert MARKER not in run.stdout + run.stderr, command
    written = [p for p in tmp_path.rglob("*") if p.is_file() and p != tmp_path / "in" / name]
    assert written
    assert [path for path in written if MARKER.encode() in path.read_bytes()] == []
