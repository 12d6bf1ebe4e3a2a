"""An input for each note that limits a proof, grouped by the expected effect on one property.

The expectations are independent of the tables in `note_types.py`, so that they can test those.
For an `InConfig` note, the last edit must be the one that causes the note.
"""

import json

from quorate.checker.qualifiers import Effect
from tests.families.edited import example, file, fixture
from tests.families.health_outputs import OLD_WATCHDOG
from tests.families.windows.readers.availability_groups import (
    ASYNC,
    BUILD,
    LISTENER,
    MANUAL,
    SYNC,
    script,
)
from tests.families.windows.supported_designs import on_instances

CONDITION, NO_PROOF, NO_VERDICT = Effect.CONDITION, Effect.NO_PROOF, Effect.NO_VERDICT
CRASH = "survives-crash(1)"
SITE = "survives-site(1)"

TRIO = example("corosync-three-nodes.conf")
QDEVICE = example("corosync-qdevice.conf")
DRBD = example("pacemaker-drbd.crm")
STATUS = """\
root@node1:~# corosync-quorumtool
Nodes:            3
Quorate:          Yes

Votequorum information
----------------------
Expected votes:   3
Highest expected: 3
Total votes:      3
Quorum:           2
Flags:            Quorate

Membership information
----------------------
    Nodeid      Votes Name
         1          1 node1 (local)
         2          1 node2
         3          1 node3"""
RUNNING = TRIO.add("status.txt", STATUS)
TWO_RUNNING = RUNNING.sub(r" +3 +1 node3").sub("((Total votes|Nodes): +)3", r"\g<1>2")
SILENT_QDEVICE = (
    QDEVICE.add("status.txt", STATUS)
    .sub(" Quorate", " Quorate Qdevice")
    .sub("((Total votes|Nodes): +)3", r"\g<1>2")
    .sub("Votes Name", "Votes Qdevice Name")
    .sub("3 +1 node3", "0 0 Qdevice (votes 1)")
    .sub("1 node", "1 A,NV,NMW node")
)
COROSYNC = {
    (CONDITION, CRASH): {
        "needs-corosync-2": TRIO.sub("knet", "udpu\nrrp_mode: passive"),
        "log-not-read": RUNNING.add("status.txt", "root@node1:~# dmesg\nText"),
        "watchdog-busy": RUNNING.add(
            "status.txt", f"root@node1:~# sbd query-watchdog{OLD_WATCHDOG}"
        ),
        "disabled-at-boot": RUNNING.add(
            "status.txt", "root@node1:~# systemctl is-enabled corosync-qdevice\ndisabled"
        ),
        "status-only": file("status.txt", STATUS),
    },
    (NO_PROOF, CRASH): {
        "short-consensus": TRIO.sub("version: 2", "version: 2\nconsensus: 2000"),
        "rejected-config": TRIO.sub("version: 2", "version: 2\nconsensus: 6"),
        "loopback-link": TRIO.sub(r"ring0_addr: \S+1\n", "ring0_addr: 127.0.1.1\n"),
        "unusable-address": TRIO.sub(r"ring0_addr: \S+1\n", "ring0_addr: 0.0.0.0\n"),
        "loopback-beside-names": TRIO.sub(r"(_addr: )\S+(\d)\n", r"\1host\2\n").sub(
            "ring0_addr: host1", "ring0_addr: 127.0.1.1"
        ),
        "incomplete-conf": TRIO.sub(r"totem \{[^}]*\}"),
        "unstable-ring": TRIO.sub("version: 2", "version: 2\nhold: 9000"),
        "slow-qdevice": QDEVICE.sub("model: net", "model: net\ntimeout: 60000"),
        "not-quorate": RUNNING.sub("Yes", "No").sub(" Quorate"),
        "qdevice-silent": SILENT_QDEVICE,
        "corosync-not-ready": TRIO.add("links.txt", "root@node1:~# corosync-cfgtool -s"),
        "fencing-not-ready": TRIO.add("history.txt", "reboot of node2 failed: delegate=node1"),
        "node-down": TWO_RUNNING,
        "status-differs": RUNNING.sub(" Quorate", " Quorate WaitForAll"),
    },
    (NO_PROOF, "comes-back-after-crash of nfs"): {
        "manager-not-ready": DRBD.add("*", "root@nfs1:~# systemctl is-active pacemaker\nfailed"),
        "storage-not-ready": DRBD.add("*", "root@nfs1:~# drbdadm status\nnfs role:Unknown"),
    },
}

HANA = example("pacemaker-sap-hana.crm")
DISKLESS = HANA.sub(r"primitive sbd .*\n.*\n|SBD_DEVICE=.*\n|root@hana1:~# sbd (?s:.*)").sub(
    "stonith-timeout=150s", "stonith-watchdog-timeout=10s"
)
NO_SBD_FILE = DISKLESS.sub("(?s)root@hana1:~# cat /etc/sysconfig/sbd.*")
PING_RULE = DRBD.sub(
    "(?=rsc_defaults)", "location up nfs rule -inf: not_defined pingd or pingd lt 2\n"
)
RESERVING = DRBD.sub(
    r"fence_apc_snmp.*\n.*",
    'fence_scsi devices=/dev/sdb pcmk_host_list="nfs1 nfs2" meta provides=unfencing',
)
ON_SHARED_DISK = RESERVING.sub("/dev/drbd0", "/dev/sdb").sub(
    r"primitive drbd .*\n.*\n.*\n.*\n|clone drbd.*\n.*\n|(colocation|order) .*drbd.*\n"
)
SHOP = fixture("../families/pacemaker/testdata/shop.xml")
ONLINE = "".join(f'<node_state id="{n}" in_ccm="true" crmd="online"/>' for n in (1, 2, 3))
COMMANDS = """\
pcs cluster setup web a b c --start --enable
pcs stonith create pdu fence_apc_snmp ip=192.0.2.100 pcmk_host_map="a:1;b:2;c:3"
pcs resource create address IPaddr2 ip=192.0.2.10"""
SCRIPT = file("build.sh", COMMANDS)
IDLE = """\
Cluster Summary:
  * Current DC: nfs1 (version 2.1.5) - partition with quorum
Node List:
  * Online: [ nfs1 nfs2 ]"""
