/* The step of a join in which all nodes get the best CIB, with a feature set that all can take
 * (controller.md §3.8, generations.md §4). */
#include "pacemaker/crmd/join/join_private.h"

/* A change that overtakes the copy can make a sync fail, so the first failures are retried at once. */
#define PROMPT_RETRIES 2u
#define FIRST_PAUSE_MS 1000u
#define LONGEST_PAUSE_MS 30000u

static bool finalizing(const struct crmd *c)
{
    return crmd_has(c, F_THE_DC) && c->state == S_FINALIZE_JOIN;
}

/* ---- failure ---- */

/* A CIB manager answers "older data" to a copy with a wrong digest, too. */
static void name_cause(struct crmd *c, int call_id, int rc, const xmlNode *own, void *offered)
{
    if (rc != 0 || own == NULL) {
        return;
    }
    if (join_generation_compare(offered, own) < 0) {
        log_notice("The CIB of %s was refused because the local one has become newer",
                   xml_get(offered, "uname"));
    } else {
        log_err("The CIB of %s was refused although it is not older: it does not match its digest",
                xml_get(offered, "uname"));
    }
}

static void free_offered(void *offered)
{
    xml_free(offered);
}

static void log_failure(struct crmd *c, int call_id, int rc, const char *source)
{
    bool ambiguous = rc == -PCMK_ERR_OLD_DATA && c->join->best_generation &&
                     same_name(source, c->join->best_node) && !same_name(source, c->name);

    log_err("Could not sync the CIB from %s in join-%d: %s | call=%d", source, join_round(c),
            ambiguous ? "The copy was refused" : pcmk_strerror(rc), call_id);
    if (ambiguous) {
        xmlNode *offered = xml_copy(c->join->best_generation);

        xml_set(offered, "uname", source);
        core_cib_call(c, "cib_query", NULL, NULL, CIB_SCOPE_LOCAL | CIB_NO_CHILDREN, name_cause, offered,
                      free_offered);
    }
}

static void retry(struct crmd *c)
{
    if (++c->join->failed_syncs <= PROMPT_RETRIES || !finalizing(c)) {
        FSA_ERROR(c, I_ELECTION_DC);
        return;
    }
    unsigned doublings = MIN(c->join->failed_syncs - PROMPT_RETRIES - 1, 8u);
    unsigned ms = MIN(FIRST_PAUSE_MS << doublings, LONGEST_PAUSE_MS);

    log_warn("The join has failed %u times in a row: trying again in %us", c->join->failed_syncs, ms / 1000);
    fsa_timer_run_for(c, CRMD_TIMER_JOIN_RETRY, ms);
}

void join_sync_retry(struct crmd *c)
{
    if (crmd_has(c, F_THE_DC) && (c->state == S_FINALIZE_JOIN || c->state == S_INTEGRATION)) {
        FSA_ERROR(c, I_ELECTION_DC);
    }
}

/* Whether the join goes on after a sync. */
static bool synced(struct crmd *c, int call_id, int rc, const char *source)
{
    crmd_clear_flag(c, F_CIB_ASKED);
    if (rc == 0) {
        return finalizing(c);
    }
    log_failure(c, call_id, rc, source);
    if (rc == -PCMK_ERR_SCHEMA_VALIDATION || rc == -EPROTONOSUPPORT) {
        generations_refuse_cib(c, source); /* no retry helps */
    }
    retry(c);
    return false;
}

/* ---- success ---- */

static void finish(struct crmd *c)
{
    c->join->failed_syncs = 0;
    fsa_timer_halt(c, CRMD_TIMER_JOIN_RETRY);
    join_welcome(c);
}

static void sync_from(struct crmd *c, const char *source, core_cib_done_fn done)
{
    struct crmd_cib_call call = {.op = "cib_sync", .host = source, .options = CIB_QUORUM_OVERRIDE};

    core_cib_call_full(c, &call, done, g_strdup(source), g_free);
}

static void second_sync_done(struct crmd *c, int call_id, int rc, const xmlNode *output, void *source)
{
    if (synced(c, call_id, rc, source)) {
        finish(c);
    }
}

/* A node that is older than the former mark has refused the first copy. */
static void mark_written(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data)
{
    cib_check_error(c, call_id, rc, output, (void *)"Feature set update");
    if (rc == 0 && finalizing(c)) {
        sync_from(c, c->name, second_sync_done);
    }
}

static void settle_mark(struct crmd *c, int call_id, int rc, const xmlNode *cib, void *data)
{
    cib_check_error(c, call_id, rc, cib, (void *)"Query of the feature set");
    if (rc != 0 || !finalizing(c)) {
        return;
    }
    xmlNode *change XML_AUTO = generations_mark_change(cib, generations_oldest(c), true);

    if (change == NULL) {
        finish(c);
    } else {
        core_cib_call(c, "cib_modify", "cib", change, CIB_QUORUM_OVERRIDE, mark_written, NULL, NULL);
    }
}

/* Only now are both known: the CIB that counts, and the nodes that have to take it. */
static void first_sync_done(struct crmd *c, int call_id, int rc, const xmlNode *output, void *source)
{
    if (!synced(c, call_id, rc, source)) {
        return;
    }
    if (same_text(xml_get(c->join->best_generation, "crm_feature_set"), CRM_FEATURE_SET)) {
        finish(c);
    } else {
        core_cib_call(c, "cib_query", NULL, NULL, CIB_SCOPE_LOCAL, settle_mark, NULL, NULL);
    }
}

void join_sync(struct crmd *c, const char *source)
{
    sync_from(c, source, first_sync_done);
}
