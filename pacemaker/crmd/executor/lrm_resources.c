/* Finding the resource of a request, and registering it with the executor or with the pseudo agent for
 * remote connections (controller.md §5.3). */
#include "pacemaker/crmd/executor/executor_private.h"
#include "lib/common/config/connection.h"

bool info_is_connection(const struct lrmd_rsc_info *info)
{
    return agent_is_connection(info->class, info->provider, info->type);
}

static int rsc_lookup(struct crmd *c, struct exec_node *node, const char *id, struct lrmd_rsc_info *info)
{
    if (id == NULL) {
        return -ENODEV;
    }
    if (node == c->lrm->local && lrm_is_connection(c, id)) {
        *info = (struct lrmd_rsc_info){
            .id = g_strdup(id),
            .class = g_strdup("ocf"),
            .provider = g_strdup("pacemaker"),
            .type = g_strdup("remote"),
        };
        return 0;
    }
    return exec_rsc_info(c, node, id, info);
}

int lrm_register(struct crmd *c, struct exec_node *node, const struct lrmd_rsc_info *info)
{
    return info_is_connection(info) ? c->lrm->connections->add(c, info) : exec_register(c, node, info);
}

/* What the request says about its resource. */
bool info_of_request(const xmlNode *data, struct lrmd_rsc_info *info)
{
    const xmlNode *primitive = xml_first(data, "primitive");

    if (xml_id(primitive) == NULL || xml_get(primitive, "class") == NULL ||
        xml_get(primitive, "type") == NULL) {
        return false;
    }
    *info = (struct lrmd_rsc_info){
        .id = g_strdup(xml_id(primitive)),
        .class = g_strdup(xml_get(primitive, "class")),
        .provider = g_strdup(xml_get(primitive, "provider")),
        .type = g_strdup(xml_get(primitive, "type")),
    };
    return true;
}

/* A call may tell that an executor is gone before its connection does. Without our own we end: what we asked
 * for has not failed, but is left to the next controller. */
bool lrm_ends_with_executor(struct crmd *c, const struct exec_node *node, int rc)
{
    if (rc == -ENOTCONN) {
        crmd_exec_lost(c, node->name);
    }
    return rc == -ENOTCONN && node == c->lrm->local;
}

/* Find the resource of a request, registering it if allowed. 0, -ENODEV unknown, -EINVAL malformed,
 * -ENOTCONN, -ECANCELED: we have no executor any more, and end. */
int rsc_of_request(struct crmd *c, struct exec_node *node, const xmlNode *data, bool may_register,
                   struct lrmd_rsc_info *info)
{
    const xmlNode *primitive = xml_first(data, "primitive");
    const char *id = xml_id(primitive), *long_id = xml_get(primitive, "long-id");
    int rc;

    if (!node->connected) {
        return node == c->lrm->local ? -ECANCELED : -ENOTCONN;
    }
    if (id == NULL) {
        return -EINVAL;
    }
    rc = rsc_lookup(c, node, id, info);
    if (rc < 0 && long_id) {
        rc = rsc_lookup(c, node, long_id, info);
    }
    if (rc == 0 || !may_register) {
        return rc;
    }
    if (!info_of_request(data, info)) {
        return -EINVAL;
    }
    rc = lrm_register(c, node, info);
    if (rc >= 0) {
        return 0;
    }
    lrmd_rsc_info_clear(info);
    if (lrm_ends_with_executor(c, node, rc)) {
        return -ECANCELED;
    }
    if (rc != -ENOTCONN) {
        log_err("Could not register resource %s with the executor on %s: %s", id,
                text_or(node->name, c->name), pcmk_strerror(rc));
        rc = -EIO;
    }
    return rc;
}

int lrm_find_resource(struct crmd *c, struct exec_node *node, const xmlNode *data)
{
    struct lrmd_rsc_info info = {0};
    int rc = rsc_of_request(c, node, data, true, &info);

    lrmd_rsc_info_clear(&info);
    return rc;
}
