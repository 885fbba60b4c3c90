/* crm_resource: moving a resource with location constraints (--move, --ban, --clear). */
#include "config.h"
#include "tools/resource/crm_resource.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include "cib/schema/schema.h"
#include "lib/common/shell_words.h"
#include "analysis/plan/cli_constraints.h"

/* --lifetime, which has been checked, as the time it ends. */
static void lifetime_end(struct res *r, char out[48])
{
    struct iso_duration d = {0};
    struct iso_time end = iso_from_epoch(time(NULL), 0);

    iso_duration_parse(r->o.lifetime, &d);
    end = iso_add(&end, &d);
    iso_text(&end, out);
    out_info(r->out, "Migration will take effect until: %s", out);
}

static const char *constraint_role(const struct res *r)
{
    if (!r->o.promoted) {
        return "Started";
    }
    return schema_has_old_roles(r->doc) ? "Master" : "Promoted";
}

/* end: room for the end of --lifetime. */
static struct cli_constraint constraint(struct res *r, const char *node, char end[48])
{
    if (r->o.lifetime != NULL) {
        lifetime_end(r, end);
    }
    return (struct cli_constraint){r->o.resource, node, constraint_role(r),
                                   r->o.lifetime != NULL ? end : NULL};
}

static bool has_location(const struct res *r, const char *id)
{
    const xmlNode *constraints = xml_first(xml_first(r->doc, "configuration"), "constraints");

    return xml_find(constraints, "rsc_location", "id", id) != NULL;
}

/* One with a rule and one with a node cannot be merged, so an earlier one is replaced. */
static int write_constraint(struct res *r, xmlNode *location)
{
    if (has_location(r, xml_id(location))) {
        int rc = cib_replace(r->cib, "constraints", location, 0);

        if (rc != -ENXIO) {
            return rc;
        }
    }
    return cib_modify(r->cib, "constraints", location->parent, CIB_OPT_CAN_CREATE);
}

static int prefer(struct res *r, const char *node)
{
    XML_AUTO xmlNode *top = xml_new("constraints");
    char end[48];
    struct cli_constraint c = constraint(r, node, end);

    return write_constraint(r, cli_add_prefer(top, &c));
}

/* pcs matches the first four words, and cuts out those from "using" to "tool". */
static void ban_warning(struct res *r, const char *id, const char *node)
{
    const char *what = r->o.promoted ? "being promoted" : "running";

    out_info(r->out,
             "WARNING: Creating rsc_location constraint '%s' for %s on %s (score -INFINITY).\n"
             "\tThe ban keeps %s from %s there. To lift it, remove the constraint using the clear option or "
             "by editing the CIB with an appropriate tool\n"
             "\tWhile the ban holds, %s does not take over even if all other nodes fail",
             id, r->o.resource, node, r->o.resource, what, node);
}

static int write_ban(struct res *r, const char *id, const char *node, bool tell)
{
    XML_AUTO xmlNode *top = xml_new("constraints");
    char end[48];
    struct cli_constraint c = constraint(r, node, end);

    if (tell) {
        ban_warning(r, id, node);
    }
    return write_constraint(r, cli_add_ban(top, id, &c));
}

static int ban(struct res *r, const char *node)
{
    g_autofree char *id = cli_ban_id(r->o.resource, node);

    return write_ban(r, id, node, true);
}

int res_keep_off(struct res *r, char **id)
{
    g_autofree char *usual = cli_ban_id(r->o.resource, r->node->name);

    *id = g_strconcat(usual, has_location(r, usual) ? "-restart" : "", NULL);
    return write_ban(r, *id, r->node->name, false);
}

/* ---- clear ---- */

static bool rule_expired(struct res *r, const xmlNode *location)
{
    xml_foreach(rule, location, "rule") {
        xml_foreach(date, rule, "date_expression") {
            struct iso_time end;
            const char *text = xml_get(date, "end");

            if (text != NULL && iso_parse(text, &r->s->now, &end) && iso_epoch(&end) < r->s->now.epoch) {
                return true;
            }
        }
    }
    return false;
}

static bool is_preference(const xmlNode *location)
{
    return xml_id(location) != NULL && g_str_has_prefix(xml_id(location), CLI_PREFER);
}

static bool is_to_clear(struct res *r, const xmlNode *location)
{
    bool of_any_node = r->node == NULL || (is_preference(location) && r->o.force && !r->o.expired);

    return cli_constraint_is_for(location, r->o.resource, of_any_node ? NULL : r->node->name) &&
           (!r->o.expired || rule_expired(r, location));
}

