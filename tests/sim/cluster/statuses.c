/* Saves inputs, statuses and results in the folder of --inputs. */
#include "tests/sim/cluster/statuses.h"

#include "pacemaker/common/text.h"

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
