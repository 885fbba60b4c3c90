#!/usr/bin/env bash
# cibsecret and crm_report on files of their own: secrets are stored and checked,
# a report holds what it should and no secret.
set -u
. "$(dirname "$0")/../../lib/tap.sh"
tools=$top_srcdir/tools
make_work

gives() { [ "$("${@:2}" 2>/dev/null)" = "$1" ]; }
ends() { "${@:2}"; [ $? = "$1" ]; }

if [ "$(id -u)" = 0 ]; then
    export CIBSECRET_DIR=$work/secrets
    check 'a secret is set' "$tools/cib/cibsecret" -C set rsc passwd 'a "secret" $x'
    check 'and read' gives 'a "secret" $x' "$tools/cib/cibsecret" -C get rsc passwd
    check 'only its owner can read the file' gives 600 stat -c %a "$work/secrets/rsc/passwd"
    check 'its hash fits' "$tools/cib/cibsecret" -C check rsc passwd
    echo x >>"$work/secrets/rsc/passwd"
    check 'a changed file does not pass' ends 104 "$tools/cib/cibsecret" -C check rsc passwd
    check 'a missing secret has no hash' ends 72 "$tools/cib/cibsecret" -C get rsc other
    check 'no path leads out of the folder' ends 64 "$tools/cib/cibsecret" -C get ../.. etc
    check 'stash needs the CIB' ends 64 "$tools/cib/cibsecret" -C stash rsc passwd
    check 'an unknown command is refused' ends 64 "$tools/cib/cibsecret" frob
    mkdir "$work/secrets/debian"
    printf 'old\n' >"$work/secrets/debian/passwd"
    printf old | md5sum | cut -c1-32 >"$work/secrets/debian/passwd.sign"
    check "the hash of one that Debian's tool stored fits" "$tools/cib/cibsecret" -C check debian passwd
    rm "$work/secrets/debian/passwd"
    check 'a hash alone is no secret' ends 105 "$tools/cib/cibsecret" -C check debian passwd
    check 'a secret is deleted' "$tools/cib/cibsecret" -C delete rsc passwd
    check 'with its folder' test ! -e "$work/secrets/rsc"
fi

PATH=$(dirname "$(program tools/quorate-mask)"):$PATH
export CRM_REPORT_ROOT=$work/root
state=$CRM_REPORT_ROOT/var/lib/pacemaker
mkdir -p "$state/cib" "$state/pengine" "$CRM_REPORT_ROOT/var/log/pacemaker" "$CRM_REPORT_ROOT/etc/corosync"
cat >"$state/cib/cib.xml" <<'XML'
<cib><configuration><nodes><node id="1" uname="n1"/></nodes><primitive id="p"><instance_attributes id="i">
<nvpair id="1" name="passwd" value="TOPSECRET"/><nvpair id="2" value="TOPSECRET" name="password"/>
<nvpair id="3" name="state" value="shown"/>
<nvpair id="5" name="login_passwd" value="TOPSECRET"/><nvpair id="6" name="secret_key" value="TOPSECRET"/>
<nvpair id="7" name="api-token" value="TOPSECRET"/><nvpair id="8" name="Community" value="TOPSECRET"/>
<nvpair id="9" name="sasl_credentials" value="TOPSECRET"/><nvpair id="10" name="keymap" value="shown-too"/>
<nvpair id="11" name="word" value="TOKEN-lent"/><nvpair id="12" name="w" value="TOKEN"/>
<nvpair id-ref="11" name="password"/><nvpair name="password" id-ref="12"/>
<nvpair id="4" name="token" value="TOKEN"/></instance_attributes></primitive></configuration></cib>
XML
bzip2 -c "$state/cib/cib.xml" >"$state/pengine/pe-input-7.bz2"
printf 'totem {\n    cluster_name: shown\n    token: 10000\n    key: TOPSECRET\n}\npassword: TOPSECRET\n' \
    >"$CRM_REPORT_ROOT/etc/corosync/corosync.conf"
printf '%s\n' "$(date -d '40 days ago' '+%b %e') 10:00:00 n1 old" \
    "$(date '+%b %e %H:%M:%S') n1 ERROR: shown" '  continued' \
    "  fence_x login_passwd=TOPSECRET op_key=web_monitor_0 ADMIN_PASSWORD='TOPSECRET too'" \
    '++ <nvpair id="i-1" name="passwd" value="TOPSECRET"/>' \
    "+  /cib/nvpair[@id='i-login_passwd']:  @value=TOPSECRET too" \
    >"$CRM_REPORT_ROOT/var/log/pacemaker/pacemaker.log"
