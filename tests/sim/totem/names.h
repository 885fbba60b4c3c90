/* Both simulators name their scenarios SUBJECT/CASE. */
#ifndef TESTS_SIM_NAMES_H
#define TESTS_SIM_NAMES_H

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* wanted: the name of a scenario or of a subject; NULL selects all. */
static inline bool name_is_selected(const char *name, const char *wanted)
{
    size_t length = wanted != NULL ? strlen(wanted) : 0;

    return wanted == NULL || (strncmp(name, wanted, length) == 0 && strcspn(name + length, "/") == 0);
}

/* A line of --list. */
static inline void name_list(const char *name, const char *description)
{
    printf("%-36s %s\n", name, description);
}

static inline _Noreturn void name_refuse(const char *program, const char *wanted)
{
    fprintf(stderr, "%s: no scenario or subject is named '%s'; --list prints the names\n", program, wanted);
    exit(2);
}

#endif
