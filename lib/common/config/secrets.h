/* What is known to be a secret, and how it stays out of logs and records (SECURITY.md). Pure.
 * crm_report applies it through tools/cluster/mask.c. */
#ifndef PCMK_SECRETS_H
#define PCMK_SECRETS_H

#include <glib.h>
#include <stdbool.h>

#include "lib/common/xml/xml.h"

#define SECRET_MASK "****"
#define SECRET_MARK "lrm://" /* in the CIB, in the place of a value that cibsecret keeps */

/* Before any other call: has the rules compiled to machine code. That needs executable memory, which a
 * daemon may be denied. */
void secret_expect_much_text(void);

/* The names of parameters that agents declare as private, in a set of strings that it owns. */
GHashTable *secret_declared_new(void);
/* Adds those that the histories in this part of a CIB list. */
void secret_declared_add(GHashTable *declared, const xmlNode *element);
/* Adds those of an agent's metadata, which may be NULL. */
void secret_declared_by_agent(GHashTable *declared, const xmlNode *metadata);
/* Adds those of a list, which may be NULL. Spaces separate them. */
void secret_declared_by_list(GHashTable *declared, const char *list);
/* All names as such a list, to g_free(); NULL if there are none. */
char *secret_declared_list(GHashTable *declared);
/* An nvpair can take its value from another through id-ref, under a name of its own. If that name is a
 * secret's, secret_attribute() holds for the other nvpair after this call. Add the agents' names first. */
void secret_declared_by_references(GHashTable *declared, const xmlNode *configuration);

/* Whether the value of a parameter with that name is one. declared may be NULL. */
bool secret_name(const char *name, GHashTable *declared);
/* Whether a text has one inside: a URL with a password, or an assignment or option that gives one. */
bool secret_inside(const char *value);
/* A quick test: if it is false, secret_inside() is false for the text and for each of its words. */
bool secret_may_be_inside(const char *text);
/* Whether the value of that attribute of an element of the configuration must not be shown. */
bool secret_attribute(const xmlNode *element, const char *attribute, GHashTable *declared);
/* The value of a node attribute, or SECRET_MASK in its place. NULL stays. */
const char *secret_node_attribute_shown(const char *name, const char *value);

/* The secrets among an agent's parameters, in an array that owns them. configured (may be NULL) has the
 * parameters as the CIB has them: they differ from those passed in what cibsecret keeps. */
GPtrArray *secret_values(GHashTable *passed, GHashTable *configured, GHashTable *declared);
/* Whether the agent also gets one from a script, which cannot be recognised in what it writes. */
bool secret_from_script(GHashTable *passed);
/* The texts that secret_hide() looks for, in an array that owns them. None is empty. */
GPtrArray *secret_forms(const GPtrArray *values);
/* What an agent has written, with SECRET_MASK in the place of each. To g_free(). */
char *secret_hide(const char *text, const GPtrArray *values);
/* Likewise for those that secret_inside() finds in the text itself. */
char *secret_hide_inside(const char *text);

#endif
