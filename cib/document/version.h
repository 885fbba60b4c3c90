/* The CIB's version triple, feature sets, digests and the empty CIB (cib.md §2, §5). Pure. */
#ifndef CIB_VERSION_H
#define CIB_VERSION_H

#include <stdbool.h>
#include "lib/common/xml/xml.h"

struct cib_version {
    long long admin_epoch, epoch, num_updates;
};

/* Attributes of node; a missing, negative or unreadable one counts as "missing". */
struct cib_version cib_version_of(const xmlNode *node, long long missing);
/* <0, 0, >0 */
int cib_version_compare(const struct cib_version *a, const struct cib_version *b);

/* Digest of a CIB in the format of that feature set: hex text the caller frees. */
char *cib_digest(const xmlNode *cib, const char *feature_set, enum spelling spelling);
/* Whether that is its digest in either spelling. */
bool cib_has_digest(const xmlNode *cib, const char *feature_set, const char *digest);

/* Lowers a higher crm_feature_set to this one, unless cib_needs_3_0_mark(). True when it did. */
bool cib_lower_mark(xmlNode *cib, const char *feature_set);

/* A new CIB at the given epoch. It has nothing in it but the build's default stickiness, if there is one. */
xmlNode *cib_empty(long long epoch);

#define CIB_LATEST_SCHEMA "pacemaker-3.9"

/* The schema at which an upgrade ends (cib.md §3.8): of a file, and of a running cluster in which so many CIB
 * managers are present. */
const char *cib_upgrade_goal(const xmlNode *cib);
const char *cib_upgrade_goal_of_cluster(const xmlNode *cib, unsigned present);

/* What that node has published in the status; the feature set of Pacemaker 2.1.5 until it has. */
const char *cib_feature_set_of_node(const xmlNode *cib, const char *name);

#endif
