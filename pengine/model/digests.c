/* Digests of operation parameters: has the configuration changed since an
 * operation ran? (scheduler input §13) */
#include "pengine/model/pe.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include "lib/common/config/op_digest.h"

static const char *spelled_digest(pe_sched *s, const struct pe_table *params, enum spelling spelling)
{
    struct xml_pair small[64], *pairs = params->n > 64 ? g_new(struct xml_pair, params->n) : small;
    char *hex, *result;

    for (uint32_t i = 0; i < params->n; i++) {
        pairs[i] = (struct xml_pair){params->pairs[i].name, params->pairs[i].value};
    }
    hex = op_digest(pairs, params->n, spelling);
    result = pe_strdup(s, hex);
    free(hex);
    if (pairs != small) {
        g_free(pairs);
    }
    return result;
}

const char *pe_params_digest(pe_sched *s, const struct pe_table *params)
{
    return spelled_digest(s, params, SPELLING_2_1_5);
}

/* The digest as Pacemaker 2.1.8 and later write it; NULL when that is the same. */
static const char *newer_digest(pe_sched *s, const struct pe_table *params)
{
    for (uint32_t i = 0; i < params->n; i++) {
        if (params->pairs[i].value != NULL && xml_value_spellings_differ(params->pairs[i].value)) {
            return spelled_digest(s, params, SPELLING_2_1_8);
        }
    }
    return NULL;
}

/* Nothing in a history entry says in which spelling its node wrote it, so either counts. */
bool pe_digest_matches(pe_sched *s, const char *recorded, const char *digest, const struct pe_table *params)
{
    return strcmp(recorded, digest) == 0 || g_strcmp0(recorded, newer_digest(s, params)) == 0;
}

static void add_filtered(pe_sched *s, struct pe_table *to, const struct pe_table *from)
{
    for (uint32_t i = 0; i < from->n; i++) {
        const struct pe_pair *p = &from->pairs[i];

        if (p->value != NULL && op_param_counts(p->name, false)) {
            pe_table_add(s, to, p->name, p->value);
        }
    }
}

static const char *node_attribute(void *arg, const char *name)
{
    return pe_attr(arg, name);
}

static bool listed(const char *list, const char *name)
{
    char *word = g_strdup_printf(" %s ", name);
    bool found = strstr(list, word) != NULL;

    g_free(word);
    return found;
}

static void subset(pe_sched *s, const struct pe_table *from, const char *list, bool keep_listed,
                   struct pe_table *to)
{
    for (uint32_t i = 0; i < from->n; i++) {
        const struct pe_pair *p = &from->pairs[i];

        if (p->value != NULL && (list == NULL || listed(list, p->name) == keep_listed)) {
            pe_table_add(s, to, p->name, p->value);
        }
    }
}

static bool special_fence_parameter(const char *name)
{
    static const char *const fixed[] = {"provides", "stonith-timeout", "pcmk_action_limit", "pcmk_delay_base",
        "pcmk_delay_max", "pcmk_host_argument", "pcmk_host_check", "pcmk_host_list", "pcmk_host_map"};
    static const char *const ends[] = {"_action", "_timeout", "_retries"};
    static const char *const actions[] = {"list", "monitor", "off", "on", "reboot", "status"};

    for (size_t i = 0; i < sizeof(fixed) / sizeof(fixed[0]); i++) {
        if (strcmp(name, fixed[i]) == 0) {
            return true;
        }
    }
    for (size_t i = 0; strncmp(name, "pcmk_", 5) == 0 && i < sizeof(actions) / sizeof(actions[0]); i++) {
        size_t n = strlen(actions[i]);

        for (size_t k = 0; strncmp(name + 5, actions[i], n) == 0 && k < 3; k++) {
            if (strcmp(name + 5 + n, ends[k]) == 0) {
                return true;
            }
        }
    }
    return false;
}

static const char *secure_digest(pe_sched *s, pe_rsc *r, const struct pe_table *all,
                                 const struct pe_table *params, const char *list, const char *feature_set,
                                 struct pe_table *kept)
{
    struct pe_table t = {0};

