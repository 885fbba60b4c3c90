/*
 * Frames in small pieces, and the header that pieces and probes share (totem.md 14.8). A piece that is lost
 * loses its frame; the ring sends that again.
 */
#include "config.h"

#include <string.h>

#include "corosync/net/paths.h"

static const unsigned char hold_cancel[] = {0x70, 0xc0, 3, 5}; /* magic, version, type */
static const unsigned char tag[] = {'Q', 'P', 'T', '1'};

void path_header_write(unsigned char *frame, const struct path_header *header)
{
    memset(frame, 0, PATH_HEADER);
    memcpy(frame, hold_cancel, sizeof(hold_cancel));
    net_put32(frame + NET_OFF_NODEID, header->from);
    net_put32(frame + NET_OFF_TARGET, header->to);
    memcpy(frame + PATH_OFF_TAG, tag, sizeof(tag));
    frame[PATH_OFF_KIND] = header->kind;
    net_put32(frame + PATH_OFF_NUMBER, header->number);
    net_put32(frame + PATH_OFF_SIZE, header->size);
    net_put32(frame + PATH_OFF_INDEX, header->index);
}

bool path_header_read(struct path_header *header, const unsigned char *frame, size_t len)
{
    if (len < PATH_HEADER || memcmp(frame, hold_cancel, sizeof(hold_cancel)) != 0 ||
        memcmp(frame + PATH_OFF_TAG, tag, sizeof(tag)) != 0) {
        return false;
    }
    *header = (struct path_header){
        .kind = frame[PATH_OFF_KIND],
        .from = net_get32(frame + NET_OFF_NODEID),
        .to = net_get32(frame + NET_OFF_TARGET),
        .number = net_get32(frame + PATH_OFF_NUMBER),
        .size = net_get32(frame + PATH_OFF_SIZE),
        .index = net_get32(frame + PATH_OFF_INDEX),
    };
    return true;
}

static uint32_t piece_count(uint32_t size)
{
    return (size + PIECE_BYTES - 1) / PIECE_BYTES;
}

static uint32_t piece_bytes(const struct path_header *header)
{
    uint32_t rest = header->size - header->index * PIECE_BYTES;

    return rest < PIECE_BYTES ? rest : PIECE_BYTES;
}

void pieces_send(struct net *net, uint32_t nodeid, uint32_t number, const unsigned char *frame, size_t len)
{
    struct path_header header = {
        .kind = PATH_PIECE, .from = net->conf->nodeid, .to = nodeid, .number = number, .size = (uint32_t)len};
    unsigned char piece[PATH_SMALL];

    for (; header.index < piece_count(header.size); header.index++) {
        path_header_write(piece, &header);
        memcpy(piece + PATH_HEADER, frame + (size_t)header.index * PIECE_BYTES, piece_bytes(&header));
        net->ops->send_one(net, nodeid, piece, PATH_HEADER + piece_bytes(&header));
    }
}

bool pieces_add(struct pieces *pieces, const struct path_header *header, const unsigned char *piece,
                size_t len)
{
    if (header->size > NET_FRAME_MAX || header->index >= piece_count(header->size) ||
        len != PATH_HEADER + piece_bytes(header)) {
        return false;
    }
    if (header->number != pieces->number || header->size != pieces->size) {
        pieces->number = header->number;
        pieces->size = header->size;
        pieces->missing = piece_count(header->size);
        memset(pieces->have, 0, sizeof(pieces->have));
    }
    if (pieces->have[header->index]) {
        return false;
    }
    pieces->have[header->index] = true;
    memcpy(pieces->frame + (size_t)header->index * PIECE_BYTES, piece + PATH_HEADER, piece_bytes(header));
    return --pieces->missing == 0;
}
