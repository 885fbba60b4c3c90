/* The CIB manager as a pure state machine: who executes what, replies, primary and secondary. Pure. */
#include "config.h"
#include "cib/replication/cib_core.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "cib/document/acl.h"
#include "cib/cib_client.h"
#include "cib/document/acl.h"
#include "cib/document/compare.h"
#include "cib/replication/core_private.h"
#include "cib/document/patch.h"
#include "cib/schema/schema_files.h"
#include "cib/document/transaction.h"
#include "cib/document/version.h"
#include "lib/common/log.h"
#include "lib/common/must_hold.h"
#include "lib/common/results.h"
#include "lib/common/xml/xml_substitutes.h"

cib_core_t *cib_core_new(const char *own_name, const struct cib_core_ops *ops, void *arg, struct cib_env *env,
                         xmlNode *cib, int status)
{
    cib_core_t *core = g_new0(cib_core_t, 1);

    core->own_name = g_strdup(own_name);
    core->ops = *ops;
    core->arg = arg;
    core->env = env;
    core->cib = cib;
    core->index = id_index_new();
    core->status = status;
    if (xml_get(cib, "have-quorum") != NULL) {
        xml_set(cib, "have-quorum", "0");       /* that was then; the DC tells */
    }
    core_stamp_init(core);
    exchange_init(&core->exchange);
    return core;
}

void cib_core_free(cib_core_t *core)
{
    calls_clear(core);
    g_free(core->warned_of);
    exchange_clear(&core->exchange);
    xml_free(core->cib);
    id_index_free(core->index);
    g_free(core->own_name);
    g_free(core);
}

void cib_core_set_alone(cib_core_t *core, bool alone)
{
    core->alone = alone;
}

const xmlNode *cib_core_cib(const cib_core_t *core)
{
    return core->cib;
}

bool core_is_me(const cib_core_t *core, const char *node)
{
    return node != NULL && core->own_name != NULL && strcasecmp(node, core->own_name) == 0;
}

/* A manager whose configuration cannot be used has nothing to offer, and counts as one without stamps. */
int core_send(cib_core_t *core, const char *node, xmlNode *message)
{
    if (core->status == 0) {
        xml_set(message, "cib_terms", "true");
    }
    return core->ops.send(core->arg, node, message);
}

xmlNode *core_noop_new(void)
{
    xmlNode *message = xml_new("cib_command");

    xml_set(message, "t", "cib");
    xml_set(message, "cib_op", CIB_OP_NOOP);
    xml_set_int(message, "cib_callopt", CIB_OPT_DISCARD_REPLY);
    return message;
}

void core_write(cib_core_t *core)
{
    core->writes++;
    core->ops.write(core->arg);
}

void cib_core_timer(cib_core_t *core, enum cib_timer timer)
{
    (timer == CIB_TIMER_EXCHANGE ? exchange_timer : calls_timer)(core);
}

/* ---- replies ---- */

xmlNode *core_reply_new(const xmlNode *request, int rc, xmlNode *output)
{
    static const char *const copied[] = {"cib_op", "cib_callid", "cib_clientid", "cib_callopt"};
    xmlNode *reply = xml_new("cib-reply");

    xml_set(reply, "t", "cib");
    for (size_t i = 0; i < G_N_ELEMENTS(copied); i++) {
        xml_set(reply, copied[i], xml_get(request, copied[i]));
    }
    xml_set_int(reply, "cib_rc", rc);
    if (output != NULL) {
        xml_add_taken(xml_add(reply, "cib_calldata"), output);
    }
    return reply;
}

void core_reply_to_client(cib_core_t *core, const xmlNode *request, const xmlNode *reply)
{
    const char *client = xml_get(request, "cib_clientid");
    uint32_t options = cib_request_options(request);

    if (client != NULL && (options & CIB_OPT_DISCARD_REPLY) == 0) {
        core->ops.reply(core->arg, client, reply, (options & CIB_OPT_SYNC_CALL) != 0);
    }
}

xmlNode *core_failure_new(const xmlNode *request, const char *why)
{
    const xmlNode *input = cib_request_input(request);
    xmlNode *output = xml_new("failed");
    xmlNode *entry = xml_add(output, "failed_update");

    xml_set(entry, "id", xml_id(input));
    xml_set(entry, "object_type", input != NULL ? xml_name(input) : NULL);
    xml_set(entry, "operation", xml_get(request, "cib_op"));
    xml_set(entry, "reason", why);
    return output;
}

