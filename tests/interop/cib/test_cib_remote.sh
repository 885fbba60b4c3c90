#!/usr/bin/env bash
# The CIB over the network: our client and Debian's with our daemon and Debian's, with TLS and in clear text;
# who is not let in; bytes that are no login. In namespaces of its own. Speaks TAP.
set -u
. "$(dirname "$0")/../../lib/tap.sh"

find_upstream || debian12=
continue_in "$here/../private.sh"

work=$PRIVATE_DIR
export PCMK_schema_directory=$top_builddir/xml PCMK_logfile=$work/log
unset CIB_file CIB_shadow
useradd -M anna
usermod -s /bin/sh hacluster
printf 'hacluster:right one\nanna:right one\n' | chpasswd
chown hacluster:haclient /var/log/pacemaker /var/lib/pacemaker/*

on_failure() { tail -n 8 "$work/log" "$work/said" 2>/dev/null | cut -c1-300; }

# Debian's encrypts with anonymous Diffie-Hellman alone, which the system's policy may forbid
refused() { # port, name
    [ "$1" = 5560 ] || return 1
    grep -qs '^ *tls-disabled-kx *= *ANON-DH' /etc/gnutls/config || return 1
    skip "$2" "the TLS policy of this system forbids anonymous Diffie-Hellman"
}

ours() { timeout 60 "$(program "tools/$1")" "${@:2}"; }
theirs() { timeout 60 "$debian12/$1" "${@:2}"; }
listens() { (exec 3<>/dev/tcp/127.0.0.1/5561) 2>/dev/null; }

# start ours|theirs
start() {
    mkdir -p "$work/cib" && rm -f "$work"/cib/*
    cat >"$work/cib/cib.xml" <<'CIB'
<cib validate-with="pacemaker-3.7" crm_feature_set="3.16.1" epoch="1" num_updates="0" admin_epoch="0"
 remote-tls-port="5560" remote-clear-port="5561">
<configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>
CIB
    chown -R hacluster:haclient "$work/cib"
    if [ "$1" = ours ]; then
        "$(program cib/pacemaker-based)" -s -r "$work/cib" &
    else
        "$debian12/pacemaker-based" -s -r "$work/cib" &
    fi
    daemon=$!
    while_alive $daemon 15 listens
}
stop() {
    kill $daemon
    wait $daemon
}

# remote PORT COMMAND...: over the network, as hacluster
remote() {
    local encrypted=true
    [ "$1" = 5561 ] && encrypted=false
    CIB_server=127.0.0.1 CIB_port=$1 CIB_encrypted=$encrypted CIB_user=${user-hacluster} \
        CIB_passwd=${password-right one} "${@:2}" >"$work/said" 2>&1 </dev/null
}

# both ways of one client with the daemon that runs
try() { # ours|theirs, name
    local port
    for port in 5560 5561; do
        [ "$1" = theirs ] && refused $port "$2 writes and reads on port $port" && continue
        remote $port "$1" cibadmin -l -M -c -o crm_config -X "<cluster_property_set id='s'>
            <nvpair id='s-$1-$port' name='x-$1-$port' value='a &lt; b'/></cluster_property_set>" &&
            remote $port "$1" cibadmin -l -Q && grep -q "x-$1-$port" "$work/said"
        result "$2 writes and reads on port $port"
    done
}

# burst PORT: more programs at once than the daemon checks or accepts at a time
burst() {
    local pid pids=() failed=0
    for _ in {1..70}; do
        remote "$1" ours cibadmin -l -Q &
        pids+=($!)
    done
    for pid in "${pids[@]}"; do
        wait "$pid" || failed=1
    done
    return $failed
}

start ours
result "our daemon listens on both ports"
try ours "our client with our daemon"
ours cibadmin -Q | grep -q "x-ours-5560"
result "a change that came over the network is there"
remote 5560 ours crm_attribute -n y -v 1 && ours cibadmin -Q | grep -q 'name="y"'
result "the other tools obey the variables, too"
# no fencer runs here: asking for its history would fail
remote 5560 ours ../crm_mon -1 --fence-history=3 && ! grep -qi "fencing" "$work/said"
result "crm_mon shows no fencing history of this cluster"
password=wrong remote 5560 ours cibadmin -Q
[ $? != 0 ] && grep -q "does not let hacluster in" "$work/said"
result "a wrong password is refused, and the client says so"
user=anna remote 5560 ours cibadmin -Q
[ $? != 0 ] && grep -q "does not let anna in" "$work/said"
result "a user outside the group is refused"
CIB_server=127.0.0.1 ours cibadmin -Q >"$work/said" 2>&1 </dev/null
[ $? != 0 ] && grep -q "CIB_port" "$work/said"
result "a server without a port is an error, not this cluster"
head -c 100000 /dev/urandom >/dev/tcp/127.0.0.1/5561 2>/dev/null
head -c 100000 /dev/urandom >/dev/tcp/127.0.0.1/5560 2>/dev/null
ours cibadmin -Q >/dev/null
result "bytes that are no login do no harm"
if [ -n "$debian12" ]; then
    try theirs "Debian's client with our daemon"
fi
stop
result "the daemon ends as it should"
printf 'auth required pam_exec.so /bin/sleep 0.05\nauth required pam_permit.so\n' >/etc/pam.d/slow
echo 'account required pam_permit.so' >>/etc/pam.d/slow
CIB_pam_service=slow start ours
for port in 5560 5561; do
    burst $port
    result "the logins of a burst on port $port wait for their turn"
done
stop
if [ -n "$debian12" ]; then
    start theirs
    result "Debian's daemon listens on both ports"
    # alone it changes nothing: it waits for its cluster
    for port in 5560 5561; do
        refused $port "our client reads from Debian's daemon on port $port" && continue
        remote $port ours cibadmin -l -Q && grep -q 'remote-tls-port="5560"' "$work/said"
        result "our client reads from Debian's daemon on port $port"
    done
    stop
fi
finish
