/* quorate-mask log|settings KNOWN PATTERN: the filter through which crm_report passes every file.
 *
 * secrets.h decides what a secret is; this file finds the names and values in XML, settings and logs. It goes
 * by lines and parses no XML, because a report also has damaged CIBs, and logs with parts of one.
 * KNOWN has the parts of the CIBs that hold secrets or names, one a line. PATTERN matches further names.
 *
 * quorate-mask private <KNOWN: prints one more line for KNOWN, with what its agents declare as private. */
#include "config.h"

#include <regex.h>
#include <stdio.h>
#include <stdlib.h>

#include "lib/common/config/secrets.h"
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "lib/common/xml/input.h"
#include "lib/identity/written.h"
#include "lib/services/agents.h"

#define VALUE_MIN 6 /* a shorter secret would match too much else, and is masked only beside its name */
#define NAME_MAX_BYTES 1000
#define JUDGED_MAX 10000
#define OPERATION "(?:start|stop|monitor|promote|demote|notify|reload|reload-agent|migrate_to|migrate_from)"

enum form { WORD, NAME, STRUCTURE, RESOURCE, OF_RESOURCE, TOTEM, SETTING, PATCH, INCIDENT, FORMS };

static const char *const patterns[FORMS] = {
    /* Three cases: the key of an operation; an instance of a clone; and an assignment or attribute, with its
     * name and value as groups. */
    [WORD] = ("(?<![\\w-])(?:(?:op|operation|transition)[-_]key=\"?[\\w:.-]*\"?"
              "|key=[\\w:.-]+_" OPERATION "_\\d+(?!\\S)"
              "|[\\w-]++:\\d{1,3}\\b"
              "|([\\w-]++)=(?|'([^']*)'|([^\"\\s]+)"
              "|\"([^\"]*+(?:\"\\w[^\"]*+)*+)(?:$|(?<!=)\"|\"(?![^\\s/>]))))"),
    [NAME] = "name=\"([^\"]*)\"",
    /* In KNOWN */
    [STRUCTURE] = ("(?|<([\\w-]+)| (?:id|u?name|class|provider|type|operation|operation_key|validate-with)"
                   "=\"([\\w.-]+))"),
    [RESOURCE] = "<(?:primitive|group|lrm_resource)(?: [^>]*)? id=\"([^\":]+)",
    /* A resource's node attribute or instance; the group is the resource. */
    [OF_RESOURCE] = "^(?|(?:master|fail-count|last-failure)-([^:#]+)(?:[:#]\\S*)?|([^:]+):\\d+)$",
    /* Corosync's token is no secret. */
    [TOTEM] = ("^\\s*(?:[a-z_]+_token_|token|(?:runtime\\.config\\.)?totem\\.[a-z_]*token|stats\\.)"
               "[\\w.]*(?: \\(\\w+\\) =|:) *(?:[\\d.]+|yes|no)\\s*$"),
    /* In these the group is a name, and the rest of the line is its value. */
    [SETTING] = "^[\\s*]*+([^:=<(]+?)(?: \\([a-z][a-z0-9]*\\))?\\s*[:=]",
    [PATCH] = "@id='([^']*)'\\][^@]*@value=",
    [INCIDENT] = "^ +(?:added|removed|changed) (\\S+) of \\S+ [^ :]+",
};

struct mask {
    GRegex *forms[FORMS];
    bool is_log; /* a value ends with its word, and not with its line */
    regex_t more_names;
    GHashTable *declared;
    GHashTable *referred;  /* the IDs of the nvpairs from which a secret takes its value */
    GHashTable *structure; /* the IDs and other names in the CIBs, without which they could not be read */
    GHashTable *resources;
    GPtrArray *values;  /* masked wherever they stand, except in those names; the longest first */
    GHashTable *judged; /* whether a name is that of a secret, for those that came lately */
};

/* A search in the present line has ended with an error, as at a limit of the library. */
static bool search_failed;

static bool noted(bool found, GError **error)
{
    search_failed = search_failed || *error != NULL;
    g_clear_error(error);
    return found;
}

static bool first_match(const GRegex *form, const char *text, GMatchInfo **match)
{
    GError *error = NULL;

    return noted(g_regex_match_full(form, text, -1, 0, 0, match, &error), &error);
}

static bool next_match(GMatchInfo *match)
{
    GError *error = NULL;

    return noted(g_match_info_next(match, &error), &error);
}

#define foreach_match(match, form, text)                                                                     \
    for (bool matches = first_match((form), (text), &(match)); matches; matches = next_match(match))

/* "master-valkey" and "passenger:0" only look like secrets. */
static bool is_of_resource(const struct mask *m, const char *text)
{
    g_autoptr(GMatchInfo) match = NULL;
    g_autofree char *id =
        g_regex_match(m->forms[OF_RESOURCE], text, 0, &match) ? g_match_info_fetch(match, 1) : NULL;

    return id != NULL && g_hash_table_contains(m->resources, id);
}

