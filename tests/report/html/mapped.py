"""Reviews with whole maps: a small cluster of each family."""

import tempfile
from functools import cache
from pathlib import Path

import pytest

import quorate
from quorate.checker.faults import steps_in
from quorate.report.html.review import MAP_SECONDS, page
from tests.cli.running import quorate as command

EXAMPLES = (
    "availability-group",
    "corosync-qdevice",
    "pacemaker-drbd",
    "proxmox-pair",
    "etcd-three-zones",
    "patroni-synchronous",
    "sentinel-three-hosts",
)

ROOMS = """\
totem {
  version: 2
  cluster_name: rooms
}
nodelist {
  node {
    name: ash
    nodeid: 1
    ring0_addr: 192.0.2.1
  }
  node {
    name: <i>elm</i>'&
    nodeid: 2
    ring0_addr: 192.0.2.2
  }
}
quorum {
  provider: corosync_votequorum
}
"""
"""It survives no crash, and a name is markup."""

WITNESS_IN_EAST = """\
name = "ERP"
version = "2022"
sites = ["East", "West"]
nodes = [
    { name = "HV1", site = "East" },
    { name = "HV2", site = "East" },
    { name = "HV3", site = "West" },
    { name = "HV4", site = "West" },
]
quorum.mode = "node-and-file-share-majority"
witness.site = "East"
survives.site = 1

[[groups]]
name = "Web"
stateless = true
resources = [{ name = "Server", kind = "Generic Service" }]
"""


@cache
def reviewed(name):
    """The review of an example or of a text above, and the text of its page."""
    with tempfile.TemporaryDirectory() as scratch, pytest.MonkeyPatch.context() as patch:
        patch.setattr("quorate.report.html.review.MAP_SECONDS", MAP_SECONDS)
        folder = Path(scratch)
        if name == "rooms":
            (folder / "corosync.conf").write_text(ROOMS, encoding="utf-8")
        elif name == "east":
            (folder / "east.toml").write_text(WITNESS_IN_EAST, encoding="utf-8")
        else:
            assert command("init", name, cwd=folder).returncode == 0
        [path] = folder.glob("[!.]*")
        limits = quorate.Limits(seconds=600)
        [done] = quorate.review(path, output=folder / "review", limits=limits).reviews
        assert not done.problems
        return done, page(done.review)


def what_if(done, steps):
    loaded = done.checked.loaded
    return loaded.family.what_if(loaded, steps_in(steps))
