"""A doubt about the input reaches the verdict of every command."""

import shutil
from functools import partial
from pathlib import Path

import pytest

import quorate as api
from tests.cli.running import quorate, refused
from tests.sweeping import more

pytestmark = pytest.mark.usefixtures("asked_once", "without_fixes")

PROOFS = Path(__file__).parents[2] / "proofs"
UNREAD = "the unread settings file does not apply to this cluster"


@pytest.fixture
def folder(tmp_path):
    (tmp_path / "lab").mkdir()
    quorate("init", "corosync-three-nodes", "-o", "lab/corosync.conf", cwd=tmp_path)
    return tmp_path / "lab"


def crash(path):
    loaded = api.load(path)
    return api.what_if(path, f"crash {loaded.config.names[0]}")


@pytest.mark.slow
def test_a_pass_without_doubts_has_no_condition(folder):
    run = quorate("check", folder)
    assert run.returncode == 0
    assert "only if" not in run.stdout.splitlines()[-1]


@pytest.mark.slow
@pytest.mark.parametrize("name", ["sites.with.toml", ".with.toml", "../lab.with.toml"])
def test_a_folder_is_checked_with_its_settings_file(folder, name):
    (folder / name).write_text("[survives]\ncrash = 2\n")
    assert quorate("check", ".", cwd=folder).returncode == 1


def test_a_settings_file_that_lists_nodes_is_not_a_second_cluster(folder):
    name = api.load(folder).config.names[0]
    (folder / "sites.toml").write_text(f'sites = ["A"]\n[[nodes]]\nname = "{name}"\nsite = "A"\n')
    notes = api.load(folder, folder / "sites.toml").notes
    assert "other-cluster" not in [note.id for note in notes]


def test_a_requirement_about_a_missing_witness_is_not_dropped_in_silence(folder):
    (folder / "lab.with.toml").write_text("[survives]\nwitness = 1\n")
    loaded = api.load(folder)
    [claim] = (c for c in loaded.family.claims(loaded.config) if c.name == "survives-witness(1)")
    assert "has no QDevice" in loaded.family.why_unknown(loaded.config, claim)


@pytest.mark.slow
def test_the_user_chooses_among_several_settings_files(folder):
    (folder / "a.with.toml").write_text("[survives]\ncrash = 2\n")
    (folder / "b.with.toml").write_text("[survives]\ncrash = 1\n")
    assert "--with" in refused(quorate("check", folder))
    assert quorate("check", folder, "--with", folder / "b.with.toml").returncode == 0


@pytest.mark.slow
def test_every_command_states_a_condition(folder):
    (folder / "settings.toml").write_text('[[sites]]\nname = "A"\n[survives]\ncrash = 2\n')
    assert quorate("check", folder).returncode == 3
    (folder / "lab.with.toml").write_text('[[accept]]\nnote = "unused-supplement"\nreason = "a"\n')
    verdicts = {result.title: result.verdict for result in api.check(folder).results}
    assert verdicts["survives-crash(1)"] == "proved on condition"
    for command in (["check"], ["review", "-o", folder / "out"], ["availability"], ["advise"]):
        assert UNREAD in quorate(*command, folder).stdout, command
    assert UNREAD in crash(folder).assumptions


@pytest.mark.slow
@pytest.mark.parametrize("other", ["databases/two-sentinels", "demo/east.toml", *more(["demo"])])
def test_a_second_cluster_in_the_folder_prevents_a_pass_until_it_is_accepted(folder, other):
    copy = shutil.copy if other.endswith(".toml") else partial(shutil.copytree, dirs_exist_ok=True)
    copy(PROOFS / other, folder)
    assert quorate("check", folder).returncode == 1  # It checks the other cluster, which fails.
    for command in ("advise", "availability"):
        assert quorate(command, folder).returncode == 3, command
    assert crash(folder).exit_code == 3
    (folder / "lab.with.toml").write_text('[[accept]]\nnote = "other-cluster"\nreason = "known"\n')
    run = quorate("check", folder)
    assert run.returncode == 0
    assert "only if   the other cluster in the folder is checked separately" in run.stdout


@pytest.mark.slow
def test_the_first_warning_names_an_inferred_missing_dependency(tmp_path):
    design = (PROOFS / "demo" / "corrected.toml").read_text().partition(" and [Log disk]")[0]
    (tmp_path / "sql.toml").write_text(f'{design}"\n')
    first = quorate("check", tmp_path / "sql.toml").stdout.splitlines()[1]
    assert "Log disk" in first.partition("warning   ")[2]
