/* Asks the DC and the fencer (live_facts.h). */
#include "config.h"
#include "tools/live/live_facts.h"

#include "cib/cib_client.h"
#include "lib/common/command/tool.h"
#include "lib/common/text.h"
#include "lib/common/xml/message.h"
#include "lib/common/xml/xml.h"
#include "stonithd/client/stonith_client.h"
#include "tools/cluster/controller_client.h"
#include "tools/live/live_votes.h"

#define CLIENT "diagnosis"
#define PATIENCE_S 2 /* a daemon that hangs must not hold up the answer */

struct live_facts {
    const xmlNode *cib;
    bool dc_asked, idleness_known, dc_idle, fencer_asked, corosync_asked;
    xmlNode *dc_answer;  /* or NULL */
    GPtrArray *fencings; /* stonith_history_t, the latest first; NULL: unknown */
    struct diagnosis_quorum *quorum;
};

static xmlNode *ping_dc(void)
{
    output_t *silent = output_new("none", "none", NULL, NULL, &(int){0});
    controller_client_t *client =
        controller_open_within(PATIENCE_S * 1000, SYS_CRMD, CLIENT, silent, &(int){0});
    XML_AUTO xmlNode *request = client != NULL ? controller_new_request(client, "ping", SYS_DC, NULL) : NULL;
    xmlNode *answer = NULL;

    if (request != NULL) {
        xml_set_bool(request, "list-awaited", true);
        (void)controller_call(client, request, PATIENCE_S * 1000, &answer);
    }
    controller_close(client);
    output_free(silent);
    return answer;
}

static const xmlNode *dc_answer(void *arg)
{
    live_facts_t *facts = arg;

    if (!facts->dc_asked && xml_get(facts->cib, "dc-uuid") != NULL) {
        facts->dc_asked = true;
        facts->dc_answer = ping_dc();
    }
    return facts->dc_answer != NULL ? message_data(facts->dc_answer) : NULL;
}

static bool is_current(const xmlNode *known)
{
    cib_t *cib = cib_new_daemon();
    XML_AUTO xmlNode *now = NULL;

    cib_connect_briefly(cib);
    if (cib_connect(cib, CLIENT, CIB_CHANNEL_RO) == 0) {
        (void)cib_call(cib, CIB_OP_QUERY, NULL, NULL, NULL, CIB_OPT_SCOPE_LOCAL | CIB_OPT_NO_CHILDREN,
                       PATIENCE_S, &now);
    }
    cib_free(cib);
    return now != NULL && same_text(xml_get(now, "epoch"), xml_get(known, "epoch")) &&
           same_text(xml_get(now, "num_updates"), xml_get(known, "num_updates"));
}

/* It may also be idle because it has done meanwhile what the diagnosis still expects. */
static bool dc_is_idle(void *arg)
{
    live_facts_t *facts = arg;

    if (!facts->idleness_known) {
        facts->idleness_known = true;
        facts->dc_idle =
            same_text(xml_get(dc_answer(facts), "crmd_state"), "S_IDLE") && is_current(facts->cib);
    }
    return facts->dc_idle;
}

bool live_dc_is_idle(const xmlNode *cib)
{
    live_facts_t facts = {.cib = cib};
    bool is_idle = !tool_is_elsewhere() && dc_is_idle(&facts);

    xml_free(facts.dc_answer);
    return is_idle;
}

static GPtrArray *read_fencings(void)
{
    stonith_client_t *fencer = stonith_client_new(NULL, NULL);
    GPtrArray *history = NULL;

    stonith_connect_briefly(fencer);
    if (stonith_connect(fencer, CLIENT, false) == 0 &&
        stonith_history(fencer, ST_OPT_SYNC_CALL, NULL, PATIENCE_S, &history) == 0 && history != NULL) {
        stonith_history_sort(history);
    }
    stonith_client_free(fencer);
    return history;
}

GHashTable *live_last_fencings(void)
{
    g_autoptr(GPtrArray) history = tool_is_elsewhere() ? NULL : read_fencings();
    GHashTable *last =
        history != NULL ? g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free) : NULL;

    for (guint i = 0; history != NULL && i < history->len; i++) {
        const stonith_history_t *f = history->pdata[i];

        if (f->state == FENCING_DONE && f->target != NULL && !same_text(f->action, "on") &&
            !g_hash_table_contains(last, f->target)) {
            g_hash_table_insert(last, g_strdup(f->target), g_strdup_printf("%lld", f->completed));
        }
    }
    return last;
}

/* The history has the latest first. */
static void count_unfencings(const GPtrArray *history, const char *node, struct diagnosis_fencings *found)
{
    for (guint i = 0; i < history->len; i++) {
        const stonith_history_t *f = history->pdata[i];

        if (!same_name(f->target, node) || !same_text(f->action, "on")) {
            continue;
        }
        if (f->state == FENCING_DONE) {
            return;
        }
        if (f->state == FENCING_FAILED && found->unfencings_failed++ == 0) {
            found->unfencing_words = f->result.exit_reason;
        }
    }
}

static struct diagnosis_fencings fencings(void *arg, const char *node)
{
    live_facts_t *facts = arg;
    struct diagnosis_fencings found = {0};

    if (!facts->fencer_asked) {
        facts->fencer_asked = true;
        facts->fencings = read_fencings();
    }
    found.is_unknown = facts->fencings == NULL;
    if (found.is_unknown) {
        return found;
    }
    count_unfencings(facts->fencings, node, &found);
    for (guint i = 0; i < facts->fencings->len; i++) {
        const stonith_history_t *f = facts->fencings->pdata[i];

        if (!same_name(f->target, node) || same_text(f->action, "on")) {
            continue;
        }
        if (f->state != FENCING_DONE && f->state != FENCING_FAILED) {
            found.is_pending = true;
        } else if (found.succeeded != 0) {
            continue; /* it is older than the latest success */
        } else if (f->state == FENCING_DONE) {
            found.succeeded = f->completed;
        } else {
            bool is_latest = found.failed++ == 0;

            found.words = is_latest ? f->result.exit_reason : found.words;
            found.found_no_device =
                (is_latest || found.found_no_device) && f->result.op_status == EXEC_NO_FENCE_DEVICE;
        }
    }
    return found;
}

static struct diagnosis_fencings fencings_elsewhere(void *arg, const char *node)
{
    (void)arg;
    (void)node;
    return (struct diagnosis_fencings){.is_unknown = true};
}

static const struct diagnosis_quorum *quorum(void *arg)
{
    live_facts_t *facts = arg;

    if (!facts->corosync_asked) {
        facts->corosync_asked = true;
        facts->quorum = live_votes_read();
    }
    return facts->quorum;
}

live_facts_t *live_facts_for(diagnosis_t *d, const xmlNode *cib)
{
    if (g_strcmp0(g_getenv("CIB_file"), "") > 0 || g_strcmp0(g_getenv("CIB_shadow"), "") > 0) {
        return NULL;
    }
    if (tool_is_elsewhere()) {
        diagnosis_consult(d, &(struct diagnosis_live){.fencings = fencings_elsewhere});
        return NULL;
    }
    live_facts_t *facts = g_new0(live_facts_t, 1);

    facts->cib = cib;
    diagnosis_consult(d, &(struct diagnosis_live){dc_is_idle, fencings, quorum, dc_answer, facts});
    return facts;
}

void live_facts_free(live_facts_t *facts)
{
    if (facts != NULL) {
        if (facts->fencings != NULL) {
            g_ptr_array_unref(facts->fencings);
        }
        xml_free(facts->dc_answer);
        live_votes_free(facts->quorum);
        g_free(facts);
    }
}
