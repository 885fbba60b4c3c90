/* When an administrator's command gets its reply (doc/design/cib-stamps.md). Pure.
 *
 * A change is made when it is delivered; only its reply waits. Agents change the configuration because a node
 * is in trouble, so a change that is in effect is a success, and a disk in trouble holds up one command at
 * most. The reply has a warning unless the change is committed on a majority of the disks. */
#include "config.h"
#include "cib/replication/core_private.h"

#include <limits.h>
#include <string.h>
#include "cib/cib_client.h"
#include "cib/document/ops.h"
#include "lib/common/log.h"
#include "lib/common/results.h"

#define MAX_WAITING 10000u
#define TICK_MS 250u
#define UNCOMMITTED LLONG_MAX

struct call {
    xmlNode *reply;
    uint64_t mark;  /* that the change left */
    uint64_t write; /* of this node that has it */
    long long step; /* of the present term that committed it */
    unsigned ticks; /* until it waits no longer */
    bool strict;    /* the client wants a failure in place of the warning */
};

static void call_free(gpointer data)
{
    xml_free(((struct call *)data)->reply);
    g_free(data);
}

void calls_clear(cib_core_t *core)
{
    g_queue_clear_full(&core->calls, call_free);
}

void cib_core_ask(xmlNode *request)
{
    const struct cib_op *op = cib_op_find(xml_get(request, "cib_op"));
    bool strict = g_strcmp0(xml_get(request, "cib_durable"), "required") == 0;
    bool changes_document = op != NULL && op->modifies && strcmp(op->name, CIB_OP_PRIMARY) != 0;

    xml_unset(request, "cib_durable");
    if (changes_document && (cib_request_options(request) & (CIB_OPT_DISCARD_REPLY | CIB_OPT_DRYRUN)) == 0) {
        xml_set(request, "cib_durable", strict ? "required" : "wanted");
    }
}

/* ---- who has a change ---- */

/* Managers without stamps confirm nothing. Where a majority depends on them, they are trusted to write. */
static bool rests_on_trust(const cib_core_t *core)
{
    unsigned long long votes = 0;

    for (guint i = 0; i < core->exchange.members->len; i++) {
        const struct member *member = core->exchange.members->pdata[i];

        votes += member->in_term || member->dialect == DIALECT_PLAIN ? member->votes : 0;
    }
    return core->alone || (core->exchange.phase == PHASE_SETTLED && !commit_in_majority(core) &&
                           stamp_is_majority(votes, core->exchange.total));
}

static bool is_durable(const cib_core_t *core, const struct call *call)
{
    return rests_on_trust(core) ? core->written >= call->write : commit_is_saved(core, call->step, false);
}

/* An exchange that is under way may end in a majority. */
static bool may_become_durable(const cib_core_t *core, const struct call *call)
{
    if (core->exchange.phase != PHASE_SETTLED) {
        return !core->alone;
    }
    return commit_is_saved(core, call->step, true) && (call->step != UNCOMMITTED || commit_has_quorum(core));
}

/* write: the last of this node's own that counts */
static bool has_all_changes(const cib_core_t *core, const char *node, uint64_t write)
{
    const struct member *member = exchange_member(core, node);

    if (core_is_me(core, node)) {
        return core->written >= write;
    }
    return member != NULL &&
           (member->dialect == DIALECT_PLAIN || (member->in_term && member->saved >= core->exchange.step));
}

static void add_if_lacking(const cib_core_t *core, GPtrArray *names, const char *node, uint64_t write)
{
    if (node != NULL && !has_all_changes(core, node, write) &&
        !g_ptr_array_find_with_equal_func(names, node, g_str_equal, NULL)) {
        g_ptr_array_add(names, (char *)node);
    }
}

