/* A simulated administrator at some node: changes of the configuration, attributes, standby, moves,
 * cleanup. */
#include "tests/sim/cluster/cluster.h"

#include "cib/cib_client.h"
#include "lib/common/results.h"
#include "lib/common/xml/message.h"

#define STREAM STREAM_ADMIN

static void modified(struct host *h, int rc, const xmlNode *output, void *arg)
{
    changes_call_ends(h);
    if (arg != NULL) {
        note(h, "change %u: result %d", ((struct change *)arg)->number, rc);
        change_answered(h, arg, rc);
    }
}

/* change: NULL for one that cannot be found again. */
static bool call(struct host *h, const char *op, const char *section, const xmlNode *data, uint32_t options,
                 struct change *change)
{
    if (!based_tool_call(h, op, section, data, options, modified, change)) {
        return false;
    }
    changes_call_begins(h);
    return true;
}

/* A change that can be found again in the CIB. */
static xmlNode *change_xml(unsigned number)
{
    xmlNode *set = xml_new("cluster_property_set");
    xmlNode *nvpair = xml_add(set, "nvpair");

    xml_set(set, "id", "changes");
    xml_setf(nvpair, "id", "change-%u", number);
    xml_setf(nvpair, "name", "change-%u", number);
    xml_setf(nvpair, "value", "%u", number);
    return set;
}

static const struct change *ask_for_change(struct host *h, unsigned number)
{
    struct world *c = h->cluster;
    struct change *change = g_new0(struct change, 1);
    XML_AUTO xmlNode *set = NULL;

    change->number = number;
    change->host = h->index;
    change->asked_at = c->sim->now;
    g_ptr_array_add(c->changes, change);
    set = change_xml(change->number);
    if (call(h, CIB_OP_MODIFY, "crm_config", set, CIB_OPT_CAN_CREATE, change)) {
        note(h, "administrator: change %u", change->number);
        change_asked(h, change);
    }
    return change;
}

const struct change *admin_change(struct world *c, struct host *h)
{
    return ask_for_change(h, c->changes->len + 1);
}

const struct change *admin_repeat(struct host *h, const struct change *change)
{
    return ask_for_change(h, change->number);
}

void admin_modify(struct host *h, const char *section, const char *text)
{
    XML_AUTO xmlNode *xml = xml_parse(text, NULL);

    note(h, "administrator: %s", text);
    call(h, CIB_OP_MODIFY, section, xml, CIB_OPT_CAN_CREATE, NULL);
}

void admin_node_attribute(struct host *h, const char *node, const char *name, const char *value)
{
    struct host *target = host_find(h->cluster, node);
    char text[400];

    snprintf(text, sizeof text,
             "<node id='%s' uname='%s'><instance_attributes id='nodes-%s'><nvpair id='nodes-%s-%s' "
             "name='%s' value='%s'/></instance_attributes></node>",
             target->uuid, node, target->uuid, target->uuid, name, name, value);
    admin_modify(h, "nodes", text);
}

void admin_standby(struct host *h, const char *node, bool on)
{
    admin_node_attribute(h, node, "standby", on ? "on" : "off");
}

void admin_option(struct host *h, const char *name, const char *value)
{
    g_autofree char *text = g_strdup_printf("<cluster_property_set id='cib-bootstrap-options'><nvpair "
                                            "id='opt-%s' name='%s' value='%s'/></cluster_property_set>",
                                            name, name, value);

    admin_modify(h, "crm_config", text);
}

void admin_wish(struct host *h, const struct host *node)
{
    char text[400];

    snprintf(text, sizeof text,
             "<node_state id='%s' uname='%s'><transient_attributes id='%s'>"
             "<instance_attributes id='status-%s'><nvpair id='status-%s-shutdown' name='shutdown' value='1'/>"
             "</instance_attributes></transient_attributes></node_state>",
             node->uuid, node->name, node->uuid, node->uuid, node->uuid);
    admin_modify(h, "status", text);
}

