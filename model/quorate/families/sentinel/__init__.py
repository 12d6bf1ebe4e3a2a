"""Redis or Valkey under Sentinel."""
