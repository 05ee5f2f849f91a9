// For LD_PRELOAD: replaces each fsync by a wait of FSYNC_MILLIS, so that SQLite and RocksDB get the same slow disk.
#include <errno.h>
#include <time.h>
#include <unistd.h>

int fsync(int file) {
    (void) file;
    struct timespec left = {.tv_sec = 0, .tv_nsec = FSYNC_MILLIS * 1000000L};
    while (nanosleep(&left, &left) != 0) {
        if (errno != EINTR) {
            return -1;
        }
    }
    return 0;
}

int fdatasync(int file) {
    return fsync(file);
}
