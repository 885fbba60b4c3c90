/* Reads a line of the record into a structure, and decides whether it is damaged (event.h). Pure. */
#include "config.h"
#include "tools/incidents/event.h"

#include <errno.h>

#include "lib/common/text.h"

struct reading {
    const xmlNode *line;
    GStringChunk *texts;
    int rc;
};

/* ---- attributes ---- */

static const char *kept(struct reading *r, const char *value)
{
    return value != NULL && *value != '\0' ? g_string_chunk_insert_const(r->texts, value) : NULL;
}

static void require(struct reading *r, bool condition)
{
    if (!condition) {
        r->rc = -EINVAL;
    }
}

static const char *text(struct reading *r, const char *name)
{
    return kept(r, xml_get(r->line, name));
}

static const char *required_text(struct reading *r, const char *name)
{
    const char *value = text(r, name);

    require(r, value != NULL);
    return value;
}

static long long number(struct reading *r, const char *name)
{
    long long value = 0;
    int rc = xml_get_int(r->line, name, &value);

    require(r, rc == 0 || rc == -ENXIO);
    return rc == 0 ? CLAMP(value, -1, EVENT_NUMBER_MAX) : 0;
}

static long long required_time(struct reading *r, const char *name)
{
    long long value = number(r, name);

    require(r, xml_get(r->line, name) != NULL && value >= 0);
    return value;
}

static bool has_value(const struct reading *r, const char *name, const char *value)
{
    return same_text(xml_get(r->line, name), value);
}

static bool flag(struct reading *r, const char *name)
{
    const char *value = text_or(xml_get(r->line, name), "false");

    require(r, same_text(value, "true") || same_text(value, "false"));
    return same_text(value, "true");
}

/* ---- kinds ---- */

static void read_operation(struct reading *r, struct event *event)
{
    event->took_ms = number(r, "took");
    event->operation = (struct operation_event){
        .task = text(r, "task"),
        .result = text(r, "result"),
        .exit_reason = text(r, "reason"),
        .output = text(r, "output"),
        .call = number(r, "call"),
        .by_upstream = has_value(r, "dc", "upstream"),
    };
}

static void read_service(struct reading *r, struct event *event)
{
    event->service.promoted = has_value(r, "role", "promoted");
    event->service.clone = flag(r, "clone");
    event->service.found = flag(r, "found");
    event->service.well = number(r, "well");
    event->service.seen_since = number(r, "seen-since");
    event->service.unfenced = text(r, "unfenced");
}

static void read_reason(struct reading *r, struct event *event)
{
    event->reason = (struct reason_event){
        .text = required_text(r, "text"),
        .plan = text(r, "plan"),
        .cause = text(r, "cause"),
        .after = text(r, "after"),
        .version = text(r, "version"),
        .follows = text(r, "follows"),
        .planned = flag(r, "planned"),
    };
}

static void read_on_fail(struct reading *r, struct event *event)
{
    event->on_fail.task = required_text(r, "task");
    event->on_fail.fences = has_value(r, "value", "fence");
    require(r, event->on_fail.fences || has_value(r, "value", "block"));
}

static void read_found(struct reading *r, struct event *event)
{
    event->unit = text(r, "unit");
}

static void read_multiple(struct reading *r, struct event *event)
{
    event->nodes = required_text(r, "nodes");
}

static void read_circumstances(struct reading *r, struct event *event)
{
    event->shutdown = number(r, "shutdown");
    event->remote = flag(r, "remote");
}

static void read_loss(struct reading *r, struct event *event)
{
    read_circumstances(r, event);
    event->took_ms = number(r, "took");
    event->loss.noticing = number(r, "unnoticed");
    event->loss.asked = number(r, "asked");
    event->loss.locks = flag(r, "locks");
    event->loss.given_up = flag(r, "given-up");
    event->loss.written_off = flag(r, "written-off");
    event->loss.watched = flag(r, "watched");
}

static void read_fencing(struct reading *r, struct event *event)
{
    read_circumstances(r, event);
    event->fencing = (struct fencing_event){
        .action = text(r, "action"),
        .by = text(r, "by"),
        .exit_reason = text(r, "reason"),
        .client = text(r, "client"),
        .origin = text(r, "origin"),
        .why = text(r, "why"),
        .passed_over = text(r, "passed-over"),
        .asked = number(r, "asked"),
        .unfencing = has_value(r, "action", "on"),
        .failed = flag(r, "failed"),
        .watchdog = flag(r, "watchdog"),
        .own = flag(r, "own"),
        .late = flag(r, "late"),
    };
}

static void read_change(struct reading *r, struct event *event)
{
    event->change = (struct change_event){
        .version = text(r, "version"),
        .user = text(r, "user"),
        .client = text(r, "client"),
        .origin = text(r, "origin"),
        .login = text(r, "login"),
        .agent = text(r, "agent"),
        .parts = g_ptr_array_new(),
        .more = number(r, "more"),
        .several = flag(r, "several"),
    };
    xml_foreach(part, r->line, "part") {
        const char *difference = kept(r, xml_get(part, "text"));

        require(r, difference != NULL);
        g_ptr_array_add(event->change.parts, (gpointer)difference);
    }
}

static void read_gap(struct reading *r, struct event *event)
{
    event->gap.end = required_time(r, "end");
    event->gap.scope = has_value(r, "only", "changes") ? GAP_OF_CHANGES : GAP_OF_ALL;
    event->gap.open = flag(r, "open");
}

