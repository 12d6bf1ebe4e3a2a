"""Proxmox VE clusters: corosync, the HA manager, storage and Ceph."""
