"""What a reader should know beside the verdicts: what proofs rest on, and settings that vendors'
guides advise against."""

import shlex
from collections.abc import Iterator

from quorate.checker.notes import Note, NoteKind
from quorate.errors import Place
from quorate.families.pacemaker.claims import has_quorate_halves
from quorate.families.pacemaker.config import Config
from quorate.families.pacemaker.fencing import fencing_of, seconds
from quorate.families.pacemaker.placement import Key, scheduler_of
from quorate.text import enumerated, written

_LOCAL = {"ext2", "ext3", "ext4", "xfs", "btrfs"}
_FABRIC = {"fence_scsi", "fence_mpath"}
_Remark = tuple[NoteKind, Place | None, str]


def notes_on(config: Config, source: str) -> Iterator[Note]:
    for remarks in (_fencing, _sbd, _resources):
        for kind, place, text in remarks(config):
            yield Note(kind, place or Place(source), text)


def _some(names: list[str], last: str = "and") -> str:
    more = [f"{len(names) - 3} more"] * (len(names) > 3)
    return enumerated([*map(written, names[:3]), *more], last)


def _fencing(config: Config) -> Iterator[_Remark]:
    fencing, option = fencing_of(config), config.places.get
    if not config.stonith_enabled:
        text = "with stonith-enabled=false nothing stops a lost node, and no vendor supports that"
        yield NoteKind.WARNING, option("stonith-enabled"), text
    if fencing.why_nothing_starts:
        yield NoteKind.WARNING, option("stonith-enabled"), fencing.why_nothing_starts
    if not config.has_corosync_conf:
        votes = "two_node is set" if len(config.nodes) == 2 else "each node has one vote"
        text = f"without corosync.conf, quorate assumes that {votes}; name that file too"
        yield NoteKind.ASSUMED, None, text
    if has_quorate_halves(config):
        text = (
            "with two_node, both sides of a split are quorate by design (no-split-brain is "
            "refuted), so it is fencing that must keep resources from running twice"
        )
        yield NoteKind.ASSUMED, config.corosync.places.get("quorum.two_node"), text
    on_board = [
        node
        for node, ways in fencing.ways.items()
        if ways
        and not fencing.by_watchdog(node)
        and all(any(map(fencing.is_board, way)) for way in ways)
    ]
    if on_board:
        text = (
            f"the IPMI board of a crashed node still answers; if {_some(on_board, 'or')} loses all "
            "power, it cannot be fenced and nothing takes over, so add a second fencing level"
        )
        yield NoteKind.ASSUMED, fencing.ways[on_board[0]][0][0].place, text
    used = [device for device in fencing.devices if config.stonith_enabled]
    is_sbd = {device: "sbd" in fencing.agent(device) for device in used}
    if unlisted := [device for device in used if device.hosts is None and not is_sbd[device]]:
        text = f"without a host list, {_some([d.name for d in unlisted])} can fence every node"
        yield NoteKind.ASSUMED, unlisted[0].place, text
    if fabric := [device for device in used if fencing.agent(device) in _FABRIC]:
        text = (
            f"a node is harmless once {written(fabric[0].name)} has cut it off from the disks; its "
            "addresses and processes live on until it is rebooted"
        )
        yield NoteKind.ASSUMED, fabric[0].place, text


def _sbd(config: Config) -> Iterator[_Remark]:
    fencing, sbd = fencing_of(config), config.sbd
    place = config.places.get("stonith-watchdog-timeout")
    if config.watchdog_timeout and sbd is None:
        text = "the watchdog time is unknown; name /etc/sysconfig/sbd too"
        yield NoteKind.WARNING, place, text
    elif fencing.is_diskless and sbd is None:
        text = "SBD runs without a disk, since no device uses one; name /etc/sysconfig/sbd too"
        yield NoteKind.ASSUMED, config.places.get("have-watchdog"), text
    if not (sbd and fencing.uses_sbd):
        return
    if 0 < fencing.wait < 2 * sbd.watchdog_timeout and not sbd.disks:
        times = f"{seconds(fencing.wait)} against {seconds(sbd.watchdog_timeout)}"
        text = (
            f"with stonith-watchdog-timeout below twice SBD_WATCHDOG_TIMEOUT ({times}), a node "
            "that notices a split late is still running when the others take over"
        )
        yield NoteKind.DOUBTFUL, place, text
    if sbd.msgwait and config.stonith_timeout < 1.2 * sbd.msgwait:
        times = f"{seconds(config.stonith_timeout)} against {seconds(sbd.msgwait)}"
        text = (
            f"the stonith-timeout is not 20% above msgwait ({times}); fencing that times out is "
            "tried again, and nothing takes over meanwhile"
        )
        yield NoteKind.DOUBTFUL, config.places.get("stonith-timeout"), text


