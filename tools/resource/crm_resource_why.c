/* crm_resource --why: upstream's lines, the diagnosis with its evidence, and what has happened. */
#include "config.h"
#include "tools/resource/crm_resource.h"

#include "analysis/diagnosis/diagnosis.h"
#include "analysis/plan/effects.h"
#include "cib/cib_view.h"
#include "lib/common/xml/xml.h"
#include "pengine/inspect.h"
#include "tools/incidents/report.h"
#include "tools/live/live_facts.h"
#include "tools/resource/unit_lines.h"

#define NODE_LINES 12    /* of the answer for a node, without -V */
#define INCIDENT_LINES 5 /* that its incident gets however long the rest is */

struct answer {
    struct res *r;
    diagnosis_t *d;
    xmlNode *history;   /* of the resource or node that was named, or NULL */
    bool told_fencing;  /* the answer has said why the node was fenced */
    GString *shown;     /* the text of the findings so far */
    GHashTable *firsts; /* their cause keys -> the first subject with each */
    GHashTable *told;   /* for diagnosis_text_once() */
    bool has_failure_as_cause;
    bool is_partial; /* the user may not read all of the CIB, and gets no diagnosis */
    char *remark;    /* follows the first line of the next finding, unless it has been shown; or NULL */
};

/* To g_free(). */
static char *text_of(struct answer *a, const struct diagnosis_finding *f)
{
    return a->r->o.args.verbosity > 0 ? diagnosis_text_once(f, a->told) : diagnosis_text_short(f, a->told);
}

/* To g_free(). A node's finding was asked for by name, and earlier failures are the resource's own. */
static char *text_once(struct answer *a, const struct diagnosis_finding *f)
{
    bool has_earlier_failure = f->n_failures > 0 && !f->failures[f->n_failures - 1].is_cause;

    if (f->cause_key == NULL || f->of_node || has_earlier_failure) {
        return text_of(a, f);
    }
    const char *first = g_hash_table_lookup(a->firsts, f->cause_key);

    if (first != NULL) {
        return g_strdup_printf("%s: see %s above.", f->summary, first);
    }
    g_hash_table_insert(a->firsts, (char *)f->cause_key, (char *)f->subject);
    return text_of(a, f);
}

/* Inside an element that is open, or as lines of text where there is something to say. */
static void show_finding(struct answer *a, const struct diagnosis_finding *f, xmlNode *parent)
{
    if (a->is_partial) {
        return;
    }
    if (f != NULL && parent != NULL) {
        diagnosis_add_finding(parent, f);
    } else if (f != NULL &&
               (f->state > DIAGNOSIS_PROMOTED || f->node != NULL || f->n_failures > 0 || f->lacks_replicas)) {
        g_autofree char *text = text_once(a, f);
        g_auto(GStrv) lines = g_strsplit(text, "\n", -1);

        for (size_t i = 0; lines[i] != NULL; i++) {
            out_list_item(a->r->out, "diagnosis", "%s", lines[i]);
            if (a->remark != NULL && strstr(a->shown->str, a->remark) == NULL) {
                out_list_item(a->r->out, "diagnosis", "%s", a->remark);
                g_string_append_printf(a->shown, "%s\n", a->remark);
            }
            g_clear_pointer(&a->remark, g_free);
        }
        g_string_append_printf(a->shown, "%s\n", text);
    }
}

/* The name that the user gave may stand for all instances of a clone. */
static const char *name_of(const struct res *r, const pe_rsc *rsc)
{
    return rsc == r->rsc ? r->o.resource : rsc->id;
}

/* Of a resource that is down, the finding has the reason for each node already. */
static void show_absence(struct answer *a, xmlNode *parent)
{
    const struct res *r = a->r;
    const struct diagnosis_finding *f = diagnosis_of_resource(a->d, r->o.resource);

    if (r->node != NULL && f != NULL && (f->active || f->recovering)) {
        show_finding(a, diagnosis_of_absence(a->d, r->o.resource, r->node->name), parent);
    }
}

static void add_sound_parts(GPtrArray *ids, const pe_rsc *rsc)
{
    for (uint32_t i = 0; i < rsc->children.n; i++) {
        const pe_rsc *part = rsc->children.v[i];

        if (part->running.n > 0 && !part->failed && !part->running.v[0]->unclean) {
            g_ptr_array_add(ids, (char *)part->id);
        }
    }
}

static bool has_failed_start(pe_sched *s, const struct diagnosis_finding *f, const pe_rsc *rsc)
{
    for (size_t i = 0; i < f->n_failures; i++) {
        const struct diagnosis_failure *failure = &f->failures[i];

        if (strcmp(failure->task, "start") == 0 && strcmp(failure->resource, rsc->id) == 0 &&
            pe_runs_on(rsc, pe_node_by_name(s, failure->node))) {
            return true;
        }
    }
    return false;
}

