/* What corosync, the peers, the fencer and the scheduler do to the one controller of solo.h. */
#include "tests/unit/pacemaker/crmd/solo.h"

#define DUMMY "class='ocf' provider='pacemaker' type='Dummy'"

xmlNode *parsed(const char *xml)
{
    xmlNode *root = xml_parse_strict(xml, strlen(xml), NULL);

    assert_non_null(root);
    return root;
}

void set_option(const char *name, const char *value)
{
    cib_modify("crm_config", text("<cluster_property_set id='cib-bootstrap-options'>"
                                  "<nvpair id='%s' name='%s' value='%s'/></cluster_property_set>",
                                  name, name, value));
}

void add_resource(const char *id)
{
    cib_modify("resources", text("<primitive id='%s' " DUMMY "/>", id));
}

void change_configuration(void)
{
    set_option("changed-at", xml_get(solo.cib, "epoch"));
}

static void set_default(xmlNode *msg, const char *name, const char *value)
{
    if (xml_get(msg, name) == NULL) {
        xml_set(msg, name, value);
    }
}

void client_asks(const char *task, const char *attributes, const char *data)
{
    XML_AUTO xmlNode *msg =
        parsed(text("<m t='crmd' subt='request' reference='r' crm_task='%s' %s><crm_xml>%s</crm_xml></m>",
                    task, attributes, data));

    set_default(msg, "crm_sys_to", "crmd");
    crmd_ipc_request(solo.core, "client", msg);
    settle();
}

void client_asks_about_r(const char *task, const char *node)
{
    client_asks(task, text("crm_host_to='%s' crm_user='root'", node),
                text("<rsc_op on_node='%s' transition-key='1:0:0:x'><primitive id='r' " DUMMY
                     "/><attributes/></rsc_op>",
                     node));
}

/* ---- membership ---- */

peer_t *peer(unsigned id)
{
    return peers_get(solo.peers, id, text("node%u", id));
}

void new_ring(void)
{
    crmd_quorum(solo.core, !solo.lacks_quorum, ++solo.ring);
    settle();
}

static void add_member(unsigned id)
{
    peers_set_state(solo.peers, peer(id), PEER_MEMBER, 0, 0);
    peers_set_processes(solo.peers, peer(id), PEER_PROC_CPG);
}

void node_comes(unsigned id)
{
    add_member(id);
    new_ring();
}

void node_leaves(unsigned id)
{
    peers_set_processes(solo.peers, peer(id), 0);
    peers_set_state(solo.peers, peer(id), PEER_LOST, 0, WALL_START);
    new_ring();
}

void node_vanishes(unsigned id)
{
    departure_step(peer(id), ON_PROCESS_VANISHED);
    node_leaves(id);
}

void node_returns(unsigned id)
{
    peer(id)->life++;
    node_comes(id);
}

void add_remote_node(void)
{
    cib_modify("status", "<node_state id='far' uname='far' remote_node='true' in_ccm='true'/>");
    hear(2, "remote_state", "id='far' in_ccm='true' connection_host='node2'", "");
}

/* ---- messages ---- */

void hear(unsigned from, const char *task, const char *attributes, const char *children)
{
    XML_AUTO xmlNode *msg = parsed(
        text("<m t='crmd' subt='request' reference='r' crm_task='%s' %s>%s</m>", task, attributes, children));

    set_default(msg, "version", CRM_FEATURE_SET);
    set_default(msg, "crm_sys_to", strstr("join_announce join_request join_confirm", task) ? "dc" : "crmd");
    set_default(msg, "crm_sys_from", strstr("join_offer join_ack_nack", task) ? "dc" : "crmd");
    crmd_cluster_message(solo.core, text("node%u", from), msg);
    settle();
}

void hear_vote(unsigned from, int cpu_s)
{
    hear(from, "vote",
         text("election-owner='%u' election-id='1' election-age-sec='%d' election-age-nano-sec='0'", from,
              cpu_s),
         "");
}

void hear_offer(unsigned from, const char *attributes)
{
    hear(from, "join_offer", text("join_id='%d' crm_feature_set='3.16.1' %s", ++solo.round, attributes), "");
}

