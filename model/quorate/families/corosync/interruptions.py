"""The interruption that corosync rides out without evicting a node (rule T5)."""

from collections.abc import Iterator
from math import inf

from quorate.checker.interruptions import Detection, Tolerance, Trigger
from quorate.families.corosync.config import Cluster
from quorate.families.corosync.settings import default
from quorate.families.corosync.timers import knet_links, ping_settings
from quorate.families.corosync.waits import NO_TOKEN

_PONGS, _KNET_TICK, _ARP_RETRY = 3, 0.2, 1
_FORMER_TOKEN = 1
"""The default before corosync 3.1, which the guides for those versions still use."""


def tolerance(cluster: Cluster, prescribed_ms: int = 0) -> Tolerance:
    """A token that a cloud has `prescribed_ms` takes the place of the default."""
    if not cluster.token_ms:
        return Tolerance(unknown=NO_TOKEN.unknown)
    token, consensus = cluster.token_ms / 1000, cluster.consensus_ms / 1000
    extra = token - cluster.base_token_ms / 1000
    usual = (prescribed_ms or int(default("totem.token", cluster.version))) / 1000 + extra
    is_strict = prescribed_ms or cluster.version >= (3, 1)
    in_guides = inf if is_strict else round(_FORMER_TOKEN + extra, 6)
    # An idle ring has already held the token for a fifth of its timeout.
    deadline = 0.8 * token + consensus
    is_knet = cluster.transport == "knet"
    reconnection = _PONGS * (token / 4 + _KNET_TICK) if is_knet else _ARP_RETRY
    eviction = Trigger(
        "corosync can evict a node",
        max(0, min(token, deadline - reconnection)),
        token + consensus + 1,
        "T5",
        "totem.token",
        cluster.places.get("totem.token"),
        detection=Detection(token, usual, in_guides),
    )
    tuned = (*cluster.tuned_timers, *_tuned_pings(cluster))
    reasons = (f"quorate does not know how {key} affects the detection" for key in tuned)
    is_known = cluster.version or "totem.token" in cluster.places
    conditions = () if is_known else ("corosync is 3.1 or later, where the default token is 3 s",)
    return Tolerance((eviction,), next(reasons, ""), conditions=conditions)


def _tuned_pings(cluster: Cluster) -> Iterator[str]:
    """Yield the settings of links that depart from what rule T5 assumes."""
    usual = ping_settings({}, cluster.token_ms)
    for link in knet_links(cluster):
        own = ping_settings(link, cluster.token_ms)
        yield from (k for k in ("knet_pong_count", "knet_ping_interval") if own[k] != usual[k])
        if own["knet_ping_timeout"] <= own["knet_ping_interval"]:
            yield "knet_ping_timeout"
