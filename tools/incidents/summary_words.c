/* The words and the XML of a report's items (summary.h). Pure. */
#include "config.h"
#include "tools/incidents/summary.h"

#include "lib/common/text.h"

static void add_action(xmlNode *entry, const struct event *done)
{
    xmlNode *action = xml_add(entry, "action");

    xml_set_int(action, "at", done->at);
    xml_set(action, "node", done->node);
    xml_set(action, "resource", done->resource);
    xml_set(action, "task", done->operation.task);
    xml_set_int(action, "took", done->took_ms);
}

void report_add_entry(xmlNode *report, const incident_list_t *list, const struct summary *s)
{
    xmlNode *entry = xml_add(report, s->entry->incident ? "incident" : "activity");

    set_if_positive(entry, "more-troubles", s->more_troubles);
    set_if_positive(entry, "more-reasons", s->more_reasons);
    set_if_true(entry, "planned", s->planned);
    xml_set_int(entry, "at", s->at);
    xml_set_int(entry, "end", s->end);
    if (s->has_outage) {
        xml_set_int(entry, "outage", s->seconds);
        xml_set_int(entry, "outage-at-most", s->seconds);
    }
    xml_set_int(entry, "not-back", s->not_back);
    xml_set_int(entry, "more-services", s->more_outages);
    xml_set_int(entry, "more-actions", s->more_actions);
    xml_set_bool(entry, "partial", s->partial);
    set_if_true(entry, "excerpt", s->excerpt);
    report_add_heading(entry, s);
    for (unsigned i = 0; i < s->troubles->len; i++) {
        trouble_report(entry, s->troubles->pdata[i], list->time_text, s->at);
    }
    for (unsigned i = 0; i < s->actions->len; i++) {
        add_action(entry, s->actions->pdata[i]);
    }
    for (unsigned i = 0; i < s->reasons->len; i++) {
        report_add_reason(entry, list, s->reasons->pdata[i]);
    }
    for (unsigned i = 0; !s->omits_outages && i < s->outages->len; i++) {
        report_add_outage(entry, list, s, s->outages->pdata[i]);
    }
}

char *change_author(const struct change_event *change)
{
    if (change->agent != NULL && change->login != NULL) { /* as with crm_resource --force-start */
        return g_strdup_printf("the agent of %s (run by %s)", change->agent, change->login);
    }
    if (change->agent != NULL) {
        return g_strdup_printf("the agent of %s", change->agent);
    }
    return change->login != NULL ? g_strdup_printf("%s (as %s)", change->login, or_unknown(change->user))
                                 : g_strdup(or_unknown(change->user));
}

void report_add_change(xmlNode *report, const struct event *event, unsigned most_parts)
{
    const struct change_event *c = &event->change;
    unsigned parts = MIN(c->parts->len, most_parts);
    xmlNode *change = xml_add(report, "change");
    g_autofree char *author = change_author(c);

    set_if_positive(change, "more", c->more + (c->parts->len - parts));
    xml_set_int(change, "at", event->at);
    xml_set(change, "version", c->version);
    xml_set(change, "user", c->user);
    xml_set(change, "login", c->login);
    xml_set(change, "agent", c->agent);
    set_if_true(change, "routine", change_is_routine(event));
    xml_set(change, "client", c->client);
    xml_set(change, "origin", c->origin);
    set_if_true(change, "several", c->several);
    xml_setf(change, "text", "Configuration %s, %schanged by %s with %s on %s", or_unknown(c->version),
             c->several ? "last " : "", author, or_unknown(c->client), or_unknown(c->origin));
    for (unsigned i = 0; i < parts; i++) {
        xml_set(xml_add(change, "part"), "text", c->parts->pdata[i]);
    }
}

void report_add_gap(xmlNode *report, const struct event *event)
{
    static const char filled[] = "Only what the cluster remembers is listed; another node may have more.";
    xmlNode *gap = xml_add(report, "gap");
    char room[48];

    xml_set_int(gap, "at", event->at);
    xml_set_int(gap, "end", event->gap.end);
    set_if_true(gap, "open", event->gap.open);
    if (event->gap.open) {
        xml_setf(gap, "text",
                 "This node is not recording: it needs a running cluster, disk space, and "
                 "\"systemctl enable --now quorate-incidents\".");
    } else if (event->gap.scope == GAP_OF_CLUSTER) {
        xml_set(gap, "only", "cluster");
        xml_set(gap, "text",
                "This cluster's record begins here. crm_incidents --all also lists an earlier cluster's.");
    } else if (event->gap.scope == GAP_OF_CHANGES) {
        xml_set(gap, "only", "changes");
        xml_set(gap, "text", "This node keeps no earlier changes of the configuration.");
    } else if (event->at == 0) {
        xml_set(gap, "text", "This node's record of incidents begins here.");
    } else if (event->gap.end < event->at) {
        xml_setf(gap, "text",
                 "This node recorded nothing for some time before this, and its clock was set back. %s",
                 filled);
    } else {
        xml_setf(gap, "text", "This node recorded nothing for the %s before this. %s",
                 length_text(event->gap.end - event->at, room), filled);
    }
}

void report_add_lately(xmlNode *report, const struct incident_subject *subject, const struct share *share)
{
    xmlNode *lately = xml_add(report, "lately");
    bool is_node = subject->resources == NULL;

    xml_set(lately, is_node ? "node" : "resource", subject->name);
    xml_set_int(lately, "at", share->downs < 2 ? share->first_failure : share->first_down);
    xml_set_int(lately, "downs", share->downs);
    xml_set_int(lately, "failures", share->failures);
    if (share->downs < 2) {
        xml_setf(lately, "text", "Since this time, at least %u operations %s %s have failed", share->failures,
                 is_node ? "on" : "of", subject->name);
    } else {
        xml_setf(lately, "text", "Since this time, %s%s %s at least %u times", subject->name,
                 !is_node && g_hash_table_size(subject->resources) > 1 ? " or a part of it" : "",
                 is_node ? "was lost or fenced" : "went down", share->downs);
    }
}
