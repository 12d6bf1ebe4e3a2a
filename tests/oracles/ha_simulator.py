"""Runs the simulator of Proxmox VE's HA manager on a folder like /etc/pve.

QUORATE_PVE_HA_MANAGER names a checkout of pve-ha-manager, and PERL5LIB has what that needs
(docs/conformance.md). The simulator gets the same text of rules and groups as quorate.
"""

import json
import os
import re
import subprocess
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path

from tests.families.proxmox import folders

SOURCE = Path(os.environ.get("QUORATE_PVE_HA_MANAGER", ""), "src")


def perl(*arguments, text=""):
    return subprocess.run(
        ["perl", "-I.", *arguments],
        cwd=SOURCE,
        env={**os.environ, "PVE_GENERATING_DOCS": "1"},
        input=text,
        capture_output=True,
        text=True,
        timeout=300,
        check=True,
    ).stdout


@cache
def missing():
    """Why the simulator cannot be run; empty if it can."""
    if "QUORATE_PVE_HA_MANAGER" not in os.environ or not (SOURCE / "pve-ha-tester").is_file():
        return "QUORATE_PVE_HA_MANAGER does not name a checkout of pve-ha-manager"
    try:
        perl("-c", "pve-ha-tester")
    except (OSError, subprocess.CalledProcessError) as error:
        return f"Perl cannot load the simulator; set PERL5LIB ({getattr(error, 'stderr', error)})"
    return ""


@dataclass
class Setup:
    """`guests` has the node and the settings of each HA resource."""

    nodes: tuple
    guests: dict
    rules: str = ""
    groups: str = ""
    policy: str = "conditional"

    def load(self, folder):
        """As quorate reads it. The simulator has no storage, so all disks are shared."""
        files = {
            "corosync.conf": folders.corosync_conf(self.nodes),
            "storage.cfg": folders.STORAGE,
            "datacenter.cfg": f"ha: shutdown_policy={self.policy}\n",
            "ha/rules.cfg": self.rules,
            "ha/groups.cfg": self.groups,
            "ha/resources.cfg": "",
        }
        for guest, settings in self.guests.items():
            lines = [f"\t{key} {value}\n" for key, value in settings.items() if key != "node"]
            files["ha/resources.cfg"] += f"{guest.replace(':', ': ')}\n{''.join(lines)}\n"
            kind, disk = ("qemu-server", "scsi0") if guest[:2] == "vm" else ("lxc", "rootfs")
            files[f"nodes/{settings['node']}/{kind}/{guest[3:]}.conf"] = f"{disk}: nas:disk\n"
        return folders.ProxmoxFiles().read(folders.write(folder, files, {}), None)


@dataclass
class Outcome:
    """`running` has the nodes on which each guest runs at the end. `ever` has what ran where after
    each start of a guest."""

    log: str
    dropped: set = field(default_factory=set)
    reset: set = field(default_factory=set)
    running: dict = field(default_factory=dict)
    ever: list = field(default_factory=list)


def simulate(setup, steps, folder):
    """All nodes are switched on. Each step is a list of the simulator's commands, and the cluster
    gets 400 s to come to rest after it."""
    start = [f"power {node} on" for node in setup.nodes]
    files = {
        "cmdlist": [[*start, "delay 200"], *([*step, "delay 400"] for step in steps)],
        "hardware_status": {node: {"power": "off", "network": "off"} for node in setup.nodes},
        "manager_status": {},
        "service_config": setup.guests,
        "datacenter.cfg": {"ha": {"shutdown_policy": setup.policy}},
    }
    texts = {name: json.dumps(value) for name, value in files.items()}
    folders.write(folder, {"rules_config": setup.rules, "groups": setup.groups or None}, texts)
    log = perl("pve-ha-tester", str(folder))
    assert log.rstrip().endswith("exit simulation - done"), log
    outcome = Outcome(log, set(re.findall(r"Drop rule '([^']*)'", log)))
    outcome.reset = set(re.findall(r"server '(\S+)' stopped by poweroff \(watchdog\)", log))
    hardware = json.loads((folder / "status/hardware_status").read_text())
    outcome.running = {guest: set() for guest in setup.guests}
    for node in (node for node in setup.nodes if hardware[node]["power"] == "on"):
        for guest, runs in json.loads(
            (folder / f"status/service_status_{node}").read_text()
        ).items():
            outcome.running[guest] |= {node} if runs else set()
    return outcome


_PARSE = """
use JSON; use PVE::HA::Resources; use PVE::HA::Resources::PVEVM; use PVE::HA::Resources::PVECT;
use PVE::HA::Rules::NodeAffinity; use PVE::HA::Rules::ResourceAffinity;
"PVE::HA::$_"->register for qw(
    Resources::PVEVM Resources::PVECT Rules::NodeAffinity Rules::ResourceAffinity);
PVE::HA::Resources->init;
PVE::HA::Rules->init(property_isolation => 1);
my $texts = decode_json(<STDIN>);
print encode_json([map { "PVE::HA::$ARGV[0]"->parse_config("file", $_)->{ids} } @$texts]);
"""


def parse(kind, texts):
    """The sections that the manager's parser, Resources or Rules, finds in each text."""
    return json.loads(perl("-e", _PARSE, kind, text=json.dumps(texts)))
