/* Reads a configuration as the scheduler does, and compares what is said of two (review.h). Pure. */
#include "config.h"
#include "tools/configuration/review.h"

#include "analysis/diagnosis/diagnosis.h"
#include "lib/common/config/secrets.h"
#include "lib/common/printable.h"
#include "lib/common/text.h"
#include "pengine/limits.h"

static void keep_error(void *errors, enum pe_severity severity, const char *function, const char *text)
{
    (void)function;
    if (severity <= PE_ERROR) {
        g_autofree char *masked = secret_hide_inside(text);

        g_ptr_array_add(errors, printable(masked, ""));
    }
}

struct review *review_new(xmlNode *cib, struct iso_now now)
{
    struct review *review = g_new(struct review, 1);

    review->cib = cib;
    review->errors = g_ptr_array_new_with_free_func(g_free);
    const struct pe_hooks hooks = {.message = keep_error, .least = PE_ERROR, .arg = review->errors};

    review->model = pe_unpack(&(struct pe_input){.cib = cib, .now = now, .hooks = &hooks});
    pe_unpack_constraints(review->model);
    return review;
}

void review_free(struct review *review)
{
    pe_free(review->model);
    xml_free(review->cib);
    g_ptr_array_unref(review->errors);
    g_free(review);
}

/* ---- what is new ---- */

static GPtrArray *advice_on(const struct review *review, const struct advice_host *host)
{
    return advice_for(
        &(struct advice_input){.cib = review->cib, .model = review->model, .host = *host, .is_draft = true});
}

GPtrArray *review_advice(const struct review *before, const struct review *after,
                         const struct advice_host *host, GHashTable *new)
{
    g_autoptr(GPtrArray) old = advice_on(before, host);
    g_autoptr(GHashTable) said = g_hash_table_new(g_str_hash, g_str_equal);
    GPtrArray *all = advice_on(after, host);

    for (guint i = 0; i < old->len; i++) {
        g_hash_table_add(said, ((struct advice *)old->pdata[i])->text);
    }
    for (guint i = 0; i < all->len; i++) {
        if (!g_hash_table_contains(said, ((struct advice *)all->pdata[i])->text)) {
            g_hash_table_add(new, all->pdata[i]);
        }
    }
    return all;
}

static const pe_rsc *primitive_named(const struct pe_rsc_vec *resources, const char *id)
{
    const pe_rsc *found = NULL;

    for (uint32_t i = 0; found == NULL && i < resources->n; i++) {
        const pe_rsc *r = resources->v[i];
        bool fits = r->variant == PE_PRIMITIVE && same_text(xml_id(r->xml), id);

        found = fits ? r : primitive_named(&r->children, id);
    }
    return found;
}

/* A circle does nothing to what runs already. It shows when all is to start, as it is without histories.
 * Returns the id of an order of each circle -> a clause on it. */
static GHashTable *circles_in(const struct review *review)
{
    GHashTable *circles = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    diagnosis_t *d = diagnosis_new(&(struct pe_input){.cib = review->cib, .now = review->model->now});
    const pe_sched *s = diagnosis_model(d);

    for (uint32_t i = 0; i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];
        bool is_stuck = (a->flags & AF_STUCK) && a->rsc != NULL;
        const struct diagnosis_finding *f = is_stuck ? diagnosis_of_resource(d, pe_outer(a->rsc)->id) : NULL;

        for (size_t k = 0; f != NULL && k < f->n_causes; k++) {
            const struct diagnosis_cause *c = &f->causes[k];

            if (same_text(c->code, "circle") && c->source != NULL) {
                g_hash_table_insert(circles, g_strdup(c->source), g_strdup(c->text));
            }
        }
    }
    diagnosis_free(d);
    return circles;
}

