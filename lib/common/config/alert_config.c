#include "config.h"
#include "lib/common/config/alert_config.h"

#include "lib/common/log.h"
#include "lib/common/config/nvsets.h"
#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

#define TIMEOUT_DEFAULT_MS 30000
#define DELAY_DEFAULT_MS 30000
#define FORMAT_DEFAULT "%H:%M:%S.%06N"

static GHashTable *new_table(void)
{
    return g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
}

static void alert_free(gpointer data)
{
    struct alert *alert = data;

    g_free(alert->id);
    g_free(alert->path);
    g_free(alert->recipient);
    g_free(alert->recipient_id);
    g_free(alert->format);
    g_strfreev(alert->attributes);
    g_hash_table_unref(alert->environment);
    g_free(alert);
}

static GHashTable *unpack(const xmlNode *element, const char *tag, const char *first_id, struct iso_now now)
{
    struct rule_context context = {.now = now};
    GHashTable *table = new_table();

    nvsets_unpack(element, tag, &context, first_id, &(struct nvset_sink){nvset_put, table});
    return table;
}

static char **selected_attributes(const xmlNode *select)
{
    GPtrArray *names = g_ptr_array_new();

    xml_foreach(attribute, select, "attribute") {
        if (xml_get(attribute, "name") != NULL) {
            g_ptr_array_add(names, g_strdup(xml_get(attribute, "name")));
        }
    }
    if (names->len > 0) {
        g_ptr_array_add(names, NULL);
    }
    return (char **)g_ptr_array_free(names, names->len == 0);
}

static void apply_selection(struct alert *alert, const xmlNode *select)
{
    const xmlNode *attributes = xml_first(select, "select_attributes");

    alert->kinds = (xml_first(select, "select_nodes") != NULL ? ALERT_NODE : 0) |
                   (xml_first(select, "select_fencing") != NULL ? ALERT_FENCING : 0) |
                   (xml_first(select, "select_resources") != NULL ? ALERT_RESOURCE : 0) |
                   (attributes != NULL ? ALERT_ATTRIBUTE : 0);
    g_strfreev(alert->attributes);
    alert->attributes = selected_attributes(attributes);
}

/* Options of an alert or, above them, of its recipient. False: they switch it off. *services: the value of
 * service-alerts, which is applied after all selections. */
static bool apply_options(struct alert *alert, xmlNode *element, struct iso_now now, char **services)
{
    /* Pacemaker passes only the first set to the agent, so no other overrides its values. */
    const char *first_id = xml_id(xml_first(element, "instance_attributes"));
    g_autoptr(GHashTable) parameters = unpack(element, "instance_attributes", first_id, now);
    g_autoptr(GHashTable) meta = unpack(element, "meta_attributes", NULL, now);
    const xmlNode *select = xml_first(element, "select");
    const char *timeout = g_hash_table_lookup(meta, "timeout");
    const char *format = g_hash_table_lookup(meta, "timestamp-format");
    const char *enabled = g_hash_table_lookup(meta, "enabled");
    const char *delay = g_hash_table_lookup(meta, "service-alert-delay");
    bool is_enabled = enabled == NULL || bool_true(enabled);

    if (timeout != NULL) {
        int64_t ms = msec_parse(timeout);

        alert->timeout_ms = ms > 0 && ms <= INT32_MAX ? (unsigned)ms : TIMEOUT_DEFAULT_MS;
    }
    if (delay != NULL) {
        bool is_valid = false;
        uint32_t ms = interval_parse(delay, &is_valid);

        alert->delay_ms = is_valid ? ms : DELAY_DEFAULT_MS;
    }
    if (g_hash_table_contains(meta, "service-alerts")) {
        replace_text(services, g_hash_table_lookup(meta, "service-alerts"));
    }
    if (format != NULL) {
        g_free(alert->format);
        alert->format = g_strdup(format);
    }
    alert_put_all(parameters, alert->environment); /* a recipient's values win over its alert's */
    g_hash_table_unref(alert->environment);
    alert->environment = g_steal_pointer(&parameters);
    if (xml_first(select, NULL) != NULL) {
        apply_selection(alert, select);
    }
    return is_enabled;
}

