"""How a Proxmox VE node is taken out for maintenance."""

from quorate.checker.procedure import CatchUp, Procedure, on_each
from quorate.families.proxmox.config import Config
from quorate.families.proxmox.model import Rules
from quorate.text import LISTED, abridged, enumerated, written

_MODE = "ha-manager crm-command node-maintenance"


def procedure(config: Config) -> Procedure:
    commands = [f"{_MODE} enable <node>"]
    waits = [CatchUp(f"the node is active, after {_MODE} disable", "ha-manager status")]
    if config.ceph:
        commands.append("ceph osd set noout, and unset it when the node is back")
        waits.append(CatchUp("all placement groups are active+clean", "ceph status"))
    if config.replications:
        waits.append(CatchUp("every replication job has run again", "pvesr status"))
    outside = [guest for guest in config.guests if guest.state in {None, "ignored"}]
    left_behind: dict[str, list[str]] = {}
    for guest in outside:
        if not Rules.of(config).needs(guest.id).movable - {guest.node}:
            left_behind.setdefault(guest.node, []).append(guest.id)
    doubt = ""
    if outside:
        names = enumerated(abridged([written(guest.id) for guest in outside], LISTED))
        commands.append(f"migrate {names} by hand, if on the node")
        doubt = f"HA does not manage {names}, whose storage and devices quorate does not check"
    active = [name for name in config.cluster.names if name not in config.maintenance]
    drain, resume = on_each("standby", active), on_each("end-standby", active)
    return Procedure(waits, commands, drain, resume, left_behind=left_behind, doubt=doubt)
