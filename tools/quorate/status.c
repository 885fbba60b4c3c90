/* quorate status: each service and node, and what is wrong. */
#include "config.h"
#include "tools/quorate/parts.h"

#include <stdio.h>

#include "cib/schema/schema.h"
#include "lib/common/command/keep.h"
#include "lib/common/daemon/local_time.h"
#include "lib/common/shell_words.h"
#include "pengine/summary.h"

struct view {
    diagnosis_t *d;
    pe_sched *s;
    GPtrArray *resources, *nodes; /* that are shown */
    GPtrArray *problems;          /* texts */
    GPtrArray *recovered;         /* texts on failures that are over */
};

static bool is_problem(const struct diagnosis_finding *f)
{
    return f->state >= DIAGNOSIS_DEGRADED || f->lacks_replicas;
}

/* Only a command that runs, or one that has died, leaves such an element. */
static void add_temporary(struct view *v, const xmlNode *parent)
{
    xml_foreach(element, parent, NULL) {
        if (!plan_is_temporary(element)) {
            add_temporary(v, element);
            continue;
        }
        const char *text = xml_get(xml_first(xml_first(element, "rule"), "date_expression"), "end");
        const char *resource = text_or(xml_get(element, "rsc"), xml_id(parent));
        struct iso_time end;

        if (text != NULL && iso_parse(text, &v->s->now, &end) && iso_epoch(&end) > v->s->now.epoch) {
            g_autofree char *word = shell_word(text_or(resource, ""));

            g_ptr_array_add(
                v->problems,
                g_strdup_printf("%s is held by %s, which expires at %s. If no command is at work on "
                                "it, run: quorate clear %s",
                                resource, xml_id(element), text, word));
        }
    }
}

/* It still counts towards the migration-threshold. */
static char *recovered_text(const struct diagnosis_finding *f)
{
    const struct diagnosis_failure *latest = &f->failures[0];
    g_autofree char *word = shell_word(f->subject);

    for (size_t i = 1; i < f->n_failures; i++) {
        latest = f->failures[i].at > latest->at ? &f->failures[i] : latest;
    }
    return g_strdup_printf("%s has failed earlier: %s. To erase that, run: quorate cleanup %s", f->subject,
                           latest->text, word);
}

static void collect(struct view *v)
{
    g_autoptr(GPtrArray) findings = diagnosis_all(v->d);
    g_autoptr(GHashTable) told = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    for (uint32_t i = 0; i < v->s->resources.n; i++) {
        if (!v->s->resources.v[i]->orphan || v->s->resources.v[i]->running.n > 0) {
            g_ptr_array_add(v->resources, v->s->resources.v[i]);
        }
    }
    g_ptr_array_sort(v->resources, by_configuration);
    for (uint32_t i = 0; i < v->s->nodes.n; i++) {
        if (!pe_is_bundle_node(v->s->nodes.v[i])) {
            g_ptr_array_add(v->nodes, v->s->nodes.v[i]);
        }
    }
    if (!v->s->quorum) {
        g_ptr_array_add(v->problems, g_strdup("This partition has no quorum."));
    }
    for (guint i = 0; i < findings->len; i++) {
        const struct diagnosis_finding *f = findings->pdata[i];

        if (is_problem(f)) {
            g_ptr_array_add(v->problems, diagnosis_text_short(f, told));
        } else if (!f->of_node && f->n_failures > 0) {
            g_ptr_array_add(v->recovered, recovered_text(f));
        }
    }
    add_temporary(v, xml_first(v->s->cib, "configuration"));
}

static const char *node_state(const pe_node *n)
{
    return n->unclean ? "unclean" : n->pending ? "pending" : n->online ? "online" : "offline";
}

/* The scheduler also sets its flag for a pending node. */
static bool is_in_standby(const pe_node *n)
{
    return n->pending ? bool_true(pe_attr(n, "standby")) : n->standby;
}

/* ---- JSON ---- */

static json_t *texts_json(const GPtrArray *texts)
{
    json_t *list = json_array();

    for (guint i = 0; i < texts->len; i++) {
        json_array_append_new(list, json_text(texts->pdata[i]));
    }
    return list;
}

static json_t *diagnosis_json(const struct diagnosis_finding *f)
{
    return json_text(f->state > DIAGNOSIS_PROMOTED || f->lacks_replicas ? f->text : NULL);
}

static json_t *node_json(const struct view *v, const pe_node *n)
{
    return json_pack("{ss ss ss sb sb so}", "name", n->name, "kind",
                     pe_is_guest(n)         ? "guest"
                     : n->type == PE_REMOTE ? "remote"
                                            : "cluster",
                     "state", node_state(n), "standby", is_in_standby(n), "maintenance", n->maintenance,
                     "diagnosis", diagnosis_json(diagnosis_of_node(v->d, n->name)));
}

/* unpacked: the cluster before the decision, which moves containers and so the scores that are read. */
static json_t *resource_json(const struct view *v, pe_sched *unpacked, const pe_rsc *r)
{
    const struct diagnosis_finding *f = diagnosis_of_resource(v->d, r->id);
    const pe_rsc *clone = r->variant == PE_BUNDLE ? r->bundle->child : r;
    struct places places = places_of(r, v->s);
    json_t *object =
        json_pack("{ss ss sb sb ss so so so}", "id", r->id, "kind", service_kind(r), "service", is_service(r),
                  "promotable", pe_is_clone(clone) && clone->promotable, "state",
                  diagnosis_state_name(f->state), "places", places_json(&places), "replicas",
                  replicas_json(unpacked, pe_rsc_by_id(unpacked, r->id)), "diagnosis", diagnosis_json(f));

    places_free(&places);
    return object;
}