since=$(date -d '1 hour ago' '+%Y-%m-%d %H:%M:%S')
check 'a report is made' "$tools/cluster/crm_report" -S -f "$since" -p token "$work/story"
check 'it is one archive with a folder' tar -C "$work" -xjf "$work/story.tar.bz2" story
node=$work/story/$(uname -n)
check 'a stopped cluster is marked' test -e "$node/STOPPED"
check 'the configuration is in it' grep -q 'name="state" value="shown"' "$node/cib.xml"
check 'and that of corosync' grep -q 'cluster_name: shown' "$node/corosync.conf"
check 'the inputs of the scheduler are in it' sh -c "bzip2 -dc '$node/pengine/pe-input-7.bz2' | grep -q shown"
check 'no secret is in it' sh -c \
    "! grep -rE 'TOPSECRET|TOKEN' '$work/story' && ! bzip2 -dc '$node'/pengine/* | grep -E 'TOPSECRET|TOKEN'"
check 'the log has the time asked for' gives 5 sh -c "wc -l <'$node/pacemaker.log'"
check 'and what is no secret' sh -c \
    "grep -q shown-too '$node/cib.xml' && grep -q op_key=web_monitor_0 '$node/pacemaker.log'"
check 'readers find the log' test -s "$node/ha-log.txt"
check 'errors are listed' grep -q 'ERROR: shown' "$work/story/analysis.txt"
check 'members are listed' grep -q "$(uname -n)" "$work/story/members.txt"
check 'a folder instead of an archive' "$tools/cluster/crm_report" -S -d -f "$since" "$work/open"
check 'with the same content' test -s "$work/open/$(uname -n)/cib.xml"
check 'no secret is in it either' sh -c "! grep -r TOPSECRET '$work/open'"
check "corosync's timeout for the token is no secret" \
    grep -q 'token: 10000' "$work/open/$(uname -n)/corosync.conf"
# stands in for ssh: -l USER NODE COMMAND
printf '#!/bin/sh\nshift 3\nexec sh -c "$*"\n' >"$work/rsh"
chmod +x "$work/rsh"
check 'another node is asked through the command given' "$tools/cluster/crm_report" -d -n n9 \
    -e "$work/rsh" -f \
    "$since" "$work/far"
check 'and gives its files' test -s "$work/far/n9/cib.xml"
echo "$(date '+%b %e %H:%M:%S') n1 pacemaker-controld notice: Node n2 state is now lost" \
    >>"$CRM_REPORT_ROOT/var/log/pacemaker/pacemaker.log"
mkdir "$state/incidents"
echo "<fact at='1' kind='stack-started'/>" >"$state/incidents/facts-v8"
echo "<lost at='$(date +%s)' node='n2'/>" >"$state/incidents/events-v1"
echo "<change at='$(date +%s)'><part text='changed pin of primitive p from 1 to PRIVATE'/></change>" \
    >"$state/incidents/changes-v1"
PATH=$top_builddir/tools:$PATH check 'a report with events' \
    "$tools/cluster/crm_report" -S -d -f "$since" -p pin "$work/events"
check 'events.txt has them and no other line' gives 'is now lost' grep -oE 'is now lost|shown' \
    "$work/events/events.txt"
check "the node's facts are in it" grep -q stack-started "$work/events/$(uname -n)/node-facts.txt"
check 'the incidents are in it' grep -q 'n2 was lost' "$work/events/$(uname -n)/incidents.txt"
check 'without the values that -p names' grep -qxF '    changed pin of primitive p: ****' \
    "$work/events/$(uname -n)/incidents.txt"

# The whole rule of SECURITY.md, on a node that has none of Quorate's programs
cat >"$state/cib/cib.xml" <<'XML'
<cib><nvpair id="1" name="url" value="https://ada:HUSH-url@host/"/><recipient id="2" value="HUSH@host"/>
<nvpair id="3" name="options" value="-v --password HUSH"/><nvpair id="4" name="pin" value="HUSH&amp;pin"/>
<nvpair id="5" name="passwd" value="two HUSH"/><nvpair id="6" name="Mine" value="HUSH"/>
<nvpair id="7" name="user" value="shown"/><nvpair id="8" name="pwd" value="secret"/>
<nvpair id="9" name="cmd" value="mysqladmin -pHUSH-sql ping"/><nvpair id="10" name="pw" value="HUSH"/>
<nvpair id="11" name="cmd" value="-P HUSH"/><nvpair id="12" name="options" value="user=svc%HUSH"/>
<lrm_rsc_op id="auth:0" operation_key="p_start_0" transition-key="1:2:0:a" op-secure-params=" pin user "/>
</cib>
XML
bzip2 -c "$state/cib/cib.xml" >"$state/pengine/pe-input-7.bz2"
printf "$(date '+%b %e %H:%M:%S') n1 ERROR: %b\n" 'refused HUSH-url, HUSH&pin and HUSH%26pin' \
    'api_token=HUSH --community HUSH ftp://bob:HUSH@host' 'password: two HUSH' 'my_secret=HUSH' \
    'mysql -pHUSH' 'ipmitool -P HUSH' 'mount -o user=a%HUSH,pw=HUSH' 'denied: HUSH-sql' \
    "pin=\"HUSH$(printf '"a%.0s' $(seq 50000))\" pw=HUSH" \
    'ran="x passwd="HUSH HUSH""' '<nvpair name="passwd" value="HUSH' '\0\0377 passwd="HUSH HUSH" shown' \
    >"$CRM_REPORT_ROOT/var/log/pacemaker/pacemaker.log"
