/* The mode of the daemons' detail log. */
#ifndef PCMK_LOG_MODE_H
#define PCMK_LOG_MODE_H

#include <sys/types.h>

/* PCMK_logfile_mode, or the default. */
mode_t log_mode(void);

#endif
