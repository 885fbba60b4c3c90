/* Prints the tables of options that the daemons and tools use, for reference.py. It is not installed.
 *
 * Each option is one line, with tabs between the fields of Option in that script. */
#include "config.h"

#include <stdio.h>

#include "lib/common/output/meta_options.h"
#include "stonithd/daemon/fenced_options.h"
#include "tools/reference/environment.h"

static void print_field(const char *text)
{
    printf("\t%s", text != NULL ? text : "");
}

static void print_list(const char *page, const struct option_list *list)
{
    for (const struct cluster_option *option = list->options; option < list->options + list->n; option++) {
        bool has_default = (option->flags & (OPTION_NO_DEFAULT_IN_LIST | OPTION_DEFAULT_UNUSED)) == 0;

        fputs(page, stdout);
        print_field(option->name);
        print_field(option->former_name);
        print_field(option->values != NULL ? option->values : option->type);
        print_field(has_default ? option->default_value : NULL);
        print_field((option->flags & OPTION_DEPRECATED) != 0 ? "Deprecated." : NULL);
        print_field(option->short_desc);
        print_field(option->long_desc);
        print_field(option->since);
        print_field(option->dropped_in);
        putchar('\n');
    }
}

int main(void)
{
    const struct option_list cluster = cluster_option_list();

    print_list("cluster-options", &cluster);
    print_list("meta-attributes", &primitive_meta_options);
    print_list("meta-attributes", &other_meta_options);
    print_list("operations", &operation_meta_options);
    print_list("fence-parameters", &fence_device_options);
    print_list("environment", &daemon_environment);
    print_list("environment", &client_environment);
    return fflush(stdout) == 0 ? 0 : 1;
}
