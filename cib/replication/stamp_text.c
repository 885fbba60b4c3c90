/* A stamp as text, on disk and in messages (cib.md §7.6). Pure. */
#include "config.h"
#include "cib/replication/stamp.h"

#include <inttypes.h>
#include <limits.h>
#include <string.h>
#include <glib.h>

#define FORMAT "v6"
/* Of a term's number that is read: adding to it cannot overflow. */
#define NUMBER_MAX (LLONG_MAX / 2)
/* A stamp of format 5 has so many words before its marks. */
#define OLD_WORDS 8u

static const char *const state_names[] = {"minority", "open", "closed"};

char *stamp_text(const struct stamp *stamp)
{
    GString *text = g_string_new(NULL);

    g_string_printf(
        text, FORMAT " promise=%lld:%" PRIx64 ":%" PRIx32 " committed=%" PRIx64 " foreign=%" PRIx64 " terms=",
        stamp->promise.number, stamp->promise.id, stamp->promise.nodelist, stamp->committed, stamp->foreign);
    for (unsigned i = 0; i < stamp->terms.length; i++) {
        const struct term *term = &stamp->terms.term[i];

        g_string_append_printf(text, "%s%lld:%" PRIx64 ":%s:%lld:%lld:%lld:%lld", i > 0 ? "," : "",
                               term->number, term->id, state_names[term->state], term->spare, term->committed,
                               term->acknowledged, term->limit);
    }
    g_string_append(text, " marks=");
    for (unsigned i = 0; i < STAMP_MARKS && stamp->marks[i] != 0; i++) {
        g_string_append_printf(text, "%s%" PRIx64, i > 0 ? "," : "", stamp->marks[i]);
    }
    return g_string_free(text, FALSE);
}

/* Each of these moves *at behind what it has read. */

static bool skip(const char **at, const char *word)
{
    bool found = g_str_has_prefix(*at, word);

    *at += found ? strlen(word) : 0;
    return found;
}

static bool read_digits(const char **at, unsigned base, uint64_t max, uint64_t *value)
{
    const char *first = *at;
    int digit;

    for (*value = 0; (digit = g_ascii_xdigit_value(**at)) >= 0 && (unsigned)digit < base; (*at)++) {
        if (*value > (max - (unsigned)digit) / base) {
            return false;
        }
        *value = *value * base + (unsigned)digit;
    }
    return *at > first;
}

static bool read_number(const char **at, const char *before, long long max, long long *number)
{
    uint64_t value = 0;
    bool good = skip(at, before) && read_digits(at, 10, (uint64_t)max, &value);

    *number = (long long)value;
    return good;
}

static bool read_hash(const char **at, const char *before, uint64_t *hash)
{
    return skip(at, before) && read_digits(at, 16, UINT64_MAX, hash);
}

static bool read_term(const char **at, const char *before, struct term *term)
{
    size_t state = 0;

    if (!read_number(at, before, NUMBER_MAX, &term->number) || !read_hash(at, ":", &term->id) ||
        !skip(at, ":")) {
        return false;
    }
    while (state < G_N_ELEMENTS(state_names) && !skip(at, state_names[state])) {
        state++;
    }
    term->state = (enum term_state)state;
    return state < G_N_ELEMENTS(state_names) && read_number(at, ":", UINT32_MAX, &term->spare) &&
           read_number(at, ":", LLONG_MAX, &term->committed) &&
           read_number(at, ":", LLONG_MAX, &term->acknowledged) &&
           read_number(at, ":", LLONG_MAX, &term->limit);
}

static bool read_stamp(const char *at, struct stamp *stamp)
{
    struct terms *terms = &stamp->terms;
    uint64_t nodelist = 0;
    bool good = read_number(&at, FORMAT " promise=", NUMBER_MAX, &stamp->promise.number) &&
                read_hash(&at, ":", &stamp->promise.id) && read_hash(&at, ":", &nodelist) &&
                read_hash(&at, " committed=", &stamp->committed) &&
                read_hash(&at, " foreign=", &stamp->foreign) && skip(&at, " terms=");

    stamp->promise.nodelist = (uint32_t)nodelist;
    for (; good && *at != ' ' && terms->length < G_N_ELEMENTS(terms->term); terms->length++) {
        good = read_term(&at, terms->length > 0 ? "," : "", &terms->term[terms->length]);
    }
    good = good && skip(&at, " marks=");
    for (unsigned i = 0; good && *at != '\0' && i < STAMP_MARKS; i++) {
        good = read_hash(&at, i > 0 ? "," : "", &stamp->marks[i]);
    }
    return good && *at == '\0';
}

/* Format 5 tells terms apart by their numbers alone, which prove nothing. Its marks still show which copy has
 * the changes of another. */
static bool read_old_stamp(const char *at, struct stamp *stamp)
{
    uint64_t mark = 0;
    bool good = g_ascii_isdigit(*at);

    for (unsigned i = 0; at != NULL && i < OLD_WORDS; i++) {
        at = strchr(at + (*at != '\0'), ' ');
    }
    good = good && at != NULL;
    for (unsigned i = 0; good && *at != '\0'; i++) {
        good = read_hash(&at, " ", i < STAMP_MARKS ? &stamp->marks[i] : &mark);
    }
    stamp_change_is_foreign(stamp);
    return good;
}

bool stamp_parse(const char *text, struct stamp *stamp)
{
    struct stamp found = {0};
    bool good = text != NULL && (g_str_has_prefix(text, FORMAT) ? read_stamp : read_old_stamp)(text, &found);

    if (good) {
        *stamp = found;
    }
    return good;
}