/* A ban of the target, or a preference that a member has passed on and that the move would not replace. */
static bool hinders_move(struct res *r, const xmlNode *location)
{
    if (!is_preference(location)) {
        return cli_constraint_is_for(location, r->o.resource, r->node->name);
    }
    g_autofree char *own = cli_prefer_id(r->o.resource);

    return cli_constraint_is_for(location, r->o.resource, NULL) && strcmp(xml_id(location), own) != 0;
}

int res_remove_location(struct res *r, const char *id)
{
    xmlNode *gone XML_AUTO = xml_new("rsc_location");

    xml_set(gone, "id", id);
    return cib_delete(r->cib, "constraints", gone, 0);
}

/* Removes the location constraints that are chosen in one change, and lists them in gone. */
static int remove_locations(struct res *r, bool (*is_chosen)(struct res *, const xmlNode *), xmlNode *gone)
{
    xml_foreach(location, xml_first(xml_first(r->doc, "configuration"), "constraints"), "rsc_location") {
        if (is_chosen(r, location)) {
            xml_set(xml_add(gone, "rsc_location"), "id", xml_id(location));
        }
    }
    return xml_first(gone, NULL) != NULL ? cib_delete(r->cib, "constraints", gone, 0) : 0;
}

crm_exit_t res_cmd_clear(struct res *r)
{
    xmlNode *gone XML_AUTO = xml_new("constraints");
    int rc = remove_locations(r, is_to_clear, gone);

    if (rc != 0) {
        return pcmk_rc_to_exit(rc);
    }
    xml_foreach(location, gone, NULL) {
        out_info(r->out, "Removing constraint: %s", xml_id(location));
    }
    return CRM_EX_OK;
}

/* ---- move, ban ---- */

static void add_places(const pe_rsc *rsc, GPtrArray *places)
{
    for (uint32_t i = 0; i < rsc->running.n; i++) {
        if (!g_ptr_array_find(places, rsc->running.v[i], NULL)) {
            g_ptr_array_add(places, rsc->running.v[i]);
        }
    }
}

/* Nodes where the resource is active, or promoted; a bundle is where its containers are. */
static GPtrArray *places_of(const pe_rsc *rsc, bool promoted)
{
    GPtrArray *places = g_ptr_array_new();

    if (rsc->variant == PE_BUNDLE) {
        for (uint32_t i = 0; i < rsc->bundle->n; i++) {
            add_places(rsc->bundle->replicas[i].container, places);
        }
    } else if (rsc->variant == PE_CLONE && promoted) {
        for (uint32_t i = 0; i < rsc->children.n; i++) {
            if (pe_state(rsc->children.v[i], true) == ROLE_PROMOTED) {
                add_places(rsc->children.v[i], places);
            }
        }
    } else {
        add_places(rsc, places);
    }
    return places;
}

/* The only node where it is active, or promoted, else one of them. */
static pe_node *only_node(const struct res *r, bool promoted, unsigned *count)
{
    GPtrArray *places = places_of(r->rsc, promoted);
    pe_node *found = places->len > 0 ? places->pdata[0] : NULL;

    *count = places->len;
    g_ptr_array_free(places, TRUE);
    return found;
}

/* Of a promotable clone with several instances, the one that is promoted is meant. */
static pe_node *only_promoted_node(const struct res *r)
{
    GPtrArray *places = places_of(r->rsc, true);
    pe_node *found = r->rsc->promotable && places->len == 1 ? places->pdata[0] : NULL;

    g_ptr_array_free(places, TRUE);
    return found;
}

static bool is_promotable_bundle(const pe_rsc *rsc)
{
    return rsc->variant == PE_BUNDLE && rsc->bundle->child != NULL && rsc->bundle->child->promotable;
}

static void suggest_switchover(struct res *r)
{
    const pe_rsc *outer = pe_outer(r->rsc);

    if (is_promotable_bundle(outer)) {
        g_autofree char *word = shell_word(outer->id);

        out_err_more(r->out, "To move the promoted role to another host, type: quorate switchover %s", word);
    }
}

/* A bundle's primitive runs, and is promoted, on the node that its replica is. The scheduler ignores a
 * constraint for it that names any other node, such as the replica's host. */
