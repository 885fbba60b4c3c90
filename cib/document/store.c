/* The CIB on disk. */
#include "config.h"
#include "cib/document/store.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>
#include <glib.h>
#include "cib/document/version.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/daemon/new_file.h"
#include "lib/common/log.h"
#include "lib/common/results.h"

#define DIGEST_LENGTH 32
#define STAMP_COMMENT "<!-- stamp of %s: "
#define SIGNATURE_COMMENT "<!-- signature "
#define TEMP_PREFIX ".cib.new-" /* no name that an administrator would give to a copy */

/* ---- reading ---- */

/* Whole file as text, g_free()d by the caller; NULL and *rc on failure. */
static char *read_text(const char *file, size_t *length, int *rc)
{
    GError *error = NULL;
    char *text = NULL;
    struct stat info;

    *rc = 0;
    if (stat(file, &info) != 0) {
        *rc = -errno;
        return NULL;
    }
    if (!S_ISREG(info.st_mode) || info.st_size > (off_t)XML_MAX_BYTES) {
        *rc = -PCMK_ERR_CIB_CORRUPT;
        return NULL;
    }
    if (!g_file_get_contents(file, &text, length, &error)) {
        *rc = g_error_matches(error, G_FILE_ERROR, G_FILE_ERROR_ACCES) ? -EACCES : -EIO;
        log_err("Could not read %s: %s", file, error->message);
        g_error_free(error);
        return NULL;
    }
    return text;
}

/* The digest a signature file holds, g_free()d by the caller. */
static char *read_signature(const char *file, int *rc)
{
    size_t length = 0;
    char *text = read_text(file, &length, rc);

    if (text != NULL) {
        g_strchomp(text);
    }
    return text;
}

/* With a signature to check the result against, text the reference wrote badly escaped may be repaired. */
static xmlNode *parse_file(const char *file, const char *signature_file, int *rc)
{
    size_t length = 0;
    char *text = read_text(file, &length, rc), *error = NULL;
    xmlNode *cib = NULL;

    if (text == NULL) {
        return NULL;
    }
    if (length > 0 && strlen(text) == length) {
        cib = xml_parse_strict(text, length, &error);
        if (cib == NULL) {
            int signature_rc;
            g_autofree char *signature = read_signature(signature_file, &signature_rc);

            cib = signature != NULL ? xml_parse(text, NULL) : NULL;
        }
    }
    if (cib == NULL) {
        log_err("Could not parse %s: %s", file, error != NULL ? error : "it is empty or holds a NUL");
        *rc = -PCMK_ERR_CIB_CORRUPT;
    } else {
        xml_strip_text(cib);
    }
    free(error);
    g_free(text);
    return cib;
}

/* The digest in the comment after the document, for g_free(); NULL when there is none. */
static char *inner_signature(const char *file)
{
    size_t length = 0;
    int rc;
    g_autofree char *text = read_text(file, &length, &rc);
    const char *end = text != NULL ? g_strrstr(text, "</cib>") : NULL;
    const char *comment = end != NULL ? strstr(end, SIGNATURE_COMMENT) : NULL;

    return comment != NULL ? g_strndup(comment + strlen(SIGNATURE_COMMENT), DIGEST_LENGTH) : NULL;
}

static bool signs(const char *signature, const xmlNode *cib)
{
    return signature != NULL && cib_has_digest(cib, NULL, signature);
}

static int verify(const xmlNode *cib, const char *file, const char *signature_file)
{
    int rc;
    g_autofree char *expected = read_signature(signature_file, &rc);

    if (expected == NULL) { /* one that cannot be read says as little as none */
        expected = inner_signature(file);
        if (expected == NULL) {
            log_warn("No signature %s to check the configuration against", signature_file);
            return 0;
        }
    }
    if (!signs(expected, cib)) {
        log_err("The signature in %s is '%.40s', which is not the configuration's digest in either spelling",
                rc != 0 ? file : signature_file, expected);
        return -PCMK_ERR_CIB_MODIFIED;
    }
    return 0;
}

static int read_and_verify(const char *file, const char *signature_file, xmlNode **cib)
{
    int rc;

    *cib = parse_file(file, signature_file, &rc);
    if (*cib == NULL) {
        return rc;
    }
    rc = verify(*cib, file, signature_file);
    if (rc != 0) {
        xml_free(*cib);
        *cib = NULL;
    }
    return rc;
}