static bool is_secret_name(const struct mask *m, const char *name)
{
    gpointer is_secret = NULL;

    if (!g_hash_table_lookup_extended(m->judged, name, NULL, &is_secret)) {
        is_secret = GINT_TO_POINTER((secret_name(name, m->declared) && !is_of_resource(m, name)) ||
                                    regexec(&m->more_names, name, 0, NULL, 0) == 0);
        if (g_hash_table_size(m->judged) >= JUDGED_MAX) {
            g_hash_table_remove_all(m->judged);
        }
        g_hash_table_insert(m->judged, g_strdup(name), is_secret);
    }
    return is_secret != NULL;
}

/* What stands between opening and the next double quote, without XML's escapes. To g_free(). */
static char *quoted_after(const char *line, const char *opening)
{
    const char *at = strstr(line, opening);
    const char *first = at != NULL ? at + strlen(opening) : "";
    GString *text = g_string_new_len(first, (gssize)strcspn(first, "\""));

    g_string_replace(text, "&lt;", "<", 0);
    g_string_replace(text, "&gt;", ">", 0);
    g_string_replace(text, "&quot;", "\"", 0);
    g_string_replace(text, "&apos;", "'", 0);
    g_string_replace(text, "&amp;", "&", 0);
    return g_string_free(text, FALSE);
}

/* Whether the tag around the value from begin to end is a recipient, has the name of a secret, or lends its
 * value to one. */
static bool tag_is_secret(const struct mask *m, const char *line, int begin, int end)
{
    const char *before = memrchr(line, '>', (size_t)begin);
    const char *first = before != NULL ? before : line;
    g_autofree char *tag = g_strndup(first, (size_t)(strchrnul(line + end, '>') - first));
    g_autoptr(GMatchInfo) match = NULL;

    foreach_match(match, m->forms[NAME], tag) {
        g_autofree char *name = g_match_info_fetch(match, 1);

        if (is_secret_name(m, name)) {
            return true;
        }
    }
    g_autofree char *id = quoted_after(tag, " id=\"");

    return strstr(tag, "<recipient ") != NULL || g_hash_table_contains(m->referred, id);
}

/* ---- the secrets of the CIBs ---- */

static void add_value(struct mask *m, const char *value)
{
    static const char *const common[] = {"password", "INFINITY", "lrm://", NULL};

    if (strlen(value) >= VALUE_MIN && value[0] != '/' && !g_strv_contains(common, value)) {
        g_ptr_array_add(m->values, g_strdup(value));
        g_ptr_array_add(m->values, g_markup_escape_text(value, -1));
        g_ptr_array_add(m->values, g_uri_escape_string(value, NULL, FALSE));
    }
}

static void add_inner_values(struct mask *m, char *value)
{
    static char plain_name[] = "value";
    g_autoptr(GHashTable) parameter = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GPtrArray) inner = NULL;

    g_hash_table_insert(parameter, plain_name, value);
    inner = secret_values(parameter, NULL, NULL);
    for (guint i = 0; i < inner->len; i++) {
        add_value(m, g_ptr_array_index(inner, i));
    }
}

static int longer_first(const void *a, const void *b)
{
    size_t one = strlen(*(char *const *)a), other = strlen(*(char *const *)b);

    return (one < other) - (one > other);
}

static GHashTable *set_of_matches(const GRegex *form, const char *text)
{
    GHashTable *found = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GMatchInfo) match = NULL;

    foreach_match(match, form, text) {
        g_hash_table_add(found, g_match_info_fetch(match, 1));
    }
    return found;
}

static void learn(struct mask *m, const char *known)
{
    g_auto(GStrv) lines = g_strsplit(known, "\n", -1);

    m->structure = set_of_matches(m->forms[STRUCTURE], known);
    m->resources = set_of_matches(m->forms[RESOURCE], known);
    for (char **line = lines; *line != NULL; line++) {
        g_autofree char *list = quoted_after(*line, "op-secure-params=\"");

        secret_declared_by_list(m->declared, list);
    }
    for (char **line = lines; *line != NULL; line++) {
        if (strstr(*line, " id-ref=\"") != NULL && tag_is_secret(m, *line, 0, 0)) {
            g_hash_table_add(m->referred, quoted_after(*line, " id-ref=\""));
        }
    }
    for (char **line = lines; *line != NULL; line++) {
        g_autofree char *value = quoted_after(*line, " value=\"");

        if (tag_is_secret(m, *line, 0, 0)) {
            add_value(m, value);
            g_hash_table_add(m->declared, quoted_after(*line, " id=\"")); /* all that a patch names */
        }
        add_inner_values(m, value);
    }
    g_ptr_array_sort(m->values, longer_first);
    g_hash_table_remove_all(m->judged); /* more names are declared now */
}