/* Upstream's line says "running", and the finding says "down". To g_free(). */
static char *why_called_running(pe_sched *s, const struct diagnosis_finding *f, const pe_rsc *rsc)
{
    g_autoptr(GPtrArray) ids = g_ptr_array_new();

    add_sound_parts(ids, rsc);
    if (rsc->variant == PE_GROUP && ids->len > 0) {
        g_autofree char *names = names_text(ids);

        return g_strdup_printf("Only a part of the group is running: %s.", names);
    }
    if (rsc->start_pending) {
        return g_strdup("It counts as running as soon as its start has begun.");
    }
    return g_strdup(has_failed_start(s, f, rsc)
                        ? "It counts as running even after a failed start, until a stop has succeeded."
                        : "It counts as running until all of it is known to be stopped.");
}

static void why_one(struct answer *a, const pe_rsc *rsc, const pe_node *where)
{
    struct res *r = a->r;
    const struct diagnosis_finding *f = a->is_partial ? NULL : diagnosis_of_resource(a->d, name_of(r, rsc));
    bool running = where != NULL ? pe_runs_on(rsc, where) : rsc->running.n > 0;

    if (r->out->kind == OUTPUT_XML) {
        xmlNode *xml = out_xml_push(r->out, "resource", "id", rsc->id, "running", running ? "true" : "false",
                                    "host", where != NULL ? where->name : NULL, NULL);

        res_show_checks(r, rsc);
        show_finding(a, f, xml);
        out_xml_pop(r->out);
        return;
    }
    if (where != NULL) {
        out_list_item(r->out, "reason", "Resource %s is %srunning on host %s", rsc->id, running ? "" : "not ",
                      where->name);
    } else {
        out_list_item(r->out, "reason", "Resource %s is %srunning", rsc->id, running ? "" : "not ");
    }
    res_show_checks(r, rsc);
    for (uint32_t i = 0; where != NULL && !running && !rsc->unique && i < where->running.n; i++) {
        if (where->running.v[i]->xml == rsc->xml) {
            out_list_item(r->out, "diagnosis", "Another instance, %s, runs there.", where->running.v[i]->id);
        }
    }
    if (running && f != NULL && !f->active && f->state > DIAGNOSIS_UNMANAGED) {
        a->remark = why_called_running(r->s, f, rsc);
    }
    a->has_failure_as_cause = f != NULL && !f->active && f->n_failures > 0 && f->failures[0].is_cause;
    /* for one node, its own failures there come with the reason */
    if (where == NULL || running || (f != NULL && f->state > DIAGNOSIS_PROMOTED)) {
        show_finding(a, f, NULL);
    }
    if (running && f != NULL && f->deferral != NULL && strstr(a->shown->str, f->deferral) == NULL) {
        out_list_item(r->out, "diagnosis", "%s", f->deferral);
        g_string_append_printf(a->shown, "%s\n", f->deferral);
    }
    if (running && f != NULL && f->unwatched != NULL && r->rsc != NULL) {
        out_list_item(r->out, "diagnosis", "%s", f->unwatched);
    }
}

/* All resources, or what runs on the node that was named. */
static void why_all(struct answer *a)
{
    struct res *r = a->r;
    const struct pe_rsc_vec *list = r->node != NULL ? &r->node->running : &r->s->resources;

    if (r->out->kind == OUTPUT_XML) {
        out_xml_push(r->out, "resources", NULL);
    }
    for (uint32_t i = 0; i < list->n; i++) {
        why_one(a, list->v[i], r->node);
    }
    if (r->out->kind == OUTPUT_XML) {
        out_xml_pop(r->out);
    }
}

/* ---- what has happened ---- */

/* As the histories name them. */
static void add_ids(GHashTable *ids, const pe_rsc *rsc)
{
    if (rsc == NULL) {
        return;
    }
    g_hash_table_add(ids, (char *)rsc->id);
    if (!rsc->unique && xml_id(rsc->xml) != NULL) {
        g_hash_table_add(ids, (char *)xml_id(rsc->xml));
    }
    for (uint32_t i = 0; i < rsc->children.n; i++) {
        add_ids(ids, rsc->children.v[i]);
    }
    for (uint32_t i = 0; rsc->variant == PE_BUNDLE && i < rsc->bundle->n; i++) {
        const struct pe_replica *replica = &rsc->bundle->replicas[i];

        add_ids(ids, replica->child);
        if (replica->ip != NULL) {
            g_hash_table_insert(ids, (char *)replica->ip->id, NULL);
        }
        if (replica->remote != NULL) { /* it has the replica's name, and stands for it */
            g_hash_table_insert(ids, (char *)replica->container->id, NULL);
        }
    }
}