DEVICES = """\
fence-nfs1 (stonith:fence_ipmilan): Started nfs2
fence-nfs2 (stonith:fence_ipmilan): Started nfs1
pdu (stonith:fence_apc_snmp): Started nfs1"""
SERVICES = """\
Resource Group: nfs:
mount (ocf:heartbeat:Filesystem): Started nfs1
server (ocf:heartbeat:nfsserver): Started nfs1
address (ocf:heartbeat:IPaddr2): Started nfs1
Clone Set: drbd-clone [drbd] (promotable):
Promoted: [ nfs1 ]
Unpromoted: [ nfs2 ]"""
PACEMAKER = {
    (CONDITION, CRASH): {
        "no-corosync-conf": DRBD.sub("(?s)root@nfs1:~# cat .*"),
        "diskless-sbd": NO_SBD_FILE.sub("stonith-watchdog-timeout=10s", "stonith-timeout=150s"),
        "several-files": SHOP.add("old.crm", "node 1: a\nnode 2: b\nprimitive app Dummy"),
        "second-status": SHOP.sub("<status ?/>", f"<status>{ONLINE}</status>").add(
            "status.txt", IDLE.replace("nfs1", "east").replace("nfs2", "west")
        ),
        "maybe-cut-short": DRBD.sub(r"property .*\n.*\n.*\n"),
        "build-script": SCRIPT,
        "build-guide": file(
            "guide.md", f"# Setup\n\nRun these commands:\n\n```sh\n{COMMANDS}\n```"
        ),
        "bootstrap-defaults": file("build.sh", "crm cluster init -y -n web").add(
            "given.with.toml", 'nodes = ["a", "b", "c"]'
        ),
    },
    (NO_PROOF, CRASH): {
        "broken-fencing": DRBD.sub("ip=192.0.2.101"),
        "cluster-not-ready": DRBD.add("status.txt", IDLE.replace("with", "WITHOUT")),
        "not-started": SCRIPT.sub(" --start"),
        "pcs-may-refuse": SCRIPT.add("*", "pcs property set no-quorum-policy=Stop"),
        "undefined-host": SCRIPT.add("*", "ssh $HOST pcs resource create app Dummy"),
    },
    (CONDITION, "comes-back-after-crash of nfs"): {
        "clustered-array": DRBD.sub(
            "(?=rsc_defaults)",
            "primitive md mdraid md_dev=/dev/md0\nclone mds md\norder o Mandatory: mds nfs\n",
        ),
        "ipmi-only": DRBD.sub(r"(?<=nfs\d) pdu"),
        "no-host-list": DRBD.sub(r'pcmk_host_map="\S+'),
        "long-random-delay": DRBD.sub("pcmk_delay_base=15s", "pcmk_delay_max=900s"),
        "no-fence-password": DRBD.sub(r"fence_apc_snmp( \\\s+params)", r"fence_apc\1 username=a"),
        "ping-score-unknown": PING_RULE.sub(
            "(?=rsc_defaults)", "primitive p ocf:pacemaker:ping host_list=removed\nclone pings p\n"
        ),
    },
    (NO_PROOF, "comes-back-after-crash of nfs"): {
        "no-ping-resource": PING_RULE,
        "no-lock-manager": DRBD.sub("fstype=xfs", "fstype=gfs2"),
        "slow-fencing": DRBD.add("given.with.toml", "measured.fencing = 61"),
        "address-not-colocated": DRBD.sub(
            "server address", "server\norder o Mandatory: nfs address"
        ),
        "address-on-standby": DRBD.sub(
            "server address", "server\ncolocation c inf: address drbd-clone"
        ),
        "unattached-address": DRBD.sub("server address", "server\nprimitive web apache"),
        "no-promotion-score": DRBD.add("status.txt", IDLE)
        .add("status.txt", DEVICES)
        .add("status.txt", SERVICES)
        .add("status.txt", "Node Attributes:\n  * Node: nfs1:\n    * master-drbd : 10000"),
        "resource-not-running": DRBD.add("status.txt", IDLE).add("status.txt", DEVICES),
        "fence-device-stopped": DRBD.add("status.txt", IDLE).add("status.txt", SERVICES),
        "address-of-node": DRBD.sub(r"(IPaddr2[^=]+)=[\d.]+", r"\1=192.0.2.1"),
    },
    (NO_PROOF, "comes-back-after-site of address"): {
        "bmc-in-lost-site": file(
            "lab.crm",
            "".join(
                f"node {n}: n{n}\nprimitive bmc{n} stonith:fence_ipmilan ip=192.0.2.{n} "
                f"pcmk_host_list=n{n}\n"
                for n in (1, 2, 3)
            )
            + "primitive address IPaddr2\nproperty stonith-enabled=true",
        ).add(
            "given.with.toml",
            'sites = ["A", "B", "C"]\nsurvives.site = 1\nnodes = [{ name = "n1", site = "A" }, '
            '{ name = "n2", site = "B" }, { name = "n3", site = "C" }]',
        ),
    },
    (NO_PROOF, "survives-partition(1)"): {
        "short-fencing-lead": DRBD.sub("base=15s", "base=1s"),
        "short-priority-delay": DRBD.sub("cluster-name=nfs", "priority-fencing-delay=20").sub(
            "resource-stickiness=100", "priority=1"
        ),
    },
    (CONDITION, "comes-back-after-crash of address"): {
        "no-sbd-devices": HANA.sub("external/sbd", "fence_sbd"),
        "watchdog-time-unknown": NO_SBD_FILE,
    },
    (NO_PROOF, "comes-back-after-crash of address"): {
        "short-fencing-timeout": HANA.sub("stonith-timeout=150s", "stonith-timeout=35s").sub(
            "hana1:15s", "hana1:5s"
        ),
    },
    (NO_PROOF, "comes-back-after-crash of drbd-clone"): {"needs-notify": DRBD.sub(" notify=true")},
    (CONDITION, "comes-back-after-crash of database-clone"): {
        "hidden-notify": HANA.sub("suse:SAPHana ", "heartbeat:mysql ").sub(
            "promotable=true", "promotable=true notify=removed"
        ),
    },
    (NO_PROOF, "comes-back-after-crash of database-clone"): {
        "no-notify": HANA.sub("suse:SAPHana ", "heartbeat:mysql "),
        "extreme-time": HANA.sub("stonith-enabled=true", "transition-delay=1h"),
    },
    (CONDITION, "comes-back-after-crash of web"): {
        "pcs-config-only": fixture("../families/pacemaker/testdata/shop.pcs-0.12.txt"),
    },
    (CONDITION, "no-dual-activity of nfs"): {
        "fabric-fencing": ON_SHARED_DISK,
        "ticket": DRBD.sub("(?=rsc_defaults)", "rsc_ticket with-ticket site: nfs\n"),
    },
    (NO_PROOF, "no-dual-activity of address"): {
        "short-watchdog-wait": DISKLESS.sub("watchdog-timeout=10s", "watchdog-timeout=8s"),
        "short-msgwait": HANA.sub(": 30", ": 20"),
    },
    (NO_PROOF, "no-dual-activity of nfs"): {
        "fencing-cycles": DRBD.sub("ip=192.0.2.101", "ip=192.0.2.101 method=cycle"),
        "unfenced-disk": ON_SHARED_DISK.sub("devices=/dev/sdb", "devices=/dev/sdc"),
        "storage-may-be-unfenced": RESERVING,
        "used-twice": DRBD.sub("group nfs mount", "clone mounts mount\ngroup nfs"),
    },
}

