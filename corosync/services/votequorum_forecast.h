/*
 * What votequorum would decide if members left. A core is put into the state that a daemon reports through
 * its client interface, and is given the new ring. Pure.
 */
#ifndef COROSYNC_SERVICES_VOTEQUORUM_FORECAST_H
#define COROSYNC_SERVICES_VOTEQUORUM_FORECAST_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lib/ring/nodes.h"

#define VQ_TIE_BREAKER_LEN (RING_NODES_MAX * 11) /* with NUL: each member's ID and a space */

enum vq_fate {
    VQ_STAYS,
    VQ_LEAVES,
    VQ_LEFT_BEFORE, /* long enough before the others for last_man_standing */
};

struct vq_voter {
    uint32_t nodeid;
    uint32_t votes;
    uint32_t expected_votes;
    uint32_t flags; /* VOTEQUORUM_INFO_QDEVICE_*, as they are to be after the loss */
    enum vq_fate fate;
};

/* A partition that has quorum. */
struct vq_census {
    uint32_t flags;  /* VOTEQUORUM_INFO_*; the options among them count for all members */
    uint32_t needed; /* votes for quorum; 0: as follows from the expected votes */
    uint32_t device_votes;
    char tie_breaker[VQ_TIE_BREAKER_LEN]; /* as quorum.auto_tie_breaker_node */
    uint32_t lowest_id, highest_id;       /* of the last majority */
    uint32_t n_members;
    struct vq_voter members[RING_NODES_MAX]; /* no ID is 0, or there twice */
};

/* Each node counts the device's vote only if it has that itself, so those that stay may disagree. */
struct vq_forecast {
    bool some_quorate, some_inquorate;
    uint32_t votes, needed; /* of one without quorum, if there is one */
};

/* Returns 0 or -ENOMEM. */
int vq_forecast(const struct vq_census *census, struct vq_forecast *forecast);

#endif
