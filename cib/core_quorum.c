/* Whether this partition has quorum, or had it before it met the others (cib.md §7). Pure. */
#include "config.h"
#include "cib/core_private.h"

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
    if (some_left && core->in_touch && is_alone_of_many(core)) {
        core_remember_quorum(core, false);
    }
}

/* The DC writes have-quorum some time after most nodes have come together. */
bool core_changed_with_quorum(cib_core_t *core)
{
    bool reported = xml_get_true(core->cib, "have-quorum") && !is_alone_of_many(core);
    bool most_nodes = core->present > 1 && 2 * core->present > core_count_nodes(core->cib);

    if (reported && core->before.shared) {
        core->before.until = 0; /* those who met have something to keep together */
    }
    return most_nodes || (reported && core_is_quorate(core));
}
