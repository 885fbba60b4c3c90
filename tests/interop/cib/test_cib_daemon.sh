#!/usr/bin/env bash
# pacemaker-based by itself: our tools and Debian's as its clients, damaged requests and files, loss of the
# process at any time. Runs in namespaces of its own. Speaks TAP.
set -u
. "$(dirname "$0")/../../lib/tap.sh"

have_theirs=true
find_upstream || have_theirs=false
continue_in "$here/../private.sh"

work=$PRIVATE_DIR
mkdir -p "$work/cib"
chown -R hacluster:haclient "$work/cib" /var/log/pacemaker /var/lib/pacemaker
export PCMK_schema_directory=$top_builddir/xml PCMK_logfile=$work/log
unset CIB_file CIB_shadow

on_failure() { tail -n 5 $work/log; }

cibadmin=$(program tools/cibadmin) based=$(program cib/pacemaker-based)
ours() { "$cibadmin" "$@"; }
theirs() { "$debian12/cibadmin" "$@"; }

answers() { quietly ours -Q || [ $? = 78 ]; }       # 78: the configuration is invalid
start() {
    "$based" -s -r $work/cib &
    daemon=$!
    while_alive $daemon 15 answers
}
stop() { # signal
    kill -"$1" $daemon
    wait $daemon 2>/dev/null
}

plan 30
start
result "starts without a configuration"

ours -C -o resources -X '<primitive id="a" class="ocf" provider="p" type="t"/>' &&
    [ "$(ours -Q -A //primitive -e)" = "/cib/configuration/resources/primitive[@id='a']" ]
result "a change is made and seen"

"$based" -s -r $work/cib
result "a second daemon ends at once"

# ---- the same requests by both tools ----
compare() {
    local -a request
    local status_ours status_theirs
    while IFS= read -r line; do
        eval "request=($line)"
        ours "${request[@]}" >$work/ours 2>/dev/null
        status_ours=$?
        theirs "${request[@]}" >$work/theirs 2>/dev/null
        status_theirs=$?
        if [ $status_ours != $status_theirs ] || ! cmp -s $work/ours $work/theirs; then
            echo "#   $line: $status_ours, Debian's $status_theirs"
            return 1
        fi
    done <<'REQUESTS'
-Q
-Q -o resources
-Q -n
-Q -A '//primitive'
-Q -A '//nothing'
-Q -l -s
-C -o resources -X '<primitive id="a" class="ocf" provider="p" type="t"/>'
-s -C -o resources -X '<primitive id="a" class="ocf" provider="p" type="t"/>'
-M -X '<primitive id="nobody"/>'
-R -X '<cib admin_epoch="0" epoch="0" num_updates="0"/>'
-D -X '<primitive id="nobody"/>'
-D
-B -E
-u -f
-P -X '<diff format="2"><version><source epoch="0"/><target epoch="1"/></version></diff>'
REQUESTS
}
if $have_theirs; then
    compare
    result "Debian's cibadmin gets what ours gets"
    before=$(ours -Q | head -1)
    theirs -M -c -o nodes -X '<node id="1" uname="one"/>' && theirs -s -M -X '<node id="1" uname="two"/>' &&
        [ "$(ours -Q -A '//node[@uname="two"]' -e)" = "/cib/configuration/nodes/node[@id='1']" ] &&
        [ "$before" != "$(ours -Q | head -1)" ]
    result "Debian's cibadmin changes the configuration"
    [ "$(theirs --md5-sum -x $work/cib/cib.xml 2>/dev/null)" = "$(cat $work/cib/cib.xml.sig)" ]
    result "the signature on disk is what Debian's tool computes"
else
    for name in requests changes signature; do
        skip $name "Debian's packages cannot be had"
    done
fi

# ---- damaged requests ----
raw() { timeout 240 "$top_builddir/tests/interop/lrmd/ipc_raw" "$1" 2>&1; }
big=$(head -c 70000 /dev/zero | tr '\0' x)
data() { echo "<cib_calldata>$1</cib_calldata></cib_command>"; }
raw cib_rw >$work/raw <<REQUESTS
<cib_command t="cib" cib_op="register" cib_clientname="raw" cib_callopt="4096"/>
!<x/>
!<cib_command/>
!<cib_command cib_op="nonsense" cib_callid="1"/>
!<cib_command cib_op="cib_modify" cib_callid="1" cib_callopt="0"/>
!<cib_command cib_op="cib_modify" cib_callid="x" cib_callopt="y" cib_section="//[">$(data '')
!<cib_command cib_op="cib_replace" cib_callid="1" cib_callopt="0">$(data '<cib epoch="-1"/>')
!<cib_command cib_op="cib_delete" cib_callid="1" cib_callopt="6" cib_section="/"/>
!<cib_command cib_op="cib_apply_diff" cib_callid="1" cib_callopt="0">$(data '<diff format="7"/>')
!<cib_command cib_op="cib_query" cib_callid="$big" cib_callopt="0" cib_section="$big"/>
!<cib_command cib_op="cib_notify" cib_notify_type="$big"/>
<cib-callback cib_op="cib_notify" cib_notify_type="no_such" cib_notify_activate="1"/>
<cib-callback cib_op="cib_notify" cib_notify_type="cib_diff_notify" cib_notify_activate="1"/>
!<cib_command t="cib" cib_op="cib_bump" cib_callid="7" cib_callopt="0"/>
<cib_command t="cib" cib_op="cib_query" cib_callid="8" cib_callopt="4096" cib_section="nodes"/>
<cib_command t="cib" cib_op="cib_bump" cib_callid="9" cib_callopt="4096"/>
REQUESTS
kill -0 $daemon && ours -Q >/dev/null
result "damaged requests do no harm"
grep -q '^-> [0-9]* <[^>]*cib_op="register" cib_clientid="' $work/raw && grep -q 'status="2"' $work/raw &&
    grep -q 'status="0"' $work/raw
