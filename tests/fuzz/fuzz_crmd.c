/*
 * Feeds a controller with what broken or hostile peers, clients, schedulers and remote nodes may send.
 *
 * The input is XML text: an element <fuzz> with one child a step. <msg from="node2"> a peer's message
 * (its first child), <client> a local client's, <graph> the scheduler's next answer, <diff> a change of
 * the CIB, <remote> a proxied client's, <run ms="N"/> time passes; anything else is taken as a peer's
 * message. A cluster of two controllers must survive all of it without an error of memory or
 * arithmetic, and without running for ever.
 *
 * fuzz-sources: pacemaker/crmd/base/?*.c pacemaker/crmd/membership/?*.c
 * fuzz-sources: pacemaker/crmd/executor/?*.c pacemaker/crmd/transition/?*.c
 * fuzz-sources: pacemaker/crmd/join/?*.c pacemaker/crmd/fsa/?*.c
 * fuzz-sources: pacemaker/common/generation.c pacemaker/common/config/secrets.c
 * fuzz-sources: pacemaker/common/config/agent_output.c pacemaker/common/printable.c
 * fuzz-sources: tests/unit/pacemaker/crmd/crmd_cluster*.c
 * fuzz-sources: pacemaker/cluster/election.c pacemaker/cluster/peers.c cib/document/acl.c
 * fuzz-sources: cib/document/compare.c cib/document/merge.c cib/document/ops.c cib/document/patch.c
 * fuzz-sources: cib/document/patch1.c cib/document/patch_apply.c cib/document/perform.c
 * fuzz-sources: cib/document/sections.c cib/document/track.c cib/document/version.c
 * fuzz-sources: cib/document/acl_cleanup.c
 * fuzz-sources: cib/document/transaction.c cib/document/id_index.c cib/document/id_path.c
 * fuzz-sources: pacemaker/common/config/alert_config.c pacemaker/common/iso8601.c pacemaker/common/log.c
 * fuzz-sources: pacemaker/common/xml/message.c pacemaker/common/config/nvsets.c pacemaker/common/op_key.c
 * fuzz-sources: pacemaker/common/config/op_digest.c pacemaker/common/config/cluster_option*.c
 * fuzz-sources: pacemaker/common/results.c pacemaker/common/config/rules.c pacemaker/common/score.c
 * fuzz-sources: pacemaker/common/xml/xml.c pacemaker/common/xml/xml_parse.c
 * fuzz-sources: pacemaker/common/xml/xml_text.c lrmd/client/lrmd_event.c pacemaker/services/params.c
 * fuzz-sources: stonithd/devices/cib_devices.c stonithd/devices/device.c stonithd/devices/self_fencing.c
 */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "pacemaker/common/score.h"
#include "pacemaker/common/xml/xml.h"
#include "pengine/fence_devices.h"
#include "tests/unit/pacemaker/crmd/crmd_cluster.h"

#define INPUT_MAX 65536u
#define STEPS_MAX 40u
#define RUN_MAX 5000

/* The scheduler is not compiled in: these clusters have no fence devices. */
void pe_fence_devices(xmlNode *cib, const char *node, struct iso_now now, pe_device_fn fn, void *arg)
{
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void poke(vcluster_t *vc)
{
    vc_cib_modify(vc, 1, "crm_config",
                  "<cluster_property_set id='p'><nvpair id='q' name='p' value='value++'/>"
                  "</cluster_property_set>");
}

static void set_graph(vcluster_t *vc, const xmlNode *step)
{
    char *text = xml_text(step);
    char *begin = strchr(text, '>');
    char *end = strrchr(text, '<');

    if (begin && end && end > begin) {
        *end = '\0';
        vc_next_graph(vc, begin + 1);
        poke(vc);
    }
    free(text);
}

static void inject(vcluster_t *vc, const char *sender, const xmlNode *msg)
{
    char *text = xml_text(msg);

    vc_inject(vc, 1, sender, text);
    free(text);
}

static void remote_message(vcluster_t *vc, const xmlNode *msg)
{
    char *text = xml_text(msg);

    vc_remote_message(vc, 1, "far", text);
    free(text);
}

static void step(vcluster_t *vc, const xmlNode *element)
{
    const xmlNode *content = xml_first(element, NULL);
    long long ms = int_parse(xml_get(element, "ms"), 20);

    if (xml_is(element, "run")) {
        vc_run(vc, ms < 0 ? 0 : ms > RUN_MAX ? RUN_MAX : (unsigned)ms);
    } else if (xml_is(element, "graph")) {
        set_graph(vc, element);
    } else if (xml_is(element, "client") && content) {
        inject(vc, NULL, content);
    } else if (xml_is(element, "diff") && content) {
        crmd_cib_diff(vc_core(vc, 1), 0, content);
    } else if (xml_is(element, "remote") && content) {
        remote_message(vc, content);
    } else if (xml_is(element, "msg") && content) {
        inject(vc, xml_get(element, "from") ? xml_get(element, "from") : "node2", content);
    } else {
        inject(vc, "node2", element);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text;
    xmlNode *input;
    vcluster_t *vc;
    unsigned steps = 0;

    if (size == 0 || size > INPUT_MAX) {
        return 0;
    }
    text = strndup((const char *)data, size);
    input = xml_parse(text, NULL);
    free(text);
    if (input == NULL) {
        return 0;
    }
    vc = vc_new(2, NULL);
    vc_start(vc, 1);
    vc_start(vc, 2);
    vc_run(vc, 30000);
    xml_foreach(element, input, NULL) {
        if (steps++ >= STEPS_MAX || vc_core(vc, 1) == NULL) {
            break;
        }
        step(vc, element);
        vc_run(vc, 10);
    }
    vc_run(vc, 1000);
    vc_free(vc);
    xml_free(input);
    return 0;
}
