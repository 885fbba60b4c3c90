/* Writes the DC's view into the scheduler's input. */
#include "lib/common/config/dc_view.h"

#include "lib/common/text.h"

static void name_dc(const struct dc_view *view, xmlNode *cib)
{
    if (view->uuid != NULL) {
        xml_set(cib, "dc-uuid", view->uuid);
    }
}

/* no-quorum-policy=fence counts only for a DC that has had quorum. */
static void set_quorum(const struct dc_view *view, xmlNode *cib)
{
    xml_set(cib, "have-quorum", view->quorate ? "1" : "0");
    if (view->had_quorum && view->quorate) {
        xml_unset(cib, "no-quorum-panic");
    } else if (view->had_quorum) {
        xml_set(cib, "no-quorum-panic", "1");
    }
}

/* The partition with quorum may not know that such a node runs anything, so nothing moves there. */
static void mark_late_nodes(const struct dc_view *view, xmlNode *cib)
{
    if (view->quorate) {
        return;
    }
    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        const char *name = xml_get(state, "uname");

        if (name != NULL && !view->shared_quorum(view->arg, name)) {
            xml_set(state, "never-quorate", "true");
        }
    }
}

/* The status is not stored, so after a start of the whole cluster such a node may still run services. */
static void mark_unseen_remote_nodes(const struct dc_view *view, xmlNode *cib)
{
    if (!view->records_use) {
        return;
    }
    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        if (xml_get_true(state, "remote_node") && xml_get(state, "in_use") == NULL) {
            xml_set(state, "in_use", "unknown");
        }
    }
}

/* Returns whether any set has the option. */
static bool overwrite_option(xmlNode *config, const char *name, const char *value)
{
    bool found = false;

    xml_foreach(set, config, "cluster_property_set") {
        xml_foreach(pair, set, "nvpair") {
            if (same_text(xml_get(pair, "name"), name)) {
                xml_set(pair, "value", value);
                found = true;
            }
        }
    }
    return found;
}

static void add_option(xmlNode *config, const char *name, const char *value)
{
    xmlNode *set = xml_first(config, "cluster_property_set");

    if (set == NULL) {
        set = xml_add(config, "cluster_property_set");
        xml_set(set, "id", "cib-bootstrap-options");
    }
    xmlNode *pair = xml_add(set, "nvpair");

    xml_setf(pair, "id", "%s-%s", text_or(xml_id(set), "cib-bootstrap-options"), name);
    xml_set(pair, "name", name);
    xml_set(pair, "value", value);
}

static void set_watchdog(const struct dc_view *view, xmlNode *cib)
{
    xmlNode *config = xml_first(xml_first(cib, "configuration"), "crm_config");

    if (view->have_watchdog == NULL || config == NULL) {
        return;
    }
    if (!overwrite_option(config, "have-watchdog", view->have_watchdog)) {
        add_option(config, "have-watchdog", view->have_watchdog);
    }
}

void dc_view_apply(const struct dc_view *view, xmlNode *cib)
{
    static void (*const steps[])(const struct dc_view *, xmlNode *) = {
        name_dc, set_quorum, mark_late_nodes, mark_unseen_remote_nodes, set_watchdog,
    };

    for (size_t i = 0; i < G_N_ELEMENTS(steps); i++) {
        steps[i](view, cib);
    }
}
