/* What has happened to one resource or node: its latest entries, and how often lately. Pure. */
#include "config.h"
#include "tools/incidents/summary.h"

#include "lib/common/text.h"

#define ENTRIES_TOLD 2u
#define LINES_TOLD 3u /* troubles of others, own actions, or differences, of one entry */
#define LATELY_S (24LL * 3600)

static bool has_resource(const struct incident_subject *subject, const char *resource)
{
    return subject->resources != NULL && is_among(subject->resources, resource);
}

static bool is_about(const struct trouble *t, const struct incident_subject *subject)
{
    if (subject->resources != NULL) {
        return t->resource != NULL && g_hash_table_contains(subject->resources, t->resource);
    }
    return (same_name(t->node, subject->name) && t->kind != TROUBLE_DOWN && t->kind != TROUBLE_UP) ||
           (trouble_is_flapping(t) && same_name(t->fact.peer, subject->name));
}

static struct share share_of(const struct entry *e, const struct incident_subject *subject)
{
    struct share share = {0};
    GHashTableIter iter;
    gpointer value;

    for (unsigned i = 0; i < e->troubles->len; i++) {
        const struct trouble *t = e->troubles->pdata[i];

        if (!is_about(t, subject)) {
            continue;
        }
        share.first = earliest(share.first, t->at);
        if (t->kind == TROUBLE_FAILED) {
            share.failures += t->count;
            share.first_failure = earliest(share.first_failure, t->at);
        } else if (t->kind == TROUBLE_LOST || t->kind == TROUBLE_OFFLINE || trouble_is_fenced(t)) {
            *(trouble_is_fenced(t) ? &share.fencings : &share.downs) += t->count;
            share.first_down = earliest(share.first_down, earliest(t->asked, t->at));
        }
    }
    /* an instance of a clone and a live migration leave a node without an outage */
    for (unsigned i = 0; i < e->actions->len; i++) {
        const struct event *done = e->actions->pdata[i];

        if (is_departing_task(done->operation.task) && has_resource(subject, done->resource)) {
            share.first = earliest(share.first, done->at);
        }
    }
    for (g_hash_table_iter_init(&iter, e->outages); g_hash_table_iter_next(&iter, NULL, &value);) {
        const struct outage *outage = value;

        if (has_resource(subject, outage->resource)) {
            share.downs = MAX(share.downs, outage->promoted ? 0 : outage->downs);
            share.first = earliest(share.first, outage->first);
            share.first_down = earliest(share.first_down, outage->first);
        }
    }
    /* an entry lists only its first actions */
    for (unsigned i = 0; share.first == 0 && i < e->reasons->len; i++) {
        const struct event *reason = e->reasons->pdata[i];

        if (has_resource(subject, reason->resource)) {
            share.first = reason->at;
        }
    }
    return share;
}

/* The loss or fencing of a node that took the subject with it. */
static bool is_of_its_lost_node(const struct summary *s, const struct trouble *t)
{
    if (t->kind != TROUBLE_LOST && !trouble_is_fenced(t)) {
        return false;
    }
    for (unsigned i = 0; i < s->reasons->len; i++) {
        const struct reason_line *line = s->reasons->pdata[i];

        if (line->source == FROM_LOSS && same_text(line->event->node, t->node)) {
            return true;
        }
    }
    return false;
}

/* The failure of another resource can be the reason only if it came first, and the subject has none; or
 * if the subject had to wait for it. */
static bool may_be_reason(const struct summary *s, const struct trouble *t, struct share share)
{
    for (unsigned i = 0; i < s->outages->len; i++) {
        const struct outage *outage = s->outages->pdata[i];

        if (outage->prolonged && (outage->open || t->at <= outage->since)) {
            return true;
        }
    }
    return t->kind != TROUBLE_FAILED || (share.failures == 0 && t->at <= share.first + 1);
}

/* The subject's, and the first few others. The rest is counted. */
static void choose_troubles(struct summary *s, struct share share, const struct incident_subject *subject)
{
    unsigned others = 0;

    g_ptr_array_unref(s->troubles);
    s->troubles = g_ptr_array_new();
    for (unsigned i = 0; i < s->entry->troubles->len; i++) {
        struct trouble *t = s->entry->troubles->pdata[i];

        if (t->resource == NULL && t->kind != TROUBLE_FENCING &&
            summary_has_replica(s, subject->resources, t->node)) {
            continue;
        }
        if (is_about(t, subject)) {
            g_ptr_array_add(s->troubles, t);
        } else if (may_be_reason(s, t, share) && (others < LINES_TOLD || is_of_its_lost_node(s, t))) {
            g_ptr_array_add(s->troubles, t);
            others++;
        } else {
            s->more_troubles++;
        }
    }
}