/* ---- one line ---- */

static void mask_rest(const struct mask *m, GString *line, enum form form, const char *separator)
{
    g_autoptr(GMatchInfo) match = NULL;
    int end = 0;

    foreach_match(match, m->forms[form], line->str) {
        g_autofree char *name = g_match_info_fetch(match, 1);

        if (is_secret_name(m, name) && g_match_info_fetch_pos(match, 0, NULL, &end)) {
            g_string_append_printf(g_string_truncate(line, (size_t)end), "%s" SECRET_MASK, separator);
            return;
        }
    }
}

static void append_free_text(GString *shown, const char *text, size_t length)
{
    g_autofree char *part = g_strndup(text, length);
    g_autofree char *masked = secret_may_be_inside(part) ? secret_hide_inside(part) : NULL;

    g_string_append(shown, text_or(masked, part));
}

static bool attribute_is_secret(const struct mask *m, const GMatchInfo *match, int begin, int end)
{
    g_autofree char *name = g_match_info_fetch(match, 1);
    g_autofree char *value = g_match_info_fetch(match, 2);

    if (same_text(name, "id") || same_text(name, "name")) {
        return false;
    }
    if (strcasecmp(name, "value") == 0 && tag_is_secret(m, g_match_info_get_string(match), begin, end)) {
        return true;
    }
    /* Outside a log this is an attribute of XML, which a parameter of the same name makes no secret. */
    if (m->is_log ? is_secret_name(m, name) : secret_name(name, NULL)) {
        return true;
    }
    return secret_inside(value) && !is_of_resource(m, value);
}

enum treatment { KEEP, MASK_VALUE, AS_FREE_TEXT };

/* match: of WORD */
static enum treatment treatment_of(const struct mask *m, const GMatchInfo *match)
{
    g_autofree char *word = g_match_info_fetch(match, 0);
    g_autofree char *name = g_match_info_fetch(match, 1);
    const char *equals = strchr(word, '=');
    int begin = -1, end = -1;

    if (equals == NULL) {
        return secret_inside(word) && is_of_resource(m, word) ? KEEP : AS_FREE_TEXT;
    }
    if (!g_match_info_fetch_pos(match, 2, &begin, &end) || begin < 0) {
        return KEEP; /* the key of an operation */
    }
    if (equals[1] == '"') {
        return attribute_is_secret(m, match, begin, end) ? MASK_VALUE : KEEP;
    }
    /* secret_hide_inside() knows neither PATTERN nor what agents declare. */
    return is_secret_name(m, name) && !secret_inside(word) ? MASK_VALUE : AS_FREE_TEXT;
}

/* An attribute keeps its quotes, so that crm_simulate can still read a masked CIB. */
static void mask_words(const struct mask *m, GString *line)
{
    g_autofree char *text = g_strdup(line->str);
    g_autoptr(GMatchInfo) match = NULL;
    int done = 0, first = 0, last = 0, begin = 0, end = 0;

    g_string_truncate(line, 0);
    foreach_match(match, m->forms[WORD], text) {
        enum treatment treatment = treatment_of(m, match);

        if (treatment == AS_FREE_TEXT) {
            continue;
        }
        g_match_info_fetch_pos(match, 0, &first, &last);
        append_free_text(line, text + done, (size_t)(first - done));
        if (treatment == MASK_VALUE) {
            g_match_info_fetch_pos(match, 2, &begin, &end);
            g_string_append_len(line, text + first, begin - first);
            g_string_append(line, SECRET_MASK);
            first = end;
        }
        g_string_append_len(line, text + first, last - first);
        done = last;
    }
    append_free_text(line, text + done, strlen(text + done));
}

static bool is_name_byte(char c)
{
    return g_ascii_isalnum(c) || c == '_' || c == '-' || c == '.';
}

/* Whether the text from begin to end is part of a name of the CIBs, as the SNMP community "public" is of the
 * resource public-ip. To mask it there would make the CIB invalid, and let a reader guess the secret. */
static bool is_in_structure(const struct mask *m, const char *line, const char *begin, const char *end)
{
    while (begin > line && is_name_byte(begin[-1]) && end - begin < NAME_MAX_BYTES) {
        begin--;
    }
    while (is_name_byte(*end) && end - begin < NAME_MAX_BYTES) {
        end++;
    }
    g_autofree char *name = g_strndup(begin, (size_t)(end - begin));

    return g_hash_table_contains(m->structure, name);
}

