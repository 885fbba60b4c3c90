/* Where a user's record for undo is kept (undo.h). It can hold secrets, so only its owner may read it. */
#include "config.h"
#include "tools/configuration/undo.h"

#include <errno.h>
#include <glib/gstdio.h>
#include <pwd.h>
#include <unistd.h>

#include "pacemaker/common/daemon/new_file.h"
#include "pacemaker/common/text.h"
#include "pacemaker/common/xml/input.h"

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

/* Nodes can share a home, administrators share root through sudo, and the environment can name another CIB
 * than the cluster's. Each of these has a record of its own. */
static char *path_of_record(void)
{
    static const char *const variables[] = {"SUDO_USER", "CIB_shadow", "CIB_server", "CIB_port", "CIB_user"};
    const char *file = g_getenv("CIB_file");
    g_autofree char *whole_file = file != NULL ? g_canonicalize_filename(file, NULL) : g_strdup("");
    g_autoptr(GString) whose = g_string_new(NULL);

    g_string_printf(whose, "%s\n%s\n", g_get_host_name(), whole_file);
    for (size_t i = 0; i < G_N_ELEMENTS(variables); i++) {
        g_string_append_printf(whose, "%s\n", text_or(g_getenv(variables[i]), ""));
    }
    g_autofree char *digest = g_compute_checksum_for_string(G_CHECKSUM_SHA256, whose->str, -1);
    g_autofree char *folder = folder_of_records();

    return g_strdup_printf("%s/undo-%.16s.xml", folder, digest);
}

bool undo_save(const xmlNode *record, char **error)
{
    g_autofree char *path = path_of_record(), *folder = g_path_get_dirname(path);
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

xmlNode *undo_load(char **error)
{
    g_autofree char *path = path_of_record(), *reason = NULL;
    g_autofree char *text = input_read_file(path);
    xmlNode *record = NULL;

    if (text == NULL && errno == ENOENT) {
        return NULL;
    }
    if (text == NULL) {
        reason = g_strdup(g_strerror(errno));
    } else if (!is_own(path)) {
        reason = g_strdup("it belongs to another user");
    } else {
        record = undo_record_parse(text, &reason);
    }
    if (record == NULL) {
        *error = g_strdup_printf("The record of your last change, %s, cannot be used: %s.", path, reason);
    }
    return record;
}

void undo_forget(void)
{
    g_autofree char *path = path_of_record();

    g_unlink(path);
}
