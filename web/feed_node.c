/* What the feed tells of the node that serves the page, whether the cluster runs there or not. */
#include "config.h"
#include "web/feed.h"

#include <glib.h>
#include <sys/stat.h>

#include "lib/common/daemon/local_time.h"
#include "lib/common/xml/xml.h"
#include "tools/incidents/report.h"

void feed_print_zone(output_t *out)
{
    g_autoptr(GTimeZone) zone = g_time_zone_new_local();

    tzset(); /* the administrator may have chosen another zone since the feed began */
    xml_set_int(out_xml(out, "zone", "name", g_time_zone_get_identifier(zone), NULL), "offset",
                local_time_now().offset);
}

int64_t feed_record_size(void)
{
    const char *chosen = g_getenv("QUORATE_INCIDENTS_DIR"), *folder = chosen != NULL ? chosen : RECORD_FOLDER;
    g_autoptr(GDir) files = g_dir_open(folder, 0, NULL);
    const char *name;
    int64_t size = 0;

    while (files != NULL && (name = g_dir_read_name(files)) != NULL) {
        g_autofree char *path = g_build_filename(folder, name, NULL);
        struct stat status;

        size += stat(path, &status) == 0 ? status.st_size : 0;
    }
    return size;
}
