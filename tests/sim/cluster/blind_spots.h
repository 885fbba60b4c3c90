/* What has happened, and is missing from the CIB of a host with a recorder (a reader). Its list of incidents
 * can then lack an outage. Nothing here looks at the recorder, whose own mistakes must not be excused. */
#ifndef TESTS_SIM_CLUSTER_BLIND_SPOTS_H
#define TESTS_SIM_CLUSTER_BLIND_SPOTS_H

#include "tests/sim/cluster/excuses.h"
#include "tests/sim/cluster/truth.h"

/* Outside these two, nothing is noted. */
void blind_spots_start(void);
void blind_spots_stop(void);

/* The service has started there, or has arrived by a live migration. */
void blind_spots_see_start(struct host *h, const struct service *service);
void blind_spots_see_first_cib(struct host *reader); /* after a gap in its record */
void blind_spots_see_cib(struct host *reader);

/* The known fault that hides this outage from the reader, or NULL. */
const struct known_fault *blind_spot_over(const struct host *reader, const char *name, struct period outage);
/* Whether an old probe hides from the reader the last start on h before that time. */
bool blind_spots_hide_start(const struct host *reader, const struct host *h, const char *name,
                            int64_t before);

#endif
