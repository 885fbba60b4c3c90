/* Whenever the configuration differs after an administrator's request, the change is marked, written and
 * awaited. Any other request leaves no mark and does not wait, unless it raises an epoch. The requests are
 * random, of every operation and in every way of counting. The configuration's text says whether it differs.
 * SEEDS in the environment sets the number of seeds. */
#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include "cib/document/compare.h"
#include "cib/document/patch.h"
#include "cib/document/version.h"
#include "tests/unit/cib/one_manager.h"

#define DEFAULT_SEEDS 1500
#define REQUESTS_A_SEED 8
#define PICK(array) ((array)[below_limit(G_N_ELEMENTS(array))])

/* It has what upstream's comparison pairs badly: siblings without an id, references and comments. */
static const char start[] =
    "<cib admin_epoch='0' epoch='1' num_updates='0' validate-with='pacemaker-3.7'><configuration>"
    "<crm_config/><nodes><node id='1' uname='n1'/></nodes><resources><!-- why -->"
    "<primitive id='a'><instance_attributes id='shared'><nvpair id='p' name='p' value='1'/>"
    "</instance_attributes></primitive>"
    "<primitive id='b'><instance_attributes id='own'/><instance_attributes id-ref='shared'/></primitive>"
    "</resources><constraints/><alerts><alert id='pager'><recipient id='to'/></alert></alerts>"
    "</configuration><status><node_state id='1' uname='n1'><lrm id='1'/></node_state></status></cib>";

static GRand *dice;

static unsigned below_limit(size_t limit)
{
    return (unsigned)g_rand_int_range(dice, 0, (gint32)limit);
}

/* ---- edits ---- */

static void collect(xmlNode *node, bool with_comments, GPtrArray *all)
{
    g_ptr_array_add(all, node);
    for (xmlNode *child = tree_first(node); child != NULL; child = tree_next(child)) {
        if (with_comments || !is_comment(child)) {
            collect(child, with_comments, all);
        }
    }
}

static xmlNode *any_in(xmlNode *top, bool with_comments)
{
    g_autoptr(GPtrArray) all = g_ptr_array_new();

    collect(top, with_comments, all);
    return all->pdata[below_limit(all->len)];
}

static void add_something(xmlNode *parent)
{
    static const char *const pieces[] = {
        "<select><select_fencing/></select>",        "<operations/>",
        "<instance_attributes id-ref='shared'/>",    "<instance_attributes id-ref='own'/>",
        "<nvpair id='q' name='q' value='value++'/>", "<primitive id='c'/>",
    };

    if (below_limit(4) == 0) {
        xmlAddChild(parent, xmlNewDocComment(parent->doc, (const xmlChar *)" why "));
    } else {
        xml_add_taken(parent, parse(PICK(pieces)));
    }
}

static void edit(xmlNode *top)
{
    static const char *const names[] = {"description", "id-ref", "remote-tls-port"};
    xmlNode *node = any_in(top, true);
    unsigned how = xml_get(node, "id-ref") != NULL ? below_limit(2) : below_limit(6);

    if (how == 0 && node != top) {
        xmlUnlinkNode(node);
        xmlFreeNode(node);
    } else if (how == 1 && node != top && node->prev != NULL) {
        xmlAddPrevSibling(node->prev, node);
    } else if (is_comment(node)) {
        xmlNodeSetContent(node, (const xmlChar *)" WHY ");
    } else if (how == 2) {
        xml_set_int(node, PICK(names), below_limit(2));
    } else if (how == 3) {
        xml_unset(node, PICK(names));
    } else {
        add_something(node);
    }
}

static xmlNode *edited(const xmlNode *element)
{
    xmlNode *copy = xml_copy(element);

    for (unsigned left = below_limit(3); left > 0; left--) {
        edit(copy);
    }
    return copy;
}

/* ---- requests ---- */

