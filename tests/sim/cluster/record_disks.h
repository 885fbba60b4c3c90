/* The files of a host's record of incidents. */
#ifndef TESTS_SIM_CLUSTER_RECORD_DISKS_H
#define TESTS_SIM_CLUSTER_RECORD_DISKS_H

#include "tests/sim/cluster/cluster.h"
#include "tools/incidents/exchange.h"

struct record_disk {
    const struct host *host;
    GTree *files;
};

/* Their argument is a struct record_disk. */
extern const struct exchange_ops record_disk_ops;

struct record_disk record_disk_new(const struct host *h);
void record_disk_free(struct record_disk *disk);
bool record_disk_works(const struct record_disk *disk);
void record_disk_sync(struct record_disk *disk);
/* The power has failed, so half of what was not synced is gone. */
void record_disk_cut(struct record_disk *disk);
void record_disk_offer(const struct record_disk *disk, exchange_t *x);
void record_disk_read(const struct record_disk *disk, event_fn fn, void *arg);

#endif
