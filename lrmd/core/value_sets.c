/* The memory of values, and its form in a file (executor.md §5.1). */
#include "config.h"
#include "lrmd/core/value_sets.h"

#include <errno.h>
#include <string.h>

#include "lib/common/log.h"
#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "lib/services/agents.h"

struct value_store {
    GHashTable *resources; /* id -> struct remembered */
    value_store_save_fn save;
    void *arg;
};

static const char *const evidence_names[] = {
    [SET_ASKED] = "asked",         [SET_REFUSED] = "refused", [SET_TRIED] = "tried",
    [SET_SUSPECTED] = "suspected", [SET_FOUND] = "found",     [SET_PROVEN] = "proven",
};

/* ---- one set ---- */

static bool describes_operation(const char *name)
{
    return g_str_has_prefix(name, "CRM_meta_") || same_text(name, "crm_feature_set");
}

static void add_text(GChecksum *sum, const char *text)
{
    g_checksum_update(sum, (const guchar *)text, (gssize)strlen(text) + 1);
}

static char *digest_of(struct lrmd_agent agent, GHashTable *params)
{
    g_autoptr(GChecksum) sum = g_checksum_new(G_CHECKSUM_SHA256);
    g_autoptr(GList) names = g_list_sort(g_hash_table_get_keys(params), (GCompareFunc)g_strcmp0);

    add_text(sum, text_or(agent.standard, ""));
    add_text(sum, text_or(agent.provider, ""));
    add_text(sum, text_or(agent.type, ""));
    for (const GList *name = names; name != nullptr; name = name->next) {
        if (!describes_operation(name->data)) {
            add_text(sum, name->data);
            add_text(sum, g_hash_table_lookup(params, name->data));
        }
    }
    return g_strdup(g_checksum_get_string(sum));
}

/* The lists of a clone's notification are large, and true only of one transition. */
static gboolean is_of_notification(gpointer name, gpointer, gpointer)
{
    return g_str_has_prefix(name, "CRM_meta_notify_");
}

struct value_set *value_set_new(struct lrmd_agent agent, GHashTable *params, long long now_ms)
{
    struct value_set *set = g_rc_box_new(struct value_set);

    *set = (struct value_set){
        .agent = {g_strdup(agent.standard), g_strdup(agent.provider), g_strdup(agent.type)},
        .params = rsc_params_copy(params),
        .digest = digest_of(agent, params),
        .since_ms = now_ms,
        .evidence = SET_ASKED,
    };
    g_hash_table_foreach_remove(set->params, is_of_notification, nullptr);
    return set;
}

struct value_set *value_set_ref(struct value_set *set)
{
    return g_rc_box_acquire(set);
}

static void set_clear(gpointer data)
{
    struct value_set *set = data;

    g_free((char *)set->agent.standard);
    g_free((char *)set->agent.provider);
    g_free((char *)set->agent.type);
    g_hash_table_unref(set->params);
    g_free(set->digest);
}

void value_set_unref(void *set)
{
    if (set != nullptr) {
        g_rc_box_release_full(set, set_clear);
    }
}

bool value_set_equal(const struct value_set *a, const struct value_set *b)
{
    return a != nullptr && b != nullptr && same_text(a->digest, b->digest);
}

bool same_agent(struct lrmd_agent a, struct lrmd_agent b)
{
    return g_strcmp0(a.standard, b.standard) == 0 && g_strcmp0(a.provider, b.provider) == 0 &&
           g_strcmp0(a.type, b.type) == 0;
}

static gboolean is_instance_parameter(gpointer name, gpointer, gpointer)
{
    return !describes_operation(name);
}

bool value_set_is_empty(const struct value_set *set)
{
    return g_hash_table_find(set->params, is_instance_parameter, nullptr) == nullptr;
}

static gboolean is_missing_in(gpointer name, gpointer value, gpointer params)
{
    return !describes_operation(name) && !same_text(value, g_hash_table_lookup(params, name));
}

