/* The commands of remedies, and the conditions on which they are safe (remedy.h). */
#include "analysis/diagnosis/remedy.h"

#include <glib.h>
#include <string.h>

#include "lib/common/shell_words.h"
#include "lib/common/text.h"
#include "pengine/model/pe.h"

/* ---- the commands of quorate ---- */

/* Not an orphan, a numbered instance, or what the cluster has made for a bundle or a guest. */
static bool is_configured(const pe_sched *s, const char *id)
{
    g_autofree char *instance = g_strconcat(id, ":0", NULL);
    const pe_rsc *r = pe_rsc_by_id(s, instance) != NULL ? pe_rsc_by_id(s, instance) : pe_rsc_by_id(s, id);

    if (r == NULL || r->orphan || !same_text(xml_id(r->xml), id)) {
        return false;
    }
    bool is_of_guest = r->is_conn && r->container != NULL;

    return !is_of_guest && (r->parent == NULL || r->parent->variant != PE_BUNDLE);
}

static bool sets(const struct remedy *r, const char *name, bool value)
{
    return same_text(r->name, name) && r->value != NULL && bool_parse(r->value) == value;
}

static struct guarded_command for_resource(const struct remedy *r, const pe_sched *s)
{
    struct guarded_command command = {.resource = r->resource};

    if (r->resource == NULL || !is_configured(s, r->resource)) {
        return (struct guarded_command){};
    }
    const pe_node *n = r->node != NULL ? pe_node_by_name(s, r->node) : NULL;

    if (r->kind == REMEDY_CLEAR) {
        command.kind = COMMAND_CLEAR;
    } else if (r->kind == REMEDY_CLEANUP) {
        /* only crm_resource reaches the history of a node that is offline */
        command.kind = n == NULL || n->online ? COMMAND_CLEANUP : COMMAND_NONE;
    } else if (same_text(r->name, "target-role") && same_text(r->value, "Started")) {
        command.kind = COMMAND_START;
    } else if (sets(r, "is-managed", true) || sets(r, "maintenance", false)) {
        command.kind = COMMAND_MAINTENANCE_OFF;
    }
    return command;
}

/* A chain moves a setting to its right place. */
struct guarded_command remedy_guarded(const struct remedy *remedy, const pe_sched *s)
{
    if (remedy->next != NULL) {
        return (struct guarded_command){};
    }
    switch (remedy->kind) {
    case REMEDY_META:
    case REMEDY_CLEAR:
    case REMEDY_CLEANUP: return for_resource(remedy, s);
    case REMEDY_CONFIRM: return (struct guarded_command){COMMAND_CONFIRM_OFF, .node = remedy->node};
    case REMEDY_OPTION:
        return (struct guarded_command){
            .kind = sets(remedy, "maintenance-mode", false) ? COMMAND_MAINTENANCE_OFF : COMMAND_NONE};
    case REMEDY_NODE_ATTRIBUTE:
        return (struct guarded_command){sets(remedy, "standby", false)       ? COMMAND_UNSTANDBY
                                        : sets(remedy, "maintenance", false) ? COMMAND_MAINTENANCE_OFF
                                                                             : COMMAND_NONE,
                                        .node = remedy->node};
    default: return (struct guarded_command){};
    }
}

static char *guarded_text(struct guarded_command command, const pe_sched *s)
{
    static const char *const beginnings[] = {
        [COMMAND_START] = "quorate start",
        [COMMAND_CLEANUP] = REMEDY_CLEANUP_COMMAND,
        [COMMAND_CLEAR] = "quorate clear",
        [COMMAND_UNSTANDBY] = "quorate unstandby",
        [COMMAND_MAINTENANCE_OFF] = "quorate maintenance off",
        [COMMAND_CONFIRM_OFF] = "quorate confirm-off",
    };
    const char *name = command.node != NULL ? command.node : command.resource;

    if (name == NULL) {
        return g_strdup(beginnings[command.kind]);
    }
    bool is_ambiguous =
        command.kind == COMMAND_MAINTENANCE_OFF && pe_node_by_name(s, name) != NULL && is_configured(s, name);
    g_autofree char *named = g_strconcat(!is_ambiguous          ? ""
                                         : command.node != NULL ? "node="
                                                                : "resource=",
                                         name, NULL);
    g_autofree char *word = shell_word(named);

    return g_strjoin(name[0] == '-' ? " -- " : " ", beginnings[command.kind], word, NULL);
}

/* ---- the commands of other tools ---- */

/* before: words that need no quotes. Nothing is added without a value. */
static void add(GString *line, const char *before, const char *value)
{
    if (value != NULL) {
        g_autofree char *word = shell_word(value);

        g_string_append_printf(line, " %s %s", before, word);
    }
}

static void add_setting(GString *line, const char *option, const struct remedy *r)
{
    add(line, option, r->name);
    add(line, "-l", r->kind != REMEDY_NODE_ATTRIBUTE ? NULL : r->is_transient ? "reboot" : "forever");
    add(line, "-v", r->value);
    add(line, "-i", r->pair);
}

