/* Probes that release 0.5 has marked as not executed.
 *
 * Its scheduler took such a result for "stopped", so the agent may have been repaired since without a
 * cleanup. Today's scheduler reads the result as upstream does: the resource has failed there and may be
 * active. That would restart a healthy service in the middle of an upgrade. So the DC erases that history,
 * and the resource is probed again. */
#include "pacemaker/crmd/transition/former_probes.h"

#include "pacemaker/common/config/history_entry.h"

/* An entry is updated in place, so the mark counts only while it repeats the transition-magic. A node of that
 * release also marks the probe that this DC has requested, and that result stands. */
static bool is_former_probe(const struct crmd *c, const xmlNode *op)
{
    const char *mark = xml_get(op, "not-executed");

    return mark != NULL && same_text(mark, xml_get(op, "transition-magic")) &&
           strstr(text_or(xml_get(op, "transition-key"), ""), c->te->uuid) == NULL;
}

static bool ends_with_former_probe(const struct crmd *c, const xmlNode *history)
{
    xml_foreach(op, history, "lrm_rsc_op") {
        if (is_former_probe(c, op)) {
            return is_former_probe(c, entry_latest(history).xml);
        }
    }
    return false;
}

void former_probes_forget(struct crmd *c, xmlNode *cib)
{
    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        const char *node = xml_get(state, "uname");
        xmlNode *histories = node != NULL ? xml_first(xml_first(state, "lrm"), "lrm_resources") : NULL;

        for (xmlNode *history = xml_first(histories, "lrm_resource"), *next; history != NULL;
             history = next) {
            next = xml_next(history, "lrm_resource");
            if (xml_id(history) == NULL || !ends_with_former_probe(c, history)) {
                continue;
            }
            g_autofree char *xpath =
                g_strdup_printf(STATE_PATH "//lrm_resource[@id='%s']", node, xml_id(history));

            log_notice("Probing %s on %s again: its agent could not be executed under an earlier DC",
                       xml_id(history), node);
            core_cib_call(c, "cib_delete", xpath, NULL, CIB_QUORUM_OVERRIDE | CIB_XPATH, NULL, NULL, NULL);
            xml_free(history);
        }
    }
}
