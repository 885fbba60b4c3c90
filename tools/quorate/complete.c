/* quorate --complete WORD...: for the shell, the words that the last one may become. A single "/" asks for
 * the names of files. */
#include "config.h"
#include "tools/quorate/parts.h"

#include <stdio.h>

#include "lib/common/printable.h"
#include "lib/common/shell_words.h"

/* The shell puts an offer on the command line as it is, after any quote that is open. So a quote is only
 * continued if an offer has begun it. Within $'...' even that fails, so a word that needs it is left out. */
static void offer(const char *typed, const char *word)
{
    if (word == NULL || !is_printable(word, "")) {
        return;
    }
    g_autofree char *quoted = shell_word(word);
    bool is_quoting = strpbrk(typed, "'\"\\") != NULL;

    if (g_str_has_prefix(is_quoting ? quoted : word, typed)) {
        puts(quoted);
    }
}

static void offer_options(const char *typed, const struct subcommand *sub)
{
    struct invocation call = {.subcommand = sub};
    g_autoptr(GArray) entries = options_of(&call);

    for (guint i = 0; i < entries->len; i++) {
        g_autofree char *option = g_strconcat("--", g_array_index(entries, GOptionEntry, i).long_name, NULL);

        offer(typed, option);
    }
}

static void offer_names(const char *typed, enum word_kind kind)
{
    cib_t *cib = cib_new();
    XML_AUTO xmlNode *whole = NULL;

    cib_connect_briefly(cib);
    bool is_read = cib_connect(cib, "quorate", CIB_CHANNEL_RO) == 0 &&
                   cib_query(cib, NULL, CIB_OPT_SCOPE_LOCAL, &whole) == 0;

    if (is_read && kind == WORD_ALERT) {
        xml_foreach(alert, xml_first(xml_first(whole, "configuration"), "alerts"), "alert") {
            offer(typed, xml_id(alert));
        }
    } else if (is_read) {
        pe_sched *s = pe_unpack(&(struct pe_input){.cib = whole, .status_only = true});
        g_autoptr(GPtrArray) names = plan_known_names(s, kind != WORD_NODE, kind != WORD_RESOURCE);

        for (guint i = 0; i < names->len; i++) {
            offer(typed, names->pdata[i]);
        }
        pe_free(s);
    }
    cib_free(cib);
}

static bool takes_value(const char *option)
{
    return same_text(option, "--expect") || same_text(option, "--timeout") || same_text(option, "=");
}

int run_completion(char **words)
{
    const struct subcommand *sub = NULL;
    size_t position = 0;
    bool is_value = false;

    for (; words[0] != NULL && words[1] != NULL; words++) {
        if (words[0][0] != '-' && !is_value) {
            position += sub != NULL;
            sub = sub != NULL ? sub : subcommand_named(words[0]);
        }
        is_value = takes_value(words[0]);
    }
    const char *typed = text_or(words[0], "");
    enum word_kind kind =
        sub != NULL && position < G_N_ELEMENTS(sub->words) && !is_value ? sub->words[position] : WORD_NONE;

    for (size_t i = 0; sub == NULL && subcommands[i] != NULL; i++) {
        offer(typed, subcommands[i]->name);
    }
    if (sub != NULL && typed[0] == '-') {
        if (sub->program == NULL) {
            offer_options(typed, sub);
        }
    } else if (kind == WORD_SWITCH) {
        offer(typed, "on");
        offer(typed, "off");
    } else if (kind == WORD_TEST) {
        offer(typed, "test");
    } else if (kind == WORD_FILE || (kind == WORD_NONE && sub != NULL && sub->program != NULL)) {
        puts("/");
    } else if (kind != WORD_NONE) {
        offer_names(typed, kind);
    }
    return QUORATE_DONE;
}
