/* What is new since the previous decision. Scores say why one node is better than another, but not why the
 * resource moves only now: what kept it from the better node is no longer in the input. */
#include "analysis/reasons/trace.h"

/* ---- the snapshot of a decision ---- */

static guint hash_of(const xmlNode *element)
{
    guint hash = g_str_hash(xml_name(element));

    for (const xmlAttr *a = element->properties; a != NULL; a = a->next) { /* in any order */
        hash += (g_str_hash(a->name) | 1u) * g_str_hash(xml_attr_value(a));
    }
    xml_foreach(child, element, NULL) {
        hash = hash * 31 + hash_of(child);
    }
    return hash;
}

/* The version is not enough: as upstream, a modification that creates a constraint may leave the epoch. */
static void gather_constraints(const pe_sched *s, struct snapshot *snapshot)
{
    xml_foreach(constraint, xml_first(s->priv->config, "constraints"), NULL) {
        guint hash = hash_of(constraint);

        snapshot->all_constraints += hash;
        g_hash_table_insert(snapshot->constraints, g_strdup(text_or(xml_id(constraint), "")),
                            GUINT_TO_POINTER(hash));
    }
}

static char *pair_key(const char *a, const char *b)
{
    return g_strconcat(text_or(a, ""), " ", b, NULL);
}

static void gather_rule(GHashTable *rules, const pe_location *c)
{
    GString *nodes = g_string_new(" ");

    for (uint32_t i = 0; i < c->n_nodes; i++) {
        g_string_append(nodes, c->nodes[i].node->name);
        g_string_append_c(nodes, ' ');
    }
    g_hash_table_insert(rules, pair_key(c->id, c->rsc->id), g_string_free(nodes, FALSE));
}

static void gather_failures(GHashTable *failures, const struct pe_rsc_vec *resources)
{
    for (uint32_t i = 0; i < resources->n; i++) {
        const pe_rsc *r = resources->v[i];

        for (uint32_t k = 0; k < r->allowed.notes.n; k++) {
            const struct pe_note *note = &r->allowed.notes.v[k];

            if (cause_row(note->why)->is_failure) {
                g_hash_table_add(failures, pair_key(pe_outer(r)->id, note->node->name));
            }
        }
        gather_failures(failures, &r->children);
    }
}

static const char *words_for_return(const pe_node *n)
{
    if (!pe_clean(n) || n->pending || n->shutdown) {
        return "come online";
    }
    return n->standby ? "left standby" : "left maintenance";
}

struct snapshot news_gather(pe_sched *s)
{
    struct snapshot now = {
        .version =
            g_strdup_printf("%d.%d", xml_int_or(s->cib, "admin_epoch", 0), xml_int_or(s->cib, "epoch", 0)),
        .constraints = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL),
        .absent = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL),
        .health = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL),
        .rules = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free),
        .failures = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL),
    };

    gather_constraints(s, &now);
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        const pe_node *n = s->nodes.v[i];

        if (!pe_node_available(n, 0, false)) {
            g_hash_table_insert(now.absent, g_strdup(n->name), (char *)words_for_return(n));
        }
    }
    for (uint32_t i = 0; i < s->locations.n; i++) {
        const pe_location *c = s->locations.v[i];

        if (c->rule != NULL) {
            gather_rule(now.rules, c);
        } else if (location_is_health(c) && c->n_nodes == 1) {
            g_hash_table_insert(now.health, g_strdup(c->nodes[0].node->name),
                                GINT_TO_POINTER(c->nodes[0].score));
        }
    }
    gather_failures(now.failures, &s->resources);
    return now;
}

void news_clear(struct snapshot *snapshot)
{
    if (snapshot->version != NULL) {
        g_free(snapshot->version);
        g_hash_table_unref(snapshot->constraints);
        g_hash_table_unref(snapshot->absent);
        g_hash_table_unref(snapshot->health);
        g_hash_table_unref(snapshot->rules);
        g_hash_table_unref(snapshot->failures);
    }
    *snapshot = (struct snapshot){0};
}

/* ---- the differences ---- */

bool news_of_configuration(const struct comparison *compared)
{
    return compared->before->version != NULL &&
           (!same_text(compared->before->version, compared->now->version) ||
            compared->before->all_constraints != compared->now->all_constraints);
}

