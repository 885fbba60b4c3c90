/* The stamp of this manager's copy, as changes and other copies come (doc/design/cib-stamps.md). Pure.
 *
 * Each change by an administrator leaves a mark, a hash of the request and of the mark before. */
#include "config.h"
#include "cib/replication/core_private.h"

#include <string.h>
#include "cib/document/ops.h"
#include "lib/common/config/cib_clients.h"
#include "lib/common/log.h"

static uint64_t configuration_hash(const xmlNode *cib)
{
    const xmlNode *configuration = xml_first(cib, "configuration");
    g_autofree char *digest =
        configuration != NULL ? xml_digest_v2(configuration, true, SPELLING_2_1_5) : NULL;

    return stamp_hash(0, digest);
}

bool core_same_root_settings(const xmlNode *a, const xmlNode *b)
{
    static const char *const names[] = {"validate-with", "remote-tls-port", "remote-clear-port"};

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        if (g_strcmp0(xml_get(a, names[i]), xml_get(b, names[i])) != 0) {
            return false;
        }
    }
    return true;
}

static bool same_configuration(const xmlNode *a, const xmlNode *b)
{
    return core_same_root_settings(a, b) && configuration_hash(a) == configuration_hash(b);
}

/* Two files count as one copy only if their versions are equal, too: an edit may restore an earlier
 * configuration. What is known of terms stays true, but the copy descends from none of them. */
static void become_foreign(cib_core_t *core, const xmlNode *cib)
{
    uint64_t hash = stamp_hash(configuration_hash(cib), xml_get(cib, "admin_epoch"));

    for (unsigned i = 0; i < core->stamp.terms.length; i++) {
        core->stamp.terms.term[i].committed = 0;
        core->stamp.terms.term[i].is_ancestor = false;
    }
    memset(core->stamp.marks, 0, sizeof(core->stamp.marks));
    stamp_change(&core->stamp, stamp_hash(hash, xml_get(cib, "epoch")));
    stamp_change_is_foreign(&core->stamp);
}

/* With this build's default stickiness, or as a build without one has stored it. */
static bool has_empty_configuration(const xmlNode *cib)
{
    XML_AUTO xmlNode *empty = cib_empty(0);
    uint64_t hash = configuration_hash(cib), with_stickiness = configuration_hash(empty);

    xml_free(xml_first(xml_first(empty, "configuration"), "rsc_defaults"));
    return hash == with_stickiness || hash == configuration_hash(empty);
}

/* The empty configuration of a new disk has no change to lose. */
void core_stamp_init(cib_core_t *core)
{
    struct cib_version own = cib_version_of(core->cib, 0), none = {0};

    if (!core_same_epoch(&own, &none) || !has_empty_configuration(core->cib)) {
        become_foreign(core, core->cib);
    }
}

char *cib_core_stamp(const cib_core_t *core)
{
    return stamp_text(&core->stamp);
}

void cib_core_set_stamp(cib_core_t *core, const char *text)
{
    if (text != NULL && !stamp_parse(text, &core->stamp)) {
        log_warn("Ignoring the malformed stamp '%.80s' of the stored configuration: its version counts",
                 text);
    }
}

/* ---- messages ---- */

void core_stamp_attach(const cib_core_t *core, xmlNode *message)
{
    g_autofree char *text = stamp_text(&core->stamp);

    xml_set(message, "cib_copy_stamp_7", text);
}

bool core_stamp_read(const xmlNode *message, struct offer *offer)
{
    return stamp_parse(xml_get(message, "cib_copy_stamp_7"), &offer->stamp);
}

/* ---- changes ---- */

bool core_is_administrator(const xmlNode *request)
{
    return xml_get(request, "cib_durable") != NULL || !cib_is_daemon_name(xml_get(request, "cib_clientname"));
}

void core_stamp_change(cib_core_t *core, const xmlNode *request)
{
    static const char *const identity[] = {"src", "cib_clientid", "cib_callid", "cib_op"};
    uint64_t hash = core->stamp.marks[0];

    for (size_t i = 0; i < G_N_ELEMENTS(identity); i++) {
        hash = stamp_hash(hash, xml_get(request, identity[i]));
    }
    stamp_change(&core->stamp, hash);
    if (core->alone || !xml_get_true(request, "cib_terms")) {
        stamp_change_is_foreign(&core->stamp); /* its node acknowledges it without a commit */
    }
    commit_step(core, request);
}

/* ---- copies ---- */

/* Compares the message's copy, offers[0], with this manager's, as an exchange in which nobody has a vote.
 * False: it has no stamp. */
static bool compare(const cib_core_t *core, const xmlNode *message, struct offer offers[2],
                    struct verdict *verdict)
{
    struct nodelist nodelist = core->exchange.verdict.term.nodelist;

    offers[1] =
        (struct offer){.stamp = core->stamp, .version = cib_version_of(core->cib, 0), .nodelist = nodelist};
    offers[0] =
        (struct offer){.version = cib_version_of(cib_request_input(message), 0), .nodelist = nodelist};
    if (!core_stamp_read(message, &offers[0])) {
        return false;
    }
    stamp_decide(offers, 2, verdict);
    return true;
}

bool core_outranks(const cib_core_t *core, const xmlNode *message)
{
    struct offer offers[2];
    struct verdict verdict;

    return compare(core, message, offers, &verdict) && verdict.overruled == &offers[0];
}

/* The promise and what is known of terms are this node's own, and no copy takes them away. Outside an
 * exchange, a copy with the same changes may be from before their commit; one with other changes ends the
 * term, whose members no longer have the same steps. */
bool core_follow_copy(cib_core_t *core, const xmlNode *message, const xmlNode *copy)
{
    uint64_t mark = core->stamp.marks[0];
    bool of_exchange = core->exchange.phase == PHASE_COPYING;
    struct offer offers[2];
    struct verdict verdict;
    bool stamped = compare(core, message, offers, &verdict);
    bool has_all = (stamped && stamp_has_mark(&offers[0].stamp, mark)) || same_configuration(core->cib, copy);

    if (!has_all && mark != 0) {
        core->ops.keep_replaced(core->arg, core->cib, xml_get(message, "src"));
    }
    if (stamped && (of_exchange || offers[0].stamp.marks[0] != mark)) {
        offers[0].stamp.promise = core->stamp.promise;
        core->stamp = offers[0].stamp;
        stamp_enter_term(&core->stamp, &verdict);
    } else if (!stamped && !has_all) {
        become_foreign(core, copy);
    }
    if (core->exchange.phase == PHASE_SETTLED && core->stamp.marks[0] != mark) {
        exchange_again(core);
    }
    return has_all;
}
