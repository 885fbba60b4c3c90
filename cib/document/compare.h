/* Comparison of two trees: leaves on the new one the marks that turn the old one into it (cib.md §4.2).
 * Pure. */
#ifndef CIB_COMPARE_H
#define CIB_COMPARE_H

#include "cib/document/track.h"

/* The new tree must be tracked; its tracker's lazy field says whether the order of attributes counts.
 * Both nodes must have the same name. The old tree is only read. */
void tree_compare(const xmlNode *old, xmlNode *fresh);
/* The same without their children. */
void tree_compare_attributes(const xmlNode *old, xmlNode *fresh);

/* Whether two trees that are not tracked would be written alike; NULL equals only NULL. The marks cannot
 * tell that, since they follow upstream, which overlooks some changes. */
bool tree_equal(const xmlNode *a, const xmlNode *b);

#endif
