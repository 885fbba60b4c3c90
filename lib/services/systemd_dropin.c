/* The drop-in of units that the cluster runs (systemd_dropin.h). */
#include "config.h"
#include "lib/services/systemd_dropin.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <glib.h>
#include <glib/gstdio.h>

#include "lib/common/log.h"

#define UNIT_ROOT "/run/systemd/system"
#define FILE_NAME "50-pacemaker.conf"
#define ORDER     "Before=pacemaker.service pacemaker_remote.service\n"

/* Folder of the unit's drop-ins, g_free(); NULL for what is no name of a unit. */
static char *dropin_dir(const char *unit)
{
    for (const char *c = unit; *c != '\0'; c++) {
        if (!g_ascii_isalnum(*c) && strchr(":-_.\\@", *c) == NULL) {
            return NULL;
        }
    }
    return g_strdup_printf(UNIT_ROOT "/%s.d", unit);
}

/* The text, g_free(); NULL if there is none. */
static char *load(const char *dir)
{
    g_autofree char *file = g_build_filename(dir, FILE_NAME, NULL);
    char *text = NULL;

    return g_file_get_contents(file, &text, NULL, NULL) ? text : NULL;
}

static bool store(const char *dir, const char *text)
{
    g_autofree char *file = g_build_filename(dir, FILE_NAME, NULL);
    g_autoptr(GError) error = NULL;
    mode_t mask = umask(S_IWGRP | S_IWOTH);
    bool stored = false;

    if (g_mkdir_with_parents(dir, 0755) < 0) {
        log_warn("Could not create folder %s for what the cluster adds to the unit: %s", dir,
                 strerror(errno));
    } else if (!g_file_set_contents_full(file, text, -1, G_FILE_SET_CONTENTS_CONSISTENT, 0644, &error)) {
        log_warn("Could not write what the cluster adds to the unit: %s", error->message);
    } else {
        stored = true;
    }
    umask(mask);
    return stored;
}

/* When the host goes down, the cluster stops first, and with it the unit. While it runs, nobody but the
 * cluster restarts it. These are upstream's settings: any other could interfere with the administrator's. */
static char *dropin_text(const char *unit, const char *agent, bool ordered)
{
    return g_strdup_printf("[Unit]\nDescription=Cluster Controlled %s\n%s%s", agent, ordered ? ORDER : "",
                           g_str_has_suffix(unit, ".service") ? "\n[Service]\nRestart=no\n" : "");
}

bool systemd_dropin_write(const char *unit, const char *agent, bool ordered)
{
    g_autofree char *dir = dropin_dir(unit);

    if (dir == NULL) {
        return false;
    }
    g_autofree char *text = dropin_text(unit, agent, ordered);
    g_autofree char *old = load(dir);

    return g_strcmp0(old, text) != 0 && store(dir, text);
}

bool systemd_dropin_lacks_order(const char *unit)
{
    g_autofree char *dir = dropin_dir(unit);
    g_autofree char *text = dir != NULL ? load(dir) : NULL;

    return text != NULL && strstr(text, ORDER) == NULL;
}

bool systemd_dropin_is_among(const GPtrArray *paths)
{
    for (guint i = 0; i < paths->len; i++) {
        const char *path = paths->pdata[i];

        if (g_str_has_prefix(path, UNIT_ROOT "/") && g_str_has_suffix(path, "/" FILE_NAME)) {
            return true;
        }
    }
    return false;
}

bool systemd_dropin_remove_order(const char *unit)
{
    g_autofree char *dir = dropin_dir(unit);
    g_autofree char *old = dir != NULL ? load(dir) : NULL;
    const char *order = old != NULL ? strstr(old, ORDER) : NULL;

    if (order == NULL) {
        return false;
    }
    g_autofree char *text = g_strdup_printf("%.*s%s", (int)(order - old), old, order + strlen(ORDER));

    return store(dir, text);
}

bool systemd_dropin_remove(const char *unit)
{
    char *dir = dropin_dir(unit);

    if (dir == NULL) {
        return false;
    }
    char *file = g_build_filename(dir, FILE_NAME, NULL);
    bool removed = unlink(file) == 0;

    if (removed) {
        (void)rmdir(dir);
    }
    g_free(file);
    g_free(dir);
    return removed;
}
