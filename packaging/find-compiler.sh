#!/bin/sh
# Prints the first compiler that can build Quorate: GCC 16, Clang 22, or a later one. Fails if there is none.
#
#   find-compiler.sh [COMMAND...]       default: their usual names
[ $# != 0 ] || set -- gcc gcc-16 clang-22 clang
for compiler; do
    if $compiler -E -x c - >/dev/null 2>&1 <<END; then
#if defined(__clang__) ? __clang_major__ < 22 : __GNUC__ < 16
#error too old
#endif
END
        echo "$compiler"
        exit 0
    fi
done
exit 1
