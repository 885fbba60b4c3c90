/* What is wrong with an agent, as far as its file and its metadata show. */
#ifndef PCMK_SERVICES_AGENT_FLAWS_H
#define PCMK_SERVICES_AGENT_FLAWS_H

#include <glib.h>
#include <libxml/tree.h>

enum flaw_weight {
    FLAW_ADVISABLE,
    FLAW_INVALID, /* against OCF, though the cluster does not mind */
    FLAW_HARMFUL, /* the cluster misreads the agent, or a part of it cannot run */
    FLAW_FATAL,   /* the agent cannot run */
};

struct agent_flaw {
    const char *id; /* as quorate-test-agent(8) lists them */
    enum flaw_weight weight;
    char *text; /* a printable clause */
};

GPtrArray *agent_flaws_new(void);
/* Of a file that is there. Only its interpreter is run, to check the syntax. */
void agent_flaws_of_file(GPtrArray *flaws, const char *path);
/* text: what an OCF agent's meta-data has printed; NULL: that has failed. Returns the document if it
 * describes an agent, to xmlFreeDoc(). */
xmlDoc *agent_flaws_of_metadata(GPtrArray *flaws, const char *text);
/* The first of the greatest weight, if that is at least harmful; else NULL. */
const struct agent_flaw *agent_flaws_worst(const GPtrArray *flaws);

/* The next <action> of that name after the given one, or the first; NULL: there is none. */
const xmlNode *agent_action(const xmlDoc *metadata, const char *name, const xmlNode *after);

#endif
