"""The healthy output of each health command that has no reader of its own.

A form lists what is known to be healthy, and never what is known to be wrong. The sources are in
docs/sources/corosync.md. Recognisers load this module, so it compiles no pattern.

Each figure that a form accepts is judged, or declared irrelevant in tests/families/figures.py.
"""

from dataclasses import dataclass
from typing import Literal

from quorate.families.kit.health import configured
from quorate.families.kit.health.attributes import faulty_pair

type Component = Literal[
    "corosync", "qdevice", "manager", "sbd", "fencing", "drbd", "hana", "zfs", "ceph", "disks"
]

SHOWS_FILE = r"(?:cat|less|more)(?: --)? "
_NOTHING = "(?!)"


@dataclass(frozen=True, kw_only=True)
class HealthyForm:
    """What the commands that match `command` print if their `component` is healthy.

    The patterns apply to the text without empty lines and indentation, and with single spaces. The
    whole text must consist of `lines`, and each `block` of it must contain a `required` line.
    """

    component: Component
    shows: str
    """What a healthy output shows, as the object of "the status does not show"."""
    command: str
    sign: str = _NOTHING
    """The start of a line that identifies the output if it was saved without its command."""
    file_name: str = _NOTHING
    """A word that identifies a file that has no `sign`, because the command has failed."""
    lines: tuple[str, ...]
    required: str
    block: str = ""
    """The start of each block's first line. By default, the whole text is one block."""
    absent: str = _NOTHING
    """The whole output on a machine that does not use the component."""
    compare: configured.Comparison | None = None
    """Finds what the output lacks although the configuration has it."""
    shows_part: str = _NOTHING
    """The commands that are asked about one link, resource or pool, and so are not compared."""
    columns: tuple[tuple[str, str], ...] = ()
    """The titles of a table's optional columns, with their healthy cells."""
    assumptions: tuple[tuple[str, str], ...] = ()
    """The start of each line that is healthy only on an assumption, with that assumption."""
    may_be_filtered: bool = False
    """Whether the `required` line sums up the output, so that a filter cannot hide a fault."""


_NOT_INSTALLED = r".{0,200}(?:command not found|No such file or directory)"
_RULE = r"-++"
_OF_ONE_POOL = r"zpool \w++ .*(?<![\w-])\w.*"
_HEURISTICS = r"(?:Pass|Undefined)(?: \((?:\w++: (?:Pass|Undefined)(?:, )?)++\))?"
_DRBD_ROLE = r"(?:Primary|Secondary)"
_DRBD_FIELD = (
    rf"(?:role:{_DRBD_ROLE}|connection:Connected|replication:Established|(?:peer-)?disk:UpToDate"
    # A tiebreaker has no disk on purpose.
    r"|(?:peer-)?disk:Diskless(?=.* (?:peer-)?client:yes)|(?:(?:peer-)?client|open|tls):(?:yes|no)"
    r"|quorum:yes|(?:suspended|resync-suspended|blocked|congested|al-suspended|force-io-failures)"
    r":no|out-of-sync:0|(?:backing_dev|write-ordering|transport):\S++"
    r"|(?:node-id|volume|minor|size|read|written|al-writes|bm-writes|upper-pending|lower-pending"
    r"|ap-in-flight|rs-in-flight|received|sent|pending|unacked):\d++)"
)
_BUSY_WATCHDOG = r"Identity: Error: Check if hogged by e\.g\. sbd-daemon!"
_HANA_STATE = r"(?:PRIM|SOK)"
_ACTIVE_ROLE = r"(?:Started|Masters?|Slaves?|Promoted|Unpromoted)"
_IN_STATUS = r"(?:\* )?"
FENCING_SUCCEEDED = (
    r"\w++(?: off| on)? of \S++ (?:(?:by (?:a human|\S++) )?(?:for \S++ )?(?:last )?successful\b"
    r"|.*\(a later attempt (?:from \S++ )?succeeded\)).*"
)
_FAULTY_SETTING = faulty_pair("=", r"(?!\S)")
_FAULTY_XML_ATTRIBUTE = faulty_pair('" value="', '"')
_CEPH_IS_HEALTHY = (
    r"(?:health:? )?HEALTH_OK(?!\n\(muted)|(?!.*HEALTH_[^O]).*\"status\" ?: ?\"HEALTH_OK\".*"
)

