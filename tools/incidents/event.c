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
    event->noticing = number(r, "unnoticed");
    event->remote = flag(r, "remote");
    event->operation = (struct operation_event){
        .task = text(r, "task"),
        .result = text(r, "result"),
        .exit_reason = text(r, "reason"),
        .output = text(r, "output"),
        .call = number(r, "call"),
        .role = has_value(r, "role", "promoted")  ? PROMOTED
                : has_value(r, "role", "started") ? STARTED
                                                  : STOPPED,
        .by_upstream = has_value(r, "dc", "upstream"),
        .device = flag(r, "device"),
        .clone = flag(r, "clone"),
        .guest = flag(r, "guest"),
        .orphan = flag(r, "orphan"),
        .others = flag(r, "others"),
        .starting = flag(r, "starting"),
    };
}

static void read_begin(struct reading *r, struct event *event)
{
    event->begin = (struct begin_event){text(r, "boot"), number(r, "since"), .late = flag(r, "late")};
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
    event->members = text(r, "members");
    event->quorum = flag(r, "quorum");
}

static void read_loss(struct reading *r, struct event *event)
{
    read_circumstances(r, event);
    event->noticing = number(r, "unnoticed");
    event->loss.asked = number(r, "asked");
    event->loss.locks = flag(r, "locks");
    event->loss.given_up = flag(r, "given-up");
    event->loss.written_off = flag(r, "written-off");
    event->loss.watched = flag(r, "watched");
    event->loss.offline = flag(r, "offline");
    event->loss.returned = flag(r, "returned");
    event->loss.being_fenced = flag(r, "being-fenced");
    if (event->kind != EVENT_LOST) {
        return;
    }
    event->loss.held = g_ptr_array_new_with_free_func(event_free);
    xml_foreach(line, r->line, "holds") {
        struct event *held = NULL;

        require(r, event_read(line, r->texts, &held) == 0);
        if (held != NULL) {
            g_ptr_array_add(event->loss.held, held);
        }
    }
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
        .parts = g_array_new(FALSE, FALSE, sizeof(struct change_part_event)),
        .more = number(r, "more"),
        .several = flag(r, "several"),
    };
    xml_foreach(part, r->line, "part") {
        struct change_part_event difference = {kept(r, xml_get(part, "text")),
                                               kept(r, xml_get(part, "resources"))};

        require(r, difference.text != NULL);
        if (event->is_plain) { /* it names a resource only in its words */
            g_autofree char *words = g_strdelimit(g_strdup(text_or(difference.text, "")), "=,:", ' ');

            difference.resources = kept(r, words);
        }
        g_array_append_val(event->change.parts, difference);
    }
}

static void read_gap(struct reading *r, struct event *event)
{
    event->gap.end = required_time(r, "end");
    event->gap.scope = has_value(r, "only", "changes") ? GAP_OF_CHANGES : GAP_OF_ALL;
    event->gap.open = flag(r, "open");
    event->gap.is_horizon = flag(r, "horizon");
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
        .node = text_or(event->witness, text(r, "node")),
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
    bool node, resource;
} kinds[] = {
    [EVENT_DONE] = {"done", read_operation, .node = true, .resource = true},
    [EVENT_FAILED] = {"failed", read_operation, .node = true, .resource = true},
    [EVENT_HOLDS] = {"holds", read_operation, .node = true, .resource = true},
    [EVENT_REASON] = {"reason", read_reason, .node = true, .resource = true},
    [EVENT_FOUND] = {"found", read_found, .node = true, .resource = true},
    [EVENT_ON_FAIL] = {"on-fail", read_on_fail, .node = true, .resource = true},
    [EVENT_DELETED] = {"deleted", .resource = true},
    [EVENT_MULTIPLE] = {"multiple", read_multiple, .resource = true},
    [EVENT_BEGIN] = {"begin", read_begin, .node = true},
    [EVENT_LOST] = {"lost", read_loss, .node = true},
    [EVENT_LEFT] = {"left", .node = true},
    [EVENT_JOINED] = {"joined", read_loss, .node = true},
    [EVENT_FENCING] = {"fencing", read_fencing, .node = true},
    [EVENT_MEMBERS] = {"members", .read = read_circumstances},
    [EVENT_NO_QUORUM] = {"no-quorum", .read = read_circumstances},
    [EVENT_BREAK] = {.name = "break"},
    [EVENT_CHANGE] = {"change", .read = read_change},
    [EVENT_GAP] = {"gap", .read = read_gap},
    [EVENT_CLUSTER] = {"cluster", .read = read_cluster},
    [EVENT_FACT] = {"fact", .read = read_fact},
    [EVENT_DOWN] = {"down", read_operation, .node = true, .resource = true},
    [EVENT_UP] = {"up", read_operation, .node = true, .resource = true},
    [EVENT_RECOVERY] = {"recovery", read_loss, .node = true},
};

static void read_key(struct reading *r, struct event *e)
{
    const char *version = xml_get(r->line, "cib");
    int rc = xml_get_int(r->line, "tick", &e->tick);

    require(r, rc == -ENXIO || (rc == 0 && e->tick >= 0 && e->tick / 1000 <= EVENT_NUMBER_MAX));
    e->is_plain = rc == -ENXIO;
    e->tick = e->is_plain ? e->at * 1000 : e->tick;
    e->witness = e->is_plain ? NULL : required_text(r, "witness");
    e->ahead = xml_int_or(r->line, "ahead", 0);
    e->transition = text(r, "transition");
    e->told = flag(r, "told");
    if (version != NULL) {
        char *rest = NULL;

        e->cib.dc = (uint32_t)g_ascii_strtoull(version, &rest, 10);
        e->cib.epoch = g_ascii_strtoll(rest, &rest, 10);
        e->cib.updates = g_ascii_strtoll(rest, NULL, 10);
    }
}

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
    read_key(&r, e);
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
        g_array_unref(e->change.parts);
    } else if (e->kind == EVENT_LOST) {
        g_ptr_array_unref(e->loss.held);
    }
    g_free(e);
}

bool has_word(const char *words, const char *word)
{
    size_t length = word != NULL ? strlen(word) : 0;

    for (const char *at = words; length > 0 && at != NULL && (at = strstr(at, word)) != NULL; at++) {
        if ((at == words || at[-1] == ' ') && (at[length] == ' ' || at[length] == '\0')) {
            return true;
        }
    }
    return false;
}
