/*
 * Notes on the configuration, in the log (conf_notes.h).
 */
#include "config.h"

#include "corosync/engine/conf/conf_check.h"
#include "corosync/engine/engine.h"

void conf_log_notes(const struct conf_notes *notes)
{
    for (size_t i = 0; i < notes->count; i++) {
        if (notes->items[i].priority == LOG_WARNING) {
            log_msg(SUBSYS_TOTEM, LOG_WARNING, "%s", notes->items[i].text);
        } else {
            log_msg(SUBSYS_TOTEM, LOG_NOTICE, "%s", notes->items[i].text);
        }
    }
    if (notes->dropped > 0) {
        log_msg(SUBSYS_TOTEM, LOG_NOTICE, "%zu more notes on the configuration are not shown.",
                notes->dropped);
    }
}

bool conf_log_mistakes(void)
{
    struct conf_notes notes = {0};

    conf_check(engine.map, engine.conf, &notes);
    conf_log_notes(&notes);
    return !notes.fatal;
}
