/* crm_simulate --what-if: what would stay down if a node failed now? */
#include "config.h"
#include "tools/simulate/crm_simulate.h"

#include <string.h>
#include <glib.h>

#include "pacemaker/common/xml.h"
#include "pengine/rehearsal/rehearsal_run.h"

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

/* The nodes of a list, each once; NULL: one is not there. */
static GPtrArray *read_nodes(output_t *out, const rehearsal_t *r, const char *list)
{
    char **names = g_strsplit(list, ",", 0);
    GPtrArray *nodes = g_ptr_array_new();

    for (size_t i = 0; nodes != NULL && names[i] != NULL; i++) {
        const char *node = rehearsal_find_node(r, names[i]);

        if (node == NULL) {
            out_err(out, "--what-if: no node named '%s' is online", names[i]);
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

/* Of two nodes either may fence the other. */
static bool one_link(output_t *out, const rehearsal_t *r, const char *list, GArray *failures)
{
    GPtrArray *side = read_nodes(out, r, list), *lost;
    struct rehearsal_failure *failure;

    if (side == NULL) {
        return false;
    }
    if (rehearsal_two_nodes(r)) {
        all_nodes(r, failures);
        g_ptr_array_unref(side);
        return true;
    }
    lost = rehearsal_parted(r, (const char *const *)side->pdata, side->len);
    add_failure(failures, (const char *const *)lost->pdata, lost->len, NULL);
    g_ptr_array_unref(lost);
    failure = &g_array_index(failures, struct rehearsal_failure, failures->len - 1);
    failure->link = true;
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

/* "node1+node2", "link to node1", "all links" or "ticket T" */
static char *name_of(const xmlNode *failure)
{
    const xmlNode *link = xml_first(failure, "link"), *revoked = xml_first(failure, "revoked");
    GString *name = g_string_new(NULL);

    if (revoked != NULL) {
        g_string_append_printf(name, "ticket %s", xml_get(revoked, "ticket"));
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

    return xml_first(failure, "revoked") != NULL ? "is revoked" : several ? "fail" : "fails";
}

static char *places_text(const xmlNode *service)
{
    GString *text = g_string_new(NULL);

    xml_foreach(place, service, "place") {
        g_string_append_printf(text, "%s%s", text->len > 0 ? "," : "", xml_get(place, "node"));
    }
    return g_string_free(text, FALSE);
}

static void print_losses(output_t *out, const xmlNode *failure)
{
    char *name = name_of(failure);

    out_list_begin(out, NULL, NULL, "%s %s", name, verb_of(failure));
    xml_foreach(service, failure, "service") {
        if (strcmp(xml_get(service, "outcome"), "stops") == 0) {
            out_list_item(out, NULL, "%s stays down: %s", xml_id(service), xml_get(service, "text"));
        }
    }
    out_list_end(out);
    g_free(name);
}

static void print_verdict(output_t *out, const xmlNode *report, const char *event)
{
    if (xml_first(report, "failure") == NULL) {
        out_info(out, "No node is online that could fail");
    } else if (xml_get_true(report, "survives")) {
        out_info(out, "All services survive %s", event);
    } else {
        out_list_begin(out, NULL, NULL, "Not all services survive %s", event);
        xml_foreach(failure, report, "failure") {
            if (!xml_get_true(failure, "survives")) {
                print_losses(out, failure);
            }
        }
        out_list_end(out);
    }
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

    return outcome == NULL || strcmp(outcome, "moves") == 0 || strcmp(outcome, "starts") == 0
               ? places_text(service)
               : g_strdup(strcmp(outcome, "stops") == 0 ? "DOWN" : outcome);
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
    out_spacer(out);
    out_list_begin(out, NULL, NULL, "Assumptions");
    xml_foreach(assumption, report, "assumption") {
        out_list_item(out, NULL, "%s", xml_get(assumption, "text"));
    }
    out_list_end(out);
}

/* ---- the question ---- */

static const char *event_text(char **wanted)
{
    return wanted[1] != NULL                 ? "each of these failures"
           : *wanted[0] == '\0'              ? "the loss of any one node"
           : strcmp(wanted[0], "pairs") == 0 ? "the loss of any two nodes"
                                             : "this failure";
}

crm_exit_t sim_what_if(output_t *out, const struct sim_what_if *question)
{
    struct rehearsal_input input = {
        .cib = question->cib,
        .model = question->model,
        .now = question->now,
        .sanitized = question->sanitized,
        .quorum = question->quorum,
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
        out_err(out, "--what-if: a process that rehearsed a failure ended without an answer");
        rc = CRM_EX_SOFTWARE;
    }
    if (rc == CRM_EX_OK && out->kind == OUTPUT_XML) {
        out_xml_copy(out, report);
    } else if (rc == CRM_EX_OK) {
        print_verdict(out, report, event_text(question->wanted));
        if (question->table) {
            print_table(out, report);
        }
    }
    xml_free(report);
    g_array_unref(failures);
    rehearsal_free(r);
    return rc;
}
