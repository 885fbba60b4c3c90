/* Advice: mistakes in a configuration that is valid, named before they hurt (doc/advice.md). Pure: what only
 * a node knows comes in through callbacks. */
#ifndef PE_ADVICE_H
#define PE_ADVICE_H

#include <glib.h>

#include "pengine/pengine.h"

/* What an advice predicts. A change that brings such an advice is refused. */
enum advice_harm {
    HARM_NONE,
    HARM_FAILED_START, /* so it does none while its subject is stopped */
    HARM_FAILURE,
    HARM_FENCING,
    HARM_SECOND_COPY,
    HARM_IGNORED_CHECK,
};

struct advice {
    const char *id; /* stable, such as "no-monitor" */
    char *subject;  /* a resource, node, constraint or option */
    char *text;     /* the place and the consequence, in full sentences */
    char *remedy;   /* a command, quoted for a shell; empty if none is known: the text says what to do */
    enum advice_harm harm;
};

struct advice_unit {
    bool enabled;               /* systemd starts it at boot */
    uint64_t start_ms, stop_ms; /* how long systemd waits for it; 0: unknown, or without limit */
    char *missing_program;      /* that it starts, and that this machine lacks; to g_free(); or NULL */
};

/* The machine that asks. Each callback may be NULL. An agent is given by a primitive that uses it. */
struct advice_host {
    const char *node; /* its name in the cluster; NULL: it is no node, and only its metadata counts */
    /* The agent's metadata, to free(); NULL: there is none. Called once for each agent. */
    char *(*metadata)(void *arg, const pe_rsc *r);
    bool (*installed)(void *arg, const pe_rsc *r);
    /* What is wrong with an agent whose file is there: a clause, or NULL. Fatal: it cannot run. */
    const char *(*fault)(void *arg, const pe_rsc *r, bool *is_fatal);
    /* The installed agents of its class and provider, to g_strfreev(). */
    char **(*agents)(void *arg, const pe_rsc *r);
    /* Whether the agent's program uses a parameter of that name. */
    bool (*reads)(void *arg, const pe_rsc *r, const char *parameter);
    bool (*unit)(void *arg, const char *name, struct advice_unit *unit); /* false: unknown */
    /* Whether it is certain that cibsecret keeps no value for that parameter. */
    bool (*lacks_secret)(void *arg, const char *resource, const char *parameter);
    /* Whether it is certain that only one of two nodes keeps quorum when they lose each other. */
    bool (*quorum_decides)(void *arg);
    void *arg;
};

struct advice_input {
    xmlNode *cib;
    /* The CIB with its constraints read, decided or not. NULL for a CIB that violates its schema: only its
     * names and values are looked at. */
    pe_sched *model;
    struct advice_host host;
    const char *silenced; /* ID or ID:SUBJECT, separated by commas or blanks; NULL: only what the CIB lists */
    bool is_draft;        /* the cluster does not have this CIB, so no command is offered that edits it */
};

/* The cluster property with such a list. */
#define ADVICE_SILENCED "silenced-advice"

/* struct advice, in an array that frees them. */
GPtrArray *advice_for(const struct advice_input *input);

#endif
