/* Whether this machine's cluster has a resource of the agent under test. A probe finds only a service on this
 * machine, and the test would start a second copy of one that runs on another node. */
#include "config.h"
#include "tools/agent/tester.h"

#include <errno.h>
#include <unistd.h>

#include "cib/cib_client.h"
#include "cib/document/store.h"
#include "cib/schema/schema.h"
#include "lib/common/printable.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "pengine/pengine.h"

#define STORED_CIB CIB_DIR "/cib.xml"
#define QUERY_TIMEOUT_S 20u

/* Where Pacemaker is stopped, the other nodes may still run what the stored CIB has. *cib stays NULL on a
 * machine that has none. 0 or a negative result. */
static int read_cib(xmlNode **cib)
{
    cib_t *manager = cib_new_daemon();
    int rc = cib_connect(manager, g_get_prgname(), CIB_CHANNEL_RO);

    if (rc == 0) {
        rc = cib_call(manager, CIB_OP_QUERY, NULL, NULL, NULL, CIB_OPT_SCOPE_LOCAL, QUERY_TIMEOUT_S, cib);
    } else if (access(STORED_CIB, R_OK) == 0) {
        rc = store_read(STORED_CIB, cib);
    } else {
        rc = errno == ENOENT ? 0 : -errno;
    }
    cib_free(manager);
    return rc;
}

/* A copy that is being worked on keeps the name, in another folder or under another provider. */
static bool has_agent(const pe_rsc *rsc, const struct test *t)
{
    if (rsc->type == NULL || rsc->provider == NULL) {
        return false;
    }
    g_autofree char *path = svc_agent_path(CLASS_OCF, rsc->provider, rsc->type);

    return same_text(rsc->type, t->type) || is_same_file(path, t->path);
}

static const pe_rsc *first_with_agent(const struct pe_rsc_vec *resources, const struct test *t)
{
    for (size_t i = 0; i < resources->n; i++) {
        const pe_rsc *rsc = resources->v[i];
        const pe_rsc *found = has_agent(rsc, t) ? rsc : first_with_agent(&rsc->children, t);

        if (found != NULL) {
            return found;
        }
    }
    return NULL;
}

/* NULL: the CIB has no such resource. */
static char *about_resource(xmlNode *cib, const struct test *t)
{
    XML_AUTO xmlNode *upgraded = NULL;
    pe_sched *s = pe_unpack(&(struct pe_input){.cib = schema_as_scheduled(cib, &upgraded)});
    const pe_rsc *rsc = first_with_agent(&s->resources, t);
    g_autofree char *text = NULL;

    if (rsc != NULL) {
        text = g_strdup_printf("this machine's cluster has the resource %s (ocf:%s:%s)",
                               pe_base_name(s, rsc->id), rsc->provider, rsc->type);
    }
    pe_free(s);
    return text != NULL ? printable(text, "") : NULL;
}

char *why_agent_may_be_in_use(struct test *t)
{
    XML_AUTO xmlNode *cib = NULL;
    int rc = read_cib(&cib);

    /* Such a user cannot even tell whether there is a cluster, and could else test no agent anywhere. */
    if (rc == -EACCES && geteuid() != 0) {
        report_unchecked(t, "whether a cluster uses this agent", "this user may not read the CIB");
        return NULL;
    }
    if (rc < 0) {
        return g_strdup_printf(
            "this machine's CIB cannot be read (%s), and may have a resource of this agent",
            pcmk_strerror(rc));
    }
    return cib != NULL ? about_resource(cib, t) : NULL;
}
