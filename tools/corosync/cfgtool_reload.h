/*
 * corosync-cfgtool -R: what became of a reload on the nodes.
 */
#ifndef TOOLS_COROSYNC_CFGTOOL_RELOAD_H
#define TOOLS_COROSYNC_CFGTOOL_RELOAD_H

#include <stdbool.h>

/* Waits for the nodes' reports and names those that did not follow on stderr. */
void reload_print_warnings(void);

/* Prints on stderr why this node's daemon refused the reload, if it has recorded that. */
void reload_print_error(void);

#endif
