/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Test the state directory on a tmpfs that ends with each test. */
#include "tests/harness.h"

#include "base/deadline.h"
#include "base/state.h"

#include <dirent.h>
#include <limits.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>

#define RSCTMP "/mnt/rsctmp"
#define DIR_   RSCTMP "/ocf-aws"
#define KEY    "role-credentials"

static bool private_mnt;

static int
state_dir_enter(void **)
{
    private_mnt = harness_private_mnt();
    return 0;
}

/* Mount a new tmpfs for each test and open a cache in it. */
static int
state_dir_setup(void **state)
{
    struct cache *c = nullptr;

    if (!private_mnt) {
        return 0;
    }
    c = calloc(1, sizeof(*c));
    if (c == nullptr || mkdir(RSCTMP, 0755) < 0 ||
        mount("tmpfs", RSCTMP, "tmpfs", 0, "mode=0755,size=1m") < 0) {
        return -1;
    }
    cache_open(c, RSCTMP);
    *state = c;
    return c->dir_fd < 0 ? -1 : 0;
}

static int
state_dir_teardown(void **state)
{
    struct cache *c = *state;

    if (c != nullptr) {
        cache_close(c);
        free(c);
        return umount2(RSCTMP, MNT_DETACH) == 0 && rmdir(RSCTMP) == 0 ? 0 : -1;
    }
    return 0;
}

static struct cache *
cache_of(void **state)
{
    if (*state == nullptr) {
        skip_because("cannot mount a tmpfs for the state directory");
    }
    return *state;
}

static void
assert_hit(const struct cache *c, const char *key, const void *data, size_t len)
{
    OCF_BUF struct buf b = BUF_INIT(CACHE_ENTRY_MAX);

    assert_true(cache_get(c, key, &b));
    assert_int_equal(b.len, len);
    if (len > 0) {
        assert_memory_equal(b.data, data, len);
    }
}

static void
assert_miss(const struct cache *c, const char *key)
{
    OCF_BUF struct buf b = BUF_INIT(CACHE_ENTRY_MAX);

    assert_false(cache_get(c, key, &b));
    assert_int_equal(b.len, 0);
}

static void
assert_fails(int rc, const struct err *e, int error)
{
    assert_int_equal(rc, -ERR_SYSTEM);
    assert_int_equal(e->code, -ERR_SYSTEM);
    assert_non_null(strstr(e->text, strerror(error)));
}

/* Count the files in the directory; ret gets the path of the last one. */
static int
find_file(char ret[PATH_MAX])
{
    DIR *dir = opendir(DIR_);
    int n = 0;

    assert_non_null(dir);
    for (struct dirent *e = readdir(dir); e != nullptr; e = readdir(dir)) {
        if (strcmp(e->d_name, ".") != 0 && strcmp(e->d_name, "..") != 0) {
            (void)snprintf(ret, PATH_MAX, DIR_ "/%s", e->d_name);
            n++;
        }
    }
    (void)closedir(dir);
    return n;
}

static size_t
read_file(const char *path, char *ret, size_t size)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    ssize_t n = read(fd, ret, size);

    (void)close(fd);
    assert_true(n >= 0);
    return (size_t)n;
}

static void
write_file(const char *path, const void *data, size_t len)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);

    assert_int_equal(write(fd, data, len), len);
    (void)close(fd);
}

static void
give_away(const char *path)
{
    if (chown(path, 1, 1) < 0) {
        skip_because("cannot give a file away: %s", strerror(errno));
    }
}

/* Put an entry and return the path of its file. */
static void
put_and_find(const struct cache *c, char ret[PATH_MAX])
{
    cache_put(c, KEY, "value", 5);
    assert_hit(c, KEY, "value", 5);
    assert_int_equal(find_file(ret), 1);
}

