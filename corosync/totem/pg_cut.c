/*
 * A message of mine that a change of the membership cut in two (section 12.5). Its beginning went to the old
 * ring alone. Who has joined throws its end away, with all that is in the same frames, while the others
 * deliver them. So everything from its beginning on is packed and sent anew.
 */
#include "internal.h"

/* A frame goes to the ring. When it ends in the middle of a message, what was sent of that is kept. */
void pg_note_sent(struct totem *t, const struct frame *f)
{
    const uint8_t *payload = f->data + MCAST_SIZE;
    struct pg_frame pg;
    uint32_t len;

    if (payload[PG_FRAGMENTED] == 0 || !pg_parse(&pg, payload, f->len - MCAST_SIZE)) {
        t->begun.len = 0;
        return;
    }
    if (pg.n > 1 || pg.continuation == 0) {
        t->begun.len = 0;
    }
    len = get16(pg.lengths + 2 * (pg.n - 1));
    if (!assembly_append(&t->begun, payload + (f->len - MCAST_SIZE) - len, len)) {
        t->begun.len = 0;
    }
}

/* Who has the beginning learns that it does not go on: this message continues nothing, so it is thrown away
 * and ends the throwing away. To all others it is a message to a group that nobody is in. */
static void send_breaker(struct totem *t)
{
    GROUP_HEADER(to_nobody, "-");

    pg_pack(t, (const uint8_t *)&to_nobody, sizeof(to_nobody), TOTEM_AGREED);
    pg_flush(t);
}

static void pack_again(struct totem *t, const struct frame *f)
{
    enum totem_guarantee guarantee = (enum totem_guarantee)get32(f->data + MCAST_GUARANTEE);
    struct pg_frame pg;
    const uint8_t *piece;

    if (!pg_parse(&pg, f->data + MCAST_SIZE, f->len - MCAST_SIZE)) {
        return;
    }
    piece = pg.data;
    for (uint32_t i = 0; i < pg.n; i++) {
        uint32_t len = get16(pg.lengths + 2 * i);
        bool lost = i == 0 && pg.continuation != 0 && t->begun.len == 0;

        if (lost || !assembly_append(&t->begun, piece, len)) {
            totem_log(t, LOG_ERR, "Out of memory, a message is lost.");
            t->begun.len = 0;
        } else if (i + 1 < pg.n || pg.fragmented == 0) {
            pg_pack(t, t->begun.data, t->begun.len, guarantee);
            t->begun.len = 0;
        }
        piece += len;
    }
}

void pg_resend_cut(struct totem *t)
{
    struct frame_fifo cut = t->new_q;
    struct frame *f;

    if (t->newcomers && t->begun.len > 0) {
        t->new_q = (struct frame_fifo){0};
        send_breaker(t);
        while ((f = frame_fifo_pop(&cut)) != NULL) {
            pack_again(t, f);
            frame_unref(f);
        }
        t->begun.len = 0;
    }
    t->newcomers = false;
}
