/* Transition keys and transition magic, which tie an operation's result to the request for it:
 *
 *   key     ACTION:TRANSITION:TARGET_RC:UUID
 *   magic   STATUS:RC;KEY
 *
 * The UUID is that of the DC's transition engine. Quorate's DCs number their transitions throughout, each
 * from where the one before it ended, and say so with the version of their UUID: 8, whose meaning is its
 * maker's (RFC 9562). Two such keys tell which operation was requested first, though every node has its own
 * clock. Upstream's DCs begin again at 0.
 *
 * The scheduler parses a key for each history entry, so parsing neither allocates nor copies. */
#ifndef PCMK_TRANSITION_KEY_H
#define PCMK_TRANSITION_KEY_H

#include <glib.h>
#include <limits.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#define TRANSITION_UUID_LENGTH 36
#define TRANSITION_UUID_VERSION 14 /* its place in the text */
/* In the key of a result that no transition has requested. */
#define TRANSITION_NO_UUID "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx"

struct transition_key {
    int action, transition, target_rc;
    const char *uuid; /* the rest of the parsed text; a short UUID is padded with blanks */
};

/* ---- parsing ---- */

/* Returns what follows the number, or NULL if there is none. A number beyond an int becomes the nearest. */
static inline const char *transition_number(const char *text, int *value)
{
    int digits = 0;
    long number = 0;
    char *end = NULL;

    for (; digits < 9 && text[digits] >= '0' && text[digits] <= '9'; digits++) {
        number = number * 10 + (text[digits] - '0');
    }
    if (digits > 0 && digits < 9) { /* nearly all numbers */
        *value = (int)number;
        return text + digits;
    }
    number = strtol(text, &end, 10);
    *value = (int)CLAMP(number, INT_MIN, INT_MAX);
    return end != text ? end : NULL;
}

/* A number and a colon. NULL is passed on. */
static inline const char *transition_field(const char *text, int *value)
{
    const char *end = text != NULL ? transition_number(text, value) : NULL;

    return end != NULL && *end == ':' ? end + 1 : NULL;
}

/* False: the text is NULL or no key. */
static inline bool transition_key_parse(const char *text, struct transition_key *key)
{
    text = transition_field(text, &key->action);
    text = transition_field(text, &key->transition);
    key->uuid = transition_field(text, &key->target_rc);
    return key->uuid != NULL;
}

/* The result that the request expected, or the fallback if the text is no key. */
static inline int transition_key_target_rc(const char *text, int fallback)
{
    struct transition_key key;

    return transition_key_parse(text, &key) ? key.target_rc : fallback;
}

/* The key within a magic, or NULL. *numbers is how many of the two numbers before it are there. */
static inline const char *transition_magic_key(const char *magic, int *numbers)
{
    int value;
    const char *status_end = transition_number(magic, &value);
    const char *rc_end =
        status_end != NULL && *status_end == ':' ? transition_number(status_end + 1, &value) : NULL;

    *numbers = (status_end != NULL) + (rc_end != NULL);
    return rc_end != NULL && *rc_end == ';' ? rc_end + 1 : NULL;
}

/* ---- formatting; the caller frees the text with g_free() ---- */

static inline char *transition_key_text(int action, int transition, int target_rc, const char *uuid)
{
    return g_strdup_printf("%d:%d:%d:%-*s", action, transition, target_rc, TRANSITION_UUID_LENGTH, uuid);
}

static inline char *transition_magic_text(int status, int rc, const char *key)
{
    return g_strdup_printf("%d:%d;%s", status, rc, key);
}

/* ---- what came first ---- */

static inline void transition_uuid_mark(char uuid[TRANSITION_UUID_LENGTH + 1])
{
    uuid[TRANSITION_UUID_VERSION] = '8';
}

static inline bool transition_uuid_is_marked(const char *uuid)
{
    return strnlen(uuid, TRANSITION_UUID_VERSION + 1) > TRANSITION_UUID_VERSION &&
           uuid[TRANSITION_UUID_VERSION] == '8';
}

/* Whether the transition engine with that UUID made the key. Padding does not count. */
static inline bool transition_key_is_from(const struct transition_key *key, const char *uuid)
{
    size_t length = strcspn(uuid, " ");

    return strncmp(key->uuid, uuid, length) == 0 && (key->uuid[length] == '\0' || key->uuid[length] == ' ');
}

/* Which key's transition came first? *order is negative for a, and 0 when both are of the same one.
 * False: that is not known. */
static inline bool transition_key_order(const struct transition_key *a, const struct transition_key *b,
                                        int *order)
{
    *order = a->transition < b->transition ? -1 : a->transition > b->transition;
    return transition_key_is_from(a, b->uuid) ||
           (*order != 0 && transition_uuid_is_marked(a->uuid) && transition_uuid_is_marked(b->uuid));
}

/* The same for texts, which may be no keys. */
static inline bool transition_keys_in_order(const char *text_a, const char *text_b, int *order)
{
    struct transition_key a, b;

    return transition_key_parse(text_a, &a) && transition_key_parse(text_b, &b) &&
           transition_key_order(&a, &b, order);
}

#endif
