#!/usr/bin/env bash
# The corosync and pacemaker of Debian 13 (3.1.9 and 3.0.0), in a folder of their own; prints its path.
# Tests run their programs with tests/interop/oracle13.sh --run PROGRAM [ARGUMENT...]; they use Debian 13's
# own C library. The first call needs root. Exits with 77 (skip) when the packages cannot be had.
set -eu
list=/var/cache/quorate-lab/oracle13
root=
[ ! -r "$list" ] || read -r root <"$list"
if [ ! -x "$root/usr/sbin/crm_mon" ]; then
    [ "$(id -u)" = 0 ] || exit 77
    found=$(cd "$(dirname "$0")" && python3 -B -m lib.hosts.debian13) || exit 77
    echo "$found" >"$list.$$"
    mv "$list.$$" "$list"
fi
mapfile -t folders <"$list"
root=${folders[0]}
if [ "${1-}" != --run ]; then
    echo "$root"
    exit
fi

loaders=("${folders[-1]}"/usr/lib/*-linux-*/ld-linux*.so.*)
multiarch=${loaders[0]%/*}
multiarch=${multiarch##*/}
libraries=
for folder in "${folders[@]}"; do
    libraries+=${libraries:+:}$folder/usr/lib/$multiarch:$folder/usr/lib
done
program=$root/usr/sbin/$2
[ -x "$program" ] || program=$root/usr/libexec/pacemaker/$2
[ -x "$program" ] || program=$root/usr/lib/pacemaker/$2
export PCMK_schema_directory=$root/usr/share/pacemaker CIB_shadow_dir=${CIB_shadow_dir:-${TMPDIR:-/tmp}}
exec "${loaders[0]}" --library-path "$libraries" --argv0 "$2" "$program" "${@:3}"
