/* Access control on the CIB. Pure. */
#include "cib/document/acl.h"

#include <stdlib.h>
#include <string.h>
#include "lib/common/log.h"
#include "lib/common/score.h"

struct acl_entry {
    unsigned mark;              /* MARK_ACL_* */
    char *xpath;
};

static void entry_free(void *data)
{
    struct acl_entry *entry = data;

    g_free(entry->xpath);
    g_free(entry);
}

/* ---- which permissions ---- */

bool acl_is_enabled(const struct cib_env *env, const xmlNode *cib)
{
    return bool_true(cib_env_option(env, cib, "enable-acl"));
}

bool acl_applies(const struct cib_env *env, const xmlNode *cib, const char *user)
{
    return acl_binds(user) && acl_is_enabled(env, cib);
}

/* The XPath of a permission given by type, reference and attribute; NULL when none of them is given. */
static char *built_xpath(const char *type, const char *reference, const char *attribute)
{
    if (type == NULL && reference == NULL && attribute == NULL) {
        return NULL;
    }
    type = (type == NULL) ? "*" : type;
    if (reference != NULL && attribute != NULL) {
        return g_strdup_printf("//%s[@id='%s' and @%s]", type, reference, attribute);
    }
    if (reference != NULL) {
        return g_strdup_printf("//%s[@id='%s']", type, reference);
    }
    return attribute != NULL ? g_strdup_printf("//%s[@%s]", type, attribute) : g_strdup_printf("//%s", type);
}

static const char *either(const xmlNode *node, const char *name, const char *old_name)
{
    const char *value = xml_get(node, name);

    return value != NULL ? value : xml_get(node, old_name);
}

bool acl_is_permission(const xmlNode *element)
{
    return xml_is(element, "acl_permission") || xml_is(element, "read") || xml_is(element, "write")
           || xml_is(element, "deny");
}

const char *acl_permission_kind(const xmlNode *permission)
{
    return xml_is(permission, "acl_permission") ? xml_get(permission, "kind") : xml_name(permission);
}

char *acl_permission_xpath(const xmlNode *permission)
{
    const char *xpath = xml_get(permission, "xpath");

    return xpath != NULL ? g_strdup(xpath)
        : built_xpath(either(permission, "object-type", "tag"), either(permission, "reference", "ref"),
                      xml_get(permission, "attribute"));
}

GPtrArray *acl_permissions(const xmlNode *cib)
{
    GPtrArray *permissions = g_ptr_array_new();

    xml_foreach(holder, xml_first(xml_first(cib, "configuration"), "acls"), NULL) {
        xml_foreach(child, holder, NULL) {
            if (acl_is_permission(child)) {
                g_ptr_array_add(permissions, child);
            }
        }
    }
    return permissions;
}

static void add_permission(GPtrArray *entries, const xmlNode *permission)
{
    const char *kind = acl_permission_kind(permission);
    struct acl_entry *entry;
    unsigned mark;

    if (g_strcmp0(kind, "read") == 0) {
        mark = MARK_ACL_READ;
    } else if (g_strcmp0(kind, "write") == 0) {
        mark = MARK_ACL_WRITE;
    } else if (g_strcmp0(kind, "deny") == 0) {
        mark = MARK_ACL_DENY;
    } else {
        log_warn("Access permission %s is of unknown kind %s", xml_id(permission),
                 kind != NULL ? kind : "(none)");
        return;
    }
    entry = g_new0(struct acl_entry, 1);
    entry->mark = mark;
    entry->xpath = acl_permission_xpath(permission);
    if (entry->xpath == NULL) {
        entry_free(entry);
    } else {
        g_ptr_array_add(entries, entry);
    }
}

/* Roles may refer to roles, also in a circle. roles: those that have been added. */
static void add_permissions(GPtrArray *entries, const xmlNode *acls, const xmlNode *holder, GHashTable *roles)
{
    xml_foreach(child, holder, NULL) {
        if (xml_is(child, "role") || xml_is(child, "role_ref")) {
            const char *id = xml_id(child);
            const xmlNode *role = (id == NULL) ? NULL : xml_find(acls, "acl_role", "id", id);

            if (role != NULL && g_hash_table_add(roles, (gpointer)role)) {
                add_permissions(entries, acls, role, roles);
            }
        } else if (acl_is_permission(child)) {
            add_permission(entries, child);
        }
    }
}

static bool concerns(struct cib_env *env, const xmlNode *holder, const char *user)
{
    const char *name = either(holder, "name", "id");

    if (name == NULL) {
        return false;
    }
    if (xml_is(holder, "acl_target") || xml_is(holder, "acl_user")) {
        return strcmp(name, user) == 0;
    }
    return xml_is(holder, "acl_group") && env->user_in_group != NULL
           && env->user_in_group(env->arg, user, name);
}

