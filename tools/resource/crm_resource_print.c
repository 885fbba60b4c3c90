/* crm_resource: what only looks at the cluster's state. */
#include "config.h"
#include "tools/resource/crm_resource.h"

#include <stdlib.h>
#include <string.h>

#include "lib/common/xml/xml.h"
#include "pengine/inspect.h"
#include "tools/status/status.h"
#include "lib/common/config/history_entry.h"

static struct status_view view_of(struct res *r, unsigned show)
{
    return (struct status_view){.out = r->out, .s = r->s, .show = show | SHOW_PENDING};
}

crm_exit_t res_cmd_list(struct res *r)
{
    /* text has the descriptions of primitives in the form of Pacemaker 2.1.5 */
    unsigned descriptions = r->out->kind == OUTPUT_XML ? SHOW_DESCRIPTION : 0;
    struct status_view v = view_of(r, SHOW_INACTIVE | SHOW_RSC_ONLY | descriptions);

    r->out->simple_lists = true;
    status_resources(&v, true);
    return r->s->resources.n > 0 ? CRM_EX_OK : CRM_EX_NOSUCH;
}

static unsigned list_id(struct res *r, const pe_rsc *rsc)
{
    if (rsc == NULL) {
        return 0;
    }
    out_list_item(r->out, r->out->kind == OUTPUT_XML ? "resource" : NULL, "%s", rsc->id);
    return 1;
}

static unsigned list_ids(struct res *r, pe_rsc **list, uint32_t n)
{
    unsigned found = 0;

    for (uint32_t i = 0; i < n; i++) {
        if (list[i]->variant == PE_PRIMITIVE) {
            found += list_id(r, list[i]);
        } else if (list[i]->variant == PE_BUNDLE) {
            const struct pe_bundle_data *b = list[i]->bundle;

            /* what holds the replicas first, then what runs in them */
            for (uint32_t k = 0; k < b->n; k++) {
                found += list_id(r, b->replicas[k].container);
                found += list_id(r, b->replicas[k].ip);
                found += list_id(r, b->replicas[k].remote);
            }
            for (uint32_t k = 0; k < b->n; k++) {
                found += list_id(r, b->replicas[k].child);
            }
        } else {
            found += list_ids(r, list[i]->children.v, list[i]->children.n);
        }
    }
    return found;
}

crm_exit_t res_cmd_list_ids(struct res *r)
{
    out_list_begin(r->out, NULL, NULL, r->out->kind == OUTPUT_XML ? "Resource Names" : "Resources");
    if (list_ids(r, r->s->resources.v, r->s->resources.n) == 0) {
        if (r->out->kind != OUTPUT_XML) {
            out_info(r->out, "NO resources configured");
        }
        out_list_end(r->out);
        return CRM_EX_NOSUCH;
    }
    out_list_end(r->out);
    return CRM_EX_OK;
}

/* ---- operations ---- */

struct op_entry {
    const xmlNode *op;
    const char *node, *rsc;
};

/* The first resource that has this id or keeps its history under it. */
static pe_rsc *rsc_of_history(pe_rsc **list, uint32_t n, const char *id)
{
    pe_rsc *found = NULL;

    for (uint32_t i = 0; i < n && found == NULL; i++) {
        bool same = strcmp(list[i]->id, id) == 0 ||
                    (list[i]->hname != NULL && strcmp(list[i]->hname, id) == 0);

        found = same ? list[i] : rsc_of_history(list[i]->children.v, list[i]->children.n, id);
    }
    return found;
}

static void print_operation_xml(struct res *r, const struct op_entry *e, const pe_rsc *rsc, const char *key)
{
    const char *status = exec_status_str(entry_shown_status(e->op));
    const char *exec = xml_get(e->op, "exec-time");
    long long changed = int_parse(xml_get(e->op, "last-rc-change"), 0);
    char when[32];
    xmlNode *x = out_xml(r->out, "operation", "op", key, "node", e->node, "call", xml_get(e->op, "call-id"),
                         "rc", xml_get(e->op, "rc-code"), "status", status, NULL);

    if (rsc != NULL) {
        xml_set(x, "rsc", e->rsc);
        xml_setf(x, "agent", "%s:%s:%s", rsc->class, rsc->provider != NULL ? rsc->provider : "", rsc->type);
    }
    if (changed > 0) {
        xml_set(x, "last-rc-change", status_time_text(changed, when));
        xml_set(x, "exec-time", exec != NULL ? exec : "0");
    }
}

