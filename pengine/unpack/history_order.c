/* Attributes of history entries, their order,
 * and where the current activity begins. */
#include "pacemaker/common/log.h"
#include "pacemaker/common/transition_key.h"
#include "pengine/unpack/history.h"
#include "pacemaker/common/config/op_result.h"

#include <stdio.h>

#define NO_STATUS (-2)

static int rc_of(const char *value)
{
    return (int)int_parse(value, -1);
}

int pe_history_rc(const xmlNode *op)
{
    return rc_of(xml_get(op, "rc-code"));
}

static int target_of(const char *key)
{
    return transition_key_target_rc(key, -1);
}

int pe_op_target_rc(const xmlNode *op)
{
    return target_of(xml_get(op, "transition-key"));
}

int history_status(const xmlNode *op)
{
    const char *value = xml_get(op, "op-status");

    return value == NULL ? NO_STATUS : (int)int_parse(value, -1);
}

static enum history_field field_named(const char *name)
{
    static const char *const names[FIELD_OTHER] = {
        [FIELD_ID] = "id",      [FIELD_TASK] = "operation",   [FIELD_KEY] = "transition-key",
        [FIELD_RC] = "rc-code", [FIELD_STATUS] = "op-status", [FIELD_INTERVAL] = "interval",
    };
    enum history_field field = 0;

    while (field < FIELD_OTHER && (name[0] != names[field][0] || strcmp(name, names[field]) != 0)) {
        field++;
    }
    return field;
}

/* One walk along the attributes, where a look-up of each would be most of the time of unpacking. */
struct history_result history_result(const xmlNode *op, struct history_layout *layout)
{
    const char *value[FIELD_OTHER] = {0};
    unsigned missing = FIELD_OTHER, place = 0;

    for (const xmlAttr *a = op->properties; a != NULL && missing > 0; a = a->next) {
        struct history_place *seen = &layout->places[place++ % G_N_ELEMENTS(layout->places)];

        if (seen->name != a->name) {
            *seen = (struct history_place){a->name, field_named((const char *)a->name)};
        }
        if (seen->field != FIELD_OTHER) {
            missing -= value[seen->field] == NULL;
            value[seen->field] = xml_attr_value(a);
        }
    }
    return (struct history_result){
        .id = value[FIELD_ID],
        .task = value[FIELD_TASK],
        .rc = rc_of(value[FIELD_RC]),
        .status = value[FIELD_STATUS] == NULL ? NO_STATUS : (int)int_parse(value[FIELD_STATUS], -1),
        .target = target_of(value[FIELD_KEY]),
        .recurring = int_parse(value[FIELD_INTERVAL], 0) > 0,
    };
}

bool history_is_probe(const xmlNode *op)
{
    return is_probe(task_named(xml_get(op, "operation")), pe_op_interval(op));
}

bool history_maskable_probe(const xmlNode *op, int rc, int status)
{
    return result_says_cannot_run(status, rc) && history_is_probe(op);
}

bool pe_maskable_probe(const xmlNode *op)
{
    return history_maskable_probe(op, pe_history_rc(op), history_status(op));
}

struct entry_key {
    const char *node, *id, *magic, *changed;
    int64_t call;
};

/* Sorting asks for all of these, of each entry, again and again: one walk along its attributes finds them. */
static struct entry_key entry_key(const xmlNode *op)
{
    struct entry_key key = {.call = -1};

    for (const xmlAttr *a = op->properties; a != NULL; a = a->next) {
        const char *name = (const char *)a->name;
        const char *value = a->children != NULL && a->children->content != NULL ?
            (const char *)a->children->content : "";

        if (name[0] == 'i' && strcmp(name, "id") == 0) {
            key.id = value;
        } else if (name[0] == 't' && strcmp(name, "transition-magic") == 0) {
            key.magic = value;
        } else if (name[0] == 'c' && strcmp(name, "call-id") == 0) {
            key.call = int_parse(value, -1);
        } else if (name[0] == 'l' && strcmp(name, "last-rc-change") == 0) {
            key.changed = value;
        } else if (name[0] == 'o' && strcmp(name, "on_node") == 0) {
            key.node = value;
        }
    }
    return key;
}

