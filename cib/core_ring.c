/* Which of two configurations of one epoch is the later one (cib.md §7). Pure.
 *
 * A change may be on one disk only when the power fails, and the others make the next one under the same
 * epoch. So a copy remembers the number of the ring in which most nodes last changed its configuration. Two
 * rings with most nodes have one in common, which keeps that number on disk: the later has the higher one. */
#include "config.h"
#include "cib/core_private.h"

#include <stdlib.h>
#include <string.h>
#include "pacemaker/common/log.h"

void cib_core_ring_formed(cib_core_t *core, uint64_t ring)
{
    core->ring = ring;
}

uint64_t cib_core_changed_in(const cib_core_t *core)
{
    return core->changed_in;
}

void cib_core_set_changed_in(cib_core_t *core, uint64_t ring)
{
    core->changed_in = ring;
}

static uint64_t ring_of(const xmlNode *message)
{
    long long ring = 0;

    return xml_get_int(message, "cib_changed_in", &ring) == 0 && ring > 0 ? (uint64_t)ring : 0;
}

void core_tell_ring(const cib_core_t *core, xmlNode *message)
{
    if (core->changed_in != 0) {
        xml_set_int(message, "cib_changed_in", (long long)core->changed_in);
    }
}

void core_note_ring(cib_core_t *core, const xmlNode *message)
{
    if (xml_get_true(message, "cib_update")) {
        core->changed_in = ring_of(message);
    } else if (2 * core->present > core_count_nodes(core->cib)) {
        core->changed_in = core->ring;
    }
}

bool core_configurations_differ(const xmlNode *a, const xmlNode *b)
{
    char *digest_a = core_configuration_digest(a), *digest_b = core_configuration_digest(b);
    bool differ = digest_a != NULL && digest_b != NULL && strcmp(digest_a, digest_b) != 0;

    free(digest_a);
    free(digest_b);
    return differ;
}

xmlNode *core_later_of_twins(cib_core_t *core, const xmlNode *message, bool *ours)
{
    const xmlNode *copy = xml_first(xml_first(message, "cib_calldata"), "cib");
    struct cib_version own = cib_version_of(core->cib, 0), theirs;
    uint64_t ring = ring_of(message);
    bool ours_counts = core->changed_in > ring;
    xmlNode *cib;

    if (copy == NULL || ring == 0 || core->changed_in == 0 || ring == core->changed_in ||
        xml_get_true(copy, "have-quorum") || core_weigh(core, message) != VERSIONS_DECIDE) {
        return NULL;
    }
    theirs = cib_version_of(copy, 0);
    if (!core_same_epoch(&own, &theirs) || (!ours_counts && theirs.num_updates >= own.num_updates) ||
        !core_configurations_differ(core->cib, copy)) {
        return NULL;
    }
    log_warn("Node %s has another configuration of epoch %lld.%lld: %s is the later one, the other is undone",
             xml_get(message, "src"), own.admin_epoch, own.epoch, ours_counts ? "ours" : "its");
    cib = xml_new("cib");
    xml_copy_attrs(cib, ours_counts ? core->cib : copy);
    xml_set(cib, "dc-uuid", xml_get(copy, "dc-uuid"));
    xml_set_int(cib, "epoch", own.epoch + 1);
    xml_set_int(cib, "num_updates", 0);
    xml_add_copy(cib, xml_first(ours_counts ? core->cib : copy, "configuration"));
    xml_add_copy(cib, xml_first(copy, "status"));
    core->changed_in = MAX(core->changed_in, ring);
    *ours = ours_counts;
    return cib;
}
