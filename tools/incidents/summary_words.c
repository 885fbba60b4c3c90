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

/* They are named if the words name none of them, as those of an operation or a rule do. */
static void add_resources(xmlNode *xml, const struct change_part_event *part)
{
    g_auto(GStrv) ids = g_strsplit(part->resources, " ", -1);
    g_autofree char *words = g_strdelimit(g_strdup(part->text), "=:", ' ');
    g_autofree char *names = names_text(&(GPtrArray){(gpointer *)ids, g_strv_length(ids)});

    xml_set(xml, "resources", part->resources);
    for (char **id = ids; *id != NULL; id++) {
        if (has_word(words, *id)) {
            return;
        }
    }
    xml_setf(xml, "brief", "%s (concerns %s)", part->text, names);
}

void report_add_change(xmlNode *report, const struct event *event, GHashTable *resources, unsigned others)
{
    const struct change_event *c = &event->change;
    long long more = c->more;
    xmlNode *change = xml_add(report, "change");
    g_autofree char *author = change_author(c);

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
    for (unsigned i = 0; i < c->parts->len; i++) {
        const struct change_part_event *part = &g_array_index(c->parts, struct change_part_event, i);
        bool is_wanted = resources != NULL && part_concerns(c, i, resources);

        if (!is_wanted && others == 0) {
            more++;
            continue;
        }
        others -= !is_wanted;
        xmlNode *xml = xml_add(change, "part");

        xml_set(xml, "text", part->text);
        if (!event->is_plain && part->resources != NULL) {
            add_resources(xml, part);
        }
    }
    set_if_positive(change, "more", more);
}

