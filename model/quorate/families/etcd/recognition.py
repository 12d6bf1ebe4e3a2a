"""Tells the files of etcd from others."""

import re
from collections.abc import Iterable, Sequence
from pathlib import Path

from quorate.checker.family import ConfigFile
from quorate.families.deployment.recognition import DatabaseFiles, text_of
from quorate.families.kit.health.forms import UNIT_STATUS_SIGN

_ID = r"[|│]? *([0-9a-f]{12,16})(?: ?[,|│] +(?:un)?started|(?:\[unstarted\])?: (?:name|peerURLs)=)"
_PATRONI = re.compile(r"restapi:|loop_wait:|Member +[|│] +Host")


class EtcdFiles(DatabaseFiles):
    product = "etcd"
    programs = ("etcd",)
    signs = {
        "member list": rf'{_ID}|.{{0,500}}"peerURLs"',
        "etcd manifest": r"- (?:\S*/)?etcd\s++- --|containers:(?s:.{0,4000}?)"
        r"""(?:- |image: |command: \[)["']?(?:[\w./:-]{1,200}/)?etcd["':@,\]\s]""",
        "etcd yaml": r"(?:initial-(?:cluster|advertise-peer-urls)|"
        r"listen-client-urls|force-new-cluster):",
        "etcd environment": r"""(?:export |Environment=["']?)?ETCD_[A-Z0-9_]++ ?="""
        r"|ExecStart=\S{0,200}/etcd\s*?$"
        r"|(?:ExecStart=.{0,200}?|exec )?(?:[\w/.-]{0,200}/)?etcd[ \\\r\n\t]++(?:--?[a-z]|\$)",
        "etcd arguments": r"""(?:Environment=["']?)?"""
        r"(?:DAEMON_|EXTRA_)?(?:ARGS|OPTS|OPTIONS|FLAGS)=",
        "endpoint health": r'\S++ is (?:un)?healthy: |[|│] +ENDPOINT +[|│]|(?:\[\{)?"[Ee]ndpoint":'
        r"|[^\s,]++, [0-9a-f]{1,16}, 3\.\d|Failed to get the status of endpoint |memberID: ?\d"
        r"|.{0,200}[#$] .{0,400}etcdctl .{0,400}alarm list\r?$"
        r'|(?:\{(?:"header":\{[^{}]*+\},)?)?"alarms":|\A\s*+\{(?:"header":\{[^{}]*+\})?\}\s*+\Z',
        "etcd version": r"etcd Version: ",
        "kubernetes nodes": r"NAME +STATUS +ROLES ",
        "unit status": UNIT_STATUS_SIGN,
    }
    configurations = {"etcd": ("etcd manifest", "etcd yaml", "etcd environment", "etcd arguments")}
    telling = ("member list", "etcd manifest", "etcd yaml", "etcd environment", "kubernetes nodes")
    statuses = ("member list", "endpoint health")
    identities = (_ID,)

    def find(self, folder: Path, files: Sequence[Path]) -> Iterable[ConfigFile]:
        """The etcd on the hosts of Patroni is part of that cluster."""
        found = [*super().find(folder, files)]
        if any(_PATRONI.search(text_of(path)) for own in found for path in own.inside):
            return [ConfigFile(path) for path in files if self.recognises(path, b"")]
        return found
