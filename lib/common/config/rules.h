/* Rules of the CIB: conditions on node attributes, roles, time,
 * resources and operations. Pure. */
#ifndef PCMK_RULES_H
#define PCMK_RULES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <libxml/tree.h>

#include "lib/common/iso8601.h"
#include "lib/common/score.h"

#define RULE_MAX_DEPTH 64       /* nesting and id-ref chains; deeper rules fail */

typedef const char *(*rule_lookup_fn)(void *arg, const char *name);

/* What a rule is evaluated against. Missing parts make the expressions that need them false. */
struct rule_context {
    struct iso_now now;
    bool meaning_3_0;                   /* cib_has_3_0_meaning() */
    rule_lookup_fn node_attribute;      /* NULL: no node */
    void *node;
    enum pcmk_role role;                /* ROLE_UNKNOWN: none */
    rule_lookup_fn parameter, meta;     /* for value-source; NULL: none */
    void *resource;
    const char *const *submatches;      /* %0..%9 */
    size_t n_submatches;
    bool has_rsc;
    const char *rsc_class, *rsc_provider, *rsc_type;
    bool has_op;
    const char *op_name;
    uint32_t op_interval;               /* ms */
    /* element named tag with that id, for id-ref; NULL function: searched in the element's document */
    xmlNode *(*resolve)(void *arg, const char *tag, const char *id);
    void *resolve_arg;
    /* told of each condition that cannot be understood, and so does not pass; may be NULL */
    void (*invalid)(void *arg, const xmlNode *element, const char *attribute);
    void *invalid_arg;
    /* out: earliest time after now at which a date expression seen changes its value; 0 none */
    int64_t next_change;
};

/* The element itself, or what its id-ref names (NULL when that does not exist once). */
xmlNode *rule_dereference(xmlNode *element, const struct rule_context *ctx);
/* One rule element. */
bool rule_passes(xmlNode *rule, struct rule_context *ctx);
/* All rule children of an element: true when there is none or at least one passes. */
bool rules_pass(xmlNode *element, struct rule_context *ctx);
/* How now lies to what a date_expression asks for. */
enum rule_date {
    RULE_DATE_BEFORE,           /* it will hold later */
    RULE_DATE_WITHIN,           /* it holds: a range */
    RULE_DATE_AFTER,            /* it held */
    RULE_DATE_SATISFIED,        /* it holds: a date_spec */
    RULE_DATE_UNDETERMINED,     /* the expression is incomplete or unreadable */
};
enum rule_date rule_date_check(xmlNode *expression, struct rule_context *ctx);
/* What a location rule gives a node whose score-attribute has this value (NULL: not set); false: the node is
 * left out. meaning_3_0: cib_has_3_0_meaning(). */
bool rule_attribute_score(const char *value, bool meaning_3_0, const struct health_scores *health,
                          int *score);
/* Whether the expression only asks if an attribute is defined, but has a value. Pacemaker 2.1.5 ignores that
 * value; with the meaning of 3.0 the expression never passes. */
bool rule_has_needless_value(const xmlNode *expression);
/* Whether the rule's boolean-op is known; reports it otherwise. */
bool rule_operator_valid(const xmlNode *rule, const struct rule_context *ctx);
/* Replaces %0..%9 by the submatches; NULL when there is nothing to replace, else malloc'ed text. */
char *rule_expand_submatches(const char *text, const char *const *submatches, size_t n);

#endif