static gint compare_names(gconstpointer a, gconstpointer b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

/* Their names in order, with commas between them, for g_free(). */
static char *lacking_nodes(const cib_core_t *core, uint64_t write)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new();

    xml_foreach(node, section_find(core->cib, "nodes"), "node") {
        if (!core->alone && g_strcmp0(xml_get(node, "type"), "remote") != 0) {
            add_if_lacking(core, names, xml_get(node, "uname"), write);
        }
    }
    for (guint i = 0; i < core->exchange.members->len; i++) {
        add_if_lacking(core, names, ((const struct member *)core->exchange.members->pdata[i])->name, write);
    }
    add_if_lacking(core, names, core->own_name, write);
    g_ptr_array_sort(names, compare_names);
    g_ptr_array_add(names, NULL);
    return g_strjoinv(", ", (char **)names->pdata);
}

/* ---- the notice in the status ---- */

/* The node whose client was warned keeps its notice current. When all changes are on a majority of the disks,
 * one node removes all notices, since a node that has written one may be gone. */
static void update_notices(cib_core_t *core)
{
    bool ended = commit_is_saved(core, core->exchange.step, false) ||
                 (rests_on_trust(core) && core->written >= core->writes);

    if (ended) {
        g_clear_pointer(&core->warned_of, g_free);
    }
    if (core->warned_of != NULL && core->exchange.phase == PHASE_SETTLED && core->calls.length == 0) {
        g_autofree char *nodes = lacking_nodes(core, core->writes);

        if (strcmp(nodes, core->warned_of) != 0 &&
            core_set_notice(core, "cib_unreplicated", "nodes", nodes)) {
            g_free(core->warned_of);
            core->warned_of = g_steal_pointer(&nodes);
        }
    }
    if (ended && exchange_leads(core)) {
        core_remove_notices(core, NULL, "cib_unreplicated");
    }
}

/* ---- replies ---- */

/* rc: for a client that wants a failure in place of the warning. */
static void warn_client(cib_core_t *core, struct call *call, int rc, const char *why)
{
    if (call->strict) {
        xml_free(xml_first(call->reply, "cib_calldata"));
        xml_add_taken(xml_add(call->reply, "cib_calldata"), core_failure_new(call->reply, why));
        xml_set_int(call->reply, "cib_rc", rc);
    } else {
        xml_set(call->reply, "cib_warning", why);
    }
    core_reply_to_client(core, call->reply, call->reply);
}

static void answer(cib_core_t *core, struct call *call)
{
    g_autofree char *nodes = NULL, *text = NULL;

    if (is_durable(core, call)) {
        core_reply_to_client(core, call->reply, call->reply);
        return;
    }
    nodes = lacking_nodes(core, call->write);
    text = g_strdup_printf("The change is in effect, but not known to be durable: %s%s",
                           *nodes != '\0'             ? "it is not on the disks of "
                           : commit_in_majority(core) ? "the cluster has no quorum"
                                                      : "Pacemaker runs on too few nodes",
                           nodes);
    if (core->warned_of == NULL || call->strict) {
        log_warn("%s", text);
    }
    if (core->warned_of == NULL) {
        core->warned_of = g_strdup("?");
    }
    warn_client(core, call, core->written < call->write ? -PCMK_ERR_CIB_SAVE : -PCMK_ERR_NO_QUORUM, text);
}

/* The own disk is waited for in any case, so that even a node that is alone keeps the change over a power
 * failure. */
static bool waits(const cib_core_t *core, const struct call *call)
{
    if (call->ticks == 0) {
        return false;
    }
    if (core->written < call->write && !core->behind) {
        return true;
    }
    return !is_durable(core, call) && (call->strict || may_become_durable(core, call));
}

void calls_review(cib_core_t *core)
{
    for (GList *item = core->calls.head, *next; item != NULL; item = next) {
        struct call *call = item->data;

        next = item->next;
        if (call->step == UNCOMMITTED) {
            commit_request(core);
        }
        if (!waits(core, call)) {
            g_queue_delete_link(&core->calls, item);
            answer(core, call);
            call_free(call);
        }
    }
    update_notices(core);
}

/* ---- events ---- */

