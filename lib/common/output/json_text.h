/* Jansson, for texts that may be missing, or not be UTF-8. */
#ifndef PCMK_JSON_TEXT_H
#define PCMK_JSON_TEXT_H

#include <glib.h>
#include <jansson.h>

/* null for NULL. */
static inline json_t *json_text(const char *text)
{
    g_autofree char *valid = text != NULL ? g_utf8_make_valid(text, -1) : NULL;

    return valid != NULL ? json_string(valid) : json_null();
}

#endif
