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
    movable, left_behind = list[str](), dict[str, list[str]]()
    for guest in (guest for guest in config.guests if guest.state in {None, "ignored"}):
        if Rules.of(config).needs(guest.id).movable - {guest.node}:
            movable.append(written(guest.id))
        else:
            left_behind.setdefault(guest.node, []).append(guest.id)
    by_hand = f"you migrate {enumerated(abridged(movable, LISTED))}, which HA does not manage"
    active = [name for name in config.cluster.names if name not in config.maintenance]
    return Procedure(
        waits,
        commands,
        on_each("standby", active),
        on_each("end-standby", active),
        conditions=[by_hand] if movable else (),
        left_behind=left_behind,
    )
