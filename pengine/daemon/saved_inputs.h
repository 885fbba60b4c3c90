/* Numbered series of saved scheduler inputs, for crm_simulate to look at later (messaging.md §3.3). */
#ifndef PENGINE_SAVED_INPUTS_H
#define PENGINE_SAVED_INPUTS_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "lib/common/places.h"

#ifndef SAVED_INPUTS_DIR
#define SAVED_INPUTS_DIR PCMK_STATE_DIR "/pengine"
#endif

#ifndef SAVED_INPUTS_WAITING_BYTES
#define SAVED_INPUTS_WAITING_BYTES ((size_t)16 << 20)
#endif

/* The next file of a series. */
struct saved_input {
    const char *series;             /* "pe-input", "pe-warn" or "pe-error"; a constant */
    long long limit;                /* files of the series, then the oldest are replaced; -1: without limit */
    unsigned number;
    char *path;                     /* malloc'ed, the caller's */
};

/* Where the next input of series will be saved. Writes nothing. */
void saved_input_next(struct saved_input *input, const char *series, long long limit);

/* Has cib written there in the background, compressed, and advances the series' number. A failure is logged
 * later. It waits only while more than SAVED_INPUTS_WAITING_BYTES of earlier inputs are unwritten. */
void saved_input_write(const struct saved_input *input, const xmlNode *cib);

/* Waits until all are written. */
void saved_inputs_flush(void);

#endif