static GPtrArray *entries_for(struct cib_env *env, const xmlNode *config, const char *user)
{
    GPtrArray *entries = g_ptr_array_new_with_free_func(entry_free);
    const xmlNode *acls = xml_first(xml_first(config, "configuration"), "acls");
    g_autoptr(GHashTable) roles = g_hash_table_new(NULL, NULL);

    xml_foreach(holder, acls, NULL) {
        if (concerns(env, holder, user)) {
            add_permissions(entries, acls, holder, roles);
        }
    }
    return entries;
}

/* ---- what a permission selects ---- */

/* A comparison or a count is valid XPath, but selects nothing. The type does not depend on the document. */
static bool gives_nodes(const char *xpath)
{
    XML_AUTO xmlNode *empty = xml_new("cib");
    g_autofree char *counted = g_strdup_printf("count(%s)", xpath);
    xpath_result_t *result = xpath_eval(empty, counted, NULL);
    bool is_countable = result != NULL;

    xpath_free(result);
    return is_countable;
}

/* NULL: the XPath is invalid. Some errors, such as an unknown function, show only in its evaluation. */
static GPtrArray *selected(id_index_t *index, xmlNode *tree, const char *xpath)
{
    g_autoptr(GPtrArray) matches = id_index_xpath_unordered(index, tree, xpath, NULL);

    if (matches != NULL && matches->len == 0 && !gives_nodes(xpath)) {
        return NULL;
    }
    return g_steal_pointer(&matches);
}

static bool is_invalid(xmlNode *cib, const char *xpath)
{
    g_autoptr(GPtrArray) matches = selected(NULL, cib, xpath);

    return matches == NULL;
}

bool acl_permission_is_invalid(xmlNode *cib, const xmlNode *permission)
{
    g_autofree char *xpath = acl_permission_xpath(permission);

    return xpath != NULL && is_invalid(cib, xpath);
}

bool acl_locks_out(struct cib_env *env, xmlNode *cib, const char *user)
{
    if (!acl_applies(env, cib, user)) {
        return false;
    }
    g_autoptr(GPtrArray) entries = entries_for(env, cib, user);

    for (guint i = 0; i < entries->len; i++) {
        const struct acl_entry *entry = entries->pdata[i];

        if (entry->mark == MARK_ACL_DENY && is_invalid(cib, entry->xpath)) {
            return true;
        }
    }
    return false;
}

bool acl_hides_nothing(struct cib_env *env, const xmlNode *cib, const char *user)
{
    static const char *const roots[] = {"/cib", "//cib", "/*", "/", NULL};

    if (!acl_applies(env, cib, user)) {
        return true;
    }
    g_autoptr(GPtrArray) entries = entries_for(env, cib, user);
    bool reads_root = false;

    for (guint i = 0; i < entries->len; i++) {
        const struct acl_entry *entry = entries->pdata[i];

        if (entry->mark == MARK_ACL_DENY) {
            return false;
        }
        reads_root = reads_root || g_strv_contains(roots, entry->xpath);
    }
    return reads_root;
}

/* ---- marks ---- */

/* False: its XPath is invalid. */
static bool mark_entry(id_index_t *index, xmlNode *tree, const struct acl_entry *entry)
{
    g_autoptr(GPtrArray) matches = selected(index, tree, entry->xpath);

    if (matches == NULL) {
        log_warn("Access permission has the invalid XPath '%s'", entry->xpath);
        return false;
    }
    for (guint i = 0; i < matches->len; i++) {
        if (matches->pdata[i] != NULL) {
            mark_set(matches->pdata[i], entry->mark);
        }
    }
    return true;
}

/* False: one that denies is invalid. Without an index, each permission for one resource would walk through
 * the whole tree. */
static bool mark_entries(xmlNode *tree, const GPtrArray *entries)
{
    id_index_t *index = id_index_use(id_index_new(), tree);
    bool denials_hold = true;

    for (guint i = 0; i < entries->len; i++) {
        const struct acl_entry *entry = entries->pdata[i];

        if (!mark_entry(index, tree, entry) && entry->mark == MARK_ACL_DENY) {
            denials_hold = false;
        }
    }
    id_index_forget(tree);
    id_index_free(index);
    return denials_hold;
}

bool acl_mark(struct cib_env *env, xmlNode *tree, const xmlNode *config, const char *user)
{
    GPtrArray *entries = entries_for(env, config, user);
    struct track *track = track_get(tree);
    bool denials_hold = mark_entries(tree, entries);

    if (track != NULL) {
        track->acl_marked = true;
        track->acl_enabled = true;
        track->acl_empty = (entries->len == 0);
    }
    g_ptr_array_free(entries, TRUE);
    return denials_hold;
}