static bool is_part_of(const struct value_set *part, const struct value_set *whole)
{
    return !value_set_is_empty(part) &&
           g_hash_table_find(part->params, is_missing_in, whole->params) == nullptr;
}

/* One of them may spell out what the other leaves to the agent, such as the interface of an address. */
static bool mean_one_service(const struct value_set *a, const struct value_set *b)
{
    return value_set_equal(a, b) ||
           (same_agent(a->agent, b->agent) && (is_part_of(a, b) || is_part_of(b, a)));
}

static void copy_params(GHashTable *to, GHashTable *from, bool those_of_operation)
{
    GHashTableIter iter;
    gpointer name, value;

    for (g_hash_table_iter_init(&iter, from); g_hash_table_iter_next(&iter, &name, &value);) {
        if (describes_operation(name) == those_of_operation) {
            g_hash_table_insert(to, g_strdup(name), g_strdup(value));
        }
    }
}

GHashTable *value_set_params(const struct value_set *set, GHashTable *request)
{
    GHashTable *params = rsc_params_new();

    copy_params(params, request, true);
    copy_params(params, set->params, false);
    return params;
}

/* ---- the record of a resource ---- */

static void write_set(xmlNode *record, const char *element, const struct value_set *set)
{
    xmlNode *xml = xml_add(record, element);

    xml_set(xml, "class", set->agent.standard);
    xml_set(xml, "provider", set->agent.provider);
    xml_set(xml, "type", set->agent.type);
    xml_set(xml, "evidence", evidence_names[set->evidence]);
    xml_set_int(xml, "since", set->since_ms);
    rsc_params_to_xml(xml, set->params);
}

static struct value_set *read_set(const xmlNode *xml)
{
    const struct lrmd_agent agent = {xml_get(xml, "class"), xml_get(xml, "provider"), xml_get(xml, "type")};
    g_autoptr(GHashTable) params = rsc_params_from_xml(xml_first(xml, "attributes"));
    struct value_set *set = value_set_new(agent, params, int_parse(xml_get(xml, "since"), 0));

    set->evidence = SET_TRIED;
    for (enum evidence evidence = SET_REFUSED; evidence <= SET_PROVEN; evidence++) {
        if (same_text(xml_get(xml, "evidence"), evidence_names[evidence])) {
            set->evidence = evidence;
        }
    }
    return set;
}

static gint strongest_first(gconstpointer a, gconstpointer b)
{
    return (int)(*(struct value_set *const *)b)->evidence - (int)(*(struct value_set *const *)a)->evidence;
}

/* Every change ends here. The resource is freed if it has no set left. */
static void changed(value_store_t *store, struct remembered *rsc)
{
    if (rsc->sets->len == 0) {
        store->save(store->arg, rsc->id, nullptr);
        g_hash_table_remove(store->resources, rsc->id);
        return;
    }
    XML_AUTO xmlNode *record = xml_new("values");

    g_ptr_array_sort(rsc->sets, strongest_first);
    if (rsc->sets->len > VALUE_SETS_MAX) {
        log_warn("Forgetting the values of an earlier start of %s: it has had %u without a stop", rsc->id,
                 VALUE_SETS_MAX);
        g_ptr_array_set_size(rsc->sets, VALUE_SETS_MAX);
    }
    xml_set(record, "id", rsc->id);
    xml_set_bool(record, "released", rsc->is_released);
    for (guint i = 0; i < rsc->sets->len; i++) {
        write_set(record, "set", rsc->sets->pdata[i]);
    }
    if (rsc->replaced != nullptr) {
        write_set(record, "replaced", rsc->replaced);
    }
    store->save(store->arg, rsc->id, record);
}

/* ---- the store ---- */

static void remembered_free(gpointer data)
{
    struct remembered *rsc = data;

    g_free(rsc->id);
    g_ptr_array_unref(rsc->sets);
    value_set_unref(rsc->replaced);
    g_free(rsc);
}