result "registration and subscription are answered"
grep -q '^event <notify t="cib_notify" subt="cib_diff_notify" cib_op="cib_bump" cib_rc="0"' $work/raw &&
    grep -q '^event <notify [^>]* cib_clientid="[^"]*" cib_clientname="raw"' $work/raw &&
    grep -q '^event <cib-reply .*cib_callid="7"' $work/raw
result "events: reply and notification of a change"
change() { # number, operation, section, element
    echo "<cib_command t='cib' cib_op='cib_$2' cib_callid='$1' cib_callopt='4104'" \
        "cib_section='$3'>$(data "$4")"
}
changes_of() { # the client's name
    echo "<cib_command t='cib' cib_op='register' cib_clientname='$1' cib_callopt='4096'/>"
    echo '<cib-callback cib_op="cib_notify" cib_notify_type="cib_diff_notify" cib_notify_activate="1"' \
        'cib_notify_only="configuration"/>'
    change 1 modify status '<node_state id="7" uname="seven"/>'
    change 2 modify nodes '<node id="7" uname="seven"/>'
    change 3 delete status '<node_state id="7"/>'
    change 4 delete nodes '<node id="7"/>'
}
changes_of crmd | raw cib_rw >$work/raw
[ "$(grep -c 'cib_callid="[1-4]".*cib_rc="0"' $work/raw)" = 4 ] &&
    [ "$(grep '^event <notify' $work/raw | grep -o 'cib_op="[a-z_]*"' | tr '\n' ' ')" = \
        'cib_op="cib_modify" cib_op="cib_delete" ' ] &&
    ! grep '^event <notify' $work/raw | grep -q 'path="/cib/status'
