/* The values of a health check, their inheritance, and its record (health_check.h). */
#include "config.h"
#include "lib/common/config/health_check.h"

#include "lib/common/config/nvsets.h"
#include "lib/common/config/secrets.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

/* ---- the values ---- */

/* A report has the mask in the place of a value with a password. */
bool health_check_is_off(const char *url)
{
    return url == nullptr || url[0] == '\0' || same_word(url, "none") || same_text(url, SECRET_MASK);
}

static bool is_plain_ascii(const char *text)
{
    while (g_ascii_isgraph(*text)) {
        text++;
    }
    return *text == '\0';
}

static const char *flaw_of_text(const char *url)
{
    const char *scheme = g_uri_peek_scheme(url);

    if (strlen(url) > HEALTH_URL_MAX) {
        return "it is longer than 2048 bytes";
    }
    if (!same_text(scheme, "http") && !same_text(scheme, "https") && !same_text(scheme, "tcp")) {
        return "it does not begin with http://, https:// or tcp://";
    }
    return is_plain_ascii(url) ? nullptr : "it has a blank or another character that must be percent-encoded";
}

/* A name would make the service depend on a name server. */
static const char *flaw_of_parts(GUri *uri)
{
    const char *host = text_or(g_uri_get_host(uri), "");
    bool has_path = g_uri_get_path(uri)[0] != '\0' && !same_text(g_uri_get_path(uri), "/");
    bool has_request = has_path || g_uri_get_query(uri) != nullptr || g_uri_get_userinfo(uri) != nullptr;

    if (!same_word(host, "localhost") && (!g_hostname_is_ip_address(host) || strchr(host, '%') != nullptr)) {
        return "its host is neither an IP address nor localhost";
    }
    if (g_uri_get_port(uri) == 0) {
        return "its port is 0";
    }
    if (!same_text(g_uri_get_scheme(uri), "tcp")) {
        return nullptr;
    }
    if (g_uri_get_port(uri) < 0) {
        return "it has no port";
    }
    return has_request ? "tcp takes only a host and a port" : nullptr;
}

static GUri *with_port(GUri *uri)
{
    const char *scheme = g_uri_get_scheme(uri);
    int port = g_uri_get_port(uri) > 0 ? g_uri_get_port(uri) : same_text(scheme, "https") ? 443 : 80;

    return g_uri_build(G_URI_FLAGS_ENCODED, scheme, g_uri_get_userinfo(uri), g_uri_get_host(uri), port,
                       g_uri_get_path(uri), g_uri_get_query(uri), nullptr);
}

GUri *health_url_parse(const char *url, const char **flaw)
{
    const char *found = flaw_of_text(url);
    g_autoptr(GUri) uri = nullptr;

    if (found == nullptr) {
        bool is_only_port = g_ascii_strncasecmp(url, "tcp:", 4) == 0 && g_ascii_isdigit(url[4]) &&
                            url[4 + strspn(url + 4, G_CSET_DIGITS)] == '\0';
        g_autofree char *whole = is_only_port ? g_strconcat("tcp://localhost:", url + 4, nullptr) : nullptr;

        uri = g_uri_parse(text_or(whole, url), G_URI_FLAGS_ENCODED, nullptr);
        found = uri != nullptr ? flaw_of_parts(uri) : "it is no valid URL, or its port is no valid number";
    }
    if (flaw != nullptr) {
        *flaw = found;
    }
    return found == nullptr ? with_port(uri) : nullptr;
}

unsigned health_timeout_parse(const char *text)
{
    if (text == nullptr || same_word(text, "default")) {
        return HEALTH_TIMEOUT_DEFAULT_MS;
    }
    uint32_t ms = interval_parse(text, nullptr);

    return ms < HEALTH_TIMEOUT_MIN_MS ? 0 : MIN(ms, INT32_MAX);
}

/* Short, so that many passwords have the same one. */
char *health_url_digest(const char *url)
{
    g_autofree char *digest = g_compute_checksum_for_string(G_CHECKSUM_SHA256, url, -1);

    return g_strndup(digest, 6);
}

/* ---- the configuration ---- */

struct reading {
    struct rule_context *ctx;
    const xmlNode *defaults;
    GHashTable *templates; /* id -> xmlNode */
    GHashTable *checks;
};

struct values {
    const char *url, *timeout;
};

static void take_value(void *arg, const char *name, const char *value)
{
    struct values *values = arg;
    const char **slot = same_text(name, META_HEALTH_CHECK)           ? &values->url
                        : same_text(name, META_HEALTH_CHECK_TIMEOUT) ? &values->timeout
                                                                     : nullptr;

    if (slot != nullptr && (*slot == nullptr || value == nullptr)) {
        *slot = value;
    }
}

