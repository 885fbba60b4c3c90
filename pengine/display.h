/* A cluster's state as the status displays show it. */
#ifndef PE_DISPLAY_H
#define PE_DISPLAY_H

#include "pengine/pengine.h"

/* As pe_unpack(), but a remote node is also unclean if only the decision finds that it has to be fenced:
 * no host can connect to it, and it may run services. Starts wait for such a node. */
pe_sched *pe_unpack_for_display(const struct pe_input *input);

#endif
