"""Tells the files of Redis, Valkey and Sentinel from others."""

from quorate.families.kit.databases.recognition import DatabaseFiles

_MONITOR = r"""(?i:sentinel[ \t]++monitor)[ \t]++["']?([^\s"']+)"""


class SentinelFiles(DatabaseFiles):
    signs = {
        "sentinel.conf": _MONITOR,
        "sentinel output": r'(?:\d+\) +)*"?link-pending-commands',
        "redis.conf": r"(?i:(?:replicaof|slaveof|appendonly|dbfilename|requirepass|masterauth|"
        r"protected-mode|(?:replica|slave|min-replicas|min-slaves)-[a-z-]++)[ \t]++[^=\s])",
        "short redis.conf": r"""(?i:port[ \t]++\d++\s*?$|bind[ \t]++[\d.]++\s|"""
        r"""save[ \t]++["'\d]|include[ \t]++\S+\.conf"?\s)""",
    }
    telling = ("sentinel.conf", "sentinel output", "redis.conf")
    in_compose = "sentinel"
    identities = (_MONITOR,)
