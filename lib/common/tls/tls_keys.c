/* The files with shared keys for TLS (tls_keys.h). */
#include "config.h"

#include "lib/common/tls/tls_keys.h"

#include <errno.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"
#include "lib/common/tls/tls_library.h"

#define KEY_CACHE_US (60LL * G_USEC_PER_SEC)
#define KEY_MAX_BYTES 65536u

static GBytes *read_key(const char *path)
{
    FILE *file = path != NULL ? fopen(path, "re") : NULL;

    if (file == NULL) {
        return NULL;
    }
    char *data = g_malloc(KEY_MAX_BYTES + 1);
    size_t length = fread(data, 1, KEY_MAX_BYTES + 1, file);

    (void)fclose(file);
    if (length == 0 || length > KEY_MAX_BYTES) {
        log_warn("Key file %s is unusable: it must have 1 to %u bytes", path, KEY_MAX_BYTES);
        g_free(data);
        return NULL;
    }
    return g_bytes_new_take(g_realloc(data, length), length);
}

GBytes *tls_node_key(char **reason)
{
    static GBytes *cached;
    static gint64 cached_at;
    const char *paths[] = {env_option("authkey_location"), TLS_NODE_KEY, TLS_NODE_KEY_FALLBACK};

    if (g_get_monotonic_time() - cached_at >= KEY_CACHE_US) {
        g_bytes_unref(cached);
        cached = NULL;
    }
    for (size_t i = 0; cached == NULL && i < G_N_ELEMENTS(paths); i++) {
        cached = read_key(paths[i]);
        cached_at = g_get_monotonic_time();
    }
    if (cached == NULL) {
        *reason = g_strdup_printf("No key for connections with remote nodes: %s cannot be read",
                                  paths[0] != NULL ? paths[0] : paths[1]);
        return NULL;
    }
    return g_bytes_ref(cached);
}

char *tls_key_file_fault(const char *path)
{
    struct stat status;

    if (stat(path, &status) < 0 || access(path, R_OK) < 0) {
        return g_strdup_printf("Key file %s cannot be read: %s", path, strerror(errno));
    }
    if (status.st_uid != geteuid()) {
        return g_strdup_printf("Key file %s must belong to user %s", path, g_get_user_name());
    }
    if ((status.st_mode & (S_IRWXG | S_IRWXO)) != 0) {
        return g_strdup_printf("Key file %s must have no permissions for group or others", path);
    }
    return NULL;
}

/* What the file's content stands for if it is hexadecimal text, else the content itself. */
static GBytes *decode_key(GBytes *content)
{
    gsize size = 0;
    const char *text = g_bytes_get_data(content, &size);
    gnutls_datum_t key = {0};

    while (size > 0 && g_ascii_isspace(text[size - 1])) {
        size--;
    }
    gnutls_datum_t hex = {(unsigned char *)(uintptr_t)text, (unsigned)size};

    if (size == 0 || gnutls()->hex_decode2(&hex, &key) < 0) {
        return g_bytes_ref(content);
    }
    return g_bytes_new_with_free_func(key.data, key.size, gnutls()->free, key.data);
}

GBytes *tls_client_key(const char *path, char **reason)
{
    *reason = tls_key_file_fault(path);
    if (*reason != NULL) {
        return NULL;
    }
    g_autoptr(GBytes) content = read_key(path);

    if (content == NULL) {
        *reason = g_strdup_printf("Key file %s must have 1 to %u bytes", path, KEY_MAX_BYTES);
        return NULL;
    }
    return decode_key(content);
}
