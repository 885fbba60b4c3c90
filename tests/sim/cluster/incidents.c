/* Compares the attributes of the nodes' lists of incidents with the truth (incidents.h). */
#include "tests/sim/cluster/incidents.h"

#include "lib/common/text.h"
#include "tests/sim/cluster/fencing.h"
#include "tests/sim/cluster/recorders.h"
#include "tests/sim/cluster/shapes.h"
#include "tests/sim/cluster/statements.h"
#include "tests/sim/cluster/truth.h"
#include "tools/incidents/incidents.h"

#define ROUNDING_S 2 /* the record has whole seconds */
#define LATE_S 300   /* by which a loss may reach the CIB */
#define NEAR_S 10

static int64_t watched_from;
static bool is_watching;
static bool has_jumped; /* a clock, so the times of a list cannot be compared with the truth */

static struct period period_of(const struct host *reader, long long from, long long to)
{
    return (struct period){recorders_moment(reader, from), recorders_moment(reader, to)};
}

static void refute(struct host *reader, const xmlNode *line, const char *truth)
{
    cluster_fail(reader->cluster, reader, "%s, but the list says at %lld s: %s", truth,
                 (long long)(recorders_moment(reader, event_number(line, "at")) / SIM_SECOND),
                 xml_get(line, "text"));
}

/* ---- each listed time is one at which the event happened ---- */

static struct period around(const struct host *reader, long long at)
{
    return period_of(reader, at - ROUNDING_S, at + ROUNDING_S);
}

static void check_time(struct host *reader, const xmlNode *line, long long at, bool happened,
                       const char *what)
{
    if (recorders_moment(reader, at - ROUNDING_S) < watched_from) {
        return;
    }
    statements_count(OF_TIMES, false);
    if (!happened) {
        cluster_fail(reader->cluster, reader, "no %s at %lld s, but the list has that time in: %s %s", what,
                     (long long)(recorders_moment(reader, at) / SIM_SECOND), xml_name(line),
                     text_or(xml_get(line, "text"), xml_get(line, "resource")));
    }
}

/* A connection to a remote node has no agent. */
static bool has_agent(const struct host *reader, const char *resource)
{
    const struct period ever = {0, G_MAXINT64};

    return host_find(reader->cluster, resource) == NULL && truth_has_call(NULL, resource, NULL, false, ever);
}

static void check_action(struct host *reader, const xmlNode *action)
{
    const struct host *h = host_find(reader->cluster, xml_get(action, "node"));
    const char *resource = xml_get(action, "resource");
    const char *task = xml_get(action, "task");
    long long at = event_number(action, "at");

    if (has_agent(reader, resource)) {
        const struct period then = around(reader, at);
        bool by_agent = same_text(task, "reload") && truth_has_call(h, resource, "reload-agent", false, then);

        check_time(reader, action, at, by_agent || truth_has_call(h, resource, task, false, then),
                   "such operation began");
    }
}

/* The troubles have their own checks. An outage by a slow fencing counts from the request for it. */
static bool has_trouble_at(const xmlNode *service, long long at)
{
    xml_foreach(trouble, service->parent, "trouble") {
        bool is_of_it =
            xml_get(trouble, "resource") == NULL || same_text(xml_get(trouble, "resource"), xml_id(service));
        long long first = event_number(trouble, "at"), last = MAX(first, event_number(trouble, "last"));
        bool is_request = event_number(trouble, "asked") > 0 && at == event_number(trouble, "asked");

        if (is_of_it && (is_request || (at >= first - ROUNDING_S && at <= last + ROUNDING_S))) {
            return true;
        }
    }
    return false;
}

static bool was_seen_running(const struct host *h, const char *id, struct period period)
{
    static const char *const actions[] = {"start", "promote", "migrate_from", "monitor"};

    for (size_t i = 0; i < G_N_ELEMENTS(actions); i++) {
        if (truth_has_call(h, id, actions[i], true, period)) {
            return true;
        }
    }
    return false;
}

/* An outage by a slow fencing counts from the service's last success, if that came after the request. */
static bool ran_after_request(const struct host *reader, const xmlNode *service, long long at)
{
    xml_foreach(trouble, service->parent, "trouble") {
        const struct host *target = host_find(reader->cluster, text_or(xml_get(trouble, "node"), ""));
        long long asked = event_number(trouble, "asked");

        if (target != NULL && asked > 0 && asked < at &&
            was_seen_running(target, xml_id(service), around(reader, at))) {
            return true;
        }
    }
    return false;
}

