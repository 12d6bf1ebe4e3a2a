"""The answer does not depend on how an input arrives."""

import re
import sys
from collections import Counter
from pathlib import Path

import pytest

import quorate as api
from quorate.checker.selection import Selection
from quorate.inputs.found import settings_text
from quorate.inputs.loading import read_inputs
from tests.cli.running import posix_only, quorate
from tests.inputs.test_repositories import EXAMPLES, TWO_CRASHES, add

ONE_OF_EACH_FAMILY = (
    *("corosync-three-nodes.conf", "pacemaker-drbd.crm", "proxmox-pair", "patroni-synchronous"),
    *("etcd-three-zones", "sentinel-three-hosts", "export.json"),
)
every_example = pytest.mark.parametrize("example", sorted(EXAMPLES))


def meaning(loaded):
    """Return all that decides the verdicts, without the name that a path gives to a cluster."""
    claims = {
        claim.title: (claim.expectation, [limit.effect for limit in loaded.qualifiers(claim)])
        for claim in Selection.of(loaded).claims()
    }
    doubts = sorted(doubt.note.id for doubt in loaded.doubts)
    return loaded.family.name, settings_text(loaded), claims, doubts


def answer(*paths):
    inputs = read_inputs(paths)
    [loaded] = inputs.all_loaded()
    assert not inputs.gaps
    return meaning(loaded)


def files_in(path):
    return sorted(filter(Path.is_file, path.rglob("*"))) if path.is_dir() else [path]


@every_example
@posix_only
def test_the_spelling_of_a_path_does_not_matter(tmp_path, monkeypatch, example):
    path = add(example, tmp_path / "two words" / example)
    (tmp_path / "sub" / "deep").mkdir(parents=True)
    (tmp_path / "parent").symlink_to(path.parent)
    (tmp_path / "down").symlink_to(tmp_path / "sub" / "deep")
    (tmp_path / "sub" / example).symlink_to(path)
    monkeypatch.chdir(tmp_path)
    expected = answer(path)
    for folder in ("two words", "sub/../two words", "down/../../two words", "parent", "sub"):
        assert answer(f"{folder}/{example}") == expected, folder
    monkeypatch.chdir("sub")
    assert answer(f"../two words/{example}") == meaning(api.load(path)) == expected


@every_example
def test_naming_the_files_or_their_folder_does_not_matter(tmp_path, example):
    path = add(example, tmp_path / example)
    expected = answer(path)
    assert answer(tmp_path) == expected
    assert answer(*files_in(path)) == expected
    if path.is_dir():
        assert answer(*sorted(path.glob("[!.]*"))) == expected


@every_example
def test_the_encoding_and_the_line_ends_do_not_matter(tmp_path, example):
    path = add(example, tmp_path / example)
    expected = answer(path)
    # An accent in a comment makes Windows-1252 differ from UTF-8.
    texts = {
        f: re.sub("(?m)^# ", "# Zürich: ", f.read_text("utf-8-sig"), count=1)
        for f in files_in(path)
    }
    for encoding, line_end in (
        *(("utf-8", "\r\n"), ("utf-8-sig", "\n"), ("utf-16", "\r\n"), ("utf-16", "\n")),
        *(("cp1252", "\r\n"), ("cp1252", "\n")),
    ):
        for file, text in texts.items():
            file.write_text(text, encoding, newline=line_end)
        assert answer(path) == answer(tmp_path) == expected, (encoding, line_end)


@pytest.mark.slow
@pytest.mark.parametrize("example", ONE_OF_EACH_FAMILY)
def test_the_command_and_python_apply_the_settings_file_alike(tmp_path, example):
    path = add(example, tmp_path / example)
    for settings in path.glob("*.with.toml"):
        settings.unlink()
    (tmp_path / f"{path.stem}.with.toml").write_text(TWO_CRASHES)
    report = api.check(path, fixes=False)
    assert quorate("check", path, "--no-fixes").returncode == report.exit_code == 1
    assert meaning(api.load(path)) == meaning(report.clusters[0].loaded)