value_store_t *value_store_new(value_store_save_fn save, void *arg)
{
    value_store_t *store = g_new(value_store_t, 1);

    *store = (value_store_t){
        .resources = g_hash_table_new_full(g_str_hash, g_str_equal, nullptr, remembered_free),
        .save = save,
        .arg = arg,
    };
    return store;
}

void value_store_free(value_store_t *store)
{
    g_hash_table_unref(store->resources);
    g_free(store);
}

static struct remembered *find(const value_store_t *store, const char *rsc_id)
{
    return g_hash_table_lookup(store->resources, rsc_id);
}

const struct remembered *value_store_find(const value_store_t *store, const char *rsc_id)
{
    return find(store, rsc_id);
}

static struct remembered *find_or_add(value_store_t *store, const char *rsc_id)
{
    struct remembered *rsc = find(store, rsc_id);

    if (rsc == nullptr) {
        rsc = g_new(struct remembered, 1);
        *rsc = (struct remembered){g_strdup(rsc_id), .sets = g_ptr_array_new_with_free_func(value_set_unref)};
        g_hash_table_insert(store->resources, rsc->id, rsc);
    }
    return rsc;
}

int value_store_load(value_store_t *store, const xmlNode *record)
{
    const char *id = xml_id(record);

    if (!xml_is(record, "values") || id == nullptr || xml_first(record, "set") == nullptr ||
        find(store, id)) {
        return -EBADMSG;
    }
    struct remembered *rsc = find_or_add(store, id);

    rsc->is_released = xml_get_true(record, "released");
    xml_foreach(set, record, "set") {
        g_ptr_array_add(rsc->sets, read_set(set));
    }
    if (xml_first(record, "replaced") != nullptr) {
        rsc->replaced = read_set(xml_first(record, "replaced"));
    }
    return 0;
}

static struct value_set *equal_in(const struct remembered *rsc, const struct value_set *set)
{
    for (guint i = 0; rsc != nullptr && i < rsc->sets->len; i++) {
        if (value_set_equal(rsc->sets->pdata[i], set)) {
            return rsc->sets->pdata[i];
        }
    }
    return nullptr;
}

struct value_set *value_store_equal(const value_store_t *store, const char *rsc_id,
                                    const struct value_set *set)
{
    return equal_in(find(store, rsc_id), set);
}

/* Returns the remembered set. A new one comes before the others of equal evidence. */
static struct value_set *put(struct remembered *rsc, struct value_set *set, enum evidence evidence)
{
    struct value_set *kept = equal_in(rsc, set);

    if (kept == nullptr) {
        kept = value_set_ref(set);
        g_ptr_array_insert(rsc->sets, 0, kept);
    }
    kept->evidence = evidence;
    return kept;
}

/* 1. A resource is renamed in maintenance, and the probe of the new name finds the service.
 * 2. The old name is forgotten by the cluster, but not here.
 * 3. A later look for the old name's values would find that service, and have it stopped.
 * So the service belongs to the name under which it was last discovered. Returns what was known of the very
 * same set under another name. */
static enum evidence take_from_others(value_store_t *store, const char *rsc_id, const struct value_set *set)
{
    g_autoptr(GList) all = g_hash_table_get_values(store->resources);
    enum evidence known = SET_ASKED;

    for (const GList *item = all; item != nullptr; item = item->next) {
        struct remembered *other = item->data;
        guint count = other->sets->len;

        for (guint i = count; i-- > 0 && !same_text(other->id, rsc_id);) {
            const struct value_set *its = other->sets->pdata[i];

            if (mean_one_service(its, set)) {
                known = value_set_equal(its, set) ? MAX(known, its->evidence) : known;
                g_ptr_array_remove_index(other->sets, i);
            }
        }
        if (other->sets->len < count) {
            changed(store, other);
        }
    }
    return known;
}

