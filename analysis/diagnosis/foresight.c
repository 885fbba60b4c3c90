/* The effects of remedies (foresight.h). */
#include "analysis/diagnosis/parts.h"

#define DECISIONS_MAX 100u

enum interruption { FENCES, STOPS, RESTARTS, MOVES, DEMOTES, INTERRUPTIONS };

struct foresight {
    pe_sched *s;
    unsigned decisions_left;
    GHashTable *anyway;  /* "KIND RESOURCE NODE" of the interruptions without a command; made when needed */
    GHashTable *effects; /* by command */
};

struct interruptions {
    GHashTable *seen;                /* as anyway */
    GPtrArray *names[INTERRUPTIONS]; /* of resources, in the arena of the foresight's model */
};

foresight_t *foresight_new(pe_sched *s, unsigned work)
{
    foresight_t *f = g_new0(foresight_t, 1);
    uint64_t each = (uint64_t)MAX(s->n_instances, 1) * MAX(s->nodes.n, 1);

    f->s = s;
    f->decisions_left = (unsigned)MIN(DECISIONS_MAX, work / each);
    f->effects = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    return f;
}

void foresight_free(foresight_t *f)
{
    if (f != NULL) {
        if (f->anyway != NULL) {
            g_hash_table_unref(f->anyway);
        }
        g_hash_table_unref(f->effects);
        g_free(f);
    }
}

static bool is_done_to(const pe_rsc *r, const pe_node *n, enum pcmk_task task)
{
    for (uint32_t i = 0; i < r->actions.n; i++) {
        const pe_action *a = r->actions.v[i];

        if (a->task == task && a->node == n && (a->flags & AF_IN_GRAPH) && is_executed(a)) {
            return true;
        }
    }
    return false;
}

/* INTERRUPTIONS: none. */
static enum interruption interruption_of(const pe_rsc *r, const pe_node *n)
{
    if (!is_done_to(r, n, TASK_STOP)) {
        return is_done_to(r, n, TASK_DEMOTE) ? DEMOTES : INTERRUPTIONS;
    }
    return !will_serve(r) ? STOPS : r->assigned == n ? RESTARTS : MOVES;
}

static void note(foresight_t *f, enum interruption kind, const char *name, const pe_node *n,
                 struct interruptions *found)
{
    g_autofree char *key = g_strdup_printf("%d %s %s", (int)kind, name, n->name);

    if (kind == INTERRUPTIONS || (f->anyway != NULL && g_hash_table_contains(f->anyway, key))) {
        return;
    }
    g_hash_table_add(found->seen, g_steal_pointer(&key));
    if (!g_ptr_array_find_with_equal_func(found->names[kind], name, g_str_equal, NULL)) {
        g_ptr_array_add(found->names[kind], pe_strdup(f->s, name));
    }
}

static const char *in_words(pe_sched *s, const struct interruptions *found)
{
    static const char *const verbs[] = {"fences", "stops", "restarts", "moves", "demotes"};
    g_autoptr(GString) text = g_string_new(NULL);

    for (int kind = 0; kind < INTERRUPTIONS; kind++) {
        if (found->names[kind]->len > 0) {
            g_string_append_printf(text, "%s%s %s", text->len > 0 ? "; it " : "", verbs[kind],
                                   list_text(s, found->names[kind]));
        }
    }
    return text->len > 0 ? pe_strdup(s, text->str) : NULL;
}

/* The interruptions planned for the CIB, less those that happen anyway. *seen is the caller's. */
static const char *decide(foresight_t *f, xmlNode *cib, GHashTable **seen)
{
    pe_sched *s = pe_schedule(&(struct pe_input){.cib = cib, .now = f->s->now, .sanitized = f->s->sanitized});
    struct interruptions found = {.seen = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL)};

    for (int kind = 0; kind < INTERRUPTIONS; kind++) {
        found.names[kind] = g_ptr_array_new();
    }
    mark_stuck_actions(s);
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        pe_node *n = s->nodes.v[i];

        if (n->unclean && !pe_is_guest(n) && pe_can_fence(s, n)) {
            note(f, FENCES, n->name, n, &found);
        }
        for (uint32_t k = 0; k < n->running.n; k++) {
            const pe_rsc *r = n->running.v[k];
            const char *name = name_of(s, is_bundle_plumbing(r) ? r->parent : r);
            bool is_silent = r->fencedev || (is_bundle_plumbing(r) && r->is_conn);

            note(f, is_silent ? INTERRUPTIONS : interruption_of(r, n), name, n, &found);
        }
    }
    const char *text = in_words(f->s, &found);

    for (int kind = 0; kind < INTERRUPTIONS; kind++) {
        g_ptr_array_unref(found.names[kind]);
    }
    pe_free(s);
    *seen = found.seen;
    return text;
}

static bool anything_runs(const pe_sched *s)
{
    bool any = false;

    for (uint32_t i = 0; !any && i < s->nodes.n; i++) {
        any = s->nodes.v[i]->running.n > 0;
    }
    return any;
}

const char *foresee_roughly(const pe_sched *s, const struct remedy *remedy)
{
    return remedy->kind != REMEDY_OUTSIDE && anything_runs(s) ? "may interrupt running resources" : NULL;
}

static const char *effect_of(foresight_t *f, const struct remedy *remedy)
{
    g_autoptr(GHashTable) seen = NULL;
    const char *roughly = foresee_roughly(f->s, remedy);

    if (remedy->kind == REMEDY_OUTSIDE || f->decisions_left == 0) {
        return roughly;
    }
    f->decisions_left--;
    if (f->anyway == NULL) {
        decide(f, f->s->cib, &seen);
        f->anyway = g_steal_pointer(&seen);
    }
    XML_AUTO xmlNode *cib = xml_copy(f->s->cib);

    remedy_apply(remedy, cib, f->s);
    return decide(f, cib, &seen);
}

const char *foresee(foresight_t *f, const struct remedy *remedy)
{
    g_autofree char *command = remedy_command(remedy);
    gpointer effect = NULL;

    if (!g_hash_table_lookup_extended(f->effects, command, NULL, &effect)) {
        effect = (gpointer)effect_of(f, remedy);
        g_hash_table_insert(f->effects, g_steal_pointer(&command), effect);
    }
    return effect;
}