int store_read(const char *file, xmlNode **cib)
{
    char *signature = g_strconcat(file, ".sig", NULL);
    int rc = read_and_verify(file, signature, cib);

    g_free(signature);
    return rc;
}

/* ---- temporary files ---- */

/* A root process leaves files the daemon can use. */
static void give_to_daemon(int fd)
{
    uid_t uid;
    gid_t gid;

    if (geteuid() == 0 && daemon_user_ids(&uid, &gid) == 0 && fchown(fd, uid, gid) != 0) {
        log_warn("Could not give a configuration file to user %s: %s", DAEMON_USER, strerror(errno));
    }
}

/* The next start knows such a file by its name: see finish_interrupted_write() and remove_left_overs(). */
static new_file_t write_temp(const char *dir, const char *text)
{
    g_autofree char *pattern = g_strdup_printf("%s/" TEMP_PREFIX "XXXXXX", dir);
    new_file_t temp = new_file_write(pattern, text, strlen(text), S_IRUSR | S_IWUSR);

    if (temp.rc == 0) {
        give_to_daemon(temp.fd);
    }
    return temp;
}

static void *sync_temp(void *temp)
{
    new_file_sync(temp);
    return NULL;
}

/* Syncs and closes both at the same time, since a command waits for them; second may be NULL. */
static int finish_temps(new_file_t *first, new_file_t *second)
{
    pthread_t thread;
    bool beside = second != NULL && pthread_create(&thread, NULL, sync_temp, second) == 0;
    const new_file_t *failed;

    sync_temp(first);
    if (beside) {
        pthread_join(thread, NULL);
    } else if (second != NULL) {
        sync_temp(second);
    }
    failed = first->rc == 0 && second != NULL ? second : first;
    if (failed->rc != 0) {
        log_err("Could not write %s: %s", failed->path, strerror(-failed->rc));
    }
    return failed->rc;
}

/* ---- what an earlier write or a fault has left ---- */

static bool fits_pattern(const char *name, const char *prefix)
{
    return g_str_has_prefix(name, prefix) && strlen(name) == strlen(prefix) + strlen("XXXXXX");
}

static bool put_signature(const char *dir, const char *text, const char *signature)
{
    g_auto(new_file_t) temp = write_temp(dir, text);

    return finish_temps(&temp, NULL) == 0 && new_file_rename(&temp, signature) == 0 && file_sync(dir) == 0;
}

/* The power or the disk failed between the two renames: the signature is still under its temporary name.
 * Upstream and earlier releases name theirs cib.XXXXXX. Such a file may as well be an administrator's, so it
 * is only read. Returns as read_live() does. */
static int finish_interrupted_write(const char *dir, const char *signature, const xmlNode *cib)
{
    g_autoptr(GDir) files = g_dir_open(dir, 0, NULL);
    const char *name;

    while (files != NULL && (name = g_dir_read_name(files)) != NULL) {
        bool is_own = fits_pattern(name, TEMP_PREFIX);

        if (!is_own && !fits_pattern(name, "cib.")) {
            continue;
        }
        int rc;
        g_autofree char *path = g_build_filename(dir, name, NULL), *text = read_signature(path, &rc);

        if (signs(text, cib)) {
            log_notice("Finishing the interrupted write of the configuration: %s has its signature", path);
            if (is_own ? rename(path, signature) == 0 && file_sync(dir) == 0
                       : put_signature(dir, text, signature)) {
                return 0;
            }
            log_err("Could not put %s in the place of %s", path, signature);
            return -PCMK_ERR_CIB_SAVE;
        }
    }
    return -PCMK_ERR_CIB_MODIFIED;
}

/* NULL unless the file is well-formed. parse_file() also takes what it can of one that was cut off. */
static xmlNode *parse_whole(const char *file)
{
    size_t length = 0;
    int rc;
    g_autofree char *text = read_text(file, &length, &rc);

    return text != NULL ? xml_parse_strict(text, length, NULL) : NULL;
}

/* As store_read() for cib.xml, and finishes an interrupted write. If the disk does not allow that, the result
 * is -PCMK_ERR_CIB_SAVE, and *cib is good all the same. */
static int read_live(const char *dir, const char *file, const char *signature, xmlNode **cib)
{
    int rc;

    *cib = parse_file(file, signature, &rc);
    if (*cib != NULL && verify(*cib, file, signature) != 0) {
        rc = finish_interrupted_write(dir, signature, *cib);
    }
    if (rc == -PCMK_ERR_CIB_MODIFIED) {
        xml_free(*cib);
        *cib = NULL;
    }
    return rc;
}