    if (version_compare(feature_set, "3.16.0") >= 0) {
        subset(s, all, list, false, &t);
        pe_table_remove(&t, "CRM_meta_timeout");
    } else {
        add_filtered(s, &t, params);
        for (uint32_t i = 0; i < t.n; i++) {
            const char *name = t.pairs[i].name;

            if (listed(list, name) || (r->fencedev && special_fence_parameter(name))) {
                t.pairs[i].value = NULL;
            }
        }
    }
    *kept = t;
    return pe_params_digest(s, &t);
}

const char *pe_op_restart_digest(pe_sched *s, const xmlNode *op)
{
    const char *forced = s->priv->override == NULL ? NULL : g_hash_table_lookup(s->priv->override, op);

    return forced != NULL ? forced : xml_get(op, "op-restart-digest");
}

static struct pe_digest *calculate(pe_sched *s, pe_rsc *r, const char *task, uint32_t interval, pe_node *node,
                                   const xmlNode *entry, const struct pe_table *overrides)
{
    struct pe_digest *d = pe_alloc(s, sizeof(*d));
    struct pe_table params = {0}, extra = {0};
    const struct pe_table *own = pe_params(s, r, node);
    struct pe_opcfg *config = pe_op_config(s, r, task, interval);
    struct rule_context ctx = pe_rule_context(s);
    const char *timeout;

    *d = (struct pe_digest){.rsc = r, .task = task, .interval = interval, .entry = entry, .rc = DIGEST_MATCH};
    pe_remote_addr(s, r, &params);
    add_filtered(s, &params, own);
    if (overrides != NULL) {
        for (uint32_t i = 0; i < overrides->n; i++) {
            pe_table_set(s, &params, overrides->pairs[i].name, overrides->pairs[i].value);
        }
    }
    if (config->op != NULL) {
        ctx.node_attribute = node_attribute;
        ctx.node = node;
        pe_unpack_table(s, config->op, "instance_attributes", &ctx, false, &extra);
        if (interval == 0 && extra.n > 0) {
            d->rc = DIGEST_RESTART;
        }
    }
    add_filtered(s, &params, &extra);
    timeout = pe_table_get(&config->meta, "timeout");
    if (interval > 0 && timeout != NULL) {
        pe_table_add(s, &params, "CRM_meta_timeout", timeout);
    }
    d->all = pe_params_digest(s, &params);
    d->all_params = params;
    if (entry != NULL && pe_op_restart_digest(s, entry) != NULL) {
        struct pe_table keep = {0};
        const char *list = xml_get(entry, "op-force-restart");

        for (uint32_t i = 0; i < params.n; i++) {
            if (params.pairs[i].value != NULL && (list == NULL || listed(list, params.pairs[i].name))) {
                pe_table_add(s, &keep, params.pairs[i].name, params.pairs[i].value);
            }
        }
        d->restart = pe_params_digest(s, &keep);
        d->restart_params = keep;
    }
    return d;
}

/* The digest without private parameters is made only where it is needed. own: the resource's parameters. */
static void add_secure(pe_sched *s, struct pe_digest *d, const struct pe_table *own)
{
    const char *list = xml_get(d->entry, "op-secure-params");
    const char *feature_set = d->entry == NULL ? s->feature_set : xml_get(d->entry, "crm_feature_set");

    if (d->secure != NULL) {
        return;
    }
    if (list == NULL) {
        list = d->entry == NULL ? " passwd password user " : "";
    }
    d->secure = secure_digest(s, d->rsc, &d->all_params, own, list, feature_set, &d->secure_params);
}

struct pe_digest *pe_digest_now(pe_sched *s, pe_rsc *r, const char *task, uint32_t interval, pe_node *node,
                                xmlNode *entry, const struct pe_table *overrides)
{
    struct pe_digest *d = calculate(s, r, task, interval, node, entry, overrides);

    add_secure(s, d, overrides != NULL ? &d->all_params : pe_params(s, r, node));
    return d;
}

static struct pe_digest *digest_of(pe_sched *s, pe_rsc *r, const char *task, uint32_t interval, pe_node *node,
                                   const xmlNode *entry)
{
    GHashTable *cache = node->digests;
    struct pe_digest *first, *d;

    if (cache == NULL) {
        cache = node->digests = g_hash_table_new(g_direct_hash, g_direct_equal);
    }
    first = g_hash_table_lookup(cache, r);
    for (d = first; d != NULL; d = d->next) {
        if (d->interval == interval && strcmp(d->task, task) == 0) {
            return d;
        }
    }
    d = calculate(s, r, task, interval, node, entry, NULL);
    d->next = first;
    g_hash_table_insert(cache, r, d);
    return d;
}

