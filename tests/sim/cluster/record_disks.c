/* The files of a host's record of incidents (record_disks.h). */
#include "tests/sim/cluster/record_disks.h"

struct file {
    GString *text;
    size_t synced;
};

#define files_foreach(node, disk)                                                                            \
    for (GTreeNode *node = g_tree_node_first((disk)->files); (node) != nullptr;                              \
         (node) = g_tree_node_next(node))

static void file_free(gpointer file)
{
    g_string_free(((struct file *)file)->text, TRUE);
    g_free(file);
}

static int by_name(gconstpointer a, gconstpointer b, gpointer unused)
{
    return strcmp(a, b);
}

struct record_disk record_disk_new(const struct host *h)
{
    return (struct record_disk){h, g_tree_new_full(by_name, nullptr, g_free, file_free)};
}

void record_disk_free(struct record_disk *disk)
{
    g_clear_pointer(&disk->files, g_tree_unref);
}

bool record_disk_works(const struct record_disk *disk)
{
    return disk->host->disk_health == DISK_GOOD || disk->host->disk_health == DISK_SLOW;
}

static long long append(void *arg, const char *name, long long size, const char *bytes, size_t length)
{
    const struct record_disk *disk = arg;
    struct file *f = g_tree_lookup(disk->files, name);

    if (f == nullptr) {
        f = g_memdup2(&(struct file){.text = g_string_new(nullptr)}, sizeof(*f));
        g_tree_insert(disk->files, g_strdup(name), f);
    }
    if (record_disk_works(disk) && (long long)f->text->len == size) {
        g_string_append_len(f->text, bytes, (gssize)length);
    }
    return (long long)f->text->len;
}

static bool read_piece(void *arg, const char *name, long long offset, char *bytes, size_t length)
{
    const struct file *f = g_tree_lookup(((struct record_disk *)arg)->files, name);

    memcpy(bytes, f->text->str + offset, length);
    return true;
}

static void remove_file(void *arg, const char *name)
{
    g_tree_remove(((struct record_disk *)arg)->files, name);
}

const struct exchange_ops record_disk_ops = {append, read_piece, remove_file};

void record_disk_sync(struct record_disk *disk)
{
    files_foreach(node, disk)
    {
        struct file *f = g_tree_node_value(node);

        f->synced = f->text->len;
    }
}

void record_disk_cut(struct record_disk *disk)
{
    files_foreach(node, disk)
    {
        struct file *f = g_tree_node_value(node);

        g_string_truncate(f->text, f->synced = (f->synced + f->text->len) / 2);
    }
}

void record_disk_offer(const struct record_disk *disk, exchange_t *x)
{
    files_foreach(node, disk)
    {
        const GString *text = ((const struct file *)g_tree_node_value(node))->text;
        const char *tick = g_strrstr(text->str, " tick=\"");

        exchange_found(x, g_tree_node_key(node), (long long)text->len,
                       tick != nullptr ? g_ascii_strtoll(tick + strlen(" tick=\""), nullptr, 10) : 0);
    }
}

void record_disk_read(const struct record_disk *disk, event_fn fn, void *arg)
{
    files_foreach(node, disk)
    {
        const char *line = ((const struct file *)g_tree_node_value(node))->text->str;

        for (const char *end; (end = strchr(line, '\n')) != nullptr; line = end + 1) {
            XML_AUTO xmlNode *event = xml_parse_strict(line, (size_t)(end - line), nullptr);

            fn(arg, event);
        }
    }
}
