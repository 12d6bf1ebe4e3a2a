"""Adds a pool's drives or a volume's copies to the panels of a storage failure."""

from dataclasses import replace

from quorate.drawing.looks import Look
from quorate.drawing.panels import Card
from quorate.drawing.quorum import Panel
from quorate.families.windows.config.pool import Resiliency
from quorate.families.windows.membership.explanation.run import Run
from quorate.families.windows.membership.explanation.violations import Fact, Violation

_MIRRORS = {Resiliency.TWO_WAY_MIRROR, Resiliency.THREE_WAY_MIRROR}


def with_storage(panel: Panel, run: Run, fact: Fact, step: int) -> Panel:
    """Return the panel with the state of the storage that is offline at the end of the trace."""
    pool, running = run.cluster.storage_pool, run.moments[step].situation.running
    assert pool is not None
    remaining = f"drives in {len(running)} of {len(pool.nodes)} nodes"
    if fact.kind is Violation.VOLUME_OFFLINE:
        disk = pool.offline(run.end.running)[0]
        copies = pool.disks[disk]
        # Data is spread over all domains, so the cards follow a piece that ends up unreadable.
        lost = [d for d in copies.domains if len(d - run.end.running) >= copies.per_domain]
        holders = lost[: copies.tolerance + 1]
        online = [nodes for nodes in holders if len(nodes - running) < copies.per_domain]
        is_mirror = disk.resiliency in _MIRRORS and disk.resiliency.copies == len(holders)
        cards: dict[str, list[Card]] = {}
        for nodes in holders:
            site = next(node.site for node in pool.nodes if node.name in nodes)
            label = run.names.site(site) if site else ""
            place = f"in {label}" if len(nodes) > 1 else f"on {run.names.listed(nodes)}"
            state, look = ("online", Look.ACTIVE) if nodes in online else ("offline", Look.DOWN)
            card = Card(f"{'Copy' if is_mirror else 'Data'} {place}", (state,), look)
            cards.setdefault(label, []).append(card)
        if is_mirror:
            remaining = f"{len(online)} of {len(holders)} copies"
        panel = replace(panel, copies=cards, witness=None, witness_paths=())
    if step == run.steps:
        return replace(panel, services=[Card(fact.lost, (remaining, "offline"), Look.WRONG)])
    return replace(panel, services=[Card(fact.lost, (remaining,), Look.IDLE)])