static void judge(pe_sched *s, struct pe_digest *d, const xmlNode *op)
{
    const char *restart = pe_op_restart_digest(s, op), *all = xml_get(op, "op-digest");

    if (d->restart != NULL && restart != NULL
        && !pe_digest_matches(s, restart, d->restart, &d->restart_params)) {
        d->rc = DIGEST_RESTART;
    } else if (all == NULL) {
        d->rc = DIGEST_UNKNOWN;
    } else if (!pe_digest_matches(s, all, d->all, &d->all_params)) {
        if (!(d->interval == 0 && d->rc == DIGEST_RESTART)) {
            d->rc = DIGEST_ALL;
        }
    } else {
        d->rc = DIGEST_MATCH;
    }
}

/* The cache holds what was calculated for the first entry of a task, as upstream's does. That entry may be a
 * failure, which does not say which parameters need a restart. So a verdict that leads to a reload is always
 * taken from the entry's own digests. */
static struct pe_digest *compare_as(pe_sched *s, pe_rsc *r, const struct history_entry *entry, pe_node *node,
                                    const char *task)
{
    const xmlNode *op = entry->xml;
    struct pe_digest *d = digest_of(s, r, task != NULL ? task : "", entry->interval_ms, node, op);

    judge(s, d, op);
    bool allows_reload = d->interval == 0 && (d->rc == DIGEST_ALL || d->rc == DIGEST_UNKNOWN);

    if (allows_reload && d->entry != op) {
        d = calculate(s, r, d->task, d->interval, node, op, NULL);
        judge(s, d, op);
    }
    if (s->sanitized && d->rc != DIGEST_MATCH) {
        add_secure(s, d, pe_params(s, r, node));
    }
    return d;
}

/* The digests that a demotion keeps are those of a promotion, a probe or a reload, which is recorded as a
 * start. Each of these operations can have parameters of its own, so any of them may match. */
struct pe_digest *pe_digest_compare(pe_sched *s, pe_rsc *r, const struct history_entry *op, pe_node *node)
{
    static const char *const earlier[] = {"promote", "monitor", "start"};
    struct pe_digest *best = NULL;

    if (!entry_keeps_digests(op)) {
        return compare_as(s, r, op, node, op->task_text);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(earlier); i++) {
        struct pe_digest *d = compare_as(s, r, op, node, earlier[i]);

        if (best == NULL || d->rc == DIGEST_MATCH || best->rc == DIGEST_RESTART) {
            best = d;
        }
    }
    return best;
}

static bool device_listed(const char *list, const pe_rsc *r, const char *agent, const char *digest)
{
    g_autofree char *item = digest == NULL ? NULL : g_strdup_printf("%s:%s:%s,", r->id, agent, digest);

    return item != NULL && strstr(list, item) != NULL;
}

struct pe_digest *pe_fence_digest(pe_sched *s, pe_rsc *r, const char *agent, pe_node *node)
{
    struct pe_digest *d = digest_of(s, r, "stonith-on", 0, node, NULL);
    const char *all = pe_attr(node, "#digests-all"), *secure = pe_attr(node, "#digests-secure");

    add_secure(s, d, pe_params(s, r, node));
    if (all == NULL) {
        d->rc = DIGEST_UNKNOWN;
        return d;
    }
    bool same =
        device_listed(all, r, agent, d->all) || device_listed(all, r, agent, newer_digest(s, &d->all_params));

    d->rc = same ? DIGEST_MATCH : DIGEST_ALL;
    if (d->rc != DIGEST_MATCH && secure != NULL && d->secure != NULL) {
        if (device_listed(secure, r, agent, d->secure)
            || device_listed(secure, r, agent, newer_digest(s, &d->secure_params))) {
            d->rc = DIGEST_MATCH;
            if (s->sanitized) {
                pe_message(s, PE_TOLD, __func__, "Only 'private' parameters to %s for unfencing %s changed",
                           r->id, node->name);
            }
        }
    }
    if (d->rc == DIGEST_ALL && s->sanitized && d->secure != NULL) {
        pe_message(s, PE_TOLD, __func__, "Parameters to %s for unfencing %s changed, try '%s:%s:%s'", r->id,
                   node->name, r->id, agent, d->secure);
    }
    return d;
}
