/* JSON on standard output (json.h). */
#include "config.h"
#include "tools/check/json.h"

#include <stdio.h>

static bool follows_value;

static void quoted(const char *text)
{
    putchar('"');
    for (const unsigned char *p = (const unsigned char *)text; *p != '\0'; p++) {
        if (*p < ' ' || *p == '"' || *p == '\\') {
            printf("\\u%04x", *p);
        } else {
            putchar(*p);
        }
    }
    putchar('"');
}

static void begin_value(const char *name)
{
    if (follows_value) {
        putchar(',');
    }
    if (name != NULL) {
        quoted(name);
        putchar(':');
    }
    follows_value = true;
}

static void open_with(const char *name, char bracket)
{
    begin_value(name);
    putchar(bracket);
    follows_value = false;
}

void json_object(const char *name)
{
    open_with(name, '{');
}

void json_array(const char *name)
{
    open_with(name, '[');
}

void json_end_object(void)
{
    fputs("}\n", stdout);
    follows_value = true;
}

void json_end_array(void)
{
    putchar(']');
    follows_value = true;
}

void json_text(const char *name, const char *value)
{
    begin_value(name);
    quoted(value != NULL ? value : "");
}

void json_bool(const char *name, bool value)
{
    begin_value(name);
    fputs(value ? "true" : "false", stdout);
}

void json_int(const char *name, long long value)
{
    begin_value(name);
    printf("%lld", value);
}
