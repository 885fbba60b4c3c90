/* Whether two texts are the same; either may be missing. */
#ifndef PCMK_TEXT_H
#define PCMK_TEXT_H

#include <stdbool.h>
#include <string.h>
#include <strings.h>

/* Exactly; two missing ones are the same. */
static inline bool same_text(const char *a, const char *b)
{
    return a == b || (a != NULL && b != NULL && strcmp(a, b) == 0);
}

/* In any case; two missing ones are the same. */
static inline bool same_word(const char *a, const char *b)
{
    return a == b || (a != NULL && b != NULL && strcasecmp(a, b) == 0);
}

/* Names of nodes and the like, in any case; a missing name is nobody's. */
static inline bool same_name(const char *a, const char *b)
{
    return a != NULL && b != NULL && strcasecmp(a, b) == 0;
}

static inline const char *text_or(const char *text, const char *other)
{
    return text != NULL ? text : other;
}

#endif
