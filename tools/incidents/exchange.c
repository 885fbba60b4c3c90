/* The recorders copy each other's files (exchange.h). Pure.
 *
 * The problem: a node misses events while it is away, and a power cut or a full disk takes the ends of files.
 *
 * The rule: a file has one writer and only grows, so every copy is a beginning of the longest one. A recorder
 * that hears of a longer copy asks for the rest, one piece at a time.
 *
 * Messages, whose first line ends with the sender's tick:
 *
 *   have TICK                        then a line "NAME SIZE" for each file
 *   want NAME OFFSET NODE TICK       that node is to answer
 *   data NAME OFFSET SIZE TICK       then the bytes; the sender's copy has that size */
#include "config.h"
#include "tools/incidents/exchange.h"

#include "lib/common/text.h"

constexpr long long PIECE_BYTES = 32 * 1024;
constexpr long long LEAST_COST = 8 * 1024; /* bounds the number of files */
constexpr size_t MAX_UNWRITTEN = 4UL * 1024 * 1024;
constexpr unsigned MAX_FILES = 10'000; /* that peers have offered since the last tick */
constexpr long long MAX_TICK = 999'999'999'999'999;
constexpr size_t HEAD_BYTES = 160;

static const struct {
    const char *name;
    long long size;
} series_table[SERIES_COUNT] = {{"events", 16 << 20}, {"changes", 8 << 20}, {"facts", 2 << 20}};

struct file {
    char *name;
    struct file_name parsed;
    long long size;     /* on the disk */
    GString *unwritten; /* what follows that, in a file of this run; else NULL */
    long long sent;
    long long offered; /* the size of a longer copy */
    uint32_t offered_by;
    unsigned failures; /* requests that a tick has found unanswered */
    long long wanted;  /* the offset that a peer has asked for; -1: none */
};

struct early_event {
    xmlNode *xml;
    char *witness;
    struct moment when;
};

struct exchange {
    const struct exchange_ops *ops;
    void *arg;
    uint32_t cluster, node_id, run;
    GTree *files; /* by name, the latest of a series first */
    struct file *current[SERIES_COUNT];
    GPtrArray *own;     /* the files of this run */
    GQueue answers;     /* the files that are wanted */
    struct file *asked; /* by the last request, or NULL */
    long long last_tick, last_fact;
    long long lead;     /* of the tick over the steady clock */
    long long ahead_ms; /* of the tick over the wall clock, in the last run */
    GQueue early;       /* struct early_event */
    uint32_t last_peer; /* that has sent a message */
    bool has_lead, must_offer, may_lack;
    bool is_asking; /* also after a failed write, so that only the next tick tries again */
};

bool file_name_parse(const char *name, struct file_name *parsed)
{
    for (enum series series = 0; series < SERIES_COUNT; series++) {
        size_t length = strlen(series_table[series].name);

        if (strncmp(name, series_table[series].name, length) != 0 ||
            !g_str_has_prefix(name + length, "-v13.")) {
            continue;
        }
        const char *rest = name + length + strlen("-v13.");

        if (strlen(rest) != 33 || strspn(rest, "0123456789") != 15 || rest[15] != '.' || rest[24] != '.' ||
            strspn(rest + 16, "0123456789abcdef") != 8 || strspn(rest + 25, "0123456789abcdef") != 8) {
            return false;
        }
        *parsed = (struct file_name){series, g_ascii_strtoll(rest, nullptr, 10),
                                     (uint32_t)g_ascii_strtoull(rest + 16, nullptr, 16)};
        return true;
    }
    return false;
}

long long series_size(enum series series)
{
    return series_table[series].size;
}

long long file_cost(long long size)
{
    return MAX(size, LEAST_COST);
}

/* ---- files ---- */

static int later_first(gconstpointer a, gconstpointer b, gpointer unused)
{
    return strcmp(b, a);
}

static void file_free(gpointer data)
{
    struct file *f = data;

    if (f->unwritten != nullptr) {
        g_string_free(f->unwritten, TRUE);
    }
    g_free(f->name);
    g_free(f);
}

