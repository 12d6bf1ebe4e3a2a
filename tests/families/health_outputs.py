"""Healthy outputs of health commands in their real formats, each with edits that make it sick."""

from dataclasses import dataclass

from quorate.checker.notes import NoteKind


@dataclass(frozen=True)
class Sample:
    """`faults` has the replacement for the last occurrence of each text."""

    command: str
    note_id: str
    text: str
    faults: dict[str, str]
    needs_command: bool = False
    """Whether the output is recognised only below its command."""


def service(unit, state="active (running) since Mon 2026-03-02 10:00:01 CET; 2 days ago"):
    return f"""\
● {unit}.service - A daemon
     Loaded: loaded (/lib/systemd/system/{unit}.service; enabled; preset: enabled)
     Active: {state}
   Main PID: 1201 ({unit})
     CGroup: /system.slice/{unit}.service
             └─1201 /usr/sbin/{unit}

Mar 02 10:00:01 a systemd[1]: Started {unit}.service - A daemon.
"""


LINKS_3_1 = """\
Local node ID 1, transport knet
LINK ID 0 udp
\taddr\t= 192.0.2.1
\tstatus:
\t\tnodeid:          1:\tlocalhost
\t\tnodeid:          2:\tconnected
"""
LINKS_3_0 = """\
Printing link status.
Local node ID 1
LINK ID 0
\taddr\t= 192.0.2.1
\tstatus:
\t\tnodeid  1:\tlink enabled:1\tlink connected:1
\t\tnodeid  2:\tlink enabled:1\tlink connected:1
"""
RINGS = """\
Printing ring status.
Local node ID 1
RING ID 0
\tid\t= 192.0.2.1
\tstatus\t= ring 0 active with no faults
"""
PEER = "nodeid: 2 reachable\n   LINK: 0 udp (192.0.2.1->192.0.2.2) enabled connected mtu: 1397\n"
MEMBERS = """
Membership information
----------------------
    Nodeid      Votes    Qdevice Name
         1          1    A,V,NMW a (local)
         2          1    A,V,NMW b
         0          1            Qdevice
"""
PING = """\
PING b (192.0.2.2) 56(84) bytes of data.
64 bytes from b (192.0.2.2): icmp_seq=1 ttl=64 time=0.211 ms

--- b ping statistics ---
1 packets transmitted, 1 received, 0% packet loss, time 0ms
rtt min/avg/max/mdev = 0.211/0.211/0.211/0.000 ms
"""
BOND = """\
Ethernet Channel Bonding Driver: v6.8.12

Bonding Mode: fault-tolerance (active-backup)
Primary Slave: None
Currently Active Slave: eno1
MII Status: up
MII Polling Interval (ms): 100
Up Delay (ms): 0
Down Delay (ms): 0
Peer Notification Delay (ms): 0

Slave Interface: eno1
MII Status: up
Speed: 10000 Mbps
Duplex: full
Link Failure Count: 0
Permanent HW addr: 00:00:5e:00:53:01
Slave queue ID: 0
"""
QDEVICE = """\
Qdevice information
-------------------
Model:\t\t\tNet
Node ID:\t\t1
Configured node list:
    0\tNode ID = 1
    1\tNode ID = 2
Membership node list:\t1, 2

Qdevice-net information
----------------------
Cluster name:\t\tlab
QNetd host:\t\t192.0.2.9:5403
Algorithm:\t\tFifty-Fifty split
Tie-breaker:\t\tNode with lowest node ID
State:\t\t\tConnected
"""
QNETD = """\
Cluster "other":
    Algorithm:\t\tLMS
    Tie-breaker:\tNode with lowest node ID
    Node ID 7:
        Vote:\t\t\tNACK (NACK)
Cluster "lab":
    Algorithm:\t\tFifty-Fifty split (KAP Tie-breaker)
    Tie-breaker:\tNode with lowest node ID
    Node ID 1:
        Client address:\t\t::ffff:192.0.2.1:50714
        Configured node list:\t1, 2
        Membership node list:\t1, 2
        Vote:\t\t\tNo change (ACK)
    Node ID 2:
        Client address:\t\t::ffff:192.0.2.2:41234
        Configured node list:\t1, 2
        Membership node list:\t1, 2
        Vote:\t\t\tACK (ACK)
"""
QNETD_TOTALS = """\
QNetd address:\t\t\t*:5403
TLS:\t\t\t\tSupported (client certificate required)
Connected clients:\t\t2
Connected clusters:\t\t1
"""
WATCHDOG = """
Discovered 1 watchdog devices:

[1] /dev/watchdog
Identity: Busy: PID 1201 (sbd)
Driver: iTCO_wdt
"""
SBD_STATUS = """\
SBD STATUS
<node name>: <installed> | <enabled> | <running>
a: YES | YES | YES
b: YES | YES | YES
"""
HISTORY = (
    "reboot of b successful: delegate=a, client=pacemaker-controld.1201, origin=a, "
    "completed='2026-03-02 10:00:01 +01:00'\n"
)
RESOURCES = """\
  * Resource Group: web:
    * address\t(ocf:heartbeat:IPaddr2):\t Started a
  * Clone Set: data-clone [data] (promotable):
    * Promoted: [ a ]
    * Unpromoted: [ b ]
"""
NODES = """\
Pacemaker Nodes:
 Online: a b
 Standby:
 Standby with resource(s) running:
 Maintenance:
 Offline:
"""
PEER_DISK = "  b role:Secondary\n    peer-disk:UpToDate\n"
DRBD = f"""\
data role:Primary
  disk:UpToDate open:yes
{PEER_DISK}  arbiter role:Secondary
    peer-disk:Diskless peer-client:yes

logs role:Secondary
  disk:UpToDate
{PEER_DISK}"""
DRBD_8 = """\
data role:Primary
  disk:UpToDate
  peer role:Secondary
    replication:Established peer-disk:UpToDate
"""
PROC_DRBD = """\
version: 8.4.11 (api:1/proto:86-101)
srcversion: 96ED19D4C144624490A9AB1
 0: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C r-----
    ns:0 nr:0 dw:0 dr:912 al:8 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:0
"""
HANA = """\
Global cib-time                 maintenance
--------------------------------------------
global Mon Mar  2 10:00:01 2026 false

Sites srHook
-------------
NORTH PRIM
SOUTH SOK

Hosts clone_state lpa_ha1_lpt node_state op_mode remoteHost roles score site srmode sync_state vhost
----------------------------------------------------------------------------------------------------
a PROMOTED 1772442001 online logreplay b 4:P:master1:master:worker:master 150 NORTH sync PRIM a
b DEMOTED  30         online logreplay a 4:S:master1:master:worker:master 100 SOUTH sync SOK  b
"""
HANA_ANGI = """\
Global cib-update dcid prim  sec   sid topology
------------------------------------------------
global 0.684.0    1    NORTH SOUTH HA1 ScaleUp

Resource      promotable
-------------------------
mst_HA1_HDB00 true

Site  lpt        lss mns opMode    srHook srMode srPoll srr
------------------------------------------------------------
NORTH 1772442001 4   a   logreplay PRIM   sync   PRIM   P
SOUTH 30         4   b   logreplay SOK    sync   SOK    S

Host clone_state roles                        score site  srah version     vhost
---------------------------------------------------------------------------------
a    PROMOTED    master1:master:worker:master 150   NORTH -    2.00.073.00 a
b    DEMOTED     master1:master:worker:master 100   SOUTH -    2.00.073.00 b
"""
ZPOOL = """\
  pool: rpool
 state: ONLINE
status: Some supported and requested features are not enabled on the pool.
\tThe pool can still be used, but some features are unavailable.
action: Enable all features using 'zpool upgrade'.
  scan: scrub repaired 0B in 00:01:02 with 0 errors on Sun Mar  8 00:25:03 2026
config:

\tNAME        STATE     READ WRITE CKSUM
\trpool       ONLINE       0     0     0
\t  mirror-0  ONLINE       0     0     0
\t    sda3    ONLINE       0     0     0
\t    sdb3    ONLINE       0     0     0

errors: No known data errors
"""
ZPOOLS = """\
NAME    SIZE  ALLOC   FREE  CKPOINT  EXPANDSZ   FRAG    CAP  DEDUP    HEALTH  ALTROOT
rpool   928G   101G   827G        -         -     9%    10%  1.00x    ONLINE  -
"""
CEPH = "  cluster:\n    id:     1f\n    health: HEALTH_OK\n\n  services:\n    mon: 3 daemons\n"
OSD_COUNTS = "3 osds: 3 up (since 2m), 3 in (since 4m); epoch: e55\n"
OSDS = """\
ID  HOST   USED  AVAIL  WR OPS  WR DATA  RD OPS  RD DATA  STATE
 0  a     1024M   930G      0        0       0        0   exists,up
"""
MULTIPATH = """\
mpatha (36001405a1b2c3d4e5f60718293a4b5c6) dm-3 LIO-ORG,disk
size=100G features='0' hwhandler='1 alua' wp=rw
|-+- policy='service-time 0' prio=50 status=active
| `- 3:0:0:0 sdb 8:16 active ready running
`-+- policy='service-time 0' prio=10 status=enabled
  `- 4:0:0:0 sdc 8:32 active ready running
"""
MDSTAT = """\
Personalities : [raid1]
md0 : active raid1 sdb1[1] sda1[0]
      976630464 blocks super 1.2 [2/2] [UU]
      bitmap: 1/8 pages [4KB], 65536KB chunk

unused devices: <none>
"""
CONTAINER = """\
Personalities : [raid1]
md126 : active raid1 dm-3[1] dm-2[0]
      234428416 blocks super external:/md127/0 [2/2] [UU]

md127 : inactive dm-3[1](S) dm-2[0](S)
      10402 blocks super external:imsm
"""
JOINED = "".join(
    f"runtime.members.{node}.config_version (u64) = 7\n"
    f"runtime.members.{node}.ip (str) = r(0) ip(192.0.2.{node})\n"
    f"runtime.members.{node}.join_count (u32) = 1\n"
    f"runtime.members.{node}.status (str) = joined\n"
    for node in (1, 2)
)
ALIAS = "[2] /dev/watchdog0\nIdentity: Error: device hogged via alias major/minor?\n"
OLD_WATCHDOG = WATCHDOG.replace(
    "Busy: PID 1201 (sbd)", "Error: Check if hogged by e.g. sbd-daemon!"
)
HANA_AFTER_MAINTENANCE = """\
Hosts clone_state maintenance roles                            score site  standby sync_state
---------------------------------------------------------------------------------------------
a     PROMOTED    false       4:P:master1:master:worker:master 150   NORTH         PRIM
b     DEMOTED                 4:S:master1:master:worker:master 100   SOUTH off     SOK
"""
CRM_MON_XML = """\
<crm_mon version="2.0.5">
<attribute name="pingd" value="1000"/>
<attribute name="#health-azure" value="7"/>
<resource_history id="web" migration-threshold="3" fail-count="0">
</crm_mon>
"""

