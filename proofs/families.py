"""The folders that `quorate verify proofs` checks in addition to this one and specs/."""

CLAIM_FOLDERS = ("windows", "corosync", "pacemaker", "proxmox", "databases", "incidents", "timers")