static void print_operation(struct res *r, const struct op_entry *e)
{
    pe_rsc *own = rsc_of_history(r->s->resources.v, r->s->resources.n, e->rsc);
    pe_rsc *rsc = own != NULL ? own : pe_rsc_by_id(r->s, e->rsc);
    const char *key = xml_get(e->op, "operation_key");
    const char *call = xml_get(e->op, "call-id"), *rc = xml_get(e->op, "rc-code"),
               *exec = xml_get(e->op, "exec-time");
    const char *status = exec_status_str(entry_shown_status(e->op));
    long long changed = int_parse(xml_get(e->op, "last-rc-change"), 0);
    char when[32];
    struct status_view v = view_of(r, SHOW_RSC_ONLY);
    struct text t = {NULL};

    key = key != NULL ? key : xml_id(e->op);
    if (r->out->kind == OUTPUT_XML) {
        print_operation_xml(r, e, rsc, key);
        return;
    }
    if (rsc != NULL) {
        char *line = status_primitive_text(&v, rsc, rsc_shown_name(rsc), NULL);

        text_add(&t, "%s: ", line);
        free(line);
    } else {
        text_add(&t, "Unknown resource %s: ", e->rsc);
    }
    text_add(&t, "%s (node=%s, call=%s, rc=%s", key, e->node, call != NULL ? call : "", rc != NULL ? rc : "");
    if (xml_get(e->op, "last-rc-change") != NULL) {
        text_add(&t, ", last-rc-change='%s', exec=%sms", status_time_text(changed, when),
                 exec != NULL ? exec : "0");
    }
    text_add(&t, "): %s", status);
    out_list_item(r->out, NULL, "%s", t.s);
    free(t.s);
}

static crm_exit_t operations(struct res *r, bool active_only)
{
    bool open = false, xml = r->out->kind == OUTPUT_XML;

    xml_foreach(state, xml_first(r->doc, "status"), "node_state") {
        const char *uname = xml_get(state, "uname");
        pe_node *node = uname != NULL ? pe_node_by_name(r->s, uname) : NULL;

        if (node == NULL || (r->o.node != NULL && strcasecmp(r->o.node, uname) != 0) ||
            (!node->online && !r->s->stonith_enabled)) {
            continue;
        }
        xml_foreach(lrm, xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") {
            const char *id = xml_id(lrm);
            struct pe_history h;

            if (id == NULL || (r->o.resource != NULL && strcmp(id, r->o.resource) != 0)) {
                continue;
            }
            h = pe_read_history(r->s, lrm);
            pe_sort_history(r->s, &h);
            for (int i = 0; i < h.n; i++) {
                struct op_entry e = {h.by_age[i]->xml, uname, id};

                if (active_only && (i < h.start || i <= h.stop || h.by_age[i]->task == TASK_STOP)) {
                    continue;
                }
                if (!open && xml) {
                    out_xml_push(r->out, "operations", NULL);
                } else if (!open) {
                    out_list_begin(r->out, NULL, NULL, "Resource Operations");
                }
                open = true;
                print_operation(r, &e);
            }
        }
    }
    if (open && xml) {
        out_xml_pop(r->out);
    } else if (open) {
        out_list_end(r->out);
    }
    return CRM_EX_OK;
}

crm_exit_t res_cmd_operations(struct res *r)
{
    return operations(r, true);
}

crm_exit_t res_cmd_all_operations(struct res *r)
{
    return operations(r, false);
}

/* ---- where it runs ---- */

static void add_place(GPtrArray *places, const pe_node *node)
{
    if (!g_ptr_array_find(places, node, NULL)) {
        g_ptr_array_add(places, (gpointer)node);
    }
}

static void print_places(struct res *r, const GPtrArray *places, bool promoted, const char *name)
{
    for (guint i = 0; i < places->len; i++) {
        const pe_node *node = places->pdata[i];

        if (r->out->kind == OUTPUT_XML) {
            xmlNode *x = out_xml(r->out, "node", "state", promoted ? "promoted" : NULL, NULL);

            xmlNodeSetContent(x, (const xmlChar *)node->name);
        } else if (r->out->quiet) {
            out_list_value(r->out, NULL, node->name);
        } else {
            out_list_item(r->out, NULL, "resource %s is running on: %s%s", name, node->name,
                          promoted ? " Promoted" : "");
        }
    }
}

/* Bundles: what runs in the containers, then the containers; the last replica first. */
static void add_bundle_places(GPtrArray *places, const struct pe_bundle_data *b)
{
    for (int part = 0; part < 2; part++) {
        for (uint32_t i = b->n; i-- > 0;) {
            const pe_rsc *rsc = part == 0 ? b->replicas[i].child : b->replicas[i].container;

            for (uint32_t k = 0; rsc != NULL && k < rsc->running.n; k++) {
                add_place(places, rsc->running.v[k]);
            }
        }
    }
}

