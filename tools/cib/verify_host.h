/* What crm_verify finds out about the machine that it runs on, for its advice. */
#ifndef TOOLS_VERIFY_HOST_H
#define TOOLS_VERIFY_HOST_H

#include "analysis/advice/advice.h"

/* The machine counts as a node if the cluster has one of its name. s may be NULL. */
struct advice_host verify_host(const pe_sched *s);

#endif
