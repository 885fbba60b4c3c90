/* A scenario of the scheduler is a line "FACTS => OUTCOMES". README.md has the language. */
#ifndef DECISIONS_SCENARIO_H
#define DECISIONS_SCENARIO_H

#include <glib.h>

#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

enum { SCENARIO_NOW = 10000 };

/* The parts of a text without the blanks around them, and without empty ones; for g_strfreev(). */
char **parts_of(const char *text, const char *separator);

/* For xml_free(). A fact that cannot be read ends the program. */
xmlNode *cib_of_facts(const char *facts);

/* A line for each outcome that the scheduler does not give, with what it gives instead; for g_free(). */
char *missed_outcomes(const char *facts, const char *outcomes);

#endif
