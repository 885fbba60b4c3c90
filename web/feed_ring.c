/* Votes and links as corosync on this node sees them. */
#include "config.h"
#include "web/feed.h"

#include <inttypes.h>
#include <stdio.h>

#include "corosync/cmap.h"
#include "corosync/votequorum.h"
#include "lib/common/xml/xml.h"

static void print_links(output_t *out)
{
    cmap_handle_t map;
    cmap_iter_handle_t links;
    char key[CMAP_KEYNAME_MAXLEN + 1];
    size_t length;
    cmap_value_types_t type;

    if (cmap_initialize_map(&map, CMAP_MAP_STATS) != CS_OK) {
        return;
    }
    if (cmap_iter_init(map, "stats.knet.node", &links) == CS_OK) {
        while (cmap_iter_next(map, links, key, &length, &type) == CS_OK) {
            uint32_t node;
            unsigned link;
            int end = 0;
            uint8_t connected;

            if (sscanf(key, "stats.knet.node%" SCNu32 ".link%u.connected%n", &node, &link, &end) == 2 &&
                end > 0 && key[end] == '\0' && cmap_get_uint8(map, key, &connected) == CS_OK) {
                xmlNode *item = out_xml(out, "link", NULL);

                xml_set_int(item, "node", node);
                xml_set_int(item, "number", link);
                xml_set_bool(item, "connected", connected != 0);
            }
        }
        cmap_iter_finalize(map, links);
    }
    cmap_finalize(map);
}

void feed_print_ring(output_t *out)
{
    xmlNode *ring = out_xml_push(out, "ring", NULL);
    votequorum_handle_t handle;
    struct votequorum_info info;
    cs_error_t rc = votequorum_initialize(&handle, NULL);

    if (rc == CS_OK) {
        rc = votequorum_getinfo(handle, 0, &info);
        votequorum_finalize(handle);
    }
    if (rc == CS_OK) {
        xml_set_int(ring, "self", info.node_id);
        xml_set_int(ring, "votes", info.total_votes);
        xml_set_int(ring, "expected", info.node_expected_votes);
        xml_set_int(ring, "quorum", info.quorum);
        xml_set_bool(ring, "quorate", (info.flags & VOTEQUORUM_INFO_QUORATE) != 0);
    } else {
        xml_set(ring, "error", cs_strerror(rc));
    }
    print_links(out);
    out_xml_pop(out);
}
