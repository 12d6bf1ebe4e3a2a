#!/bin/sh
# Exports what quorate reads of Patroni and its etcd. Run it as root on each of their hosts:
#
#     sh export.sh [FOLDER [PATRONI.YML]]
#
# It changes nothing, and writes only FOLDER/HOST (default: patroni-export/HOST). Copy these into
# one folder, and run:
#
#     quorate check patroni-export
#
# It copies no password. Of a setting that quorate does not know, it copies the name and not the
# value. The variable PYTHON can name Patroni's interpreter, which has PyYAML; ETCDCTL that command
# with its options; and ETCD_FILES the files with etcd's options.
set -eu
@ETCD@

settings() {
    "${PYTHON:-python3}" -c '
import fnmatch, re, sys, yaml
READ = """@READ@""".split()
HARMLESS = """@HARMLESS@""".split()

def is_among(path, names):
    return any(fnmatch.fnmatchcase(path.lower(), name) for name in names)

def plain(value):
    if isinstance(value, list):
        return [plain(item) for item in value]
    return re.sub(r"[^/, ]*:(?!//).*@", "", value) if isinstance(value, str) else value

def kept(section, prefix=""):
    result = {}
    methods = section.get("create_replica_methods") or section.get("create_replica_method") or []
    for key, value in section.items():
        path = prefix + str(key)
        if key in methods:
            continue
        if isinstance(value, dict):
            inner = kept(value, "" if path == "bootstrap.dcs" else path + ".")
            if inner or not prefix:
                result[key] = inner
        elif is_among(path, READ):
            result[key] = "hidden" if value and key in ("pre_promote", "before_stop") else plain(value)
        elif value is not None and not is_among(path, HARMLESS):
            result[key] = "hidden"
    return result

try:
    document = kept(yaml.safe_load(sys.stdin))
except Exception:
    sys.exit("this is no valid YAML; name the file of Patroni")
print(yaml.safe_dump(document, default_flow_style=False), end="")'
}

file=${2:-}
for usual in /etc/patroni/patroni.y*ml /etc/patroni/config.yml /etc/patroni.y*ml; do
    [ -n "$file" ] || [ ! -f "$usual" ] || file=$usual
done
[ -z "$file" ] || own=$(settings < "$file") || exit 2
folder=${1:-patroni-export}/$(uname -n)
mkdir -p -- "${folder%/*}" && mkdir -- "$folder" || exit 2
export_etcd "$folder"
if [ -z "$file" ]; then
    echo "No patroni.yml was found; if this host has one, name it after the folder" >&2
else
    printf '%s\n' "$own" > "$folder/patroni.yml"
    data=$(sed -n 's/^ *data_dir: *//p' "$file" | sed 's/  *#.*//' | tr -d "\"'\r")
    names='synchronous_[a-z_]*|fsync|full_page_writes|default_transaction_read_only|recovery_min_apply_delay'
    [ -r "$data/postgresql.auto.conf" ] ||
        echo "postgresql.auto.conf was not found; if you use ALTER SYSTEM, add that file" >&2
    if altered=$(grep -siE "^ *($names) *=" "$data/postgresql.auto.conf"); then
        printf '%s\n' "$altered" > "$folder/postgresql.auto.conf"
    fi
    if running=$(patronictl -c "$file" show-config) && list=$(patronictl -c "$file" list); then
        printf '%s\n' "$running" | settings > "$folder/show-config.yml"
        printf '%s\n' "$list" > "$folder/patronictl-list.txt"
    else
        echo "patronictl failed, so the export does not show what runs" >&2
    fi
fi
echo "Wrote $folder"
