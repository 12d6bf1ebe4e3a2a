"""The changes that `advise` tries, with the commands that make and undo each."""

import shlex
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from itertools import count
from typing import Any

from quorate.checker.family import ByHand, Command, Commands, Edit
from quorate.families.corosync.advice import quorum_edits
from quorate.families.corosync.config import Refused
from quorate.families.corosync.explanation import listed
from quorate.families.proxmox.config import Config, NodeRule, Pool, Replication
from quorate.families.proxmox.explanation import called, rule_name
from quorate.families.proxmox.model import Rules
from quorate.families.proxmox.rules import with_dropped
from quorate.families.proxmox.settings import RULE_TYPES, exists
from quorate.text import abridged, agreeing, enumerated, written

type _Steps = Sequence[Command | ByHand]
type _Change = tuple[str, dict[str, Any], _Steps, _Steps]
"""The decision, the fields that change, and the steps that make and undo it."""
_WITHOUT_NEW_DISKS = "cephfs", "iscsi", "iscsidirect"


def edits(config: Config) -> Iterator[Edit[Config]]:
    """One decision covers all guests with the same fault, so that a pair can repair a cluster."""
    for changes in (_modes, _disks, _rules, _quorum, _ceph, _third_ceph_node):
        for decision, fields, make, undo in changes(config):
            with suppress(Refused):
                changed = with_dropped(replace(config, **fields))
                yield Edit(changed, decision, Commands(make=tuple(make), undo=tuple(undo)))


def _run(*words: str) -> Command:
    return Command(shlex.join(words))


def _modes(config: Config) -> Iterator[_Change]:
    command = ("ha-manager", "crm-command")
    if config.disarmed:
        undo = Command("ha-manager crm-command disarm-ha <freeze or ignore>")
        yield "arm HA again", {"disarmed": False}, [_run(*command, "arm-ha")], [undo]
    if nodes := config.maintenance:
        leave, enter = (
            [_run(*command, "node-maintenance", verb, node) for node in nodes]
            for verb in ("disable", "enable")
        )
        decision = f"disable maintenance mode on {listed(config.cluster, nodes)}"
        yield decision, {"maintenance": ()}, leave, enter


def _quorum(config: Config) -> Iterator[_Change]:
    for edit in quorum_edits(config.cluster, "pvecm"):
        fields: dict[str, Any] = {"cluster": edit.config}
        if config.ceph and config.ceph.osd_hosts is None:
            # A new node has no OSD.
            hosts = config.cluster.names if edit.config.names != config.cluster.names else None
            fields["ceph"] = replace(config.ceph, osd_hosts=hosts)
        yield edit.decision, fields, edit.commands.make, edit.commands.undo


def _nodes_option(nodes: Sequence[tuple[str, int]]) -> str:
    return ",".join(f"{node}:{priority}" if priority else node for node, priority in nodes)


def _set_nodes(config: Config, rule: NodeRule, decision: str, new: NodeRule) -> _Change:
    """A negative rule becomes a positive one."""
    new, was_negative = replace(new, avoided=()), bool(rule.avoided)

    def command(rule: NodeRule) -> Command:
        nodes, strict = (
            ["--nodes", _nodes_option(rule.avoided or rule.nodes)],
            str(int(rule.strict)),
        )
        if was_negative:
            nodes += ["--affinity", "negative" if rule.avoided else "positive"]
        if rule.is_group:
            return _run("ha-manager", "groupset", rule.name, *nodes, "--restricted", strict)
        return _run(
            "ha-manager", "rules", "set", "node-affinity", rule.name, *nodes, "--strict", strict
        )

    rules = tuple(new if other is rule else other for other in config.node_rules)
    return decision, {"node_rules": rules}, [command(new)], [command(rule)]


