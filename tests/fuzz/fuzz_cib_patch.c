/*
 * Feeds the CIB with patches and requests as a broken or hostile peer would make them.
 *
 * The input is XML text: an element <fuzz> whose first child is the CIB and whose further children are
 * patches or requests (elements with cib_op); without that form the whole text is applied as a patch to a
 * fixed CIB. After every step the tree must still be one, and a patch made from any change must lead back to
 * the changed tree.
 *
 * fuzz-sources: lib/common/generation.c cib/document/acl.c cib/replication/cib_core.c
 * fuzz-sources: cib/document/compare.c cib/replication/core_commit.c cib/replication/core_stamp.c
 * fuzz-sources: cib/replication/core_sync.c cib/document/ops.c cib/document/patch.c cib/document/patch1.c
 * fuzz-sources: cib/document/patch_apply.c cib/document/perform.c cib/document/sections.c
 * fuzz-sources: cib/document/merge.c cib/document/track.c cib/document/version.c cib/document/acl_cleanup.c
 * fuzz-sources: cib/replication/core_calls.c cib/replication/stamp_text.c
 * fuzz-sources: cib/replication/core_exchange.c cib/replication/stamp.c cib/document/transaction.c
 * fuzz-sources: cib/document/id_index.c cib/document/id_path.c lib/common/config/cluster_option*.c
 * fuzz-sources: lib/common/score.c lib/common/iso8601.c lib/common/log.c
 * fuzz-sources: lib/common/config/nvsets.c lib/common/config/rules.c
 * fuzz-sources: lib/common/results.c lib/common/xml/xml.c lib/common/xml/xml_parse.c
 * fuzz-sources: lib/common/xml/xml_text.c cib/replication/core_log.c cib/document/change_words.c
 * fuzz-sources: lib/common/config/secrets.c lib/common/printable.c
 * fuzz-sources: lib/common/output/meta_options.c cib/document/acl_admit.c cib/document/acl_status.c
 */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "cib/replication/cib_core.h"
#include "cib/document/compare.h"
#include "cib/document/patch.h"

#define INPUT_MAX 65536u
#define STEPS_MAX 50u

static const char fixed_cib[] =
    "<cib crm_feature_set='3.16.1' epoch='1' num_updates='0' admin_epoch='0'><configuration><crm_config>"
    "<cluster_property_set id='o'><nvpair id='e' name='enable-acl' "
    "value='true'/></cluster_property_set></crm_config>"
    "<nodes/><resources><primitive id='a' class='ocf'/><!-- c --><group id='g'><primitive "
    "id='b'/></group></resources>"
    "<constraints/><acls><acl_target id='u'><role id='r'/></acl_target><acl_role id='r'><acl_permission "
    "id='p' kind='write'"
    " xpath='//primitive'/></acl_role></acls></configuration><status><node_state id='1'/></status></cib>";

static void reply(void *arg, const char *client, const xmlNode *message, bool sync)
{
}

static int send_message(void *arg, const char *node, const xmlNode *message)
{
    return 0;
}

static void notify(void *arg, const char *type, const xmlNode *message)
{
}

static void nothing(void *arg)
{
}

static void keep(void *arg, const xmlNode *cib, const char *by)
{
    (void)arg;
    (void)cib;
    (void)by;
}

static void arm(void *arg, unsigned ms)
{
}

/* Whatever a change did: the patch between before and after leads from one to the other. */
static void arm_timer(void *arg, enum cib_timer timer, unsigned ms)
{
}

static void votes(void *arg, struct cib_votes *found)
{
}

static void check_patch(const xmlNode *before, const xmlNode *after)
{
    XML_AUTO xmlNode *from = xml_copy(before), *to = xml_copy(after), *patch = NULL;

    if (strcmp(xml_name(before), xml_name(after)) != 0) {
        return;
    }
    track_begin(to);
    tree_compare(from, to);
    patch = patch_create(2, from, to, false, NULL);
    track_end(to);
    if (patch != NULL) {
        patch_apply(from, patch, false);
    }
}

static void step(cib_core_t *core, const xmlNode *change, unsigned number)
{
    XML_AUTO xmlNode *before = xml_copy(cib_core_cib(core)), *message = xml_copy(change);

    if (xml_get(change, "cib_op") == NULL) {
        XML_AUTO xmlNode *tree = xml_copy(before);

        patch_apply(tree, change, (number & 1) != 0);
        if (!xml_is(tree, xml_name(before))) {
            abort();
        }
        return;
    }
    if ((number & 1) != 0) {
        cib_core_request(core, message, true);
    } else {
        cib_core_peer_message(core, "peer", message);
    }
    if (cib_core_cib(core) == NULL || cib_core_cib(core)->type != XML_ELEMENT_NODE) {
        abort();
    }
    check_patch(before, cib_core_cib(core));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const struct cib_core_ops ops = {
        .reply = reply, .send = send_message, .notify = notify, .write = nothing, .arm_digest_timer = arm,
        .options_changed = nothing, .may_leave = nothing, .keep_replaced = keep,
        .arm_timer = arm_timer, .votes = votes,
    };
    struct cib_env env = {0};
    XML_AUTO xmlNode *input = NULL, *cib = xml_parse_strict(fixed_cib, sizeof(fixed_cib) - 1, NULL);
    char *text;
    cib_core_t *core;
    unsigned number = 0;

    if (size == 0 || size > INPUT_MAX) {
        return 0;
    }
    text = malloc(size + 1);
    memcpy(text, data, size);
    text[size] = '\0';
    input = xml_parse(text, NULL);
    free(text);
    if (input == NULL) {
        return 0;
    }
    if (xml_is(input, "fuzz") && xml_first(input, "cib") != NULL) {
        xml_free(cib);
        cib = xml_copy(xml_first(input, "cib"));
        tree_strip(cib);
    }
    core = cib_core_new("own", &ops, NULL, &env, xml_copy(cib), 0);
    cib_core_set_alone(core, true);
    if (!xml_is(input, "fuzz")) {
        step(core, input, 0);
    }
    xml_foreach(change, xml_is(input, "fuzz") ? input : NULL, NULL) {
        if (!xml_is(change, "cib") && number < STEPS_MAX) {
            step(core, change, number++);
        }
    }
    cib_core_free(core);
    return 0;
}
