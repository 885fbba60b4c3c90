/* Keeping the copies equal: synchronisation, digest comparison, what the others must know of ours, leaving
 * (cib.md §7). Pure. */
#include "config.h"
#include "cib/core_private.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "cib/cib_client.h"
#include "cib/version.h"
#include "pacemaker/common/log.h"
#include "pacemaker/common/results.h"

static void copy_routing(xmlNode *to, const xmlNode *request)
{
    static const char *const names[] = {
        "__name__",           "t",
        "cib_clientid",       "cib_callopt",
        "cib_callid",         "cib_op",
        "cib_isreplyto",      "cib_section",
        "cib_host",           "cib_rc",
        "cib_delegated_from", "cib_object",
        "cib_object_type",    "cib_existing_object",
        "cib_seen",           "cib_timeout",
        "cib_async_id",       "cib_update",
        "cib_clientname",     "cib_user",
        "cib_notify_type",    "cib_notify_activate",
    };

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        xml_set(to, names[i], xml_get(request, names[i]));
    }
}

/* source: the message that brought cib's configuration; NULL when that is ours. */
static int send_copy(cib_core_t *core, const xmlNode *request, const xmlNode *cib, const xmlNode *source,
                     bool to_all)
{
    const char *requester = xml_get(request, "src");
    XML_AUTO xmlNode *message = xml_new("copy");
    int rc;

    if (core->alone) {
        return 0;
    }
    copy_routing(message, request);
    xml_set(message, "cib_isreplyto", requester);
    if (to_all) {
        xml_unset(message, "cib_host");
        core->before.shared = true;
    }
    xml_set(message, "cib_op", CIB_OP_REPLACE);
    xml_set(message, "original_cib_op", xml_get(request, "cib_op"));
    xml_set(message, "cib_update", "true");
    xml_set(message, "crm_feature_set", CRM_FEATURE_SET);
    if (!xml_spellings_differ(cib)) {       /* else some receivers would refuse any digest */
        g_autofree char *digest = cib_digest(cib, CRM_FEATURE_SET, SPELLING_2_1_5);

        xml_set(message, "digest", digest);
    }
    if (source != NULL) {
        xml_set(message, "cib_lineage", xml_get(source, "cib_lineage"));
    } else {
        core_tell_lineage(core, message);
    }
    core_tell_ring(core, message);
    xml_add_copy(xml_add(message, "cib_calldata"), cib);
    log_info("Sending our configuration to %s", to_all || requester == NULL ? "all nodes" : requester);
    rc = core->ops.send(core->arg, to_all ? NULL : requester, message);
    return rc == 0 ? 0 : -ENOTCONN;
}

int core_sync(cib_core_t *core, const xmlNode *request, bool to_all)
{
    return send_copy(core, request, core->cib, NULL, to_all);
}

static void send_to_all(cib_core_t *core, const xmlNode *cib, const xmlNode *source)
{
    XML_AUTO xmlNode *request = xml_new("cib_command");

    xml_set(request, "t", "cib");
    xml_set(request, "cib_op", CIB_OP_SYNC);
    send_copy(core, request, cib, source, true);
}

void core_share_transaction(cib_core_t *core, const char *client)
{
    XML_AUTO xmlNode *request = NULL;

    if (generation_has(xml_get(core->cib, "crm_feature_set"), TRAIT_TRANSACTIONS)) {
        return;
    }
    request = xml_new("cib_command");
    xml_set(request, "t", "cib");
    xml_set(request, "cib_op", CIB_OP_SYNC);
    xml_set(request, "cib_clientname", client);
    core_sync(core, request, true);
}

#define OVERTAKEN_MAX 5u

/* A change that was under way when we sent our copy comes before it. Every node has made that change on what
 * it had, and refuses our copy as older: their documents would differ under one version. */
void core_sync_done(cib_core_t *core, const xmlNode *message, int rc)
{
    const char *original = xml_get(message, "original_cib_op");

    if (original == NULL || strcmp(original, CIB_OP_SYNC) != 0) {
        return;
    }
    if (rc != -PCMK_ERR_OLD_DATA || core->overtaken >= OVERTAKEN_MAX) {
        core->overtaken = 0;
        return;
    }
    XML_AUTO xmlNode *request = xml_copy(message);

    core->overtaken++;
    xml_set(request, "cib_op", original);
    core_sync(core, request, true);
}