void admin_attribute(struct host *h, const char *name, const char *value)
{
    xmlNode *request = xml_new("attrd_request");

    note(h, "administrator: attribute %s=%s", name, value != NULL ? value : "(none)");
    xml_set(request, "t", "attrd");
    xml_set(request, "task", "update");
    xml_set(request, "attr_name", name);
    xml_set(request, "attr_value", value);
    attrd_call(h, request, NULL);
}

void admin_prefer(struct host *h, const char *rsc, const char *node, const char *score)
{
    char text[300];

    snprintf(text, sizeof text,
             "<rsc_location id='cli-prefer-%s' rsc='%s' role='Started' node='%s' score='%s'/>", rsc, rsc,
             node, score);
    admin_modify(h, "constraints", text);
}

void admin_move(struct host *h, const char *rsc, const char *node)
{
    admin_prefer(h, rsc, node, "INFINITY");
}

/* stonith_admin --reboot */
void admin_fence_with(struct host *h, const char *node, unsigned options, unsigned timeout_s)
{
    XML_AUTO xmlNode *data = xml_new("stonith_fence");

    note(h, "administrator: reboot %s", node);
    xml_set(data, "st_target", node);
    xml_set(data, "st_device_action", "reboot");
    xml_set_int(data, "st_timeout", timeout_s);
    (void)fenced_call(h, TOOL, fenced_command(2, "st_fence", options, timeout_s, data));
}

void admin_fence(struct host *h, const char *node)
{
    admin_fence_with(h, node, 0, 60);
}

void admin_delete(struct host *h, const char *xpath)
{
    note(h, "administrator: delete %s", xpath);
    call(h, CIB_OP_DELETE, xpath, NULL, CIB_OPT_XPATH | CIB_OPT_MULTIPLE, NULL);
}

/* admin_tidy() removes the set. */
void admin_meta(struct host *h, const char *rsc, const char *name, const char *value)
{
    char text[300];

    snprintf(text, sizeof text,
             "<primitive id='%s'><meta_attributes id='%s-admin'><nvpair id='%s-admin-%s' "
             "name='%s' value='%s'/></meta_attributes></primitive>", rsc, rsc, rsc, name, name, value);
    admin_modify(h, "resources", text);
}

void admin_parameter(struct host *h, const char *rsc, const char *name, const char *value)
{
    char text[300];

    snprintf(text, sizeof text,
             "<primitive id='%s'><instance_attributes id='%s-params'><nvpair id='%s-%s' "
             "name='%s' value='%s'/></instance_attributes></primitive>", rsc, rsc, rsc, name, name, value);
    admin_modify(h, "resources", text);
}

void admin_role(struct host *h, const char *rsc, const char *role)
{
    admin_meta(h, rsc, "target-role", role);
}

void admin_create(struct host *h, const char *rsc)
{
    char text[300];

    snprintf(text, sizeof text,
             "<primitive id='%s' class='ocf' provider='pacemaker' type='Dummy'><operations><op "
             "id='%s-monitor' name='monitor' interval='15s' timeout='20s'/></operations></primitive>",
             rsc, rsc);
    admin_modify(h, "resources", text);
}

void admin_extra(struct host *h, bool there)
{
    if (there) {
        admin_create(h, "extra");
    } else {
        admin_delete(h, "//primitive[@id='extra']");
    }
}

void admin_delete_operations(struct host *h, const char *rsc)
{
    g_autofree char *xpath = g_strdup_printf("//lrm_resource[@id='%s']/lrm_rsc_op", rsc);

    admin_delete(h, xpath);
}

/* As when an older copy of the status replaces it. The DC restores the claims with its present number. */
void admin_delete_claims(struct host *h)
{
    admin_delete(h, "/cib/status/claims/claim");
}

void admin_ticket(struct host *h, bool granted)
{
    admin_modify(h, "status", granted ? "<tickets><ticket_state id='site' granted='true'/></tickets>"
                                      : "<tickets><ticket_state id='site' granted='false'/></tickets>");
}

