/* The last lines that an agent wrote during an operation that failed: which are kept, and how they stand in a
 * message and in the history (executor.md §6.8). Pure.
 *
 * An output is a text of printable lines, without a last newline. */
#ifndef PCMK_AGENT_OUTPUT_H
#define PCMK_AGENT_OUTPUT_H

#include <glib.h>

#include "lib/common/xml/xml.h"

#define OUTPUT_LINES_MAX 8u
#define OUTPUT_LINE_MAX 300u /* bytes */
/* The controller knows more secrets than the executor, and must see them whole to mask them. */
#define OUTPUT_LINE_SENT_MAX 2000u
#define EXIT_REASON_PREFIX "ocf-exit-reason:"

/* Chooses among texts that are masked already, such as a log and the two streams; each may be NULL. Lines
 * that only repeat the exit reason (may be NULL) are left out. To g_free(); NULL: no line is left. */
char *output_choose(const char *const *texts, size_t count, const char *reason, size_t line_max);

/* The form in which it is sent and stored: one line of ASCII, which each version of Pacemaker passes on
 * unchanged. Both take and give NULL for none; to g_free(). */
char *output_escape(const char *output);
/* Whatever the text holds, the result is printable and bounded. */
char *output_unescape(const char *escaped, size_t line_max);

/* For an <lrm_rsc_op> that has its result and its date. NULL sets nothing. */
void output_to_history(xmlNode *op, const char *escaped);
/* Of the operation that the entry records, also if another entry of its history has it. Unescaped. */
char *output_of_history(const xmlNode *op);

#endif
