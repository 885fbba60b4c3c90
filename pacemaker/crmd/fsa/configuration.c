/* Reading the cluster options and the alerts, and passing them on to the parts. */
#include "lib/common/config/cluster_options.h"
#include "lib/common/config/health_check.h"
#include "pacemaker/crmd/fsa/fsa_private.h"
#include "stonithd/devices/self_fencing.h"

static void options_effects(struct crmd *c)
{
    unsigned escalation_ms = option_ms(c, "shutdown-escalation");

    if (escalation_ms == 0) { /* a shutdown always has an end */
        escalation_ms = interval_parse(cluster_option_find("shutdown-escalation")->default_value, NULL);
    }
    fsa_timers_set(c, CRMD_TIMER_ELECTION_TRIGGER, option_ms(c, "dc-deadtime"));
    fsa_timers_set(c, CRMD_TIMER_INTEGRATION, option_ms(c, "join-integration-timeout"));
    fsa_timers_set(c, CRMD_TIMER_FINALIZATION, option_ms(c, "join-finalization-timeout"));
    fsa_timers_set(c, CRMD_TIMER_TRANSITION, option_ms(c, "transition-delay"));
    fsa_timers_set(c, CRMD_TIMER_ESCALATION, escalation_ms);
    if (!crmd_has(c, F_READ_CONFIG) && fsa_timer_running(c, CRMD_TIMER_ESCALATION)) {
        /* The request to stop came before the options, so the timer runs for the default. */
        fsa_timer_halt(c, CRMD_TIMER_ESCALATION);
        fsa_timer_run(c, CRMD_TIMER_ESCALATION);
    }
    fsa_timers_set(c, CRMD_TIMER_RECHECK, option_ms(c, "cluster-recheck-interval"));
    elect_options(c);
    throttle_options(c);
    node_pending_review(c);
}

/* The result of an xpath with several branches is wrapped; with one match it is that element. */
static xmlNode *result_part(xmlNode *result, const char *name)
{
    if (result == NULL || xml_is(result, name)) {
        return result;
    }
    xmlNode *part = xml_first(result, name);

    if (part == NULL && xml_is(result, "cib")) {
        part = xml_first(xml_first(result, "configuration"), name);
    }
    return part;
}

static void options_apply(struct crmd *c, const xmlNode *result)
{
    xmlNode *copy XML_AUTO = result ? xml_copy(result) : NULL;

    options_replace(c, result_part(copy, "crm_config"));
    options_effects(c);
    alerts_read(c, result_part(copy, "alerts"));
    watchdog_options_read(c, result_part(copy, "nvpair") != NULL);
    if (result_part(copy, "meta_attributes") != NULL) {
        checks_read(c);
    }
    crmd_set_flag(c, F_READ_CONFIG);
    c->ops.wake_fsa(c->arg);
}

static void config_read_done(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data)
{
    (void)data;
    if (rc == 0 || rc == -ENXIO) {
        options_apply(c, rc == 0 ? output : NULL);
        return;
    }
    log_err("Local CIB query for the configuration failed: %s | call=%d", pcmk_strerror(rc), call_id);
    FSA_ERROR(c, I_ERROR);
    if (rc == -EACCES || rc == -PCMK_ERR_SCHEMA_VALIDATION) {
        log_err("The cluster is mis-configured - shutting down and staying down");
        stay_down(c);
    }
}

void options_read(struct crmd *c)
{
    core_cib_call(c, "cib_query",
                  "/cib/configuration/crm_config | /cib/configuration/alerts | "
                  "(/cib/configuration//meta_attributes[nvpair/@name='" META_HEALTH_CHECK "'])[1] | "
                  "/cib/configuration/nodes/node/instance_attributes/nvpair[@name='" SBD_ATTRIBUTE "']",
                  NULL, CIB_XPATH | CIB_SCOPE_LOCAL, config_read_done, NULL, NULL);
}

void act_read_config(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    throttle_init(c);
    options_read(c);
}