sed -i 's|^exec|PATH=/usr/bin:/bin exec|' "$work/rsh"
check 'a report of secrets in other forms' \
    "$tools/cluster/crm_report" -d -n n9 -e "$work/rsh" -f "$since" -p 'mi.e' -p other "$work/rule"
check 'has none of them' sh -c "! find '$work/rule' -type f -size +0 -exec bzip2 -dcf {} + | grep -a HUSH"
check 'its CIB is still XML' gives shown xmllint --xpath 'string(//*[@id=7]/@value)' "$work/rule/n9/cib.xml"
check 'with its history' grep -qxF "$(grep lrm_rsc_op "$state/cib/cib.xml")" "$work/rule/n9/cib.xml"
cp "$state/pengine/pe-input-7.bz2" "$state/pengine/.new-unfinished"
mkdir -p "$work/odd/below"
for name in . below/.. .parameters -x; do
    check "a report with the destination $name" \
        env -C "$work/odd" "$(realpath "$tools/cluster/crm_report")" -S -f "$since" -p 'mi.e' --dest "$name"
    check 'is an archive with one folder' sh -c "mkdir '$work/unpacked' && cd '$work/unpacked' &&
        find ../odd -name '*.tar.bz2' -exec tar -xf {} ';' -delete && [ \$(ls -A | wc -l) = 1 ]"
    check 'and no secret' \
        sh -c "! find '$work/unpacked' -type f -size +0 -exec bzip2 -dcf {} + | grep -a HUSH"
    rm -rf "$work/unpacked"
done
check 'a damaged line of the log is kept' grep -aq shown "$work/rule/n9/pacemaker.log"
check 'a bad pattern is refused' ends 1 "$tools/cluster/crm_report" -S -f "$since" -p '[' "$work/none"
mkdir "$work/failing"
printf '#!/bin/sh\n! grep -q HUSH\n' >"$work/failing/quorate-mask"
chmod +x "$work/failing/quorate-mask"
PATH=$work/failing:$PATH check 'a failure of the masking is an error' \
    ends 1 "$tools/cluster/crm_report" -S -f "$since" "$work/none"
check 'and leaves no report' test ! -e "$work/none.tar.bz2"

# Names that look like secrets, and secrets that are parts of names
cat >"$work/kept.xml" <<'XML'
<cib validate-with="pacemaker-3.9"><cluster_property_set id="options"/><rsc_location id="l" rsc="public-ip"/>
<primitive id="public-ip" provider="pacemaker"><op id="public-ip-monitor-30" name="monitor"/></primitive>
<primitive class="ocf" id="valkey"/><primitive id="passenger"/><claim rsc="passenger:0"/>
<nvpair id="s" name="master-valkey" value="5"/><nvpair id="t" name="fail-count-passenger#start_0" value="1"/>
<nvpair id="s3" name="last-failure-passenger#start_0" value="1700000000"/>
XML
cat "$work/kept.xml" - >"$state/cib/cib.xml" <<'XML'
<nvpair id="1" name="community" value="public"/><recipient id="2" value="monitor"/>
<nvpair id="3" name="passwd" value="pacemaker"/><nvpair id="4" name="passwd" value="cluster"/>
<nvpair id="5" name="master-password" value="HUSH"/><nvpair id="6" name="one" value="HUSH"/>
<nvpair id="7" name="my_two" value="HUSH"/></cib>
XML
kept='monitor of public-ip and passenger:0 on n1 | call=12 key=valkey_start_0 rc=0'
printf "$(date '+%b %e %H:%M:%S') n1 %s\n" "$kept" 'refused public, token:12 and passwd=pacemaker' \
    "one=HUSH one='HUSH HUSH' one=\"HUSH\" key=HUSH_word_1" \
    'password_for_the_replication_user_on_the_second_site=HUSH' \
    >"$CRM_REPORT_ROOT/var/log/pacemaker/pacemaker.log"
