/* crm_mon: metrics for Prometheus, to standard output or as a file that is there as a whole or not at all. */
#include "config.h"
#include "tools/monitor/crm_mon.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cib/schema/schema.h"
#include "pacemaker/common/daemon/daemon.h"
#include "pacemaker/common/written.h"
#include "tools/metrics/metrics.h"

/* A reader of the old file keeps it: the new one takes its name when it is complete. Its name until then has
 * another ending, since node_exporter reads whatever ends in ".prom". */
static int replace_file(const char *path, const metrics_t *m)
{
    char *unfinished = g_strdup_printf("%s.XXXXXX", path);
    int rc, fd = g_mkstemp_full(unfinished, O_WRONLY | O_CLOEXEC, 0644);
    FILE *file = fd >= 0 ? fdopen(fd, "w") : NULL;

    if (file == NULL) {
        rc = -errno;
        g_free(unfinished);
        return rc;
    }
    rc = metrics_write(m, file);
    if (fclose(file) != 0 && rc == 0) {
        rc = -errno;
    }
    if (rc == 0 && rename(unfinished, path) != 0) {
        rc = -errno;
    }
    if (rc != 0) {
        unlink(unfinished);
    }
    g_free(unfinished);
    return rc;
}

/* A device or a pipe cannot be replaced, and a link stays one. */
static int write_to(const char *path, const metrics_t *m)
{
    struct stat st;
    char *real;
    FILE *file;
    int rc;

    if (stat(path, &st) != 0 || S_ISREG(st.st_mode)) {
        real = realpath(path, NULL);
        rc = replace_file(real != NULL ? real : path, m);
        free(real);
        return rc;
    }
    file = fopen(path, "we");
    if (file == NULL) {
        return -errno;
    }
    rc = metrics_write(m, file);
    return fclose(file) != 0 && rc == 0 ? -errno : rc;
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
