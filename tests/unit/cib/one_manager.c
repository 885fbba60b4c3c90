/* For tests: one CIB manager, whose whole world is played by the test. */
#include "config.h"
#include "tests/unit/cib/one_manager.h"

#include <inttypes.h>

struct manager n1;

static struct world {
    const char *group;
    GQueue under_way;
    GHashTable *last;
    GString *sent, *replies;
    unsigned calls, draws;
    char term[20];
    bool offers_status;
} world;

/* ---- effects ---- */

static void message_free(gpointer message)
{
    xml_free(message);
}

static void remember(void *arg, const char *name, const xmlNode *message)
{
    g_hash_table_insert(world.last, g_strdup(name), xml_copy(message));
}

static void on_reply(void *arg, const char *client, const xmlNode *reply, bool sync)
{
    const char *success = xml_get(reply, "cib_warning") != NULL ? "warning" : "ok";
    const char *rc = xml_get(reply, "cib_rc");

    assert_string_equal(client, "c");
    g_string_append_printf(world.replies, " %s", strcmp(rc, "0") == 0 ? success : rc);
    n1.reply_is_sync = sync;
    remember(NULL, "reply", reply);
}

static int on_send(void *arg, const char *to, const xmlNode *message)
{
    const char *name = xml_get(message, "cib_term_exchange");

    name = name != NULL ? name : xml_get(message, "cib_step");
    name = name != NULL ? name : xml_get(message, "cib_op");
    assert_string_equal(xml_get(message, "t"), "cib");
    if (n1.send_rc != 0) {
        return n1.send_rc;
    }
    g_string_append_printf(world.sent, " %s%s%s", name, to != NULL ? ">" : "", to != NULL ? to : "");
    remember(NULL, name, message);
    if (strcmp(name, "offer") == 0) {
        world.offers_status = xml_get_true(message, "cib_has_status");
    }
    if (to == NULL || strcmp(to, "n1") == 0) {
        g_queue_push_tail(&world.under_way, xml_copy(message));
    }
    return 0;
}

static void on_write(void *arg)
{
    n1.writes++;
}

static void on_keep_replaced(void *arg, const xmlNode *cib, const char *by)
{
    n1.kept++;
}

static void on_digest_timer(void *arg, unsigned ms)
{
    n1.digest_ms = (int)ms;
}

static void on_timer(void *arg, enum cib_timer timer, unsigned ms)
{
    n1.timer_ms[timer] = (int)ms;
}

static void on_votes(void *arg, struct cib_votes *votes)
{
    *votes = ((const struct manager *)arg)->votes;
}

static uint64_t on_random(void *arg)
{
    return 0xa000000000000000ULL + ++world.draws;
}

static void on_options(void *arg)
{
    n1.options_read++;
}

static void on_may_leave(void *arg)
{
    n1.leaves++;
}

static const char *drain(GString *words)
{
    static char text[1000];

    g_strlcpy(text, words->str, sizeof(text));
    g_string_truncate(words, 0);
    return g_strchug(text);
}

const char *sent(void)
{
    return drain(world.sent);
}

const char *replies(void)
{
    return drain(world.replies);
}

const xmlNode *last(const char *name)
{
    return g_hash_table_lookup(world.last, name);
}

void forget(void)
{
    sent();
    replies();
    g_hash_table_remove_all(world.last);
    n1.writes = n1.kept = n1.options_read = n1.leaves = 0;
    n1.digest_ms = NOT_ARMED;
}

static xmlNode *parse_attributes(const char *attributes)
{
    g_autofree char *text = g_strdup_printf("<a %s/>", attributes);

    return parse(text);
}

const char *mismatch(const xmlNode *element, const char *attributes)
{
    static char text[200];
    XML_AUTO xmlNode *expected = parse_attributes(attributes);

    if (element == NULL) {
        return "no such element";
    }
    for (const xmlAttr *attr = expected->properties; attr != NULL; attr = attr->next) {
        const char *name = (const char *)attr->name, *value = xml_get(element, name);

        value = value != NULL ? value : "-";
        if (strcmp(value, xml_attr_value(attr)) != 0) {
            g_snprintf(text, sizeof(text), "%s is %s, not %s", name, value, xml_attr_value(attr));
            return text;
        }
    }
    return "";
}

