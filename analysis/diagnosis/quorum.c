/* Why a partition has no quorum: the CIB says only that, and the local corosync knows the rest. */
#include "analysis/diagnosis/parts.h"

/* With quorum, the cluster fences the nodes that are unclean. */
static const char *forcing_condition(pe_sched *s)
{
    g_autoptr(GPtrArray) unclean = g_ptr_array_new();

    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (s->stonith_enabled && s->nodes.v[i]->unclean && s->nodes.v[i]->type == PE_MEMBER) {
            g_ptr_array_add(unclean, (gpointer)s->nodes.v[i]->name);
        }
    }
    return pe_printf(
        s,
        "Only if you are sure that the missing nodes are off, since services could otherwise run "
        "twice%s",
        unclean->len > 0 ? pe_printf(s, " (this gets %s fenced)", list_text(s, unclean)) : "");
}

static void why_absent(struct inquiry *q, const struct diagnosis_quorum *quorum,
                       const struct diagnosis_peer *peer)
{
    if (peer->config_version != 0 && peer->config_version != quorum->config_version) {
        tell(q, (struct clause){WHY_CONFIG_VERSION, "config_version",
                                .says = pe_printf(q->s,
                                                  "the node %s last had config_version %llu in corosync.conf "
                                                  "and this node has %llu; corosync exits where it is lower",
                                                  peer->name, (unsigned long long)peer->config_version,
                                                  (unsigned long long)quorum->config_version)});
    } else if (peer->silent_links != NULL) {
        tell(q, (struct clause){WHY_LINK_DOWN, .value = peer->name, .detail = peer->silent_links});
    }
}

/* False: nothing shows that the missing nodes are alive. */
static bool why_unreachable(struct inquiry *q, const struct diagnosis_quorum *quorum)
{
    if (quorum->loopback != NULL) {
        tell(q, (struct clause){WHY_LOOPBACK_ADDRESS, .source = pe_strdup(q->s, quorum->loopback)});
    }
    if (quorum->rejects_packets) {
        tell(q, (struct clause){.why = WHY_OTHER_KEY});
    }
    return quorum->loopback != NULL || quorum->rejects_packets;
}

void why_quorum_is_missing(struct inquiry *q)
{
    const struct diagnosis_live *live = &q->d->live;
    const struct diagnosis_quorum *quorum = live->quorum != NULL ? live->quorum(live->arg) : NULL;

    if (quorum == NULL) {
        return;
    }
    /* To force quorum while the others may well be running would be a split brain. */
    bool others_alive = why_unreachable(q, quorum);

    if (quorum->waits_for_all) {
        tell(q, (struct clause){WHY_WAIT_FOR_ALL,
                                .detail = quorum->two_node ? ", which two_node implies" : NULL});
        if (!others_alive) {
            offer_outside(q, "To start the cluster, on each missing node", "systemctl", "start", "corosync",
                          "pacemaker");
            offer_outside(q, forcing_condition(q->s), "corosync-cmapctl", "-s", "quorum.cancel_wait_for_all",
                          "u8", "1");
        }
    }
    if (quorum->votes < quorum->needed) {
        tell(q, (struct clause){WHY_VOTES,
                                .says = pe_printf(q->s, "this partition has %u of %u votes and needs %u",
                                                  quorum->votes, quorum->expected, quorum->needed)});
        if (!others_alive && !quorum->waits_for_all && quorum->n_absent > 0) {
            offer_outside(q, "If missing nodes were shut down, on each of them", "systemctl", "start",
                          "corosync", "pacemaker");
        }
        if (!others_alive && !quorum->device_silent) {
            offer_outside(q, forcing_condition(q->s), "corosync-quorumtool", "-e",
                          pe_printf(q->s, "%u", quorum->votes));
        }
    }
    if (quorum->device_silent) {
        tell(q, (struct clause){.why = WHY_QUORUM_DEVICE});
    }
    for (size_t i = 0; i < quorum->n_absent; i++) {
        why_absent(q, quorum, &quorum->absent[i]);
    }
}

void why_no_quorum(struct inquiry *q)
{
    tell(q, (struct clause){WHY_NO_QUORUM, .value = pe_option(q->s, "no-quorum-policy")});
    why_quorum_is_missing(q);
}
