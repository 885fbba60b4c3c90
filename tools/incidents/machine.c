/* What the kernel and systemd say of this machine (fact_writer.h). */
#include "config.h"
#include "tools/incidents/fact_writer.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <systemd/sd-bus.h>
#include <unistd.h>

#include "lib/common/text.h"

#define START_FIELD 20 /* of /proc/PID/stat, counted from the end of the name */

/* To g_free(); empty if the file cannot be read. */
static char *contents_of(const char *path)
{
    char *text = NULL;

    return g_file_get_contents(path, &text, NULL, NULL) ? text : g_strdup("");
}

static long long number_after(const char *path, const char *label)
{
    g_autofree char *text = contents_of(path);
    const char *found = strstr(text, label);

    return found != NULL ? g_ascii_strtoll(found + strlen(label), NULL, 10) : 0;
}

char *machine_boot_id(void)
{
    return g_strchomp(contents_of("/proc/sys/kernel/random/boot_id"));
}

/* The start of process 1, because a container is younger than its kernel. */
long long machine_boot_time(void)
{
    g_autofree char *status = contents_of("/proc/1/stat");
    g_auto(GStrv) fields = g_strsplit(text_or(strrchr(status, ')'), ""), " ", -1);
    long long ticks =
        g_strv_length(fields) > START_FIELD ? g_ascii_strtoll(fields[START_FIELD], NULL, 10) : 0;

    return number_after("/proc/stat", "\nbtime ") + ticks / sysconf(_SC_CLK_TCK);
}

long long machine_oom_kills(void)
{
    return number_after("/proc/vmstat", "\noom_kill ");
}

static bool has_address(const struct ifaddrs *interface, int family, const void *address)
{
    const void *own = interface->ifa_addr;

    if (own == NULL || interface->ifa_addr->sa_family != family) {
        return false;
    }
    if (family == AF_INET) {
        return memcmp(&((const struct sockaddr_in *)own)->sin_addr, address, sizeof(struct in_addr)) == 0;
    }
    return memcmp(&((const struct sockaddr_in6 *)own)->sin6_addr, address, sizeof(struct in6_addr)) == 0;
}

static enum interface_state state_of(const struct ifaddrs *interface)
{
    if ((interface->ifa_flags & IFF_UP) == 0) {
        return INTERFACE_DOWN;
    }
    return (interface->ifa_flags & IFF_RUNNING) != 0 ? INTERFACE_UP : INTERFACE_NO_CARRIER;
}

enum interface_state machine_interface(const char *address, char name[IF_NAMESIZE])
{
    int family = strchr(address, ':') != NULL ? AF_INET6 : AF_INET;
    enum interface_state state = INTERFACE_NO_ADDRESS;
    struct in6_addr bytes;
    struct ifaddrs *all;

    if (inet_pton(family, address, &bytes) != 1 || getifaddrs(&all) != 0) {
        return INTERFACE_UNKNOWN;
    }
    for (const struct ifaddrs *i = all; i != NULL && state != INTERFACE_UP; i = i->ifa_next) {
        if (has_address(i, family, &bytes)) {
            g_strlcpy(name, i->ifa_name, IF_NAMESIZE);
            state = state_of(i);
        }
    }
    freeifaddrs(all);
    return state;
}

bool machine_is_stopping(void)
{
    g_autofree char *state = NULL;
    sd_bus *bus = NULL;

    if (sd_bus_open_system(&bus) >= 0 && sd_bus_set_method_call_timeout(bus, G_USEC_PER_SEC) >= 0) {
        (void)sd_bus_get_property_string(bus, "org.freedesktop.systemd1", "/org/freedesktop/systemd1",
                                         "org.freedesktop.systemd1.Manager", "SystemState", NULL, &state);
    }
    sd_bus_close_unref(bus);
    return same_text(state, "stopping");
}
