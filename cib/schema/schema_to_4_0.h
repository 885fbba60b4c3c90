/* What the files of the upgrade from schema 3.10 to 4.0 share. Pure. */
#ifndef CIB_SCHEMA_TO_4_0_H
#define CIB_SCHEMA_TO_4_0_H

#include <glib.h>
#include "cib/schema/schema_transform.h"

/* How the ids of new elements begin. */
#define SCHEMA_4_0_ID "pcmk__3_10_upgrade-"

struct upgrade {
    xmlNode *configuration;
    schema_warn_fn warn;
    void *arg;
    GHashTable *warned; /* the texts so far: the copies of an element cause the same ones */
};

/* schema_to_4_0.c */
void upgrade_warn(struct upgrade *u, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* The attribute keeps its place among the others. */
void upgrade_rename_attribute(xmlNode *node, const char *from, const char *to);

/* schema_to_4_0_constraints.c */
void upgrade_ping_nodes(struct upgrade *u);
void upgrade_split_locations(struct upgrade *u);
void upgrade_lifetimes(struct upgrade *u);
/* dropped: a set of resource ids. */
void upgrade_prune_constraints(struct upgrade *u, GHashTable *dropped);

/* schema_references.c */
/* The next element below top in document order, with or without those below node; NULL at the end. */
xmlNode *schema_walk(const xmlNode *node, const xmlNode *top);
xmlNode *schema_walk_past(const xmlNode *node, const xmlNode *top);
/* The elements from top down by their ids, without the copies. */
GHashTable *schema_index_ids(xmlNode *top);
/* 0, or -ELOOP when references form a circle or multiply beyond the limit. */
int schema_expand_references(xmlNode *configuration);
void schema_restore_references(xmlNode *configuration);
bool schema_is_copy(const xmlNode *node);
/* Returns how many elements it marked. */
unsigned schema_mark_copy(xmlNode *copy);

#endif
