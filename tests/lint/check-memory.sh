#!/usr/bin/env bash
# Fails when a part that has GLib asks for memory past it. What is small comes from GLib, which ends the
# process with a message when there is none; what others can make large is asked for with g_try_malloc().
set -u
. "$(dirname "$0")/../lib/tap.sh"
cd "$top_srcdir" || exit 99
plain='(^|[^_[:alnum:]])(malloc|calloc|realloc|reallocarray|strn?dup|v?asprintf)\('
# PAM frees what it gets from accounts.c
found=$(grep -rnE "$plain" --include='*.c' --exclude=accounts.c --exclude-dir={corosync,facts,identity} \
    analysis cib lib lrmd pacemaker pengine stonithd tools web | cut -c1-150)
report "memory comes from GLib" ${#found} "$found"
finish