static void
cache_put_replaces_entry_by_any_bytes(void **state)
{
    static const char largest[CACHE_ENTRY_MAX] = "x";
    static const struct {
        const char *data;
        size_t len;
    } cases[] = {{"a\0b\n\xff", 5}, {largest, sizeof(largest)}, {"shorter", 7}, {nullptr, 0}};
    const struct cache *c = cache_of(state);
    char path[PATH_MAX];

    assert_miss(c, KEY);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        cache_put(c, KEY, cases[i].data, cases[i].len);
        assert_hit(c, KEY, cases[i].data, cases[i].len);
        assert_int_equal(find_file(path), 1);
    }
}

/* The name is the SHA-256 of "abc", and the digest in the header is the one of "value". */
static void
cache_put_writes_the_format_of_all_releases(void **state)
{
    char content[256] = "";

    cache_put(cache_of(state), "abc", "value", 5);
    (void)read_file(DIR_ "/ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad",
                    content, sizeof(content));
    assert_string_equal(content,
                        "ocf-aws cache 1 0000000000000005 "
                        "cd42404d52ad55ccfa9aca4adc828aa5800ad9d385a0671fbcbf724118320619\n"
                        "value");
}

static void
cache_get_small_buffer_misses_unchanged(void **state)
{
    const struct cache *c = cache_of(state);
    OCF_BUF struct buf b = BUF_INIT(8);

    cache_put(c, KEY, "123456", 6);
    assert_int_equal(buf_adds(&b, "old"), 0);
    assert_false(cache_get(c, KEY, &b));
    assert_string_equal(buf_str(&b), "old");
}

static void
cache_put_keeps_keys_apart(void **state)
{
    const struct cache *c = cache_of(state);

    cache_put(c, "../" KEY, "one", 3);
    cache_put(c, "", "two", 3);
    assert_hit(c, "../" KEY, "one", 3);
    assert_hit(c, "", "two", 3);
    assert_miss(c, KEY);
}

static void
cache_drop_removes_only_its_key(void **state)
{
    const struct cache *c = cache_of(state);

    cache_put(c, KEY, "one", 3);
    cache_put(c, "other", "two", 3);
    cache_drop(c, KEY);
    cache_drop(c, "absent");
    assert_miss(c, KEY);
    assert_hit(c, "other", "two", 3);
}

static void
cache_put_creates_private_file(void **state)
{
    char path[PATH_MAX];
    struct stat st;
    mode_t old = umask(0);

    put_and_find(cache_of(state), path);
    (void)umask(old);
    assert_int_equal(stat(path, &st), 0);
    assert_int_equal(st.st_mode & 07777, 0600);
    assert_int_equal(stat(DIR_, &st), 0);
    assert_int_equal(st.st_mode & 07777, 01700);
}

static void
cache_get_damaged_file_misses(void **state)
{
    const struct cache *c = cache_of(state);
    char path[PATH_MAX];
    char content[256] = "";
    size_t len = 0;

    put_and_find(c, path);
    len = read_file(path, content, sizeof(content));
    for (size_t i = 0; i < len * 8; i++) {
        content[i / 8] = (char)(content[i / 8] ^ 1 << i % 8);
        write_file(path, content, len);
        assert_miss(c, KEY);
        content[i / 8] = (char)(content[i / 8] ^ 1 << i % 8);
    }
    for (size_t other_len = 0; other_len <= len + 1; other_len++) {
        write_file(path, content, other_len);
        if (other_len == len) {
            assert_hit(c, KEY, "value", 5);
        } else {
            assert_miss(c, KEY);
        }
    }
    assert_int_equal(truncate(path, 1 << 30), 0);
    assert_miss(c, KEY);
}

static void
cache_get_readable_or_owned_by_others_misses(void **state)
{
    const struct cache *c = cache_of(state);
    char path[PATH_MAX];

    put_and_find(c, path);
    assert_int_equal(chmod(path, 0604), 0);
    assert_miss(c, KEY);
    assert_int_equal(chmod(path, 0600), 0);
    assert_hit(c, KEY, "value", 5);
    give_away(path);
    assert_miss(c, KEY);
    cache_put(c, KEY, "ours", 4);
    assert_hit(c, KEY, "ours", 4);
}

