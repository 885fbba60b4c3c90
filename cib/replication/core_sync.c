/* Keeping the copies equal: synchronisation, digest comparison, what the others must know of ours, leaving
 * (cib.md §7). Pure. */
#include "config.h"
#include "cib/replication/core_private.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "cib/cib_client.h"
#include "cib/document/version.h"
#include "lib/common/log.h"
#include "lib/common/results.h"

static void copy_routing(xmlNode *to, const xmlNode *request)
{
    static const char *const names[] = {
        "__name__",           "cib_clientid",
        "cib_callopt",        "cib_callid",
        "cib_isreplyto",      "cib_section",
        "cib_host",           "cib_rc",
        "cib_delegated_from", "cib_object",
        "cib_object_type",    "cib_existing_object",
        "cib_seen",           "cib_timeout",
        "cib_async_id",       "cib_clientname",
        "cib_user",           "cib_notify_type",
        "cib_notify_activate",
    };

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        xml_set(to, names[i], xml_get(request, names[i]));
    }
}

xmlNode *core_copy_new(const cib_core_t *core, const xmlNode *cib)
{
    xmlNode *message = xml_new("copy");

    xml_set(message, "t", "cib");
    xml_set(message, "cib_op", CIB_OP_REPLACE);
    xml_set(message, "original_cib_op", CIB_OP_SYNC);
    xml_set(message, "cib_update", "true");
    xml_set(message, "crm_feature_set", CRM_FEATURE_SET);
    if (!xml_spellings_differ(cib)) {       /* else some receivers would refuse any digest */
        g_autofree char *digest = cib_digest(cib, CRM_FEATURE_SET, SPELLING_2_1_5);

        xml_set(message, "digest", digest);
    }
    core_stamp_attach(core, message);
    xml_add_copy(xml_add(message, "cib_calldata"), cib);
    return message;
}

int core_sync(cib_core_t *core, const xmlNode *request, bool to_all)
{
    const char *requester = xml_get(request, "src");
    XML_AUTO xmlNode *message = NULL;

    if (core->alone) {
        return 0;
    }
    message = core_copy_new(core, core->cib);
    copy_routing(message, request);
    xml_set(message, "cib_isreplyto", requester);
    if (to_all) {
        xml_unset(message, "cib_host");
    }
    xml_set(message, "original_cib_op", xml_get(request, "cib_op"));
    log_info("Sending our configuration to %s", to_all || requester == NULL ? "all nodes" : requester);
    return core_send(core, to_all ? NULL : requester, message) == 0 ? 0 : -ENOTCONN;
}

static void send_to_all(cib_core_t *core, const char *client)
{
    XML_AUTO xmlNode *request = xml_new("cib_command");

    xml_set(request, "cib_op", CIB_OP_SYNC);
    xml_set(request, "cib_clientname", client);
    core_sync(core, request, true);
}

void core_share_transaction(cib_core_t *core, const char *client)
{
    if (!generation_has(xml_get(core->cib, "crm_feature_set"), TRAIT_TRANSACTIONS)) {
        send_to_all(core, client);
    }
}

#define OVERTAKEN_MAX 5u

/* A change that was under way when we sent our copy comes before it. Every node has made that change on what
 * it had, and refuses our copy as older: their documents would differ under one version, unless an
 * exchange among all of them has made them equal before. */
