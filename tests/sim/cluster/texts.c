/* Shared names and values (texts.h). */
#include "tests/sim/cluster/texts.h"

#include <assert.h>
#include <stdint.h>
#include <string.h>
#include "tests/sim/cluster/memory.h"

#define ROOM ((size_t)1 << 30)
#define HASH_BITS 14u
#define RECENT 2048u

/* The content takes the place of the fields behind its pointer, as in libxml2's compact nodes. */
#define HEAD offsetof(xmlNode, properties)

static char *room;
static size_t used;
static xmlNode *chains[1u << HASH_BITS]; /* linked by their field `ns`, which texts do not need */

void texts_init(void)
{
    room = memory_reserve(ROOM);
}

bool text_is_shared(const void *memory)
{
    return (uintptr_t)memory - (uintptr_t)room < ROOM;
}

uint32_t text_hash(const char *text, size_t length)
{
    const uint64_t odd = 0x9e3779b97f4a7c15ull;
    uint64_t hash = length, word = 0;

    if (length >= sizeof word) {
        for (size_t at = 0; at + sizeof word < length; at += sizeof word) {
            memcpy(&word, text + at, sizeof word);
            hash = (hash ^ word) * odd;
            hash ^= hash >> 32;
        }
        memcpy(&word, text + length - sizeof word, sizeof word);
    } else {
        for (size_t at = 0; at < length; at++) {
            word = word << 8 | (unsigned char)text[at];
        }
    }
    return (uint32_t)((hash ^ word) * odd >> 32);
}

static xmlNode *add(const xmlChar *text, size_t length, xmlNode **chain)
{
    xmlNode *node = (void *)(room + used);

    used += (HEAD + length + sizeof(void *)) & ~(sizeof(void *) - 1);
    assert(used + sizeof *node < ROOM);
    node->type = XML_TEXT_NODE;
    node->content = memcpy((char *)node + HEAD, text, length + 1);
    node->ns = (xmlNs *)*chain;
    *chain = node;
    return node;
}

static xmlNode *look_up(const xmlChar *text)
{
    size_t length = strlen((const char *)text);
    xmlNode **chain = &chains[text_hash((const char *)text, length) >> (32 - HASH_BITS)];

    for (xmlNode *node = *chain; node != NULL; node = (xmlNode *)node->ns) {
        if (strcmp((char *)node + HEAD, (const char *)text) == 0) {
            return node;
        }
    }
    return add(text, length, chain);
}

xmlNode *text_shared(const xmlChar *text)
{
    static xmlNode *by_address[RECENT]; /* most texts are constants of the program */
    xmlNode **recent = &by_address[(uintptr_t)text % RECENT];

    if (text_is_shared(text) && (uintptr_t)text % sizeof(void *) == 0) {
        xmlNode *node = (void *)(text - HEAD);

        if (node->content == text) {
            return node;
        }
    }
    if (*recent == NULL || strcmp((char *)*recent + HEAD, (const char *)text) != 0) {
        *recent = look_up(text);
    }
    return *recent;
}
