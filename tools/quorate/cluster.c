/* Reading the CIB, and the conditional write. */
#include "config.h"
#include "tools/quorate/parts.h"

#include <errno.h>

#include "cib/cib_view.h"
#include "cib/document/acl.h"
#include "cib/document/compare.h"
#include "cib/document/env.h"
#include "cib/document/version.h"
#include "cib/schema/schema.h"
#include "lib/common/command/tool.h"
#include "lib/common/daemon/local_time.h"

/* In a busy cluster the status can change between two calls. */
#define ATTEMPTS_MAX 50

int cluster_exit_status(int rc)
{
    switch (rc) {
    case -EACCES:
    case -EPERM: return CRM_EX_NOPERM;
    case -ENOTCONN:
    case -ECONNREFUSED: return CRM_EX_DISCONNECT;
    case -PCMK_ERR_SCHEMA_VALIDATION: return CRM_EX_DATAERR;
    default: return QUORATE_FAILED;
    }
}

cib_t *cluster_connect(const struct invocation *call, int *status)
{
    cib_t *cib = cib_new();
    int rc = cib_connect(cib, "quorate", CIB_CHANNEL_RW);
    const char *copy = tool_copy_variable();

    if (rc == 0) {
        return cib;
    }
    cib_free(cib);
    if (copy != NULL) {
        *status = report_error(call, rc == -ENXIO ? CRM_EX_NOINPUT : cluster_exit_status(rc),
                               "The CIB that %s names cannot be read: %s", copy, pcmk_strerror(rc));
    } else if (cluster_exit_status(rc) == CRM_EX_NOPERM) {
        *status =
            report_error(call, CRM_EX_NOPERM, "Only root and the members of haclient may use the cluster.");
    } else {
        *status = report_error(call, CRM_EX_DISCONNECT,
                               "The cluster cannot be reached: %s. Does Pacemaker run?", pcmk_strerror(rc));
    }
    return NULL;
}

static bool has_same_version(const xmlNode *a, const xmlNode *b)
{
    struct cib_version x = cib_version_of(a, 0), y = cib_version_of(b, 0);

    return cib_version_compare(&x, &y) == 0;
}

struct snapshot *snapshot_take(cib_t *cib, bool checks_view, int *rc)
{
    struct snapshot *snapshot = g_new0(struct snapshot, 1);

    *rc = checks_view ? cib_query_view(cib, &snapshot->cib, &snapshot->is_partial)
                      : cib_query(cib, NULL, CIB_OPT_SCOPE_LOCAL, &snapshot->cib);
    if (*rc == 0 && xml_first(snapshot->cib, "configuration") == NULL) {
        *rc = -EACCES;
    }
    if (*rc != 0) {
        snapshot_free(snapshot);
        return NULL;
    }
    snapshot->now = local_time_now();
    snapshot->is_live = cib_is_daemon(cib);
    return snapshot;
}

void snapshot_free(struct snapshot *snapshot)
{
    if (snapshot != NULL) {
        live_facts_free(snapshot->facts);
        xml_free(snapshot->cib);
        g_free(snapshot);
    }
}

xmlNode *read_cib(const struct invocation *call, bool *is_partial, int *status)
{
    cib_t *cib = cluster_connect(call, status);
    int rc = 0;

    if (cib == NULL) {
        return NULL;
    }
    cib_read_once(cib);
    g_autoptr(snapshot_t) snapshot = snapshot_take(cib, is_partial != NULL, &rc);

    cib_free(cib);
    if (snapshot == NULL) {
        *status =
            report_error(call, cluster_exit_status(rc), "The CIB cannot be read: %s", pcmk_strerror(rc));
        return NULL;
    }
    if (is_partial != NULL) {
        *is_partial = snapshot->is_partial;
    }
    return g_steal_pointer(&snapshot->cib);
}