static xmlNode *patch_to(xmlNode *target)
{
    track_begin(target);
    tree_compare(own_cib(), target);

    xmlNode *patch = patch_create(2, own_cib(), target, true, NULL);

    track_end(target);
    xml_free(target);
    return patch;
}

static xmlNode *input_for(const char *op, const xmlNode *element)
{
    if (strcmp(op, CIB_OP_APPLY_DIFF) == 0) {
        return patch_to(edited(own_cib()));
    }
    if (strcmp(op, CIB_OP_CREATE) == 0) {
        XML_AUTO xmlNode *holder = xml_new("resources");

        add_something(holder);
        return edited(holder);
    }
    return edited(element);
}

static const char *section_of(const xmlNode *element)
{
    while (!xml_is(element->parent, "cib") && !xml_is(element->parent, "configuration") &&
           element->parent->type == XML_ELEMENT_NODE) {
        element = element->parent;
    }
    return xml_name(element);
}

/* The section that a request names is right, missing or wrong; an XPath may go by way of the status. */
static void address(xmlNode *request, const xmlNode *element)
{
    static const uint32_t options[] = {0, 0, CIB_OPT_CAN_CREATE, CIB_OPT_MULTIPLE, CIB_OPT_INHIBIT_BCAST};
    const char *sections[] = {section_of(element), section_of(element), NULL, "configuration", "status"};
    g_autofree char *path = node_path(element);

    if (below_limit(4) == 0) {
        xml_setf(request, "cib_section", "%s%s", below_limit(2) == 0 ? "" : "/cib/status/../..", path);
        xml_set_int(request, "cib_callopt", PICK(options) | CIB_OPT_XPATH);
    } else {
        xml_set(request, "cib_section", PICK(sections));
        xml_set_int(request, "cib_callopt", PICK(options));
    }
}

static const char *const operations[] = {
    CIB_OP_MODIFY, CIB_OP_REPLACE, CIB_OP_CREATE,  CIB_OP_DELETE, CIB_OP_APPLY_DIFF,
    CIB_OP_COMMIT, CIB_OP_ERASE,   CIB_OP_UPGRADE, CIB_OP_BUMP,
};

/* The first ones come more often. */
static unsigned any_operation(void)
{
    unsigned first = below_limit(G_N_ELEMENTS(operations)), second = below_limit(G_N_ELEMENTS(operations));

    return MIN(first, second);
}

static xmlNode *request_for(const char *op)
{
    xmlNode *request = command(op, NULL, NULL), *element = any_in((xmlNode *)own_cib(), false), *input;

    if (strcmp(op, CIB_OP_COMMIT) == 0) {
        input = xml_new("cib_transaction");
        for (unsigned left = 1 + below_limit(2); left > 0; left--) {
            xml_add_taken(input, request_for(operations[below_limit(4)]));
        }
    } else {
        input = input_for(op, element);
        address(request, element);
    }
    if (input != NULL) {
        xml_add_taken(xml_add(request, "cib_calldata"), input);
    }
    return strcmp(op, CIB_OP_UPGRADE) == 0 ? with(request, "cib_schema_max='pacemaker-3.9'") : request;
}

/* ---- the property ---- */

static int validate(void *arg, xmlNode *cib)
{
    bool has_both = xml_first(cib, "configuration") != NULL && xml_first(cib, "status") != NULL;

    return has_both ? 0 : -PCMK_ERR_SCHEMA_VALIDATION;
}

static int upgrade(void *arg, xmlNode *cib, const char *max, xmlNode **fresh)
{
    xml_set(cib, "validate-with", max);
    return 0;
}

static char *configuration_text(void)
{
    const xmlNode *configuration = xml_first(own_cib(), "configuration");
    g_autofree char *text = configuration != NULL ? xml_text(configuration) : NULL;

    return g_strdup_printf("%s %s %s", xml_get(own_cib(), "validate-with"),
                           xml_get(own_cib(), "remote-tls-port"), text);
}

