#!/usr/bin/env bash
# Fence agents that the fencer must cope with: slow to tell their metadata, or with very many machines. The
# agents wait for a file, so that nothing here depends on time.
set -u
. "$(dirname "$0")/../../lib/tap.sh"
continue_in "$here/../private.sh"

SLOW=6
go=$PRIVATE_DIR/go
install "$top_srcdir/agents/fence/fence_dummy" /usr/sbin/
cat >/usr/sbin/fence_slow1 <<END
#!/bin/sh
input=\$(cat)
case "\$input" in
*action=metadata*) while [ ! -e $go ]; do sleep 0.1; done ;;
*action=list*) seq -f 'machine-%.0f,4210ab5c-1d1e-7f1a-9a53-3b64ff9e0c11' 60000; exit 0 ;;
esac
echo "\$input" | /usr/sbin/fence_dummy
END
chmod 755 /usr/sbin/fence_slow1
for n in $(seq 2 $SLOW); do
    ln -s fence_slow1 /usr/sbin/fence_slow$n
done

admin() {
    timeout 120 "$top_builddir/stonith_admin" "$@" >"$PRIVATE_DIR/output" 2>&1
}
on_failure() { cat "$PRIVATE_DIR/output"; }

"$(program stonithd/pacemaker-fenced)" -s >/dev/null 2>&1 &
fencer=$!
within 15 admin -L

plan 6
admin -R quick -a fence_dummy -o pcmk_host_list=node1
for i in $(seq $SLOW); do
    admin -R slow$i -a fence_slow$i -o pcmk_host_list=other$i || break
done
result "devices are taken before their agents tell their metadata"
admin -F node1 -t 20
result "another device fences meanwhile"
admin -F other$SLOW -t 60 &
waiting=$!
touch "$go"
wait $waiting
result "a slow device fences once its metadata is known"
admin -R many -a fence_slow1
admin -F machine-60000 -t 60
result "the last of 60,000 machines is fenced"
cat >/usr/sbin/fence_refused <<'END'
#!/bin/sh
input=$(cat)
case "$input" in
*action=off*) printf 'trying\nERROR: %s was refused\n\n' "$(echo "$input" | grep ^password=)" >&2; exit 1 ;;
esac
echo "$input" | /usr/sbin/fence_dummy
END
chmod 755 /usr/sbin/fence_refused
admin -D many
admin -R refused -a fence_refused -o pcmk_host_list=node2 -o password=tiger -o pcmk_off_retries=1
! admin -F node2 -t 60 && grep -qF '(ERROR: password=**** was refused)' "$PRIVATE_DIR/output"
result "a failure shows the agent's last error line, without the password"
kill $fencer
wait $fencer
result "the fencer is still the same and ends in order"
finish
