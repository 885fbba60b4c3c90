/* crm_ticket: shows and changes the tickets this site holds. */
#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <libxml/parser.h>

#include "cib/cib_client.h"
#include "lib/common/command/keep.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/score.h"
#include "lib/common/shell_words.h"
#include "lib/common/table_order.h"
#include "lib/common/command/tool.h"
#include "lib/common/xml/xml.h"
#include "tools/cib/print.h"
#include "tools/cib/ticket_xml.h"

#define FORMATS "text,xml"
#define VALUE_LETTERS "dintvxCDGS"
#define NO_STANDBY "         "      /* as wide as "[standby]" */

static struct {
    struct tool_args args;
    gboolean force, quiet;
    char command;                   /* l L w q c G C, 0: none */
    char *ticket, *get, *set, *value, *fallback, *file, *ignored;
    GHashTable *sets;               /* attribute -> value */
    GPtrArray *deletes;             /* attributes */
} opt;

struct site {
    output_t *out;
    cib_t *cib;
    xmlNode *state;                 /* the whole CIB */
    xmlNode *tickets;               /* /cib/status/tickets, or NULL */
};

/* ---- options ---- */

static void set_attribute(const char *name, const char *value)
{
    g_hash_table_replace(opt.sets, g_strdup(name), g_strdup(value));
}

static char short_name(const char *option)
{
    static const struct {
        const char *word;
        char letter;
    } names[] = {
        {"--info", 'l'}, {"--details", 'L'}, {"--raw", 'w'}, {"--query-xml", 'q'}, {"--constraints", 'c'},
        {"--cleanup", 'C'}, {"--grant", 'g'}, {"--revoke", 'r'}, {"--standby", 's'}, {"--activate", 'a'},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        if (strcmp(option, names[i].word) == 0) {
            return names[i].letter;
        }
    }
    return option[1];
}

static gboolean take_command(const gchar *option, const gchar *value, gpointer data, GError **error)
{
    (void)value;
    (void)data;
    (void)error;
    opt.command = short_name(option);
    return TRUE;
}

static gboolean take_change(const gchar *option, const gchar *value, gpointer data, GError **error)
{
    (void)value;
    (void)data;
    (void)error;
    switch (short_name(option)) {
    case 'g':
        set_attribute("granted", "true");
        break;
    case 'r':
        set_attribute("granted", "false");
        break;
    case 's':
        set_attribute("standby", "true");
        break;
    default:
        set_attribute("standby", "false");
        break;
    }
    return TRUE;
}

static gboolean take_get(const gchar *option, const gchar *value, gpointer data, GError **error)
{
    (void)option;
    (void)data;
    (void)error;
    opt.command = 'G';
    g_free(opt.get);
    opt.get = g_strdup(value);
    return TRUE;
}

static gboolean take_delete(const gchar *option, const gchar *value, gpointer data, GError **error)
{
    (void)option;
    (void)data;
    (void)error;
    g_ptr_array_add(opt.deletes, g_strdup(value));
    return TRUE;
}

/* -S and -v come in pairs, in either order. */
static void join_pair(void)
{
    if (opt.set != NULL && opt.value != NULL) {
        set_attribute(opt.set, opt.value);
        g_clear_pointer(&opt.set, g_free);
        g_clear_pointer(&opt.value, g_free);
    }
}

static gboolean take_set(const gchar *option, const gchar *value, gpointer data, GError **error)
{
    (void)option;
    (void)data;
    (void)error;
    g_free(opt.set);
    opt.set = g_strdup(value);
    join_pair();
    return TRUE;
}

static gboolean take_value(const gchar *option, const gchar *value, gpointer data, GError **error)
{
    (void)option;
    (void)data;
    (void)error;
    g_free(opt.value);
    opt.value = g_strdup(value);
    join_pair();
    return TRUE;
}

#define COMMAND(long_name, letter, text) \
    {long_name, letter, G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, take_command, text, NULL}
#define CHANGE(long_name, letter, text) \
    {long_name, letter, G_OPTION_FLAG_NO_ARG, G_OPTION_ARG_CALLBACK, take_change, text, NULL}

