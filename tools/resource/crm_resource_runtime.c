/* crm_resource: requests to the controller: forgetting history, and injecting failures. */
#include "config.h"
#include "pengine/primitives.h"
#include "tools/resource/crm_resource.h"

#include <errno.h>
#include <string.h>

#include "pacemaker/attrd/attrd_client.h"
#include "lib/common/config/left_running.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/xml/xml.h"
#include "pengine/inspect.h"
#include "tools/resource/controller_rsc.h"
#include "tools/status/status.h"

#define REPLY_TIMEOUT_MS 60000

struct forget {
    struct res *r;
    controller_client_t *controller;   /* NULL: working on a file */
    unsigned replies;                  /* expected */
    bool failures_only;
    bool dry_run;
    GHashTable *cleaned;               /* of cleaned_key() */
};

static bool operation_matches(const struct res *r, const xmlNode *op)
{
    const char *key = xml_get(op, "operation_key"), *rsc, *task;
    uint32_t interval;

    if (r->o.operation == NULL) {
        return true;
    }
    if (!pe_parse_op_key(r->s, key != NULL ? key : xml_id(op), &rsc, &task, &interval) ||
        strcmp(task, r->o.operation) != 0) {
        return false;
    }
    return interval_parse(r->o.interval, NULL) == interval;
}

static bool has_failure(const struct res *r, const pe_rsc *rsc, const pe_node *n)
{
    struct controller_rsc c = controller_rsc_of(rsc);

    for (uint32_t i = 0; i < r->s->n_failed; i++) {
        const struct pe_failed_op *f = &r->s->failed[i];

        if (strcasecmp(f->node, n->name) == 0 &&
            (strcmp(f->rsc_id, c.id) == 0 || strcmp(f->rsc_id, rsc->id) == 0) &&
            operation_matches(r, f->xml)) {
            return true;
        }
    }
    return false;
}

static int forget_on(struct forget *f, pe_rsc *rsc, pe_node *n)
{
    struct res *r = f->r;
    struct controller_rsc c = controller_rsc_of(rsc);
    int rc;

    if (f->dry_run) {
        out_info(r->out, "Dry run: skipping clean-up of %s on %s due to CIB_file", rsc->id, n->name);
        return 0;
    }
    rc = attrd_client_clear_failures(n->name, c.id, r->o.operation, r->o.interval, NULL,
                                     n->type == PE_REMOTE ? ATTRD_REMOTE : ATTRD_NONE);
    if (rc != 0) {
        out_tool_err(r->out, "Unable to clean up %s failures on %s: %s", rsc->id, n->name, pcmk_strerror(rc));
        return rc;
    }
    if (!f->failures_only || has_failure(r, rsc, n)) {
        rc = n->online ? controller_forget(f->controller, n->name, router_of(n), &c)
                       : controller_forget_offline(f->controller, n->name, &c);
        f->replies += rc == 0;
    }
    if (rc != 0) {
        out_tool_err(r->out, "Cleaned %s failures on %s, but unable to clean history: %s",
                     rsc->id, n->name, pcmk_strerror(rc));
    } else {
        out_info(r->out, "Cleaned up %s on %s", rsc->id, n->name);
    }
    return rc;
}

/* The instances of an anonymous clone share their name in the history, and their fail counts. */
static char *cleaned_key(const pe_rsc *rsc, const pe_node *n)
{
    return g_strdup_printf("%s %s", controller_rsc_of(rsc).id, n->name);
}

static bool has_history(const struct forget *f, pe_rsc *rsc, pe_node *n)
{
    return pe_known_on(rsc, n);
}

/* As with resource-discovery=never, or after the history alone was erased. */
static bool has_only_fail_count(const struct forget *f, pe_rsc *rsc, pe_node *n)
{
    g_autofree char *key = cleaned_key(rsc, n);

    return !g_hash_table_contains(f->cleaned, key) && pe_fail_count(f->r->s, rsc, n, NULL, 0, NULL) > 0;
}

