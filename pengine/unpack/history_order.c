/* The order of history entries, and where the present activity of a resource begins. */
#include "pengine/unpack/history.h"

#include "lib/common/log.h"

/* Only a pending entry needs this, so it is not parsed with the rest. */
static bool decode_magic(const struct history_entry *entry, struct transition_key *key)
{
    int numbers = 0;
    const char *magic = xml_get(entry->xml, "transition-magic");
    const char *text = magic != NULL ? transition_magic_key(magic, &numbers) : NULL;

    if (magic != NULL && text == NULL) {
        log_as("decode_transition_magic", LOG_WARNING,
               "Transition information '%s' incomplete (%d of 3 expected items)", magic, numbers);
    }
    return transition_key_parse(text, key);
}

static int compare_changed(const struct history_entry *a, const struct history_entry *b)
{
    if (a->changed >= 0 && a->changed < b->changed) {
        return -1;
    }
    return b->changed >= 0 && a->changed > b->changed ? 1 : 0;
}

static int compare_pending(const struct history_entry *a, const struct history_entry *b)
{
    struct transition_key x, y;

    if (!decode_magic(a, &x) || !decode_magic(b, &y)) {
        return 0;
    }
    if (!transition_key_is_from(&x, y.uuid) || x.transition == y.transition) {
        return a->call_id == ENTRY_NO_CALL ? 1 : b->call_id == ENTRY_NO_CALL ? -1 : 0;
    }
    if ((x.transition >= 0 && x.transition < y.transition) || y.transition == -1) {
        return -1;
    }
    return 1;
}

/* The node_state, four levels up. */
static const xmlNode *state_of(const xmlNode *op)
{
    for (unsigned i = 0; i < 4 && op != NULL; i++) {
        op = op->parent;
    }
    return op;
}

static bool are_in_one_history(const struct history_entry *a, const struct history_entry *b)
{
    return a->xml->parent == b->xml->parent;
}

/* Operations on a remote node are signed by who has its connection, but counted by its own executor. */
static bool has_same_counter(const struct history_entry *a, const struct history_entry *b)
{
    return same_name(a->node, b->node) && (are_in_one_history(a, b) || state_of(a->xml) == state_of(b->xml));
}

/* The numbers of the transitions tell, whatever the clocks of the nodes say. */
static bool asked_in_order(const struct history_entry *a, const struct history_entry *b, int *order)
{
    return a->key.uuid != NULL && b->key.uuid != NULL && transition_key_order(&a->key, &b->key, order);
}

int history_compare(const struct history_entry *a, const struct history_entry *b, bool same_node_default)
{
    bool same_node = a->node == NULL || b->node == NULL ? same_node_default : has_same_counter(a, b);
    int order;

    if (same_node && a->id != NULL && same_text(a->id, b->id)) {
        return 0;
    }
    if (!same_node && are_in_one_history(a, b) && asked_in_order(a, b, &order) && order != 0) {
        return order; /* on a remote node, by way of nodes whose clocks may differ */
    }
    if (a->call_id == ENTRY_NO_CALL && b->call_id == ENTRY_NO_CALL) {
        return 0;
    }
    if (a->call_id < 0 || b->call_id < 0) {
        return compare_pending(a, b);
    }
    if (same_node && a->call_id != b->call_id) {
        return a->call_id < b->call_id ? -1 : 1;
    }
    return compare_changed(a, b);
}

bool history_earlier_transition(const struct history_entry *a, const struct history_entry *b)
{
    int order;

    return asked_in_order(a, b, &order) ? order < 0 : a->changed < b->changed;
}

bool history_same_transition(const struct history_entry *a, const struct history_entry *b)
{
    int order;

    return asked_in_order(a, b, &order) && order == 0;
}

bool history_is_numbered_with(const struct history_entry *a, const struct history_entry *b)
{
    int order;

    return asked_in_order(a, b, &order);
}

bool history_same_dc(const struct history_entry *a, const struct history_entry *b)
{
    return a->key.uuid != NULL && b->key.uuid != NULL && transition_key_is_from(&a->key, b->key.uuid);
}

/* Both are recorded with the second in which they began. */
static bool began_after_end(const struct history_entry *a, const struct history_entry *b)
{
    return a->changed > b->changed + int_parse(xml_get(b->xml, "exec-time"), 0) / 1000;
}

/* Does a, of another node, say what became of the migration b? A probe may have looked while the service was
 * still on its way. Whatever changes the resource waits for the migration, so that the DC's count of
 * transitions decides, or the target is probed again for its claim (doc/design/claims.md, rule 3). */
bool history_surely_later(const struct history_entry *a, const struct history_entry *b)
{
    bool probe = entry_is_probe(a);
    bool later = history_compare(a, b, false) > 0 && (!probe || began_after_end(a, b));
    int order;

    if (!asked_in_order(a, b, &order)) {
        return later;
    }
    return probe ? later && order > 0 : order > 0 || (later && order == 0);
}

/* ---- a whole history ---- */

static int by_age(const void *a, const void *b, void *arg)
{
    return history_compare(a, b, true);
}

static void find_activity(struct pe_history *history)
{
    int found = -1, role_changed = -1;

    history->start = history->stop = -1;
    for (int i = 0; i < history->n; i++) {
        const struct history_entry *entry = history->by_age[i];
        bool is_running = entry->rc == OCF_OK || entry->rc == OCF_RUNNING_PROMOTED;

        if (entry->task == TASK_STOP && entry_strictly(entry).status == EXEC_DONE) {
            history->stop = i;
        } else if (entry->task == TASK_START || entry->task == TASK_MIGRATE_FROM) {
            history->start = i;
        } else if (entry->task == TASK_MONITOR && is_running && found <= history->stop) {
            found = i;
        } else if (entry->task == TASK_PROMOTE || entry->task == TASK_DEMOTE) {
            role_changed = i;
        }
    }
    if (history->start == -1) {
        history->start = role_changed != -1 ? role_changed : found;
    }
}

/* Entries of equal age come in the reverse of their order in the CIB, as upstream has them. */
void pe_sort_history(pe_sched *s, struct pe_history *history)
{
    if (history->by_age != NULL) {
        return;
    }
    history->by_age = pe_alloc(s, history->n * sizeof(const struct history_entry *));
    for (int i = 0; i < history->n; i++) {
        history->by_age[i] = &history->entries[history->n - 1 - i];
    }
    pe_sort((void **)history->by_age, history->n, by_age, NULL);
    find_activity(history);
}