void core_ask_for_sync(cib_core_t *core)
{
    XML_AUTO xmlNode *message = xml_new("sync-me");

    log_info("Asking for the present configuration");
    xml_set(message, "t", "cib");
    xml_set(message, "cib_op", CIB_OP_SYNC_ONE);
    xml_set(message, "cib_delegated_from", core->own_name);
    core->ops.send(core->arg, NULL, message);
}

/* For its copy: op tells whether to us or to all. */
static void ask_node(cib_core_t *core, const char *op, const char *node)
{
    XML_AUTO xmlNode *request = xml_new("cib_command");

    xml_set(request, "t", "cib");
    xml_set(request, "cib_op", op);
    xml_set(request, "cib_host", node);
    xml_set(request, "cib_delegated_from", core->own_name);
    core_tell_lineage(core, request);
    core->ops.send(core->arg, node, request);
}

/* Also who becomes primary only now: the primary of a part without quorum leaves it to us. */
void core_compare_if_meeting(cib_core_t *core)
{
    if (core->primary && core_is_meeting(core)) {
        core->compares_at_once = true;
        core->ops.arm_digest_timer(core->arg, 0);
    }
}

/* What the disk remembers is old: without the status of the others, and changes of the meantime would only be
 * added to it. A copy that counts as newer replaces it at once, not when the controllers have joined.
 * So it is where two parts of the cluster meet: a change that means nothing to one of them would count in the
 * other, whose copy would seem the newer one in the end. Both have a primary that compares. */
void cib_core_peer_joined(cib_core_t *core, const char *node)
{
    if (core_is_me(core, node)) {
        return;
    }
    core_remember_quorum(core, core_is_quorate(core));
    core_compare_if_meeting(core);
    if (!core->in_touch && !core->alone) {
        core->in_touch = core->awaits_copy = true;
        core->asked = cib_version_of(core->cib, 0);
        ask_node(core, CIB_OP_SYNC_ONE, node);
    }
}

static void claim_configuration(cib_core_t *core, const char *node)
{
    log_notice("Node %s has changes of the configuration that are missing here: asking for them", node);
    g_strlcpy(core->owed_by, node, sizeof(core->owed_by));
    ask_node(core, CIB_OP_SYNC_ONE, node);
}

int core_answer(cib_core_t *core, const xmlNode *request)
{
    const char *node = xml_get(request, "src");

    if (node == NULL || core_weigh(core, request) != THEIRS_COUNTS) {
        return core_sync(core, request, false);
    }
    claim_configuration(core, node);
    return 0;
}

/* The copy's configuration under an epoch above ours. A node that has just started has no status to keep. */
static xmlNode *with_configuration(const cib_core_t *core, const xmlNode *copy)
{
    const xmlNode *running = core->awaits_copy ? copy : core->cib;
    struct cib_version own = cib_version_of(core->cib, 0);
    xmlNode *cib = xml_new("cib");

    xml_copy_attrs(cib, copy);
    xml_set(cib, "have-quorum", xml_get(running, "have-quorum"));
    xml_set(cib, "dc-uuid", xml_get(running, "dc-uuid"));
    xml_set_int(cib, "admin_epoch", own.admin_epoch);
    xml_set_int(cib, "epoch", own.epoch + 1);
    xml_set_int(cib, "num_updates", 0);
    xml_add_copy(cib, xml_first(copy, "configuration"));
    xml_add_copy(cib, xml_first(running, "status"));
    return cib;
}

/* A copy for this node alone was executed with rc. True: its configuration counts, and has gone to all. */
static bool take_owed(cib_core_t *core, const xmlNode *message, const xmlNode *copy, int rc)
{
    const char *node = xml_get(message, "src");
    bool owed = node != NULL && strcasecmp(core->owed_by, node) == 0;
    XML_AUTO xmlNode *cib = NULL;

    if (!core_is_me(core, xml_get(message, "cib_isreplyto"))) {
        return false;
    }
    if (owed) {
        core->owed_by[0] = '\0';
    }
    if (rc == 0 && owed) {
        core->awaits_copy = false;
        send_to_all(core, core->cib, NULL);
        return true;
    }
    if (rc != -PCMK_ERR_OLD_DATA || core_weigh(core, message) != THEIRS_COUNTS
        || xml_first(copy, "configuration") == NULL) {
        return false;
    }
    cib = with_configuration(core, copy);
    core_note_ring(core, message);
    send_to_all(core, cib, message);
    return true;
}

