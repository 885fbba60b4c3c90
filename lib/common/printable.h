/* Text from agents and users that can neither break a line nor steer a terminal. Pure. */
#ifndef PCMK_PRINTABLE_H
#define PCMK_PRINTABLE_H

#include <stdbool.h>
#include <stddef.h>

/* Whether it is valid UTF-8 whose only control characters are among those kept, such as "\t\n". */
bool is_printable(const char *text, const char *kept);
/* With a blank for each other control character, and U+FFFD for each invalid byte. To g_free(). */
char *printable(const char *text, const char *kept);
/* At most so many characters of valid UTF-8, with a space for each that does not print. To g_free(). */
char *printable_line(const char *text, unsigned characters);
/* The length of the longest beginning of valid UTF-8 that has whole characters and at most so many bytes. */
size_t printable_cut(const char *text, size_t most);

#endif