void cib_core_refuse(cib_core_t *core, const xmlNode *request, int rc, const char *why)
{
    XML_AUTO xmlNode *reply = core_reply_new(request, rc, core_failure_new(request, why));

    core_reply_to_client(core, request, reply);
}

static void reply_to_peer(cib_core_t *core, const char *node, xmlNode *reply)
{
    if (node == NULL) {
        return;
    }
    xml_set(reply, "cib_isreplyto", node);
    core_send(core, node, reply);
}

/* ---- operations that concern the manager, not the document ---- */

static int become_primary(cib_core_t *core)
{
    if (!core->primary) {
        log_info("This node's configuration is now the primary copy");
        core->primary = true;
    }
    return 0;
}

static int become_secondary(cib_core_t *core)
{
    if (core->primary) {
        log_info("This node's configuration is now a secondary copy");
        core->primary = false;
    }
    return 0;
}

static int leave_request(cib_core_t *core, const xmlNode *request)
{
    if (xml_get(request, "cib_isreplyto") == NULL) {
        log_info("Node %s asks to leave", xml_get(request, "src"));
        return 0;
    }
    if (!core->leaving) {
        /* every node answers, and the first answer is enough */
        log_debug("Ignoring a further answer from %s to the request to leave", xml_get(request, "src"));
        return 0;
    }
    core->leaving = false;
    core->ops.may_leave(core->arg);
    return 0;
}

/* An sbd that cannot read the CIB resets its node. */
static bool would_blind_sbd(const cib_core_t *core, const char *schema)
{
    bool is_new = schema != NULL && g_strcmp0(schema, xml_get(core->cib, "validate-with")) != 0;

    return is_new && core->env->unreadable_schema != NULL
           && g_strcmp0(schema, core->env->unreadable_schema()) == 0;
}

static int start_upgrade(cib_core_t *core, const xmlNode *request, xmlNode **output)
{
    XML_AUTO xmlNode *scratch = xml_copy(core->cib);
    xmlNode *fresh = NULL;
    const char *newest = cib_upgrade_goal_of_cluster(core->cib, core->present);
    const char *goal = would_blind_sbd(core, newest) ? CIB_LATEST_SCHEMA : newest;
    int rc = core->env->upgrade != NULL ? core->env->upgrade(core->env->arg, scratch, goal, &fresh)
        : -EPROTONOSUPPORT;
    const char *schema = xml_get(fresh != NULL ? fresh : scratch, "validate-with");
    const char *origin = xml_get(request, "src");
    XML_AUTO xmlNode *message = xml_new("cib_upgrade");

    (void)output;
    xml_set(message, "t", "cib");
    xml_set(message, "cib_op", CIB_OP_UPGRADE);
    xml_set(message, "cib_delegated_from", origin);
    xml_set(message, "cib_clientid", xml_get(request, "cib_clientid"));
    xml_set(message, "cib_user", xml_get(request, "cib_user"));     /* whose rights every node checks */
    xml_set(message, "cib_callopt", xml_get(request, "cib_callopt"));
    xml_set(message, "cib_callid", xml_get(request, "cib_callid"));
    xml_set(message, "cib_durable", xml_get(request, "cib_durable"));
    if (rc == 0) {
        xml_set(message, "cib_schema_max", schema);
        rc = core_send(core, NULL, message);
    } else if (origin != NULL && !core_is_me(core, origin)) {
        xml_set(message, "cib_isreplyto", origin);
        xml_set_int(message, "cib_upgrade_rc", rc);
        core_send(core, origin, message);
    }
    xml_free(fresh);
    return rc;
}

/* Does this operation concern the manager rather than the document? Then *rc is its result. */
static bool manager_operation(cib_core_t *core, const char *op, const xmlNode *request, xmlNode **output,
                              int *rc)
{
    if (strcmp(op, CIB_OP_PRIMARY) == 0) {
        *rc = become_primary(core);
    } else if (strcmp(op, CIB_OP_SECONDARY) == 0 || strcmp(op, CIB_OP_SECONDARY_ALL) == 0) {
        *rc = become_secondary(core);
    } else if (strcmp(op, CIB_OP_IS_PRIMARY) == 0) {
        *rc = core->primary ? 0 : -EPERM;
    } else if (strcmp(op, CIB_OP_SYNC) == 0) {
        *rc = core_sync(core, request, true);
    } else if (strcmp(op, CIB_OP_SYNC_ONE) == 0) {
        *rc = core_sync(core, request, false);
    } else if (strcmp(op, CIB_OP_SHUTDOWN) == 0) {
        *rc = leave_request(core, request);
    } else if (strcmp(op, CIB_OP_PING) == 0) {
        *output = core_ping_response(core, request);
        *rc = 0;
    } else if (strcmp(op, CIB_OP_SCHEMAS) == 0) {
        const char *known = xml_get(xml_first(xml_first(request, "cib_calldata"), NULL), "version");
        const char *in_use = xml_get(core->cib, "validate-with");

        *output = core->env->schemas_after != NULL ? core->env->schemas_after(known, in_use) : NULL;
        *rc = *output != NULL ? 0 : -EPROTO;
    } else {
        return false;
    }
    return true;
}

