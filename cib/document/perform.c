/* One operation from request to result. Pure. */
#include "config.h"
#include "cib/document/perform.h"

#include <errno.h>
#include <string.h>
#include "cib/document/acl.h"
#include "cib/cib_client.h"
#include "cib/document/compare.h"
#include "cib/document/patch.h"
#include "cib/document/version.h"
#include "lib/common/config/cluster_options.h"
#include "lib/common/log.h"
#include "lib/common/results.h"

/* Seconds between patches that carry a digest. */
#define DIGEST_INTERVAL 60

const char *cib_env_option(const struct cib_env *env, const xmlNode *cib, const char *name)
{
    struct iso_now now = env->rule_time != NULL ? env->rule_time(env->arg) : (struct iso_now){0};

    return cluster_option_in(cib, now, name);
}

static void perform_query(struct cib_env *env, const struct cib_change *change, const struct cib_op *op,
                          xmlNode *current, struct cib_result *result)
{
    struct cib_op_args args = {
        .op = change->op, .section = change->section, .options = change->options,
        .message = change->message, .input = change->input, .cib = current, .env = env,
    };
    XML_AUTO xmlNode *filtered = NULL;

    if (change->limited) {
        filtered = acl_filtered_copy(env, current, current, change->user);
        if (filtered == NULL) {
            result->rc = -EACCES;
            return;
        }
        args.cib = filtered;
    } else if (change->index != NULL) {
        args.index = id_index_use(change->index, current);
    }
    result->rc = op->fn(&args);
    result->output = args.output;
}

/* ---- changes ---- */

/* The part of the document that an operation can change: the rest of a large one is not copied for it. */
enum reach {
    REACHES_STATUS,         /* and cannot fail once it has changed something: edited without a copy */
    REACHES_CONFIGURATION,  /* a copy of the configuration undoes it */
    REACHES_ALL,
};

/* Also when nothing matches. */
static bool all_in_status(const struct cib_change *change, xmlNode *current)
{
    g_autoptr(GPtrArray) matches =
        id_index_xpath(id_index_use(change->index, current), current, change->section, NULL);
    const xmlNode *status = section_find(current, "status");
    size_t count = matches != NULL ? matches->len : 0;
    bool all = status != NULL;

    for (size_t i = 0; all && i < count; i++) {
        const xmlNode *match = matches->pdata[i];

        while (match != NULL && match->parent != status) {
            match = match->parent;
        }
        all = match != NULL;
    }
    return all;
}

static enum reach reach_of(const struct cib_change *change, xmlNode *current)
{
    const char *features = xml_get(current, "crm_feature_set"), *section = change->section;

    if (section == NULL || (change->options & CIB_OPT_DRYRUN) != 0 || change->limited
        || feature_set_compare(features, "3.0.8") <= 0) {   /* a patch of format 1 needs the old tree */
        return REACHES_ALL;
    }
    if ((change->options & CIB_OPT_XPATH) != 0) {
        return strcmp(change->op, CIB_OP_DELETE) == 0 && all_in_status(change, current) ? REACHES_STATUS
                                                                                       : REACHES_ALL;
    }
    if (strcmp(section, "status") == 0) {
        return REACHES_STATUS;
    }
    if (section_parent(current, section) == NULL || section_find(current, "configuration") == NULL
        || strcmp(change->op, CIB_OP_REPLACE) == 0
        || (change->options & CIB_OPT_MIXED_UPDATE) != 0) {
        return REACHES_ALL;
    }
    return REACHES_CONFIGURATION;
}

static long long number_of(const xmlNode *cib, const char *name)
{
    long long value;

    return xml_get_int(cib, name, &value) == 0 ? value : 0;
}

static int run_upgrade(struct cib_env *env, const struct cib_change *change, struct cib_op_args *args)
{
    const char *max = xml_get(change->message, "cib_schema_max");
    long long admin_epoch = number_of(args->cib, "admin_epoch");
    xmlNode *upgraded = NULL;
    int rc;

    if (env->upgrade == NULL) {
        return -EPROTONOSUPPORT;
    }
    args->fresh = xml_copy(args->cib);
    rc = env->upgrade(env->arg, args->fresh, max != NULL ? max : cib_upgrade_goal(args->cib), &upgraded);
    if (upgraded != NULL) {
        xml_free(args->fresh);
        args->fresh = upgraded;
    }
    if (rc != 0) {
        xml_free(args->fresh);
        args->fresh = NULL;
        return rc;
    }
    xml_set_int(args->fresh, "admin_epoch", admin_epoch + 1);
    xml_set(args->fresh, "epoch", "1");
    xml_set(args->fresh, "num_updates", "1");
    return 0;
}

static bool is_commit(const struct cib_change *change)
{
    return strcmp(change->op, CIB_OP_COMMIT) == 0;
}