const xmlNode *below(const xmlNode *parent, const char *name)
{
    return xml_find_below(parent, name, XML_MAX_DEPTH);
}

const xmlNode *own_cib(void)
{
    return cib_core_cib(n1.core);
}

const struct stamp *own_stamp(void)
{
    static struct stamp stamp;
    g_autofree char *text = cib_core_stamp(n1.core);

    assert_true(stamp_parse(text, &stamp));
    return &stamp;
}

/* ---- messages ---- */

xmlNode *parse(const char *text)
{
    xmlNode *tree = xml_parse_strict(text, strlen(text), NULL);

    assert_non_null(tree);
    return tree;
}

xmlNode *with(xmlNode *message, const char *attributes)
{
    XML_AUTO xmlNode *given = parse_attributes(attributes);

    xml_copy_attrs(message, given);
    for (const xmlAttr *attr = given->properties; attr != NULL; attr = attr->next) {
        if (strcmp(xml_attr_value(attr), "-") == 0) {
            xml_unset(message, (const char *)attr->name);
        }
    }
    return message;
}

xmlNode *with_number(xmlNode *message, const char *name, long long value)
{
    xml_set_int(message, name, value);
    return message;
}

xmlNode *command(const char *op, const char *section, const char *data)
{
    xmlNode *request = parse("<cib_command t='cib' cib_clientid='c' cib_clientname='cibadmin'/>");

    xml_set(request, "cib_op", op);
    xml_set(request, "cib_section", section);
    if (data != NULL) {
        xml_add_taken(xml_add(request, "cib_calldata"), parse(data));
    }
    return with_number(request, "cib_callid", ++world.calls);
}

xmlNode *change(void)
{
    g_autofree char *resource = g_strdup_printf("<primitive id='r%u'/>", world.calls);

    return command(CIB_OP_CREATE, "resources", resource);
}

xmlNode *stamped(xmlNode *message, unsigned changes)
{
    struct stamp stamp = *own_stamp();
    g_autofree char *text = NULL;

    for (unsigned i = 0; i < changes; i++) {
        stamp_change(&stamp, stamp.marks[0] + 1);
    }
    text = stamp_text(&stamp);
    xml_set(message, "cib_copy_stamp_7", text);
    xml_set(message, "cib_terms", "true");
    return message;
}

xmlNode *offer(void)
{
    xmlNode *message = parse("<cib_command cib_op='noop' cib_term_exchange='offer' cib_nonce='0' "
                             "cib_votes='1' cib_nodelist='7' cib_hosts='8'/>");

    xml_copy_attrs(message, own_cib());
    xml_set_bool(message, "cib_has_status", world.offers_status);
    return stamped(with_number(message, "cib_total_votes", n1.votes.total), 0);
}

xmlNode *step(const char *what)
{
    xmlNode *message = parse("<cib_command cib_op='noop' cib_terms='true'/>");

    xml_set(message, "cib_step", what);
    xml_set(message, "cib_term_id", world.term);
    return message;
}

xmlNode *saved(long long number)
{
    xmlNode *message = with_number(step("saved"), "cib_saved_step", number);

    xml_setf(message, "cib_saved_mark", "%" PRIx64, own_stamp()->marks[0]);
    return message;
}

static xmlNode *copy_of(xmlNode *cib)
{
    xmlNode *message = parse("<copy cib_op='cib_replace' cib_update='true' original_cib_op='cib_sync'/>");

    xml_add_taken(xml_add(message, "cib_calldata"), cib);
    return message;
}

xmlNode *same_copy(const char *root)
{
    return copy_of(with(xml_copy(own_cib()), root));
}

xmlNode *other_copy(const char *root)
{
    xmlNode *cib = with(cib_empty(1), root);

    xml_set(xml_add(section_find(cib, "resources"), "group"), "id", "other");
    return copy_of(cib);
}

/* ---- events ---- */

int shut_down(void **state)
{
    if (n1.core != NULL) {
        cib_core_free(n1.core);
        n1.core = NULL;
        g_queue_clear_full(&world.under_way, message_free);
        g_hash_table_unref(world.last);
        g_string_free(world.sent, TRUE);
        g_string_free(world.replies, TRUE);
    }
    return 0;
}

