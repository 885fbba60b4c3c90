/* The calls of libvotequorum and libcmap that live_quorum() makes, answered by a simulated node. */
#ifndef TESTS_SIM_WHAT_IF_CLIENTS_H
#define TESTS_SIM_WHAT_IF_CLIENTS_H

#include "sim.h"

/* n: NULL if corosync does not run. algorithm: of the quorum device, NULL if that key is not set. */
void clients_connect_to(const struct sim *s, const struct sim_node *n, const char *algorithm);

#endif