void hear_welcome(unsigned from, const char *attributes)
{
    hear(from, "join_ack_nack", text("join_id='%d' join_ack_nack='true' %s", solo.round, attributes), "");
}

void hear_request(unsigned from, int epoch)
{
    hear(from, "join_request", text("join_id='%d' crm_feature_set='3.16.1'", solo.round),
         text("<crm_xml><generation_tuple crm_feature_set='3.16.1' admin_epoch='0' epoch='%d' "
              "num_updates='0'/></crm_xml>",
              epoch));
}

void hear_confirmation(unsigned from, const char *children)
{
    hear(from, "join_confirm", text("join_id='%d'", solo.round),
         text("<crm_xml><node_state id='%u' uname='node%u'><lrm id='%u'/></node_state></crm_xml>%s", from,
              from, from, children));
}

void hear_of_fencing(struct crmd_fence_event event)
{
    event.action = text_or(event.action, "reboot");
    event.client = text_or(event.client, "stonith_admin.7");
    event.origin = text_or(event.origin, "node2");
    crmd_fence_notify(solo.core, &event);
    settle();
}

void fencer_answers(int exit_status, int status)
{
    crmd_fence_result(solo.core, solo.fence_call, exit_status, status, NULL);
    settle();
}

/* ---- where scenarios begin ---- */

void start_with(struct crmd_settings settings)
{
    create(settings);
    settle();
    add_member(1);
    add_member(2);
    node_comes(3);
    assert_state("S_PENDING");
}

void win_election(void)
{
    if (solo.timers[CRMD_TIMER_ELECTION] == 0) {
        hear_vote(peer_active(peer(2)) ? 2 : 3, 0);
    }
    expire(CRMD_TIMER_ELECTION);
    assert_true(crmd_is_dc(solo.core));
}

void complete_join(void)
{
    for (unsigned id = 2; id <= 3; id++) {
        if (peer_active(peer(id))) {
            hear_request(id, 1);
        }
    }
    for (unsigned id = 2; id <= 3; id++) {
        if (peer_active(peer(id))) {
            hear_confirmation(id, "");
        }
    }
}

void take_over(void)
{
    win_election();
    complete_join();
}

void join_node(unsigned id)
{
    hear_request(id, 1);
    hear_confirmation(id, "");
}

void begin_pending(void)
{
    start_with((struct crmd_settings){.first_life = true});
}

void begin_member(void)
{
    begin_pending();
    hear_offer(2, AS_QUORATE);
    hear_welcome(2, "keeps-claims='true'");
    assert_state("S_NOT_DC");
    forget();
}

void begin_elected(void)
{
    begin_pending();
    win_election();
    assert_state("S_INTEGRATION");
}

void begin_dc(void)
{
    begin_elected();
    complete_join();
    assert_state("S_IDLE");
    forget();
}

void begin_connected(void)
{
    begin_dc();
    carry_out("start", "node1", CONNECTION);
}

/* ---- graphs and results ---- */

static int planned_count;

static const char *uuid_of(const char *node)
{
    return node != nullptr && g_str_has_prefix(node, "node") ? node + strlen("node") : node;
}

void plan_op(struct op op)
{
    op.action = ++planned_count;
    op.rsc = text_or(op.rsc, "r");
    assert_true(op.action < (int)G_N_ELEMENTS(solo.planned));
    solo.planned[op.action] = op;
}

static const char *action_text(const struct op *op)
{
    bool fences = same_text(op->task, "stonith");
    const char *element = text_or(op->element, fences ? "crm_event" : "rsc_op");
    const char *key =
        text("%s_%s_%d", op->rsc, same_text(op->task, "cancel") ? "monitor" : op->task, op->interval);
    bool is_of_node = fences || same_text(op->task, "do_shutdown");
    const char *downs = is_of_node ? op->node : op->downs;
    const char *object =
        text("%s%s", is_of_node ? "" : text("<primitive id='%s' %s/>", op->rsc, text_or(op->agent, DUMMY)),
             downs != NULL ? text("<downed><node id='%s'/></downed>", uuid_of(downs)) : "");
    const char *meta = text_or(op->meta, fences ? "CRM_meta_stonith_action='reboot'" : "");

    return text("<%s id='%d' operation='%s' operation_key='%s' on_node='%s' on_node_uuid='%s' %s>"
                "%s<attributes crm_feature_set='3.16.1' CRM_meta_timeout='20000' "
                "CRM_meta_interval='%d' CRM_meta_op_target_rc='%d' %s/></%s>",
                element, op->action, op->task, key, op->node, uuid_of(op->node), text_or(op->more, ""),
                object, op->interval, op->target_rc, meta, element);
}