static void unpack(const struct reading *r, const xmlNode *element, struct values *values)
{
    nvsets_unpack(element, "meta_attributes", r->ctx, nullptr, &(struct nvset_sink){take_value, values});
}

static void inherit(struct values *values, struct values from)
{
    values->url = text_or(values->url, from.url);
    values->timeout = text_or(values->timeout, from.timeout);
}

/* In the order of the scheduler's unpack_meta(). The tests compare the two. */
static struct values values_of(const struct reading *r, const xmlNode *primitive, const xmlNode *template)
{
    const xmlNode *agent = template != nullptr ? template : primitive;
    struct values values = {}, of_parent = {};

    r->ctx->has_rsc = true;
    r->ctx->rsc_class = xml_get(agent, "class");
    r->ctx->rsc_provider = xml_get(agent, "provider");
    r->ctx->rsc_type = xml_get(agent, "type");
    nvsets_unpack_templated(template, primitive, "meta_attributes", r->ctx,
                            &(struct nvset_sink){take_value, &values});
    for (const xmlNode *parent = primitive->parent; !xml_is(parent, "resources"); parent = parent->parent) {
        struct values own = {};

        unpack(r, parent, &own);
        inherit(&values, own);
    }
    unpack(r, r->defaults, &values);
    if (!xml_is(primitive->parent, "resources")) {
        of_parent = values_of(r, primitive->parent, nullptr);
    }
    inherit(&values, of_parent);
    return values;
}

static void check_free(void *data)
{
    struct health_check *check = data;

    g_free(check->url);
    g_free(check);
}

static void read_primitive(const struct reading *r, const xmlNode *primitive)
{
    const xmlNode *template = g_hash_table_lookup(r->templates, text_or(xml_get(primitive, "template"), ""));
    bool is_fence_device = same_word(xml_get(template != nullptr ? template : primitive, "class"), "stonith");
    struct values values = values_of(r, primitive, template);

    if (is_fence_device || health_check_is_off(values.url)) {
        return;
    }
    g_autoptr(GUri) uri = health_url_parse(values.url, nullptr);
    unsigned timeout_ms = health_timeout_parse(values.timeout);

    if (uri != nullptr && timeout_ms > 0) {
        struct health_check check = {g_strdup(values.url), timeout_ms};

        g_hash_table_replace(r->checks, g_strdup(xml_id(primitive)), g_memdup2(&check, sizeof(check)));
    }
}

static void read_children(const struct reading *r, const xmlNode *parent)
{
    static const char *const collections[] = {"group", "clone", "master", "bundle", nullptr};

    xml_foreach(child, parent, nullptr) {
        if (xml_is(child, "primitive") && xml_id(child) != nullptr) {
            read_primitive(r, child);
        } else if (g_strv_contains(collections, xml_name(child))) {
            read_children(r, child);
        }
    }
}

GHashTable *health_checks_read(const xmlNode *configuration, struct rule_context *ctx)
{
    const xmlNode *resources = xml_first(configuration, "resources");
    g_autoptr(GHashTable) templates = g_hash_table_new(g_str_hash, g_str_equal);
    const struct reading reading = {ctx, xml_first(configuration, "rsc_defaults"), templates,
                                    g_hash_table_new_full(g_str_hash, g_str_equal, g_free, check_free)};

    xml_foreach(template, resources, "template") {
        g_hash_table_insert(templates, (void *)text_or(xml_id(template), "?"), template);
    }
    read_children(&reading, resources);
    return reading.checks;
}

/* ---- the record ---- */

static const char *const state_names[] = {
    [HEALTH_STATE_UNKNOWN] = "unknown",   [HEALTH_STATE_PASSING] = "passing",
    [HEALTH_STATE_UNPROVEN] = "unproven", [HEALTH_STATE_FAILING] = "failing",
    [HEALTH_STATE_UNABLE] = "unable",
};

struct health_record health_record_read(const xmlNode *element)
{
    struct health_record record = {
        .digest = text_or(xml_get(element, "health-of"), ""),
        .fault = text_or(xml_get(element, "health-fault"), ""),
        .since = MAX(0, int_parse(xml_get(element, "health-since"), 0)),
    };

    for (size_t i = 0; i < G_N_ELEMENTS(state_names); i++) {
        if (same_text(xml_get(element, "health"), state_names[i])) {
            record.state = (enum health_state)i;
        }
    }
    return record;
}

/* A modification of the CIB removes no attribute, so each is always written. */
void health_record_write(xmlNode *element, const struct health_record *record)
{
    xml_set(element, "health", state_names[record->state]);
    xml_set(element, "health-of", record->digest);
    xml_set(element, "health-fault", record->fault);
    xml_set_int(element, "health-since", record->since);
}
