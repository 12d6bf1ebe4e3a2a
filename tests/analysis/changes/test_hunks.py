"""A change is shown at the line that makes the difference."""

import quorate
from quorate.analysis.changes.hunks import hunks

BEFORE = "node a\nnode b\nproperty cib-bootstrap-options: \\\n\tstonith-enabled=false"


def test_a_line_that_is_only_continued_is_not_blamed(tmp_path):
    (old := tmp_path / "old.crm").write_text(f"{BEFORE}\n", encoding="utf-8")
    (new := tmp_path / "new.crm").write_text(
        f"{BEFORE} \\\n\tmaintenance-mode=true\n", encoding="utf-8"
    )
    changes = hunks(quorate.load(old), quorate.load(new))
    assert {(change.place.line, change.old) for change in changes} == {(5, None)}
