/* The rule for secrets (secrets.h). */
#include "config.h"
#include "lib/common/config/secrets.h"

#include "lib/common/text.h"

/* Whole names, in any case. */
#define NAMES                                                                                                \
    "^(.*(pass|pasw|pwd|secret|token|cred|community|cookie|webhook).*|.*(key|pw|psk)([-_0-9].*)?"            \
    "|(.*[-_])?auth([-_].*)?|.*_kg)$"
#define WORD "(?:pass|pasw|pwd|secret|token|credential|community|cookie|(?:key|auth|pw|psk)(?![a-z]))"
#define VALUE "(?|'([^']*)|\"([^\"]*)|(\\S*))"
#define OPTION "(?<![^\\s'\"=])-"
/* What follows an option of one letter, unless that is the next option or a path. */
#define ARGUMENT "(?![-/\\s]|$)" VALUE
#define NO_LONG_OPTION                                                                                       \
    "(?!p(?:ath|erm|id|idfile|olicy|ort|refix|rint[0f]?|rofile|rotocol|rune)(?![^\\s='\"]))"
#define PIECE_MIN 4 /* bytes of a secret that are hidden on their own */

/* The forms in which a text gives a secret. The only group of each is the secret. */
static const struct {
    const char *sign; /* what the text must have in order to be searched */
    const char *pattern;
} inside[] = {
    /* a URL */
    {"://", "(?|://[^/@\\s:]*:([^@\\s]*)@|://([^/@\\s]*)@)"},
    /* an assignment, or an option with such a name */
    {WORD, "(?|" WORD "[\\w-]{0,32}[\"']?\\s*[=:]\\s*" VALUE "|(?:^|\\s)--?[\\w-]{0,32}" WORD
           "[\\w-]{0,32}\\s*" VALUE ")"},
    /* mysql, isql and ipmitool; an agent's parameter often has the options without the program */
    {OPTION "p",
     OPTION "(?![\\w-]{0,32}" WORD "[\\w-]{0,32}(?![^\\s=]))" NO_LONG_OPTION "(?-i:p|P\\s*)" ARGUMENT},
    /* CIFS and Samba, and curl */
    {"%", "(?:\\buser(?:name)?=|" OPTION "(?:U|-user)\\s*)[\"']?[^\\s%,]*%([^\\s,\"']*)"},
    {OPTION "(?:u|-user|-proxy-user)",
     OPTION "(?:u|-user|-proxy-user)[\\s=]*[\"']?[^\\s:=]*:(?!\\d{1,5}(?!\\S))([^\\s\"']*)"},
    /* options that other programs use for something else */
    {"sshpass|fence_|hdbsql|mongo|rabbitmqadmin", OPTION "(?-i:p)\\s+" ARGUMENT},
    {"(?:redis|valkey)-cli", OPTION "(?-i:a)\\s+" ARGUMENT},
    {"ldap(?:search|whoami|modify|add|delete)", OPTION "(?-i:w)\\s*" ARGUMENT},
    {"snmp(?:get|set|walk|trap)", OPTION "(?-i:[cAX])\\s*" ARGUMENT},
    {"auth(?:no)?priv", OPTION "(?-i:[AX])\\s*" ARGUMENT}, /* those of SNMPv3 without the program */
    {"ipmitool", OPTION "(?-i:[ky])\\s+" ARGUMENT},
    /* the key of nsupdate and dig, and the data sources of Go and of Oracle's JDBC driver */
    {"hmac-", "hmac-\\w+:[^\\s:]+:([^\\s\"']*)"},
    {"@(?:tcp|unix)\\(", "\\w:([^\\s@]*)@(?:tcp|unix)\\("},
    {"jdbc:oracle:", "jdbc:oracle:\\w+:\\w+/([^\\s@]*)@"},
    /* Oracle, SQL, HTTP, Redis and SCST */
    {"sqlplus|rman |connect ",
     "(?:sqlplus(?: -\\w+)*|rman target|(?-i:connect)) +\"?\\w+\"?/\"?([^\\s\"@]*)"},
    {"identified by|authorization:|requirepass|masterauth|inguser",
     "(?:identified by|authorization: *(?:basic|bearer)|requirepass|masterauth"
     "|(?:incom|outgo)inguser +\\S+) +" VALUE},
};

static GRegexCompileFlags flags = G_REGEX_CASELESS | G_REGEX_RAW;

void secret_expect_much_text(void)
{
    flags |= G_REGEX_OPTIMIZE;
}

static const GRegex *compiled(GRegex **regex, const char *pattern)
{
    if (*regex == NULL) {
        *regex = g_regex_new(pattern, flags, 0, NULL);
    }
    return *regex;
}

/* A search that ends with an error, as at a limit of the library, counts as a match. */
static bool may_match(GRegex **regex, const char *pattern, const char *text)
{
    g_autoptr(GError) error = NULL;

    return g_regex_match_full(compiled(regex, pattern), text, -1, 0, 0, NULL, &error) || error != NULL;
}

static const char *any_sign(void)
{
    static GString *pattern;

    if (pattern == NULL) {
        pattern = g_string_new(inside[0].sign);
        for (size_t i = 1; i < G_N_ELEMENTS(inside); i++) {
            g_string_append_printf(pattern, "|%s", inside[i].sign);
        }
    }
    return pattern->str;
}

bool secret_may_be_inside(const char *text)
{
    static GRegex *regex;

    return may_match(&regex, any_sign(), text);
}

struct span {
    int begin, end;
};

