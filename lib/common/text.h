/* Comparing and keeping texts, of which any may be missing. */
#ifndef PCMK_TEXT_H
#define PCMK_TEXT_H

#include <glib.h>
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

/* Frees what the slot has, and gives it a copy. */
static inline void replace_text(char **slot, const char *text)
{
    char *copy = g_strdup(text);

    g_free(*slot);
    *slot = copy;
}

#endif
