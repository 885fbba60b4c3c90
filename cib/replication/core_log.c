/* The log's record of the changes of the configuration: who made each, and what it was. Pure. */
#include "config.h"
#include "cib/replication/core_private.h"

#include <errno.h>

#include "cib/document/change_words.h"
#include "lib/common/config/secrets.h"
#include "lib/common/log.h"
#include "lib/common/printable.h"
#include "lib/common/results.h"
#include "lib/common/text.h"

#define MAX_LINES 40U       /* of a change, and as many of its details */
#define MAX_CHARACTERS 300U /* of a line */
#define MAX_NAME 64U

struct entry {
    const char *version, *author;
    unsigned parts, details;
};

static char *author_of(const char *user, const char *client, const char *node)
{
    g_autofree char *shown_user = printable_line(text_or(user, "an unknown user"), MAX_NAME);
    g_autofree char *shown_client = printable_line(text_or(client, "an unknown client"), MAX_NAME);
    g_autofree char *shown_node = printable_line(text_or(node, "this node"), MAX_NAME);

    return g_strdup_printf("%s with %s on %s", shown_user, shown_client, shown_node);
}

static void log_line(const struct entry *entry, const char *text, bool is_public)
{
    g_autofree char *line = printable_line(text, MAX_CHARACTERS);

    if (is_public) {
        log_notice("Configuration %s %s: %s", entry->version, entry->author, line);
    } else {
        log_info("Configuration %s %s: %s", entry->version, entry->author, line);
    }
}

/* Details and the values of parameters stay out of the system log. Whoever may read the detail log may also
 * read the CIB's files. */
static void log_part(const struct change_part *part, void *arg)
{
    struct entry *entry = arg;
    unsigned count = part->is_detail ? ++entry->details : ++entry->parts;

    if (count > MAX_LINES) {
        return;
    }
    if (!part->is_detail) {
        log_line(entry, part->public_text, true);
    }
    if (part->is_detail || !same_text(part->text, part->public_text)) {
        log_line(entry, part->text, false);
    }
}

static void log_root_settings(struct entry *entry, const xmlNode *before, const xmlNode *after)
{
    static const char *const names[] = {"validate-with", "admin_epoch", "remote-tls-port",
                                        "remote-clear-port"};

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        const char *was = xml_get(before, names[i]), *is = xml_get(after, names[i]);

        if (!same_text(was, is)) {
            g_autofree char *text = g_strdup_printf("changed %s from %s to %s", names[i],
                                                    text_or(was, "(unset)"), text_or(is, "(unset)"));

            log_part(&(struct change_part){.public_text = text, .text = text}, entry);
        }
    }
}

void core_log_change(const cib_core_t *core, const struct cib_change *change, const struct cib_result *result,
                     bool is_copy)
{
    const xmlNode *before = result->in_place ? result->before : core->cib;
    const xmlNode *after = result->in_place ? core->cib : result->cib;

    if (xml_first(before, "configuration") == NULL || xml_first(after, "configuration") == NULL) {
        return;
    }
    const struct cib_version is = cib_version_of(after, 0);
    g_autofree char *version = g_strdup_printf("%lld.%lld", is.admin_epoch, is.epoch);
    g_autofree char *who = is_copy ? printable_line(text_or(change->origin, "a peer"), MAX_NAME)
                                   : author_of(change->user, change->client, change->origin);
    g_autofree char *author = g_strconcat(is_copy ? "copied from " : "by ", who, NULL);
    g_autoptr(GHashTable) declared = secret_declared_new();
    struct entry entry = {version, author, 0, 0};

    secret_declared_add(declared, xml_first(before, "status"));
    secret_declared_add(declared, xml_first(after, "status"));
    log_root_settings(&entry, before, after);
    change_words(xml_first(before, "configuration"), xml_first(after, "configuration"), declared, log_part,
                 &entry);
    if (entry.parts > MAX_LINES) {
        log_notice("Configuration %s %s: %u further changes", version, author, entry.parts - MAX_LINES);
    }
}

/* Tools try a change first and then another form of it, so "not found" and "exists" are no refusals. */
void core_log_refusal(const struct cib_change *change, int rc)
{
    bool is_refusal = rc == -EACCES || rc == -PCMK_ERR_SCHEMA_VALIDATION || rc == -PCMK_ERR_OLD_DATA ||
                      rc == -PCMK_ERR_DIFF_FAILED;

    if (is_refusal && core_is_administrator(change->message)) {
        g_autofree char *author = author_of(change->user, change->client, change->origin);

        log_warn("Refused a change of the CIB (%s) by %s: %s", change->op, author, pcmk_strerror(rc));
    }
}
