/* Which known name a misspelt one was meant to be. */
#include "analysis/advice/parts.h"

#include "lib/identity/nearest_name.h"

static void offer(struct nearest *n, const char *known, unsigned distance)
{
    if (n->name == NULL || distance < n->distance) {
        n->name = known;
        n->distance = distance;
    }
}

void consider(struct nearest *n, const char *known)
{
    if (known == NULL) {
        return;
    }
    /* Short names are near each other by chance. */
    unsigned allowed = (strlen(known) >= 4) + (strlen(known) >= 9);

    for (unsigned edits = 0; edits <= allowed; edits++) {
        if (names_within(n->wrong, known, edits)) {
            offer(n, known, edits);
            return;
        }
    }
}

static bool same_digits(const char *x, const char *y)
{
    for (;; x++, y++) {
        x += strcspn(x, G_CSET_DIGITS);
        y += strcspn(y, G_CSET_DIGITS);
        if (*x != *y || *x == '\0') {
            return *x == *y;
        }
    }
}

void consider_host(struct nearest *n, const char *known)
{
    size_t length = strcspn(known, ".");

    if (length == strcspn(n->wrong, ".") && g_ascii_strncasecmp(known, n->wrong, length) == 0) {
        offer(n, known, 0);
    } else if (same_digits(known, n->wrong)) { /* node3 is another machine than node2 */
        consider(n, known);
    }
}
