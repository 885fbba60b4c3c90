/* Which parameters of a configuration are private, by the metadata of their agents (agents.h). */
#include "config.h"
#include "lib/services/agents.h"

#include "lib/common/config/secrets.h"
#include "lib/common/log.h"
#include "lib/common/text.h"
#include "lib/services/services.h"

static constexpr unsigned METADATA_TIMEOUT_MS = 5000;

/* resource: a primitive, a template or a history. */
static char *agent_of(const xmlNode *resource)
{
    return g_strjoin(":", text_or(xml_get(resource, "class"), ""), text_or(xml_get(resource, "provider"), ""),
                     text_or(xml_get(resource, "type"), ""), nullptr);
}

/* A history without the list says nothing: that of a stopped resource has none. */
static void add_agents_with_list(GHashTable *agents, const xmlNode *parent)
{
    xml_foreach(element, parent, nullptr) {
        if (xml_get(element, "op-secure-params") != nullptr) {
            g_hash_table_add(agents, agent_of(parent));
            return;
        }
        add_agents_with_list(agents, element);
    }
}

static void ask_agent(GHashTable *declared, const xmlNode *resource)
{
    const char *standard = xml_get(resource, "class"), *provider = xml_get(resource, "provider");
    const char *type = xml_get(resource, "type");

    if (standard == nullptr || type == nullptr || !rsc_name_is_plain(provider) || !rsc_name_is_plain(type)) {
        return;
    }
    bool is_fence_agent = rsc_class(standard) == CLASS_STONITH && g_str_has_prefix(type, "fence_");
    g_autofree char *text = nullptr;

    if ((is_fence_agent || rsc_class(standard) == CLASS_OCF) && rsc_agent_exists(standard, provider, type) &&
        rsc_get_metadata(standard, provider, type, g_get_host_name(), METADATA_TIMEOUT_MS, &text) == 0) {
        XML_AUTO xmlNode *metadata = xml_parse(text, nullptr);

        secret_declared_by_agent(declared, metadata);
    }
}

static void ask_agents(GHashTable *declared, GHashTable *known, const xmlNode *parent)
{
    xml_foreach(element, parent, nullptr) {
        if (!xml_is(element, "primitive") && !xml_is(element, "template")) {
            ask_agents(declared, known, element);
        } else if (g_hash_table_add(known, agent_of(element))) {
            ask_agent(declared, element);
        }
    }
}

void declare_private_parameters(GHashTable *declared, const xmlNode *configuration, const xmlNode *status)
{
    g_autoptr(GHashTable) known = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, nullptr);
    log_sink_fn sink = log_set_sink(nullptr); /* it is for the advice to report a broken agent */

    secret_declared_add(declared, status);
    add_agents_with_list(known, status);
    ask_agents(declared, known, xml_first(configuration, "resources"));
    log_set_sink(sink);
}
