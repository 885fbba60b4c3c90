/* Fail counts and the expiry of failures. */
#include "config.h"
#include "pengine/unpack/unpack.h"

#include <ctype.h>
#include <regex.h>
#include <stdlib.h>

static const char *failure_name(pe_sched *s, const pe_rsc *r)
{
    const char *name = r->hname != NULL ? r->hname : r->id;

    return r->unique ? name : pe_base_name(s, name);
}

/* The reference matches attribute names with a regular expression that has the
 * resource's name in it unescaped. plain_match() does what a dot does there. */
static bool has_regex_characters(const char *name)
{
    return strpbrk(name, "\\^$*+?()[]{}|") != NULL;
}

static bool plain_match(const char *rest, const char *name, bool unique, bool bare_too)
{
    size_t n;

    for (; *name != '\0'; name++, rest++) {
        if (*rest == '\0' || (*rest != *name && *name != '.')) {
            return false;
        }
    }
    if (!unique && *rest == ':') {
        size_t digits = strspn(rest + 1, "0123456789");

        if (digits == 0) {
            return false;
        }
        rest += 1 + digits;
    }
    if (*rest != '#') {
        return bare_too && *rest == '\0';
    }
    n = strlen(rest);
    while (n > 0 && isdigit((unsigned char)rest[n - 1])) {
        n--;
    }
    return rest[n] != '\0' && n >= 3 && rest[n - 1] == '_';
}

static bool regex_match(const char *rest, const char *name, bool unique, bool bare_too)
{
    char *text = g_strdup_printf("^%s%s(#.+_[0-9]+)%s$", name, unique ? "" : "(:[0-9]+)?",
                                 bare_too ? "?" : "");
    regex_t regex;
    bool match = false;

    if (regcomp(&regex, text, REG_EXTENDED | REG_NOSUB) == 0) {
        match = regexec(&regex, rest, 0, NULL, 0) == 0;
        regfree(&regex);
    }
    g_free(text);
    return match;
}

static bool failure_attribute(const char *attr, const char *prefix, const char *name, bool unique,
                              bool bare_too)
{
    size_t n = strlen(prefix);

    if (strncmp(attr, prefix, n) != 0) {
        return false;
    }
    return has_regex_characters(name) ? regex_match(attr + n, name, unique, bare_too) :
        plain_match(attr + n, name, unique, bare_too);
}

static const char *subject_of(const struct pe_pair *failure)
{
    return failure->name + strlen(failure->name[0] == 'f' ? "fail-count-" : "last-failure-");
}

static int by_subject(const void *a, const void *b, void *unused)
{
    (void)unused;
    return strcmp(subject_of(a), subject_of(b));
}

/* The first of the node's failures whose resource begins with so many bytes of the name, or with later
 * ones. */
