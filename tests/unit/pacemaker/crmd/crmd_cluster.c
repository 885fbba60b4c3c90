/* What tests do to the virtual cluster, and what they ask it. */
#include "tests/unit/pacemaker/crmd/crmd_cluster_private.h"

void vc_configure(vcluster_t *vc)
{
    vc->configured = true;
}

vcluster_t *vc_new(unsigned n, const char *cib)
{
    static const char empty[] =
        "<cib crm_feature_set='3.16.1' validate-with='pacemaker-3.9' epoch='1' num_updates='0' "
        "admin_epoch='0'><configuration><crm_config/><nodes/><resources/><constraints/>"
        "</configuration><status/></cib>";
    vcluster_t *vc = g_new0(vcluster_t, 1);

    vc->n = n;
    vc->events = g_queue_new();
    vc->story = g_string_new(NULL);
    vc->outcomes = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    vc->attributes = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    vc->fencing_works = true;
    for (unsigned i = 0; i < n; i++) {
        struct vnode *node = &vc->nodes[i];

        node->vc = vc;
        node->id = i + 1;
        node->exit_status = -1;
        snprintf(node->name, sizeof node->name, "node%u", i + 1);
        snprintf(node->uuid, sizeof node->uuid, "%u", i + 1);
        node->cib = xml_parse(cib ? cib : empty, NULL);
    }
    vc_narrate(vc);
    return vc;
}

static void node_drop(struct vnode *node)
{
    crmd_free(node->core);
    node->core = NULL;
    if (node->peers) {
        peers_free(node->peers);
        g_hash_table_destroy(node->timers);
        g_hash_table_destroy(node->registered);
        g_hash_table_destroy(node->recurring);
        node->peers = NULL;
    }
}

void vc_free(vcluster_t *vc)
{
    struct event *event;

    vc_narrate(NULL);
    for (unsigned i = 0; i < vc->n; i++) {
        node_drop(&vc->nodes[i]);
        xml_free(vc->nodes[i].cib);
        xml_free(vc->nodes[i].client_reply);
    }
    while ((event = g_queue_pop_head(vc->events)) != NULL) {
        vc_event_free(event);
    }
    g_queue_free(vc->events);
    g_string_free(vc->story, TRUE);
    g_free(vc->next_graph);
    xml_free(vc->scheduler_input);
    g_hash_table_destroy(vc->outcomes);
    g_hash_table_destroy(vc->attributes);
    g_free(vc);
}

static void start(vcluster_t *vc, unsigned number, struct crmd_settings settings)
{
    struct vnode *node = &vc->nodes[number - 1];

    settings.cib_timeout_s = 30;
    settings.cores = 4;
    settings.pid = 1;
    settings.dc_version = "2.1.5-test";
    settings.lead_newer = vc->lead_newer;
    node_drop(node);
    node->ended = node->leaving = node->in_ring = false;
    node->exit_status = -1;
    node->lives++;
    node->call_id = 0;
    node->timers = g_hash_table_new_full(g_direct_hash, g_direct_equal, NULL, g_free);
    node->registered = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    node->recurring = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    node->peers = peers_new(false, NULL);
    node->core = crmd_new(&settings, node->peers, &vc_ops, node);
    vc_speaking = node;
    crmd_start(node->core);
}

void vc_start(vcluster_t *vc, unsigned number)
{
    start(vc, number, (struct crmd_settings){0});
}

void vc_start_first(vcluster_t *vc, unsigned number)
{
    start(vc, number, (struct crmd_settings){.first_life = true});
}

void vc_start_leaving(vcluster_t *vc, unsigned number)
{
    start(vc, number, (struct crmd_settings){.leaving = true});
}

void vc_crash(vcluster_t *vc, unsigned number)
{
    struct vnode *node = &vc->nodes[number - 1];

    if (node->core) {
        node->ended = true;
        node->exit_status = 255;
        node->in_group = false;
        vc_membership_changed(vc);
    }
}

void vc_reboot(vcluster_t *vc, unsigned number)
{
    vc->nodes[number - 1].in_ring = true;
    vc_crash(vc, number);
}

void vc_kill_controller(vcluster_t *vc, unsigned number)
{
    vc_reboot(vc, number);
    vc->nodes[number - 1].exit_status = 0; /* it leaves the group, but not with its corosync */
}

bool vc_is_leaving(vcluster_t *vc, unsigned node)
{
    return vc->nodes[node - 1].leaving && !vc->nodes[node - 1].ended;
}

void vc_shutdown(vcluster_t *vc, unsigned number)
{
    vc->nodes[number - 1].leaving = true;
    vc_speaking = &vc->nodes[number - 1];
    crmd_shutdown_signal(vc->nodes[number - 1].core);
}

void vc_partition(vcluster_t *vc, const int *groups)
{
    for (unsigned i = 0; i < vc->n; i++) {
        vc->nodes[i].group = groups[i];
    }
    vc_membership_changed(vc);
}

crmd_t *vc_core(vcluster_t *vc, unsigned node)
{
    return vc->nodes[node - 1].ended ? NULL : vc->nodes[node - 1].core;
}

int vc_exit_status(vcluster_t *vc, unsigned node)
{
    return vc->nodes[node - 1].exit_status;
}

xmlNode *vc_cib(vcluster_t *vc, unsigned node)
{
    return vc->nodes[node - 1].cib;
}

static const char *value_in(xmlNode *cib, const char *xpath, const char *attribute)
{
    xpath_result_t *found = xpath_eval(cib, xpath, NULL);
    const char *value = found && xpath_count(found) ? xml_get(xpath_get(found, 0), attribute) : NULL;

    xpath_free(found);
    return value;
}

