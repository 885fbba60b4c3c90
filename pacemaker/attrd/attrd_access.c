/* Access control for the attribute manager's clients: a dry run, as the user, of deleting from the CIB's
 * status what the request would change. Whoever may write a resource needs no such right for its failures. */
#include "config.h"
#include "pacemaker/attrd/attrd_access.h"

#include <errno.h>
#include <string.h>

#include "cib/document/acl.h"
#include "pacemaker/common/config/cluster_options.h"
#include "pacemaker/common/log.h"
#include "pacemaker/common/xml/xml.h"

#define TRIALS_MAX 10000u /* under way at a time */
#define PARTS_MAX 100u    /* of a batch; a larger one needs the right to change all attributes */
#define PAIRS "/transient_attributes/*/nvpair"

struct trial {
    xmlNode *request;
    char *path;
    char *other_way; /* a path that is tried when the first is denied, or NULL */
    attrd_access_fn done;
    void *arg;
};

static unsigned trials;
static unsigned option_queries; /* under way */
static bool known_to_be_off;    /* otherwise the CIB manager is asked about each request */

/* A rule can switch them on without a change of the CIB. */
static bool may_enable_acls(const xmlNode *options)
{
    XML_AUTO xmlNode *root = xml_new("cib");

    xml_add_copy(xml_add(root, "configuration"), options);
    return nvsets_have_rules(options, "cluster_property_set", &(struct rule_context){0}) ||
           bool_true(cluster_option_in(root, (struct iso_now){0}, "enable-acl"));
}

/* Only the answer to the latest query is certain to have the latest change. */
static void option_learned(cib_t *cib, int call_id, int rc, xmlNode *options, void *arg)
{
    option_queries--;
    known_to_be_off = option_queries == 0 && rc == 0 && options != NULL && !may_enable_acls(options);
}

void attrd_access_read_option(cib_t *cib)
{
    known_to_be_off = false;
    option_queries++;
    if (cib_send(cib, CIB_OP_QUERY, NULL, "crm_config", NULL, CIB_OPT_SCOPE_LOCAL, CIB_DEFAULT_TIMEOUT,
                 option_learned, NULL, NULL) < 0) {
        option_queries--;
    }
}

static bool is_cleanup(const xmlNode *request)
{
    return g_strcmp0(xml_get(request, "task"), "clear-failure") == 0;
}

bool attrd_access_matters(const xmlNode *request)
{
    const char *task = xml_get(request, "task");

    return !known_to_be_off && acl_binds(xml_get(request, "attr_user")) && task != NULL &&
           (is_cleanup(request) || g_str_has_prefix(task, "update"));
}

/* ---- what a request touches; a name that cannot stand in a path counts as "all" ---- */

static bool is_literal(const char *name)
{
    return name != NULL && strchr(name, '\'') == NULL;
}

/* Node names are compared without case. */
static char *state_path(const char *node)
{
    if (!is_literal(node)) {
        return g_strdup("/cib/status/node_state");
    }
    g_autofree char *small = g_ascii_strdown(node, -1);

    return g_strdup_printf(
        "/cib/status/node_state[translate(@uname, '" G_CSET_A_2_Z "', '" G_CSET_a_2_z "')='%s']", small);
}

/* What is not in the CIB matches nothing: private attributes, and new ones (written as this user). */
static void add_update(GString *path, const xmlNode *update, const char *default_node)
{
    const char *node = xml_get(update, "attr_host"), *name = xml_get(update, "attr_name");
    g_autofree char *state = state_path(node != NULL ? node : default_node);

    g_string_append_printf(path, "%s%s" PAIRS, path->len > 0 ? "|" : "", state);
    if (is_literal(name)) {
        g_string_append_printf(path, "[@name='%s']", name);
    }
}

static char *update_path(const xmlNode *request, const char *own_node)
{
    GString *path = g_string_new(NULL);
    unsigned parts = 0;

    xml_foreach(part, request, "op") {
        /* which node a part without one means depends on the peers' versions */
        add_update(path, part, xml_get(request, "attr_host") == NULL ? own_node : NULL);
        if (++parts > PARTS_MAX) {
            g_string_assign(path, "/cib/status/node_state" PAIRS);
            break;
        }
    }
    if (parts == 0) {
        add_update(path, request, own_node);
    }
    return g_string_free(path, FALSE);
}

/* What a cleanup removes below a node's state, or that state itself where there is no such thing: a user who
 * may not clean up is refused whether or not something has failed. */
static char *cleanup_path(const xmlNode *request, const char *below)
{
    g_autofree char *state = state_path(xml_get(request, "attr_host"));

    return g_strdup_printf("%s%s|%s[not(%s%s)]", state, below, state, state, below);
}

static char *history_path(const xmlNode *request)
{
    const char *rsc = xml_get(request, "attr_resource");
    g_autofree char *which = is_literal(rsc) ? g_strdup_printf("[@id='%s']", rsc) : g_strdup("");
    g_autofree char *below = g_strconcat("/lrm/lrm_resources/lrm_resource", which, NULL);

    return cleanup_path(request, below);
}

static char *fail_count_path(const xmlNode *request)
{
    const char *rsc = xml_get(request, "attr_resource");
    g_autofree char *start = is_literal(rsc) ? g_strconcat(rsc, "#", NULL) : g_strdup("");
    g_autofree char *below = g_strdup_printf(PAIRS "[starts-with(@name, 'fail-count-%s')]", start);

    return cleanup_path(request, below);
}

