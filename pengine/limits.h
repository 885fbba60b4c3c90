/* An input that is larger than the scheduler supports (doc/reference/limits.md). */
#ifndef PENGINE_LIMITS_H
#define PENGINE_LIMITS_H

#include "pengine/pengine.h"

/* In pe_sched.findings, with an error. The model then lacks the excess. */
constexpr unsigned PE_PAST_LIMIT = PE_CONFIG_WARNING << 1;

#endif
