/* What fence agents say about themselves (fencer.md §4.2). An agent may take seconds, or hang: it is read
 * in the background, once for all of its devices. */
#include "config.h"
#include "stonithd/fencer/fencer_internal.h"

#include <errno.h>

#include "lib/common/log.h"
#include "lib/common/results.h"
#include "lib/common/xml/xml.h"

#define TIMEOUT_S 10u      /* of the first attempt, for which devices wait */
#define TIMEOUT_MAX_S 160u /* each later one has twice the time, up to this */

typedef struct {
    fencer_t *fencer;
    char *name;
    xmlNode *metadata; /* NULL = not known yet */
    fencer_timer_t retry;
    unsigned timeout_s; /* of the last attempt, and the pause after it; 0 = there was none */
    bool failed;        /* an attempt has: nobody waits for the next */
    bool pausing;       /* between two attempts */
} agent_t;

static void agent_free(gpointer data)
{
    agent_t *agent = data;

    fencer_disarm(agent->fencer, &agent->retry);
    xml_free(agent->metadata);
    g_free(agent->name);
    g_free(agent);
}

GHashTable *metadata_table_new(void)
{
    return g_hash_table_new_full(g_str_hash, g_str_equal, NULL, agent_free);
}

const xmlNode *metadata_known(fencer_t *f, const char *name)
{
    const agent_t *agent = g_hash_table_lookup(f->agents, name);

    return agent != NULL ? agent->metadata : NULL;
}

static void start(agent_t *agent);

static void on_retry(void *agent)
{
    start(agent);
}

/* An attempt is over, with a result if metadata is set: tell the devices. */
static void settle(agent_t *agent, int rc)
{
    fencer_t *f = agent->fencer;

    if (agent->metadata == NULL) {
        log_err("Could not get metadata of fence agent %s: %s", agent->name, pcmk_strerror(rc));
        agent->failed = true;
    }
    bool needed = devices_take_metadata(f, agent->name, agent->metadata);
    if (agent->metadata == NULL && needed) {
        agent->pausing = true;
        fencer_arm(f, &agent->retry, agent->timeout_s, on_retry, agent);
    } else if (agent->metadata == NULL) {
        g_hash_table_remove(f->agents, agent->name);
    }
}

void fencer_on_metadata(fencer_t *f, const char *agent, xmlNode *metadata, int rc)
{
    agent_t *known = g_hash_table_lookup(f->agents, agent);

    fencer_disarm(f, &known->retry);
    known->metadata = metadata;
    settle(known, rc);
}

/* The devices go on without it. The next attempt follows when this one has ended. */
static void on_stuck(void *data)
{
    agent_t *agent = data;

    log_err("Could not get metadata of fence agent %s: it timed out, and does not end", agent->name);
    agent->failed = true;
    devices_take_metadata(agent->fencer, agent->name, NULL);
}

static void on_not_started(void *agent)
{
    settle(agent, -ENOENT);
}

static void start(agent_t *agent)
{
    fencer_t *f = agent->fencer;
    unsigned next_s = agent->timeout_s == 0 ? TIMEOUT_S : agent->timeout_s * 2;

    agent->pausing = false;
    agent->timeout_s = next_s > TIMEOUT_MAX_S ? TIMEOUT_MAX_S : next_s;
    if (!f->fx->read_metadata(f->arg, agent->name, agent->timeout_s)) {
        fencer_arm(f, &agent->retry, 0, on_not_started, agent); /* when its device is in the table */
    } else {
        fencer_arm(f, &agent->retry, agent->timeout_s + KILLED_AGENT_WAIT_S, on_stuck, agent);
    }
}

void metadata_retry(fencer_t *f, const char *name)
{
    agent_t *agent = g_hash_table_lookup(f->agents, name);

    if (agent != NULL && agent->pausing) {
        fencer_disarm(f, &agent->retry);
        start(agent);
    }
}

bool metadata_read(fencer_t *f, const char *name)
{
    agent_t *agent = g_hash_table_lookup(f->agents, name);

    if (agent == NULL) {
        agent = g_new0(agent_t, 1);
        agent->fencer = f;
        agent->name = g_strdup(name);
        g_hash_table_insert(f->agents, agent->name, agent);
        start(agent);
    }
    return !agent->failed;
}
