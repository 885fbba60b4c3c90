/*
 * cpg_watch: joins the group "slow" and prints "joined NODE" and "left NODE REASON" for every process that
 * comes or goes.
 */
#include <stdio.h>
#include <stdlib.h>

#include <corosync/cpg.h>

static void on_confchg(cpg_handle_t handle, const struct cpg_name *group, const struct cpg_address *members,
                       size_t member_count, const struct cpg_address *left, size_t left_count,
                       const struct cpg_address *joined, size_t joined_count)
{
    for (size_t i = 0; i < left_count; i++) {
        printf("left %u %u\n", left[i].nodeid, left[i].reason);
    }
    for (size_t i = 0; i < joined_count; i++) {
        printf("joined %u\n", joined[i].nodeid);
    }
}

int main(void)
{
    const struct cpg_name group = {.length = 4, .value = "slow"};
    cpg_callbacks_t callbacks = {.cpg_confchg_fn = on_confchg};
    cpg_handle_t cpg;

    setvbuf(stdout, NULL, _IOLBF, 0);
    if (cpg_initialize(&cpg, &callbacks) != CS_OK || cpg_join(cpg, &group) != CS_OK) {
        fprintf(stderr, "cpg_watch: no process group\n");
        return EXIT_FAILURE;
    }
    return cpg_dispatch(cpg, CS_DISPATCH_BLOCKING) == CS_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
