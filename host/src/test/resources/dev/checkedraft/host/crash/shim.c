// For LD_PRELOAD on Linux: records this process's file operations under one directory, and can make them fail.
// Shim.java controls it. No fsync reaches the kernel, since DiskModel.java decides what is durable.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <jni.h>
#include <limits.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

// In the order of FileOperation.Kind.
enum kind { OPEN, WRITE, TRUNCATE, FSYNC, MKDIR, REMOVE, RENAME };

enum { MAX_FILES = 4096 };

static atomic_bool is_recording;
static char root[PATH_MAX];

// The path of each descriptor that was opened under the root.
static char *paths[MAX_FILES];

// Orders the operations, and guards what follows.
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static char *recorded;
static size_t recorded_bytes, capacity;

// The next fault; there is none if `kinds` is 0.
static struct {
    int kinds, skip, error;
    bool is_permanent;
} fault;

static void unlock(int *unused) {
    pthread_mutex_unlock(&mutex);
}

#define LOCK_UNTIL_RETURN __attribute__((cleanup(unlock), unused)) int locked = pthread_mutex_lock(&mutex)

static bool is_watched_path(const char *path) {
    return is_recording && strncmp(path, root, strlen(root)) == 0;
}

static bool is_watched(int fd) {
    return is_recording && fd >= 0 && fd < MAX_FILES && paths[fd] != NULL;
}

static void append(const void *data, size_t length) {
    if (recorded_bytes + length > capacity) {
        capacity = 2 * (recorded_bytes + length);
        recorded = realloc(recorded, capacity);
    }
    memcpy(recorded + recorded_bytes, data, length);
    recorded_bytes += length;
}

static void record(enum kind kind, bool failed, const char *path, int fd, off_t at, const void *data, size_t length) {
    const char *relative = path + strlen(root);
    int32_t header[] = {kind, failed, fd, at, strlen(relative), length};
    append(header, sizeof header);
    append(relative, strlen(relative));
    append(data, length);
}

// Whether the fault hits this operation. If so, records that and sets errno.
static bool fails(enum kind kind, const char *path, int fd) {
    if ((fault.kinds & 1 << kind) == 0 || fault.skip-- > 0) {
        return false;
    }
    fault.kinds = fault.is_permanent ? ~0 : 0;
    record(kind, true, path, fd, 0, "", 0);
    errno = fault.error;
    return true;
}

// Files ---------------------------------------------------------------------------------------------------------------

int open(const char *path, int flags, ...) {
    va_list rest;
    va_start(rest, flags);
    int mode = va_arg(rest, int);
    va_end(rest);
    if (!is_watched_path(path)) {
        return syscall(SYS_openat, AT_FDCWD, path, flags, mode);
    }
    LOCK_UNTIL_RETURN;
    if ((flags & O_CREAT) && access(path, F_OK) != 0 && fails(OPEN, path, -1)) {
        return -1;
    }
    int fd = syscall(SYS_openat, AT_FDCWD, path, flags, mode);
    if (fd >= MAX_FILES) {
        fputs("too many open files: one is leaking\n", stderr);
        _exit(1);
    } else if (fd >= 0) {
        paths[fd] = strdup(path);
        record(OPEN, false, path, fd, 0, "", 0);
        if (flags & O_TRUNC) {
            record(TRUNCATE, false, path, fd, 0, "", 0);
        }
    }
    return fd;
}

int open64(const char *path, int flags, ...) __attribute__((alias("open")));

int close(int fd) {
    if (fd >= 0 && fd < MAX_FILES) {
        free(paths[fd]);
        paths[fd] = NULL;
    }
    return syscall(SYS_close, fd);
}

ssize_t pwrite(int fd, const void *data, size_t length, off_t at) {
    if (!is_watched(fd)) {
        return syscall(SYS_pwrite64, fd, data, length, at);
    }
    LOCK_UNTIL_RETURN;
    ssize_t written = fails(WRITE, paths[fd], fd) ? -1 : syscall(SYS_pwrite64, fd, data, length, at);
    if (written > 0) {
        record(WRITE, false, paths[fd], fd, at, data, written);
    }
    return written;
}

ssize_t pwrite64(int fd, const void *data, size_t length, off64_t at) {
    return pwrite(fd, data, length, at);
}

ssize_t write(int fd, const void *data, size_t length) {
    if (!is_watched(fd)) {
        return syscall(SYS_write, fd, data, length);
    }
    ssize_t written = pwrite(fd, data, length, lseek(fd, 0, fcntl(fd, F_GETFL) & O_APPEND ? SEEK_END : SEEK_CUR));
    if (written > 0) {
        lseek(fd, written, SEEK_CUR);
    }
    return written;
}

