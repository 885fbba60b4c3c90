/* The configuration as a file: what `quorate export` prints, and what `plan` and `apply` make of a file
 * (doc/design/configuration-files.md). All but file.c is pure.
 *
 * declared: the names of private parameters, as in secrets.h. Errors are sentences, to g_free(). */
#ifndef CONFIGURATION_H
#define CONFIGURATION_H

#include <glib.h>

#include "lib/common/xml/xml.h"

/* In the place of a secret. crmsh prints the same. */
#define PLACEHOLDER "******"

/* ---- owned.c ---- */

/* A new <configuration> with what a file decides, in a fixed form: no comments, nothing that agents and
 * daemons write, and the sections and attributes in one order. */
xmlNode *configuration_owned(const xmlNode *configuration, bool with_nodes);

/* A new CIB of version 0 around a copy of a <configuration>. schema may be NULL. */
xmlNode *configuration_document(const xmlNode *configuration, const char *schema);

/* The present configuration after an apply of the file's, as a new <configuration>. NULL with *error if a
 * placeholder has no present value, or the file has a node that the cluster lacks. */
xmlNode *configuration_wanted(const xmlNode *present, const xmlNode *file, bool with_nodes, char **error);

/* A sentence for each property of the file that an apply will not set, although the cluster has another
 * value and no daemon decides it. */
GPtrArray *configuration_left_alone(const xmlNode *present, const xmlNode *file);

/* ---- placeholders.c ---- */

/* A whole CIB with the owned part of that one, and placeholders for its secrets, as text to free(). */
char *configuration_export(const xmlNode *cib, bool with_nodes, GHashTable *declared);

/* Gives each placeholder of the file its present value. Both are <configuration>. */
bool placeholders_fill(xmlNode *file, const xmlNode *present, char **error);

/* ---- differences.c ---- */

/* A line for each difference, with the secrets masked. None: the two mean the same. */
GPtrArray *configuration_differences(const xmlNode *before, const xmlNode *after, GHashTable *declared);

/* The ids of the primitives and bundles that only before has. The texts belong to before. */
GPtrArray *configuration_deleted(const xmlNode *before, const xmlNode *after);

/* ---- adoption.c ---- */

/* Gives a <configuration> from crmsh the ids and the order of the present one, where its syntax has none. */
void configuration_adopt(xmlNode *file, const xmlNode *present);

/* ---- file.c ---- */

/* The text of a file, "-" for standard input. To g_free(); NULL with *error. */
char *configuration_read(const char *path, bool *is_unreadable, char **error);
const char *configuration_title(const char *path); /* for the beginning of a sentence */
/* Otherwise it may be in crmsh's syntax. */
bool configuration_is_meant_as_xml(const char *text);
/* The <cib> or <configuration> of that text, or NULL with *error. */
xmlNode *configuration_parse(const char *text, const char *path, char **error);

/* A new <configuration> with that of the file, which must be valid. One of an older schema than the cluster's
 * is upgraded. NULL with *error. */
xmlNode *configuration_in_schema(const xmlNode *file, const char *path, const char *schema, char **error);

/* Whether a <configuration> is valid by that schema. */
bool configuration_conforms(const xmlNode *configuration, const char *schema, char **error);

#endif