const char *vc_cib_get(vcluster_t *vc, unsigned node, const char *xpath, const char *attribute)
{
    return value_in(vc_cib(vc, node), xpath, attribute);
}

const char *vc_scheduler_given(vcluster_t *vc, const char *xpath, const char *attribute)
{
    return value_in(vc->scheduler_input, xpath, attribute);
}

void vc_cib_modify(vcluster_t *vc, unsigned number, const char *section, const char *text)
{
    struct event *event = vc_event_new(vc, K_CIB_OP, number - 1, number - 1);

    event->op = g_strdup("cib_modify");
    event->section = g_strdup(section);
    event->call.options = CIB_CAN_CREATE;
    event->xml = xml_parse(text, NULL);
    vc_post(vc, event);
}

void vc_cib_delete(vcluster_t *vc, unsigned number, const char *xpath)
{
    struct event *event = vc_event_new(vc, K_CIB_OP, number - 1, number - 1);

    event->op = g_strdup("cib_delete");
    event->section = g_strdup(xpath);
    event->call.options = CIB_XPATH;
    vc_post(vc, event);
}

void vc_next_graph(vcluster_t *vc, const char *synapses)
{
    g_free(vc->next_graph);
    vc->next_graph = g_strdup(synapses);
}

void vc_operation(vcluster_t *vc, const char *rsc, const char *op, int rc, unsigned delay_ms)
{
    struct outcome *outcome = g_new0(struct outcome, 1);

    outcome->rc = rc;
    outcome->delay_ms = delay_ms;
    g_hash_table_replace(vc->outcomes, g_strdup_printf("%s %s", rsc, op), outcome);
}

void vc_monitor_result(vcluster_t *vc, unsigned number, const char *rsc, int rc)
{
    struct vnode *node = &vc->nodes[number - 1];
    const char *known = g_hash_table_lookup(node->recurring, rsc);
    struct event *event;
    unsigned call = 0, interval = 0;

    if (known == NULL || sscanf(known, "%u %u", &call, &interval) != 2) {
        return;
    }
    event = vc_event_new(vc, K_RESULT, number - 1, number - 1);
    event->rc = rc;
    event->rsc = g_strdup(rsc);
    event->action = g_strdup("monitor");
    event->interval_ms = interval;
    event->cookie = call;
    event->user_data = g_strdup(strrchr(known, ' ') + 1);
    vc_post(vc, event);
}

void vc_generation(vcluster_t *vc, unsigned node, const char *feature_set)
{
    vc->nodes[node - 1].generation = feature_set;
}

void vc_lead_newer(vcluster_t *vc)
{
    vc->lead_newer = true;
}

void vc_sync_result(vcluster_t *vc, unsigned node, int rc)
{
    vc->nodes[node - 1].sync_rc = rc;
}

void vc_start_corosync(vcluster_t *vc, unsigned node)
{
    vc->nodes[node - 1].in_ring = true;
    vc_membership_changed(vc);
}

void vc_upstream(vcluster_t *vc, unsigned node, bool upstream)
{
    vc->nodes[node - 1].upstream = upstream;
}

void vc_slow_scheduler(vcluster_t *vc, unsigned ms)
{
    vc->scheduler_ms = ms;
}

void vc_slow_cib(vcluster_t *vc, unsigned node, unsigned ms)
{
    vc->nodes[node - 1].cib_ms = ms;
}

void vc_slow_attributes(vcluster_t *vc, bool slow)
{
    vc->attrd_is_slow = slow;
}

void vc_executor(vcluster_t *vc, unsigned node, bool executor)
{
    vc->nodes[node - 1].no_executor = !executor;
}

void vc_slow_fencing(vcluster_t *vc, unsigned ms)
{
    vc->fencing_ms = ms;
}

void vc_watchdog(vcluster_t *vc, bool present)
{
    vc->watchdog = present;
}

void vc_fencing(vcluster_t *vc, bool works)
{
    vc->fencing_works = works;
}

void vc_remote_life(vcluster_t *vc, const char *life)
{
    vc->remote_hello.executor_life = life;
}

lrmd_event_t *vc_remote_hello(vcluster_t *vc)
{
    return &vc->remote_hello;
}

void vc_remote(vcluster_t *vc, bool up)
{
    vc->remote_up = up;
}

void vc_remote_message(vcluster_t *vc, unsigned number, const char *remote, const char *text)
{
    xmlNode *msg = xml_parse(text, NULL);

    vc_speaking = &vc->nodes[number - 1];
    crmd_remote_proxy(vc_speaking->core, remote, msg);
    xml_free(msg);
}

unsigned vc_scheduler_calls(const vcluster_t *vc)
{
    return vc->scheduler_calls;
}

unsigned vc_votes(const vcluster_t *vc)
{
    return vc->votes;
}

unsigned vc_refreshes(const vcluster_t *vc)
{
    return vc->refreshes;
}

const char *vc_attribute(vcluster_t *vc, const char *node, const char *name)
{
    char *key = g_strdup_printf("%s %s", node, name);
    const char *value = g_hash_table_lookup(vc->attributes, key);

    g_free(key);
    return value;
}

void vc_inject(vcluster_t *vc, unsigned number, const char *sender, const char *text)
{
    struct vnode *node = &vc->nodes[number - 1];
    xmlNode *msg = xml_parse(text, NULL);

    vc_speaking = node;
    if (sender) {
        crmd_cluster_message(node->core, sender, msg);
    } else {
        crmd_ipc_request(node->core, "client-1", msg);
    }
    xml_free(msg);
}

const xmlNode *vc_client_reply(vcluster_t *vc, unsigned node)
{
    return vc->nodes[node - 1].client_reply;
}
