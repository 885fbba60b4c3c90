/* What has become of each service at the end of a play, and why. */
#include "analysis/play/parts.h"

#include "pengine/primitives.h"

/* ---- where it is ---- */

struct places lasting_places(GStringChunk *texts, struct places places)
{
    for (guint i = 0; i < places.v->len; i++) {
        struct place *place = &g_array_index(places.v, struct place, i);

        place->node = keep_in(texts, place->node);
        place->host = keep_in(texts, place->host);
    }
    return places;
}

static struct destiny *add_destiny(struct play *play, const char *id, const pe_rsc *r)
{
    struct destiny *destiny = g_new0(struct destiny, 1);

    destiny->id = keep_in(setup_of(play)->texts, id);
    destiny->play = play;
    destiny->kind = service_kind(r);
    destiny->is_service = is_service(r);
    destiny->has_instances = r->variant == PE_CLONE || r->variant == PE_BUNDLE;
    destiny->deeds = g_ptr_array_new();
    g_ptr_array_add(play->destinies, destiny);
    g_hash_table_insert(play->by_id, (gpointer)destiny->id, destiny);
    return destiny;
}

static GPtrArray *top_resources(const pe_sched *s)
{
    GPtrArray *tops = g_ptr_array_new();

    for (uint32_t i = 0; i < s->resources.n; i++) {
        g_ptr_array_add(tops, s->resources.v[i]);
    }
    g_ptr_array_sort(tops, by_configuration);
    return tops;
}

static void add_deleted(struct play *play, const char *id, const pe_rsc *r)
{
    if (!g_hash_table_contains(play->by_id, id)) {
        struct destiny *destiny = add_destiny(play, id, r);

        destiny->is_deleted = destiny->is_excused = true;
        destiny->after.v = g_array_new(FALSE, FALSE, sizeof(struct place));
    }
}

/* Of a service that is regrouped, only the primitives that no other one takes are deleted. */
static void add_remains(struct play *play, const pe_rsc *top)
{
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();

    pe_add_primitives(top, primitives);
    for (guint i = 0; i < primitives->len; i++) {
        const pe_rsc *r = primitives->pdata[i];
        const char *heir = heir_of(play->lineage, primitive_id(r), top->id);

        add_deleted(play, heir, same_text(heir, top->id) ? top : r);
    }
}

static void assign_deeds(struct play *play)
{
    for (guint i = 0; i < play->deeds->len; i++) {
        struct deed *deed = play->deeds->pdata[i];
        struct destiny *destiny =
            g_hash_table_lookup(play->by_id, heir_of(play->lineage, deed->primitive, deed->service));

        if (destiny != nullptr) {
            g_ptr_array_add(destiny->deeds, deed);
        }
    }
}

static void free_destiny(gpointer data)
{
    struct destiny *destiny = data;

    places_free(&destiny->after);
    g_ptr_array_unref(destiny->deeds);
    g_free(destiny);
}

void play_conclude(struct play *play)
{
    const struct play_setup *setup = setup_of(play);
    g_autoptr(GPtrArray) last = top_resources(play->end);
    g_autoptr(GPtrArray) first = top_resources(setup->present);

    play->destinies = g_ptr_array_new_with_free_func(free_destiny);
    play->by_id = g_hash_table_new(g_str_hash, g_str_equal);
    play->lineage = lineage_new(setup, play->end);
    for (guint i = 0; i < last->len; i++) {
        const pe_rsc *r = last->pdata[i];

        if (!r->orphan || r->running.n > 0) {
            struct destiny *destiny = add_destiny(play, r->id, r);

            destiny->rsc = r;
            destiny->is_deleted = r->orphan;
            destiny->after = lasting_places(setup->texts, places_of(r, play->end));
        }
    }
    for (guint i = 0; i < first->len; i++) {
        const pe_rsc *r = first->pdata[i];

        if (is_regrouped(play->lineage, r->id)) {
            add_remains(play, r);
        } else if (!r->orphan || r->running.n > 0) {
            add_deleted(play, r->id, r);
        }
    }
    assign_deeds(play);
}