/* ---- operations on the document ---- */

static bool sections_differ(const cib_core_t *core, const xmlNode *a, const xmlNode *b, const char *section)
{
    const xmlNode *x = section_find((xmlNode *)a, section), *y = section_find((xmlNode *)b, section);
    char *digest_x, *digest_y;
    bool differ;

    (void)core;
    if (x == NULL || y == NULL) {
        return x != y;
    }
    digest_x = xml_digest_v2(x, true, SPELLING_2_1_5);
    digest_y = xml_digest_v2(y, true, SPELLING_2_1_5);
    differ = strcmp(digest_x, digest_y) != 0;
    free(digest_x);
    free(digest_y);
    return differ;
}

static unsigned changed_sections(const cib_core_t *core, const xmlNode *old, const xmlNode *fresh)
{
    unsigned sections = 0;

    sections |= sections_differ(core, old, fresh, "nodes") ? CIB_CHANGED_NODES : 0;
    sections |= sections_differ(core, old, fresh, "alerts") ? CIB_CHANGED_ALERTS : 0;
    sections |= sections_differ(core, old, fresh, "status") ? CIB_CHANGED_STATUS : 0;
    return sections;
}

static void add_generation(const cib_core_t *core, xmlNode *message, const char *wrapper)
{
    xml_copy_attrs(xml_add(xml_add(message, wrapper), "generation_tuple"), core->cib);
}

static void notify_diff(cib_core_t *core, const struct cib_change *change, const struct cib_result *result)
{
    XML_AUTO xmlNode *message = xml_new("notify");

    xml_set(message, "t", "cib_notify");
    xml_set(message, "subt", CIB_NOTIFY_DIFF);
    xml_set(message, "cib_op", change->op);
    xml_set_int(message, "cib_rc", result->rc);
    xml_set(message, "cib_object_type", change->input != NULL ? xml_name(change->input) : "diff");
    xml_set(message, "cib_clientid", xml_get(change->message, "cib_clientid"));
    xml_set(message, "cib_clientname", change->client);
    xml_set(message, "cib_login", xml_get(change->message, "cib_login"));
    xml_set(message, "cib_agent", xml_get(change->message, "cib_agent"));
    add_generation(core, message, "cib_generation");
    if (change->input != NULL) {
        xml_add_copy(xml_add(message, "cib_update"), change->input);
    }
    xml_add_copy(xml_add(message, "cib_update_result"), result->patch);
    core->ops.notify(core->arg, CIB_NOTIFY_DIFF, message);
}

static void notify_refresh(cib_core_t *core, int rc, unsigned sections)
{
    XML_AUTO xmlNode *message = xml_new("notify-replace");

    xml_set(message, "t", "cib_notify");
    xml_set(message, "subt", CIB_NOTIFY_REFRESH);
    xml_set(message, "cib_op", CIB_OP_REPLACE);
    xml_set_int(message, "cib_rc", rc);
    xml_set_int(message, "cib_change_section", sections);
    add_generation(core, message, "cib-replace-generation");
    core->ops.notify(core->arg, CIB_NOTIFY_REFRESH, message);
}

/* Does a change reach into the part of the configuration at path, or create or delete what that is in? */
static bool change_touches(const xmlNode *change, const char *part)
{
    const char *path = xml_get(change, "path"), *operation = xml_get(change, "operation");
    bool whole = operation != NULL && (strcmp(operation, "create") == 0 || strcmp(operation, "delete") == 0);

    if (path == NULL) {
        return false;
    }
    return strstr(path, part) != NULL
        || (whole && (strcmp(path, "/cib") == 0 || strcmp(path, "/cib/configuration") == 0));
}

