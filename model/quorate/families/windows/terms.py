"""The terms that make unread text matter to a Windows cluster."""

from dataclasses import replace

from quorate.families.kit.unread_text import Terms
from quorate.families.windows.readers.scripts.cmdlets import HARMLESS
from quorate.families.windows.readers.settings import OF_WAITS, SETTINGS

_DSC_RESOURCE = r"""(?:^|\bresource_name: ["']?)((?-i:x?%s))(?= \S+ ?\{?$|["']?$)"""
"""Matches the type of a resource in a configuration, or in a task of Ansible. Case matters,
because many groups are called SQLAG."""

OF_SQL_SERVER = Terms(
    product="availability|hadr|failover_mode|dbaag|sqlag|ag_replica",
    commands=(
        r"\b(?:create|alter|drop) availability group|\bset hadr\b",
        r"\b(?:add|set|new|remove|join)-(?:sqlavailability|dbaavailability|dbaag)\w*",
        _DSC_RESOURCE % r"Sql(?:AG|AGReplica|AGListener|ServerAlwaysOnAvailabilityGroup\w*)",
        r"\bsqlserver\.(?:availability_group|ag_replica|ag_listener)(?=:)",
    ),
    # Management Studio saves a result without its headers by default.
    statuses=r"\b(?:(?:availability|failover)_?mode(?:_desc)?\b"
    r"|a?synchronous_commit(?=\W+(?:automatic|manual)\b))",
)
"""The terms of availability groups. The reader of transcripts follows all other terms itself."""

OF_CLUSTER_SERVICE = Terms(
    product="cluster|quorum|subnet(?:delay|threshold)|nodeweight",
    commands=(
        rf"(?<![\w-])(?!(?:{HARMLESS.pattern})\b)"
        r"(?:add|set|new|remove|update|enable|disable)-cluster\w*",
        r"\bcluster(?:\.exe)?(?= .{0,200}/(?:evict|add\b|quorum\w*:|\w+owners?:|\w+dep:))",
        _DSC_RESOURCE % "Cluster(?:Quorum|Property|PreferredOwner|Network|IPAddress)",
        r"\bresource_name: .?(x?Cluster).?$",
    ),
)

TERMS = replace(
    OF_SQL_SERVER,
    product=f"{OF_CLUSTER_SERVICE.product}|{OF_SQL_SERVER.product}",
    settings={*SETTINGS, *OF_WAITS} - {"priority"},
    statuses=rf"{OF_SQL_SERVER.statuses}|\bstopped ++clussvc\b",
    commands=(*OF_SQL_SERVER.commands, *OF_CLUSTER_SERVICE.commands),
)
