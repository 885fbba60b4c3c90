/* pacemaker-based: what corosync knows of the votes. */
#include "config.h"
#include "cib/daemon/based.h"

#include <stdlib.h>
#include <corosync/cmap.h>
#include <corosync/votequorum.h>
#include "cib/replication/stamp.h"
#include "lib/common/log.h"
#include "lib/ring/nodes.h"

/* Entries looked at in the nodelist. */
/* So long the nodelist is not read again: exchanges come in bursts. */
#define FRESH_US (5 * G_TIME_SPAN_SECOND)

static votequorum_handle_t votequorum;
static struct {
    gint64 read_at;    /* monotonic microseconds */
    unsigned expected; /* votes at that time */
    unsigned votes;
    uint32_t hash;  /* of the cluster's name and its nodes' ids and votes, in any order */
    uint32_t hosts; /* of their names and addresses, likewise */
} nodelist;

/* Adds a string of the entry to *hash. */
static cs_error_t hash_string(cmap_handle_t map, unsigned entry, const char *name, uint64_t *hash)
{
    char key[CMAP_KEYNAME_MAXLEN + 1], *value = NULL;
    cs_error_t rc;

    g_snprintf(key, sizeof(key), "nodelist.node.%u.%s", entry, name);
    rc = cmap_get_string(map, key, &value);
    *hash = stamp_hash(*hash, value);
    free(value);
    return rc == CS_ERR_NOT_EXIST ? CS_OK : rc;
}

/* Two clusters that were set up from one template differ only in this. */
static cs_error_t add_host(cmap_handle_t map, unsigned entry, uint32_t *hosts)
{
    uint64_t hash = 0;
    cs_error_t rc = hash_string(map, entry, "name", &hash);

    rc = rc == CS_OK ? hash_string(map, entry, "ring0_addr", &hash) : rc;
    *hosts += (uint32_t)hash;
    return rc;
}

/* What was read before stays unless all can be read now. */
static void read_nodelist(unsigned expected)
{
    cmap_handle_t map = 0;
    char *name = NULL;
    unsigned sum = 0;
    uint32_t hash, hosts = 0;
    cs_error_t rc;

    if (cmap_initialize(&map) != CS_OK) {
        return;
    }
    rc = cmap_get_string(map, "totem.cluster_name", &name);
    rc = rc == CS_ERR_NOT_EXIST ? CS_OK : rc;
    hash = (uint32_t)stamp_hash(0, name);
    for (unsigned i = 0; i < RING_NODES_MAX && rc == CS_OK; i++) {
        char key[CMAP_KEYNAME_MAXLEN + 1];
        uint32_t id = 0, votes = 1;

        g_snprintf(key, sizeof(key), "nodelist.node.%u.nodeid", i);
        rc = cmap_get_uint32(map, key, &id);
        if (rc == CS_OK) {
            g_snprintf(key, sizeof(key), "nodelist.node.%u.quorum_votes", i);
            rc = cmap_get_uint32(map, key, &votes) == CS_ERR_TRY_AGAIN ? CS_ERR_TRY_AGAIN : CS_OK;
            g_snprintf(key, sizeof(key), "%u %u", id, votes);
            sum += votes;
            hash += (uint32_t)stamp_hash(0, key);
            rc = rc == CS_OK ? add_host(map, i, &hosts) : rc;
        }
    }
    if (rc == CS_ERR_NOT_EXIST) {
        nodelist.read_at = g_get_monotonic_time();
        nodelist.expected = expected;
        nodelist.votes = sum;
        nodelist.hash = hash;
        nodelist.hosts = hosts;
    }
    free(name);
    cmap_finalize(map);
}

/* The expected votes shrink with last_man_standing and by hand; the nodelist does not. */
void based_votes(void *arg, struct cib_votes *votes)
{
    struct votequorum_info info = {0};
    cs_error_t rc = votequorum != 0 ? CS_OK : votequorum_initialize(&votequorum, NULL);

    (void)arg;
    rc = rc == CS_OK ? votequorum_getinfo(votequorum, 0, &info) : rc;
    if (rc != CS_OK) {
        log_info("Could not ask votequorum (error %d): this node's votes do not count", (int)rc);
        return;
    }
    if (info.highest_expected != nodelist.expected || g_get_monotonic_time() > nodelist.read_at + FRESH_US) {
        read_nodelist(info.highest_expected);
    }
    bool device_votes = (info.flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE) != 0;

    *votes = (struct cib_votes){
        .own = info.node_votes,
        .total = MAX(nodelist.votes, info.highest_expected - MIN(info.qdevice_votes, info.highest_expected)),
        .in_ring = info.total_votes - (device_votes ? MIN(info.qdevice_votes, info.total_votes) : 0),
        .spare = info.total_votes - MIN(info.quorum, info.total_votes),
        .nodelist = nodelist.hash,
        .hosts = nodelist.hosts,
        .quorate = (info.flags & VOTEQUORUM_INFO_QUORATE) != 0,
        .device = info.qdevice_votes > 0,
    };
}

void based_votes_finish(void)
{
    if (votequorum != 0) {
        votequorum_finalize(votequorum);
    }
}
