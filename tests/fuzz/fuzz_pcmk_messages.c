/*
 * Feeds the decoders of pacemaker's local and cluster messages with bytes as a broken or hostile
 * process would send them. The first byte chooses the decoder. A message that is accepted must
 * survive being made anew from its tree.
 *
 * fuzz-sources: lib/common/score.c lib/common/iso8601.c
 * fuzz-sources: lib/common/generation.c lib/common/ipc/ipc_parts.c lib/common/ipc/bz.c
 * fuzz-sources: lib/common/ipc/ipc_wire.c lib/common/log.c lib/common/xml/xml.c
 * fuzz-sources: lib/common/xml/xml_parse.c
 * fuzz-sources: lib/common/xml/xml_text.c lib/cluster/cluster_wire.c
 */
#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "lib/cluster/cluster_wire.h"
#include "lib/common/ipc/ipc_parts.h"
#include "lib/common/ipc/ipc_wire.h"
#include "lib/common/xml/xml.h"
#include "tests/unit/ipc_encode.h"

static void require(int condition)
{
    if (!condition) {
        abort();
    }
}

static void try_ipc(const uint8_t *data, size_t size)
{
    struct ipc_header header;
    struct ipc_bytes *again = NULL;
    xmlNode *msg = NULL, *copy = NULL;

    if (ipc_decode(data, size, &header, &msg) < 0) {
        require(msg == NULL);
        return;
    }
    if (ipc_encode(msg, header.id, header.flags, IPC_BUFFER_DEFAULT, &again) == 0) {
        require(again->size <= IPC_BUFFER_DEFAULT);
        ipc_decode(again->data, again->size, &header, &copy);
    }
    xml_free(copy);
    free(again);
    xml_free(msg);
}

/* What was accepted is cut into small parts, and only the last of them ends the message. */
static void cut_and_join(const xmlNode *msg)
{
    struct ipc_assembly assembly = {0};
    struct ipc_header header;
    struct ipc_bytes *whole = NULL;

    require(ipc_encode(msg, 1, 0, SIZE_MAX, &whole) == 0);
    for (unsigned i = 0, count = ipc_parts_count(whole, 64); i < count; i++) {
        struct ipc_bytes *part = ipc_parts_cut(whole, 64, i);
        xmlNode *copy = NULL;
        int rc = ipc_parts_receive(&assembly, part->data, part->size, IPC_TEXT_MAX, &header, &copy);

        require(part->size <= 64 && ipc_parts_recognize(part->data, part->size));
        require((rc == -EAGAIN) == (i + 1 < count));
        xml_free(copy);
        free(part);
    }
    free(whole);
}

/* A row of parts, each behind a byte with its length. */
static void try_ipc_parts(const uint8_t *data, size_t size)
{
    const size_t limit = 600;
    struct ipc_assembly assembly = {0};

    for (size_t at = 0; at < size && data[at] < size - at; at += 1u + data[at]) {
        struct ipc_header header;
        xmlNode *msg = NULL;
        int rc = ipc_parts_receive(&assembly, data + at + 1, data[at], limit, &header, &msg);

        require((rc == 0) == (msg != NULL) && assembly.length < limit);
        if (msg != NULL) {
            cut_and_join(msg);
        }
        xml_free(msg);
    }
    ipc_assembly_clear(&assembly);
}

static void try_cluster(const uint8_t *data, size_t size)
{
    char sender[CLUSTER_NAME_MAX + 1];
    xmlNode *msg = NULL, *copy = NULL;

    if (cluster_wire_decode(data, size, 2, 1, "n1", sender, &msg) < 0) {
        require(msg == NULL);
        return;
    }
    require(strlen(sender) <= CLUSTER_NAME_MAX);

    struct cluster_bytes *again = cluster_wire_encode(msg, 1, 1, 1, "n1", 4, sender, 4);

    cluster_wire_decode(again->data, again->size, 2, 1, "n1", sender, &copy);
    xml_free(copy);
    free(again);
    xml_free(msg);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0) {
        return 0;
    }
    if (data[0] % 2 == 0) {
        try_ipc(data + 1, size - 1);
        try_ipc_parts(data + 1, size - 1);
    } else {
        try_cluster(data + 1, size - 1);
    }
    return 0;
}
