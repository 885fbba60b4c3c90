#!/usr/bin/env bash
# Our executor and Debian's are given the same requests by our client:
# replies and notifications are the same, but for times.
set -u
. "$(dirname "$0")/../../lib/tap.sh"

if [ "${1-}" = --with ]; then
    agents=/usr/lib/ocf/resource.d/test
    cp "$here/executor_agent" $agents/agent
    cp "$here/executor_agent" $agents/notexec
    chmod -x $agents/notexec
    printf '#!/nonexistent/interpreter\n' >$agents/nointerpreter
    chmod +x $agents/nointerpreter
    mkdir -p $agents/folder /etc/init.d
    printf '#!/bin/sh\ncase $1 in status) exit 3 ;; start) exit 0 ;; esac\nexit 6\n' >/etc/init.d/testscript
    chmod +x /etc/init.d/testscript
    cp "$top_srcdir/agents/fence/fence_dummy" /usr/sbin/
    if [ "$2" = ours ]; then
        "$(program stonithd/pacemaker-fenced)" -s >/dev/null 2>&1 &
        fencer=$!
        "$top_builddir/lrmd/pacemaker-execd" >/dev/null 2>&1 &
    else
        "$debian12/pacemaker-fenced" -s >/dev/null 2>&1 &
        fencer=$!
        # 2.1.5 has this variable only from pacemakerd
        OCF_OUTPUT_FORMAT=text "$debian12/pacemaker-execd" >/dev/null 2>&1 &
    fi
    daemon=$!
    connects() { prints ': 0' "$top_builddir/tests/interop/lrmd/lrmd_probe" <<<'connect wait'; }
    within 15 connects
    timeout 400 "$top_builddir/tests/interop/lrmd/lrmd_probe" <"$here/executor.scenario"
    kill -TERM $daemon
    wait $daemon
    echo "daemon ends with $?"
    kill $fencer
    exit 0
fi

find_upstream || skip_all "Debian's packages cannot be had"
"$here/../private.sh" true || skip_all "needs root and namespaces"
make_work
for kind in ours debian; do
    in_background "$here/../private.sh" bash "$0" --with $kind >"$work/$kind.raw" 2>&1
done
wait
for kind in ours debian; do
    # times differ, call ids begin elsewhere (one more client waited for the start),
    # attributes come in hash order; Quorate adds a fence agent's error line, an agent's last lines,
    # and why a file cannot be executed
    sed -E 's/(lrmd_(run|rcchange)_time)="[1-9][0-9]+"/\1="T"/g
            s/(lrmd_exec_time|lrmd_queue_time)="-?[0-9]+"/\1="N"/g
            s/ lrmd_rsc_exit_reason="fence_dummy: monitor of  fails as configured"//
            s/(unable to execute file): [^"]*"/\1"/
            s/ lrmd_rsc_words="[^"]*"//
            s/lrmd_origin="[a-z_]*"//; s/lrmd_callid="[0-9]+"//
            s/^(exec .*): [0-9]+$/\1: started/; s/PCMK_service=[a-z-]*//' \
        "$work/$kind.raw" | python3 -c '
import re, sys
for line in sys.stdin:
    in_order = lambda m: "<attributes " + " ".join(sorted(m.group(1).split()))
    print(re.sub(r"<attributes ([^/>]*)", in_order, line), end="")
' >"$work/$kind"
done

# one test a command: what was printed until its result
run_python - "$work/ours" "$work/debian" <<'END'
import sys

from lib import tap

def blocks(path):
    found, current = [], []
    for line in open(path, errors="replace"):
        current.append(line)
        about = line.startswith(("event ", "info ", "recurring "))
        if not about or ": " in line and line.startswith(("info ", "recurring")):
            found.append("".join(current))
            current = []
    return found + (["".join(current)] if current else [])

ours, theirs = blocks(sys.argv[1]), blocks(sys.argv[2])
count = max(len(ours), len(theirs))
tap.plan(count)
for i in range(count):
    a = ours[i] if i < len(ours) else ""
    b = theirs[i] if i < len(theirs) else ""
    name = (a or b).strip().split("\n")[-1].replace("#", " ")
    tap.report(name, a == b, "ours:\n" + a + "Debian:\n" + b)
sys.exit(tap.finish())
END
