#!/usr/bin/env bash
# The resource, fence and alert agents on their own: metadata is XML,
# life cycles give the right exit statuses.
set -u
. "$(dirname "$0")/../../lib/tap.sh"
agents=$top_srcdir/agents
make_work

# same FOUND EXPECTED NAME
same() {
    [ "$1" = "$2" ]
    report "$3" $? "got '$1', expected '$2'"
}

# What agents find in ocf-shellfuncs, as far as they use it
mkdir "$work/bin"
cat > "$work/funcs" <<'END'
OCF_SUCCESS=0 OCF_ERR_GENERIC=1 OCF_ERR_ARGS=2 OCF_ERR_UNIMPLEMENTED=3 OCF_ERR_PERM=4
OCF_ERR_INSTALLED=5 OCF_ERR_CONFIGURED=6
OCF_NOT_RUNNING=7 HA_SBIN_DIR=$WORK/bin HA_VARRUN=$WORK
: "$OCF_SUCCESS" "$OCF_ERR_GENERIC" "$OCF_ERR_ARGS" "$OCF_ERR_UNIMPLEMENTED" "$OCF_ERR_PERM"
: "$OCF_ERR_INSTALLED" "$HA_SBIN_DIR"
ocf_log() { :; }
ocf_exit_reason() { echo "ocf-exit-reason:$*" >&2; }
ocf_is_true() { case "$1" in yes|true|1) return 0 ;; esac; return 1; }
ocf_is_probe() { [ "$__OCF_ACTION" = monitor ] && [ "${OCF_RESKEY_CRM_meta_interval:-0}" = 0 ]; }
have_binary() { command -v "$1" >/dev/null; }
check_binary() { have_binary "$1" || exit 5; }
ha_pseudo_resource() {
    case "$2" in
    start) touch "$WORK/$1" ;;
    stop) rm -f "$WORK/$1" ;;
    *) [ -e "$WORK/$1" ] ;;
    esac
}
END
for tool in attrd_updater crm_attribute; do
    printf '#!/bin/sh\necho "%s $*" >> "$WORK/calls"\n' $tool > "$work/bin/$tool"
