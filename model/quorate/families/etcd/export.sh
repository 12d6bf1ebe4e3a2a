#!/bin/sh
# Exports what quorate reads of etcd. Run it as root on each member's host:
#
#     sh export.sh [FOLDER]
#
# It changes nothing, and writes only FOLDER/HOST (default: etcd-export/HOST). Copy these into one
# folder, and run:
#
#     quorate check etcd-export
#
# Of an option that quorate does not know, it copies the name and not the value. The variable
# ETCDCTL can have that command with its options, and ETCD_FILES the files with etcd's options.
set -eu
@ETCD@

folder=${1:-etcd-export}/$(uname -n)
mkdir -p -- "${folder%/*}" && mkdir -- "$folder" || exit 2
export_etcd "$folder"
if nodes=$(kubectl get nodes -o wide -L topology.kubernetes.io/zone 2>/dev/null); then
    printf '%s\n' "$nodes" > "$folder/nodes.txt"
fi
echo "Wrote $folder"
