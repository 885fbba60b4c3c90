/* What resources and fence devices have in common: an agent's metadata, and secrets among the parameters. */
#include "config.h"

#include <stdlib.h>

#include "lib/common/config/secrets.h"
#include "lib/services/agents.h"
#include "lib/services/fence_agents.h"
#include "lib/services/services.h"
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

static void add_secret_files(json_t *parent, const char *id, GHashTable *params)
{
    GHashTableIter iter;
    gpointer name = NULL, value = NULL;

    json_t *files_json = put(parent, "files", json_object());
    for (g_hash_table_iter_init(&iter, params); g_hash_table_iter_next(&iter, &name, &value);) {
        g_autofree char *file = svc_secret_file(id, name, value);

        if (file != NULL) {
            put_text(files_json, name, file);
        }
    }
}

void add_secrets(json_t *parent, const struct cluster *c, const char *id, GHashTable *params,
                 const xmlNode *metadata)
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

    json_t *secrets_json = put(parent, "secrets", json_object());
    json_t *texts_json = put(secrets_json, "texts", json_array());
    for (guint i = 0; i < forms->len; i++) {
        put_text(texts_json, NULL, g_ptr_array_index(forms, i));
    }
    add_secret_files(secrets_json, id, params);
    put(secrets_json, "from_script", json_boolean(secret_from_script(params)));
}
