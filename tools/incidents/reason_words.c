/* The words and the XML of a reason (summary.h). Pure. */
#include "config.h"
#include "tools/incidents/summary.h"

#include "lib/common/text.h"

#define PARTS_TOLD 3u

static const struct change_event *change_in(const GPtrArray *changes, unsigned i)
{
    return &((const struct event *)changes->pdata[i])->change;
}

static void append_changes(GString *text, const incident_list_t *list, const struct event *event)
{
    g_autoptr(GPtrArray) changes = list_changes_of(list, event);
    unsigned told = 0;

    if (changes->len > 1) {
        g_string_append_printf(text, "; this followed configurations %s to %s",
                               change_in(changes, changes->len - 1)->version, change_in(changes, 0)->version);
    } else if (changes->len == 1) {
        const struct change_event *change = change_in(changes, 0);

        g_string_append_printf(text, "; this followed configuration %s", change->version);
        if (change->user != NULL && !change->several) {
            g_autofree char *author = change_author(change);

            g_string_append_printf(text, " by %s", author);
        }
    } else if (event->reason.planned) {
        g_string_append_printf(text, "; this followed configuration %s", event->reason.version);
    }
    for (unsigned i = changes->len; i > 0; i--) {
        const GPtrArray *parts = change_in(changes, i - 1)->parts;

        for (unsigned k = 0; k < parts->len; k++) {
            if (++told <= PARTS_TOLD) {
                g_string_append_printf(text, "%s%s", told == 1 ? " (" : "; ", (const char *)parts->pdata[k]);
            }
        }
    }
    g_string_append(text, told > PARTS_TOLD ? "; and more)" : told > 0 ? ")" : "");
}

/* names: a set of texts. To g_free(). */
static char *set_words(GHashTable *names, char **for_programs)
{
    g_autoptr(GList) sorted = g_list_sort(g_hash_table_get_keys(names), (GCompareFunc)strcmp);
    g_autoptr(GPtrArray) array = g_ptr_array_new();

    for (const GList *i = sorted; i != NULL; i = i->next) {
        g_ptr_array_add(array, i->data);
    }
    char *text = names_text(array);

    g_ptr_array_add(array, NULL);
    *for_programs = g_strjoinv(" ", (char **)array->pdata);
    return text;
}

static const char *plan_words(const char *plan)
{
    static const char *const words[][2] = {{"move", "to move from"},
                                           {"restart", "to restart on"},
                                           {"demote", "to be demoted on"},
                                           {"keep-off", "kept off"}};

    for (size_t i = 0; i < G_N_ELEMENTS(words); i++) {
        if (same_text(plan, words[i][0])) {
            return words[i][1];
        }
    }
    return "to stop on";
}

static const char *loss_words(const struct loss *loss)
{
    if (loss->trouble->kind == TROUBLE_LOST && loss->event->remote) {
        return "together with that node"; /* the cluster may have stopped a guest */
    }
    if (loss->trouble->kind == TROUBLE_LOST) {
        return loss->trouble->incomplete ? "because that node was lost or fenced"
                                         : "because that node was lost";
    }
    return loss->fencing != NULL && loss->fencing->at <= loss->at + 1 ? "because that node was fenced"
                                                                      : "while that node was being fenced";
}

void report_add_reason(xmlNode *entry, const incident_list_t *list, const struct reason_line *line)
{
    g_autofree char *ids = NULL, *unames = NULL;
    g_autofree char *resources = set_words(line->resources, &ids), *nodes = set_words(line->nodes, &unames);
    g_autoptr(GString) text = g_string_new(NULL);
    const struct reason_event *reason = &line->event->reason;
    xmlNode *xml = xml_add(entry, "reason");

    xml_set_int(xml, "at", line->at);
    xml_set(xml, "resources", ids);
    switch (line->source) {
    case FROM_SCHEDULER:
        xml_set(xml, "nodes", unames);
        xml_set(xml, "plan", reason->plan);
        xml_set(xml, "cause", reason->cause);
        set_if_true(xml, "planned", reason->planned);
        xml_set(xml, "version", reason->version);
        g_string_printf(text, "%s %s %s %s because %s", resources,
                        g_hash_table_size(line->resources) > 1 ? "were" : "was", plan_words(reason->plan),
                        nodes, reason->text);
        if (reason->version != NULL) {
            append_changes(text, list, line->event);
        }
        break;
    case FROM_LOSS:
        xml_set(xml, "nodes", unames);
        xml_set(xml, "cause", "node");
        xml_set(xml, "lost", unames);
        g_string_printf(text, "%s %s on %s %s%s", resources,
                        line->loss->trouble->kind == TROUBLE_LOST ? "counted as down" : "went down", nodes,
                        loss_words(line->loss),
                        line->loss->since > 0 && line->loss->fencing != NULL
                            ? ", between this time and the end of the fencing"
                            : "");
        break;
    case UNKNOWN_UPSTREAM:
    case UNKNOWN_UNRECORDED:
        xml_set(xml, "cause", "unrecorded");
        g_string_printf(text, "the scheduler's reason for %s is not known: %s", resources,
                        line->source == UNKNOWN_UPSTREAM
                            ? "the DC ran upstream Pacemaker, which passes on none"
                            : "this node has not recorded one");
        break;
    }
    xml_set(xml, "text", text->str);
}