def _resources(config: Config) -> Iterator[_Remark]:
    for node in config.nodes:
        if node.standby or node.maintenance:
            state = "standby" if node.standby else "maintenance"
            text = f"the node {written(node.name)} stays in {state}, so it takes over nothing"
            yield NoteKind.ASSUMED, node.place, text
    for location in {c.id: c for c in config.locations if c.id.startswith("cli-")}.values():
        clear = f"pcs resource clear {written(shlex.quote(location.resource))}"
        text = f"a move or ban left {written(location.id)} behind; to remove it: {clear}"
        yield NoteKind.DOUBTFUL, location.place, text
    has_ping = any(
        member.type in {"ping", "pingd"} and member.target_role != "Stopped"
        for member in config.primitive.values()
    )
    for rule in {c.id: c for c in config.locations if c.score < 0 and not has_ping}.values():
        if "not_defined pingd" in rule.condition:
            text = (
                f"no ping resource runs to set pingd, so the rule of {written(rule.id)} bans "
                f"{written(rule.resource)} from every node, unless something else sets it"
            )
            yield NoteKind.WARNING, rule.place, text
    for colocation in config.colocations:
        is_for_any = colocation.primary_role == "Started" and colocation.score > 0
        is_single = config.resource[colocation.resource].clone is None
        if is_for_any and is_single and config.resource[colocation.primary].is_promotable:
            text = (
                f"the constraint {written(colocation.id)} puts {written(colocation.resource)} "
                f"beside any instance of {written(colocation.primary)}; to follow the primary, "
                "name the role Promoted"
            )
            yield NoteKind.DOUBTFUL, colocation.place, text
    members = [member for member in config.primitive.values() if not member.is_fence_device]
    for member in members:
        name, on_fail = written(member.name), dict(member.on_fail)
        if on_fail.get("monitor") in {"block", "stop", "ignore"}:
            text = f"with on-fail={on_fail['monitor']}, {name} is not recovered if it fails itself"
            yield NoteKind.DOUBTFUL, member.place, text
        unit = scheduler_of(config).units[Key(member.name)]
        is_local = member.type == "Filesystem" and member.parameter("fstype") in _LOCAL
        if is_local and unit.instances > 1:
            text = (
                f"the mount {name} is cloned, but {member.parameter('fstype')} is no cluster file "
                "system: if the nodes share the device, mounting it twice destroys it"
            )
            yield NoteKind.WARNING, member.place, text
        if unfit := [node for node, score in member.promotion_scores if score < 0]:
            text = f"on {_some(unfit)}, {name} has a negative promotion score and cannot take over"
            yield NoteKind.WARNING, member.place, text
        registers = member.parameter("AUTOMATED_REGISTER").lower() in {"true", "yes", "1"}
        is_hana = member.type in {"SAPHana", "SAPHanaController"}
        primaries = (c.primary for c in config.colocations if c.score > 0)
        if is_hana and config.resource[member.name] not in map(config.resource.get, primaries):
            text = f"no address is colocated with the promoted {name}, so none follows a takeover"
            yield NoteKind.DOUBTFUL, member.place, text
        if is_hana and not registers:
            text = (
                f"without AUTOMATED_REGISTER=true, {name} fails over once, and not again until "
                "somebody has registered the former primary"
            )
            yield NoteKind.DOUBTFUL, member.place, text
    stickiness = scheduler_of(config).stickiness
    if (loose := [member for member in members if not stickiness(member)]) and config.nodes[1:]:
        text = (
            f"without resource-stickiness, {_some([member.name for member in loose])} may be moved "
            "to even out the load whenever a node joins"
        )
        yield NoteKind.DOUBTFUL, loose[0].place, text