/* The outage of a service on a remote or guest node counts from that of the node's connection, which an
 * earlier entry may have. */
static bool lacked_connection(const struct host *reader, const xmlNode *service, long long at)
{
    xml_foreach(entry, service->parent->parent, NULL) {
        xml_foreach(other, entry, "service") {
            bool has_ended = xml_get(other, "to") != NULL && event_number(other, "at") < at;
            bool is_related = entry == service->parent || same_text(xml_id(other), xml_get(service, "from"));

            if (is_related && host_find(reader->cluster, xml_id(other)) != NULL &&
                event_number(other, "began") <= at && !has_ended) {
                return true;
            }
        }
    }
    return false;
}

/* Without a witness of the start, the time is that at which the service was found running. */
static void check_return(struct host *reader, const xmlNode *service, const struct host *to)
{
    long long at = event_number(service, "at"), began = event_number(service, "began");
    const char *id = xml_id(service);

    if (xml_get(service, "recovery") == NULL) {
        return;
    }
    check_time(reader, service, at, was_seen_running(to, id, around(reader, at)), "agent ran it again");
    if (event_number(service, "times") == 1 && xml_get(service, "role") == NULL &&
        !xml_get_true(service, "up-to") && event_number(service, "recovery") == at - began &&
        !xml_get_true(service, "instances") &&
        truth_has_start(id, period_of(reader, began + ROUNDING_S, at - ROUNDING_S)) &&
        xml_find(service->parent, "trouble", "resource", id) == NULL) {
        refute(reader, service, "the service has run within that time");
    }
}

static void check_times(struct host *reader, const xmlNode *service)
{
    const struct host *to = host_find(reader->cluster, text_or(xml_get(service, "to"), ""));
    long long well = event_number(service, "earliest"), began = event_number(service, "began");
    long long at = event_number(service, "at");
    const char *id = xml_id(service);

    if (well < began) {
        bool by_agent = truth_has_call(NULL, id, NULL, true, around(reader, well)) ||
                        truth_has_call(NULL, id, "monitor", false, around(reader, well));

        check_time(reader, service, well, by_agent, "agent saw it running");
    }
    if (!xml_get_true(service, "unseen")) {
        bool by_agent = truth_has_call(NULL, id, NULL, false, around(reader, began)) ||
                        truth_has_call(NULL, id, "monitor", true, around(reader, began));
        bool by_trouble = has_trouble_at(service, began) || lacked_connection(reader, service, began) ||
                          (began == well && ran_after_request(reader, service, began));

        check_time(reader, service, began, by_agent || by_trouble, "fault was noticed");
    }
    if (to != NULL && !xml_get_true(service, "resumed")) {
        check_return(reader, service, to);
    }
    if (xml_get(service, "recovery") != NULL && event_number(service, "times") == 1 &&
        event_number(service, "recovery") > at - began) {
        refute(reader, service, "the recovery is longer than its two times allow");
    }
}

struct lapse {
    const char *name;
    struct period period;
    bool is_true;
};

static void find_lapse(const char *name, struct period outage, void *arg)
{
    struct lapse *lapse = arg;

    lapse->is_true |=
        same_text(name, lapse->name) && outage.from <= lapse->period.to && lapse->period.from <= outage.to;
}

/* Of a service that came back without a start, although nobody saw it go. */
static void check_unseen(struct host *reader, const xmlNode *service)
{
    const struct host *from = host_find(reader->cluster, xml_get(service, "from"));
    long long began = event_number(service, "began"), at = event_number(service, "at");
    struct lapse lapse = {xml_id(service), .period = period_of(reader, began - ROUNDING_S, at + ROUNDING_S)};

    truth_each_outage(find_lapse, &lapse);
    bool was_cut_off = xml_get_true(service, "resumed") && lacked_connection(reader, service, began);

    if (!lapse.is_true && !was_cut_off && from != NULL &&
        !truth_has_mishap(from, MISHAP_FENCED, lapse.period) &&
        xml_find(service->parent, "trouble", "node", from->name) == NULL) {
        refute(reader, service, "the service has run all the time, and its node had no trouble");
    }
}

