/* Who can fence whom in the scheduler's model of a cluster. The fencer's rehearsal decides; this tells it
 * which nodes are there, and keeps its answers. Nothing is read before the first question. Pure. */
#ifndef PE_FENCE_SURVEY_H
#define PE_FENCE_SURVEY_H

#include <glib.h>

#include "pengine/pengine.h"
#include "stonithd/fencer/rehearse.h"

typedef struct fence_survey fence_survey_t;

/* With the nodes and the DC of the status. */
fence_survey_t *fence_survey_new(pe_sched *s);
/* As if all cluster nodes were online, and any were the DC. metadata may be NULL. */
fence_survey_t *fence_survey_as_configured(pe_sched *s, fence_metadata_fn metadata, void *arg);
void fence_survey_free(fence_survey_t *survey);
const rehearser_t *fence_survey_rehearser(fence_survey_t *survey);

enum fence_agents {
    AGENTS_WORK,
    AGENTS_AS_RECORDED, /* they work unless the status shows that their device has failed */
    AGENTS_ONLY_LISTED, /* they know no target that the configuration does not name */
    AGENTS_FAIL,
};

struct fence_request {
    const char *target;
    const char *const *lost; /* nodes that are gone, besides those that the status shows so */
    size_t n_lost;
    enum fence_agents agents;
    bool allow_suicide;      /* as in fence_question_t */
    const char *only_device; /* likewise */
};

/* The answers are the survey's. */
const fence_answer_t *fence_ask(fence_survey_t *survey, const struct fence_request *request);
const fence_answer_t *fence_ask_if_lost(fence_survey_t *survey, const char *target, enum fence_agents agents);

/* Why the node could not be fenced if it were lost now, although fencing is on: a clause that lives as long
 * as the survey. NULL: it could, or it needs no device, or no other cluster node is there to fence it. */
const char *fence_why_unprotected(fence_survey_t *survey, const pe_node *n);
/* A device that is meant for the target, but that no fencer uses because of its target-role; or NULL. */
const pe_rsc *fence_disabled_device(fence_survey_t *survey, const char *target);

/* The devices (shared_device_t) that the host lists and levels assign to the target, for describing them.
 * also_flawed: with those that no fencer uses. The array is the caller's. */
GPtrArray *fence_devices_for(fence_survey_t *survey, const char *target, bool also_flawed);
/* The ids of those without a flaw, each once. The array is the caller's. */
GPtrArray *fence_device_names(fence_survey_t *survey, const char *target);
/* Whether each of them has the target in its host list or map. */
bool fence_devices_all_name(fence_survey_t *survey, const char *target);

#endif
