#!/usr/bin/env bash
# Attribute managers of ours and of Debian's share their values, in both roles: two nodes, one of each kind,
# where pacemakerd and pacemaker-attrd are ours on node 1, and everything is Debian's on node 2; then the
# whole of node 1 is ours.
set -u
. "$(dirname "$0")/../../lib/tap.sh"
. "$(dirname "$0")/hosts.sh"

if [ "${1-}" = --beside ]; then
    what=$2
    for daemon in "${@:3}"; do cp "$OURS/$daemon" "${ROOT1:?}/$daemon"; done

    # has_values ID NAME EXPECTED: the sorted values of the attribute on that node
    has_values() {
        found=$(on "$1" attrd_updater -n "$2" -Q -A 2>&1 | sed -E 's/name="[^"]*" //' | sort | paste -sd' ')
        [ "$found" = "$3" ]
    }

    # both WHAT NAME EXPECTED: both nodes have these values
    both() {
        local id
        for id in 1 2; do
            within 10 has_values $id "$2" "$3"
            report "$what: $1 (node $id)" $? "$found"
        done
    }

    # in_cib WHAT ID: an nvpair with that id is in both CIBs
    in_cib() {
        local id
        for id in 1 2; do
            within 10 prints "$2" on $id cibadmin -Q -l -o status
            result "$what: $1 (node $id)" || on $id cibadmin -Q -l -o status | note
        done
    }

    # old_copy: an administrator brings back a CIB with a value of node 1 that nobody knows
    old_copy() {
        local pair='<nvpair id="status-1-old" name="old" value="1"/>'
        on 1 sh -c "cibadmin -Q | sed 's|<nvpair id=.status-1-a.|$pair&|' >/tmp/old.xml
                    grep -q status-1-old /tmp/old.xml && cibadmin --replace --xml-file /tmp/old.xml" &&
            within 10 fails prints status-1-old on 1 cibadmin -Q -l
        result "$what: a value that only an old CIB has is removed"
    }

    # A replaced CIB causes an election, and each node sets an attribute when it joins again. If a DC of
    # Pacemaker 2.1.5 has no attribute manager just then, it shuts its node's stack down.
    all_have_joined() {
        local id
        found=$(for id in 1 2; do on $id crmadmin -S n$id -q 2>&1; done | sort | paste -sd' ')
        [ "$found" = "S_IDLE S_NOT_DC" ]
    }

    started 1
    started 2
    within 90 prints 'Online: . n1 n2 ' on 1 crm_mon -1
    result "$what: both nodes are online"
    on 1 attrd_updater -n a -U 1
    on 2 attrd_updater -n a -U 2
    on 2 attrd_updater -n b -B 3 -d 1s
    on 1 attrd_updater -n c -U 4 -N n2
    on 2 attrd_updater -n p -U x -p
    on 1 attrd_updater -n 'fail-count-r#start_0' -U 5 -N n2
    both 'values of both nodes' a 'host="n1" value="1" host="n2" value="2"'
    both 'a dampened value' b 'host="n2" value="3"'
    both 'a value set for the other node' c 'host="n2" value="4"'
    both 'a private value' p 'host="n2" value="x"'
    in_cib 'a value is written' 'id="status-2-a" name="a" value="2"'
    in_cib 'the dampened value is written' 'id="status-2-b" name="b" value="3"'
    in_cib 'ids are made of what XML allows' \
        'id="status-2-fail-count-r.start_0" name="fail-count-r#start_0" value="5"'
    # whoever is writer: kill one manager, then the other
    for id in 1 2; do
        other=$((3 - id))
        within 30 all_have_joined
        report "$what: the cluster is idle before the manager of node $id dies" $? "$found"
        on $id killall -9 pacemaker-attrd
        within 30 quietly on $id attrd_updater -n new$id -U 1
        both "a new value after the manager of node $id died" new$id "host=\"n$id\" value=\"1\""
        on $other attrd_updater -n later$id -U 7
        both "a value of the other node then" later$id "host=\"n$other\" value=\"7\""
        in_cib "it is written" "name=\"later$id\" value=\"7\""
        old_copy
    done
    on 2 killall -9 corosync
    within 20 fails prints n2 on 1 attrd_updater -n later1 -Q -A
    result "$what: values of a dead node are forgotten"
    exit 0
fi

find_upstream || skip_all "Debian's packages cannot be had"
make_work
# run WHAT LAB STACKS [DAEMON...]: node 1 gets these daemons of ours
run() { part beside_hosts "$1" "$2" "$3" --beside "$1" "${@:4}"; }
run 'our manager among Debian daemons' t-attrd-1 debian,debian usr/sbin/pacemakerd \
    usr/lib/pacemaker/pacemaker-attrd
run "a node of ours beside one of Debian's" t-attrd-2 ours,debian
join_parts
finish