static void add_command(GString *line, const struct remedy *r)
{
    static const char *const beginnings[] = {
        [REMEDY_OPTION] = "crm_attribute",
        [REMEDY_NODE_ATTRIBUTE] = "crm_attribute",
        [REMEDY_META] = "crm_resource",
        [REMEDY_PARAMETER] = "crm_resource",
        [REMEDY_MODIFY] = "cibadmin --modify",
        [REMEDY_EXTEND] = "cibadmin --modify --allow-create -o resources",
        [REMEDY_DELETE] = "cibadmin --delete",
        [REMEDY_CONSTRAIN] = "cibadmin --create -o constraints",
        [REMEDY_CLEAR] = "crm_resource --clear",
        [REMEDY_CLEANUP] = "crm_resource --cleanup",
        [REMEDY_REFRESH] = "crm_resource --refresh",
        [REMEDY_GRANT] = "crm_ticket",
        [REMEDY_ACTIVATE] = "crm_ticket",
    };

    g_string_append(line, r->kind == REMEDY_OUTSIDE ? r->command : beginnings[r->kind]);
    add(line, "-r", r->resource);
    add(line, "-N", r->node);
    add(line, "-t", r->section);
    add(line, "--xml-text", r->xml);
    switch (r->kind) {
    case REMEDY_OPTION:
    case REMEDY_NODE_ATTRIBUTE: add_setting(line, "-n", r); break;
    case REMEDY_META: add_setting(line, "--meta -p", r); break;
    case REMEDY_PARAMETER: add_setting(line, "-p", r); break;
    case REMEDY_GRANT:
    case REMEDY_ACTIVATE:
        add(line, "--ticket", r->name);
        g_string_append(line, r->kind == REMEDY_GRANT ? " --grant --force" : " --activate");
        break;
    default: break;
    }
}

char *remedy_command(const struct remedy *remedy, const pe_sched *s)
{
    if (remedy_guarded(remedy, s).kind != COMMAND_NONE) {
        return guarded_text(remedy_guarded(remedy, s), s);
    }
    GString *line = g_string_new(NULL);

    for (; remedy != NULL; remedy = remedy->next) {
        add_command(line, remedy);
        g_string_append(line, remedy->next != NULL ? " && " : "");
    }
    return g_string_free(line, FALSE);
}

/* ---- conditions and effects ---- */

const char *remedy_rough_effect(const struct remedy *remedy, const pe_sched *s)
{
    for (uint32_t i = 0; remedy->kind != REMEDY_OUTSIDE && i < s->nodes.n; i++) {
        if (s->nodes.v[i]->running.n > 0) {
            return "may interrupt running resources";
        }
    }
    return NULL;
}

static const char *condition_of_setting(const char *name)
{
    static const char *const unmanaging[] = {"maintenance-mode", "maintenance", "is-managed", NULL};
    static const char *const disabling[] = {"target-role", "stop-all-resources", NULL};

    if (g_strv_contains(unmanaging, name)) {
        return AFTER_WORK_BY_HAND;
    }
    return g_strv_contains(disabling, name) ? "nobody runs the service or works on its data by hand" : NULL;
}

/* For a node that is online, a probe follows. For one that is offline, the command releases the claims. */
static char *condition_of_forgetting(const struct remedy *r)
{
    if (r->node == NULL) {
        return NULL;
    }
    return g_strdup_printf("%s is still online, or %s is stopped there for certain", r->node,
                           r->resource != NULL ? r->resource : "everything");
}

char *remedy_condition(const struct remedy *remedy, const pe_sched *s)
{
    if (remedy->only_if != NULL) {
        return g_strdup(remedy->only_if);
    }
    switch (remedy_guarded(remedy, s).kind) {
    case COMMAND_MAINTENANCE_OFF: return g_strdup("all work by hand is over"); /* it probes first */
    case COMMAND_CLEANUP: return NULL;                                         /* it names no node */
    default: break;
    }
    switch (remedy->kind) {
    case REMEDY_CONFIRM: return g_strdup("it is switched off for certain");
    case REMEDY_GRANT:
    case REMEDY_ACTIVATE: return g_strdup("no other site holds it");
    case REMEDY_CLEANUP:
    case REMEDY_REFRESH: return condition_of_forgetting(remedy);
    case REMEDY_OPTION:
    case REMEDY_NODE_ATTRIBUTE:
    case REMEDY_META: return g_strdup(condition_of_setting(remedy->name));
    /* Whoever guesses at what was meant sets only_if. */
    case REMEDY_PARAMETER:
    case REMEDY_MODIFY:
    case REMEDY_DELETE:
    case REMEDY_OUTSIDE:
    /* These move a resource at most, and the cluster stops it before it starts it. */
    case REMEDY_EXTEND:
    case REMEDY_CONSTRAIN:
    case REMEDY_CLEAR: break;
    }
    return NULL;
}