static void consult(diagnosis_t *d, void *arg)
{
    struct snapshot *snapshot = arg;

    live_facts_free(snapshot->facts);
    snapshot->facts = live_facts_for(d, snapshot->cib);
}

static bool may_write(xmlNode *cib, const xmlNode *element)
{
    struct cib_env env;

    cib_env_init(&env, false);
    return acl_might_write(&env, cib, cib_acting_user(), element);
}

struct plan_input snapshot_input(struct snapshot *snapshot)
{
    struct plan_input input = {.cib = snapshot->cib,
                               .now = snapshot->now,
                               .is_live = snapshot->is_live,
                               .is_partial = snapshot->is_partial,
                               .may_write = acl_binds(cib_acting_user()) ? may_write : NULL,
                               .has_old_roles = schema_has_old_roles(snapshot->cib),
                               .as_scheduled = schema_as_scheduled,
                               .consult = consult,
                               .arg = snapshot};

    if (snapshot->is_partial) {
        input.blind = CIB_VIEW_IS_PARTIAL ".";
    } else if (snapshot->is_live && xml_get(snapshot->cib, "dc-uuid") == NULL) {
        input.blind = "The cluster has no DC yet.";
    }
    return input;
}

static int query_root(cib_t *cib, xmlNode **root)
{
    return cib_query(cib, NULL, CIB_OPT_SCOPE_LOCAL | CIB_OPT_NO_CHILDREN, root);
}

bool cluster_has_changed(cib_t *cib, const xmlNode *known)
{
    XML_AUTO xmlNode *root = NULL;

    return query_root(cib, &root) != 0 || xml_get(root, "epoch") == NULL || !has_same_version(root, known);
}

static int call_durably(cib_t *cib, const char *op, const xmlNode *data)
{
    g_setenv("CIB_require_durable", "yes", TRUE);
    int rc = cib_call(cib, op, NULL, NULL, data, 0, 0, NULL);

    g_unsetenv("CIB_require_durable");
    return rc == -PCMK_ERR_NO_QUORUM || rc == -PCMK_ERR_CIB_SAVE ? -EINPROGRESS : rc;
}

/* The version also counts the changes of the status. The epoch alone would not do: Pacemaker 2.1.5 does not
 * raise it for every new constraint. So the configurations are compared, after the version has been read. */
static int renew_version(cib_t *cib, const struct snapshot *snapshot, xmlNode *patch)
{
    XML_AUTO xmlNode *root = NULL;
    XML_AUTO xmlNode *configuration = NULL;
    int rc = query_root(cib, &root);

    rc = rc != 0 ? rc : cib_query(cib, "configuration", CIB_OPT_SCOPE_LOCAL, &configuration);
    if (rc != 0) {
        return rc;
    }
    plan_patch_require(patch, root);
    return tree_equal(configuration, xml_first(snapshot->cib, "configuration")) ? 0 : -EAGAIN;
}

int cluster_write(cib_t *cib, const struct snapshot *snapshot, const xmlNode *configuration)
{
    XML_AUTO xmlNode *patch = plan_patch(snapshot->cib, configuration);
    int rc = 0;

    /* such a user cannot read the version */
    if (patch != NULL && snapshot->is_partial && xml_get(snapshot->cib, "epoch") == NULL) {
        xml_free(xml_first(patch, "version"));
    }
    for (int attempt = 0; patch != NULL && rc == 0 && attempt < ATTEMPTS_MAX; attempt++) {
        rc = call_durably(cib, CIB_OP_APPLY_DIFF, patch);
        if (rc != -PCMK_ERR_OLD_DATA && rc != -PCMK_ERR_DIFF_RESYNC) {
            return rc;
        }
        rc = renew_version(cib, snapshot, patch);
    }
    return patch != NULL && rc == 0 ? -EAGAIN : rc;
}

bool cluster_is_durable(cib_t *cib)
{
    XML_AUTO xmlNode *nothing = xml_new("cib");

    return call_durably(cib, CIB_OP_MODIFY, nothing) == 0;
}
