/* The meta-attributes health-check and health-check-timeout, and the record of what a check has found
 * (doc/design/hints.md). Pure. */
#ifndef PCMK_HEALTH_CHECK_H
#define PCMK_HEALTH_CHECK_H

#include <glib.h>
#include <libxml/tree.h>

#include "lib/common/config/rules.h"

#define META_HEALTH_CHECK "health-check"
#define META_HEALTH_CHECK_TIMEOUT "health-check-timeout"

static constexpr unsigned HEALTH_TIMEOUT_DEFAULT_MS = 15000;
static constexpr unsigned HEALTH_TIMEOUT_MIN_MS = 1000;
static constexpr size_t HEALTH_URL_MAX = 2048; /* bytes */

/* ---- the values ---- */

/* Whether that value of health-check, which may be NULL, asks for no check. */
bool health_check_is_off(const char *url);
/* NULL if the value of health-check is malformed. *flaw is then a constant clause that says why, and never
 * quotes the value. The URL has a port, and its parts are still percent-encoded. flaw may be NULL. */
GUri *health_url_parse(const char *url, const char **flaw);
/* Of a value of health-check-timeout, which may be NULL. 0: it is malformed. */
unsigned health_timeout_parse(const char *text);
/* Tells one check from another in a record. To g_free(). */
char *health_url_digest(const char *url);

/* ---- the configuration ---- */

struct health_check {
    char *url;
    unsigned timeout_ms;
};

/* The well-formed checks of all primitives that can have one: id -> struct health_check. They inherit like
 * any meta-attribute. The table owns everything. ctx->next_change says when a rule may change the result. */
GHashTable *health_checks_read(const xmlNode *configuration, struct rule_context *ctx);

/* ---- the record ---- */

enum health_state : unsigned char {
    HEALTH_STATE_UNKNOWN,
    HEALTH_STATE_PASSING,
    HEALTH_STATE_UNPROVEN, /* it fails, and has not passed yet */
    HEALTH_STATE_FAILING,  /* it fails, and had passed */
    HEALTH_STATE_UNABLE,   /* the node cannot try it */
};

/* The executor's notification and the history's <lrm_resource> have the same attributes for it. */
struct health_record {
    enum health_state state;
    const char *digest; /* of the check */
    const char *fault;  /* a clause such as "/healthz has answered 500"; empty while it passes */
    long long since;    /* epoch seconds; 0 while it passes */
};

/* The texts are the element's, and never NULL. The element may be NULL. */
struct health_record health_record_read(const xmlNode *element);
void health_record_write(xmlNode *element, const struct health_record *record);

#endif