/* To forget on an offline node is to say that nothing runs there, so such a node has to be named. */
static int forget_where(struct forget *f, const GPtrArray *primitives,
                        bool (*is_due)(const struct forget *f, pe_rsc *rsc, pe_node *n))
{
    const struct pe_node_vec *nodes = &f->r->s->nodes;
    int rc = 0;

    for (guint i = 0; i < primitives->len; i++) {
        for (uint32_t k = 0; k < nodes->n && rc == 0; k++) {
            if (nodes->v[k]->online && is_due(f, primitives->pdata[i], nodes->v[k])) {
                g_hash_table_add(f->cleaned, cleaned_key(primitives->pdata[i], nodes->v[k]));
                rc = forget_on(f, primitives->pdata[i], nodes->v[k]);
            }
        }
    }
    return rc;
}

static int forget_resource(struct forget *f, pe_rsc *rsc)
{
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();
    int rc = 0;

    pe_add_primitives(rsc, primitives);
    if (f->r->node != NULL) {
        for (guint i = 0; i < primitives->len && rc == 0; i++) {
            rc = forget_on(f, primitives->pdata[i], f->r->node);
        }
        return rc;
    }
    f->cleaned = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    rc = forget_where(f, primitives, has_history);
    if (rc == 0) {
        rc = forget_where(f, primitives, has_only_fail_count);
    }
    g_clear_pointer(&f->cleaned, g_hash_table_unref);
    return rc;
}

static void got_reply(unsigned remaining, void *arg)
{
    struct res *r = arg;

    out_info(r->out, "... got reply%s", remaining == 0 ? " (done)" : "");
}

static crm_exit_t wait_replies(struct forget *f)
{
    unsigned n = f->replies;
    int rc;

    if (n == 0) {
        return CRM_EX_OK;
    }
    out_info(f->r->out, "Waiting for %u repl%s from the controller", n, n == 1 ? "y" : "ies");
    rc = controller_wait(f->controller, n, REPLY_TIMEOUT_MS, got_reply, f->r);
    if (rc == -ETIMEDOUT) {
        out_tool_err(f->r->out, "Aborting because no messages received in %d seconds",
                     REPLY_TIMEOUT_MS / 1000);
    } else if (rc == -EACCES) {
        out_tool_err(f->r->out, "The controller has refused the request of user %s: %s", g_get_user_name(),
                     pcmk_strerror(rc));
    }
    return pcmk_rc_to_exit(rc);
}

/* A command on a file or a shadow copy must not reach the live cluster. */
static crm_exit_t forget_open(struct forget *f)
{
    struct res *r = f->r;
    int rc = 0;

    f->dry_run = !cib_is_daemon(r->cib);
    if (!f->dry_run) {
        f->controller = controller_open("crmd", program_name(), r->out, &rc);
        if (f->controller == NULL) {
            return CRM_EX_DISCONNECT;
        }
    }
    return CRM_EX_OK;
}

static crm_exit_t forget_close(struct forget *f, int rc)
{
    crm_exit_t status = pcmk_rc_to_exit(rc);

    if (rc == 0 && f->controller != NULL) {
        status = wait_replies(f);
    }
    controller_close(f->controller);
    return status;
}

/* Fail counts of all resources, on the node that was named or on all nodes. 0 or -errno. */
static int clear_failures(const struct res *r, const char *operation, const char *interval)
{
    bool remote = r->node != NULL && r->node->type == PE_REMOTE;
    const char *node = r->node != NULL ? r->node->name : NULL;

    return attrd_client_clear_failures(node, NULL, operation, interval, NULL,
                                       remote ? ATTRD_REMOTE : ATTRD_NONE);
}

static int forget_all(struct forget *f)
{
    struct res *r = f->r;
    const char *where = r->node != NULL ? r->node->name : "all nodes";
    int rc;

    if (f->dry_run) {
        out_info(r->out, "Dry run: skipping clean-up of %s due to CIB_file", where);
        return 0;
    }
    rc = clear_failures(r, r->o.operation, r->o.interval);
    if (rc != 0) {
        out_tool_err(r->out, "Unable to clean up all failures: %s", pcmk_strerror(rc));
        return rc;
    }
    for (uint32_t i = 0; i < r->s->n_failed && rc == 0; i++) {
        const struct pe_failed_op *failed = &r->s->failed[i];
        pe_node *n = pe_node_by_name(r->s, failed->node);
        pe_rsc *rsc = pe_rsc_by_id(r->s, failed->rsc_id);

        if (n == NULL || rsc == NULL || !n->online || (r->node != NULL && r->node != n) ||
            !operation_matches(r, failed->xml)) {
            continue;
        }
        struct controller_rsc c = controller_rsc_of(rsc);

        rc = controller_forget(f->controller, n->name, router_of(n), &c);
        f->replies += rc == 0;
    }
    if (rc == 0) {
        out_info(r->out, "Cleaned up all resources on %s", where);
    }
    return rc;
}

