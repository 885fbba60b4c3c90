/* What agents say about their parameters, and the digests built from it (controller.md §5.8). */
#include "pacemaker/crmd/executor/executor_private.h"
#include "lib/common/config/history_entry.h"
#include "lib/common/config/op_digest.h"
#include "lib/common/config/secrets.h"
#include "lib/common/printable.h"
#include "lib/common/xml/xml_substitutes.h"

struct agent_parameter {
    char *name;
    bool reloadable, unique, private;
};

struct agent_metadata {
    bool reload_agent, legacy_reload;
    GPtrArray *parameters;      /* of struct agent_parameter, in document order */
};

static void parameter_free(gpointer data)
{
    struct agent_parameter *parameter = data;

    g_free(parameter->name);
    g_free(parameter);
}

void metadata_free(void *data)
{
    struct agent_metadata *metadata = data;

    g_ptr_array_free(metadata->parameters, TRUE);
    g_free(metadata);
}

/* Version of the OCF standard the agent follows: the text of <version>. */
static bool follows_ocf_1_1(const xmlNode *root, const char *class)
{
    const xmlNode *version = xml_first(root, "version");
    bool new_enough = false;

    if (same_text(class, "ocf") && version && version->children && version->children->content) {
        char *text = g_strstrip(g_strdup((const char *)version->children->content));

        new_enough = version_compare(text, "1.1") >= 0;
        g_free(text);
    }
    return new_enough;
}

static void parse_actions(struct agent_metadata *metadata, const xmlNode *root, bool ocf_1_1)
{
    xml_foreach(action, xml_first(root, "actions"), "action") {
        enum pcmk_task task = task_named(xml_get(action, "name"));

        if (task == TASK_RELOAD) {
            metadata->reload_agent = ocf_1_1;
        } else if (task == TASK_LEGACY_RELOAD) {
            metadata->legacy_reload = !ocf_1_1;
        }
    }
}

static void parse_parameters(struct agent_metadata *metadata, const xmlNode *root)
{
    bool any_private = false;

    xml_foreach(element, xml_first(root, "parameters"), "parameter") {
        struct agent_parameter *parameter;

        if (xml_get(element, "name") == NULL) {
            continue;
        }
        parameter = g_new0(struct agent_parameter, 1);
        parameter->name = g_strdup(xml_get(element, "name"));
        parameter->reloadable = xml_get_true(element, "reloadable");
        parameter->unique = xml_get_true(element, "unique");
        parameter->private = xml_get_true(element, "private");
        any_private = any_private || parameter->private;
        g_ptr_array_add(metadata->parameters, parameter);
    }
    for (guint i = 0; !any_private && i < metadata->parameters->len; i++) {
        struct agent_parameter *parameter = g_ptr_array_index(metadata->parameters, i);

        parameter->private = strcmp(parameter->name, "password") == 0
                             || strcmp(parameter->name, "passwd") == 0
                             || strcmp(parameter->name, "user") == 0;
    }
}

struct agent_metadata *metadata_parse(const char *printed, const char *class)
{
    g_autofree char *text = printed ? xml_characters(printed) : NULL; /* or the parser may stop halfway */
    xmlDoc *doc = text ? xmlReadMemory(text, (int)strlen(text), NULL, NULL,
                                       XML_PARSE_NOBLANKS | XML_PARSE_NONET | XML_PARSE_RECOVER
                                           | XML_PARSE_NOERROR | XML_PARSE_NOWARNING)
                       : NULL;
    xmlNode *root = doc ? xmlDocGetRootElement(doc) : NULL;
    struct agent_metadata *metadata = NULL;

    if (root) {
        metadata = g_new0(struct agent_metadata, 1);
        metadata->parameters = g_ptr_array_new_with_free_func(parameter_free);
        parse_actions(metadata, root, follows_ocf_1_1(root, class));
        parse_parameters(metadata, root);
    }
    xmlFreeDoc(doc);
    return metadata;
}

static char *metadata_key(const struct lrmd_rsc_info *info)
{
    return g_strdup_printf("%s:%s:%s", info->class, text_or(info->provider, ""), info->type);
}

