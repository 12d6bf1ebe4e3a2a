"""The settings of corosync.conf, by their paths. The names are those of corosync.conf(5),
votequorum(5), corosync-qdevice(8) and exec/coroparse.c, of corosync 2.4 to 3.1.10."""

from importlib import resources
from typing import Literal

from quorate.families.corosync.value_types import (
    ALGORITHM,
    CIPHER,
    DEVICE_SWITCH,
    HOST,
    PROVIDER,
    SWITCH,
    TIE_BREAKER,
    TLS,
    number,
)
from quorate.families.kit.agreement import Agreement
from quorate.families.kit.settings import (
    Default,
    Entry,
    Harmless,
    Modelled,
    SettingsTable,
    Touches,
    Version,
    exported_names,
    within,
)
from quorate.families.kit.value_types import TEXT, boolean, choice

_OWN_NETWORK = Harmless("it tunes or secures a link, and any link may fail")
_PACE = Harmless("it affects only timing, which is not modelled")
_TIME = number(example=2000)

SETTINGS = SettingsTable[Literal["all"]](
    "setting of corosync.conf",
    "all",
    (
        Entry("quorum.provider", Modelled("V1", PROVIDER)),
        Entry(within("quorum", "expected_votes votes"), Modelled("V1", number(example=2))),
        Entry("quorum.two_node", Modelled("V6", SWITCH)),
        Entry("quorum.wait_for_all", Modelled("V7", SWITCH)),
        Entry("quorum.last_man_standing", Modelled("V8", SWITCH)),
        Entry("quorum.auto_tie_breaker", Modelled("V9", SWITCH)),
        # corosync takes the node ids at the start of any text: see `Cluster.tie_breaker`.
        Entry("quorum.auto_tie_breaker_node", Modelled("V9", TEXT)),
        Entry("quorum.device.model", Modelled("D1", choice("net"))),
        Entry("quorum.device.votes", Modelled("D1", number())),
        Entry("quorum.device.net.host", Modelled("D1", HOST)),
        Entry("quorum.device.net.tls", Modelled("D1", TLS)),
        Entry("quorum.device.net.algorithm", Modelled("D3", ALGORITHM)),
        Entry("quorum.device.net.tie_breaker", Modelled("D3", TIE_BREAKER)),
        Entry(
            "quorum.device.net.keep_active_partition_tie_breaker",
            Modelled("D3", DEVICE_SWITCH),
            since=(3,),
        ),
        Entry("nodelist.node.name", Modelled("V1", TEXT)),
        Entry(within("nodelist.node", "nodeid quorum_votes"), Modelled("V1", number(example=2))),
        Entry("nodelist.node.ring[0-7]_addr", Modelled("V1", HOST)),
        Entry("totem.cluster_name", Modelled("V9", TEXT)),
        Entry("totem.clear_node_high_bit", Modelled("V9", boolean("yes", "no").or_else("no"))),
        Entry(within("totem", "token token_coefficient consensus"), Modelled("T1", _TIME)),
        Entry(within("quorum.device", "timeout sync_timeout"), Modelled("T1", _TIME)),
        Entry("totem.version", Modelled("S5", number(2, least=2, example=2))),
        Entry("totem.transport", Modelled("S5", choice("knet udpu udp"))),
        Entry("totem.link_mode", Modelled("S5", choice("passive active rr")), since=(3,)),
        Entry("totem.secauth", Modelled("S5", boolean("on", "off").or_else("off"))),
        Entry("totem.crypto_hash", Modelled("S5", choice("none md5 sha1 sha256 sha384 sha512"))),
        Entry("totem.crypto_cipher", Modelled("S5", CIPHER)),
        Entry(within("totem", "join token_retransmit"), Modelled("S5", _TIME)),
        Entry(within("totem", "hold send_join"), Modelled("T8", _TIME)),
        Entry("totem.heartbeat_failures_allowed", Modelled("T5", number(example=3))),
        Entry(
            within("totem.interface", "knet_ping_interval knet_ping_timeout knet_pong_count"),
            Modelled("T7", number(example=200)),
            since=(3,),
        ),
        Entry("totem.token_retransmits_before_loss_const", Modelled("S5", number(example=10))),
        Entry("totem.interface.linknumber", Modelled("S5", number(255, example=0)), since=(3,)),
        Entry(
            "totem.rrp_mode",
            Modelled("S5", choice("none active passive").or_else("none")),
            removed=(3,),
        ),
        Entry(
            within("quorum", "allow_downscale expected_votes_tracking device.master_wins"),
            Touches("all", ("0",)),
        ),
        Entry("quorum.device.heuristics.mode", Touches("all", ("off", "no", "0"))),
        Entry(
            within("quorum.device.heuristics", "timeout sync_timeout interval exec_*"),
            Harmless("heuristics run only with a mode"),
        ),
        Entry(within("quorum", "last_man_standing_window leaving_timeout"), _PACE),
        Entry("quorum.device.net.connect_timeout", _PACE),
        Entry(within("quorum.device.net", "port force_ip_version"), _OWN_NETWORK),
        Entry(
            within(
                "totem",
                "downcheck fail_recv_const seqno_unchanged_const window_size "
                "max_network_delay max_messages miss_count_const "
                "cancel_token_hold_on_retransmit threads",
            ),
            _PACE,
        ),
        # T8: a minute or more between attempts to merge, or frames of under 500 bytes.
        Entry("totem.merge", Touches("all", harmless_form=r"\+?0*[1-5]?\d{1,4}")),
        Entry("totem.netmtu", Touches("all", harmless_form=r"\+?0*(0|[5-9]\d\d|[1-9]\d{3,8})")),
        Entry("totem.token_warning", _PACE, since=(3,)),
        Entry(within("totem", "keyfile key ip_version block_unlisted_ips"), _OWN_NETWORK),
        Entry(
            within(
                "totem",
                "crypto_model knet_compression_model knet_compression_threshold "
                "knet_compression_level knet_pmtud_interval interface.knet_link_priority "
                "interface.knet_ping_precision interface.knet_transport",
            ),
            _OWN_NETWORK,
            since=(3,),
        ),
        Entry("totem.knet_mtu", _OWN_NETWORK, since=(3, 1, 6)),
        Entry("totem.ip_dscp", _OWN_NETWORK, since=(3, 1, 10)),
        Entry(
            within(
                "totem.interface",
                "ringnumber bindnetaddr broadcast mcastaddr mcastport ttl member.memberaddr",
            ),
            _OWN_NETWORK,
        ),
        Entry(
            within(
                "totem",
                "rrp_problem_count_timeout rrp_problem_count_threshold crypto_type "
                "rrp_problem_count_mcast_threshold rrp_token_expired_timeout vsftype "
                "rrp_autorecovery_check_timeout",
            ),
            _OWN_NETWORK,
            removed=(3,),
        ),
        Entry(
            within("totem", "config_version cluster_uuid nodeid"),
            Harmless("it identifies the file or its node, and the nodelist has the ids that count"),
        ),
        Entry(
            "logging.* uidgid.* nozzle.*",
            Harmless("logging, access control and tunnels do not affect quorum"),
        ),
        Entry("system.* qb.*", Harmless("it sets up the process")),
        Entry("resources.*", Harmless("corosync's own watchdog can only crash its node")),
        Entry(
            "compatibility service.* amf.* aisexec.*",
            Harmless("it is left over from corosync 1, and no longer read"),
            removed=(2,),
        ),
    ),
    # The defaults of wait_for_all, consensus and the QDevice's votes depend on other settings.
    defaults=(
        Default("quorum.two_node", "0"),
        Default("quorum.last_man_standing", "0"),
        Default("quorum.auto_tie_breaker", "0"),
        Default("quorum.auto_tie_breaker_node", "lowest"),
        Default("quorum.allow_downscale", "0"),
        Default("quorum.expected_votes_tracking", "0"),
        Default("quorum.device.timeout", "10000"),
        Default("quorum.device.sync_timeout", "30000"),
        Default("quorum.device.heuristics.mode", "off"),
        Default("quorum.device.net.algorithm", "ffsplit"),
        Default("quorum.device.net.tie_breaker", "lowest"),
        Default("quorum.device.net.tls", "on"),
        Default("quorum.device.net.keep_active_partition_tie_breaker", "off", until=(3,)),
        Default("quorum.device.net.keep_active_partition_tie_breaker", "on", since=(3,)),
        Default("nodelist.node.quorum_votes", "1"),
        Default("totem.clear_node_high_bit", "no"),
        Default("totem.transport", "udp", until=(3,)),
        Default("totem.transport", "knet", since=(3,)),
        Default("totem.token", "1000", until=(3, 1)),
        Default("totem.token", "3000", since=(3, 1)),
        Default("totem.token_coefficient", "650"),
        Default("totem.interface.knet_pong_count", "2"),
    ),
)