/* The requests inside a transaction are checked one by one. Their sum is not: it includes the counters. */
static bool checks_access(const struct cib_change *change)
{
    return !is_commit(change) && change->limited;
}

/* All copies must count alike (cib.md §3.6). Upstream counts by its own version, whatever the feature set of
 * the document, which is that of the DC. */
static bool counts_with(const struct cib_change *change, const xmlNode *cib, enum trait trait)
{
    return generation_has(xml_get(cib, "crm_feature_set"), trait) ||
           generation_has(change->upstream_features, trait);
}

static enum counting counting_of(const struct cib_change *change, const xmlNode *cib)
{
    bool asked = strcmp(change->op, CIB_OP_MODIFY) == 0 && (change->options & CIB_OPT_SCORE_UPDATE) != 0;

    if (is_commit(change)) {
        return COUNTS_NONE;
    }
    if (!counts_with(change, cib, TRAIT_SCORE_OPTION)) {
        return COUNTS_ALL;
    }
    return asked ? COUNTS_EXISTING : COUNTS_NONE;
}

/* Some operations make a new tree instead of editing a working copy. */
static bool makes_new_tree(const struct cib_change *change)
{
    if (strcmp(change->op, CIB_OP_REPLACE) == 0) {
        /* who may not change everything may replace an element when what differs is allowed */
        return (change->options & CIB_OPT_XPATH) == 0
            && (xml_is(change->input, "cib") || change->limited);
    }
    return strcmp(change->op, CIB_OP_APPLY_DIFF) == 0 || strcmp(change->op, CIB_OP_ERASE) == 0
        || strcmp(change->op, CIB_OP_UPGRADE) == 0 || is_commit(change);
}

/* A comparison takes siblings without an id for moved even in equal trees, which raises the epoch. Upstream
 * compares after an upgrade only if a transform has run, as the one to 4.0 always does. */
static bool only_renames_schema(const struct cib_change *change, const xmlNode *was, const xmlNode *is)
{
    if (strcmp(change->op, CIB_OP_UPGRADE) != 0 ||
        g_strcmp0(xml_get(is, "validate-with"), "pacemaker-4.0") == 0) {
        return false;
    }
    const xmlNode *old = xml_first(was, "configuration"), *fresh = xml_first(is, "configuration");
    g_autofree char *before = old != NULL ? xml_text(old) : NULL;
    g_autofree char *after = fresh != NULL ? xml_text(fresh) : NULL;

    return g_strcmp0(before, after) == 0;
}

/* What a permission matched around a replaced element stays matched, as it does in a modification. */
static void keep_outer_marks(const xmlNode *was, xmlNode *is)
{
    while (was->parent != NULL && was->parent->type == XML_ELEMENT_NODE) {
        was = was->parent;
        is = is->parent;
        mark_set(is, marks_of(was) & MARK_ACL);
    }
}

/* Its marks come from comparing it with the old one. */
static void track_new_tree(struct cib_env *env, const struct cib_change *change, const xmlNode *current,
                           const struct cib_op_args *args)
{
    const xmlNode *was = args->was != NULL ? args->was : current;
    xmlNode *fresh = args->fresh, *is = args->was != NULL ? args->is : fresh;

    track_begin(fresh)->counting = counting_of(change, fresh);
    if (checks_access(change)) {
        acl_mark(env, fresh, current, change->user);
        acl_mark(env, (xmlNode *)current, current, change->user);
        keep_outer_marks(was, is);
    }
    if (only_renames_schema(change, was, is)) {
        tree_compare_attributes(was, is);
    } else {
        tree_compare(was, is);
    }
    if (args->was != NULL) {        /* one element was replaced */
        track_get(fresh)->replacements_count = counts_with(change, fresh, TRAIT_REPLACEMENTS_COUNT);
        track_mark_replaced(is);
    }
    tree_expand_all(is);
    if (checks_access(change)) {
        acl_unmark((xmlNode *)current);
    }
}

/* No request may raise the feature set to one that Quorate cannot follow. The disk and another node's copy
 * bring such a one only where the configuration needs it: cib_lower_mark(). */
static bool mark_is_refused(const struct cib_change *change, const xmlNode *old_root, const char *features)
{
    bool raised = feature_set_compare(features, CRM_FEATURE_SET) > 0
                  && feature_set_compare(features, xml_get(old_root, "crm_feature_set")) > 0;

    return raised && !generation_followed(features) && !change->in_file
           && !xml_get_true(change->message, "cib_update");
}

/* Pacemaker keeps each number in an int. A CIB that is beyond that can still be changed and copied. */
static bool outgrows_pacemaker(const struct cib_change *change, const struct cib_version *was,
                               const struct cib_version *is)
{
    return MAX(is->admin_epoch, is->epoch) > INT32_MAX && MAX(was->admin_epoch, was->epoch) <= INT32_MAX
           && !xml_get_true(change->message, "cib_update");
}

