/* What the CIB says about a resource's health check. The status, the advice and a change's result all ask
 * here. Pure. */
#ifndef PE_DIAGNOSIS_HEALTH_H
#define PE_DIAGNOSIS_HEALTH_H

#include "pengine/pengine.h"

/* The later, the more it matters. */
enum health_standing : unsigned char {
    HEALTH_NONE, /* there is no check, or the resource does not run */
    HEALTH_PASSES,
    HEALTH_NOT_RUN,    /* nobody tries it: there is no recurring monitor, or the node runs upstream's stack */
    HEALTH_UNTRIED,    /* the node has not reported on this check yet; that takes a moment */
    HEALTH_NOT_PASSED, /* it fails or cannot be tried; it fails no monitor until it has passed once */
    HEALTH_FAILING,    /* it had passed, so the monitor fails after health-check-timeout */
    HEALTH_MALFORMED,  /* it is ignored, whether the resource runs or not */
};

struct health_view {
    enum health_standing standing;
    const pe_rsc *rsc;   /* the primitive; NULL with HEALTH_NONE */
    const pe_node *node; /* where it runs, or NULL */
    /* A clause without secrets, such as "shop runs on node2, but /healthz has answered 500 for 15 s". It
     * lives as long as the working set. NULL up to HEALTH_PASSES. */
    const char *text;
};

/* Of a primitive, or the worst of the primitives in a group, clone or bundle. s has been decided. A change
 * is done only below HEALTH_UNTRIED. */
struct health_view health_of(pe_sched *s, const pe_rsc *r);

/* ---- its parts; s need not have been decided ---- */

/* The value of health-check that counts for a primitive, well-formed or not; NULL: it has no check. */
const char *health_url_of(const pe_rsc *r);
/* A clause that says why the primitive's check is malformed, or NULL. */
const char *health_flaw_of(const pe_rsc *r);
/* The node whose upstream daemons keep n from running checks: n, or the host of its connection. Or NULL. */
const pe_node *health_upstream_node(const pe_node *n);

#endif
