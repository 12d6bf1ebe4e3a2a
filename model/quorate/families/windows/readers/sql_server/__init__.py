"""Reads availability groups from SQL Server's own scripts and queries (wsfc.md 9.6).

`script` and `query` each produce `definitions`. `roles` adds those to the cluster that an export or
a build script describes, and `alone` judges them without one. `connections` checks that
what the scripts set up on the `servers` lets each replica receive the data.
"""
