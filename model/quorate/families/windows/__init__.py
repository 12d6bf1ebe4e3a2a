"""Windows Server failover clusters: their configuration, its readers, and three models.

`membership/rules/` models quorum, and `groups/rules/` models dependency order and failover.
`recovery/` models disaster recovery, and is not public. Ids such as Q1 refer to
docs/sources/wsfc.md, and `quorate explain Q1` prints the rule.
"""
