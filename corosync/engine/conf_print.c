/*
 * The part of quorate-check that reads a corosync.conf, from standard input, with the daemon's parser.
 *
 * The fields of a line of output are separated by tabs:
 *   setting KEY VALUE   each key, as it would be in cmap; totem.key is a secret
 *   port LINK PORT      for each link that there can be
 *   keyfile PATH        if the key is read from a file
 *   local POSITION      with --local: this machine's place in the nodelist, if it has one
 */
#include "config.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "corosync/engine/conf/conf_parse.h"
#include "corosync/engine/conf/totem_conf.h"
#include "corosync/net/net.h"
#include "lib/identity/written.h"

#define EXIT_USAGE 2

/* The parser stores no other types. */
static void print_setting(const char *key, const struct icmap_value *value)
{
    printf("setting\t%s\t", key);
    switch (value->type) {
    case ICMAP_U8: printf("%" PRIu8, *(const uint8_t *)value->data); break;
    case ICMAP_U16: printf("%" PRIu16, *(const uint16_t *)value->data); break;
    case ICMAP_I32: printf("%" PRIi32, *(const int32_t *)value->data); break;
    case ICMAP_U32: printf("%" PRIu32, *(const uint32_t *)value->data); break;
    case ICMAP_U64: printf("%" PRIu64, *(const uint64_t *)value->data); break;
    case ICMAP_STRING: printf("%s", (const char *)value->data); break;
    default: break;
    }
    printf("\n");
}

static void print_map(const struct icmap *map, bool finds_local)
{
    const char *key_file = totem_conf_key_file(map);
    int position = finds_local ? totem_conf_find_local(map, 0) : -1;
    struct icmap_iter iter;
    struct icmap_value value;
    const char *key = NULL;

    icmap_iter_init(&iter, map, NULL);
    while ((key = icmap_iter_next(&iter, &value)) != NULL) {
        print_setting(key, &value);
    }
    for (unsigned link = 0; link < NET_LINKS; link++) {
        printf("port\t%u\t%" PRIu16 "\n", link, totem_conf_port(map, link));
    }
    if (key_file != NULL) {
        printf("keyfile\t%s\n", key_file);
    }
    if (position >= 0) {
        printf("local\t%d\n", position);
    }
}

int main(int argc, char **argv)
{
    const struct conf_choices choices = {net_crypto_models(), net_compression_models()};
    bool finds_local = argc == 2 && strcmp(argv[1], "--local") == 0;
    char err[CONF_ERROR_MAX] = "out of memory";

    written_require_at_exit(EXIT_FAILURE);
    if (argc > 1 && !finds_local) {
        (void)fprintf(stderr, "Usage: %s [--local] <FILE\nThis program is a part of quorate-check.\n",
                      argv[0]);
        return EXIT_USAGE;
    }
    struct icmap *map = icmap_new();
    bool is_read = map != NULL && conf_parse_stream(map, stdin, "corosync.conf", false, &choices, NULL, err,
                                                    sizeof(err)) == 0;

    if (is_read) {
        print_map(map, finds_local);
    } else {
        (void)fprintf(stderr, "%s\n", err);
    }
    icmap_free(map);
    return is_read ? EXIT_SUCCESS : EXIT_FAILURE;
}
