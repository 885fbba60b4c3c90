/* A shell around node1's whole fencer, for the tests of this folder. The test plays the clients, the peers
 * node2 and node3, the agents and the clock. Each run of an agent and each answer adds a line to a narration.
 *
 * The agents:
 *   fence_plain    on, off and reboot
 *   fence_list     also list and status, and the parameter nodeid
 *   fence_off      only off
 *   fence_status   off and status
 *   fence_key      off, and an on that is required
 *   fence_slow*    like fence_off, once the test calls metadata_ends()
 *   fence_missing  is not installed, and neither is fence_watchdog unless the test says so */
#ifndef TESTS_UNIT_STONITHD_SHELL_H
#define TESTS_UNIT_STONITHD_SHELL_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>

#include "lib/common/results.h"
#include "lib/common/xml/xml.h"
#include "stonithd/fencer/fencer.h"

#define TEST(name) cmocka_unit_test_setup_teardown(name, shell_begin, shell_end)

/* Parts of a configuration. */
#define PRIMITIVE(id, agent, name, value)                                                                    \
    "<primitive id='" id "' class='stonith' type='" agent "'><instance_attributes id='" id                   \
    "-i'><nvpair id='" id "-p' name='" name "' value='" value "'/></instance_attributes></primitive>"
#define RESOURCES(primitives) "<resources>" primitives "</resources>"
#define OPTION(name, value)                                                                                  \
    "<crm_config><cluster_property_set id='o'><nvpair id='o1' name='" name "' value='" value                 \
    "'/></cluster_property_set></crm_config>"

/* Lines of the narration. A result is EXIT_STATUS/EXECUTION_STATUS. */
#define RUN(device, action) "run " device " " action " node3 10s\n"
#define SUCCEEDED(device) "node2 hears 0/0 of " device "\n"
#define FAILED(device) "node2 hears 1/0 of " device "\n"
#define REMOVED(device) "node2 hears 1/10 of " device ": Device was removed before action could be executed\n"

extern struct shell {
    fencer_t *fencer;

    /* Set by the test. */
    fencer_effects_t effects;
    bool has_watchdog_agent;
    bool peers_run_pacemaker;
    int64_t clock_step_s; /* of the wall clock */

    /* The effects so far. */
    xmlNode *sent;    /* the last message or reply */
    xmlNode *notice;  /* the last notification of a fencing */
    GString *notices; /* the types of all */
    char passed[100]; /* "ALIAS NODEID PASSWORD" of the last run */
} shell;

int shell_begin(void **state);
int shell_end(void **state);
void start_over(void);
void stand_alone(void);
void shut_down(void);

/* ---- events; fields are attributes as "NAME=VALUE NAME=VALUE", and a lone NAME removes a default ---- */

void configure(const char *sections);
/* These two leave the client's answer out of the narration. add_device() returns whether it was a success. */
bool add_device(const char *id, const char *agent, const char *params);
void remove_device(const char *id);
void take_request(const xmlNode *xml, bool privileged);
/* By default these ask for "off" of node3 within 10 s, without an own delay, for the client c1. */
void client_asks(const char *op, const char *fields);
void peer_asks(const char *peer, const char *op, const char *fields);
void order(const char *fields); /* st_fence of node2 */
void query(const char *fields); /* st_query of node2 */
/* Delivers the last message to node1 itself. */
void loop_back(void);
void joins(const char *node);
void joins_unnamed(const char *node); /* its name comes with its first message */
void leaves(const char *node);
void goes_dark(const char *node); /* its fencer leaves because the ring has lost it */
void pass(unsigned seconds);
/* These end the device's oldest run. */
void agent_ends(const char *device, proc_result_t end);
void agent_exits(const char *device, int status);
void agent_prints(const char *device, const char *output);
void metadata_ends(const char *agent, bool succeeds);

/* ---- observations ---- */

/* Returns the narration since the last call. An offer marks verified devices with a star. */
const char *take_narration(void);
#define expect(text) assert_string_equal(take_narration(), text)
void forget(void);
/* An attribute anywhere in a message; "-" if it is missing. */
const char *field(const xmlNode *message, const char *name);
void expect_fields(const xmlNode *message, const char *fields);

#endif
