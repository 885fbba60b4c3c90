/* Cluster options from crm_config. */
#include "pengine/model/pe.h"

#include <stdlib.h>

static const char *option_get(const void *configured, const char *name)
{
    return pe_table_get(configured, name);
}

const char *pe_option(const pe_sched *s, const char *name)
{
    const struct cluster_option *def = cluster_option_find(name);
    const struct option_source source = {option_get, &s->options, s->meaning_3_0};
    const char *invalid = NULL;

    if (def == NULL) {
        return option_get(&s->options, name);
    }
    const char *value = cluster_option_value(def, &source, &invalid);

    if (invalid != NULL) {
        bool by_former_name = def->former_name != NULL && option_get(&s->options, def->name) == NULL;

        pe_config_error((pe_sched *)s, "cluster_option_value", "Using default value for cluster option '%s' "
                        "because '%s' is invalid", by_former_name ? def->former_name : def->name, invalid);
    }
    return value;
}

static bool option_bool(const pe_sched *s, const char *name)
{
    return bool_true(pe_option(s, name));
}

static int64_t option_seconds(const pe_sched *s, const char *name)
{
    return interval_parse(pe_option(s, name), NULL) / 1000;
}

static void quorum_policy(pe_sched *s)
{
    const char *v = pe_option(s, "no-quorum-policy");

    s->no_quorum_policy = QUORUM_STOP;
    if (strcasecmp(v, "ignore") == 0) {
        s->no_quorum_policy = QUORUM_IGNORE;
    } else if (strcasecmp(v, "freeze") == 0) {
        s->no_quorum_policy = QUORUM_FREEZE;
    } else if (strcasecmp(v, "demote") == 0) {
        s->no_quorum_policy = QUORUM_DEMOTE;
    } else if (quorum_policy_fences(v)) {
        if (!s->stonith_enabled) {
            pe_config_error(s, "unpack_config", "Resetting no-quorum-policy to 'stop' because fencing is "
                            "disabled");
        } else if (s->quorum || int_parse(xml_get(s->cib, "no-quorum-panic"), 0) != 0) {
            s->no_quorum_policy = QUORUM_SUICIDE;
        }
    }
}

static void health(pe_sched *s)
{
    const char *v = s->health_strategy;

    if (strcasecmp(v, "migrate-on-red") == 0) {
        s->health.red = -SCORE_INF;
    } else if (strcasecmp(v, "only-green") == 0) {
        s->health.red = s->health.yellow = -SCORE_INF;
    } else if (strcasecmp(v, "none") != 0) {
        s->health.red = score_parse(pe_option(s, "node-health-red"), NULL);
        s->health.yellow = score_parse(pe_option(s, "node-health-yellow"), NULL);
        s->health.green = score_parse(pe_option(s, "node-health-green"), NULL);
    }
    s->health_base = 0;
    if (strcasecmp(v, "progressive") == 0) {
        s->health_base = score_parse(pe_option(s, "node-health-base"), NULL);
    }
}

/* provides=unfencing or requires=unfencing in a meta_attributes block directly holding the pair. */
static bool block_wants_unfencing(const xmlNode *block)
{
    xml_foreach(pair, block, "nvpair") {
        const char *name = xml_get(pair, "name"), *value = xml_get(pair, "value");

        if (name != NULL && value != NULL && strcmp(value, "unfencing") == 0 &&
            (strcmp(name, "provides") == 0 || strcmp(name, "requires") == 0)) {
            return true;
        }
    }
    return false;
}

static bool wants_unfencing(const xmlNode *root, unsigned depth)
{
    xml_foreach(child, root, NULL) {
        if (xml_is(child, "meta_attributes") ? block_wants_unfencing(child) :
            depth < PE_MAX_DEPTH && wants_unfencing(child, depth + 1)) {
            return true;
        }
    }
    return false;
}

void pe_unpack_options(pe_sched *s)
{
    struct rule_context ctx = pe_rule_context(s);
    struct pe_table_target target = {s, &s->options};
    struct nvset_sink sink = {pe_table_sink, &target};

    cluster_options_unpack(xml_first(s->priv->config, "crm_config"), &ctx, &sink);
    if (ctx.next_change != 0) {
        pe_note_recheck(s, ctx.next_change);
    }
    s->meaning_3_0 = cib_has_3_0_meaning(s->cib);
    s->stonith_enabled = option_bool(s, "fencing-enabled");
    s->stonith_action = pe_option(s, "fencing-action");
    if (strcmp(s->stonith_action, "poweroff") == 0) {
        pe_warn_once(s, PE_ONCE_POWEROFF, "unpack_config",
                     "stonith-action=poweroff is deprecated: write off, which does the same");
        s->stonith_action = "off";
    }
    s->have_watchdog = option_bool(s, "have-watchdog");
    s->fence_device_exists = s->have_watchdog;
    s->concurrent_fencing = option_bool(s, "concurrent-fencing");
    s->startup_fencing = s->stonith_enabled && option_bool(s, "startup-fencing");
    s->priority_fencing_delay = option_seconds(s, "priority-fencing-delay");
    s->node_pending_timeout = option_seconds(s, "node-pending-timeout");
    s->fence_remote_without_quorum = option_bool(s, "fence-remote-without-quorum");
    s->symmetric = option_bool(s, "symmetric-cluster");
    s->maintenance_mode = option_bool(s, "maintenance-mode");
    s->start_failure_fatal = option_bool(s, "start-failure-is-fatal");
    s->startup_probes = option_bool(s, "enable-startup-probes");
    s->shutdown_lock = option_bool(s, "shutdown-lock");
    s->shutdown_lock_limit = option_seconds(s, "shutdown-lock-limit");
    s->stop_all = option_bool(s, "stop-all-resources");
    s->stop_orphans = option_bool(s, "stop-removed-resources");
    s->stop_orphan_actions = option_bool(s, "cancel-removed-actions");
    s->remove_after_stop = option_bool(s, "remove-after-stop");
    s->cluster_name = pe_option(s, "cluster-name");
    s->health_strategy = pe_option(s, "node-health-strategy");
    health(s);
    quorum_policy(s);
    if (s->no_quorum_policy == QUORUM_IGNORE || s->no_quorum_policy == QUORUM_SUICIDE) {
        pe_message(s, PE_NOTICE, "unpack_config", "On loss of quorum: %s",
                   s->no_quorum_policy == QUORUM_IGNORE ? "Ignore" : "Fence all remaining nodes");
    }
    {
        const char *v = pe_option(s, "placement-strategy");

        s->placement = strcasecmp(v, "utilization") == 0 ? PLACE_UTILIZATION : strcasecmp(v, "minimal") == 0 ?
            PLACE_MINIMAL : strcasecmp(v, "balanced") == 0 ? PLACE_BALANCED : PLACE_DEFAULT;
    }
    s->unfencing_enabled = wants_unfencing(s->priv->resources, 0);
    xml_foreach(block, xml_first(s->priv->config, "rsc_defaults"), "meta_attributes") {
        s->unfencing_enabled = s->unfencing_enabled || block_wants_unfencing(block);
    }
    if (!s->startup_fencing) {
        if (pe_once(s, PE_ONCE_BLIND)) {
            pe_message(s, PE_WARNING, "unpack_config", "Blind faith: not fencing unseen nodes");
        }
    }
    if (!s->quorum && s->no_quorum_policy != QUORUM_IGNORE) {
        pe_message(s, PE_WARNING, "cluster_status", "Fencing and resource management disabled due to lack of "
                   "quorum");
    }
}