#define files_foreach(node, x)                                                                               \
    for (GTreeNode *node = g_tree_node_first((x)->files); (node) != nullptr; (node) = g_tree_node_next(node))

static long long length_of(const struct file *f)
{
    return f->size + (f->unwritten != nullptr ? (long long)f->unwritten->len : 0);
}

/* Adds it if it is new. */
static struct file *file_of(exchange_t *x, const char *name, struct file_name parsed)
{
    struct file *f = g_tree_lookup(x->files, name);

    if (f == nullptr) {
        f = g_new(struct file, 1);
        *f = (struct file){g_strdup(name), parsed, .wanted = -1};
        g_tree_insert(x->files, f->name, f);
    }
    return f;
}

/* Nothing more is appended to it here. */
static void disown(exchange_t *x, struct file *f)
{
    if (g_ptr_array_remove(x->own, f)) {
        g_string_free(g_steal_pointer(&f->unwritten), TRUE);
    }
    if (x->current[f->parsed.series] == f) {
        x->current[f->parsed.series] = nullptr;
    }
}

/* Files that were only offered count too, so that no node asks for what it would delete. */
static void prune(exchange_t *x)
{
    g_autoptr(GPtrArray) old = g_ptr_array_new();
    long long later[SERIES_COUNT] = {};

    files_foreach(node, x)
    {
        struct file *f = g_tree_node_value(node);
        enum series series = f->parsed.series;

        if (f == x->current[series] && later[series] > series_size(series) / SERIES_PARTS) {
            x->current[series] = nullptr;
        }
        bool is_latest = later[series] == 0;

        later[series] += file_cost(MAX(length_of(f), f->offered));
        if (later[series] > series_size(series) && !is_latest) {
            g_ptr_array_add(old, f);
        }
    }
    for (unsigned i = 0; i < old->len; i++) {
        struct file *f = old->pdata[i];

        disown(x, f);
        g_queue_remove(&x->answers, f);
        x->asked = x->asked != f ? x->asked : nullptr;
        x->ops->remove(x->arg, f->name);
        g_tree_remove(x->files, f->name);
    }
}

exchange_t *exchange_new(const struct exchange_ops *ops, void *arg, const char *cluster, uint32_t node_id,
                         uint32_t run)
{
    exchange_t *x = g_new(exchange_t, 1);

    *x = (exchange_t){ops, arg, g_str_hash(text_or(cluster, "")), node_id, run, .own = g_ptr_array_new()};
    x->files = g_tree_new_full(later_first, nullptr, nullptr, file_free);
    return x;
}

static void early_event_free(gpointer data)
{
    struct early_event *event = data;

    xml_free(event->xml);
    g_free(event->witness);
    g_free(event);
}

void exchange_free(exchange_t *x)
{
    if (x != nullptr) {
        g_queue_clear_full(&x->early, early_event_free);
        g_queue_clear(&x->answers);
        g_ptr_array_unref(x->own);
        g_tree_unref(x->files);
        g_free(x);
    }
}

void exchange_found(exchange_t *x, const char *name, long long size, long long last_tick)
{
    struct file_name parsed;

    if (file_name_parse(name, &parsed)) {
        file_of(x, name, parsed)->size = size;
        x->last_tick = MAX(x->last_tick, MAX(parsed.tick, MIN(last_tick, MAX_TICK / 2)));
    }
}

void exchange_was_ahead(exchange_t *x, long long seconds)
{
    x->ahead_ms = CLAMP(seconds, 0, MAX_TICK / 4000) * 1000;
}

/* ---- this node's events ---- */

/* It goes with the steady clock. It begins as far ahead of the wall clock as it was, since otherwise no
 * time would have passed while the recorder did not run. heard: a peer's tick, or 0. */