bool core_settle_twins(cib_core_t *core, const xmlNode *message)
{
    XML_AUTO xmlNode *cib = NULL;
    bool ours = false;

    if (!core->awaits_copy || !xml_get_true(message, "cib_update")
        || !core_is_me(core, xml_get(message, "cib_isreplyto"))) {
        return false;
    }
    cib = core_later_of_twins(core, message, &ours);
    if (cib != NULL) {
        core->owed_by[0] = '\0';
        send_to_all(core, cib, ours ? NULL : message);
    }
    return cib != NULL;
}

bool core_same_epoch(const struct cib_version *a, const struct cib_version *b)
{
    return a->admin_epoch == b->admin_epoch && a->epoch == b->epoch;
}

/* Ours counted more changes, but not of the configuration. */
static bool has_authority(const cib_core_t *core, const xmlNode *message, const xmlNode *copy)
{
    struct cib_version own = cib_version_of(core->cib, 0), other = cib_version_of(copy, 0);

    return xml_get_true(copy, "have-quorum") && core_same_epoch(&own, &other)
           && core_weigh(core, message) != OURS_COUNTS;
}

void core_copy_came(cib_core_t *core, const xmlNode *message, int rc)
{
    const xmlNode *copy = xml_first(xml_first(message, "cib_calldata"), NULL);
    const char *from = xml_get(message, "src");
    struct cib_version theirs = cib_version_of(copy, 0);

    if (rc == 0 && !core_is_me(core, from)) {
        core->before.until = 0;     /* whether our copy had quorum says nothing of this one */
    }
    if (rc == 0 && core->left_out) {
        core->left_out = false;
        ask_node(core, CIB_OP_SYNC_ONE, from);      /* this one may have been sent before that change */
    }
    if (take_owed(core, message, copy, rc)) {
        return;
    }
    if (rc != -PCMK_ERR_OLD_DATA) {
        core->awaits_copy = false;
        return;
    }
    if (!core_is_me(core, xml_get(message, "cib_isreplyto")) || has_authority(core, message, copy)) {
        return;         /* what somebody else asked for says nothing, and a primary overrules us */
    }
    if (core->awaits_copy && cib_version_compare(&theirs, &core->asked) >= 0) {
        ask_node(core, CIB_OP_SYNC_ONE, from);
        return;         /* only a change since we asked made ours newer, and theirs has that by now */
    }
    if (core->awaits_copy) {
        send_to_all(core, core->cib, NULL);
    }
    core->awaits_copy = false;
}

bool cib_core_awaits_copy(const cib_core_t *core)
{
    return core->awaits_copy;
}

void core_tell_epoch(const cib_core_t *core, xmlNode *request)
{
    struct cib_version own = cib_version_of(core->cib, 0);

    xml_set_int(request, "cib_admin_epoch", own.admin_epoch);
    xml_set_int(request, "cib_epoch", own.epoch);
}

bool core_is_outdated(const cib_core_t *core, const xmlNode *message)
{
    struct cib_version own = cib_version_of(core->cib, 0), theirs = {0};

    if (core_is_me(core, xml_get(message, "src")) || core_is_quorate(core)
        || xml_get_int(message, "cib_admin_epoch", &theirs.admin_epoch) != 0
        || xml_get_int(message, "cib_epoch", &theirs.epoch) != 0) {
        return false;
    }
    own.num_updates = 0;
    return cib_version_compare(&theirs, &own) > 0;
}

void core_leave_out(cib_core_t *core, const xmlNode *message)
{
    if (!section_is_status(xml_get(message, "cib_section"))) {
        core->left_out = true;
    }
    core_compare_later(core);
}

/* ---- digests ---- */

void core_compare_later(cib_core_t *core)
{
    if (!core->compares_at_once) {
        core->ops.arm_digest_timer(core->arg, CIB_DIGEST_DELAY_MS);
    }
}