static bool refuses_host(struct res *r, const pe_node *node)
{
    const pe_rsc *outer = pe_outer(r->rsc);
    bool is_for_primitive = r->rsc == outer ? r->o.promoted && is_promotable_bundle(outer)
                                            : pe_is_clone(pe_top(r->rsc));

    if (outer->variant != PE_BUNDLE || !is_for_primitive) {
        return false;
    }
    for (uint32_t i = 0; i < outer->bundle->n; i++) {
        const pe_node *own = outer->bundle->replicas[i].node;

        if (own != NULL && strcmp(own->name, node->name) == 0) {
            return false;
        }
    }
    out_tool_err(r->out,
                 "A constraint that names %s would have no effect: a bundle's primitive %s only on a "
                 "replica's own node, such as %s-0",
                 node->name, r->o.promoted ? "is promoted" : "runs", outer->id);
    if (r->o.promoted) {
        suggest_switchover(r);
    } else {
        out_err_more(r->out, "To move or ban the containers, name the bundle %s", outer->id);
    }
    return true;
}

crm_exit_t res_cmd_ban(struct res *r)
{
    unsigned count = 1;
    pe_node *node = r->node != NULL ? r->node : only_node(r, r->o.promoted, &count);

    if (count != 1) {
        node = only_promoted_node(r);
    }
    if (node == NULL) {
        out_tool_err(r->out,
                     "Resource '%s' not moved: active in %u locations%s.\n"
                     "To prevent '%s' from %s on a specific location, specify a node.",
                     r->o.resource, count, r->o.promoted ? " (promoted)" : "",
                     r->o.resource, r->o.promoted ? "being promoted" : "running");
        if (r->o.promoted) {
            suggest_switchover(r);
        }
        return CRM_EX_USAGE;
    }
    if (refuses_host(r, node)) {
        return CRM_EX_INVALID_PARAM;
    }
    return pcmk_rc_to_exit(ban(r, node->name));
}

static crm_exit_t move_to(struct res *r, pe_node *target)
{
    unsigned count;
    bool has_promoted = pe_is_clone(r->rsc) && pe_state(r->rsc, true) == ROLE_PROMOTED;
    pe_node *now = only_node(r, r->o.promoted || has_promoted, &count);
    /* Upstream refuses a clone with several promoted instances, but not if its primitive is named. */
    bool names_clone = strcmp(r->o.resource, r->rsc->id) == 0;
    bool cluster_chooses = pe_is_clone(r->rsc) && !(has_promoted && names_clone);

    if (count > 1 && !cluster_chooses) {
        out_tool_err(r->out, "Resource '%s' not moved: %s on %u nodes. Use --ban to name the node to leave",
                     r->o.resource, has_promoted ? "promoted" : "active", count);
        suggest_switchover(r);
        return CRM_EX_MULTIPLE;
    }
    if (refuses_host(r, target)) {
        return CRM_EX_INVALID_PARAM;
    }
    if (count == 1 && now == target && !r->o.force) {
        return CRM_EX_EXISTS;
    }
    xmlNode *gone XML_AUTO = xml_new("constraints");
    int rc = remove_locations(r, hinders_move, gone);

    if (rc == 0) {
        rc = prefer(r, target->name);
    }
    if (rc == 0 && r->o.force) {
        if (count == 1 && now != target) {
            rc = ban(r, now->name);
        } else if (count > 1) {
            out_info(r->out,
                     "Resource '%s' is %s on %u nodes, so the cluster chooses which instance, if any, moves "
                     "to %s",
                     r->o.resource, r->o.promoted ? "promoted" : "active", count, target->name);
            out_info(r->out, "To prevent '%s' from being %s at a specific location, specify a node.",
                     r->o.resource, r->o.promoted ? "promoted" : "active");
        }
    }
    return pcmk_rc_to_exit(rc);
}

crm_exit_t res_cmd_move(struct res *r)
{
    if (r->o.node == NULL) {
        return res_cmd_ban(r);
    }
    if (r->o.promoted && !(r->rsc->variant == PE_CLONE && r->rsc->promotable)) {
        if (pe_top(r->rsc)->promotable) {
            r->rsc = pe_top(r->rsc);    /* the constraint names what was typed, so that --clear finds it */
        } else {
            out_info(r->out, "Ignoring --promoted option: %s is not promotable", r->o.resource);
            r->o.promoted = FALSE;
        }
    }
    return move_to(r, r->node);
}
