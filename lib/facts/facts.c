/* Sends a fact to the recorder (facts.h). */
#include "config.h"
#include "lib/facts/facts.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

void fact_report(enum fact_kind kind, uint32_t peer, int64_t number, const char *text)
{
    static const struct sockaddr_un recorder = {AF_UNIX, FACTS_SOCKET};
    struct fact fact = {.at = time(NULL), .number = number, .kind = kind, .peer = peer, .pid = getpid()};
    int callers_errno = errno;
    int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

    if (text != NULL) {
        memcpy(fact.text, text, strnlen(text, sizeof(fact.text) - 1));
    }
    if (fd >= 0) {
        (void)sendto(fd, &fact, sizeof(fact), MSG_NOSIGNAL, (const struct sockaddr *)&recorder,
                     sizeof(recorder));
        close(fd);
    }
    errno = callers_errno;
}
