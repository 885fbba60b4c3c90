/* What permissions with an invalid XPath mean for a change (cib.md §9.9). Pure.
 *
 * Upstream skips such a permission, and every node executes every change. If only Quorate's nodes refused
 * one, the copies would differ. So the client's node decides for all, before it sends the change. */
#include "config.h"
#include "cib/document/acl.h"

#include <errno.h>

#include "cib/cib_client.h"
#include "lib/common/printable.h"
#include "lib/common/results.h"
#include "lib/common/text.h"

static constexpr unsigned SHOWN_MAX = 200;

/* A permission stays the same while its id and its XPath do. */
static char *key_of(const xmlNode *permission)
{
    g_autofree char *xpath = acl_permission_xpath(permission);

    return g_strconcat(text_or(xml_id(permission), ""), " ", xpath, nullptr);
}

static GHashTable *keys_in(const xmlNode *cib)
{
    GHashTable *keys = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, nullptr);
    g_autoptr(GPtrArray) permissions = acl_permissions(cib);

    for (guint i = 0; i < permissions->len; i++) {
        g_hash_table_add(keys, key_of(permissions->pdata[i]));
    }
    return keys;
}

static bool is_stored(GHashTable *stored, const xmlNode *permission)
{
    g_autofree char *key = key_of(permission);

    return g_hash_table_contains(stored, key);
}

/* Only then is the change worth a trial. A patch has each changed element whole. */
static bool has_new_permission(GHashTable *stored, const xmlNode *input)
{
    bool selects = acl_is_permission(input) || xml_get(input, "xpath") != nullptr;

    if (selects && !is_stored(stored, input)) {
        return true;
    }
    xml_foreach(child, input, nullptr) {
        if (has_new_permission(stored, child)) {
            return true;
        }
    }
    return false;
}

static char *first_new_fault(GHashTable *stored, xmlNode *cib)
{
    g_autoptr(GPtrArray) permissions = acl_permissions(cib);

    for (guint i = 0; i < permissions->len; i++) {
        const xmlNode *permission = permissions->pdata[i];

        if (!is_stored(stored, permission) && acl_permission_is_invalid(cib, permission)) {
            g_autofree char *xpath = acl_permission_xpath(permission);
            g_autofree char *text = g_strdup_printf("The ACL permission %s has an invalid XPath: %s",
                                                    text_or(xml_id(permission), "without id"), xpath);

            return printable_line(text, SHOWN_MAX);
        }
    }
    return nullptr;
}

/* A change that fails for another reason is left to fail when it is executed. */
static char *fault_after(const struct cib_env *env, const struct cib_change *change, xmlNode *cib)
{
    g_autoptr(GHashTable) stored = keys_in(cib);

    if (change->input == nullptr || !has_new_permission(stored, change->input)) {
        return nullptr;
    }
    struct cib_env trial_env = *env;
    struct cib_change trial = *change;
    struct cib_result result;

    trial_env.validate = nullptr;
    trial.options |= CIB_OPT_DRYRUN;
    cib_perform(&trial_env, &trial, cib, &result);
    char *fault = result.rc == 0 && result.cib != nullptr ? first_new_fault(stored, result.cib) : nullptr;

    cib_result_clear(&result);
    return fault;
}

int acl_admit(struct cib_env *env, const struct cib_change *change, xmlNode *cib, char **why)
{
    if (acl_locks_out(env, cib, change->user)) {
        *why = g_strdup("An ACL permission that denies has an invalid XPath");
        return -EACCES;
    }
    bool only_status = g_strcmp0(change->section, "status") == 0;

    *why = only_status ? nullptr : fault_after(env, change, cib);
    return *why != nullptr ? -PCMK_ERR_BAD_NVPAIR : 0;
}