static int check_guards(const struct cib_change *change, const xmlNode *old_root, const xmlNode *cib,
                        bool *stop)
{
    struct cib_version was = cib_version_of(old_root, 0), is = cib_version_of(cib, 0);
    const char *features = xml_get(cib, "crm_feature_set");

    *stop = false;
    if (mark_is_refused(change, old_root, features)) {
        log_err("The CIB has feature set %s; this node supports up to %s", features, OWN_FEATURE_SET);
        *stop = true;
        return -EPROTONOSUPPORT;
    }
    if (is.admin_epoch < was.admin_epoch || (is.admin_epoch == was.admin_epoch && is.epoch < was.epoch)) {
        log_err("Version %lld.%lld would go back to %lld.%lld", was.admin_epoch, was.epoch, is.admin_epoch,
                is.epoch);
        return -PCMK_ERR_OLD_DATA;
    }
    if (outgrows_pacemaker(change, &was, &is)) {
        log_err("Version %lld.%lld is too high: each number is at most %d", is.admin_epoch, is.epoch,
                INT32_MAX);
        return -PCMK_ERR_OLD_DATA;
    }
    return 0;
}

static void set_or_unset(xmlNode *cib, const char *name, const char *value)
{
    if (value != NULL) {
        xml_set(cib, name, value);
    } else {
        xml_unset(cib, name);
    }
}

static void stamp(struct cib_env *env, const struct cib_change *change, xmlNode *cib)
{
    char text[64] = "";

    if (env->time_text != NULL) {
        env->time_text(env->arg, text, sizeof(text));
        xml_set(cib, "cib-last-written", text);
    }
    if (env->schema_at_least == NULL
        || !env->schema_at_least(env->arg, xml_get(cib, "validate-with"), "pacemaker-1.2")) {
        return;
    }
    set_or_unset(cib, "update-origin", change->origin);
    /* With another value than the other members', the replacement of the CIB by itself would count as a
     * change on some nodes only. */
    bool names_user = generation_has(change->upstream_features, TRAIT_USER_AS_CLIENT);

    set_or_unset(cib, "update-client", names_user ? change->user : change->client);
    set_or_unset(cib, "update-user", change->user);
}

static void add_digest(struct cib_env *env, const xmlNode *old_root, const struct cib_result *result,
                       const xmlNode *cib, xmlNode *patch)
{
    long long now = env->monotonic_seconds != NULL ? env->monotonic_seconds(env->arg) : 0;
    bool due = !result->status_only && now - env->last_digest > DIGEST_INTERVAL;

    if (patch_format(patch) != 1 && !due) {
        return;
    }
    if (!xml_spellings_differ(cib)) {       /* a subscriber may know only the other one */
        patch_add_digest(patch, old_root, cib);
    }
    env->last_digest = now;
}

/* Everything after the operation itself; the tree is tracked. */
static int finish(struct cib_env *env, const struct cib_change *change, const xmlNode *old_root, xmlNode *cib,
                  struct cib_result *result)
{
    bool stop;
    int rc = check_guards(change, old_root, cib, &stop);

    if (stop) {
        return rc;
    }
    tree_expand(cib);
    result->patch = patch_create(0, old_root, cib, change->count_versions, &result->config_changed);
    track_end(cib);
    if (result->patch != NULL && !change->in_file) {        /* a file has no subscribers */
        add_digest(env, old_root, result, cib, result->patch);
    }
    if (result->config_changed && (change->options & CIB_OPT_NO_MTIME) == 0) {
        stamp(env, change, cib);
    }
    if (rc == 0 && env->validate != NULL && !result->status_only) {
        rc = env->validate(env->arg, cib);
    }
    return rc;
}

static xmlNode *copy_root(const xmlNode *cib)
{
    xmlNode *root = xml_new(xml_name(cib));

    xml_copy_attrs(root, cib);
    return root;
}

/* A rejected tree goes back to the client, as far as it may see it. */
static void return_rejected(struct cib_env *env, const struct cib_change *change, const xmlNode *current,
                            xmlNode *rejected, struct cib_result *result)
{
    if (result->output != NULL) {
        return;
    }
    result->output = change->limited
        ? acl_filtered_copy(env, rejected, current, change->user) : xml_copy(rejected);
}

/* What remains to be done with the tracked tree that holds the operation's result. */
static void conclude(struct cib_env *env, const struct cib_change *change, const xmlNode *current,
                     const xmlNode *old_root, xmlNode *tree, struct cib_result *result)
{
    if (result->rc == 0 && checks_access(change)
        && !acl_check_created(env, tree, current, change->user)) {
        result->rc = -EACCES;
    }
    if (result->rc == 0) {
        result->rc = finish(env, change, old_root, tree, result);
    }
    track_end(tree);
    if (result->rc == -PCMK_ERR_SCHEMA_VALIDATION) {
        return_rejected(env, change, current, tree, result);
    }
    if (result->in_place) {
        return;
    }
    if (result->rc == 0) {
        result->cib = tree;
    } else {
        xml_free(tree);
    }
}

