#!/usr/bin/env bash
# The sources use nothing that libxml2 deprecates.
#
#   check-libxml2.sh [FILE.c...]
#
# QUORATE_LIBXML2_INCLUDES: folders, separated by colons, that have libxml/*.h of other versions.
# The default is the installed version.
# check: ports ports, 120 s
set -u
. "$(dirname "$0")/../lib/tap.sh"
build=$top_builddir
cd "$top_srcdir" || exit 99

read -ra flags < <(sed -nE 's/^(GLIB|QB|GNUTLS|NCURSES|UUID)_CFLAGS =//p' "$build/Makefile" | xargs)
mapfile -t paths < <(grep -oE -e "-D[A-Z_]+='\"" "$build/Makefile" | sort -u | sed "s/'\"/\"x\"/")
flags+=("${paths[@]}" -fsyntax-only -std=gnu23 -D_GNU_SOURCE -I"$build" -I. -Iinclude
    -Werror=deprecated-declarations)
compiler=$(packaging/find-compiler.sh)
sources=("$@")
[ $# != 0 ] ||
    mapfile -t sources < <(find analysis cib lib lrmd pacemaker pengine stonithd tests tools web -name '*.c')
installed=$(pkg-config --variable=includedir libxml-2.0)/libxml2
IFS=: read -ra folders <<<"${QUORATE_LIBXML2_INCLUDES:-$installed}"

for folder in "${folders[@]}"; do
    version=$(sed -n 's/^#define LIBXML_DOTTED_VERSION "\(.*\)"/\1/p' "$folder/libxml/xmlversion.h")
    what="${#sources[@]} files compile with libxml2 ${version:-in $folder, where there is none}"
    said=
    [ -n "$version" ] &&
        said=$(xargs -n 20 -P "$(nproc)" "$compiler" -I"$folder" "${flags[@]}" <<<"${sources[*]}" 2>&1)
    report "$what" $? "$(grep 'error: ' <<<"$said" | sort -u | head -60)"
done
finish
