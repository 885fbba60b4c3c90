/* crm_simulate --what-if: what would stay down if a node failed now? */
#include "config.h"
#include "tools/simulate/crm_simulate.h"

#include <string.h>
#include <glib.h>

#include "lib/common/xml/xml.h"
#include "analysis/rehearsal/rehearsal_run.h"
#include "tools/live/live_facts.h"

#define TABLE_WIDTH 110u /* wider tables are continued below */

/* ---- which failures ---- */

static void add_failure(GArray *failures, const char *const *nodes, size_t n, const char *ticket)
{
    struct rehearsal_failure failure = {.nodes = g_new(const char *, n + 1), .n_nodes = n, .ticket = ticket};

    for (size_t i = 0; i < n; i++) {
        failure.nodes[i] = nodes[i];
    }
    g_array_append_val(failures, failure);
}

static void clear_failure(gpointer data)
{
    struct rehearsal_failure *failure = data;

    g_free(failure->nodes);
    g_free(failure->side);
}

static void all_nodes(const rehearsal_t *r, GArray *failures)
{
    for (size_t i = 0; i < rehearsal_nodes(r); i++) {
        add_failure(failures, (const char *[]){rehearsal_node(r, i)}, 1, NULL);
    }
}

static void all_pairs(const rehearsal_t *r, GArray *failures)
{
    for (size_t i = 0; i < rehearsal_nodes(r); i++) {
        for (size_t k = i + 1; k < rehearsal_nodes(r); k++) {
            add_failure(failures, (const char *[]){rehearsal_node(r, i), rehearsal_node(r, k)}, 2, NULL);
        }
    }
}

static bool one_ticket(output_t *out, const rehearsal_t *r, const char *ticket, GArray *failures)
{
    if (!rehearsal_has_ticket(r, ticket)) {
        out_err(out, "--what-if: no constraint depends on a ticket '%s'", ticket);
        return false;
    }
    add_failure(failures, NULL, 0, ticket);
    return true;
}

static const char *online_node(output_t *out, const rehearsal_t *r, const char *name)
{
    const char *node = rehearsal_find_node(r, name);

    if (node == NULL) {
        out_err(out, "--what-if: no node named '%s' is online", name);
    }
    return node;
}

static bool one_standby(output_t *out, const rehearsal_t *r, const char *name, GArray *failures)
{
    struct rehearsal_failure standby = {.standby = online_node(out, r, name)};

    if (standby.standby == NULL) {
        return false;
    }
    g_array_append_val(failures, standby);
    return true;
}

/* The nodes of a list, each once; NULL: one is not there. */
static GPtrArray *read_nodes(output_t *out, const rehearsal_t *r, const char *list)
{
    char **names = g_strsplit(list, ",", 0);
    GPtrArray *nodes = g_ptr_array_new();

    for (size_t i = 0; nodes != NULL && names[i] != NULL; i++) {
        const char *node = online_node(out, r, names[i]);

        if (node == NULL) {
            g_ptr_array_unref(nodes);
            nodes = NULL;
        } else if (!g_ptr_array_find(nodes, node, NULL)) {
            g_ptr_array_add(nodes, (char *)node);
        }
    }
    g_strfreev(names);
    return nodes;
}

static bool some_nodes(output_t *out, const rehearsal_t *r, const char *list, GArray *failures)
{
    GPtrArray *nodes = read_nodes(out, r, list);

    if (nodes == NULL) {
        return false;
    }
    add_failure(failures, (const char *const *)nodes->pdata, nodes->len, NULL);
    g_ptr_array_unref(nodes);
    return true;
}

