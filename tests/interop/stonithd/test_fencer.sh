#!/usr/bin/env bash
# Debian's stonith_admin with our fencer and with Debian's, and our stonith_admin with our fencer: the same
# output, exit statuses and calls of agents.
set -u
. "$(dirname "$0")/../../lib/tap.sh"

if [ "${1-}" = --with ]; then
    cp "$top_srcdir/agents/fence/fence_dummy" /usr/sbin/
    run() {
        echo "> $*"
        if [ "$tool" = ours ]; then
            timeout 240 "$top_builddir/stonith_admin" "$@" 2>&1
        else
            timeout 240 "$debian12/stonith_admin" "$@" 2>&1
        fi
        echo "= $?"
    }
    if [ "$2" = ours ]; then
        "$(program stonithd/pacemaker-fenced)" -s >/dev/null 2>&1 &
    else
        "$debian12/pacemaker-fenced" -s >/dev/null 2>&1 &
    fi
    daemon=$!
    tool=debian
    within 15 prints '^= 0' run -L
    tool=$3
    . "$here/fencer_commands.sh"
    echo "> (what agents were asked)"
    cat "$PRIVATE_DIR/fencing"
    kill $daemon
    wait $daemon
    echo "= $?"
    exit 0
fi

find_upstream || skip_all "Debian's packages cannot be had"
"$here/../private.sh" true || skip_all "needs root and namespaces"
make_work
kinds=("debian debian" "ours debian" "ours ours")
for kind in "${kinds[@]}"; do
    in_background "$here/../private.sh" bash "$0" --with $kind >"$work/${kind/ /-}.raw" 2>&1
done
wait
for kind in "${kinds[@]}"; do
    # a plug-in library Debian's programs look for and the programs' paths;
    # Quorate adds the agent's error line
    sed -E -e '/^generic plugin load failed/d; s/api-version="[0-9.]*"//' \
        -e 's#request="[^ ]*stonith_admin#request="stonith_admin#' \
        -e 's/ \(fence_dummy: [a-z]+ of [^ ]* fails as configured\)//' \
        "$work/${kind/ /-}.raw" \
        >"$work/${kind/ /-}"
done

run_python - "$work" <<'END'
import sys

import transcripts
from lib import tap

def read(kind):
    return transcripts.read(sys.argv[1] + "/" + kind, unordered=("-L", "-l"))

reference = read("debian-debian")
tap.plan(2 * len(reference))
for kind in ("ours-debian", "ours-ours"):
    transcripts.compare(kind.replace("-", " fencer, ") + " tool: stonith_admin ", read(kind), reference)
sys.exit(tap.finish())
END
