/* The rule for secrets (secrets.h). */
#include "config.h"
#include "pacemaker/common/config/secrets.h"

#include "pacemaker/common/text.h"

/* Whole names, in any case. */
#define NAMES                                                                                                \
    ".*(pass|pwd|secret|token|cred|community|cookie).*|.*key([-_0-9].*)?|(.*[-_])?auth([-_].*)?|.*_kg"
#define WORD "(?:pass|pwd|secret|token|credential|community|cookie|key(?![a-z])|auth(?![a-z]))"
#define QUOTED_OR_PLAIN "(?|'([^']*)|\"([^\"]*)|(\\S*))"
/* Its only group is the secret. */
#define INSIDE                                                                                               \
    "(?|://[^/@\\s:]*:([^@\\s]*)@|://([^/@\\s]*)@|" WORD "[\\w-]{0,32}[\"']?\\s*[=:]\\s*" QUOTED_OR_PLAIN    \
    "|(?:^|\\s)--?[\\w-]{0,32}" WORD "[\\w-]{0,32}\\s*" QUOTED_OR_PLAIN ")"
#define PIECE_MIN 4 /* bytes of a secret that are hidden on their own */

static const GRegex *compiled(GRegex **regex, const char *pattern)
{
    if (*regex == NULL) {
        *regex = g_regex_new(pattern, G_REGEX_CASELESS | G_REGEX_RAW, 0, NULL);
    }
    return *regex;
}

static const GRegex *inside(void)
{
    static GRegex *regex;

    return compiled(&regex, INSIDE);
}

GHashTable *secret_declared_new(void)
{
    return g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
}

void secret_declared_add(GHashTable *declared, const xmlNode *element)
{
    const char *list = xml_get(element, "op-secure-params");
    g_auto(GStrv) names = list != NULL ? g_strsplit(list, " ", -1) : NULL;

    for (size_t i = 0; names != NULL && names[i] != NULL; i++) {
        if (names[i][0] != '\0' && !g_hash_table_contains(declared, names[i])) {
            g_hash_table_add(declared, g_strdup(names[i]));
        }
    }
    xml_foreach(child, element, NULL) {
        secret_declared_add(declared, child);
    }
}

void secret_declared_by_agent(GHashTable *declared, const xmlNode *metadata)
{
    xml_foreach(parameter, xml_first(metadata, "parameters"), "parameter") {
        if (xml_get_true(parameter, "private") && xml_get(parameter, "name") != NULL) {
            g_hash_table_add(declared, g_strdup(xml_get(parameter, "name")));
        }
    }
}

/* "user" counts as private for each agent that declares nothing, but is no secret. */
bool secret_name(const char *name, GHashTable *declared)
{
    static GRegex *regex;

    if (name == NULL || same_text(name, "user")) {
        return false;
    }
    return (declared != NULL && g_hash_table_contains(declared, name)) ||
           g_regex_match(compiled(&regex, "^(" NAMES ")$"), name, 0, NULL);
}

bool secret_inside(const char *value)
{
    return value != NULL && g_regex_match(inside(), value, 0, NULL);
}

bool secret_attribute(const xmlNode *element, const char *attribute, GHashTable *declared)
{
    if (same_text(attribute, "id") || same_text(attribute, "name")) {
        return false;
    }
    if (same_text(attribute, "value") &&
        (xml_is(element, "recipient") || secret_name(xml_get(element, "name"), declared))) {
        return true;
    }
    return secret_inside(xml_get(element, attribute));
}

/* ---- in what an agent writes ---- */

/* A switch, a method or the place of a secret: to hide it would only spoil the agent's message. */
static bool is_harmless(const char *name, const char *value)
{
    static const char *const words[] = {"0", "1", "true", "false", "yes", "no", "on", "off", "none", NULL};
    bool is_place =
        g_str_has_suffix(name, "file") || g_str_has_suffix(name, "dir") || g_str_has_suffix(name, "path");

    return g_strv_contains(words, value) || (is_place && value[0] == '/') ||
           (same_text(name, "auth") && (same_text(value, "password") || same_text(value, "md5")));
}

static void add_inner(GPtrArray *values, const char *value)
{
    g_autoptr(GMatchInfo) match = NULL;

    for (g_regex_match(inside(), value, 0, &match); g_match_info_matches(match);
         g_match_info_next(match, NULL)) {
        g_ptr_array_add(values, g_match_info_fetch(match, 1));
    }
}

