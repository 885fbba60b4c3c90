/*
 * Which known name was meant by a misspelt one (nearest_name.h).
 */
#include "lib/identity/nearest_name.h"

#include <stdbool.h>
#include <stddef.h>
#include <string.h>

#define LONG_NAME 7 /* characters from which two edits are near */

static int folded(char c)
{
    if (c >= 'A' && c <= 'Z') {
        return c - 'A' + 'a';
    }
    return c == '-' ? '_' : c;
}

/* It recurses once for each edit. */
bool names_within(const char *a, const char *b, unsigned edits)
{
    while (*a != '\0' && folded(*a) == folded(*b)) {
        a++;
        b++;
    }
    if (*a == '\0' || *b == '\0') {
        return strlen(a) + strlen(b) <= edits;
    }
    if (edits == 0) {
        return false;
    }
    bool swapped = folded(a[0]) == folded(b[1]) && folded(a[1]) == folded(b[0]);

    return names_within(a + 1, b, edits - 1) || names_within(a, b + 1, edits - 1) ||
           names_within(a + 1, b + 1, edits - 1) || (swapped && names_within(a + 2, b + 2, edits - 1));
}

const char *nearest_name(const char *name, const char *const *known)
{
    unsigned limit = strlen(name) >= LONG_NAME ? 2 : 1;

    for (unsigned edits = 0; edits <= limit; edits++) {
        for (size_t i = 0; known[i] != NULL; i++) {
            if (names_within(name, known[i], edits)) {
                return known[i];
            }
        }
    }
    return NULL;
}
