/* Writes one JSON document to standard output. name is that of a member, or NULL inside an array. */
#ifndef TOOLS_CHECK_JSON_H
#define TOOLS_CHECK_JSON_H

#include <stdbool.h>

void json_object(const char *name);
void json_array(const char *name);
void json_end_object(void);
void json_end_array(void);

void json_text(const char *name, const char *value); /* NULL is written as the empty text */
void json_bool(const char *name, bool value);
void json_int(const char *name, long long value);

#endif