done
printf '#!/bin/sh\necho "ping $*" >> "$WORK/calls"\nfor h; do :; done\n[ "$h" != dead ]\n' > "$work/bin/ping"
chmod +x "$work"/bin/*
export WORK=$work OCF_FUNCTIONS=$work/funcs OCF_RESOURCE_INSTANCE=r:0 PATH=$work/bin:$PATH

# agent ACTION [NAME=VALUE...]: its exit status
agent() {
    local name=$1 action=$2
    shift 2
    env "$@" sh "$agents/ocf/$name" "$action" >"$work/out" 2>"$work/err"
    echo $?
}

calls() {
    cat "$work/calls" 2>/dev/null
    rm -f "$work/calls"
}

for path in "$agents"/ocf/*; do
    name=$(basename "$path")
    [ -x "$path" ] || continue
    status=$(agent "$name" meta-data A=b)
    if command -v xmllint >/dev/null; then
        xmllint --noout "$work/out" 2>/dev/null || status=xml
    fi
    same "$status" 0 "$name: metadata"
    same "$(agent "$name" no-such-action A=b)" 3 "$name: unknown action"
done

same "$(agent Dummy monitor A=b)" 7 "Dummy: not running at first"
same "$(agent Dummy start A=b)" 0 "Dummy: start"
same "$(agent Dummy start A=b)" 0 "Dummy: start again"
same "$(agent Dummy monitor A=b)" 0 "Dummy: running"
same "$([ -e "$work/Dummy-r.state" ] && echo yes)" yes "Dummy: anonymous instances share a state file"
same "$(agent Dummy monitor OCF_CHECK_LEVEL=30)" 1 "Dummy: check level 30 fails"
same "$(cat "$work/err")" "ocf-exit-reason:hyperdrive quota reached" "Dummy: and says why"
same "$(agent Dummy reload A=b)" 0 "Dummy: reload"
same "$(agent Dummy migrate_to A=b)" 0 "Dummy: migrate_to stops it"
same "$(agent Dummy monitor A=b)" 7 "Dummy: not running any more"
same "$(agent Dummy start OCF_RESKEY_fail_start_on="$(uname -n)")" 1 "Dummy: start fails where it shall"
same "$(agent Dummy stop A=b)" 0 "Dummy: stop"
same "$(agent Dummy stop A=b)" 0 "Dummy: stop again"
same "$(agent Dummy validate-all OCF_RESKEY_op_sleep=x)" 6 "Dummy: invalid op_sleep"
calls >/dev/null

same "$(agent Stateful promote A=b)" 7 "Stateful: cannot be promoted while stopped"
same "$(agent Stateful start A=b)" 0 "Stateful: start"
same "$(calls)" "crm_attribute --promotion -v 5" "Stateful: start sets the score"
same "$(agent Stateful monitor OCF_RESKEY_CRM_meta_interval=10000)" 0 "Stateful: unpromoted"
same "$(agent Stateful promote A=b)" 0 "Stateful: promote"
same "$(agent Stateful monitor OCF_RESKEY_CRM_meta_interval=10000)" 8 "Stateful: promoted"
calls >/dev/null
same "$(agent Stateful monitor OCF_RESKEY_CRM_meta_interval=0)" 8 "Stateful: probe"
same "$(calls)" "crm_attribute --promotion -v 10" "Stateful: a probe restores the score"
same "$(agent Stateful stop A=b)" 8 "Stateful: promoted does not stop"
same "$(agent Stateful demote A=b)" 0 "Stateful: demote"
same "$(agent Stateful stop A=b)" 0 "Stateful: stop"
same "$(agent Stateful monitor A=b)" 7 "Stateful: stopped"
calls >/dev/null

hosts="OCF_RESKEY_host_list=a dead b"
same "$(agent ping validate-all A=b)" 6 "ping: needs hosts"
same "$(agent ping monitor "$hosts" OCF_RESKEY_use_fping=0)" 7 "ping: not running"
same "$(agent ping start "$hosts" OCF_RESKEY_use_fping=0 OCF_RESKEY_multiplier=100)" 0 "ping: start"
same "$(calls | grep attrd)" "attrd_updater -n pingd -B 200 -d 5s" "ping: publishes at once"
same "$(agent ping monitor "$hosts" OCF_RESKEY_use_fping=0 OCF_RESKEY_failure_score=3)" 1 \
    "ping: too few hosts"
same "$(calls | grep attrd)" "attrd_updater -n pingd -v 2 -d 5s" "ping: publishes"
same "$(agent ping stop "$hosts")" 0 "ping: stop"
same "$(calls | grep attrd)" "attrd_updater -D -n pingd -d 5s" "ping: takes it back"

same "$(agent attribute validate-all OCF_RESKEY_active_value=0)" 6 "attribute: equal values"
same "$(agent attribute monitor A=b)" 7 "attribute: stopped"
calls >/dev/null
same "$(agent attribute start A=b)" 0 "attribute: start"
same "$(calls | tail -n 1)" "attrd_updater -n opa-r:0 -U 1" "attribute: set"
same "$(agent attribute stop A=b)" 0 "attribute: stop"

calls >/dev/null
same "$(agent SysInfo start A=b)" 0 "SysInfo: start"
same "$(calls | grep -vc ' -B ')" 0 "SysInfo: the start sets the delays, too"
same "$(agent SysInfo monitor A=b)" 0 "SysInfo: monitor"
same "$(agent SysInfo stop A=b)" 0 "SysInfo: stop"

same "$(agent HealthSMART monitor OCF_RESKEY_smartctl=/nonexistent)" 5 "HealthSMART: not installed"
same "$(agent ifspeed validate-all A=b)" 6 "ifspeed: needs an interface"
calls >/dev/null

# Only -B changes the delay of an attribute that exists.
printf '#!/bin/sh\necho "%%Cpu(s): 1.0 us, 0.0 ni, 30.0 id, 12.0 wa, 0.0 st"\n' >"$work/bin/top"
printf '#!/bin/sh\necho "SMART support is: Enabled"\n' >"$work/bin/smartctl"
chmod +x "$work"/bin/*
while read -r name parameter default update; do
    settings=(OCF_RESKEY_smartctl="$work/bin/smartctl")
    agent "$name" start "${settings[@]}" >/dev/null
    same "$(agent "$name" monitor "${settings[@]}") $(calls)" "0 attrd_updater $update -d $default" \
        "$name: the default delay"
    settings+=("OCF_RESKEY_$parameter=7s")
    same "$(agent "$name" reload-agent "${settings[@]}")" 0 "$name: reload-agent"
    same "$(agent "$name" monitor "${settings[@]}") $(calls)" "0 attrd_updater $update -d 7s" \
        "$name: the next monitor applies a new $parameter"
done <<'END'
HealthCPU dampening 30s -n #health-cpu -B yellow
HealthIOWait dampening 5s -n #health-iowait -B yellow
HealthSMART dampen 5s -n #health-smart -B red
END
same "$(agent ping reload-agent "$hosts" OCF_RESKEY_dampen=7s) $(calls)" \
    "0 attrd_updater -Y -n pingd -d 7s" "ping: reload-agent applies a new dampen"
same "$(agent ifspeed reload-agent OCF_RESKEY_dampen=7s) $(calls)" \
    "0 attrd_updater -Y -n ifspeed -d 7s" "ifspeed: reload-agent applies a new dampen"

fence() {
    printf '%s\n' "$@" | "$agents/fence/fence_dummy" >"$work/out" 2>"$work/err"
    echo $?
}
same "$(fence action=off nodename=x "state=$work/power")" 0 "fence_dummy: off"
same "$(fence action=status port=x "state=$work/power")" 2 "fence_dummy: status off"
same "$(fence action=on port=x "state=$work/power")" 0 "fence_dummy: on"
same "$(fence action=status port=x "state=$work/power")" 0 "fence_dummy: status on"
same "$(fence action=off mode=fail)" 1 "fence_dummy: fails as told"
same "$(fence action=list nodes=a,b; cat "$work/out")" $'0\na\nb' "fence_dummy: list"
same "$(echo action=off | "$agents/fence/fence_watchdog" 2>/dev/null; echo $?)" 1 \
    "fence_watchdog: only metadata"

# fence_legacy: what cluster-glue's program is asked, with the device's parameters in the environment
cat >"$work/bin/stonith" <<'END'
#!/bin/sh
echo "stonith $* host=$hostname" >>"$WORK/calls"
[ "$hostname" != dead ]
END
chmod +x "$work/bin/stonith"
legacy() {
    printf '%s\n' "stonith=$work/bin/stonith" plugin=external/x "$@" |
        WORK=$work "$agents/fence/fence_legacy" >"$work/out" 2>"$work/err"
    echo $?
}
same "$(legacy action=reboot nodename=n2 hostname=h)" 0 "fence_legacy: reboot"
same "$(legacy action=off nodename=n2 hostname=dead)" 1 "fence_legacy: the plug-in fails"
same "$(legacy action=list hostname=h)" 0 "fence_legacy: list"
same "$(legacy action=off)" 1 "fence_legacy: off needs a node"
same "$(legacy '=c')" 2 "fence_legacy: a value without a name"
same "$(calls)" "stonith -t external/x -E -T reset n2 host=h
stonith -t external/x -E -T off n2 host=dead
stonith -t external/x -E -l host=h" "fence_legacy: calls of the plug-in"
cat >"$work/bin/stonith" <<'END'
#!/bin/sh
echo "$*"
tr '\0' '\n' </proc/$$/environ | grep -e =my -e ^FENCE_LEGACY | LC_ALL=C sort
echo warning >&2
END
legacy action=LIST 'a b=my 1' ' mib-version = my=2 ' UID=my3 IFS=my4 -i=my5 >/dev/null
same "$(tr '\n' '|' <"$work/out")" "-t external/x -E -l|-i=my5|IFS=my4|UID=my3|a b=my 1|mib-version=my=2|" \
    "fence_legacy: any name is passed on, and a list has no warnings"
legacy action=off nodename=n2 node=my1 >/dev/null
same "$(sed -n 2,3p "$work/out")" $'-t external/x -E -T off n2\nnode=my1' "fence_legacy: node is no target"
same "$(agent o2cb validate-all A=b)" 5 "o2cb: not installed"

alert() {
    env CRM_alert_version=2.1.5 CRM_alert_recipient="$work/alerts" CRM_alert_timestamp=T \
        CRM_alert_node=n1 "$@" \
        sh "$agents/alerts/alert_file.sh.sample"
}
alert CRM_alert_kind=node CRM_alert_desc=lost
alert CRM_alert_kind=resource CRM_alert_rsc=r CRM_alert_task=monitor \
    CRM_alert_interval=1000 CRM_alert_desc=ok CRM_alert_rc=0 \
    CRM_alert_target_rc=7
alert CRM_alert_kind=resource CRM_alert_desc=Cancelled
same "$(cat "$work/alerts")" "T: Node 'n1' is now 'lost'
T: Resource operation 'monitor (1000)' for 'r' on 'n1': ok (target: 7)" "alert_file: lines"
# The agent of the guide that one starts one's own from
mkdir -p "$work/lib/heartbeat"
cp "$work/funcs" "$work/lib/heartbeat/ocf-shellfuncs"
example() {
    OCF_ROOT=$work HA_RSCTMP=$work sh "$top_srcdir/doc/examples/counter-agent" "$1" >"$work/out" 2>"$work/err"
    echo $?
}
for step in monitor:7 start:0 start:0 monitor:0 stop:0 stop:0 monitor:7 validate-all:0 meta-data:0 \
    no-such-action:3; do
    same "$(example "${step%:*}")" "${step#*:}" "counter-agent: ${step%:*}"
done
same "$(example start)" 0 "counter-agent: start for a failure"
kill "$(cat "$work/counter-r:0.pid")"
within 15 ended "$(cat "$work/counter-r:0.pid")"
same "$(example monitor)" 1 "counter-agent: a program that is gone is a failure"
same "$(example stop)" 0 "counter-agent: stop after the failure"
same "$(example start)" 0 "counter-agent: start for a hang"
hung=$(cat "$work/counter-r:0.pid")
kill -STOP -- "-$hung"
OCF_RESKEY_CRM_meta_timeout=2000 OCF_ROOT=$work HA_RSCTMP=$work \
    timeout 30 sh "$top_srcdir/doc/examples/counter-agent" stop
same $? 0 "counter-agent: stop of a program that hangs"
kill -KILL -- "-$hung" 2>/dev/null
same $? 1 "counter-agent: none of its processes is left"

finish
