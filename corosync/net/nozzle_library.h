/* libnozzle is loaded when the first nozzle device is configured, so that the daemon runs without it. */
#ifndef COROSYNC_NET_NOZZLE_LIBRARY_H
#define COROSYNC_NET_NOZZLE_LIBRARY_H

#include <stddef.h>
#include <stdint.h>

#include <libnozzle.h> /* needs the two above */

struct nozzle_library {
    __typeof__(nozzle_open) *open;
    __typeof__(nozzle_close) *close;
    __typeof__(nozzle_set_up) *set_up;
    __typeof__(nozzle_set_down) *set_down;
    __typeof__(nozzle_set_mac) *set_mac;
    __typeof__(nozzle_add_ip) *add_ip;
    __typeof__(nozzle_get_fd) *get_fd;
    __typeof__(nozzle_run_updown) *run_updown;
};

/* Usable once nozzle_library_load() has succeeded. */
extern struct nozzle_library libnozzle;

/* NULL on success, else the reason, valid until the next call. A call after a failure tries again. */
const char *nozzle_library_load(void);

#endif
