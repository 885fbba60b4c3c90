/* What agents do with promotion scores and node attributes when they start, stop, promote and demote. The
 * values are learnt from the cluster as it is. */
#include "analysis/play/parts.h"

#include "pengine/primitives.h"

/* For a clone of which nothing runs, and no score is left. Any two positive numbers would do. */
#define UNKNOWN_LOW 5
#define UNKNOWN_HIGH 10
/* By so much an agent may prefer a node to the one that has the promoted instance. */
#define FAVOUR 10

/* A change of a transient attribute that comes with a deed. */
struct effect {
    const char *node, *name;
    const char *value;  /* NULL: it is deleted */
    bool only_if_unset; /* the agent has no reason to change a value that is there */
    bool is_score;
    bool is_guess; /* it is not known which agent looks after this attribute */
};

/* The scores that an agent gives its promoted instance, and its others. */
struct scale {
    bool is_used;
    int high, low;
};

struct agents {
    const struct play_setup *setup;
    enum conduct conduct;
    GHashTable *effects; /* struct deed -> GArray of struct effect */
    GHashTable *setters; /* an attribute -> whether a primitive is named as its setter; filled when asked */
    GPtrArray *variables;
};

static void add_once(GPtrArray *names, const char *kept)
{
    if (!g_ptr_array_find(names, kept, NULL)) {
        g_ptr_array_add(names, (gpointer)kept);
    }
}

static const char *keep(const agents_t *agents, const char *text)
{
    return keep_in(agents->setup->texts, text);
}

static const char *keep_number(const agents_t *agents, int number)
{
    g_autofree char *text = g_strdup_printf("%d", number);

    return keep(agents, text);
}

agents_t *agents_new(const struct play_setup *setup)
{
    agents_t *agents = g_new(agents_t, 1);

    *agents = (agents_t){setup, setup->variant.conduct,
                         g_hash_table_new_full(NULL, NULL, NULL, (GDestroyNotify)g_array_unref),
                         g_hash_table_new(NULL, NULL), g_ptr_array_new()};
    return agents;
}

void agents_free(agents_t *agents)
{
    g_hash_table_unref(agents->effects);
    g_hash_table_unref(agents->setters);
    g_ptr_array_unref(agents->variables);
    g_free(agents);
}

const GPtrArray *agents_variables(const agents_t *agents)
{
    return agents->variables;
}

static void add_effect(agents_t *agents, const struct deed *deed, const pe_node *n, struct effect effect)
{
    GArray *effects = g_hash_table_lookup(agents->effects, deed);

    if (effects == NULL) {
        effects = g_array_new(FALSE, FALSE, sizeof(struct effect));
        g_hash_table_insert(agents->effects, (gpointer)deed, effects);
    }
    effect.node = keep(agents, n->name);
    g_array_append_val(effects, effect);
}

/* ---- promotion scores ---- */

/* The score of an instance that has just stopped can still be in the CIB. */
static int highest_on_any_node(pe_sched *present, const char *name)
{
    int highest = 0;

    for (uint32_t i = 0; i < present->nodes.n; i++) {
        const char *value = pe_attr(present->nodes.v[i], name);

        highest = MAX(highest, value != NULL ? score_parse(value, &present->health) : 0);
    }
    return highest;
}

static struct scale scale_of(pe_sched *present, const char *service, const char *name)
{
    const pe_rsc *r = pe_rsc_by_id(present, service);
    g_autoptr(GArray) ratings = r != NULL ? pe_ratings(present, r) : NULL;
    struct scale scale = {.is_used = ratings == NULL || ratings->len == 0};
    int promoted = 0;