static void
cache_get_symlink_misses_and_put_replaces_it(void **state)
{
    const struct cache *c = cache_of(state);
    char path[PATH_MAX];
    char content[256];
    size_t len = 0;
    size_t after = 0;

    put_and_find(c, path);
    assert_int_equal(rename(path, RSCTMP "/elsewhere"), 0);
    assert_int_equal(symlink(RSCTMP "/elsewhere", path), 0);
    assert_miss(c, KEY);
    len = read_file(RSCTMP "/elsewhere", content, sizeof(content));
    cache_put(c, KEY, "new", 3);
    assert_hit(c, KEY, "new", 3);
    after = read_file(RSCTMP "/elsewhere", content, sizeof(content));
    assert_int_equal(after, len);
}

static void
cache_get_fifo_misses_at_once(void **state)
{
    const struct cache *c = cache_of(state);
    char path[PATH_MAX];

    put_and_find(c, path);
    assert_int_equal(unlink(path), 0);
    assert_int_equal(mkfifo(path, 0600), 0);
    (void)alarm(10); /* a get that waits for a writer would end the program */
    assert_miss(c, KEY);
    (void)alarm(0);
}

/* The clock that files go by may be stepped while one is written: that alone makes none stale. */
static void
cache_put_deletes_only_stale_temporary_files(void **state)
{
    static const struct {
        int64_t written_s; /* from now, by the clock that no one sets */
        int64_t stamped_s; /* from now, by the one that files go by */
        int left;          /* of access() */
    } cases[] = {
        {0, 0, 0},       {-30, 0, 0},           {-30, -3600, 0}, {-30, 3600, 0}, {-90, 0, -1},
        {-90, 3600, -1}, {-90, -315576000, -1}, {30, 0, 0},      {90, 0, -1},
    };
    const struct cache *c = cache_of(state);
    char paths[ARRAY_LEN(cases)][128];

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        int64_t stamp_s = time(nullptr) + cases[i].stamped_s;
        struct timespec stamps[2] = {{.tv_sec = stamp_s}, {.tv_sec = stamp_s}};
        uint64_t at_ms = clock_system.mono_ms(nullptr) + (uint64_t)(cases[i].written_s * 1000);

        (void)snprintf(paths[i], sizeof(paths[i]), DIR_ "/.new-%016llx-%016zx",
                       (unsigned long long)at_ms, i);
        write_file(paths[i], "x", 1);
        assert_int_equal(utimensat(AT_FDCWD, paths[i], stamps, 0), 0);
    }
    write_file(DIR_ "/.new-nobody", "x", 1);
    write_file(DIR_ "/other", "x", 1);
    cache_put(c, KEY, "value", 5);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        print_message("  %lld %lld\n", (long long)cases[i].written_s,
                      (long long)cases[i].stamped_s);
        assert_int_equal(access(paths[i], F_OK), cases[i].left);
    }
    assert_int_equal(access(DIR_ "/.new-nobody", F_OK), -1);
    assert_int_equal(access(DIR_ "/other", F_OK), 0);
}

/* A process that puts entries of one repeated letter until it is killed. */
static pid_t
start_writer(const struct cache *c, char letter)
{
    static char data[20000];
    pid_t pid = harness_fork();

    assert_true(pid >= 0);
    if (pid == 0) {
        memset(data, letter, sizeof(data));
        for (size_t len = 1;; len = len * 7 % sizeof(data) + 1) {
            cache_put(c, KEY, data, len);
        }
    }
    return pid;
}

static void
end_writer(pid_t pid)
{
    assert_int_equal(kill(pid, SIGKILL), 0);
    assert_int_equal(waitpid(pid, nullptr, 0), pid);
}

/* Whether there is an entry; it must be of one letter. */
static bool
get_uniform(const struct cache *c)
{
    OCF_BUF struct buf b = BUF_INIT(CACHE_ENTRY_MAX);

    if (!cache_get(c, KEY, &b)) {
        return false;
    }
    for (size_t i = 1; i < b.len; i++) {
        assert_int_equal(b.data[i], b.data[0]);
    }
    return true;
}

