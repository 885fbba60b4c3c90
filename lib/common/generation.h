/* The generations of Pacemaker and what each demands of a peer (generations.md §1). Quorate follows a newer
 * DC, and leads in the dialect of 2.1.5. Code that depends on a peer's version asks this module. Pure. */
#ifndef PCMK_GENERATION_H
#define PCMK_GENERATION_H

#include <stdbool.h>

/* The dialect in which Quorate leads: its offers as DC, and the feature set of a CIB that it makes. */
#define CRM_FEATURE_SET "3.16.1"
/* The newest feature set whose promises Quorate keeps. */
#define OWN_FEATURE_SET "3.20.5"

/* How attribute values are escaped in the text of which a digest is taken (cib.md §5). No generation accepts
 * the digests of the other spelling. */
enum spelling {
    SPELLING_2_1_5, /* up to Pacemaker 2.1.7 */
    SPELLING_2_1_8,
};

enum trait {
    TRAIT_SYNC_POINTS,      /* attrd confirms updates; a joiner that is refused stays down */
    TRAIT_NODE_STATE_TIMES, /* reads times in node_state */
    TRAIT_TRANSACTIONS,     /* executes CIB transactions */
    TRAIT_USER_AS_CLIENT,   /* writes the user's name into update-client */
    TRAIT_NEW_SPELLING,     /* SPELLING_2_1_8 */
    TRAIT_SCORE_OPTION,     /* expands NAME++ only when the request asks for it */
    TRAIT_CREATIONS_COUNT,  /* every new element is a change, and a create copies its XML as it is */
    TRAIT_SCHEMA_3_10,
    TRAIT_QUORUM_FENCE,       /* knows no-quorum-policy=fence */
    TRAIT_REPLACEMENTS_COUNT, /* replacing an element is a change, even if nothing differs */
    TRAIT_SCHEMA_4_0,
    TRAIT_MEANING_3_0,  /* the defaults of Pacemaker 3.0 */
    TRAIT_FENCING_NAMES /* knows fencing-enabled and the other option names of 3.0.2 */
};

/* Numeric, field by field; NULL counts as "". Returns <0, 0 or >0. */
int feature_set_compare(const char *a, const char *b);

/* A feature set that is NULL or no number has no trait. */
bool generation_has(const char *feature_set, enum trait trait);
enum spelling generation_spelling(const char *feature_set);
/* The newest schema that a node of that feature set has, such as "pacemaker-3.9". */
const char *generation_schema(const char *feature_set);
/* The newest release whose promises that feature set includes, such as "2.1.8"; NULL before 2.1.5. */
const char *generation_release(const char *feature_set);
/* Whether Quorate can be a member under a DC of that feature set. The third number does not count. */
bool generation_followed(const char *feature_set);

#endif
