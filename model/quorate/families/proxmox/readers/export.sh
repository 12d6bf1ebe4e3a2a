#!/bin/sh
# Exports what quorate reads of a Proxmox VE cluster. Run it as root on one node:
#
#     sh export.sh [FOLDER [/etc/pve]]
#
# It changes nothing, and writes only the new folder (default: proxmox-export). Then run:
#
#     quorate check proxmox-export
#
# It copies the settings that are named below and no others, so no key, password, comment or
# description, and nothing of priv/. A line that is left out becomes #, which keeps line numbers.
# Names and addresses of nodes, guests and storage servers are in the export.
set -eu
folder=${1:-proxmox-export}
pve=${2:-/etc/pve}
export LC_ALL=C
if [ ! -r "$pve/corosync.conf" ]; then
    echo "$pve/corosync.conf cannot be read; run this as root on a node of a cluster" >&2
    exit 2
fi
mkdir -- "$folder"

# copy FILE PROGRAM: the lines of the file that the awk program keeps.
copy() {
    [ -f "$pve/$1" ] || return 0
    mkdir -p -- "$folder/$(dirname -- "$1")"
    awk 'function keep() { print; kept = 1 }
        { kept = 0 }
        /^[ \t\r]*$/ { print; if (/^\r*$/) inside = 0; next }
        /^[ \t]*#/ { print "#"; next }
        '"$2"'
        !kept { print "#" }' < "$pve/$1" > "$folder/$1"
}

copy corosync.conf '
    { name = $0; sub(/^[ \t]*/, "", name); sub(/[ \t]*[:{].*/, "", name) }
    /^[^:]*[{][ \t\r]*$/ { if (!depth++) top = name; keep(); next }
    /^[ \t]*[}][ \t\r]*$/ { if (!--depth) top = ""; keep(); next }
    top ~ /^(nodelist|quorum)$/ && name !~ /^(exec_|key$)/ { keep() }
    top == "totem" && name ~ /^(version|cluster_name|clear_node_high_bit)$/ { keep() }'

for file in ha/resources.cfg ha/groups.cfg ha/rules.cfg replication.cfg; do
    copy "$file" '$1 !~ /^comment/ { keep() }'
done
copy ha/manager_status '{ keep() }'
copy datacenter.cfg '/^[ \t]*(ha|crs|fencing):/ { keep() }'
copy storage.cfg '
    !inside && /^[^ \t]+:[ \t]*[^ \t]+[ \t\r]*$/ { inside = 1; keep() }
    /^[ \t]+(nodes|shared|disable|server2?|portal|monhost|pool|data-pool|base|fs-name)([ \t\r]|$)/ { keep() }'
copy ceph.conf '
    { sub(/[#;].*/, ""); name = $0; sub(/[ \t]*=.*/, "", name); sub(/^[ \t]*/, "", name) }
    { gsub(/[ \t-]+/, "_", name) }
    continued || name ~ /^(\[.*|host|mon_host|(mon|public)_addr|osd_crush_chooseleaf_type)$/ { keep() }
    !kept && name ~ /^osd_pool_default_(min_)?size$/ { keep() }
    { continued = kept && /\\[ \t\r]*$/ }'

for path in "$pve"/nodes/*/qemu-server/*.conf "$pve"/nodes/*/lxc/*.conf; do
    copy "${path#"$pve"/}" '
        /^\[[A-Za-z][A-Za-z0-9_:-]+\][ \t\r]*$/ { hidden = tolower($0) !~ /^.(pve:)?pending]/; keep(); next }
        hidden { print "#"; next }
        { sub(/:\/\/[^,]*/, "://") }
        /^(ide|sata|scsi|virtio|efidisk|tpmstate|mp|hostpci|usb|serial|parallel|dev|virtiofs)[0-9]+:/ { keep() }
        /^(name|hostname|rootfs|vmstate|hookscript|cicustom|template|delete):/ { keep() }
        /^lxc[.]mount[.]entry: *\/dev\// { print $1, $2; next }
        /^(args:|lxc[.](mount|hook|rootfs))/ { sub(/[ \t]*[:=].*/, ": left out"); keep() }
        !/^([a-z][a-z0-9_-]*:|lxc[.])/ { print "(a line that is not key: value)"; next }'
done

# save FILE MARK COMMAND...: the output of a command that only reads, if it has the mark.
save() {
    file=$1 mark=$2
    shift 2
    output=$(timeout 20 "$@" 2>/dev/null) || true
    case $output in
        *"$mark"*) printf '%s\n' "$output" > "$folder/$file" ;;
        *) echo "$* gave no answer, so $file is left out" >&2 ;;
    esac
}
save status.txt "Votequorum information" pvecm status
if [ -f "$pve/ceph.conf" ]; then
    save ceph-pools.txt min_size ceph osd pool ls detail
    save ceph-osds.txt host ceph osd tree
fi
echo "Wrote $folder"
