"""Tells the files of etcd from others."""

from quorate.families.kit.databases.recognition import DatabaseFiles

_ID = r"[|│]? *([0-9a-f]{12,16})(?: ?[,|│] +(?:un)?started|(?:\[unstarted\])?: (?:name|peerURLs)=)"


class EtcdFiles(DatabaseFiles):
    signs = {
        "member list": rf'{_ID}|.{{0,500}}"peerURLs"',
        "etcd manifest": r"- (?:\S*/)?etcd\s++- --",
        "etcd yaml": r"(?:initial-(?:cluster|advertise-peer-urls)|"
        r"listen-client-urls|force-new-cluster):",
        "etcd environment": r"""(?:export |Environment=["']?)?ETCD_[A-Z_]++ ?="""
        r"|(?:ExecStart=|exec )?(?:[\w/.-]*/)?etcd[ \\\r\n\t]++--?[a-z]",
        "kubernetes nodes": r"NAME +STATUS +ROLES ",
    }
    telling = ("member list", "etcd manifest", "etcd yaml", "etcd environment")
    in_compose = "etcd"
    identity = _ID
