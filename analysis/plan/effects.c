/* The effects of remedies (effects.h). */
#include "analysis/plan/effects.h"

#include "analysis/plan/parts.h"

constexpr unsigned PLAYS_MAX = 100;

enum interruption : uint8_t { FENCES, STOPS, RESTARTS, MOVES, DEMOTES, INTERRUPTIONS };

struct foresight {
    pe_sched *s;
    unsigned plays_left;
    GHashTable *anyway;  /* "KIND NAME NODE" of the interruptions without a command; made when needed */
    GHashTable *effects; /* by command */
};

struct interruptions {
    GHashTable *seen;                /* as anyway */
    GPtrArray *names[INTERRUPTIONS]; /* in the arena of the foresight's model */
};

foresight_t *foresight_new(pe_sched *s, unsigned work)
{
    foresight_t *f = g_new0(foresight_t, 1);
    uint64_t each = (uint64_t)MAX(s->n_instances, 1) * MAX(s->nodes.n, 1);

    f->s = s;
    f->plays_left = (unsigned)MIN(PLAYS_MAX, work / each);
    f->effects = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, nullptr);
    return f;
}

void foresight_free(foresight_t *f)
{
    if (f != nullptr) {
        g_clear_pointer(&f->anyway, g_hash_table_unref);
        g_hash_table_unref(f->effects);
        g_free(f);
    }
}

/* Of what ran before the play; INTERRUPTIONS: none. */
static enum interruption interruption_by(const struct play *play, const struct deed *deed,
                                         GHashTable *arrived)
{
    const struct deed *start = first_deed(play, deed->resource, "start", deed->node);

    if (start != nullptr && start->number < deed->number) {
        return INTERRUPTIONS;
    }
    if (same_text(deed->task, "stop")) {
        return start != nullptr ? RESTARTS : g_hash_table_contains(arrived, deed->resource) ? MOVES : STOPS;
    }
    bool stops = first_deed(play, deed->resource, "stop", deed->node) != nullptr;

    return same_text(deed->task, "demote") && !stops ? DEMOTES : INTERRUPTIONS;
}

static void note(foresight_t *f, enum interruption kind, const char *name, const char *node,
                 struct interruptions *found)
{
    g_autofree char *key = g_strdup_printf("%d %s %s", (int)kind, name, node);

    if (kind == INTERRUPTIONS || (f->anyway != nullptr && g_hash_table_contains(f->anyway, key))) {
        return;
    }
    g_hash_table_add(found->seen, g_steal_pointer(&key));
    if (!g_ptr_array_find_with_equal_func(found->names[kind], name, g_str_equal, nullptr)) {
        g_ptr_array_add(found->names[kind], pe_strdup(f->s, name));
    }
}

static void note_play(foresight_t *f, const struct play *play, struct interruptions *found)
{
    g_autoptr(GHashTable) arrived = g_hash_table_new(nullptr, nullptr);
    g_autoptr(GPtrArray) all = g_ptr_array_new();

    for (guint i = 0; i < play->fencings->len; i++) {
        const char *node = g_array_index(play->fencings, struct play_fencing, i).node;

        note(f, FENCES, node, node, found);
    }
    for (guint i = 0; i < play->deeds->len; i++) {
        const struct deed *deed = play->deeds->pdata[i];

        if (same_text(deed->task, "start") || same_text(deed->task, "migrate_from")) {
            g_hash_table_add(arrived, (gpointer)deed->resource);
        }
    }
    g_ptr_array_extend(all, play->implied, nullptr, nullptr);
    g_ptr_array_extend(all, play->deeds, nullptr, nullptr);
    for (guint i = 0; i < all->len; i++) {
        const struct deed *deed = all->pdata[i];
        const pe_rsc *r = pe_rsc_by_id(f->s, deed->resource);
        bool is_plumbing = r != nullptr && is_bundle_plumbing(r);

        if (r == nullptr || !(r->fencedev || (is_plumbing && r->is_conn))) {
            note(f, interruption_by(play, deed, arrived), is_plumbing ? deed->service : deed->resource,
                 deed->node, found);
        }
    }
}