static void send_again_if_overtaken(cib_core_t *core, const xmlNode *message, int rc)
{
    const char *original = xml_get(message, "original_cib_op");
    bool all_equal = core->exchange.phase == PHASE_SETTLED && core->exchange.offers->len >= core->present;

    if (all_equal || original == NULL || strcmp(original, CIB_OP_SYNC) != 0) {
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

/* For its copy: op tells whether to us or to all. */
static void ask_node(cib_core_t *core, const char *op, const char *node)
{
    XML_AUTO xmlNode *request = xml_new("cib_command");

    xml_set(request, "t", "cib");
    xml_set(request, "cib_op", op);
    xml_set(request, "cib_host", node);
    xml_set(request, "cib_delegated_from", core->own_name);
    core_send(core, node, request);
}

/* What the disk remembers is old: without the status of the others, and changes of the meantime would only be
 * added to it. A copy that counts as newer replaces it at once, not when the controllers have joined. */
void core_ask_for_copy(cib_core_t *core, const char *node)
{
    core->awaits_copy = true;
    core->asked = cib_version_of(core->cib, 0);
    ask_node(core, CIB_OP_SYNC_ONE, node);
}

bool core_same_epoch(const struct cib_version *a, const struct cib_version *b)
{
    return a->admin_epoch == b->admin_epoch && a->epoch == b->epoch;
}

/* If it is the copy that we asked for when we started, and ours is newer, everybody needs that.
 *
 * The same holds for the copy that a DC of Pacemaker 3.0.4 forces on its nodes in a join. They take it even
 * if a change has overtaken it, and so lose that change. Our copy gives it back to them. */
void core_copy_came(cib_core_t *core, const xmlNode *message, int rc)
{
    const char *from = xml_get(message, "src");
    struct cib_version theirs = cib_version_of(xml_first(xml_first(message, "cib_calldata"), NULL), 0);

    if (core_is_me(core, from)) {
        send_again_if_overtaken(core, message, rc);
    }
    if (rc != -PCMK_ERR_OLD_DATA) {
        core->awaits_copy = false;
    } else if (xml_get_true(message, "cib_force_replace")) {
        send_to_all(core, NULL);
    } else if (!core->awaits_copy || !core_is_me(core, xml_get(message, "cib_isreplyto"))) {
        return;         /* what somebody else asked for says nothing */
    } else if (cib_version_compare(&theirs, &core->asked) >= 0) {
        ask_node(core, CIB_OP_SYNC_ONE, from);      /* only a change since we asked made ours newer */
    } else {
        core->awaits_copy = false;
        send_to_all(core, NULL);
    }
}

/* ---- digests ---- */

void core_compare_later(cib_core_t *core)
{
    if (!core->compares_at_once) {
        core->ops.arm_digest_timer(core->arg, CIB_DIGEST_DELAY_MS);
    }
}

/* Where two partitions meet, a change that means nothing to one of them would count in the other, whose copy
 * would seem the newer one in the end. */
void core_compare_at_once(cib_core_t *core)
{
    core->compares_at_once = true;
    core->ops.arm_digest_timer(core->arg, 0);
}

void core_ping(cib_core_t *core, const char *node, long long id)
{
    XML_AUTO xmlNode *ping = xml_new("ping");

    xml_set(ping, "t", "cib");
    xml_set(ping, "cib_op", CIB_OP_PING);
    xml_set(ping, "cib_host", node);
    xml_set_int(ping, "cib_ping_id", id);
    xml_set(ping, "crm_feature_set", CRM_FEATURE_SET);
    core_send(core, node, ping);
}

void cib_core_digest_timer(cib_core_t *core)
{
    core->compares_at_once = false;
    if (core->primary && !core->alone) {
        core_ping(core, NULL, ++core->ping_sequence);
    }
}

/* All nodes answer for the same place in the order of messages, so what comes later makes no difference. */
static void remember_own(cib_core_t *core, const xmlNode *request, const char *digest)
{
    long long sequence = 0;

    if (core_is_me(core, xml_get(request, "src")) && xml_get_int(request, "cib_ping_id", &sequence) == 0
        && sequence > 0 && sequence == core->ping_sequence) {
        g_autofree char *newer =
            xml_spellings_differ(core->cib) ? cib_digest(core->cib, CRM_FEATURE_SET, SPELLING_2_1_8) : NULL;

        g_strlcpy(core->pinged.digest, digest, sizeof(core->pinged.digest));
        g_strlcpy(core->pinged.newer_digest, newer != NULL ? newer : digest,
                  sizeof(core->pinged.newer_digest));
        core->pinged.version = cib_version_of(core->cib, 0);
    }
}

xmlNode *core_ping_response(cib_core_t *core, const xmlNode *request)
{
    xmlNode *response = xml_new("ping_response");
    enum spelling spelling = generation_spelling(xml_get(request, "crm_feature_set"));
    char *digest = cib_digest(core->cib, CRM_FEATURE_SET, spelling);

    xml_set(response, "crm_feature_set", CRM_FEATURE_SET);
    xml_set(response, "digest", digest);
    xml_set(response, "cib_ping_id", xml_get(request, "cib_ping_id"));
    xml_copy_attrs(xml_add(xml_add(response, "cib_calldata"), "cib"), core->cib);
    remember_own(core, request, digest);
    free(digest);
    return response;
}

/* Everybody shall have the copy of the highest version: an older one would be refused. */
static void settle_difference(cib_core_t *core, const char *node, const xmlNode *message,
                              const xmlNode *response)
{
    const xmlNode *remote = xml_first(xml_first(response, "cib_calldata"), NULL);
    struct cib_version own = core->pinged.version, other = cib_version_of(remote, 0);
    bool newer = node != NULL && cib_version_compare(&other, &own) > 0;

    log_notice("Configuration %lld.%lld.%lld of node %s differs from the local %lld.%lld.%lld: %s",
               other.admin_epoch, other.epoch, other.num_updates, node != NULL ? node : "(unknown)",
               own.admin_epoch, own.epoch, own.num_updates, newer ? "taking it" : "sending it a copy");
    if (newer) {
        core->pinged.digest[0] = '\0';      /* one copy is enough */
        ask_node(core, CIB_OP_SYNC, node);
    } else {
        core_sync(core, message, false);    /* without changes under way, after which we compare again */
    }
}

void core_ping_result(cib_core_t *core, const xmlNode *message)
{
    const xmlNode *response = xml_first(xml_first(message, "cib_calldata"), NULL);
    const char *digest = xml_get(response, "digest");
    long long sequence = 0;

    if (digest == NULL || core->pinged.digest[0] == '\0' || core->exchange.phase == PHASE_COLLECTING
        || xml_get_int(response, "cib_ping_id", &sequence) != 0 || sequence != core->ping_sequence) {
        return;
    }
    if (strcasecmp(core->pinged.digest, digest) != 0 && strcasecmp(core->pinged.newer_digest, digest) != 0) {
        settle_difference(core, xml_get(message, "src"), message, response);
    }
}

/* ---- notices in the status ---- */

static const xmlNode *own_state(const cib_core_t *core)
{
    return xml_find(xml_first(core->cib, "status"), "node_state", "uname", core->own_name);
}

static void change_status(cib_core_t *core, const char *op, const char *section, const xmlNode *data,
                          uint32_t options)
{
    XML_AUTO xmlNode *request = xml_new("cib_command");

    xml_set(request, "t", "cib");
    xml_set(request, "cib_clientname", "pacemaker-based");      /* a name that a newer DC trusts */
    xml_set(request, "cib_op", op);
    xml_set(request, "cib_section", section);
    xml_set_int(request, "cib_callopt", options | CIB_OPT_DISCARD_REPLY);
    if (data != NULL) {
        xml_add_copy(xml_add(request, "cib_calldata"), data);
    }
    cib_core_request(core, request, true);
}

bool core_set_notice(cib_core_t *core, const char *name, const char *attribute, const char *value)
{
    const xmlNode *state = own_state(core);
    XML_AUTO xmlNode *change = xml_new("node_state");

    if (state != NULL) {
        xml_set(change, "id", xml_id(state));
        xml_set(xml_add(change, name), attribute, value);
        change_status(core, CIB_OP_MODIFY, "status", change, CIB_OPT_SCORE_UPDATE);
    }
    return state != NULL;
}

void core_remove_notices(cib_core_t *core, const char *node, const char *name)
{
    g_autoptr(GPtrArray) paths = g_ptr_array_new_with_free_func(g_free);

    xml_foreach(state, xml_first(core->cib, "status"), "node_state") {
        bool meant = node == NULL || g_strcmp0(xml_get(state, "uname"), node) == 0;

        if (meant && xml_first(state, name) != NULL) {
            g_ptr_array_add(paths,
                            g_strdup_printf("/cib/status/node_state[@id='%s']/%s", xml_id(state), name));
        }
    }
    for (guint i = 0; i < paths->len; i++) {
        change_status(core, CIB_OP_DELETE, paths->pdata[i], NULL, CIB_OPT_XPATH);
    }
}

void cib_core_tell_unsaved(cib_core_t *core, long long since)
{
    g_autofree char *text = g_strdup_printf("%lld", since);

    if (since == 0) {
        core_remove_notices(core, core->own_name, "cib_unsaved");
    } else if (xml_first(own_state(core), "cib_unsaved") == NULL) {
        core_set_notice(core, "cib_unsaved", "since", text);
    }
}

/* ---- leaving ---- */

int cib_core_leave(cib_core_t *core)
{
    XML_AUTO xmlNode *message = xml_new("exit-notification");

    xml_set(message, "t", "cib");
    xml_set(message, "cib_op", CIB_OP_SHUTDOWN);
    core->leaving = true;
    return core_send(core, NULL, message);
}
