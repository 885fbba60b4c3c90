/* Transactions: several requests that change the CIB together or not at all (cib.md §3.10). Pure. */
#include "config.h"
#include "cib/document/transaction.h"

#include <errno.h>
#include "cib/cib_client.h"
#include "lib/common/log.h"
#include "lib/common/results.h"

void transaction_adopt(xmlNode *request)
{
    static const char *const of_the_client[] = {"cib_user", "acl_target"};

    xml_unset(request, "cib_section");
    xml_foreach(inner, cib_request_input(request), "cib_command") {
        xml_unset(inner, "cib_update");
        for (size_t i = 0; i < G_N_ELEMENTS(of_the_client); i++) {
            xml_unset(inner, of_the_client[i]);
            xml_set(inner, of_the_client[i], xml_get(request, of_the_client[i]));
        }
    }
}

bool transaction_replaces(const xmlNode *transaction)
{
    return xml_find(transaction, "cib_command", "cib_op", CIB_OP_REPLACE) != NULL ||
           xml_find(transaction, "cib_command", "cib_op", CIB_OP_ERASE) != NULL;
}

static int check_request(const xmlNode *request)
{
    static const char *const allowed[] = {
        CIB_OP_CREATE, CIB_OP_MODIFY,     CIB_OP_DELETE,  CIB_OP_REPLACE, CIB_OP_ERASE,
        CIB_OP_BUMP,   CIB_OP_APPLY_DIFF, CIB_OP_UPGRADE, NULL,
    };
    const char *op = xml_get(request, "cib_op");

    if (cib_op_find(op) == NULL) {
        return -EINVAL;
    }
    return g_strv_contains(allowed, op) && xml_get(request, "cib_host") == NULL ? 0 : -EOPNOTSUPP;
}

/* Executes one request on the working copy, args->fresh. */
static int execute(struct cib_op_args *args, const xmlNode *request)
{
    struct cib_change change = *args->change;
    struct cib_result result;
    int rc;

    change.op = xml_get(request, "cib_op");
    change.section = xml_get(request, "cib_section");
    change.options = cib_request_options(request);
    change.user = xml_get(request, "cib_user");
    change.message = request;
    change.input = cib_request_input(request);
    change.count_versions = true;
    change.index = NULL; /* it stays with the live document */
    cib_perform(args->env, &change, args->fresh, &result);
    if (result.rc == 0 && result.cib != NULL && (change.options & CIB_OPT_DRYRUN) == 0) {
        xml_free(args->fresh);
        args->fresh = g_steal_pointer(&result.cib);
    }
    args->status_only = args->status_only && result.status_only;
    rc = result.rc;
    cib_result_clear(&result);
    return rc;
}

int cib_op_commit(struct cib_op_args *args)
{
    unsigned number = 0;

    if (!xml_is(args->input, "cib_transaction")) {
        log_warn("Refusing a transaction that has no cib_transaction element");
        return -EINVAL;
    }
    if (xmlChildElementCount((xmlNode *)args->input) > TRANSACTION_MAX_REQUESTS) {
        log_warn("Refusing a transaction of more than %u requests", TRANSACTION_MAX_REQUESTS);
        return -E2BIG;
    }
    args->fresh = xml_copy(args->cib);
    args->status_only = true;
    xml_foreach(request, args->input, "cib_command") {
        int rc = check_request(request);

        number++;
        rc = rc != 0 ? rc : execute(args, request);
        if (rc != 0) {
            log_warn("Discarding a transaction because its request %u failed: %s", number, pcmk_strerror(rc));
            xml_free(args->fresh);
            args->fresh = NULL;
            return rc;
        }
    }
    return 0;
}
