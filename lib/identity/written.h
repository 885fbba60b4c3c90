/* What a command prints is its result. When some of it could not be written, as on a full disk, the command
 * says so and ends with an error. Needs the C library only, since the programs of both stacks use it. */
#ifndef IDENTITY_WRITTEN_H
#define IDENTITY_WRITTEN_H

#include <stdbool.h>
#include <stdio.h>

/* To be called before anything is printed or opened. When the program ends, its exit status becomes failure
 * if something that it printed did not arrive. These two cases are no failure, as on upstream:
 *
 * - The reader has gone, as `head` does. SIGPIPE ends the program then, unless it is ignored.
 * - The caller has closed standard output. Scripts do that when they want only the status. */
void written_check_at_exit(int failure);
/* The same for a command that upstream lacks: it also fails if it prints to a closed standard output. A later
 * call of written_check_at_exit() changes nothing. */
void written_require_at_exit(int failure);
/* Closes a file that was printed to. If something is missing from it, that is reported, and the program will
 * end with the same failure. */
void written_close(FILE *file, const char *name);

#endif
