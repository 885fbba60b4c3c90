/* The credential of monitoring systems: a token that fetches /metrics, and opens no session. The keeper reads
 * its file for each request, so a new token, or the file's removal, takes effect at once. */
#include "config.h"
#include "web/web.h"

#include <gnutls/gnutls.h>
#include <string.h>

#include "lib/common/log.h"

#define TOKEN_FILE WEB_STATE_DIR "/metrics-token"
/* Wrong tokens are not counted, so a token must be too long to guess. */
static constexpr unsigned LEAST_LENGTH = 32;

/* NULL if there is none that may be used. */
static char *stored_token(void)
{
    static bool has_warned;
    g_autofree char *token = nullptr;

    if (!g_file_get_contents(TOKEN_FILE, &token, nullptr, nullptr)) {
        return nullptr;
    }
    bool is_short = strlen(g_strstrip(token)) < LEAST_LENGTH;

    if (is_short && !has_warned) {
        log_warn("Ignoring " TOKEN_FILE ": a token needs at least %u characters", LEAST_LENGTH);
    }
    has_warned = is_short;
    return is_short ? nullptr : g_steal_pointer(&token);
}

bool metrics_token_is(const char *given)
{
    g_autofree char *token = stored_token();

    if (token == nullptr) {
        return false;
    }
    size_t length = strlen(token);
    bool is_same = strlen(given) == length && gnutls_memcmp(given, token, length) == 0;

    explicit_bzero(token, length); /* the keeper's children become other users */
    return is_same;
}
