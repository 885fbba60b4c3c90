/* A stamp as text, on disk and in messages (cib.md §7.6). Pure. */
#include "config.h"
#include "cib/replication/stamp.h"

#include <inttypes.h>
#include <limits.h>
#include <string.h>
#include <glib.h>

/* Of a term's number that is read: adding to it cannot overflow. */
#define NUMBER_MAX (LLONG_MAX / 2)
/* A stamp of format 5 has so many words before its marks. */
#define OLD_WORDS 8u

enum stamp_format {
    STAMP_FORMAT_6, /* only read: its terms have no node list and no ancestry */
    STAMP_FORMAT_7,
};

static const char *const state_names[] = {"minority", "open", "closed"};

char *stamp_text(const struct stamp *stamp)
{
    GString *text = g_string_new(NULL);

    g_string_printf(
        text, "v7 promise=%lld:%" PRIx64 ":%" PRIx32 " committed=%" PRIx64 " foreign=%" PRIx64 " terms=",
        stamp->promise.number, stamp->promise.id, stamp->promise.voters, stamp->committed, stamp->foreign);
    for (unsigned i = 0; i < stamp->terms.length; i++) {
        const struct term *term = &stamp->terms.term[i];

        g_string_append_printf(text, "%s%lld:%" PRIx64 ":%s:%lld:%lld:%lld:%lld", i > 0 ? "," : "",
                               term->number, term->id, state_names[term->state], term->spare, term->committed,
                               term->acknowledged, term->limit);
        g_string_append_printf(text, ":%" PRIx32 ":%" PRIx32 ":%d", term->nodelist.voters,
                               term->nodelist.hosts, term->is_ancestor);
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

static bool read_short_hash(const char **at, uint32_t *hash)
{
    uint64_t value = 0;
    bool good = skip(at, ":") && read_digits(at, 16, UINT32_MAX, &value);

    *hash = (uint32_t)value;
    return good;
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

static bool read_origin(const char **at, struct term *term)
{
    long long is_ancestor = 0;
    bool good = read_short_hash(at, &term->nodelist.voters) && read_short_hash(at, &term->nodelist.hosts) &&
                read_number(at, ":", LLONG_MAX, &is_ancestor);

    term->is_ancestor = is_ancestor == 1;
    return good && is_ancestor <= 1;
}

/* Format 6 names only the voters of the node's last majority. With these guesses, each commit that was
 * acknowledged in the node's present cluster keeps its weight. */
static void guess_origin(const struct term_promise *promise, struct term *term)
{
    term->nodelist = (struct nodelist){.voters = promise->voters};
    term->is_ancestor = true;
}

static bool read_stamp(const char *at, enum stamp_format format, struct stamp *stamp)
{
    struct terms *terms = &stamp->terms;
    bool good = read_number(&at, " promise=", NUMBER_MAX, &stamp->promise.number) &&
                read_hash(&at, ":", &stamp->promise.id) && read_short_hash(&at, &stamp->promise.voters) &&
                read_hash(&at, " committed=", &stamp->committed) &&
                read_hash(&at, " foreign=", &stamp->foreign) && skip(&at, " terms=");

    for (; good && *at != ' ' && terms->length < G_N_ELEMENTS(terms->term); terms->length++) {
        struct term *term = &terms->term[terms->length];

        good = read_term(&at, terms->length > 0 ? "," : "", term);
        if (format == STAMP_FORMAT_7) {
            good = good && read_origin(&at, term);
        } else {
            guess_origin(&stamp->promise, term);
        }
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

static bool read_any_format(const char *at, struct stamp *stamp)
{
    if (skip(&at, "v7")) {
        return read_stamp(at, STAMP_FORMAT_7, stamp);
    }
    if (skip(&at, "v6")) {
        return read_stamp(at, STAMP_FORMAT_6, stamp);
    }
    return read_old_stamp(at, stamp);
}

bool stamp_parse(const char *text, struct stamp *stamp)
{
    struct stamp found = {0};
    bool good = text != NULL && read_any_format(text, &found);

    if (good) {
        *stamp = found;
    }
    return good;
}
