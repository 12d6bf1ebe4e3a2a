#!/bin/sh
# Exports what quorate reads of a Pacemaker cluster. Run it as root on one node:
#
#     sh export.sh [FOLDER [COROSYNC.CONF [SBD-SETTINGS]]]
#
# It changes nothing, and writes only the new folder (default: pacemaker-export). Then run:
#
#     quorate check pacemaker-export
#
# Of the parameters and meta attributes of resources and fence devices, only those that quorate
# reads keep their values. Descriptions, comments, alerts, ACLs and digests are left out, and so are
# the values of node attributes and cluster options that are named like a password.
set -eu
export LC_ALL=C
folder=${1:-pacemaker-export}
conf=${2:-/etc/corosync/corosync.conf}
sbd=${3:-/etc/sysconfig/sbd}
[ $# -ge 3 ] || [ -e "$sbd" ] || sbd=/etc/default/sbd
[ -r "$conf" ] || { echo "$conf cannot be read; run this as root on a node" >&2; exit 2; }
cib=$(cibadmin --query) || { echo "cibadmin failed; run this where Pacemaker runs" >&2; exit 2; }
mkdir -- "$folder"

kept='device|directory|fstype|datadir|pgdata|nfs_shared_infodir|drbd_resource|volgrpname|vgname'
kept="$kept|activation_mode|exclusive|SID|InstanceNumber|AUTOMATED_REGISTER|PREFER_SITE_TAKEOVER"
kept="$kept|pcmk_[a-z_]*|delay|action|hostlist|hostname|on-fail|requires|provides|priority|critical"
kept="$kept|target-role|is-managed|maintenance|resource-stickiness|migration-threshold|container"
kept="$kept|failure-timeout|allow-migrate|multiple-active|restart-type|remote-node|promotable"
kept="$kept|(clone|promoted|master)-(node-)?m(ax|in)|globally-unique|interleave|ordered|collocated"

# Each record is one tag: cibadmin writes < in a value as &lt;, and values in double quotes.
printf '%s\n' "$cib" | awk -v kept=" name=\"($kept)\"" '
    BEGIN { RS = "<" }
    NR == 1 { next }
    /^!--/ { in_comment = 1 }
    in_comment { if (/-->/) in_comment = 0; next }
    /^(alerts|acls)( [^>]*[^\/>])?>/ { skipped = 1 }
    skipped { if (/^\/(alerts|acls)>/) skipped = 0; next }
    /^(resources|rsc_defaults|op_defaults)>/ { in_resources = 1 }
    /^\/(resources|rsc_defaults|op_defaults)>/ { in_resources = 0 }
    { gsub(/ (description|options|run-command|exit-reason|op-[a-z-]*digest)="[^"]*"/, "") }
    /^nvpair/ {
        is_secret = tolower($0) ~ / name="[^"]*(passw|pwd|secret|token|key|credential|digest)/
        is_secret = is_secret && $0 !~ / name="(fail-count|master)-/
        if (in_resources ? $0 !~ kept : is_secret) sub(/ value="[^"]*"/, " value=\"removed\"")
        gsub(/\/\/[^\/"]*@/, "//")
    }
    { printf "<%s", $0 }
' > "$folder/cib.xml"

awk '
    /^[ \t]*(#|$)/ { next }
    { name = $0; sub(/^[ \t]*/, "", name); sub(/[ \t]*[:{].*/, "", name) }
    name ~ /^(exec_|key$)/ { next }
    /[{][ \t\r]*$/ { if (!depth++) top = name; if (top ~ /^(totem|nodelist|quorum)$/) print; next }
    /^[ \t]*[}][ \t\r]*$/ { if (top ~ /^(totem|nodelist|quorum)$/) print; if (!--depth) top = ""; next }
    top ~ /^(nodelist|quorum)$/ { print }
    top == "totem" && name ~ /^(version|cluster_name|clear_node_high_bit)$/ { print }
' < "$conf" > "$folder/corosync.conf"

# The package installs its settings even where SBD is not used.
if [ -r "$sbd" ] && printf '%s\n' "$cib" | grep -Eq 'name="have-watchdog" value="true"|sbd"'; then
    grep -E '^[[:space:]]*(export +)?SBD_[A-Z_]+=' < "$sbd" > "$folder/sbd" || true
    sed -n 's/^[[:space:]]*\(export  *\)\{0,1\}SBD_DEVICE=//p' < "$sbd" | tail -n 1 |
        sed 's/[[:space:]]#.*//' | tr -d "\"' " | tr ';' '\n' | while read -r disk; do
        [ -z "$disk" ] || sbd -d "$disk" dump < /dev/null >> "$folder/sbd" ||
            echo "sbd cannot read $disk, so its timeouts are not exported" >&2
    done
fi
echo "Wrote $folder"
