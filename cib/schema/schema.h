/* Schemas of the CIB: the known versions, validation, upgrade (cib.md §1.13). Reads RELAX NG files from the
 * schema directory when first needed: the environment's PCMK_schema_directory, or that of the program's build
 * tree, or PCMK_SCHEMA_DIR, or when nothing is installed there, that of the program's installation. */
#ifndef CIB_SCHEMA_H
#define CIB_SCHEMA_H

#include <stdbool.h>
#include "lib/common/xml/xml.h"

/* One message of the validator. place: "" or where and what it is, e.g.
 * "file.xml:14: element rsc_order: validity error : ". */
typedef void (*schema_report_fn)(void *arg, const char *place, const char *text);
/* For tools: place and text on a line of standard error. */
void schema_print(void *arg, const char *place, const char *text);

/* The file that messages about cib tell; one that is packed is not told. */
void schema_name_file(xmlNode *cib, const char *path);

const char *schema_directory(void);
/* Where a remote node keeps the newer schemas of its cluster: PCMK_remote_schema_directory. */
const char *schema_remote_directory(void);

/* Index of a schema name in upgrade order (any case), -1 when unknown. "none" is the last, after
 * "pacemaker-next". */
int schema_index(const char *name);
const char *schema_name(int index);                 /* NULL when out of range */
int schema_latest(void);                            /* index of the newest that all nodes know */
bool schema_at_least(const char *name, const char *least);
/* Whether the schema of that CIB knows the roles only as Master and Slave. */
static inline bool schema_has_old_roles(const xmlNode *cib)
{
    const char *schema = xml_get(cib, "validate-with");

    return schema_index(schema) >= 0 && !schema_at_least(schema, "pacemaker-3.7");
}

/* Does cib conform to what it says in validate-with? Without that attribute all schemas are tried and it is
 * set to the last that fits: "none". 0 or -PCMK_ERR_SCHEMA_VALIDATION. report NULL: messages are logged as
 * errors. */
int schema_validate(xmlNode *cib, schema_report_fn report, void *arg);
/* The same verdict, for a person: the messages are about the first faulty element, and name its attribute if
 * one alone is at fault. An invalid CIB is validated many times for that. report must not be NULL. */
int schema_validate_closely(xmlNode *cib, schema_report_fn report, void *arg);

/* Upgrade cib in place as far as it conforms, at most to schema max (NULL = schema_latest()). With
 * transform false only up to where a transformation would be needed. *best: index reached. 0,
 * -PCMK_ERR_SCHEMA_VALIDATION, -PCMK_ERR_TRANSFORM_FAILED. What the step to 4.0 drops, or why it fails, is
 * reported with the place SCHEMA_WARNING. */
#define SCHEMA_WARNING "warning: "
int schema_upgrade(xmlNode *cib, const char *max, bool transform, int *best, schema_report_fn report,
                   void *arg);
/* Reports the warnings of an upgrade that has brought cib to the schema reached somewhere else. */
void schema_report_upgrade(const xmlNode *cib, const char *reached, schema_report_fn report, void *arg);

/* Prepares *cib for being scheduled: one of an older schema than 3.0 is replaced by its upgrade, or is
 * unusable. One of "none" or without a schema is unchecked and stays as it is. Reports come as from
 * schema_upgrade(), and a last one without a place. Whether a newer one conforms is not looked at.
 * When there are no schemas at all it stays as it is, with a warning in the log. */
enum schema_use { SCHEMA_USABLE, SCHEMA_UNCHECKED, SCHEMA_UNUSABLE, SCHEMA_MISSING };
enum schema_use schema_prepare(xmlNode **cib, schema_report_fn report, void *arg);
/* Whether the scheduler reads cib only after an upgrade. Its root element is enough. */
bool schema_is_outdated(const xmlNode *cib);
/* What a tool unpacks, so that it sees what the scheduler sees: cib itself, or a copy after schema_prepare().
 * *copy is that copy, which the caller frees, or NULL. A CIB that cannot be upgraded is read as it is. */
xmlNode *schema_as_scheduled(xmlNode *cib, xmlNode **copy);
/* What is told of SCHEMA_UNCHECKED. */
#define SCHEMA_DISABLED \
    "Schema validation of configuration is disabled, so mistakes can go unnoticed (set " \
    "validate-with to the name of a schema)"

/* Free what was loaded. A command that exits next need not: it all stays reachable. */
void schema_cleanup(void);

#endif
