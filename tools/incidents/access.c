/* The record tells of all resources and all of the configuration, so it is for those whom the ACLs let read
 * the whole CIB. Only the recorder has the whole CIB to tell that from: it passes the open files to them. */
#include "config.h"
#include "tools/incidents/record.h"

#include <errno.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "cib/document/acl.h"
#include "cib/document/env.h"

#define PATIENCE_S 20

/* The descriptors of the files that are there come with it, in their order. */
struct answer {
    int32_t rc;
    uint8_t present[RECORD_FILES];
};

union descriptors {
    struct cmsghdr header;
    char room[CMSG_SPACE(sizeof(int) * RECORD_FILES)];
};

static int socket_in(const char *folder, struct sockaddr_un *address, int flags)
{
    int fd;

    *address = (struct sockaddr_un){.sun_family = AF_UNIX};
    if (g_snprintf(address->sun_path, sizeof(address->sun_path), "%s/socket-v1", folder) >=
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

void access_answer(int listener, const char *folder, const xmlNode *cib)
{
    int fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
    int files[RECORD_FILES], passed[RECORD_FILES];
    struct answer answer = {0};
    union descriptors control = {};
    struct msghdr message = {.msg_iov = &(struct iovec){&answer, sizeof(answer)}, .msg_iovlen = 1};
    size_t count = 0;

    if (fd < 0) {
        return;
    }
    answer.rc = judge(fd, cib);
    answer.rc = answer.rc == 0 ? record_open(folder, files) : answer.rc;
    for (int i = 0; answer.rc == 0 && i < RECORD_FILES; i++) {
        answer.present[i] = files[i] >= 0;
        if (files[i] >= 0) {
            passed[count++] = files[i];
        }
    }
    if (count > 0) {
        message.msg_control = &control;
        message.msg_controllen = CMSG_SPACE(sizeof(int) * count);
        control.header.cmsg_level = SOL_SOCKET;
        control.header.cmsg_type = SCM_RIGHTS;
        control.header.cmsg_len = CMSG_LEN(sizeof(int) * count);
        memcpy(CMSG_DATA(CMSG_FIRSTHDR(&message)), passed, sizeof(int) * count);
    }
    sendmsg(fd, &message, MSG_NOSIGNAL); /* a reader that has gone needs no answer */
    if (answer.rc == 0) {
        record_close(files);
    }
    close(fd);
}

int access_ask(const char *folder, int files[RECORD_FILES])
{
    struct sockaddr_un address;
    struct timeval patience = {.tv_sec = PATIENCE_S};
    struct answer answer = {0};
    union descriptors control = {};
    struct msghdr message = {.msg_iov = &(struct iovec){&answer, sizeof(answer)},
                             .msg_iovlen = 1,
                             .msg_control = &control,
                             .msg_controllen = sizeof(control)};
    int fd = socket_in(folder, &address, 0), passed[RECORD_FILES] = {0};
    size_t count = 0;

    if (fd < 0) {
        return fd;
    }
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience));
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    if (connect(fd, (struct sockaddr *)&address, sizeof(address)) < 0) {
        answer.rc = errno == EACCES ? -EACCES : -ENOTCONN;
    } else if (recvmsg(fd, &message, MSG_CMSG_CLOEXEC) < (ssize_t)sizeof(answer)) {
        answer.rc = -ENOTCONN;
    } else if (CMSG_FIRSTHDR(&message) != NULL) {
        count = MIN(RECORD_FILES, (control.header.cmsg_len - CMSG_LEN(0)) / sizeof(int));
        memcpy(passed, CMSG_DATA(CMSG_FIRSTHDR(&message)), sizeof(int) * count);
    }
    close(fd);
    for (size_t i = 0, next = 0; i < RECORD_FILES; i++) {
        files[i] = answer.present[i] != 0 && next < count ? passed[next++] : -1;
    }
    return answer.rc;
}

int access_open(const char *folder, int files[RECORD_FILES])
{
    int rc = record_open(folder, files);

    return rc == -EACCES ? access_ask(folder, files) : rc;
}
