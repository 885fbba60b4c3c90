/* What the commands of a daemon need of daemon_parse() (tool.h). */
#ifndef PCMK_DAEMON_ARGS_H
#define PCMK_DAEMON_ARGS_H

#include "lib/common/output/output.h"

/* Where a daemon_command prints, as --output-as and --output-to say; only while it runs. */
output_t *daemon_output(void);

#endif
