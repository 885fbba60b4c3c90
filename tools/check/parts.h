/* What the files of quorate-check-nodes share. The members of its output are the fields of the dataclasses in
 * tools/admin/quorate_admin/cib.py, which describes them. */
#ifndef TOOLS_CHECK_PARTS_H
#define TOOLS_CHECK_PARTS_H

#include <glib.h>

#include "pengine/diagnosis/fence_survey.h"
#include "pengine/pengine.h"

struct cluster {
    pe_sched *s;            /* the configuration alone */
    const xmlNode *status;  /* or NULL */
    const GPtrArray *given; /* the names of nodes on the command line */
    GPtrArray *nodes;       /* pe_node *: those that are described */
    fence_survey_t *survey;
    GHashTable *declared; /* the parameters that the histories list as private */
    GHashTable *metadata; /* agent -> xmlNode *, or NULL if it gives none */
    GHashTable *placed;   /* the ids of the resources that may run on one of the nodes */
};

/* ---- check_nodes.c ---- */

/* The cluster ignores the case of a node's name, and the reader does not. */
const char *name_as_given(const struct cluster *c, const char *node);

/* ---- agents.c ---- */

/* From the agent on this node, which is asked once. NULL: it gives none. provider NULL: a fence agent. */
const xmlNode *metadata_of(struct cluster *c, const char *provider, const char *type);
/* id: as the executor or the fencer knows it. metadata may be NULL. */
void print_secrets(const struct cluster *c, const char *id, GHashTable *params, const xmlNode *metadata);

/* ---- resources.c ---- */

void print_resources(struct cluster *c, const pe_node *node);
void print_unplaced(struct cluster *c); /* after those of all nodes */
void print_services(const struct cluster *c);

/* ---- fencing.c ---- */

void begin_fence_survey(struct cluster *c); /* before the others */
void print_devices(struct cluster *c, const pe_node *node);
void print_fencing(struct cluster *c, const pe_node *target);

#endif
