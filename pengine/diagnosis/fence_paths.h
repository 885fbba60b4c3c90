/* Who can fence whom, going by the configuration. Pure. */
#ifndef PE_FENCE_PATHS_H
#define PE_FENCE_PATHS_H

#include "pengine/pengine.h"

typedef struct fence_paths fence_paths_t;
/* Which nodes could use which fence devices. s: the unpacked cluster. */
fence_paths_t *fence_paths_new(const pe_sched *s);
void fence_paths_free(fence_paths_t *p);
/* Whether one of the other nodes can fence the target; lost: nodes that are not there to do it. */
bool fence_possible(const fence_paths_t *p, const char *target, const char *const *lost, size_t n_lost);
/* A device that does not tell in the configuration which nodes it fences; NULL: each does. */
const char *fence_untold_device(const fence_paths_t *p);

#endif