static bool patch_touches(const xmlNode *patch, const char *part)
{
    long long format = 1;

    if (xml_get_int(patch, "format", &format) != 0 || format != 2) {
        return true;
    }
    xml_foreach(change, patch, "change") {
        if (change_touches(change, part)) {
            return true;
        }
    }
    return false;
}

/* Such a result must go to disk. The counters and the patch follow upstream, since all copies must count
 * alike, and upstream overlooks some changes (cib.md §2.2). So the trees themselves are compared. Only the
 * daemons are trusted to stay within the section that they name. */
static bool changes_configuration(const cib_core_t *core, const struct cib_change *change,
                                  const struct cib_result *result)
{
    const xmlNode *before = result->in_place ? result->before : core->cib;
    const xmlNode *after = result->in_place ? core->cib : result->cib;

    if (result->config_changed) {
        return true;
    }
    if (before == NULL || after == NULL || (result->status_only && !core_is_administrator(change->message))) {
        return false;
    }
    return !core_same_root_settings(before, after)
        || !tree_equal(xml_first(before, "configuration"), xml_first(after, "configuration"));
}

/* A whole document that a CIB manager has sent. */
static bool is_copy(const struct cib_change *change)
{
    return strcmp(change->op, CIB_OP_REPLACE) == 0 && xml_get_true(change->message, "cib_update");
}

/* A successful change becomes the present state; refreshed tells which sections a replacement changed. */
static void activate(cib_core_t *core, const struct cib_change *change, struct cib_result *result,
                     const struct cib_version *was, unsigned *refreshed)
{
    bool replace = strcmp(change->op, CIB_OP_REPLACE) == 0;
    bool configured = changes_configuration(core, change, result);
    bool commit = strcmp(change->op, CIB_OP_COMMIT) == 0, has_all = false, stamped;
    struct cib_version is;

    replace = replace || (commit && transaction_replaces(change->input));
    if (replace && result->patch != NULL && result->in_place) {
        *refreshed = CIB_CHANGED_STATUS;
    } else if (replace && result->patch != NULL) {
        *refreshed = changed_sections(core, core->cib, result->cib != NULL ? result->cib : core->cib);
    } else if (strcmp(change->op, CIB_OP_ERASE) == 0 && result->patch != NULL) {
        *refreshed = CIB_CHANGED_NODES | CIB_CHANGED_ALERTS | CIB_CHANGED_STATUS;
    }
    if (configured || replace) {
        core_log_change(core, change, result, is_copy(change));
    }
    if (is_copy(change) && result->cib != NULL) {
        has_all = core_follow_copy(core, change->message, result->cib);
    }
    if (result->cib != NULL) {
        xml_free(core->cib);
        core->cib = result->cib;
        result->cib = NULL;
    }
    is = cib_version_of(core->cib, 0);
    stamped = !is_copy(change) && (configured || !core_same_epoch(was, &is)) &&
              core_is_administrator(change->message);
    if (stamped) {
        core_stamp_change(core, change->message);
    }
    if (stamped || configured || replace || (commit && !core_same_epoch(was, &is))) {
        core_write(core);
    }
    if (is_copy(change)) {
        calls_replaced(core, has_all);
    }
    if (commit && result->patch != NULL && core_is_me(core, change->origin)) {
        core_share_transaction(core, change->client);
    }
    if (result->patch != NULL && patch_touches(result->patch, "/crm_config")) {
        core->ops.options_changed(core->arg);
    }
    core_compare_later(core);
}

/* What was refused or only tried has changed nothing. */
static void check_unchanged(const cib_core_t *core, const struct cib_version *was, const char *op)
{
    struct cib_version is = cib_version_of(core->cib, 0);

    must_hold(cib_version_compare(was, &is) == 0,
              "version %lld.%lld.%lld became %lld.%lld.%lld by a %s that was not to change it",
              was->admin_epoch, was->epoch, was->num_updates, is.admin_epoch, is.epoch, is.num_updates, op);
}

