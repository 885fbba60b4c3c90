/* crm_mon: metrics for Prometheus, to standard output or as a file that is there as a whole or not at all. */
#include "config.h"
#include "tools/monitor/crm_mon.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "cib/schema/schema.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/daemon/new_file.h"
#include "tools/metrics/metrics.h"

/* A device or a pipe cannot be replaced, and a link stays one. */
static int write_to(const char *path, const metrics_t *m)
{
    g_autofree char *real = realpath(path, NULL), *text = NULL;
    size_t size = 0;
    FILE *memory = open_memstream(&text, &size);
    struct stat st;

    if (memory == NULL) {
        return -errno;
    }
    int rc = metrics_write(m, memory);

    if (fclose(memory) != 0 || rc != 0) {
        return -ENOMEM;
    }
    if (stat(path, &st) == 0 && !S_ISREG(st.st_mode)) {
        return file_overwrite(path, text, size);
    }
    return file_replace(real != NULL ? real : path, text, size, 0644);
}

crm_exit_t mon_write_metrics(const struct mon_data *data, const char *path)
{
    metrics_t *m = metrics_new();
    int rc;

    metrics_build(m);
    XML_AUTO xmlNode *upgraded = NULL;

    metrics_cluster(m, schema_as_scheduled(data->cib, &upgraded), data->live);
    if (data->fencing_rc == 0) {
        metrics_fencing(m, data->fencing);
    } else if (data->fencing_rc == -ETIME) {
        fprintf(stderr, "%s: The fencer (pacemaker-fenced) does not answer\n", program_name());
    }
    if (data->live) {
        metrics_corosync(m);
        metrics_sbd(m);
        metrics_drbd(m);
    }
    if (path == NULL || strcmp(path, "-") == 0) {
        rc = metrics_write(m, stdout);
        path = "standard output";
    } else {
        rc = write_to(path, m);
    }
    metrics_free(m);
    if (rc != 0) {
        fprintf(stderr, "%s: The metrics could not be written to %s: %s\n", program_name(), path,
                strerror(-rc));
        return CRM_EX_CANTCREAT;
    }
    if (data->cib_rc == -ETIME) {
        fprintf(stderr, "%s: The CIB manager (pacemaker-based) does not answer\n", program_name());
        return CRM_EX_DISCONNECT;
    }
    if (data->cib == NULL) {
        fprintf(stderr, "%s: Could not connect to the CIB: %s\n", program_name(),
                pcmk_strerror(data->cib_rc));
        return CRM_EX_DISCONNECT;
    }
    return CRM_EX_OK;
}