static void mask_value(const struct mask *m, GString *line, const char *value)
{
    const char *found = strstr(line->str, value);

    while (found != NULL) {
        gssize at = found - line->str;

        if (!is_in_structure(m, line->str, found, found + strlen(value))) {
            g_string_insert(g_string_erase(line, at, (gssize)strlen(value)), at, SECRET_MASK);
        }
        found = strstr(line->str + at + 1, value);
    }
}

static void mask_values(const struct mask *m, GString *line, bool those_of_several_words)
{
    for (guint i = 0; i < m->values->len; i++) {
        const char *value = g_ptr_array_index(m->values, i);

        if ((strpbrk(value, " \t'\"@") != NULL) == those_of_several_words) {
            mask_value(m, line, value);
        }
    }
}

/* A known value of several words goes first, since mask_words() might take only its first word. The others go
 * last: one such as "secret" can be part of a name that the steps between have to see. */
static void print_masked(const struct mask *m, const char *text)
{
    g_autoptr(GString) line = g_string_new(text);

    search_failed = false;
    mask_values(m, line, true);
    if (!g_regex_match(m->forms[TOTEM], text, 0, NULL)) {
        mask_rest(m, line, INCIDENT, ": ");
        mask_rest(m, line, PATCH, "");
        if (!m->is_log) {
            mask_rest(m, line, SETTING, " ");
        }
        mask_words(m, line);
    }
    mask_values(m, line, false);
    puts(search_failed ? SECRET_MASK : line->str);
}

static bool filter(const struct mask *m)
{
    char *line = NULL;
    size_t size = 0;
    ssize_t length = 0;

    while ((length = getline(&line, &size, stdin)) > 0) {
        /* A power failure leaves zeros in a log. */
        for (ssize_t i = 0; i < length; i++) {
            if (line[i] == '\0') {
                line[i] = ' ';
            }
        }
        line[strcspn(line, "\n")] = '\0';
        print_masked(m, line);
    }
    free(line);
    return feof(stdin);
}

/* The histories name no private parameters of a stopped resource or an unused template. */
static int print_private_names(void)
{
    g_autofree char *known = input_read_file("-");
    g_auto(GStrv) lines = g_strsplit(text_or(known, ""), "\n", -1);
    XML_AUTO xmlNode *configuration = xml_new("configuration");
    xmlNode *resources = xml_add(configuration, "resources");
    g_autoptr(GHashTable) declared = secret_declared_new();

    for (char **line = lines; *line != NULL; line++) {
        if (g_str_has_prefix(*line, "<primitive ") || g_str_has_prefix(*line, "<template ")) {
            XML_AUTO xmlNode *tag = xml_parse(*line, NULL);

            if (tag != NULL) {
                xml_copy_attrs(xml_add(resources, "primitive"), tag);
            }
        }
    }
    declare_private_parameters(declared, configuration, NULL);
    g_autofree char *list = secret_declared_list(declared);

    printf(" op-secure-params=\"%s\"\n", text_or(list, ""));
    return known != NULL ? CRM_EX_OK : CRM_EX_IOERR;
}

int main(int argc, char **argv)
{
    static struct mask m;
    g_autofree char *known = NULL;
    g_autofree char *whole_name = g_strdup_printf("^(%s)$", argc == 4 ? argv[3] : "");
    g_autoptr(GError) error = NULL;

    written_require_at_exit(CRM_EX_IOERR);
    if (argc == 2 && same_text(argv[1], "private")) {
        return print_private_names();
    }
    if (argc != 4 || (!same_text(argv[1], "log") && !same_text(argv[1], "settings"))) {
        g_printerr(
            "usage: quorate-mask log|settings KNOWN PATTERN <TEXT\n       quorate-mask private <KNOWN\n");
        return CRM_EX_USAGE;
    }
    if (regcomp(&m.more_names, whole_name, REG_EXTENDED | REG_ICASE | REG_NOSUB) != 0) {
        g_printerr("quorate-mask: '%s' is no regular expression\n", argv[3]);
        return CRM_EX_USAGE;
    }
    if (!g_file_get_contents(argv[2], &known, NULL, &error)) {
        g_printerr("quorate-mask: %s\n", error->message);
        return CRM_EX_NOINPUT;
    }
    secret_expect_much_text();
    for (int form = 0; form < FORMS; form++) {
        m.forms[form] =
            g_regex_new(patterns[form], G_REGEX_CASELESS | G_REGEX_RAW | G_REGEX_OPTIMIZE, 0, NULL);
    }
    m.is_log = same_text(argv[1], "log");
    m.declared = secret_declared_new();
    m.referred = secret_declared_new();
    m.values = g_ptr_array_new_with_free_func(g_free);
    m.judged = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    learn(&m, known);
    if (search_failed) {
        g_printerr("quorate-mask: %s could not be searched for secrets\n", argv[2]);
        return CRM_EX_DATAERR;
    }
    return filter(&m) ? CRM_EX_OK : CRM_EX_IOERR;
}