static void execute_change(cib_core_t *core, const struct cib_change *change, struct cib_result *result)
{
    bool dry = (change->options & CIB_OPT_DRYRUN) != 0;
    struct cib_version was = cib_version_of(core->cib, 0);
    unsigned refreshed = 0;

    if (is_copy(change) && core->exchange.phase != PHASE_COPYING && core_outranks(core, change->message)) {
        log_info("Not taking the copy of %s: it lacks changes that count", change->origin);
        *result = (struct cib_result){.rc = -PCMK_ERR_OLD_DATA};
        return;
    }
    cib_perform(core->env, change, core->cib, result);
    if (result->rc == -PCMK_ERR_DIFF_RESYNC) {
        /* The patch is ahead of every copy. Upstream's clients take a wish for a newer copy as success. */
        result->rc = -PCMK_ERR_DIFF_FAILED;
    }
    if (result->rc == 0 && !dry) {
        activate(core, change, result, &was, &refreshed);
    } else {
        check_unchanged(core, &was, change->op);
    }
    if (!dry && !is_copy(change)) {
        core_log_refusal(change, result->rc);
    }
    if (dry || (change->options & CIB_OPT_INHIBIT_NOTIFY) != 0) {
        return;
    }
    if (result->patch != NULL) {
        notify_diff(core, change, result);
    }
    if (refreshed != 0) {
        notify_refresh(core, result->rc, refreshed);
    }
}

struct cib_change core_change_of(const struct cib_op *op, const xmlNode *request, bool privileged)
{
    bool update = xml_get_true(request, "cib_update");
    struct cib_change change = {
        .op = op->name, .section = xml_get(request, "cib_section"), .options = cib_request_options(request),
        .user = xml_get(request, "cib_user"), .privileged = privileged, .message = request,
        .input = cib_request_input(request), .origin = xml_get(request, "src"),
        .client = xml_get(request, "cib_clientname"),
        .keeps_comments = xml_get_true(request, "cib_keeps_comments"),
    };

    change.count_versions = !update && (change.options & CIB_OPT_INHIBIT_BCAST) == 0;
    return change;
}

/* The lowest feature set among the members that run upstream; NULL if there is none. It comes from the
 * document, so that all nodes see it change with the same message. */
static const char *upstream_features(const cib_core_t *core)
{
    const char *lowest = NULL;

    for (guint i = 0; i < core->exchange.members->len; i++) {
        const struct member *member = core->exchange.members->pdata[i];

        if (member->dialect == DIALECT_PLAIN) {
            const char *theirs = cib_feature_set_of_node(core->cib, member->name);

            lowest = lowest == NULL || feature_set_compare(theirs, lowest) < 0 ? theirs : lowest;
        }
    }
    return lowest;
}

static void execute_on_document(cib_core_t *core, const struct cib_op *op, const xmlNode *request,
                                bool privileged, struct cib_result *result)
{
    struct cib_change change = core_change_of(op, request, privileged);

    change.index = core->index;
    if (op->modifies) {
        change.upstream_features = upstream_features(core);
        execute_change(core, &change, result);
    } else {
        cib_perform(core->env, &change, core->cib, result);
    }
}

static xmlNode *readable_copy(const cib_core_t *core, const char *user)
{
    return acl_applies(core->env, core->cib, user) ? acl_filtered_copy(core->env, core->cib, core->cib, user)
                                                   : xml_copy(core->cib);
}

/* Execute request; the reply is the caller's. NULL when there is nothing to reply. */
static xmlNode *execute(cib_core_t *core, const struct cib_op *op, const xmlNode *request, bool privileged)
{
    struct cib_result result = {0};
    xmlNode *reply;

    if (core->status != 0) {
        result.rc = core->status;
        result.output = readable_copy(core, xml_get(request, "cib_user"));
    } else if (op->privileged && !privileged) {
        result.rc = -EACCES;
    } else if (strcmp(op->name, CIB_OP_UPGRADE) == 0 && xml_get(request, "cib_schema_max") == NULL) {
        result.rc = start_upgrade(core, request, &result.output);
        if (result.rc == 0) {
            return NULL;        /* the second message is answered */
        }
    } else if (!manager_operation(core, op->name, request, &result.output, &result.rc)) {
        execute_on_document(core, op, request, privileged, &result);
    }
    reply = core_reply_new(request, result.rc, result.output);
    result.output = NULL;
    cib_result_clear(&result);
    return reply;
}

int core_execute_copy(cib_core_t *core, const xmlNode *message)
{
    XML_AUTO xmlNode *reply = execute(core, cib_op_find(CIB_OP_REPLACE), message, true);

    return xml_int_or(reply, "cib_rc", 0);
}

