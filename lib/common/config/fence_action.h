/* Which actions of a fence device take a node away from the data. */
#ifndef PCMK_FENCE_ACTION_H
#define PCMK_FENCE_ACTION_H

#include "lib/common/text.h"

static inline bool action_fences(const char *action)
{
    return same_text(action, "off") || same_text(action, "reboot") || same_text(action, "poweroff");
}

#endif