/* Instances of a clone, the last one first; a member by the name that all of them share means all of them. */
static unsigned locate(struct res *r, const pe_rsc *rsc, const char *member, const char *name)
{
    GPtrArray *places;
    unsigned found = 0;

    if (rsc->variant == PE_CLONE || (member != NULL && strcmp(member, xml_id(rsc->xml)) != 0)) {
        for (uint32_t i = rsc->children.n; i-- > 0;) {
            found += locate(r, rsc->children.v[i], member, name);
        }
        return found;
    }
    places = g_ptr_array_new();
    if (rsc->variant == PE_BUNDLE) {
        add_bundle_places(places, rsc->bundle);
    }
    for (uint32_t i = 0; rsc->variant != PE_BUNDLE && i < rsc->running.n; i++) {
        add_place(places, rsc->running.v[i]);
    }
    print_places(r, places, pe_state(rsc, true) == ROLE_PROMOTED, name);
    found = places->len;
    g_ptr_array_free(places, TRUE);
    return found;
}

/* The clone or bundle whose instances a name without a number stands for, or the resource itself. */
static const pe_rsc *instances_of(const struct res *r, const char **member)
{
    const pe_rsc *top = pe_top(r->rsc);
    bool shared = r->rsc != top && !r->rsc->unique && r->rsc->variant == PE_PRIMITIVE &&
                  strcmp(r->o.resource, r->rsc->id) != 0;

    *member = shared && top->variant == PE_CLONE ? r->o.resource : NULL;
    return *member != NULL ? top : r->rsc;
}

crm_exit_t res_cmd_locate(struct res *r)
{
    const char *name = r->o.resource, *member;
    const pe_rsc *rsc = instances_of(r, &member);
    unsigned found;

    if (r->out->kind == OUTPUT_XML) {
        out_xml_push(r->out, "nodes", "resource", name, NULL);
        locate(r, rsc, member, name);
        out_xml_pop(r->out);
        return CRM_EX_OK;
    }
    found = locate(r, rsc, member, name);
    if (found == 0 && !r->out->quiet) {
        out_err(r->out, "resource %s is NOT running", name);
    }
    return CRM_EX_OK;
}

/* ---- configuration ---- */

static crm_exit_t query(struct res *r, const xmlNode *xml)
{
    struct status_view v = view_of(r, SHOW_INACTIVE);
    char *text = xml_text_pretty(xml);

    if (r->out->kind == OUTPUT_XML) {
        xmlNode *block;

        out_xml_push(r->out, "resource_config", NULL);
        status_resource(&v, r->rsc);
        block = out_xml(r->out, "xml", NULL);
        xmlAddChild(block, xmlNewCDataBlock(block->doc, (const xmlChar *)text, (int)strlen(text)));
        out_xml_pop(r->out);
    } else {
        r->out->fancy = false;
        status_resource(&v, r->rsc);
        fprintf(r->out->dest, "Resource XML:\n%s", text);
    }
    free(text);
    return CRM_EX_OK;
}

crm_exit_t res_cmd_query(struct res *r)
{
    return query(r, r->rsc->xml);
}

crm_exit_t res_cmd_query_raw(struct res *r)
{
    const xmlNode *configured = res_configured(r, r->rsc);

    return query(r, configured != NULL ? configured : r->rsc->xml);
}

/* ---- constraints ---- */

static void print_locations(struct res *r, const pe_rsc *rsc)
{
    bool open = false;

    for (uint32_t i = 0; i < rsc->locations.n; i++) {
        const pe_location *l = rsc->locations.v[i];

        for (uint32_t k = 0; k < l->n_nodes; k++) {
            char score[16];

            score_text(l->nodes[k].score, score);
            if (r->out->kind == OUTPUT_XML) {
                out_xml(r->out, "rsc_location", "node", l->nodes[k].node->name, "rsc", rsc->id, "id",
                        l->id, "score", score, NULL);
                continue;
            }
            if (!open) {
                out_list_begin(r->out, NULL, NULL, "Locations");
                open = true;
            }
            out_list_item(r->out, NULL, "Node %s (score=%s, id=%s, rsc=%s)",
                          l->nodes[k].node->name, score, l->id, rsc->id);
        }
    }
    if (open) {
        out_list_end(r->out);
    }
}

/* other: the resource at the far end */
static void print_colocation(struct res *r, const pe_colocation *c, const pe_rsc *other)
{
    char score[16];

    score_text(c->score, score);
    if (r->out->kind == OUTPUT_XML) {
        out_xml(r->out, "rsc_colocation", "id", c->id, "rsc", c->dependent->id, "with-rsc", c->primary->id,
                "score", score, "node-attribute", c->node_attr,
                "rsc-role", c->dependent_role != ROLE_UNKNOWN ? role_text(c->dependent_role) : NULL,
                "with-rsc-role", c->primary_role != ROLE_UNKNOWN ? role_text(c->primary_role) : NULL, NULL);
    } else {
        struct text t = {NULL};

        text_add(&t, "%s (score=%s", other->id, score);
        if (c->primary_role > ROLE_STARTED) {
            text_add(&t, ", %s role=%s", other == c->dependent ? "needs" : "with",
                     role_text(c->primary_role));
        }
        text_add(&t, ", id=%s)", c->id);
        out_list_item(r->out, NULL, "%s", t.s);
        free(t.s);
    }
}

