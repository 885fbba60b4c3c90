/* The agents and parameters with which each resource may be active on this node (doc/design/values.md). An
 * agent finds its service by these values, so the configuration of today may not find what was started
 * yesterday. This is only the memory; search.h says how operations use it. */
#ifndef LRMD_VALUE_SETS_H
#define LRMD_VALUE_SETS_H

#include <stdbool.h>
#include <glib.h>
#include <libxml/tree.h>

static constexpr unsigned VALUE_SETS_MAX = 16; /* of one resource; each costs a call of the agent */

struct lrmd_agent {
    const char *standard, *provider, *type; /* provider NULL when the class has none */
};

/* What is known of a service with one set of values, from the weakest to the strongest. */
enum evidence : unsigned char {
    SET_ASKED,     /* nothing: they are only the values of a request */
    SET_REFUSED,   /* the agent's start has called them invalid */
    SET_TRIED,     /* a start has begun, and has not succeeded */
    SET_SUSPECTED, /* a monitor that looked for the service has failed */
    SET_FOUND,     /* a monitor has found the service */
    SET_PROVEN,    /* a start, a live migration or a reload has succeeded */
};

/* Reference-counted. Only the evidence changes. */
struct value_set {
    struct lrmd_agent agent;
    GHashTable *params; /* of the operation that brought the set, with its meta-attributes */
    char *digest;       /* of the agent and the instance parameters */
    long long since_ms; /* when that operation ran, by the clock that counts from the boot */
    enum evidence evidence;
};

struct value_set *value_set_new(struct lrmd_agent agent, GHashTable *params, long long now_ms);
struct value_set *value_set_ref(struct value_set *set);
void value_set_unref(void *set); /* NULL is allowed */
bool value_set_equal(const struct value_set *a, const struct value_set *b);
bool value_set_is_empty(const struct value_set *set); /* it has no instance parameter */
bool same_agent(struct lrmd_agent a, struct lrmd_agent b);
/* The instance parameters of the set, with the meta-attributes of a request. The caller's. */
GHashTable *value_set_params(const struct value_set *set, GHashTable *request);

/* What is remembered of one resource. It exists only while it has a set. */
struct remembered {
    char *id;
    GPtrArray *sets;            /* struct value_set, the strongest evidence first */
    struct value_set *replaced; /* the proven set whose place a probe has taken; or NULL */
    bool is_released;           /* it was cleaned up, and has had no operation since */
};

typedef struct value_store value_store_t;
/* Saves the record of a resource for the next executor. A record of NULL deletes it. */
typedef void (*value_store_save_fn)(void *arg, const char *rsc_id, const xmlNode *record);

value_store_t *value_store_new(value_store_save_fn save, void *arg);
void value_store_free(value_store_t *store);
int value_store_load(value_store_t *store, const xmlNode *record); /* 0 or -EBADMSG */
const struct remembered *value_store_find(const value_store_t *store, const char *rsc_id);
/* The remembered set that equals this one, or NULL. */
struct value_set *value_store_equal(const value_store_t *store, const char *rsc_id,
                                    const struct value_set *set);

/* Adds the set, or gives its equal that evidence. Beside a proven set, the others count only as tried. */
void value_store_note(value_store_t *store, const char *rsc_id, struct value_set *set,
                      enum evidence evidence);
/* The service runs with that set, and so with no other of its agent. */
void value_store_reloaded(value_store_t *store, const char *rsc_id, struct value_set *set);
/* A probe has found the service with that set, which replaces all others. */
void value_store_probed(value_store_t *store, const char *rsc_id, struct value_set *set);
void value_store_drop(value_store_t *store, const char *rsc_id, const struct value_set *set);

void value_store_set_released(value_store_t *store, const char *rsc_id, bool is_released);
/* The sorted IDs of the resources that are neither released nor may have been renamed. */
GPtrArray *value_store_reportable(const value_store_t *store);

#endif
