/* systemd's service watchdog, which replaces a pacemakerd that hangs (messaging.md §6.1). */
#ifndef PCMK_PACEMAKERD_KEEPALIVE_H
#define PCMK_PACEMAKERD_KEEPALIVE_H

constexpr unsigned KEEPALIVE_INTERVAL_S = 5;

/* systemd is to kill this process unless the next call comes within limit_s; 0: never. Does nothing unless
 * systemd has started this very process. */
void keepalive_send(unsigned limit_s);

#endif