static long long tick_now(exchange_t *x, struct moment now, long long heard)
{
    if (!x->has_lead) {
        x->lead = MAX(now.wall_ms + x->ahead_ms, x->last_tick + 1) - now.steady_ms;
        x->has_lead = true;
    }
    x->lead = MAX(x->lead, heard - now.steady_ms);
    return now.steady_ms + x->lead;
}

long long exchange_ahead(exchange_t *x, struct moment now)
{
    return (tick_now(x, now, 0) - now.wall_ms) / 1000;
}

static struct file *file_for(exchange_t *x, enum series series, long long tick)
{
    struct file *f = x->current[series];

    if (f == nullptr || length_of(f) > series_size(series) / SERIES_PARTS / 4) {
        g_autofree char *name =
            g_strdup_printf("%s-v13.%015lld.%08x.%08x", series_table[series].name, tick, x->cluster, x->run);

        f = x->current[series] = file_of(x, name, (struct file_name){series, tick, x->cluster});
        f->unwritten = g_string_new(nullptr);
        g_ptr_array_add(x->own, f);
    }
    return f;
}

bool exchange_record(exchange_t *x, xmlNode *event, const char *witness, struct moment now)
{
    enum series series = xml_is(event, "fact")     ? SERIES_FACTS
                         : xml_is(event, "change") ? SERIES_CHANGES
                                                   : SERIES_EVENTS;
    long long ahead = tick_now(x, now, 0) - now.wall_ms;
    long long tick = x->last_tick = MAX(now.wall_ms + ahead, x->last_tick + 1);
    size_t unwritten = 0;

    for (unsigned i = 0; i < x->own->len; i++) {
        unwritten += ((const struct file *)x->own->pdata[i])->unwritten->len;
    }
    if (series == SERIES_FACTS) { /* it has waited on the disk, perhaps since before a reset */
        x->last_fact = CLAMP(event_number(event, "at") * 1000 + ahead, x->last_fact + 1, tick);
    }
    xml_set_int(event, "tick", series == SERIES_FACTS ? x->last_fact : tick);
    event_set_text(event, "witness", witness);
    if (ahead / 1000 != 0) {
        xml_set_int(event, "ahead", ahead / 1000);
    }
    xmlBuffer *line = xmlBufferCreate();
    bool fits = line != nullptr && xmlNodeDump(line, event->doc, event, 0, 0) > 0 &&
                unwritten + (size_t)xmlBufferLength(line) < MAX_UNWRITTEN;

    if (fits) {
        GString *text = file_for(x, series, tick)->unwritten;

        g_string_append_c(g_string_append(text, (const char *)xmlBufferContent(line)), '\n');
    }
    xmlBufferFree(line);
    return fits;
}

void exchange_defer(exchange_t *x, const xmlNode *event, const char *witness, struct moment now)
{
    const struct early_event early = {xml_copy(event), g_strdup(witness), now};

    g_queue_push_tail(&x->early, g_memdup2(&early, sizeof(early)));
}

bool exchange_settle(exchange_t *x)
{
    bool has_all = true;

    for (struct early_event *e; (e = g_queue_pop_head(&x->early)) != nullptr; early_event_free(e)) {
        has_all = exchange_record(x, e->xml, e->witness, e->when) && has_all;
    }
    return has_all;
}

bool exchange_flush(exchange_t *x)
{
    bool has_all = g_queue_is_empty(&x->early);

    for (unsigned i = x->own->len; i > 0; i--) {
        struct file *f = x->own->pdata[i - 1];
        long long before = f->size, length = length_of(f);

        if (length > before) {
            f->size = x->ops->append(x->arg, f->name, before, f->unwritten->str, f->unwritten->len);
        }
        if (f->size == length) {
            g_string_truncate(f->unwritten, 0);
        }
        bool was_touched = f->size != length && f->size != before; /* by somebody else */

        has_all = has_all && f->size == length;
        if (was_touched) {
            x->current[f->parsed.series] = nullptr;
            g_string_append(file_for(x, f->parsed.series, ++x->last_tick)->unwritten, f->unwritten->str);
        }
        if (was_touched || (f->size == length && f->sent == length && f != x->current[f->parsed.series])) {
            disown(x, f);
        }
    }
    return has_all;
}

