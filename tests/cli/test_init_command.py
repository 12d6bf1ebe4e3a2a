"""`quorate init` writes example specs, recommended designs that pass, and clusters that fail."""

import json
import re
import shlex
import tomllib
from pathlib import Path

import pytest
from jsonschema import Draft202012Validator

from tests.cli.running import quorate, refused
from tests.cli.test_default_output import height
from tests.cli.test_guides import FAILING
from tests.spec_examples import FOLDER
from tests.sweeping import more

pytestmark = pytest.mark.usefixtures("asked_once")

DESIGNS = (
    "availability-group",
    "availability-group-dr",
    "campus-cluster",
    "corosync-qdevice",
    "corosync-three-nodes",
    "etcd-kubernetes",
    "etcd-three-zones",
    "failover-cluster-instance",
    "file-server",
    "hyper-v",
    "pacemaker-drbd",
    "pacemaker-sap-hana",
    "patroni-synchronous",
    "proxmox-ceph",
    "proxmox-pair",
    "sentinel-three-hosts",
    "stretched-cluster",
)
ONE_OF_EACH_FAMILY = (
    "availability-group",
    "corosync-three-nodes",
    "etcd-three-zones",
    "pacemaker-drbd",
    "patroni-synchronous",
    "proxmox-pair",
    "sentinel-three-hosts",
)
SPECS = tuple(file.stem.replace("_", "-") for file in sorted(FOLDER.glob("*.py")))


@pytest.mark.slow
def test_without_a_name_the_designs_are_listed_and_nothing_is_written(tmp_path):
    run = quorate("init", cwd=tmp_path)
    listed = [
        tuple(line.split()[0] for line in part.splitlines()) for part in run.stdout.split("\n\n")
    ]
    assert run.returncode == 0
    assert listed[:4] == [
        ("Clusters", *DESIGNS),
        ("Clusters", *FAILING),
        ("Continuous", "ci", "repository"),
        ("Protocols", *SPECS),
    ]
    assert all(line.endswith((".", "?")) for line in run.stdout.split("\n\n")[3].splitlines()[1:])
    assert not list(tmp_path.iterdir())


@pytest.mark.parametrize("name", ["exchange", "../family.py", ""])
def test_a_wrong_name_is_refused_with_the_right_ones(tmp_path, name):
    assert refused(quorate("init", name, cwd=tmp_path)).endswith(
        ", ".join(sorted([*DESIGNS, *FAILING]))
    )
    assert not list(tmp_path.iterdir())


def test_a_spec_is_written_as_make_verify_checks_it(tmp_path):
    written = quorate("init", "kafka-truncation", cwd=tmp_path)
    assert written.stdout.splitlines()[-1].replace('"', "") == "quorate check kafka_truncation.py"
    own, shipped = (folder / "kafka_truncation.py" for folder in (tmp_path, FOLDER))
    assert own.read_text(encoding="utf-8") == shipped.read_text(encoding="utf-8")


def test_a_spec_is_not_written_under_a_name_that_check_would_take_for_a_cluster(tmp_path, golden):
    golden(refused(quorate("init", "outbox", "-o", "a", cwd=tmp_path)))
    assert not list(tmp_path.iterdir())


@pytest.mark.slow
@pytest.mark.parametrize("name", ["file-server", "patroni-same-site", "repository"])
def test_a_toml_file_names_a_schema_that_accepts_it(tmp_path, name):
    quorate("init", name, cwd=tmp_path)
    [file] = tmp_path.rglob("*.toml")
    text = file.read_text(encoding="utf-8")
    schema = file.parent / text.splitlines()[0].removeprefix("#:schema ")
    validator = Draft202012Validator(json.loads(schema.read_bytes()))
    validator.validate(tomllib.loads(text))
    assert not validator.is_valid(tomllib.loads(f"sights = []\n{text}"))


def test_an_existing_file_is_kept(tmp_path):
    own = tmp_path / "hyper-v.toml"
    own.write_text("mine", encoding="utf-8")
    assert "already exists" in refused(quorate("init", "hyper-v", cwd=tmp_path))
    assert quorate("init", "hyper-v", "-o", "other.toml", cwd=tmp_path).returncode == 0
    assert own.read_text(encoding="utf-8") == "mine"
    assert (tmp_path / "other.toml").is_file()


@pytest.mark.slow
@pytest.mark.parametrize(
    "name", [*ONE_OF_EACH_FAMILY, *more(name for name in DESIGNS if name not in ONE_OF_EACH_FAMILY)]
)
def test_each_design_passes_the_command_that_init_prints(tmp_path, name):
    written = quorate("init", name, cwd=tmp_path)
    program, *arguments = shlex.split(written.stdout.splitlines()[-1])
    assert (program, arguments) == ("quorate", ["check", next(tmp_path.glob("[!.]*")).name])
    assert Path(arguments[1]).stem == name
    checked = quorate(*arguments, cwd=tmp_path)
    assert checked.returncode == 0, checked.stdout
    # A manual recovery site adds a line to the proofs and another to the estimate.
    most_lines = 26 if "recovered by hand" in checked.stdout else 24
    assert height(checked.stdout) <= most_lines, checked.stdout
    if name == "pacemaker-sap-hana":
        # No file shows which network leads to the SBD disk.
        remarks = re.findall("(?m)^(?:warning|only if).*", checked.stdout)
        assert ["SBD disk" in line for line in remarks] == [True], checked.stdout
    elif not arguments[1].endswith((".toml", ".yaml")):
        # Windows designs and manifests cannot show everything about a running cluster.
        assert not re.search("(?m)^(warning|only if)", checked.stdout), checked.stdout
