/* Saves inputs, statuses and results in the folder of --inputs. */
#include "tests/sim/cluster/statuses.h"

#include "lib/common/text.h"
#include "pengine/pengine.h"

#define LASTING_US (3 * SIM_SECOND) /* sbd bears what passes sooner */

void statuses_save(struct host *h, const xmlNode *xml, const char *suffix)
{
    if (h->cluster->inputs == NULL || xml == NULL) {
        return;
    }
    g_autofree char *text = xml_text_pretty(xml);
    g_autofree char *path =
        g_strdup_printf("%s/%012llu-%s-%s", h->cluster->inputs,
                        (unsigned long long)(h->cluster->sim->now / SIM_MS), h->name, suffix);

    g_file_set_contents(path, text, -1, NULL);
}

void statuses_see_call(struct host *h, const xmlNode *data)
{
    static unsigned count;
    const xmlNode *op =
        h->cluster->inputs != NULL && data != NULL ? xml_find_below(data, "lrm_rsc_op", 5) : NULL;

    if (same_text(xml_get(op, "crm-debug-origin"), "do_update_resource")) {
        g_autofree char *suffix = g_strdup_printf("%08u.result", count++);

        statuses_save(h, data, suffix);
    }
}

static bool is_to_be_fenced(struct host *h, const xmlNode *cib)
{
    XML_AUTO xmlNode *copy = xml_copy(cib);
    struct pe_hooks hooks = {0};
    struct pe_input input = {.cib = copy, .now = {.epoch = host_wall(h)}, .hooks = &hooks};
    pe_sched *s = pe_unpack(&input);
    const pe_node *node = pe_node_by_name(s, h->name);
    bool is_unclean = node != NULL && node->unclean && !node->unseen;

    pe_free(s);
    return is_unclean;
}

/* A node is healthy if it has joined a partition with quorum, or is connected to such a node, is not leaving,
 * and Quorate does not want it fenced. */
void statuses_see_sbd(struct host *h)
{
    if (h->cluster->inputs == NULL) {
        return;
    }
    struct host *reader = host_is_remote(h) ? remote_router(h) : h;
    bool takes_part = reader != NULL && admin_can_work(reader) && !h->leaving && !reader->leaving;
    const xmlNode *cib = takes_part ? based_cib(reader) : NULL;
    long long version = xml_int_or(cib, "epoch", 0) * 1000000LL + xml_int_or(cib, "num_updates", 0);
    uint64_t now = h->cluster->sim->now;

    if (version != h->sbd.lasting_version) {
        h->sbd.lasting_version = version;
        h->sbd.save_at = cib != NULL ? now + LASTING_US : 0;
    } else if (h->sbd.save_at != 0 && now >= h->sbd.save_at) {
        h->sbd.save_at = 0;
        if (!is_to_be_fenced(h, cib) && !is_to_be_fenced(reader, cib)) {
            statuses_save(h, cib, "sbd");
        }
    }
}