GHashTable *metadata_private_names(struct crmd *c)
{
    GHashTable *names = secret_declared_new();
    GHashTableIter iter;
    gpointer value;

    for (g_hash_table_iter_init(&iter, c->lrm->metadata); g_hash_table_iter_next(&iter, NULL, &value);) {
        const struct agent_metadata *metadata = value;

        for (guint i = 0; metadata != NULL && i < metadata->parameters->len; i++) {
            const struct agent_parameter *parameter = g_ptr_array_index(metadata->parameters, i);

            if (parameter->private) {
                g_hash_table_add(names, g_strdup(parameter->name));
            }
        }
    }
    return names;
}

const struct agent_metadata *metadata_find(struct crmd *c, const struct lrmd_rsc_info *info)
{
    char *key = metadata_key(info);
    const struct agent_metadata *metadata = g_hash_table_lookup(c->lrm->metadata, key);

    g_free(key);
    return metadata;
}

void metadata_store(struct crmd *c, const struct lrmd_rsc_info *info, const char *text)
{
    struct agent_metadata *metadata = metadata_parse(text, info->class);

    if (metadata) {
        g_hash_table_replace(c->lrm->metadata, metadata_key(info), metadata);
    } else {
        log_warn("Metadata of %s:%s:%s could not be parsed", info->class, text_or(info->provider, ""),
                 info->type);
    }
}

bool metadata_legacy_reload(const struct agent_metadata *metadata)
{
    return metadata && metadata->legacy_reload;
}

bool class_has_params(const char *class)
{
    return same_text(class, "ocf") || same_text(class, "stonith") || same_text(class, "nagios");
}

/* ---- digests ---- */

typedef bool (*wanted_fn)(const char *name, const void *arg);

/* A foreign DC knows only its own spelling. A Quorate DC takes both, and names the one to use. */
static void set_digest(const struct crmd *c, xmlNode *op, const char *attribute, GHashTable *params,
                       wanted_fn wanted, const void *arg)
{
    GArray *chosen = g_array_new(FALSE, FALSE, sizeof(struct xml_pair));
    GHashTableIter iter;
    gpointer name, value;
    char *digest;

    g_hash_table_iter_init(&iter, params);
    while (g_hash_table_iter_next(&iter, &name, &value)) {
        if (wanted(name, arg)) {
            g_array_append_vals(chosen, &(struct xml_pair){name, value}, 1);
        }
    }
    digest = op_digest((struct xml_pair *)(void *)chosen->data, chosen->len,
                       c->new_spelling ? SPELLING_2_1_8 : generation_spelling(c->dialect));
    xml_set(op, attribute, digest);
    free(digest);
    g_array_free(chosen, TRUE);
}

static bool is_recurring(GHashTable *params)
{
    return int_parse(g_hash_table_lookup(params, "CRM_meta_interval"), 0) > 0;
}

static bool wanted_all(const char *name, const void *recurring)
{
    return op_param_counts(name, *(const bool *)recurring);
}

void digest_add(const struct crmd *c, xmlNode *op, GHashTable *params)
{
    bool recurring = is_recurring(params);

    set_digest(c, op, "op-digest", params, wanted_all, &recurring);
}

struct secure_choice {
    const struct agent_metadata *metadata;
    bool recurring, declared_only;
};

static const struct agent_parameter *parameter_find(const struct agent_metadata *metadata, const char *name)
{
    for (guint i = 0; i < metadata->parameters->len; i++) {
        const struct agent_parameter *parameter = g_ptr_array_index(metadata->parameters, i);

        if (strcmp(parameter->name, name) == 0) {
            return parameter;
        }
    }
    return NULL;
}

static bool wanted_secure(const char *name, const void *arg)
{
    const struct secure_choice *choice = arg;
    const struct agent_parameter *parameter = parameter_find(choice->metadata, name);

    if (!op_param_counts(name, choice->recurring)) {
        return false;
    }
    return parameter ? !parameter->private : !choice->declared_only;
}

typedef bool (*selects_fn)(const struct agent_parameter *parameter);

static bool is_private(const struct agent_parameter *parameter)
{
    return parameter->private;
}

static bool is_not_reloadable(const struct agent_parameter *parameter)
{
    return !parameter->reloadable;
}

static bool is_unique(const struct agent_parameter *parameter)
{
    return parameter->unique;
}