void hear_action(unsigned from, struct op op)
{
    op.rsc = text_or(op.rsc, "r");
    op.more = text("transition-key='1:%d:%d:" OTHER_UUID "' %s", ++solo.transition, op.target_rc,
                   text_or(op.more, ""));
    hear(from, "lrm_invoke", "crm_sys_to='lrmd' crm_sys_from='tengine' crm_host_to='node1'",
         text("<crm_xml>%s</crm_xml>", action_text(&op)));
    pass(1000);
}

const char *synapse_text(const struct op *op)
{
    return text(
        "<synapse id='%d' priority='%d' %s %s><action_set>%s</action_set><inputs>%s</inputs></synapse>",
        op->action, op->priority, op->held_by ? text("held-by='%s'", op->held_by) : "",
        op->is_claimed_late ? "claim-when-ready='true'" : "", action_text(op),
        op->after > 0 ? text("<trigger><rsc_op id='%d'/></trigger>", op->after) : "");
}

xmlNode *take_graph(int transition)
{
    const char *children = text_or(solo.graph_children, "");

    for (; planned_count > 0; planned_count--) {
        solo.planned[planned_count].transition = transition;
        children = text("%s%s", synapse_text(&solo.planned[planned_count]), children);
    }
    solo.transition = transition;
    solo.graph_children = NULL;
    g_autofree char *graph =
        g_strdup_printf("<transition_graph cluster-delay='60s' stonith-timeout='90s' transition_id='%d' %s>%s"
                        "</transition_graph>",
                        transition, text_or(solo.graph_attributes, ""), children);

    return xml_parse(graph, NULL);
}

void decide(void)
{
    forget();
    expire(CRMD_TIMER_RECHECK);
    assert_true(did("pe_calc"));
    xml_free(xml_first(solo.effects, "pe_calc"));
}

void run_plan(void)
{
    forget();
    change_configuration();
    pass(1000);
    assert_true(did("pe_calc"));
    xml_free(xml_first(solo.effects, "pe_calc"));
}

void start_and_monitor(const char *node)
{
    plan("start", node, .meta = "state='/run/x'");
    carry_out("monitor", node, .interval = 10000, .after = 1, .meta = "state='/run/x'");
}

bool input_claims(const char *rsc, const char *node)
{
    run_plan();
    return input_has("//claim[@rsc='%s'][@node='%s']", rsc, node);
}

const char *history_text(struct op op)
{
    static int call;
    const char *rsc = text_or(op.rsc, "r"), *key = text("%s_%s_%d", rsc, op.task, op.interval);

    return text("<node_state id='%s'><lrm id='%s'><lrm_resources><lrm_resource id='%s' %s>"
                "<lrm_rsc_op id='%s' operation_key='%s' operation='%s' interval='%d' call-id='%d' "
                "transition-key='%d:%d:%d:%s' rc-code='%d' op-status='%d' %s/>"
                "</lrm_resource></lrm_resources></lrm></node_state>",
                uuid_of(op.node), uuid_of(op.node), rsc, text_or(op.agent, DUMMY), key, key, op.task,
                op.interval, op.status == EXEC_PENDING ? -1 : ++call, op.action, op.transition, op.target_rc,
                text_or(op.uuid, OWN_UUID), op.rc, op.status, text_or(op.more, ""));
}

void record_op(struct op op)
{
    cib_modify("status", history_text(op));
}

void finish(int action, int rc)
{
    struct op result = solo.planned[action];

    result.rc = rc;
    record_op(result);
}
