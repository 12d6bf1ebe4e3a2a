"""Prepares a node's copy of corosync.conf for the comparison with the other copies."""

from quorate.errors import Place
from quorate.families.corosync.config import Cluster
from quorate.families.corosync.readers.conf_file import Settings
from quorate.families.kit.agreement import MemberSettings


def member_settings(
    member: str, place: Place, settings: Settings, cluster: Cluster
) -> MemberSettings:
    """Return the settings, including the defaults that depend on other settings (S9)."""
    is_encrypted = settings.value("totem.secauth")
    implied = {
        "totem.crypto_cipher": "aes256" if is_encrypted else "none",
        "totem.crypto_hash": "sha256" if is_encrypted else "none",
        "totem.ip_version": "ipv4" if cluster.transport == "udp" else "ipv6-4",
        "totem.consensus": cluster.consensus_ms,
        "quorum.wait_for_all": int(cluster.waits_for_all),
        "quorum.expected_votes": cluster.node_votes + cluster.device_votes,
        "quorum.device.votes": cluster.device_votes,
    }
    for link in range(cluster.link_count):
        implied[f"totem.interface.mcastport of link{link}"] = 5405 + link
    # secauth has no effect beyond these two defaults, so they are compared in its place.
    values = {path: (str(implied[path]), place) for path in implied if "crypto" in path}
    for path, text in settings.values.items():
        if not path.startswith("totem.interface."):
            values[path] = (text, settings.places[path])
    for section in settings.repeated:
        numbers = (text for path, text in section.values.items() if path.endswith("number"))
        number = next(numbers, "0")
        values |= {f"{path} of link{number}": (text, at) for path, text, at in section.every()}
    for node in settings.nodes:
        name = node.values.get("name") or node.values.get("ring0_addr") or node.values.get("nodeid")
        values |= {f"nodelist.node.{key} of {name}": (text, at) for key, text, at in node.every()}
    return MemberSettings(
        member,
        place,
        values,
        settings.version or (3, 1),
        implied={k: str(v) for k, v in implied.items()},
    )
