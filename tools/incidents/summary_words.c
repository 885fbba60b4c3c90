/* The words and the XML of a report's items (summary.h). Pure. */
#include "config.h"
#include "tools/incidents/summary.h"

#include "pacemaker/common/text.h"

static const char *length_text(long long seconds, char out[48])
{
    if (seconds < 120) {
        g_snprintf(out, 48, "%lld s", seconds);
    } else if (seconds < 7200) {
        g_snprintf(out, 48, "%lld min %lld s", seconds / 60, seconds % 60);
    } else {
        g_snprintf(out, 48, "%lld h %lld min", seconds / 3600, seconds / 60 % 60);
    }
    return out;
}

/* Nobody knows when a fault began that a monitor or the token timeout has found. To g_free(). */
static char *range_text(long long least, long long most)
{
    char room[2][48];

    if (strcmp(length_text(least, room[0]), length_text(most, room[1])) != 0) {
        return g_strdup_printf("%s to %s", room[0], room[1]);
    }
    return g_strdup(least > 0 ? room[0] : "about 1 s or less");
}

static void word_not_back(xmlNode *service, const struct outage *outage)
{
    const char *id = outage->resource;

    if (outage->may_run_on != NULL) {
        xml_setf(service, "text", "%s may still %s on %s, which is lost and not fenced", id,
                 outage->promoted ? "be promoted" : "run", outage->may_run_on);
    } else if (outage->certain == 0) {
        xml_setf(service, "text", "%s has not been seen %s since", id,
                 outage->promoted ? "promoted" : "running");
    } else {
        xml_setf(service, "text", "%s has not %s since%s", id, outage->promoted ? "been promoted" : "run",
                 outage->certain > outage->since ? " the fencing" : "");
    }
}

static void word_service(xmlNode *service, const struct outage *outage)
{
    const char *id = outage->resource, *from = outage->from, *to = outage->open ? NULL : outage->to;
    bool promoted = outage->promoted, incident = outage->entry->incident;
    g_autofree char *length = range_text(outage->seconds, outage->seconds + outage->unnoticed);

    if (!outage->open && outage->deleted) {
        xml_setf(service, "text", "%s was %s for %s and then deleted", id, promoted ? "not promoted" : "down",
                 length);
    } else if (to == NULL && incident) {
        word_not_back(service, outage);
    } else if (to == NULL) {
        xml_setf(service, "text", "%s was %s on %s", id, promoted ? "demoted" : "stopped", from);
    } else if (last_spell(outage)->resumed && outage->times == 1) {
        xml_setf(service, "text", "%s was %s for %s: %s came back with it", id,
                 promoted ? "not promoted" : "down", length, to);
    } else if (promoted) {
        xml_setf(service, "text", "%s was promoted on %s after %s without a promoted instance (before: %s)",
                 id, to, length, from);
    } else if (same_text(from, to)) {
        xml_setf(service, "text", "%s was down for %s and started again on %s", id, length, to);
    } else if (outage->of_instances) {
        xml_setf(service, "text", "%s was down for %s and started again, first on %s", id, length, to);
    } else {
        xml_setf(service, "text", "%s was down for %s and moved from %s to %s", id, length, from, to);
    }
}

static void add_doubts(xmlNode *service, const struct outage *outage, bool is_partial)
{
    g_autoptr(GString) text = g_string_new(xml_get(service, "text"));
    long long if_slow = outage->seconds + outage->unnoticed + outage->untimed;
    char room[48];

    if (outage->open ? is_partial && outage->entry->incident : outage->incomplete) {
        g_string_append(text, ", as far as this node saw");
        xml_set_bool(service, "incomplete", true);
    } else if (!outage->open && outage->untimed > 0) {
        g_string_append_printf(text, " (up to %s if its monitor was slow)", length_text(if_slow, room));
        xml_set_int(service, "outage-if-slow", if_slow);
    }
    xml_set(service, "text", text->str);
}

static void add_service(xmlNode *entry, const struct outage *outage, bool is_partial)
{
    xmlNode *service = xml_add(entry, "service");

    xml_set(service, "id", outage->resource);
    xml_set_int(service, "at", outage->since);
    xml_set_int(service, "earliest", outage->earliest);
    xml_set_int(service, "began", outage->first);
    set_if_positive(service, "certain", outage->certain);
    xml_set(service, "role", outage->promoted ? "promoted" : NULL);
    xml_set(service, "from", outage->from);
    set_if_true(service, "instances", outage->of_instances);
    xml_set_int(service, "times", outage->times);
    if (!outage->open) {
        xml_set(service, "to", outage->to);
        set_if_true(service, "deleted", outage->deleted);
        xml_set_int(service, "outage", outage->seconds);
        xml_set_int(service, "outage-at-most", outage->seconds + outage->unnoticed);
    }
    word_service(service, outage);
    add_doubts(service, outage, is_partial);
}