static void print_related(struct res *r, const pe_rsc *rsc, bool dependents, GHashTable *seen)
{
    const struct pe_colocation_vec *list = dependents ? &rsc->with_this : &rsc->this_with;
    bool open = false;

    if (!g_hash_table_add(seen, (gpointer)rsc)) {
        return;
    }
    for (uint32_t i = 0; i < list->n; i++) {
        const pe_colocation *c = list->v[i];
        const pe_rsc *other = dependents ? c->dependent : c->primary;

        if (!open && r->out->kind != OUTPUT_XML) {
            out_list_begin(r->out, NULL, NULL,
                           dependents ? "Resources colocated with %s" : "Resources %s is colocated with",
                           rsc->id);
            open = true;
        }
        print_colocation(r, c, other);
        if (r->out->kind != OUTPUT_XML) {
            out_list_begin(r->out, NULL, NULL, NULL);
        }
        print_locations(r, other);
        if (r->o.recursive) {
            print_related(r, other, dependents, seen);
        }
        if (r->out->kind != OUTPUT_XML) {
            out_list_end(r->out);
        }
    }
    if (open) {
        out_list_end(r->out);
    }
}

crm_exit_t res_cmd_constraints(struct res *r)
{
    const pe_rsc *rsc = r->o.force ? r->rsc : pe_top(r->rsc);
    GHashTable *seen = g_hash_table_new(NULL, NULL);

    pe_unpack_constraints(r->s);
    if (r->out->kind == OUTPUT_XML) {
        out_xml_push(r->out, "constraints", NULL);
    }
    print_locations(r, rsc);
    print_related(r, rsc, true, seen);
    g_hash_table_remove_all(seen);
    print_related(r, rsc, false, seen);
    if (r->out->kind == OUTPUT_XML) {
        out_xml_pop(r->out);
    }
    g_hash_table_unref(seen);
    return CRM_EX_OK;
}

/* ---- what keeps a resource stopped, as upstream lists it ---- */

/* Health bans the node of -N, or without that every node. */
static bool lacks_healthy_node(const struct res *r, const pe_rsc *rsc)
{
    const char *allowed = pe_meta(rsc, "allow-unhealthy-nodes");

    for (uint32_t i = 0; i < r->s->nodes.n; i++) {
        const pe_node *node = r->s->nodes.v[i];

        if ((r->node == NULL || node == r->node) && pe_node_health_score(r->s, node) > -SCORE_INF) {
            return false;
        }
    }
    return r->s->nodes.n > 0 && !bool_true(allowed);
}

void res_show_checks(struct res *r, const pe_rsc *rsc)
{
    const char *role = pe_meta(rsc, "target-role");
    enum pcmk_role target = role_parse(role);
    const char *id = pe_top(rsc)->id, *managed = pe_meta(rsc, "is-managed");
    bool unmanaged = managed != NULL && !bool_true(managed), unhealthy = lacks_healthy_node(r, rsc);

    if (r->out->kind == OUTPUT_XML) {
        xmlNode *x = out_xml(r->out, "check", "id", id, NULL);

        if (target == ROLE_STOPPED) {
            xml_set(x, "remain_stopped", "true");
        } else if (target == ROLE_UNPROMOTED) {
            xml_set(x, "promotable", "false");
        }
        if (unmanaged) {
            xml_set(x, "unmanaged", "true");
        }
        if (rsc->lock_node != NULL) {
            xml_set(x, "locked-to", rsc->lock_node->name);
        }
        if (unhealthy) {
            xml_set(x, "unhealthy", "true");
        }
        return;
    }
    if (target == ROLE_STOPPED) {
        out_list_item(r->out, "check", "Configuration specifies '%s' should remain stopped", id);
    } else if (target == ROLE_UNPROMOTED) {
        out_list_item(r->out, "check", "Configuration specifies '%s' should not be promoted", id);
    }
    if (unmanaged) {
        out_list_item(r->out, "check",
                      "Configuration prevents cluster from stopping or starting unmanaged '%s'", id);
    }
    if (rsc->lock_node != NULL) {
        out_list_item(r->out, "check", "'%s' is locked to node %s due to shutdown",
                      id, rsc->lock_node->name);
    }
    if (unhealthy) {
        out_list_item(r->out, "check", "'%s' cannot run on unhealthy nodes due to node-health-strategy='%s'",
                      id, r->s->health_strategy);
    }
}