/* Of two equal nodes either may fence the other. */
static bool one_link(output_t *out, const rehearsal_t *r, const char *list, GArray *failures)
{
    GPtrArray *side = read_nodes(out, r, list), *lost;
    struct rehearsal_failure *failure;

    if (side == NULL) {
        return false;
    }
    if (rehearsal_two_equals(r)) {
        guint first = failures->len;

        all_nodes(r, failures);
        for (guint i = first; i < failures->len; i++) {
            g_array_index(failures, struct rehearsal_failure, i).split = true;
        }
        g_ptr_array_unref(side);
        return true;
    }
    lost = rehearsal_parted(r, (const char *const *)side->pdata, side->len);
    add_failure(failures, (const char *const *)lost->pdata, lost->len, NULL);
    g_ptr_array_unref(lost);
    failure = &g_array_index(failures, struct rehearsal_failure, failures->len - 1);
    failure->split = failure->link = true;
    failure->n_side = side->len;
    failure->side = (const char **)g_ptr_array_free(side, FALSE);
    return true;
}

static bool choose(output_t *out, const rehearsal_t *r, const char *wanted, GArray *failures)
{
    if (*wanted == '\0') {
        all_nodes(r, failures);
    } else if (strcmp(wanted, "pairs") == 0) {
        all_pairs(r, failures);
    } else if (g_str_has_prefix(wanted, "ticket:")) {
        return one_ticket(out, r, wanted + strlen("ticket:"), failures);
    } else if (g_str_has_prefix(wanted, "standby:")) {
        return one_standby(out, r, wanted + strlen("standby:"), failures);
    } else if (g_str_has_prefix(wanted, "link:")) {
        return one_link(out, r, wanted + strlen("link:"), failures);
    } else {
        return some_nodes(out, r, wanted, failures);
    }
    return true;
}

/* ---- text ---- */

static void append_nodes(GString *name, const xmlNode *failure, const char *kind)
{
    const char *before = "";

    xml_foreach(node, failure, kind) {
        g_string_append_printf(name, "%s%s", before, xml_get(node, "node"));
        before = "+";
    }
}

/* "node1+node2", "link to node1", "all links", "ticket T" or "standby of node1" */
static char *name_of(const xmlNode *failure)
{
    const xmlNode *link = xml_first(failure, "link"), *revoked = xml_first(failure, "revoked");
    GString *name = g_string_new(NULL);

    if (revoked != NULL) {
        g_string_append_printf(name, "ticket %s", xml_get(revoked, "ticket"));
    } else if (xml_first(failure, "standby") != NULL) {
        g_string_append(name, "standby of ");
        append_nodes(name, failure, "standby");
    } else if (link == NULL) {
        append_nodes(name, failure, "lost");
    } else if (xml_get(link, "node") == NULL) {
        g_string_append(name, "all links");
    } else {
        g_string_append(name, "link to ");
        append_nodes(name, failure, "link");
    }
    return g_string_free(name, FALSE);
}

static const char *verb_of(const xmlNode *failure)
{
    const xmlNode *link = xml_first(failure, "link");
    bool several =
        link != NULL ? xml_get(link, "node") == NULL : xml_next(xml_first(failure, "lost"), "lost") != NULL;

    if (xml_first(failure, "standby") != NULL) {
        return "begins";
    }
    return xml_first(failure, "revoked") != NULL ? "is revoked" : several ? "fail" : "fails";
}

/* role NULL: any */
static char *places_text(const xmlNode *service, const char *role)
{
    GString *text = g_string_new(NULL);

    xml_foreach(place, service, "place") {
        if (role == NULL || g_strcmp0(xml_get(place, "role"), role) == 0) {
            g_string_append_printf(text, "%s%s", text->len > 0 ? "," : "", xml_get(place, "node"));
        }
    }
    return g_string_free(text, FALSE);
}

/* Takes line. Many services have the same remedy: told has those that were printed. */
static void print_once(output_t *out, GHashTable *told, char *line)
{
    if (g_hash_table_add(told, line)) {
        out_list_item(out, NULL, "%s", line);
    }
}

