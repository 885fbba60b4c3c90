# One line for each option of --list-options, text or XML, without its descriptions. Left out are the options
# that Pacemaker 3.0.0 does not have, the marks that came with them, and the default of
# concurrent-fencing.
function flush() {
    if (name == "concurrent-fencing")
        sub(/default[=:] ?"[a-z]*"/, "", facts)
    if (name ~ /^(enable-startup-probes|cluster-ipc-limit)$/)
        sub(/ *<deprecated\/>/, "", facts)
    if (name != "" && name !~ "^" ENVIRON["UNKNOWN_OPTIONS"] "$")
        print group name facts
    name = facts = ""
}
/<resource-agent / { print $2 }
/<parameter / { split($0, quoted, "\""); name = quoted[2] }
/<(parameter |deprecated\/|content |option )/ { facts = facts $0 }
/<\/parameter>/ { flush() }
/^  \* [A-Z]+ OPTIONS/ { group = $0 }
/^ +\* Possible values/ { facts = facts $0; flush() }
name == "" && match($0, /^ +\* [a-z_-]+:/) { name = $2; sub(/:/, "", name); facts = " at " RLENGTH }
