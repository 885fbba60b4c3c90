/* Reads the votes through the public client libraries, and only what upstream's corosync offers too. */
#include "config.h"
#include "analysis/rehearsal/live_quorum.h"

#include <corosync/cmap.h>
#include <corosync/votequorum.h>
#include <stdlib.h>
#include <string.h>

#define MEMBERS "runtime.members."
#define ATTEMPTS 20 /* while the ring changes */
#define PAUSE_US 100000

enum { ATB_LOWEST = 1, ATB_HIGHEST = 2 }; /* runtime.votequorum.atb_type; others have a list */

struct corosync {
    votequorum_handle_t votequorum;
    cmap_handle_t map;
};

/* Leaves the text as it is if there is no such key. */
static cs_error_t read_text(const struct corosync *c, const char *key, char *text, size_t size)
{
    char *value = NULL;
    cs_error_t rc = cmap_get_string(c->map, key, &value);

    if (rc == CS_OK && g_strlcpy(text, value, size) >= size) {
        rc = CS_ERR_TOO_BIG;
    }
    free(value);
    return rc == CS_ERR_NOT_EXIST ? CS_OK : rc;
}

/* Adds the node if it is a member. */
static cs_error_t read_member(const struct corosync *c, uint32_t nodeid, struct vq_census *census)
{
    struct votequorum_info info = {0};
    cs_error_t rc = votequorum_getinfo(c->votequorum, nodeid, &info);

    if (rc != CS_OK || info.node_state != VOTEQUORUM_NODESTATE_MEMBER) {
        return rc == CS_ERR_NOT_EXIST ? CS_OK : rc;
    }
    if (census->n_members == RING_NODES_MAX) {
        return CS_ERR_TOO_BIG;
    }
    census->members[census->n_members++] =
        (struct vq_voter){nodeid, info.node_votes, info.node_expected_votes, info.flags, VQ_STAYS};
    return CS_OK;
}

/* Not from the nodelist, which may be absent or lack the IDs. */
static cs_error_t read_members(const struct corosync *c, struct vq_census *census)
{
    char key[CMAP_KEYNAME_MAXLEN + 1];
    cmap_iter_handle_t iterator;
    cs_error_t rc = cmap_iter_init(c->map, MEMBERS, &iterator);

    if (rc != CS_OK) {
        return rc;
    }
    while (rc == CS_OK && (rc = cmap_iter_next(c->map, iterator, key, NULL, NULL)) == CS_OK) {
        char *rest = NULL;
        uint32_t nodeid = (uint32_t)strtoul(key + strlen(MEMBERS), &rest, 10);

        if (nodeid != 0 && strcmp(rest, ".status") == 0) {
            rc = read_member(c, nodeid, census);
        }
    }
    cmap_iter_finalize(c->map, iterator);
    return rc == CS_ERR_NO_SECTIONS ? CS_OK : rc;
}

static cs_error_t read_tie_breaker(const struct corosync *c, struct vq_census *census)
{
    uint32_t type = 0;
    cs_error_t rc = cmap_get_uint32(c->map, "runtime.votequorum.atb_type", &type);

    if (rc != CS_OK) {
        return rc;
    }
    if (type == ATB_LOWEST) {
        g_strlcpy(census->tie_breaker, "lowest", sizeof(census->tie_breaker));
        return cmap_get_uint32(c->map, "runtime.votequorum.lowest_node_id", &census->lowest_id);
    }
    if (type == ATB_HIGHEST) {
        g_strlcpy(census->tie_breaker, "highest", sizeof(census->tie_breaker));
        return cmap_get_uint32(c->map, "runtime.votequorum.highest_node_id", &census->highest_id);
    }
    return read_text(c, "quorum.auto_tie_breaker_node", census->tie_breaker, sizeof(census->tie_breaker));
}

static cs_error_t read_device(const struct corosync *c, struct rehearsal_votes *votes)
{
    cs_error_t rc = read_text(c, "quorum.device.model", votes->model, sizeof(votes->model));

    if (rc != CS_OK || strcmp(votes->model, "net") != 0) {
        return rc;
    }
    g_strlcpy(votes->algorithm, "ffsplit", sizeof(votes->algorithm)); /* corosync-qdevice's default */
    return read_text(c, "quorum.device.net.algorithm", votes->algorithm, sizeof(votes->algorithm));
}

/* The answers are from different moments. They belong together if the members' votes make the total. */
static bool adds_up(const struct vq_census *census, const struct votequorum_info *own)
{
    uint32_t total = (own->flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE) != 0 ? own->qdevice_votes : 0;

    for (size_t i = 0; i < census->n_members; i++) {
        total += census->members[i].votes;
    }
    return total == own->total_votes;
}

static cs_error_t read_votes(const struct corosync *c, struct rehearsal_votes *votes)
{
    const uint32_t breaks_ties = VOTEQUORUM_INFO_QUORATE | VOTEQUORUM_INFO_AUTO_TIE_BREAKER;
    struct votequorum_info own = {0};
    cs_error_t rc = read_members(c, &votes->census);

    if (rc == CS_OK) {
        rc = votequorum_getinfo(c->votequorum, 0, &own);
    }
    if (rc != CS_OK) {
        return rc;
    }
    if (!adds_up(&votes->census, &own)) {
        return CS_ERR_TRY_AGAIN;
    }
    votes->own_id = own.node_id;
    votes->census.flags = own.flags;
    votes->census.needed = own.quorum;
    votes->census.device_votes = own.qdevice_votes;
    if ((own.flags & breaks_ties) == breaks_ties) {
        rc = read_tie_breaker(c, &votes->census);
    }
    return rc == CS_OK ? read_device(c, votes) : rc;
}

static cs_error_t ask(struct rehearsal_votes *votes)
{
    struct corosync c = {0};
    cs_error_t rc = votequorum_initialize(&c.votequorum, NULL);

    memset(votes, 0, sizeof(*votes));
    if (rc != CS_OK) {
        return rc;
    }
    rc = cmap_initialize(&c.map);
    if (rc == CS_OK) {
        rc = read_votes(&c, votes);
        cmap_finalize(c.map);
    }
    votequorum_finalize(c.votequorum);
    return rc;
}

void live_quorum(struct rehearsal_votes *votes)
{
    cs_error_t rc = ask(votes);

    for (unsigned attempt = 1; rc == CS_ERR_TRY_AGAIN && attempt < ATTEMPTS; attempt++) {
        g_usleep(PAUSE_US);
        rc = ask(votes);
    }
    if (rc != CS_OK) {
        memset(votes, 0, sizeof(*votes));
        votes->error = cs_strerror(rc);
    }
}

bool live_quorum_same(const struct rehearsal_votes *a, const struct rehearsal_votes *b)
{
    bool same_device = strcmp(a->model, b->model) == 0 && strcmp(a->algorithm, b->algorithm) == 0;

    return a->error == b->error && same_device && memcmp(&a->census, &b->census, sizeof(a->census)) == 0;
}
