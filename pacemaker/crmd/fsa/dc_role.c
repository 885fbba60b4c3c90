/* Taking over and releasing the role of the DC (controller.md §3.3). */
#include "pacemaker/crmd/fsa/fsa_private.h"

void act_dc_takeover(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    log_info("Taking over DC status for this partition");
    crmd_set_flag(c, F_THE_DC);
    fence_cleanup_execute(c);
    elect_take_over(c);
    options_read(c);
}

void act_dc_release(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    if (!crmd_has(c, F_THE_DC)) {
        return;
    }
    log_info("DC role released");
    crmd_clear_flag(c, F_THE_DC);
    sched_clear_expected(c);
}

void act_dc_released(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    bool leaves_busy = shutdown_is_escalated(c) && lrm_is_acting(c);

    if (is_shutting_down(c) && !leaves_busy) {
        xmlNode *update XML_AUTO = xml_new("status");
        peer_t *self = local_peer(c);

        expectation_step(self, ON_SHUTDOWN);
        if (node_state_add(c, update, self, UPDATE_EXPECTED, __func__)) {
            core_cib_call(c, "cib_modify", "status", update, CIB_QUORUM_OVERRIDE, NULL, NULL, NULL);
        }
    }
    FSA_INTERNAL(c, I_RELEASE_SUCCESS);
}

void act_join_final(struct crmd *c, const struct fsa_entry *entry)
{
    (void)entry;
    log_debug("Ensuring DC, quorum and node attributes are up to date");
    update_quorum(c, c->ops.cluster_quorate(c->arg), true);
    dc_version_join_done(c);
}