void acl_unmark(xmlNode *tree)
{
    mark_clear(tree, MARK_ACL);
    xml_foreach(child, tree, NULL) {
        acl_unmark(child);
    }
}

/* ---- changes ---- */

static bool is_scaffolding(const xmlNode *node)
{
    char *path;
    bool inside_acls;

    for (const xmlAttr *attr = node->properties; attr != NULL; attr = attr->next) {
        if (strcmp(attr_name(attr), "id") != 0) {
            return false;
        }
    }
    path = node_path(node);
    inside_acls = strstr(path, "/acls/") != NULL;
    g_free(path);
    return !inside_acls;
}

static bool may_create(const struct track *track, const xmlNode *node)
{
    return is_scaffolding(node) || (!track->acl_empty && marks_allow_write(node));
}

static bool check_created(const struct track *track, xmlNode *node)
{
    if (!marked(node, MARK_TOUCHED | MARK_CREATED)) {
        return true;
    }
    if (marked(node, MARK_CREATED) && !may_create(track, node)) {
        log_info("Creation of %s %s is not permitted", xml_name(node),
                 xml_id(node) != NULL ? xml_id(node) : "");
        return false;
    }
    xml_foreach(child, node, NULL) {
        if (!check_created(track, child)) {
            return false;
        }
    }
    return true;
}

bool acl_check_created(struct cib_env *env, xmlNode *tree, const xmlNode *config, const char *user)
{
    struct track *track = track_get(tree);

    if (track->acl_denied) {
        return false;
    }
    acl_mark(env, tree, config, user);      /* what matched before the operation keeps its mark */
    track->acl_enabled = false;     /* what follows is bookkeeping, not the user's */
    return check_created(track, tree);
}

static bool is_within(const xmlNode *node, const xmlNode *around)
{
    while (node != NULL && node != around) {
        node = node->parent;
    }
    return node != NULL;
}

static bool reaches(id_index_t *index, xmlNode *tree, const struct acl_entry *entry, const xmlNode *part)
{
    g_autoptr(GPtrArray) matches = id_index_xpath_unordered(index, tree, entry->xpath, NULL);
    bool any = false;

    for (guint i = 0; matches != NULL && i < matches->len && !any; i++) {
        any = is_within(matches->pdata[i], part) || is_within(part, matches->pdata[i]);
    }
    return any;
}

bool acl_might_write(struct cib_env *env, xmlNode *view, const char *user, const xmlNode *part)
{
    if (!acl_applies(env, view, user)) {
        return true;
    }
    g_autoptr(GPtrArray) entries = entries_for(env, view, user);
    id_index_t *index = id_index_use(id_index_new(), view);
    bool might = entries->len == 0;

    for (guint i = 0; i < entries->len && !might; i++) {
        const struct acl_entry *entry = entries->pdata[i];

        might = entry->mark == MARK_ACL_WRITE && (part == NULL || reaches(index, view, entry, part));
    }
    id_index_forget(view);
    id_index_free(index);
    return might;
}

/* ---- reading ---- */

static void keep_only_id(xmlNode *node)
{
    for (xmlAttr *attr = node->properties, *next; attr != NULL; attr = next) {
        next = attr->next;
        if (strcmp(attr_name(attr), "id") != 0) {
            xmlRemoveProp(attr);
        }
    }
}

/* Removes what the user may not read of node; true when something readable is left (node itself then stays).
 * The nearest permission decides: the node's own, or else that of its parent. */
static bool purge(xmlNode *node, bool parent_readable)
{
    bool granted = parent_readable || marked(node, MARK_ACL_READ | MARK_ACL_WRITE);
    bool readable = granted && !marked(node, MARK_ACL_DENY), stays = readable;

    if (!readable) {
        keep_only_id(node);
    }
    for (xmlNode *child = tree_first(node), *next; child != NULL; child = next) {
        next = tree_next(child);
        if (is_comment(child) ? readable : purge(child, readable)) {
            stays = true;
        } else {
            xmlUnlinkNode(child);
            xmlFreeNode(child);
        }
    }
    return stays;
}

xmlNode *acl_filtered_copy(struct cib_env *env, const xmlNode *tree, const xmlNode *config, const char *user)
{
    GPtrArray *entries = entries_for(env, config, user);
    xmlNode *copy = xml_copy(tree);
    bool readable = entries->len > 0 && mark_entries(copy, entries) && purge(copy, false);

    acl_unmark(copy);
    g_ptr_array_free(entries, TRUE);
    if (!readable) {
        xml_free(copy);
        return NULL;
    }
    return copy;
}
