/* Collects the advice of all subjects, and leaves out what is silenced. */
#include "analysis/advice/parts.h"

#include "lib/common/printable.h"

static const char *keep(struct adviser *a, char *text)
{
    const char *kept = g_string_chunk_insert(a->texts, text);

    g_free(text);
    return kept;
}

const char *words(struct adviser *a, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    return keep(a, text);
}

struct remedy *keep_remedy(struct adviser *a, const struct remedy *remedy)
{
    struct remedy *kept = g_memdup2(remedy, sizeof(*remedy));

    g_ptr_array_add(a->remedies, kept);
    return kept;
}

struct remedy *edit(struct adviser *a, enum remedy_kind kind, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    char *xml = g_markup_vprintf_escaped(format, arguments);
    va_end(arguments);
    return cure(a, kind, .xml = keep(a, xml));
}

struct remedy *only_if(const char *condition, struct remedy *remedy)
{
    remedy->only_if = condition;
    return remedy;
}

struct remedy *renaming(struct adviser *a, const xmlNode *pair, const char *name)
{
    return only_if(SETTING_IS_MEANT,
                   edit(a, REMEDY_MODIFY, "<nvpair id=\"%s\" name=\"%s\"/>", xml_id(pair), name));
}

struct remedy *deletion(struct adviser *a, const xmlNode *element)
{
    return edit(a, REMEDY_DELETE, "<%s id=\"%s\"/>", xml_name(element), xml_id(element));
}

const char *time_words(struct adviser *a, uint64_t ms)
{
    return ms % 1000 == 0 ? words(a, "%llus", (unsigned long long)ms / 1000)
                          : words(a, "%llums", (unsigned long long)ms);
}

bool schema_is_at_least(const struct adviser *a, const char *least)
{
    const char *schema = xml_get(a->cib, "validate-with");
    const char *version = schema != NULL ? strpbrk(schema, G_CSET_DIGITS) : NULL;

    return version == NULL || version_compare(version, least) >= 0;
}

const char *promoted_word(const struct adviser *a)
{
    return schema_is_at_least(a, "3.7") ? "Promoted" : "Master";
}

/* A value of the configuration must not break the line, or steer the terminal. */
static char *one_line(const char *text)
{
    g_autofree char *marked = g_strdup(text);

    return printable(g_strdelimit(marked, "\t\n\r", '?'), "");
}

void advise(struct adviser *a, const char *kind, const char *subject, const struct remedy *remedy,
            const char *format, ...)
{
    const struct advice_kind *row = advice_kind_named(kind);
    const char *id = text_or(row->id, row->name);
    va_list arguments;

    if (g_hash_table_contains(a->silenced, id) ||
        g_hash_table_contains(a->silenced, words(a, "%s:%s", id, subject))) {
        return;
    }
    va_start(arguments, format);
    const char *text = keep(a, g_strdup_vprintf(format, arguments));
    va_end(arguments);
    if (!g_hash_table_add(a->said, (gpointer)text)) {
        return;
    }
    /* No tool opens a CIB that violates its schema. */
    bool is_shown = a->foresight != NULL && remedy != NULL;
    const char *effect = is_shown ? foresee(a->foresight, remedy) : NULL;
    g_autofree char *condition = is_shown ? remedy_condition(remedy, a->s) : NULL;
    struct advice *advice = g_new(struct advice, 1);

    if (condition != NULL) {
        text = words(a, "%s Type the command only if %s.", text, condition);
    }
    *advice = (struct advice){id, one_line(subject),
                              one_line(effect != NULL ? words(a, "%s The command %s.", text, effect) : text),
                              is_shown ? remedy_command(remedy, a->s) : g_strdup(""), row->harm};
    g_ptr_array_add(a->found, advice);
}

static void free_advice(void *data)
{
    struct advice *advice = data;

    g_free(advice->subject);
    g_free(advice->text);
    g_free(advice->remedy);
    g_free(advice);
}

static void silence(struct adviser *a, const char *list)
{
    g_auto(GStrv) entries = g_strsplit_set(list != NULL ? list : "", ", \t\n", -1);

    for (char **entry = entries; *entry != NULL; entry++) {
        g_hash_table_add(a->silenced, g_string_chunk_insert(a->texts, *entry));
    }
}

static void advise_on_model(struct adviser *a)
{
    struct pe_hooks hooks = a->s->hooks;
    unsigned findings = a->s->findings;

    /* The scheduler has said what it has to say; questions to it must not add to that. */
    a->s->hooks.message = NULL;
    for (uint32_t i = 0; i < a->s->nodes.n; i++) {
        if (a->s->nodes.v[i]->type == PE_MEMBER) {
            g_ptr_array_add(a->members, a->s->nodes.v[i]);
        }
    }
    collect_primitives(a);
    advise_on_fencing(a);
    advise_on_guarantees(a);
    advise_on_agents(a);
    advise_on_parameters(a);
    advise_on_health(a);
    advise_on_locations(a);
    advise_on_dependencies(a);
    advise_on_roles(a);
    advise_on_leftovers(a);
    advise_on_operations(a);
    a->s->hooks = hooks;
    a->s->findings = findings;
}

GPtrArray *advice_for(const struct advice_input *input)
{
    bool offers_commands = input->model != NULL && !input->is_draft;
    struct adviser a = {
        .cib = input->cib,
        .s = input->model,
        .host = &input->host,
        .found = g_ptr_array_new_with_free_func(free_advice),
        .said = g_hash_table_new(g_str_hash, g_str_equal),
        .silenced = g_hash_table_new(g_str_hash, g_str_equal),
        .metadata = g_hash_table_new_full(g_str_hash, g_str_equal, NULL, (GDestroyNotify)xml_free),
        .primitives = g_ptr_array_new(),
        .members = g_ptr_array_new(),
        .histories = g_array_new(FALSE, FALSE, sizeof(struct history)),
        .texts = g_string_chunk_new(4096),
        .remedies = g_ptr_array_new_with_free_func(g_free),
        .foresight = offers_commands ? foresight_new(input->model, FORESIGHT_IN_PASSING) : NULL,
    };

    silence(&a, input->silenced);
    xml_foreach(set, cib_section(a.cib, "crm_config"), "cluster_property_set") {
        silence(&a, xml_get(xml_find(set, "nvpair", "name", ADVICE_SILENCED), "value"));
    }
    advise_on_names(&a);
    advise_on_readings(&a);
    advise_on_permissions(&a);
    if (a.s != NULL) {
        advise_on_model(&a);
    }
    foresight_free(a.foresight);
    g_hash_table_unref(a.said);
    g_hash_table_unref(a.silenced);
    g_hash_table_unref(a.metadata);
    g_ptr_array_unref(a.primitives);
    g_ptr_array_unref(a.members);
    g_array_unref(a.histories);
    g_ptr_array_unref(a.remedies);
    g_string_chunk_free(a.texts);
    return a.found;
}
