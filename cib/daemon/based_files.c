/* pacemaker-based: closes the cluster's files to the group haclient while ACLs are on.
 *
 * The stored CIBs, the scheduler's inputs, the logs and the dumps hold what an ACL may deny. Closing their
 * folders covers every writer, and the files of earlier times too. The sticky bit marks what was closed here,
 * so that a mode which the administrator has chosen is never widened. */
#include "config.h"
#include "cib/daemon/based.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "lib/common/daemon/daemon.h"
#include "lib/common/daemon/log_mode.h"
#include "lib/common/log.h"
#include "lib/common/places.h"

#define LOG_DIR LOCALSTATEDIR "/log/pacemaker"

static void set_closed(const char *path, mode_t open_mode, bool closed)
{
    struct stat info;

    if (stat(path, &info) < 0 || !(S_ISDIR(info.st_mode) || S_ISREG(info.st_mode))) {
        return;
    }
    bool is_open = (info.st_mode & (S_IRWXG | S_IRWXO)) != 0;
    bool was_closed_here = !is_open && (info.st_mode & S_ISVTX) != 0;

    if (closed ? !is_open : !was_closed_here) {
        return;
    }
    if (chmod(path, closed ? (info.st_mode & S_IRWXU) | S_ISVTX : open_mode) < 0) {
        log_warn("Could not %s %s to the group " DAEMON_GROUP ": %s", closed ? "close" : "open", path,
                 strerror(errno));
    } else {
        log_info("%s %s to the group " DAEMON_GROUP " because ACLs are %s", closed ? "Closed" : "Opened",
                 path, closed ? "on" : "off");
    }
}

/* Each boot opens their folder again, and the cluster may start much later. */
static void set_logs_closed(bool closed)
{
    g_autoptr(GDir) folder = g_dir_open(LOG_DIR, 0, nullptr);

    if (folder == nullptr) {
        return;
    }
    for (const char *name = g_dir_read_name(folder); name != nullptr; name = g_dir_read_name(folder)) {
        g_autofree char *path = g_build_filename(LOG_DIR, name, nullptr);

        if (g_file_test(path, G_FILE_TEST_IS_REGULAR)) {
            set_closed(path, log_mode(), closed);
        }
    }
}

void based_files_follow_acls(bool enabled)
{
    static const char *const folders[] = {
        PCMK_STATE_DIR "/cib",
        PCMK_STATE_DIR "/pengine",
        PCMK_STATE_DIR "/blackbox",
        PCMK_STATE_DIR "/cores",
    };
    const char *log = env_option("logfile");

    for (size_t i = 0; i < G_N_ELEMENTS(folders); i++) {
        set_closed(folders[i], 0750, enabled);
    }
    set_closed(LOG_DIR, 0750, enabled);
    set_logs_closed(enabled);
    if (log != nullptr && g_path_is_absolute(log) && !g_str_has_prefix(log, LOG_DIR "/")) {
        set_closed(log, log_mode(), enabled);
    }
}