GPtrArray *secret_values(GHashTable *passed, GHashTable *configured, GHashTable *declared)
{
    GPtrArray *values = g_ptr_array_new_with_free_func(g_free);
    GHashTableIter iter;
    gpointer name, value;

    if (passed == NULL) {
        return values;
    }
    for (g_hash_table_iter_init(&iter, passed); g_hash_table_iter_next(&iter, &name, &value);) {
        bool kept_apart = configured != NULL && !same_text(g_hash_table_lookup(configured, name), value);

        if (value == NULL || g_str_has_prefix(name, "CRM_meta_")) {
            continue;
        }
        if (kept_apart || (secret_name(name, declared) && !is_harmless(name, value))) {
            g_ptr_array_add(values, g_strdup(value));
        } else {
            add_inner(values, value);
        }
    }
    return values;
}

bool secret_from_script(GHashTable *passed)
{
    GHashTableIter iter;
    gpointer name;

    for (g_hash_table_iter_init(&iter, passed); g_hash_table_iter_next(&iter, &name, NULL);) {
        if (secret_name(name, NULL) && strcasestr(name, "script") != NULL) {
            return true;
        }
    }
    return false;
}

static void mark(char *hidden, const char *text, const char *secret)
{
    for (const char *at = text; (at = strstr(at, secret)) != NULL; at++) {
        memset(hidden + (at - text), true, strlen(secret));
    }
}

/* An agent may print a secret quoted or escaped, which leaves only its runs of letters and digits alike. */
static void add_forms(GPtrArray *forms, const char *secret)
{
    g_autofree char *words = g_strcanon(g_strdup(secret), G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS, ' ');
    g_auto(GStrv) pieces = g_strsplit(words, " ", -1);

    g_ptr_array_add(forms, g_strdup(secret));
    g_ptr_array_add(forms, g_uri_escape_string(secret, NULL, FALSE));
    for (char **piece = pieces; *piece != NULL; piece++) {
        if (strlen(*piece) >= PIECE_MIN) {
            g_ptr_array_add(forms, g_strdup(*piece));
        }
    }
}

GPtrArray *secret_forms(const GPtrArray *values)
{
    GPtrArray *forms = g_ptr_array_new_with_free_func(g_free);

    for (guint i = 0; i < values->len; i++) {
        const char *secret = g_ptr_array_index(values, i);

        if (secret != NULL && secret[0] != '\0') {
            add_forms(forms, secret);
        }
    }
    return forms;
}

/* All are searched in the unchanged text, so that secrets that overlap are all found. */
char *secret_hide(const char *text, const GPtrArray *values)
{
    char *hidden = g_malloc0(strlen(text) + 1);
    GString *shown = g_string_new(NULL);
    g_autoptr(GPtrArray) forms = secret_forms(values);

    for (guint i = 0; i < forms->len; i++) {
        mark(hidden, text, g_ptr_array_index(forms, i));
    }
    for (size_t i = 0; text[i] != '\0'; i++) {
        if (!hidden[i]) {
            g_string_append_c(shown, text[i]);
        } else if (!hidden[i + 1]) {
            g_string_append(shown, SECRET_MASK);
        }
    }
    g_free(hidden);
    return g_string_free(shown, FALSE);
}

/* "/etc/passwd: Permission denied" names a file, and gives no password. */
static bool follows_path(const char *line, int begin)
{
    static GRegex *regex;

    return g_regex_match_full(compiled(&regex, "/[\\w.-]+[\"']?: $"), line, begin, 0, 0, NULL, NULL);
}

static void append_hidden(GString *shown, const char *line)
{
    g_autoptr(GMatchInfo) match = NULL;
    int done = 0, begin = 0, end = 0;

    for (g_regex_match(inside(), line, 0, &match); g_match_info_matches(match);
         g_match_info_next(match, NULL)) {
        if (g_match_info_fetch_pos(match, 1, &begin, &end) && begin < end && !follows_path(line, begin)) {
            g_string_append_len(shown, line + done, begin - done);
            g_string_append(shown, SECRET_MASK);
            done = end;
        }
    }
    g_string_append(shown, line + done);
}

char *secret_hide_inside(const char *text)
{
    GString *shown = g_string_new(NULL);
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);

    for (char **line = lines; *line != NULL; line++) {
        g_string_append(shown, line != lines ? "\n" : "");
        append_hidden(shown, *line);
    }
    return g_string_free(shown, FALSE);
}
