/* Joins the scheduler's reasons to the stops, demotions and migrations that were really executed. Pure.
 *
 * A result belongs to a reason if the transition, the resource and the node are the same. The two reach the
 * DC's recorder by different ways, so either may come first. */
#include "config.h"
#include "tools/incidents/witness_parts.h"

#include "analysis/reasons/reasons.h"
#include "lib/common/text.h"
#include "lib/common/transition_key.h"

/* The DC may decide many times while one action runs. */
#define DECISIONS_MAX 1000u
#define MAX_BYTES (16u * 1024 * 1024)
#define ENTRY_BYTES 64u /* of a hash table, about */
#define MAX_EXECUTED 20000u

/* The reasons of one decision. */
struct reason_index {
    int transition;
    xmlNode *xml;
    GHashTable *reasons; /* "RESOURCE NODE" -> its <reason> */
    size_t bytes;
};

/* The latest such result of a resource on a node. */
struct executed {
    int transition;
    char *key; /* of transition_of() */
    long long at;
};

struct plans {
    GQueue decisions; /* the latest first */
    size_t bytes;
    GHashTable *executed; /* by "RESOURCE NODE" */
};

static void index_free(gpointer data)
{
    struct reason_index *d = data;

    g_hash_table_unref(d->reasons);
    xml_free(d->xml);
    g_free(d);
}

static void executed_free(gpointer executed)
{
    g_free(((struct executed *)executed)->key);
    g_free(executed);
}

struct plans *plans_new(void)
{
    struct plans *plans = g_new0(struct plans, 1);

    plans->executed = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, executed_free);
    return plans;
}

void plans_free(struct plans *plans)
{
    g_queue_clear_full(&plans->decisions, index_free);
    g_hash_table_unref(plans->executed);
    g_free(plans);
}

char *transition_of(const xmlNode *op)
{
    struct transition_key key;

    if (!transition_key_parse(xml_get(op, "transition-key"), &key) ||
        same_text(key.uuid, TRANSITION_NO_UUID)) {
        return NULL;
    }
    g_autofree char *dc = g_strcanon(g_strndup(key.uuid, 8), "0123456789abcdef", 'x');

    return g_strdup_printf("%d:%s", key.transition, dc);
}

static void tell_reason(witness_t *w, const xmlNode *reason, const char *resource, const char *key,
                        long long at)
{
    static const char *const names[] = {"plan", "cause", "planned", "after", "version", "follows"};
    xmlNode *event = event_new("reason", at, xml_get(reason, "node"), resource);

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        event_set_text(event, names[i], xml_get(reason, names[i]));
    }
    xml_set(event, "transition", key);
    event_set_long_text(event, "text", xml_get(reason, "text"), REASON_MAX_TEXT);
    witness_emit(w, event);
}

void witness_see_departure(witness_t *w, const char *node, const char *resource, const xmlNode *op)
{
    struct transition_key key;

    if (w->dc != w->setup.node_id || !transition_key_parse(xml_get(op, "transition-key"), &key) ||
        !transition_uuid_is_marked(key.uuid)) {
        return;
    }
    char *place = g_strconcat(resource, " ", node, NULL);
    struct executed executed = {key.transition, transition_of(op), w->now};
    const xmlNode *reason = NULL;

    for (const GList *i = w->plans->decisions.head; i != NULL && reason == NULL; i = i->next) {
        const struct reason_index *d = i->data;

        reason = d->transition == key.transition ? g_hash_table_lookup(d->reasons, place) : NULL;
    }
    if (reason != NULL) {
        tell_reason(w, reason, resource, executed.key, executed.at);
    }
    if (g_hash_table_size(w->plans->executed) >= MAX_EXECUTED) {
        g_hash_table_remove_all(w->plans->executed);
    }
    g_hash_table_insert(w->plans->executed, place, g_memdup2(&executed, sizeof(executed)));
}

static void see_reason(witness_t *w, struct reason_index *d, xmlNode *reason)
{
    g_auto(GStrv) resources = g_strsplit(text_or(xml_get(reason, "resources"), ""), " ", -1);
    bool follows_stop = same_text(xml_get(reason, "plan"), "keep-off");

    d->bytes += strlen(text_or(xml_get(reason, "text"), ""));
    for (char **resource = resources; *resource != NULL && d->bytes < MAX_BYTES; resource++) {
        char *place = g_strconcat(*resource, " ", xml_get(reason, "node"), NULL);
        const struct executed *executed = g_hash_table_lookup(w->plans->executed, place);

        if (follows_stop) {
            tell_reason(w, reason, *resource, NULL, w->now);
        } else if (executed != NULL && executed->transition == d->transition) {
            tell_reason(w, reason, *resource, executed->key, executed->at);
        }
        d->bytes += strlen(place) + ENTRY_BYTES;
        g_hash_table_insert(d->reasons, place, reason);
    }
}

void witness_see_decision(witness_t *w, const xmlNode *decision, long long now)
{
    struct plans *plans = w->plans;
    int transition = xml_int_or(decision, "transition", -1);

    if (!xml_is(decision, "decision") || transition < 0) {
        return;
    }
    struct reason_index *d = g_new0(struct reason_index, 1);

    w->now = now;
    d->transition = transition;
    d->xml = xml_copy(decision);
    d->reasons = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    xml_foreach(reason, d->xml, "reason") {
        see_reason(w, d, reason);
    }
    g_queue_push_head(&plans->decisions, d);
    plans->bytes += d->bytes;
    while (plans->decisions.length > DECISIONS_MAX || plans->bytes > MAX_BYTES) {
        d = g_queue_pop_tail(&plans->decisions);
        plans->bytes -= d->bytes;
        index_free(d);
    }
}