static void print_remedies(output_t *out, GHashTable *told, const xmlNode *finding)
{
    xml_foreach(remedy, finding, "remedy") {
        const char *when = xml_get(remedy, "when");

        print_once(out, told,
                   g_strdup_printf("%s: %s", when != NULL ? when : "To change that",
                                   xml_get(remedy, "command")));
    }
}

static void print_present(output_t *out, const xmlNode *report)
{
    g_autoptr(GHashTable) told = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    if (xml_first(report, "finding") == NULL) {
        return;
    }
    out_list_begin(out, NULL, NULL, "Down now");
    xml_foreach(finding, report, "finding") {
        out_list_item(out, NULL, "%s", xml_get(finding, "text"));
        print_remedies(out, told, finding);
    }
    out_list_end(out);
}

/* Its finding follows a service that stops. */
static const xmlNode *finding_of(const xmlNode *service)
{
    const xmlNode *next = xml_next(service, NULL);

    return xml_is(next, "finding") ? next : NULL;
}

static bool only_lacks_promoted(const xmlNode *finding)
{
    return xml_get_true(finding, "active") && xml_get_true(finding, "lacks-promoted");
}

static void print_loss(output_t *out, const xmlNode *service)
{
    g_autofree char *places = places_text(service, NULL);

    if (xml_get_true(service, "depends-on-agent")) {
        out_list_item(out, NULL, "%s depends on a score or attribute that an agent may set only then: %s",
                      xml_id(service), xml_get(service, "text"));
    } else if (only_lacks_promoted(finding_of(service))) {
        out_list_item(out, NULL, "%s keeps running on %s, but is not promoted: %s", xml_id(service), places,
                      xml_get(service, "text"));
    } else if (xml_get_true(finding_of(service), "active")) {
        out_list_item(out, NULL, "Part of %s stays down: %s", xml_id(service), xml_get(service, "text"));
    } else {
        out_list_item(out, NULL, "%s stays down: %s", xml_id(service), xml_get(service, "text"));
    }
}

static void print_losses(output_t *out, const xmlNode *failure)
{
    g_autoptr(GHashTable) told = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    char *name = name_of(failure);

    out_list_begin(out, NULL, NULL, "%s %s", name, verb_of(failure));
    if (!xml_get_true(failure, "quorum")) {
        out_list_item(out, NULL, "%s", xml_get(xml_first(failure, "quorum"), "text"));
    }
    xml_foreach(risk, failure, "risk") {
        out_list_item(out, NULL, "%s", xml_get(risk, "text"));
    }
    xml_foreach(service, failure, "service") {
        if (strcmp(xml_get(service, "outcome"), "stops") == 0) {
            print_loss(out, service);
            print_remedies(out, told, finding_of(service));
        }
    }
    xml_foreach(risk, failure, "risk") {
        if (xml_get(risk, "remedy") != NULL) {
            print_once(out, told, g_strdup(xml_get(risk, "remedy")));
        }
    }
    out_list_end(out);
    g_free(name);
}

static void print_failures(output_t *out, const xmlNode *report)
{
    xml_foreach(failure, report, "failure") {
        if (!xml_get_true(failure, "survives") || xml_first(failure, "risk") != NULL) {
            print_losses(out, failure);
        }
    }
}

static void print_verdict(output_t *out, const xmlNode *report, const char *event)
{
    if (xml_first(report, "failure") == NULL) {
        out_info(out, "No node is online that could fail");
    } else if (xml_get_true(report, "survives")) {
        out_info(out, "All services survive %s%s", event,
                 xml_find(report, "service", "now", "starting") != NULL ? ", once they have started" : "");
        if (xml_find_below(report, "risk", 2) != NULL) {
            out_list_begin(out, NULL, NULL, "None is enabled. Before you enable one");
            print_failures(out, report);
            out_list_end(out);
        }
    } else if (xml_get_true(report, "not-checked")) {
        out_list_begin(out, NULL, NULL, "Not checked whether the services survive %s", event);
        print_failures(out, report);
        out_list_end(out);
    } else {
        out_list_begin(out, NULL, NULL, "Not all services survive %s", event);
        if (xml_find(report, "failure", "survives", "false") == NULL) {
            out_list_item(out, NULL, "What is down now is the only loss");
        }
        print_failures(out, report);
        out_list_end(out);
    }
}