def _disks(config: Config) -> Iterator[_Change]:
    """Changes for guests that the manager may send to a node without their disks (S3)."""
    rules = Rules.of(config)
    needs = {
        guest.id: rules.needs(guest.id) for guest in config.guests if guest.id in rules.started
    }
    exposed = {g: n for g, n in needs.items() if not frozenset().union(*n.tiers) <= n.disks}
    if excluding := [guest for guest in exposed if config.guest[guest].excluded_disks]:
        yield _with_all_disks(config, excluding)
    disabled = {name: job for name, job in config.disabled_jobs.items() if job.guest in exposed}
    if disabled:
        yield _enabled(config, disabled)
    yield from _unrestricted(config, [g for g in needs if g in exposed or len(needs[g].disks) < 2])
    free = [g for g, n in exposed.items() if g not in rules.node_rule and len(n.disks) > 1]
    if free:
        yield _pinned(config, free)
    for rule in config.node_rules:
        disks = [needs[guest].disks for guest in rule.guests if guest in needs]
        if not rule.dropped and any(guest in exposed for guest in rule.guests):
            having = frozenset.intersection(*disks)
            priorities = dict(rule.nodes)
            nodes = tuple((n, priorities.get(n, 0)) for n in config.cluster.names if n in having)
            decision = f"restrict {rule_name(rule)} to {listed(config.cluster, having)}"
            if nodes[1:]:
                yield _set_nodes(config, rule, decision, replace(rule, nodes=nodes, strict=True))
    # Proxmox VE refuses a second job with the same guest and target.
    taken = {(job.guest, job.target) for job in disabled.values()}
    jobs = [
        Replication(guest, node)
        for guest, need in exposed.items()
        if not rules.not_replicated(config.guest[guest])
        for node in config.cluster.names
        if node in need.movable - need.disks and any(node in tier for tier in need.tiers)
        if (guest, node) not in taken
    ]
    if jobs:
        yield _replicated(config, jobs)
    yield from _to_shared_storage(config, [g for g in exposed if not config.guest[g].tied_by])


def _unrestricted(config: Config, guests: Sequence[str]) -> Iterator[_Change]:
    """Lift the node restrictions of the guests' shared storages, and of their bases (S1)."""
    everyone = {*config.cluster.names}
    used = [config.storage[name] for guest in guests for name in config.guest[guest].storages]
    limits = (limit for storage in used if storage.shared for limit in storage.limits)
    lifted = {name: nodes for name, nodes in limits if nodes and {*nodes} < everyone}
    if not lifted:
        return
    storages = []
    for storage in config.storages:
        kept = tuple((name, nodes) for name, nodes in storage.limits if name not in lifted)
        wider = replace(storage, nodes=kept[0][1] if kept else None, limits=kept)
        storages.append(storage if kept == storage.limits else wider)
    what = f"the {agreeing(lifted, 'storage', 'storages')} {enumerated([*map(written, lifted)])}"
    others = listed(config.cluster, everyone - everyone.intersection(*lifted.values()))
    access = ByHand(f"Make sure that {others} can reach {what}")
    yield (
        f"make {what} available on {others}",
        {"storages": tuple(storages)},
        [access, *(_run("pvesm", "set", name, "--delete", "nodes") for name in lifted)],
        [_run("pvesm", "set", name, "--nodes", ",".join(nodes)) for name, nodes in lifted.items()],
    )


def _with_all_disks(config: Config, guests: Sequence[str]) -> _Change:
    """The steps are manual, because qm set would drop the options of a disk that it omits."""
    disks = {g: f"{enumerated(config.guest[g].excluded_disks)} of {g}" for g in guests}
    changed = (
        replace(g, tied_by=(), excluded_disks=()) if g.id in disks else g for g in config.guests
    )
    return (
        f"remove replicate=0 from {enumerated(abridged([*disks.values()], 3))}",
        {"guests": tuple(changed)},
        [ByHand(f"Remove replicate=0 from {own}") for own in disks.values()],
        [ByHand(f"Add replicate=0 to {own}") for own in disks.values()],
    )


def _enabled(config: Config, jobs: Mapping[str, Replication]) -> _Change:
    names = [*jobs]
    others = {name: job for name, job in config.disabled_jobs.items() if name not in jobs}
    return (
        f"enable the replication {agreeing(names, 'job', 'jobs')} {enumerated(abridged(names, 3))}",
        {"replications": (*config.replications, *jobs.values()), "disabled_jobs": others},
        [_run("pvesr", "enable", name) for name in names],
        [_run("pvesr", "disable", name) for name in names],
    )


