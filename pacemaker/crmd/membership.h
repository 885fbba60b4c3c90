/* Peers, the election of the DC and the join: what the controller's other files may ask of them. */
#ifndef PCMK_CRMD_MEMBERSHIP_H
#define PCMK_CRMD_MEMBERSHIP_H

#include "pacemaker/crmd/private.h"

/* Phases of a peer's join (peer_t.join_phase). */
enum join_phase {
    JOIN_NACK = -1,
    JOIN_NONE = 0,
    JOIN_WELCOMED = 1,
    JOIN_INTEGRATED = 2,
    JOIN_FINALIZED = 3,
    JOIN_CONFIRMED = 4,
};

/* Parts of node_state to write (§2.5). */
enum node_update {
    UPDATE_CLUSTER = 0x10,
    UPDATE_PEER = 0x20,
    UPDATE_JOIN = 0x40,
    UPDATE_EXPECTED = 0x100,
    UPDATE_ALL = UPDATE_CLUSTER | UPDATE_PEER | UPDATE_JOIN | UPDATE_EXPECTED,
};

/* ---- membership.c ---- */
xmlNode *node_state_add(struct crmd *c, xmlNode *parent, const peer_t *peer, unsigned flags,
                        const char *source);
void write_node_states(struct crmd *c, unsigned flags, const char *source);
void write_nodes(struct crmd *c);
void update_quorum(struct crmd *c, bool quorate, bool force);
void erase_lost_attributes(struct crmd *c);
void peer_changed(peers_t *peers, enum peer_change what, peer_t *peer, enum peer_state old_state,
                  uint32_t old_processes, void *arg);
/* How long the next decision is to wait for a controller that may return at once; 0: not at all. */
unsigned missing_controller_wait_ms(struct crmd *c);
void refresh_node_caches(struct crmd *c, xmlNode *cib);
/* A node may be lost while there is no DC: one whose controller started later never saw it, and the CIB still
 * has it as a member. */
void correct_unseen_states(struct crmd *c, xmlNode *cib);
/* Those that came to a part without quorum: the part that has it may take them for down, and free to be
 * replaced. */
void mark_late_nodes(struct crmd *c, xmlNode *cib);
bool node_known(const struct crmd *c, const char *name);
void set_expected(struct crmd *c, peer_t *peer, const char *expected);
void expect_to_leave(struct crmd *c, peer_t *peer); /* it asked for that */
void set_dc(struct crmd *c, const char *name, const char *version);
bool accept_dc(struct crmd *c, const xmlNode *msg); /* false: refuse the message (§3.6) */
const char *peer_state_text(const peer_t *peer);
peer_t *local_peer(struct crmd *c);
const char *node_uuid(struct crmd *c, const char *name); /* NULL when unknown */

/* ---- dc_version.c ---- */
void dc_version_introduce(xmlNode *confirmation);
void dc_version_node_joined(struct crmd *c, const char *name, const xmlNode *confirmation);
void dc_version_takeover(struct crmd *c);
void dc_version_join_done(struct crmd *c);

/* ---- generations.c ---- */
void generations_note_request(struct crmd *c, const char *name, const xmlNode *request);
void generations_peer_left(struct crmd *c, const char *name);
/* DC: the lowest feature set among the nodes that it has taken in. */
const char *generations_oldest(struct crmd *c);
/* DC: that node's CIB cannot be used here. A foreign node is refused for it until it leaves. */
void generations_refuse_cib(struct crmd *c, const char *name);
bool generations_cib_refused(const struct crmd *c, const char *name);
/* The change of the CIB's feature set that nodes down to limit need; NULL when there is none. */
xmlNode *generations_mark_change(const xmlNode *cib, const char *limit, bool as_dc);

/* ---- node_times.c ---- */
void node_times_note(struct crmd *c, peer_t *peer);
/* Sets in_ccm and crmd, as flags ask, in the form that the DC reads. */
void node_times_write(struct crmd *c, xmlNode *state, const peer_t *peer, unsigned flags);
/* DC: brings in_ccm and crmd into its own form, in the scheduler's input and in the CIB. */
void node_times_convert(struct crmd *c, xmlNode *cib);
void node_pending_review(struct crmd *c);
void node_pending_expired(struct crmd *c);

/* ---- join_sync.c ---- */
void join_sync(struct crmd *c, const char *source); /* then join_welcome() */
void join_sync_retry(struct crmd *c);

/* ---- join ---- */
void join_welcome(struct crmd *c);
int join_generation_compare(const xmlNode *a, const xmlNode *b);
bool join_phase_set(struct crmd *c, peer_t *peer, int phase, const char *why);
unsigned join_count(struct crmd *c, int phase);
bool join_check(struct crmd *c, const char *source);
const char *join_phase_text(int phase);
void join_log_unfinished(struct crmd *c);
void join_count_check(struct crmd *c);
void apply_start_state(struct crmd *c, const char *remote, const char *wanted); /* NULL: this node */
bool feature_set_ok(const char *dc, const char *joiner);

/* ---- elect.c ---- */
void elect_init(struct crmd *c);
void elect_local_secondary(struct crmd *c);
void elect_announced(struct crmd *c, const char *name); /* that node has no DC */
void elect_if_complete(struct crmd *c);

#endif