    for (guint i = 0; ratings != NULL && i < ratings->len; i++) {
        const struct pe_rating *one = &g_array_index(ratings, struct pe_rating, i);
        const char *value =
            pe_node_attr(present, (pe_node *)one->node, name, (pe_rsc *)first_leaf(one->instance));
        int score = value != NULL ? score_parse(value, &present->health) : 0;

        scale.is_used = scale.is_used || value != NULL;
        if (is_promoted(one->instance)) {
            promoted = MAX(promoted, score);
        } else if (score > 0 && (scale.low == 0 || score < scale.low)) {
            scale.low = score;
        }
        scale.high = MAX(scale.high, score);
    }
    if (scale.high == 0) {
        return (struct scale){scale.is_used, UNKNOWN_HIGH, UNKNOWN_LOW};
    }
    scale.high = promoted > 0 ? promoted : MAX(scale.high, highest_on_any_node(present, name));
    scale.low = scale.low > 0 ? MIN(scale.low, scale.high) : MAX(scale.high / 2, 1);
    return scale;
}

static void expect_score(agents_t *agents, const pe_action *a, const struct deed *deed, const pe_node *n)
{
    pe_sched *present = agents->setup->present;
    g_autofree char *name = g_strconcat("master-", deed->resource, NULL);
    struct effect effect = {.name = keep(agents, name), .is_score = true};
    struct scale scale = scale_of(present, deed->service, effect.name);
    const char *now = pe_attr(n, effect.name);
    int score = now != NULL ? score_parse(now, &present->health) : scale.low;

    if (!scale.is_used) {
        return;
    }
    if (a->task == TASK_START) {
        bool is_favoured = agents->conduct == AGENTS_FAVOUR_NEW;

        effect.value = keep_number(agents, is_favoured ? scale.high + FAVOUR + (int)n->index : scale.low);
        effect.only_if_unset = true;
    } else if (a->task == TASK_PROMOTE) {
        effect.value = keep_number(agents, MAX(score, scale.high));
    } else if (a->task == TASK_DEMOTE) {
        effect.value = keep_number(agents, MIN(score, scale.low));
    }
    /* A permanent score stays when its instance stops. */
    if (a->task != TASK_START || now == NULL || is_transient(n, effect.name)) {
        add_effect(agents, deed, n, effect);
    }
}

/* ---- attributes ---- */

/* The usual names are pingd for ping, ethmonitor-eth0, opa-ID and ID-status; or a parameter has the name. */
static bool is_named_setter(pe_sched *s, const pe_rsc *r, const char *attribute)
{
    const struct pe_table *parameters = pe_params(s, (pe_rsc *)r, NULL);
    const char *id = xml_id(r->xml);
    g_autofree char *head = g_strconcat(id, "-", NULL);
    g_autofree char *tail = g_strconcat("-", id, NULL);

    for (uint32_t i = 0; i < parameters->n; i++) {
        if (same_text(parameters->pairs[i].value, attribute)) {
            return true;
        }
    }
    bool has_other_name = pe_table_get(parameters, "name") != NULL;

    return !has_other_name && (g_str_has_prefix(attribute, text_or(r->type, "#")) ||
                               g_str_has_prefix(attribute, head) || g_str_has_suffix(attribute, tail));
}

static bool has_named_setter(agents_t *agents, pe_sched *s, const char *attribute)
{
    gpointer known = NULL;

    if (g_hash_table_lookup_extended(agents->setters, attribute, NULL, &known)) {
        return known != NULL;
    }
    g_autoptr(GPtrArray) primitives = pe_all_primitives(s);

    for (guint i = 0; i < primitives->len && known == NULL; i++) {
        known = is_named_setter(s, primitives->pdata[i], attribute) ? agents : NULL;
    }
    g_hash_table_insert(agents->setters, (gpointer)attribute, known);
    return known != NULL;
}

