/* crm_resource --list-options: the meta-attributes of a primitive, and the parameters of fence devices. */
#include "config.h"
#include "tools/resource/crm_resource.h"

#include <string.h>

#include "lib/common/output/meta_options.h"
#include "stonithd/daemon/fenced_options.h"

crm_exit_t res_cmd_list_options(struct res *r)
{
    if (strcmp(r->o.argument, "primitive") == 0) {
        option_list_print(r->out, &primitive_meta_options, r->o.all);
    } else if (strcmp(r->o.argument, "fencing") == 0) {
        option_list_print(r->out, &fence_device_options, r->o.all);
    } else {
        out_tool_err(r->out, "Invalid --list-options value '%s'. Allowed values: fencing, primitive",
                     r->o.argument);
        return CRM_EX_USAGE;
    }
    return CRM_EX_OK;
}
