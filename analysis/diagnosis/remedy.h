/* A remedy: what an administrator can do about a cause or an advice. Both its command and its change of a CIB
 * are made from this structure; tests/unit/analysis/test_remedies.py compares the two. Pure. */
#ifndef PE_DIAGNOSIS_REMEDY_H
#define PE_DIAGNOSIS_REMEDY_H

#include "pengine/pengine.h"

/* With the fields that each uses; those in brackets may be NULL. */
enum remedy_kind {
    REMEDY_OUTSIDE,        /* command: it only shows something, or is another manager's */
    REMEDY_OPTION,         /* [section], name, value, [pair]: a cluster option or a default */
    REMEDY_NODE_ATTRIBUTE, /* node, name, value, is_transient, [pair] */
    REMEDY_META,           /* resource, name, value, [pair] */
    REMEDY_PARAMETER,      /* resource, name, value */
    REMEDY_MODIFY,         /* xml: attributes for an element that exists */
    REMEDY_EXTEND,         /* xml: new parts of a resource */
    REMEDY_DELETE,         /* xml */
    REMEDY_CONSTRAIN,      /* xml: a new constraint */
    REMEDY_CLEAR,          /* resource: the constraints of its moves and bans go */
    REMEDY_CLEANUP,        /* [resource], [node] */
    REMEDY_REFRESH,        /* resource, [node] */
    REMEDY_CONFIRM,        /* node: it is switched off */
    REMEDY_GRANT,          /* name of a ticket */
    REMEDY_ACTIVATE,       /* likewise */
};

struct remedy {
    enum remedy_kind kind;
    const char *resource, *node, *section, *name, *value;
    const char *pair; /* the id of the nvpair, where several sets have that name */
    bool is_transient;
    const char *xml;
    const char *command;
    const char *only_if;       /* a condition that the command itself does not show, or NULL */
    const struct remedy *next; /* to be typed after it, or NULL */
};

/* The subcommand of quorate that does what a remedy says. It shows a plan first, and has its guards. */
struct guarded_command {
    enum {
        COMMAND_NONE,
        COMMAND_START,
        COMMAND_CLEANUP,
        COMMAND_CLEAR,
        COMMAND_UNSTANDBY,
        COMMAND_MAINTENANCE_OFF,
        COMMAND_CONFIRM_OFF,
    } kind;
    const char *resource, *node; /* at most one of them */
};
struct guarded_command remedy_guarded(const struct remedy *remedy, const pe_sched *s);
#define REMEDY_CLEANUP_COMMAND "quorate cleanup"

/* Quoted for a shell. To g_free(). */
char *remedy_command(const struct remedy *remedy, const pe_sched *s);
/* What the reader has to check first, because the command could start a second copy or lose data if the state
 * is not as the tool saw it. It continues "only if". To g_free(); NULL: the command is safe in any state. */
char *remedy_condition(const struct remedy *remedy, const pe_sched *s);
/* Without a play: "may interrupt running resources", or NULL if it cannot. */
const char *remedy_rough_effect(const struct remedy *remedy, const pe_sched *s);
/* The cluster does not see what was started or stopped while it did not manage a resource. */
#define AFTER_WORK_BY_HAND "all work by hand is over, and crm_resource --refresh has followed it"
/* Changes the CIB, a copy of the model's, as the command and the daemons would. */
void remedy_apply(const struct remedy *remedy, xmlNode *cib, const pe_sched *model);

#endif
