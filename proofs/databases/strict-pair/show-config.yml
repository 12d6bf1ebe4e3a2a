loop_wait: 10
postgresql:
  use_pg_rewind: true
retry_timeout: 10
synchronous_mode: true
synchronous_mode_strict: true
ttl: 30
