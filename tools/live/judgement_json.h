/* The judgement in JSON, as `quorate status --json` prints it and the web view gets it (quorate(8)). */
#ifndef TOOLS_JUDGEMENT_JSON_H
#define TOOLS_JUDGEMENT_JSON_H

#include <jansson.h>

#include "analysis/diagnosis/judgement.h"

/* Its arrays "services" and "nodes" have the order of the judgement's. The caller's. */
json_t *judgement_json(diagnosis_t *d, const judgement_t *j);
json_t *judgement_service_json(diagnosis_t *d, const judgement_t *j, const struct judged_service *service);
json_t *judgement_node_json(const struct judged_node *judged);

#endif
