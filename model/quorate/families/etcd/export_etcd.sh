# Writes the member list, and the options of this host's etcd, into the folder $1. The subshell
# keeps its variables apart.
export_etcd() (
    if members=$(ETCDCTL_API=3 ${ETCDCTL:-etcdctl} member list -w simple 2>/dev/null); then
        printf '%s\n' "$members" | sed 's|//[^, ]*@|//|g' > "$1/member-list.txt"
    else
        echo "etcdctl member list failed; set ETCDCTL to that command with its options" >&2
    fi
    number=0
    for file in ${ETCD_FILES:-/etc/default/etcd /etc/etcd.env /etc/etcd/*.conf /etc/etcd/*.env \
        /etc/etcd/*.y*ml /etc/systemd/system/etcd.service /etc/kubernetes/manifests/etcd.yaml}; do
        [ -f "$file" ] || continue
        options=$(tr -d "\"'\r" < "$file" | awk '
            function option(name, value) {
                name = tolower(name); gsub(/_/, "-", name)
                if (name !~ @READ@) { if (name ~ @HARMLESS@) return; value = "hidden" }
                # The manifests of kubeadm name only the members that were there before.
                if (value == "" || value ~ /^[$][{]?ETCD_/ || (pod && name == "initial-cluster")) return
                gsub(/\/\/[^,]*@/, "//", value); gsub(/-/, "_", name)
                print "ETCD_" toupper(name) "=" value
            }
            /^apiVersion:/ { pod = 1 }
            { sub(/(^|[ \t])#.*/, ""); gsub(/\\/, ""); sub(/^(Environment|DAEMON_ARGS)=/, "") }
            !pod && /^[a-z0-9-]+:[ \t]+[^ \t]/ { name = $1; sub(/:/, "", name); option(name, $2); next }
            { for (i = 1; i <= NF; i++) if ($i ~ /^(--[a-z]|ETCD_[A-Z0-9_]+=)/) {
                word = $i; sub(/^(--|ETCD_)/, "", word); at = index(word, "=")
                if (at) option(substr(word, 1, at - 1), substr(word, at + 1))
                else option(word, i < NF && $(i + 1) !~ /^-/ ? $(i + 1) : "true")
            } }')
        number=$((number + 1))
        [ -z "$options" ] || printf '%s\n' "$options" > "$1/etcd-$number.env"
    done
)