static bool set_aside(const char *dir, const char *file, const char *signature)
{
    char *name = g_strdup_printf("%s/cib.auto.XXXXXX", dir), *name_signature;
    int fd = mkostemp(name, O_CLOEXEC);
    bool done = false;

    if (fd >= 0) {
        close(fd);
        name_signature = g_strconcat(name, ".sig", NULL);
        done = rename(file, name) == 0;
        if (done) {
            (void)rename(signature, name_signature);
        }
        g_free(name_signature);
    }
    if (done) {
        log_err("The damaged configuration %s is kept as %s", file, name);
    } else {
        log_err("Could not set aside the damaged configuration %s: %s", file, strerror(errno));
        (void)unlink(name);
    }
    g_free(name);
    return done;
}

/* ---- replacing the file ---- */

static unsigned backup_number(const char *counter_file)
{
    size_t length;
    int rc;
    char *text = read_text(counter_file, &length, &rc);
    unsigned long number = (text == NULL) ? 0 : strtoul(text, NULL, 10);

    g_free(text);
    return number < STORE_BACKUPS ? (unsigned)number : 0;
}

/* Not synced: after a power failure the count may be behind, which costs one backup. So does a failure here.
 * It is written over the old one, so that the file is never empty, unless that belongs to another user. */
static void write_counter(const char *file, unsigned number)
{
    char text[16];
    int length = snprintf(text, sizeof(text), "%u", number);

    if (access(file, R_OK | W_OK) != 0) {
        (void)unlink(file);
    }
    int fd = open(file, O_WRONLY | O_CREAT | O_CLOEXEC, 0640);

    if (fd < 0 || dprintf(fd, "%s", text) < 0 || ftruncate(fd, length) != 0) {
        log_warn("Could not write %s: %s", file, strerror(errno));
    }
    if (fd >= 0) {
        give_to_daemon(fd);
        close(fd);
    }
}

static int link_backup(const char *from, const char *to)
{
    if (unlink(to) != 0 && errno != ENOENT) {
        return -errno;
    }
    return (link(from, to) != 0 && errno != ENOENT) ? -errno : 0;
}

/* The new version matters more than the old one, so a failure here does not hinder the write. */
static void keep_backup(const char *dir, const char *file, const char *signature)
{
    char *counter = g_strdup_printf("%s/cib.last", dir);
    unsigned number = backup_number(counter);
    char *backup = g_strdup_printf("%s/cib-%u.raw", dir, number);
    char *backup_signature = g_strconcat(backup, ".sig", NULL);
    int rc = link_backup(file, backup);

    if (rc == 0) {
        rc = link_backup(signature, backup_signature);
    }
    if (rc != 0) {
        log_warn("Could not keep %s as %s: %s", file, backup, strerror(-rc));
    }
    write_counter(counter, (number + 1) % STORE_BACKUPS);
    g_free(counter);
    g_free(backup);
    g_free(backup_signature);
}

#define ONLY_ATTRIBUTES 2      /* for xmlDocCopyNode() */

/* What the file holds: everything but the status, counters at rest, and a feature set with which every
 * generation can start. */
static xmlNode *file_content(const xmlNode *cib)
{
    xmlNode *copy = xmlDocCopyNode((xmlNode *)cib, xmlNewDoc((const xmlChar *)"1.0"), ONLY_ATTRIBUTES);
    time_t now = time(NULL);
    char text[32] = "";

    xmlDocSetRootElement(copy->doc, copy);
    for (xmlNode *child = cib->children; child != NULL; child = child->next) {
        if (!xml_is(child, "status")) {
            xmlAddChild(copy, xmlDocCopyNode(child, copy->doc, 1));
        }
    }
    xml_set(copy, "num_updates", "0");
    cib_lower_mark(copy, CRM_FEATURE_SET);
    if (ctime_r(&now, text) != NULL) {
        xml_set(copy, "cib-last-written", g_strchomp(text));
    }
    return copy;
}

/* The old signature is gone before the new file is there: no moment shows a pair that does not match. */
static int replace_unsigned(const char *dir, new_file_t *temp, const char *file, const char *signature)
{
    int rc = unlink(signature) == 0 ? file_sync(dir) : -errno;

    return rc == 0 || rc == -ENOENT ? new_file_rename(temp, file) : rc;
}