void admin_tidy(struct host *h)
{
    if (h->cluster->plan.ticket) {
        admin_ticket(h, true);
    }
    admin_delete(h, "//rsc_location[starts-with(@id,'cli-')]");
    admin_delete(h, "//meta_attributes[contains(@id,'-admin')]");
    admin_extra(h, false);
}

static const char *const replaced_sections[] = {"constraints", "resources", "nodes"};

void admin_replace(struct host *h, const char *section, const xmlNode *xml)
{
    call(h, CIB_OP_REPLACE, section, xml, CIB_OPT_NONE, NULL);
}

/* A replacement that changes the nodes section causes an election. The controller that has worked most
 * wins. */
void admin_elect(struct host *h, struct host *winner)
{
    XML_AUTO xmlNode *nodes = xml_copy(xml_find_below(based_cib(h), "nodes", 1));

    for (unsigned i = 0; i < h->cluster->n; i++) {
        winner->cpu_us = MAX(winner->cpu_us, h->cluster->host[i].cpu_us);
    }
    winner->cpu_us += 100 * SIM_SECOND;
    note(h, "administrator: replaces the nodes section, and %s is to win the election", winner->name);
    xml_set_int(xml_first(nodes, "node"), "description", (long long)h->cluster->sim->now);
    admin_replace(h, "nodes", nodes);
}

static void query_done(struct host *h, int rc, const xmlNode *output, void *arg)
{
    if (rc == 0 && output != NULL) {
        note(h, "administrator: replaces section %s by what it is", (const char *)arg);
        admin_replace(h, arg, output);
    }
}

/* Before the node has joined its copy may be an old or an empty one. */
static bool has_joined(struct host *h)
{
    crmd_t *core = controld_core(h);

    return core != NULL && crmd_dc(core) != NULL && strcmp(crmd_state_name(core), "S_PENDING") != 0;
}

bool admin_can_work(struct host *h)
{
    return h->node->paused_until <= h->cluster->sim->now && daemon_of(h, BASED)->serving && host_quorate(h) &&
           has_joined(h);
}

static void replace_section(struct host *h)
{
    const char *section = replaced_sections[draw_below(h->cluster, STREAM, G_N_ELEMENTS(replaced_sections))];

    if (!has_joined(h)) {
        return;
    }
    based_tool_call(h, CIB_OP_QUERY, section, NULL, CIB_OPT_SCOPE_LOCAL, query_done,
                    (void *)(uintptr_t)section);
}

/* ---- cleanup: forget failures and history, as crm_resource -C without a resource ---- */

static void clear_failures(struct host *h)
{
    xmlNode *request = xml_new("attrd_request");

    xml_set(request, "t", "attrd");
    xml_set(request, "task", "clear-failure");
    xml_set_int(request, "attr_is_remote", 0);
    attrd_call(h, request, NULL);
}

/* crm_resource --refresh */
static void forget_resource(struct host *h, const char *node, const xmlNode *lrm_resource, bool offline)
{
    XML_AUTO xmlNode *data = NULL;
    struct host *target = host_find(h->cluster, node);
    const struct host *router = target != NULL && host_is_remote(target) ? remote_router(target) : target;
    xmlNode *msg, *rsc, *attributes;

    if (router == NULL) {
        return;
    }
    if (g_strcmp0(xml_id(lrm_resource), "extra") == 0) {
        target->history_lost_at = target->extra_released_at = h->cluster->sim->now;
    }
    if (service_find(target, xml_id(lrm_resource)) != NULL) {
        service_find(target, xml_id(lrm_resource))->refreshed_at = h->cluster->sim->now;
    }
    data = xml_new("rsc_op");
    msg = message_request("lrm_delete", NULL, router->name, "crmd", "crm_resource", "1");

    xml_set(data, "transition-key", "0:1:0:xxxxxxxx-xrsc-opxx-xcrm-resourcexxxx");
    xml_set(data, "on_node", node);
    xml_set(data, "mode", offline ? "cib" : NULL);
    rsc = xml_add(data, "primitive");
    xml_set(rsc, "id", xml_id(lrm_resource));
    xml_set(rsc, "class", xml_get(lrm_resource, "class"));
    xml_set(rsc, "provider", xml_get(lrm_resource, "provider"));
    xml_set(rsc, "type", xml_get(lrm_resource, "type"));
    attributes = xml_add(data, "attributes");
    xml_set(attributes, "crm_feature_set", CRM_FEATURE_SET);
    xml_set(attributes, "CRM_meta_timeout", "60000");
    message_add_child(msg, "crm_xml", data);
    controld_request(h, msg);
}

