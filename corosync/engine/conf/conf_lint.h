/*
 * Mistakes that show in one line of corosync.conf: unknown and repeated names, and values that are not read
 * as they were meant. The parser calls these before it stores anything; they only add notes.
 */
#ifndef COROSYNC_ENGINE_CONF_LINT_H
#define COROSYNC_ENGINE_CONF_LINT_H

#include "corosync/engine/conf/conf_keys.h"

/* The parser's path ends with the name of the section or key. */
void conf_lint_section(struct conf_parser *parser, const char *name);
void conf_lint_key(struct conf_parser *parser, const char *name, const char *value);
/* The parser's path is that of the section that ends. */
void conf_lint_section_end(struct conf_parser *parser);

#endif
