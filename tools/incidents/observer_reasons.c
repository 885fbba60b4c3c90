/* Joins the scheduler's reasons to the stops, demotions and migrations that were really executed. Pure.
 *
 * A result belongs to a reason if the DC, the transition, the resource and the node are the same. The two
 * arrive by different ways, so either may come first. */
#include "config.h"
#include "tools/incidents/observer_parts.h"

#include "analysis/reasons/reasons.h"
#include "lib/common/text.h"
#include "lib/common/transition_key.h"

/* The DC may decide many times while one action runs. */
#define DECISIONS_MAX 1000u
#define MAX_BYTES (16u * 1024 * 1024)
#define ENTRY_BYTES 64u /* of a hash table, about */
#define MAX_EXECUTED 20000u
#define LATE_S 3600 /* after a result, for its reason */

/* The reasons of one decision. */
struct reason_index {
    char *name; /* "DC TRANSITION" */
    xmlNode *xml;
    GHashTable *reasons; /* "RESOURCE NODE" -> its <reason> */
    size_t bytes;
};

/* The latest such result of a resource on a node. */
struct executed {
    char *decision;
    long long at, seen;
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
    g_free(d->name);
    g_free(d);
}

static void executed_free(gpointer executed)
{
    g_free(((struct executed *)executed)->decision);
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

static void tell_reason(observer_t *o, const xmlNode *reason, const char *resource, long long at)
{
    static const char *const names[] = {"plan", "cause", "planned", "after", "version", "follows"};
    xmlNode *event = event_new("reason", at, xml_get(reason, "node"), resource);

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        event_set_text(event, names[i], xml_get(reason, names[i]));
    }
    event_set_long_text(event, "text", xml_get(reason, "text"), REASON_MAX_TEXT);
    observer_emit(o, event);
}

void observer_see_departure(observer_t *o, const char *node, const char *resource, const xmlNode *op,
                            const xmlNode *cib)
{
    struct transition_key key;

    if (!transition_key_parse(xml_get(op, "transition-key"), &key) || !transition_uuid_is_marked(key.uuid)) {
        return;
    }
    char *place = g_strconcat(resource, " ", node, NULL);
    struct executed executed = {
        g_strdup_printf("%s %d", text_or(xml_get(cib, "dc-uuid"), ""), key.transition),
        .at = event_number(op, "last-rc-change"), .seen = o->now};
    const xmlNode *reason = NULL;

    /* the time of the end, which counts for observer_since() */
    executed.at = executed.at > 0 ? executed.at + event_number(op, "exec-time") / 1000 : o->now;
    for (const GList *i = o->plans->decisions.head; i != NULL && reason == NULL; i = i->next) {
        const struct reason_index *d = i->data;

        reason = same_text(d->name, executed.decision) ? g_hash_table_lookup(d->reasons, place) : NULL;
    }
    if (reason != NULL) {
        tell_reason(o, reason, resource, executed.at);
    }
    if (g_hash_table_size(o->plans->executed) >= MAX_EXECUTED) {
        g_hash_table_remove_all(o->plans->executed);
    }
    g_hash_table_insert(o->plans->executed, place, g_memdup2(&executed, sizeof(executed)));
}

static void see_reason(observer_t *o, struct reason_index *d, xmlNode *reason)
{
    g_auto(GStrv) resources = g_strsplit(text_or(xml_get(reason, "resources"), ""), " ", -1);
    bool follows_stop = same_text(xml_get(reason, "plan"), "keep-off");

    d->bytes += strlen(text_or(xml_get(reason, "text"), ""));
    for (char **resource = resources; *resource != NULL && d->bytes < MAX_BYTES; resource++) {
        char *place = g_strconcat(*resource, " ", xml_get(reason, "node"), NULL);
        const struct executed *executed = g_hash_table_lookup(o->plans->executed, place);
        bool is_recent = executed != NULL && o->now - executed->seen <= LATE_S;

        if (follows_stop) {
            tell_reason(o, reason, *resource, o->now);
        } else if (is_recent && same_text(executed->decision, d->name)) {
            tell_reason(o, reason, *resource, executed->at);
        }
        d->bytes += strlen(place) + ENTRY_BYTES;
        g_hash_table_insert(d->reasons, place, reason);
    }
}

void observer_see_decision(observer_t *o, const xmlNode *decision, long long now)
{
    struct plans *plans = o->plans;
    int transition = xml_int_or(decision, "transition", -1);

    if (!xml_is(decision, "decision") || transition < 0 || xml_get(decision, "dc") == NULL) {
        return;
    }
    struct reason_index *d = g_new0(struct reason_index, 1);

    o->now = now;
    d->name = g_strdup_printf("%s %d", xml_get(decision, "dc"), transition);
    d->xml = xml_copy(decision);
    d->reasons = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    xml_foreach(reason, d->xml, "reason") {
        see_reason(o, d, reason);
    }
    g_queue_push_head(&plans->decisions, d);
    plans->bytes += d->bytes;
    while (plans->decisions.length > DECISIONS_MAX || plans->bytes > MAX_BYTES) {
        d = g_queue_pop_tail(&plans->decisions);
        plans->bytes -= d->bytes;
        index_free(d);
    }
}
