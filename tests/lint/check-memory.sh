#!/usr/bin/env bash
# Fails when a part that has GLib asks for memory past it. What is small comes from GLib, which ends the
# process with a message when there is none; what others can make large is asked for with g_try_malloc().
set -u
cd "${top_srcdir:?}" || exit 99
plain='(^|[^_[:alnum:]])(malloc|calloc|realloc|reallocarray|strn?dup|v?asprintf)\('
echo "1..1"
# PAM frees what it gets from accounts.c
if found=$(grep -rnE "$plain" --include='*.c' --exclude=accounts.c --exclude-dir=corosync \
    cib lrmd pacemaker pengine stonithd tools web); then
    echo "not ok 1 - memory comes from GLib"
    sed 's/^/# /' <<<"$found" | cut -c1-150
    exit 1
fi
echo "ok 1 - memory comes from GLib"
