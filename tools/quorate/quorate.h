/* What the subcommands of quorate share (doc/design/plans.md). */
#ifndef TOOLS_QUORATE_H
#define TOOLS_QUORATE_H

#include "analysis/plan/plan.h"
#include "lib/common/output/json_text.h"

/* The other exit statuses are those of Pacemaker's tools: CRM_EX_USAGE, CRM_EX_DATAERR, CRM_EX_NOINPUT,
 * CRM_EX_NOPERM, CRM_EX_DISCONNECT and CRM_EX_NOSUCH. */
enum {
    QUORATE_DONE = 0,
    QUORATE_FAILED = 1,
    QUORATE_DIFFERS = 2,
    QUORATE_REFUSED = 3,
    QUORATE_TIMED_OUT = 4,
    QUORATE_NOT_CONFIRMED = 5,
};

/* ---- subcommands.c, main.c ---- */

struct invocation {
    const struct subcommand *subcommand;
    char **words; /* after the subcommand's name, without the options; ends with NULL */
    gboolean json, yes, dry_run, force, keep;
    char *expect;
    unsigned timeout_s; /* 0: by the timeouts of the operations */
    unsigned stable_s;
};

/* The kinds of the words, for the completion. */
enum word_kind {
    WORD_NONE,
    WORD_RESOURCE,
    WORD_NODE,
    WORD_SWITCH,
    WORD_NODE_OR_RESOURCE,
    WORD_FILE,
    WORD_TEST,
    WORD_ALERT,
};

struct subcommand {
    const char *name, *usage, *summary; /* such as "move", "RESOURCE NODE", "Move a resource" */
    int (*run)(const struct invocation *call);
    enum word_kind words[2];
    unsigned optional;           /* so many of the last words may be left out */
    bool changes;                /* it has --yes, --dry-run, --force, --expect, --timeout and so on */
    bool goes_back;              /* its change is taken back if it takes a service down */
    bool keeps_undo;             /* it does not count as the user's last change */
    const GOptionEntry *options; /* its own; or NULL */
    intent_fn intent;            /* for run_intent() */
    const char *program;         /* in the place of run: it is executed with the words as they are */
    const char *program_option;  /* is added to those words; or NULL */
    const char *word_options[2]; /* the program's options that stand for the first words; or NULL */
};
extern const struct subcommand *const subcommands[]; /* ends with NULL */

/* Prints the error, as text or as a result in JSON, and returns the status. */
int report_error(const struct invocation *call, int status, const char *format, ...) G_GNUC_PRINTF(3, 4);
/* Takes the value. */
void print_json(json_t *value);
int run_intent(const struct invocation *call);

/* ---- cluster.c ---- */

/* The whole CIB as this user may read it, the caller's. NULL after report_error(), with its *status.
 * *is_partial (may be NULL): access control has hidden something. */
xmlNode *read_cib(const struct invocation *call, bool *is_partial, int *status);

/* ---- change.c ---- */

struct change {
    struct intent intent;
    /* Adds to what is shown of a plan: lines before the forecast, and members of the JSON object. Or NULL. */
    void (*describe)(const plan_t *plan, GString *text, json_t *object, void *arg);
    void *arg;
    bool only_compares; /* as --dry-run, but a plan that changes something ends with QUORATE_DIFFERS */
};

/* Plans, shows, asks, writes each step, follows it, and prints the result. Returns the exit status. */
int change_run(const struct invocation *call, const struct change *change);

#endif