static void check_outage(struct host *reader, const xmlNode *service)
{
    struct period period = period_of(reader, event_number(service, "began"), event_number(service, "at"));

    if (!has_agent(reader, xml_id(service))) {
        return;
    }
    check_times(reader, service);
    if (xml_get(service, "to") == NULL) {
        return;
    }
    if (xml_get_true(service, "unseen") && xml_get_true(service, "resumed") &&
        reader->cluster->plan.fencing) {
        check_unseen(reader, service);
    }
    statements_count(OF_DURATIONS, xml_get(service, "recovery") == NULL);
    if (!xml_get_true(service->parent, "planned")) {
        return;
    }
    const struct host *from = host_find(reader->cluster, xml_get(service, "from"));
    bool was_to_last = xml_find(service->parent, "reason", "plan", "stop") != NULL;
    bool is_partial = xml_get_true(service->parent, "partial");
    bool was_fenced = from != NULL && truth_has_mishap(from, MISHAP_FENCED, period);

    statements_count(OF_PLANS, is_partial);
    if (!is_partial && (truth_has_failed_start(xml_id(service), period) || (!was_to_last && was_fenced))) {
        refute(reader, service, "a fault has prolonged a planned outage");
    }
}

/* ---- outages that the list lacks ---- */

struct search {
    struct host *reader;
    const xmlNode *list;
    int64_t until; /* the list may lack what has ended later */
};

static bool overlaps(const struct host *reader, struct period period, long long from, long long to)
{
    const struct period other = period_of(reader, from - ROUNDING_S, to + ROUNDING_S);

    return other.from <= period.to && period.from <= other.to;
}

/* A resource that is no longer configured has no outage when its last copy ends. */
static bool was_deleted_before(const struct host *reader, const xmlNode *service, struct period outage)
{
    const struct period since = {around(reader, event_number(service, "at")).to, outage.from};

    return xml_get_true(service, "deleted") && since.from <= since.to &&
           !truth_has_start(xml_id(service), since);
}

static bool has_outage(const struct search *search, const xmlNode *item, const char *name,
                       struct period outage)
{
    xml_foreach(service, item, "service") {
        long long end =
            xml_get(service, "outage") != NULL ? event_number(service, "at") : host_wall(search->reader);

        if (same_text(xml_id(service), name) &&
            (overlaps(search->reader, outage, event_number(service, "began"), end) ||
             was_deleted_before(search->reader, service, outage))) {
            return true;
        }
    }
    return false;
}

/* The line of a sudden boot says when that node's record has ended. The service was started there later, or
 * so shortly before that a broken ring may have held the result back: a node records its facts at once, but a
 * result only when the ring has delivered it. */
static bool has_unrecorded_start(const struct host *reader, const xmlNode *boot, const char *name,
                                 struct period outage)
{
    long long until = event_number(boot, "recorded-until");
    const struct totem_config *ring = &reader->cluster->sim->config;
    int64_t held_back = (int64_t)((ring->token + ring->consensus) * SIM_MS);
    const struct period tail = {recorders_moment(reader, until) - held_back, outage.from};

    return until > 0 && overlaps(reader, outage, until, event_number(boot, "at")) &&
           truth_has_call(host_find(reader->cluster, xml_get(boot, "node")), name, "start", true, tail);
}

/* A node that has halted may have run on after its last record. If no other node has recorded its loss, only
 * its next boot ends that time. */
static long long end_of_unnoticed(const xmlNode *item, const xmlNode *hint)
{
    long long end = event_number(item, "end");

    xml_foreach(boot, item, "trouble") {
        if (same_text(xml_get(boot, "node"), xml_get(hint, "node")) &&
            event_number(boot, "recorded-until") == event_number(item, "end")) {
            end = MAX(end, event_number(boot, "at"));
        }
    }
    return end;
}

/* The service has started in that gap and has run until the outage, so no record shows that it ran. */
static bool has_started_in(const struct host *reader, const xmlNode *gap, const char *name,
                           struct period outage)
{
    const struct period unrecorded = period_of(reader, event_number(gap, "at"), event_number(gap, "end"));

    return unrecorded.to < outage.from && truth_has_call(NULL, name, "start", true, unrecorded) &&
           !truth_has_call(NULL, name, "start", true, (struct period){unrecorded.to, outage.from});
}