/* They are needed only where no outage tells what became of the subject. */
static void choose_actions(struct summary *s, const struct incident_subject *subject)
{
    g_ptr_array_unref(s->actions);
    s->actions = g_ptr_array_new();
    s->more_actions = 0;
    if (s->outages->len > 0) {
        return;
    }
    for (unsigned i = 0; i < s->entry->actions->len && s->actions->len < LINES_TOLD; i++) {
        struct event *done = s->entry->actions->pdata[i];

        if (has_resource(subject, done->resource)) {
            g_ptr_array_add(s->actions, done);
        }
    }
}

/* The latest one shortly before, unless it is among those told. */
static void add_change_before(xmlNode *report, const incident_list_t *list, const struct entry *e,
                              long long at, GHashTable *told)
{
    unsigned end = list_changes_before(list, e->last_index);

    while (end > 0 && (change_is_routine(list->changes->pdata[end - 1]) ||
                       ((const struct event *)list->changes->pdata[end - 1])->at > at + 1)) {
        end--;
    }
    struct event *change = end > 0 ? list->changes->pdata[end - 1] : NULL;

    if (change != NULL && change->at >= at - QUIET_S && g_hash_table_add(told, change)) {
        report_add_change(report, change, NULL, LINES_TOLD);
    }
}

static void add_entry(xmlNode *report, const incident_list_t *list, const struct entry *e, struct share share,
                      const struct incident_subject *subject)
{
    struct summary s = summary_of(list, e, subject->resources);

    s.of_subject = true;
    if (s.excerpt && share.failures > 0) { /* the entry's beginning is not that of the subject */
        s.at = share.first;
    }
    choose_troubles(&s, share, subject);
    choose_actions(&s, subject);
    if (subject->resources == NULL) { /* the heading says what became of the services */
        g_ptr_array_set_size(s.reasons, 0);
        s.more_reasons = s.more_outages = 0;
        s.omits_outages = true;
    }
    report_add_entry(report, list, &s);
    summary_clear(&s);
}

static bool has_departure(const struct entry *e, const char *node)
{
    for (unsigned i = 0; i < e->troubles->len; i++) {
        const struct trouble *t = e->troubles->pdata[i];

        if ((trouble_is_departure(t) || trouble_is_self_fencing(t)) && same_name(t->node, node)) {
            return true;
        }
    }
    return false;
}

/* The node's shutdown, while it is away. Else its latest loss or fencing, unless that is old and the node has
 * had another incident since. */
static const struct entry *departure_of(const incident_list_t *list, const struct incident_subject *node,
                                        long long now)
{
    const struct node_state *state = g_hash_table_lookup(list->nodes, node->name);
    const struct event *joined = state != NULL ? state->joined : NULL;
    const struct trouble leaving = {TROUBLE_LEFT, .node = node->name};
    bool has_later_incident = false;

    for (unsigned i = list->entries->len; i > 0; i--) {
        const struct entry *e = list->entries->pdata[i - 1];
        const struct trouble *left = g_hash_table_lookup(e->distinct, &leaving);

        if (e->at >= list->begin && left != NULL && (joined == NULL || joined->at < left->last)) {
            return e;
        }
        if (e->at < list->begin || !e->incident) {
            continue;
        }
        if (has_departure(e, node->name)) {
            return e->end >= now - LATELY_S || !has_later_incident ? e : NULL;
        }
        has_later_incident = has_later_incident || share_of(e, node).first != 0;
    }
    return NULL;
}

xmlNode *incident_list_about(const incident_list_t *list, const struct incident_subject *subject,
                             long long now)
{
    const struct entry *departure = subject->resources == NULL ? departure_of(list, subject, now) : NULL;
    g_autoptr(GHashTable) told_changes = g_hash_table_new(NULL, NULL);
    xmlNode *report = xml_new("history");
    struct share lately = {0};
    unsigned told = 0;

    for (unsigned i = list->entries->len; i > 0; i--) {
        const struct entry *e = list->entries->pdata[i - 1];
        struct share share = e->at >= list->begin ? share_of(e, subject) : (struct share){0};

        if (share.first != 0 && (told++ < ENTRIES_TOLD || e == departure)) {
            add_entry(report, list, e, share, subject);
            set_if_true(report->last, "departure", e == departure);
            add_change_before(report, list, e, share.first, told_changes);
        }
        if (share.first != 0 && e->end >= now - LATELY_S) {
            lately.downs += share.downs;
            lately.fencings += share.fencings;
            lately.failures += share.failures;
            lately.first_down = earliest(lately.first_down, share.first_down);
            lately.first_failure = earliest(lately.first_failure, share.first_failure);
        }
    }
    lately.downs = MAX(lately.downs, lately.fencings); /* a node that is absent can be fenced too */
    if (lately.downs > 1 || lately.failures > 1) {
        report_add_lately(report, subject, &lately);
    }
    return report;
}
