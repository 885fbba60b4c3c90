/* Keeping other users out of a connection's buffers.
 *
 * libqb puts them into a folder in /dev/shm. They belong to the cluster's group, because that is how a member
 * is admitted. But they also hold the last messages, such as the whole CIB, which another member may not be
 * allowed to read. A daemon without root's rights cannot give a file to its client, so the folder gets an
 * access control list that admits only the client. */
#include "config.h"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <glib.h>
#include <glob.h>
#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "lib/common/ipc/ipc_internal.h"
#include "lib/common/log.h"

static struct posix_acl_xattr_entry acl_entry(uint16_t tag, uint16_t rights, uint32_t id)
{
    return (struct posix_acl_xattr_entry){htole16(tag), htole16(rights), htole32(id)};
}

static int admit_only(int folder, uid_t uid)
{
    constexpr uint16_t all = ACL_READ | ACL_WRITE | ACL_EXECUTE;
    constexpr uint32_t nobody = (uint32_t)ACL_UNDEFINED_ID;
    const struct {
        struct posix_acl_xattr_header header;
        struct posix_acl_xattr_entry entries[5];
    } acl = {
        {htole32(POSIX_ACL_XATTR_VERSION)},
        {acl_entry(ACL_USER_OBJ, all, nobody), acl_entry(ACL_USER, all, uid),
         acl_entry(ACL_GROUP_OBJ, 0, nobody), acl_entry(ACL_MASK, all, nobody),
         acl_entry(ACL_OTHER, 0, nobody)},
    };

    return fsetxattr(folder, "system.posix_acl_access", &acl, sizeof(acl), 0) == 0 ? 0 : -errno;
}

/* Anybody can create such a name, so a link or another user's folder is left alone. */
static void close_folder(const char *path, uid_t uid)
{
    int folder = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    struct stat status;

    if (folder < 0) {
        return;
    }
    bool is_own = fstat(folder, &status) == 0 && (status.st_uid == geteuid() || status.st_uid == uid);
    int rc = is_own ? admit_only(folder, uid) : 0;

    if (rc < 0) {
        log_warn("Other members of the cluster's group can read the messages in %s: %s", path, strerror(-rc));
    }
    close(folder);
}

/* libqb does not tell the folder's name, which begins with the process IDs of both sides. */
void ipc_folders_close(pid_t client, uid_t uid)
{
    g_autofree char *pattern = g_strdup_printf("/dev/shm/qb-%d-%d-*", (int)getpid(), (int)client);
    glob_t found = {};

    if (glob(pattern, GLOB_NOSORT, nullptr, &found) == 0) {
        for (size_t i = 0; i < found.gl_pathc; i++) {
            close_folder(found.gl_pathv[i], uid);
        }
    }
    globfree(&found);
}