AGREEMENT = Agreement(
    SETTINGS,
    per_member="logging.* uidgid.* nozzle.* system.* qb.* resources.* *.heuristics.exec_* "
    + within("totem", "nodeid keyfile crypto_model token_warning interface.bindnetaddr"),
    checked_elsewhere="totem.secauth totem.interface.*number",
    essential="quorum.device.net.port "  # S9
    + within("totem", "config_version key ip_version *.mcast* *.broadcast *.knet_transport"),
    reads_one_copy=True,
    defaults={
        "quorum.device.net.port": "5403",
        "totem.version": "2",
        "totem.join": "50",
        "totem.merge": "200",
        "totem.token_retransmits_before_loss_const": "4",
        "totem.link_mode": "passive",
        "totem.rrp_mode": "none",
        "totem.netmtu": "1500",
        "totem.knet_compression_model": "none",
        "totem.interface.knet_transport": "udp",
    },
)


def default(path: str, version: Version = ()) -> str:
    """The default of a setting, or "". corosync.conf names no version, so 3.1 is assumed."""
    return "".join(SETTINGS.default_values(path, version or (3, 1)))


def export_program() -> str:
    """An awk program, without a single quotation mark, that copies corosync.conf for an export."""
    program = (resources.files(__package__) / "export.awk").read_text(encoding="utf-8")
    program = program.replace("/READ/", exported_names(SETTINGS, harmless=False))
    return program.replace("/HARMLESS/", exported_names(SETTINGS, harmless=True))