void value_store_note(value_store_t *store, const char *rsc_id, struct value_set *set, enum evidence evidence)
{
    struct remembered *rsc = find_or_add(store, rsc_id);
    const struct value_set *kept = put(rsc, set, evidence);

    for (guint i = 0; evidence == SET_PROVEN && i < rsc->sets->len; i++) {
        struct value_set *other = rsc->sets->pdata[i];

        if (other != kept) {
            other->evidence = MIN(other->evidence, SET_TRIED);
        }
    }
    changed(store, rsc);
}

void value_store_reloaded(value_store_t *store, const char *rsc_id, struct value_set *set)
{
    struct remembered *rsc = find_or_add(store, rsc_id);
    const struct value_set *kept = put(rsc, set, SET_PROVEN);

    for (guint i = rsc->sets->len; i-- > 0;) {
        const struct value_set *other = rsc->sets->pdata[i];

        if (other != kept && same_agent(other->agent, kept->agent)) {
            g_ptr_array_remove_index(rsc->sets, i);
        }
    }
    g_clear_pointer(&rsc->replaced, value_set_unref);
    changed(store, rsc);
}

void value_store_drop(value_store_t *store, const char *rsc_id, const struct value_set *set)
{
    struct remembered *rsc = find(store, rsc_id);
    struct value_set *kept = equal_in(rsc, set);

    if (kept != nullptr) {
        g_ptr_array_remove(rsc->sets, kept);
        changed(store, rsc);
    }
}

void value_store_probed(value_store_t *store, const char *rsc_id, struct value_set *set)
{
    const struct value_set *known = value_store_equal(store, rsc_id, set);
    enum evidence before = known != nullptr ? known->evidence : take_from_others(store, rsc_id, set);
    struct remembered *rsc = find_or_add(store, rsc_id);
    const struct value_set *kept = put(rsc, set, MAX(before, SET_FOUND));

    for (guint i = rsc->sets->len; i-- > 0;) {
        struct value_set *other = rsc->sets->pdata[i];

        if (other != kept && other->evidence == SET_PROVEN) {
            value_set_unref(rsc->replaced);
            rsc->replaced = value_set_ref(other);
        }
        if (other != kept) {
            g_ptr_array_remove_index(rsc->sets, i);
        }
    }
    changed(store, rsc);
}

/* ---- cleanups ---- */

void value_store_set_released(value_store_t *store, const char *rsc_id, bool is_released)
{
    struct remembered *rsc = find(store, rsc_id);

    if (rsc != nullptr && rsc->is_released != is_released) {
        rsc->is_released = is_released;
        changed(store, rsc);
    }
}

static gint compare_ids(gconstpointer a, gconstpointer b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

static const struct value_set *strongest_of(const struct remembered *rsc)
{
    return rsc->sets->pdata[0];
}

/* When a monitor has last discovered a service that this node is not known to have started. */
static long long last_discovery_ms(const value_store_t *store)
{
    long long latest = -1;
    GHashTableIter iter;
    gpointer value;

    for (g_hash_table_iter_init(&iter, store->resources); g_hash_table_iter_next(&iter, nullptr, &value);) {
        const struct remembered *rsc = value;

        if (strongest_of(rsc)->evidence == SET_FOUND && rsc->replaced == nullptr) {
            latest = MAX(latest, strongest_of(rsc)->since_ms);
        }
    }
    return latest;
}

/* A discovered service may be any older one under a new name, since no rule can tell in general that two
 * descriptions mean the same service. To report the old name would have that service stopped. */
GPtrArray *value_store_reportable(const value_store_t *store)
{
    GPtrArray *ids = g_ptr_array_new_with_free_func(g_free);
    long long discovery_ms = last_discovery_ms(store);
    GHashTableIter iter;
    gpointer value;

    for (g_hash_table_iter_init(&iter, store->resources); g_hash_table_iter_next(&iter, nullptr, &value);) {
        const struct remembered *rsc = value;

        if (!rsc->is_released && strongest_of(rsc)->since_ms >= discovery_ms) {
            g_ptr_array_add(ids, g_strdup(rsc->id));
        }
    }
    g_ptr_array_sort(ids, compare_ids);
    return ids;
}