CEPH = example("proxmox-ceph")
PAIR = example("proxmox-pair")
PASTED = file(
    "terminal.txt",
    STATUS.replace("corosync-quorumtool", "pvecm status")
    + """
root@node1:~# pvecm nodes
Membership information
----------------------
    Nodeid      Votes Name
         1          1 node1 (local)
         2          1 node2
         3          1 node3
root@node1:~# cat /etc/pve/ha/resources.cfg
vm: 101
root@node1:~# cat /etc/pve/ha/rules.cfg
root@node1:~# cat /etc/pve/storage.cfg
nfs: nas
\tserver 192.0.2.9
\texport /guests
\tcontent images
root@node1:~# qm config 101
scsi0: nas:101/vm-101-disk-0.raw""",
)
PROXMOX = {
    (CONDITION, CRASH): {"no-ha-resources": CEPH.without("ha/*")},
    (NO_PROOF, CRASH): {
        "slow-membership": CEPH.sub("config_version: 1", "token: 40000"),
        "long-qdevice-wait": PAIR.sub(
            "model: net", "model: net\ntimeout: 50000\nsync_timeout: 90000"
        ),
    },
    (CONDITION, "comes-back-after-crash of vm:101"): {
        "monitor-outside": CEPH.sub("mon.pve3", "mon.other").sub(
            "(?<!addr: )192.0.2.3", "203.0.113.1"
        ),
        "default-timeouts": PASTED,
        "no-datacenter-cfg": PASTED,
        "storage-assumed": CEPH.without("ceph-pools.txt"),
        "bridge-assumed": CEPH.add("*/101.conf", "net0: virtio,bridge=guests"),
        "snapshots-not-shown": PAIR.add("*/101.conf", "parent: old"),
        "file-replaces-output": CEPH.add(
            "terminal.txt", "root@pve1:~# cat /etc/pve/ha/resources.cfg\nvm: 101"
        ),
        "usb-device": CEPH.add("*/101.conf", "usb0: host=1234:5678"),
        "osd-hosts": CEPH.without("ceph-osds.txt"),
    },
    (NO_PROOF, "comes-back-after-crash of vm:101"): {
        "dropped-rule": CEPH.sub("vm:101,vm:102", "vm:101"),
        "skipped-entry": CEPH.add("ha/resources.cfg", "\nnonsense"),
        "agent-silent": CEPH.add(
            "ha/manager_status",
            '{"master_node": "pve1", "service_status": {"vm:101": {"state": "started"}}}',
        ),
        "unprotected-guest": CEPH.sub("content images", "content rootdir"),
    },
    (NO_VERDICT, "comes-back-after-crash of vm:101"): {
        "unknown-node-folder": CEPH.sub("name: pve1", "name: pve4"),
    },
}