/* ---- messages ---- */

void exchange_see_members(exchange_t *x)
{
    files_foreach(node, x)
    {
        ((struct file *)g_tree_node_value(node))->offered = 0; /* all members offer their files again */
    }
    x->must_offer = true;
    x->is_asking = false;
}

/* NULL: it is not for this node. */
static struct file *take_offer(exchange_t *x, uint32_t from, const char *name, long long size)
{
    struct file_name parsed;

    if (!file_name_parse(name, &parsed) || parsed.cluster != x->cluster || size < 0 ||
        size > series_size(parsed.series) || g_tree_nnodes(x->files) > (int)MAX_FILES) {
        return nullptr;
    }
    struct file *f = file_of(x, name, parsed);

    if (size > length_of(f) && size >= f->offered) {
        f->offered = size;
        f->offered_by = from;
        x->may_lack = true;
    }
    return f->unwritten == nullptr ? f : nullptr;
}

static void take_list(exchange_t *x, uint32_t from, const char *body, size_t length)
{
    g_autofree char *text = g_strndup(body, length);

    for (char *line = text, *end; (end = strchr(line, '\n')) != nullptr; line = end + 1) {
        char *size = memchr(line, ' ', (size_t)(end - line));

        if (size != nullptr) {
            *size = '\0';
            take_offer(x, from, line, g_ascii_strtoll(size + 1, nullptr, 10));
        }
    }
    prune(x);
}

static void take_data(exchange_t *x, struct file *f, long long offset, const char *bytes, long long length)
{
    if (f == nullptr || offset < 0 || offset > f->size || offset + length <= f->size) {
        return;
    }
    long long known = f->size - offset;

    f->size = x->ops->append(x->arg, f->name, f->size, bytes + known, (size_t)(length - known));
    x->is_asking = f->size != offset + length || (x->is_asking && f != x->asked);
}

void exchange_receive(exchange_t *x, uint32_t from, const char *message, size_t length, struct moment now)
{
    const char *end = memchr(message, '\n', MIN(length, HEAD_BYTES));

    if (from == x->node_id || end == nullptr) {
        return;
    }
    g_autofree char *head = g_strndup(message, (size_t)(end - message));
    g_auto(GStrv) words = g_strsplit(head, " ", -1);
    unsigned count = g_strv_length(words);
    long long numbers[5] = {};
    size_t rest = length - (size_t)(end + 1 - message);

    for (unsigned i = 1; i < count && count <= G_N_ELEMENTS(numbers); i++) {
        numbers[i] = CLAMP(g_ascii_strtoll(words[i], nullptr, 10), -1, MAX_TICK);
    }
    if ((count != 2 && count != 5) || numbers[count - 1] < 0 || numbers[count - 1] > MAX_TICK / 2) {
        return;
    }
    tick_now(x, now, numbers[count - 1]);
    x->last_peer = from;
    if (count == 2 && same_text(words[0], "have")) {
        take_list(x, from, end + 1, rest);
    } else if (count == 5 && same_text(words[0], "data") && numbers[2] <= numbers[3] - (long long)rest) {
        take_data(x, take_offer(x, from, words[1], numbers[3]), numbers[2], end + 1, (long long)rest);
    } else if (count == 5 && same_text(words[0], "want") && numbers[3] == x->node_id) {
        struct file *f = g_tree_lookup(x->files, words[1]);

        if (f != nullptr && f->parsed.cluster == x->cluster && numbers[2] >= 0 && numbers[2] < length_of(f)) {
            if (f->wanted < 0) {
                g_queue_push_tail(&x->answers, f);
            }
            f->wanted = f->wanted < 0 ? numbers[2] : MIN(f->wanted, numbers[2]);
        }
    }
}

