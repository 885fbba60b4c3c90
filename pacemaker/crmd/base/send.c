/* Sending messages to other controllers (controller.md §0.4). */
#include "pacemaker/crmd/base/base.h"

static enum cluster_msg_type type_of_system(const char *system)
{
    static const struct {
        const char *name;
        enum cluster_msg_type type;
    } types[] = {
        {"lrmd", CMSG_LRMD},
        {"cib", CMSG_CIB},
        {"attrd", CMSG_ATTRD},
        {"stonithd", CMSG_STONITHD},
        {"tengine", CMSG_TE},
        {"pengine", CMSG_PE},
        {"stonith-ng", CMSG_STONITH_NG},
    };

    for (size_t i = 0; system && i < sizeof types / sizeof types[0]; i++) {
        if (strcmp(types[i].name, system) == 0) {
            return types[i].type;
        }
    }
    return CMSG_CRMD;
}

void send_to_peer(struct crmd *c, const char *node, const xmlNode *msg)
{
    if (crmd_has(c, F_HA_CONNECTED)) {
        c->ops.cluster_send(c->arg, node, type_of_system(xml_get(msg, "crm_sys_to")), msg);
    }
}

void send_crmd(struct crmd *c, const char *node, const char *task, const char *sys_to, const char *sys_from)
{
    xmlNode *msg XML_AUTO = message_request(task, NULL, node, sys_to, sys_from, NULL);

    election_introduce(msg);
    c->ops.cluster_send(c->arg, node, CMSG_CRMD, msg);
}

void send_noop(struct crmd *c)
{
    send_crmd(c, NULL, "noop", SYS_CRMD, crmd_has(c, F_THE_DC) ? SYS_DC : SYS_CRMD);
}

void send_shutdown_req(struct crmd *c)
{
    if (crmd_has(c, F_HA_CONNECTED)) {
        send_crmd(c, NULL, "req_shutdown", SYS_CRMD, SYS_CRMD);
    }
}
