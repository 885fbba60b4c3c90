/* Both parts before the interval may hold underscores: tasks that do are known by their names. */
#include "config.h"
#include "lib/common/op_key.h"

#include <stdlib.h>
#include <string.h>

static bool is_migration(const char *text, size_t length)
{
    return (length == 10 && strncmp(text, "migrate_to", length) == 0) ||
           (length == 12 && strncmp(text, "migrate_from", length) == 0);
}

static bool is_notification(const char *text, size_t length)
{
    static const char *const kinds[] = {"pre_notify_", "post_notify_"};

    for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
        size_t kind = strlen(kinds[i]);

        if (length > kind && strncmp(text, kinds[i], kind) == 0) {
            return is_migration(text + kind, length - kind) ||
                   strspn(text + kind, "abcdefghijklmnopqrstuvwxyz") >= length - kind;
        }
    }
    return false;
}

/* The underscore before the task: the last one that leaves a known task, else the last one; NULL: none. */
static const char *before_task(const char *text, const char *end)
{
    const char *last = NULL;

    for (const char *p = end - 1; p > text; p--) {
        size_t length = (size_t)(end - p - 1);

        if (*p != '_') {
            continue;
        }
        if (is_migration(p + 1, length) || is_notification(p + 1, length)) {
            return p;
        }
        last = last == NULL ? p : last;
    }
    return last;
}

bool op_key_parse(const char *text, struct op_key *key)
{
    const char *end = text != NULL ? strrchr(text, '_') : NULL;

    if (end == NULL || end == text || end[1] == '\0' || end[1 + strspn(end + 1, "0123456789")] != '\0') {
        return false;
    }

    const char *middle = before_task(text, end);
    unsigned long long interval = strtoull(end + 1, NULL, 10);

    if (middle == NULL || middle + 1 == end) {
        return false;
    }
    *key = (struct op_key){
        .rsc = text,
        .rsc_length = (size_t)(middle - text),
        .task = middle + 1,
        .task_length = (size_t)(end - middle - 1),
        .interval_ms = interval > UINT32_MAX ? UINT32_MAX : (uint32_t)interval,
    };
    return true;
}

size_t rsc_id_length(const char *id)
{
    const char *colon = strrchr(id, ':');
    bool numbered = colon != NULL && strspn(colon + 1, "0123456789") == strlen(colon + 1);

    return numbered ? (size_t)(colon - id) : strlen(id);
}
