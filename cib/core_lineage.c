/* Which changes by administrators a configuration has, and which of two copies lacks some (cib.md §7.6).
 * Pure.
 *
 * Versions cannot say that: the daemons raise the epoch, too, a modification that only creates does not, and
 * partitions count in parallel. So each change by an administrator leaves a mark, a hash of the request and
 * of the mark before. Two copies with a mark in common had the same changes up to it; the marks after it are
 * those that only one of them has. Without a common mark nothing is known, and the versions decide. */
#include "config.h"
#include "cib/core_private.h"

#include <inttypes.h>
#include <string.h>

#define MARK_DIGITS 16
#define FNV_OFFSET 0xcbf29ce484222325ULL
#define FNV_PRIME 0x100000001b3ULL

static uint64_t hash_text(uint64_t hash, const char *text)
{
    for (const char *at = text != NULL ? text : ""; *at != '\0'; at++) {
        hash = (hash ^ (unsigned char)*at) * FNV_PRIME;
    }
    return hash * FNV_PRIME;
}

/* ---- as text: the marks, oldest first, each followed by + (made with quorum) or . ---- */

static bool parse(const char *text, struct lineage *lineage)
{
    lineage->count = 0;
    for (; text != NULL && *text != '\0'; text += MARK_DIGITS + 1) {
        if (lineage->count == LINEAGE_MAX || strspn(text, "0123456789abcdef") != MARK_DIGITS ||
            (text[MARK_DIGITS] != '+' && text[MARK_DIGITS] != '.')) {
            return false;
        }
        lineage->marks[lineage->count++] =
            (struct lineage_mark){g_ascii_strtoull(text, NULL, 16), text[MARK_DIGITS] == '+'};
    }
    return lineage->count > 0;
}

char *cib_core_lineage(const cib_core_t *core)
{
    GString *text = g_string_new(NULL);

    for (unsigned i = 0; i < core->lineage.count; i++) {
        const struct lineage_mark *mark = &core->lineage.marks[i];

        g_string_append_printf(text, "%0*" PRIx64 "%c", MARK_DIGITS, mark->hash, mark->quorate ? '+' : '.');
    }
    return g_string_free(text, FALSE);
}

void cib_core_set_lineage(cib_core_t *core, const char *text)
{
    struct lineage lineage;

    if (parse(text, &lineage)) {
        core->lineage = lineage;
    }
}

void core_tell_lineage(const cib_core_t *core, xmlNode *message)
{
    g_autofree char *text = cib_core_lineage(core);

    xml_set(message, "cib_lineage", text);
}

/* ---- marks ---- */

/* The first mark of a configuration whose past is not known. The epoch is part of it: an administrator may
 * have raised that of a file on purpose. */
static uint64_t origin_of(const xmlNode *cib)
{
    g_autofree char *digest = core_configuration_digest(cib);
    uint64_t hash = hash_text(FNV_OFFSET, digest);

    return hash_text(hash_text(hash, xml_get(cib, "admin_epoch")), xml_get(cib, "epoch"));
}

void core_begin_lineage(cib_core_t *core, const xmlNode *cib)
{
    core->lineage.marks[0] = (struct lineage_mark){origin_of(cib), false};
    core->lineage.count = 1;
}

static uint64_t last_mark(const struct lineage *lineage)
{
    return lineage->marks[lineage->count - 1].hash;
}

bool cib_is_daemon_name(const char *name)
{
    static const char *const names[] = {
        "crmd",
        "stonithd",
        "stonith-ng",
        "attrd",
        "cib",
        "pacemakerd",
        "dc",
        "tengine",
        "lrmd",
        "pacemaker-controld",
        "pacemaker-fenced",
        "pacemaker-attrd",
        "pacemaker-based",
        "pacemaker-execd",
        NULL,
    };

    return name != NULL && g_strv_contains(names, name);
}

void core_mark_change(cib_core_t *core, const xmlNode *request, bool quorate)
{
    static const char *const identity[] = {"src", "cib_clientid", "cib_callid", "cib_op"};
    struct lineage *lineage = &core->lineage;
    uint64_t hash = last_mark(lineage);

    if (cib_is_daemon_name(xml_get(request, "cib_clientname"))) {
        return;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(identity); i++) {
        hash = hash_text(hash, xml_get(request, identity[i]));
    }
    if (lineage->count == LINEAGE_MAX) {
        lineage->count--;
        memmove(lineage->marks, lineage->marks + 1, lineage->count * sizeof(lineage->marks[0]));
    }
    lineage->marks[lineage->count++] = (struct lineage_mark){hash, quorate};
}

/* ---- comparing ---- */

/* What a copy has that the other one lacks; the later value weighs more. */
enum surplus { NOTHING, WITHOUT_QUORUM, WITH_QUORUM };

static enum surplus surplus_after(const struct lineage *lineage, unsigned common)
{
    enum surplus surplus = NOTHING;

    for (unsigned i = common + 1; i < lineage->count; i++) {
        surplus = MAX(surplus, lineage->marks[i].quorate ? WITH_QUORUM : WITHOUT_QUORUM);
    }
    return surplus;
}

/* False when the two have no mark in common. */
static bool compare(const struct lineage *a, const struct lineage *b, enum surplus *of_a, enum surplus *of_b)
{
    for (unsigned i = a->count; i-- > 0;) {
        for (unsigned j = b->count; j-- > 0;) {
            if (a->marks[i].hash == b->marks[j].hash) {
                *of_a = surplus_after(a, i);
                *of_b = surplus_after(b, j);
                return true;
            }
        }
    }
    return false;
}

enum verdict core_weigh(const cib_core_t *core, const xmlNode *message)
{
    struct lineage other;
    enum surplus ours = NOTHING, theirs = NOTHING;

    if (!parse(xml_get(message, "cib_lineage"), &other) || !compare(&core->lineage, &other, &ours, &theirs) ||
        ours == theirs) {
        return VERSIONS_DECIDE;
    }
    return ours > theirs ? OURS_COUNTS : THEIRS_COUNTS;
}

/* ---- another node's copy replaces this one ---- */

/* As on a new disk: no administrator has configured anything. */
static bool is_blank(const cib_core_t *core)
{
    XML_AUTO xmlNode *empty = cib_empty(0);

    return last_mark(&core->lineage) == origin_of(empty);
}

void core_follow_copy(cib_core_t *core, const xmlNode *message, const xmlNode *copy)
{
    struct lineage other;
    enum surplus ours = NOTHING, theirs = NOTHING;
    bool has_lineage = parse(xml_get(message, "cib_lineage"), &other);
    bool contained = has_lineage && compare(&core->lineage, &other, &ours, &theirs) && ours == NOTHING;
    bool differs = !contained && core_configurations_differ(core->cib, copy);

    if (differs && !is_blank(core)) {
        core->ops.keep_replaced(core->arg, core->cib, xml_get(message, "src"));
    }
    if (has_lineage) {
        core->lineage = other;
    } else if (differs) {
        core_begin_lineage(core, copy);
    }
}
