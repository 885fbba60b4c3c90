/* What has happened, and is missing from a reader's CIB (blind_spots.h). */
#include "tests/sim/cluster/blind_spots.h"

#include "lib/common/config/history_entry.h"
#include "lib/common/config/node_state.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "tests/sim/cluster/recorders.h"

#define ROUNDING_S 2 /* a history has whole seconds */

struct start {
    int64_t at;
    struct host *host;
    const char *name;     /* interned */
    uint64_t reported_to; /* a bit for each reader */
    uint64_t hidden_from; /* the same: it came in a gap, and an older probe shows the service as active */
    bool is_over;         /* the service has been down there since */
};

/* From when a reader's partition has no connection to a guest node, until its CIB has that node as down. */
struct unmarked {
    const struct host *reader, *guest;
    struct period period;
};

/* After a gap in a reader's record the service had failed, and no history showed that it had ever run. */
struct unseen_failure {
    const struct host *reader;
    const char *name; /* interned */
    int64_t at;
};

static GArray *starts, *unmarked_guests, *unseen_failures;

void blind_spots_start(void)
{
    starts = g_array_new(FALSE, FALSE, sizeof(struct start));
    unmarked_guests = g_array_new(FALSE, FALSE, sizeof(struct unmarked));
    unseen_failures = g_array_new(FALSE, FALSE, sizeof(struct unseen_failure));
}

void blind_spots_stop(void)
{
    g_array_unref(g_steal_pointer(&starts));
    g_array_unref(g_steal_pointer(&unmarked_guests));
    g_array_unref(g_steal_pointer(&unseen_failures));
}

static const xmlNode *state_in_cib(struct host *reader, const struct host *h)
{
    return xml_find(xml_first(based_cib(reader), "status"), "node_state", "uname", h->name);
}

static const xmlNode *history_in_cib(struct host *reader, const struct host *h, const char *name)
{
    const xmlNode *lrm = xml_first(state_in_cib(reader, h), "lrm");

    return xml_find(xml_first(lrm, "lrm_resources"), "lrm_resource", "id", name);
}

static bool shows_active(const struct history_entry *entry)
{
    return entry->status == EXEC_DONE && entry_shows(entry) >= SHOWS_ACTIVE;
}

/* ---- starts ---- */

void blind_spots_see_start(struct host *h, const struct service *service)
{
    if (starts != NULL) {
        struct start start = {(int64_t)h->cluster->sim->now, h, .name = g_intern_string(service->name)};

        g_array_append_val(starts, start);
    }
}

static bool is_in_cib(struct host *reader, const struct start *start)
{
    xml_foreach(op, history_in_cib(reader, start->host, start->name), "lrm_rsc_op") {
        const struct history_entry entry = entry_of(op);
        long long end = int_parse(xml_get(op, "last-rc-change"), 0) + xml_int_or(op, "exec-time", 0) / 1000;

        if (shows_active(&entry) && recorders_moment(reader, end + ROUNDING_S) >= start->at) {
            return true;
        }
    }
    return false;
}

static void see_reports(struct host *reader)
{
    uint64_t bit = 1ULL << reader->index;

    for (unsigned i = 0; i < starts->len; i++) {
        struct start *start = &g_array_index(starts, struct start, i);

        if (!start->is_over && (start->reported_to & bit) == 0) {
            start->is_over = !service_active(service_find(start->host, start->name));
            start->reported_to |= !start->is_over && is_in_cib(reader, start) ? bit : 0;
        }
    }
}

static const struct start *last_start(const char *name, int64_t before)
{
    for (unsigned i = starts->len; i > 0; i--) {
        const struct start *start = &g_array_index(starts, struct start, i - 1);

        if (start->at <= before && same_text(start->name, name)) {
            return start;
        }
    }
    return NULL;
}

static bool lacks_last_start(const struct host *reader, const char *name, int64_t before)
{
    const struct start *start = last_start(name, before);

    return start != NULL && (start->reported_to & 1ULL << reader->index) == 0;
}

static bool follows_active_probe(struct host *reader, const struct start *start)
{
    xml_foreach(op, history_in_cib(reader, start->host, start->name), "lrm_rsc_op") {
        const struct history_entry entry = entry_of(op);
        long long at = int_parse(xml_get(op, "last-rc-change"), 0);

        if (entry_is_probe(&entry) && shows_active(&entry) &&
            recorders_moment(reader, at + ROUNDING_S) < start->at) {
            return true;
        }
    }
    return false;
}

static void see_starts_in_gap(struct host *reader)
{
    uint64_t bit = 1ULL << reader->index;

    for (unsigned i = 0; i < starts->len; i++) {
        struct start *start = &g_array_index(starts, struct start, i);

        if (!start->is_over && (start->reported_to & bit) == 0 && follows_active_probe(reader, start)) {
            start->hidden_from |= bit;
        }
    }
}

