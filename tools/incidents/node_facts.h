/* A node's facts as the record has them, and their words (doc/incidents.md). Pure. */
#ifndef TOOLS_INCIDENTS_NODE_FACTS_H
#define TOOLS_INCIDENTS_NODE_FACTS_H

#include "lib/facts/facts.h"
#include "tools/incidents/incidents.h"

enum interface_state {
    INTERFACE_UNKNOWN,
    INTERFACE_UP,
    INTERFACE_NO_CARRIER,
    INTERFACE_DOWN,
    INTERFACE_NO_ADDRESS, /* no interface has the address */
    INTERFACE_STATES
};

/* A struct fact, with what the recorder adds. Each text may be NULL. */
struct node_fact {
    enum fact_kind kind;
    long long at, number; /* FACT_FENCING_ASKED: the number is 1 if no delay was configured */
    const char *text;
    const char *node, *peer;    /* names */
    const char *interface;      /* that has the address in text */
    enum interface_state state; /* of that interface */
    long long alive;            /* FACT_RECORDER_STARTED: until when the record was complete before */
    long long unwritten;        /* facts after the previous one could not be written, the last at this time */
    bool sbd;                   /* it was running */
};

/* ---- node_facts.c ---- */

const char *node_fact_name(enum fact_kind kind);
/* <fact> as a line of the record, to g_free(). Any thread may call it. */
char *node_fact_line(const struct node_fact *fact);
/* FACT_KINDS for a kind of a later release. */
enum fact_kind node_fact_kind(const char *name);
enum interface_state node_fact_state(const char *name);
bool node_fact_is_listed(const struct node_fact *fact);
/* What happened, to g_free(); NULL for a fact that is not listed. */
char *node_fact_words(const struct node_fact *fact);

/* The controller exits on purpose, so that a new one joins the cluster. */
bool node_fact_is_rejoining(const struct node_fact *fact);

static inline bool node_fact_blames_interface(const struct node_fact *fact)
{
    return fact->state != INTERFACE_UNKNOWN && fact->state != INTERFACE_UP;
}

#endif