static bool is_gap_of(const struct host *reader, const xmlNode *item, const char *name, struct period outage)
{
    xml_foreach(hint, item, "trouble") {
        if (has_unrecorded_start(reader, hint, name, outage)) {
            return true;
        }
        if (same_text(xml_get(hint, "fact"), "unnoticed") && same_text(xml_get(hint, "resource"), name) &&
            overlaps(reader, outage, event_number(hint, "at"), end_of_unnoticed(item, hint))) {
            return true;
        }
    }
    return xml_is(item, "gap") &&
           (overlaps(reader, outage, event_number(item, "at"), event_number(item, "end")) ||
            (event_number(item, "at") > 0 && has_started_in(reader, item, name, outage)));
}

/* Each outage is listed, or lies in a gap that the list names. */
static void check_is_listed(const char *name, struct period outage, void *arg)
{
    const struct search *search = arg;
    struct host *reader = search->reader;
    bool lies_in_gap = false;

    if (outage.to - outage.from < ROUNDING_S * (int64_t)SIM_SECOND || outage.to > search->until) {
        return;
    }
    if (g_str_has_prefix(name, SHAPE_PREFIX) && truth_has_mishap(NULL, MISHAP_RENAMED, outage)) {
        return; /* for a part of that time no resource had this name */
    }
    xml_foreach(item, search->list, NULL) {
        if (has_outage(search, item, name, outage)) {
            statements_count(OF_OUTAGES, false);
            return;
        }
        lies_in_gap = lies_in_gap || is_gap_of(reader, item, name, outage);
    }
    statements_count(OF_OUTAGES, true);
    if (!lies_in_gap) {
        cluster_fail(
            reader->cluster, reader, "%s was down from %lld to %lld s, but the list lacks that outage", name,
            (long long)(outage.from / (int64_t)SIM_SECOND), (long long)(outage.to / (int64_t)SIM_SECOND));
    }
}

/* ---- nodes ---- */

/* A device may act for a request that the cluster has long ended. The cluster then sees only a loss, and its
 * first request for that node in the incident follows from the loss. */
static bool follows_stale_request(struct host *reader, const struct host *h, const xmlNode *loss)
{
    long long at = event_number(loss, "at"), first_asked = LLONG_MAX;

    xml_foreach(trouble, loss->parent, "trouble") {
        if (same_text(xml_get(trouble, "kind"), "fenced") && same_text(xml_get(trouble, "node"), h->name)) {
            first_asked = MIN(first_asked, event_number(trouble, "asked"));
        }
    }
    return first_asked >= at && first_asked != LLONG_MAX &&
           truth_has_mishap(h, MISHAP_FENCED, period_of(reader, at - NEAR_S, at));
}

static void check_loss(struct host *reader, const xmlNode *loss)
{
    const struct host *h = host_find(reader->cluster, xml_get(loss, "node"));
    long long at = event_number(loss, "at");

    if (h == NULL || host_is_remote(h)) { /* which is in no ring */
        return;
    }
    statements_count(OF_LOSSES, xml_get_true(loss, "incomplete"));
    if (!xml_get_true(loss, "incomplete") && !follows_stale_request(reader, h, loss) &&
        !truth_has_mishap(h, MISHAP_LEFT, period_of(reader, at - LATE_S, at + NEAR_S))) {
        refute(reader, loss, "the node was a member until its fencing, if it had one");
    }
}

/* A device has switched the node off between the request and its result. A request that was merged counts
 * from the one whose result it shares. A node that fences itself needs no device. */
static void check_fencing(struct host *reader, const xmlNode *fencing)
{
    const struct host *h = host_find(reader->cluster, xml_get(fencing, "node"));
    long long asked = event_number(fencing, "asked");

    if (h == NULL || asked <= 0 || strstr(xml_get(fencing, "text"), "watchdog") != NULL) {
        return;
    }
    const struct period request = around(reader, asked), result = around(reader, event_number(fencing, "at"));
    const struct period period = {reports_first_request(h, request.from, request.to), result.to};
    /* the administrator cuts the power by hand, right before stonith_admin --confirm */
    bool is_confirmed = strstr(xml_get(fencing, "text"), "by a human") != NULL;
    enum mishap deed = is_confirmed ? MISHAP_POWER_OFF : MISHAP_SWITCHED;

    check_time(reader, fencing, asked, truth_has_mishap(h, deed, period), "fencing followed a request");
}

/* The controller and the executor also record failures for which they have called no agent. */
static bool is_of_agent(const xmlNode *failure)
{
    return g_regex_match_simple("bad luck|(?<!earlier agent was )too slow|[(]not running[)]$",
                                xml_get(failure, "text"), 0, 0);
}

