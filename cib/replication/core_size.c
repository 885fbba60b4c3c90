/* Changes that would make the document too large for who must read it. Pure. */
#include "config.h"
#include "cib/replication/core_private.h"

#include <stdlib.h>
#include <string.h>
#include "cib/cib_client.h"
#include "lib/common/ipc/bz.h"

static size_t text_size(const xmlNode *tree)
{
    char *text = xml_text(tree);
    size_t size = strlen(text) + 1;

    free(text);
    return size;
}

static size_t packed_size(const xmlNode *tree)
{
    char *text = xml_text(tree), *packed = NULL;
    size_t size = strlen(text) + 1, packed_bytes = size;

    if (bz_compress(text, size, size + size / 100 + 601, &packed, &packed_bytes) == 0) {
        free(packed);
    }
    free(text);
    return packed_bytes;
}

size_t cib_core_size_after(cib_core_t *core, const xmlNode *request, size_t limit)
{
    const struct cib_op *op = cib_op_find(xml_get(request, "cib_op"));
    struct cib_result result = {0};
    struct cib_change change;
    size_t now, after = 0;

    if (op == NULL || !op->modifies || op->fn == NULL || core->status != 0) {
        return 0;
    }
    now = text_size(core->cib);
    if (now + text_size(request) < limit) {
        return 0;
    }
    change = core_change_of(op, request, true);
    change.options |= CIB_OPT_DRYRUN;
    cib_perform(core->env, &change, core->cib, &result);
    if (result.rc == 0 && result.cib != NULL && text_size(result.cib) > now) {
        after = packed_size(result.cib);
    }
    cib_result_clear(&result);
    return after > limit ? after : 0;
}
