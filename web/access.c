/* The commands whose access control is checked before they run: the CIB manager is asked. */
#include "config.h"
#include "web/web.h"

#include <string.h>

#include "cib/document/acl.h"
#include "cib/document/env.h"
#include "cib/document/store.h"
#include "cib/cib_client.h"
#include "lib/common/xml/xml.h"

#define ANSWER_SECONDS 30u

static bool is_allowed(const char *op, const char *path, uint32_t options)
{
    XML_AUTO xmlNode *output = NULL;
    cib_t *cib = cib_new_daemon();
    int rc = cib_connect(cib, "quorate-web", CIB_CHANNEL_RW);

    if (rc == 0) {
        rc = cib_call(cib, op, NULL, path, NULL, options | CIB_OPT_XPATH, ANSWER_SECONDS, &output);
    }
    cib_free(cib);
    return rc == 0;
}

/* The attributes of the root are hidden from a user who may read only parts of the CIB. */
static bool may_read_cib(void)
{
    return is_allowed(CIB_OP_QUERY, "/cib[@epoch]", CIB_OPT_NO_CHILDREN | CIB_OPT_SCOPE_LOCAL);
}

static bool may_write_status(void)
{
    return is_allowed(CIB_OP_DELETE, "/cib/status/node_state",
                      CIB_OPT_MULTIPLE | CIB_OPT_DRYRUN | CIB_OPT_QUORUM_OVERRIDE);
}

bool access_reads_record(const char *command)
{
    return strcmp(command, "history") == 0 || strcmp(command, "transition") == 0;
}

/* Permissions may name parts of the status, which a stored CIB lacks. So it cannot tell what they allow, but
 * only that there are none. */
bool access_is_free_while_stopped(const char *user)
{
    XML_AUTO xmlNode *stored = NULL;
    cib_t *cib = cib_new_daemon();
    bool is_stopped = cib_connect(cib, "quorate-web", CIB_CHANNEL_RO) != 0;
    struct cib_env env;

    cib_free(cib);
    cib_env_init(&env, false);
    return is_stopped && store_read(CIB_DIR "/cib.xml", &stored) == 0 && !acl_applies(&env, stored, user);
}

const char *access_problem(const char *user, const char *command)
{
    if (!acl_binds(user)) {
        return NULL;
    }
    if (access_reads_record(command) && !may_read_cib()) {
        return "The history is for users who may read /cib. You may not, or the cluster is stopped here and "
               "cannot tell. Then log in as " DAEMON_USER ", or look at the page of another node.";
    }
    /* the fencer checks too, but only when the user has read the plan and agreed */
    if (g_strcmp0(command_change(command), "confirm-off") == 0 && !may_write_status()) {
        return "Fencing is confirmed by users who may write /cib/status. You may not, or the cluster is "
               "stopped here.";
    }
    return NULL;
}
