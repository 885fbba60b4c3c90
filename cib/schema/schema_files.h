/* Schemas for remote nodes that are older than their cluster (executor.md §13.4): the answer to cib_schemas,
 * and the folder in which a remote node keeps it. */
#ifndef CIB_SCHEMA_FILES_H
#define CIB_SCHEMA_FILES_H

#include <libxml/tree.h>

#define CIB_OP_SCHEMAS "cib_schemas"

/* The newest schema that is installed here, such as "pacemaker-4.0"; NULL: none. */
const char *schema_files_newest(void);

/* <schemas> with the installed ones after that one, and the files that they refer to. It has none of a higher
 * major version than both that one and in_use, the CIB's validate-with. NULL: it is no name of a schema. */
xmlNode *schema_files_after(const char *name, const char *in_use);

/* Makes the files of such an answer the only schemas in schema_remote_directory(). Returns their number; or
 * a negative errno, which it has logged. An answer that is refused changes nothing. */
[[nodiscard]] int schema_files_store(const xmlNode *schemas);

#endif
