"""Without an available preferred owner, a drain may send a role to any node (wsfc.md 5.2)."""

import pytest

import quorate

pytestmark = pytest.mark.usefixtures("without_fixes")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("subnet", "preferred", "verdict"),
    [("y", "", "refuted"), ("y", "A", "refuted"), ("y", "AB", "proved"), ("x", "", "proved")],
)
def test_a_drain_may_reach_a_node_that_cannot_run_the_role(tmp_path, subnet, preferred, verdict):
    text = f"""version = "2012 R2"
        quorum.mode = "node-majority"
        nodes = [
            {{name="A", subnets=["x"]}},
            {{name="B", subnets=["x"]}},
            {{name="C", subnets=["{subnet}"]}},
        ]
        [[groups]]
        name = "G"
        preferred_owners = {[*preferred]}
        resources = [
            {{name="address", kind="ip-address", subnet="x", restart="restart"}},
            {{name="name", kind="network-name", depends_on="[address]"}},
        ]"""
    (tmp_path / "c.toml").write_text(text, "utf-8")
    (result,) = quorate.check(tmp_path / "c.toml", claims=["can-be-drained"]).results
    assert result.verdict == verdict