/* NULL when the alert or the recipient is disabled. */
static struct alert *alert_new(xmlNode *element, xmlNode *recipient, struct iso_now now)
{
    struct alert *alert = g_new0(struct alert, 1);
    g_autofree char *services = NULL;

    *alert = (struct alert){
        .id = g_strdup(xml_id(element)),
        .path = g_strdup(xml_get(element, "path")),
        .recipient = g_strdup(xml_get(recipient, "value")),
        .recipient_id = g_strdup(text_or(xml_id(recipient), xml_id(element))),
        .format = g_strdup(FORMAT_DEFAULT),
        .timeout_ms = TIMEOUT_DEFAULT_MS,
        .delay_ms = DELAY_DEFAULT_MS,
        .kinds = ALERT_NODE | ALERT_FENCING | ALERT_RESOURCE,
        .environment = new_table(),
    };
    if (!apply_options(alert, element, now, &services) ||
        (recipient != NULL && !apply_options(alert, recipient, now, &services))) {
        alert_free(alert);
        return NULL;
    }
    if (same_word(services, "only")) {
        alert->kinds = ALERT_SERVICE;
    } else if (bool_true(services)) {
        alert->kinds |= ALERT_SERVICE;
    }
    return alert;
}

GPtrArray *alerts_parse(const xmlNode *alerts, struct iso_now now)
{
    GPtrArray *list = g_ptr_array_new_with_free_func(alert_free);

    xml_foreach(element, alerts, "alert") {
        xmlNode *recipient = xml_first(element, "recipient");

        if (xml_id(element) == NULL || xml_get(element, "path") == NULL) {
            log_err("Ignoring alert without %s", xml_id(element) == NULL ? "id" : "path");
            continue;
        }
        do {
            if (list->len >= ALERTS_MAX) {
                log_err("Ignoring alerts beyond the first %u", ALERTS_MAX);
                return list;
            }
            struct alert *alert = alert_new(element, recipient, now);

            if (alert != NULL) {
                g_ptr_array_add(list, alert);
            }
            recipient = xml_next(recipient, "recipient");
        } while (recipient != NULL);
    }
    return list;
}

bool alert_wants_attribute(const struct alert *alert, const char *attribute)
{
    return (alert->kinds & ALERT_ATTRIBUTE) != 0 &&
           (alert->attributes == NULL || g_strv_contains((const char *const *)alert->attributes, attribute));
}

const struct alert *alert_for_recipient(const GPtrArray *alerts, const char *recipient_id)
{
    for (guint i = 0; i < alerts->len; i++) {
        const struct alert *alert = alerts->pdata[i];

        if (same_text(alert->recipient_id, recipient_id)) {
            return alert;
        }
    }
    return NULL;
}

/* ---- what agents are told ---- */

void alert_put(GHashTable *values, const char *name, const char *value)
{
    static const char *const prefixes[] = {"CRM_notify_", "CRM_alert_"};

    for (size_t i = 0; i < G_N_ELEMENTS(prefixes); i++) {
        g_hash_table_replace(values, g_strconcat(prefixes[i], name, NULL),
                             g_strdup(value != NULL ? value : ""));
    }
}

void alert_put_int(GHashTable *values, const char *name, long long value)
{
    char text[24];

    g_snprintf(text, sizeof(text), "%lld", value);
    alert_put(values, name, text);
}

void alert_put_all(GHashTable *values, GHashTable *more)
{
    GHashTableIter iter;
    gpointer name, value;

    g_hash_table_iter_init(&iter, more);
    while (g_hash_table_iter_next(&iter, &name, &value)) {
        if (!g_hash_table_contains(values, name)) {
            g_hash_table_insert(values, g_strdup(name), g_strdup(value));
        }
    }
}

GHashTable *alert_values_new(const struct alert *alert, const char *kind, const struct alert_time *when)
{
    GHashTable *values = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    char usec[16];

    g_snprintf(usec, sizeof(usec), "%06d", when->usec);
    alert_put(values, "kind", kind);
    alert_put(values, "version", PACEMAKER_VERSION);
    alert_put(values, "recipient", alert->recipient);
    alert_put(values, "timestamp", when->text);
    alert_put_int(values, "timestamp_epoch", when->epoch);
    alert_put(values, "timestamp_usec", usec);
    return values;
}