static void add_action(xmlNode *entry, const struct event *done)
{
    xmlNode *action = xml_add(entry, "action");

    xml_set_int(action, "at", done->at);
    xml_set(action, "node", done->node);
    xml_set(action, "resource", done->resource);
    xml_set(action, "task", done->operation.task);
    xml_set_int(action, "took", done->took_ms);
}

/* To g_free(). */
static char *heading_of(const struct summary *s)
{
    g_autofree char *length = range_text(s->least, s->most);

    if (!s->entry->incident) {
        return g_strdup(s->planned ? "Planned activity" : "Activity");
    }
    if (s->excerpt) {
        return g_strdup("Incident that concerned other services too");
    }
    if (s->not_back > 0) {
        return g_strdup("Incident: not all services are back");
    }
    if (s->has_outage) {
        return g_strdup_printf("Incident: services were up again after %s", length);
    }
    if (g_hash_table_size(s->entry->outages) > 0) {
        return g_strdup("Incident: what went down was deleted");
    }
    if (s->entry->locks != NULL) {
        return g_strdup("Incident: shared storage had to wait");
    }
    return g_strdup(s->partial ? "Incident" : "Incident: no service went down");
}

void report_add_entry(xmlNode *report, const incident_list_t *list, const struct summary *s)
{
    xmlNode *entry = xml_add(report, s->entry->incident ? "incident" : "activity");
    g_autofree char *heading = heading_of(s);

    set_if_positive(entry, "more-troubles", s->more_troubles);
    set_if_positive(entry, "more-reasons", s->more_reasons);
    set_if_true(entry, "planned", s->planned);
    xml_set_int(entry, "at", s->at);
    xml_set_int(entry, "end", s->end);
    if (s->has_outage) {
        xml_set_int(entry, "outage", s->least);
        xml_set_int(entry, "outage-at-most", s->most);
    }
    xml_set_int(entry, "not-back", s->not_back);
    xml_set_int(entry, "more-services", s->more_outages);
    xml_set_int(entry, "more-actions", s->more_actions);
    xml_set_bool(entry, "partial", s->partial);
    set_if_true(entry, "excerpt", s->excerpt);
    xml_setf(entry, "text", "%s%s", heading, s->partial ? " (not recorded in full on this node)" : "");
    for (unsigned i = 0; i < s->troubles->len; i++) {
        trouble_report(entry, s->troubles->pdata[i], list->time_text, s->at);
    }
    for (unsigned i = 0; i < s->actions->len; i++) {
        add_action(entry, s->actions->pdata[i]);
    }
    for (unsigned i = 0; i < s->reasons->len; i++) {
        report_add_reason(entry, list, s->reasons->pdata[i]);
    }
    for (unsigned i = 0; i < s->outages->len; i++) {
        add_service(entry, s->outages->pdata[i], s->partial && !list->replayed);
    }
}

void report_add_change(xmlNode *report, const struct event *event, unsigned most_parts)
{
    const struct change_event *c = &event->change;
    unsigned parts = MIN(c->parts->len, most_parts);
    xmlNode *change = xml_add(report, "change");

    set_if_positive(change, "more", c->more + (c->parts->len - parts));
    xml_set_int(change, "at", event->at);
    xml_set(change, "version", c->version);
    xml_set(change, "user", c->user);
    xml_set(change, "client", c->client);
    xml_set(change, "origin", c->origin);
    set_if_true(change, "several", c->several);
    xml_setf(change, "text", "Configuration %s, %schanged by %s with %s on %s", or_unknown(c->version),
             c->several ? "last " : "", or_unknown(c->user), or_unknown(c->client), or_unknown(c->origin));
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
    xml_set_int(lately, "at", share->first);
    xml_set_int(lately, "downs", share->downs);
    xml_set_int(lately, "failures", share->failures);
    if (share->downs < 2) {
        xml_setf(lately, "text", "Since then %s has had %u failed operations", subject->name,
                 share->failures);
    } else {
        xml_setf(lately, "text", "Since then %s has %s %u times%s", subject->name,
                 is_node ? "been lost" : "gone down", share->downs,
                 share->failures == 0 && !is_node ? ", without a failure of its own" : "");
    }
}
