#!/usr/bin/env bash
# What a running corosync loads: NSS encrypts the ring, and libnozzle is needed only for a nozzle device.
set -u
. "$(dirname "$0")/../../lib/tap.sh"

# ---- beside a daemon of corosync_node.sh ----

# eventually COMMAND...
eventually() { while_alive "$NODE_PID" 15 "$@" || { tail "$NODE_DIR/log"; return 1; }; }
tool() { "$(program "tools/corosync-$1")" "${@:2}"; }
logged() { grep -qF "$1" "$NODE_DIR/log"; }
mapped() { grep -qF "/$1" "/proc/$NODE_PID/maps"; }
has_ring() { eventually logged 'Completed service synchronization'; }

# libsoftokn3, which has NSS's ciphers, is loaded only when NSS is initialised
uses_nss() { has_ring && mapped crypto_nss.so && mapped libsoftokn3.so && ! mapped crypto_openssl.so; }
uses_openssl() { has_ring && mapped crypto_openssl.so && ! mapped libsoftokn3.so; }
lacks_nozzle() { has_ring && ! mapped libnozzle; }
recovers() { # LIBRARY, which is hidden
    eventually logged 'Unable to open nozzle device noz0: libnozzle.so.1 cannot be loaded' && has_ring &&
        umount "$1" && tool cfgtool -R && eventually logged "Opened 'noz0'" && mapped libnozzle
}

case "${1-}" in
--beside)
    "${@:2}"
    exit
    ;;
--hiding) # LIBRARY COMMAND..., in a mount namespace of its own
    mount --bind /dev/null "$2" && exec "${@:3}"
    exit 1
    ;;
esac

# ---- the cases ----

can_isolate || skip_all "needs root and namespaces"
make_work

node=("$here/../corosync_node.sh" ours "$work/conf" bash "$0" --beside)
# configure TOTEM-LINES [SECTION]
configure() {
    { sed "s|version: 2|&\n$1|" "$here/../one_node.conf" && printf '%b\n' "${2-}"; } >"$work/conf"
}

head -c 256 /dev/urandom >"$work/key"
encrypted="crypto_cipher: aes256\ncrypto_hash: sha256\nkeyfile: $work/key"
configure "$encrypted"
check "NSS encrypts the ring by default" "${node[@]}" uses_nss
configure "$encrypted\ncrypto_model: openssl"
check "NSS is not in use with another model" "${node[@]}" uses_openssl
configure ""
check "libnozzle is not loaded without a nozzle device" "${node[@]}" lacks_nozzle

what="a missing libnozzle is an error in the log, the ring forms, and a reload makes the device later"
if ! grep -q 'define HAVE_LIBNOZZLE' "$top_builddir/config.h"; then
    skip "$what" "built without libnozzle"
elif ! unshare -n ip tuntap add dev tap0 mode tap 2>/dev/null; then
    skip "$what" "no tap devices here"
else
    library=$(realpath "$(pkg-config --variable=libdir libnozzle)/libnozzle.so.1")
    configure "" 'nozzle {\n name: noz0\n ipaddr: 192.168.77.0\n ipprefix: 24\n}'
    check "$what" unshare -m --propagation private bash "$0" --hiding "$library" \
        "${node[@]}" recovers "$library"
fi
finish
