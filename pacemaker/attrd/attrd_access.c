/* Access control for the attribute manager's clients. The CIB manager is asked whether the user may write
 * what the request would change, or read what it queries. Whoever may write a resource needs no such right
 * for its failures. */
#include "config.h"
#include "pacemaker/attrd/attrd_access.h"

#include <errno.h>
#include <string.h>

#include "cib/document/acl.h"
#include "lib/common/config/cluster_options.h"
#include "lib/common/log.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

#define TRIALS_MAX 10000u /* under way at a time */
#define PARTS_MAX 100u    /* of a batch; a larger one needs the right to change all attributes */
#define PAIRS "/transient_attributes/*/nvpair"

struct trial {
    xmlNode *request;
    xmlNode *question; /* for acl_check_status(); NULL for a cleanup */
    char *other_way;   /* of a cleanup: a path that is tried when the first is denied, or NULL */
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
    return !known_to_be_off && acl_binds(xml_get(request, "attr_user")) && xml_get(request, "task") != NULL;
}

/* ---- what a request touches ---- */

/* A part of a batch has what the whole has, unless it says otherwise. */
static const char *field(const xmlNode *update, const char *name)
{
    const char *own = xml_get(update, name);

    return own != NULL || !xml_is(update, "op") ? own : xml_get(update->parent, name);
}

/* These properties belong to the attribute, and not to one node's value. A private attribute, or one with a
 * long delay, keeps the values of all nodes out of the CIB. */
static bool shapes_attribute(const xmlNode *update)
{
    const char *private = field(update, "attr_is_private");

    return (private != NULL && !same_text(private, "0")) || field(update, "attr_dampening") != NULL ||
           field(update, "attr_set") != NULL || field(update, "attr_key") != NULL ||
           same_text(field(update, "attr_set_type"), "utilization");
}

static bool is_update(const xmlNode *request)
{
    return g_str_has_prefix(text_or(field(request, "task"), ""), "update");
}

static void add_update(xmlNode *question, const xmlNode *update, const char *default_node)
{
    xmlNode *attribute = xml_add(question, "attribute");

    if (!is_update(update)) {
        return;
    }
    xml_set(attribute, "name", xml_get(update, "attr_name"));
    xml_set(attribute, "value", field(update, "attr_value"));
    xml_set(attribute, "set", field(update, "attr_set"));
    xml_set_bool(attribute, "utilization", same_text(field(update, "attr_set_type"), "utilization"));
    if (!shapes_attribute(update)) {
        xml_set(attribute, "node", text_or(xml_get(update, "attr_host"), default_node));
    }
}

static void add_updates(xmlNode *question, const xmlNode *request, const char *own_node)
{
    if (xml_first(request, "op") == NULL) {
        add_update(question, request, own_node);
    } else if (xmlChildElementCount((xmlNode *)request) > PARTS_MAX) {
        xml_add(question, "attribute");
    } else {
        xml_foreach(part, request, "op") {
            /* which node a part without one means depends on the peers' versions */
            add_update(question, part, xml_get(request, "attr_host") == NULL ? own_node : NULL);
        }
    }
}

/* For acl_check_status(). A refresh, or an unknown request, needs the right to all attributes. */
static xmlNode *status_question(const xmlNode *request, const char *own_node)
{
    const char *task = xml_get(request, "task"), *node = xml_get(request, "attr_host");
    xmlNode *question = xml_new(same_text(task, "query") ? "read" : "write");

    if (same_text(task, "query")) {
        xmlNode *attribute = xml_add(question, "attribute");

        xml_set(attribute, "name", xml_get(request, "attr_name"));
        xml_set(attribute, "node", same_name(node, "localhost") ? own_node : node);
    } else if (same_text(task, "peer-remove")) {
        xml_set(xml_add(question, "state"), "node", node);
    } else if (is_update(request)) {
        add_updates(question, request, own_node);
    } else {
        xml_add(question, "attribute");
    }
    return question;
}

/* ---- what a cleanup touches; a name that cannot stand in a path counts as "all" ---- */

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
    if (!is_update(request) || shapes_attribute(request)) {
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
    xml_free(trial->question);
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

static void ask(cib_t *cib, struct trial *trial, const char *op, const xmlNode *question, cib_done_fn done)
{
    cib_set_user(cib, xml_get(trial->request, "attr_user"));
    int rc =
        cib_send(cib, op, NULL, NULL, question, CIB_OPT_SCOPE_LOCAL, CIB_DEFAULT_TIMEOUT, done, trial, NULL);

    cib_set_user(cib, NULL);
    if (rc < 0) {
        finish(trial, -ENOTCONN);
    }
}

/* A cleanup is tried by a dry run of deleting what it would remove. */
static void try_status(cib_t *cib, struct trial *trial)
{
    if (trial->question != NULL) {
        ask(cib, trial, CIB_OP_MAY_ACCESS, trial->question, tried);
        return;
    }
    g_autofree char *path = history_path(trial->request);

    trial->other_way = fail_count_path(trial->request);
    try_path(cib, trial, path);
}

static void resources_judged(cib_t *cib, int call_id, int rc, xmlNode *output, void *arg)
{
    if (rc == -EACCES) {
        try_status(cib, arg);
    } else {
        finish(arg, rc);
    }
}

/* Fail counts may be cleared by a user who may write the resource, or delete its history: the controller asks
 * for no more than that. The right to delete the fail counts themselves will do as well. */
void attrd_access_check(cib_t *cib, const char *own_node, const xmlNode *request, attrd_access_fn done,
                        void *arg)
{
    struct trial *trial = g_new0(struct trial, 1);
    XML_AUTO xmlNode *of_resources = cleanup_question(request);

    *trial = (struct trial){
        .request = xml_copy(request),
        .question = is_cleanup(request) ? NULL : status_question(request, own_node),
        .done = done,
        .arg = arg,
    };
    if (++trials > TRIALS_MAX) {
        finish(trial, -EBUSY);
    } else if (of_resources != NULL) {
        ask(cib, trial, CIB_OP_MAY_CLEAN_UP, of_resources, resources_judged);
    } else {
        try_status(cib, trial);
    }
}