/* What the node has now, or else the highest that another one has, or else what the agent would choose. */
static const char *usual_value(const pe_sched *present, pe_sched *s, const pe_action *a,
                               const char *attribute)
{
    const pe_node *own = pe_node_by_name(present, a->node->name);
    const struct pe_table *parameters = pe_params(s, a->rsc, NULL);
    const char *best = NULL;

    if (own != NULL && pe_attr(own, attribute) != NULL) {
        return pe_attr(own, attribute);
    }
    for (uint32_t i = 0; i < present->nodes.n; i++) {
        const char *value = pe_attr(present->nodes.v[i], attribute);

        if (value != NULL && (best == NULL || int_parse(value, 0) > int_parse(best, 0))) {
            best = value;
        }
    }
    best = text_or(best, pe_table_get(parameters, "active_value"));
    return text_or(best, text_or(pe_table_get(parameters, "multiplier"), "1"));
}

static void expect_attributes(agents_t *agents, pe_sched *s, const pe_action *a, const struct deed *deed,
                              const pe_node *n)
{
    const GPtrArray *read = agents->setup->attributes;

    for (guint i = 0; read != NULL && i < read->len; i++) {
        const char *name = read->pdata[i];
        bool is_named = is_named_setter(s, a->rsc, name);
        struct effect effect = {.name = name, .only_if_unset = !is_named, .is_guess = !is_named};

        if (!is_named && (!pe_is_clone(pe_top(a->rsc)) || has_named_setter(agents, s, name))) {
            continue;
        }
        if (a->task == TASK_START) {
            effect.value = keep(agents, usual_value(agents->setup->present, s, a, name));
        }
        add_effect(agents, deed, n, effect);
    }
}

void agents_expect(agents_t *agents, pe_sched *s, const pe_action *action, const struct deed *deed)
{
    bool is_on_host = pe_is_guest(action->node) && pe_wants_host_attributes(action->rsc);
    const pe_node *n = is_on_host ? pe_node_by_name(s, deed->host) : action->node;
    bool changes_role = action->task == TASK_PROMOTE || action->task == TASK_DEMOTE;
    bool starts_or_stops = action->task == TASK_START || action->task == TASK_STOP;

    if (pe_is_clone(pe_top(action->rsc)) && pe_top(action->rsc)->promotable &&
        (changes_role || starts_or_stops)) {
        expect_score(agents, action, deed, n);
    }
    if (starts_or_stops) {
        expect_attributes(agents, s, action, deed, n);
    }
}

static xmlNode *find_transient(const xmlNode *state, const char *name)
{
    xml_foreach(set, xml_first(state, "transient_attributes"), "instance_attributes") {
        if (xml_find(set, "nvpair", "name", name) != NULL) {
            return xml_find(set, "nvpair", "name", name);
        }
    }
    return NULL;
}

static bool take_effect(agents_t *agents, const struct effect *effect, xmlNode *status)
{
    xmlNode *state = xml_find(status, "node_state", "uname", effect->node);
    xmlNode *pair = find_transient(state, effect->name);
    bool deletes = effect->value == NULL;

    if (state == NULL || (deletes && pair == NULL)) {
        return false;
    }
    if (!deletes && pair != NULL &&
        (effect->only_if_unset || same_text(xml_get(pair, "value"), effect->value))) {
        return false;
    }
    add_once(agents->variables, effect->name);
    bool is_active = agents->conduct == AGENTS_AS_USUAL || agents->conduct == AGENTS_FAVOUR_NEW ||
                     (agents->conduct == AGENTS_SET_ONLY_SCORES && effect->is_score);

    if (deletes && (agents->conduct == AGENTS_ONLY_DELETE || (is_active && !effect->is_guess))) {
        xml_free(pair);
    } else if (!deletes && is_active) {
        xml_set(pair != NULL ? pair : transient_attribute(state, effect->name), "value", effect->value);
    }
    return true;
}

bool agents_act(agents_t *agents, const struct deed *deed, xmlNode *status)
{
    const GArray *effects = g_hash_table_lookup(agents->effects, deed);
    bool has_acted = false;

    for (guint i = 0; effects != NULL && i < effects->len; i++) {
        has_acted |= take_effect(agents, &g_array_index(effects, struct effect, i), status);
    }
    return has_acted;
}
