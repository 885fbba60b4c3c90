/* crm_simulate --explain RSC: where each score comes from, why the node was chosen,
 * what made each action and what it waits for. */
#include "config.h"
#include "tools/simulate/crm_simulate.h"

#include <stdlib.h>
#include <string.h>
#include <glib.h>

#include "lib/common/xml/xml.h"
#include "analysis/diagnosis/diagnosis.h"
#include "analysis/plan/effects.h"

/* In XML the name of a list is in small letters, so the heading is there once more as it is. */
G_GNUC_PRINTF(2, 3) static void begin_entry(struct sim_print *p, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    g_autofree char *heading = g_strdup_vprintf(format, args);

    va_end(args);
    out_list_begin(p->out, NULL, NULL, "%s", heading);
    if (p->out->kind == OUTPUT_XML) {
        xml_set(out_xml_parent(p->out), "text", heading);
    }
}

/* Why a node cannot run resources; NULL when it can. */
static const char *unavailable(const pe_node *n)
{
    const struct {
        bool applies;
        const char *text;
    } reasons[] = {
        {n->unclean, "unclean"},
        {!n->online, "offline"},
        {n->shutdown, "shutting down"},
        {n->standby, "in standby"},
        {n->maintenance, "in maintenance"},
        {n->pending, "not yet a member"},
    };

    for (size_t i = 0; i < sizeof(reasons) / sizeof(reasons[0]); i++) {
        if (reasons[i].applies) {
            return reasons[i].text;
        }
    }
    return NULL;
}

static const struct pe_entry *entry_of(const pe_rsc *r, const pe_node *n)
{
    return n->index < r->allowed.n && r->allowed.e[n->index].present ? &r->allowed.e[n->index] : NULL;
}

static void print_note(struct sim_print *p, const pe_rsc *r, const struct pe_note *note, int before,
                       int after)
{
    char from[16], to[16];

    out_list_item(p->out, NULL, "%s -> %s: %s", score_text(before, from), score_text(after, to),
                  diagnosis_of_note(p->diagnosis, r, note));
}

/* The scheduler notes nothing where a score only says which nodes are there, and which belong to a bundle. */
static void print_gap(struct sim_print *p, const pe_node *n, int before, int after)
{
    char from[16], to[16];

    if (before != after) {
        out_list_item(p->out, NULL, "%s -> %s: %s", score_text(before, from), score_text(after, to),
                      pe_is_bundle_node(n) ? "the node is there for one replica of its bundle alone"
                                           : "the score that the node gives to everything");
    }
}

/* One line a contribution: SCORE BEFORE -> AFTER: why. */
static void print_contributions(struct sim_print *p, const pe_rsc *r, const pe_node *n, int final)
{
    int score = 0;

    for (uint32_t k = 0; k < r->allowed.notes.n; k++) {
        const struct pe_note *note = &r->allowed.notes.v[k];

        if (note->node == n) {
            print_gap(p, n, score, note->before);
            print_note(p, r, note, note->before, note->after);
            score = note->after;
        }
    }
    print_gap(p, n, score, final);
}

static void print_scores(struct sim_print *p, const pe_sched *s, const pe_rsc *r)
{
    char text[16];

    for (uint32_t i = 0; i < s->nodes.n; i++) {
        const pe_node *n = s->nodes.v[i];
        const struct pe_entry *entry = entry_of(r, n);
        const char *state = unavailable(n);

        begin_entry(p, "Score of %s on %s: %s%s%s%s", r->id, n->name,
                    entry == NULL ? "not considered" : score_text(entry->score, text),
                    state != NULL ? " (node is " : "", state != NULL ? state : "",
                    state != NULL ? ")" : "");
        if (entry != NULL) {
            print_contributions(p, r, n, entry->score);
        }
        out_list_end(p->out);
    }
}

/* Why the node that was chosen was preferred to another one. */
static void print_rival(struct sim_print *p, const pe_rsc *r, const pe_node *n, int score)
{
    const pe_node *chosen = r->assigned;
    char text[16];

    if (score < r->assigned_score) {
        out_list_item(p->out, NULL, "rather than on %s, where its score is lower: %s",
                      n->name, score_text(score, text));
    } else if (score > r->assigned_score) {
        out_list_item(p->out, NULL, "not on %s, whose score changed afterwards: %s",
                      n->name, score_text(score, text));
    } else if (r->running.n > 0 && r->running.v[0] == chosen) {
        out_list_item(p->out, NULL, "rather than on %s, with the same score, because it runs here now",
                      n->name);
    } else {
        out_list_item(p->out, NULL,
                      "rather than on %s, with the same score: as many or more resources were placed there "
                      "before, or its name comes later",
                      n->name);
    }
}

static void print_choice(struct sim_print *p, const pe_sched *s, const pe_rsc *r)
{
    char text[16];

    if (r->assigned == NULL) {
        const struct diagnosis_finding *f = diagnosis_of_resource(p->diagnosis, r->id);

        out_list_item(p->out, NULL, "%s runs nowhere: %s", r->id, f->reason != NULL ? f->reason : f->text);
        return;
    }
    begin_entry(p, "%s is placed on %s with score %s, role %s%s", r->id,
                r->assigned->name, score_text(r->assigned_score, text), role_text(r->next),
                r->managed ? "" : "; it is not managed, so it stays where it is");
    for (uint32_t i = 0; i < s->nodes.n && r->managed; i++) {
        const struct pe_entry *entry = entry_of(r, s->nodes.v[i]);

        if (s->nodes.v[i] != r->assigned && entry != NULL && entry->score >= 0 &&
            unavailable(s->nodes.v[i]) == NULL) {
            print_rival(p, r, s->nodes.v[i], entry->score);
        }
    }
    out_list_end(p->out);
}