static void refresh(struct host *h, const char *node, const char *prefix, bool offline)
{
    const xmlNode *cib = based_cib(h);
    const xmlNode *state = xml_find(xml_first(cib, "status"), "node_state", "uname", node);

    if (cib == NULL || controld_core(h) == NULL) {
        return;
    }
    note(h, "administrator: refresh %s", node);
    xml_foreach (rsc, xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") {
        if (g_str_has_prefix(xml_id(rsc), prefix)) {
            forget_resource(h, node, rsc, offline);
        }
    }
}

void admin_refresh(struct host *h, const char *node)
{
    refresh(h, node, "", false);
}

void admin_refresh_some(struct host *h, const char *node, const char *prefix)
{
    refresh(h, node, prefix, false);
}

void admin_refresh_offline(struct host *h, const char *node)
{
    refresh(h, node, "", true);
}

void admin_vouch(struct host *h, const char *node, const char *rsc)
{
    XML_AUTO xmlNode *history = xml_new("lrm_resource");

    xml_set(history, "id", rsc);
    xml_set(history, "class", "ocf");
    xml_set(history, "provider", "pacemaker");
    xml_set(history, "type", "Dummy");
    note(h, "administrator: refresh %s on %s", rsc, node);
    forget_resource(h, node, history, true);
}

void admin_reprobe(struct host *h, struct host *node)
{
    const struct host *router = node != NULL && host_is_remote(node) ? remote_router(node) : node;
    XML_AUTO xmlNode *data = xml_new("data_for_probe_again");
    xmlNode *msg;

    if (node != NULL && router == NULL) {
        return;
    }
    note(h, "administrator: reprobe %s", node != NULL ? node->name : "all nodes");
    for (unsigned i = 0; i < h->cluster->n + h->cluster->remotes; i++) {
        h->cluster->host[i].history_lost_at = h->cluster->host[i].extra_released_at = h->cluster->sim->now;
    }
    if (node != NULL) {
        xml_set(data, "on_node", node->name);
        xml_set(data, "router_node", router != node ? router->name : NULL);
    }
    msg = message_request("probe_again", NULL, router ? router->name : NULL, "crmd", "crm_resource", "1");
    message_add_child(msg, "crm_xml", data);
    clear_failures(h);
    controld_request(h, msg);
}

static bool has_failure(const xmlNode *lrm_resource)
{
    xml_foreach (op, lrm_resource, "lrm_rsc_op") {
        const char *rc = xml_get(op, "rc-code"), *id = xml_id(op);

        if (id != NULL && strstr(id, "_last_failure_0") != NULL) {
            return true;
        }
        if (rc != NULL && strcmp(rc, "0") != 0 && strcmp(rc, "7") != 0 && strcmp(rc, "8") != 0
            && strcmp(rc, "193") != 0) {
            return true;
        }
    }
    return false;
}

static bool has_failed_operation(const xmlNode *lrm_resource)
{
    xml_foreach (op, lrm_resource, "lrm_rsc_op") {
        int rc = xml_int_or(op, "rc-code", 0);
        bool is_probe = g_str_has_suffix(xml_get(op, "operation_key"), "_monitor_0");
        bool is_found = is_probe && (rc == OCF_OK || rc == OCF_RUNNING_PROMOTED);

        if (g_str_has_suffix(xml_id(op), "_last_failure_0") && !is_found) {
            return true;
        }
    }
    return false;
}