static const GOptionEntry queries[] = {
    COMMAND("info", 'l', "Print for each ticket whether it is granted, and when it last was"),
    COMMAND("details", 'L', "Like --info, with every attribute of the ticket's state"),
    COMMAND("raw", 'w', "Print only the tickets' names"),
    COMMAND("query-xml", 'q', "Print the tickets' state as the CIB stores it"),
    COMMAND("constraints", 'c', "Print the constraints by which resources depend on tickets"),
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

static const GOptionEntry commands[] = {
    CHANGE("grant", 'g', "Let this site run the ticket's resources; no other site is asked. Needs --force"),
    CHANGE("revoke", 'r',
           "Take the ticket away, so that each constraint's loss-policy applies. Needs --force"),
    CHANGE("standby", 's', "Stop or demote the ticket's resources in order, without fencing"),
    CHANGE("activate", 'a', "End --standby"),
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

static const GOptionEntry advanced[] = {
    {"get-attr", 'G', 0, G_OPTION_ARG_CALLBACK, take_get, "Print this attribute of the ticket's state",
     "ATTRIBUTE"},
    {"set-attr", 'S', 0, G_OPTION_ARG_CALLBACK, take_set,
     "Give this attribute of the ticket's state the value of -v", "ATTRIBUTE"},
    {"delete-attr", 'D', 0, G_OPTION_ARG_CALLBACK, take_delete,
     "Remove this attribute from the ticket's state", "ATTRIBUTE"},
    COMMAND("cleanup", 'C', "Erase the ticket's state from this site's CIB; a granted one needs --force"),
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

static const GOptionEntry additional[] = {
    {"attr-value", 'v', 0, G_OPTION_ARG_CALLBACK, take_value, "What --set-attr stores", "VALUE"},
    {"default", 'd', 0, G_OPTION_ARG_STRING, &opt.fallback,
     "What --get-attr prints when the attribute is not set", "VALUE"},
    {"force", 'f', 0, G_OPTION_ARG_NONE, &opt.force,
     "Allow granting and revoking, and changes without quorum", NULL},
    {"ticket", 't', 0, G_OPTION_ARG_STRING, &opt.ticket, "Ticket to work on (default for queries: all)",
     "ID"},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

static const GOptionEntry deprecated[] = {
    {"set-name", 'n', 0, G_OPTION_ARG_STRING, &opt.ignored, "Has no effect", "ID"},
    {"nvpair", 'i', 0, G_OPTION_ARG_STRING, &opt.ignored, "Has no effect", "ID"},
    {"xml-file", 'x', G_OPTION_FLAG_HIDDEN, G_OPTION_ARG_FILENAME, &opt.file, NULL, NULL},
    {"quiet", 'Q', 0, G_OPTION_ARG_NONE, &opt.quiet, "Has no effect: --get-attr prints only the value anyway",
     NULL},
    {NULL, 0, 0, 0, NULL, NULL, NULL},
};

static const char examples[] =
    "Examples:\n\n"
    "All tickets, with all that is known of them:\n\n\tcrm_ticket --details\n\n"
    "The XML of 'ticketA':\n\n\tcrm_ticket --ticket ticketA --query-xml\n\n"
    "What depends on 'ticketA':\n\n\tcrm_ticket --ticket ticketA --constraints\n\n"
    "Give 'ticketA' to this cluster site, and take it away:\n\n"
    "\tcrm_ticket --ticket ticketA --grant\n\tcrm_ticket --ticket ticketA --revoke\n\n"
    "Stop or demote what depends on 'ticketA' gracefully, without the loss-policies,\nand go back:\n\n"
    "\tcrm_ticket --ticket ticketA --standby\n\tcrm_ticket --ticket ticketA --activate\n\n"
    "Read, set and delete an attribute of 'ticketA':\n\n"
    "\tcrm_ticket --ticket ticketA --get-attr granted\n"
    "\tcrm_ticket --ticket ticketA --set-attr standby --attr-value true\n"
    "\tcrm_ticket --ticket ticketA --delete-attr granted\n\n"
    "Forget all about 'ticketA' at this site:\n\n\tcrm_ticket --ticket ticketA --cleanup\n";

/* ---- what there is ---- */

static crm_exit_t fail(const struct site *site, crm_exit_t status, const char *text)
{
    out_tool_err(site->out, "%s", text);
    return status;
}

static crm_exit_t fail_rc(const struct site *site, int rc, const char *text)
{
    out_tool_err(site->out, "%s: %s", text, pcmk_strerror(rc));
    return pcmk_rc_to_exit(rc);
}

static crm_exit_t no_such_ticket(const struct site *site)
{
    out_tool_err(site->out, "No such ticket '%s'", opt.ticket);
    return CRM_EX_NOSUCH;
}

static void add_constraints(GHashTable *ids, const xmlNode *parent)
{
    xml_foreach(child, parent, NULL) {
        const char *id = xml_is(child, "rsc_ticket") ? xml_get(child, "ticket") : NULL;

        if (id != NULL && !g_hash_table_contains(ids, id)) {
            g_hash_table_insert(ids, (gpointer)id, NULL);
        }
    }
}

/* Tickets that have a state or that constraints name: id -> <ticket_state>, NULL when it has none. The order
 * of iteration is the one users know. Later entries of a ticket are merged into its first, as the scheduler
 * reads them. */
static GHashTable *all_tickets(const struct site *site)
{
    GHashTable *ids = g_hash_table_new(table_order_hash, g_str_equal);

    xml_foreach(state, site->tickets, "ticket_state") {
        const char *id = xml_id(state);

        if (id == NULL || *id == '\0') {
            continue;
        }
        xmlNode *earlier = g_hash_table_lookup(ids, id);

        if (earlier != NULL) {
            xml_copy_attrs(earlier, state);
        } else {
            g_hash_table_insert(ids, (gpointer)id, state);
        }
    }
    add_constraints(ids, xml_first(xml_first(site->state, "configuration"), "constraints"));
    return ids;
}

/* The entries of --ticket, as copies below an element of that name. Normally there is at most one. */
static xmlNode *ticket_states(const struct site *site, const char *name)
{
    xmlNode *states = xml_new(name);

    xml_foreach(state, site->tickets, "ticket_state") {
        if (g_strcmp0(xml_id(state), opt.ticket) == 0) {
            xml_add_copy(states, state);
        }
    }
    return states;
}

static bool has_several(const xmlNode *states)
{
    return states->children != states->last;
}

/* ---- printing ---- */

static const char *time_text(const char *seconds, char text[32])
{
    time_t when = (time_t)int_parse(seconds, 0);

    if (ctime_r(&when, text) == NULL) {
        return seconds;
    }
    text[strcspn(text, "\n")] = '\0';
    return text;
}

static void add_detail(GString *line, const char *name, const char *value)
{
    char when[32];

    g_string_append_printf(line, "%s%s=", line->len > 0 ? ", " : "", name);
    if (strcmp(name, "last-granted") == 0 || strcmp(name, "expires") == 0) {
        g_string_append_printf(line, "'%s'", time_text(value, when));
    } else {
        g_string_append(line, value);
    }
}

/* All attributes of the state but its id, "a=1, b=2"; in the order of a hash as for tickets. */
static char *details_text(const xmlNode *state)
{
    GHashTable *attributes = g_hash_table_new(table_order_hash, g_str_equal);
    GString *line = g_string_new(NULL);
    GHashTableIter iter;
    gpointer name;

    for (const xmlAttr *a = state != NULL ? state->properties : NULL; a != NULL; a = a->next) {
        if (strcmp((const char *)a->name, "id") != 0) {
            g_hash_table_add(attributes, (gpointer)a->name);
        }
    }
    g_hash_table_iter_init(&iter, attributes);
    while (g_hash_table_iter_next(&iter, &name, NULL)) {
        add_detail(line, name, xml_get(state, name));
    }
    g_hash_table_destroy(attributes);
    return g_string_free(line, FALSE);
}

static void print_ticket(const struct site *site, const char *id, const xmlNode *state)
{
    const char *last_granted = xml_get(state, "last-granted");
    GString *line;
    char when[32];

    if (site->out->kind == OUTPUT_XML) {
        ticket_xml_summary(site->out, id, state, last_granted != NULL ? time_text(last_granted, when) : NULL);
        return;
    }
    line = g_string_new(id);
    if (opt.command != 'w') {
        g_string_append_printf(line, "\t%s %s", xml_get_true(state, "granted") ? "granted" : "revoked",
                               xml_get_true(state, "standby") ? "[standby]" : NO_STANDBY);
    }
    if (opt.command == 'L') {
        char *details = details_text(state);

        if (*details != '\0') {
            g_string_append_printf(line, " (%s)", details);
        }
        g_free(details);
    } else if (opt.command == 'l' && last_granted != NULL) {
        g_string_append_printf(line, " last-granted='%s'", time_text(last_granted, when));
    }
    out_info(site->out, "%s", line->str);
    g_string_free(line, TRUE);
}

static crm_exit_t show_tickets(const struct site *site)
{
    GHashTable *ids = all_tickets(site);
    crm_exit_t status = CRM_EX_OK;
    GHashTableIter iter;
    gpointer id, state;

    if (opt.ticket != NULL) {
        if (g_hash_table_lookup_extended(ids, opt.ticket, &id, &state)) {
            print_ticket(site, id, state);
        } else {
            status = no_such_ticket(site);
        }
    } else {
        g_hash_table_iter_init(&iter, ids);
        while (g_hash_table_iter_next(&iter, &id, &state)) {
            print_ticket(site, id, state);
        }
    }
    g_hash_table_destroy(ids);
    return status;
}

static void print_xml(const struct site *site, const char *heading, const xmlNode *xml)
{
    char *text = xml_text_pretty(xml);

    out_indented(site->out, "%s XML:\n\n%s", heading, text != NULL ? text : "");
    free(text);
}

static crm_exit_t show_state_xml(const struct site *site)
{
    XML_AUTO xmlNode *states = ticket_states(site, "xpath-query");
    const xmlNode *of_ticket = has_several(states) ? states : xml_first(states, NULL);
    const xmlNode *found = opt.ticket == NULL ? site->tickets : of_ticket;

    if (found == NULL) {
        return fail_rc(site, -ENXIO, "Could not query ticket XML");
    }
    print_xml(site, "State", found);
    ticket_xml_states(site->out, found);
    return CRM_EX_OK;
}

static crm_exit_t show_constraints(const struct site *site)
{
    const xmlNode *constraints = xml_first(xml_first(site->state, "configuration"), "constraints"),
                  *only = NULL;
    XML_AUTO xmlNode *found = xml_new("xpath-query");
    unsigned n = 0;

    xml_foreach(constraint, constraints, "rsc_ticket") {
        if (opt.ticket == NULL || g_strcmp0(xml_get(constraint, "ticket"), opt.ticket) == 0) {
            only = xml_add_copy(found, constraint);
            n++;
        }
    }
    if (n == 0) {
        return fail_rc(site, -ENXIO, "Could not show ticket constraints");
    }
    print_xml(site, "Constraints", n == 1 ? only : found);
    ticket_xml_constraints(site->out, found);
    return CRM_EX_OK;
}

static crm_exit_t show_attribute(const struct site *site)
{
    const char *value;

    if (opt.ticket == NULL) {
        return fail(site, CRM_EX_NOSUCH, "Must supply ticket ID with -t");
    }
    g_autoptr(GHashTable) ids = all_tickets(site);

    value = strcmp(opt.get, "id") == 0 ? NULL : xml_get(g_hash_table_lookup(ids, opt.ticket), opt.get);
    if (value == NULL) {
        value = opt.fallback;
    }
    if (value == NULL) {
        return CRM_EX_NOSUCH;
    }
    out_info(site->out, "%s", value);
    ticket_xml_attribute(site->out, opt.ticket, opt.get, value);
    return CRM_EX_OK;
}

/* ---- changing ---- */

static uint32_t call_options(void)
{
    return opt.force ? CIB_OPT_QUORUM_OVERRIDE : 0;
}

static void warn_before_grant(const struct site *site)
{
    print_objection(site->out,
                    "If another site holds '%s', granting it here lets its resources run at both sites.\n"
                    "crm_ticket sees only this site. Check the others, then add --force.",
                    opt.ticket);
}

static void warn_before_revoke(const struct site *site)
{
    g_autofree char *word = shell_word(opt.ticket);

    print_objection(site->out,
                    "Without '%s', the resources that depend on it follow their loss-policy, which may fence "
                    "nodes.\n\n"
                    "To list their constraints:\n"
                    "crm_ticket --ticket %s --constraints\n\n"
                    "To stop or demote them first, without fencing:\n"
                    "crm_ticket --ticket %s --standby\n\n"
                    "To revoke the ticket now, add --force.",
                    opt.ticket, word, word);
}

static crm_exit_t clean_up(const struct site *site)
{
    if (opt.ticket == NULL) {
        return fail(site, CRM_EX_USAGE, "Must supply ticket ID with -t");
    }
    XML_AUTO xmlNode *states = ticket_states(site, "status");
    g_autoptr(GHashTable) ids = all_tickets(site);
    const xmlNode *state = g_hash_table_lookup(ids, opt.ticket);

    if (states->children == NULL) {
        return g_hash_table_contains(ids, opt.ticket) || opt.force ? CRM_EX_OK : no_such_ticket(site);
    }
    if (!opt.force && xml_get_true(state, "granted")) {
        warn_before_revoke(site);
        return CRM_EX_INSUFFICIENT_PRIV;
    }
    int rc = cib_delete(site->cib, "status", states, call_options());

    if (rc != 0) {
        return fail_rc(site, rc, "Could not clean up ticket");
    }
    out_info(site->out, "Cleaned up %s", opt.ticket);
    return CRM_EX_OK;
}

/* Granting and revoking are for those who know what they do. */
static bool change_allowed(const struct site *site)
{
    const char *granted = g_hash_table_lookup(opt.sets, "granted");
    bool deleted = false;

    for (guint i = 0; i < opt.deletes->len; i++) {
        deleted = deleted || strcmp(opt.deletes->pdata[i], "granted") == 0;
    }
    if (opt.force || (granted == NULL && !deleted)) {
        return true;
    }
    if (bool_true(granted)) {
        warn_before_grant(site);
    } else {
        warn_before_revoke(site);
    }
    fail(site, CRM_EX_INSUFFICIENT_PRIV, "Ticket modification not allowed");
    return false;
}

static crm_exit_t check_names(const struct site *site)
{
    GHashTableIter iter;
    gpointer name;

    /* The request would meet another ticket. */
    if (g_hash_table_contains(opt.sets, "id") ||
        g_ptr_array_find_with_equal_func(opt.deletes, "id", g_str_equal, NULL)) {
        return fail(site, CRM_EX_USAGE, "The id of a ticket cannot be changed");
    }
    g_hash_table_iter_init(&iter, opt.sets);
    while (g_hash_table_iter_next(&iter, &name, NULL)) {
        if (xmlValidateNCName((const xmlChar *)name, 0) != 0) {
            out_tool_err(site->out, "'%s' cannot be the name of an attribute", (const char *)name);
            return CRM_EX_USAGE;
        }
    }
    return CRM_EX_OK;
}

static void set_attributes(xmlNode *state, bool was_granted)
{
    GHashTableIter iter;
    gpointer name, value;

    g_hash_table_iter_init(&iter, opt.sets);
    while (g_hash_table_iter_next(&iter, &name, &value)) {
        xml_set(state, name, value);
        if (strcmp(name, "granted") == 0 && !was_granted && bool_true(value)) {
            xml_set_int(state, "last-granted", (long long)time(NULL));
        }
    }
}

static int replace_state(const struct site *site, const xmlNode *old)
{
    XML_AUTO xmlNode *state = xml_copy(old);

    for (guint i = 0; i < opt.deletes->len; i++) {
        xml_unset(state, opt.deletes->pdata[i]);
    }
    set_attributes(state, xml_get_true(old, "granted"));
    return cib_replace(site->cib, "status", state, call_options());
}

/* Only a replacement can delete an attribute. But it undoes what others have changed since the query, and
 * makes all nodes join again, so any other change sends only its own attributes. */
static int write_state(const struct site *site, const xmlNode *old)
{
    if (old != NULL && opt.deletes->len > 0) {
        return replace_state(site, old);
    }
    if (g_hash_table_size(opt.sets) == 0) {
        return 0;
    }
    XML_AUTO xmlNode *status = xml_new("status");
    xmlNode *state = xml_add(xml_add(status, "tickets"), "ticket_state");

    xml_set(state, "id", opt.ticket);
    set_attributes(state, xml_get_true(old, "granted"));
    return cib_modify(site->cib, "status", status, call_options());
}

static crm_exit_t modify(const struct site *site)
{
    crm_exit_t status;
    int rc;

    if (opt.ticket == NULL) {
        return fail(site, CRM_EX_USAGE, "Must supply ticket ID with -t");
    }
    if (opt.value != NULL) {
        out_tool_err(site->out, "Must supply attribute name with -S for -v %s", opt.value);
        return CRM_EX_USAGE;
    }
    status = check_names(site);
    if (status != CRM_EX_OK) {
        return status;
    }
    if (!change_allowed(site)) {
        return CRM_EX_INSUFFICIENT_PRIV;
    }
    XML_AUTO xmlNode *states = ticket_states(site, "status");

    if (has_several(states)) {
        out_tool_err(site->out, "The status has several entries for '%s': remove them with --cleanup",
                     opt.ticket);
        return CRM_EX_NOSUCH;
    }
    rc = write_state(site, xml_first(states, NULL));
    if (rc == -PCMK_ERR_NO_QUORUM && !opt.force) {
        print_objection(site->out, "Use --force to ignore quorum");
    }
    return rc == 0 ? CRM_EX_OK : fail_rc(site, rc, "Could not modify ticket");
}

/* ---- main ---- */

static crm_exit_t run_command(const struct site *site)
{
    switch (opt.command) {
    case 'l':
    case 'L':
    case 'w':
        return show_tickets(site);
    case 'q':
        return show_state_xml(site);
    case 'c':
        return show_constraints(site);
    case 'G':
        return show_attribute(site);
    case 'C':
        return clean_up(site);
    default:
        break;
    }
    if (g_hash_table_size(opt.sets) + opt.deletes->len > 0) {
        return modify(site);
    }
    if (opt.set != NULL) {
        out_tool_err(site->out, "Must supply value with -v for -S %s", opt.set);
        return CRM_EX_USAGE;
    }
    return fail(site, CRM_EX_USAGE, "Must supply a command");
}

static crm_exit_t run(output_t *out)
{
    bool queries_file = opt.file != NULL && opt.command != 0 && opt.command != 'C';
    struct site site = {.out = out, .cib = queries_file ? cib_new_file(opt.file) : cib_new()};
    crm_exit_t status = CRM_EX_OK;
    int rc = cib_connect(site.cib, "crm_ticket", CIB_CHANNEL_RW);

    if (rc != 0) {
        status = fail_rc(&site, rc, "Could not connect to the CIB");
    } else if ((rc = cib_query(site.cib, NULL, CIB_OPT_SCOPE_LOCAL, &site.state)) != 0) {
        status = fail_rc(&site, rc, "Could not get local CIB");
    } else {
        site.tickets = xml_first(xml_first(site.state, "status"), "tickets");
        status = run_command(&site);
        rc = cib_disconnect(site.cib);
        if (rc != 0 && status == CRM_EX_OK) {
            status = fail_rc(&site, rc, "Could not save the CIB");
        }
    }
    keep_until_exit(site.state);
    cib_free(site.cib);
    return status;
}

static void add_options(GOptionContext *context)
{
    g_option_context_set_description(context, examples);
    tool_add_group(context, "queries", "Queries:", "Help on the queries", queries);
    tool_add_group(context, "commands", "Commands:", "Help on the commands", commands);
    tool_add_group(context, "advanced", "Advanced Options:", "Help on a ticket's attributes", advanced);
    tool_add_group(context, "additional", "Additional Options:", "Help on the other options", additional);
    tool_add_group(context, "deprecated", "Deprecated Options:", "Help on outdated options", deprecated);
}

int main(int argc, char **argv)
{
    static const char summary[] = "Show and change the tickets that let this site run resources";
    GOptionContext *context = tool_context(&opt.args, FORMATS, NULL, summary, 0);
    crm_exit_t status;

    opt.sets = g_hash_table_new_full(table_order_hash, g_str_equal, g_free, g_free);
    opt.deletes = g_ptr_array_new_with_free_func(g_free);
    add_options(context);
    status = tool_parse(context, &opt.args, argc, argv, VALUE_LETTERS, NULL);
    g_option_context_free(context);
    if (status == CRM_EX_OK) {
        status = tool_run(&opt.args, FORMATS, run);
    }
    g_hash_table_destroy(opt.sets);
    g_ptr_array_free(opt.deletes, TRUE);
    tool_args_clear(&opt.args);
    daemon_exit(status);
}