FORMS = (
    # corosync's reader takes every output of these commands that is a status.
    HealthyForm(
        component="corosync",
        shows="quorum",
        command=r"corosync-quorumtool(?: -[siH]++)*+|pvecm status"
        r"|pcs (?:quorum status|status quorum)",
        lines=(),
        required=".+",
    ),
    HealthyForm(
        component="corosync",
        shows="that every corosync link is connected",
        command=r"corosync-cfgtool(?: -i ?\S+)? -(?:s|sb|bs|s -b|b -s)(?: -i ?\S+)?",
        sign=r"Printing (?:ring|link) status|(?:LINK|RING) ID \d|Could not initialize corosync",
        file_name="cfgtool",
        lines=(
            r"Printing (?:ring|link) status\.|Local node ID -?\d++(?:, transport \w++)?",
            r"(?:LINK|RING) ID \d(?: udp| sctp)?|(?:addr|id) = (?!127\.|::1$)\S++|status:",
            r"status = (?:ring \d active with no faults|OK|[n23]++)",
            r"node(?:id)?:? ?\d++: (?:localhost|connected|link enabled:[01] link connected:1)",
            r"\*\*SCTP is deprecated.*",
        ),
        block=r"(?:LINK|RING) ID ",
        required=r"status = .+|node(?:id)?:? ?\d++: .+",
        compare=configured.compare_links,
        shows_part=r".* -i.*",
    ),
    HealthyForm(
        component="corosync",
        shows="that every node is connected on every corosync link",
        command=r"corosync-cfgtool -n",
        sign=r"nodeid: \d++ reachable|Local node ID \d++, transport",
        file_name="cfgtool",
        lines=(
            r"Local node ID \d++, transport \w++|nodeid: \d++ reachable(?: onwire .*)?",
            r"LINK: \d(?: \w++)? \(\S*\) enabled connected(?: dynconnected)? mtu: \d++",
        ),
        block="nodeid: ",
        required="LINK: .+",
        compare=configured.compare_peers,
    ),
    HealthyForm(
        component="corosync",
        shows="every node as a member",
        command=r"pvecm nodes|corosync-quorumtool -l|pcs status corosync",
        file_name="quorumtool",
        lines=(
            rf"Membership information|{_RULE}|Nodeid Votes (?:Qdevice )?Name",
            r"(?:0x)?0++ [1-9]\d*+ Qdevice|(?!(?:0x)?0++ )\w++ \d++ (?:A,V,N?MW |NR )?\S++"
            r"(?: \(local\))?",
        ),
        required="Nodeid .+",
        compare=configured.compare_votes,
    ),
    HealthyForm(
        component="corosync",
        shows="that every node has joined",
        command=r"corosync-cmapctl(?: -b)?(?: runtime\.[\w.]*members\.?)?",
        sign=r"runtime\.[\w.]*members\.\d",
        file_name="cmapctl",
        lines=(
            r"runtime\.(?:totem\.pg\.mrp\.srp\.)?members\.\d++\.(?:status \(str\) = joined"
            r"|(?:config_version|join_count) \(\w++\) = \d++"
            r"|ip \(str\) =(?: r\(\d\) ip\((?!127\.|::1\))[^)]++\))++)",
        ),
        required=".* = joined",
        compare=configured.compare_joined_members,
        may_be_filtered=True,
    ),
    HealthyForm(
        component="corosync",
        shows="that every ping was answered within a second",
        command=r"ping6?(?: .*)?",
        sign=r"PING \S+ ?\(",
        lines=(
            r"PING .*|\d++ bytes from (?!.*time=\d{4}).*|(?:\^C)?(?:--- .* ---)?",
            r"(?:rtt|round-trip) (?!.*[ /]\d{4}).*",
            r"\d++ packets transmitted, \d++ (?:packets )?received, 0% packet loss.*",
        ),
        required=r".* 0% packet loss.*|\d++ bytes from .*",
    ),
    HealthyForm(
        component="corosync",
        shows="that every port of the bond is up",
        command=rf"{SHOWS_FILE}/proc/net/bonding/\S+",
        sign="Ethernet Channel Bonding Driver:",
        file_name=r"bond(?:ing|\d)",
        lines=(
            r"MII Status: up|(?:Actor|Partner) Churn State: (?:none|monitoring)",
            r"Currently Active Slave: (?!None$)\S++|802\.3ad info|Active Aggregator Info:",
            r"details (?:actor|partner) lacp pdu:",
            r"(?:Ethernet Channel Bonding Driver|Bonding Mode|Transmit Hash Policy|Primary Slave"
            r"|(?:MII Polling Interval|(?:Up|Down|Peer Notification) Delay) \(ms\)|ARP [^:]++"
            r"|NS IPv6 [^:]++|LACP (?:active|rate)|Min links|Aggregator selection policy[^:]*+"
            r"|Aggregator ID|Number of ports|(?:Actor|Partner) (?:Key|Churned Count)"
            r"|(?i:(?:system|partner) mac address|(?:system|port) priority)|(?:port|oper) key"
            r"|port (?:number|state)|Slave (?:Interface|queue ID)|Speed|Duplex|Link Failure Count"
            r"|Permanent HW addr):.*",
        ),
        block="Slave Interface: ",
        required="MII Status: up",
    ),
    HealthyForm(
        component="qdevice",
        shows="that the QDevice is connected and voting",
        command=r"corosync-qdevice-tool(?: -[sv]++)++|pcs quorum device status(?: --full)?",
        sign=r"Qdevice(?:-net)? information|.{0,60}Can't connect to QDevice",
        file_name="qdevice",
        lines=(
            rf"Qdevice(?:-net)? information|{_RULE}|(?:Configured|Quorum) node list:",
            r"\d++ Node ID = \w++(?:, Data center ID = \w++)?(?:, State = member)?",
            r"State: Connected|Quorate: Yes|Heuristics: (?:Enabled|Disabled|Enabled only on sync)",
            rf"Heuristics result: {_HEURISTICS}",
            r"(?:Last poll call: \S++|Poll timer running: Yes) \(cast vote\)",
            r"(?:Model|Node ID|(?:Sync )?HB interval|Configuration version|Ring ID|Expected votes"
            r"|Membership node list|Cluster name|QNetd host|Force IP version|Connect timeout|TLS"
            r"|VQ vote timer interval|Algorithm|(?:KAP )?Tie-breaker|TLS active|Connected since"
            r"|Echo reply received): .*",
        ),
        required="State: Connected",
        absent=rf"{_NOT_INSTALLED}|(?s:.{{0,200}})Can't connect to QDevice socket.*",
        compare=configured.compare_qdevice_members,
    ),
    HealthyForm(
        component="qdevice",
        shows="that qnetd votes for every node",
        command=r"corosync-qnetd-tool(?: -[slv]++| -c \S+)++|pcs qdevice status net(?: \S+)*",
        sign=r"QNetd address:|Cluster \".*\":\nAlgorithm:|.{0,60}Can't connect to QNetd",
        file_name="qnetd",
        lines=(
            rf"Cluster \".*\":|Node ID \w++:|Heuristics: {_HEURISTICS}",
            r"Vote: (?:ACK|[\w ]++\(ACK\))",
            r"(?:QNetd address|TLS|TLS active|Connected (?:clients|clusters)|Algorithm|Tie-breaker"
            r"|Maximum (?:allowed clients|send/receive size)|Client address|HB interval|Ring ID"
            r"|Configuration version|(?:Configured|Membership) node list): .*",
        ),
        block="Node ID ",
        required=r"Vote: .+|Connected clients: \d++",
        absent=rf"{_NOT_INSTALLED}|(?s:.{{0,200}})Can't connect to QNetd socket.*",
        compare=configured.compare_qnetd_clients,
    ),
    HealthyForm(
        component="sbd",
        shows="that every SBD slot is clear",
        command=r"sbd(?: -d ?\S+)* list(?: -d ?\S+)*",
        sign=r"\d{1,3} \S++ (?:clear|test|reset|off|exit|crashdump)(?: \S++)?$",
        file_name=r"sbd.list",
        lines=(r"\d++ \S++ (?:clear|test)(?: \S++)?",),
        required=".+",
        absent=_NOT_INSTALLED,
        compare=configured.nodes_listed_by(r"^\d++ (\S++)"),
    ),
    HealthyForm(
        component="sbd",
        shows="a watchdog device",
        command=r"sbd query-watchdog|pcs stonith sbd watchdog list",
        sign=r"Discovered \d++ watchdog devices",
        file_name="query.watchdog",
        lines=(
            r"Discovered [1-9]\d*+ watchdog devices:|Available watchdog\(s\):|Driver: .*",
            r"(?:\[\d++\] )?/dev/\S++|Identity: (?:Busy: PID \d++ \(sbd\)|(?!Busy:|Error:).*)",
            r"CAUTION: Not recommended for use with sbd\.",
            rf"{_BUSY_WATCHDOG}|Identity: Error: device hogged via alias major/minor\?",
        ),
        assumptions=((_BUSY_WATCHDOG, "this watchdog is busy, and is assumed to be held by sbd"),),
        compare=configured.compare_watchdog_aliases,
        required=r".*/dev/\S++",
        absent=rf"{_NOT_INSTALLED}|Discovered 0 watchdog devices:",
    ),
    HealthyForm(
        component="sbd",
        shows="that SBD is enabled and running on every node",
        command=r"pcs stonith sbd status",
        sign="SBD STATUS$",
        lines=(
            r"SBD STATUS|<node name>: .*|\S+: YES \| YES \| YES|Messages list on device .*",
            r"\d++ \S++ (?:clear|test)(?: \S++)?",
        ),
        required=r"\S+: YES .*",
        absent=r"SBD STATUS\n<node name>: .*(?:\n\S+: (?:YES|NO) \| NO \| NO)++",
        compare=configured.nodes_listed_by(r"^(\S+): YES"),
    ),
    HealthyForm(
        component="fencing",
        shows="that all fencing has succeeded",
        command=r"pcs stonith history(?: show(?: \S+)?)?|stonith_admin(?: -[vV]++| --verbose)?"
        r" (?:-H|--history)[ =]\S+(?: -[vV]++| --verbose)?",
        sign=r"(?:\* )?(?:reboot|turning o(?:ff|n)|unfencing) of \S++ .*(?:failed|pending|succ)",
        file_name=r"(?:stonith|fenc\w++).history",
        lines=(
            r"0 events found|(?:\S++ was able to|We were able to) \w++ node .*",
            rf"{_IN_STATUS}{FENCING_SUCCEEDED}",
        ),
        # Older versions print nothing if no node has been fenced.
        required=".*",
    ),
    HealthyForm(
        component="manager",
        shows="that the configuration is valid",
        command=r"crm_verify.*|crm configure verify",
        lines=(),
        required=".*",
    ),
    HealthyForm(
        component="manager",
        shows="that no node attribute keeps resources away",
        command=r"pcs node attribute",
        lines=(rf"Node Attributes:|\S+:(?: (?!{_FAULTY_SETTING})(?:\w|#health)[\w.-]*+=\S*+)++",),
        required=".*",
    ),
    HealthyForm(
        component="manager",
        shows="that every Pacemaker node is online and every resource is running",
        command=r"pcs (?:status.*|cluster status|(?:resource|stonith)(?: status.*| show)?)"
        r"|crm (?:status.*|resource (?:status|show|list).*|node (?:status|show|list))|crm_mon.*",
        sign=r"<(?:crm_mon|pacemaker-result) |Pacemaker Nodes:\nOnline:",
        file_name=r"crm.mon|(?:pcs|crm).status",
        lines=(
            rf"{_IN_STATUS}\S++ \(\S+(?:, \w++)?\): ?(?:{_ACTIVE_ROLE}(?: [\w.-]++)?"
            r"|Stopped \(disabled\))",
            rf"{_IN_STATUS}(?:(?:Clone|Master/Slave) Set: \S++ \[\S+\]|Resource Group: \S++)"
            r"(?: \((?:promotable|unique|disabled|, )++\))*+:?",
            rf"{_IN_STATUS}(?:{_ACTIVE_ROLE}|Online|Stopped \(disabled\)): \[[^\]]*+\]",
            rf"{_IN_STATUS}Current DC: .* partition with quorum|resource \S++ is running on: .*",
            r"(?:Pacemaker|Pacemaker Remote|Corosync) Nodes:|Online:(?: [\w.-]++)*+",
            r"(?:Standby|Standby with resource\(s\) running|Maintenance|Offline):",
            r"[\w.-]++(?: \(\S+\))?: Online|[\w.-]++(?:\(\w++\))?: (?:member|normal)",
            r"(?:(?:standby|maintenance)=off ?)++|NO (?:resources|stonith devices) configured",
            r"<\?xml.*|</[\w-]++>|<current_dc present=\"true\".* with_quorum=\"true\".*",
            r"<node name=\S++ id=\S++ online=\"true\" standby=\"false\" standby_onfail=\"false\" "
            r"maintenance=\"false\" pending=\"false\" unclean=\"false\".*",
            r"<node name=\S+(?: id=\S++ cached=\S+)?>|<status code=\"0\".*",
            r"<resource (?=.* failed=\"false\")(?!.* (?:failure_ignored|blocked)=\"true\")"
            r"(?:.* active=\"true\".* managed=\"true\""
            r"|.* target_role=\"[Ss]topped\").*",
            rf"<attribute name=\"(?!{_FAULTY_XML_ATTRIBUTE})[^\"]*+\" value=.*",
            r"<resource_history (?!.* fail-count=\"[^0]).*",
            r"<(?:crm_mon|pacemaker-result|summary|stack|last_update|last_change|cluster_options"
            r"|(?:nodes|resources)(?:_configured)?|clone|group|node_attributes|tickets"
            r"|(?:node|operation)_history|bans?|fence_history)[ />].*",
        ),
        required=".+",
    ),
    HealthyForm(
        component="drbd",
        shows="that DRBD is connected and up to date",
        command=r"drbd(?:adm|setup)(?: -\S+)* status.*",
        sign=r"\S++ (?:node-id:\d++ )?role:[A-Z]|# No currently configured DRBD",
        file_name="drbd",
        lines=(
            rf"(?:[\w.-]++ )?{_DRBD_FIELD}(?: {_DRBD_FIELD})*+",
            # drbdadm --verbose repeats the command that it runs.
            r"drbdsetup(?:-84)? status(?: [\w.-]++)++",
        ),
        block=r"\S++ .*role:.*\n(?:write-ordering:.*\n)?(?:volume:\d++ (?:minor:\d++ )?)?disk:",
        required=r".*peer-disk:UpToDate.*",
        absent=rf"{_NOT_INSTALLED}|# No currently configured DRBD found\.",
        compare=configured.compare_drbd,
        shows_part=r".* status(?: -\S+)* (?!all$)\w.*",
    ),
    HealthyForm(
        component="drbd",
        shows="that DRBD is connected and up to date",
        command=rf"{SHOWS_FILE}/proc/drbd|drbd-overview",
        sign=r"version: \S++ \(api:|\d++: cs:",
        file_name="drbd",
        lines=(
            r"(?:version|srcversion|GIT-hash|Transports \(api:\d++\)): .*|ns:\d++ .* oos:0",
            rf"\d++: cs:Connected ro:{_DRBD_ROLE}/{_DRBD_ROLE} ds:UpToDate/UpToDate [ABC] r-++",
            rf"\d++:\S++ Connected {_DRBD_ROLE}/{_DRBD_ROLE} UpToDate/UpToDate(?: .*)?",
            # DRBD 9 shortens the states, and counts the nodes that share one.
            r"\d++:\S++ Connected\([2-9]\*\) (?:(?:Prim|Seco)[a-z]*+(?:\([2-9]\*\))?/?)++ "
            r"(?:UpToDate\([2-9]\*\)|UpTo[Date]*+(?:/UpTo[Date]*+)++)(?: .*)?",
        ),
        # DRBD 9 has only its version in this file.
        required=r"\d++:.*|version: 9\..*",
        absent=_NOT_INSTALLED,
        compare=configured.compare_drbd,
    ),
    HealthyForm(
        component="hana",
        shows="that SAP HANA has a primary and a secondary in sync",
        command=r"SAPHanaSR-showAttr(?: --sid[ =]\w+)?",
        sign=r"Hosts? .*clone_state|Sites? .*srHook",
        file_name="(?i:showAttr)",
        columns=(
            ("maintenance|standby", "false|off|no|0"),
            ("is.managed", "true"),
            # A primary records the time, and a secondary has 30 while it may take over.
            (r"(?:lpa_\w+_)?lpt", r"30|\d{9,}"),
            ("gra|gsh", r"[\d.]+"),
            ("srah?", "-"),
        ),
        lines=(
            rf"(?:Global|Resource) .*\n{_RULE}(?:\n(?!(?:Resource|Sites?|Hosts?) ).*)*+",
            rf"(?:Sites?|Hosts?) .*\n{_RULE}",
            # A site. The status 4 means that its database runs.
            rf"\S++ {_HANA_STATE}|\S++ (?:30 |\d{{9,}} )?4 \S++(?: [a-z_]++| {_HANA_STATE})++ [PS]",
            # A host, with its roles, score, site, replication mode and version.
            r"\S++ (?:PROMOTED|DEMOTED) (?:30 |\d{9,} )?(?:online )?"
            r"(?:(?:logreplay|delta_)\w*+ \S++ )?"
            r"(?:\S++ (?=4:))?(?:4:[PS]:)?(?:(?:master\d?|slave|worker|standby):){3}\w++ "
            rf"(?:[1-9]\d\d?\d?|-1\d{{4}}) \S++(?: (?:[a-z-]++|{_HANA_STATE})(?!\S))*+"
            r"(?: \d[\d.]++(?: \S++)?| [a-z]\S*+)?",
            # A majority maker runs no database.
            r"\S++(?: online)?(?: :shtdown:shtdown:shtdown)?",
        ),
        required=r"\A(?=(?s:.*) PROMOTED )(?=(?s:.*) DEMOTED )(?=(?s:.*) SOK\b).*",
    ),
    HealthyForm(
        component="zfs",
        shows="that every ZFS pool is online and without errors",
        command=r"zpool status(?: .*)?",
        sign=r"pool: \S++\n(?:id: \d++\n)?state: |all pools are healthy",
        file_name="zpool",
        lines=(
            r"(?:pool|id): \S++|state: ONLINE|config:|NAME STATE READ WRITE CKSUM",
            r"status: (?:Some supported (?:and requested )?features|The pool is formatted using a "
            r"legacy|One or more devices are configured to use a non-native block size"
            r"|One or more features are enabled on the pool despite)"
            r".*(?:\n(?!scan:|config:).*){0,8}+",
            r"(?:scan|remove|expand): (?!.* with [1-9]).*(?:\n(?!config:).*){0,4}+",
            r"\S++ ONLINE 0 0 0(?: block size: .*| \((?:un|\d++% )?(?:trim|initializ).*)?",
            r"\S++ AVAIL",
            r"logs|cache|spares|special|dedup|errors: No known data errors",
            r"all pools are healthy|pool '.*' is healthy",
        ),
        block="pool: ",
        required=r"errors: No known data errors|.* healthy",
        absent=rf"{_NOT_INSTALLED}|no pools available",
        compare=configured.compare_zfs_pools,
        shows_part=_OF_ONE_POOL,
    ),
    HealthyForm(
        component="zfs",
        shows="that every ZFS pool is online and has free space",
        command=r"zpool list(?: -v)?(?: \w\S*)*",
        sign=r"NAME SIZE ALLOC FREE .*HEALTH",
        file_name="zpool",
        # ZFS keeps up to 1/32 of a pool for itself.
        columns=(("CAP", r"(?:[1-8]?\d|9[0-5])(?:\.\d+)?%|-"),),
        lines=(r"NAME SIZE .*|.* (?:ONLINE(?: \S++)?|AVAIL)|\w++(?: -)++",),
        required=r".* ONLINE.*",
        absent=rf"{_NOT_INSTALLED}|no pools available",
        compare=configured.compare_zfs_pools,
        shows_part=_OF_ONE_POOL,
    ),
    HealthyForm(
        component="ceph",
        shows="that Ceph is at HEALTH_OK",
        command=r"(?:pve)?ceph (?:-s|(?:--)?status|health(?: detail)?)"
        r"(?: (?:-f|--format)[ =]json\S*)?",
        sign=r"(?:(?:health:? )?|.*\"status\" ?: ?\")HEALTH_[A-Z]",
        file_name=r"ceph.(?:s|status|health)\b",
        # The health line sums up all others.
        lines=(rf"{_CEPH_IS_HEALTHY}|(?!.*HEALTH_).*",),
        required=_CEPH_IS_HEALTHY,
        absent=_NOT_INSTALLED,
        compare=configured.compare_ceph_daemons,
        may_be_filtered=True,
    ),
    HealthyForm(
        component="ceph",
        shows="that every Ceph OSD is up",
        command=r"ceph osd stat",
        lines=(r"\d++ osds: \d++ up[^,]*+, \d++ in[^;]*+(?:; epoch: e\d++)?",),
        required=".+",
        absent=_NOT_INSTALLED,
        compare=configured.compare_ceph_daemons,
    ),
    HealthyForm(
        component="ceph",
        shows="that every Ceph OSD is up",
        command=r"ceph osd status",
        sign=r"\|? ?(?i:id \|? ?host \|? ?used \|? ?avail)",
        file_name=r"osd.status",
        lines=(r"[+-]++|\|? ?(?i:id) .*|.* exists,up(?: \|)?",),
        required=r".* exists,up.*",
        absent=_NOT_INSTALLED,
    ),
    HealthyForm(
        component="disks",
        shows="that every multipath path is active",
        command=r"multipath -ll?",
        sign=r"size=\S++ features=",
        file_name="multipath",
        lines=(
            r"\S++ (?:\(\S+\) )?dm-\d++ .*|size=\S++ features=.* wp=rw",
            r"[|` +-]++policy=.* status=(?:active|enabled)",
            r"[|` -]++[\d:]++ \S++ [\d:]++ active (?:ready|ghost|undef) running",
        ),
        block="size=",
        required=r".* running",
        absent=rf"{_NOT_INSTALLED}|",
    ),
    HealthyForm(
        component="disks",
        shows="that every software RAID has all its disks",
        command=rf"{SHOWS_FILE}/proc/mdstat",
        sign="Personalities :",
        file_name="mdstat",
        lines=(
            r"Personalities :.*|unused devices: .*|bitmap: .*|\[[=>.]++\] check = .*",
            # An array waits for the check of another array on the same disks.
            r"(?<=U\]\n)(?:check|resync)=DELAYED(?!(?s:.*)(?:recovery|resync) =)",
            r"md\w++ : active (?:\(auto-read-only\) )?\w++(?: [\w-]++\[\d++\](?:\([SW]\))?)++",
            # A container holds only the metadata of its arrays.
            r"md\w++ : inactive(?: [\w-]++\[\d++\]\(S\))++\n"
            r"\d++ blocks super external:(?:imsm|ddf)",
            r"\d++ blocks [^\[]*+(?:\[(?P<disks>\d++)/(?P=disks)\] \[U++\])?",
        ),
        required="Personalities :.*",
        compare=configured.compare_raid_containers,
        absent=_NOT_INSTALLED,
    ),
)