void cib_core_digest_timer(cib_core_t *core)
{
    XML_AUTO xmlNode *ping = NULL;

    core->compares_at_once = false;
    if (!core->primary || core->alone) {
        return;
    }
    ping = xml_new("ping");
    core->ping_sequence++;
    xml_set(ping, "t", "cib");
    xml_set(ping, "cib_op", CIB_OP_PING);
    xml_set_int(ping, "cib_ping_id", core->ping_sequence);
    xml_set(ping, "crm_feature_set", CRM_FEATURE_SET);
    core->ops.send(core->arg, NULL, ping);
}

/* All nodes answer for the same place in the order of messages, so what comes later makes no difference. */
static void remember_own(cib_core_t *core, const xmlNode *request, const char *digest)
{
    long long sequence = 0;

    if (core_is_me(core, xml_get(request, "src")) && xml_get_int(request, "cib_ping_id", &sequence) == 0
        && sequence == core->ping_sequence) {
        g_autofree char *newer =
            xml_spellings_differ(core->cib) ? cib_digest(core->cib, CRM_FEATURE_SET, SPELLING_2_1_8) : NULL;

        g_strlcpy(core->pinged.digest, digest, sizeof(core->pinged.digest));
        g_strlcpy(core->pinged.newer_digest, newer != NULL ? newer : digest,
                  sizeof(core->pinged.newer_digest));
        core->pinged.version = cib_version_of(core->cib, 0);
        core->pinged.quorate = core_is_quorate(core);
    }
}

char *core_configuration_digest(const xmlNode *cib)
{
    const xmlNode *configuration = xml_first(cib, "configuration");

    return configuration != NULL ? xml_digest_v2(configuration, true, SPELLING_2_1_5) : NULL;
}

xmlNode *core_ping_response(cib_core_t *core, const xmlNode *request)
{
    xmlNode *response = xml_new("ping_response"), *copy;
    enum spelling spelling = generation_spelling(xml_get(request, "crm_feature_set"));
    char *digest = cib_digest(core->cib, CRM_FEATURE_SET, spelling);
    struct cib_version own = cib_version_of(core->cib, 0);

    xml_set(response, "crm_feature_set", CRM_FEATURE_SET);
    xml_set(response, "digest", digest);
    xml_set(response, "cib_ping_id", xml_get(request, "cib_ping_id"));
    xml_set_bool(response, "cib_current", core->primary || !core->awaits_copy);
    copy = xml_add(xml_add(response, "cib_calldata"), "cib");
    xml_copy_attrs(copy, core->cib);
    xml_set(copy, "have-quorum", core_is_quorate(core) ? "1" : "0");
    if (!core_is_quorate(core)) {
        g_autofree char *configuration = core_configuration_digest(core->cib);

        xml_set(response, "cib_configuration_digest", configuration);
        /* an earlier release overrules every epoch above this one */
        xml_setf(response, "cib_parted_epoch", "%lld.%lld", own.admin_epoch, own.epoch);
    }
    core_tell_lineage(core, response);
    remember_own(core, request, digest);
    free(digest);
    return response;
}

/* More changes of the status than can be under way. The nodes tell theirs anew when they have met. */
#define LEAD 1000

/* Our copy shall count as newer than another. */
static void overrule(cib_core_t *core, const struct cib_version *other)
{
    XML_AUTO xmlNode *copy = xml_copy(core->cib);
    struct cib_version own = cib_version_of(core->cib, 0);
    const struct cib_version *newest = cib_version_compare(&own, other) > 0 ? &own : other;

    xml_set_int(copy, "admin_epoch", newest->admin_epoch);
    xml_set_int(copy, "epoch", newest->epoch);
    xml_set_int(copy, "num_updates", newest->num_updates + LEAD);
    send_to_all(core, copy, NULL);
}

/* Both parts have changed their configuration equally often. A plain copy would not do: changes of the status
 * overtake it, and the wrong configuration may soon have the higher version. */
static bool is_tied(const cib_core_t *core, const xmlNode *response, const struct cib_version *other)
{
    const char *theirs = xml_get(response, "cib_configuration_digest");
    g_autofree char *ours = NULL;

    if (theirs == NULL || !core->pinged.quorate || !core_same_epoch(&core->pinged.version, other)) {
        return false;
    }
    ours = core_configuration_digest(core->cib);
    return g_strcmp0(ours, theirs) != 0;
}

/* Everybody shall have the copy that counts, under the highest version: an older copy would be refused. Where
 * the lineages do not say which that is, the higher epoch counts, and of copies of one epoch that of a
 * primary with quorum. */