static void
cache_get_during_concurrent_puts_returns_whole_entry(void **state)
{
    const struct cache *c = cache_of(state);
    pid_t writers[3];

    cache_put(c, KEY, "x", 1);
    for (size_t i = 0; i < ARRAY_LEN(writers); i++) {
        writers[i] = start_writer(c, (char)('a' + i));
    }
    for (int i = 0; i < 2000; i++) {
        assert_true(get_uniform(c)); /* once there, an entry is never missing */
    }
    for (size_t i = 0; i < ARRAY_LEN(writers); i++) {
        end_writer(writers[i]);
    }
}

static void
cache_get_after_killed_writer_returns_whole_entry(void **state)
{
    const struct cache *c = cache_of(state);

    cache_put(c, KEY, "x", 1);
    for (long i = 0; i < 40; i++) {
        pid_t pid = start_writer(c, (char)('a' + i % 26));

        (void)nanosleep(&(struct timespec){.tv_nsec = i * 100000}, nullptr); /* a random moment */
        end_writer(pid);
        assert_true(get_uniform(c));
    }
}

/* What cache_open() must refuse, and why. */
static void
assert_open_refused(const char *why)
{
    struct cache c;
    struct err e = {};

    cache_open(&c, RSCTMP "/sub");
    assert_int_equal(c.dir_fd, -1);
    assert_string_equal(c.dir, RSCTMP "/sub/ocf-aws");
    assert_miss(&c, KEY);
    cache_put(&c, KEY, "x", 1);
    cache_drop(&c, KEY);
    assert_int_equal(state_store(&c, KEY, "x", 1, &e), -ERR_SYSTEM);
    assert_non_null(strstr(e.text, RSCTMP "/sub/ocf-aws"));
    assert_non_null(strstr(e.text, why));
    cache_close(&c);
}

static void
cache_open_creates_parent_directory(void **state)
{
    struct cache c;
    struct stat st;

    (void)cache_of(state);
    cache_open(&c, RSCTMP "/sub");
    assert_true(c.dir_fd >= 0);
    assert_int_equal(c.error, 0);
    assert_int_equal(stat(RSCTMP "/sub/ocf-aws", &st), 0);
    assert_int_equal(st.st_mode & 0777, 0700);
    assert_int_equal(stat(RSCTMP "/sub", &st), 0);
    assert_int_equal(st.st_mode & 022, 0);
    cache_close(&c);
}

static void
cache_open_without_grandparent_fails(void **state)
{
    struct cache c;

    (void)cache_of(state);
    cache_open(&c, RSCTMP "/sub/sub");
    assert_int_equal(c.dir_fd, -1);
    assert_int_equal(c.error, ENOENT);
    assert_int_equal(access(RSCTMP "/sub", F_OK), -1);
}

static void
cache_open_symlink_or_file_refused(void **state)
{
    (void)cache_of(state);
    assert_int_equal(mkdir(RSCTMP "/sub", 0755), 0);
    assert_int_equal(symlink(DIR_, RSCTMP "/sub/ocf-aws"), 0);
    assert_open_refused(strerror(ENOTDIR));
    assert_int_equal(unlink(RSCTMP "/sub/ocf-aws"), 0);
    write_file(RSCTMP "/sub/ocf-aws", "", 0);
    assert_open_refused(strerror(ENOTDIR));
}

static void
cache_open_parent_symlink_accepted(void **state)
{
    const struct cache *c = cache_of(state);
    struct cache again;

    cache_put(c, KEY, "value", 5);
    assert_int_equal(symlink(RSCTMP, RSCTMP "/sub"), 0); /* as /var/run is one */
    cache_open(&again, RSCTMP "/sub");
    assert_hit(&again, KEY, "value", 5);
    cache_close(&again);
}