static bool decode_magic(const char *magic, struct transition_key *key)
{
    int numbers = 0;
    const char *text = magic != NULL ? transition_magic_key(magic, &numbers) : NULL;

    if (magic != NULL && text == NULL) {
        log_as("decode_transition_magic", LOG_WARNING,
               "Transition information '%s' incomplete (%d of 3 expected items)", magic, numbers);
    }
    return transition_key_parse(text, key);
}

static int compare_changed(const struct entry_key *a, const struct entry_key *b)
{
    int64_t x = int_parse(a->changed, -1), y = int_parse(b->changed, -1);

    if (x >= 0 && x < y) {
        return -1;
    }
    return y >= 0 && x > y ? 1 : 0;
}

static int compare_pending(const struct entry_key *a, const struct entry_key *b)
{
    struct transition_key x, y;

    if (!decode_magic(a->magic, &x) || !decode_magic(b->magic, &y)) {
        return 0;
    }
    if (!transition_key_is_from(&x, y.uuid) || x.transition == y.transition) {
        return a->call == -1 ? 1 : b->call == -1 ? -1 : 0;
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

/* Operations on a remote node are signed by who has its connection, but counted by its own executor. */
static bool has_same_counter(const xmlNode *a, const xmlNode *b, const char *node_a, const char *node_b)
{
    return strcasecmp(node_a, node_b) == 0 && (a->parent == b->parent || state_of(a) == state_of(b));
}

/* The numbers of the transitions tell, whatever the clocks of the nodes say. */
static bool asked_in_order(const xmlNode *a, const xmlNode *b, int *order)
{
    return transition_keys_in_order(xml_get(a, "transition-key"), xml_get(b, "transition-key"), order);
}

/* Negative when a is older than b. */
int history_compare(const xmlNode *op_a, const xmlNode *op_b, bool same_node_default)
{
    struct entry_key a = entry_key(op_a), b = entry_key(op_b);
    bool same_node = a.node == NULL || b.node == NULL ? same_node_default
                                                      : has_same_counter(op_a, op_b, a.node, b.node);
    int order;

    if (same_node && a.id != NULL && b.id != NULL && strcmp(a.id, b.id) == 0) {
        return 0;
    }
    if (!same_node && op_a->parent == op_b->parent && asked_in_order(op_a, op_b, &order) && order != 0) {
        return order;       /* on a remote node, by way of nodes whose clocks may differ */
    }
    if (a.call == -1 && b.call == -1) {
        return 0;
    }
    if (same_node && a.call >= 0 && a.call < b.call) {
        return -1;
    }
    if (same_node && b.call >= 0 && a.call > b.call) {
        return 1;
    }
    if (a.call >= 0 && b.call >= 0 && (!same_node || a.call == b.call)) {
        return compare_changed(&a, &b);
    }
    return compare_pending(&a, &b);
}

bool history_earlier_transition(const xmlNode *a, const xmlNode *b)
{
    int order;

    if (asked_in_order(a, b, &order)) {
        return order < 0;
    }
    return int_parse(xml_get(a, "last-rc-change"), -1) < int_parse(xml_get(b, "last-rc-change"), -1);
}

bool history_same_transition(const xmlNode *a, const xmlNode *b)
{
    int order;

    return asked_in_order(a, b, &order) && order == 0;
}

bool history_is_numbered_with(const xmlNode *a, const xmlNode *b)
{
    int order;

    return asked_in_order(a, b, &order);
}

bool history_same_dc(const xmlNode *a, const xmlNode *b)
{
    struct transition_key x, y;

    return transition_key_parse(xml_get(a, "transition-key"), &x) &&
           transition_key_parse(xml_get(b, "transition-key"), &y) && transition_key_is_from(&x, y.uuid);
}

/* Both are recorded with the second in which they began. */
static bool began_after_end(const xmlNode *a, const xmlNode *b)
{
    int64_t end = int_parse(xml_get(b, "last-rc-change"), -1) + int_parse(xml_get(b, "exec-time"), 0) / 1000;

    return int_parse(xml_get(a, "last-rc-change"), -1) > end;
}

/* Does a, of another node, say what became of the migration b? A probe may have looked while the service was
 * still on its way. Whatever changes the resource waits for the migration, so that the DC's count of
 * transitions decides, or the target is probed again for its claim (doc/design/claims.md, rule 3). */
bool history_surely_later(const xmlNode *a, const xmlNode *b)
{
    bool probe = history_is_probe(a);
    bool later = history_compare(a, b, false) > 0 && (!probe || began_after_end(a, b));
    int order;

    if (!asked_in_order(a, b, &order)) {
        return later;
    }
    return probe ? later && order > 0 : order > 0 || (later && order == 0);
}

static int by_age(const void *a, const void *b, void *arg)
{
    return history_compare(a, b, true);
}

/* Requests what has not been requested yet of the memory that follows a place; returns where that ends. */
static uintptr_t prefetch_after(const void *place, uintptr_t requested)
{
    enum { AHEAD = 8192, CACHE_LINE = 64 };
    uintptr_t end = (uintptr_t)place + AHEAD, at = end - requested <= AHEAD ? requested : end - AHEAD / 2;

    for (; at + CACHE_LINE <= end; at += CACHE_LINE) {
        __builtin_prefetch((const void *)at);
    }
    return at;
}

/* A large CIB does not fit the processor's cache, and its histories lie in memory much as they follow one
 * another in the text. So this asks early for those behind the one at hand. It is only a hint: the addresses
 * are not read, and need not be valid. */
void history_prefetch(struct history_prefetch *done, const xmlNode *lrm_rsc)
{
    done->elements = prefetch_after(lrm_rsc, done->elements);
    done->attributes = prefetch_after(lrm_rsc->properties, done->attributes);
}

int pe_sorted_history(pe_sched *s, xmlNode *lrm_rsc, xmlNode ***out)
{
    uint32_t n = 0;

    xml_foreach(op, lrm_rsc, "lrm_rsc_op") {
        n++;
    }
    *out = n == 0 ? NULL : pe_alloc(s, n * sizeof(**out));
    uint32_t i = n;

    xml_foreach(op, lrm_rsc, "lrm_rsc_op") {
        (*out)[--i] = op;
    }
    pe_sort((void **)*out, n, by_age, NULL);
    return (int)n;
}

void pe_history_limits(pe_sched *s, xmlNode **ops, int n, int *start, int *stop)
{
    int implied_monitor = -1, implied_clone = -1;

    (void)s;
    *start = *stop = -1;
    for (int i = 0; i < n; i++) {
        const char *task = xml_get(ops[i], "operation"), *status;

        if (task == NULL) {
            continue;
        }
        status = strcmp(task, "stop") == 0 ? xml_get(ops[i], "op-status") : NULL;
        if (status != NULL && strcmp(status, "0") == 0) {
            *stop = i;
        } else if (strcmp(task, "start") == 0 || strcmp(task, "migrate_from") == 0) {
            *start = i;
        } else if (implied_monitor <= *stop && strcmp(task, "monitor") == 0) {
            int rc = pe_history_rc(ops[i]);

            if (rc == 0 || rc == 8) {
                implied_monitor = i;
            }
        } else if (strcmp(task, "promote") == 0 || strcmp(task, "demote") == 0) {
            implied_clone = i;
        }
    }
    if (*start == -1) {
        *start = implied_clone != -1 ? implied_clone : implied_monitor;
    }
}