static void perform_new_tree(struct cib_env *env, const struct cib_change *change, const struct cib_op *op,
                             xmlNode *current, struct cib_op_args *args, struct cib_result *result)
{
    args->cib = current;
    result->rc = op->fn != NULL ? op->fn(args) : run_upgrade(env, change, args);
    if (result->rc == 0 && args->fresh != NULL) {
        result->status_only |= args->status_only;
        track_new_tree(env, change, current, args);
        conclude(env, change, current, current, args->fresh, result);
    }
}

/* What undoes an edit in place: the root's attributes, and the configuration if it can change. */
static xmlNode *save_before(const xmlNode *cib, enum reach reach)
{
    xmlNode *saved = copy_root(cib);

    if (reach == REACHES_CONFIGURATION) {
        xml_add_copy(saved, xml_first(cib, "configuration"));
    }
    return saved;
}

static void undo(xmlNode *cib, xmlNode *saved)
{
    xmlNode *edited = xml_first(cib, "configuration");

    id_index_forget(cib);
    xmlFreePropList(cib->properties);
    cib->properties = NULL;
    xml_copy_attrs(cib, saved);
    xmlReplaceNode(edited, xml_first(saved, "configuration"));
    xmlFreeNode(edited);
}

static void perform_edit(struct cib_env *env, const struct cib_change *change, const struct cib_op *op,
                         xmlNode *current, struct cib_op_args *args, struct cib_result *result)
{
    enum reach reach = reach_of(change, current);
    XML_AUTO xmlNode *saved = reach != REACHES_ALL ? save_before(current, reach) : NULL;
    struct track *track;

    result->in_place = saved != NULL;
    result->status_only |= reach == REACHES_STATUS;
    args->cib = result->in_place ? current : xml_copy(current);
    args->index = result->in_place ? id_index_use(change->index, current) : NULL;
    track = track_begin(args->cib);
    track->index = args->index;
    track->counting = counting_of(change, current);
    track->creations_count = counts_with(change, current, TRAIT_CREATIONS_COUNT);
    track->replacements_count = counts_with(change, current, TRAIT_REPLACEMENTS_COUNT);
    track->keeps_comments = change->keeps_comments;
    if (change->limited) {
        acl_mark(env, args->cib, current, change->user);
    }
    result->rc = op->fn(args);
    result->output = args->output;
    conclude(env, change, current, saved != NULL ? saved : current, args->cib, result);
    if (result->rc != 0 && reach == REACHES_CONFIGURATION) {
        undo(current, saved);
    } else if (reach == REACHES_CONFIGURATION) {
        result->before = g_steal_pointer(&saved);
    }
}

static void perform_change(struct cib_env *env, const struct cib_change *change, const struct cib_op *op,
                           xmlNode *current, struct cib_result *result)
{
    struct cib_op_args args = {
        .op = change->op, .section = change->section, .options = change->options,
        .message = change->message, .input = change->input, .env = env, .change = change,
    };

    result->status_only = change->section != NULL && strcmp(change->section, "status") == 0;
    if (makes_new_tree(change)) {
        perform_new_tree(env, change, op, current, &args, result);
    } else {
        perform_edit(env, change, op, current, &args, result);
    }
}

void cib_perform(struct cib_env *env, const struct cib_change *change, xmlNode *current,
                 struct cib_result *result)
{
    const struct cib_op *op = cib_op_find(change->op);
    struct cib_change judged = *change;

    judged.limited = acl_applies(env, current, change->user);
    memset(result, 0, sizeof(*result));
    if (op == NULL || (op->fn == NULL && strcmp(op->name, CIB_OP_UPGRADE) != 0)) {
        result->rc = -EPROTONOSUPPORT;
    } else if (op->privileged && !change->privileged) {
        result->rc = -EACCES;
    } else if (strcmp(op->name, CIB_OP_MAY_CLEAN_UP) == 0) {
        result->rc = acl_check_cleanup(env, current, change->user, change->input);
    } else if (strcmp(op->name, CIB_OP_MAY_ACCESS) == 0) {
        result->rc = acl_check_status(env, current, change->user, change->input);
    } else if (op->modifies) {
        perform_change(env, &judged, op, current, result);
    } else {
        perform_query(env, &judged, op, current, result);
    }
}

void cib_result_clear(struct cib_result *result)
{
    xml_free(result->cib);
    xml_free(result->before);
    xml_free(result->output);
    xml_free(result->patch);
    memset(result, 0, sizeof(*result));
}
