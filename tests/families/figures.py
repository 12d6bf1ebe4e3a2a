"""The figures in saved statuses that quorate does not judge, and why."""

import re

NAME = "it names or numbers something, and measures nothing"
CAPACITY = "capacity and load are out of scope"
CABLING = "cabling is out of scope"
ROUTING = "client routing is out of scope"
HISTORY = "it is about the past, and the present state is judged"
SUMMED_UP = "the program judges it, and reports the result in a state that is judged"
DERIVED = "it repeats or follows from what is judged"
CONFIGURED = "it is a setting, which quorate takes from the configuration"

IRRELEVANT = {
    "corosync-cfgtool": {NAME: r"(?:ID|LINK:|ring|nodeid:?) +\d+", CABLING: r"mtu: \d+"},
    "cmapctl": {NAME: r"r\(\d\)", HISTORY: "join_count.*"},
    "^ping": {NAME: r"\S+ bytes|(?:icmp_seq|ttl)=\d+", DERIVED: r".* received|time \d+ms"},
    "bonding": {NAME: "(?:addr|ID):.*", CABLING: r"(?:\(ms\)|Speed):.*", HISTORY: "Count:.*"},
    "systemctl": {NAME: r"(?:PID: |─|\[)\d+", HISTORY: "since .*|^Mar .*"},
    "qdevice|qnetd": {NAME: ".*Node ID.*|(?:node list|address):.*", CAPACITY: "clusters:.*"},
    "sbd": {NAME: r"(?:^|\[|PID )\d+"},
    "stonith history": {HISTORY: "completed=.*"},
    "node attribute": {NAME: r"rack=\d", "only a negative score is a fault": r"#health\S+=0"},
    "crm_mon": {
        CONFIGURED: r"migration-threshold=\S+",
        "only a negative score is a fault": r"#health\S+ value=\S+",
    },
    "drbd": {
        NAME: r".*version:.*|^ ?\d+:\S*|api:\d+|node-id:\d+",
        CAPACITY: r"ns:.* ep:\d+| xfs .*|(?:size|read|written):\d+",
    },
    "SAPHanaSR": {NAME: "^global .*"},
    "zpool": {
        HISTORY: r"repaired \S+ in \S+|errors on .*|\d+% trimmed",
        DERIVED: r"\d+G",
        CAPACITY: r"- +\d+%|[\d.]+x",
    },
    "ceph (?:-|osd stat)": {HISTORY: r"since \w+", SUMMED_UP: ".* exists,up", NAME: "id: .*"},
    "multipath": {NAME: r"\d+(?::\d+)+|'[^']*'", CAPACITY: r"(?:size|prio)=\w+"},
    "mdstat": {NAME: r"\[\d\]|super \S+", CAPACITY: r"\d+ blocks|bitmap:.*"},
    "etcdctl endpoint": {
        DERIVED: r'"raft_term":\d+',
        "the quota applies to the whole file": r'"dbSizeInUse":\d+|\d+ GB +\| \d+%',
        SUMMED_UP: r"[\d.]+ms",
    },
    "patronictl": {DERIVED: r'LSN": "[^"]*'},
    "redis-cli.* info": {
        NAME: r"# Server\n(?:.+\n)+|master_replid.*|,port=\d+",
        CAPACITY: r"# (?:Stats|CPU|Commandstats|Keyspace)\n(?:.+\n)+|^repl_backlog.*"
        r"|^(?:cluster_conn|client|blocked|tracking|used_memory|allocator|total_system|number_of"
        r"|maxmemory_|rss_|mem_|active_defrag|lazyfree).*",
        SUMMED_UP: r"^(?:current_|rdb_|aof_(?!enabled)|module_fork).*",
        ROUTING: "replica_announced.*",
        HISTORY: "second_repl_offset.*",
    },
    "2 -p 6379 info": {
        "only the master shows both ends of a link at one time": "repl_offset.*|connected_slaves.*"
    },
    "redis-cli.* role": {NAME: "^6379$"},
    "redis-cli.* sentinel": {
        HISTORY: r"(?:role-reported-time|epoch)\n\d+",
        ROUTING: r"replica-announced\n\d",
        CONFIGURED: r"(?:failover-timeout|parallel-syncs)\n\d+",
        "Sentinel itself redirects a replica of another master": r"master-port\n\d+",
        CAPACITY: r"link-refcount\n\d+",
    },
    "sentinel (?:replicas|sentinels)": {CONFIGURED: r"down-after-milliseconds\n\d+"},
    "pvecm status": {NAME: "(?:Date|ID):.*", DERIVED: "^Quorum:.*"},
    "pcs status$": {NAME: "Last updated:.*", DERIVED: r"\d+ [a-z ]+ configured"},
    "ha-manager status": {SUMMED_UP: "active, .*"},
    "pvesm status": {DERIVED: r"[\d.]+%"},
    "ceph osd (?:tree|pool)": {
        NAME: r"^(?:pool)? ?-?\d+",
        DERIVED: r"[\d.]+ +host",
        CAPACITY: r"[\d.]+$|pgp?_num \d+",
    },
}
"""By a pattern for the command, each reason with a pattern for the text that it excuses."""

_FIGURE = re.compile(
    r"(?P<date>\d{4}(?=-\d\d-\d\d))[\d_:-]+"
    # Addresses, versions, hashes and names have digits, but are no figures.
    r"|\d+(?:\.\d+){2,}[\w:/-]*|(?=\d*[a-f])[\da-f]{12,}|[A-Za-z_][\w.-]*"
    r"|(?P<number>\d+(?:\.\d+)?)"
)
_EXTREMES = {"number": ("999999999999", "0", "1"), "date": ("2001", "2099")}


def unjudged(command, text, read):
    """Return the undeclared figures for which no extreme value changes the result of `read`."""
    patterns = (
        p for key, own in IRRELEVANT.items() if re.search(key, command) for p in own.values()
    )
    excused = [
        range(*found.span()) for p in patterns for found in re.finditer(p, text, re.MULTILINE)
    ]
    healthy, missed = read(text), []
    for figure in _FIGURE.finditer(text):
        kind = figure.lastgroup
        if kind is None or any(figure.start() in span for span in excused):
            continue
        before, after = text[: figure.start(kind)], text[figure.end(kind) :]
        # Further members repeat the fields of the first.
        field = re.search(r'(?<=["\n,])[a-z][\w-]{3,}(?:":|=|\n)\Z', before[-40:])
        if field and re.search(rf'["\n,]{field[0]}\d', before):
            continue
        if all(read(before + value + after) == healthy for value in _EXTREMES[kind]):
            missed.append(f"{before[-30:]}<{figure[0]}>")
    return missed