void report_add_gap(xmlNode *report, const struct event *event)
{
    xmlNode *gap = xml_add(report, "gap");
    const char *who = event->gap.scope == GAP_OF_NODE ? event->node
                      : event->is_plain               ? "This node"
                                                      : "The nodes";
    char room[48];

    xml_set_int(gap, "at", event->at);
    xml_set_int(gap, "end", event->gap.end);
    xml_set(gap, "node", event->gap.scope == GAP_OF_NODE ? event->node : NULL);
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
        xml_set(gap, "text", "The record keeps no earlier changes of the configuration.");
    } else if (event->at == 0) {
        xml_set(gap, "text", "The record of incidents begins here.");
    } else if (event->gap.end < event->at) {
        xml_setf(gap, "text", "%s recorded nothing for some time before this, and a clock was set back.",
                 who);
    } else {
        xml_setf(gap, "text", "%s recorded nothing for the %s before this.", who,
                 length_text(event->gap.end - event->at, room));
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

/* ---- reasons ---- */

#define PARTS_TOLD 3u

static const struct change_event *change_in(const GPtrArray *changes, unsigned i)
{
    return &((const struct event *)changes->pdata[i])->change;
}

static void append_changes(GString *text, const incident_list_t *list, const struct event *event)
{
    g_autoptr(GPtrArray) changes = list_changes_of(list, event);
    unsigned told = 0;

    if (changes->len > 1) {
        g_string_append_printf(text, "; this followed configurations %s to %s",
                               change_in(changes, changes->len - 1)->version, change_in(changes, 0)->version);
    } else if (changes->len == 1) {
        const struct change_event *change = change_in(changes, 0);

        g_string_append_printf(text, "; this followed configuration %s", change->version);
        if (change->user != NULL && !change->several) {
            g_autofree char *author = change_author(change);

            g_string_append_printf(text, " by %s", author);
        }
    } else if (event->reason.planned) {
        g_string_append_printf(text, "; this followed configuration %s", event->reason.version);
    }
    for (unsigned i = changes->len; i > 0; i--) {
        const struct change_event *change = change_in(changes, i - 1);

        for (unsigned k = 0; k < change->parts->len && told <= PARTS_TOLD; k++) {
            if (++told <= PARTS_TOLD) {
                g_string_append_printf(text, "%s%s", told == 1 ? " (" : "; ", part_text(change, k));
            }
        }
    }
    g_string_append(text, told > PARTS_TOLD ? "; and more)" : told > 0 ? ")" : "");
}

/* names: a set of texts. To g_free(). */
static char *set_words(GHashTable *names, char **for_programs)
{
    g_autoptr(GList) sorted = g_list_sort(g_hash_table_get_keys(names), (GCompareFunc)strcmp);
    g_autoptr(GPtrArray) array = g_ptr_array_new();

    for (const GList *i = sorted; i != NULL; i = i->next) {
        g_ptr_array_add(array, i->data);
    }
    char *text = names_text(array);

    g_ptr_array_add(array, NULL);
    *for_programs = g_strjoinv(" ", (char **)array->pdata);
    return text;
}

static const char *plan_words(const char *plan)
{
    static const char *const words[][2] = {{"move", "to move from"},
                                           {"restart", "to restart on"},
                                           {"demote", "to be demoted on"},
                                           {"keep-off", "kept off"}};

    for (size_t i = 0; i < G_N_ELEMENTS(words); i++) {
        if (same_text(plan, words[i][0])) {
            return words[i][1];
        }
    }
    return "to stop on";
}

static const char *loss_words(const struct loss *loss)
{
    if (loss->trouble->kind == TROUBLE_LOST && loss->event->remote) {
        return "together with that node"; /* the cluster may have stopped a guest */
    }
    if (loss->trouble->kind == TROUBLE_LOST) {
        return loss->trouble->incomplete ? "because that node was lost or fenced"
                                         : "because that node was lost";
    }
    return loss->fencing != NULL && loss->event->loss.written_off ? "because that node was fenced"
                                                                  : "while that node was being fenced";
}

void report_add_reason(xmlNode *entry, const incident_list_t *list, const struct reason_line *line)
{
    g_autofree char *ids = NULL, *unames = NULL;
    g_autofree char *resources = set_words(line->resources, &ids), *nodes = set_words(line->nodes, &unames);
    g_autoptr(GString) text = g_string_new(NULL);
    const struct reason_event *reason = &line->event->reason;
    xmlNode *xml = xml_add(entry, "reason");

    xml_set_int(xml, "at", line->at);
    xml_set(xml, "resources", ids);
    switch (line->source) {
    case FROM_SCHEDULER:
        xml_set(xml, "nodes", unames);
        xml_set(xml, "plan", reason->plan);
        xml_set(xml, "cause", reason->cause);
        set_if_true(xml, "planned", reason->planned);
        xml_set(xml, "version", reason->version);
        g_string_printf(text, "%s %s %s %s because %s", resources,
                        g_hash_table_size(line->resources) > 1 ? "were" : "was", plan_words(reason->plan),
                        nodes, reason->text);
        if (reason->version != NULL) {
            append_changes(text, list, line->event);
        }
        break;
    case FROM_LOSS:
        xml_set(xml, "nodes", unames);
        xml_set(xml, "cause", "node");
        xml_set(xml, "lost", unames);
        g_string_printf(text, "%s %s on %s %s%s", resources,
                        line->loss->trouble->kind == TROUBLE_LOST ? "counted as down" : "went down", nodes,
                        loss_words(line->loss),
                        line->loss->since > 0 && line->loss->fencing != NULL
                            ? ", between this time and the end of the fencing"
                            : "");
        break;
    case UNKNOWN_UPSTREAM:
    case UNKNOWN_UNRECORDED:
        xml_set(xml, "cause", "unrecorded");
        g_string_printf(text, "the scheduler's reason for %s is not known: %s", resources,
                        line->source == UNKNOWN_UPSTREAM
                            ? "the DC ran upstream Pacemaker, which passes on none"
                            : "the DC has not recorded one");
        break;
    }
    xml_set(xml, "text", text->str);
}
