#!/bin/sh
# Exports what quorate reads of a Pacemaker cluster. Run it as root on one node:
#
#     sh export.sh [FOLDER [COROSYNC.CONF [SBD-SETTINGS]]]
#
# It changes nothing, and writes only the new folder (default: pacemaker-export). Then run:
#
#     quorate check pacemaker-export
#
# A setting keeps its value only if quorate reads that; the lists are below. They include the
# addresses of fence devices, without any user or password in them. Of other settings it copies the
# name. Descriptions, comments, alerts, ACLs and digests are left out.
set -eu
export LC_ALL=C
folder=${1:-pacemaker-export}
conf=${2:-/etc/corosync/corosync.conf}
sbd=${3:-/etc/sysconfig/sbd}
[ $# -ge 3 ] || [ -e "$sbd" ] || sbd=/etc/default/sbd
[ -r "$conf" ] || { echo "$conf cannot be read; run this as root on a node" >&2; exit 2; }
cib=$(cibadmin --query) || { echo "cibadmin failed; run this where Pacemaker runs" >&2; exit 2; }
mkdir -- "$folder"

printf '%s\n' "$cib" "$cib" "$cib" | awk 'CIB_PROGRAM' > "$folder/cib.xml"
awk 'COROSYNC_PROGRAM' < "$conf" > "$folder/corosync.conf"

if [ -r "$sbd" ]; then
    awk '
        /^[ \t\r]*([#;]|$)/ { next }
        { sub(/^[ \t]*(export[ \t]+)?/, ""); name = $0; sub(/=.*/, "", name) }
        !/^[A-Za-z_][A-Za-z0-9_]*=/ { print ". removed"; next }
        name !~ /SBD_VARIABLES/ { print name "=removed"; next }
        { sub(/[ \t]+#[^"\047]*$/, ""); print }
    ' < "$sbd" > "$folder/sbd"
    sed -n 's/^SBD_DEVICE=//p' < "$folder/sbd" | tail -n 1 | tr -d "\"' \r" | tr ';' '\n' |
        while read -r disk; do
            [ -z "$disk" ] || sbd -d "$disk" dump < /dev/null >> "$folder/sbd" ||
                echo "sbd cannot read $disk, so its timeouts are not exported" >&2
        done
fi
echo "Wrote $folder"
