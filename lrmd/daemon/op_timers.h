/* A timer for each operation, behind one source of the main loop: each turn of the loop looks at all of
 * those. */
#ifndef LRMD_OP_TIMERS_H
#define LRMD_OP_TIMERS_H

#include "lrmd/core/lrmd_core.h"

typedef struct op_timers op_timers_t;

op_timers_t *op_timers_new(void (*expired)(lrmd_op_t *op));
void op_timers_free(op_timers_t *timers);
void op_timers_arm(op_timers_t *timers, lrmd_op_t *op, unsigned ms); /* in place of the one that it has */
void op_timers_disarm(op_timers_t *timers, lrmd_op_t *op);

#endif