bool news_of_constraint(const struct comparison *compared, const char *id)
{
    return id != NULL && news_of_configuration(compared) &&
           g_hash_table_lookup(compared->before->constraints, id) !=
               g_hash_table_lookup(compared->now->constraints, id);
}

void news_of_node(struct trace *t, const pe_node *n)
{
    if (t->news != NULL || n == NULL || t->compared->before->version == NULL ||
        !pe_node_available(n, 0, false)) {
        return;
    }
    const char *words = g_hash_table_lookup(t->compared->before->absent, n->name);

    if (words != NULL) {
        t->news = pe_printf(t->s, "%s had just %s", n->name, words);
    }
}

static void news_of_health(struct trace *t, const pe_node *n)
{
    int before = GPOINTER_TO_INT(g_hash_table_lookup(t->compared->before->health, n->name));
    int now = GPOINTER_TO_INT(g_hash_table_lookup(t->compared->now->health, n->name));

    if (t->news == NULL && now > before) {
        t->news = pe_printf(t->s, "the health score of %s had just risen from %s to %s", n->name,
                            number_text(t->s, before), number_text(t->s, now));
    }
}

static bool has_expired_failure(const pe_rsc *r, const void *node)
{
    const pe_action *clearing = trace_required(r, TASK_CLEAR_FAILCOUNT, node);

    return clearing != NULL && same_text(clearing->created_by, PE_FAILURE_EXPIRED);
}

static void news_of_failures(struct trace *t, const pe_rsc *outer, const pe_node *n)
{
    g_autofree char *key = pair_key(outer->id, n->name);

    if (t->news != NULL || !g_hash_table_contains(t->compared->before->failures, key) ||
        g_hash_table_contains(t->compared->now->failures, key)) {
        return;
    }
    const pe_rsc *expired = trace_find(t, outer, has_expired_failure, n);

    if (expired != NULL) {
        t->news = pe_printf(t->s, "the failures of %s on %s had just expired (failure-timeout %lld s)",
                            name_of(t->s, expired), n->name, (long long)expired->failure_timeout);
    } else {
        t->news = pe_printf(t->s, "earlier failures no longer kept %s from %s", outer->id, n->name);
    }
}

/* A rule that has ceased to apply leaves no note. */
static void news_of_rule(struct trace *t, const pe_location *c, struct contest contest)
{
    const pe_node *n = location_is_allowing_rule(c) ? contest.from : contest.to;
    g_autofree char *key = pair_key(c->id, c->rsc->id), *name = g_strconcat(" ", n->name, " ", NULL);
    const char *before = text_or(g_hash_table_lookup(t->compared->before->rules, key), "");
    const char *now = text_or(g_hash_table_lookup(t->compared->now->rules, key), "");

    if (strstr(before, name) != NULL && strstr(now, name) == NULL) {
        t->news = pe_printf(t->s, "%s had just ceased to apply to %s", trace_location_name(t, c),
                            trace_location_node(t, c, n));
    }
}

/* What kept a member or a dependent of r from a node has kept r from it, too. */
static void search_news(struct trace *t, const pe_rsc *r, struct contest contest, GHashTable *seen)
{
    if (t->news != NULL || !g_hash_table_add(seen, (void *)r)) {
        return;
    }
    t->reader->work++;
    news_of_failures(t, pe_outer(r), contest.to);
    for (uint32_t i = 0; t->news == NULL && i < r->locations.n; i++) {
        if (r->locations.v[i]->rule != NULL) {
            news_of_rule(t, r->locations.v[i], contest);
        }
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        search_news(t, r->children.v[i], contest, seen);
    }
    for (uint32_t i = 0; i < r->with_this.n; i++) {
        if (r->with_this.v[i]->score > 0) {
            search_news(t, r->with_this.v[i]->dependent, contest, seen);
        }
    }
}

void news_of_contest(struct trace *t, const pe_rsc *r, struct contest contest)
{
    const struct snapshot *before = t->compared->before;

    if (before->version == NULL || contest.to == NULL) {
        return;
    }
    news_of_node(t, contest.to);
    news_of_health(t, contest.to);
    if (g_hash_table_size(before->failures) > 0 || g_hash_table_size(before->rules) > 0) {
        g_autoptr(GHashTable) seen = g_hash_table_new(NULL, NULL);

        search_news(t, pe_outer(r), contest, seen);
    }
}