ZONES = example("etcd-three-zones")
PODS = example("etcd-kubernetes.yaml")
ETCD = {
    (CONDITION, CRASH): {
        "initial-cluster": ZONES.without("member-list.txt"),
    },
    (NO_PROOF, CRASH): {
        "members-down": ZONES.sub("cp3    Ready   ", "cp3    NotReady"),
        "corrupt-member": ZONES.add("alarms.txt", "memberID:1 alarm:CORRUPT"),
        "stale-member": ZONES.sub("cp3 +Ready.*"),
        "cannot-start": ZONES.add("*/etcd.yml", "election-timeout: 400"),
        "separate-clusters": example("patroni-synchronous").add(
            "db1/etcd.yml", "force-new-cluster: true"
        ),
        "cannot-connect": ZONES.sub("listen-peer-urls.*"),
    },
    (NO_PROOF, SITE): {"no-zone": ZONES.sub("zone-c")},
}

POSTGRES = example("patroni-synchronous")
REQUIRED_WATCHDOG = "watchdog: {mode: required}"
ONE_API_SERVER = "\n---\n".join(
    f"apiVersion: v1\nkind: Node\nmetadata: {{name: {name}, labels: "
    f"{{kubernetes.io/hostname: {name}, node-role.kubernetes.io/{role}: ''}}}}"
    for name, role in (("a", "control-plane"), ("b", "worker"), ("c", "worker"), ("d", "worker"))
)
PATRONI = {
    (CONDITION, CRASH): {
        "members-from-files": POSTGRES.without("patronictl-list.txt"),
        "pending-change": POSTGRES.add("patronictl-list.txt", " Switchover scheduled at: 2031"),
        "merged-files": POSTGRES.add("db3/tags.yml", "tags:\n  nofailover: false"),
        "early-automatic-watchdog": POSTGRES.add("show-config.yml", "failsafe_mode: true").add(
            "*/patroni.yml", "watchdog: {safety_margin: -1}"
        ),
        "slow-etcd-election": POSTGRES.add("*/etcd.yml", "election-timeout: 9000"),
        "watchdog-device": POSTGRES.add("*/patroni.yml", "watchdog: {mode: required}"),
    },
    (CONDITION, "no-dual-activity"): {
        "short-ttl": POSTGRES.sub("mode: true", "mode: false")
        .sub("Sync Standby", "Replica     ")
        .sub("ttl: 30", "ttl: 20")
    },
    (NO_PROOF, CRASH): {
        "members-down": POSTGRES.sub("streaming", "stopped  "),
        "no-watchdog": fixture("deployments/patroni-on-volumes").add("db.yml", REQUIRED_WATCHDOG),
        "early-given-watchdog": POSTGRES.add("show-config.yml", "failsafe_mode: true")
        .add("*/patroni.yml", "watchdog: {safety_margin: -1}")
        .add("given.with.toml", 'nodes = [{name = "db1", watchdog = "hardware"}]'),
        "one-api-server": fixture("deployments/zalando-defaults").add("nodes.yaml", ONE_API_SERVER),
        "cannot-lead": POSTGRES.add(
            "*/patroni.yml", "watchdog: {mode: required, safety_margin: 25}"
        ),
        "built-image": fixture("deployments/built-image-one-database")
        .without("image/*")
        .sub("build: ./image", "image: example/patroni"),
    },
}

REDIS = example("sentinel-three-hosts")
COMPOSE = fixture("deployments/published-ports")
SENTINEL = {
    (CONDITION, CRASH): {
        "no-member": REDIS.add("cache4/redis.conf", "replicaof other 6379\nappendonly yes"),
        "container-names": fixture("formation/container-names"),
        "redis-version": REDIS.sub(".*change-me").add("*/redis.conf", "bind 0.0.0.0"),
        "hidden-passwords": REDIS.sub("change-me", "hidden"),
    },
    (CONDITION, "no-split-brain"): {"file-rewritten": COMPOSE},
    (NO_PROOF, "no-split-brain"): {
        "file-not-kept": COMPOSE.sub(r" +echo .*\n", "")
        .sub(r"( +)(- sh\n +- -c\n.*\n.*\n)", r"\1\2\1volumes: [./s.conf:/data/s.conf]\n")
        .add("s.conf", "sentinel monitor carts 203.0.113.7 6379 2")
    },
    (NO_PROOF, CRASH): {
        "unsaved-setting": REDIS.add("cache2/config-get.txt", "appendonly\nno\nsave\n"),
        "short-down-after": REDIS.sub("10000", "500"),
        "cannot-save": REDIS.add("cache1/info.txt", "rdb_last_bgsave_status:err"),
        "not-ready": REDIS.add("ckquorum.txt", "OK 2 usable Sentinels."),
        "masterauth": REDIS.sub(r"(?s)(replica-announce-ip cache1.*)masterauth \S+", r"\1"),
        "denied-command": REDIS.add("*/redis.conf", 'rename-command CONFIG ""'),
        "redis-startup": REDIS.add("*/redis.conf", "loglevel info"),
        "chained-replica": example("sentinel-three-hosts").add(
            "cache3/redis.conf", "replicaof cache2 6379"
        ),
        "redis-link": REDIS.add("*/redis.conf", "bind-source-addr 127.0.0.1"),
        "protected-mode": REDIS.sub(".*change-me"),
        "host-names": REDIS.sub("sentinel resolve-hostnames yes"),
        "announced-elsewhere": REDIS.add("cache2/redis.conf", "replica-announce-port 7000"),
    },
}

