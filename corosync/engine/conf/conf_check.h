/*
 * Mistakes that show in the whole of a configuration: addresses, links, times and votes that do not fit
 * together, or do not fit this machine.
 */
#ifndef COROSYNC_ENGINE_CONF_CHECK_H
#define COROSYNC_ENGINE_CONF_CHECK_H

#include "corosync/engine/conf/conf_notes.h"
#include "corosync/engine/conf/totem_conf.h"

/* conf is what totem_conf_read made of map; it need not be valid. Asks no name server. */
void conf_check(const struct icmap *map, const struct engine_conf *conf, struct conf_notes *notes);

#endif