/* Where others could read and not write nobody has put anything: it is closed, and used. */
static void
cache_open_readable_by_others_gets_mode_0700(void **state)
{
    struct cache c;
    struct stat st;

    (void)cache_of(state);
    assert_int_equal(mkdir(RSCTMP "/sub", 0755), 0);
    assert_int_equal(mkdir(RSCTMP "/sub/ocf-aws", 0755), 0);
    cache_open(&c, RSCTMP "/sub");
    assert_true(c.dir_fd >= 0);
    assert_int_equal(stat(RSCTMP "/sub/ocf-aws", &st), 0);
    assert_int_equal(st.st_mode & 07777, 0700);
    cache_close(&c);
}

static void
cache_open_writable_or_owned_by_others_refused(void **state)
{
    static const mode_t modes[] = {0720, 0702, 0777};

    (void)cache_of(state);
    assert_int_equal(mkdir(RSCTMP "/sub", 0755), 0);
    assert_int_equal(mkdir(RSCTMP "/sub/ocf-aws", 0700), 0);
    for (size_t i = 0; i < ARRAY_LEN(modes); i++) {
        assert_int_equal(chmod(RSCTMP "/sub/ocf-aws", modes[i]), 0);
        assert_open_refused("other users can write to");
    }
    assert_int_equal(chmod(RSCTMP "/sub/ocf-aws", 0700), 0);
    give_away(RSCTMP "/sub/ocf-aws");
    assert_open_refused("other users can write to");
}

static void
cache_open_without_path_uses_default(void **state)
{
    struct cache c;

    (void)cache_of(state);
    assert_int_equal(mount("tmpfs", "/run", "tmpfs", 0, "mode=0755"), 0);
    cache_open(&c, nullptr);
    assert_true(c.dir_fd >= 0);
    assert_string_equal(c.dir, "/run/resource-agents/ocf-aws");
    assert_int_equal(fcntl(c.dir_fd, F_GETFD), FD_CLOEXEC);
    cache_put(&c, KEY, "value", 5);
    cache_close(&c);
    cache_open(&c, "");
    assert_hit(&c, KEY, "value", 5);
    cache_close(&c);
    assert_int_equal(umount2("/run", MNT_DETACH), 0);
}

static void
cache_open_long_path_refused(void **)
{
    char path[400];
    struct cache c;

    memset(path, 'x', sizeof(path));
    path[0] = '/';
    path[sizeof(path) - 1] = '\0';
    cache_open(&c, path);
    assert_int_equal(c.dir_fd, -1);
    assert_int_equal(c.error, ENAMETOOLONG);
}

static void
state_store_oversized_fails(void **state)
{
    static const char data[CACHE_ENTRY_MAX + 1];
    const struct cache *c = cache_of(state);
    struct err e = {};

    assert_int_equal(state_store(c, KEY, data, sizeof(data), &e), -ERR_BUG);
    assert_miss(c, KEY);
}

static void
state_functions_distinguish_absence_from_failure(void **state)
{
    const struct cache *c = cache_of(state);
    const struct cache none = {.dir_fd = -1, .dir = "/nowhere", .error = ESTALE};
    struct cache missing;
    struct err e = {};

    assert_int_equal(state_has(c, KEY, &e), 0);
    assert_int_equal(state_remove(c, KEY, &e), 0);
    assert_int_equal(state_touch(c, KEY, &e), 0);
    assert_int_equal(state_touch(c, KEY, &e), 0);
    assert_int_equal(state_has(c, KEY, &e), 1);
    assert_int_equal(state_has(c, "other", &e), 0);
    assert_int_equal(state_remove(c, KEY, &e), 0);
    assert_int_equal(state_has(c, KEY, &e), 0);
    assert_int_equal(state_has(&none, KEY, &e), -ERR_SYSTEM);
    assert_int_equal(state_touch(&none, KEY, &e), -ERR_SYSTEM);
    assert_string_equal(e.text, "cannot use /nowhere: Stale file handle");
    assert_int_equal(state_remove(&none, KEY, &e), -ERR_SYSTEM);
    e = (struct err){};
    cache_open(&missing, "/proc/none");
    assert_int_equal(missing.dir_fd, -1);
    assert_int_equal(state_has(&missing, KEY, &e), 0);
    assert_int_equal(state_remove(&missing, KEY, &e), 0);
    assert_int_equal(state_touch(&missing, KEY, &e), -ERR_SYSTEM);
    cache_drop(&none, KEY);
}

