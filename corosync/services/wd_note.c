/*
 * The note about an armed watchdog device (wd_note.h): one number, the monotonic time in ns.
 */
#include "corosync/services/wd_note.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#define NS_PER_S UINT64_C(1000000000)
#define MARGIN_S 5                      /* devices count in steps of their own */
#define LONGEST_S 300                   /* a later time is of another boot */

bool wd_note_fed(const char *path, uint64_t now, uint32_t timeout_s)
{
    char text[32];
    uint32_t seconds = timeout_s < LONGEST_S - MARGIN_S ? timeout_s + MARGIN_S : LONGEST_S;
    int len = snprintf(text, sizeof(text), "%020" PRIu64 "\n", now + seconds * NS_PER_S);
    int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    bool written;

    if (fd < 0) {
        return false;
    }
    written = write(fd, text, (size_t)len) == len;
    close(fd);
    return written;
}

uint32_t wd_note_pending(const char *path, uint64_t now)
{
    FILE *file = fopen(path, "re");
    uint64_t until = 0;
    bool read;

    if (file == NULL) {
        return 0;
    }
    read = fscanf(file, "%" SCNu64, &until) == 1;
    fclose(file);
    if (!read || until <= now || until - now > LONGEST_S * NS_PER_S) {
        return 0;
    }
    return (uint32_t)((until - now) / NS_PER_S + 1);
}

void wd_note_remove(const char *path)
{
    (void)unlink(path);
}
