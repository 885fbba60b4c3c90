/* Collects what an agent has written during an action that failed (executor.md §6.8). */
#ifndef PCMK_SERVICES_LAST_WORDS_H
#define PCMK_SERVICES_LAST_WORDS_H

#include "lib/services/services.h"

typedef struct last_words last_words_t;

/* Before the action: notes where the logs end. class is resolved. */
last_words_t *last_words_new(const svc_request_t *request, rsc_class_t class, const char *path);
/* Sets result->words and calls done: at once, or from the main loop within two seconds. The result and the
 * secrets (may be NULL) must last until then. done may free the collector. */
void last_words_collect(last_words_t *w, svc_result_t *result, const GPtrArray *secrets,
                        void (*done)(void *arg), void *arg);
/* Also while it collects: done is then not called. */
void last_words_free(last_words_t *w);

#endif