SHOWS_SERVICES = (
    r"systemctl(?: -\S+)* (?:status|is-active|is-enabled)(?P<units>(?: .*)?)"
    r"|service (?P<unit>\S+) status|systemctl(?: list-units)? (?:--failed|--state[ =]failed)"
)
UNIT_STATES = "active|inactive|failed|activating|deactivating"
SERVICES_SIGN = (
    r"Loaded: .*\n(?:.*\n){0,6}Active: |Unit \S++ could not be found"
    rf"|\A(?:(?:{UNIT_STATES})\n?)++\Z"
)
UNIT_STATUS_SIGN = (
    r"Active: [a-z]++ \(|Unit \S++ could not be found|Job for \S++ failed"
    r"|\r?failed$|.{0,500}?  (?:Exited|Restarting) \([1-9]"
    rf"|(?:\S )?\S+\.service ++loaded |\A\s*+(?:(?:{UNIT_STATES})\n*+)++\Z"
    r"|(?:[\w\[].{0,200}?[#$]|\$) (?:sudo |ssh \S++ )*+systemctl (?:is-active|is-failed|status) "
)
SERVICES: dict[str, Component] = {
    "corosync": "corosync",
    "corosync-qdevice": "qdevice",
    "corosync-qnetd": "qdevice",
    "sbd": "sbd",
    "watchdog-mux": "fencing",
    **dict.fromkeys(("pacemaker", "pve-cluster", "pve-ha-crm", "pve-ha-lrm"), "manager"),
    **dict.fromkeys(("pvescheduler", "pvestatd"), "manager"),
    **dict.fromkeys(("ceph", "ceph-mon", "ceph-osd", "ceph-mds", "ceph-mgr"), "ceph"),
}
"""The systemd units that must be active. Any other may be inactive, as on a standby node."""
