/* Services: the resources users care for, where their instances run, and what became of them. */
#include "analysis/play/parts.h"

#include <string.h>

#include "lib/common/xml/xml.h"
#include "analysis/diagnosis/diagnosis.h"

/* ---- which ---- */

static bool is_infrastructure(const pe_rsc *r)
{
    for (uint32_t i = 0; i < r->children.n; i++) {
        if (!is_infrastructure(r->children.v[i])) {
            return false;
        }
    }
    return r->variant != PE_BUNDLE && (r->children.n > 0 || r->fencedev || r->is_conn);
}

bool is_service(const pe_rsc *top)
{
    return !top->orphan && !is_infrastructure(top);
}

GPtrArray *services_of(const pe_sched *s)
{
    GPtrArray *services = g_ptr_array_new();

    for (uint32_t i = 0; i < s->resources.n; i++) {
        pe_rsc *r = s->resources.v[i];

        if (is_service(r)) {
            g_ptr_array_add(services, r);
        }
    }
    g_ptr_array_sort(services, by_configuration);
    return services;
}

const char *service_kind(const pe_rsc *service)
{
    static const char *const kinds[] = {
        [PE_PRIMITIVE] = "primitive",
        [PE_GROUP] = "group",
        [PE_CLONE] = "clone",
        [PE_BUNDLE] = "bundle",
    };

    return kinds[service->variant];
}

/* ---- where ---- */

static const pe_node *runs_on(const pe_rsc *r)
{
    if (r == NULL || r->role <= ROLE_STOPPED || r->failed) {
        return NULL;
    }
    for (uint32_t i = 0; i < r->running.n; i++) {
        if (r->running.v[i]->online && !r->running.v[i]->unclean) {
            return r->running.v[i];
        }
    }
    return NULL;
}

/* Places of the instance at hand begin at first. */
static void add_place(struct places *p, guint first, const pe_node *n, enum pcmk_role role)
{
    const pe_node *host = pe_is_guest(n) ? pe_current(pe_node_container(n), NULL, NULL) : NULL;
    struct place place = {n->name, role, 1, (host != NULL ? host : n)->name};

    p->active++;
    for (guint i = first; i < p->v->len; i++) {
        struct place *known = &g_array_index(p->v, struct place, i);

        if (known->node == n->name) {
            known->role = MAX(known->role, role);
            known->active++;
            return;
        }
    }
    g_array_append_val(p->v, place);
}

struct survey {
    const pe_sched *lasting;
    primitive_test test; /* NULL: all count */
    const void *arg;
};

/* host: where all of it is, whatever the resources say (what is in a container runs on that "node"). */
static void add_instance(struct places *p, guint first, const pe_rsc *r, const pe_node *host,
                         const struct survey *survey)
{
    bool counts = r->variant == PE_PRIMITIVE && (survey->test == NULL || survey->test(r, survey->arg));
    const pe_node *n = counts ? runs_on(r) : NULL;

    for (uint32_t i = 0; i < r->children.n; i++) {
        add_instance(p, first, r->children.v[i], host, survey);
    }
    n = n != NULL ? pe_node_by_name(survey->lasting, host != NULL ? host->name : n->name) : NULL;
    if (n != NULL) {
        bool unpromoted = r->role == ROLE_STARTED && pe_top(r)->promotable;

        add_place(p, first, n, unpromoted ? ROLE_UNPROMOTED : r->role);
    }
}

static void add_replica(struct places *p, const struct pe_replica *replica, const struct survey *survey)
{
    const pe_rsc *const parts[] = {replica->container, replica->ip, replica->child};
    const pe_node *host = runs_on(replica->container);
    guint first = p->v->len;

    for (size_t i = 0; host != NULL && i < G_N_ELEMENTS(parts); i++) {
        if (parts[i] != NULL) {
            add_instance(p, first, parts[i], host, survey);
        }
    }
}

static int compare_places(gconstpointer a, gconstpointer b)
{
    const struct place *x = a, *y = b;
    int order = x->node == y->node ? 0 : strcmp(x->node, y->node);

    return order != 0 ? order : (int)x->role - (int)y->role;
}

