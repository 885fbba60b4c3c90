/* What the judgement of the cluster means for the alerts (alert_core.h). */
#include "tools/alerts/alert_core.h"

#include "analysis/diagnosis/judgement.h"
#include "analysis/play/services.h"
#include "lib/common/printable.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

constexpr unsigned TEXT_MAX = 1000;

static xmlNode *add(xmlNode *view, const char *subject, enum health health, const char *text)
{
    xmlNode *sighting = xml_add(view, "sighting");
    g_autofree char *line = printable_line(text, TEXT_MAX);

    xml_set(sighting, "subject", subject);
    xml_set_int(sighting, "health", health);
    xml_set(sighting, "text", line);
    return sighting;
}

static bool keeps_failing(const struct diagnosis_finding *f)
{
    for (size_t i = 0; i < f->n_causes; i++) {
        if (same_text(f->causes[i].code, "keeps-failing")) {
            return true;
        }
    }
    return false;
}

static enum health health_of(const struct judged_service *service)
{
    const struct diagnosis_finding *f = service->finding;

    if (f->state == DIAGNOSIS_UNMANAGED) {
        return HEALTH_UNKNOWN;
    }
    if (f->state == DIAGNOSIS_DISABLED || (service->is_problem && f->is_asked_for)) {
        return HEALTH_INTENDED;
    }
    if (!service->is_problem) {
        return HEALTH_WELL;
    }
    if (keeps_failing(f)) {
        return HEALTH_CRASHING;
    }
    return service->is_down || service->lacks_promoted ? HEALTH_DOWN : HEALTH_DEGRADED;
}

static void add_service(xmlNode *view, const struct judged_service *service)
{
    const struct diagnosis_finding *f = service->finding;
    g_autofree char *subject = g_strconcat("service/", service->id, nullptr);
    enum health health = health_of(service);
    xmlNode *sighting = add(view, subject, health, f->text);

    /* A clone without its promoted instance serves nobody, so the recipient must be able to tell. */
    xml_set(sighting, "state", health == HEALTH_DOWN || service->is_down ? "down" : "degraded");
    xml_set_bool(sighting, "starting", f->recovering && f->n_failures == 0);
}

static void add_node(xmlNode *view, const struct judged_node *n)
{
    g_autofree char *subject = g_strconcat("node/", n->node->name, nullptr);
    enum health health = n->node->online ? HEALTH_WELL : HEALTH_INTENDED;

    if (n->unfenceable != nullptr) {
        health = n->node->unclean ? HEALTH_DOWN : HEALTH_DEGRADED;
    } else if (n->node->unclean) {
        health = HEALTH_UNKNOWN;
    }
    xml_set(add(view, subject, health, text_or(n->unfenceable, n->finding->text)), "state", "unfenceable");
}

/* The finding of an absent node has what corosync knows about the votes. */
static void add_missing_quorum(xmlNode *view, const judgement_t *j)
{
    g_autoptr(GString) text = g_string_new("The partition of");
    const struct diagnosis_finding *absent = nullptr;
    const char *separator = " ";

    for (size_t i = 0; i < j->n_nodes; i++) {
        const struct judged_node *n = &j->nodes[i];

        if (n->node->type == PE_MEMBER && n->node->online) {
            g_string_append_printf(text, "%s%s", separator, n->node->name);
            separator = ", ";
        } else if (n->node->type == PE_MEMBER && !n->finding->is_asked_for) {
            absent = n->finding;
        }
    }
    g_string_append_printf(text, " has no quorum. %s",
                           absent != nullptr ? absent->text : "The other nodes were shut down.");
    xml_set(add(view, ALERT_QUORUM, absent != nullptr ? HEALTH_DOWN : HEALTH_UNKNOWN, text->str), "state",
            "no-quorum");
}

xmlNode *alert_view_of(diagnosis_t *d)
{
    const judgement_t *j = judgement_of(d, false);
    bool has_quorum = j->s->quorum || j->s->no_quorum_policy == QUORUM_IGNORE;
    xmlNode *view = xml_new("view");

    xml_set(view, "cluster", text_or(j->s->cluster_name, "cluster"));
    xml_set_bool(view, "quorum", has_quorum);
    if (!has_quorum) {
        add_missing_quorum(view, j);
        return view;
    }
    add(view, ALERT_QUORUM, HEALTH_WELL, "The cluster has quorum.");
    for (size_t i = 0; i < j->n_services; i++) {
        if (is_service(j->services[i].rsc)) {
            add_service(view, &j->services[i]);
        }
    }
    for (size_t i = 0; i < j->n_nodes; i++) {
        add_node(view, &j->nodes[i]);
    }
    return view;
}
