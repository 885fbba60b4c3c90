/* What a node_state entry says about membership. A DC writes words into in_ccm and
 * crmd, or, from Pacemaker 2.1.7 on, the time since when they hold. Pure. */
#ifndef PCMK_NODE_STATE_H
#define PCMK_NODE_STATE_H

#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

/* Epoch seconds; now for a member of which no time is recorded. 0: no member. -1: the entry does not say. */
static inline long long node_state_member_since(const xmlNode *state, long long now)
{
    const char *text = xml_get(state, "in_ccm");
    int member = bool_parse(text);
    long long since;

    if (member >= 0) {
        return member == 0 ? 0 : now > 0 ? now : 1;
    }
    since = int_parse(text, -1);
    return since < 0 ? -1 : since;
}

static inline bool node_state_is_member(const xmlNode *state)
{
    return node_state_member_since(state, 1) > 0;
}

static inline bool node_state_controller_online(const xmlNode *state)
{
    const char *text = xml_get(state, "crmd");

    return same_name(text, "online") || int_parse(text, 0) > 0;
}

#endif
