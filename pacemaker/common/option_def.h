/* What a cluster option is called, may be and is by default: one table for each daemon, from which it reads
 * its options and prints its metadata. Pure. */
#ifndef PCMK_OPTION_DEF_H
#define PCMK_OPTION_DEF_H

#include <stdbool.h>
#include <stddef.h>

struct option_def {
    const char *name, *old_name;
    const char *type;   /* "boolean", "time", "integer", "percentage", "select" or "string" */
    const char *values; /* of a "select", separated by ", " */
    const char *default_value;
    bool (*valid)(const char *value); /* NULL: what the type allows */
    const char *short_desc, *long_desc;
};

/* NULL when there is none of that name. */
const struct option_def *option_find(const struct option_def *defs, size_t n, const char *name);
/* Looks an option up by its name in what is configured; NULL when it is not set. */
typedef const char *(*option_get_fn)(const void *configured, const char *name);
/* What is configured under the new or the old name, or the default. *invalid: a value that is not allowed and
 * thus does not count, else NULL. */
const char *option_value(const struct option_def *def, option_get_fn get, const void *configured,
                         const char **invalid);
bool option_valid(const struct option_def *def, const char *value);
bool option_is_integer(const char *value); /* or an infinity */
bool option_is_time(const char *value);

/* Options that the scheduler and the controller read. Versions of clang-format disagree about them. */
/* clang-format off */
#define OPTION_NO_QUORUM_POLICY                                                                              \
    {                                                                                                        \
        "no-quorum-policy", "no_quorum_policy", "select", "stop, freeze, ignore, demote, suicide", "stop",   \
            NULL, "How a partition without quorum treats its resources",                                     \
            "With stop, it stops them. With freeze, it keeps those that run and starts no others. With "     \
            "demote, it demotes promoted instances and stops other resources. With suicide, it fences its "  \
            "own nodes. With ignore, it carries on, which risks split brain."                                \
    }
#define OPTION_SHUTDOWN_LOCK                                                                                 \
    {                                                                                                        \
        "shutdown-lock", NULL, "boolean", NULL, "false", NULL,                                               \
            "Make resources wait for a node that was shut down in order",                                    \
            "If true, what ran on that node stays stopped until it returns, so that a planned reboot "       \
            "moves nothing. The option shutdown-lock-limit bounds the wait. Resources of a node that "       \
            "fails are recovered as usual."                                                                  \
    }

#endif
