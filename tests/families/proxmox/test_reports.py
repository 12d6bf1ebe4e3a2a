"""What the plain report says about a folder."""

import pytest

from quorate.analysis.check import check
from quorate.checker.parallel.run import Limits
from quorate.report.text.summary import lines
from tests.families.proxmox.folders import write


@pytest.mark.slow
@pytest.mark.usefixtures("without_fixes")
def test_many_equal_guests_that_fail_are_counted(tmp_path):
    ids = range(400, 409)
    files = {f"nodes/oak/qemu-server/{number}.conf": "scsi0: thin:disk\n" for number in ids}
    files["ha/resources.cfg"] = "".join(f"vm: {number}\n\n" for number in ids)
    claims, limits = ["comes-back-after-crash"], Limits(seconds=300, processes=1)
    [checked] = check(write(tmp_path, files), claims=claims, limits=limits).clusters
    assert "The same applies to vm:401, vm:402, vm:403 and 5 others." in "\n".join(
        lines(checked.report)
    )