static void read_cluster(struct reading *r, struct event *event)
{
    event->cluster.name = text(r, "name");
    event->cluster.version = required_text(r, "version");
    event->cluster.resources = number(r, "resources");
}

static void read_fact(struct reading *r, struct event *event)
{
    event->fact = (struct node_fact){
        .kind = node_fact_kind(required_text(r, "kind")),
        .at = event->at,
        .number = number(r, "number"),
        .text = text(r, "text"),
        .node = text(r, "node"),
        .peer = text(r, "peer"),
        .interface = text(r, "interface"),
        .state = node_fact_state(text(r, "state")),
        .alive = number(r, "alive"),
        .unwritten = number(r, "unwritten"),
        .sbd = flag(r, "sbd"),
    };
    if (r->rc == 0 && event->fact.kind == FACT_KINDS) {
        r->rc = -ENOTSUP;
    }
}

static const struct {
    const char *name;
    void (*read)(struct reading *r, struct event *event); /* NULL: it has no further attributes */
    bool node, resource, may_repeat;
} kinds[] = {
    [EVENT_DONE] = {"done", read_operation, .node = true, .resource = true, .may_repeat = true},
    [EVENT_FAILED] = {"failed", read_operation, .node = true, .resource = true, .may_repeat = true},
    [EVENT_DOWN] = {"down", read_service, .node = true, .resource = true},
    [EVENT_UP] = {"up", read_service, .node = true, .resource = true},
    [EVENT_REASON] = {"reason", read_reason, .node = true, .resource = true},
    [EVENT_FOUND] = {"found", read_found, .node = true, .resource = true},
    [EVENT_ON_FAIL] = {"on-fail", read_on_fail, .node = true, .resource = true, .may_repeat = true},
    [EVENT_DELETED] = {"deleted", .resource = true},
    [EVENT_MULTIPLE] = {"multiple", read_multiple, .resource = true, .may_repeat = true},
    [EVENT_LOST] = {"lost", read_loss, .node = true},
    [EVENT_RECOVERY] = {"recovery", read_loss, .node = true, .may_repeat = true},
    [EVENT_LEFT] = {"left", .node = true},
    [EVENT_JOINED] = {"joined", .node = true},
    [EVENT_FENCING] = {"fencing", read_fencing, .node = true, .may_repeat = true},
    [EVENT_NO_QUORUM] = {.name = "no-quorum"},
    [EVENT_CHANGE] = {"change", .read = read_change},
    [EVENT_GAP] = {"gap", .read = read_gap},
    [EVENT_CLUSTER] = {"cluster", .read = read_cluster},
    [EVENT_FACT] = {"fact", .read = read_fact},
};

int event_read(const xmlNode *line, GStringChunk *texts, struct event **event)
{
    struct reading r = {.line = line, .texts = texts};
    size_t kind = 0;

    while (kind < G_N_ELEMENTS(kinds) && !xml_is(line, kinds[kind].name)) {
        kind++;
    }
    if (kind == G_N_ELEMENTS(kinds)) {
        return -ENOTSUP;
    }
    struct event *e = g_new0(struct event, 1);

    e->kind = (enum event_kind)kind;
    e->at = required_time(&r, "at");
    e->node = kinds[kind].node ? required_text(&r, "node") : NULL;
    e->resource = kinds[kind].resource ? required_text(&r, "resource") : NULL;
    if (kinds[kind].read != NULL) {
        kinds[kind].read(&r, e);
    }
    if (r.rc != 0) {
        event_free(e);
        return r.rc;
    }
    *event = e;
    return 0;
}

void event_free(gpointer event)
{
    struct event *e = event;

    if (e->kind == EVENT_CHANGE) {
        g_ptr_array_unref(e->change.parts);
    }
    g_free(e);
}

/* ---- events that come twice ---- */

bool event_may_repeat(const struct event *event)
{
    return kinds[event->kind].may_repeat;
}

guint event_hash(gconstpointer event)
{
    const struct event *e = event;

    return (guint)e->at + 31 * g_str_hash(text_or(e->node, "")) + g_str_hash(text_or(e->resource, ""));
}

static bool is_same_operation(const struct operation_event *a, const struct operation_event *b)
{
    return a->call == b->call && same_text(a->task, b->task) && same_text(a->result, b->result);
}

/* Without what the recorder had added from its own memory, such as the reason. */
static bool is_same_fencing(const struct fencing_event *a, const struct fencing_event *b)
{
    bool same_request = a->asked == b->asked && same_text(a->action, b->action) &&
                        same_text(a->client, b->client) && same_text(a->origin, b->origin);
    bool same_result =
        a->failed == b->failed && same_text(a->by, b->by) && same_text(a->exit_reason, b->exit_reason);

    return same_request && same_result && a->late == b->late;
}

gboolean event_repeats(gconstpointer event, gconstpointer earlier)
{
    const struct event *a = event, *b = earlier;
    bool same_place = same_text(a->node, b->node) && same_text(a->resource, b->resource);

    if (a->kind != b->kind || a->at != b->at || a->took_ms != b->took_ms || !same_place) {
        return false;
    }
    switch (a->kind) {
    case EVENT_DONE:
    case EVENT_FAILED: return is_same_operation(&a->operation, &b->operation);
    case EVENT_FENCING: return is_same_fencing(&a->fencing, &b->fencing);
    case EVENT_ON_FAIL: return true;
    case EVENT_MULTIPLE: return same_text(a->nodes, b->nodes);
    case EVENT_RECOVERY: return a->loss.watched == b->loss.watched;
    default: return false;
    }
}
