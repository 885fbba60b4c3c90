/* Whether a resource may still run on a node, by one of its results there. Every reader asks
 * entry_may_run(), and its rules say where it differs from the others. */
#ifndef PCMK_MAY_RUN_H
#define PCMK_MAY_RUN_H

#include "lib/common/config/history_entry.h"

#define RC_BIT(rc) (1U << (rc))

struct may_run_rules {
    unsigned stopped_codes;     /* the RC_BIT() of each code by which a monitor reports "stopped" */
    bool any_task_reports;      /* those codes mean the same after any other operation */
    bool ignores_report_status; /* such a code counts although the agent may not have given it */
    bool ignores_stop_status;   /* so does the OCF_OK of a stop */
    bool move_is_stop;          /* a successful migrate_to counts as a stop of its source */
    bool needs_finding;         /* it runs only if a monitor has found it running; no other rule applies */
};

/* For the claims, and all others who read the CIB. They are stricter than the scheduler, on purpose. An agent
 * that rejects its parameters has not looked for the service, which may still run with earlier ones. Neither
 * has one that did not answer. The source of a live migration counts as active until its stop. */
extern const struct may_run_rules may_run_strictly;

/* The next three are for the results that a controller remembers. */
extern const struct may_run_rules may_run_after_success; /* one that ended as its request expected */
extern const struct may_run_rules may_run_after_failure; /* any other, also a probe that found the service */
extern const struct may_run_rules may_run_if_found;      /* either, where a doubt is not enough */

bool entry_may_run(const struct history_entry *entry, const struct may_run_rules *rules);

#endif
