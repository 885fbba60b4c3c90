/* When each resource has last failed on any node (doc/design/hints.md). An executor knows only the failures
 * on its own node. Without the others, a service that crashes after each start would be found at once on
 * every node that it moves to, and be banned from all of them within seconds.
 *
 * The time is that at which a fail count has changed in the CIB, so no other node's clock matters. */
#include "pacemaker/crmd/executor/executor_private.h"

static constexpr char COUNT_PREFIX[] = "-fail-count-";
static constexpr unsigned RECENT_FAILURES_MAX = 100'000;

/* The resource in "status-NODE-fail-count-RESOURCE.OPERATION", or NULL. A deletion has only that id. */
static char *resource_of(const char *pair_id)
{
    const char *prefix = pair_id != nullptr ? strstr(pair_id, COUNT_PREFIX) : nullptr;
    const char *end = prefix != nullptr ? strrchr(prefix, '.') : nullptr;

    if (end == nullptr) {
        return nullptr;
    }
    const char *start = prefix + strlen(COUNT_PREFIX);

    return g_strndup(start, (size_t)(end - start));
}

static void note_counts(struct crmd *c, const xmlNode *element)
{
    g_autofree char *rsc_id = xml_is(element, "nvpair") ? resource_of(xml_id(element)) : nullptr;

    if (rsc_id != nullptr && g_hash_table_size(c->lrm->recent_failures) < RECENT_FAILURES_MAX) {
        long long now_ms = c->ops.mono_ms(c->arg);

        g_hash_table_replace(c->lrm->recent_failures, g_strdup(rsc_id), g_memdup2(&now_ms, sizeof(now_ms)));
    }
    if (xml_is(element, "transient_attributes") || xml_is(element, "instance_attributes")) {
        xml_foreach(child, element, nullptr) {
            note_counts(c, child);
        }
    }
}

/* After a cleanup, the cluster counts from 0 again. */
static void forget_count(struct crmd *c, const char *path)
{
    g_autofree char *rsc_id = resource_of(strstr(path, "/nvpair["));

    if (rsc_id != nullptr) {
        g_hash_table_remove(c->lrm->recent_failures, rsc_id);
    }
}

void recent_failures_note(struct crmd *c, const xmlNode *patchset)
{
    xml_foreach(change, patchset, "change") {
        const char *path = text_or(xml_get(change, "path"), "");
        const xmlNode *modified = xml_first(change, "change-result");

        if (!g_str_has_prefix(path, "/cib/status/")) {
            continue;
        }
        if (same_text(xml_get(change, "operation"), "delete")) {
            forget_count(c, path);
        } else {
            note_counts(c, xml_first(modified != nullptr ? modified : change, nullptr));
        }
    }
}

unsigned recent_failure_age_ms(const struct crmd *c, const char *rsc_id)
{
    g_autofree char *as_in_ids = g_strdelimit(g_strdup(rsc_id), ":", '.');
    const long long *seen_ms = g_hash_table_lookup(c->lrm->recent_failures, as_in_ids);

    return seen_ms == nullptr ? 0 : (unsigned)CLAMP(c->ops.mono_ms(c->arg) - *seen_ms, 1, G_MAXINT32);
}
