#!/bin/sh
# Exports what quorate reads of Redis or Valkey under Sentinel. Run it as root on each host that has
# a server or a sentinel:
#
#     sh export.sh [FOLDER [FILE...]]
#
# It changes nothing, and writes only FOLDER/HOST (default: sentinel-export/HOST). Copy these into
# one folder, and run:
#
#     quorate check sentinel-export
#
# It copies no password. Of a directive that quorate does not know, it copies the name and not the
# value. Any other line becomes #. Without FILEs, it takes those in /etc/redis and /etc/valkey.
set -eu
folder=${1:-sentinel-export}/$(uname -n)
[ $# = 0 ] || shift
if [ $# = 0 ]; then
    for file in /etc/redis/*.conf /etc/valkey/*.conf /etc/redis.conf /etc/redis-sentinel.conf; do
        [ ! -f "$file" ] || set -- "$@" "$file"
    done
fi
[ $# != 0 ] || { echo "No file was found; run this as root, or name them after the folder" >&2; exit 2; }
for file; do
    [ -r "$file" ] || { echo "$file cannot be read; run this as root" >&2; exit 2; }
done
mkdir -p -- "${folder%/*}" && mkdir -- "$folder" || exit 2

for file; do
    copy=$folder/${file##*/}
    while [ -e "$copy" ]; do copy=${copy%.conf}-other.conf; done
    # The first pass numbers the passwords, so that the copies show which of them differ.
    { for other; do cat -- "$other"; echo; done; echo "second pass"; cat -- "$file"; } | tr -d '\r' | awk '
        {
            name = tolower($1); words = $1
            if (name == "sentinel") { name = name "." tolower($2); words = $1 " " $2 }
            gsub(/slave/, "replica", name); gsub(/primary/, "master", name)
        }
        { password = $NF; gsub(/"/, "", password) }
        !copying {
            if (name ~ /^(masterauth|sentinel[.]auth-pass)$/ && password != "" && !(password in alias))
                alias[password] = count++ ? "hidden-" count : "hidden"
            copying = $0 == "second pass"; next
        }
        { hidden = password == "" ? "\"\"" : password in alias ? alias[password] : "hidden-other" }
        NF < 2 || /^[ \t]*#/ { print "#"; next }
        name !~ @READ@ { print (name ~ @HARMLESS@ ? "#" : words " hidden"); next }
        name ~ /^sentinel[.](auth-pass|rename-command)$/ { print words, $3, hidden; next }
        name == "rename-command" { print words, $2, "hidden"; next }
        name ~ /pass$|auth$/ { print words, hidden; next }
        name == "user" {
            words = words " " $2
            for (i = 3; i <= NF; i++) {
                if ($i ~ /^(on|off|nopass|allcommands|allchannels|resetchannels|&[*]|[+-]@?[a-z|]+)$/) words = words " " $i
                else if ($i ~ /^"?[>#]/) words = words " >hidden"
            }
            print words; next
        }
        { print }' > "$copy"
done
echo "Wrote $folder"
