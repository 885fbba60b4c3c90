/* The crypto policy (tls_policy.h) is looked up at run time, so one build serves hosts with and without. */
#include "config.h"

#include "lib/common/tls/tls_policy.h"

#include <stdbool.h>

#include "lib/common/tls/tls_library.h"

/* Only removes: adding TLS 1.2 would bring it back where the policy forbids it. */
#define WITHOUT_OLD_VERSIONS ":-VERS-SSL3.0:-VERS-TLS1.0:-VERS-TLS1.1"

static bool system_has_policy(void)
{
    gnutls_priority_t priorities;
    int rc = gnutls()->priority_init(&priorities, "@SYSTEM", NULL);

    if (rc == GNUTLS_E_SUCCESS) {
        gnutls()->priority_deinit(priorities);
    }
    /* A policy that allows nothing fails with another error, and is a policy all the same. */
    return rc != GNUTLS_E_INVALID_REQUEST;
}

const char *tls_system_priorities(void)
{
    return system_has_policy() ? "@SYSTEM" : "NORMAL";
}

const char *tls_web_priorities(void)
{
    return system_has_policy() ? "@SYSTEM" WITHOUT_OLD_VERSIONS : "NORMAL" WITHOUT_OLD_VERSIONS;
}
