/* What the files of quorate-check-nodes share. The members of its output are the fields of the dataclasses in
 * tools/admin/quorate_admin/cib.py, which describes them; with --generations, those of Line in verify.py. */
#ifndef TOOLS_CHECK_PARTS_H
#define TOOLS_CHECK_PARTS_H

#include <glib.h>

#include "analysis/diagnosis/fence_survey.h"
#include "lib/common/output/json_text.h"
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

/* Adds the value to an object, or without a name to an array, and returns it. */
static inline json_t *put(json_t *parent, const char *name, json_t *value)
{
    (void)(name != NULL ? json_object_set_new(parent, name, value) : json_array_append_new(parent, value));
    return value;
}

/* The reader takes a missing text as the empty one. */
static inline void put_text(json_t *parent, const char *name, const char *text)
{
    put(parent, name, json_text(text != NULL ? text : ""));
}

/* ---- check_nodes.c ---- */

/* The cluster ignores the case of a node's name, and the reader does not. */
const char *name_as_given(const struct cluster *c, const char *node);

/* ---- agents.c ---- */

/* From the agent on this node, which is asked once. NULL: it gives none. provider NULL: a fence agent. */
const xmlNode *metadata_of(struct cluster *c, const char *provider, const char *type);
/* id: as the executor or the fencer knows it. metadata may be NULL. */
void add_secrets(json_t *parent, const struct cluster *c, const char *id, GHashTable *params,
                 const xmlNode *metadata);

/* ---- resources.c ---- */

void add_resources(json_t *parent, struct cluster *c, const pe_node *node);
void add_unplaced(json_t *parent, struct cluster *c); /* after those of all nodes */
void add_services(json_t *parent, const struct cluster *c);

/* ---- fencing.c ---- */

void begin_fence_survey(struct cluster *c); /* before the others */
void add_devices(json_t *parent, struct cluster *c, const pe_node *node);
void add_fencing(json_t *parent, struct cluster *c, const pe_node *target);

/* ---- generations.c ---- */

/* An array of the Line of verify.py. cib: as it was read, of any schema. NULL: only the certificates. */
json_t *limits_of_generations(const xmlNode *cib);

#endif
