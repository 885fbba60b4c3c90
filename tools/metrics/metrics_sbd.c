/* Metrics of the devices that sbd uses on this node. */
#include "config.h"
#include "tools/metrics/metrics.h"
#include "tools/metrics/metrics_program.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define SBD_CONFIG CONFIGDIR "/sbd"
#define DEVICES_MAX 16

/* The devices in the file's last SBD_DEVICE, which is written as for a shell: "/dev/a;/dev/b". */
static char **configured_devices(void)
{
    char *text = NULL, *value = NULL, **lines, **devices;

    if (!g_file_get_contents(SBD_CONFIG, &text, NULL, NULL)) {
        return NULL;
    }
    lines = g_strsplit(text, "\n", -1);
    for (char **line = lines; *line != NULL; line++) {
        if (g_str_has_prefix(g_strstrip(*line), "SBD_DEVICE=")) {
            g_free(value);
            value = g_shell_unquote(*line + strlen("SBD_DEVICE="), NULL);
        }
    }
    devices = value != NULL ? g_strsplit(value, ";", DEVICES_MAX) : NULL;
    g_strfreev(lines);
    g_free(value);
    g_free(text);
    return devices;
}

/* "Timeout (watchdog) : 5" */
static void collect_timeout(metrics_t *m, const char *device, const char *header, const char *type)
{
    static const struct metric_family timeouts = {
        "sbd_timeouts", METRIC_GAUGE, "Timeouts in the header of an SBD device, seconds.",
    };
    char *label = g_strdup_printf("Timeout (%s)", type);
    const char *line = strstr(header, label), *colon = line != NULL ? strchr(line, ':') : NULL;

    if (colon != NULL) {
        metric_set(m, &timeouts, g_ascii_strtod(colon + 1, NULL), "device", device, "type", type, NULL);
    }
    g_free(label);
}

/* Disks are root's. That another user cannot open one says nothing of the disk. */
static bool is_forbidden(const char *device)
{
    return access(device, R_OK | W_OK) != 0 && (errno == EACCES || errno == EPERM);
}

void metrics_sbd(metrics_t *m)
{
    static const struct metric_family state = {
        "sbd_devices", METRIC_GAUGE,
        "SBD devices and whether their headers can be read; the value is always 1.",
    };
    gint64 started = g_get_monotonic_time();
    char *program = g_find_program_in_path("sbd"), **devices = program != NULL ? configured_devices() : NULL;
    bool all = true;

    for (char **device = devices; device != NULL && *device != NULL; device++) {
        const char *const argv[] = {program, "-d", g_strstrip(*device), "dump", NULL};
        bool forbidden = is_forbidden(*device);
        char *header = **device != '\0' && !forbidden ? program_output(argv) : NULL;

        if (forbidden) {
            metric_set(m, &state, 1, "device", *device, "status", "unknown", NULL);
        } else if (**device != '\0') {
            metric_set(m, &state, 1, "device", *device,
                       "status", header != NULL ? "healthy" : "unhealthy", NULL);
            all = all && header != NULL;
        }
        if (header != NULL) {
            collect_timeout(m, *device, header, "watchdog");
            collect_timeout(m, *device, header, "msgwait");
        }
        g_free(header);
    }
    if (devices != NULL) {
        metrics_collected(m, "sbd", started, all);
    }
    g_strfreev(devices);
    g_free(program);
}
