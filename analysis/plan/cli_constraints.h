/* The location constraints of crm_resource --move and --ban. pcs and crmsh know them by their ids. */
#ifndef PE_CLI_CONSTRAINTS_H
#define PE_CLI_CONSTRAINTS_H

#include <stdbool.h>
#include <libxml/tree.h>

#define CLI_PREFER "cli-prefer-"
#define CLI_BAN "cli-ban-"

struct cli_constraint {
    const char *resource, *node, *role;
    const char *end; /* of its lifetime; NULL: it lasts */
};

/* To g_free(). */
char *cli_prefer_id(const char *resource);
char *cli_ban_id(const char *resource, const char *node);
/* Each adds an <rsc_location> to the parent, and returns it. */
xmlNode *cli_add_prefer(xmlNode *parent, const struct cli_constraint *c);
xmlNode *cli_add_ban(xmlNode *parent, const char *id, const struct cli_constraint *c);
/* Whether it is one of these, for that resource and node; NULL: any. */
bool cli_constraint_is_for(const xmlNode *location, const char *resource, const char *node);

#endif
