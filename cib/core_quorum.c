/* Whose configuration counts where copies differ: what was acknowledged with quorum, whatever a part of the
 * cluster changed without it (cib.md §7). Pure. */
#include "config.h"
#include "cib/core_private.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>
#include "cib/cib_client.h"
#include "pacemaker/common/log.h"

/* So long copies are compared by who had quorum before. */
#define MEETING_S 5

static long long now_s(const cib_core_t *core)
{
    return core->env->monotonic_seconds ? core->env->monotonic_seconds(core->env->arg) : 0;
}

bool core_is_meeting(const cib_core_t *core)
{
    return now_s(core) < core->before.until;
}

bool core_is_quorate(const cib_core_t *core)
{
    return core_is_meeting(core) ? core->before.quorate : xml_get_true(core->cib, "have-quorum");
}

void core_remember_quorum(cib_core_t *core, bool quorate)
{
    core->before.quorate = quorate;
    core->before.shared = false;
    core->before.until = now_s(core) + MEETING_S;
}

void core_quorum_init(cib_core_t *core)
{
    core->agreed = cib_version_of(core->cib, 0);
    core->had_quorum = xml_get_true(core->cib, "have-quorum");
    if (xml_get(core->cib, "have-quorum") != NULL) {
        xml_set(core->cib, "have-quorum", "0"); /* that was then; the DC tells */
    }
}

unsigned core_count_nodes(const xmlNode *cib)
{
    unsigned count = 0;

    xml_foreach(node, xml_first(xml_first(cib, "configuration"), "nodes"), "node") {
        count += g_strcmp0(xml_get(node, "type"), "remote") != 0;
    }
    return count;
}

/* Only one of two nodes may have quorum alone. */
static bool is_alone_of_many(const cib_core_t *core)
{
    return core->present < 2 && core_count_nodes(core->cib) > 2;
}

/* What the document says of quorum is what its DC said last. */
static bool is_own_dc(const cib_core_t *core)
{
    const xmlNode *nodes = xml_first(xml_first(core->cib, "configuration"), "nodes");
    const char *dc = xml_get(core->cib, "dc-uuid");

    return dc == NULL || core_is_me(core, xml_get(xml_find(nodes, "node", "id", dc), "uname"));
}

/* A host that did not run for a while learns at once that all others had left and that some are back. What
 * its document says of quorum is from long ago. */
void cib_core_peers_present(cib_core_t *core, unsigned count)
{
    bool some_left = count < core->present;

    if (is_alone_of_many(core) && !is_own_dc(core)) {
        core_remember_quorum(core, false);
    }
    core->present = count;
    if (some_left) {
        core->parted = core->agreed;
    }
    if (some_left && core->in_touch && is_alone_of_many(core)) {
        core_remember_quorum(core, false);
    }
}

/* ---- changes that this part of the cluster has missed ---- */

static void put_epoch(xmlNode *message, const char *name, const struct cib_version *version)
{
    xml_setf(message, name, "%lld.%lld", version->admin_epoch, version->epoch);
}

static bool get_epoch(const xmlNode *message, const char *name, struct cib_version *version)
{
    const char *text = xml_get(message, name);
    char rest;

    *version = (struct cib_version){0};
    return text != NULL && sscanf(text, "%lld.%lld%c", &version->admin_epoch, &version->epoch, &rest) == 2;
}

static bool is_later(struct cib_version a, struct cib_version b)
{
    a.num_updates = b.num_updates = 0;
    return cib_version_compare(&a, &b) > 0;
}

void core_note_agreed(cib_core_t *core, bool of_configuration)
{
    if (xml_get_true(core->cib, "have-quorum") && !is_alone_of_many(core)) {
        if (of_configuration && core->before.shared) {
            core->before.until = 0; /* those who met have something to keep together */
        }
        core->agreed = cib_version_of(core->cib, 0);
        core->had_quorum = true;
    }
}

void core_tell_agreed(const cib_core_t *core, xmlNode *copy)
{
    put_epoch(copy, "cib_agreed_epoch", &core->agreed);
}

void core_hear_agreed(cib_core_t *core, const xmlNode *copy)
{
    if (!get_epoch(copy, "cib_agreed_epoch", &core->agreed)) {
        core->agreed = cib_version_of(core->cib, 0);
    }
}

void core_tell_quorate(const cib_core_t *core, xmlNode *request)
{
    if (core->had_quorum) {
        put_epoch(request, "cib_quorate_epoch", &core->agreed);
    }
}

void core_tell_parted(const cib_core_t *core, xmlNode *response)
{
    if (core->had_quorum) {
        put_epoch(response, "cib_parted_epoch", &core->parted);
    }
}

bool core_parted_later(const xmlNode *response, const struct cib_version *own)
{
    struct cib_version theirs;

    return get_epoch(response, "cib_parted_epoch", &theirs) && is_later(theirs, *own);
}

bool core_has_missed(const cib_core_t *core, const xmlNode *request)
{
    struct cib_version own = cib_version_of(core->cib, 0), theirs;

    return !core_is_quorate(core) && get_epoch(request, "cib_quorate_epoch", &theirs) &&
           is_later(theirs, core->agreed) && !is_later(theirs, own);
}

xmlNode *core_with_configuration(const cib_core_t *core, const xmlNode *copy)
{
    struct cib_version own = cib_version_of(core->cib, 0), theirs = cib_version_of(copy, 0);
    xmlNode *cib = xml_new("cib");

    log_warn("Taking the configuration %lld.%lld.%lld, which had quorum: what was changed here without, from "
             "%lld.%lld to %lld.%lld, is undone",
             theirs.admin_epoch, theirs.epoch, theirs.num_updates, core->agreed.admin_epoch,
             core->agreed.epoch, own.admin_epoch, own.epoch);
    xml_copy_attrs(cib, copy);
    xml_set(cib, "have-quorum", xml_get(core->cib, "have-quorum"));
    xml_set(cib, "dc-uuid", xml_get(core->cib, "dc-uuid"));
    xml_set_int(cib, "admin_epoch", own.admin_epoch);
    xml_set_int(cib, "epoch", own.epoch + 1);
    xml_set_int(cib, "num_updates", 0);
    xml_add_copy(cib, xml_first(copy, "configuration"));
    xml_add_copy(cib, xml_first(core->cib, "status"));
    return cib;
}
