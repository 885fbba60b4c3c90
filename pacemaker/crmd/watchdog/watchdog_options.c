/* The option fencing-enabled, under the name that sbd knows.
 *
 * sbd reads the CIB with upstream's library, which before Pacemaker 3.0.2 knows only stonith-enabled.
 * 1. The administrator sets fencing-enabled=false, and a stop fails on gamma.
 * 2. The cluster only blocks that service. sbd takes fencing for on, and so gamma for unclean.
 * 3. sbd resets gamma.
 * The other way round, sbd would spare a remote node whose reset the cluster counts on.
 *
 * So where the two names disagree, the DC writes the former one. That pair has an id of its own, by which the
 * DC deletes it together with the new name. Otherwise fencing would stay off for good.
 * Scenario: sbd_reads_what_the_new_name_says in test_solo_watchdog.c. */
#include "pacemaker/crmd/watchdog/watchdog_private.h"

#include "lib/common/config/cluster_options.h"

#define NEW_NAME "fencing-enabled"
#define FORMER_NAME "stonith-enabled"
#define FIRST_SET "cib-bootstrap-options" /* it has precedence over all others */
#define COPY_ID FIRST_SET "-" FORMER_NAME "-for-sbd"

static bool uses_sbd(const struct watchdog *w)
{
    xml_foreach(node, xml_first(xml_first(w->cib, "configuration"), "nodes"), "node") {
        if (sbd_recorded(w->cib, xml_get(node, "uname")) > 0) {
            return true;
        }
    }
    return w->sbd > 0;
}

static bool has_new_name(const xmlNode *config, struct iso_now now)
{
    g_autoptr(GHashTable) options = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    struct rule_context context = {.now = now};

    cluster_options_unpack(config, &context, &(struct nvset_sink){nvset_put, options});
    return g_hash_table_lookup(options, NEW_NAME) != NULL;
}

static void option_written(struct crmd *c, int call_id, int rc, const xmlNode *output, void *unused)
{
    watchdog_written(c, call_id, rc, output, c->name);
}

static void change_options(struct crmd *c, const char *operation, const xmlNode *data)
{
    c->watchdog->writes++;
    core_cib_call(c, operation, "crm_config", data, CIB_QUORUM_OVERRIDE | CIB_CAN_CREATE, option_written,
                  NULL, NULL);
}

static void write_copy(struct crmd *c, const char *value)
{
    XML_AUTO xmlNode *config = xml_new("crm_config");
    xmlNode *set = xml_add(config, "cluster_property_set");
    xmlNode *pair = xml_add(set, "nvpair");

    log_notice("Setting " FORMER_NAME "=%s, because sbd does not know " NEW_NAME, value);
    xml_set(set, "id", FIRST_SET);
    xml_set(pair, "id", COPY_ID);
    xml_set(pair, "name", FORMER_NAME);
    xml_set(pair, "value", value);
    change_options(c, "cib_modify", config);
}

void watchdog_translate_options(struct crmd *c)
{
    const struct watchdog *w = c->watchdog;
    const xmlNode *config = xml_first(xml_first(w->cib, "configuration"), "crm_config");
    const xmlNode *first_set = xml_find(config, "cluster_property_set", "id", FIRST_SET);
    const xmlNode *former = xml_find(first_set, "nvpair", "name", FORMER_NAME);
    bool is_copy = former != NULL && same_text(xml_id(former), COPY_ID);
    struct iso_now now = c->ops.rule_time(c->arg);
    const char *meant = cluster_option_in(w->cib, now, NEW_NAME);
    const char *seen = cluster_option_formerly_in(w->cib, now, NEW_NAME);
    bool is_misread = (bool_parse(meant) != 0) != (bool_parse(seen) != 0);
    const char *value = bool_parse(meant) != 0 ? "true" : "false";
    bool is_written = is_copy && same_text(xml_get(former, "value"), value); /* but a rule hides its set */

    if (is_copy && !has_new_name(config, now)) {
        log_notice("Deleting " FORMER_NAME ", which was a copy of " NEW_NAME " for sbd");
        change_options(c, "cib_delete", former);
    } else if (is_misread && !is_written && uses_sbd(w)) {
        if (former != NULL && !is_copy) {
            change_options(c, "cib_delete", former);
        }
        write_copy(c, value);
    }
}
