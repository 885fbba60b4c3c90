/* The stamp of this manager's copy, as changes and other copies come (doc/terms.md). Pure.
 *
 * Each change by an administrator leaves a mark, a hash of the request and of the mark before. Marks decide
 * nothing about who wins: they tell whether a copy has the changes of the one that it replaces. */
#include "config.h"
#include "cib/replication/core_private.h"

#include <string.h>
#include "cib/document/ops.h"
#include "pacemaker/common/log.h"

static uint64_t configuration_hash(const xmlNode *cib)
{
    const xmlNode *configuration = xml_first(cib, "configuration");
    g_autofree char *digest =
        configuration != NULL ? xml_digest_v2(configuration, true, SPELLING_2_1_5) : NULL;

    return stamp_hash(0, digest);
}

static void become_foreign(cib_core_t *core, const xmlNode *cib)
{
    core->stamp.term.kind = TERM_FOREIGN;
    core->stamp.mark = configuration_hash(cib);
    core->past = (struct past){{0}};
}

/* The empty configuration of a new disk has no change to lose. */
void core_stamp_init(cib_core_t *core)
{
    XML_AUTO xmlNode *empty = cib_empty(0);
    struct cib_version own = cib_version_of(core->cib, 0), none = {0};

    if (!core_same_epoch(&own, &none) || configuration_hash(core->cib) != configuration_hash(empty)) {
        become_foreign(core, core->cib);
    }
}

char *cib_core_stamp(const cib_core_t *core)
{
    return stamp_text(core->promised, &core->stamp, &core->past);
}

void cib_core_set_stamp(cib_core_t *core, const char *text)
{
    if (text != NULL && !stamp_parse(text, &core->promised, &core->stamp, &core->past)) {
        log_warn("Ignoring the malformed stamp '%.80s' of the stored configuration: its version counts",
                 text);
    }
}

/* ---- changes ---- */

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

bool core_is_administrator(const xmlNode *request)
{
    return xml_get(request, "cib_confirm") != NULL || !cib_is_daemon_name(xml_get(request, "cib_clientname"));
}

void core_stamp_change(cib_core_t *core, const xmlNode *request)
{
    static const char *const identity[] = {"src", "cib_clientid", "cib_callid", "cib_op"};
    uint64_t hash = core->stamp.mark;

    for (size_t i = 0; i < G_N_ELEMENTS(identity); i++) {
        hash = stamp_hash(hash, xml_get(request, identity[i]));
    }
    memmove(core->past.marks + 1, core->past.marks, (STAMP_MARKS - 1) * sizeof(core->past.marks[0]));
    core->past.marks[0] = core->stamp.mark;
    stamp_change(&core->stamp, cib_version_of(core->cib, 0).epoch, hash);
    if (!core->alone && !xml_get_true(request, "cib_stamps")) {
        core->stamp.term.kind = TERM_FOREIGN; /* its node acknowledges it without a commit */
    }
    commit_stamp(core, request);
}

bool core_has_mark(const cib_core_t *core, uint64_t mark)
{
    bool found = mark == 0 || mark == core->stamp.mark;

    for (unsigned i = 0; i < STAMP_MARKS && !found; i++) {
        found = core->past.marks[i] == mark;
    }
    return found;
}

/* ---- copies ---- */

bool core_outranks(const cib_core_t *core, const xmlNode *message)
{
    struct offer own = {
        .node = core->own_name, .stamp = core->stamp, .version = cib_version_of(core->cib, 0)};
    struct offer other = {.node = xml_get(message, "src"),
                          .version = cib_version_of(cib_request_input(message), 0)};
    long long promised;

    return stamp_parse(xml_get(message, "cib_stamp"), &promised, &other.stamp, NULL) &&
           other.stamp.mark != own.stamp.mark && stamp_compare(&own, &other) > 0;
}

/* The promise is this node's own, and comes with no copy. Outside an exchange, a copy with the same changes
 * may be from before their commit. */
void core_follow_copy(cib_core_t *core, const xmlNode *message, const xmlNode *copy)
{
    uint64_t mark = core->stamp.mark;
    struct stamp stamp;
    struct past past;
    long long promised;
    bool stamped = stamp_parse(xml_get(message, "cib_stamp"), &promised, &stamp, &past);

    if (stamped && (stamp.mark != mark || xml_get(message, "cib_exchange") != NULL)) {
        core->stamp = stamp;
        core->past = past;
    }
    if ((stamped && core_has_mark(core, mark)) || configuration_hash(core->cib) == configuration_hash(copy)) {
        return;
    }
    if (mark != 0) {
        core->ops.keep_replaced(core->arg, core->cib, xml_get(message, "src"));
    }
    if (!stamped) {
        become_foreign(core, copy);
    }
}
