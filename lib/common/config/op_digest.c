/* Digests of an operation's parameters (op_digest.h). */
#include "config.h"

#include "lib/common/config/op_digest.h"
#include <stdlib.h>
#include <string.h>
#include <glib.h>

bool op_param_counts(const char *name, bool recurring)
{
    static const char *const others[] = {
        "id", "crm_feature_set", "op-digest", "on_node", "on_node_uuid", "pcmk_external_ip",
    };

    if (strncmp(name, "CRM_meta_", 9) == 0) {
        return recurring && strcmp(name, "CRM_meta_timeout") == 0;
    }
    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        if (strcmp(name, others[i]) == 0) {
            return false;
        }
    }
    return true;
}

static int by_name(const void *a, const void *b)
{
    return strcmp(((const struct xml_pair *)a)->name, ((const struct xml_pair *)b)->name);
}

char *op_digest(struct xml_pair *params, size_t n, enum spelling spelling)
{
    size_t kept = 0;

    for (size_t i = 0; i < n; i++) {
        if (params[i].value != NULL) {
            params[kept++] = params[i];
        }
    }
    if (kept > 0) {
        qsort(params, kept, sizeof(*params), by_name);
    }
    return xml_digest_pairs("parameters", params, kept, spelling);
}

char *op_digest_element(const xmlNode *attributes, enum spelling spelling)
{
    GArray *params = g_array_new(FALSE, FALSE, sizeof(struct xml_pair));
    long long interval = 0;
    bool recurring = xml_get_int(attributes, "CRM_meta_interval", &interval) == 0 && interval > 0;
    char *digest;

    for (const xmlAttr *attr = attributes->properties; attr != NULL; attr = attr->next) {
        const char *name = (const char *)attr->name;

        if (op_param_counts(name, recurring)) {
            g_array_append_vals(params, &(struct xml_pair){name, xml_get(attributes, name)}, 1);
        }
    }
    digest = op_digest((struct xml_pair *)(void *)params->data, params->len, spelling);
    g_array_free(params, TRUE);
    return digest;
}
