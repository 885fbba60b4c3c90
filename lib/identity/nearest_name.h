/*
 * Which known name was meant by a misspelt one.
 */
#ifndef IDENTITY_NEAREST_NAME_H
#define IDENTITY_NEAREST_NAME_H

#include <stdbool.h>

/*
 * The entry of known (NULL-terminated) that is nearest to name, or NULL if none is near. Case does not count,
 * nor whether words are joined by '-' or '_'. Near is one edit (a character added, dropped, replaced, or two
 * swapped), and two edits for names of seven characters and more. Of equally near names the first wins.
 */
const char *nearest_name(const char *name, const char *const *known);

/* Whether at most so many of those edits turn a into b. */
bool names_within(const char *a, const char *b, unsigned edits);

#endif
