/* One operation from request to result: permission, working copy, execution, guards, versions, patch,
 * validation (cib.md §3.4). Pure; what it needs from outside comes through struct cib_env. */
#ifndef CIB_PERFORM_H
#define CIB_PERFORM_H

#include "cib/document/ops.h"
#include "lib/common/iso8601.h"

/* The world as operations see it. All hooks but arg may be NULL. */
struct cib_env {
    void *arg;
    /* 0 or -PCMK_ERR_SCHEMA_VALIDATION; may set validate-with of a tree without it. */
    int (*validate)(void *arg, xmlNode *cib);
    /* Upgrade cib in place, or put the result into *fresh, up to schema max (NULL = latest): 0,
     * -PCMK_ERR_SCHEMA_UNCHANGED, -PCMK_ERR_SCHEMA_VALIDATION, -PCMK_ERR_TRANSFORM_FAILED. */
    int (*upgrade)(void *arg, xmlNode *cib, const char *max, xmlNode **fresh);
    /* Is the schema of that name at least the other one? */
    bool (*schema_at_least)(void *arg, const char *name, const char *least);
    /* The answer to cib_schemas for one who has that schema; NULL: it is no schema's name. */
    xmlNode *(*schemas_after)(const char *name, const char *in_use);
    /* The schema that this node's sbd cannot read, or NULL. */
    const char *(*unreadable_schema)(void);
    /* ctime() text of now without newline. */
    void (*time_text)(void *arg, char *out, size_t size);
    long long (*monotonic_seconds)(void *arg);
    /* For rules with dates. NULL: it is always 1970. */
    struct iso_now (*rule_time)(void *arg);
    /* Is user a supplementary member of group? */
    bool (*user_in_group)(void *arg, const char *user, const char *group);
    bool only_sends_output;     /* nobody looks into what a query gives: see xml_copy_written() */
    long long last_digest;      /* when a patch last got a digest, monotonic seconds; 0 = never */
};

/* What cib sets that cluster option to at present; NULL: nothing. */
const char *cib_env_option(const struct cib_env *env, const xmlNode *cib, const char *name);

struct cib_change {
    const char *op, *section;
    uint32_t options;
    const char *user;           /* NULL, "" = nobody in particular: no access control */
    bool limited;               /* acl_applies(), as cib_perform() finds when it begins */
    bool privileged;            /* may execute privileged operations */
    bool count_versions;        /* false for synchronisation between daemons */
    bool in_file;               /* no cluster has to follow its feature set */
    bool keeps_comments;        /* no copy belongs to a Pacemaker that turns created comments into elements */
    const xmlNode *message;     /* the request; NULL for none */
    const xmlNode *input;
    const char *origin, *client;    /* for update-origin and update-client */
    const char *upstream_features;  /* the lowest of the members that run upstream; NULL: there is none */
    id_index_t *index;          /* the caller's, to keep between operations on its document; or NULL */
};

struct cib_result {
    int rc;
    xmlNode *cib;               /* the tree after the operation, owned by the caller; NULL when unchanged */
    bool in_place;              /* the current tree itself was edited */
    xmlNode *before;            /* then: its former root and configuration, if that could change; owned */
    bool status_only;           /* no other section can have changed */
    xmlNode *output, *patch;    /* owned by the caller; may be NULL */
    bool config_changed;
};

/* Execute a query or change on current. The caller decides what to do with the new tree (dry runs
 * included). */
void cib_perform(struct cib_env *env, const struct cib_change *change, xmlNode *current,
                 struct cib_result *result);
void cib_result_clear(struct cib_result *result);

#endif
