"""Pacemaker: fencing, placement and the order of actions, on top of corosync's quorum."""
