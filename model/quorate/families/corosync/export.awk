
    { sub(/\r$/, "") }
    /^[ \t]*$/ { print; next }
    /^[ \t]*#/ { print "#"; next }
    { name = $0; sub(/^[ \t]*/, "", name); sub(/[ \t]*[:{].*/, "", name); path = within[depth + 0] name }
    /^[ \t]*[}][ \t]*$/ { depth--; print; next }
    /^[^:{]*[ \t:]*[{][ \t]*$/ { within[++depth] = path "."; print; next }
    path ~ /READ/ { print; next }
    path ~ /HARMLESS/ { print "#"; next }
    /:/ && name ~ /^[A-Za-z0-9_.-]+$/ { print name ": left out"; next }
    { print "unreadable line: left out" }