/* An anonymous instance joins what other services have in the same place. */
static void add_service(struct places *p, const pe_rsc *service, const struct survey *survey)
{
    bool joins = p->v->len > 0 && !service->unique;

    if (service->variant == PE_BUNDLE) {
        for (uint32_t i = 0; i < service->bundle->n; i++) {
            add_replica(p, &service->bundle->replicas[i], survey);
        }
    } else if (service->variant == PE_CLONE) {
        for (uint32_t i = 0; i < service->children.n; i++) {
            add_instance(p, joins ? 0 : p->v->len, service->children.v[i], NULL, survey);
        }
    } else {
        add_instance(p, 0, service, NULL, survey);
    }
}

static struct places summed_up(struct places p)
{
    g_array_sort(p.v, compare_places);
    for (guint i = 0; i < p.v->len; i++) {
        const struct place *place = &g_array_index(p.v, struct place, i);

        p.best = MAX(p.best, place->active);
        p.promoted = p.promoted || place->role == ROLE_PROMOTED;
    }
    return p;
}

struct places places_of(const pe_rsc *service, const pe_sched *lasting)
{
    struct places p = {.v = g_array_new(FALSE, FALSE, sizeof(struct place))};

    add_service(&p, service, &(struct survey){.lasting = lasting});
    return summed_up(p);
}

struct places places_of_primitives(const pe_sched *s, primitive_test test, const void *arg)
{
    struct places p = {.v = g_array_new(FALSE, FALSE, sizeof(struct place))};

    for (uint32_t i = 0; i < s->resources.n; i++) {
        add_service(&p, s->resources.v[i], &(struct survey){s, test, arg});
    }
    return summed_up(p);
}

void places_free(struct places *p)
{
    if (p->v != NULL) {
        g_array_unref(p->v);
    }
    *p = (struct places){0};
}

void places_add_xml(xmlNode *service, const struct places *p)
{
    for (guint i = 0; i < p->v->len; i++) {
        const struct place *place = &g_array_index(p->v, struct place, i);
        xmlNode *xml = xml_add(service, "place");

        xml_set(xml, "node", place->node);
        xml_set(xml, "role", role_text(place->role));
    }
}

/* ---- what became of it ---- */

bool places_equal(const struct places *a, const struct places *b)
{
    if (a->v->len != b->v->len) {
        return false;
    }
    for (guint i = 0; i < a->v->len; i++) {
        const struct place *x = &g_array_index(a->v, struct place, i);
        const struct place *y = &g_array_index(b->v, struct place, i);

        if (compare_places(x, y) != 0) {
            return false;
        }
    }
    return true;
}

enum outcome outcome_of(const pe_rsc *service, const struct places *before, const struct places *after,
                        bool interrupted)
{
    bool several = service->variant == PE_CLONE || service->variant == PE_BUNDLE;
    bool each_counts = !several || (service->variant == PE_CLONE && service->unique);

    if (before->active == 0) {
        return after->active > 0 ? OUTCOME_STARTS : OUTCOME_NONE;
    }
    /* of instances that are alike one is enough; those of a unique clone are different services */
    if (each_counts ? after->active < before->active : after->best < before->best) {
        return OUTCOME_STOPS;
    }
    if (several && before->promoted && !after->promoted) {
        return OUTCOME_STOPS;
    }
    if (places_equal(before, after)) {
        return interrupted ? OUTCOME_RESTARTS : OUTCOME_NONE;
    }
    return several && after->v->len < before->v->len ? OUTCOME_REDUCED : OUTCOME_MOVES;
}

const char *outcome_text(enum outcome outcome)
{
    static const char *const texts[] = {
        [OUTCOME_NONE] = "none",         [OUTCOME_MOVES] = "moves", [OUTCOME_RESTARTS] = "restarts",
        [OUTCOME_REDUCED] = "reduced",   [OUTCOME_STOPS] = "stops", [OUTCOME_STARTS] = "starts",
        [OUTCOME_DISABLED] = "disabled",
    };

    return texts[outcome];
}
