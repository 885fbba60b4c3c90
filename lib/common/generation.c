/* The table of Pacemaker's generations (generation.h). */
#include "config.h"

#include "lib/common/generation.h"
#include <stdlib.h>
#include <string.h>

#define WITH(trait) (1u << TRAIT_##trait)

/* Oldest first. A generation has its own traits and those of all before it. */
static const struct generation {
    const char *feature_set, *release;
    unsigned adds;
} generations[] = {
    {"3.16.1", "2.1.5", 0},
    {"3.17.0", "2.1.6", WITH(SYNC_POINTS)},
    {"3.18.0", "2.1.6", WITH(NODE_STATE_TIMES)},
    {"3.19.0", "2.1.7", WITH(TRANSACTIONS) | WITH(USER_AS_CLIENT)},
    {"3.19.5", "2.1.8", WITH(NEW_SPELLING) | WITH(SCORE_OPTION) | WITH(CREATIONS_COUNT) | WITH(SCHEMA_3_10)},
    {"3.19.6", "2.1.9", WITH(QUORUM_FENCE) | WITH(REPLACEMENTS_COUNT)},
    {"3.20.0", "3.0.0", WITH(SCHEMA_4_0) | WITH(MEANING_3_0)},
    {"3.20.1", "3.0.1", 0},
    {"3.20.5", "3.0.2", WITH(FENCING_NAMES)},
};

/* The number at *text; moves behind the dot that ends the field. */
static long take_field(const char **text)
{
    long value = strtol(*text, NULL, 10);

    *text += strcspn(*text, ".");
    *text += **text == '.';
    return value;
}

int feature_set_compare(const char *a, const char *b)
{
    a = (a == NULL) ? "" : a;
    b = (b == NULL) ? "" : b;
    while (*a != '\0' || *b != '\0') {
        long field_a = take_field(&a), field_b = take_field(&b);

        if (field_a != field_b) {
            return field_a < field_b ? -1 : 1;
        }
    }
    return 0;
}

/* How many generations of the table that feature set includes. */
static size_t reached(const char *feature_set)
{
    size_t n = 0;

    while (n < sizeof(generations) / sizeof(generations[0]) &&
           feature_set_compare(feature_set, generations[n].feature_set) >= 0) {
        n++;
    }
    return n;
}

bool generation_has(const char *feature_set, enum trait trait)
{
    unsigned traits = 0;

    for (size_t n = reached(feature_set); n > 0; n--) {
        traits |= generations[n - 1].adds;
    }
    return (traits & (1u << trait)) != 0;
}

enum spelling generation_spelling(const char *feature_set)
{
    return generation_has(feature_set, TRAIT_NEW_SPELLING) ? SPELLING_2_1_8 : SPELLING_2_1_5;
}

const char *generation_schema(const char *feature_set)
{
    if (generation_has(feature_set, TRAIT_SCHEMA_4_0)) {
        return "pacemaker-4.0";
    }
    return generation_has(feature_set, TRAIT_SCHEMA_3_10) ? "pacemaker-3.10" : "pacemaker-3.9";
}

const char *generation_release(const char *feature_set)
{
    size_t n = reached(feature_set);

    return n > 0 ? generations[n - 1].release : NULL;
}

bool generation_followed(const char *feature_set)
{
    const char *theirs = feature_set != NULL ? feature_set : "", *own = OWN_FEATURE_SET;

    if (take_field(&theirs) != take_field(&own)) {
        return false;
    }
    return take_field(&theirs) <= take_field(&own);
}
