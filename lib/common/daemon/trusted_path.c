/* Opening a file in a folder that other users can write to (trusted_path.h).
 *
 * A check by name would not do, since the other user can swap the name between the check and open(). So the
 * path is walked by descriptors, and a link's owner and target are read from the same descriptor. */
#include "config.h"
#include "lib/common/daemon/trusted_path.h"

#include <errno.h>
#include <fcntl.h>
#include <glib.h>
#include <limits.h>
#include <linux/magic.h>
#include <stdbool.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

static constexpr int LINKS_MAX = 40; /* for one path, as in the kernel */

struct walk {
    unsigned links;
    mode_t mode;
};

static int open_path(struct walk *walk, int start, const char *path, int flags);

static int open_plainly(const struct walk *walk, int folder, const char *name, int flags)
{
    int fd = openat(folder, name, flags | O_CLOEXEC, walk->mode);

    return fd < 0 ? -errno : fd;
}

/* The kernel makes these links, as the one behind /dev/stdout. Their target may be no path. */
static bool is_in_proc(int folder)
{
    struct statfs info;

    return fstatfs(folder, &info) == 0 && info.f_type == PROC_SUPER_MAGIC;
}

static int follow(struct walk *walk, int folder, int link, uid_t owner, int flags)
{
    char target[PATH_MAX] = "";

    if ((owner != 0 && owner != geteuid()) || ++walk->links > LINKS_MAX) {
        return -ELOOP;
    }
    return readlinkat(link, "", target, sizeof(target) - 1) < 0 ? -errno
                                                                : open_path(walk, folder, target, flags);
}

static int open_name(struct walk *walk, int folder, const char *name, int flags)
{
    if (is_in_proc(folder)) {
        return open_plainly(walk, folder, name, flags);
    }
    struct stat info;
    int entry = openat(folder, name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
    bool is_link = entry >= 0 && fstat(entry, &info) == 0 && S_ISLNK(info.st_mode);
    int fd = is_link ? follow(walk, folder, entry, info.st_uid, flags)
                     : open_plainly(walk, folder, name, flags | O_NOFOLLOW);

    if (entry >= 0) {
        close(entry);
    }
    return fd;
}

static int open_path(struct walk *walk, int start, const char *path, int flags)
{
    g_auto(GStrv) names = g_strsplit(path, "/", -1);
    int fd = open_plainly(walk, start, path[0] == '/' ? "/" : ".", O_PATH | O_DIRECTORY);

    for (char **name = names; fd >= 0 && *name != nullptr; name++) {
        int folder = fd;
        bool is_last = name[1] == nullptr;

        fd = open_name(walk, folder, **name != '\0' ? *name : ".", is_last ? flags : O_PATH | O_DIRECTORY);
        close(folder);
    }
    return fd;
}

int trusted_path_open(const char *path, int flags, mode_t mode)
{
    return path[0] == '\0' ? -ENOENT : open_path(&(struct walk){.mode = mode}, AT_FDCWD, path, flags);
}
