/* Access control on the CIB (cib.md §9): the one place that decides what a user may read and change. Pure. */
#ifndef CIB_ACL_H
#define CIB_ACL_H

#include "cib/document/perform.h"

/* Can permissions limit that user at all? */
bool acl_binds(const char *user);
/* Do permissions have to be checked for user, with the options of that configuration now? */
bool acl_applies(const struct cib_env *env, const xmlNode *cib, const char *user);

/* Put the marks of user's permissions, as configured in config, on tree; when tree is tracked its tracker
 * enforces them from now on. */
void acl_mark(struct cib_env *env, xmlNode *tree, const xmlNode *config, const char *user);
void acl_unmark(xmlNode *tree);

/* Copy of tree with what user may read; NULL when that is nothing. */
xmlNode *acl_filtered_copy(struct cib_env *env, const xmlNode *tree, const xmlNode *config, const char *user);

/* After an operation: were all edits allowed, created elements included? */
bool acl_check_created(struct cib_env *env, xmlNode *tree, const xmlNode *config, const char *user);

/* Do the user's rights to the configuration allow a cleanup? 0 or -EACCES. The question names what of:
 *   <cleanup resource="NAME"/>                    one resource, by a name that the status has for it
 *   <cleanup only-failed="true" [node="NAME"]/>   all that have a fail count
 *   <cleanup/>                                    all */
int acl_check_cleanup(struct cib_env *env, const xmlNode *cib, const char *user, const xmlNode *question);

/* For what is offered to a user, from the user's own view of the CIB: false when the permissions there give
 * no right to write in part (NULL: anywhere). true when the view hides them. */
bool acl_might_write(struct cib_env *env, xmlNode *view, const char *user, const xmlNode *part);

#endif
