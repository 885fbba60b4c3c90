/* quorate status: shows the judgement of each service and node, and what is wrong. */
#include "config.h"

#include "tools/quorate/parts.h"

#include <stdio.h>

#include "analysis/execution/observation.h"
#include "cib/schema/schema.h"
#include "lib/common/command/keep.h"
#include "lib/common/daemon/local_time.h"
#include "tools/live/judgement_json.h"

/* The places and replicas are those of a plan's JSON. The replicas are read before the decision, which moves
 * containers and so the scores that count. */
static void print_as_json(diagnosis_t *d, const judgement_t *j)
{
    pe_sched *unpacked = pe_unpack(&(struct pe_input){.cib = j->s->cib, .now = j->s->now});
    json_t *all = judgement_json(d, j);

    for (size_t i = 0; i < j->n_services; i++) {
        json_t *service = json_array_get(json_object_get(all, "services"), i);
        const pe_rsc *r = j->services[i].rsc;
        struct places places = places_of(r, j->s);

        json_object_set_new(service, "places", places_json(&places));
        json_object_set_new(service, "replicas",
                            replicas_json(unpacked, j->is_partial ? NULL : pe_rsc_by_id(unpacked, r->id)));
        places_free(&places);
    }
    print_json(all);
    pe_free(unpacked);
}

/* Of a group that is down although some members work. False: it is none. */
static bool print_remains(const struct judged_service *service)
{
    constexpr size_t named_max = 3;
    const struct judged_instance *last = NULL;
    g_autoptr(GString) names = g_string_new(NULL);
    size_t count = 0;

    if (!service->is_down || service->rsc->variant != PE_GROUP) {
        return false;
    }
    for (size_t i = 0; i < service->n_instances; i++) {
        const struct judged_instance *one = &service->instances[i];

        if (!one->is_working) {
            continue;
        }
        if (last != NULL && last->node != one->node) {
            return false;
        }
        if (count++ < named_max) {
            g_string_append_printf(names, "%s%s", last != NULL ? ", " : "", one->id);
        }
        last = one;
    }
    if (last == NULL || count == service->rsc->children.n) {
        return false;
    }
    if (count > named_max) {
        g_string_printf(names, "%zu members", count);
    }
    printf("%s; only %s run%s, on %s", diagnosis_state_name(service->finding->state), names->str,
           count == 1 ? "s" : "", last->node->name);
    return true;
}

/* Of a service that works nowhere. It is not known to be stopped where it has failed, or on a lost node. */
static char *traces_text(const struct judged_service *service)
{
    g_autoptr(GHashTable) named = g_hash_table_new(NULL, NULL);
    g_autoptr(GString) nodes = g_string_new(NULL);
    bool has_failed = true;

    for (size_t i = 0; i < service->n_instances; i++) {
        const struct judged_instance *one = &service->instances[i];

        has_failed = has_failed && one->condition == JUDGED_FAILED;
        if (g_hash_table_add(named, (gpointer)one->host)) {
            g_string_append_printf(nodes, " %s", one->host->name);
        }
    }
    return g_strconcat(has_failed ? "failed on" : "last seen on", nodes->str, NULL);
}

static void print_state(const judgement_t *j, const struct judged_service *service)
{
    struct places places = places_of(service->rsc, j->s);
    bool has_only_traces = places.v->len == 0 && service->n_instances > 0;
    g_autofree char *where = has_only_traces ? traces_text(service) : places_text(&places);

    if (j->is_partial) {
        fputs(service->condition <= JUDGED_PROMOTED ? where : service->words, stdout);
    } else if (!print_remains(service)) {
        fputs(where, stdout);
        if (service->finding->state > DIAGNOSIS_PROMOTED) {
            printf(" (%s)", diagnosis_state_name(service->finding->state));
        } else if (service->condition == JUDGED_PARTIAL) {
            printf(" (%s)", service->words);
        }
    }
    places_free(&places);
}

static void print_service(const judgement_t *j, const struct judged_service *service, int width)
{
    g_autoptr(GArray) ratings = pe_ratings(j->s, service->rsc);

    printf("  %-*s  ", width, service->id);
    print_state(j, service);
    for (guint i = 0; !j->is_partial && i < ratings->len; i++) {
        const struct pe_rating *one = &g_array_index(ratings, struct pe_rating, i);

        if (one->fitness == PE_UNFIT) {
            printf("; %s is not fit for promotion", one->host->name);
        }
    }
    putchar('\n');
}

static void print_services(const judgement_t *j, const char *heading, bool services, int width)
{
    for (size_t i = 0; i < j->n_services; i++) {
        const pe_rsc *r = j->services[i].rsc;

        if ((is_service(r) || r->orphan) == services) {
            fputs(heading, stdout);
            heading = "";
            print_service(j, &j->services[i], width);
        }
    }
}

static void print_nodes(const judgement_t *j, int width)
{
    for (size_t i = 0; i < j->n_nodes; i++) {
        const struct judged_node *n = &j->nodes[i];

        printf("%s  %-*s  %s%s%s%s%s\n", i == 0 ? "\nNodes\n" : "", width, n->node->name,
               j->is_partial ? n->words : n->presence, n->is_shutting_down ? ", shutting down" : "",
               n->is_in_standby ? ", in standby" : "", n->node->maintenance ? ", in maintenance" : "",
               n->unfenceable != NULL ? ", cannot be fenced" : "");
    }
}

static void print_heading(const judgement_t *j)
{
    const pe_sched *s = j->s;

    if (j->is_partial) {
        puts(JUDGEMENT_PARTIAL);
        return;
    }
    printf("%s%s %s quorum%s. %s%s.\n", s->cluster_name != NULL ? "Cluster " : "The cluster",
           text_or(s->cluster_name, ""), s->quorum ? "has" : "has no",
           s->maintenance_mode ? ", and is in maintenance" : "",
           s->dc != NULL ? "Its DC is " : "It has no DC", s->dc != NULL ? s->dc->name : "");
}

static void print_as_text(const judgement_t *j)
{
    int width = 0;

    for (size_t i = 0; i < j->n_services; i++) {
        width = MAX(width, (int)strlen(j->services[i].id));
    }
    for (size_t i = 0; i < j->n_nodes; i++) {
        width = MAX(width, (int)strlen(j->nodes[i].node->name));
    }
    print_heading(j);
    print_services(j, "\nServices\n", true, width);
    print_services(j, "\nFence devices and connections\n", false, width);
    print_nodes(j, width);
    if (judgement_is_healthy(j)) {
        puts(j->n_recovered > 0 ? "\nNothing is wrong now." : "\nNothing is wrong.");
    }
    for (size_t i = 0; i < j->n_problems; i++) {
        printf("%s%s\n", i == 0 ? "\n" : "", j->problems[i].text);
    }
    for (size_t i = 0; i < j->n_recovered; i++) {
        puts(j->recovered[i]);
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
    /* a part is not valid by the schema, so it cannot be upgraded */
    diagnosis_t *d = diagnosis_new(&(struct pe_input){
        .cib = is_partial ? cib : schema_as_scheduled(cib, &copy), .now = local_time_now()});
    g_autoptr(live_facts_t) facts = live_facts_for(d, cib);
    const judgement_t *j = judgement_of(d, is_partial);

    if (call->json) {
        print_as_json(d, j);
    } else {
        print_as_text(j);
    }
    diagnosis_free(d);
    return status;
}