static void
state_store_over_a_directory_fails_and_cache_get_misses(void **state)
{
    const struct cache *c = cache_of(state);
    char path[PATH_MAX];
    char other[PATH_MAX];
    struct err e = {};

    put_and_find(c, path);
    assert_int_equal(unlink(path), 0);
    assert_int_equal(mkdir(path, 0700), 0);
    assert_miss(c, KEY);
    cache_drop(c, KEY);
    assert_int_equal(state_store(c, KEY, "new", 3, &e), -ERR_SYSTEM);
    assert_non_null(strstr(e.text, strrchr(path, '/') + 1));
    assert_non_null(strstr(e.text, strerror(EISDIR)));
    assert_int_equal(find_file(other), 1); /* the file written aside is gone */
}

/* A node whose /run is full can still note that a resource was started, and that it was not. */
static void
state_on_full_file_system_keeps_old_entry_and_can_be_touched(void **state)
{
    static const char data[CACHE_ENTRY_MAX];
    static const size_t lengths[] = {sizeof(data), 1};
    const struct cache *c = cache_of(state);
    struct err e = {};
    char key[32];

    cache_put(c, KEY, "value", 5);
    for (size_t i = 0; i < ARRAY_LEN(lengths); i++) {
        int rc = 0;

        for (int k = 0; rc == 0 && k < 100; k++) {
            (void)snprintf(key, sizeof(key), "%zu-%d", i, k);
            rc = state_store(c, key, data, lengths[i], &e);
        }
        assert_fails(rc, &e, ENOSPC);
        assert_miss(c, key);
        assert_fails(state_store(c, KEY, data, lengths[i], &e), &e, ENOSPC);
        assert_hit(c, KEY, "value", 5);
    }
    e = (struct err){};
    assert_int_equal(state_touch(c, "started", &e), 0);
    assert_int_equal(state_has(c, "started", &e), 1);
    assert_int_equal(state_touch(c, "started", &e), 0);
    assert_int_equal(state_remove(c, "started", &e), 0);
    assert_int_equal(state_has(c, "started", &e), 0);
    assert_int_equal(e.code, 0);
}

static void
state_touch_creates_private_entry_and_keeps_existing_one(void **state)
{
    const struct cache *c = cache_of(state);
    struct err e = {};
    struct stat st;
    char path[PATH_MAX];
    mode_t old = umask(0);

    assert_int_equal(state_touch(c, KEY, &e), 0);
    (void)umask(old);
    assert_int_equal(find_file(path), 1);
    assert_int_equal(stat(path, &st), 0);
    assert_int_equal(st.st_mode, S_IFREG | 0600);
    assert_int_equal(st.st_size, 0);
    assert_int_equal(state_has(c, "another", &e), 0);
    /* What is there already stays as it is. */
    cache_put(c, KEY, "value", 5);
    assert_int_equal(state_touch(c, KEY, &e), 0);
    assert_hit(c, KEY, "value", 5);
}

/* What is no file of ours is told, and not waited for. */
static void
state_touch_fails_for_fifo_link_and_directory(void **state)
{
    const struct cache *c = cache_of(state);
    char path[PATH_MAX];
    char link_to[] = "/mnt/elsewhere";

    put_and_find(c, path);
    for (unsigned kind = 0; kind < 3; kind++) {
        static const int errnos[] = {ENXIO, ELOOP, EISDIR};
        struct err e = {};

        assert_int_equal(kind == 0   ? unlink(path) == 0 && mkfifo(path, 0600) == 0
                         : kind == 1 ? unlink(path) == 0 && symlink(link_to, path) == 0
                                     : unlink(path) == 0 && mkdir(path, 0700) == 0,
                         1);
        assert_fails(state_touch(c, KEY, &e), &e, errnos[kind]);
        assert_non_null(strstr(e.text, strrchr(path, '/') + 1));
        assert_int_equal(access(link_to, F_OK), -1);
    }
}

