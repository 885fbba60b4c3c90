/* Runs crmsh on a copy (crmsh.h). The copy can hold secrets, so all of it is in a private folder. */
#include "config.h"
#include "tools/quorate/crmsh.h"

#include <ftw.h>
#include <signal.h>
#include <stdio.h>

#include "lib/common/config/secrets.h"
#include "tools/configuration/configuration.h"
#include "tools/quorate/parts.h"

constexpr unsigned ERRORS_MAX = 5;

/* In the place of the user's. The plan checks the result, and the export has masked its secrets. */
static const char settings[] = "[core]\ncheck_frequency = never\nobscure_pattern = ^$\nsort_elements = no\n"
                               "[color]\nstyle = plain\n";

struct workshop {
    char *folder, *cib;
    sigset_t earlier; /* the signals that were blocked */
};

static char *crm_path(void)
{
    g_autofree char *beside = program_path("crm");
    char *found = g_find_program_in_path(beside);

    return found != nullptr ? found : g_find_program_in_path(SBINDIR "/crm");
}

bool crmsh_is_installed(void)
{
    g_autofree char *path = crm_path();

    return path != nullptr;
}

static bool put(const struct workshop *w, const char *name, const char *text, GError **error)
{
    g_autofree char *path = g_build_filename(w->folder, name, nullptr);

    return g_file_set_contents_full(path, text, -1, G_FILE_SET_CONTENTS_NONE, 0600, error);
}

/* A signal must not leave the folder behind. */
static bool workshop_open(struct workshop *w, const char *cib, GError **error)
{
    sigset_t ends;

    sigemptyset(&ends);
    sigaddset(&ends, SIGINT);
    sigaddset(&ends, SIGTERM);
    sigaddset(&ends, SIGHUP);
    sigprocmask(SIG_BLOCK, &ends, &w->earlier);
    w->folder = g_dir_make_tmp("quorate-crm.XXXXXX", error);
    w->cib = w->folder != nullptr ? g_build_filename(w->folder, "cib.xml", nullptr) : nullptr;
    return w->folder != nullptr && put(w, "cib.xml", cib, error) && put(w, "crm.conf", settings, error);
}

static int remove_entry(const char *path, const struct stat *, int, struct FTW *)
{
    (void)remove(path);
    return 0;
}

static void workshop_close(struct workshop *w)
{
    if (w->folder != nullptr) {
        nftw(w->folder, remove_entry, 8, FTW_DEPTH | FTW_PHYS);
    }
    g_free(w->folder);
    g_free(w->cib);
    sigprocmask(SIG_SETMASK, &w->earlier, nullptr);
}

static void unblock_signals(void *earlier)
{
    sigprocmask(SIG_SETMASK, earlier, nullptr);
}

static char **environment_of(const struct workshop *w)
{
    static const char *const dropped[] = {"CIB_shadow", "CIB_server",      "CIB_port",      "CIB_user",
                                          "CIB_passwd", "XDG_CONFIG_HOME", "XDG_CACHE_HOME"};
    g_autofree char *own_settings = g_build_filename(w->folder, "crm.conf", nullptr);
    char **env = g_get_environ();

    for (size_t i = 0; i < G_N_ELEMENTS(dropped); i++) {
        env = g_environ_unsetenv(env, dropped[i]);
    }
    env = g_environ_setenv(env, "CIB_file", w->cib, TRUE);
    env = g_environ_setenv(env, "CRM_CONFIG_FILE", own_settings, TRUE);
    env = g_environ_setenv(env, "HOME", w->folder, TRUE);
    env = g_environ_setenv(env, "PYTHONUTF8", "1", TRUE);
    return g_environ_setenv(env, "TMPDIR", w->folder, TRUE);
}

/* ---- what crmsh says ---- */

static char *replaced(const char *text, const char *pattern, const char *by)
{
    g_autoptr(GRegex) regex = g_regex_new(pattern, G_REGEX_RAW, 0, nullptr);

    return g_regex_replace(regex, text, -1, 0, by, 0, nullptr);
}

/* crmsh quotes the whole statement. Its first two words are enough to find it. If it has a secret, any other
 * word of it may be a part of that. */
static char *without_values(const char *line)
{
    g_autofree char *blunt = secret_inside(line)
                                 ? replaced(line, "(?: near <|(?<=arguments):).*(?= parsing ')", "")
                                 : replaced(line, "(near <[^>=]+=).*(?=> parsing ')", "\\1...");
    g_autofree char *brief = replaced(blunt, " parsing '([^ =']+(?: [^ =']+(?=[ ']))?).*", ", in '\\1 ...'");

    return secret_hide_inside(brief);
}

/* It lacks an agent on this node, or has run crm_verify on the copy. The plan judges both, with the
 * cluster. */
