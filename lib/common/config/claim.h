/* Claims in the CIB's status, as the controller and the scheduler both read them (doc/design/claims.md):
 *
 *   <claims dc="1"><claim id=".." rsc="db" node="b" transition="412" [role="Promoted"] [from="a"]/></claims>
 *
 * One with released="true" counts no more. It stays for a while, so that no older copy revives it. */
#ifndef PCMK_CLAIM_H
#define PCMK_CLAIM_H

#include <glib.h>

#include "lib/common/config/history_entry.h"
#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

/* The scheduler alone interprets a claim's rsc, and reports in its graph where that is out of date:
 *
 *   <misnamed_claim id=".." rsc="db:0" node="b" [name="db"]/>
 *
 * Evidence for that claim comes under the other name. Without one, it names nothing any more. */
#define CLAIM_MISNAMED "misnamed_claim"

/* What the release of a claim for a promotion leaves among the claims, for as long as the status lasts:
 *
 *   <was_promoted id=".." rsc="db" node="b"/> */
#define CLAIM_WAS_PROMOTED "was_promoted"

/* A boolean attribute of a synapse: its action is not to be claimed while it still waits for others. */
#define CLAIM_WHEN_READY "claim-when-ready"

/* An attribute of a synapse with the probe for a claim: for how many milliseconds it may be queued behind an
 * operation of its resource that the DC does not know of. The DC waits that much longer for its result,
 * unless it has something else to decide. */
#define CLAIM_PROBE_QUEUED "may-be-queued"

/* A boolean attribute of a synapse with a fencing that only claims call for. Only the claimed resources wait
 * for that fencing, so its failure must not abort the transition. */
#define CLAIM_ONLY_FENCING "for-claims-only"

/* NULL: there are none, or a DC that does not keep them has taken over since they were written. */
static inline xmlNode *claims_of(const xmlNode *cib)
{
    xmlNode *claims = xml_first(xml_first(cib, "status"), "claims");

    return claims != NULL && same_text(xml_get(claims, "dc"), xml_get(cib, "dc-uuid")) ? claims : NULL;
}

static inline bool claim_is_valid(const xmlNode *claim)
{
    return xml_id(claim) != NULL && xml_get(claim, "rsc") != NULL && xml_get(claim, "node") != NULL;
}

static inline bool claim_is_released(const xmlNode *claim)
{
    return xml_get_true(claim, "released");
}

static inline bool claim_counts(const xmlNode *claim)
{
    return claim_is_valid(claim) && !claim_is_released(claim);
}

static inline bool claim_is_for_promotion(const xmlNode *claim)
{
    return same_text(xml_get(claim, "role"), "Promoted");
}

/* Whether an entry of a migration's source shows that the migration of that transition has ended. An executor
 * runs one operation of a resource at a time, so its answer to any later request does. */
static inline bool claim_migration_ended(struct history_entry entry, int transition)
{
    bool from_executor = entry.status == EXEC_DONE ||
                         ((entry.status == EXEC_TIMEOUT || entry.status == EXEC_ERROR) && entry.call_id > 0);

    return from_executor && entry.interval_ms == 0 &&
           (entry.transition > transition ||
            (entry.transition == transition && entry.task == TASK_MIGRATE_TO));
}

#endif