/* After the first rename, only the new signature fits the file. It stays for finish_interrupted_write(). */
static int replace_signed(new_file_t *temp, new_file_t *temp_signature, const char *file,
                          const char *signature)
{
    int rc = new_file_rename(temp, file);

    if (rc == 0) {
        rc = new_file_rename(temp_signature, signature);
        new_file_keep(temp_signature);
    }
    return rc;
}

/* What becomes of the file that a write replaces. */
enum old_file { OLD_BACK_UP, OLD_DROP, OLD_SET_ASIDE };

/* The temporary files become the real ones; temp_signature is NULL for a file that holds its signature. The
 * backup comes only now: writes that fail one after the other must not push the older versions out. */
static int put_in_place(const char *dir, new_file_t *temp, new_file_t *temp_signature, const char *file,
                        const char *signature, enum old_file old)
{
    g_autofree char *absent = g_strconcat(temp->path, ".sig", NULL);
    XML_AUTO xmlNode *check = NULL;

    if (read_and_verify(temp->path, temp_signature != NULL ? temp_signature->path : absent, &check) != 0) {
        return -PCMK_ERR_CIB_SAVE;
    }
    if (old == OLD_BACK_UP) {
        keep_backup(dir, file, signature);
    } else if (old == OLD_SET_ASIDE && !set_aside(dir, file, signature)) {
        return -PCMK_ERR_CIB_SAVE;
    }
    int rc = temp_signature == NULL ? replace_unsigned(dir, temp, file, signature)
                                    : replace_signed(temp, temp_signature, file, signature);

    if (rc != 0) {
        log_err("Could not rename the new configuration to %s: %s", file, strerror(-rc));
        return -PCMK_ERR_CIB_SAVE;
    }
    return file_sync(dir) == 0 ? 0 : -PCMK_ERR_CIB_SAVE;
}

/* The comments are outside the document: no schema, digest or earlier version sees them. The stamp names
 * the document's digest, and so does not hold for one that was edited by hand. */
static char *file_text(const xmlNode *content, const char *digest, const char *stamp)
{
    char *document = xml_text_pretty(content);
    GString *text = g_string_new(document);

    if (stamp != NULL) {
        g_string_append_printf(text, STAMP_COMMENT "%s -->\n", digest, stamp);
    }
    free(document);
    return g_string_free(text, FALSE);
}

/* Where the spellings differ, one generation of upstream would take any cib.xml.sig for a sign of damage,
 * while all accept its absence. The signature is then the file's last line. */
static char *with_signature(char *text, const xmlNode *content)
{
    g_autofree char *unsigned_text = text, *digest = xml_digest_v1(content, false, false, SPELLING_2_1_8);

    return g_strdup_printf("%s" SIGNATURE_COMMENT "%s -->\n", unsigned_text, digest);
}

/* A new stamp comes with each change of the membership, and must not push the earlier versions out. */
static bool is_only_restamped(const xmlNode *content, xmlNode *present, const char *digest)
{
    g_autofree char *before = NULL;

    if (present == NULL) {
        return false;
    }
    xml_set(present, "cib-last-written", xml_get(content, "cib-last-written"));
    before = xml_digest_v1(present, false, false, SPELLING_2_1_5);
    return strcmp(before, digest) == 0;
}

static int write_new(const char *dir, const xmlNode *cib, const char *stamp, const char *file,
                     const char *signature, xmlNode *present, bool is_unusable)
{
    XML_AUTO xmlNode *content = file_content(cib);
    g_autofree char *digest = xml_digest_v1(content, false, false, SPELLING_2_1_5);
    g_autofree char *text = file_text(content, digest, stamp);
    bool signed_inside = xml_spellings_differ(content);
    enum old_file old = is_unusable ? OLD_SET_ASIDE : OLD_BACK_UP;

    if (stamp != NULL && is_only_restamped(content, present, digest)) {
        old = OLD_DROP;
    }
    text = signed_inside ? with_signature(text, content) : text;

    g_auto(new_file_t) temp = write_temp(dir, text);
    g_auto(new_file_t) temp_signature = signed_inside ? NEW_FILE_NONE : write_temp(dir, digest);
    new_file_t *second = signed_inside ? NULL : &temp_signature;

    if (finish_temps(&temp, second) != 0) {
        return -PCMK_ERR_CIB_SAVE;
    }
    return put_in_place(dir, &temp, second, file, signature, old);
}

int store_write(const char *dir, const xmlNode *cib)
{
    return store_write_stamped(dir, cib, NULL);
}

