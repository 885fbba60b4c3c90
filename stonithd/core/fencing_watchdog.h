/* The wait for a target's watchdog: its states, and the table of their changes (doc/design/fencing.md). */
#ifndef STONITHD_FENCING_WATCHDOG_H
#define STONITHD_FENCING_WATCHDOG_H

/* Bits, so that a rule can name several. */
enum watchdog_state {
    WAIT_NONE = 0,
    WAIT_LOST = 1 << 0,          /* the target has been outside the ring since the wait began */
    WAIT_BESIDE_DEVICE = 1 << 1, /* the same, while a peer uses a device */
    WAIT_OWN_DEVICE = 1 << 2,    /* it is a member, and was asked to use a device on itself */
    WAIT_MEMBER = 1 << 3,        /* it is a member, and no order to reset itself is under way */
    WAIT_ORDERED = 1 << 4,       /* it is a member, and has been sent that order */
    WAIT_ORDERED_AGAIN = 1 << 5, /* ... after it has outlived a wait */
    WAIT_LOST_ORDERED = 1 << 6,  /* it has left with an order under way */
    WAIT_BACK_ORDERED = 1 << 7,  /* it has returned after an order, and has yet to report its boot ID */
    WAIT_BACK = 1 << 8,          /* it has returned, and nothing shows a reset */
    WAIT_RESET = 1 << 9,         /* it has returned after a reset */
};

enum watchdog_event {
    TARGET_LEAVES = 1 << 0,    /* the ring; a fencer that ends shows nothing */
    TARGET_RETURNS = 1 << 1,   /* it joins the ring, or its fencer joins the others */
    UPSTREAM_RETURNS = 1 << 2, /* the same, if it has answered the query without a boot ID */
    TARGET_SAME_BOOT = 1 << 3, /* it reports the boot ID of its answer to the query */
    TARGET_NEW_BOOT = 1 << 4,  /* it reports another */
    TARGET_ANSWERS = 1 << 5,   /* instead of resetting itself */
    TIME_UP = 1 << 6,          /* the wait is over */
    TIME_OVERDUE = 1 << 7,     /* ... and so is the request's timeout */
};

enum watchdog_action {
    DO_NOTHING,
    DO_RESTART, /* the whole wait counts from now */
    DO_ORDER,   /* ... and the target gets the order; without a fencer it is only a WAIT_MEMBER */
    DO_SUCCEED,
    DO_FAIL_STAYED,
    DO_FAIL_RETURNED,
};

/* A state and an event that no rule names change nothing. */
typedef struct {
    unsigned states, events;
    enum watchdog_state next;
    enum watchdog_action action;
} watchdog_rule_t;

extern const watchdog_rule_t watchdog_rules[]; /* it ends with a rule without states */

#endif
