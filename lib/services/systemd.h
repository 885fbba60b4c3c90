/* systemd units over D-Bus (executor.md §8). */
#ifndef PCMK_SERVICES_SYSTEMD_H
#define PCMK_SERVICES_SYSTEMD_H

#include <stdbool.h>
#include <stdint.h>
#include "lib/services/services.h"

/* LoadState loaded or masked; also when a running systemd does not answer now. */
bool systemd_unit_exists(const char *agent);
char **systemd_list_units(void);                  /* sorted, g_strfreev(); never NULL */
char *systemd_metadata(const char *agent);        /* XML text, g_free(); NULL without a bus */

/* Is systemd shutting the machine down, or rebooting it? False if systemd does not answer. */
bool systemd_machine_is_stopping(void);

/* Full name of the agent's unit, g_free(). A template gets an instance when asked for, or when the suffix is
 * explicit. */
char *systemd_unit_name(const char *agent, bool instance);
const char *systemd_unit_suffix(const char *name); /* of a unit that can be a resource, or NULL */

/* What a monitor reports for a unit with that ActiveState. */
void systemd_state_result(svc_result_t *result, const char *state);

typedef struct systemd_op systemd_op_t;
typedef void (*systemd_done_fn)(systemd_op_t *op, svc_result_t *result, void *arg);

/* Start an action in the main loop; never fails (done is always called later). */
systemd_op_t *systemd_start(const svc_request_t *request, systemd_done_fn done, void *arg);
void systemd_abandon(systemd_op_t *op);           /* no callback */
/* The same, waiting. */
void systemd_run(const svc_request_t *request, svc_result_t *result);

/* While an agent of another class runs, keep the drop-ins from holding up its systemctl. Only
 * systemd_abandon() ends that. Returns NULL in a process that has had no systemd resource. */
systemd_op_t *systemd_watch_agent(const svc_request_t *request);

#endif