result "who cares for the configuration only is not told what a daemon writes into the status"
changes_of cibadmin | raw cib_rw >$work/raw
[ "$(grep '^event <notify' $work/raw | grep -c 'path="/cib/status')" = 2 ]
result "but is told of edits from outside"
echo '<cib_command t="cib" cib_op="cib_erase" cib_callid="1" cib_callopt="4096"/>' | raw cib_ro |
    grep -q 'cib_rc="-13"'
result "the unprivileged channel cannot change anything"

# ---- losing the process ----
lost=
for i in $(seq 12); do
    ours -C -o resources -X "<primitive id=\"k$i\" class=\"ocf\" provider=\"p\" type=\"t\"/>" ||
        lost="$lost refused:$i"
    stop KILL
    start || lost="$lost start:$i"
    ours -Q -A "//primitive[@id='k$i']" >/dev/null || lost="$lost $i"
done
[ -z "$lost" ]
result "what was acknowledged is there after kill -9${lost:+ (lost:$lost)}"

# ---- a full disk ----
stop TERM
cp -a $work/cib $work/saved
mount -t tmpfs -o size=400k,mode=750,uid=hacluster,gid=haclient tmpfs $work/cib &&
    cp -a $work/saved/cib.xml* $work/cib
start
on_disk() { grep -q "$1" $work/cib/cib.xml; }
property() { # value
    ours -M -c -o crm_config -X "<cluster_property_set id=\"o\"><nvpair id=\"n\" name=\"n\" value=\"$1\"/>
        </cluster_property_set>"
}
eventually() { within 30 quietly "$@"; }
ours -C -o status -X "<node_state id=\"1\" uname=\"$(uname -n)\"/>"
property before && on_disk before
result "a change is on disk when the command ends"
head -c 1m /dev/zero >$work/cib/fill 2>/dev/null
CIB_require_durable=yes property strict 2>$work/errors
[ $? != 0 ] && grep -q "Could not save" $work/errors && ours -Q -o crm_config | grep -q strict
result "with the disk full a command that requires durability fails"
property full 2>$work/errors && ours -Q -o crm_config | grep -q full &&
    grep -qx "warning: .* not known to be durable: it is not on the disks of $(uname -n)" $work/errors
result "any other succeeds, and warns that its change is not saved"
ours -Q >$work/state
CIB_file=$work/state "$(program crm_mon)" -1 | grep -q "WARNING: $(uname -n) cannot write the config"
result "crm_mon shows whose disk is full"
rm $work/cib/fill
eventually on_disk full && eventually fails ours -Q -A //cib_unsaved && property after && on_disk after
result "with room again everything is written, and the warning goes"
stop TERM
umount $work/cib

# ---- a later generation ran here before ----
sed '1s/crm_feature_set="[^"]*"/crm_feature_set="3.99.0"/' $work/cib/cib.xml >$work/later
cat $work/later >$work/cib/cib.xml
ours --md5-sum -x $work/later >$work/cib/cib.xml.sig 2>/dev/null
start
grep -q 'crm_feature_set="3.99.0"' $work/later && ours -B
result "the configuration that a later generation has left can be changed"

CIB_file='' CIB_shadow='' CIB_user='' ours -Q >/dev/null
result "variables that are empty count as unset"

# ---- a signature that does not match ----
ours -M -o resources -X "<primitive id='k11' description=\"the shop's\"/>"
stop TERM
sed -i 's/the shop/the ship/' $work/cib/cib.xml
"$based" -s -r $work/cib
[ $? = 100 ] && grep -q "Not starting: the configuration $work/cib/cib.xml does not match" $work/log
# [wrong-signature]
result "a whole configuration that does not match its signature stops the start"
eval "$(sed -n 's/.*To use it as it is, run: //p' $work/log)"
start && ours -Q | grep -q 'the ship' && ours -M -o resources -X '<primitive id="k11" description="d"/>'
result "the command in the log makes it start with that configuration"

# ---- more than fits into a message ----
resource() { # NUMBER: 50 kB that do not compress
    echo "<primitive id='big$1' class='ocf' provider='p' type='t'><instance_attributes id='big$1-i'>
        <nvpair id='big$1-n' name='n' value='$(head -c 37500 /dev/urandom | base64 -w0)'/>
        </instance_attributes></primitive>" >$work/big
}
all=true
for i in $(seq 24); do
    resource "$i"
    ours -C -o resources -x $work/big || all=false
done
$all && [ "$(ours -Q | grep -c 'id="big[0-9]*"')" = 24 ] && ours -Q -o resources >$work/resources &&
    ours -R -o resources -x $work/resources
result "a configuration of 1.2 MB is changed, read and written back as a whole"
if $have_theirs; then
    theirs -Q >/dev/null 2>$work/errors
    grep -q 'too long' $work/errors && theirs -Q -o nodes >/dev/null
    result "Debian's cibadmin is told at once that it cannot receive so much"
else
    skip "Debian's cibadmin" "Debian's packages cannot be had"
fi
# a controller that knows nothing of messages in parts
python3 - <<'CONTROLLER' &
import ctypes, signal, struct
qb = ctypes.CDLL('libqb.so.100')
qb.qb_ipcc_connect.restype = ctypes.c_void_p
connection = ctypes.c_void_p(qb.qb_ipcc_connect(b'cib_rw', 131072))
text = b'<cib_command t="cib" cib_op="register" cib_clientname="crmd" cib_callopt="4096"/>\0'
message = struct.pack('=i4xi4xi4xIIIB3x', 1, 40 + len(text), 0, len(text), 0, 0x200, 1) + text
qb.qb_ipcc_send(connection, message, len(message))
signal.pause()
CONTROLLER
controller=$!
resource 25
refused() { # until the controller is there, nothing is
    ours -C -o resources -x $work/big >$work/refused 2>&1 || return 0
    ours -D -X '<primitive id="big25"/>'
    return 1
}
eventually refused
grep -q 'crmd can receive [0-9]*: set PCMK_ipc_buffer=[0-9]* ' $work/refused &&
    ! ours -Q -A '//*[@id="big25"]' >/dev/null 2>&1
result "what a daemon of another version could not read any more is refused, with the limit"
ours -D -X '<primitive id="big1"/>' && ours -R -o resources -X '<resources/>'
result "the way back is open"
kill $controller

# ---- damaged files ----
stop TERM
result "ends when told to"
echo '<cib epoch="99"' >$work/cib/cib.xml
start && ours -Q -A "//primitive[@id='k11']" >/dev/null && ls $work/cib/cib.auto.* >/dev/null
result "a damaged file is set aside, the version before is used"
stop TERM
sed -i 's/class="ocf"/class="nonsense"/' $work/cib/cib.xml
rm -f $work/cib/cib.xml.sig
start
ours -Q >$work/ours 2>&1
[ $? = 78 ]
result "an invalid configuration is shown but not used"
stop TERM
rm -rf $work/cib
"$based" -s -r $work/cib
[ $? = 100 ]
result "without its directory it does not start"
finish
