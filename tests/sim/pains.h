/*
 * What the named scenarios share. The table of their names is in pains.c.
 */
#ifndef TESTS_SIM_PAINS_H
#define TESTS_SIM_PAINS_H

#include "sim.h"

/* pains.c */
void good_cluster(struct sim *s, unsigned n);
void boot(struct sim *s, unsigned index, uint64_t at);
void boot_all(struct sim *s);
void wait_settled(struct sim *s, uint64_t limit, const char *when);
void load(struct sim *s, uint32_t interval);
bool in_ring(const struct sim_node *n, const struct sim_node *peer);

/* lost_nodes.c */
void lost_with_short_times(struct sim *s);
void lost_with_full_times(struct sim *s);
void lost_beside_earlier_release(struct sim *s);
void late_token(struct sim *s);
void option_turned_off(struct sim *s);

/* outages.c */
void cannot_send(struct sim *s);
void cannot_receive(struct sim *s);
void rebooted_twice(struct sim *s);
void short_multicast_loss(struct sim *s);
void short_loss_of_large_frames(struct sim *s);
void loss_in_quiet_ring(struct sim *s);
void heavy_loss(struct sim *s);

#endif
