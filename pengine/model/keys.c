/* Operation keys and ids. */
#include "pengine/model/pe.h"

#include <ctype.h>
#include <stdlib.h>

#include "lib/common/op_key.h"

enum pcmk_task pe_task_completed(enum pcmk_task task)
{
    switch (task) {
        case TASK_STOP: return TASK_STOPPED;
        case TASK_START: return TASK_STARTED;
        case TASK_NOTIFY: return TASK_NOTIFIED;
        case TASK_PROMOTE: return TASK_PROMOTED;
        case TASK_DEMOTE: return TASK_DEMOTED;
        default: return task;
    }
}

enum pcmk_task pe_task_uncompleted(enum pcmk_task task)
{
    switch (task) {
        case TASK_STOPPED: return TASK_STOP;
        case TASK_STARTED: return TASK_START;
        case TASK_NOTIFIED: return TASK_NOTIFY;
        case TASK_PROMOTED: return TASK_PROMOTE;
        case TASK_DEMOTED: return TASK_DEMOTE;
        default: return task;
    }
}

bool pe_ends_with(const char *text, const char *end)
{
    size_t n = strlen(text), m = strlen(end);

    return n >= m && strcmp(text + n - m, end) == 0;
}

char *pe_write_number(char *at, uint64_t number)
{
    char digits[20];
    unsigned n = 0;

    do {
        digits[n++] = (char)('0' + number % 10);
        number /= 10;
    } while (number > 0);
    while (n > 0) {
        *at++ = digits[--n];
    }
    return at;
}

/* ID_TASK_INTERVAL. So many are written that printf() would take a tenth of the time of a decision. */
static char *key_text(pe_sched *s, const char *id, const char *task, uint32_t interval)
{
    size_t length = strlen(id), more = strlen(task);
    char *key = pe_alloc(s, length + more + sizeof("__4294967295")), *at = key + length;

    memcpy(key, id, length);
    *at++ = '_';
    memcpy(at, task, more);
    at += more;
    *at++ = '_';
    pe_write_number(at, interval);
    return key;
}

struct pe_keyset *pe_key(pe_sched *s, pe_rsc *r, enum pcmk_task task)
{
    if (r->fixed[task] == NULL) {
        r->fixed[task] = pe_alloc(s, sizeof(struct pe_keyset));
        r->fixed[task]->key = key_text(s, r->id, task_name(task), 0);
        r->fixed[task]->subject = task;
    }
    return r->fixed[task];
}

static enum pcmk_task subject_of(pe_sched *s, const char *key)
{
    if (!pe_ends_with(key, "_0")) {
        return TASK_OTHER;
    }
    const char *underscore = strrchr(pe_strndup(s, key, strlen(key) - strlen("_0")), '_');

    return underscore != NULL ? task_named(underscore + 1) : TASK_OTHER;
}

static struct pe_keyset *add_key(pe_sched *s, pe_rsc *r, const char *key)
{
    struct pe_keyset *k = pe_alloc(s, sizeof(*k));

    k->key = key;
    k->subject = subject_of(s, key);
    if (r->n_keys == r->cap_keys) {
        r->keys = pe_grow(s, r->keys, &r->cap_keys, r->n_keys, sizeof(*r->keys));
    }
    r->keys[r->n_keys++] = k;
    return k;
}

struct pe_keyset *pe_key_text(pe_sched *s, pe_rsc *r, const char *key)
{
    size_t n = strlen(r->id);

    if (strncmp(key, r->id, n) == 0 && key[n] == '_' && pe_ends_with(key, "_0")) {
        size_t length = strlen(key) - n - 3;

        for (enum pcmk_task i = TASK_OTHER + 1; i < TASK_COUNT; i++) {
            if (strlen(task_name(i)) == length && strncmp(key + n + 1, task_name(i), length) == 0) {
                return pe_key(s, r, i);
            }
        }
    }
    for (uint32_t i = 0; i < r->n_keys; i++) {
        if (strcmp(r->keys[i]->key, key) == 0) {
            return r->keys[i];
        }
    }
    return add_key(s, r, pe_strdup(s, key));
}

struct pe_keyset *pe_key_op(pe_sched *s, pe_rsc *r, const char *task, uint32_t interval)
{
    enum pcmk_task known = task_named(task);

    if (interval == 0 && known != TASK_OTHER) {
        return pe_key(s, r, known);
    }
    return pe_key_text(s, r, key_text(s, r->id, task, interval));
}

bool pe_parse_op_key(pe_sched *s, const char *text, const char **rsc, const char **task, uint32_t *interval)
{
    struct op_key key;

    if (!op_key_parse(text, &key)) {
        return false;
    }
    *rsc = pe_strndup(s, key.rsc, key.rsc_length);
    *task = pe_strndup(s, key.task, key.task_length);
    *interval = key.interval_ms;
    return true;
}

const char *pe_base_name(pe_sched *s, const char *id)
{
    size_t n = strlen(id), i = n;

    while (i > 0 && isdigit((unsigned char)id[i - 1])) {
        i--;
    }
    if (i == n || i < 2 || id[i - 1] != ':') {
        return id;
    }
    return pe_strndup(s, id, i - 1);
}

char *pe_safe_id(char *id)
{
    for (char *p = id; *p != '\0'; p++) {
        if (*p == ':' || *p == '#') {
            *p = '.';
        }
    }
    return id;
}