static bool is_for_the_plan(const char *error)
{
    return strstr(error, "got no meta-data") != nullptr || error[0] == '(' ||
           g_str_has_prefix(error, "crm_verify");
}

/* Its errors, each on a new line; NULL: there are none. With some of them it succeeds, and leaves something
 * out. */
static char *errors_in(const char *said, bool has_failed)
{
    g_autofree char *plain = replaced(said, "\033\\[[0-9;]*m", "");
    g_auto(GStrv) lines = g_strsplit(g_strchomp(plain), "\n", -1);
    g_autoptr(GString) errors = g_string_new(nullptr);
    guint n = g_strv_length(lines), count = 0;

    for (guint i = 0; i < n && count < ERRORS_MAX; i++) {
        const char *error = g_str_has_prefix(lines[i], "ERROR: ") ? lines[i] + strlen("ERROR: ") : nullptr;

        if ((error != nullptr && !is_for_the_plan(error)) || (has_failed && count == 0 && i + 1 == n)) {
            g_autofree char *text = without_values(text_or(error, lines[i]));

            g_string_append_printf(errors, "\n  %s", text);
            count++;
        }
    }
    return count > 0 || has_failed ? g_string_free(g_steal_pointer(&errors), FALSE) : nullptr;
}

/* Returns errors_in() of what it has said. */
static char *run_crmsh(struct workshop *w, const char *const *words, GError **error)
{
    g_autofree char *program = crm_path(), *out = nullptr, *err = nullptr;
    g_autoptr(GStrvBuilder) builder = g_strv_builder_new();
    g_auto(GStrv) env = environment_of(w);
    int status = 0;

    g_strv_builder_add(builder, text_or(program, "crm"));
    for (; *words != nullptr; words++) {
        g_strv_builder_add(builder, *words);
    }
    g_auto(GStrv) argv = g_strv_builder_end(builder);

    if (!g_spawn_sync(w->folder, argv, env, G_SPAWN_DEFAULT, unblock_signals, &w->earlier, &out, &err,
                      &status, error)) {
        return nullptr;
    }
    g_autofree char *said = g_strconcat(out, err, nullptr);

    return errors_in(said, status != 0);
}

/* Runs it with those files in the folder, and returns the content of the result. */
static char *translate(const char *cib, const char *source, const char *const *words, const char *result,
                       char **errors)
{
    struct workshop w = {};
    g_autoptr(GError) error = nullptr;
    char *text = nullptr;

    if (workshop_open(&w, cib, &error) && put(&w, "text.crm", source, &error)) {
        *errors = run_crmsh(&w, words, &error);
    }
    if (error == nullptr && *errors == nullptr) {
        g_autofree char *path = g_build_filename(w.folder, result, nullptr);

        g_file_get_contents(path, &text, nullptr, &error);
    }
    if (error != nullptr) {
        *errors = g_strconcat("\n  ", error->message, nullptr);
    }
    workshop_close(&w);
    return text;
}

/* crmsh turns each character beyond ASCII into a reference such as &#228;, and stores that as text. So the
 * references in its result are resolved, and one that the file has as text gets a further one for its &. */
static char *with_references_guarded(const char *text)
{
    return replaced(text, "(&|&amp;)(?=#[0-9]+;)", "\\1#38;");
}

static char *with_references_resolved(const char *xml)
{
    return replaced(xml, "&amp;(?=#[0-9]+;)", "&");
}

xmlNode *crmsh_read(const char *text, const char *title, const char *schema, char **error)
{
    XML_AUTO xmlNode *nothing = configuration_owned(nullptr, false);
    XML_AUTO xmlNode *empty = configuration_document(nothing, schema);
    g_autofree char *cib = xml_text(empty), *errors = nullptr, *guarded = with_references_guarded(text);
    g_autofree char *written = translate(
        cib, guarded, (const char *[]){"--force", "configure", "load", "replace", "text.crm", nullptr},
        "cib.xml", &errors);
    g_autofree char *result = written != nullptr ? with_references_resolved(written) : nullptr;
    XML_AUTO xmlNode *root = result != nullptr ? xml_parse_input(result, nullptr) : nullptr;

    if (xml_first(root, "configuration") == nullptr) {
        *error = g_strdup_printf("%s is no XML, and crmsh cannot read it:%s", title,
                                 text_or(errors, " it has written no CIB."));
        return nullptr;
    }
    return xml_copy(xml_first(root, "configuration"));
}

char *crmsh_print(const char *cib, char **error)
{
    g_autofree char *errors = nullptr;
    char *text = translate(cib, "", (const char *[]){"--force", "configure", "save", "text.crm", nullptr},
                           "text.crm", &errors);

    if (text == nullptr) {
        *error = g_strdup_printf("crmsh cannot print this configuration:%s", errors);
    }
    return text;
}