static void
state_on_read_only_file_system_is_read_but_not_changed(void **state)
{
    struct cache *c = cache_of(state);
    struct err e = {};

    cache_put(c, KEY, "value", 5);
    assert_true(state_has_start_records(c));
    assert_int_equal(state_check_removable(c, KEY, &e), 0);
    assert_int_equal(mount("none", RSCTMP, "none", MS_REMOUNT | MS_RDONLY, nullptr), 0);
    cache_close(c);
    cache_open(c, RSCTMP);
    cache_put(c, KEY, "new", 3);
    cache_drop(c, KEY);
    assert_hit(c, KEY, "value", 5);
    assert_false(state_has_start_records(c));
    assert_fails(state_store(c, KEY, "new", 3, &e), &e, EROFS);
    assert_fails(state_check_removable(c, KEY, &e), &e, EROFS);
    assert_fails(state_remove(c, KEY, &e), &e, EROFS);
    assert_fails(state_touch(c, "absent", &e), &e, EROFS);
    assert_int_equal(state_has(c, "absent", &e), 0);
    assert_int_equal(state_remove(c, "absent", &e), 0);
}

static void
state_store_without_free_descriptor_fails_and_cache_get_misses(void **state)
{
    const struct cache *c = cache_of(state);
    struct rlimit old;
    struct rlimit none = {};
    struct cache again;
    struct err e = {};

    cache_put(c, KEY, "value", 5);
    assert_int_equal(getrlimit(RLIMIT_NOFILE, &old), 0);
    none = (struct rlimit){.rlim_cur = 0, .rlim_max = old.rlim_max};
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &none), 0);
    assert_miss(c, KEY);
    assert_int_equal(state_store(c, KEY, "new", 3, &e), -ERR_SYSTEM);
    cache_open(&again, RSCTMP);
    assert_int_equal(again.dir_fd, -1);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &old), 0);
    assert_non_null(strstr(e.text, strerror(EMFILE)));
    assert_int_equal(again.error, EMFILE);
    assert_hit(c, KEY, "value", 5);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, state_dir_setup, state_dir_teardown)

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        TEST(cache_put_replaces_entry_by_any_bytes),
        TEST(cache_put_writes_the_format_of_all_releases),
        TEST(cache_get_small_buffer_misses_unchanged),
        TEST(cache_put_keeps_keys_apart),
        TEST(cache_drop_removes_only_its_key),
        TEST(cache_put_creates_private_file),
        TEST(cache_get_damaged_file_misses),
        TEST(cache_get_readable_or_owned_by_others_misses),
        TEST(cache_get_symlink_misses_and_put_replaces_it),
        TEST(cache_get_fifo_misses_at_once),
        TEST(cache_put_deletes_only_stale_temporary_files),
        TEST(cache_get_during_concurrent_puts_returns_whole_entry),
        TEST(cache_get_after_killed_writer_returns_whole_entry),
        TEST(cache_open_creates_parent_directory),
        TEST(cache_open_without_grandparent_fails),
        TEST(cache_open_symlink_or_file_refused),
        TEST(cache_open_parent_symlink_accepted),
        TEST(cache_open_readable_by_others_gets_mode_0700),
        TEST(cache_open_writable_or_owned_by_others_refused),
        TEST(cache_open_without_path_uses_default),
        TEST(cache_open_long_path_refused),
        TEST(state_store_oversized_fails),
        TEST(state_functions_distinguish_absence_from_failure),
        TEST(state_store_over_a_directory_fails_and_cache_get_misses),
        TEST(state_on_full_file_system_keeps_old_entry_and_can_be_touched),
        TEST(state_touch_creates_private_entry_and_keeps_existing_one),
        TEST(state_touch_fails_for_fifo_link_and_directory),
        TEST(state_on_read_only_file_system_is_read_but_not_changed),
        TEST(state_store_without_free_descriptor_fails_and_cache_get_misses),
    };

    return cmocka_run_group_tests_name("state", tests, state_dir_enter, nullptr);
}
