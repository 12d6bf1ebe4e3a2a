"""A pass says what it does not cover, and which files it has not read."""

import pytest

import quorate
from benchmarks.databases import written
from benchmarks.repositories import corosync_conf
from quorate.analysis.examples import cluster_examples, files_of
from quorate.inputs.loading import read_inputs
from quorate.report.boundary import OUT_OF_SCOPE, unread_files
from quorate.report.text.summary import cluster_lines

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

OTHERS = {
    "haproxy.cfg": "backend db\n  option httpchk\n",
    "chrony.conf": "rtcsync\n",
    "README.md": "Our cluster.\n",
}


@pytest.mark.parametrize("name", cluster_examples())
def test_exactly_the_unread_files_are_named(tmp_path, name):
    example = cluster_examples()[name]
    path = written(tmp_path, files_of(example, example.file_name)) / example.file_name
    folder = written(path if path.is_dir() else path.parent, OTHERS)
    for argument in {path, folder}:
        [loaded] = read_inputs([argument]).loaded
        assert unread_files(loaded) == ["chrony.conf", "haproxy.cfg"]


def test_a_repository_states_the_boundary_once(tmp_path):
    files = {f"{name}/corosync.conf": corosync_conf(name) for name in ("a", "b")}
    reports = quorate.check(written(tmp_path, files)).reports
    assert all(OUT_OF_SCOPE in report.to_json()["scope"] for report in reports)
    assert "\n".join(cluster_lines(reports)).count(OUT_OF_SCOPE) == 1
