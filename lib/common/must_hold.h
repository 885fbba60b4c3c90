/* What must hold inside a core: at its entry and after each event.
 *
 * When it does not, the program's own state is wrong, and going on could start a service twice. The daemon
 * then ends with a message that names what was broken; pacemakerd starts it anew. Never for anything that
 * clients, peers or files can cause: that is refused with an error. */
#ifndef PCMK_MUST_HOLD_H
#define PCMK_MUST_HOLD_H

#include <glib.h>

#include "lib/common/log.h"

#define must_hold(condition, fmt, ...)                                                                       \
    do {                                                                                                     \
        if (G_UNLIKELY(!(condition))) {                                                                      \
            log_crit("Giving up, this must never happen: " fmt, ##__VA_ARGS__);                              \
            g_assertion_message_expr(G_LOG_DOMAIN, __FILE__, __LINE__, __func__, #condition);                \
        }                                                                                                    \
    } while (0)

#endif
