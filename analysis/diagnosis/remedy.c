/* The commands of remedies, and the conditions on which they are safe (remedy.h). */
#include "analysis/diagnosis/remedy.h"

#include <glib.h>
#include <string.h>

#include "lib/common/shell_words.h"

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
        [REMEDY_CONFIRM] = "stonith_admin",
        [REMEDY_GRANT] = "crm_ticket",
        [REMEDY_ACTIVATE] = "crm_ticket",
    };

    g_string_append(line, r->kind == REMEDY_OUTSIDE ? r->command : beginnings[r->kind]);
    add(line, "-r", r->resource);
    add(line, r->kind == REMEDY_CONFIRM ? "--confirm" : "-N", r->node);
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

char *remedy_command(const struct remedy *remedy)
{
    GString *line = g_string_new(NULL);

    for (; remedy != NULL; remedy = remedy->next) {
        add_command(line, remedy);
        g_string_append(line, remedy->next != NULL ? " && " : "");
    }
    return g_string_free(line, FALSE);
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

char *remedy_condition(const struct remedy *remedy)
{
    if (remedy->only_if != NULL) {
        return g_strdup(remedy->only_if);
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
