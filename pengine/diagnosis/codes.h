/* The codes of causes. Scripts rely on them; doc/protocol/agents-and-tools.md lists them by subject. */
#ifndef PE_DIAGNOSIS_CODES_H
#define PE_DIAGNOSIS_CODES_H

/* X(name, code, subject) */
#define CAUSE_CODES(X)                                                                                       \
    X(COLOCATION, "colocation", "steps")                                                                     \
    X(ORDER, "order", "steps")                                                                               \
    X(GROUP, "group", "steps")                                                                               \
    X(CONTAINER, "container", "steps")                                                                       \
    X(CONNECTION, "connection", "steps")                                                                     \
    X(PROBE, "probe", "steps")                                                                               \
    X(ON_LOST_NODE, "on-lost-node", "steps")                                                                 \
    X(START_FAILED, "start-failed", "failures")                                                              \
    X(STOP_FAILED, "stop-failed", "failures")                                                                \
    X(MONITOR_FAILED, "monitor-failed", "failures")                                                          \
    X(PROBE_FAILED, "probe-failed", "failures")                                                              \
    X(OPERATION_FAILED, "operation-failed", "failures")                                                      \
    X(NOT_INSTALLED, "not-installed", "failures")                                                            \
    X(FAIL_COUNT, "fail-count", "failures")                                                                  \
    X(KEEPS_FAILING, "keeps-failing", "failures")                                                            \
    X(FAILURE_STOPS, "failure-stops", "failures")                                                            \
    X(ON_FAIL_BLOCK, "on-fail-block", "failures")                                                            \
    X(ON_FAIL_FENCE, "on-fail-fence", "failures")                                                            \
    X(MULTIPLE_ACTIVE, "multiple-active", "failures")                                                        \
    X(RECONNECT, "reconnect", "failures")                                                                    \
    X(LOCATION, "location", "constraints")                                                                   \
    X(RULE, "rule", "constraints")                                                                           \
    X(ATTRIBUTE_MISSING, "attribute-missing", "constraints")                                                 \
    X(LEFTOVER_BAN, "leftover-ban", "constraints")                                                           \
    X(DRBD_FENCE, "drbd-fence", "constraints")                                                               \
    X(OPT_IN, "opt-in", "constraints")                                                                       \
    X(EXCLUSIVE_DISCOVERY, "exclusive-discovery", "constraints")                                             \
    X(DEPENDENT, "dependent", "constraints")                                                                 \
    X(TICKET, "ticket", "constraints")                                                                       \
    X(TICKET_STANDBY, "ticket-standby", "constraints")                                                       \
    X(CAPACITY, "capacity", "constraints")                                                                   \
    X(CIRCLE, "circle", "constraints")                                                                       \
    X(TARGET_ROLE, "target-role", "settings")                                                                \
    X(UNMANAGED, "unmanaged", "settings")                                                                    \
    X(MAINTENANCE, "maintenance", "settings")                                                                \
    X(MAINTENANCE_MODE, "maintenance-mode", "settings")                                                      \
    X(STOP_ALL_RESOURCES, "stop-all-resources", "settings")                                                  \
    X(SHUTDOWN_LOCK, "shutdown-lock", "settings")                                                            \
    X(REMOVED, "removed", "settings")                                                                        \
    X(EMPTY, "empty", "settings")                                                                            \
    X(NO_INSTANCES, "no-instances", "settings")                                                              \
    X(ENOUGH_INSTANCES, "enough-instances", "settings")                                                      \
    X(REMOTE_NODE, "remote-node", "settings")                                                                \
    X(NO_PROMOTION_SCORE, "no-promotion-score", "promotion")                                                 \
    X(PROMOTION_SCORE, "promotion-score", "promotion")                                                       \
    X(ENOUGH_PROMOTED, "enough-promoted", "promotion")                                                       \
    X(NOT_PROMOTABLE, "not-promotable", "promotion")                                                         \
    X(NODE_OFFLINE, "node-offline", "nodes")                                                                 \
    X(NODE_PENDING, "node-pending", "nodes")                                                                 \
    X(NODE_STANDBY, "node-standby", "nodes")                                                                 \
    X(STANDBY_ON_FAIL, "standby-on-fail", "nodes")                                                           \
    X(NODE_MAINTENANCE, "node-maintenance", "nodes")                                                         \
    X(NODE_HEALTH, "node-health", "nodes")                                                                   \
    X(NODE_SCORE, "node-score", "nodes")                                                                     \
    X(NODE_LOST, "node-lost", "nodes")                                                                       \
    X(SHUTDOWN, "shutdown", "nodes")                                                                         \
    X(PING_NODE, "ping-node", "nodes")                                                                       \
    X(NO_NODES, "no-nodes", "nodes")                                                                         \
    X(CIB_UNREPLICATED, "cib-unreplicated", "nodes")                                                         \
    X(NO_QUORUM, "no-quorum", "quorum")                                                                      \
    X(VOTES, "votes", "quorum")                                                                              \
    X(WAIT_FOR_ALL, "wait-for-all", "quorum")                                                                \
    X(QUORUM_DEVICE, "quorum-device", "quorum")                                                              \
    X(LINK_DOWN, "link-down", "quorum")                                                                      \
    X(OTHER_KEY, "other-key", "quorum")                                                                      \
    X(CONFIG_VERSION, "config-version", "quorum")                                                            \
    X(LOOPBACK_ADDRESS, "loopback-address", "quorum")                                                        \
    X(FENCING, "fencing", "fencing")                                                                         \
    X(FENCING_FAILED, "fencing-failed", "fencing")                                                           \
    X(NODE_ALIVE, "node-alive", "fencing")                                                                   \
    X(CANNOT_FENCE, "cannot-fence", "fencing")                                                               \
    X(NO_FENCING, "no-fencing", "fencing")                                                                   \
    X(NO_FENCE_DEVICE, "no-fence-device", "fencing")                                                         \
    X(CLAIM, "claim", "fencing")                                                                             \
    X(STARTING, "starting", "in progress")                                                                   \
    X(PROMOTING, "promoting", "in progress")                                                                 \
    X(AWAITED_ACTION, "awaited-action", "in progress")                                                       \
    X(UNIT_IN_TRANSITION, "unit-in-transition", "no progress")                                               \
    X(DC_IDLE, "dc-idle", "no progress")                                                                     \
    X(INVALID_TRANSITION, "invalid-transition", "no progress")                                               \
    X(UNKNOWN, "unknown", "no answer")                                                                       \
    X(LONG_CHAIN, "long-chain", "no answer")

#define CAUSE_NAME(name, code, subject) CAUSE_##name,
enum cause_code { CAUSE_NONE, CAUSE_CODES(CAUSE_NAME) };
#undef CAUSE_NAME

#endif