/* The resource whose failures a single update is about, with what follows its name; or NULL. */
static const char *resource_of_update(const xmlNode *request)
{
    static const char *const prefixes[] = {"fail-count-", "last-failure-"};
    const char *name = xml_get(request, "attr_name");

    if (name == NULL || xml_get(request, "attr_regex") != NULL || xml_first(request, "op") != NULL) {
        return NULL;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(prefixes); i++) {
        if (g_str_has_prefix(name, prefixes[i])) {
            return name + strlen(prefixes[i]);
        }
    }
    return NULL;
}

/* The names in a cleanup become part of a regular expression, which could match any attribute. */
static bool is_pattern(const char *name)
{
    return name != NULL && strpbrk(name, "|*+?()[]{}\\") != NULL;
}

/* For acl_check_cleanup(); NULL: the request may be about more than failures. */
static xmlNode *cleanup_question(const xmlNode *request)
{
    const char *rsc = is_cleanup(request) ? xml_get(request, "attr_resource") : resource_of_update(request);

    if (rsc == NULL && !is_cleanup(request)) {
        return NULL;
    }
    if (is_pattern(rsc) || is_pattern(xml_get(request, "attr_clear_operation"))) {
        return NULL;
    }
    xmlNode *question = xml_new("cleanup");

    xml_set(question, "resource", rsc);
    if (rsc == NULL) {
        xml_set_bool(question, "only-failed", true);
        xml_set(question, "node", xml_get(request, "attr_host"));
    }
    return question;
}

/* ---- asking ---- */

static void finish(struct trial *trial, int rc)
{
    bool allowed = rc == 0 || rc == -ENXIO;

    if (!allowed) {
        log_warn("Refusing the %s request of user %s: %s", xml_get(trial->request, "task"),
                 xml_get(trial->request, "attr_user"), pcmk_strerror(rc));
    }
    trials--;
    trial->done(trial->request,
                allowed         ? CRM_EX_OK
                : rc == -EACCES ? CRM_EX_INSUFFICIENT_PRIV
                                : CRM_EX_UNAVAILABLE,
                trial->arg);
    xml_free(trial->request);
    g_free(trial->path);
    g_free(trial->other_way);
    g_free(trial);
}

static void try_path(cib_t *cib, struct trial *trial, const char *path);

static void tried(cib_t *cib, int call_id, int rc, xmlNode *output, void *arg)
{
    struct trial *trial = arg;
    g_autofree char *other_way = g_steal_pointer(&trial->other_way);

    if (rc == -EACCES && other_way != NULL) {
        try_path(cib, trial, other_way);
    } else {
        finish(trial, rc);
    }
}

static void try_path(cib_t *cib, struct trial *trial, const char *path)
{
    const uint32_t options = CIB_OPT_XPATH | CIB_OPT_MULTIPLE | CIB_OPT_DRYRUN | CIB_OPT_QUORUM_OVERRIDE;
    int rc;

    cib_set_user(cib, xml_get(trial->request, "attr_user"));
    rc = cib_send(cib, CIB_OP_DELETE, NULL, path, NULL, options, CIB_DEFAULT_TIMEOUT, tried, trial, NULL);
    cib_set_user(cib, NULL);
    if (rc < 0) {
        finish(trial, -ENOTCONN);
    }
}

static void resources_judged(cib_t *cib, int call_id, int rc, xmlNode *output, void *arg)
{
    struct trial *trial = arg;

    if (rc == -EACCES) {
        try_path(cib, trial, trial->path);
    } else {
        finish(trial, rc);
    }
}

static void try_resources(cib_t *cib, struct trial *trial, const xmlNode *question)
{
    cib_set_user(cib, xml_get(trial->request, "attr_user"));
    int rc = cib_send(cib, CIB_OP_MAY_CLEAN_UP, NULL, NULL, question, CIB_OPT_SCOPE_LOCAL,
                      CIB_DEFAULT_TIMEOUT, resources_judged, trial, NULL);

    cib_set_user(cib, NULL);
    if (rc < 0) {
        finish(trial, -ENOTCONN);
    }
}

/* A dry run costs every node a copy of the CIB; this query is local and small. */
static void options_read(cib_t *cib, int call_id, int rc, xmlNode *options, void *arg)
{
    struct trial *trial = arg;

    if (rc == 0 && options != NULL && may_enable_acls(options)) {
        try_path(cib, trial, trial->path);
    } else {
        finish(trial, rc);
    }
}

/* Fail counts may be cleared by a user who may write the resource, or delete its history: the controller asks
 * for no more than that. The right to delete the fail counts themselves will do as well. */
void attrd_access_check(cib_t *cib, const char *own_node, const xmlNode *request, attrd_access_fn done,
                        void *arg)
{
    struct trial *trial = g_new0(struct trial, 1);
    XML_AUTO xmlNode *question = cleanup_question(request);

    *trial = (struct trial){
        .request = xml_copy(request),
        .path = is_cleanup(request) ? history_path(request) : update_path(request, own_node),
        .other_way = is_cleanup(request) ? fail_count_path(request) : NULL,
        .done = done,
        .arg = arg,
    };
    if (++trials > TRIALS_MAX) {
        finish(trial, -EBUSY);
    } else if (question != NULL) {
        try_resources(cib, trial, question);
    } else if (cib_send(cib, CIB_OP_QUERY, NULL, "crm_config", NULL, CIB_OPT_SCOPE_LOCAL, CIB_DEFAULT_TIMEOUT,
                        options_read, trial, NULL) < 0) {
        finish(trial, -ENOTCONN);
    }
}