int store_write_stamped(const char *dir, const xmlNode *cib, const char *stamp)
{
    char *file = g_strconcat(dir, "/cib.xml", NULL), *signature = g_strconcat(file, ".sig", NULL);
    mode_t mask = umask(026);
    XML_AUTO xmlNode *present = NULL;
    int rc = read_live(dir, file, signature, &present);
    XML_AUTO xmlNode *edited = rc == -PCMK_ERR_CIB_MODIFIED ? parse_whole(file) : NULL;

    if (edited != NULL) {
        log_err("%s was manually modified while the cluster was active: not replacing it", file);
    } else if (rc != -PCMK_ERR_CIB_SAVE) {
        rc = write_new(dir, cib, stamp, file, signature, present, rc != 0 && rc != -ENOENT);
    }
    umask(mask);
    g_free(file);
    g_free(signature);
    return rc;
}

/* The name is none of a backup: no start falls back on this file. */
int store_keep_replaced(const char *dir, const xmlNode *cib, char **path)
{
    g_autofree char *counter = g_strdup_printf("%s/cib.replaced.last", dir);
    unsigned number = backup_number(counter) % STORE_REPLACED;
    XML_AUTO xmlNode *content = file_content(cib);
    g_autofree char *text = file_text(content, NULL, NULL);
    g_auto(new_file_t) written = write_temp(dir, text);
    int rc = finish_temps(&written, NULL);

    *path = g_strdup_printf("%s/cib.replaced.%u.xml", dir, number);
    if (rc == 0) {
        rc = new_file_rename(&written, *path);
    }
    if (rc == 0) {
        write_counter(counter, (number + 1) % STORE_REPLACED);
    }
    return rc == 0 ? file_sync(dir) : rc;
}

/* ---- starting ---- */

static void remove_left_overs(const char *dir)
{
    g_autoptr(GDir) files = g_dir_open(dir, 0, NULL);
    const char *name;

    while (files != NULL && (name = g_dir_read_name(files)) != NULL) {
        g_autofree char *path = g_build_filename(dir, name, NULL);

        if (fits_pattern(name, TEMP_PREFIX) && unlink(path) == 0) {
            log_warn("Removed %s, which an interrupted write of the configuration had left", path);
        }
    }
}

struct candidate {
    char *path;
    struct timespec changed;
};

static gint newest_first(gconstpointer a, gconstpointer b)
{
    const struct candidate *x = *(const struct candidate *const *)a, *y = *(const struct candidate *const *)b;

    if (x->changed.tv_sec != y->changed.tv_sec) {
        return x->changed.tv_sec > y->changed.tv_sec ? -1 : 1;
    }
    return (y->changed.tv_nsec > x->changed.tv_nsec) - (y->changed.tv_nsec < x->changed.tv_nsec);
}

static void candidate_free(void *data)
{
    struct candidate *candidate = data;

    g_free(candidate->path);
    g_free(candidate);
}

static GPtrArray *backup_candidates(const char *dir)
{
    GPtrArray *candidates = g_ptr_array_new_with_free_func(candidate_free);
    DIR *stream = opendir(dir);
    const struct dirent *entry;

    while (stream != NULL && (entry = readdir(stream)) != NULL) {
        struct candidate *candidate;
        struct stat info;

        if (strncmp(entry->d_name, "cib-", 4) != 0 || g_str_has_suffix(entry->d_name, ".sig")) {
            continue;
        }
        candidate = g_new0(struct candidate, 1);
        candidate->path = g_strdup_printf("%s/%s", dir, entry->d_name);
        if (stat(candidate->path, &info) == 0 && S_ISREG(info.st_mode)) {
            candidate->changed = info.st_ctim;
            g_ptr_array_add(candidates, candidate);
        } else {
            candidate_free(candidate);
        }
    }
    if (stream != NULL) {
        closedir(stream);
    }
    g_ptr_array_sort(candidates, newest_first);
    return candidates;
}

static xmlNode *newest_backup(const char *dir, char **path)
{
    GPtrArray *candidates = backup_candidates(dir);
    xmlNode *cib = NULL;

    for (guint i = 0; i < candidates->len && cib == NULL; i++) {
        const struct candidate *candidate = candidates->pdata[i];

        if (store_read(candidate->path, &cib) == 0) {
            *path = g_strdup(candidate->path);
        }
    }
    g_ptr_array_free(candidates, TRUE);
    return cib;
}

