# shellcheck shell=bash
# The nodes of bridges.sh for a shell test, which sources this after tap.sh.

bridges=${top_srcdir:?}/tests/lib/bridges.sh
holders=()

# add_node N
add_node() { read -r "holders[$1]" < <(exec "$bridges" --node "$1"); }

# on N COMMAND...
on() { nsenter -t "${holders[$1]}" -n -m -u "${@:2}"; }

# daemon_pid N: the process id of the node's corosync
daemon_pid() { cat "/proc/${holders[$1]}/root/run/corosync.pid"; }