static void print_assumptions(output_t *out, const xmlNode *report, bool all)
{
    if (!all && xml_get(xml_first(report, "assumption"), "code") == NULL) {
        return; /* the notable ones come first */
    }
    out_spacer(out);
    out_list_begin(out, NULL, NULL, "Assumptions");
    xml_foreach(assumption, report, "assumption") {
        if (all || xml_get(assumption, "code") != NULL) {
            out_list_item(out, NULL, "%s", xml_get(assumption, "text"));
        }
    }
    out_list_end(out);
}

/* ---- the table: services by failures ---- */

struct column {
    char *heading;
    GPtrArray *cells; /* char *, one a service */
    size_t width;
};

static char *cell(const xmlNode *service)
{
    const char *outcome = xml_get(service, "outcome");
    bool where = outcome == NULL || strcmp(outcome, "moves") == 0 || strcmp(outcome, "starts") == 0;
    g_autofree char *places = places_text(service, NULL), *promoted = places_text(service, "Promoted");

    if (xml_get_true(service, "depends-on-agent")) {
        return g_strdup("DEPENDS ON AN AGENT");
    }
    if (g_strcmp0(outcome, "stops") == 0) {
        return g_strdup(only_lacks_promoted(finding_of(service)) ? "NOT PROMOTED" : "DOWN");
    }
    if (*promoted != '\0') {
        return g_strdup_printf("%s (promoted: %s)", where ? places : outcome, promoted);
    }
    if (g_strcmp0(xml_get(service, "now"), "down") == 0) {
        return *places == '\0' ? g_strdup("DOWN") : g_strdup_printf("%s (DOWN)", places);
    }
    return g_strdup(where ? places : outcome);
}

/* failure NULL: where the services run now */
static struct column column_of(const xmlNode *report, const xmlNode *failure)
{
    struct column c = {failure != NULL ? name_of(failure) : g_strdup("runs on"),
                       g_ptr_array_new_with_free_func(g_free), 0};
    GHashTable *fates = g_hash_table_new(g_str_hash, g_str_equal);

    c.width = strlen(c.heading);
    xml_foreach(service, failure, "service") {
        g_hash_table_insert(fates, (char *)xml_id(service), service);
    }
    xml_foreach(service, report, "service") {
        const xmlNode *fate = failure != NULL ? g_hash_table_lookup(fates, xml_id(service)) : service;
        char *text = fate != NULL ? cell(fate) : g_strdup("");

        c.width = MAX(c.width, strlen(text));
        g_ptr_array_add(c.cells, text);
    }
    g_hash_table_unref(fates);
    return c;
}

static void clear_column(gpointer data)
{
    struct column *c = data;

    g_free(c->heading);
    g_ptr_array_unref(c->cells);
}

static void print_line(output_t *out, const GArray *columns, guint first, guint end, int row)
{
    GString *line = g_string_new(NULL);

    for (guint i = 0; i < end; i = i == 0 ? first : i + 1) {
        const struct column *c = &g_array_index(columns, struct column, i);
        const char *text = row < 0 ? c->heading : g_ptr_array_index(c->cells, row);

        g_string_append_printf(line, "%-*s  ", (int)c->width, text);
    }
    while (line->len > 0 && line->str[line->len - 1] == ' ') {
        g_string_truncate(line, line->len - 1);
    }
    out_info(out, "%s", line->str);
    g_string_free(line, TRUE);
}

