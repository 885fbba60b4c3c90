/* The histories of the status section. Each entry is parsed once, when its node's state is first needed. */
#include "pengine/model/pe.h"

#include <ctype.h>
#include <stdio.h>

struct pe_history pe_read_history(pe_sched *s, const xmlNode *lrm_rsc)
{
    size_t at_most = xmlChildElementCount((xmlNode *)lrm_rsc);
    struct history_entry *entries = pe_alloc(s, at_most * sizeof(*entries));
    struct pe_history history = {.xml = (xmlNode *)lrm_rsc, .rsc = xml_id(lrm_rsc), .entries = entries};

    xml_foreach(op, lrm_rsc, "lrm_rsc_op") {
        entries[history.n++] = entry_read(op, ENTRY_AS_UPSTREAM);
    }
    return history;
}

/* A large CIB does not fit the processor's cache, and its histories lie in memory much as they follow one
 * another in the text. So this asks early for the memory behind a place, unless that has been requested, and
 * returns where the request ends. It is only a hint: the addresses are not read, and need not be valid.
 * tests/bench/sched_speed.py shows what it saves. */
static uintptr_t prefetch_after(const void *place, uintptr_t requested)
{
    enum { AHEAD = 8192, CACHE_LINE = 64 };
    uintptr_t end = (uintptr_t)place + AHEAD, at = end - requested <= AHEAD ? requested : end - AHEAD / 2;

    for (; at + CACHE_LINE <= end; at += CACHE_LINE) {
        __builtin_prefetch((const void *)at);
    }
    return at;
}

const struct pe_history_vec *pe_histories(pe_sched *s, const xmlNode *state)
{
    struct pe_history_vec *histories = g_hash_table_lookup(s->priv->histories, state);

    if (histories == NULL) {
        uintptr_t elements = 0, attributes = 0;

        histories = pe_alloc(s, sizeof(*histories));
        xml_foreach(lrm_rsc, xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") {
            struct pe_history *history = pe_alloc(s, sizeof(*history));

            elements = prefetch_after(lrm_rsc, elements);
            attributes = prefetch_after(lrm_rsc->properties, attributes);
            *history = pe_read_history(s, lrm_rsc);
            PE_PUSH(s, histories, history);
        }
        g_hash_table_insert(s->priv->histories, (gpointer)state, histories);
    }
    return histories;
}

/* ---- by node and resource ---- */

static const struct history_entry no_entries[1];
static const struct pe_history no_history = {.entries = no_entries};

/* Node names are compared in lower case in this index. */
static void history_key(char *out, size_t size, const char *node, const char *rsc)
{
    size_t i = 0;

    for (; node[i] != '\0' && i + 2 < size; i++) {
        out[i] = (char)tolower((unsigned char)node[i]);
    }
    snprintf(out + i, size - i, "\n%s", rsc);
}

static void index_histories(pe_sched *s, const char *node, const struct pe_history_vec *histories)
{
    for (uint32_t i = 0; i < histories->n; i++) {
        const struct pe_history *history = histories->v[i];
        char key[1024];

        if (history->rsc != NULL) {
            history_key(key, sizeof(key), node, history->rsc);
            bool is_second = g_hash_table_contains(s->priv->history_index, key);

            g_hash_table_replace(s->priv->history_index, g_strdup(key),
                                 (gpointer)(is_second ? &no_history : history));
        }
    }
}

const struct pe_history *pe_history_on(pe_sched *s, const char *node, const char *rsc)
{
    char key[1024];

    if (s->priv->history_index == NULL) { /* few clusters have something to look up */
        s->priv->history_index = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
        xml_foreach(state, s->priv->status, "node_state") {
            if (xml_get(state, "uname") != NULL) {
                index_histories(s, xml_get(state, "uname"), pe_histories(s, state));
            }
        }
    }
    history_key(key, sizeof(key), node, rsc);
    const struct pe_history *history = g_hash_table_lookup(s->priv->history_index, key);

    return history != NULL ? history : &no_history;
}

/* ---- questions ---- */

struct history_entry pe_latest_entry(const struct pe_history *history)
{
    struct history_entry latest = entry_of(NULL);

    pe_foreach_entry(op, history) {
        const struct history_entry entry = entry_strictly(op);

        if (entry_replaces_latest(&entry, &latest)) {
            latest = entry;
        }
    }
    return latest;
}

bool pe_maskable_probe(const struct history_entry *entry)
{
    return entry_is_probe(entry) && result_says_cannot_run(entry->status, entry->rc);
}
