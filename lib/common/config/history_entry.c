/* Reading a history entry, and its place among the others. */
#include "config.h"
#include "lib/common/config/history_entry.h"

#include "lib/common/score.h"

/* ---- reading ---- */

enum field { ID, TASK, ORIGIN, KEY, NODE, CALL, RC, STATUS, INTERVAL, CHANGED, FIELDS };

/* FIELDS for any other attribute. */
static enum field field_named(const char *name)
{
    switch (name[0]) {
    case 'c':
        return strcmp(name, "call-id") == 0 ? CALL : strcmp(name, "crm-debug-origin") == 0 ? ORIGIN : FIELDS;
    case 'i': return strcmp(name, "id") == 0 ? ID : strcmp(name, "interval") == 0 ? INTERVAL : FIELDS;
    case 'l': return strcmp(name, "last-rc-change") == 0 ? CHANGED : FIELDS;
    case 'o':
        return strcmp(name, "operation") == 0   ? TASK
               : strcmp(name, "op-status") == 0 ? STATUS
               : strcmp(name, "on_node") == 0   ? NODE
                                                : FIELDS;
    case 'r': return strcmp(name, "rc-code") == 0 ? RC : FIELDS;
    case 't': return strcmp(name, "transition-key") == 0 ? KEY : FIELDS;
    default: return FIELDS;
    }
}

/* One walk along the attributes: a look-up of each would be most of the time in which a status is read. */
static void find_fields(const xmlNode *op, const char *text[FIELDS])
{
    int missing = FIELDS;

    for (const xmlAttr *attr = op->properties; attr != NULL && missing > 0; attr = attr->next) {
        enum field field = field_named((const char *)attr->name);

        if (field != FIELDS && text[field] == NULL) {
            text[field] = xml_attr_value(attr);
            missing--;
        }
    }
}

/* The number in the text. Any text but that of an int marks the entry as damaged. */
static long long number_of(struct history_entry *entry, const char *text, enum entry_reading reading,
                           long long otherwise)
{
    int value = 0;
    const char *end = text != NULL ? transition_number(text, &value) : NULL;
    bool may_be_clamped = value == INT_MIN || value == INT_MAX;

    if (end != NULL && *end == '\0' && (!may_be_clamped || int_parse(text, 0) == value)) {
        return value;
    }
    entry->is_damaged = true;
    return reading == ENTRY_AS_UPSTREAM ? int_parse(text, otherwise) : otherwise;
}

static void read_numbers(struct history_entry *entry, const char *text[FIELDS], enum entry_reading reading)
{
    bool is_strict = reading == ENTRY_STRICT;
    long long interval = number_of(entry, text[INTERVAL], reading, 0);
    enum exec_status unreadable = is_strict || text[STATUS] == NULL ? EXEC_UNKNOWN : EXEC_PENDING;

    entry->is_damaged = entry->is_damaged || interval < 0;
    entry->interval_ms = (uint32_t)(is_strict ? interval : CLAMP(interval, 0, UINT32_MAX));
    entry->status = (int)number_of(entry, text[STATUS], reading, unreadable);
    entry->rc = (int)number_of(entry, text[RC], reading, is_strict ? OCF_UNKNOWN : OCF_NONE);
    entry->call_id = number_of(entry, text[CALL], reading, is_strict ? 0 : ENTRY_NO_CALL);
    entry->changed = int_parse(text[CHANGED], -1);
}

static void read_request(struct history_entry *entry, const char *text[FIELDS], enum entry_reading reading)
{
    bool has_key = transition_key_parse(text[KEY], &entry->key);

    entry->is_damaged = entry->is_damaged || !has_key;
    entry->expected = has_key ? entry->key.target_rc : reading == ENTRY_STRICT ? OCF_OK : OCF_NONE;
    if (same_text(text[ORIGIN], "crm_simulate")) {
        entry->transition = INT_MAX;
    } else if (has_key && transition_uuid_is_marked(entry->key.uuid)) {
        entry->transition = CLAMP(entry->key.transition, -1, INT_MAX - 1);
    } else {
        entry->transition = -1;
    }
}

struct history_entry entry_read(const xmlNode *op, enum entry_reading reading)
{
    const char *text[FIELDS] = {0};

    if (op != NULL && op->type == XML_ELEMENT_NODE) {
        find_fields(op, text);
    }
    struct history_entry entry = {
        .xml = op,
        .id = text[ID],
        .node = text[NODE],
        .task_text = text[TASK],
        .task = task_named(text[TASK]),
    };

    read_numbers(&entry, text, reading);
    read_request(&entry, text, reading);
    return entry;
}

/* ---- questions ---- */

bool entry_is_failure(const struct history_entry *entry)
{
    return result_is_failure((struct op_result){
        .is_probe = entry_is_probe(entry),
        .status = entry->status == EXEC_UNKNOWN ? EXEC_DONE : entry->status,
        .rc = entry->rc,
        .expected = entry->expected,
    });
}

/* A new executor counts its calls anew, so transitions come first. */
bool entry_is_later(const struct history_entry *entry, const struct history_entry *other)
{
    if (entry->transition >= 0 && other->transition >= 0 && entry->transition != other->transition) {
        return entry->transition > other->transition;
    }
    return (unsigned)entry->call_id > (unsigned)other->call_id; /* a pending one comes last */
}

bool entry_replaces_latest(const struct history_entry *entry, const struct history_entry *latest)
{
    return entry->interval_ms == 0 && (latest->xml == NULL || entry_is_later(entry, latest));
}

struct history_entry entry_latest(const xmlNode *history)
{
    struct history_entry latest = entry_of(NULL);

    xml_foreach(op, history, "lrm_rsc_op") {
        struct history_entry entry = entry_of(op);

        if (entry_replaces_latest(&entry, &latest)) {
            latest = entry;
        }
    }
    return latest;
}
