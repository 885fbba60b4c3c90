/* Replacing a file (new_file.h). */
#include "config.h"
#include "pacemaker/common/daemon/new_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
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
    int rc = fsync(fd) == 0 || errno == EINVAL || errno == EROFS ? 0 : -errno;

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

/* The temporary name is hidden and has no ending, since readers such as node_exporter go by patterns. */
int file_replace(const char *path, const void *data, size_t size, mode_t mode)
{
    g_autofree char *folder = g_path_get_dirname(path);
    g_autofree char *pattern = g_build_filename(folder, ".new-XXXXXX", NULL);
    g_auto(new_file_t) file = new_file_write(pattern, data, size, mode);

    if (new_file_sync(&file) != 0 || new_file_rename(&file, path) != 0) {
        return file.rc;
    }
    return file_sync_folder_of(path);
}