def _pinned(config: Config, guests: Sequence[str]) -> _Change:
    """Before version 9 there are only groups."""
    by_disks: dict[frozenset[str], list[str]] = {}
    for guest in guests:
        by_disks.setdefault(Rules.of(config).needs(guest).disks, []).append(guest)
    taken = {rule.name for rule in config.node_rules} | {r.name for r in config.resource_rules}
    names = (name for number in count(1) if (name := f"with-disks-{number}") not in taken)
    has_groups = any(rule.is_group for rule in config.node_rules)
    is_group = has_groups or not exists(RULE_TYPES, "node-affinity", config.version)
    new, make, undo = [], list[Command](), list[Command]()
    for (disks, members), name in zip(by_disks.items(), names, strict=False):
        nodes = tuple((node, 0) for node in config.cluster.names if node in disks)
        new.append(NodeRule(name, tuple(members), nodes, strict=True, is_group=is_group))
        option = ("--nodes", _nodes_option(nodes))
        if is_group:
            make += [_run("ha-manager", "groupadd", name, *option, "--restricted", "1")]
            make += [_run("ha-manager", "set", guest, "--group", name) for guest in members]
            undo += [_run("ha-manager", "set", guest, "--delete", "group") for guest in members]
            undo += [_run("ha-manager", "groupremove", name)]
        else:
            add = ("ha-manager", "rules", "add", "node-affinity", name)
            make += [_run(*add, "--resources", ",".join(members), *option, "--strict", "1")]
            undo += [_run("ha-manager", "rules", "remove", name)]
    where = (
        listed(config.cluster, next(iter(by_disks)))
        if len(new) == 1
        else "the nodes that have the disks"
    )
    kind = "a restricted group" if is_group else "a strict node affinity rule"
    decision = f"keep {called(config, guests)} on {where}, with {kind}"
    return decision, {"node_rules": (*config.node_rules, *new)}, make, undo


def _replicated(config: Config, jobs: Sequence[Replication]) -> _Change:
    """Job numbers are not read, so these begin above the usual ones."""
    make, undo = [], []
    for job in jobs:
        name = f"{job.guest.partition(':')[2]}-{101 + config.cluster.names.index(job.target)}"
        make.append(_run("pvesr", "create-local-job", name, job.target, "--schedule", job.schedule))
        undo.append(_run("pvesr", "delete", name))
    guests = called(config, dict.fromkeys(job.guest for job in jobs))
    decision = f"replicate {guests} to {listed(config.cluster, (job.target for job in jobs))}"
    return decision, {"replications": (*config.replications, *jobs)}, make, undo


def _to_shared_storage(config: Config, guests: Sequence[str]) -> Iterator[_Change]:
    """A storage takes them if its content says so, or if it has none and is in use."""
    used = {name for guest in config.guests for name in guest.storages}
    replicated = {job.guest for job in config.replications}
    moving = dict.fromkeys(guest for guest in guests if guest not in replicated)
    needed = {"rootdir" if guest.startswith("ct:") else "images" for guest in moving}
    shared = (
        s
        for s in sorted(config.storages, key=lambda s: s.name not in used)
        if s.shared and s.nodes is None and s.is_modelled and s.type not in _WITHOUT_NEW_DISKS
        if (needed <= {*s.content} if s.content else s.name in used)
    )
    if moving and (storage := next(shared, None)):
        what = f"the disks and ISO images of {called(config, moving)}"
        on_shared = partial(replace, storages=(storage.name,), has_local_media=False)
        changed = (on_shared(guest) if guest.id in moving else guest for guest in config.guests)
        tools = "qm disk move, or pct move-volume"
        yield (
            f"move {what} to the storage {written(storage.name)}",
            {"guests": tuple(changed)},
            [ByHand(f"Move {what} to {written(storage.name)} ({tools})")],
            [ByHand("Move them back")],
        )


