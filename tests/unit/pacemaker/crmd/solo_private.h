/* What solo.c and solo_executor.c call in each other. */
#ifndef TESTS_CRMD_SOLO_PRIVATE_H
#define TESTS_CRMD_SOLO_PRIVATE_H

#include "tests/unit/pacemaker/crmd/solo.h"

typedef void (*deliver_fn)(xmlNode *effect, int rc);
/* settle() or answer() will call deliver with a copy of the effect. */
void await_answer(xmlNode *effect, deliver_fn deliver);

void executors_begin(struct crmd_ops *ops);
void executors_end(void);

#endif
