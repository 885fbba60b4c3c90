/* What differs between two configurations, in words and without secrets, for the log and the incidents. */
#ifndef CIB_CHANGE_WORDS_H
#define CIB_CHANGE_WORDS_H

#include <glib.h>

#include "pacemaker/common/xml/xml.h"

/* A detail is a part of something that was added whole, such as a parameter of a new resource. No agent has
 * said yet whether such a parameter is private, so its value is left out. */
typedef void (*change_part_fn)(const char *text, bool is_detail, void *arg);

/* before and after: <configuration>. declared: as in secrets.h. */
void change_words(const xmlNode *before, const xmlNode *after, GHashTable *declared, change_part_fn fn,
                  void *arg);

#endif
