/* What fence agents say about themselves (fencer.md §4.2). An agent may take seconds, or hang: it is read
 * in the background, once for all of its devices. */
#include "config.h"
#include "stonithd/daemon/fenced.h"

#include <stdlib.h>

#include "pacemaker/common/log.h"
#include "pacemaker/common/results.h"
#include "pacemaker/common/xml/xml.h"
#include "pacemaker/services/fence_agents.h"
#include "pacemaker/services/proc.h"

#define TIMEOUT_S 10u                    /* of the first attempt, for which devices wait */
#define TIMEOUT_MAX_S 160u               /* each later one has twice the time, up to this */

typedef struct {
    char *name;
    xmlNode *metadata;                   /* NULL = not known yet */
    proc_t *proc;                        /* the agent at work, or NULL */
    guint retry;                         /* source of the next attempt, or 0 */
    unsigned timeout_s;                  /* of the last attempt, and the pause after it; 0 = there was none */
    bool failed;                         /* an attempt has: nobody waits for the next */
} agent_t;

static GHashTable *agents;               /* name -> agent_t */

static void agent_free(gpointer data)
{
    agent_t *agent = data;

    if (agent->proc != NULL) {
        proc_kill(agent->proc);
    }
    if (agent->retry != 0) {
        g_source_remove(agent->retry);
    }
    xml_free(agent->metadata);
    g_free(agent->name);
    g_free(agent);
}

void metadata_init(void)
{
    agents = g_hash_table_new_full(g_str_hash, g_str_equal, NULL, agent_free);
}

void metadata_free(void)
{
    g_hash_table_unref(agents);
}

const xmlNode *metadata_known(const char *name)
{
    const agent_t *agent = g_hash_table_lookup(agents, name);

    return agent != NULL ? agent->metadata : NULL;
}

static void start(agent_t *agent);

static gboolean on_retry(gpointer data)
{
    agent_t *agent = data;

    agent->retry = 0;
    start(agent);
    return G_SOURCE_REMOVE;
}

/* An attempt is over, with a result if metadata is set: tell the devices. */
static void settle(agent_t *agent, int rc)
{
    if (agent->metadata == NULL) {
        log_err("Could not get metadata of fence agent %s: %s", agent->name, pcmk_strerror(rc));
        agent->failed = true;
    }
    bool needed = devices_take_metadata(agent->name, agent->metadata);
    if (agent->metadata == NULL && needed) {
        agent->retry = g_timeout_add_seconds(agent->timeout_s, on_retry, agent);
    } else if (agent->metadata == NULL) {
        g_hash_table_remove(agents, agent->name);
    }
}

static void on_read(proc_t *proc, proc_result_t *run, void *arg)
{
    agent_t *agent = arg;
    char *text = NULL;
    int rc = fence_agent_take_metadata(agent->name, run, &text);

    agent->proc = NULL;
    if (rc == 0) {
        agent->metadata = xml_parse(text, NULL);
        rc = -EPROTO;
    }
    free(text);
    settle(agent, rc);
}

static gboolean on_not_started(gpointer data)
{
    agent_t *agent = data;

    agent->retry = 0;
    settle(agent, -ENOENT);
    return G_SOURCE_REMOVE;
}

static void start(agent_t *agent)
{
    unsigned next_s = agent->timeout_s == 0 ? TIMEOUT_S : agent->timeout_s * 2;

    agent->timeout_s = next_s > TIMEOUT_MAX_S ? TIMEOUT_MAX_S : next_s;
    agent->proc = fence_agent_start_metadata(agent->name, agent->timeout_s, on_read, agent);
    if (agent->proc == NULL) {
        agent->retry = g_idle_add(on_not_started, agent);    /* when its device is in the table */
    }
}

bool metadata_read(const char *name)
{
    agent_t *agent = g_hash_table_lookup(agents, name);

    if (agent == NULL) {
        agent = g_new0(agent_t, 1);
        agent->name = g_strdup(name);
        g_hash_table_insert(agents, agent->name, agent);
        start(agent);
    }
    return !agent->failed;
}
