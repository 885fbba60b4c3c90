/* The settings of a systemd unit that can be at odds with the cluster's. */
#ifndef PCMK_SERVICES_SYSTEMD_SETTINGS_H
#define PCMK_SERVICES_SYSTEMD_SETTINGS_H

#include <stdbool.h>
#include <stdint.h>

struct unit_settings {
    bool enabled;
    uint64_t start_us, stop_us; /* its timeouts; 0: none, or it is no service */
    char *program;              /* that it needs on this machine to start; to g_free(); or NULL */
};

/* False: there is no such unit, or systemd does not answer. */
bool systemd_unit_settings(const char *agent, struct unit_settings *settings);

#endif
