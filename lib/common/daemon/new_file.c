/* Replacing a file (new_file.h). */
#include "config.h"
#include "lib/common/daemon/new_file.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <time.h>
#include <unistd.h>

static int write_all(int fd, const char *data, size_t size)
{
    while (size > 0) {
        ssize_t written = TEMP_FAILURE_RETRY(write(fd, data, size));

        if (written <= 0) {
            return written == 0 ? -EIO : -errno;
        }
        data += written;
        size -= (size_t)written;
    }
    return 0;
}

static int sync_and_close(int fd)
{
    int rc =
        fsync(fd) == 0 || errno == EINVAL ? 0 : -errno; /* EINVAL: a pipe, or a folder without that call */

    return close(fd) != 0 && rc == 0 ? -errno : rc;
}

int file_sync(const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);

    return fd < 0 ? -errno : sync_and_close(fd);
}

int file_sync_folder_of(const char *path)
{
    g_autofree char *folder = g_path_get_dirname(path);
    int rc = file_sync(folder);

    return rc == -EACCES ? 0 : rc; /* a user may be allowed to write into a folder, but not to open it */
}

int file_overwrite(const char *path, const void *data, size_t size)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0666);

    if (fd < 0) {
        return -errno;
    }
    bool is_full =
        fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, (off_t)size) != 0 && (errno == ENOSPC || errno == EDQUOT);
    int rc = is_full ? -errno : write_all(fd, data, size);

    if (rc == 0 && ftruncate(fd, (off_t)size) != 0 && errno != EINVAL) { /* EINVAL: no regular file */
        rc = -errno;
    }
    int synced = sync_and_close(fd);

    return rc != 0 ? rc : synced;
}

new_file_t new_file_write(const char *pattern, const void *data, size_t size, mode_t mode)
{
    new_file_t file = {.path = g_strdup(pattern)};

    file.fd = g_mkstemp_full(file.path, O_WRONLY | O_CLOEXEC, (int)mode);
    file.exists = file.fd >= 0;
    file.rc = file.exists ? write_all(file.fd, data, size) : -errno;
    return file;
}

int new_file_sync(new_file_t *file)
{
    if (file->rc == 0) {
        file->rc = sync_and_close(file->fd);
        file->fd = -1;
    }
    return file->rc;
}

int new_file_rename(new_file_t *file, const char *path)
{
    if (file->rc == 0) {
        file->rc = rename(file->path, path) == 0 ? 0 : -errno;
        file->exists = file->rc != 0;
    }
    return file->rc;
}

void new_file_keep(new_file_t *file)
{
    file->exists = false;
}

void new_file_end(new_file_t *file)
{
    if (file->fd >= 0) {
        close(file->fd);
    }
    if (file->exists) {
        unlink(file->path);
    }
    g_free(file->path);
    *file = NEW_FILE_NONE;
}

#define TEMPORARY_NAME ".new-XXXXXX"
static constexpr time_t ABANDONED_S = 3600; /* no writer takes so long */

static bool is_abandoned(int folder, const char *name, time_t now)
{
    struct stat info;

    return g_str_has_prefix(name, ".new-") && strlen(name) == strlen(TEMPORARY_NAME) &&
           fstatat(folder, name, &info, AT_SYMLINK_NOFOLLOW) == 0 && S_ISREG(info.st_mode) &&
           info.st_uid == geteuid() && info.st_mtime < now - ABANDONED_S;
}

/* What a writer has left when it was killed, or the power failed. A folder may be large, so a process looks
 * at most once in that time. */
static void remove_abandoned(const char *path)
{
    static _Atomic time_t looked_at;
    time_t now = time(nullptr);

    if (llabs(now - looked_at) < ABANDONED_S) {
        return;
    }
    looked_at = now;
    DIR *folder = opendir(path);

    if (folder == nullptr) {
        return;
    }
    for (const struct dirent *entry; (entry = readdir(folder)) != nullptr;) {
        if (is_abandoned(dirfd(folder), entry->d_name, now)) {
            (void)unlinkat(dirfd(folder), entry->d_name, 0);
        }
    }
    closedir(folder);
}

/* The temporary name is hidden and has no ending, since readers such as node_exporter go by patterns. */
int file_replace(const char *path, const void *data, size_t size, mode_t mode)
{
    g_autofree char *folder = g_path_get_dirname(path);
    g_autofree char *pattern = g_build_filename(folder, TEMPORARY_NAME, NULL);

    remove_abandoned(folder);
    g_auto(new_file_t) file = new_file_write(pattern, data, size, mode);

    if (new_file_sync(&file) != 0 || new_file_rename(&file, path) != 0) {
        return file.rc;
    }
    return file_sync_folder_of(path);
}

/* ---- a user's file ---- */

static bool copy_extended_attributes(const char *from, int to)
{
    char names[XATTR_LIST_MAX], value[XATTR_SIZE_MAX];
    ssize_t length = listxattr(from, names, XATTR_LIST_MAX);

    if (length < 0) {
        return errno == ENOTSUP;
    }
    (void)fremovexattr(to, "system.posix_acl_access"); /* inherited from the folder */
    for (const char *name = names; name < names + length; name += strlen(name) + 1) {
        ssize_t size = getxattr(from, name, value, XATTR_SIZE_MAX);

        if (size < 0 || fsetxattr(to, name, value, (size_t)size, 0) != 0) {
            return false;
        }
    }
    return true;
}

/* A complete copy beside the file, on disk, with the file's rights. None exists for a pipe or a link, or
 * after a failure. Readers recognise a compressed file by its name. */
static new_file_t write_copy(const char *path, const struct stat *info, const void *data, size_t size)
{
    if (!S_ISREG(info->st_mode) || info->st_nlink != 1) {
        return NEW_FILE_NONE;
    }
    g_autofree char *pattern =
        g_strconcat(path, ".XXXXXX", g_str_has_suffix(path, ".bz2") ? ".bz2" : "", NULL);
    new_file_t copy = new_file_write(pattern, data, size, 0600);
    bool has_rights = copy.rc == 0 && fchown(copy.fd, info->st_uid, info->st_gid) == 0 &&
                      copy_extended_attributes(path, copy.fd) && fchmod(copy.fd, info->st_mode & 07777) == 0;

    if (!has_rights || new_file_sync(&copy) != 0) {
        new_file_end(&copy);
    }
    return copy;
}

/* pcs reads the result through the file it has kept open: such a file must not be replaced.
 * The kernel gives a lease for writing only while nobody else has the file open. It signals the holder
 * when somebody opens the file: SIGIO would end the process, while SIGURG is ignored by default. */
static bool opened_elsewhere(const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    bool sole = fd >= 0 && fcntl(fd, F_SETSIG, SIGURG) == 0 && fcntl(fd, F_SETLEASE, F_WRLCK) == 0;

    if (fd >= 0) {
        close(fd);
    }
    return !sole;
}

int file_update(const char *path, const void *data, size_t size, mode_t mode, char **kept)
{
    struct stat info;

    if (lstat(path, &info) != 0) {
        return file_replace(path, data, size, mode);
    }
    g_auto(new_file_t) copy = write_copy(path, &info, data, size);

    if (copy.exists && !opened_elsewhere(path) && new_file_rename(&copy, path) == 0) {
        return file_sync_folder_of(path);
    }
    int rc = file_overwrite(path, data, size);

    if (rc != 0 && copy.exists && kept != NULL) {
        *kept = g_strdup(copy.path);
        new_file_keep(&copy);
    }
    return rc;
}