static xmlNode *read_history(const struct res *r)
{
    g_autoptr(GHashTable) ids = r->rsc != NULL ? g_hash_table_new(g_str_hash, g_str_equal) : NULL;
    const struct incident_subject subject = {r->rsc != NULL ? r->o.resource : r->node->name, ids};

    add_ids(ids, r->rsc);
    return report_about(RECORD_FOLDER, &subject, r->s->now.epoch);
}

/* Of the answer for a node, after the heading of the history. */
static int lines_left(const struct answer *a)
{
    int used = (int)a->r->node->running.n + a->told_fencing + 1;

    for (const char *c = a->shown->str; *c != '\0'; c++) {
        used += *c == '\n';
    }
    return MAX(NODE_LINES - used, INCIDENT_LINES);
}

static void show_history(struct answer *a)
{
    struct res *r = a->r;
    xmlNode *history = a->history;

    if (xml_first(history, NULL) == NULL) {
        return;
    }
    if (r->out->kind == OUTPUT_XML) {
        out_xml_copy(r->out, history);
    } else if (r->rsc == NULL && r->node != NULL && r->o.args.verbosity == 0) {
        out_info(r->out, "What has happened (-V shows more):");
        report_print_departure(r->out, history, r->node->name, lines_left(a));
    } else if (r->rsc != NULL && a->has_failure_as_cause && r->o.args.verbosity == 0 &&
               xml_first(history, "incident") != NULL) {
        out_info(r->out, "What has happened (-V shows more):");
        report_print_latest(r->out, history);
    } else {
        out_info(r->out, "What has happened, the latest first:");
        report_print(r->out, history, r->o.args.verbosity > 0, a->shown->str);
    }
}

/* Once a fenced node is back, its present state comes before the reason for that fencing. */
static void show_node(struct answer *a)
{
    const struct res *r = a->r;
    const struct diagnosis_finding *f = diagnosis_of_node(a->d, r->node->name);

    if (r->node->online) {
        show_finding(a, f, NULL);
    }
    a->told_fencing = r->rsc == NULL && report_print_cause(r->out, a->history, r->node->name);
    if (a->told_fencing) {
        g_hash_table_add(a->told, g_strdup(DIAGNOSIS_PAST_COMMAND));
    }
    if (!r->node->online) {
        show_finding(a, f, NULL);
    }
}

crm_exit_t res_cmd_why(struct res *r)
{
    g_autoptr(GString) shown = g_string_new(NULL);
    g_autoptr(GHashTable) firsts = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GHashTable) told = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    struct answer a = {.r = r,
                       .d = diagnosis_new(&(struct pe_input){.cib = r->scheduled, .now = r->s->now}),
                       .shown = shown,
                       .firsts = firsts,
                       .told = told,
                       .is_partial = r->o.xml_file == NULL && cib_view_is_partial("crm_resource")};
    g_autoptr(live_facts_t) facts = r->o.xml_file == NULL ? live_facts_for(a.d, r->scheduled) : NULL;
    g_autoptr(unit_lines_t) units = facts != NULL ? unit_lines_for(a.d) : NULL;
    bool is_there = r->rsc != NULL && r->node != NULL && pe_runs_on(r->rsc, r->node);
    const char *running = r->rsc == NULL || r->node != NULL ? NULL : r->rsc->running.n > 0 ? "true" : "false";
    xmlNode *xml = r->out->kind == OUTPUT_XML
                       ? out_xml_push(r->out, "reason", "running_on", is_there ? r->node->name : NULL,
                                      "running", running, NULL)
                       : NULL;

    foresee_remedies(a.d, r->rsc != NULL);
    if (r->rsc == NULL) {
        why_all(&a);
    } else if (xml == NULL) {
        why_one(&a, r->rsc, r->node);
    } else {
        res_show_checks(r, r->rsc);
        show_finding(&a, diagnosis_of_resource(a.d, r->o.resource), xml);
    }
    foresee_remedies(a.d, true);
    if (r->rsc != NULL) {
        show_absence(&a, xml);
    }
    if (facts != NULL && (r->rsc != NULL || r->node != NULL)) {
        a.history = read_history(r);
    }
    if (r->node != NULL && xml == NULL) {
        show_node(&a);
    }
    if (a.is_partial && xml == NULL) {
        out_info(r->out, "%s, so no cause can be named.", CIB_VIEW_IS_PARTIAL);
    } else if (a.is_partial) {
        xml_set(xml, "partial", "true");
    }
    show_history(&a);
    xml_free(a.history);
    if (xml != NULL) {
        out_xml_pop(r->out);
    }
    diagnosis_free(a.d);
    return CRM_EX_OK;
}
