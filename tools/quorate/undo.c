/* The subcommand undo, and the record that every other change leaves for it. */
#include "config.h"
#include "tools/quorate/reconfigure.h"

#include <stdio.h>

#include "cib/document/compare.h"
#include "lib/common/daemon/local_time.h"
#include "lib/common/results.h"
#include "lib/common/shell_words.h"
#include "tools/configuration/undo.h"

/* Such as "move db alpha". */
static char *command_of(const struct invocation *call)
{
    g_autofree char *words = shell_command((const char *const *)call->words);

    return g_strchomp(g_strjoin(" ", call->subcommand->name, words, NULL));
}

/* The latest record of another command that this one has replaced, and its own last one; or NULL. */
static xmlNode *earlier, *saved;

static xmlNode *load(void)
{
    g_autofree char *ignored = NULL;

    return undo_load(&ignored);
}

/* Administrators share an account, so another command may save its record while this one runs. */
static void note_earlier(void)
{
    XML_AUTO xmlNode *present = load();

    if (saved == NULL || present == NULL || !tree_equal(present, saved)) {
        xml_free(earlier);
        earlier = g_steal_pointer(&present);
    }
}

static void save(xmlNode *record)
{
    g_autofree char *error = NULL;

    if (!undo_save(record, &error)) {
        fprintf(stderr, "quorate: %s\n", error);
    }
}

void undo_remember(const struct invocation *call, const struct own_writes *own)
{
    if (call->subcommand->keeps_undo) {
        return;
    }
    if (call->subcommand == &subcommand_undo) {
        /* After a write that has only stopped resources, the undo can still be tried again. */
        if (!tree_equal(own->found, own->made)) {
            undo_forget();
        }
        return;
    }
    note_earlier();
    g_autofree char *command = command_of(call);
    XML_AUTO xmlNode *record = undo_record_new(own->found, own->made, command, local_time_now().epoch);

    save(record);
    xml_free(saved);
    saved = load();
}

void undo_restore_earlier(void)
{
    note_earlier();
    if (earlier != NULL) {
        save(earlier);
    } else {
        undo_forget();
    }
}

static xmlNode *wanted_by_record(plan_t *plan, const xmlNode *present, void *record)
{
    g_autofree char *error = NULL;
    xmlNode *wanted = record != NULL ? undo_record_revert(record, present, &error) : NULL;

    if (error != NULL) {
        plan_refuse(plan, undo_record_is_empty(record) ? OBSTACLE_NOT_APPLICABLE : OBSTACLE_CHANGED_SINCE,
                    NULL, NULL, "%s", error);
    }
    return wanted;
}

static char *note_on(const xmlNode *record)
{
    long long at = 0;

    if (record == NULL) {
        return g_strdup("You have made no change on this node that is still to be taken back.");
    }
    xml_get_int(record, "at", &at);
    g_autoptr(GDateTime) time = g_date_time_new_from_unix_local(at);
    g_autofree char *when = time != NULL ? g_date_time_format(time, "%F %T") : g_strdup("an unknown time");

    return g_strdup_printf("Your last change was `quorate %s`, at %s.", xml_get(record, "command"), when);
}

static int run_undo(const struct invocation *call)
{
    g_autofree char *error = NULL;
    XML_AUTO xmlNode *record = undo_load(&error);

    if (error != NULL) {
        return report_error(call, CRM_EX_DATAERR, "%s", error);
    }
    g_autoptr(GPtrArray) notes = g_ptr_array_new_with_free_func(g_free);

    g_ptr_array_add(notes, note_on(record));
    return reconfigure(call, &(struct reconfiguration){.text = "take back your last change",
                                                       .wanted = wanted_by_record,
                                                       .arg = record,
                                                       .notes = notes});
}

const struct subcommand subcommand_undo = {
    .name = "undo",
    .usage = "",
    .summary = "Take back your last change on this node",
    .run = run_undo,
    .changes = true,
};
