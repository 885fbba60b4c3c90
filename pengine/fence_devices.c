/* Reads from the scheduler's scores which node may use which fence device (fence_devices.h). */
#include "pengine/fence_devices.h"

#include "lib/common/text.h"
#include "pengine/model/pe.h"

struct visit {
    pe_sched *s;
    pe_node *node;
    pe_device_fn fn;
    void *arg;
};

static bool has_negative_score(const pe_rsc *r, const pe_node *node)
{
    const struct pe_entry *entry = pe_entry_of(&r->allowed, node);

    return entry != NULL && entry->score < 0;
}

static enum pe_device_use use_of(const pe_rsc *device, const pe_node *node)
{
    if (pe_target_role(device) == ROLE_STOPPED) {
        return PE_DEVICE_DISABLED;
    }
    if (pe_entry_of(&device->allowed, node) == NULL || has_negative_score(device, node)) {
        return PE_DEVICE_BANNED;
    }
    /* Only the first member gets the score of its group, and the others follow it by colocation. */
    bool in_group = device->parent != NULL && device->parent->variant == PE_GROUP;

    return in_group && has_negative_score(device->parent, node) ? PE_DEVICE_BANNED : PE_DEVICE_ALLOWED;
}

static void visit_resource(const struct visit *visit, pe_rsc *r)
{
    if (r->fencedev) {
        const struct pe_device device = {
            .node = visit->node->name,
            .id = xml_id(r->xml),
            .agent = r->type,
            .params = pe_params(visit->s, r, visit->node),
            .provides_unfencing = same_word(pe_meta(r, "provides"), "unfencing"),
            .use = use_of(r, visit->node),
        };

        visit->fn(&device, visit->arg);
    } else if (pe_is_clone(r)) {
        visit_resource(visit, r->children.v[0]); /* all instances are the same device */
    } else {
        for (uint32_t i = 0; i < r->children.n; i++) {
            visit_resource(visit, r->children.v[i]);
        }
    }
}

void pe_fence_devices(xmlNode *cib, const char *node, struct iso_now now, pe_device_fn fn, void *arg)
{
    const struct pe_input input = {.cib = cib, .now = now};
    pe_sched *s = pe_locate_devices(&input, node);

    for (uint32_t i = 0; i < s->nodes.n; i++) {
        const struct visit visit = {s, s->nodes.v[i], fn, arg};

        for (uint32_t k = 0; k < s->resources.n; k++) {
            visit_resource(&visit, s->resources.v[k]);
        }
    }
    pe_free(s);
}

bool pe_has_remote_node(xmlNode *cib, const char *name)
{
    if (cib == NULL) {
        return false;
    }
    pe_sched *s = pe_unpack(&(struct pe_input){.cib = cib, .status_only = true});
    const pe_node *node = pe_node_by_name(s, name);
    bool found = node != NULL && node->type == PE_REMOTE;

    pe_free(s);
    return found;
}