/* NULL: the disk does not give it. *end: the offset after the piece. */
static GString *piece_of(const exchange_t *x, const struct file *f, long long offset, long long tick,
                         long long *end)
{
    g_autoptr(GString) message = g_string_new(nullptr);

    *end = MIN(offset + PIECE_BYTES, offset < f->size ? f->size : length_of(f));
    g_string_printf(message, "data %s %lld %lld %lld\n", f->name, offset, length_of(f), tick);
    size_t head = message->len, length = (size_t)(*end - offset);

    if (offset >= f->size) {
        g_string_append_len(message, f->unwritten->str + (offset - f->size), (gssize)length);
    } else if (!x->ops->read(x->arg, f->name, offset, g_string_set_size(message, head + length)->str + head,
                             length)) {
        return nullptr;
    }
    return g_steal_pointer(&message);
}

static GString *list_of(const exchange_t *x, long long tick)
{
    GString *message = g_string_new(nullptr);

    g_string_printf(message, "have %lld\n", tick);
    files_foreach(node, x)
    {
        const struct file *f = g_tree_node_value(node);

        if (f->parsed.cluster == x->cluster && length_of(f) > 0) {
            g_string_append_printf(message, "%s %lld\n", f->name, length_of(f));
        }
    }
    return message;
}

/* The latest events come first, and a file that its peer does not deliver comes last. */
static GString *request_of(exchange_t *x, long long tick)
{
    struct file *best = nullptr;

    files_foreach(node, x)
    {
        struct file *f = g_tree_node_value(node);
        bool is_better = best == nullptr || f->failures < best->failures ||
                         (f->failures == best->failures && f->parsed.tick > best->parsed.tick);

        best = f->offered > length_of(f) && is_better ? f : best;
    }
    x->may_lack = x->is_asking = best != nullptr;
    x->asked = best;
    if (best == nullptr) {
        return nullptr;
    }
    GString *message = g_string_new(nullptr);

    g_string_printf(message, "want %s %lld %u %lld\n", best->name, best->size, best->offered_by, tick);
    return message;
}

GString *exchange_next(exchange_t *x, struct moment now)
{
    long long tick = tick_now(x, now, 0), end = 0;
    GString *message = nullptr;

    /* 1. New events, so that no catch-up delays them. */
    for (unsigned i = 0; i < x->own->len && message == nullptr; i++) {
        struct file *f = x->own->pdata[i];

        if (f->sent < length_of(f)) {
            message = piece_of(x, f, f->sent, tick, &f->sent);
        }
    }
    /* 2. The list of files. */
    if (message == nullptr && x->must_offer) {
        x->must_offer = false;
        message = list_of(x, tick);
    }
    /* 3. This node's request, and then those of the others. */
    if (message == nullptr && x->may_lack && !x->is_asking) {
        message = request_of(x, tick);
    }
    for (struct file *f; message == nullptr && (f = g_queue_pop_head(&x->answers)) != nullptr;
         f->wanted = -1) {
        message = f->wanted < length_of(f) ? piece_of(x, f, f->wanted, tick, &end) : nullptr;
    }
    return message;
}

/* Somebody may have deleted or cut a file, as to make room on the disk. The peers had as much of it. */
static void look_for_losses(exchange_t *x)
{
    files_foreach(node, x)
    {
        struct file *f = g_tree_node_value(node);
        long long had = f->size;
        char last;

        if (had == 0 || length_of(f) > had || x->ops->read(x->arg, f->name, had - 1, &last, 1)) {
            continue;
        }
        f->size = x->ops->append(x->arg, f->name, had, "", 0);
        if (f->size < had) {
            disown(x, f);
            f->offered = f->parsed.cluster == x->cluster ? MAX(f->offered, had) : 0;
            f->offered_by = x->last_peer;
            x->may_lack = true;
        }
    }
}

void exchange_tick(exchange_t *x)
{
    look_for_losses(x);
    if (x->is_asking && x->asked != nullptr) {
        x->asked->failures++;
    }
    x->is_asking = false;
    prune(x);
}