static void check_failure(struct host *reader, const xmlNode *failure)
{
    const struct host *h = host_find(reader->cluster, xml_get(failure, "node"));
    const char *resource = xml_get(failure, "resource");
    long long at = event_number(failure, "at");

    if (has_agent(reader, resource) && is_of_agent(failure)) {
        check_time(reader, failure, at,
                   truth_has_call(h, resource, NULL, false, around(reader, at)) ||
                       truth_has_call(h, resource, "monitor", true, around(reader, at)),
                   "operation failed");
    }
}

/* Of a hint that rests on the absence of facts. */
static void check_absence(struct host *reader, const xmlNode *hint)
{
    long long at = event_number(hint, "at");
    const struct period before = period_of(reader, at - NEAR_S, at);

    statements_count(OF_ABSENCES, false);
    if (truth_has_mishap(host_find(reader->cluster, xml_get(hint, "node")), MISHAP_UNWRITTEN, before)) {
        refute(reader, hint, "facts could not be written");
    }
}

static void check_trouble(struct host *reader, const xmlNode *trouble)
{
    const char *kind = xml_get(trouble, "kind"), *fact = xml_get(trouble, "fact");

    if (same_text(kind, "lost")) {
        check_loss(reader, trouble);
    } else if (same_text(kind, "failed")) {
        check_failure(reader, trouble);
    } else if (same_text(kind, "fenced") && !xml_get_true(trouble, "unfencing")) {
        check_fencing(reader, trouble);
    } else if (same_text(fact, "unwritten") || same_text(fact, "unrecorded")) {
        statements_count(OF_ABSENCES, true);
    } else if (same_text(fact, "halted") || same_text(fact, "unreached")) {
        check_absence(reader, trouble);
    }
}

/* ---- readings ---- */

static void check_list(struct host *reader, const xmlNode *list)
{
    xml_foreach(entry, list, NULL) {
        xml_foreach(service, entry, "service") {
            check_outage(reader, service);
        }
        xml_foreach(action, entry, "action") {
            check_action(reader, action);
        }
        xml_foreach(trouble, entry, "trouble") {
            check_trouble(reader, trouble);
        }
    }
    truth_each_outage(check_is_listed,
                      &(struct search){reader, list, (int64_t)(reader->cluster->sim->now - SIM_SECOND)});
}

static void trace_list(struct host *reader, const char *text)
{
    g_auto(GStrv) lines = g_strsplit(reader->cluster->sim->trace ? text : "", "\n", -1);

    for (char **line = lines; *line != NULL; line++) {
        note(reader, "lists %s", *line);
    }
}

/* The first host that records is compared with the truth, and the others with that one. */
static void check_lists(struct world *c)
{
    g_autofree char *first = NULL;

    for (unsigned i = 0; i < c->n && !c->sim->failed; i++) {
        XML_AUTO xmlNode *list = recorders_include(&c->host[i]) ? recorders_list(&c->host[i]) : NULL;
        g_autofree char *text = list != NULL ? xml_text_pretty(list) : NULL;

        if (list != NULL && first == NULL) {
            trace_list(&c->host[i], text);
            if (!has_jumped) {
                check_list(&c->host[i], list);
            }
            first = g_steal_pointer(&text);
        } else if (list != NULL && !same_text(text, first)) {
            cluster_fail(c, &c->host[i], "its list of incidents differs from that of the first node");
        }
    }
}

void incidents_watch(struct world *c)
{
    GHashTableIter iter;
    gpointer service;

    truth_start();
    watched_from = (int64_t)c->sim->now;
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        for (g_hash_table_iter_init(&iter, c->host[i].services);
             g_hash_table_iter_next(&iter, NULL, &service);) {
            truth_service(&c->host[i], service);
        }
    }
    is_watching = true;
    /* in one run of five, the last node has no recorder, as a node of upstream */
    recorders_start_some(c, c->n - (c->sim->seed % 5 == 0 && c->n > 2));
}

void incidents_clock_jumps(void)
{
    has_jumped = true;
}

void incidents_unwatch(struct world *c)
{
    if (!is_watching) {
        return;
    }
    recorders_settle(c);
    check_lists(c);
    recorders_stop(c);
    truth_stop();
    is_watching = has_jumped = false;
}