void boot_with(xmlNode *cib, int status, unsigned total_votes)
{
    static const struct cib_core_ops ops = {
        .reply = on_reply,
        .send = on_send,
        .notify = remember,
        .write = on_write,
        .keep_replaced = on_keep_replaced,
        .arm_digest_timer = on_digest_timer,
        .arm_timer = on_timer,
        .votes = on_votes,
        .random = on_random,
        .options_changed = on_options,
        .may_leave = on_may_leave,
    };

    shut_down(NULL);
    world = (struct world){.group = "", .sent = g_string_new(NULL), .replies = g_string_new(NULL)};
    world.last = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, message_free);
    n1 = (struct manager){.timer_ms = {NOT_ARMED, NOT_ARMED}, .digest_ms = NOT_ARMED};
    n1.votes = (struct cib_votes){.own = 1, .total = total_votes, .nodelist = 7, .hosts = 8};
    n1.core = cib_core_new("n1", &ops, &n1, &n1.env, cib, status);
}

void boot(unsigned total_votes)
{
    boot_with(cib_empty(1), 0, total_votes);
}

void regroup(const char *set)
{
    unsigned quorum = n1.votes.total / 2 + 1;

    n1.votes.in_ring = strlen(set);
    n1.votes.quorate = n1.votes.in_ring >= quorum;
    n1.votes.spare = n1.votes.quorate ? n1.votes.in_ring - quorum : 0;
    for (char node[] = "n1"; node[1] <= '9'; node[1]++) {
        bool was_in = strchr(world.group, node[1]) != NULL, is_in = strchr(set, node[1]) != NULL;

        if (was_in != is_in) {
            cib_core_peer_changed(n1.core, node, is_in);
        }
    }
    world.group = set;
}

void offers_of(const char *set)
{
    echo();
    for (; *set != '\0'; set++) {
        if (*set != '1') {
            receive((char[]){'n', *set, '\0'}, offer());
        }
    }
}

void meet(const char *set)
{
    regroup(set);
    offers_of(set);
}

void boot_into_term(unsigned total_votes, const char *set)
{
    boot(total_votes);
    meet(set);
    disk_writes(true);
    for (; *set != '\0'; set++) {
        if (*set != '1') {
            receive((char[]){'n', *set, '\0'}, saved(0));
        }
    }
    forget();
}

void receive(const char *from, xmlNode *message)
{
    cib_core_peer_message(n1.core, from, message);
    xml_free(message);
}

void upstream_speaks(const char *node)
{
    receive(node, command(CIB_OP_NOOP, NULL, NULL));
}

void echo_one(void)
{
    xmlNode *message = g_queue_pop_head(&world.under_way);
    const char *nonce = xml_get(message, "cib_nonce");

    assert_non_null(message);
    if (nonce != NULL) {
        g_strlcpy(world.term, nonce, sizeof(world.term));
    }
    receive("n1", message);
}

void echo(void)
{
    for (int count = 0; world.under_way.length > 0; count++) {
        assert_true(count < 100);
        echo_one();
    }
}

void submit(xmlNode *request)
{
    cib_core_request(n1.core, request, true);
    xml_free(request);
}

void run_tool(xmlNode *request)
{
    cib_core_ask(request);
    submit(request);
    echo();
}

void record(const char *section, const char *data)
{
    submit(with(command(CIB_OP_CREATE, section, data), "cib_clientname='crmd'"));
    echo();
    expect_attributes(last("reply"), "cib_rc='0'");
    forget();
}

void disk_writes(bool success)
{
    cib_core_write_begins(n1.core);
    cib_core_write_ends(n1.core, success);
    echo();
}

void expire(enum cib_timer timer)
{
    assert_true(n1.timer_ms[timer] != NOT_ARMED);
    n1.timer_ms[timer] = NOT_ARMED;
    cib_core_timer(n1.core, timer);
}

void pass_ms(int ms)
{
    int *left = &n1.timer_ms[CIB_TIMER_COMMIT];

    while (*left != NOT_ARMED && *left <= ms) {
        ms -= *left;
        expire(CIB_TIMER_COMMIT);
    }
    if (*left != NOT_ARMED) {
        *left -= ms;
    }
}
