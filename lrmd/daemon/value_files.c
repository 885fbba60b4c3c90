/* One file for each resource. Parameters can be passwords, so only root may read them. */
#include "config.h"
#include "lrmd/daemon/value_files.h"

#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/common/daemon/new_file.h"
#include "lib/common/log.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "lrmd/daemon/execd.h"

#define SUFFIX ".values"

/* If /run is full, the operation goes on, and this executor still has the values in memory. The old file must
 * go then, or the next executor would stop the service with outdated values. */
void value_files_save(void *, const char *rsc_id, const xmlNode *record)
{
    g_autofree char *name = md5_hex(rsc_id, strlen(rsc_id));
    g_autofree char *path = g_strconcat(EXECD_RUN_DIR "/", name, SUFFIX, nullptr);
    g_autofree char *text = record != nullptr ? xml_text(record) : nullptr;

    (void)mkdir(EXECD_RUN_DIR, 0700);
    int rc = text != nullptr ? file_replace(path, text, strlen(text), 0600) : 0;

    if (rc < 0) {
        log_warn("Could not save the values of %s in " EXECD_RUN_DIR
                 ", so the next executor would not know them: %s",
                 rsc_id, strerror(-rc));
    }
    if (text == nullptr || rc < 0) {
        (void)unlink(path);
    }
}

static void load_file(lrmd_core_t *core, const char *path)
{
    g_autofree char *text = nullptr;
    gsize length = 0;
    bool is_read = g_file_get_contents(path, &text, &length, nullptr);
    XML_AUTO xmlNode *record = is_read ? xml_parse_strict(text, length, nullptr) : nullptr;

    if (record == nullptr || lrmd_core_load_values(core, record) < 0) {
        log_warn("Ignoring %s, which is not a record of a resource's values", path);
    }
}

void value_files_load(lrmd_core_t *core)
{
    g_autoptr(GDir) dir = g_dir_open(EXECD_RUN_DIR, 0, nullptr);
    const char *name;

    while (dir != nullptr && (name = g_dir_read_name(dir)) != nullptr) {
        g_autofree char *path = g_build_filename(EXECD_RUN_DIR, name, nullptr);

        if (g_str_has_suffix(name, SUFFIX)) {
            load_file(core, path);
        }
    }
}
