/* What differs between two configurations, in words, for the log and the incidents. */
#ifndef CIB_CHANGE_WORDS_H
#define CIB_CHANGE_WORDS_H

#include <glib.h>

#include "lib/common/xml/xml.h"

struct change_part {
    /* For everybody who reads the system log. It has only those values that cannot hold a secret. */
    const char *public_text;
    /* For those who may read the CIB. It has all values but the known secrets. */
    const char *text;
    /* A part of something that was added whole, such as a parameter of a new resource. No agent has said yet
     * whether such a parameter is private, so its value is left out of both texts. */
    bool is_detail;
    const xmlNode *element; /* what it is about: of the later configuration, unless it was removed */
};

typedef void (*change_part_fn)(const struct change_part *part, void *arg);

/* before and after: <configuration>. declared: as in secrets.h; their references are added to it. */
void change_words(const xmlNode *before, const xmlNode *after, GHashTable *declared, change_part_fn fn,
                  void *arg);

#endif
