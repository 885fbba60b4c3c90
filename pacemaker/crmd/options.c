/* The controller's cluster options: reading, defaults, effects (controller.md §9). */
#include "pacemaker/crmd/transition.h"
#include "pacemaker/common/nvsets.h"
#include "pacemaker/crmd/options.h"
#include "pacemaker/crmd/watchdog.h"
#include "stonithd/self_fencing.h"

static bool valid_positive(const char *value)
{
    return strcasecmp(value, INFINITY_TEXT) == 0
           || (option_is_integer(value) && strtoll(value, NULL, 10) > 0);
}

static bool valid_fence_reaction(const char *value)
{
    return strcasecmp(value, "stop") == 0 || strcasecmp(value, "panic") == 0;
}

/* Negative: twice the watchdog's own time. */
static bool valid_watchdog_time(const char *value)
{
    return value[0] == '-' ? option_is_integer(value) : option_is_time(value);
}

const struct option_def crmd_options[] = {
    {"dc-version", NULL, "string", NULL, "none", NULL, "Software version of the node that is DC",
     "Each newly elected DC writes it, for information."},
    {"cluster-infrastructure", NULL, "string", NULL, "corosync", NULL,
     "Source of membership and messaging: always corosync",
     "Each newly elected DC writes it, for information."},
    {"cluster-name", NULL, "string", NULL, NULL, NULL,
     "Name that tools show and that rules can test as #cluster-name",
     "If it is not set, the DC copies cluster_name from corosync.conf."},
    {"dc-deadtime", NULL, "time", NULL, "20s", NULL,
     "Time that a starting controller waits for a DC before it calls an election",
     "In seconds or with a unit. Raise it if nodes or their network come up at different speeds."},
    {"cluster-recheck-interval", NULL, "time", NULL, "15min", NULL,
     "Longest time between two runs of the scheduler",
     "It also runs after each event. This timer is for what changes without one, such as a rule with a "
     "date_spec. In seconds or with a unit; 0 turns it off."},
    {"load-threshold", NULL, "percentage", NULL, "80%", NULL,
     "Processor load above which a node is given fewer actions at once",
     "A percentage of the node's cores, with the % sign. A lower value spares running services and slows "
     "recovery."},
    {"node-action-limit", NULL, "integer", NULL, "0", NULL, "Limit on actions in progress on one node",
     "With 0, it is two for each core of the node. High load lowers it: see load-threshold."},
    {"fence-reaction", NULL, "string", NULL, "stop", valid_fence_reaction,
     "How a node reacts when told that it has been fenced itself",
     "stop: leave the cluster at once. panic: reboot the host at once."},
    {"election-timeout", NULL, "time", NULL, "2min", NULL,
     "*** Advanced Use Only *** Time after which an undecided election of the DC is ended",
     "In seconds or with a unit. Change it only when elections do not end in time."},
    {"shutdown-escalation", NULL, "time", NULL, "20min", NULL,
     "*** Advanced Use Only *** Time after which a controller stops waiting for an orderly shutdown",
     "In seconds or with a unit. It must be longer than the node's resources need to stop."},
    {"join-integration-timeout", "crmd-integration-timeout", "time", NULL, "3min", NULL,
     "*** Advanced Use Only *** Time that a new DC waits for nodes to ask to join",
     "In seconds or with a unit. Change it only when joining takes longer."},
    {"join-finalization-timeout", "crmd-finalization-timeout", "time", NULL, "30min", NULL,
     "*** Advanced Use Only *** Time that the DC waits for nodes to complete their join",
     "In seconds or with a unit. Change it only when joining takes longer."},
    {"transition-delay", "crmd-transition-delay", "time", NULL, "0s", NULL,
     "*** Advanced Use Only *** Pause between an event and the scheduler's run",
     "In seconds or with a unit. Events within the pause are handled together, but every recovery starts "
     "that much later."},
    {"stonith-watchdog-timeout", NULL, "time", NULL, "0", valid_watchdog_time,
     "How long before a node without quorum or contact is known to have rebooted itself by its watchdog",
     "0: watchdog self-fencing is not relied on. Negative: twice SBD_WATCHDOG_TIMEOUT."},
    {"stonith-max-attempts", NULL, "integer", NULL, "10", valid_positive,
     "How many times fencing of a target may fail before the cluster no longer tries at once", NULL},
    OPTION_NO_QUORUM_POLICY,
    OPTION_SHUTDOWN_LOCK,
};
const size_t crmd_options_count = sizeof crmd_options / sizeof crmd_options[0];