/* An instance that may be promoted at all is ranked with what its clone thinks of the node. */
static void print_promotion_parts(struct sim_print *p, const pe_rsc *r, const pe_node *n)
{
    const struct pe_notes *of_clone = &r->parent->allowed.notes;
    int score = 0;

    for (uint32_t k = 0; k < r->promotion.n; k++) {
        print_note(p, r, &r->promotion.v[k], score, r->promotion.v[k].after);
        score = r->promotion.v[k].after;
    }
    for (uint32_t k = 0; pe_noted_score(&r->promotion) >= 0 && k < of_clone->n; k++) {
        const struct pe_note *note = &of_clone->v[k];

        if (note->node == n && note->why != WHY_PROMOTION_SCORE) {
            print_note(p, r->parent, note, score, score_add(score, note->added));
            score = score_add(score, note->added);
        }
    }
}

/* Of a promotable instance: the score that decided its role. */
static void print_role(struct sim_print *p, const pe_rsc *r)
{
    const struct diagnosis_finding *f;
    char text[16];

    if (r->parent == NULL || r->parent->variant != PE_CLONE || !r->parent->promotable ||
        r->promotion.n == 0) {
        return;
    }
    f = diagnosis_of_resource(p->diagnosis, r->id);
    begin_entry(p, "%s has promotion score %s, so it is to be %s", r->id,
                score_text(r->sort_index, text), role_text(pe_state(r, false)));
    print_promotion_parts(p, r, r->promotion.v[0].node);
    if (pe_state(r, false) != ROLE_PROMOTED && f->reason != NULL) {
        out_list_item(p->out, NULL, "not promoted: %s", f->reason);
    }
    out_list_end(p->out);
}

static void print_actions(struct sim_print *p, const pe_rsc *r)
{
    for (uint32_t i = 0; i < r->actions.n; i++) {
        const pe_action *a = r->actions.v[i];
        const char *reason = a->reason != NULL ? a->reason : a->created_by;

        if (a->flags & AF_OPTIONAL) {
            continue;
        }
        begin_entry(p, "Action %s%s%s: %s%s", a->key, a->node != NULL ? " on " : "",
                    a->node != NULL ? a->node->name : "", reason != NULL ? reason : "needed by others",
                    a->flags & AF_RUNNABLE ? "" : " (cannot run)");
        for (uint32_t k = 0; k < a->n_inputs; k++) {
            const pe_action *first = a->inputs[k].action;

            if (a->inputs[k].accepted) {
                out_list_item(p->out, NULL, "waits for %s%s%s", first->key, first->node != NULL ? " on " : "",
                              first->node != NULL ? first->node->name : "");
            }
        }
        out_list_end(p->out);
    }
}

static void print_rsc(struct sim_print *p, const pe_sched *s, const pe_rsc *r)
{
    print_scores(p, s, r);
    if (r->variant == PE_PRIMITIVE) {
        print_choice(p, s, r);
    }
    print_role(p, r);
    print_actions(p, r);
    for (uint32_t i = 0; i < r->children.n; i++) {
        print_rsc(p, s, r->children.v[i]);
    }
}

static void find_and_print(struct sim_print *p, const pe_sched *s, const struct pe_rsc_vec *v, bool *found)
{
    for (uint32_t i = 0; i < v->n; i++) {
        const pe_rsc *r = v->v[i];

        if (strcmp(r->id, p->explain) == 0 ||
            (xml_id(r->xml) != NULL && strcmp(xml_id(r->xml), p->explain) == 0)) {
            *found = true;
            print_rsc(p, s, r);
        } else {
            find_and_print(p, s, &r->children, found);
        }
    }
}

static bool configured(const xmlNode *parent, const char *id)
{
    static const char *const variants[] = {"primitive", "group", "clone", "master", "bundle"};

    xml_foreach(child, parent, NULL) {
        for (size_t i = 0; i < G_N_ELEMENTS(variants); i++) {
            if (xml_is(child, variants[i])
                && ((xml_id(child) != NULL && strcmp(xml_id(child), id) == 0) || configured(child, id))) {
                return true;
            }
        }
    }
    return false;
}

static void print_finding(struct sim_print *p)
{
    const struct diagnosis_finding *f = diagnosis_of_resource(p->diagnosis, p->explain);
    g_autofree char *text = f != NULL ? diagnosis_text(f) : NULL;
    g_auto(GStrv) lines = g_strsplit(text != NULL ? text : "", "\n", -1);

    for (size_t i = 0; lines[i] != NULL; i++) {
        out_list_item(p->out, NULL, "%s", lines[i]);
    }
}

void sim_explain_print(struct sim_print *p, pe_sched *s)
{
    bool found = false, simple = p->out->simple_lists;

    p->out->simple_lists = false;       /* sentences are no names for elements */
    begin_entry(p, "Explanation of %s", p->explain);
    p->diagnosis = diagnosis_of_decision(s);
    foresee_remedies(p->diagnosis, true);
    print_finding(p);
    foresee_remedies(p->diagnosis, false);
    find_and_print(p, s, &s->resources, &found);
    if (!found && configured(xml_first(xml_first(s->cib, "configuration"), "resources"), p->explain)) {
        out_list_item(p->out, NULL, "%s is ignored because its configuration is invalid: "
                      "crm_verify -V shows why", p->explain);
    } else if (!found) {
        out_list_item(p->out, NULL, "No resource is named %s", p->explain);
    }
    out_list_end(p->out);
    p->out->simple_lists = simple;
    diagnosis_free(p->diagnosis);
    p->diagnosis = NULL;
}
