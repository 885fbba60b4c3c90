/* Instance attributes every fence device takes from the cluster. */
#ifndef STONITHD_FENCED_OPTIONS_H
#define STONITHD_FENCED_OPTIONS_H

#include "lib/common/output/option_list.h"

extern const struct option_list fence_device_options;

void fenced_print_metadata(void);

#endif
