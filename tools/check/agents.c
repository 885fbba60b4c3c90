/* What resources and fence devices have in common: an agent's metadata, and secrets among the parameters. */
#include "config.h"

#include <stdlib.h>

#include "pacemaker/common/config/secrets.h"
#include "pacemaker/services/agents.h"
#include "pacemaker/services/fence_agents.h"
#include "pacemaker/services/services.h"
#include "tools/check/json.h"
#include "tools/check/parts.h"

#define METADATA_TIMEOUT_S 30u

const xmlNode *metadata_of(struct cluster *c, const char *provider, const char *type)
{
    g_autofree char *key = g_strjoin(":", type, provider, NULL);

    if (!g_hash_table_contains(c->metadata, key)) {
        char *text = NULL;
        int rc = provider != NULL ? rsc_get_metadata("ocf", provider, type, g_get_host_name(),
                                                     METADATA_TIMEOUT_S * 1000, &text)
                                  : fence_agent_metadata(type, METADATA_TIMEOUT_S, &text);
        xmlNode *metadata = NULL;

        if (rc == 0) {
            metadata = provider != NULL ? xml_parse(text, NULL) : fence_agent_parse_metadata(text);
        }
        g_hash_table_insert(c->metadata, g_strdup(key), metadata);
        free(text);
    }
    return g_hash_table_lookup(c->metadata, key);
}

static void print_secret_files(const char *id, GHashTable *params)
{
    GHashTableIter iter;
    gpointer name = NULL, value = NULL;

    json_object("files");
    for (g_hash_table_iter_init(&iter, params); g_hash_table_iter_next(&iter, &name, &value);) {
        g_autofree char *file = svc_secret_file(id, name, value);

        if (file != NULL) {
            json_text(name, file);
        }
    }
    json_end_object();
}

void print_secrets(const struct cluster *c, const char *id, GHashTable *params, const xmlNode *metadata)
{
    g_autoptr(GHashTable) declared = secret_declared_new();
    GHashTableIter iter;
    gpointer name = NULL;

    secret_declared_by_agent(declared, metadata);
    for (g_hash_table_iter_init(&iter, params); g_hash_table_iter_next(&iter, &name, NULL);) {
        if (g_hash_table_contains(c->declared, name)) {
            g_hash_table_add(declared, g_strdup(name));
        }
    }
    g_autoptr(GPtrArray) values = secret_values(params, NULL, declared);
    g_autoptr(GPtrArray) forms = secret_forms(values);

    json_object("secrets");
    json_array("texts");
    for (guint i = 0; i < forms->len; i++) {
        json_text(NULL, g_ptr_array_index(forms, i));
    }
    json_end_array();
    print_secret_files(id, params);
    json_bool("from_script", secret_from_script(params));
    json_end_object();
}
