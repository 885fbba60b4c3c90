/*
 * Paths that lose large packets (totem.md 14.8). paths.c finds them; pieces.c carries frames over them.
 */
#ifndef COROSYNC_NET_PATHS_H
#define COROSYNC_NET_PATHS_H

#include "corosync/net/transport.h"

/*
 * The frames of this part are hold cancels for the ring 0.0, which does not exist, so nodes that do not know
 * them ignore them. Integers are little endian.
 */
#define PATH_OFF_TAG 25
#define PATH_OFF_KIND 29
#define PATH_OFF_NUMBER 30 /* of the probe, or of the frame that was cut into pieces */
#define PATH_OFF_SIZE 34   /* bytes of that probe or frame */
#define PATH_OFF_INDEX 38  /* of a piece */
#define PATH_HEADER 42

/* With libknet's header, encryption, UDP and IPv6 a frame of PATH_SMALL bytes is a packet of under 576. */
#define PIECE_BYTES 360u
#define PATH_SMALL (PATH_HEADER + PIECE_BYTES)
#define PIECES_MAX ((NET_FRAME_MAX + PIECE_BYTES - 1) / PIECE_BYTES)

enum path_kind { PATH_PROBE = 1, PATH_ANSWER = 2, PATH_PIECE = 3 };

struct path_header {
    uint8_t kind;
    uint32_t from, to; /* node ids */
    uint32_t number, size, index;
};

/* The frame of one node that is being put together. */
struct pieces {
    uint32_t number, size;
    uint32_t missing;
    bool have[PIECES_MAX];
    unsigned char frame[NET_FRAME_MAX];
};

/* pieces.c */
void path_header_write(unsigned char *frame, const struct path_header *header);
/* False for a frame of the ring. */
bool path_header_read(struct path_header *header, const unsigned char *frame, size_t len);
void pieces_send(struct net *net, uint32_t nodeid, uint32_t number, const unsigned char *frame, size_t len);
/* True when the piece completes pieces->frame. One that does not fit its header is dropped. */
bool pieces_add(struct pieces *pieces, const struct path_header *header, const unsigned char *piece,
                size_t len);

/* paths.c */
struct paths *paths_new(struct net *net);
void paths_free(struct paths *paths);
/* Forgets nodes that net->conf no longer has. */
void paths_reconfigure(struct paths *paths);
/* A frame is being sent to one node, or with nodeid 0 to all. */
void paths_send(struct paths *paths, uint32_t nodeid, const unsigned char *frame, size_t len);
/* Hands a datagram to the ring, unless it belongs to this part. */
void paths_receive(struct paths *paths, const unsigned char *frame, size_t len, unsigned flags);
/* Sends the probes that are due. Its own timer calls it. */
void paths_tick(struct paths *paths);

#endif
