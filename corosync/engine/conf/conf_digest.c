/*
 * The digest of a configuration (conf_digest.h): the sum of the FNV-1a hashes of its shared keys.
 */
#include "corosync/engine/conf/conf_digest.h"

#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

#define NODE_PREFIX "nodelist.node."
#define FNV_BASIS UINT64_C(0xcbf29ce484222325)
#define FNV_PRIME UINT64_C(0x100000001b3)

/* Keys of the shared sections that may differ from node to node. */
static const char *const local_keys[] = {
    "totem.key",     "totem.keyfile", "totem.crypto_model",  "totem.nodeid",
    "*.bindnetaddr", "quorum.votes",  "quorum.device.net.*", "quorum.device.heuristics.*",
};

static bool matches(const char *key, const char *pattern)
{
    return fnmatch(pattern, key, 0) == 0;
}

static bool is_shared(const char *key)
{
    for (size_t i = 0; i < sizeof(local_keys) / sizeof(local_keys[0]); i++) {
        if (matches(key, local_keys[i])) {
            return false;
        }
    }
    return matches(key, "totem.*") || matches(key, "quorum.*") || matches(key, NODE_PREFIX "*.*");
}

static uint64_t hash_more(uint64_t hash, const void *data, size_t size)
{
    const unsigned char *bytes = data;

    for (size_t i = 0; i < size; i++) {
        hash = (hash ^ bytes[i]) * FNV_PRIME;
    }
    return hash;
}

/* A node counts by its id, not by its position. Its address may be a name here and a number there. */
static uint64_t hash_node_key(const struct icmap *file, const char *key, const struct icmap_value *value)
{
    const char *field = strchr(key + strlen(NODE_PREFIX), '.');
    char id_key[2 * ICMAP_KEY_MAX];
    uint32_t nodeid = 0;

    snprintf(id_key, sizeof(id_key), "%.*s.nodeid", (int)(field - key), key);
    (void)icmap_get_u32(file, id_key, &nodeid);
    uint64_t hash = hash_more(hash_more(FNV_BASIS, &nodeid, sizeof(nodeid)), field, strlen(field) + 1);

    return matches(field, ".ring*_addr") ? hash : hash_more(hash, value->data, value->len);
}

uint64_t conf_digest(const struct icmap *file)
{
    struct icmap_iter iter;
    struct icmap_value value;
    const char *key;
    uint64_t sum = 0;

    icmap_iter_init(&iter, file, NULL);
    while ((key = icmap_iter_next(&iter, &value)) != NULL) {
        if (!is_shared(key)) {
            continue;
        }
        if (matches(key, NODE_PREFIX "*")) {
            sum += hash_node_key(file, key, &value);
        } else {
            sum += hash_more(hash_more(FNV_BASIS, key, strlen(key) + 1), value.data, value.len);
        }
    }
    return sum;
}