/* As execute(), but NULL also when the reply to a client of this node waits for the disks. */
static xmlNode *execute_durably(cib_core_t *core, const struct cib_op *op, const xmlNode *request,
                                bool privileged, bool own_client)
{
    uint64_t mark = core->stamp.marks[0];
    struct cib_version was = cib_version_of(core->cib, 0);
    XML_AUTO xmlNode *reply = execute(core, op, request, privileged);
    struct cib_version is = cib_version_of(core->cib, 0);
    enum effect effect = cib_version_compare(&was, &is) != 0 ? EFFECT_STATUS : EFFECT_NONE;

    effect = core->stamp.marks[0] != mark ? EFFECT_CONFIGURATION : effect;
    if (reply != NULL && own_client && calls_begin(core, request, reply, effect)) {
        return NULL;
    }
    return g_steal_pointer(&reply);
}

/* ---- requests of local clients ---- */

static void execute_for_client(cib_core_t *core, const struct cib_op *op, const xmlNode *request,
                               bool privileged)
{
    XML_AUTO xmlNode *reply = op->modifies ? execute_durably(core, op, request, privileged, true)
                                           : execute(core, op, request, privileged);

    if (reply != NULL) {
        core_reply_to_client(core, request, reply);
    }
}

/* Nodes of one spelling would apply a patch whose digest those of the other refuse. So where the two differ,
 * the digest is checked here and left out. A patch that fails here keeps it, and fails everywhere. */
static void settle_patch_digest(cib_core_t *core, xmlNode *request)
{
    xmlNode *patch = (xmlNode *)cib_request_input(request);
    XML_AUTO xmlNode *trial = NULL;

    if (xml_get(patch, "digest") == NULL) {
        return;
    }
    trial = xml_copy(core->cib);
    if (patch_apply(trial, patch, true) == 0 && xml_spellings_differ(trial)) {
        xml_unset(patch, "digest");
    }
}

/* A file that was saved under a later DC would raise the feature set, and older members would refuse it. */
static void settle_mark(const cib_core_t *core, xmlNode *request)
{
    xmlNode *input = (xmlNode *)cib_request_input(request);
    const char *present = xml_get(core->cib, "crm_feature_set");

    if (xml_is(input, "cib") && generation_followed(xml_get(input, "crm_feature_set"))) {
        cib_lower_mark(input, feature_set_compare(present, CRM_FEATURE_SET) > 0 ? present : CRM_FEATURE_SET);
    }
}

static void collect_lossy(xmlNode *node, GPtrArray *attributes)
{
    for (xmlAttr *attr = node->properties; attr != NULL; attr = attr->next) {
        if (xml_substitutes_change_digest(xml_attr_value(attr))) {
            g_ptr_array_add(attributes, attr);
        }
    }
    xml_foreach(child, node, NULL) {
        collect_lossy(child, attributes);
    }
}

/* Members that write substitutes could not store the CIB any more with some values (cib.md §5.1). Where there
 * may be such members, a new value of that kind gets the substitutes here. One that the CIB has stays: to
 * change it could restart a resource. */
static void settle_values(const cib_core_t *core, xmlNode *request)
{
    g_autoptr(GPtrArray) given = g_ptr_array_new(), present = g_ptr_array_new();
    g_autoptr(GHashTable) known = NULL;

    collect_lossy(request, given);
    if (given->len == 0 || generation_has(xml_get(core->cib, "crm_feature_set"), TRAIT_NEW_SPELLING)) {
        return;
    }
    collect_lossy(core->cib, present);
    known = g_hash_table_new(g_str_hash, g_str_equal);
    for (guint i = 0; i < present->len; i++) {
        g_hash_table_add(known, (char *)xml_attr_value(present->pdata[i]));
    }
    for (guint i = 0; i < given->len; i++) {
        const xmlAttr *attr = given->pdata[i];

        if (!g_hash_table_contains(known, xml_attr_value(attr))) {
            xml_set_substituted(attr->parent, (const char *)attr->name, xml_attr_value(attr));
        }
    }
}

static void forward(cib_core_t *core, const struct cib_op *op, xmlNode *request, const char *host)
{
    int rc;

    xml_set(request, "cib_delegated_from", core->own_name);
    if (strcmp(op->name, CIB_OP_APPLY_DIFF) == 0) {
        settle_patch_digest(core, request);
    } else if (strcmp(op->name, CIB_OP_REPLACE) == 0) {
        settle_mark(core, request);
    }
    if (op->modifies && op->fn != NULL) {
        settle_values(core, request);
        if (core_is_administrator(request) && !section_is_status(xml_get(request, "cib_section"))) {
            commit_name_term(core, request);
        }
    }
    rc = core_send(core, host, request);
    if (rc != 0) {
        XML_AUTO xmlNode *reply = core_reply_new(request, rc, NULL);

        core_reply_to_client(core, request, reply);
    }
}