bool destiny_has_deed(const struct destiny *destiny, const struct deed *wanted)
{
    return destiny != nullptr &&
           first_deed(destiny->play, wanted->resource, wanted->task, wanted->node) != nullptr;
}

/* ---- why it is down ---- */

bool finding_is_down(const struct diagnosis_finding *f)
{
    return f->should_run && (!f->active || f->lacks_promoted || f->state == DIAGNOSIS_BLOCKED);
}

bool finding_has_cause(const struct diagnosis_finding *f, const char *code)
{
    for (size_t i = 0; i < f->n_causes; i++) {
        if (strcmp(f->causes[i].code, code) == 0) {
            return true;
        }
    }
    return false;
}

static bool has_disabled_part(const pe_rsc *r)
{
    for (uint32_t i = 0; i < r->children.n; i++) {
        if (has_disabled_part(r->children.v[i])) {
            return true;
        }
    }
    return r->orphan || pe_target_role(r) != ROLE_UNKNOWN;
}

bool lost_only_disabled(const pe_rsc *service, const struct diagnosis_finding *f)
{
    return !f->should_run || (!finding_is_down(f) && has_disabled_part(service));
}

/* A rule is "intended" if it asks only for attributes that the configuration sets, and so is "opt-in" unless
 * a rule would allow the node by another attribute. A negative promotion score is not among these causes:
 * with that, the agent has given its answer. */
static bool is_up_to_agent(const struct diagnosis_cause *c)
{
    bool is_rule = strcmp(c->code, "rule") == 0 || strcmp(c->code, "attribute-missing") == 0 ||
                   strcmp(c->code, "opt-in") == 0;

    return strcmp(c->code, "no-promotion-score") == 0 || (is_rule && !c->intended);
}

/* Whether another root cause keeps the same resource from the same node, whatever an agent does. */
static bool is_overruled(const struct diagnosis_finding *f, const struct diagnosis_cause *c)
{
    for (size_t i = 0; i < f->n_causes; i++) {
        const struct diagnosis_cause *other = &f->causes[i];
        bool same_node = other->node == nullptr || g_strcmp0(other->node, c->node) == 0;
        bool same_resource = other->resource == nullptr || g_strcmp0(other->resource, c->resource) == 0;
        /* that a node has its instance already says only why a further one does not go there */
        bool is_beside_the_point = strcmp(other->code, "enough-instances") == 0;
        bool is_obstacle = other->root && !is_up_to_agent(other) && !is_beside_the_point;

        if (is_obstacle && same_node && same_resource) {
            return true;
        }
    }
    return false;
}

static const struct diagnosis_cause *cause_up_to_agent(const struct diagnosis_finding *f)
{
    if (finding_has_cause(f, "no-quorum") || finding_has_cause(f, "cannot-fence") ||
        finding_has_cause(f, "no-fence-device")) {
        return nullptr;
    }
    for (size_t i = 0; i < f->n_causes; i++) {
        if (is_up_to_agent(&f->causes[i]) && !f->causes[i].is_moot && !is_overruled(f, &f->causes[i])) {
            return &f->causes[i];
        }
    }
    return nullptr;
}

bool waits_for_agent(const struct diagnosis_finding *f)
{
    return cause_up_to_agent(f) != nullptr;
}

const struct diagnosis_finding *play_diagnose(struct destiny *destiny)
{
    GStringChunk *texts = setup_of(destiny->play)->texts;
    diagnosis_t *d = play_diagnosis(destiny->play);
    const struct diagnosis_finding *f = d != nullptr ? finding_of(d, destiny->rsc) : nullptr;

    if (f == nullptr) {
        return nullptr;
    }
    destiny->is_down = f->should_run && (!f->active || f->lacks_promoted);
    destiny->reason = keep_in(texts, f->reason);
    if (destiny->is_down && waits_for_agent(f)) {
        destiny->awaits = keep_in(texts, text_or(cause_up_to_agent(f)->source, "an attribute"));
    }
    return f;
}
