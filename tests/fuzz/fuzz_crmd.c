/*
 * Feeds a controller with what broken or hostile peers, clients, schedulers and remote nodes may send.
 *
 * The input is XML text: an element <fuzz> with one child a step. <msg from="node2"> a peer's message
 * (its first child), <client> a local client's, <graph> the scheduler's next answer, <diff> a change of
 * the CIB, <remote> a proxied client's, <run ms="N"/> time passes; anything else is taken as a peer's
 * message. The controller must survive all of it, as the DC and as a member, without an error of memory
 * or arithmetic, and without running for ever.
 *
 * fuzz-sources: pacemaker/crmd/base/?*.c pacemaker/crmd/membership/?*.c
 * fuzz-sources: pacemaker/crmd/executor/?*.c pacemaker/crmd/transition/?*.c
 * fuzz-sources: pacemaker/crmd/watchdog/?*.c pacemaker/crmd/remote/?*.c
 * fuzz-sources: pacemaker/crmd/join/?*.c pacemaker/crmd/fsa/?*.c
 * fuzz-sources: lib/common/generation.c lib/common/config/secrets.c
 * fuzz-sources: lib/common/config/agent_output.c lib/common/printable.c
 * fuzz-sources: lib/common/task.c lib/common/config/history_entry.c
 * fuzz-sources: lib/common/config/may_run.c lib/common/config/health_check.c
 * fuzz-sources: tests/unit/pacemaker/crmd/solo*.c
 * fuzz-sources: lib/cluster/departure.c
 * fuzz-sources: lib/cluster/election.c lib/cluster/peers.c cib/document/acl.c
 * fuzz-sources: cib/document/compare.c cib/document/merge.c cib/document/ops.c cib/document/patch.c
 * fuzz-sources: cib/document/patch1.c cib/document/patch_apply.c cib/document/perform.c
 * fuzz-sources: cib/document/sections.c cib/document/track.c cib/document/version.c
 * fuzz-sources: cib/document/acl_cleanup.c lib/common/config/dc_view.c cib/document/acl_status.c
 * fuzz-sources: cib/document/transaction.c cib/document/id_index.c cib/document/id_path.c
 * fuzz-sources: lib/common/config/alert_config.c lib/common/iso8601.c lib/common/log.c
 * fuzz-sources: lib/common/xml/message.c lib/common/config/nvsets.c lib/common/op_key.c
 * fuzz-sources: lib/common/config/op_digest.c lib/common/config/cluster_option*.c
 * fuzz-sources: lib/common/results.c lib/common/config/rules.c lib/common/score.c
 * fuzz-sources: lib/common/xml/xml.c lib/common/xml/xml_parse.c
 * fuzz-sources: lib/common/xml/xml_text.c lrmd/client/lrmd_event.c lib/services/params.c
 * fuzz-sources: stonithd/devices/cib_devices.c stonithd/devices/device.c stonithd/devices/self_fencing.c
 */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "lib/common/log.h"
#include "lib/common/score.h"
#include "lib/common/xml/xml.h"
#include "pengine/fence_devices.h"
#include "tests/unit/pacemaker/crmd/solo.h"

#define INPUT_MAX 65536u
#define STEPS_MAX 40u
#define RUN_MAX 5000

/* The scheduler is not compiled in: these clusters have no fence devices. */
void pe_fence_devices(xmlNode *cib, const char *node, struct iso_now now, pe_device_fn fn, void *arg)
{
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void run_graph(const xmlNode *step, GString *graph)
{
    g_string_truncate(graph, 0);
    xml_foreach(child, step, NULL) {
        g_autofree char *xml = xml_text(child);

        g_string_append(graph, xml);
    }
    solo.graph_children = graph->str;
    change_configuration();
}

static void step(const xmlNode *element, GString *graph)
{
    const xmlNode *first = xml_first(element, NULL);
    XML_AUTO xmlNode *content = xml_copy(first != NULL ? first : element);
    long long ms = int_parse(xml_get(element, "ms"), 20);

    if (xml_is(element, "run")) {
        pass((unsigned)CLAMP(ms, 0, RUN_MAX));
    } else if (xml_is(element, "graph")) {
        run_graph(element, graph);
    } else if (xml_is(element, "client")) {
        crmd_ipc_request(solo.core, "client", content);
    } else if (xml_is(element, "diff")) {
        crmd_cib_diff(solo.core, 0, content);
    } else if (xml_is(element, "remote")) {
        crmd_remote_proxy(solo.core, "far", content);
    } else if (xml_is(element, "msg")) {
        crmd_cluster_message(solo.core, text_or(xml_get(element, "from"), "node2"), content);
    } else {
        XML_AUTO xmlNode *whole = xml_copy(element);

        crmd_cluster_message(solo.core, "node2", whole);
    }
}

/* So no step leaves the controller waiting, where it would ignore most of the next ones. */
static void others_answer(void)
{
    const char *target = xml_get(xml_first(solo.effects, "fence"), "target");

    if (target != NULL) {
        if (same_text(target, "node2")) {
            node_vanishes(2);
        }
        fencer_answers(CRM_EX_OK, EXEC_DONE);
        hear_of_fencing((struct crmd_fence_event){.target = target});
    }
    if (solo.timers[CRMD_TIMER_ELECTION] > 0) {
        expire(CRMD_TIMER_ELECTION);
    }
    if (same_text(crmd_state_name(solo.core), "S_INTEGRATION")) {
        complete_join();
    }
    forget();
}

static void play(void (*begin)(void), const xmlNode *input)
{
    g_autoptr(GString) graph = g_string_new(NULL);
    unsigned steps = 0;

    begin();
    crmd_fencer_connected(solo.core);
    pass(30000);
    xml_foreach(element, input, NULL) {
        if (steps++ >= STEPS_MAX || solo.has_quit) {
            break;
        }
        step(element, graph);
        pass(10);
        if (!solo.has_quit) {
            others_answer();
        }
    }
    pass(1000);
    solo_end(NULL);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0 || size > INPUT_MAX) {
        return 0;
    }
    g_autofree char *xml = g_strndup((const char *)data, size);

    log_set_sink(NULL); /* or the parser's complaints would pile up */
    XML_AUTO xmlNode *input = xml_parse(xml, NULL);

    if (input != NULL) {
        play(begin_dc, input);
        play(begin_member, input);
    }
    return 0;
}