crm_exit_t res_cmd_cleanup(struct res *r)
{
    struct forget f = {.r = r, .failures_only = true};
    crm_exit_t status = forget_open(&f);
    int rc;

    if (status != CRM_EX_OK) {
        return status;
    }
    if (r->rsc != NULL) {
        pe_rsc *rsc = r->o.force ? r->rsc : pe_top(r->rsc);

        rc = forget_resource(&f, rsc);
        if (rc == 0) {
            res_show_checks(r, rsc);
        }
    } else {
        rc = forget_all(&f);
    }
    return forget_close(&f, rc);
}

/* The record of a service that was left running outlasts its resource. */
bool res_names_left_service(const struct res *r)
{
    for (uint32_t i = 0; r->node != nullptr && !r->node->online && i < r->node->attrs.n; i++) {
        const char *attribute = r->node->attrs.pairs[i].name;

        if (left_running_is(attribute) && left_running_is_for(attribute, r->o.resource)) {
            return true;
        }
    }
    return false;
}

static int forget_left_service(struct forget *f)
{
    const struct res *r = f->r;
    const struct controller_rsc c = {.id = r->o.resource};

    if (f->dry_run) {
        out_info(r->out, "Dry run: skipping clean-up of %s on %s due to CIB_file", c.id, r->node->name);
        return 0;
    }
    int rc = controller_forget_offline(f->controller, r->node->name, &c);

    if (rc != 0) {
        out_tool_err(r->out, "Unable to clean up %s on %s: %s", c.id, r->node->name, pcmk_strerror(rc));
        return rc;
    }
    f->replies++;
    out_info(r->out, "Cleaned up %s on %s", c.id, r->node->name);
    return 0;
}

crm_exit_t res_cmd_refresh(struct res *r)
{
    struct forget f = {.r = r};
    crm_exit_t status = forget_open(&f);
    int rc = 0;

    if (status != CRM_EX_OK) {
        return status;
    }
    if (r->rsc != NULL) {
        pe_rsc *rsc = r->o.force ? r->rsc : pe_top(r->rsc);

        rc = forget_resource(&f, rsc);
        if (rc == 0) {
            res_show_checks(r, rsc);
        }
    } else if (r->o.resource != nullptr) {
        rc = forget_left_service(&f);
    } else if (r->node != NULL && r->node->type == PE_REMOTE && !remote_is_connected(r->node)) {
        out_err(r->out, "No cluster connection to Pacemaker Remote node %s detected", r->node->name);
        rc = -ENXIO;
    } else if (f.dry_run) {
        out_info(r->out, "Dry run: skipping clean-up of %s due to CIB_file",
                 r->node != NULL ? r->node->name : "all nodes");
    } else {
        rc = clear_failures(r, NULL, NULL);
        if (rc != 0) {
            out_tool_err(r->out, "Unable to clean up all failures: %s", pcmk_strerror(rc));
        } else {
            rc = controller_reprobe(f.controller, r->node != NULL ? r->node->name : NULL,
                                    r->node != NULL ? router_of(r->node) : NULL);
            f.replies += rc == 0;
        }
    }
    return forget_close(&f, rc);
}

crm_exit_t res_cmd_fail(struct res *r)
{
    struct forget f = {.r = r};
    crm_exit_t status;
    struct controller_rsc c;

    if (r->rsc->variant != PE_PRIMITIVE) {
        out_tool_err(r->out, "We can only process primitive resources, not %s", r->o.resource);
        return CRM_EX_INVALID_PARAM;
    }
    status = forget_open(&f);
    if (status != CRM_EX_OK) {
        return status;
    }
    if (f.dry_run) {
        out_info(r->out, "Dry run: skipping failure of %s on %s due to CIB_file", r->rsc->id, r->node->name);
        return CRM_EX_OK;
    }
    if (!r->node->online) {
        out_err(r->out, "Node %s is not online", r->node->name);
        return forget_close(&f, -ENOTCONN);
    }
    c = controller_rsc_of(r->rsc);
    f.replies = 1;
    return forget_close(&f, controller_fail(f.controller, r->node->name, router_of(r->node), &c));
}
