/* Access control on the CIB (cib.md §9): the one place that decides what a user may read and change. Pure. */
#ifndef CIB_ACL_H
#define CIB_ACL_H

#include "cib/document/perform.h"
#include "lib/common/config/acl_user.h"

/* The request to the CIB manager for acl_check_status(). */
#define CIB_OP_MAY_ACCESS "cib_may_access"
/* The digest of a notification's patch whose changes are withheld, because ACLs may hide them. */
#define CIB_DIGEST_WITHHELD "withheld"

bool acl_is_enabled(const struct cib_env *env, const xmlNode *cib);
/* Do permissions have to be checked for user, with the options of that configuration now? */
bool acl_applies(const struct cib_env *env, const xmlNode *cib, const char *user);

/* Put the marks of user's permissions, as configured in config, on tree; when tree is tracked its tracker
 * enforces them from now on. False: a permission that denies is invalid, so the user may do nothing. The
 * tracker does not enforce that: see acl_admit(). */
bool acl_mark(struct cib_env *env, xmlNode *tree, const xmlNode *config, const char *user);
void acl_unmark(xmlNode *tree);

/* Copy of tree with what user may read; NULL when that is nothing. */
xmlNode *acl_filtered_copy(struct cib_env *env, const xmlNode *tree, const xmlNode *config, const char *user);

/* True only if it is plain, without a look at the document, that user may read all of it. */
bool acl_hides_nothing(struct cib_env *env, const xmlNode *cib, const char *user);

/* After an operation: were all edits allowed, created elements included? */
bool acl_check_created(struct cib_env *env, xmlNode *tree, const xmlNode *config, const char *user);

/* Do the user's rights to the configuration allow a cleanup? 0 or -EACCES. The question names what of:
 *   <cleanup resource="NAME"/>                    one resource, by a name that the status has for it
 *   <cleanup only-failed="true" [node="NAME"]/>   all that have a fail count
 *   <cleanup/>                                    all */
int acl_check_cleanup(struct cib_env *env, const xmlNode *cib, const char *user, const xmlNode *question);

/* May the user read or write these parts of the status, whether or not they exist? 0 or -EACCES. The question
 * is a <read> or a <write> with any number of these. Without node, they mean all nodes.
 *   <state [node="NAME"]/>                                   a node's state as a whole
 *   <attribute [node="NAME"] name="NAME" [value="VALUE"]
 *              [set="ID"] [utilization="true"]/>             a transient attribute; without name, all */
int acl_check_status(struct cib_env *env, const xmlNode *cib, const char *user, const xmlNode *question);

/* For what is offered to a user, from the user's own view of the CIB: false when the permissions there give
 * no right to write in part (NULL: anywhere). true when the view hides them. */
bool acl_might_write(struct cib_env *env, xmlNode *view, const char *user, const xmlNode *part);

/* ---- permissions with an invalid XPath ---- */

/* The elements of all permissions in cib, whoever has them. */
GPtrArray *acl_permissions(const xmlNode *cib);
bool acl_is_permission(const xmlNode *element);
const char *acl_permission_kind(const xmlNode *permission);
char *acl_permission_xpath(const xmlNode *permission); /* also for a reference or a type; NULL: it has none */
bool acl_permission_is_invalid(xmlNode *cib, const xmlNode *permission);

/* Has the user an invalid permission that denies? Nobody knows what it was to hide, so it denies all. */
bool acl_locks_out(struct cib_env *env, xmlNode *cib, const char *user);

/* May a client's change go on to be executed? 0; -EACCES if its user is locked out; -PCMK_ERR_BAD_NVPAIR if
 * it would add an invalid permission. After a refusal, *why is a text to g_free(). */
int acl_admit(struct cib_env *env, const struct cib_change *change, xmlNode *cib, char **why);

#endif
