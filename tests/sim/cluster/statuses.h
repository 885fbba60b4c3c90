/* With --inputs, the simulator also saves what upstream's programs would read of the cluster. For
 * tests/conformance/second_reader.py, the folder gets these files, whose names begin with the time:
 *   *.cib      the DC's copy of the CIB at a decision, before the DC has prepared it for its scheduler
 *   *.result   a change of the status by which a controller records an operation
 *   *-sbd      what the sbd of a healthy node has been reading for some seconds */
#ifndef TESTS_SIM_CLUSTER_STATUSES_H
#define TESTS_SIM_CLUSTER_STATUSES_H

#include "tests/sim/cluster/cluster.h"

void statuses_save(struct host *h, const xmlNode *xml, const char *suffix);
void statuses_see_call(struct host *h, const xmlNode *data);
void statuses_see_sbd(struct host *h); /* several times a second, while its sbd runs */

#endif