/* "  a b  ", the last declared parameter first; NULL when none is selected. */
static char *parameter_list(const struct agent_metadata *metadata, selects_fn selects)
{
    GString *list = NULL;

    for (guint i = metadata->parameters->len; i > 0; i--) {
        const struct agent_parameter *parameter = g_ptr_array_index(metadata->parameters, i - 1);

        if (!selects(parameter)) {
            continue;
        }
        if (list == NULL) {
            list = g_string_new("  ");
        } else {
            g_string_append_c(list, ' ');
        }
        g_string_append(list, parameter->name);
    }
    if (list) {
        g_string_append(list, "  ");
    }
    return list ? g_string_free(list, FALSE) : NULL;
}

struct restart_choice {
    const struct agent_metadata *metadata;
    selects_fn selects;
};

static bool wanted_restart(const char *name, const void *arg)
{
    const struct restart_choice *choice = arg;
    const struct agent_parameter *parameter = parameter_find(choice->metadata, name);

    return parameter && choice->selects(parameter);
}

static void add_restart(const struct crmd *c, xmlNode *op, const struct agent_metadata *metadata,
                        GHashTable *params)
{
    struct restart_choice choice = {metadata, metadata->reload_agent ? is_not_reloadable : is_unique};
    char *list = parameter_list(metadata, choice.selects);

    xml_set(op, "op-force-restart", text_or(list, ""));
    set_digest(c, op, "op-restart-digest", params, wanted_restart, &choice);
    g_free(list);
}

/* The CIB manager logs a new resource without the values of its parameters: only the agent's metadata says
 * which are private. So they follow with the result of its probe. */
static void log_parameters(const xmlNode *op, GHashTable *params, const char *private_list)
{
    enum { MOST_CHARACTERS = 400 };
    const char *key = text_or(xml_get(op, "operation_key"), "");
    const struct history_entry entry = entry_of(op);
    g_autoptr(GString) line = g_string_new(NULL);
    GHashTableIter iter;
    gpointer name, value;

    if (params == NULL || !entry_is_probe(&entry) || entry.status == EXEC_PENDING) {
        return;
    }
    g_hash_table_iter_init(&iter, params);
    while (g_hash_table_iter_next(&iter, &name, &value)) {
        if (g_str_has_prefix(name, "CRM_meta_") || same_text(name, "crm_feature_set")) {
            continue;
        }
        g_autofree char *word = g_strconcat(" ", name, " ", NULL);
        bool is_secret = strstr(private_list, word) != NULL || secret_name(name, NULL) ||
                         secret_inside(text_or(value, ""));

        g_string_append_printf(line, " %s=%s", (char *)name, is_secret ? SECRET_MASK : text_or(value, ""));
    }
    if (line->len > 0) {
        g_autofree char *shown = printable_line(line->str, MOST_CHARACTERS);

        log_info("Parameters of %s:%s", key, shown);
    }
}

static void add_secure(const struct crmd *c, xmlNode *op, const struct agent_metadata *metadata,
                       GHashTable *params, const char *feature_set)
{
    char *list = parameter_list(metadata, is_private);

    log_parameters(op, params, text_or(list, ""));
    if (list) {
        struct secure_choice choice = {metadata, is_recurring(params),
                                       version_compare(feature_set, "3.16.0") < 0};

        xml_set(op, "op-secure-params", list);
        set_digest(c, op, "op-secure-digest", params, wanted_secure, &choice);
    }
    g_free(list);
}

bool metadata_wanted(const char *class, enum pcmk_task task)
{
    bool has_digests = task == TASK_START || task == TASK_MONITOR || task == TASK_PROMOTE ||
                       task == TASK_DEMOTE || task == TASK_NOTIFY || task_is_reload(task) ||
                       task_is_migration(task);

    return has_digests && class_has_params(class);
}

void digests_add(struct crmd *c, xmlNode *op, const struct lrmd_rsc_info *info,
                 const lrmd_event_t *event, const char *feature_set)
{
    const struct agent_metadata *metadata;

    if (event->params == NULL || !metadata_wanted(info->class, event->task)) {
        return;
    }
    metadata = metadata_find(c, info);
    if (metadata == NULL) {
        return;
    }
    if (event->interval_ms == 0 && (metadata->reload_agent || metadata->legacy_reload)) {
        add_restart(c, op, metadata, event->params);
    }
    add_secure(c, op, metadata, event->params, feature_set);
}