KUBESPRAY = fixture("deployments/kubespray-two")
HOOK = PODS.sub("( +)env:", r"\1lifecycle: {preStop: {exec: {command: [/hook.sh]}}}\n\1env:")
DATABASES = {
    (CONDITION, CRASH): {
        "similar-workloads": PODS.sub(
            "(?s).+", lambda m: f"{m[0]}---\n{m[0].replace('kv', 'other')}"
        ).add("given.with.toml", 'name = "kv"'),
        "stop-hook": HOOK,
        "unused-files": COMPOSE.add("old/redis.conf", "appendonly yes\nreplicaof other 6379"),
        "unseen-file": POSTGRES.without("show-config.yml"),
        "ansible-roles": KUBESPRAY,
        "compose-hosts": COMPOSE,
        "unknown-service": COMPOSE.add("*", "  shop: {image: example/shop}"),
    },
    (CONDITION, "no-loss-on-restart"): {"anonymous-volume": COMPOSE},
    (NO_PROOF, "survives-rolling-restart"): {
        "disabled-service": REDIS.add(
            "cache1/unit.txt",
            "● redis.service - Redis\n"
            "     Loaded: loaded (/lib/systemd/system/redis.service; disabled; preset: enabled)\n"
            "     Active: active (running) since Mon 2025-01-06 10:00:00 UTC; 1h ago",
        ).add("given.with.toml", "[survives]\nrolling-restart = 1")
    },
    (CONDITION, "drain-can-finish"): {"primary-budget": fixture("deployments/zalando-defaults")},
    (NO_PROOF, CRASH): {
        "unknown-topology": PODS.sub("kubernetes.io/hostname", "rack"),
        "unschedulable-pods": PODS.add(
            "*",
            "---\napiVersion: v1\nkind: Node\n"
            "metadata: {name: a, labels: {kubernetes.io/hostname: a}}",
        ),
        "pods-not-ready": fixture("deployments/etcd-pods-share-a-node").sub("kv-2   1", "kv-2   0"),
        "unresolved-pod": fixture("formation/service-misnamed.yaml"),
        "network-policy": fixture("formation/egress-without-dns.yaml"),
        "start-hook": HOOK.sub("preStop", "postStart"),
        "doubtful-setting": POSTGRES.add("show-config.yml", "failsafe_mode: true").sub(
            "restapi:\n", "restapi:\n  allowlist: [127.0.0.1]\n"
        ),
        "unhealthy-status": ZONES.add("alarms.txt", "memberID:1 alarm:NOSPACE"),
        "outline-only": PODS.sub("replicas: 3", "replicas: 2")
        .sub(r"- etcd(\s+- --.*)+", "- /generate.sh")
        .sub("POD", "ETCD_NAME"),
        "broken-deployment": fixture("formation/same-host-port"),
        "blocked-start": fixture("formation/ordered-ready.yaml"),
        "ansible-vault": KUBESPRAY.add("group_vars/all.yml", "$ANSIBLE_VAULT;1.1;AES256\n00"),
        "swarm-placement": fixture("deployments/swarm-placement")
        .sub("hostname", "labels.side")
        .sub("side == right", "disk == ssd"),
        "etcd-in-pods": fixture("deployments/prompt-of-a-container"),
        "members-in-pods": REDIS.sub(r"cache(\d)", r"cache-\1.cache.default.svc.cluster.local"),
        "skipped-service": COMPOSE.add(
            "*", "  setup: {image: redis, command: redis-cli -h main config set appendonly no}"
        ),
    },
}

HYPER_V = example("hyper-v.toml")
STRETCHED = example("stretched-cluster.toml")
SQL = example("failover-cluster-instance.toml").sub(r"SQL Server \(MSSQLSERVER\)", "SQL")
LOOSE_DISK = SQL.sub(r" and \[Log disk\]|writes_to.*")
SHARE = HYPER_V.sub("and-disk", "and-file-share").sub('"Witness disk"', r"'\\\\files\\witness'")
EXPORT = fixture("windows/two-node-hyper-v.json")
LISTS = fixture("windows/file-server.txt")
TABLES = fixture("windows/printed-tables.txt")
GROUP = fixture("windows/sql-availability-group.json")
NEW_CLUSTER = file("build.ps1", "New-Cluster -Name C -Node A,B,D -NoStorage")
WITH_COPY = (("SQL1", SYNC, "AUTOMATIC"), ("SQL2", SYNC, "AUTOMATIC"), ("SQL3", ASYNC, "MANUAL"))
WITH_SCRIPT = file("build.ps1", BUILD).add("group.sql", script())
NODE_NAMES = file(
    "terminal.txt",
    "PS C:\\> Get-ClusterQuorum | fl *\n\nQuorumType : NodeMajority\nQuorumResource :\n\n"
    "PS C:\\> Get-ClusterNode | ft Name\n\nName\n----\nEAST\nWEST",
)
REPLICA = {
    "availability_mode_desc": "SYNCHRONOUS_COMMIT",
    "failover_mode_desc": "AUTOMATIC",
    "is_failover_ready": 0,
}


def changed(name, export=EXPORT, **values):
    """Set properties of the objects with this name in a JSON export."""

    def change(row):
        return row | values if row.get("Name") == name else row

    return export.sub("(?s).+", lambda text: json.dumps(json.loads(text[0], object_hook=change)))


def added(listing, export=EXPORT, **values):
    """Add an object to a listing of a JSON export."""
    return export.sub(rf'"{listing}": \[', rf"\g<0>{json.dumps(values)},")


def omitted(*keys):
    """Remove properties from all objects of the JSON export."""

    def omit(row):
        return {key: value for key, value in row.items() if key not in keys}

    return EXPORT.sub("(?s).+", lambda text: json.dumps(json.loads(text[0], object_hook=omit)))


