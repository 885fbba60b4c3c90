/* Cluster options: one table of their names, types and defaults, from which every daemon and tool reads
 * them. Pure. */
#ifndef PCMK_CLUSTER_OPTIONS_H
#define PCMK_CLUSTER_OPTIONS_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stddef.h>

#include "lib/common/config/nvsets.h"
#include "lib/common/config/option_def.h"

enum option_daemon {
    OPTION_CIB_MANAGER = 1 << 0,
    OPTION_CONTROLLER = 1 << 1,
    OPTION_SCHEDULER = 1 << 2,
    OPTION_FENCER = 1 << 3,
};

enum option_flag {
    OPTION_ADVANCED = 1 << 0,
    OPTION_GENERATED = 1 << 1, /* the cluster writes it */
    OPTION_DEPRECATED = 1 << 2,
    OPTION_LISTED_AS_STRING = 1 << 3, /* a "select" whose values a daemon's metadata does not list */
    /* Where --list-options, which follows Pacemaker 3.0, differs from a daemon's metadata: */
    OPTION_COMMON_IN_LIST = 1 << 4, /* not advanced */
    OPTION_DEPRECATED_IN_LIST = 1 << 5,
    OPTION_NO_DEFAULT_IN_LIST = 1 << 6,
    OPTION_DEFAULT_UNUSED = 1 << 7, /* metadata and lists have upstream's default, but nothing applies it */
    OPTION_DEPRECATED_IN_XML = 1 << 8, /* since Pacemaker 3.0.2; the text still has it with the others */
};

/* It also describes the meta-attributes of resources and the parameters of fence devices. */
struct cluster_option {
    const char *name;
    const char *former_name; /* the only one that sbd and Pacemaker before 3.0.2 know; NULL: not renamed */
    const char *legacy_name; /* of Pacemaker 1; counts when neither of the others is set */
    /* The first version that knows name, one for each series that got it: "2.1.10, 3.0.1", or "Quorate 0.2".
     * NULL: Pacemaker 2.1.5 has it. */
    const char *since;
    const char *dropped_in; /* the first version of Pacemaker that no longer knows it; NULL: none */
    /* "boolean", "duration", "timeout", "integer", "nonnegative_integer", "score", "percentage", "select",
     * "version" or "string" */
    const char *type;
    const char *values;         /* of a "select", separated by ", " */
    const char *values_in_list; /* those that --list-options offers; NULL: all */
    const char *default_value;
    const char *default_in_3_0;       /* where cib_has_3_0_meaning(); NULL: the same */
    bool (*valid)(const char *value); /* NULL: what the type allows */
    unsigned listed_by;               /* the daemons that read it and have it in their metadata */
    unsigned also_read_by;
    unsigned flags;
    const char *short_desc, *long_desc;
};

extern const struct cluster_option cluster_options[];
extern const size_t cluster_options_count;

/* By its name or its former name; NULL when there is none. */
const struct cluster_option *cluster_option_find(const char *name);

/* The one reader of crm_config. A set counts while its rule passes. The set cib-bootstrap-options has
 * precedence, and then the higher score. */
void cluster_options_unpack(const xmlNode *crm_config, struct rule_context *ctx,
                            const struct nvset_sink *sink);

/* Where options are configured. */
struct option_source {
    const char *(*get)(const void *configured, const char *name); /* NULL when that name is not set */
    const void *configured;
    bool meaning_3_0; /* cib_has_3_0_meaning() */
};

/* The text under the newest of the option's names that is set, valid or not; NULL when none is. */
const char *cluster_option_configured(const struct cluster_option *option, const struct option_source *from);
/* The same as a program sees it that does not know the names of Pacemaker 3.0.2. */
const char *cluster_option_formerly(const struct cluster_option *option, const struct option_source *from);
/* What is configured, or the default. *invalid: a value that is not allowed and thus does not count, else
 * NULL. */
const char *cluster_option_value(const struct cluster_option *option, const struct option_source *from,
                                 const char **invalid);
/* The value that such a program acts on instead; NULL when it agrees. */
const char *cluster_option_misread(const struct cluster_option *option, const struct option_source *from);

/* cluster_option_configured() and cluster_option_formerly() in a whole CIB, which may be NULL, at that
 * moment. name: of the table. The text is the CIB's. */
const char *cluster_option_in(const xmlNode *cib, struct iso_now now, const char *name);
const char *cluster_option_formerly_in(const xmlNode *cib, struct iso_now now, const char *name);

/* Whether no-quorum-policy has a partition without quorum fence itself. */
bool quorum_policy_fences(const char *policy);

/* Whether the CIB belongs to Pacemaker 3.0 or later, by its schema or its feature set. That decides the five
 * rules in which a valid configuration has another meaning than before (scheduler input §4.3). */
bool cib_has_3_0_meaning(const xmlNode *cib);
/* Whether only its feature set gives the CIB that meaning, and a lower one could change what an element of
 * its configuration means. The default of concurrent-fencing does not count. */
bool cib_needs_3_0_mark(const xmlNode *cib);

/* An option as the metadata of a daemon has it, with the name and type of Pacemaker 2.1.5. */
struct option_def cluster_option_def(const struct cluster_option *option);
/* All that the metadata of a daemon lists; free with g_free(). */
struct option_def *cluster_options_listed(enum option_daemon daemon, size_t *n);

bool option_is_integer(const char *value); /* it begins with one, or is an infinity */
bool option_is_time(const char *value);

#endif
