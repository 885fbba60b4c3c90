/* What the files of the judgement share. */
#ifndef PE_JUDGEMENT_PARTS_H
#define PE_JUDGEMENT_PARTS_H

#include "analysis/diagnosis/judgement.h"
#include "analysis/diagnosis/parts.h"

struct verdict {
    enum judged_condition condition;
    const char *words;
};

bool sees_other_nodes(const pe_sched *s); /* without quorum nobody here knows what the others run */
const void *judgement_keep(pe_sched *s, const GArray *array); /* its elements, in the arena */
bool finding_is_problem(const struct diagnosis_finding *f);
void judgement_add_services(diagnosis_t *d, judgement_t *j);

#endif
