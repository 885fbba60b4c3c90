/*
 * What the named scenarios share. The table of their names is in pains.c.
 */
#ifndef TESTS_SIM_PAINS_H
#define TESTS_SIM_PAINS_H

#include "sim.h"

/* pains.c */
void good_cluster(struct sim *s, unsigned n);
void detect_silent_nodes(struct sim *s, bool on);
void boot(struct sim *s, unsigned index, uint64_t at);
void boot_all(struct sim *s);
void wait_settled(struct sim *s, uint64_t limit, const char *when);
void load(struct sim *s, uint32_t interval);
bool in_ring(const struct sim_node *n, const struct sim_node *peer);

/* lost_nodes.c */
void lost_with_short_times(struct sim *s);
void lost_with_full_times(struct sim *s);
void late_token(struct sim *s);
void option_turned_off(struct sim *s);

/* idle_ring.c */
void only_representative_sends(struct sim *s);
void wait_under_loss(struct sim *s);
void pause_between_messages(struct sim *s);
void lost_between_messages(struct sim *s);

/* long_lived.c */
void numbers_pass_half(struct sim *s);
void numbers_are_high(struct sim *s);
void numbers_wrap(struct sim *s);

/* outages.c */
void start_cluster(struct sim *s, unsigned nodes);
uint64_t detection_time(const struct sim *s);
uint64_t rings_of(const struct sim_node *n);
void cannot_send(struct sim *s);
void cannot_receive(struct sim *s);
void rebooted_twice(struct sim *s);
void late_link_of_three(struct sim *s);
void late_link_of_five(struct sim *s);
void short_multicast_loss(struct sim *s);
void short_loss_of_large_frames(struct sim *s);
void loss_in_quiet_ring(struct sim *s);
void heavy_loss(struct sim *s);
void lasting_multicast_loss(struct sim *s);
void lossy_node_repaired(struct sim *s);
void lossy_node_ousts_another(struct sim *s);
void deaf_node(struct sim *s);
void large_frames_never_arrive(struct sim *s);

/* waits.c */
void device_is_slow(struct sim *s);
void full_queue(struct sim *s);

/* pairs.c */
void watch_quorum(struct sim *s, uint64_t time);
void pair_cut(struct sim *s);
void pair_cut_in_mixed_ring(struct sim *s);
void pair_cut_from_the_start(struct sim *s);
void pair_cut_when_old_node_starts(struct sim *s);
void pair_cut_between_halves(struct sim *s);
void pair_cut_one_way(struct sim *s);
void pair_cut_then_power_cut(struct sim *s);

#endif
