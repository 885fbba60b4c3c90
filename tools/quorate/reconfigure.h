/* What apply, plan and undo share: a change whose intent is a whole configuration. */
#ifndef TOOLS_QUORATE_RECONFIGURE_H
#define TOOLS_QUORATE_RECONFIGURE_H

#include "tools/configuration/steps.h"
#include "tools/quorate/quorate.h"

struct reconfiguration {
    const char *text; /* of its step, which is part of the plan's id */
    /* Makes the new <configuration> from the present one, for each plan. NULL after plan_refuse(). */
    xmlNode *(*wanted)(plan_t *plan, const xmlNode *present, void *arg);
    void *arg;
    const GPtrArray *notes; /* sentences that are shown after the differences; or NULL */
    bool refuses_errors;    /* those that the scheduler finds only in the new configuration */
    bool only_compares;     /* as in struct change */
};

/* change_run() for it. */
int reconfigure(const struct invocation *call, const struct reconfiguration *how);

/* Adds the steps that revert a command's own writes, or refuses. */
void add_reversal(plan_t *plan, const struct own_writes *own);

/* The names of the parameters that are private by the histories and the agents of a CIB (secrets.h). */
GHashTable *private_parameters(const xmlNode *cib);

/* files.c and undo.c */
extern const struct subcommand subcommand_export, subcommand_plan, subcommand_apply, subcommand_undo;
/* After each write of a command. */
void undo_remember(const struct invocation *call, const struct own_writes *own);
/* After the command has taken its own change back: the one before it is the last one again. */
void undo_restore_earlier(void);

#endif
