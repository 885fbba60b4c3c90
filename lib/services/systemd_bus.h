/* The connection to the system bus, and systemd's signals on it. Inside lrmd/. */
#ifndef PCMK_SERVICES_SYSTEMD_BUS_H
#define PCMK_SERVICES_SYSTEMD_BUS_H

#include <stdbool.h>
#include <glib.h>
#include <systemd/sd-bus.h>

#define SYSTEMD_NAME    "org.freedesktop.systemd1"
#define SYSTEMD_PATH    "/org/freedesktop/systemd1"
#define SYSTEMD_MANAGER "org.freedesktop.systemd1.Manager"
#define SYSTEMD_UNIT    "org.freedesktop.systemd1.Unit"
#define SYSTEMD_SERVICE "org.freedesktop.systemd1.Service"

/* job: path of one that has ended with that result; NULL: systemd or the bus was away, and what was asked or
 * awaited may be lost. */
typedef void (*systemd_news_fn)(const char *job, const char *result);

/* The shared connection, opened when there is none; NULL when that fails now. */
sd_bus *systemd_bus(void);
/* Serve it in this main context (NULL = the default one) and hand on the news. With a news of NULL, the
 * one who had them keeps them. */
void systemd_bus_attach(GMainContext *context, systemd_news_fn news);
/* Who is called when signals may have been lost: the connection is closed, or systemd is back on the bus. */
void systemd_bus_on_interruption(void (*interrupted)(void));
void systemd_bus_close(void);

/* Whether that error says that systemd was not reached, or could not answer: the question is still open. */
bool systemd_unreached(const sd_bus_error *error);

/* A call to systemd; the caller appends, sends and releases it. NULL when there is no memory or bus. */
sd_bus_message *systemd_call(const char *path, const char *interface, const char *method);
/* Send and release a call, which may be NULL, in place of the one in *slot. False: it was not sent. */
bool systemd_send(sd_bus_message *call, sd_bus_slot **slot, sd_bus_message_handler_t handler, void *arg);

#endif
