#!/usr/bin/env bash
# A staged installation has every file that Debian's packages have, but for those named in debian_files with a
# reason; units are not enabled; manual pages are well formed; the MIBs and the bus policy can be read.
set -u
. "$(dirname "$0")/../../lib/tap.sh"
grep -q '^prefix = /usr$' "$top_builddir/Makefile" || skip_all "configured for another folder than /usr"
if [ "${1-}" != --apart ] && [ "$(id -u)" = 0 ] && unshare -m true 2>/dev/null; then
    exec unshare -m --propagation private bash "$0" --apart
fi
work=$(mktemp -d)
trap 'umount -l "$work" 2>/dev/null; rm -rf "$work"' EXIT
if [ "${1-}" = --apart ]; then
    # installing links libraries anew, which other tests use meanwhile: it happens in a copy of the build tree
    mount -t tmpfs tmpfs "$work" && mkdir "$work/built" "$work/built.work" &&
        mount -t overlay overlay -o "lowerdir=$top_builddir,upperdir=$work/built,workdir=$work/built.work" \
            "$top_builddir" || exit 99
fi
on_failure() { head -30 "$work/why"; }
make -s -C "$top_builddir" install DESTDIR="$work/root" >"$work/why" 2>&1
result "make install in a folder of its own"
(cd "$work/root" && find . ! -type d) | sed 's|^\./|/|' | sort >"$work/ours"
grep -v '^#' "$here/debian_files" | grep -v ' ! ' | sort >"$work/theirs"
comm -23 "$work/theirs" "$work/ours" >"$work/why"
check "$(wc -l <"$work/theirs") files of Debian's packages are there" test ! -s "$work/why"
docs=$work/root/usr/share/doc/quorate
find "$docs" -name '*.md' | while read -r page; do
    grep -oE '\]\([A-Za-z0-9_./-]+[)#]' "$page" | sed 's/^..//; s/.$//' | while read -r link; do
        [ -e "${page%/*}/$link" ] || echo "${page#"$docs"/} links to $link, which doc/doc.mk lacks"
    done
done >"$work/why"
[ ! -s "$work/why" ] && [ -e "$docs/doc/guide.md" ] && [ -e "$docs/NEWS" ] && [ -e "$docs/SECURITY.md" ]
result "the guide, NEWS and SECURITY.md are there, with all that they link to"
find "$work/root" -path '*.wants/*' >"$work/why"
[ ! -s "$work/why" ]
result "no unit is enabled"
# sbd, dlm and qdevice are tied to these units: an added restart, for instance, disarms sbd's watchdog.
# [hung-supervisor] WatchdogSignal only turns a hang into a crash, after which upstream's unit restarts too.
lifecycle() {
    grep -E '^[A-Za-z]+=' "$1" |
        grep -vE '^(Description|Documentation|Exec[A-Za-z]+|EnvironmentFile|WatchdogSignal)=' | sort
}
if find_upstream; then
    for unit in corosync pacemaker; do
        diff <(lifecycle "$debian12/files/lib/systemd/system/$unit.service") \
            <(lifecycle "$(find "$work/root" -name $unit.service)") >"$work/why" 2>&1
        result "$unit.service starts, stops and restarts as upstream's does"
    done
else
    skip "the units start, stop and restart as upstream's do" "no Debian packages here"
fi
if command -v man >/dev/null && command -v groff >/dev/null; then
    find "$work/root"/usr/share/man -type f | while read -r page; do
        (cd "$work/root/usr/share/man" &&
            LC_ALL=C.UTF-8 MANROFFSEQ= man --warnings -E UTF-8 -l -Tutf8 -Z "$page") 2>&1 >/dev/null |
            grep -v "can't break line\|cannot adjust line" | sed "s|^|${page##*/}: |"
    done >"$work/why"
    check "$(find "$work/root"/usr/share/man -type f | wc -l) manual pages are well formed" \
        test ! -s "$work/why"
else
    skip "manual pages are well formed" "no man and groff"
fi
if command -v xmllint >/dev/null; then
    xmllint --noout --nonet "$work/root/etc/dbus-1/system.d/corosync-signals.conf" >"$work/why" 2>&1
    result "the bus policy is well formed"
else
    skip "the bus policy is well formed" "no xmllint"
fi
echo "# changed by an administrator" >>"$work/root/etc/default/corosync"
env -u MAKEFLAGS make -s -C "$top_builddir" uninstall DESTDIR="$work/root" >/dev/null 2>"$work/why"
(cd "$work/root" && find . ! -type d | grep -vx ./etc/default/corosync) >>"$work/why"
[ ! -s "$work/why" ] && [ -e "$work/root/etc/default/corosync" ]
result "make uninstall leaves nothing but changed settings"
finish
