"""PostgreSQL under Patroni, with etcd as its store."""
