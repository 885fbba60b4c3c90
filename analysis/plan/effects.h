/* What a remedy does to the resources that run. It is played like a plan: by the steps of its intent if it is
 * a command of quorate, and otherwise on a copy of the CIB to which it has been applied. Pure. */
#ifndef PE_PLAN_EFFECTS_H
#define PE_PLAN_EFFECTS_H

#include "analysis/diagnosis/diagnosis.h"

/* A play costs resources times nodes. These take about a second, and a twentieth of one. */
constexpr unsigned FORESIGHT_OF_SUBJECT = 40000;
constexpr unsigned FORESIGHT_IN_PASSING = 1000;

/* s: the cluster as it is, decided or not; it must outlive the foresight. work: for all its plays. */
foresight_t *foresight_new(pe_sched *s, unsigned work);
void foresight_free(foresight_t *f);
/* Such as "restarts db and moves vip and web", beyond what happens anyway; nullptr: nothing that runs is
 * interrupted. When the work is used up it is remedy_rough_effect(). The text lives as long as s. */
const char *foresee(foresight_t *f, const struct remedy *remedy);

/* Whether the findings that are made from now on have the effects of their remedies. Each costs a play, so it
 * is for a subject that was asked about. Otherwise the effect is "may interrupt running resources". */
void foresee_remedies(diagnosis_t *d, bool computes);

#endif
