"""An abstract spec needs no property, and a refinement that only stutters gets a warning."""

import pytest

from tests.cli.running import quorate

SPEC = """\
import quorate as q

class Abstract(q.Spec):
    n: int = 0

    @q.action
    def count(self):
        self.n += 1

class Concrete(q.Spec):
    n: int = 0

    @q.action
    def count(self):
        q.require(self.n < 2)
        self.n += 1

    @q.refines(Abstract)
    def counts(self):
        return {"n": self.n * FACTOR}
"""


@pytest.mark.slow
@pytest.mark.parametrize(("factor", "code", "warns"), [(0, 0, True), (1, 0, False), (2, 1, False)])
def test_only_a_constant_mapping_gets_the_warning(tmp_path, factor, code, warns):
    path = tmp_path / "counter.py"
    path.write_text(SPEC.replace("FACTOR", str(factor)), encoding="utf-8")
    run = quorate("check", path, "--jobs", "1")
    assert (run.returncode, "only stutters" in run.stdout) == (code, warns)
