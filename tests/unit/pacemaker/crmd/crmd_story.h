/* What stories of controllers have in common: a cluster, and what is said of it. For cmocka's tests. */
#ifndef TESTS_UNIT_CRMD_STORY_H
#define TESTS_UNIT_CRMD_STORY_H

#include "tests/unit/pacemaker/crmd/crmd_cluster.h"

#define MINUTE 60000

/* n nodes that have come to rest; the story begins here. */
vcluster_t *cluster_of(unsigned n);
/* Something to make the DC calculate. */
void poke(vcluster_t *vc, unsigned node);

/* With CRMD_TEST_TELL in the environment the story is printed instead. */
void story_is(vcluster_t *vc, const char *expected);
void state_is(vcluster_t *vc, unsigned node, const char *state);
/* expected NULL: there is none */
void value_is(vcluster_t *vc, unsigned node, const char *xpath, const char *attribute, const char *expected);
/* "none" when the node has none */
const char *dc_of(vcluster_t *vc, unsigned node);

/* Text of a resource action for a graph; the caller frees it. */
char *rsc_op(int id, const char *rsc, const char *op, unsigned interval, int target_rc, const char *node,
             const char *extra);
/* A graph of this action alone, whose text is freed. */
void next_action(vcluster_t *vc, char *action);
/* A graph that starts a resource on a node and then monitors it. */
void graph_start_and_monitor(vcluster_t *vc, const char *rsc, const char *node);
/* The history of r on a node, as an earlier DC's transition left it. */
void history_of_r(vcluster_t *vc, const char *node, const char *op, int transition, const char *more);
/* Put a primitive into the configuration. */
void configure(vcluster_t *vc, const char *rsc);
/* Whether the scheduler gets a claim for the resource on that node when the DC decides now. */
bool is_claimed(vcluster_t *vc, unsigned dc, const char *rsc, const char *node);

#endif
