/* What a remedy does to the resources that run: the scheduler decides on a copy of the CIB to which the
 * remedy has been applied. Pure. */
#ifndef PE_FORESIGHT_H
#define PE_FORESIGHT_H

#include "analysis/diagnosis/remedy.h"

typedef struct foresight foresight_t;

/* A decision costs resources times nodes. These take about a second, and a twentieth of one. */
#define FORESIGHT_OF_SUBJECT 100000u
#define FORESIGHT_IN_PASSING 2500u

/* s: the cluster as it is, decided or not; it must outlive the foresight. work: for all its decisions. */
foresight_t *foresight_new(pe_sched *s, unsigned work);
void foresight_free(foresight_t *f);
/* Such as "restarts db and moves vip and web", beyond what happens anyway; NULL: nothing that runs is
 * interrupted. When the work is used up it is foresee_roughly(). The text lives as long as s. */
const char *foresee(foresight_t *f, const struct remedy *remedy);
/* Without a decision: "may interrupt running resources", or NULL if it cannot. */
const char *foresee_roughly(const pe_sched *s, const struct remedy *remedy);

#endif
