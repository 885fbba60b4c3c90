/* Which known name a misspelt one was meant to be. */
#include "pengine/advice/parts.h"

#define NAME_MAX_LENGTH 64

static bool alike(char x, char y)
{
    return g_ascii_tolower(x == '_' ? '-' : x) == g_ascii_tolower(y == '_' ? '-' : y);
}

/* How many letters have to be added, removed, changed or swapped with their neighbour. */
static unsigned edits(const char *x, size_t nx, const char *y, size_t ny)
{
    unsigned d[NAME_MAX_LENGTH + 1][NAME_MAX_LENGTH + 1];

    for (size_t i = 0; i <= nx; i++) {
        for (size_t k = 0; k <= ny; k++) {
            if (i == 0 || k == 0) {
                d[i][k] = (unsigned)(i + k);
                continue;
            }
            unsigned changed = d[i - 1][k - 1] + !alike(x[i - 1], y[k - 1]);

            d[i][k] = MIN(changed, MIN(d[i - 1][k], d[i][k - 1]) + 1);
            if (i > 1 && k > 1 && alike(x[i - 1], y[k - 2]) && alike(x[i - 2], y[k - 1])) {
                d[i][k] = MIN(d[i][k], d[i - 2][k - 2] + 1);
            }
        }
    }
    return d[nx][ny];
}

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
    size_t nx = strlen(n->wrong), ny = strlen(known);
    /* Short names are near each other by chance. */
    unsigned allowed = (ny >= 4) + (ny >= 9);

    if (MAX(nx, ny) <= NAME_MAX_LENGTH && MAX(nx, ny) - MIN(nx, ny) <= allowed) {
        unsigned distance = edits(n->wrong, nx, known, ny);

        if (distance <= allowed) {
            offer(n, known, distance);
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
