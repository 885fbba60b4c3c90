/* Runs the scheduler's scenarios (README.md). TAP.
 *
 * usage: test_decisions [FILE...]       default: all *.txt of this folder
 *        test_decisions --cib FACTS     prints the CIB, for crm_simulate */
#include "scenario.h"

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static unsigned n_tests, n_failed;

static bool scenario_passes(const char *given, const char *line)
{
    g_auto(GStrv) sides = g_strsplit(line, "=> ", 0);

    if (g_strv_length(sides) != 2) {
        g_error("'%s' is not FACTS => OUTCOMES", line);
    }
    g_autofree char *facts = g_strconcat(given, sides[0], NULL);
    g_autofree char *missed = missed_outcomes(facts, sides[1]);

    if (*missed != '\0') {
        printf("# %s\n%s", facts, missed);
    }
    return *missed == '\0';
}

/* The first line is the name. */
static void run_test(const char *text)
{
    g_auto(GStrv) pieces = parts_of(text, "\n ");
    g_autofree char *unfolded = g_strjoinv(" ", pieces);
    g_auto(GStrv) lines = parts_of(unfolded, "\n");
    g_autoptr(GString) given = g_string_new(NULL);
    bool passed = true;

    for (char **line = lines + 1; *line != NULL; line++) {
        if (g_str_has_prefix(*line, "given ")) {
            g_string_append_printf(given, "%s; ", *line + strlen("given "));
        } else if (**line != '#') {
            passed = scenario_passes(given->str, *line) && passed;
        }
    }
    n_failed += !passed;
    printf("%s %u - %s\n", passed ? "ok" : "not ok", ++n_tests, lines[0]);
    fflush(stdout);
}

static void run_file(const char *path)
{
    g_autofree char *text = NULL;

    if (!g_file_get_contents(path, &text, NULL, NULL) || text[0] != '#') {
        g_error("%s cannot be read, or does not begin with a comment", path);
    }
    g_auto(GStrv) tests = parts_of(text, "\ntest ");

    for (char **test = tests + 1; *test != NULL; test++) {
        run_test(*test);
    }
}

static void run_folder(void)
{
    const char *top = getenv("top_srcdir") != NULL ? getenv("top_srcdir") : ".";
    g_autofree char *pattern = g_strconcat(top, "/tests/unit/pengine/decisions/*.txt", NULL);
    glob_t files;

    if (glob(pattern, 0, NULL, &files) != 0) {
        g_error("There is no %s. Set top_srcdir.", pattern);
    }
    for (size_t i = 0; i < files.gl_pathc; i++) {
        run_file(files.gl_pathv[i]);
    }
    globfree(&files);
}

int main(int argc, char **argv)
{
    if (argc == 3 && same_text(argv[1], "--cib")) {
        XML_AUTO xmlNode *cib = cib_of_facts(argv[2]);
        g_autofree char *text = xml_text(cib);

        puts(text);
        return 0;
    }
    if (argc == 1) {
        run_folder();
    }
    for (int i = 1; i < argc; i++) {
        run_file(argv[i]);
    }
    printf("1..%u\n", n_tests);
    return n_failed > 0;
}