def with_resource(kind, group, export=EXPORT):
    return added("Resources", export, Name="New", ResourceType=kind, OwnerGroup=group)


RIVALS = changed("APP01", AntiAffinityClassNames=["domain controllers"])
RACKS = EXPORT.sub(
    r'"(HV0\d)",\s+"Type": "Node",\s+"ParentName": null',
    r'"\1", "Type": "Node", "ParentName": "Rack \1"}, {"Name": "Rack \1", "Type": "Rack"',
)
WINDOWS = {
    (CONDITION, CRASH): {
        "witness-address": SHARE.sub("files", "192.0.2.9"),
        "sites-not-checked": fixture("windows/sql-two-subnets.json"),
        "output-not-read": EXPORT.add("quorum.txt", "Ask about the witness."),
        "unknown-lines": LISTS.add("*", "\nPS C:\\> Get-ClusterNetwork\na stray witness"),
        "bare-node-names": NODE_NAMES,
        "witness-unknown": omitted("QuorumResource", "Resources", "WitnessDynamicWeight"),
        "witness-owners": LISTS,
        "lost-list": LISTS.add(
            "owners.csv", '"ClusterObject","OwnerNodes"\n"Cluster Disk 1","System.Object[]"'
        ),
        "lost-sites": LISTS.add(
            "nodes.csv", "Name,NodeWeight,FaultDomain\nFS1,1,System.Object[]\nFS2,1,System.Object[]"
        ),
        "pool-per-site": STRETCHED.sub("volumes =", 'pool = "P"\nvolumes ='),
        "copy-per-rack": STRETCHED.sub("(?m)^version = .*", 'version = "2025"').sub(
            "volumes =",
            'pool = "P"\ncampus = true\n'
            'virtual_disks = [{ name = "Volume1", resiliency = "two-way-mirror" }]\nvolumes =',
        ),
        "unknown-pool": changed("HVCLUSTER", S2DEnabled=1),
        "unknown-volume-resiliency": fixture("windows/storage-spaces-direct.json"),
        "unknown-version": NODE_NAMES,
        "inferred-version": TABLES,
        "default-votes": omitted("NodeWeight"),
        "default-dynamic-quorum": omitted("DynamicQuorum"),
        "default-quorum-type": LISTS.sub("QuorumType .*"),
        "powershell-script": NEW_CLUSTER,
        "witness-like-dfs": SHARE.sub("files", "example.org"),
        "script-nodes": NEW_CLUSTER.sub("A,B,D", "(Get-Content nodes.txt)").add(
            "given.with.toml", 'nodes = ["A", "B", "D"]'
        ),
        "parameters-not-read": changed("Cluster Name", ParametersFailed=True),
        "racks-not-checked": RACKS,
        "other-fault-domains": fixture("windows/everything.json").sub("Paused", "Up"),
    },
    (NO_PROOF, CRASH): {
        "s2d-disk-witness": HYPER_V.sub("volumes =", 'pool = "Pool"\nvolumes ='),
        "node-down": changed("HV02", State="Down"),
        "witness-offline": changed("Cloud Witness", State="Failed"),
        "current-votes": changed("HV02", DynamicWeight=0),
        "quorum-forced": changed("HVCLUSTER", FixQuorum=1),
        "early-site-pools": STRETCHED.sub('"2022"', '"2019"').sub(
            "volumes =", 'pool = "P"\npool_per_site = true\nvolumes ='
        ),
        "witness-probably-dfs": SHARE.sub("files", r"example.org\\\\dfs"),
        "unhealthy": fixture("windows/exchange-dag.json").add("networks.csv", "Name,State\nA,Down"),
        "witness-not-read": NEW_CLUSTER.add("*", "Set-ClusterQuorum @options"),
    },
    (NO_VERDICT, CRASH): {
        "witness-on-cluster": SHARE.sub("files", "VM1"),
        "witness-on-dfs": SHARE.sub('"HV1"', '"HV1.example.org"').sub("files", "example.org"),
        "one-node-listed": NODE_NAMES.sub(
            "(?s)PS [^\n]*Get-ClusterNode.*", "Name : EAST\nState : Up\nNodeWeight : 1"
        ),
    },
    (CONDITION, SITE): {"witness-site": STRETCHED.sub("and-cloud", "and-file-share")},
    (CONDITION, "recovers"): {
        "unused-group-script": NEW_CLUSTER.add("unused.sql", script()),
        "unreadable-row": NODE_NAMES.add(
            "*",
            "\nPS C:\\> Get-ClusterGroup\n\n"
            "Name OwnerNode State\n---- --------- -----\n"
            "Web  EAST      Online\nDatabaseEAST   Online",
        ),
        "incomplete-roles": omitted("Groups"),
        "empty-roles": added("Groups", Name="Spare"),
        "other-roles": with_resource("Physical Disk", "Spare", added("Groups", Name="Spare")),
        "application-in-core-group": with_resource("Generic Service", "Cluster Group"),
    },
    (NO_PROOF, "recovers"): {
        "script-roles": NEW_CLUSTER.add("*", "Add-ClusterFileServerRole @options"),
        "group-not-read": WITH_SCRIPT.sub("DB_FAILOVER", "NEW_OPTION"),
        "replica-without-node": WITH_SCRIPT.sub("N'SQL2", "N'SQL9"),
    },
    (CONDITION, "comes-back-after-crash of Shop"): {
        "group-source": WITH_SCRIPT,
        "replica-setup": WITH_SCRIPT,
        "listener-subnets": WITH_SCRIPT.add("group.sql", LISTENER.format("('2001:db8::1')")),
    },
    (NO_PROOF, "comes-back-after-crash of Shop"): {
        "replica-cut-off": WITH_SCRIPT.sub("//SQL2", "//SQL1"),
        "replica-not-joined": WITH_SCRIPT.add(
            "group.sql", ":Connect SQL3\nALTER AVAILABILITY GROUP Shop JOIN"
        ),
        "too-many-synchronous": file("build.ps1", BUILD.replace("SQL3", "SQL3,SQL4,SQL5,SQL6")).add(
            "group.sql", script([(f"SQL{number}", SYNC, "AUTOMATIC") for number in range(1, 7)])
        ),
        "overridden-group-script": file("build.ps1", BUILD)
        .add("named.sql", script())
        .add(
            "given.with.toml",
            '[[groups]]\nname = "Shop"\nresources = ["R"]\n'
            'automatic_failover_set = ["SQL1", "SQL2"]',
        ),
        "address-in-one-subnet": WITH_SCRIPT.add(
            "group.sql", LISTENER.format("('<ip>', '<mask>')")
        ).add(
            "given.with.toml",
            'nodes = [{ name = "SQL1", subnets = ["East"] }, '
            '{ name = "SQL2", subnets = ["West"] }]',
        ),
        "no-takeover": file("group.sql", script(MANUAL)),
        "no-spare-secondary": file(
            "group.sql", script(options="REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT = 1")
        ),
    },
    (CONDITION, "can-run-without-site of VM1"): {
        "data-site": STRETCHED.sub(r"\[\[storage\]\].*\n.*\n.*\n.*").add(
            "*", 'possible_owners = ["HV1", "HV3"]'
        ),
    },
    (CONDITION, "offline-in-reverse of SQL"): {
        "unused-disk": LOOSE_DISK,
        "disk-of-other-service": LOOSE_DISK.add(
            "*",
            '[[groups.resources]]\nname = "DTC"\ndepends_on = "[Log disk] and [SQL Network Name]"\n'
            'kind = "Distributed Transaction Coordinator"',
        ),
    },
    (CONDITION, "offline-in-reverse of VM1"): {
        "vm-data-unknown": HYPER_V.sub("live", "quick").add(
            "*", '[[groups.resources]]\nname = "VM2"\nkind = "Virtual Machine"'
        ),
    },
    (CONDITION, "comes-back-after-crash of DC01"): {
        "vm-storage-assumed": omitted("DependsOnSharedVolumes"),
        "address-network": with_resource("IP Address", "DC01").add(
            "interfaces.csv", "Node,Network\nHV01,East\nHV02,East\nHV02,West"
        ),
        "copies-complete": with_resource("Storage Replica", "APP01"),
        "not-online": changed("Virtual Machine DC01", State="Offline"),
        "default-dependencies": with_resource("Generic Service", "DC01"),
        "no-owner-lists": omitted("PossibleOwners", "PreferredOwners"),
        "no-preferred-owners": omitted("PreferredOwners"),
        "volume-owners": EXPORT.sub(r'(?<="IsClusterSharedVolume": true,)[^\]]*\],'),
        "default-anti-affinity": omitted("ClusterEnforcedAntiAffinity"),
        "default-properties": omitted("RestartAction"),
        "no-role-rules": omitted("AffinityRules", "GroupSets"),
        "unknown-type": with_resource("Novelty", "DC01"),
        "shared-enclosures": with_resource(
            "Storage Pool", "Cluster Group", changed("HVCLUSTER", S2DEnabled=0)
        ),
    },
    (CONDITION, "completes of Printers"): {
        "no-possible-owners": fixture("windows/print-server-2008-r2.log"),
    },
    (NO_VERDICT, "completes of FILES"): {
        "cut-value": LISTS.sub(r"(DependencyExpression *: .{5}).*", r"\1..."),
    },
    (NO_PROOF, "anti-affinity of DC01"): {
        "running-together": RIVALS,
    },
    (NO_PROOF, "failback-happens of DC01"): {
        "contested-owner": added("Nodes", RIVALS, Name="HV03", NodeWeight=1)
        .sub(r'"HV02"\]', '"HV02", "HV03"]')
        .sub('(EnforcedAntiAffinity|AutoFailbackType)": 0', r'\1": 1')
        .sub(r'(?<="PreferredOwners": )\[\]', '["HV01"]'),
    },
    (CONDITION, "planned-keeps-memory of DC01"): {
        "default-offline-action": omitted("OfflineAction"),
        "no-drain-on-shutdown": changed("HVCLUSTER", DrainOnShutdown=0),
    },
    (CONDITION, "vm-runs-once of DC01"): {
        "default-resiliency": omitted("ResiliencyDefaultPeriod"),
        "vm-on-file-server": changed(
            "Virtual Machine Configuration DC01", Parameters={"VmStoreRootPath": r"\\files\vms"}
        ),
    },
    (CONDITION, "right-owner of SOFS01"): {"scale-out": fixture("windows/file-services.json")},
    (CONDITION, "comes-back-after-crash of G"): {
        "follows-instance": SHARE.sub("(?s).+", on_instances()),
        "replica-hosts": SHARE.sub("(?s).+", on_instances('automatic_failover_set = ["A"]')),
        "script-address": NEW_CLUSTER.add(
            "*",
            "Add-ClusterServerRole G -StaticAddress 10.0.0.2\n"
            "Get-ClusterResource 'IP Address 10.0.0.2' | Set-ClusterParameter Address 10.9.9.2",
        ),
    },
    (CONDITION, "no-dual-activity of AG1"): {"unknown-lease": GROUP},
    (CONDITION, "comes-back-after-crash of AG1"): {"in-sync": example("availability-group.toml")},
    (CONDITION, "can-recover-by-hand of VM1"): {
        "replication-source": STRETCHED.sub('"synchronous"', '"asynchronous"').sub(
            r'"East"(?=, "West"\]\nnodes)', '{ name = "East", manual_failover = true }'
        )
    },
    (NO_PROOF, SITE): {
        "witness-disk-site": STRETCHED.sub("and-cloud", "and-disk"),
        "volume-in-one-site": STRETCHED.sub(r'(?s), "West"\]\nreplication.*', "]"),
    },
    (NO_PROOF, "can-recover-by-hand of VM1"): {
        "mixed-replication": STRETCHED.sub(r"(volumes|writes_to) = \[", r'\g<0>"Log", ')
        .sub(r'"West"(?=\]\nnodes)', '{ name = "West", manual_failover = true }')
        .add(
            "stretched-cluster.toml",
            '[[storage]]\nname = "Log"\nsites = ["East", "West"]\nreplication = "asynchronous"',
        )
    },
    (NO_PROOF, "can-recover-by-hand of AG1"): {
        "listener-owners": example("availability-group-dr.toml").sub(
            'kind = "Network Name"', 'kind = "Network Name"\npossible_owners = ["SQL1", "SQL2"]'
        )
    },
    (NO_PROOF, "can-recover-by-hand of Shop"): {
        "copy-cut-off": file("build.ps1", BUILD)
        .add("group.sql", script(WITH_COPY).replace("//SQL3", "//SQL2"))
        .add(
            "given.with.toml",
            'sites = ["Main", { name = "Recovery", manual_failover = true }]\n'
            'nodes = [{ name = "SQL1", site = "Main" }, { name = "SQL2", site = "Main" }, '
            '{ name = "SQL3", site = "Recovery" }]',
        ),
    },
    (CONDITION, "can-be-drained of Shop"): {
        "primary-replica": file("build.ps1", BUILD)
        .add("group.sql", script(WITH_COPY))
        .sub(":Connect SQL1"),
    },
    (NO_PROOF, "can-be-drained of AG1"): {
        "primary-not-automatic": example("availability-group-dr.toml").sub(
            r"replicas = [^]]*]",
            'hosted_by = ["SQL3", "SQL1", "SQL2"]\nautomatic_failover_set = ["SQL1", "SQL2"]',
        ),
    },
    (CONDITION, "data-in-reach of VM1"): {"replication-mode": STRETCHED.sub("replication = .*")},
    (NO_PROOF, "can-commit-after-crash of AG1"): {
        "replica-behind": changed(
            "AG1",
            GROUP,
            Replicas=[
                REPLICA
                | {"node_name": n, "replica_server_name": n, "failover_mode_desc": "MANUAL"}
                | {"required_synchronized_secondaries_to_commit": 1}
                for n in ("SQL1", "SQL2", "SQL3")
            ],
        ),
    },
    (NO_PROOF, "comes-back-after-crash of AG1"): {
        "replica-not-ready": changed(
            "AG1",
            GROUP,
            Replicas=[
                REPLICA | {"node_name": n, "replica_server_name": n} for n in ("SQL1", "SQL2")
            ],
        ),
    },
    (NO_PROOF, "offline-in-reverse of SQL"): {
        "missing-dependency": SQL.sub(r'depends_on = "\[SQL IP Address\]"'),
    },
    (NO_PROOF, "comes-back-after-crash of DC01"): {
        "misplaced-role": changed("Virtual Machine DC01", PossibleOwners=["HV02"]),
        "resource-not-ready": changed("Virtual Machine DC01", State="Failed"),
    },
}

