/* For tests: the bytes in which a client or server would send a message. */
#ifndef TESTS_UNIT_IPC_ENCODE_H
#define TESTS_UNIT_IPC_ENCODE_H

#include <stdlib.h>
#include <string.h>
#include "lib/common/ipc/ipc_wire.h"
#include "lib/common/xml/xml.h"

static inline int ipc_encode(const xmlNode *msg, int32_t id, uint32_t flags, size_t limit,
                             struct ipc_bytes **out)
{
    char *text = xml_text(msg);
    int rc = ipc_encode_text(text, strlen(text) + 1, xml_name(msg), id, flags, limit, out);

    free(text);
    return rc;
}

#endif