LINK, VOTE, FENCING = "corosync-not-ready", "qdevice-silent", "fencing-not-ready"
MANAGER, STORAGE = "manager-not-ready", "storage-not-ready"
SAMPLES = [
    Sample(
        "corosync-cfgtool -s",
        LINK,
        LINKS_3_1,
        {"connected": "disconnected", "\t\tnodeid:          2:\tconnected\n": "", "192.0": "127.0"},
    ),
    Sample("corosync-cfgtool -s", LINK, LINKS_3_0, {"connected:1": "connected:0"}),
    Sample("corosync-cfgtool -s", LINK, RINGS, {"ring 0 active with no faults": "FAULTY"}),
    Sample(
        "corosync-cfgtool -sb", LINK, "LINK ID 0 udp\n\tstatus\t= n3\n", {"n3": "n1", "3\n": "\n"}
    ),
    Sample(
        "corosync-cfgtool -n",
        LINK,
        f"Local node ID 1, transport knet\n{PEER}",
        {" connected": "", PEER: ""},
    ),
    Sample("corosync-quorumtool -l", LINK, MEMBERS, {"A,V,": "A,NV,", "2   ": "1   "}, True),
    Sample("ping -c 1 b", LINK, PING, {" 0%": " 100%"}),
    Sample("cat /proc/net/bonding/bond0", LINK, BOND, {"Status: up": "Status: down"}),
    Sample("systemctl status corosync", LINK, service("corosync"), {"active (r": "inactive (r"}),
    Sample(
        "corosync-qdevice-tool -s",
        VOTE,
        QDEVICE,
        {"Connected": "Connect failed", "1, 2": "1", "State:\t\t\tConnected": ""},
    ),
    Sample("corosync-qnetd-tool -l", VOTE, QNETD, {"(ACK)": "(NACK)", '"lab"': '"new"'}),
    Sample("corosync-qnetd-tool -s", VOTE, QNETD_TOTALS, {"\t2": "\t1"}),
    Sample("sbd -d /dev/sdb list", FENCING, "0\ta\tclear\n1\tb\tclear\n", {"clear": "reset\ta"}),
    Sample("sbd query-watchdog", FENCING, WATCHDOG, {"(sbd)": "(systemd)"}),
    Sample("pcs stonith sbd status", FENCING, SBD_STATUS, {"YES": " NO"}),
    Sample("pcs stonith history", FENCING, HISTORY, {"successful": "failed"}),
    Sample("pcs status resources", MANAGER, RESOURCES, {"Started a": "Stopped"}, True),
    Sample("pcs status nodes", MANAGER, NODES, {"Offline:": "Offline: c"}),
    Sample("pcs node attribute", MANAGER, "b: rack=2 standby=off\n", {"off": "on"}, True),
    Sample(
        "systemctl status pve-ha-lrm nginx",
        MANAGER,
        service("pve-ha-lrm") + service("nginx", "inactive (dead)"),
        {"active (running)": "failed (Result: exit-code)", "inactive (dead)": "failed"},
    ),
    Sample(
        "systemctl is-active corosync pacemaker",
        MANAGER,
        "active\nactive\n",
        {"active": "inactive"},
    ),
    Sample("systemctl is-enabled pve-ha-lrm", MANAGER, "enabled\n", {"enabled": "masked"}, True),
    Sample(
        "systemctl --failed",
        MANAGER,
        "  UNIT LOAD ACTIVE SUB DESCRIPTION\n0 loaded units listed.\n",
        {"0 loaded": "● pacemaker.service loaded failed failed Pacemaker\n1 loaded"},
        True,
    ),
    Sample(
        "drbdadm status --verbose",
        STORAGE,
        f"drbdsetup status data --verbose\n{DRBD_8.replace('Secondary', 'Secondary tls:no')}",
        {"tls:no": "congested:yes"},
    ),
    Sample(
        "drbdadm status",
        STORAGE,
        DRBD,
        {
            PEER_DISK: "",
            "b role:Secondary": "b connection:StandAlone",
            "peer-disk:UpToDate": "peer-disk:Diskless",
            " peer-client:yes": "",
            "open:yes": "quorum:no",
        },
    ),
    Sample("drbdadm status data", STORAGE, DRBD_8, {"Established": "SyncSource"}),
    Sample("cat /proc/drbd", STORAGE, PROC_DRBD, {"Connected": "WFConnection", "r---": "s---"}),
    Sample(
        "SAPHanaSR-showAttr",
        STORAGE,
        HANA,
        {"SOK": "SFAIL", "SOUTH SOK": "SOUTH SWAIT", "4:S": "1:S"},
    ),
    Sample("SAPHanaSR-showAttr", STORAGE, HANA_ANGI, {"SOK": "SFAIL", "DEMOTED": "UNDEFINED"}),
    Sample("zpool status", STORAGE, ZPOOL, {"e: ONLINE": "e: DEGRADED", " 0\n": " 7\n"}),
    Sample("zpool list", STORAGE, ZPOOLS, {"ONLINE": "SUSPENDED", "10%": "97%"}),
    Sample("ceph -s", STORAGE, CEPH, {"OK": "WARN", "OK\n": "OK\n (muted: OSD_DOWN)\n"}),
    Sample("ceph --status", STORAGE, f"{CEPH}osd: {OSD_COUNTS}", {"3 up": "2 up", "3 in": "2 in"}),
    Sample("ceph osd stat", STORAGE, OSD_COUNTS, {"3 up": "2 up"}, True),
    Sample("ceph osd status", STORAGE, OSDS, {",up": ""}),
    Sample("multipath -ll", STORAGE, MULTIPATH, {"active ready": "failed faulty"}),
    Sample("cat /proc/mdstat", STORAGE, MDSTAT, {"[UU]": "[U_]"}),
    Sample(
        "pcs stonith sbd status", FENCING, f"{SBD_STATUS}0 a clear\n", {"clear": "reset b"}, True
    ),
    Sample(
        "drbdsetup status -s",
        STORAGE,
        f"{DRBD_8}size:1024 read:8 out-of-sync:0\n",
        {"sync:0": "sync:4"},
    ),
    Sample("cat /proc/drbd", STORAGE, "version: 9.2.8 (api:2)\nTransports (api:20): tcp\n", {}),
    Sample(
        "drbd-overview",
        STORAGE,
        "0:data/0 Connected Primary/Secondary UpToDate/UpToDate\n",
        {"UpToDate": "DUnknown"},
        True,
    ),
    Sample(
        "zpool status -t", STORAGE, ZPOOL.replace(" 0\n", " 0 (9% trimmed)\n"), {"with 0": "with 3"}
    ),
    Sample(
        "cat /proc/mdstat",
        STORAGE,
        CONTAINER,
        {"external:imsm": "1.2", "/md127": "/md9", ": active": ": inactive"},
    ),
    Sample(
        "corosync-cmapctl | grep members",
        LINK,
        JOINED,
        {"joined": "left", "= 7": "= 6", "2.status": "1.status"},
    ),
    Sample("sbd query-watchdog", FENCING, WATCHDOG + ALIAS, {"Busy: PID 1201 (sbd)": "iTCO"}),
    Sample("sbd query-watchdog", FENCING, OLD_WATCHDOG, {"Check if hogged": "No such device"}),
    Sample("pcs node attribute", MANAGER, "b: #health-azure=0\n", {"=0": "=-1000000"}, True),
    Sample("crm_mon -X", MANAGER, CRM_MON_XML, {'"1000"': '"0"', '"0"': '"INFINITY"'}),
    Sample("SAPHanaSR-showAttr", STORAGE, HANA_AFTER_MAINTENANCE, {"false": "true ", "off": "on "}),
    Sample(
        "drbd-overview",
        STORAGE,
        "0:data/0 Connected(2*) Primar/Second UpToDa/UpToDa /srv xfs 10G 33M 10G 1%\n",
        {"UpToDa": "Incons", "Connected(2*)": "Connec/C'ting", "Second": "Unknow"},
        True,
    ),
]

