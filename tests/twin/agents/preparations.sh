# shellcheck shell=sh
# What the shell steps of cases.txt can use to change the pretended host.

# put FILE TEXT
put() {
    mkdir -p "${1%/*}"
    printf '%b\n' "$2" >"$1"
}

# fails COMMAND STATUS: it still notes its arguments
fails() {
    sed -i "2a cat >/dev/null; exit $2" "/usr/sbin/$1"
}

# lacks COMMAND...
lacks() {
    (cd /usr/sbin && rm "$@")
}

# busy IDLE WAITING: the percentages that top shows
busy() {
    put /run/cpu "%Cpu(s):  1.0 us,  1.0 sy,  0.0 ni,$1 id, $2 wa,  0.0 hi,  0.0 si,  0.0 st"
}

# card NAME SPEED [OPERSTATE [CARRIER]]
card() {
    put "/sys/class/net/$1/speed" "$2"
    echo "${3-up}" >"/sys/class/net/$1/operstate"
    echo "${4-1}" >"/sys/class/net/$1/carrier"
}

# bond NAME MODE ACTIVE SLAVES
bond() {
    card "$1" 1
    put "/sys/class/net/$1/bonding/mode" "$2"
    put "/sys/class/net/$1/bonding/active_slave" "$3"
    put "/sys/class/net/$1/bonding/slaves" "$4"
    put /sys/class/net/bonding_masters "$1"
}

# bridge NAME STP [OPERSTATE [CARRIER]]: its root is the bridge 8000.root
bridge() {
    card "$1" 1 "${3-up}" "${4-1}"
    put "/sys/class/net/$1/bridge/stp_state" "$2"
    put "/sys/class/net/$1/bridge/root_id" 8000.root
    put "/sys/class/net/$1/bridge/bridge_id" 8000.self
    mkdir "/sys/class/net/$1/brif"
}

# port BRIDGE CARD SPEED STATE DESIGNATED-BRIDGE
port() {
    card "$2" "$3"
    put "/sys/class/net/$2/brport/state" "$4"
    put "/sys/class/net/$2/brport/designated_bridge" "8000.$5"
    ln -s "../../$2/brport" "/sys/class/net/$1/brif/$2"
}

# vlan NAME CARD [OPERSTATE]
vlan() {
    card "$1" 1 "${3-up}"
    put "/proc/net/vlan/$1" "$1  VID: 5\t REORDER_HDR: 1\nDevice: $2"
    put /proc/net/vlan/config "VLAN Dev name | VLAN ID\nName-Type: RAW\n$1         | 5  | $2"
}

# infiniband NAME DRIVER RATE
infiniband() {
    card "$1" 56000
    put "/sys/class/net/$1/device/infiniband/$2_0/ports/1/rate" "$3"
    mkdir -p "/sys/bus/pci/drivers/$2"
    ln -s "/sys/bus/pci/drivers/$2" "/sys/class/net/$1/device/driver"
}

lockspace() {
    mkdir -p /sys/kernel/dlm/fs
}

# ocfs2 SYSFS STACK: the kernel's files, and the daemon
ocfs2() {
    put "$1/ocfs2/cluster_stack" o2cb
    put "$1/ocfs2/loaded_cluster_plugins" user
    cp /usr/sbin/dlm_controld "/usr/sbin/ocfs2_controld.$2"
}