static bool is_op(const struct cib_op *op, const char *name)
{
    return strcmp(op->name, name) == 0;
}

/* Which requests are executed here and now; the others when the process group delivers them. */
static bool is_local(const cib_core_t *core, const struct cib_op *op, const char *host)
{
    if (core->alone || is_op(op, CIB_OP_PRIMARY) || is_op(op, CIB_OP_SECONDARY) ||
        is_op(op, CIB_OP_SCHEMAS)) {
        return true;
    }
    return !op->modifies && (host == NULL || *host == '\0' || core_is_me(core, host));
}

/* The root of a CIB can be anywhere in a request: as its input, in a patch, or in a transaction. */
static const char *schema_that_blinds_sbd(const cib_core_t *core, const xmlNode *part)
{
    const char *schema = xml_get(part, "validate-with");

    if (xml_is(part, "cib")) {
        return would_blind_sbd(core, schema) ? schema : NULL;
    }
    xml_foreach(child, part, NULL) {
        schema = schema_that_blinds_sbd(core, child);
        if (schema != NULL) {
            return schema;
        }
    }
    return NULL;
}

/* False: the client has got a refusal. */
static bool admit(cib_core_t *core, const struct cib_op *op, const xmlNode *request, bool privileged)
{
    struct cib_change change = core_change_of(op, request, privileged);
    g_autofree char *why = NULL;
    int rc = acl_admit(core->env, &change, core->cib, &why);
    const char *schema = rc == 0 ? schema_that_blinds_sbd(core, request) : NULL;

    if (schema != NULL) {
        why = g_strdup_printf("sbd on %s cannot read the schema %s, and would reset the node. Use "
                              CIB_LATEST_SCHEMA, core->own_name, schema);
        rc = -EINVAL;
    }
    if (rc != 0) {
        log_warn("Refusing a change of client %s: %s", change.client, why);
        cib_core_refuse(core, request, rc, why);
    }
    return rc == 0;
}

void cib_core_request(cib_core_t *core, xmlNode *request, bool privileged)
{
    static const char *const managers_only[] = {
        "cib_term_exchange", "cib_step", "cib_copy_stamp_7", "cib_term_id", "cib_keeps_comments",
    };
    const char *name = xml_get(request, "cib_op"), *host = xml_get(request, "cib_host");
    const struct cib_op *op = cib_op_find(name);

    if (op == NULL) {
        log_err("Ignoring request for unknown operation %s of client %s", name != NULL ? name : "(none)",
                xml_get(request, "cib_clientname"));
        return;
    }
    if ((cib_request_options(request) & CIB_OPT_TRANSACTION) != 0) {
        /* some generations would execute it, and others drop it */
        cib_core_refuse(core, request, -EINVAL,
                        "The request is marked as part of a transaction, but is in none");
        return;
    }
    if (is_op(op, CIB_OP_COMMIT)) {
        transaction_adopt(request);
    }
    xml_set(request, "src", core->own_name);
    for (size_t i = 0; i < G_N_ELEMENTS(managers_only); i++) {
        xml_unset(request, managers_only[i]);
    }
    if (op->modifies && op->fn != NULL) {
        /* changed by one node alone the copies would differ, and nobody would reply */
        xml_unset(request, "cib_host");
        host = NULL;
    }
    if ((is_op(op, CIB_OP_CREATE) || is_op(op, CIB_OP_COMMIT)) && exchange_all_keep_comments(core)) {
        /* The client's node decides for all, so that no copy gets what another refuses. */
        xml_set(request, "cib_keeps_comments", "true");
    }
    if (core->alone && is_op(op, CIB_OP_UPGRADE) && xml_get(request, "cib_schema_max") == NULL) {
        xml_set(request, "cib_schema_max", cib_upgrade_goal(core->cib));
    }
    if (op->modifies && !admit(core, op, request, privileged)) {
        return;
    }
    if (is_local(core, op, host)) {
        execute_for_client(core, op, request, privileged);
    } else if (op->privileged && !privileged) {
        XML_AUTO xmlNode *reply = core_reply_new(request, -EACCES, NULL);

        core_reply_to_client(core, request, reply);
    } else {
        forward(core, op, request, (host != NULL && *host == '\0') ? NULL : host);
    }
}

