/* The recorder's thread for this node's facts, and what it reads of the machine (doc/incidents.md). */
#ifndef TOOLS_INCIDENTS_FACT_WRITER_H
#define TOOLS_INCIDENTS_FACT_WRITER_H

#include <net/if.h>

#include "tools/incidents/node_facts.h"

/* ---- fact_writer.c ---- */

typedef struct fact_writer fact_writer_t;

/* Receives facts at that socket and writes them to that folder. NULL, with errno set, on failure.
 * The main loop calls `written` (may be NULL) when there are new ones. */
fact_writer_t *fact_writer_start(const char *folder, const char *socket_path, GSourceFunc written);
/* Writes what has arrived, and ends. NULL is allowed. */
void fact_writer_stop(fact_writer_t *w);
/* nodes: that section of the CIB. own: this node's name, or NULL. */
void fact_writer_set_names(fact_writer_t *w, const xmlNode *nodes, const char *own);

/* ---- machine.c ---- */

/* To g_free(); empty if it is unknown. */
char *machine_boot_id(void);
/* Epoch seconds. */
long long machine_boot_time(void);
/* How many processes the kernel has killed for lack of memory. */
long long machine_oom_kills(void);
/* name gets the interface that has the address, if one has it. */
enum interface_state machine_interface(const char *address, char name[IF_NAMESIZE]);
/* Whether systemd is shutting it down. Waits for the system bus. */
bool machine_is_stopping(void);

#endif