COMMON = {
    (NO_PROOF, "survives-isolation(1)"): {"unused-supplement": TRIO.add("a.toml", "sites = []")},
    (CONDITION, SITE): {"no-site": STRETCHED.sub('"HV4", site = "West"', '"HV4"')},
    (NO_PROOF, SITE): {
        "empty-site": example("etcd-three-zones").add("given.with.toml", 'sites = ["Office"]'),
    },
    (NO_PROOF, CRASH): {
        "unchecked-requirement": TRIO.add("given.with.toml", "survives.availability = 99.9"),
        "rejected-value": TRIO.sub("version: 2", "version: 2\ntoken: 5s"),
        "members-conflict": example("pacemaker-sap-hana.crm").add(
            "*.crm", "root@hana2:~# cat /etc/sysconfig/sbd\nSBD_DEVICE=/dev/sdz"
        ),
        "not-read": REDIS.add("tune.sh", "redis-cli config set save 1"),
        "empty-file": CEPH.add("ha-status.txt", ""),
        "other-cluster": CEPH.add(
            "windows.toml", 'nodes = ["A"]\n[quorum]\nmode = "node-majority"'
        ),
    },
    (NO_VERDICT, CRASH): {"not-modelled": REDIS.add("*/sentinel.conf", "novelty yes")},
}

CASES = {
    "common": COMMON,
    "windows": WINDOWS,
    "corosync": COROSYNC,
    "pacemaker": PACEMAKER,
    "proxmox": PROXMOX,
    "deployment": DATABASES,
    "etcd": ETCD,
    "patroni": PATRONI,
    "sentinel": SENTINEL,
}
"""The cases by the package that declares their notes. A `given.with.toml` is passed to `--with`."""
