/* Asking systemd the same questions about some units, and about the units that the answers name. */
#ifndef PCMK_SERVICES_SYSTEMD_SURVEY_H
#define PCMK_SERVICES_SYSTEMD_SURVEY_H

#include "lib/services/systemd_unit.h"

#define SURVEY_QUESTIONS_MAX 10

typedef struct {
    unit_question_t questions[SURVEY_QUESTIONS_MAX + 1]; /* asked in this order, up to ASK_END */
    /* Whether the survey goes on from a unit to this related one. NULL: never. */
    bool (*follows)(const unit_t *from, const char *related);
} survey_plan_t;

typedef struct survey survey_t;

/* units has a unit_t for each name and then for each unit that was followed, or is NULL if systemd was not
 * reached. The function may free the survey; the units last until it returns. */
typedef void (*survey_done_fn)(const GPtrArray *units, void *arg);

/* names: at least one, and then NULL. Returns NULL if nothing can be sent now. */
survey_t *systemd_survey(const char *const *names, const survey_plan_t *plan, survey_done_fn done, void *arg);
void systemd_survey_free(survey_t *survey); /* also cancels it */

/* Whether a unit that a survey has followed is not down, or has a job. */
bool systemd_survey_found_busy(const GPtrArray *units);

#endif