static void add_spans(GArray *spans, const GRegex *form, const char *text)
{
    g_autoptr(GMatchInfo) match = NULL;
    g_autoptr(GError) error = NULL;
    struct span span = {0, 0};

    for (bool found = g_regex_match_full(form, text, -1, 0, 0, &match, &error); found;
         found = g_match_info_next(match, &error)) {
        g_match_info_fetch_pos(match, 1, &span.begin, &span.end);
        g_array_append_val(spans, span);
    }
    if (error != NULL) { /* the rest has not been searched */
        span = (struct span){span.end, (int)strlen(text)};
        g_array_append_val(spans, span);
    }
}

/* Where the text has secrets. They may overlap, or be empty. */
static GArray *spans_inside(const char *text)
{
    static GRegex *signs[G_N_ELEMENTS(inside)], *patterns[G_N_ELEMENTS(inside)];
    GArray *spans = g_array_new(FALSE, FALSE, sizeof(struct span));

    if (!secret_may_be_inside(text)) {
        return spans;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(inside); i++) {
        if (may_match(&signs[i], inside[i].sign, text)) {
            add_spans(spans, compiled(&patterns[i], inside[i].pattern), text);
        }
    }
    return spans;
}

GHashTable *secret_declared_new(void)
{
    return g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
}

void secret_declared_by_list(GHashTable *declared, const char *list)
{
    g_auto(GStrv) names = list != NULL ? g_strsplit(list, " ", -1) : NULL;

    for (size_t i = 0; names != NULL && names[i] != NULL; i++) {
        if (names[i][0] != '\0' && !g_hash_table_contains(declared, names[i])) {
            g_hash_table_add(declared, g_strdup(names[i]));
        }
    }
}

char *secret_declared_list(GHashTable *declared)
{
    g_autofree char **names = (char **)g_hash_table_get_keys_as_array(declared, NULL);

    return names[0] != NULL ? g_strjoinv(" ", names) : NULL;
}

void secret_declared_add(GHashTable *declared, const xmlNode *element)
{
    secret_declared_by_list(declared, xml_get(element, "op-secure-params"));
    xml_foreach(child, element, NULL) {
        secret_declared_add(declared, child);
    }
}

/* How the set of names holds the id of an nvpair. No parameter's name has a space. */
static char *reference_to(const char *id)
{
    return g_strconcat("id-ref ", id, NULL);
}

void secret_declared_by_references(GHashTable *declared, const xmlNode *configuration)
{
    xml_foreach(element, configuration, NULL) {
        const char *id = xml_is(element, "nvpair") ? xml_get(element, "id-ref") : NULL;

        if (id != NULL && secret_name(xml_get(element, "name"), declared)) {
            g_hash_table_add(declared, reference_to(id));
        }
        secret_declared_by_references(declared, element);
    }
}

static bool is_referred_to_as_secret(const xmlNode *element, GHashTable *declared)
{
    if (declared == NULL || xml_id(element) == NULL) {
        return false;
    }
    g_autofree char *reference = reference_to(xml_id(element));

    return g_hash_table_contains(declared, reference);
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
    return (declared != NULL && g_hash_table_contains(declared, name)) || may_match(&regex, NAMES, name);
}

bool secret_inside(const char *value)
{
    g_autoptr(GArray) spans = spans_inside(text_or(value, ""));

    return spans->len > 0;
}

bool secret_attribute(const xmlNode *element, const char *attribute, GHashTable *declared)
{
    if (same_text(attribute, "id") || same_text(attribute, "name")) {
        return false;
    }
    if (same_text(attribute, "value") &&
        (xml_is(element, "recipient") || secret_name(xml_get(element, "name"), declared) ||
         is_referred_to_as_secret(element, declared))) {
        return true;
    }
    return secret_inside(xml_get(element, attribute));
}

/* The names of these contain that of a resource, which may be "valkey" or "passenger". */
static bool is_number_of_resource(const char *name, const char *value)
{
    bool is_of_resource = g_str_has_prefix(name, "master-") || g_str_has_prefix(name, "fail-count-") ||
                          g_str_has_prefix(name, "last-failure-");
    static GRegex *number;

    return is_of_resource && g_regex_match(compiled(&number, "^[-+]?(\\d+|INFINITY)$"), value, 0, NULL);
}

const char *secret_node_attribute_shown(const char *name, const char *value)
{
    if (name == NULL || value == NULL || is_number_of_resource(name, value)) {
        return value;
    }
    return secret_name(name, NULL) || secret_inside(value) ? SECRET_MASK : value;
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
    g_autoptr(GArray) spans = spans_inside(value);

    for (guint i = 0; i < spans->len; i++) {
        const struct span *span = &g_array_index(spans, struct span, i);

        g_ptr_array_add(values, g_strndup(value + span->begin, (size_t)(span->end - span->begin)));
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

/* hidden: a flag for each byte of the text, and one that is false for its end. */
static void append_without(GString *shown, const char *text, const char *hidden)
{
    for (size_t i = 0; text[i] != '\0'; i++) {
        if (!hidden[i]) {
            g_string_append_c(shown, text[i]);
        } else if (!hidden[i + 1]) {
            g_string_append(shown, SECRET_MASK);
        }
    }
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
    append_without(shown, text, hidden);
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
    g_autoptr(GArray) spans = spans_inside(line);
    char *hidden = g_malloc0(strlen(line) + 1);

    for (guint i = 0; i < spans->len; i++) {
        const struct span *span = &g_array_index(spans, struct span, i);

        if (!follows_path(line, span->begin)) {
            memset(hidden + span->begin, true, (size_t)(span->end - span->begin));
        }
    }
    append_without(shown, line, hidden);
    g_free(hidden);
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
