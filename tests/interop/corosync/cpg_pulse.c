/*
 * cpg_pulse: sends 1 kB to a group every second. Prints "TIME message" for each delivery, and
 * "TIME quorate NODE..." or "TIME inquorate NODE..." for each membership. TIME is CLOCK_MONOTONIC in seconds.
 */
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include <corosync/cpg.h>
#include <corosync/quorum.h>

#define RETRY_MS 100

static double now(void)
{
    struct timespec time;

    clock_gettime(CLOCK_MONOTONIC, &time);
    return (double)time.tv_sec + (double)time.tv_nsec / 1e9;
}

static void on_message(cpg_handle_t handle, const struct cpg_name *group, uint32_t nodeid, uint32_t pid,
                       void *message, size_t length)
{
    printf("%.3f message\n", now());
}

static void on_quorum(quorum_handle_t handle, uint32_t quorate, uint64_t ring, uint32_t count,
                      uint32_t *members)
{
    printf("%.3f %s", now(), quorate ? "quorate" : "inquorate");
    for (uint32_t i = 0; i < count; i++) {
        printf(" %u", members[i]);
    }
    printf("\n");
}

static bool try_again(cs_error_t result)
{
    if (result == CS_ERR_TRY_AGAIN) {
        poll(NULL, 0, RETRY_MS);
    } else if (result != CS_OK) {
        fprintf(stderr, "cpg_pulse: error %d\n", result);
        exit(EXIT_FAILURE);
    }
    return result != CS_OK;
}

int main(void)
{
    static char data[1000];
    const struct iovec message = {data, sizeof(data)};
    const struct cpg_name group = {.length = 5, .value = "pulse"};
    cpg_callbacks_t cpg_callbacks = {.cpg_deliver_fn = on_message};
    quorum_callbacks_t quorum_callbacks = {.quorum_notify_fn = on_quorum};
    struct pollfd fds[] = {{.events = POLLIN}, {.events = POLLIN}};
    cpg_handle_t cpg;
    quorum_handle_t quorum;
    uint32_t type;
    double due = 0;

    setvbuf(stdout, NULL, _IOLBF, 0);
    while (try_again(cpg_initialize(&cpg, &cpg_callbacks))) {
    }
    while (try_again(cpg_join(cpg, &group))) {
    }
    while (try_again(quorum_initialize(&quorum, &quorum_callbacks, &type))) {
    }
    while (try_again(quorum_trackstart(quorum, CS_TRACK_CURRENT | CS_TRACK_CHANGES))) {
    }
    cpg_fd_get(cpg, &fds[0].fd);
    quorum_fd_get(quorum, &fds[1].fd);
    do {
        if (now() >= due) {
            due = now() + 1;
            (void)cpg_mcast_joined(cpg, CPG_TYPE_AGREED, &message, 1); /* refused while a ring forms */
        }
        poll(fds, 2, RETRY_MS);
    } while (cpg_dispatch(cpg, CS_DISPATCH_ALL) == CS_OK &&
             quorum_dispatch(quorum, CS_DISPATCH_ALL) == CS_OK);
    return EXIT_FAILURE;
}
