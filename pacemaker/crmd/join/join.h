/* The join, on a member and on the DC. It stands above the other parts because it carries their state: the
 * operation history, claims, and the hosts of remote nodes. */
#ifndef PCMK_CRMD_JOIN_H
#define PCMK_CRMD_JOIN_H

#include "pacemaker/crmd/base/base.h"

struct join *join_new(void);
void join_free(struct join *join);
bool feature_set_ok(const char *dc, const char *joiner);

/* ---- on a member ---- */
void act_join_query(struct crmd *c, const struct fsa_entry *entry);
void act_join_announce(struct crmd *c, const struct fsa_entry *entry);
void act_join_request(struct crmd *c, const struct fsa_entry *entry);
void act_join_result(struct crmd *c, const struct fsa_entry *entry);
void join_query_now(struct crmd *c);

/* ---- on the DC ---- */
void act_join_offer_all(struct crmd *c, const struct fsa_entry *entry);
void act_join_offer_one(struct crmd *c, const struct fsa_entry *entry);
void act_join_process_req(struct crmd *c, const struct fsa_entry *entry);
void act_join_finalize(struct crmd *c, const struct fsa_entry *entry);
void act_join_process_ack(struct crmd *c, const struct fsa_entry *entry);
bool join_check(struct crmd *c, const char *source);
void join_count_check(struct crmd *c);
void join_log_unfinished(struct crmd *c);
void join_sync_retry(struct crmd *c);

#endif