static void settle_difference(cib_core_t *core, const char *node, const xmlNode *message,
                              const xmlNode *response)
{
    const xmlNode *remote = xml_first(xml_first(response, "cib_calldata"), NULL);
    struct cib_version own = core->pinged.version, other = cib_version_of(remote, 0);
    enum verdict verdict = node != NULL ? core_weigh(core, response) : VERSIONS_DECIDE;
    bool newer = node != NULL && (cib_version_compare(&other, &own) > 0 || is_tied(core, response, &other));
    bool only_they_have_quorum = xml_get_true(response, "cib_current") && xml_get_true(remote, "have-quorum")
                                 && !core->pinged.quorate;
    bool wins_tie = verdict == VERSIONS_DECIDE && core->pinged.quorate && core_same_epoch(&own, &other);
    bool overruled = verdict == OURS_COUNTS || wins_tie;

    if (verdict == THEIRS_COUNTS && cib_version_compare(&other, &own) <= 0) {
        core->pinged.digest[0] = '\0';
        claim_configuration(core, node);
        return;
    }
    if (only_they_have_quorum && !newer && verdict == VERSIONS_DECIDE) {
        return;         /* its primary decides */
    }
    log_notice("Configuration %lld.%lld.%lld of node %s differs from ours, %lld.%lld.%lld: %s",
               other.admin_epoch, other.epoch, other.num_updates, node != NULL ? node : "(unknown)",
               own.admin_epoch, own.epoch, own.num_updates,
               !newer ? "sending it a copy" : overruled ? "replacing it" : "taking it");
    if (!newer) {
        core_sync(core, message, false);    /* without changes under way, after which we compare again */
        return;
    }
    core->pinged.digest[0] = '\0';      /* one copy is enough */
    if (overruled) {
        overrule(core, &other);
    } else {
        ask_node(core, CIB_OP_SYNC, node);
    }
}

void core_ping_result(cib_core_t *core, const xmlNode *message)
{
    const xmlNode *response = xml_first(xml_first(message, "cib_calldata"), NULL);
    const char *digest = xml_get(response, "digest");
    long long sequence = 0;

    if (digest == NULL || core->pinged.digest[0] == '\0'
        || xml_get_int(response, "cib_ping_id", &sequence) != 0 || sequence != core->ping_sequence) {
        return;
    }
    if (strcasecmp(core->pinged.digest, digest) != 0 && strcasecmp(core->pinged.newer_digest, digest) != 0) {
        settle_difference(core, xml_get(message, "src"), message, response);
    }
}

/* ---- the disk ---- */

void cib_core_tell_unsaved(cib_core_t *core, long long since)
{
    const xmlNode *state = xml_find(xml_first(core->cib, "status"), "node_state", "uname", core->own_name);
    bool told = xml_first(state, "cib_unsaved") != NULL;
    XML_AUTO xmlNode *request = xml_new("cib_command");
    uint32_t options = CIB_OPT_DISCARD_REPLY;

    if (state == NULL || told == (since != 0)) {
        return;
    }
    xml_set(request, "t", "cib");
    xml_set(request, "cib_clientname", "pacemaker-based");      /* a name that a newer DC trusts */
    if (since != 0) {
        xmlNode *change = xml_add(xml_add(request, "cib_calldata"), "node_state");

        xml_set(change, "id", xml_id(state));
        xml_set_int(xml_add(change, "cib_unsaved"), "since", since);
        xml_set(request, "cib_op", CIB_OP_MODIFY);
        xml_set(request, "cib_section", "status");
        options |= CIB_OPT_SCORE_UPDATE;
    } else {
        char *path = g_strdup_printf("/cib/status/node_state[@id='%s']/cib_unsaved", xml_id(state));

        xml_set(request, "cib_op", CIB_OP_DELETE);
        xml_set(request, "cib_section", path);
        options |= CIB_OPT_XPATH;
        g_free(path);
    }
    xml_set_int(request, "cib_callopt", options);
    cib_core_request(core, request, true);
}

/* ---- leaving ---- */

int cib_core_leave(cib_core_t *core)
{
    XML_AUTO xmlNode *message = xml_new("exit-notification");

    xml_set(message, "t", "cib");
    xml_set(message, "cib_op", CIB_OP_SHUTDOWN);
    core->leaving = true;
    return core->ops.send(core->arg, NULL, message);
}
