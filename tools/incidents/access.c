/* The record tells of all resources and all of the configuration, so it is for those whom the ACLs let read
 * the whole CIB. Only the recorder has the whole CIB to tell that from: it passes them a copy in memory. */
#include "config.h"
#include "tools/incidents/record.h"

#include <errno.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "cib/document/acl.h"
#include "cib/document/env.h"

#define PATIENCE_S 20

/* The answer is 0 or a negative errno. The descriptor of the copy comes with a 0. */
union descriptor {
    struct cmsghdr header;
    char room[CMSG_SPACE(sizeof(int))];
};

static int socket_in(const char *folder, struct sockaddr_un *address, int flags)
{
    int fd;

    *address = (struct sockaddr_un){.sun_family = AF_UNIX};
    if (g_snprintf(address->sun_path, sizeof(address->sun_path), "%s/socket-v13", folder) >=
        (int)sizeof(address->sun_path)) {
        return -ENAMETOOLONG;
    }
    fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | flags, 0);
    return fd < 0 ? -errno : fd;
}

int access_listen(const char *folder)
{
    struct sockaddr_un address;
    int fd = socket_in(folder, &address, SOCK_NONBLOCK);

    if (fd < 0) {
        return fd;
    }
    unlink(address.sun_path);
    if (bind(fd, (struct sockaddr *)&address, sizeof(address)) < 0 || chmod(address.sun_path, 0660) < 0 ||
        listen(fd, 16) < 0) {
        int rc = -errno;

        close(fd);
        return rc;
    }
    return fd;
}

static size_t size_of(const xmlNode *element)
{
    size_t size = 1;

    for (const xmlAttr *a = element->properties; a != NULL; a = a->next) {
        size++;
    }
    xml_foreach(child, element, NULL) {
        size += size_of(child);
    }
    return size;
}

bool access_granted(const xmlNode *cib, const char *user)
{
    struct cib_env env;

    cib_env_init(&env, false);
    if (!acl_applies(&env, cib, user)) {
        return true;
    }
    XML_AUTO xmlNode *readable = acl_filtered_copy(&env, cib, cib, user);

    return readable != NULL && size_of(readable) == size_of(cib);
}

static int judge(int fd, const xmlNode *cib)
{
    struct ucred peer;
    socklen_t size = sizeof(peer);
    const struct passwd *user =
        getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 ? getpwuid(peer.uid) : NULL;
    g_autofree char *name = user != NULL ? g_strdup(user->pw_name) : NULL;

    if (cib == NULL) {
        return -ENOTCONN;
    }
    return name != NULL && access_granted(cib, name) ? 0 : -EACCES;
}

/* Its descriptor, or a negative errno. */
static int copy_of(const char *folder)
{
    g_autoptr(GString) text = g_string_new(NULL);
    int rc = record_load(folder, text), fd = rc == 0 ? memfd_create("record", MFD_CLOEXEC) : -1;

    if (fd >= 0 && write(fd, text->str, text->len) == (ssize_t)text->len) {
        return fd;
    }
    if (fd >= 0) {
        close(fd);
    }
    return rc != 0 ? rc : -ENOMEM;
}

void access_answer(int listener, const char *folder, const xmlNode *cib)
{
    int fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);

    if (fd < 0) {
        return;
    }
    int verdict = judge(fd, cib), copy = verdict == 0 ? copy_of(folder) : verdict;
    int32_t answer = MIN(copy, 0);
    union descriptor control = {};
    struct msghdr message = {.msg_iov = &(struct iovec){&answer, sizeof(answer)}, .msg_iovlen = 1};

    if (copy >= 0) {
        message.msg_control = &control;
        message.msg_controllen = sizeof(control);
        control.header.cmsg_level = SOL_SOCKET;
        control.header.cmsg_type = SCM_RIGHTS;
        control.header.cmsg_len = CMSG_LEN(sizeof(copy));
        memcpy(CMSG_DATA(CMSG_FIRSTHDR(&message)), &copy, sizeof(copy));
    }
    sendmsg(fd, &message, MSG_NOSIGNAL); /* a reader that has gone needs no answer */
    if (copy >= 0) {
        close(copy);
    }
    close(fd);
}

int access_ask(const char *folder, GString *text)
{
    struct sockaddr_un address;
    struct timeval patience = {.tv_sec = PATIENCE_S};
    int32_t answer = 0;
    union descriptor control = {};
    struct msghdr message = {.msg_iov = &(struct iovec){&answer, sizeof(answer)},
                             .msg_iovlen = 1,
                             .msg_control = &control,
                             .msg_controllen = sizeof(control)};
    int fd = socket_in(folder, &address, 0), copy = -1;

    if (fd < 0) {
        return fd;
    }
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience));
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    if (connect(fd, (struct sockaddr *)&address, sizeof(address)) < 0) {
        answer = errno == EACCES ? -EACCES : -ENOTCONN;
    } else if (recvmsg(fd, &message, MSG_CMSG_CLOEXEC) < (ssize_t)sizeof(answer)) {
        answer = -ENOTCONN;
    } else if (CMSG_FIRSTHDR(&message) != NULL) {
        memcpy(&copy, CMSG_DATA(CMSG_FIRSTHDR(&message)), sizeof(copy));
        size_t size = (size_t)MAX(lseek(copy, 0, SEEK_END), 0);

        answer = pread(copy, g_string_set_size(text, size)->str, size, 0) == (ssize_t)size ? 0 : -EIO;
        close(copy);
    }
    close(fd);
    return answer;
}

int access_load(const char *folder, GString *text)
{
    int rc = record_load(folder, text);

    return rc == -EACCES ? access_ask(folder, g_string_truncate(text, 0)) : rc;
}