static void clean_up(struct host *h, bool (*is_chosen)(const xmlNode *lrm_resource))
{
    const xmlNode *cib = based_cib(h);

    if (cib == NULL || controld_core(h) == NULL) {
        return;
    }
    note(h, "administrator: cleanup");
    clear_failures(h);
    xml_foreach (state, xml_first(cib, "status"), "node_state") {
        xml_foreach (lrm, state, "lrm") {
            xml_foreach (rsc, xml_first(lrm, "lrm_resources"), "lrm_resource") {
                if (is_chosen(rsc)) {
                    forget_resource(h, xml_get(state, "uname"), rsc, false);
                }
            }
        }
    }
}

void admin_cleanup(struct world *c, struct host *h)
{
    clean_up(h, has_failure);
}

void admin_cleanup_failed(struct host *h)
{
    clean_up(h, has_failed_operation);
}

/* ---- at random ---- */

static struct host *some_host(struct world *c)
{
    return &c->host[draw_below(c, STREAM, c->n)];
}

static void change_address(struct host *h, const char *rsc)
{
    char address[16];

    snprintf(address, sizeof address, "address%u", (unsigned)draw_below(h->cluster, STREAM, 3));
    admin_parameter(h, rsc, "address", address);
}

static void refresh_everywhere(struct host *h, const char *rsc)
{
    for (unsigned i = 0; i < h->cluster->n + h->cluster->remotes; i++) {
        admin_refresh_some(h, h->cluster->host[i].name, rsc);
    }
}

void admin_act(struct world *c)
{
    struct host *h = some_host(c);
    char rsc[24], name[32], value[16];

    if (h->node->paused_until > c->sim->now || !daemon_of(h, BASED)->serving) {
        return;
    }
    if (c->plan.disks && c->changes->len > 0 && draw_chance(c, STREAM, 10)) {
        admin_repeat(h, g_ptr_array_index(c->changes, c->changes->len - 1));
        return;
    }
    if (c->plan.disks && draw_chance(c, STREAM, 70)) {
        admin_change(c, h);
        return;
    }
    if (!host_quorate(h)) {
        return;                     /* who changes a part without quorum asks for conflicts */
    }
    snprintf(rsc, sizeof rsc, "single%u", (unsigned)(1 + draw_below(c, STREAM, c->plan.singles)));
    if (c->plan.ticket && draw_chance(c, STREAM, 7)) {
        admin_ticket(h, draw_chance(c, STREAM, 70));
        return;
    }
    bool changes_addresses = c->sim->seed % 4 < 2; /* half of the seeds */

    switch (draw_below(c, STREAM, changes_addresses ? 18 : 15)) {
    case 0:
        admin_standby(h, some_host(c)->name, true);
        break;
    case 1:
        admin_standby(h, some_host(c)->name, false);
        break;
    case 2:
        admin_move(h, rsc, some_host(c)->name);
        break;
    case 3:
        admin_tidy(h);
        break;
    case 4:
        admin_cleanup(c, h);
        break;
    case 5:
    case 6:
        snprintf(name, sizeof name, "attribute%u", (unsigned)draw_below(c, STREAM, 3));
        snprintf(value, sizeof value, "%u", (unsigned)draw_below(c, STREAM, 1000));
        admin_attribute(h, name, draw_chance(c, STREAM, 20) ? NULL : value);
        break;
    case 7:
        replace_section(h);
        break;
    case 8:
        admin_role(h, rsc, draw_chance(c, STREAM, 50) ? "Stopped" : "Started");
        break;
    case 9:
        admin_extra(h, true);
        break;
    case 10:
        admin_extra(h, false);
        break;
    case 15:
        change_address(h, rsc);
        break;
    case 16:
        refresh_everywhere(h, rsc);
        break;
    case 17:
        change_address(h, rsc);
        refresh_everywhere(h, rsc);
        break;
    default:
        admin_change(c, h);
        break;
    }
}
