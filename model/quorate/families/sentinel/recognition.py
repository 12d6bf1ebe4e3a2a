"""Tells the files of Redis, Valkey and Sentinel from others."""

import os
from itertools import islice
from pathlib import Path

from quorate.families.deployment.recognition import (
    MOST_FILES,
    DatabaseFiles,
    files_below,
    text_of,
)
from quorate.families.deployment.sources import entry_points, source_of
from quorate.families.kit.health.forms import UNIT_STATUS_SIGN

_MONITOR = r"""(?i:sentinel[ \t]++monitor)[ \t]++["']?([^\s"']+)"""


class SentinelFiles(DatabaseFiles):
    product = "sentinel"
    programs = ("redis", "sentinel")
    signs = {
        "sentinel.conf": _MONITOR,
        "sentinel output": r'(?:\d+\) +)*"?link-pending-commands',
        "kubernetes nodes": r"NAME +STATUS +ROLES ",
        "ckquorum": r"(?:\(error\) )?(?:OK|NOQUORUM) \d+ usable",
        "redis info": r"redis_version:\d|role:(?:master|slave)\s|sentinel_masters:\d"
        r"|rdb_last_bgsave_status:|# (?:Clients|Memory|Stats|CPU)\s++\w++:\d",
        "redis role": r"\A\s*+(?:.{0,400}(?:-cli|>).{0,400} (?i:role)\s++)?"
        r'(?:PONG\s*+\Z|(?:1\) )?"?(?:sentinel"? *+\r?\n\s*+\S'
        r'|master"? *+\r?\n\s*+(?:2\) \(integer\) )?\d'
        r'|slave"? *+\r?\n.*+\s++(?:3\) \(integer\) )?-?\d))',
        "no connection": r"Could not connect to \w+ at \S+ Connection refused",
        "redis.conf": r"(?i:(?:replicaof|slaveof|appendonly|dbfilename|requirepass|masterauth|"
        r"protected-mode|(?:replica|slave|min-replicas|min-slaves)-[a-z-]++)[ \t]++[^=\s])",
        "short redis.conf": r"""(?i:port[ \t]++\d++\s*?$|bind[ \t]++[\d.]++\s|"""
        r"""save[ \t]++["'\d]|include[ \t]++\S+\.conf"?\s)""",
        "config get": r'(?:\d+\) +)?"?(?:append(?:only|fsync)|save|dir|protected-mode|'
        r'(?:min-replicas|replica)-[a-z-]++)"?[ \t\r]*+$',
        "master address": r"(?:\A|.{0,400}(?i:get-master-addr-by-name) .*+)\s*+"
        r'(?:Warning: .*+\s++)?(?:1\) )?"?[\w.:-]++"?[ \r]*+\n *+(?:2\) )?"?\d{1,5}"?[ \r]*+$',
        "unit status": UNIT_STATUS_SIGN,
    }
    configurations = {"redis": ("redis.conf", "short redis.conf"), "sentinel": ("sentinel.conf",)}
    telling = ("sentinel.conf", "sentinel output", "redis.conf")
    statuses = ("sentinel output", "ckquorum", "redis info", "redis role", "no connection")
    identities = (_MONITOR,)

    def recognises(self, path: Path, head: bytes) -> bool:
        """A redis.conf in a deployment without sentinels is only an application's cache."""
        if not os.path.isdir(path) or entry_points(path):
            return super().recognises(path, head)
        files = [*islice(files_below(path), MOST_FILES)]
        kinds = {self.kind_of(text_of(file)) for file in files if self._tells(file)}
        if kinds == {"redis.conf"}:
            return not any(source_of(text_of(file)) for file in files)
        return bool(kinds)