static const char *option_get(const void *configured, const char *name)
{
    return configured ? g_hash_table_lookup((GHashTable *)configured, name) : NULL;
}

const char *option_text(struct crmd *c, const char *name)
{
    const struct option_def *def = option_find(crmd_options, crmd_options_count, name);
    const char *invalid = NULL;
    const char *value = def ? option_value(def, option_get, c->options, &invalid) : NULL;

    if (invalid) {
        log_err("Using default value for %s because '%s' is not valid", name, invalid);
    }
    return value;
}

unsigned option_ms(struct crmd *c, const char *name)
{
    return interval_parse(option_text(c, name), NULL);
}

bool option_true(struct crmd *c, const char *name)
{
    return bool_true(option_text(c, name));
}

static void option_put(void *arg, const char *name, const char *value, bool overwrite)
{
    GHashTable *options = arg;

    if (value && (overwrite || !g_hash_table_contains(options, name))) {
        g_hash_table_replace(options, g_strdup(name), g_strdup(value));
    }
}

static void options_unpack(struct crmd *c, xmlNode *config)
{
    struct rule_context context = {.now = {.epoch = c->ops.wall(c->arg)}};
    struct nvset_sink sink = {option_put, c->options};

    nvsets_unpack(config, "cluster_property_set", &context, "cib-bootstrap-options", false, &sink);
}

static void options_effects(struct crmd *c)
{
    fsa_timers_set(c, CRMD_TIMER_ELECTION_TRIGGER, option_ms(c, "dc-deadtime"));
    fsa_timers_set(c, CRMD_TIMER_INTEGRATION, option_ms(c, "join-integration-timeout"));
    fsa_timers_set(c, CRMD_TIMER_FINALIZATION, option_ms(c, "join-finalization-timeout"));
    fsa_timers_set(c, CRMD_TIMER_TRANSITION, option_ms(c, "transition-delay"));
    fsa_timers_set(c, CRMD_TIMER_ESCALATION, option_ms(c, "shutdown-escalation"));
    fsa_timers_set(c, CRMD_TIMER_RECHECK, option_ms(c, "cluster-recheck-interval"));
    if (c->election) {
        election_set_period(c->election, option_ms(c, "election-timeout"));
    }
    throttle_options(c);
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

void options_apply(struct crmd *c, const xmlNode *result)
{
    xmlNode *copy XML_AUTO = result ? xml_copy(result) : NULL;
    xmlNode *config = result_part(copy, "crm_config");

    g_clear_pointer(&c->options, g_hash_table_destroy);
    c->options = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    if (config) {
        options_unpack(c, config);
    }
    options_effects(c);
    alerts_read(c, result_part(copy, "alerts"));
    watchdog_options_read(c, result_part(copy, "nvpair") != NULL);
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
        crmd_set_flag(c, F_STAYDOWN);
    }
}

void options_read(struct crmd *c)
{
    core_cib_call(c, "cib_query",
                  "/cib/configuration/crm_config | /cib/configuration/alerts | "
                  "/cib/configuration/nodes/node/instance_attributes/nvpair[@name='" SBD_ATTRIBUTE "']",
                  NULL, CIB_XPATH | CIB_SCOPE_LOCAL, config_read_done, NULL, NULL);
}

void act_read_config(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    throttle_init(c);
    options_read(c);
}
