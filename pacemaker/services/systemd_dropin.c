/* The drop-in of units that the cluster runs (systemd_dropin.h). */
#include "config.h"
#include "pacemaker/services/systemd_dropin.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <glib.h>
#include <glib/gstdio.h>

#include "pacemaker/common/log.h"

#define UNIT_ROOT "/run/systemd/system"
#define FILE_NAME "50-pacemaker.conf"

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

char *systemd_dropin_path(const char *unit)
{
    g_autofree char *dir = dropin_dir(unit);

    return dir != NULL ? g_build_filename(dir, FILE_NAME, NULL) : NULL;
}

/* When the host goes down, the cluster stops first, and with it the unit. While it runs, nobody but the
 * cluster restarts it, as often as the cluster wants. */
static char *dropin_text(const char *unit, const char *agent)
{
    return g_strdup_printf("[Unit]\nDescription=Cluster Controlled %s\n"
                           "Before=pacemaker.service pacemaker_remote.service\nStartLimitIntervalSec=0\n%s",
                           agent, g_str_has_suffix(unit, ".service") ? "\n[Service]\nRestart=no\n" : "");
}

void systemd_dropin_write(const char *unit, const char *agent)
{
    char *dir = dropin_dir(unit);

    if (dir == NULL) {
        return;
    }
    char *file = g_build_filename(dir, FILE_NAME, NULL);
    char *text = dropin_text(unit, agent);
    char *old = NULL;
    GError *error = NULL;

    mode_t mask = umask(S_IWGRP | S_IWOTH);

    if (!g_file_get_contents(file, &old, NULL, NULL) || strcmp(old, text) != 0) {
        if (g_mkdir_with_parents(dir, 0755) < 0) {
            log_warn("Could not create folder %s for what the cluster adds to the unit: %s", dir,
                     strerror(errno));
        } else if (!g_file_set_contents_full(file, text, -1, G_FILE_SET_CONTENTS_CONSISTENT, 0644, &error)) {
            log_warn("Could not write what the cluster adds to the unit: %s", error->message);
            g_error_free(error);
        }
    }
    umask(mask);
    g_free(old);
    g_free(text);
    g_free(file);
    g_free(dir);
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