bool blind_spots_hide_start(const struct host *reader, const struct host *h, const char *name, int64_t before)
{
    const struct start *start = last_start(name, before);

    return start != NULL && start->host == h && (start->hidden_from & 1ULL << reader->index) != 0;
}

/* ---- failures ---- */

static void see_failures_in_gap(struct host *reader, const struct host *h)
{
    GHashTableIter iter;
    gpointer value;

    for (g_hash_table_iter_init(&iter, h->services); g_hash_table_iter_next(&iter, NULL, &value);) {
        const struct service *service = value;

        if (service->state == SERVICE_FAILED && history_in_cib(reader, h, service->name) == NULL) {
            struct unseen_failure failure = {reader, g_intern_string(service->name),
                                             (int64_t)h->cluster->sim->now};

            g_array_append_val(unseen_failures, failure);
        }
    }
}

/* The service has not started between such a failure and that time. */
static bool has_failed_unseen(const struct host *reader, const char *name, int64_t before)
{
    const struct start *start = last_start(name, before);

    for (unsigned i = 0; i < unseen_failures->len; i++) {
        const struct unseen_failure *failure = &g_array_index(unseen_failures, struct unseen_failure, i);
        bool is_latest = failure->at <= before && (start == NULL || start->at < failure->at);

        if (failure->reader == reader && same_text(failure->name, name) && is_latest) {
            return true;
        }
    }
    return false;
}

/* ---- guest nodes ---- */

static struct unmarked *unmarked_at(const struct host *reader, const struct host *guest, int64_t at)
{
    for (unsigned i = 0; i < unmarked_guests->len; i++) {
        struct unmarked *u = &g_array_index(unmarked_guests, struct unmarked, i);

        if (u->reader == reader && u->guest == guest && u->period.from <= at && at < u->period.to) {
            return u;
        }
    }
    return NULL;
}

static bool is_connected(const struct host *reader, struct host *guest)
{
    const struct host *router = remote_router(guest);

    return router != NULL && reader->node->installed != NULL &&
           node_list_has(&reader->node->installed->members, router->node->id);
}

static void see_guest(struct host *reader, struct host *guest)
{
    int64_t now = (int64_t)reader->cluster->sim->now;
    struct unmarked *open = unmarked_at(reader, guest, now);
    bool is_member = node_state_is_member(state_in_cib(reader, guest));

    if (open != NULL && !is_member) {
        open->period.to = now;
    } else if (open == NULL && is_member && !is_connected(reader, guest)) {
        struct unmarked begun = {reader, guest, {now, G_MAXINT64}};

        g_array_append_val(unmarked_guests, begun);
    }
}

/* ---- cluster nodes ---- */

/* The power of h has ended the service, or its stop, during a shutdown. */
static bool was_cut_short(const struct host *h, const char *name, struct period outage)
{
    const struct period begin = {outage.from, outage.from};
    bool was_stopping =
        truth_has_call(h, name, "stop", false, begin) && !truth_has_call(h, name, "stop", true, outage);

    return truth_has_mishap(h, MISHAP_CUT_SHORT, was_stopping ? outage : begin);
}

/* ---- all of them ---- */

void blind_spots_see_cib(struct host *reader)
{
    struct world *c = reader->cluster;

    if (starts == NULL) {
        return;
    }
    see_reports(reader);
    for (unsigned i = c->n; i < c->n + c->remotes; i++) {
        if (!c->plan.fencing && host_is_guest(&c->host[i])) {
            see_guest(reader, &c->host[i]);
        }
    }
}

void blind_spots_see_first_cib(struct host *reader)
{
    const struct world *c = reader->cluster;

    if (starts == NULL) {
        return;
    }
    see_starts_in_gap(reader);
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        see_failures_in_gap(reader, &c->host[i]);
    }
    blind_spots_see_cib(reader);
}

const struct known_fault *blind_spot_over(const struct host *reader, const char *name, struct period outage)
{
    const struct world *c = reader->cluster;

    if (lacks_last_start(reader, name, outage.from)) {
        return KNOWN("start-not-reported");
    }
    if (has_failed_unseen(reader, name, outage.from)) {
        return KNOWN("failed-probe-hides-outage");
    }
    for (unsigned i = 0; i < c->n; i++) {
        if (!c->plan.fencing && was_cut_short(&c->host[i], name, outage)) {
            return KNOWN("lost-during-shutdown");
        }
    }
    for (unsigned i = c->n; i < c->n + c->remotes; i++) {
        const struct host *guest = &c->host[i];

        if (unmarked_at(reader, guest, outage.to) != NULL && truth_has_run(guest, name, outage.from)) {
            return KNOWN("guest-stays-a-member");
        }
    }
    return NULL;
}