/* The interruptions that follow the intent, less those that happen anyway. *seen is the caller's. */
static const char *effect_in(foresight_t *f, xmlNode *cib, const struct intent *intent, GHashTable **seen)
{
    static const char *const verbs[] = {"fences", "stops", "restarts", "moves", "demotes"};
    /* As on a file, no step probes. But a cluster that has started nothing yet is not settled. */
    bool is_taken_as_it_is = records_nothing(cib);
    const struct plan_input input = {cib, f->s->now, .sanitized = f->s->sanitized,
                                     .is_live = is_taken_as_it_is};
    g_autoptr(plan_t) plan = plan_draft(&input, intent);
    struct play_setup setup = setup_for(plan, AS_USUAL);

    setup.fences_all = true; /* an interruption that waits for a fencing comes when that is confirmed */
    struct play *play = play_steps(plan, setup, true);
    struct interruptions found = {.seen = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, nullptr)};
    g_autoptr(GString) text = g_string_new(nullptr);

    for (size_t kind = 0; kind < INTERRUPTIONS; kind++) {
        found.names[kind] = g_ptr_array_new();
    }
    note_play(f, play, &found);
    play_free(play);
    for (size_t kind = 0; kind < INTERRUPTIONS; kind++) {
        if (found.names[kind]->len > 0) {
            g_string_append_printf(text, "%s%s %s", text->len > 0 ? "; it " : "", verbs[kind],
                                   list_text(f->s, found.names[kind]));
        }
        g_ptr_array_unref(found.names[kind]);
    }
    *seen = found.seen;
    return text->len > 0 ? pe_strdup(f->s, text->str) : nullptr;
}

static const char *effect_of(foresight_t *f, const struct remedy *remedy)
{
    static const intent_fn intents[] = {
        [COMMAND_NONE] = nullptr,
        [COMMAND_START] = intent_start,
        [COMMAND_CLEANUP] = intent_cleanup,
        [COMMAND_CLEAR] = intent_clear,
        [COMMAND_UNSTANDBY] = intent_unstandby,
        [COMMAND_MAINTENANCE_OFF] = intent_maintenance_off,
        [COMMAND_CONFIRM_OFF] = intent_confirm_off,
    };
    const struct guarded_command command = remedy_guarded(remedy, f->s);
    const struct intent intent = {intents[command.kind], .resource = command.resource, .node = command.node};
    g_autoptr(GHashTable) seen = nullptr;

    if (remedy->kind == REMEDY_OUTSIDE || f->plays_left == 0) {
        return remedy_rough_effect(remedy, f->s);
    }
    f->plays_left--;
    if (f->anyway == nullptr) {
        effect_in(f, f->s->cib, &(struct intent){}, &seen);
        f->anyway = g_steal_pointer(&seen);
    }
    if (command.kind != COMMAND_NONE) {
        return effect_in(f, f->s->cib, &intent, &seen);
    }
    XML_AUTO xmlNode *cib = xml_copy(f->s->cib);

    remedy_apply(remedy, cib, f->s);
    return effect_in(f, cib, &intent, &seen);
}

const char *foresee(foresight_t *f, const struct remedy *remedy)
{
    g_autofree char *command = remedy_command(remedy, f->s);
    gpointer effect = nullptr;

    if (!g_hash_table_lookup_extended(f->effects, command, nullptr, &effect)) {
        effect = (gpointer)effect_of(f, remedy);
        g_hash_table_insert(f->effects, g_steal_pointer(&command), effect);
    }
    return effect;
}

void foresee_remedies(diagnosis_t *d, bool computes)
{
    if (d->foresight == nullptr) {
        d->foresight = foresight_new(d->s, FORESIGHT_OF_SUBJECT);
        d->free_foresight = foresight_free;
    }
    d->foresee = computes ? foresee : nullptr;
}
