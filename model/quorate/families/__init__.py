"""The families that come with quorate. Families do not import each other."""

BUILT_IN = {
    "pacemaker": "quorate.families.pacemaker.family:Pacemaker",
    "proxmox": "quorate.families.proxmox.family:Proxmox",
    "corosync": "quorate.families.corosync.family:Corosync",
    "windows": "quorate.families.windows.family:Windows",
}
"""Entry points, as another package declares them. They are asked in this order, so a family whose
files include a corosync.conf comes before corosync. The last is the default family."""
