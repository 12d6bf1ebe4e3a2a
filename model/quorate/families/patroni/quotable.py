"""The words of Patroni's settings that reports may quote."""

from quorate.checker.family import Quotable
from quorate.families.etcd.quotable import QUOTABLE as OF_ETCD

QUOTABLE = OF_ETCD | Quotable(
    settings="""
    scope ttl loop_wait retry_timeout synchronous_mode synchronous_mode_strict
    synchronous_node_count failsafe_mode pause maximum_lag_on_failover primary_start_timeout
    master_start_timeout bootstrap dcs postgresql parameters synchronous_commit use_pg_rewind
    wal_log_hints max_wal_senders max_replication_slots wal_sender_timeout listen connect_address
    restapi etcd etcd0 consul zookeeper raft host mode safety_margin tags nofailover nosync
    failover_priority sync_priority replicatefrom leader replica standby primary_race_backoff
    max_standby_streaming_delay max_standby_archive_delay
    """,
    keywords="""
    patroni quorum local remote_write remote_apply automatic required sync running streaming
    """,
)