static void print_as_json(const struct view *v)
{
    pe_sched *unpacked = pe_unpack(&(struct pe_input){.cib = v->s->cib, .now = v->s->now});
    json_t *nodes = json_array(), *services = json_array();

    for (guint i = 0; i < v->nodes->len; i++) {
        json_array_append_new(nodes, node_json(v, v->nodes->pdata[i]));
    }
    for (guint i = 0; i < v->resources->len; i++) {
        json_array_append_new(services, resource_json(v, unpacked, v->resources->pdata[i]));
    }
    print_json(json_pack("{so so sb sb sb sb so so so so}", "cluster", json_text(v->s->cluster_name), "dc",
                         json_text(v->s->dc != NULL ? v->s->dc->name : NULL), "quorum", v->s->quorum,
                         "maintenance", v->s->maintenance_mode, "at_rest", pe_at_rest(v->s), "healthy",
                         v->problems->len == 0, "nodes", nodes, "services", services, "problems",
                         texts_json(v->problems), "recovered", texts_json(v->recovered)));
    pe_free(unpacked);
}

/* ---- text ---- */

static void print_resource(const struct view *v, const pe_rsc *r, int width)
{
    const struct diagnosis_finding *f = diagnosis_of_resource(v->d, r->id);
    struct places places = places_of(r, v->s);
    g_autofree char *where = places_text(&places);
    g_autoptr(GArray) ratings = pe_ratings(v->s, r);

    printf("  %-*s  %s", width, r->id, where);
    if (f->state > DIAGNOSIS_PROMOTED) {
        printf(" (%s)", diagnosis_state_name(f->state));
    }
    for (guint i = 0; i < ratings->len; i++) {
        const struct pe_rating *one = &g_array_index(ratings, struct pe_rating, i);

        if (one->fitness == PE_UNFIT) {
            printf("; %s is not fit for promotion", one->host->name);
        }
    }
    putchar('\n');
    places_free(&places);
}

static void print_resources(const struct view *v, const char *heading, bool services, int width)
{
    for (guint i = 0; i < v->resources->len; i++) {
        const pe_rsc *r = v->resources->pdata[i];

        if ((is_service(r) || r->orphan) == services) {
            fputs(heading, stdout);
            heading = "";
            print_resource(v, r, width);
        }
    }
}

static void print_as_text(const struct view *v)
{
    int width = 0;

    for (guint i = 0; i < v->resources->len; i++) {
        width = MAX(width, (int)strlen(((const pe_rsc *)v->resources->pdata[i])->id));
    }
    for (guint i = 0; i < v->nodes->len; i++) {
        width = MAX(width, (int)strlen(((const pe_node *)v->nodes->pdata[i])->name));
    }
    printf("%s%s %s quorum%s. %s%s.\n", v->s->cluster_name != NULL ? "Cluster " : "The cluster",
           text_or(v->s->cluster_name, ""), v->s->quorum ? "has" : "has no",
           v->s->maintenance_mode ? ", and is in maintenance" : "",
           v->s->dc != NULL ? "Its DC is " : "It has no DC", v->s->dc != NULL ? v->s->dc->name : "");
    print_resources(v, "\nServices\n", true, width);
    print_resources(v, "\nFence devices and connections\n", false, width);
    puts("\nNodes");
    for (guint i = 0; i < v->nodes->len; i++) {
        const pe_node *n = v->nodes->pdata[i];

        printf("  %-*s  %s%s%s\n", width, n->name, node_state(n), is_in_standby(n) ? ", in standby" : "",
               n->maintenance ? ", in maintenance" : "");
    }
    puts(v->problems->len > 0    ? ""
         : v->recovered->len > 0 ? "\nNothing is wrong now."
                                 : "\nNothing is wrong.");
    for (guint i = 0; i < v->problems->len; i++) {
        puts(v->problems->pdata[i]);
    }
    for (guint i = 0; i < v->recovered->len; i++) {
        puts(v->recovered->pdata[i]);
    }
}

int run_status(const struct invocation *call)
{
    int status = QUORATE_DONE;
    bool is_partial = false;
    xmlNode *cib = keep_until_exit(read_cib(call, &is_partial, &status));
    XML_AUTO xmlNode *copy = NULL;

    if (cib == NULL) {
        return status;
    }
    diagnosis_t *d =
        diagnosis_new(&(struct pe_input){.cib = schema_as_scheduled(cib, &copy), .now = local_time_now()});
    g_autoptr(live_facts_t) facts = live_facts_for(d, cib);
    g_autoptr(GPtrArray) resources = g_ptr_array_new();
    g_autoptr(GPtrArray) nodes = g_ptr_array_new();
    g_autoptr(GPtrArray) problems = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) recovered = g_ptr_array_new_with_free_func(g_free);
    struct view view = {d, diagnosis_model(d), resources, nodes, problems, recovered};

    collect(&view);
    (call->json ? print_as_json : print_as_text)(&view);
    if (is_partial) {
        say(call, "Access control hides a part of the CIB from you, so this may be incomplete.");
    }
    diagnosis_free(d);
    return status;
}