static uint32_t first_failure(const pe_node *node, const char *name, size_t length)
{
    uint32_t low = 0, high = node->failures.n;

    while (low < high) {
        uint32_t middle = low + (high - low) / 2;

        if (strncmp(subject_of(&node->failures.v[middle]), name, length) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Parses the node's attributes once: most nodes have no failures at all. */
static void collect_failures(pe_sched *s, pe_node *node)
{
    node->failures_parsed = true;
    for (uint32_t i = 0; i < node->attrs.n; i++) {
        const struct pe_pair *p = &node->attrs.pairs[i];

        if (p->value != NULL && (strncmp(p->name, "fail-count-", 11) == 0 ||
                                 strncmp(p->name, "last-failure-", 13) == 0)) {
            PE_PUSH(s, &node->failures, *p);
        }
    }
    if (node->failures.n > 1) {
        qsort_r(node->failures.v, node->failures.n, sizeof(*node->failures.v), by_subject, NULL);
    }
}

static bool entry_matches_block(pe_sched *s, pe_rsc *r, const struct pe_op *op,
                                const struct history_entry *entry)
{
    const char *base = pe_base_name(s, r->id);
    char *last, *key;
    bool match;

    if (entry->id == NULL || !entry_is_of(entry, op->task, op->name, op->interval)) {
        return false;
    }
    last = g_strdup_printf("%s_last_failure_0", base);
    key = g_strdup_printf("%s_%s_%u", base, op->name, op->interval);
    match = strcmp(entry->id, last) == 0 || (strcmp(entry->id, key) == 0 && entry->expected != entry->rc);
    g_free(last);
    g_free(key);
    return match;
}

/* on-fail=block of an operation that has failed switches off the failure timeout. */
static bool blocks_failure(pe_sched *s, pe_rsc *r, pe_node *node, const struct history_entry *entry)
{
    for (uint32_t i = 0; r->ops != NULL && i < r->ops->n; i++) {
        const struct pe_op *op = &r->ops->v[i];
        const char *on_fail = xml_get(op->xml, "on-fail");
        const struct pe_history *history;

        if (on_fail == NULL || strcmp(on_fail, "block") != 0 || op->name == NULL) {
            continue;
        }
        if (entry != NULL) {
            if (entry_matches_block(s, r, op, entry)) {
                return true;
            }
            continue;
        }
        history = pe_history_on(s, node->name, r->hname != NULL ? r->hname : r->id);
        if (history->xml == NULL) {
            history = pe_history_on(s, node->name, pe_base_name(s, r->id));
        }
        pe_foreach_entry(e, history) {
            if (entry_matches_block(s, r, op, e)) {
                return true;
            }
        }
    }
    return false;
}

/* The history may be gone while the count stays; its name still has the operation. With
 * start-failure-is-fatal, the DC sets that count to INFINITY. */
bool pe_is_banned_by_start(pe_sched *s, const pe_rsc *r, const pe_node *node)
{
    g_autofree char *name = g_strdup_printf("fail-count-%s#start_0", failure_name(s, r));

    return score_parse(pe_attr(node, name), NULL) >= SCORE_INF;
}

int pe_fail_count(pe_sched *s, pe_rsc *r, pe_node *node, time_t *last_failure, int flags,
                  const struct history_entry *op)
{
    int count = 0;
    int64_t last = 0;

    if (!node->failures_parsed) {
        collect_failures(s, node);
    }
    if (node->failures.n > 0) {
        const char *name = failure_name(s, r);
        size_t literal = has_regex_characters(name) ? 0 : strcspn(name, ".");

        for (uint32_t i = first_failure(node, name, literal);
             i < node->failures.n && strncmp(subject_of(&node->failures.v[i]), name, literal) == 0; i++) {
            const struct pe_pair *p = &node->failures.v[i];
            bool bare_too = version_compare(s->feature_set, "3.0.13") < 0;      /* without #TASK_INTERVAL */

            if (failure_attribute(p->name, "fail-count-", name, r->unique, bare_too)) {
                count = score_add(count, score_parse(p->value, NULL));
            } else if (failure_attribute(p->name, "last-failure-", name, r->unique, bare_too)) {
                int64_t when = int_parse(p->value, 0);

                last = when > last ? when : last;
            }
        }
    }
    if (count > 0 && r->failure_timeout > 0 && blocks_failure(s, r, node, op)) {
        r->failure_timeout = 0;
    }
    if (last_failure != NULL) {
        *last_failure = last;
    }
    if ((flags & PE_FC_EFFECTIVE) && count > 0 && last > 0 && r->failure_timeout > 0 &&
        s->now.epoch > last + r->failure_timeout) {
        count = 0;
    }
    if ((flags & PE_FC_FILLERS) && r->fillers.n > 0 && !pe_bundled(r)) {
        for (uint32_t i = 0; i < r->fillers.n; i++) {
            time_t filler_last = 0;

            count = score_add(count, pe_fail_count(s, r->fillers.v[i], node, &filler_last, flags, op));
            if (last_failure != NULL && filler_last > *last_failure) {
                *last_failure = filler_last;
            }
        }
    }
    return count;
}

pe_action *pe_clear_failcount(pe_sched *s, pe_rsc *r, pe_node *n, const char *reason)
{
    pe_action *a = pe_act(s, r, TASK_CLEAR_FAILCOUNT, n, false, reason);

    pe_message(s, PE_NOTICE, "pe__clear_failcount", "Clearing failure of %s on %s because %s | %s", r->id,
               n->name, reason, a->key);
    pe_table_add(s, &a->meta, "op_no_wait", "true");
    return a;
}

bool pe_is_last_failure(const struct history_entry *op)
{
    return op->id != NULL && pe_ends_with(op->id, "_last_failure_0");
}

static bool has_reconnect_limit(pe_sched *s, pe_rsc *r, uint32_t interval)
{
    pe_node *remote;

    if (r->reconnect_ms == 0 || !s->stonith_enabled || interval == 0) {
        return false;
    }
    remote = pe_node_by_name(s, r->id);
    return remote != NULL && !remote->was_fenced;
}

/* A failure whose parameters have been changed since is worth forgetting. */
static bool parameters_changed(pe_sched *s, pe_rsc *r, pe_node *n, const struct history_entry *op)
{
    enum pe_digest_result rc;

    if (pe_needs_uname_addr(r)) {
        if (s->priv->n_deferred == s->priv->cap_deferred) {
            s->priv->deferred = pe_grow(s, s->priv->deferred, &s->priv->cap_deferred, s->priv->n_deferred,
                                        sizeof(*s->priv->deferred));
        }
        s->priv->deferred[s->priv->n_deferred++] = (struct pe_deferred_check){r, n, op, false};
        return false;
    }
    rc = pe_digest_compare(s, r, op, n)->rc;
    return rc != DIGEST_MATCH && rc != DIGEST_UNKNOWN;
}

bool pe_check_expired(pe_sched *s, pe_rsc *r, pe_node *n, const struct pe_history *history,
                      const struct history_entry *op)
{
    bool expired = false, last = pe_is_last_failure(op);
    const char *clear = NULL;

    if (r->failure_timeout <= 0 && !last) {     /* most entries */
        return false;
    }
    if (r->failure_timeout > 0 && op->changed >= 0) {
        time_t when = 0;
        int effective;

        if (s->now.epoch >= op->changed + r->failure_timeout && !has_reconnect_limit(s, r, op->interval_ms) &&
            !(last && own_awaits_recovery(s, r, n, history, op))) {
            expired = true;
        }
        effective = pe_fail_count(s, r, n, &when, PE_FC_EFFECTIVE, op);
        if (effective != 0) {
            pe_note_recheck(s, when + r->failure_timeout + 1);
        } else {
            own_note_reconnection(s, r, n, op);
        }
    }
    if (expired) {
        if (pe_fail_count(s, r, n, NULL, 0, op) != 0) {
            if (pe_fail_count(s, r, n, NULL, PE_FC_EFFECTIVE, op) == 0) {
                clear = PE_FAILURE_EXPIRED;
            } else {
                expired = false;
            }
        } else if (last && r->reconnect_ms != 0 && !own_is_finding(op)) {
            clear = "reconnect interval is set";
        }
    }
    if (!expired && last && (op->task == TASK_START || op->task == TASK_MONITOR) &&
        parameters_changed(s, r, n, op)) {
        clear = "resource parameters have changed";
    }
    if (clear != NULL) {
        pe_action *a = pe_clear_failcount(s, r, n, clear);
        pe_node *remote = pe_node_by_name(s, r->id);

        a->needs_recovery = a->needs_recovery || own_has_open_failure(s, r, n, history);
        if (s->stonith_enabled && r->reconnect_ms != 0 && remote != NULL) {
            pe_link(s, pe_fence_action(s, remote, NULL, true, NULL, false), a, LF_PULL_THEN);
        }
    }
    if (expired && entry_is_probe(op) && rc_names_role(op->rc)) {
        expired = false;
    }
    return expired;
}
