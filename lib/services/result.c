/* What running an agent gave, also while the executor keeps it. */
#include "config.h"
#include "lib/services/services.h"

void svc_result_set(svc_result_t *result, int rc, int status, const char *reason)
{
    char *copy = reason != NULL ? g_strdup(reason) : NULL;

    g_free(result->reason);
    result->rc = rc;
    result->status = status;
    result->reason = copy;
}

void svc_result_setf(svc_result_t *result, int rc, int status, const char *fmt, ...)
{
    va_list args;

    va_start(args, fmt);
    char *text = g_strdup_vprintf(fmt, args);
    va_end(args);
    svc_result_set(result, rc, status, text);
    g_free(text);
}

void svc_result_clear(svc_result_t *result)
{
    g_free(result->reason);
    g_free(result->out);
    g_free(result->err);
    g_free(result->words);
    *result = (svc_result_t){0};
}