/* A file that is there but closed to the daemon may be the newest there is, so no backup takes its place. */
static int check_access(const char *dir, const char *file)
{
    struct stat info;

    if (access(dir, R_OK | X_OK) != 0) {
        log_err("%s must be a directory that belongs to user %s or group %s", dir, DAEMON_USER, DAEMON_GROUP);
        return -EACCES;
    }
    if (stat(file, &info) == 0 && (!S_ISREG(info.st_mode) || access(file, R_OK) != 0)) {
        log_err("%s must be a regular file that belongs to and can be read by user %s or group %s", file,
                DAEMON_USER, DAEMON_GROUP);
        return -EACCES;
    }
    return 0;
}

/* So it is after a write of which only the new signature reached the disk. */
static bool has_same_content(const xmlNode *cib, const xmlNode *backup)
{
    g_autofree char *digest = xml_digest_v1(cib, false, false, SPELLING_2_1_8);

    return backup != NULL && signs(digest, backup);
}

/* A whole configuration that does not match its signature may be the newest there is, or may be damaged. To
 * start with it or without it could both stop services or undo changes, so the administrator decides. */
static bool needs_decision(const char *file, const xmlNode *backup)
{
    XML_AUTO xmlNode *cib = parse_whole(file);

    if (xml_first(cib, "configuration") == NULL) {
        return false;
    }
    xml_strip_text(cib);
    return !has_same_content(cib, backup);
}

static void ask_for_decision(const char *file, const char *signature, const char *backup)
{
    g_autofree char *inner = inner_signature(file);

    log_crit("Not starting: the configuration %s does not match its signature", file);
    if (inner != NULL) {
        log_crit("To use it as it is, run: sed -i '/^" SIGNATURE_COMMENT "/d' %s; rm -f %s", file, signature);
    } else {
        log_crit("To use it as it is, run: rm %s", signature);
    }
    log_crit("To start with %s instead, until another node has a newer one, run: mv %s %s.rejected; rm -f %s",
             backup != NULL ? backup : "an empty configuration", file, file, signature);
}

/* What to do when the file cannot be used, for the reason file_rc. */
static int fall_back(const char *dir, const char *file, const char *signature, int file_rc, xmlNode **cib)
{
    g_autofree char *path = NULL;
    XML_AUTO xmlNode *backup = newest_backup(dir, &path);

    if (file_rc == -PCMK_ERR_CIB_MODIFIED && needs_decision(file, backup)) {
        ask_for_decision(file, signature, path);
        return file_rc;
    }
    if (file_rc == -PCMK_ERR_CIB_MODIFIED || file_rc == -PCMK_ERR_CIB_CORRUPT) {
        set_aside(dir, file, signature);
    }
    if (backup != NULL) {
        log_notice("Using the earlier configuration %s", path);
    }
    *cib = g_steal_pointer(&backup);
    return 0;
}

int store_load(const char *dir, xmlNode **cib)
{
    char *file = g_strconcat(dir, "/cib.xml", NULL), *signature = g_strconcat(file, ".sig", NULL);
    int rc = check_access(dir, file);

    *cib = NULL;
    if (rc == 0) {
        int file_rc = read_live(dir, file, signature, cib);

        if (file_rc == 0) { /* or else the next start may need them */
            remove_left_overs(dir);
        } else if (*cib == NULL) {
            rc = fall_back(dir, file, signature, file_rc, cib);
        }
    }
    g_free(file);
    g_free(signature);
    return rc;
}

char *store_stamp(const char *dir)
{
    g_autofree char *file = g_strconcat(dir, "/cib.xml", NULL), *text = NULL, *opening = NULL;
    XML_AUTO xmlNode *cib = NULL;
    g_autofree char *signature = g_strconcat(file, ".sig", NULL);
    const char *start, *end;
    size_t length = 0;
    char *digest;
    int rc;

    (void)read_live(dir, file, signature, &cib);
    if (cib == NULL || (text = read_text(file, &length, &rc)) == NULL) {
        return NULL;
    }
    digest = xml_digest_v1(cib, false, false, SPELLING_2_1_5);
    opening = g_strdup_printf(STAMP_COMMENT, digest);
    free(digest);
    start = g_strrstr(text, opening);
    end = start != NULL ? strstr(start + strlen(opening), " -->") : NULL;
    return end != NULL ? g_strndup(start + strlen(opening), (size_t)(end - start) - strlen(opening)) : NULL;
}

bool store_is_live(const char *path)
{
    char real[PATH_MAX], live[PATH_MAX];

    return realpath(path, real) != NULL && realpath(CIB_DIR "/cib.xml", live) != NULL
           && strcmp(real, live) == 0;
}