/* One is enough, since each resource of a circle tells the same. */
static void add_new_circle(GPtrArray *errors, const struct review *before, const struct review *after)
{
    g_autoptr(GHashTable) new = circles_in(after);
    g_autoptr(GHashTable) old = g_hash_table_size(new) > 0 ? circles_in(before) : NULL;
    g_autoptr(GList) orders = g_list_sort(g_hash_table_get_keys(new), (GCompareFunc)strcmp);

    for (const GList *order = orders; order != NULL; order = order->next) {
        if (!g_hash_table_contains(old, order->data)) {
            g_ptr_array_add(errors, g_strdup(g_hash_table_lookup(new, order->data)));
            return;
        }
    }
}

bool review_passes_limit(const struct review *before, const struct review *after)
{
    return (after->model->findings & ~before->model->findings & PE_PAST_LIMIT) != 0;
}

GPtrArray *review_new_errors(const struct review *before, const struct review *after)
{
    g_autoptr(GHashTable) said = g_hash_table_new(g_str_hash, g_str_equal);
    GPtrArray *new = g_ptr_array_new_with_free_func(g_free);

    for (guint i = 0; i < before->errors->len; i++) {
        g_hash_table_add(said, before->errors->pdata[i]);
    }
    for (guint i = 0; i < after->errors->len; i++) {
        if (g_hash_table_add(said, after->errors->pdata[i])) {
            g_ptr_array_add(new, g_strdup(after->errors->pdata[i]));
        }
    }
    if (!review_passes_limit(before, after)) {
        add_new_circle(new, before, after);
    }
    return new;
}

/* Only the outermost resource of a maintenance is listed, since its members inherit it. */
static void add_ended(GArray *ended, const struct pe_rsc_vec *resources, const pe_sched *after)
{
    for (uint32_t i = 0; i < resources->n; i++) {
        const pe_rsc *r = resources->v[i], *later = pe_rsc_by_id(after, r->id);

        if (r->maint && later != NULL && !later->maint) {
            g_array_append_val(ended, ((struct maintenance){.resource = xml_id(r->xml)}));
        } else {
            add_ended(ended, &r->children, after);
        }
    }
}

GArray *review_ended_maintenances(const struct review *before, const struct review *after)
{
    GArray *ended = g_array_new(FALSE, FALSE, sizeof(struct maintenance));

    if (before->model->maintenance_mode && !after->model->maintenance_mode) {
        g_array_append_val(ended, (struct maintenance){0});
        return ended;
    }
    for (uint32_t i = 0; i < before->model->nodes.n; i++) {
        const pe_node *n = before->model->nodes.v[i], *later = pe_node_by_name(after->model, n->name);

        /* review_managed_again() has a node that only its unmanaged connection keeps in maintenance. */
        bool is_by_connection = n->conn != nullptr && !n->conn->managed && !n->conn->maint &&
                                !bool_true(pe_attr(n, "maintenance"));

        if (n->maintenance && later != NULL && !later->maintenance && !is_by_connection) {
            g_array_append_val(ended, (struct maintenance){.node = n->name});
        }
    }
    add_ended(ended, &before->model->resources, after->model);
    return ended;
}

/* Primitives are compared by their ids, since the change may give them other parents too. */
static bool becomes_managed(const pe_rsc *r, const pe_sched *after)
{
    for (uint32_t i = 0; i < r->children.n; i++) {
        if (becomes_managed(r->children.v[i], after)) {
            return true;
        }
    }
    if (r->variant != PE_PRIMITIVE || r->managed) {
        return false;
    }
    const pe_rsc *later = pe_rsc_by_id(after, r->id);

    if (later == NULL || later->variant != PE_PRIMITIVE || !same_text(xml_id(later->xml), xml_id(r->xml))) {
        later = primitive_named(&after->resources, xml_id(r->xml));
    }
    return later != NULL && later->managed;
}

GPtrArray *review_managed_again(const struct review *before, const struct review *after)
{
    GPtrArray *ids = g_ptr_array_new();

    for (uint32_t i = 0; i < before->model->resources.n; i++) {
        const pe_rsc *r = before->model->resources.v[i];

        if (becomes_managed(r, after->model)) {
            g_ptr_array_add(ids, (gpointer)r->id);
        }
    }
    return ids;
}
