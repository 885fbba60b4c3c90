/* The rows of pengine/causes.def, from which the diagnosis, the reasons and the what-if analysis speak. */
#ifndef PE_DIAGNOSIS_CAUSES_H
#define PE_DIAGNOSIS_CAUSES_H

#include "analysis/diagnosis/remedy.h"

/* A text may contain {rsc}, {node}, {source}, {value} and {detail}, which stand for a clause's fields. */
struct cause {
    const char *code;     /* of the diagnosis: doc/protocol/agents-and-tools.md */
    const char *recorded; /* of the reasons: doc/design/reasons.md */
    const char *loss;     /* of the what-if analysis: crm_simulate(8); NULL: no-node */
    const char *source;   /* the option or attribute behind it, unless the clause names one */

    const char *is;     /* the present; its subject is "{rsc}", "{node}" or neither */
    const char *are;    /* what follows several nodes as the subject; NULL: each gets its own sentence */
    const char *was;    /* the past */
    const char *origin; /* beside a score, in crm_simulate --explain */

    bool repeats_subject; /* by its name, where other rows say "it" */

    bool is_step;     /* it leads to the next cause */
    bool is_intended; /* the configuration asks for it, and nothing is wrong */
    bool is_minor;    /* not worth a sentence beside other causes */
    bool is_planned;  /* only an administrator's change or command brings it about */

    /* Of a note. */
    bool is_failure;
    bool is_for_all_nodes; /* it has nothing to do with the note's node */
    bool is_of_placement;  /* noted only while the resource is placed, which is after its primaries */

    /* For the clause's resource, node and source. Without a kind and a command there is none. */
    struct cause_remedy {
        enum remedy_kind kind;
        const char *value; /* for a setting */
        const char *when, *only_if;
        const char *command[4]; /* for REMEDY_OUTSIDE: the program and its arguments */
    } remedy;
};

const struct cause *cause_row(enum pe_why why);

#endif