/* ---- messages of peers ---- */

struct peer_plan {
    bool execute, reply_to_client, reply_to_peer, pass_on;
};

static void plan_upgrade(cib_core_t *core, xmlNode *message, struct peer_plan *plan)
{
    const char *result = xml_get(message, "cib_upgrade_rc");
    bool for_me = core_is_me(core, xml_get(message, "cib_isreplyto"));

    if (result != NULL) {
        xml_set(message, "cib_rc", result);
        plan->pass_on = for_me;
    } else if (xml_get(message, "cib_schema_max") != NULL || core->primary) {
        plan->execute = true;
    }
}

/* The first row of the table that fits decides (cib.md §3.7). */
static void plan_message(cib_core_t *core, const struct cib_op *op, xmlNode *message, struct peer_plan *plan)
{
    const char *host = xml_get(message, "cib_host"), *reply_to = xml_get(message, "cib_isreplyto");
    bool for_me = core_is_me(core, reply_to), is_replace = strcmp(op->name, CIB_OP_REPLACE) == 0;

    host = (host != NULL && *host == '\0') ? NULL : host;
    if (is_replace && reply_to != NULL) {
        xml_set(message, "cib_delegated_from", reply_to);
    } else if (strcmp(op->name, CIB_OP_PING) == 0 && for_me) {
        core_ping_result(core, message);
        return;
    } else if (strcmp(op->name, CIB_OP_UPGRADE) == 0) {
        plan_upgrade(core, message, plan);
        return;
    } else if (!is_replace && xml_get_true(message, "cib_update")) {
        log_warn("Ignoring an update of the kind ancient peers send from %s", xml_get(message, "src"));
        return;
    } else if (for_me && op->modifies) {
        return;
    } else if (strcmp(op->name, CIB_OP_SHUTDOWN) == 0) {
        plan->execute = true;
        plan->reply_to_peer = (reply_to == NULL);
        return;
    } else if (for_me) {
        plan->pass_on = true;
        return;
    } else if (host != NULL && !core_is_me(core, host)) {
        return;
    } else if (host != NULL || strcmp(op->name, CIB_OP_PING) == 0) {
        plan->reply_to_peer = !op->modifies;
    }
    plan->execute = true;
}

static void execute_for_peer(cib_core_t *core, const struct cib_op *op, xmlNode *message, const char *from,
                             const struct peer_plan *plan)
{
    bool mine = core_is_me(core, xml_get(message, "cib_delegated_from"));
    XML_AUTO xmlNode *reply = execute_durably(core, op, message, true, mine);

    if (reply == NULL) {
        return;
    }
    if (strcmp(op->name, CIB_OP_REPLACE) == 0 && xml_get_true(message, "cib_update")) {
        core_copy_came(core, message, xml_int_or(reply, "cib_rc", 0));
    }
    if (plan->reply_to_peer && !core_is_me(core, from)) {
        reply_to_peer(core, from, reply);
    } else if (plan->reply_to_peer
               && (strcmp(op->name, CIB_OP_PING) == 0 || strcmp(op->name, CIB_OP_SHUTDOWN) == 0)) {
        reply_to_peer(core, from, reply);
    } else if (mine) {
        core_reply_to_client(core, message, reply);
    }
}

void core_deliver(cib_core_t *core, xmlNode *message)
{
    const char *name = xml_get(message, "cib_op"), *from = xml_get(message, "src");
    const struct cib_op *op = cib_op_find(name);
    struct peer_plan plan = {0};

    if (op == NULL) {
        log_err("Ignoring message for unknown operation %s from %s", name != NULL ? name : "(none)",
                from != NULL ? from : "an unknown node");
        return;
    }
    if (exchange_take(core, message) || commit_take(core, message)) {
        return;
    }
    plan_message(core, op, message, &plan);
    if (plan.pass_on) {
        core_reply_to_client(core, message, message);
    } else if (plan.execute) {
        execute_for_peer(core, op, message, from, &plan);
    }
    if (is_op(op, CIB_OP_MODIFY) && g_strcmp0(xml_get(message, "cib_clientname"), "pacemaker-based") == 0) {
        calls_review(core);     /* a notice may be out of date when it arrives */
    }
}

void cib_core_peer_message(cib_core_t *core, const char *from, xmlNode *message)
{
    xml_unset(message, "src");
    xml_set(message, "src", from);
    if (!exchange_defers(core, message)) {
        core_deliver(core, message);
    }
}
