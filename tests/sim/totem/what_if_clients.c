/* Stands in for corosync's client libraries (what_if_clients.h). */
#include "what_if_clients.h"

#include <corosync/cmap.h>
#include <corosync/votequorum.h>

static struct {
    const struct sim *sim;
    const struct sim_node *node;
    const char *algorithm;
    unsigned next_key;
} daemon_state;

void clients_connect_to(const struct sim *s, const struct sim_node *n, const char *algorithm)
{
    daemon_state.sim = s;
    daemon_state.node = n;
    daemon_state.algorithm = algorithm;
}

const char *cs_strerror(cs_error_t error)
{
    return "an error";
}

cs_error_t votequorum_initialize(votequorum_handle_t *handle, votequorum_callbacks_t *callbacks)
{
    *handle = 1;
    return daemon_state.node != NULL ? CS_OK : CS_ERR_LIBRARY;
}

cs_error_t votequorum_finalize(votequorum_handle_t handle)
{
    return CS_OK;
}

cs_error_t votequorum_getinfo(votequorum_handle_t handle, unsigned int nodeid, struct votequorum_info *info)
{
    struct vq_info known = {0};
    cs_error_t rc = vq_get_info(daemon_state.node->vq, nodeid, &known);

    *info = (struct votequorum_info){
        .node_id = known.nodeid,
        .node_state = known.state,
        .node_votes = known.votes,
        .node_expected_votes = known.expected_votes,
        .highest_expected = known.highest_expected,
        .total_votes = known.total_votes,
        .quorum = known.quorum,
        .flags = known.flags,
        .qdevice_votes = known.qdevice_votes,
    };
    return rc;
}

cs_error_t cmap_initialize(cmap_handle_t *handle)
{
    *handle = 1;
    return CS_OK;
}

cs_error_t cmap_finalize(cmap_handle_t handle)
{
    return CS_OK;
}

cs_error_t cmap_get_uint32(cmap_handle_t handle, const char *key_name, uint32_t *u32)
{
    const uint32_t *published = daemon_state.node->published;

    if (strcmp(key_name, "runtime.votequorum.atb_type") == 0) {
        *u32 = published[VQ_VALUE_ATB_TYPE];
    } else if (strcmp(key_name, "runtime.votequorum.lowest_node_id") == 0) {
        *u32 = published[VQ_VALUE_LOWEST_NODE_ID];
    } else if (strcmp(key_name, "runtime.votequorum.highest_node_id") == 0) {
        *u32 = published[VQ_VALUE_HIGHEST_NODE_ID];
    } else {
        return CS_ERR_NOT_EXIST;
    }
    return CS_OK;
}

cs_error_t cmap_get_string(cmap_handle_t handle, const char *key_name, char **str)
{
    const struct vq_config *config = &daemon_state.sim->votes;
    const char *value = NULL;

    if (strcmp(key_name, "quorum.auto_tie_breaker_node") == 0) {
        value = config->tie_breaker_node;
    } else if (strcmp(key_name, "quorum.device.model") == 0 && config->device) {
        value = "net";
    } else if (strcmp(key_name, "quorum.device.net.algorithm") == 0) {
        value = daemon_state.algorithm;
    }
    *str = value != NULL ? strdup(value) : NULL;
    return *str != NULL ? CS_OK : CS_ERR_NOT_EXIST;
}

cs_error_t cmap_iter_init(cmap_handle_t handle, const char *prefix, cmap_iter_handle_t *cmap_iter_handle)
{
    *cmap_iter_handle = 1;
    daemon_state.next_key = 0;
    return CS_OK;
}

/* Two keys for each node, also for one that has left. */
cs_error_t cmap_iter_next(cmap_handle_t handle, cmap_iter_handle_t iter_handle,
                          char key_name[CMAP_KEYNAME_MAXLEN + 1], size_t *value_len, cmap_value_types_t *type)
{
    unsigned key = daemon_state.next_key++;

    if (key / 2 >= daemon_state.sim->n_nodes) {
        return CS_ERR_NO_SECTIONS;
    }
    snprintf(key_name, CMAP_KEYNAME_MAXLEN + 1, "runtime.members.%u.%s", daemon_state.sim->node[key / 2].id,
             key % 2 == 0 ? "ip" : "status");
    return CS_OK;
}

cs_error_t cmap_iter_finalize(cmap_handle_t handle, cmap_iter_handle_t iter_handle)
{
    return CS_OK;
}
