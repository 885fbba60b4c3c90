/* The effects of health checks: their timer, and the process that makes their requests. */
#ifndef LRMD_EXECD_CHECKS_H
#define LRMD_EXECD_CHECKS_H

#include "lrmd/core/checks.h"

extern const struct checks_ops execd_checks_ops;

void execd_checks_init(checks_t *checks);
void execd_checks_end(void);

#endif
