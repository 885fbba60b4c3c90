/* The environment variables that an administrator can set. tests/lint/check-option-names.py keeps these
 * tables equal to what the sources read. */
#ifndef TOOLS_REFERENCE_ENVIRONMENT_H
#define TOOLS_REFERENCE_ENVIRONMENT_H

#include "lib/common/output/option_list.h"

extern const struct option_list daemon_environment;
extern const struct option_list client_environment;

#endif
