/* The top of the core: the state machine and the dispatch of events, which may call every part. */
#ifndef PCMK_CRMD_FSA_PRIVATE_H
#define PCMK_CRMD_FSA_PRIVATE_H

#ifdef PCMK_CRMD_ONE_PART
#error "A file sees the private header of its own part only"
#endif
#define PCMK_CRMD_ONE_PART

#include "pacemaker/crmd/executor/executor.h"
#include "pacemaker/crmd/join/join.h"
#include "pacemaker/crmd/membership/membership.h"
#include "pacemaker/crmd/remote/remote.h"
#include "pacemaker/crmd/transition/transition.h"
#include "pacemaker/crmd/watchdog/watchdog.h"

struct machine {
    bool in_fsa;
    unsigned wait_count; /* attempts to reach the CIB manager or the executor */
    unsigned election_pops;
    bool hello_under_way; /* this node's own has not come back yet */
};

/* ---- control.c ---- */
void act_startup(struct crmd *c, const struct fsa_entry *entry);
void act_cib_start(struct crmd *c, const struct fsa_entry *entry);
void act_cib_stop(struct crmd *c, const struct fsa_entry *entry);
void act_ha_connect(struct crmd *c, const struct fsa_entry *entry);
void act_ha_disconnect(struct crmd *c, const struct fsa_entry *entry);
void act_lrm_connect(struct crmd *c, const struct fsa_entry *entry);
void act_lrm_disconnect(struct crmd *c, const struct fsa_entry *entry);
void act_started(struct crmd *c, const struct fsa_entry *entry);
void act_stop(struct crmd *c, const struct fsa_entry *entry);
void act_shutdown(struct crmd *c, const struct fsa_entry *entry);
void act_shutdown_req(struct crmd *c, const struct fsa_entry *entry);
void act_exit_0(struct crmd *c, const struct fsa_entry *entry);
void act_exit_1(struct crmd *c, const struct fsa_entry *entry);
void act_recover(struct crmd *c, const struct fsa_entry *entry);
void act_dc_timer_start(struct crmd *c, const struct fsa_entry *entry);

/* ---- dc_role.c ---- */
void act_dc_takeover(struct crmd *c, const struct fsa_entry *entry);
void act_dc_release(struct crmd *c, const struct fsa_entry *entry);
void act_dc_released(struct crmd *c, const struct fsa_entry *entry);
void act_join_final(struct crmd *c, const struct fsa_entry *entry);

/* ---- configuration.c ---- */
void act_read_config(struct crmd *c, const struct fsa_entry *entry);
void options_read(struct crmd *c);

/* ---- messages.c ---- */
void act_route(struct crmd *c, const struct fsa_entry *entry);
void relay_answer(struct crmd *c, xmlNode *msg); /* an lrm_answer_fn */

/* ---- peer_events.c ---- */
void update_quorum(struct crmd *c, bool quorate, bool force);
void peer_changed(peers_t *peers, enum peer_change what, peer_t *peer, enum peer_state old_state,
                  uint32_t old_processes, void *arg);

#endif