CONF = """\
totem {
version: 2
cluster_name: lab
}
nodelist {
node {
name: a
nodeid: 1
ring0_addr: 192.0.2.1
}
node {
name: b
nodeid: 2
ring0_addr: 192.0.2.2
}
}
quorum {
provider: corosync_votequorum
two_node: 1
}
"""
CRM = """\
node 1: a
node 2: b
primitive power stonith:fence_xvm params pcmk_host_list="a b"
primitive web apache
primitive data ocf:linbit:drbd
clone data-clone data meta promotable=true notify=true
primitive mount Filesystem
colocation near inf: mount data-clone:Promoted
property cib-bootstrap-options: cluster-name=lab
"""
STATUS = """\
Cluster name: lab
Cluster Summary:
  * Stack: corosync (Pacemaker is running)
  * Current DC: a (version 2.1.7-0f7f883) - partition with quorum
  * Last updated: Mon Mar  2 10:00:01 2026 on a
  * 2 nodes configured
  * 5 resource instances configured

Node List:
  * Online: [ a b ]

Full List of Resources:
  * power\t(stonith:fence_xvm):\t Started a
  * web\t(ocf:heartbeat:apache):\t Started b
  * Clone Set: data-clone [data] (promotable):
    * Promoted: [ a ]
    * Unpromoted: [ b ]
  * mount\t(ocf:heartbeat:Filesystem):\t Started a

Node Attributes:
  * Node: b:
    * data-data-status  \t: STREAMING|SYNC

Fencing History:
  * reboot of b successful: delegate=a, client=stonith_admin.1201, origin=a

Daemon Status:
  corosync: active/enabled
  pacemaker: active/enabled
"""
FAMILIES = {
    "corosync": {"corosync.conf": CONF},
    "pacemaker": {"corosync.conf": CONF, "lab.crm": CRM},
    "proxmox": {"corosync.conf": CONF, "storage.cfg": "dir: local\n\tpath /var/lib/vz\n"},
}
PROMPT = "root@a:~# "


def complaints(loaded):
    kinds = {NoteKind.NOW, NoteKind.WARNING, NoteKind.UNSUPPORTED}
    return [note for note in loaded.notes if note.kind in kinds]