static void mark_disks_behind(cib_core_t *core, const struct call *call)
{
    long long awaited = call->step != UNCOMMITTED ? call->step : 0;

    core->behind = core->behind || core->written < call->write;
    for (guint i = 0; core->exchange.phase == PHASE_SETTLED && i < core->exchange.members->len; i++) {
        struct member *member = core->exchange.members->pdata[i];

        member->behind = member->behind || (member->in_term && member->saved < awaited);
    }
}

void calls_timer(cib_core_t *core)
{
    for (const GList *item = core->calls.head; item != NULL; item = item->next) {
        struct call *call = item->data;

        if (--call->ticks == 0) {
            mark_disks_behind(core, call);
        }
    }
    calls_review(core);
    if (core->calls.length > 0) {
        core->ops.arm_timer(core->arg, CIB_TIMER_COMMIT, TICK_MS);
    }
}

/* A request that changes nothing may repeat one that got a warning, on any node: it is no safer than that.
 * One that names the status waits only if it has changed the configuration all the same, as an erase does. */
bool calls_begin(cib_core_t *core, const xmlNode *request, const xmlNode *reply, enum effect effect)
{
    const char *durable = xml_get(request, "cib_durable");
    bool repeats = effect == EFFECT_NONE && xml_int_or(reply, "cib_rc", 0) == 0 &&
                   !section_is_status(xml_get(request, "cib_section")) &&
                   (core->alone ? core->behind : !stamp_is_acknowledged(&core->stamp));
    bool committed = core->exchange.phase == PHASE_SETTLED && core->exchange.committed > 0 &&
                     core->exchange.committed == core->exchange.step;
    struct call *call;

    if (durable == NULL || !(effect == EFFECT_CONFIGURATION || repeats)) {
        return false;
    }
    call = g_new(struct call, 1);
    *call = (struct call){.reply = xml_copy(reply),
                          .mark = core->stamp.marks[0],
                          .write = core->writes,
                          .step = committed ? core->exchange.step : UNCOMMITTED,
                          .strict = strcmp(durable, "required") == 0};
    if (core->calls.length < MAX_WAITING) {
        call->ticks = (call->strict ? CIB_STRICT_PATIENCE_MS : CIB_COMMIT_PATIENCE_MS) / TICK_MS;
    }
    if (core->calls.length == 0) {
        core->ops.arm_timer(core->arg, CIB_TIMER_COMMIT, TICK_MS);
    }
    g_queue_push_tail(&core->calls, call);
    if (core->exchange.phase == PHASE_OUT && !core->alone) {
        exchange_again(core);
    }
    calls_review(core);
    return true;
}

void calls_committed(cib_core_t *core)
{
    for (const GList *item = core->calls.head; item != NULL; item = item->next) {
        struct call *call = item->data;

        call->step = MIN(call->step, core->exchange.step);
    }
}

void calls_term_begins(cib_core_t *core)
{
    for (const GList *item = core->calls.head; item != NULL; item = item->next) {
        ((struct call *)item->data)->step = UNCOMMITTED;
    }
    calls_review(core);
}

/* A copy without the mark may have the change all the same: a request that is delivered during an exchange is
 * executed on both sides, and leaves another mark on each. So the command does not fail. */
void calls_replaced(cib_core_t *core, bool has_all)
{
    static const char doubt[] =
        "The change was made, but another node's copy has replaced this one and may lack it";

    for (GList *item = core->calls.head, *next; item != NULL; item = next) {
        struct call *call = item->data;

        next = item->next;
        if (stamp_has_mark(&core->stamp, call->mark)) {
            continue;
        }
        if (has_all) { /* its node made the same change after another history */
            log_info("Another node's copy has replaced this one, and has the change that awaits its reply");
            call->mark = core->stamp.marks[0];
            call->write = core->writes;
            call->step = UNCOMMITTED;
        } else {
            g_queue_delete_link(&core->calls, item);
            log_warn("%s", doubt);
            warn_client(core, call, -PCMK_ERR_NO_QUORUM, doubt);
            call_free(call);
        }
    }
}
