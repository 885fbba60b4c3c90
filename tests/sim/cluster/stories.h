/* What the files of stories share. */
#ifndef TESTS_SIM_CLUSTER_STORIES_H
#define TESTS_SIM_CLUSTER_STORIES_H

#include "tests/sim/cluster/cluster.h"

/* ---- stories.c: common steps ---- */

void seconds(struct world *c, unsigned s);
struct host *dc_of(struct world *c);
struct host *not_dc(struct world *c);
void isolate(const struct host *h);
bool expect(struct world *c, bool ok, const char *what);
struct host *host_of(struct world *c, const char *name);
struct host *third(struct world *c, const struct host *a, const struct host *b);
bool move(struct world *c, struct host *to);
bool fetch(struct world *c, struct host *to);

/* ---- stories_changes.c ---- */

bool change_is_not_heard(struct world *c);
bool change_outlives_its_node(struct world *c);
bool two_changes_have_one_epoch(struct world *c);

/* ---- stories_disks.c ---- */

bool peers_are_slow_and_a_disk_is_lost(struct world *c);
bool disks_are_full(struct world *c);
bool failed_change_is_repeated_elsewhere(struct world *c);
bool one_of_two_disks_is_slow(struct world *c);
bool power_fails_during_changes(struct world *c);
bool higher_epoch_has_grown_apart(struct world *c);
bool half_has_grown_apart(struct world *c);
bool half_meets_an_earlier_half(struct world *c);
bool ring_numbers_are_lost(struct world *c);
bool manager_has_not_met_the_others(struct world *c);
bool partition_without_quorum_is_changed(struct world *c);
bool stale_node_has_quorum_alone(struct world *c);
bool stale_node_has_quorum_with_a_new_disk(struct world *c);

/* ---- stories_restarts.c ---- */

bool nodes_stop_and_start_in_every_order(struct world *c);
bool nodes_start_in_every_order_with_a_new_disk(struct world *c);
bool each_node_is_changed_alone(struct world *c);
bool reboots_within_the_token_time(struct world *c);

/* ---- stories_remote.c ---- */

bool remote_node_is_lost(struct world *c);
bool remote_node_is_out_of_reach(struct world *c);
bool remote_node_is_out_of_reach_at_the_start(struct world *c);
bool remote_node_without_a_device_is_off(struct world *c);
bool remote_history_from_another_part(struct world *c);
bool remote_history_is_old_while_connecting(struct world *c);
bool frozen_part_has_a_remote_node(struct world *c);
bool moves_to_a_guest(struct world *c);
bool moves_to_a_guest_whose_connection_fails(struct world *c);
bool connection_moves_after_a_service(struct world *c);
bool move_outlasts_two_connections(struct world *c);
bool refreshed_after_a_service_moved(struct world *c);
bool monitors_outlast_their_connection(struct world *c);
bool connection_ends_before_it_is_taken_over(struct world *c);
bool guest_is_lost(struct world *c);
bool replica_is_lost(struct world *c);

/* ---- stories_watchdog.c ---- */

extern const struct plan self_fencing, self_fencing_far, sbd_only, sbd_only_mixed;

bool watchdog_resets_the_dc(struct world *c);
bool watchdog_resets_without_corosync(struct world *c);
bool watchdog_target_returns_in_time(struct world *c);
bool watchdog_at_a_cold_start(struct world *c);
bool watchdog_is_slower_on_the_target(struct world *c);
bool watchdog_by_its_new_name(struct world *c);
bool upstream_has_not_checked_its_sbd(struct world *c);
bool upstream_still_counts_on_the_watchdog(struct world *c);
bool watchdog_resets_an_upstream_node(struct world *c);
bool watchdog_resets_a_remote_node(struct world *c);
bool sbd_was_forgotten(struct world *c);
bool sbd_was_forgotten_beside_upstream(struct world *c);
bool sbd_runs_nowhere(struct world *c);
bool sbd_is_too_slow(struct world *c);
bool sbd_stops_later(struct world *c);
bool sbd_stops_when_cut_off(struct world *c);
bool sbd_was_never_seen(struct world *c);
bool sbd_is_not_expected(struct world *c);
bool sbd_is_missing_on_a_remote_node(struct world *c);

#endif
