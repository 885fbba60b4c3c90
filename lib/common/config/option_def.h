/* A parameter as the metadata of a daemon describes it. */
#ifndef PCMK_OPTION_DEF_H
#define PCMK_OPTION_DEF_H

struct option_def {
    const char *name;
    const char *type;   /* "boolean", "time", "integer", "percentage", "select" or "string" */
    const char *values; /* of a "select", separated by ", " */
    const char *default_value;
    const char *mark; /* printed before short_desc; may be NULL */
    const char *short_desc, *long_desc;
};

#endif