/* Each part repeats the first column, the services' names. */
static void print_columns(output_t *out, const GArray *columns, guint rows)
{
    for (guint first = 1, end; first < columns->len; first = end) {
        size_t width = g_array_index(columns, struct column, 0).width;

        for (end = first; end < columns->len; end++) {
            width += 2 + g_array_index(columns, struct column, end).width;
            if (width > TABLE_WIDTH && end > first) {
                break;
            }
        }
        out_spacer(out);
        for (int row = -1; row < (int)rows; row++) {
            print_line(out, columns, first, end, row);
        }
    }
}

static void print_table(output_t *out, const xmlNode *report)
{
    GArray *columns = g_array_new(FALSE, FALSE, sizeof(struct column));
    struct column names = {g_strdup("If this fails:"), g_ptr_array_new_with_free_func(g_free), 14}, next;

    g_array_set_clear_func(columns, clear_column);
    xml_foreach(service, report, "service") {
        names.width = MAX(names.width, strlen(xml_id(service)));
        g_ptr_array_add(names.cells, g_strdup(xml_id(service)));
    }
    g_array_append_val(columns, names);
    next = column_of(report, NULL);
    g_array_append_val(columns, next);
    xml_foreach(failure, report, "failure") {
        next = column_of(report, failure);
        g_array_append_val(columns, next);
    }
    print_columns(out, columns, names.cells->len);
    g_array_unref(columns);
}

/* ---- the question ---- */

static const char *event_text(char **wanted)
{
    if (wanted[1] == NULL && g_str_has_prefix(wanted[0], "standby:")) {
        return "this standby";
    }
    return wanted[1] != NULL                 ? "each of these failures"
           : *wanted[0] == '\0'              ? "the loss of any one node"
           : strcmp(wanted[0], "pairs") == 0 ? "the loss of any two nodes"
                                             : "this failure";
}

struct daemons {
    const xmlNode *cib;
    live_facts_t *facts;
};

static void consult(diagnosis_t *d, void *arg)
{
    struct daemons *daemons = arg;

    live_facts_free(daemons->facts);
    daemons->facts = live_facts_for(d, daemons->cib);
}

crm_exit_t sim_what_if(output_t *out, const struct sim_what_if *question)
{
    struct daemons daemons = {.cib = question->cib};
    struct rehearsal_input input = {
        .cib = question->cib,
        .model = question->model,
        .now = question->now,
        .sanitized = question->sanitized,
        .quorum = question->quorum,
        .votes = question->votes,
        .may_settle = question->may_settle,
        .consult = question->may_settle ? NULL : consult,
        .arg = &daemons,
    };
    rehearsal_t *r = rehearsal_new(&input);
    GArray *failures = g_array_new(FALSE, FALSE, sizeof(struct rehearsal_failure));
    xmlNode *report = rehearsal_report(r);
    crm_exit_t rc = CRM_EX_OK;

    g_array_set_clear_func(failures, clear_failure);
    for (size_t i = 0; rc == CRM_EX_OK && question->wanted[i] != NULL; i++) {
        rc = choose(out, r, question->wanted[i], failures) ? CRM_EX_OK : CRM_EX_NOSUCH;
    }
    if (rc == CRM_EX_OK && !rehearse_all(r, (const struct rehearsal_failure *)(void *)failures->data,
                                         failures->len, g_get_num_processors(), report)) {
        out_err(out, "--what-if: a process that analysed a failure ended without an answer");
        rc = CRM_EX_SOFTWARE;
    }
    if (rc == CRM_EX_OK && out->kind == OUTPUT_XML) {
        out_xml_copy(out, report);
    } else if (rc == CRM_EX_OK) {
        print_present(out, report);
        print_verdict(out, report, event_text(question->wanted));
        if (question->table) {
            print_table(out, report);
        }
        print_assumptions(out, report, question->table);
    }
    xml_free(report);
    g_array_unref(failures);
    rehearsal_free(r);
    live_facts_free(daemons.facts);
    return rc;
}