check '-p takes a list' "$tools/cluster/crm_report" -S -d -f "$since" -p 'one *two' "$work/names"
node=$work/names/$(uname -n)
check 'whose names are masked in the CIB and the log' sh -c "! grep -r HUSH '$node'"
check 'IDs, promotion scores and failures are kept' gives "$(cat "$work/kept.xml")" head -5 "$node/cib.xml"
check 'and so are IDs and keys of operations in the log' grep -qF "$kept" "$node/pacemaker.log"
check 'the same secrets are masked elsewhere' \
    grep -qF 'refused ****, token:**** and passwd=****' "$node/pacemaker.log"
printf '  * %s\n' 'passenger (ocf:pacemaker:Dummy): Started n1' "passenger_start_0 on n1 'error' (1): x=2" \
    >"$work/status"
check 'the status of such a resource is kept' \
    sh -c "quorate-mask settings /dev/null '' <'$work/status' | cmp - '$work/status'"

# After a rotation of the log, and a power failure that has left empty inputs
log=$CRM_REPORT_ROOT/var/log/pacemaker/pacemaker.log
logged() { printf "$(date '+%b %e %H:%M:%S') n1 %s\n" "$@"; }
for k in 1 2 3 4 5 6; do
    echo "<nvpair id=\"plain\" name=\"passwd\" value=\"HUSH-$k\"/>" | bzip2 >"$state/pengine/pe-warn-$k.bz2"
    : >"$state/pengine/pe-error-$k.bz2"
done
logged first HUSH-{1..6} | gzip >"$log.2.gz"
logged second "+ /cib/nvpair[@id='plain']:  @value=HUSH" | xz >"$log-20260101.xz"
logged third '<nvpair name="passwd" value="a"HUSH"/>' >"$log"
touch -d '1 minute ago' "$log.2.gz"
check 'a report is made' "$tools/cluster/crm_report" -S -d -f "$since" "$work/rotated"
node=$work/rotated/$(uname -n)
check 'it has the rotated logs in order' \
    gives $'first\nsecond\nthird' grep -oE 'first|second|third' "$node/pacemaker.log"
check 'without former passwords' sh -c "! grep HUSH '$node/pacemaker.log'"

mkdir "$work/home"
echo mine | tee "$work/home/notes" >"$work/rotated/notes"
check 'any other folder is refused' ends 1 "$tools/cluster/crm_report" -S -d -f "$since" "$work/home"
check 'and kept' gives mine cat "$work/home/notes"
check 'a report is made again' "$tools/cluster/crm_report" -S -d -f "$since" "$work/rotated"
check 'and the former one is kept' gives mine cat "$work/rotated.~1~/notes"
check 'a final slash names a folder' "$tools/cluster/crm_report" -S -f "$since" "$work/home/"
check 'which gets the archive' test -s "$work"/home/pcmk-*.tar.bz2
check 'only its owner can read an archive' gives 600 stat -c %a "$work/story.tar.bz2"
echo first >"$work/story.tar.bz2"
check 'an existing archive is refused' ends 1 "$tools/cluster/crm_report" -S -f "$since" "$work/story"
check 'and kept' gives first cat "$work/story.tar.bz2"

# What the site has configured, and the programs beside the stack
etc=$CRM_REPORT_ROOT/etc
# [report-without-cores]
mkdir -p "$etc/booth" "$etc/default" "$state/blackbox" "$state/cores" "$work/bin"
echo 'PCMK_logfile="/var/log/detail"' >"$etc/default/pacemaker"
echo '    logfile: /var/log/ring.log' >>"$etc/corosync/corosync.conf"
logged 'shown passwd=HUSH' | tee "$CRM_REPORT_ROOT/var/log/detail" >"$CRM_REPORT_ROOT/var/log/ring.log"
printf 'ticket = shown\nauthfile = "/etc/booth/shared"\n' >"$etc/booth/site.conf"
echo HUSH | tee "$etc/booth/shared" "$etc/booth/authkey" "$state/cores/core.7" \
    >"$state/blackbox/pacemakerd-7.1"
for tool in drbdadm dlm_tool qb-blackbox gdb; do
    printf '#!/bin/sh\necho shown passwd=HUSH\n' >"$work/bin/$tool"
done
echo 'echo "shared-secret \"HUSH\";"' >>"$work/bin/drbdadm"
chmod +x "$work"/bin/*
PATH=$work/bin:$PATH check 'a report of such a site' \
    "$tools/cluster/crm_report" -S -d -f "$since" -p 'one *two' "$work/site"
for file in detail.log ring.log booth/site.conf drbd.txt dlm.txt blackbox-pacemakerd-7.1.log \
    backtraces.txt; do
    check "has $file" grep -q shown "$work/site/$(uname -n)/$file"
done
check 'but no key, core file or password' sh -c "! grep -r HUSH '$work/site'"
check 'a start time is needed' ends 64 "$tools/cluster/crm_report" -S
check 'a bad time is refused' ends 1 "$tools/cluster/crm_report" -S -f yesteryear
finish
