/* What the files of analysis/advice share. */
#ifndef PE_ADVICE_PARTS_H
#define PE_ADVICE_PARTS_H

#include "analysis/advice/advice.h"
#include "analysis/diagnosis/fence_survey.h"
#include "analysis/diagnosis/remedy.h"
#include "analysis/plan/effects.h"
#include "lib/common/config/cluster_options.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "pengine/model/pe.h"
#include "stonithd/devices/cib_devices.h"

/* What a node has recorded of a resource. */
struct history {
    pe_rsc *rsc;
    const pe_node *node;
    const xmlNode *xml;
};

struct adviser {
    xmlNode *cib;
    pe_sched *s; /* NULL: see advice_input */
    const struct advice_host *host;
    GPtrArray *found;      /* struct advice */
    GHashTable *said;      /* their texts */
    GHashTable *silenced;  /* ID and ID:SUBJECT */
    GHashTable *metadata;  /* agent -> xmlNode, or NULL */
    GPtrArray *primitives; /* pe_rsc: the configured ones; of a clone, the first instance */
    GPtrArray *members;    /* pe_node: the cluster nodes */
    GArray *histories;     /* struct history, of those primitives */
    GStringChunk *texts;
    GPtrArray *remedies;
    foresight_t *foresight; /* NULL: no commands are offered */
};

/* ---- advice.c; the texts live as long as the adviser ---- */

/* kind: of kinds.c. remedy NULL: no command is known to be right. */
void advise(struct adviser *a, const char *kind, const char *subject, const struct remedy *remedy,
            const char *format, ...) G_GNUC_PRINTF(5, 6);
const char *words(struct adviser *a, const char *format, ...) G_GNUC_PRINTF(2, 3);
struct remedy *keep_remedy(struct adviser *a, const struct remedy *remedy); /* its texts are not copied */
#define cure(a, ...) keep_remedy((a), &(struct remedy){__VA_ARGS__})
/* One that is XML text, in which the arguments are escaped. */
struct remedy *edit(struct adviser *a, enum remedy_kind kind, const char *format, ...) G_GNUC_PRINTF(3, 4);
/* Gives the remedy that condition (remedy_condition()), and returns it. */
struct remedy *only_if(const char *condition, struct remedy *remedy);
/* For one that puts a setting into effect which has had none. That may be stonith-enabled=false. */
#define SETTING_IS_MEANT "this setting is meant to take effect"
struct remedy *renaming(struct adviser *a, const xmlNode *pair, const char *name);
struct remedy *deletion(struct adviser *a, const xmlNode *element);
const char *time_words(struct adviser *a, uint64_t ms);
bool schema_is_at_least(const struct adviser *a, const char *least); /* least: as in "3.7" */
const char *promoted_word(const struct adviser *a);                  /* as the CIB's schema spells the role */

/* ---- kinds.c ---- */

struct advice_kind {
    const char *name;
    enum advice_harm harm;
    const char *id; /* if it is only the harmful or harmless case of another kind; else NULL */
};
const struct advice_kind *advice_kind_named(const char *name);

/* ---- nearest.c ---- */

/* Finds the known name that a wrong one was probably meant to be. */
struct nearest {
    const char *wrong, *name; /* name NULL: none is near enough */
    unsigned distance;
};
void consider(struct nearest *n, const char *known);
/* For host names, which also differ by a domain. */
void consider_host(struct nearest *n, const char *known);

/* ---- resources.c ---- */

void collect_primitives(struct adviser *a); /* and their histories */
const char *configured_id(const pe_rsc *r);
const char *agent_of(struct adviser *a, const pe_rsc *r);
const xmlNode *metadata_of(struct adviser *a, const pe_rsc *r); /* NULL: not known */
bool is_storage(const pe_rsc *r); /* a file system or a volume, or a clone or group of nothing else */
/* False: location constraints keep it from that node. */
bool may_run_on(const struct adviser *a, const pe_rsc *r, const pe_node *n);

/* ---- locations.c ---- */

/* The attribute that a ping resource maintains; NULL for other resources. */
const char *ping_attribute(struct adviser *a, pe_rsc *r);

/* ---- one file for each subject ---- */

void advise_on_names(struct adviser *a);
/* place: as in "the meta-attribute priority of web". of_cluster: it is a cluster option. */
void advise_on_value(struct adviser *a, const xmlNode *pair, const struct cluster_option *option,
                     const char *subject, const char *place, bool of_cluster);
void advise_on_times_of_op(struct adviser *a, const xmlNode *op, const char *subject);
void advise_on_readings(struct adviser *a);
void advise_on_permissions(struct adviser *a);
void advise_on_parameters(struct adviser *a);
void advise_on_operations(struct adviser *a);
void advise_on_agents(struct adviser *a);
void advise_on_health(struct adviser *a);
void advise_on_locations(struct adviser *a);
void advise_on_dependencies(struct adviser *a);
void advise_on_fencing(struct adviser *a);
void advise_on_fencing_steps(struct adviser *a, fence_survey_t *survey);
void advise_on_guarantees(struct adviser *a);
void advise_on_roles(struct adviser *a);
void advise_on_leftovers(struct adviser *a);

#endif
