/* The connection to the system bus (systemd_bus.h). */
#include "config.h"
#include "lib/services/systemd_bus.h"

#include <poll.h>
#include <string.h>

#include "lib/common/log.h"

#define DISPATCH_MAX 64u              /* messages handled before others in the main loop have their turn */

static sd_bus *bus;
static GSource *bus_source;
static systemd_news_fn on_news;
static void (*on_interruption)(void);

static void tell(const char *job, const char *result)
{
    if (on_news != NULL) {
        on_news(job, result);
    }
}

static void tell_interruption(void)
{
    if (on_interruption != NULL) {
        on_interruption();
    }
}

void systemd_bus_on_interruption(void (*interrupted)(void))
{
    on_interruption = interrupted;
}

/* ---- sd-bus in a GLib main loop ---- */

typedef struct {
    GSource source;
    GPollFD poll;
} bus_source_t;

/* Milliseconds until sd-bus wants to be called, -1 = only when there is data. */
static gint time_left(void)
{
    uint64_t until = 0;
    int64_t now = g_get_monotonic_time();

    if (sd_bus_get_timeout(bus, &until) < 0 || until == UINT64_MAX) {
        return -1;
    }
    int64_t left = (int64_t)until - now;
    return left <= 0 ? 0 : left > 3600000000LL ? 3600000 : (gint)(left / 1000 + 1);
}

static gboolean bus_prepare(GSource *source, gint *timeout)
{
    int events = sd_bus_get_events(bus);

    ((bus_source_t *)source)->poll.events = (gushort)(events > 0 ? events : POLLIN);
    *timeout = time_left();
    return *timeout == 0;
}

static gboolean bus_check(GSource *source)
{
    return ((bus_source_t *)source)->poll.revents != 0 || time_left() == 0;
}

static gboolean bus_dispatch(GSource *source, GSourceFunc callback, gpointer data)
{
    int rc = 1;

    for (unsigned i = 0; rc > 0 && i < DISPATCH_MAX; i++) {
        rc = sd_bus_process(bus, NULL);
    }
    if (rc < 0) {
        log_notice("Connection to the system bus lost, connecting again: %s", strerror(-rc));
        systemd_bus_close();
        tell(NULL, NULL);
        return G_SOURCE_REMOVE;
    }
    return G_SOURCE_CONTINUE;
}

static GSourceFuncs bus_source_funcs = {.prepare = bus_prepare, .check = bus_check, .dispatch = bus_dispatch};

void systemd_bus_close(void)
{
    if (bus_source != NULL) {
        g_source_destroy(bus_source);
        g_source_unref(bus_source);
        bus_source = NULL;
        tell_interruption();
    }
    bus = sd_bus_close_unref(bus);
}

/* ---- signals ---- */

static void subscribe(void)
{
    sd_bus_message *call = systemd_call(SYSTEMD_PATH, SYSTEMD_MANAGER, "Subscribe");

    if (call != NULL) {
        (void)sd_bus_call_async(bus, NULL, call, NULL, NULL, 0);      /* without it we look now and then */
        sd_bus_message_unref(call);
    }
}

static int on_job_removed(sd_bus_message *signal, void *data, sd_bus_error *ret)
{
    uint32_t id = 0;
    const char *job = NULL, *unit = NULL, *result = NULL;

    if (sd_bus_message_read(signal, "uoss", &id, &job, &unit, &result) > 0) {
        log_debug("Job %u of %s ended: %s", id, unit, result);
        tell(job, result);
    }
    return 0;
}

static int on_owner_changed(sd_bus_message *signal, void *data, sd_bus_error *ret)
{
    const char *name = NULL, *before = NULL, *now = NULL;

    if (sd_bus_message_read(signal, "sss", &name, &before, &now) > 0 && now[0] != '\0') {
        log_info("systemd is back on the system bus");
        subscribe();
        tell_interruption();
        tell(NULL, NULL);
    }
    return 0;
}

static void listen_to_systemd(void)
{
    (void)sd_bus_match_signal_async(bus, NULL, SYSTEMD_NAME, SYSTEMD_PATH, SYSTEMD_MANAGER, "JobRemoved",
                                    on_job_removed, NULL, NULL);
    (void)sd_bus_add_match_async(bus, NULL,
                                 "type='signal',sender='org.freedesktop.DBus',member='NameOwnerChanged',"
                                 "arg0='" SYSTEMD_NAME "'",
                                 on_owner_changed, NULL, NULL);
    subscribe();
}

/* ---- connection ---- */

sd_bus *systemd_bus(void)
{
    if (bus != NULL && sd_bus_is_open(bus) > 0) {
        return bus;
    }
    systemd_bus_close();
    int rc = sd_bus_open_system(&bus);
    if (rc < 0) {
        log_debug("No connection to the system bus: %s", strerror(-rc));
        bus = NULL;
        return NULL;
    }
    sd_bus_set_exit_on_disconnect(bus, 0);
    return bus;
}

void systemd_bus_attach(GMainContext *context, systemd_news_fn news)
{
    if (news != NULL) {
        on_news = news;
    }
    if (bus == NULL || bus_source != NULL) {
        return;
    }
    bus_source = g_source_new(&bus_source_funcs, sizeof(bus_source_t));
    ((bus_source_t *)bus_source)->poll.fd = sd_bus_get_fd(bus);
    ((bus_source_t *)bus_source)->poll.events = POLLIN;
    g_source_add_poll(bus_source, &((bus_source_t *)bus_source)->poll);
    g_source_attach(bus_source, context);
    listen_to_systemd();
}

sd_bus_message *systemd_call(const char *path, const char *interface, const char *method)
{
    sd_bus_message *call = NULL;

    if (bus == NULL
        || sd_bus_message_new_method_call(bus, &call, SYSTEMD_NAME, path, interface, method) < 0) {
        return NULL;
    }
    (void)sd_bus_message_set_auto_start(call, 0);       /* nobody but the kernel starts systemd */
    return call;
}

bool systemd_send(sd_bus_message *call, sd_bus_slot **slot, sd_bus_message_handler_t handler, void *arg)
{
    *slot = sd_bus_slot_unref(*slot);
    bool sent = call != NULL && sd_bus_call_async(bus, slot, call, handler, arg, UINT64_MAX) >= 0;

    sd_bus_message_unref(call);
    return sent;
}

bool systemd_unreached(const sd_bus_error *error)
{
    /* what the bus or our side of it says, not systemd */
    static const char *const names[] = {"NoReply",      "ServiceUnknown", "NameHasNoOwner", "Disconnected",
                                        "Timeout",      "TimedOut",       "NoServer",       "NoNetwork",
                                        "LimitsExceeded", "NoMemory",     "IOError"};
    const char *prefix = "org.freedesktop.DBus.Error.";

    if (error == NULL || error->name == NULL || !g_str_has_prefix(error->name, prefix)) {
        return false;
    }
    const char *name = error->name + strlen(prefix);
    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        if (strcmp(name, names[i]) == 0) {
            return true;
        }
    }
    return g_str_has_prefix(name, "Spawn.");
}
