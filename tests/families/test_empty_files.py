"""The empty file that a failed command leaves behind never passes silently."""

import pytest

import quorate
from quorate.cli import main
from tests.families.note_cases import CEPH, DRBD, REDIS, TRIO

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("cluster", "name", "is_reported"),
    [
        (DRBD, "report.txt", False),
        (DRBD, "status.txt", True),
        (CEPH, "ha-status.txt", True),
        (CEPH, "ha/groups.cfg", False),
        (REDIS, "host/status.txt", True),
        (REDIS, "host/etcd.conf", True),
    ],
)
def test_only_files_that_need_content_are_reported(tmp_path, cluster, name, is_reported):
    notes = quorate.load(cluster.without(name).add(name, "").save(tmp_path)).notes
    assert [note.id for note in notes].count("empty-file") == is_reported


def test_a_cluster_that_is_found_beside_an_empty_file_does_not_pass(tmp_path, capsys):
    (conf,) = TRIO.files().values()
    (tmp_path / "corosync.conf").write_text(conf, encoding="utf-8")
    (tmp_path / "status.txt").touch()
    with pytest.raises(SystemExit):
        main(["check", str(tmp_path)])
    assert "[empty-file]" in capsys.readouterr().out