def _rules(config: Config) -> Iterator[_Change]:
    related = {guest for rule in config.resource_rules for guest in rule.guests}
    apart = {guest for rule in config.resource_rules if not rule.together for guest in rule.guests}
    rules, names = Rules.of(config), config.cluster.names
    for rule in config.node_rules:
        if (
            rule.dropped
            and len({priority for _, priority in rule.nodes}) > 1
            and related & {*rule.guests}
        ):
            level = replace(rule, nodes=tuple((node, 0) for node, _ in rule.nodes))
            yield _set_nodes(
                config, rule, f"give the nodes of {rule_name(rule)} the same priority", level
            )
        named = {node for node, _ in rule.nodes if node in names} - set(config.maintenance)
        needs = [rules.needs(guest) for guest in rule.guests if guest in rules.started]
        is_tight = len(named) <= config.cluster.promises.times("crash") or apart & {*rule.guests}
        if needs and is_tight and not rule.dropped:
            lowest = min((priority for _, priority in rule.nodes), default=0)
            others = (
                n for n in names if n not in dict(rule.nodes) and all(n in g.disks for g in needs)
            )
            if node := next(others, None):
                wider = replace(rule, nodes=(*rule.nodes, (node, lowest)))
                yield _set_nodes(config, rule, f"add {written(node)} to {rule_name(rule)}", wider)


def _ceph(config: Config) -> Iterator[_Change]:
    ceph, rules = config.ceph, Rules.of(config)
    if ceph is None or not any(storage.pool for storage in config.storages):
        return
    missing = max(0, 3 - len(ceph.monitors) - ceph.other_monitors)
    nodes = [name for name in config.cluster.names if name not in ceph.monitors][:missing]
    if nodes and len(nodes) == missing:
        yield (
            f"add a Ceph monitor on {listed(config.cluster, nodes)}",
            {"ceph": replace(ceph, monitors=(*ceph.monitors, *nodes))},
            [_run("pvesh", "create", f"/nodes/{node}/ceph/mon/{node}") for node in nodes],
            [_run("pvesh", "delete", f"/nodes/{node}/ceph/mon/{node}") for node in nodes],
        )
    thin = {
        s.name: s.pool
        for s in config.storages
        if s.pool and s.pool.size == s.pool.min_size and not s.pool.zones
    }
    if thin and len(rules.osd_hosts) >= 3:

        def setting(name: str, pool: Pool) -> Command:
            sizes = f"--size {pool.size} --min_size {pool.min_size}"
            return Command(f"pveceph pool set <pool of {written(name)}> {sizes}")

        storages = tuple(replace(s, pool=Pool()) if s.name in thin else s for s in config.storages)
        yield (
            "give the Ceph pools size 3 and min_size 2",
            {"storages": storages},
            [setting(name, Pool()) for name in thin],
            [setting(name, pool) for name, pool in thin.items()],
        )


def _third_ceph_node(config: Config) -> Iterator[_Change]:
    """Ceph on two nodes needs all of this at once, which is more than a pair of other changes."""
    ceph, cluster = config.ceph, config.cluster
    if ceph is None or len(cluster.nodes) != 2 or not any(s.pool for s in config.storages):
        return
    if len(ceph.monitors) != 2 or ceph.other_monitors:
        return
    remove, setup = _run("pvecm", "qdevice", "remove"), Command("pvecm qdevice setup <address>")
    before, after = ([remove], [setup]) if cluster.device else ([], [])
    instead = ", in place of the QDevice" if cluster.device else ""
    install = [_run("pveceph", "install"), _run("pveceph", "mon", "create")]
    leave = ByHand(
        "Mark the new node's OSDs out, wait for Ceph to recover, then destroy the OSDs and the "
        "monitor"
    )
    for edit in quorum_edits(replace(cluster, device=None), "pvecm"):
        for node in set(edit.config.names) - set(cluster.names):
            hosts = tuple(sorted((*(ceph.osd_hosts or cluster.names), node)))
            larger = replace(ceph, monitors=tuple(sorted((*ceph.monitors, node))), osd_hosts=hosts)
            yield (
                f"{edit.decision} with a Ceph monitor and OSDs{instead}",
                {"cluster": edit.config, "ceph": larger},
                [*before, *edit.commands.make, *install, Command("pveceph osd create <device>")],
                [leave, *edit.commands.undo, *after],
            )
