/*
 * corosync-cfgtool -R: reads the nodes' reports from cmap (config-and-tools.md 7.1). An upstream daemon has
 * none, and an upstream peer sends none: silence is no failure.
 */
#include "config.h"

#include "tools/corosync/cfgtool_reload.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <corosync/cmap.h>

#include "corosync/client/proto_cfg.h"
#include "lib/ring/nodes.h"

#define FIRST_PAUSE_MS 25U /* between two readings of the reports; it doubles */
#define LONGEST_PAUSE_MS 800U
#define SILENCE_MS 3000U /* after which a node is taken for one that does not report */
#define WAIT_MS 30000U   /* ends the report, not the reload */

struct reports {
    size_t count;
    struct {
        unsigned long nodeid;
        char state[16];
    } node[RING_NODES_MAX];
};

static cs_error_t report_read(cmap_handle_t cmap, const char *key, struct reports *reports)
{
    char *state = NULL;
    cs_error_t error = cmap_get_string(cmap, key, &state);

    if (error == CS_OK && reports->count < RING_NODES_MAX) {
        reports->node[reports->count].nodeid = strtoul(key + strlen(PROTO_RELOAD_PREFIX), NULL, 10);
        snprintf(reports->node[reports->count++].state, sizeof(reports->node[0].state), "%s", state);
    }
    free(state);
    return error;
}

static cs_error_t reports_read(cmap_handle_t cmap, struct reports *reports)
{
    char key[CMAP_KEYNAME_MAXLEN + 1];
    cmap_iter_handle_t iter;
    cs_error_t error = cmap_iter_init(cmap, PROTO_RELOAD_PREFIX, &iter);

    reports->count = 0;
    if (error != CS_OK) {
        return error;
    }
    while (error == CS_OK) {
        error = cmap_iter_next(cmap, iter, key, NULL, NULL);
        if (error == CS_OK) {
            error = report_read(cmap, key, reports);
        }
    }
    cmap_iter_finalize(cmap, iter);
    return error == CS_ERR_NO_SECTIONS ? CS_OK : error;
}

static size_t count_in(const struct reports *reports, const char *state)
{
    size_t count = 0;

    for (size_t i = 0; i < reports->count; i++) {
        count += strcmp(reports->node[i].state, state) == 0;
    }
    return count;
}

/* Silence counts only while the ring works: the daemon answers, and some report has come round. */
static cs_error_t reports_await(cmap_handle_t cmap, struct reports *reports)
{
    cs_error_t error = CS_OK;
    unsigned silence = 0, pause = 0;

    for (unsigned waited = 0; waited < WAIT_MS; waited += pause) {
        error = reports_read(cmap, reports);
        size_t asked = count_in(reports, PROTO_RELOAD_ASKED);

        if (error == CS_OK) {
            silence += asked < reports->count ? pause : 0;
            if (count_in(reports, PROTO_RELOAD_RESOLVING) == 0 && (asked == 0 || silence > SILENCE_MS)) {
                break;
            }
        } else if (error != CS_ERR_TRY_AGAIN && error != CS_ERR_NOT_EXIST) {
            break;
        }
        if (pause < LONGEST_PAUSE_MS) {
            pause = pause == 0 ? FIRST_PAUSE_MS : 2 * pause;
        }
        usleep(1000 * pause);
    }
    return error;
}

/* NULL when there is nothing to complain of. */
static const char *complaint(const char *state)
{
    if (strcmp(state, PROTO_RELOAD_REFUSED) == 0) {
        return "refused its corosync.conf and keeps the old configuration; its log says why";
    }
    if (strcmp(state, PROTO_RELOAD_DIFFERS) == 0) {
        return "has a corosync.conf that differs from this node's in totem, nodelist or quorum";
    }
    if (strcmp(state, PROTO_RELOAD_RESOLVING) == 0) {
        return "still waits for a name server, and follows if the name resolves";
    }
    if (strcmp(state, PROTO_RELOAD_UNRESOLVED) == 0) {
        return "cannot resolve a host name, which its log names; reload again when the name resolves";
    }
    return NULL;
}

void reload_print_warnings(void)
{
    static struct reports reports;
    cmap_handle_t cmap;
    cs_error_t error = cmap_initialize(&cmap);

    if (error == CS_OK) {
        error = reports_await(cmap, &reports);
        cmap_finalize(cmap);
    }
    if (error != CS_OK) {
        fprintf(stderr, "Could not find out whether the other nodes followed. Error %s\n",
                cs_strerror(error));
        return;
    }
    for (size_t i = 0; i < reports.count; i++) {
        const char *text = complaint(reports.node[i].state);

        if (text != NULL) {
            fprintf(stderr, "Node %lu %s\n", reports.node[i].nodeid, text);
        }
    }
}

void reload_print_error(void)
{
    cmap_handle_t cmap;
    char *message = NULL;

    if (cmap_initialize(&cmap) != CS_OK) {
        return;
    }
    if (cmap_get_string(cmap, "config.reload_error_message", &message) == CS_OK) {
        fprintf(stderr, "The reload failed: %s\n", message);
        free(message);
    }
    cmap_finalize(cmap);
}
