/* Where a user's record for undo is kept (undo.h). It can hold secrets, so only its owner may read it. */
#include "config.h"
#include "tools/configuration/undo.h"

#include <errno.h>
#include <glib/gstdio.h>
#include <pwd.h>
#include <unistd.h>

#include "lib/common/daemon/new_file.h"
#include "lib/common/text.h"
#include "lib/common/xml/input.h"

static bool is_own(const char *path)
{
    struct stat status;

    return stat(path, &status) == 0 && status.st_uid == geteuid();
}

/* Whether the user owns the folder, or else the nearest one above it that exists. */
static bool may_keep_state(const char *folder)
{
    g_autofree char *parent = g_path_get_dirname(folder);

    return g_file_test(folder, G_FILE_TEST_EXISTS) ? is_own(folder) : may_keep_state(parent);
}

/* With sudo or su, the environment can still name the folders of another user. */
static char *folder_of_records(void)
{
    const char *state = g_getenv("XDG_STATE_HOME"), *home = g_getenv("HOME");
    const struct passwd *account = getpwuid(geteuid());

    if (state != NULL && g_path_is_absolute(state) && may_keep_state(state)) {
        return g_build_filename(state, "quorate", NULL);
    }
    if (home == NULL || !is_own(home)) {
        home = account != NULL ? account->pw_dir : "/nonexistent";
    }
    return g_build_filename(home, ".local", "state", "quorate", NULL);
}

/* The CIB that the environment names in the place of the cluster's; "" if there is none. */
static char *other_cib(void)
{
    static const char *const variables[] = {"CIB_file", "CIB_shadow", "CIB_server", "CIB_port", "CIB_user"};
    GString *words = g_string_new(NULL);

    for (size_t i = 0; i < G_N_ELEMENTS(variables); i++) {
        const char *value = text_or(g_getenv(variables[i]), "");

        if (value[0] != '\0') {
            bool is_path = same_text(variables[i], "CIB_file");
            g_autofree char *whole = is_path ? g_canonicalize_filename(value, NULL) : g_strdup(value);

            g_string_append_printf(words, "%s=", variables[i]);
            g_string_append_uri_escaped(words, whole, "/", FALSE);
            g_string_append_c(words, ';');
        }
    }
    return g_string_free(words, FALSE);
}

/* Nodes can share a home, and administrators share root through sudo. All other CIBs share a second file, so
 * that work on copies neither displaces the cluster's record nor fills the folder. */
static char *path_of_record(void)
{
    g_autofree char *whose = g_strjoin("\n", g_get_host_name(), g_getenv("SUDO_USER"), NULL);
    g_autofree char *digest = g_compute_checksum_for_string(G_CHECKSUM_SHA256, whose, -1);
    g_autofree char *folder = folder_of_records(), *other = other_cib();

    return g_strdup_printf("%s/undo-%.16s%s.xml", folder, digest, other[0] != '\0' ? "-other" : "");
}

bool undo_save(xmlNode *record, char **error)
{
    g_autofree char *path = path_of_record(), *folder = g_path_get_dirname(path), *other = other_cib();

    xml_set(record, "cib", other);
    g_autofree char *text = xml_text_pretty(record);
    int rc = g_mkdir_with_parents(folder, 0700) == 0 ? file_replace(path, text, strlen(text), 0600) : -errno;

    if (rc != 0) {
        /* The earlier record would pass for that of this change. */
        undo_forget();
        *error = g_strdup_printf("`quorate undo` will not know of this change, because %s cannot be written: "
                                 "%s.",
                                 path, g_strerror(-rc));
    }
    return rc == 0;
}

/* Otherwise a later change may have failed to replace the record, or to remove it. */
static bool can_be_removed(const char *path)
{
    g_autofree char *folder = g_path_get_dirname(path);

    return eaccess(folder, W_OK) == 0 && eaccess(path, W_OK) == 0;
}

xmlNode *undo_load(char **error)
{
    g_autofree char *path = path_of_record(), *other = other_cib(), *reason = NULL;
    g_autofree char *text = input_read_file(path);
    XML_AUTO xmlNode *record = NULL;

    if (text == NULL && errno == ENOENT) {
        return NULL;
    }
    if (text == NULL) {
        reason = g_strdup(g_strerror(errno));
    } else if (!is_own(path)) {
        reason = g_strdup("it belongs to another user");
    } else if (!can_be_removed(path)) {
        reason = g_strdup_printf("it cannot be removed (%s), so it may be that of an earlier change",
                                 g_strerror(errno));
    } else {
        record = undo_record_parse(text, &reason);
    }
    if (record == NULL) {
        *error = g_strdup_printf("The record of your last change, %s, cannot be used: %s.", path, reason);
    }
    return same_text(xml_get(record, "cib"), other) ? g_steal_pointer(&record) : NULL;
}

void undo_forget(void)
{
    g_autofree char *path = path_of_record();

    /* An empty record is refused, also when its folder has become writable again. */
    if (g_unlink(path) != 0 && is_own(path)) {
        (void)file_overwrite(path, "", 0);
    }
}
