/* pacemaker-fenced: access control for its clients. With ACLs, a request that acts on a node needs the right
 * to write that node's state in the CIB. The fencer has no copy of the status, so it asks the CIB manager. */
#include "config.h"
#include "stonithd/daemon/fenced.h"

#include <errno.h>

#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

struct check {
    fence_message_t *request;
    char *user;
};

static bool only_looks(const char *action)
{
    static const char *const actions[] = {"list", "monitor", "status", "metadata", nullptr};

    return action != nullptr && g_strv_contains(actions, action);
}

static bool acts_on_node(const fence_message_t *request)
{
    switch (request->kind) {
    case ST_FENCE: /* also an unfencing, and a confirmation */
    case ST_FORGET_NODE: return true;
    case ST_EXECUTE: return !only_looks(request->action);
    case ST_HISTORY: return (request->caller.options & ST_OPT_CLEANUP) != 0;
    default: return false;
    }
}

/* NULL: it may be any node. An id takes precedence over a name, and a device may ignore the target. */
static const char *node_of(const fence_message_t *request)
{
    return request->node_id != 0 || request->kind == ST_EXECUTE ? nullptr : request->target;
}

static void refuse(const struct check *check, int rc)
{
    const fence_message_t *request = check->request;
    fence_result_t result = {0};

    log_warn("Refusing the request %s of user %s for %s: %s", request->op, check->user,
             text_or(request->target, "all nodes"), pcmk_strerror(rc));
    if (rc == -EACCES) {
        fence_result_set(&result, CRM_EX_INSUFFICIENT_PRIV, EXEC_INVALID,
                         "This needs the right to write the node's state in /cib/status");
    } else {
        fence_result_set(&result, CRM_EX_ERROR, EXEC_NOT_CONNECTED,
                         "The CIB manager could not be asked for the user's rights");
    }
    fencer_refuse(fenced.fencer, request, &result);
    fence_result_clear(&result);
}

static void on_judged(int rc, void *arg)
{
    g_autofree struct check *check = arg;

    if (rc == 0) {
        fencer_on_request(fenced.fencer, check->request, false);
    } else {
        refuse(check, rc);
    }
    fence_message_free(check->request);
    g_free(check->user);
}

void fenced_limited_request(fence_message_t *request, const char *user)
{
    request->hides_params = true;
    if (!acts_on_node(request)) {
        fencer_on_request(fenced.fencer, request, false);
        return;
    }
    struct check check = {fence_message_copy(request), g_strdup(user)};
    XML_AUTO xmlNode *question = xml_new("write");

    xml_set(xml_add(question, "state"), "node", node_of(request));
    fenced_cib_ask(user, question, on_judged, g_memdup2(&check, sizeof check));
}