static struct {
    unsigned requests, changes[G_N_ELEMENTS(operations)], without_patch, of_status, broken;
} seen;

/* n1 and n2 are a majority of three. Returns what is wrong, or NULL. */
static const char *try_request(unsigned op, xmlNode *request, long long *steps)
{
    g_autofree char *before = configuration_text();
    struct cib_version was = cib_version_of(own_cib(), 0);
    bool is_counted = (cib_request_options(request) & CIB_OPT_INHIBIT_BCAST) == 0;
    uint64_t mark = own_stamp()->marks[0];

    forget();
    run_tool(request);

    g_autofree char *after = configuration_text();
    struct cib_version is = cib_version_of(own_cib(), 0);
    bool differs = strcmp(before, after) != 0, is_marked = own_stamp()->marks[0] != mark;
    bool is_answered = last("reply") != NULL, is_written = n1.writes > 0;

    seen.requests++;
    seen.changes[op] += differs;
    seen.without_patch += differs && last(CIB_NOTIFY_DIFF) == NULL;
    *steps += is_marked;
    if (differs || is.admin_epoch != was.admin_epoch || is.epoch != was.epoch) {
        return !is_marked ? "no mark" : !is_written ? "no write" : is_answered ? "no wait" : NULL;
    }
    seen.of_status += is.num_updates != was.num_updates;
    return is_counted && (is_marked || !is_answered) ? "a mark or a wait without a change" : NULL;
}

/* The reply comes with the second disk, and no sooner. A change that named no term takes a further step. */
static void finish_request(long long *steps)
{
    if (last("reply") != NULL) {
        return;
    }
    *steps += last("commit") != NULL;
    disk_writes(true);
    expect_replies("");
    receive("n2", saved(*steps));
    expect_replies("ok");
}

static void run_seed(unsigned seed)
{
    static const char *const feature_sets[] = {CRM_FEATURE_SET, "3.19.0", "3.19.5", "3.19.6", "3.20.0"};
    xmlNode *cib = parse(start);
    long long steps = 0;

    g_rand_set_seed(dice, seed);
    xml_set(cib, "crm_feature_set", PICK(feature_sets));
    boot_with(cib, 0, 3);
    n1.env.validate = validate;
    n1.env.upgrade = upgrade;
    meet("12");
    disk_writes(true);
    receive("n2", saved(0));
    run_tool(change());
    steps++;
    finish_request(&steps);
    for (int i = 0; i < REQUESTS_A_SEED; i++) {
        unsigned op = any_operation();
        xmlNode *request = request_for(operations[op]);
        g_autofree char *text = xml_text(request);
        const char *wrong = try_request(op, request, &steps);

        if (wrong != NULL) {
            print_message("seed %u: %s after %s\n", seed, wrong, text);
            seen.broken++;
            return;
        }
        finish_request(&steps);
    }
}

static void every_change_is_marked_written_and_awaited(void **state)
{
    const char *chosen = getenv("SEEDS");
    unsigned seeds = chosen != NULL ? strtoul(chosen, NULL, 10) : DEFAULT_SEEDS;

    dice = g_rand_new();
    for (unsigned seed = 1; seed <= seeds; seed++) {
        run_seed(seed);
    }
    g_rand_free(dice);
    print_message("%u requests; %u changed the configuration without a patch, and %u only the status\n",
                  seen.requests, seen.without_patch, seen.of_status);
    for (size_t op = 0; op < G_N_ELEMENTS(operations); op++) {
        print_message("%s changed the configuration %u times\n", operations[op], seen.changes[op]);
        assert_true(seen.changes[op] > 0 || strcmp(operations[op], CIB_OP_BUMP) == 0);
    }
    assert_int_equal(seen.broken, 0);
    assert_true(seen.without_patch > 0 && seen.of_status > 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {manager_test(every_change_is_marked_written_and_awaited)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
