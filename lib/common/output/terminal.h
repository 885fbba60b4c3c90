/* Names in the CIB are chosen by whoever may write a part of it, and root reads them on a terminal. So all
 * that a tool prints to a terminal passes through printable(), which keeps only line breaks and tabs of the
 * control characters. A pipe or a file gets every byte, because programs read those. */
#ifndef PCMK_TERMINAL_H
#define PCMK_TERMINAL_H

#include <stdio.h>

/* To be called before anything is printed. Replaces stdout and stderr with their terminal_guarded(). */
void terminal_guard(void);
/* The file itself if it is no terminal. Otherwise a stream in its place, which has no fileno(). */
FILE *terminal_guarded(FILE *file);
/* Prints the tool's own escape sequences as they are. Names in the text must be printable() already. */
void terminal_steer(FILE *file, const char *text);

#endif
