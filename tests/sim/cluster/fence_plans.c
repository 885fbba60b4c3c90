/* The fence devices and levels of a cluster, and the configuration that follows from them. */
#include "tests/sim/cluster/fencing.h"

#include "lib/common/text.h"

struct fence_device *fence_device_find(struct world *c, const char *id)
{
    for (struct fence_device *device = c->fence->devices; device->id != NULL; device++) {
        if (same_text(device->id, id)) {
            return device;
        }
    }
    return NULL;
}

bool fence_device_reaches(const struct fence_device *device, const struct host *h)
{
    if (host_is_remote(h)) {
        return !host_is_guest(h) && !h->cluster->plan.remote_unfenced;
    }
    return (device->unwired & (1U << h->index)) == 0;
}

char *fence_device_targets(struct world *c, const struct fence_device *device)
{
    GString *text = g_string_new(NULL);

    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        if (!fence_device_reaches(device, &c->host[i])) {
            continue;
        }
        g_string_append_printf(text, "%s%s", text->len > 0 ? " " : "", c->host[i].name);
        if (device->naming == BY_HOST_MAP) {
            g_string_append_printf(text, ":" PLUG_PREFIX "%s", c->host[i].name);
        }
    }
    return g_string_free(text, FALSE);
}

void fence_plan_begin(struct world *c)
{
    static const struct fence_plan one_switch = {.devices = {{.id = "Fencing"}}}, nothing;
    const struct fence_plan *usual = c->plan.fencing && !c->plan.no_switch ? &one_switch : &nothing;

    if (c->fence == NULL) {
        c->fence = g_memdup2(c->plan.fence != NULL ? c->plan.fence : usual, sizeof *c->fence);
    }
    /* the storage lets no host in before its first unfencing */
    for (const struct fence_device *device = c->fence->devices; device->id != NULL; device++) {
        for (unsigned i = 0; i < c->n && device->kind == KIND_STORAGE; i++) {
            c->host[i].cut_off = true;
        }
    }
}

/* ---- the configuration ---- */

static xmlNode *add_set(xmlNode *parent, const char *kind, const char *owner, const char *suffix)
{
    xmlNode *set = xml_add(parent, kind);

    xml_setf(set, "id", "%s-%s", owner, suffix);
    return set;
}

static void add_params(struct world *c, const struct fence_device *device, xmlNode *set)
{
    g_autofree char *targets = fence_device_targets(c, device);
    g_auto(GStrv) words = g_strsplit_set(device->params, " =", -1);

    if (device->naming == BY_HOST_LIST) {
        config_pair(set, device->id, "pcmk_host_list", targets);
    } else if (device->naming == BY_HOST_MAP) {
        config_pair(set, device->id, "pcmk_host_map", targets);
    } else if (device->naming == BY_AGENT_STATUS) {
        config_pair(set, device->id, "pcmk_host_check", "status");
    }
    if (device->timeout_s > 0) {
        g_autofree char *timeout = g_strdup_printf("%u", device->timeout_s);

        config_pair(set, device->id, "pcmk_reboot_timeout", timeout);
        config_pair(set, device->id, "pcmk_off_timeout", timeout);
    }
    for (char **word = words; word[0] != NULL && word[1] != NULL; word += 2) {
        config_pair(set, device->id, word[0], word[1]);
    }
}

static void add_device(struct world *c, const struct fence_device *device, xmlNode *configuration)
{
    xmlNode *rsc = xml_add(xml_first(configuration, "resources"), "primitive");

    xml_set(rsc, "id", device->id);
    xml_set(rsc, "class", "stonith");
    xml_set(rsc, "type", fence_agent_of(device));
    add_params(c, device, add_set(rsc, "instance_attributes", device->id, "params"));
    if (device->kind == KIND_STORAGE) {
        config_pair(add_set(rsc, "meta_attributes", device->id, "meta"), device->id, "provides", "unfencing");
    }
    if (device->disabled) {
        config_pair(add_set(rsc, "meta_attributes", device->id, "role"), device->id, "target-role",
                    "Stopped");
    }
    config_operation(xml_add(rsc, "operations"), device->id, "monitor", "60s", "20s", NULL);
    for (unsigned i = 0; i < c->n; i++) {
        if ((device->banned & (1U << i)) != 0) {
            config_ban(xml_first(configuration, "constraints"), device->id, c->host[i].name);
        }
    }
}

static void add_levels(const struct fence_plan *plan, xmlNode *topology)
{
    for (unsigned i = 0; plan->levels[i] != NULL; i++) {
        xmlNode *level = xml_add(topology, "fencing-level");

        xml_setf(level, "id", "level-%u", i + 1);
        xml_set_int(level, "index", i + 1);
        xml_set(level, plan->levels_target != NULL ? "target" : "target-pattern",
                text_or(plan->levels_target, "."));
        xml_set(level, "devices", plan->levels[i]);
    }
}

/* Each resource counts the same, so the node that runs more of them is fenced later. */
static void add_priority_delay(unsigned seconds, xmlNode *configuration)
{
    xmlNode *options = xml_find(xml_first(configuration, "crm_config"), NULL, "id", "cib-bootstrap-options");
    xmlNode *defaults = add_set(xml_add(configuration, "rsc_defaults"), "meta_attributes", "all", "meta");
    g_autofree char *text = g_strdup_printf("%us", seconds);

    config_pair(options, "opt", "priority-fencing-delay", text);
    config_pair(defaults, "all", "priority", "1");
}

void fence_plan_configure(struct world *c, xmlNode *configuration)
{
    for (const struct fence_device *device = c->fence->devices; device->id != NULL; device++) {
        add_device(c, device, configuration);
    }
    if (c->fence->levels[0] != NULL) {
        add_levels(c->fence, xml_add(configuration, "fencing-topology"));
    }
    if (c->fence->priority_delay_s > 0) {
        add_priority_delay(c->fence->priority_delay_s, configuration);
    }
}
