/* What a remedy does to the resources that run: the scheduler decides on a copy of the CIB in which the
 * command has been typed. Pure. */
#ifndef PE_FORESIGHT_H
#define PE_FORESIGHT_H

#include "pengine/pengine.h"

typedef struct foresight foresight_t;

/* s: the cluster as it is, decided or not; it must outlive the foresight. */
foresight_t *foresight_new(pe_sched *s);
void foresight_free(foresight_t *f);
/* Such as "restarts db and moves vip and web", beyond what happens anyway; NULL: nothing that runs is
 * interrupted. When there are too many commands to decide on each: "may interrupt running resources". The
 * text lives as long as s. */
const char *foresee(foresight_t *f, const char *command);

#endif