// Without these two, the JDK copies files with read and write.
ssize_t sendfile64(int out, int in, off64_t *at, size_t length) {
    errno = EINVAL;
    return -1;
}

ssize_t copy_file_range(int in, off64_t *from, int out, off64_t *to, size_t length, unsigned flags) {
    errno = ENOSYS;
    return -1;
}

int ftruncate(int fd, off_t size) {
    if (!is_watched(fd)) {
        return syscall(SYS_ftruncate, fd, size);
    }
    LOCK_UNTIL_RETURN;
    if (fails(TRUNCATE, paths[fd], fd) || syscall(SYS_ftruncate, fd, size) != 0) {
        return -1;
    }
    record(TRUNCATE, false, paths[fd], fd, size, "", 0);
    return 0;
}

int ftruncate64(int fd, off64_t size) {
    return ftruncate(fd, size);
}

// Only this descriptor learns of a failure, which is the worst case.
int fsync(int fd) {
    if (!is_watched(fd)) {
        return 0;
    }
    LOCK_UNTIL_RETURN;
    if (fails(FSYNC, paths[fd], fd)) {
        return -1;
    }
    record(FSYNC, false, paths[fd], fd, 0, "", 0);
    return 0;
}

int fdatasync(int fd) {
    return fsync(fd);
}

// Directories ---------------------------------------------------------------------------------------------------------

// Calls mkdirat or unlinkat.
static int change_name(enum kind kind, long call, const char *path, int argument) {
    if (!is_watched_path(path)) {
        return syscall(call, AT_FDCWD, path, argument);
    }
    LOCK_UNTIL_RETURN;
    if (fails(kind, path, -1) || syscall(call, AT_FDCWD, path, argument) != 0) {
        return -1;
    }
    record(kind, false, path, -1, 0, "", 0);
    return 0;
}

int mkdir(const char *path, mode_t mode) {
    return change_name(MKDIR, SYS_mkdirat, path, mode);
}

int unlink(const char *path) {
    return change_name(REMOVE, SYS_unlinkat, path, 0);
}

int rmdir(const char *path) {
    return change_name(REMOVE, SYS_unlinkat, path, AT_REMOVEDIR);
}

int remove(const char *path) {
    return unlink(path) == 0 ? 0 : rmdir(path);
}

int rename(const char *path, const char *to) {
    LOCK_UNTIL_RETURN;
    bool watched = is_watched_path(path);
    if ((watched && fails(RENAME, path, -1)) || renameat(AT_FDCWD, path, AT_FDCWD, to) != 0) {
        return -1;
    }
    if (watched) {
        record(RENAME, false, path, -1, 0, to + strlen(root), strlen(to) - strlen(root));
    }
    return 0;
}

// Native methods of Shim.java -----------------------------------------------------------------------------------------

void Java_dev_checkedraft_host_crash_Shim_start(JNIEnv *env, jclass class, jstring directory) {
    memset(root, 0, sizeof root);
    (*env)->GetStringUTFRegion(env, directory, 0, (*env)->GetStringLength(env, directory), root);
    is_recording = true;
}

void Java_dev_checkedraft_host_crash_Shim_stop(JNIEnv *env, jclass class) {
    LOCK_UNTIL_RETURN;
    is_recording = false;
    fault.kinds = 0;
}

void Java_dev_checkedraft_host_crash_Shim_setFault(
        JNIEnv *env, jclass class, jint kinds, jint skip, jint error, jboolean is_permanent) {
    LOCK_UNTIL_RETURN;
    fault.kinds = kinds;
    fault.skip = skip;
    fault.error = error;
    fault.is_permanent = is_permanent;
}

jbyteArray Java_dev_checkedraft_host_crash_Shim_takeRecorded(JNIEnv *env, jclass class) {
    // The JVM may collect garbage in NewByteArray, so the lock is released first.
    pthread_mutex_lock(&mutex);
    char *taken = recorded;
    size_t length = recorded_bytes;
    recorded = NULL;
    recorded_bytes = capacity = 0;
    pthread_mutex_unlock(&mutex);

    jbyteArray bytes = (*env)->NewByteArray(env, length);
    if (bytes != NULL) {
        (*env)->SetByteArrayRegion(env, bytes, 0, length, (jbyte *) taken);
    }
    free(taken);
    return bytes;
}
