"""corosync: which rings are quorate. Proxmox VE and Pacemaker build on it."""