@pytest.mark.parametrize("example", ONE_OF_EACH_FAMILY)
def test_the_settings_of_a_folder_apply_if_its_files_are_named(tmp_path, example):
    folder = tmp_path / "prod"
    add(example, folder if EXAMPLES[example].is_dir() else folder / example)
    for own in folder.glob("*.with.toml"):
        own.unlink()
    (tmp_path / "prod.with.toml").write_text(TWO_CRASHES)
    assert "survives-crash(2)" in answer(folder)[2]
    assert answer(*files_in(folder)) == answer(*sorted(folder.glob("[!.]*"))) == answer(folder)


@posix_only
@pytest.mark.parametrize("example", ["corosync-three-nodes.conf", "etcd-three-zones"])
def test_a_link_leads_to_the_requirements_of_its_target(tmp_path, example):
    path = add(example, tmp_path / "repository" / example)
    settings = path.parent / f"{path.stem}.with.toml"
    for own in path.glob("*.with.toml"):
        own.unlink()
    settings.write_text(TWO_CRASHES)
    (link := tmp_path / "current").symlink_to(path)
    assert settings.samefile(api.load(link).supplement)
    settings = settings.rename(path.parent / "goals.toml")
    entry = f'[[clusters]]\nname = "a"\nfiles = ["{example}"]\nwith = "goals.toml"\n'
    (path.parent / "quorate.toml").write_text(entry)
    assert settings.samefile(api.load(link).supplement)


@pytest.mark.slow
@pytest.mark.parametrize("example", ["corosync-qdevice.conf", "pacemaker-drbd.crm", "three.toml"])
def test_a_pipe_is_read_like_a_file(example):
    piped = quorate("check", "-", "--no-fixes", stdin=EXAMPLES[example].read_text("utf-8"))
    named = quorate("check", EXAMPLES[example], "--no-fixes")
    assert piped.stdout.splitlines()[-1] == named.stdout.splitlines()[-1]


OPENED = []


@pytest.fixture(scope="module")
def opens():
    """Record the opened paths. An audit hook cannot be removed, so it is switched off instead."""
    OPENED.append(Counter())
    sys.addaudithook(lambda event, of: event == "open" and OPENED and OPENED[0].update(of[:1]))
    yield OPENED[0]
    OPENED.clear()


@pytest.mark.slow
@pytest.mark.parametrize("example", ONE_OF_EACH_FAMILY)
def test_a_check_opens_each_file_once(tmp_path, opens, example):
    path = add(example, tmp_path / example)
    for argument in (path, tmp_path):
        opens.clear()
        quorate("check", argument)
        assert max(opens[file] + opens[str(file)] for file in files_in(path)) == 1


@pytest.mark.slow
@pytest.mark.parametrize("ignored", ["", "priv/"])
def test_the_keys_of_proxmox_are_never_opened(tmp_path, opens, ignored):
    keys = []
    for side in ("base", "head"):
        private = add("proxmox-pair", tmp_path / side / "pve") / "priv"
        private.mkdir()
        (tmp_path / side / ".gitignore").write_text(ignored)
        for name in ("authorized_keys", "token.cfg", ".key"):
            keys.append(private / name)
            keys[-1].write_text("secret")
    opens.clear()
    assert quorate("check", tmp_path / "head").returncode in {0, 1}
    assert quorate("compare", tmp_path / "base", tmp_path / "head").returncode == 0
    assert not [key for key in keys if opens[key] + opens[str(key)]]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "start", "mebibytes", "remedy"),
    [
        ("corosync.conf", "totem {\n", 4, "only the configuration"),
        ("c.toml", "[quorum]\n", 4, "only the configuration"),
        ("group.sql", "CREATE AVAILABILITY GROUP a\n", 4, "about availability groups"),
        (
            "replicas.csv",
            "replica_server_name,failover_mode_desc\n",
            4,
            "about availability groups",
        ),
        ("build.ps1", "New-Cluster a -Node b, c\n", 4, "build the cluster"),
        ("cib.xml", "<cib>\n", 16, "export it again"),
        ("patroni.yml", "restapi:\n", 1, "only the configuration"),
    ],
)
def test_a_long_file_gets_its_limit_and_a_remedy(tmp_path, name, start, mebibytes, remedy):
    (tmp_path / name).write_text(start + "a = b, c;\n" * (mebibytes << 17))
    with pytest.raises(api.InputError, match=f"longer than {mebibytes} MiB; .*{remedy}"):
        api.load(tmp_path / name)
