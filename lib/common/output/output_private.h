/* State of an output_t; private to lib/common. */
#ifndef PCMK_OUTPUT_PRIVATE_H
#define PCMK_OUTPUT_PRIVATE_H

#include <glib.h>
#include "lib/common/output/output.h"

struct output_list {
    unsigned count;
    char *noun, *nouns;         /* NULL = the count is not printed */
    xmlNode *outer;             /* current parent before the list; NULL when the list made no element */
};

struct output_private {
    char *request, *file;       /* file: NULL when it goes to standard output */
    xmlNode *root, *current;    /* xml and html; NULL otherwise */
    GPtrArray *errors;          /* texts */
    struct output_list *lists;  /* those that are open, the outermost first */
    unsigned depth, room;       /* how many are open, and how many fit */
};

#endif
