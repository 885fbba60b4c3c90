/* The steps that a daemon has to carry out. */
#include "config.h"
#include "tools/quorate/parts.h"

#include <errno.h>
#include <sys/wait.h>

#include "cib/schema/schema.h"
#include "pacemaker/attrd/attrd_client.h"
#include "stonithd/client/stonith_client.h"
#include "tools/resource/controller_rsc.h"

#define REPLY_TIMEOUT_MS 60000 /* as in crm_resource */

static char *clean_up(const struct step *step, int *rc)
{
    g_autofree char *program = program_path("crm_resource");
    g_autofree char *resource = g_strconcat("--resource=", step->resource, NULL);
    g_autofree char *node = step->node != NULL ? g_strconcat("--node=", step->node, NULL) : NULL;
    g_autofree char *complaint = NULL;
    g_autoptr(GError) error = NULL;
    int ended = 0;

    if (!g_spawn_sync(NULL, (char *[]){program, (char *)"--cleanup", resource, node, NULL}, NULL,
                      G_SPAWN_SEARCH_PATH | G_SPAWN_STDOUT_TO_DEV_NULL, NULL, NULL, NULL, &complaint, &ended,
                      &error)) {
        *rc = -EIO;
        return g_strdup(error->message);
    }
    if (ended == 0) {
        return NULL;
    }
    *rc = WIFEXITED(ended) && WEXITSTATUS(ended) == CRM_EX_INSUFFICIENT_PRIV ? -EACCES : -EIO;
    return g_strdup_printf("The cleanup has failed: %s", g_strstrip(complaint));
}

static void ignore_reply(unsigned missing, void *arg)
{
    (void)missing;
    (void)arg;
}

/* Unlike crm_resource --refresh, this keeps the fail counts and the histories that still matter. */
static int probe(pe_sched *s, const struct step *step)
{
    g_autoptr(GArray) probes = plan_probes(s, step);
    output_t *silent = output_new("none", "none", NULL, NULL, &(int){0});
    int rc = 0;
    controller_client_t *controller = controller_open("crmd", "quorate", silent, &rc);

    for (guint i = 0; controller != NULL && rc == 0 && i < probes->len; i++) {
        const struct probe *one = &g_array_index(probes, struct probe, i);
        struct controller_rsc rsc = controller_rsc_of(one->rsc);

        rc = controller_forget(controller, one->node->name, router_of(one->node), &rsc);
    }
    if (controller != NULL && rc == 0 && probes->len > 0) {
        rc = controller_wait(controller, probes->len, REPLY_TIMEOUT_MS, ignore_reply, NULL);
    }
    controller_close(controller);
    output_free(silent);
    return rc;
}

static int confirm_off(const char *node)
{
    stonith_client_t *fencer = stonith_client_new(NULL, NULL);
    int rc = stonith_connect(fencer, "quorate", false);

    if (rc == 0) {
        rc = stonith_confirm(fencer, ST_OPT_SYNC_CALL | ST_OPT_ALLOW_SUICIDE, node);
    }
    stonith_client_free(fencer);
    return rc;
}

static int unset(const pe_sched *s, const struct step *step)
{
    const pe_node *n = pe_node_by_name(s, step->node);

    return attrd_client_set(step->node, step->name, NULL,
                            n != NULL && n->type == PE_REMOTE ? ATTRD_REMOTE : ATTRD_NONE);
}

char *request_send(const struct step *step, const struct snapshot *snapshot, int *rc)
{
    if (step->request == REQUEST_CLEANUP) {
        return clean_up(step, rc);
    }
    XML_AUTO xmlNode *copy = NULL;
    pe_sched *s =
        pe_unpack(&(struct pe_input){.cib = schema_as_scheduled(snapshot->cib, &copy), .now = snapshot->now});

    *rc = step->request == REQUEST_PROBE         ? probe(s, step)
          : step->request == REQUEST_CONFIRM_OFF ? confirm_off(step->node)
                                                 : unset(s, step);
    pe_free(s);
    if (*rc == 0) {
        return NULL;
    }
    return g_strdup_printf("The cluster did not accept the request to %s: %s.", step->text,
                           pcmk_strerror(*rc));
}
