/* The key of an operation, RSC_TASK_INTERVAL, e.g. "web_monitor_10000" (scheduler-input.md §2.3). */
#ifndef PCMK_OP_KEY_H
#define PCMK_OP_KEY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct op_key {
    const char *rsc, *task; /* in the key's own text, not terminated */
    size_t rsc_length, task_length;
    uint32_t interval_ms; /* at most 2^32-1 */
};

/* False, with nothing set, for a text that is no such key. NULL is none. */
bool op_key_parse(const char *text, struct op_key *key);

/* Of a resource's id without the number of an instance ("db:0"). */
size_t rsc_id_length(const char *id);

#endif
